package web

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/nodekey"
)

// desk makes a server the page of an association. It shares the shop's guards, jobs and frame, and has
// routes and forms of its own.
type desk struct {
	service     *office.Service
	association client.Association
	signs       bool // the key is a governance key

	mu     sync.Mutex
	inbox  []inboxSection // guarded by mu; nil until it was read
	silent bool           // guarded by mu; no node answered the last read
}

// openDesk logs in if the account can ask for the passphrase. With an association's key it needs no node.
func openDesk(ctx context.Context, a *account.Account, shop *dealer.Service) (*desk, error) {
	file, err := a.KeyFile()
	if err != nil {
		return nil, err
	}
	if _, err := a.CurrentLogin(shop.Client.LedgerID()); err != nil && !isLoggedOut(err) {
		return nil, err
	}
	d := &desk{service: office.New(a, shop)}
	party, noParty := a.OwnParty()
	if noParty == nil {
		d.association, _ = shop.Client.Members().Association(party.String())
		d.signs = slices.Contains(d.association.Keys, file.Public)
		return d, nil
	}
	_, err = d.service.Members(ctx, office.MemberQuery{}, office.Page{Size: 1})
	if errors.Is(err, &client.Refused{Reason: contract.ReasonLoginInvalid}) {
		return nil, fmt.Errorf("%w, and is not among the readers of the node that answered", noParty)
	}
	d.association, err = a.OwnAssociation(ctx, shop.Client)
	return d, err
}

// actsForAssociation reports whether the account has an association's key or a reader's. It completes
// the party of a key that names none.
func actsForAssociation(a *account.Account) bool {
	file, err := a.KeyFile()
	if err != nil {
		return false
	}
	party, err := a.OwnParty()
	switch {
	case err == nil && !a.IsAssociation(party), err != nil && a.PartyText != "":
		return false
	case file.Party != ledger.PartyID{}:
		return true
	}
	a.PartyText = "" // a reader logs in for no party
	members, _ := a.Members()
	for _, association := range members.Associations {
		if slices.Contains(association.Keys, file.Public) {
			a.PartyText = association.ID.String()
		}
	}
	return true
}

// checkJoined returns an error for the governance key of an association that the ledger does not name yet. Only the
// node's identity folder tells such a key from a dealer's: the key is in that folder, or beside it.
func checkJoined(ctx context.Context, a *account.Account) error {
	file, err := a.KeyFile()
	if err != nil || a.IsAssociation(file.Party) {
		return nil // opening the page reports the error
	}
	folder := filepath.Dir(a.KeyPath)
	for _, dir := range []string{folder, filepath.Join(folder, "identity")} {
		part, err := nodekey.ReadPart(dir)
		if err != nil || !slices.Contains(part.Association.GovernanceKeys, ledger.KeyText(file.Public)) {
			continue
		}
		members, err := a.AskMembers(ctx)
		if _, joined := members.Association(part.Association.Name); joined || err != nil {
			return err
		}
		return fmt.Errorf("%s is not a member of this ledger yet, or no node answers; open its page again once its node has joined and runs",
			words.OneLine(part.Association.Name))
	}
	return nil
}

// becomeDesk replaces a shop's page by an association's once the ledger names its party as one.
func (s *server) becomeDesk(syncErr error) {
	if syncErr != nil && !errors.Is(syncErr, client.ErrUnreachable) {
		s.copy.refusedAt = time.Now()
	}
	// A node takes the key a moment before it can prove the new member, and a sync asks only once a minute.
	if time.Since(s.copy.refusedAt) < time.Minute && !errors.Is(syncErr, client.ErrUnreachable) {
		_, _ = s.shop.Client.AskMembers(s.ctx) // the next sync asks again
	}
	if !s.shop.MayPost() {
		return
	}
	h := s.host
	h.start.mu.Lock()
	defer h.start.mu.Unlock()
	if h.ctx.Err() != nil || h.currentShop() != s {
		return
	}
	genesis, _, err := s.account.Genesis()
	if err == nil {
		err = s.account.KeepMembers(genesis, s.shop.Client.Members())
	}
	next := s.account.Fork(account.NoPrompt)
	if err != nil || !actsForAssociation(next) || h.openShop(next) != nil {
		next.Close()
		s.copy.mu.Lock()
		defer s.copy.mu.Unlock()
		s.copy.known.Problem = "This key now acts for an association. Quit, and start the page again."
	}
}

