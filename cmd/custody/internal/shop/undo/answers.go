package undo

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Answers returns all suppliers' answers, the latest first. Those that earlier releases filed follow those of the log.
// It asks no node.
func (s *Service) Answers() ([]*Action, error) {
	all, err := s.logged(book.AnswerAction, -1)
	if err != nil {
		return nil, err
	}
	u := &unlogged{Service: s, byID: map[string]*Action{}, events: map[ledger.EventID]bool{}, notes: map[book.Edit]bool{}}
	for _, a := range all {
		for _, step := range a.steps {
			u.events[step.Event] = true
			for _, e := range step.Edits {
				e.Was = ""
				u.notes[e] = u.notes[e] || !a.Undone
			}
		}
	}
	// The copy that a fix has filed is undone with its original, and is no answer of its own.
	copies, err := s.book.Refiled(u.events)
	if err != nil {
		return nil, err
	}
	for _, f := range copies {
		u.events[f.Event] = true
	}
	if err := u.addFilings(); err != nil {
		return nil, err
	}
	if err := u.addObjections(); err != nil {
		return nil, err
	}
	for _, a := range slices.Backward(u.found) {
		if err := s.describe(a); err != nil {
			return nil, err
		}
		all = append(all, a)
	}
	return all, nil
}

// isCopyOfAnswer reports whether an action only filed earlier answers again. Release db0827aa logged a signed fix
// in this way, so that undoing the latest action lost the origin and kept the fix.
func (s *Service) isCopyOfAnswer(a *Action) (bool, error) {
	if a.Kind != book.AnswerAction || a.Title != "" || a.Undone {
		return false, nil
	}
	filings, err := s.book.FiledAnswers()
	if err != nil {
		return false, err
	}
	own := map[ledger.EventID]bool{}
	for _, step := range a.steps {
		own[step.Event] = true
	}
	others := map[ledger.EventID]bool{}
	for _, f := range filings {
		others[f.Event] = !own[f.Event]
	}
	copies, err := s.book.Refiled(others)
	return len(copies) > 0 && len(copies) == len(own), err
}

// unlogged derives the answers that the log lacks.
type unlogged struct {
	*Service
	events map[ledger.EventID]bool // that an action has
	notes  map[book.Edit]bool      // likewise
	found  []*Action
	byID   map[string]*Action
}

// add adds a step to the answer with a title and a file. The id is the same on every computer.
func (u *unlogged) add(title, file string, step book.Step, undone bool) {
	id := fmt.Sprintf("%.5x", sha256.Sum256([]byte(title+file)))
	if u.byID[id] == nil {
		u.byID[id] = &Action{Action: book.Action{ID: id, Kind: book.AnswerAction, Title: words.OneLine(title)}, Undone: true}
		u.found = append(u.found, u.byID[id])
	}
	a := u.byID[id]
	a.steps = append(a.steps, step)
	a.Undone = a.Undone && undone
}

func (u *unlogged) addNote(title, file string, item ledger.ItemID, slot book.Slot, value string) {
	if e := (book.Edit{Slot: slot, Now: value}); !u.notes[e] {
		u.notes[e] = true
		u.add(title, file, book.Step{Verb: book.Edited, Item: item, Edits: []book.Edit{e}}, false)
	}
}

// addFilings makes one answer of the declarations that have the same supplier, file and origin.
func (u *unlogged) addFilings() error {
	filings, filingsErr := u.book.FiledAnswers()
	texts, textsErr := origin.StandingAnswerNote.Texts(u.book)
	standing, err := origin.StandingAnswerNote.All(u.book)
	for _, f := range filings {
		if u.events[f.Event] {
			continue
		}
		d := f.Attest
		stated := inquiry.Origin{Kind: d.OriginKind, Countries: d.Countries, Producer: d.Producer, Refiner: d.Refiner}
		title := words.Join(", ", f.Supplier, stated.Of(""))
		file := fmt.Sprintf("%x", d.DocumentSha256)
		u.add(title, file, book.Step{Verb: book.Filed, Item: wire.ItemID(d.Item), Event: f.Event, Entry: f.Entry}, f.Withdrawn)
		for subject, a := range standing {
			if a.File == file && a.Supplier == f.Supplier && a.Origin.Kind == d.OriginKind && slices.Equal(a.Origin.Countries, d.Countries) {
				u.addNote(title, file, ledger.ItemID{}, origin.StandingAnswerNote.Slot(subject), texts[subject])
			}
		}
	}
	return cmp.Or(filingsErr, textsErr, err)
}

