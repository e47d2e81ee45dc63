package web

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"io"
	"math"
	"net/http"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling/look"
)

//go:embed assets
var assets embed.FS

var startTemplates = sync.OnceValue(func() *template.Template { return site.ParseTemplates("", nil, assets) })

// startBytesMax bounds a form of the start pages. All of it stays in memory, so no recovery sheet reaches a temporary file.
const startBytesMax = parse.EmailBytesMax + 1<<20

// starter serves the pages below start/, which need no business: joining, recovering, choosing and quitting.
// It handles one request at a time. Passphrases are used within their request, and never kept.
type starter struct {
	host   *host
	routes *http.ServeMux

	mu        sync.Mutex        // held during a request; guards the rest
	done      map[string]string // where each form that worked has led, by request id
	problem   site.Problem      // why the chosen business did not open
	invited   *invitedJoin      // waits for name and passphrase
	printing  *printingJoin     // waits for its sheet to be printed
	awaited   *admission
	recovery  *enroll.RecoveryRequest // waits for a new passphrase
	newSheet  sheetReplacement
	requested *enroll.AwaitedKey // waits for its sheet to be printed
	notes     []string           // on the last recovery
}

// startVisit is one request for a start page. Its exported fields are for the templates.
type startVisit struct {
	*starter
	w http.ResponseWriter
	r *http.Request

	Base, Title string
	Home        string // what the open page calls its first screen; empty if none is open
	Problem     site.Problem
	Content     any
}

// startStep is a page, and what its form does. submit returns the path of the next page.
type startStep struct {
	show   func(*startVisit) error
	submit func(*startVisit) (next string, err error)
}

func startSteps() map[string]startStep {
	return map[string]startStep{
		"{$}":       {(*startVisit).showWays, (*startVisit).chooseBusiness},
		"resume":    {show: (*startVisit).resume},
		"alone":     {plainStep("start-alone", "Start on my own"), (*startVisit).startAlone},
		"sample":    {(*startVisit).showWays, (*startVisit).openSample},
		"restore":   {plainStep("start-restore", "Bring back my backup"), (*startVisit).restoreAlone},
		"go-on":     {plainStep("start-go-on", "Go on with the records as they are"), (*startVisit).goOnWithNewBook},
		"join":      {plainStep("start-join", "Join with an invitation"), (*startVisit).readInvitation},
		"applicant": {(*startVisit).showApplicant, (*startVisit).makeKeys},
		"sheet":     {(*startVisit).showSheet, (*startVisit).confirmSheet},
		"computer":  {plainStep("start-computer", "Add this computer to my business"), (*startVisit).joinComputer},
		"wait":      {show: (*startVisit).showAdmission},
		"state":     {show: (*startVisit).sendAdmissionState},
		"answer":    {show: (*startVisit).sendComputerAnswer},
		"recover":   {plainStep("start-recover", "Recover with the sheet"), (*startVisit).readSheet},
		"new-key":   {(*startVisit).showRecovery, (*startVisit).commitRecovery},
		"recovered": {show: (*startVisit).showRecovered},

		"lost-keys":   {(*startVisit).showLostKeys, (*startVisit).requestKey},
		"key-request": {(*startVisit).showKeyRequest, (*startVisit).awaitKey},

		"new-sheet":       {plainStep("start-new-sheet", "Replace a lost recovery sheet"), (*startVisit).planNewSheet},
		"print-new-sheet": {(*startVisit).showNewSheet, (*startVisit).commitNewSheet},
		"sheet-replaced":  {show: (*startVisit).showSheetReplaced},

		"": {show: func(*startVisit) error { return site.ErrNoPage }},
	}
}

func newStarter(h *host) *starter {
	s := &starter{host: h, routes: http.NewServeMux(), done: map[string]string{}}
	for path, step := range startSteps() {
		s.routes.HandleFunc("/start/"+path, func(w http.ResponseWriter, r *http.Request) {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.visit(w, r).take(step)
		})
	}
	// These do not wait for a step that waits for a node.
	s.routes.HandleFunc("GET /start/start.js", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		http.ServeFileFS(w, r, assets, "assets/start.js")
	})
	s.routes.HandleFunc("POST /start/ticket", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, h.gate.Computer().NewTicket())
	})
	s.routes.HandleFunc("GET /start/quit", func(w http.ResponseWriter, r *http.Request) {
		_ = s.visit(w, r).render("start-quit", "Quit", h.isWorking()) // the browser has gone
	})
	s.routes.HandleFunc("POST /start/quit", func(w http.ResponseWriter, r *http.Request) {
		h.settings.Agents().Lock()
		_ = s.visit(w, r).render("start-closed", "The app is closed", nil) // the browser has gone
		h.quit()
	})
	return s
}

