package trade

import (
	"cmp"
	"fmt"
	"io"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// rowsShown limits the errors and remarks that are printed without --rows.
const rowsShown = 10

const keptBadNewsText = "Your book keeps what this answer says against the goods, and your papers give it. 'custody undo' takes that back."

// answerRun shows, confirms and records a supplier's answer, however it came.
type answerRun struct {
	check, yes, skipErrors, rows bool
	print                        func(cli.Result) error // nil for App.Print
}

func (run answerRun) perform(a *cli.App, plan func(*shop.Service) (*origin.Answer, error)) error {
	if run.print == nil {
		run.print = a.Print
	}
	if s, err := a.Shop(); err == nil && run.check {
		s.DryRun = true
	}
	s, err := a.SyncedShop()
	if err != nil {
		return err
	}
	answer, err := plan(s)
	if err != nil {
		return err
	}
	if doubt := answer.CuttingDoubt(); doubt != "" && a.Interactive() && !run.yes && !s.DryRun {
		if a.Confirm(doubt+" Does the supplier mean that they were cut there?") == nil {
			if err := s.Supplier.TakeAsCut(a.Context(), answer); err != nil {
				return err
			}
		}
	}
	r := &answerResult{Answer: answer, Checked: true, shop: s, rows: run.rows}
	if !run.skipErrors {
		err = answer.Refusal()
	}
	if err != nil && !run.check { // it refuses too, and has the book keep the bad news
		err = s.Supplier.CommitAnswer(a.Context(), answer, false)
	} else if err == nil && a.DryRun {
		if err := s.Supplier.CommitAnswer(a.Context(), answer, run.skipErrors); err != nil {
			return err
		}
	}
	if err != nil || run.check || a.DryRun {
		// The report says why an answer is refused.
		printErr := run.print(r)
		return cmp.Or(err, printErr)
	}
	if a.Output == "text" {
		r.writePlan(a.Out)
		r.shown = true
	}
	if err := run.consent(a, s, answer); err != nil {
		return err
	}
	if err := s.Supplier.CommitAnswer(a.Context(), answer, run.skipErrors); err != nil {
		if answer.Recorded > 0 {
			a.Warn(fmt.Errorf("%d of %d are recorded; the same command goes on with the rest", answer.Recorded, len(answer.Changes)))
		}
		return err
	}
	r.Checked = false
	if err := run.print(r); err != nil || a.Output != "text" {
		return err
	}
	mayAmend := answer.Contrary > 0 && !answer.AsFindings && s.Proposals.CanAdoptAnswers(a.Context(), answer.Supplier)
	if mayAmend {
		fmt.Fprintf(a.Out, "If the supplier is right, amend your record and file the answer: custody answer %s --amend\n", words.Quote(r.Supplier))
	}
	mayAsk := a.Interactive() && !run.yes
	if answer.Contrary > 0 && !answer.AsFindings && mayAsk {
		const question = "Is the supplier right? Then your record is amended first, and the answer is filed."
		if mayAmend && a.Confirm(question) == nil {
			return run.amend(a, answer.Supplier, nil)
		}
		if a.Confirm("File what contradicts the record as a finding now? If the supplier may have slipped, say no and ask it first.") == nil {
			return run.fileFindings(a, answer.Supplier, nil)
		}
	}
	writeDue(a.Context(), a.Out, s)
	return nil
}

// consent returns nil if a person or the script's flags accept the answer. A script's refusal loses no bad news.
func (run answerRun) consent(a *cli.App, s *shop.Service, answer *origin.Answer) error {
	if !a.Interactive() || run.yes {
		refusal := a.CheckUnasked(answer.Doubts(), run.yes)
		if refusal == nil {
			return nil
		}
		if err := s.Supplier.KeepRefused(a.Context(), answer); err != nil {
			return err
		}
		if answer.KeptBadNews && a.Output == "text" {
			fmt.Fprintln(a.Out, keptBadNewsText)
		}
		return refusal
	}
	switch {
	case answer.AsFindings && len(answer.Changes) > 0:
		return a.Confirm(fmt.Sprintf("%s File %s?", origin.FindingNote, telling.Count(len(answer.Changes), "finding")))
	case len(answer.Changes) > 0:
		return a.Confirm(fmt.Sprintf("Countries, producers and refiners stay on the ledger for good. Record %s?",
			telling.Count(len(answer.Changes), "origin")))
	case len(answer.Unread) > 0:
		return a.Confirm("Keep the answer?")
	}
	return nil
}

// amend is like fileFindings, but first gives the records the supplier's values.
func (run answerRun) amend(a *cli.App, supplier string, items []ledger.ItemID) error {
	action := cli.Action{Yes: run.yes}
	return action.Run(a, request.Of(request.AdoptAnswers{Supplier: supplier, Items: items}))
}

// fileFindings files the supplier's answers that contradict the record. Without items, it files all of them.
func (run answerRun) fileFindings(a *cli.App, supplier string, items []ledger.ItemID) error {
	return run.perform(a, func(s *shop.Service) (*origin.Answer, error) {
		return s.Supplier.PlanFindings(a.Context(), supplier, items...)
	})
}

type answerResult struct {
	*origin.Answer
	Checked bool `json:"checked_only"`

	shop        *shop.Service
	rows, shown bool
}

func (r *answerResult) Text(w io.Writer) {
	if !r.shown {
		r.writePlan(w)
	}
	for _, g := range r.WithheldGroups() {
		if r.shown && g.Code == origin.Refused {
			fmt.Fprintf(w, "%s: %s.\n  %s\n", g.Verdict(), g, r.advice(g))
		}
	}
	if !r.Checked {
		fmt.Fprintln(w, r.Outcome())
	} else if r.KeptBadNews {
		fmt.Fprintln(w, keptBadNewsText)
	} else if len(r.Errors) == 0 {
		fmt.Fprintln(w, "This was a check: nothing was signed.")
	}
}

func (r *answerResult) writePlan(w io.Writer) {
	fmt.Fprintf(w, "Answer of %s: %s\n", r.Supplier, r.Counts())
	for _, g := range r.ChangeGroups() {
		fmt.Fprintf(w, "  %s\n", g)
	}
	if reach := r.Reach(); reach != "" {
		fmt.Fprintln(w, reach)
	}
	if r.rows {
		for _, st := range r.Changes {
			fmt.Fprintf(w, "    %s, %s, %s: %s\n", st.Stock, st.Name, st.Quantity, st.Origin)
		}
		for _, label := range r.GoneItems {
			fmt.Fprintf(w, "    %s: no longer in your stock from this supplier\n", label)
		}
	}
	for _, standing := range r.Standing {
		fmt.Fprintf(w, "For later deliveries, %s\n", standing)
	}
	for _, doubt := range r.Doubts() {
		fmt.Fprintln(w, doubt.Message)
	}
	for _, g := range r.WithheldGroups() {
		fmt.Fprintf(w, "%s: %s.\n  %s\n", g.Verdict(), g, r.advice(g))
	}
	writeSome(w, "Remark on ", r.Remarks, r.rows)
	writeSome(w, "Error in ", r.Errors, r.rows)
}

func writeSome[T any](w io.Writer, label string, all []T, every bool) {
	for i, line := range all {
		if i == rowsShown && !every {
			fmt.Fprintf(w, "%d more; --rows shows all.\n", len(all)-i)
			break
		}
		fmt.Fprintf(w, "%s%v\n", label, line)
	}
}

// advice names the command for the group's first material.
func (r *answerResult) advice(g origin.AnswerGroup) string {
	m := g.Materials[0]
	item := words.Quote(m.Stock)
	if m.Part != (ledger.ItemID{}) {
		item = r.shop.ShortID(m.Part)
	}
	target := item
	if m.Line > 0 {
		target += fmt.Sprintf(" --line %d", m.Line)
	}
	attest := "custody attest " + target + " --kind supplier-declaration"
	switch {
	case g.Code == origin.SaysOwnName:
		return "If that is another firm, type the answer in with --other-firm.\n" +
			"  To publish the supplier's name all the same: " + attest + ", with --producer or --refiner"
	case g.Code == origin.NameUnfit:
		return "To record the name, type the answer in with a shorter or Latin form. The whole name still counts in screening."
	case g.Code == origin.SaysContrary:
		return "Ask the supplier which is right. Until then your papers give both origins, and the goods get no link or QR code.\n" +
			"  Members who have bought such goods are warned too, without the supplier's name.\n" +
			"  To file the answer as a finding, for every later owner to see: custody answer " + words.Quote(r.Supplier) + " --file-finding"
	case g.Code == origin.SaysMore:
		return "The rest of the answer counts, and your book keeps its file."
	case g.Code == origin.SaysTooFew:
		return "Ask the supplier for an answer that names every country of the lot."
	case g.Code == origin.LotDiffers:
		return "Ask the supplier for an answer that names every origin of the lot."
	case g.Code == origin.Resold:
		return origin.ResoldAdvice
	case g.Code == origin.Refused:
		return "Tell the buyer."
	case g.Code == origin.NotCompared:
		return "Run the same command again in a few minutes."
	case g.NatureUnknown():
		return fmt.Sprintf("If that is right, record it for each item: custody fill-in %s --line '%d nature=lab-grown'", item, m.Line)
	}
	return "Do not sell them as natural. Have them tested; if the supplier is right, for each item: custody correct " + target + " --nature lab-grown\n" +
		"  For goods that you have sold or set, file the answer as a finding: custody answer " + words.Quote(r.Supplier) + " --file-finding"
}