// addObjections makes an answer of each item's statements that were never recorded. The book does not say which came
// together, and clearing a slip must not clear a true one.
func (u *unlogged) addObjections() error {
	notes, err := book.SupplierSaid.All(u.book)
	for _, subject := range slices.Sorted(maps.Keys(notes)) {
		said := notes[subject]
		id, _, _ := strings.Cut(subject, " ")
		if item, err := ledger.ParseItemID(id); err == nil && book.IsObjection(said) {
			u.addNote("not recorded, "+said, id, item, book.SupplierSaid.Slot(subject), said)
		}
	}
	return err
}

// addRefiled adds a step for each copy that a correction has filed of the action's answers.
func (r *planner) addRefiled() error {
	if r.action.Kind != book.AnswerAction || r.action.Undone { // what stands after an undo was entered again on purpose
		return nil
	}
	answers := map[ledger.EventID]bool{}
	for _, step := range r.steps {
		answers[step.Event] = true
	}
	copies, err := r.book.Refiled(answers)
	r.refiled = map[ledger.EventID]bool{}
	for _, f := range copies {
		r.refiled[f.Event] = true
		r.steps = append(r.steps, book.Step{Verb: book.Filed, Item: wire.ItemID(f.Attest.Item), Event: f.Event, Entry: f.Entry})
	}
	if err != nil {
		return err
	}
	return r.addMovedStanding()
}

// addMovedStanding adds a step for each standing answer of the action that has followed its supplier to another name.
func (r *planner) addMovedStanding() error {
	texts, textsErr := origin.StandingAnswerNote.Texts(r.book)
	standing, err := origin.StandingAnswerNote.All(r.book)
	written := map[string]bool{}
	for _, step := range r.steps {
		for _, e := range step.Edits {
			var a origin.StandingAnswer
			if e.Kind == origin.StandingAnswerNote.Kind() && texts[e.Subject] == "" && json.Unmarshal([]byte(e.Now), &a) == nil {
				written[withoutSupplier(a)] = true
			}
		}
	}
	for _, subject := range slices.Sorted(maps.Keys(standing)) {
		if written[withoutSupplier(standing[subject])] {
			edit := book.Edit{Slot: origin.StandingAnswerNote.Slot(subject), Now: texts[subject]}
			r.steps = append(r.steps, book.Step{Verb: book.Edited, Edits: []book.Edit{edit}})
		}
	}
	return cmp.Or(textsErr, err)
}

func withoutSupplier(a origin.StandingAnswer) string {
	a.Supplier = ""
	return book.JSONText(a)
}