func plainStep(name, title string) func(*startVisit) error {
	return func(v *startVisit) error { return v.render(name, title, nil) }
}

// begin opens the account's business, if there is no choice to make.
func (s *starter) begin(a *account.Account, launched bool) error {
	profiles, _ := listProfiles(a) // the first page reports the error
	profiles = slices.DeleteFunc(profiles, func(p *account.Profile) bool { return p.DiscreetOf != "" })
	if a.KeyPath == "" || launched && a.Profile != nil && a.ProfileName == "" && len(profiles) > 1 {
		return nil
	}
	_, err := s.enter(a)
	if fault.CodeOf(err) == backup.BookDamaged { // the first page says so
		return nil
	}
	if err != nil && launched { // the page can offer a recovery
		s.problem = site.ProblemOf(words.Member, err)
		return nil
	}
	return err
}

// enter opens the account's page, or goes on with its joining. It returns the path of the next page.
func (s *starter) enter(a *account.Account) (string, error) {
	joining := a.Fork(account.NoPrompt)
	sheet, err := enroll.UnshownSheet(joining)
	if err != nil {
		return "", err
	}
	if sheet != nil {
		s.printing = &printingJoin{account: joining, sheet: sheet}
		return "start/sheet", nil
	}
	j, err := unfinishedJoin(joining)
	if err != nil {
		return "", err
	}
	if j != nil {
		return s.continueJoin(joining, j, false)
	}
	computer, err := enroll.FindPendingComputer(joining)
	if err != nil {
		return "", err
	}
	if computer != nil {
		return s.awaitComputer(joining, computer), nil
	}
	return "", s.host.openPage(a)
}

// close waits for the request in progress.
func (s *starter) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopWaiting()
}

// newAccount returns an account for one attempt at joining or recovering.
func (s *starter) newAccount() *account.Account {
	a := s.host.settings.Fork(account.NoPrompt)
	a.Discreet, a.PartyText = false, ""
	return a
}

// accountOf returns an account that has no client or key open yet.
func (s *starter) accountOf(p *account.Profile) *account.Account {
	a := s.newAccount()
	a.Use(p)
	a.Discreet = p.DiscreetOf != ""
	return a
}

func (s *starter) visit(w http.ResponseWriter, r *http.Request) *startVisit {
	return &startVisit{starter: s, w: w, r: r}
}

// take shows a step or submits it. After an error it shows the step again.
func (v *startVisit) take(step startStep) {
	if v.host.ctx.Err() != nil {
		http.Error(v.w, "The app is closed.", http.StatusServiceUnavailable)
		return
	}
	if v.r.Method == http.MethodPost && step.submit != nil {
		next, err := v.submit(step)
		if err == nil {
			v.redirect(next)
			return
		}
		v.Problem = site.ProblemOf(words.Member, err)
	}
	if err := step.show(v); err != nil {
		v.Problem = site.ProblemOf(words.Member, err)
		_ = v.render("start-error", "That did not work", nil) // the browser has gone
	}
}

func (v *startVisit) submit(step startStep) (string, error) {
	limit := int64(startBytesMax)
	switch v.r.URL.Path { // their files have the private book, encrypted
	case "/start/computer":
		limit = enroll.SealedBytesMax
	case "/start/restore":
		limit = math.MaxInt64
	}
	v.r.Body = http.MaxBytesReader(v.w, v.r.Body, limit)
	err := v.r.ParseMultipartForm(startBytesMax)
	if err == nil {
		defer v.r.MultipartForm.RemoveAll()
	} else if !errors.Is(err, http.ErrNotMultipart) {
		return "", fmt.Errorf("the form did not arrive whole (%w); check that you chose the right file", err)
	}
	id := v.Value("request-id")
	if next, repeated := v.done[id]; repeated {
		return next, nil
	}
	next, err := step.submit(v)
	if err == nil && id != "" && v.r.PostForm.Has("passphrase") { // a second click must not make a second key
		v.done[id] = next
	}
	return next, err
}

func (v *startVisit) render(name, title string, content any) error {
	v.Base = v.host.gate.Computer().Base()
	if open := v.host.currentPage(); open != nil {
		_, v.Home = open.Page.Names()
	}
	v.Title, v.Content = title, content
	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	if v.Problem.Text != "" {
		v.w.WriteHeader(http.StatusUnprocessableEntity)
	}
	return look.Render(v.w, startTemplates(), name, v)
}