func officeRoutes() map[string]func(*visit) error {
	return map[string]func(*visit) error{
		"GET /{$}":            (*visit).showInbox,
		"GET /requests":       (*visit).showRequests,
		"GET /members":        (*visit).showMembers,
		"GET /signatures":     (*visit).showDrafts,
		"GET /votes":          (*visit).showVotes,
		"GET /cases":          (*visit).showCases,
		"GET /accreditations": (*visit).showAccreditations,
		"GET /recalls":        (*visit).showRecalls,
		"GET /history/{item}": (*visit).showHistory,
		"GET /trace":          (*visit).showTrace,
		"GET /health":         (*visit).showHealth,
		"GET /phone":          (*visit).showPhoneCode,
		"GET /do/{form}":      (*visit).showForm,
		"POST /do/{form}":     (*visit).startJob,
		"GET /job/{job}":      (*visit).showJob,
		"POST /job/{job}":     (*visit).answerJob,
		"GET /job/{job}/file": (*visit).sendDownload,
		"GET /news":           (*visit).sendNews,
		"GET /live.js":        (*visit).sendScript,
		"GET /progress.js":    (*visit).sendScript,
		"GET /page.js":        (*visit).sendScript,
		"/":                   func(*visit) error { return errNoPage },
	}
}

func officeTabs() navigation {
	return navigation{
		{Address: ".", Text: "Inbox"}, {Address: "requests", Text: "Requests"}, {Address: "members", Text: "Members"},
		{Address: "signatures", Text: "To sign", Folded: true}, {Address: "votes", Text: "Votes", Folded: true},
		{Address: "cases", Text: "Cases", Folded: true}, {Address: "accreditations", Text: "Accreditations", Folded: true},
		{Address: "recalls", Text: "Recalls", Folded: true}, {Address: "health", Text: "Health", Folded: true},
	}
}

var officeKeyForms = []*form{
	{Name: "unlock", Title: "Unlock the key", Button: "Continue", run: logInOffice},
	{Name: "lock", Title: "Lock the key", Button: "Lock it", run: lockKey, Note: "The next signature will need your passphrase."},
}

func officeForms() []*form {
	return slices.Concat(requestForms, voteForms, decisionForms, draftForms, officeLossForms, officeKeyForms)
}

// logInOffice renews the login. An association's key is not kept open.
func logInOffice(t *task) error {
	_, err := t.retryPassphrase(func() (dealer.Signer, error) {
		key, err := t.account.OpenKey()
		if err == nil {
			_, _, err = t.account.Login(t.shop.Client.LedgerID(), key)
		}
		return dealer.Signer{}, err
	})()
	if err == nil {
		t.Text = "This page can read the ledger again."
	}
	return err
}

// IsOffice reports whether this is an association's page.
func (v *visit) IsOffice() bool { return v.desk != nil }

// CanSign reports whether an association's page was opened with a governance key.
func (v *visit) CanSign() bool { return v.desk != nil && v.desk.signs }

func (v *visit) showHealth() error {
	return v.render("office-health", "Health", v.desk.service.Health(v.r.Context()))
}

// offerAssociations gives the fields that name another association their choices, and drops them if there is none.
func offerAssociations(v *visit, f *filled) error {
	members, err := v.shop.Client.AskMembers(v.r.Context())
	if err != nil {
		return err
	}
	others := slices.DeleteFunc(account.AssociationNames(members), func(name string) bool { return name == v.desk.association.Name })
	if len(others) == 0 && f.Name == "expel" {
		return errors.New("yours is the only association of this ledger")
	}
	f.offer("association", others)
	return nil
}

// offer sets the choices of a field in a copy of the form. Without choices the field is left out.
func (f *filled) offer(name string, choices []string) {
	own := *f.form
	own.Fields = slices.Clone(own.Fields)
	at := slices.IndexFunc(own.Fields, func(field field) bool { return field.Name == name })
	switch {
	case at < 0:
	case len(choices) == 0:
		own.Fields = slices.Delete(own.Fields, at, at+1)
	case len(choices) == 1:
		own.Fields[at].Choices = choices
	default:
		own.Fields[at].Choices = append([]string{""}, choices...)
	}
	f.form = &own
}

func warningTexts(warnings []dealer.Warning) (texts []string) {
	for _, w := range warnings {
		texts = append(texts, sentence(w.Message))
	}
	return texts
}