// withdrawAnswer plans the withdrawal of a supplier's declaration.
func (r *planner) withdrawAnswer(l *Line, p *planning.Plan) error {
	if r.withdrawn[l.step.Event] || slices.ContainsFunc(p.Record().History, func(e client.Entry) bool {
		withdrawal, _ := e.Event.Body.(*custodyv1.AttestWithdraw)
		return bytes.Equal(withdrawal.GetAttestation(), l.step.Event[:])
	}) {
		return nil
	}
	wasSoldBefore, err := r.soldBefore(l)
	if err != nil {
		return err
	}
	withMember := fault.New(WithMember, "", "another member owns some of these goods; tell them before you withdraw the answer")
	if owner := p.Goods.Raw().View.GetTitle().GetManagingOwner().GetParty(); len(owner) > 0 && !r.core.IsMe(owner) && !wasSoldBefore {
		return withMember
	}
	if p.Goods.Raw().View.Status == custodyv1.ItemStatus_ITEM_STATUS_CONSUMED {
		l.Caveat = "The goods were split or worked on. Buyers get a note that the answer was withdrawn, and readers of a proof file a warning."
	}
	if wasSoldBefore {
		l.Caveat = "The papers of the goods that you had sold keep its countries, with a note that the answer was withdrawn."
	}
	for _, item := range r.heirs[l.Item] {
		sales, err := r.book.TradesOf(item, book.Sales)
		if err != nil {
			return err
		}
		for _, sale := range sales {
			switch {
			case sale.Entry < l.step.Entry:
			case sale.WithMember():
				return withMember
			default:
				l.Caveat = "It was sold with this answer, so its record shows a warning. Tell the customer."
			}
		}
	}
	p.Say("Withdraw the supplier declaration about", "Withdrew the supplier declaration about")
	p.SetBody(&custodyv1.AttestWithdraw{
		Item: l.Item[:], Attestation: l.step.Event[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE,
	})
	if r.refiled[l.step.Event] {
		l.will("withdraw the copy of the answer that was filed after a correction", p)
		return nil
	}
	l.Caveat = words.Join(" ", l.Caveat, r.others[l.step.Event])
	l.will("withdraw the answer as a mistake; screening and the item's details keep its countries", p)
	return nil
}

// soldBefore reports whether an answer was filed on goods that the business had sold already.
func (r *planner) soldBefore(l *Line) (bool, error) {
	sales, err := r.book.TradesAbout(r.heirs[l.Item], book.Sales)
	return slices.ContainsFunc(sales, func(sale book.Trade) bool { return sale.Entry != 0 && sale.Entry < l.step.Entry }), err
}

// loadAnswers reads what withdrawAnswer needs of the book.
func (r *planner) loadAnswers(items []ledger.ItemID) (err error) {
	if r.heirs, err = r.core.Lineage.HeirsOf(items); err != nil {
		return err
	}
	filings, err := r.book.FiledAnswers()
	files, filesErr := r.book.Files()
	newest := map[string]string{} // by supplier
	for _, f := range files {
		newest[f.Supplier] = f.SHA256
	}
	r.withdrawn, r.others = map[ledger.EventID]bool{}, map[ledger.EventID]string{}
	isFiled := map[string]bool{} // by the hash of the file
	for _, f := range filings {
		isFiled[fmt.Sprintf("%x", f.Attest.DocumentSha256)] = true
	}
	replaced := map[records.PartPlace]bool{}
	for _, f := range filings {
		if r.withdrawn[f.Event] = f.Withdrawn; f.Attest.OriginKind == 0 {
			continue
		}
		place := records.PartPlace{Item: cmp.Or(wire.ItemID(f.Attest.Part), wire.ItemID(f.Attest.Item)), Line: f.Attest.BillLine}
		if replaced[place] {
			r.others[f.Event] = "The answer that it replaced does not come back. If that one is right, enter or import it again."
		}
		if last := newest[f.Supplier]; last != "" && !isFiled[last] { // as with a repeated declaration
			r.others[f.Event] = words.Join(" ", r.others[f.Event], "The origin goes even if a later answer repeats it: then enter or import that one again.")
		}
		replaced[place] = f.Withdrawn
	}
	return cmp.Or(err, filesErr)
}

// endedWarnings words the warnings that a step has put into the book.
func endedWarnings(step book.Step) (clauses []string) {
	for _, e := range step.Edits {
		before := warningsIn(e.Kind, e.Was)
		for _, clause := range warningsIn(e.Kind, e.Now) {
			if !slices.Contains(before, clause) {
				clauses = append(clauses, clause)
			}
		}
	}
	return clauses
}

// warningsIn words the warnings in the value of a note. An empty or damaged value has none.
func warningsIn(kind book.Kind, value string) (clauses []string) {
	var answers []book.ContraryAnswer
	var st book.SupplierStatement
	var word stock.SupplierWord
	switch {
	case kind == book.SupplierWord.Kind() && json.Unmarshal([]byte(value), &word) == nil:
		return word.Details
	case kind == book.ContraryAnswers.Kind() && json.Unmarshal([]byte(value), &answers) == nil:
	case kind != book.SupplierStatements.Kind() || json.Unmarshal([]byte(value), &st) != nil:
	case st.Mentioned.Name != "":
		return []string{st.Mentioned.String()}
	default:
		st.Answer.Producer = cmp.Or(st.Answer.Producer, st.Withheld.Producer)
		st.Answer.Refiner = cmp.Or(st.Answer.Refiner, st.Withheld.Refiner)
		answers = append(answers, st.Answer)
	}
	for _, answer := range answers {
		clauses = append(clauses, telling.Clause(unrecorded.ConcernOfAnswer(answer)))
	}
	return clauses
}