func (v *startVisit) redirect(path string) error {
	http.Redirect(v.w, v.r, v.host.gate.Computer().Base()+path, http.StatusSeeOther)
	return nil
}

// Value returns what was typed into a field of one line.
func (v *startVisit) Value(name string) string {
	value := v.r.PostForm.Get(name)
	return words.OneLine(value[:min(len(value), site.ValueBytesMax)])
}

// startInput is a field for the template "start-input".
type startInput struct {
	Name, Label, Type, Value string
	Invalid                  bool
}

// Input returns a field with what was typed, or else a suggestion. Passphrases are never sent back.
func (v *startVisit) Input(name, inputType, label string, suggestion ...string) startInput {
	input := startInput{Name: name, Label: label, Type: inputType, Invalid: v.Problem.Field == name}
	if inputType == "text" {
		input.Value = cmp.Or(v.Value(name), cmp.Or(suggestion...))
	}
	return input
}

// upload returns the chosen file; it has no content if none was chosen.
func (v *startVisit) upload() (name string, content []byte, err error) {
	file, header, err := v.r.FormFile("file")
	if err != nil {
		return "", nil, nil
	}
	defer file.Close()
	content, err = io.ReadAll(file)
	return site.FileName(header), content, err
}

func (v *startVisit) newKeyOptions() (enroll.KeyOptions, error) {
	passphrase := v.r.PostForm.Get("passphrase")
	switch {
	case passphrase == "":
		return enroll.KeyOptions{}, fault.New(fault.Missing, "passphrase", "choose a passphrase")
	case len(passphrase) > site.ValueBytesMax:
		return enroll.KeyOptions{},
			fault.New(fault.Invalid, "passphrase", "this is too long: expected at most %d bytes", site.ValueBytesMax)
	case passphrase != v.r.PostForm.Get("again"):
		return enroll.KeyOptions{}, fault.New(fault.Invalid, "passphrase", "the two passphrases differ; type them again")
	}
	return enroll.KeyOptions{Passphrase: []byte(passphrase)}, nil
}

// resume leads to what is under way, or to the first page.
func (v *startVisit) resume() error {
	switch {
	case v.printing != nil:
		return v.redirect("start/sheet")
	case v.awaited != nil:
		return v.redirect("start/wait")
	}
	return v.redirect("start/")
}

func listProfiles(a *account.Account) ([]*account.Profile, error) {
	folder, err := a.Home()
	if err != nil {
		return nil, err
	}
	return account.ListProfiles(folder)
}

// businessChoice is a profile as the first page offers it.
type businessChoice struct {
	*account.Profile
	Business string
	Stop     site.Problem // why a shop on its own cannot sign
	Replaced bool         // by a restore
	MovedTo  string       // the profile that has taken the stock over
}

func (v *startVisit) showWays() error {
	profiles, err := listProfiles(v.host.settings)
	if err != nil {
		return err
	}
	var choices []businessChoice
	for _, p := range profiles {
		a := v.accountOf(p)
		choice := businessChoice{Profile: p, Business: cmp.Or(enroll.BusinessName(a), p.Name), Stop: stopOf(a), Replaced: a.CheckInUse() != nil}
		business.Peek(a, func(d business.Data) {
			choice.MovedTo, _ = d.Storage.CarriedTo() // the business itself reports a book that cannot be read
		})
		choices = append(choices, choice)
		a.Close()
	}
	v.Problem, v.problem = cmp.Or(v.Problem, v.problem), site.Problem{}
	if len(choices) > 0 {
		return v.render("start", "Choose a business", choices)
	}
	return v.render("start", "Welcome", choices)
}

func (v *startVisit) chooseBusiness() (string, error) {
	profiles, err := listProfiles(v.host.settings)
	at := slices.IndexFunc(profiles, func(p *account.Profile) bool { return p.Name == v.Value("profile") })
	if at < 0 {
		return "", cmp.Or(err, errors.New("that business is no longer on this computer"))
	}
	if page := v.host.currentPage(); page != nil && page.Account.KeyPath == profiles[at].KeyPath() {
		return "", nil
	}
	if err := v.host.mayLeave(); err != nil {
		return "", err
	}
	return v.enter(v.accountOf(profiles[at]))
}

// isWorking reports whether the open page has a job that has not ended.
func (h *host) isWorking() bool {
	page := h.currentPage()
	return page != nil && len(page.Jobs.Where(func(j *site.Job) bool {
		p, _ := j.Progress()
		return !p.Ended
	})) > 0
}
