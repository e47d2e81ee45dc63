package origin

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
)

// A producer or refiner that the record lacks is news even if the rest of the answer agrees, because a sanctions list
// may have that name today or later. Such an answer is filed. Where it cannot be filed, the book keeps it.

// lacksNames reports whether an answer names a producer or refiner that the ledger does not have for the material.
func (m *Material) lacksNames(said inquiry.Origin) bool {
	return unrecorded.LacksNames(*m.part, rules.Source{Producer: said.Producer, Refiner: said.Refiner, RefinerID: said.RefinerID})
}

// keepNames has the book keep a statement that is not filed, if it adds a name. It reports whether the statement does.
func (a *Answer) keepNames(st *Statement, m *Material) bool {
	if public, _ := a.ownNames.removeFrom(st.origin); !m.lacksNames(public) {
		return false
	}
	a.names[st.id] = append(a.names[st.id], a.asKept(st, m))
	return true
}

// addedNameNotes returns the notes that add the statements of keepNames to those that the book has.
func (s *Suppliers) addedNameNotes(a *Answer) (notes []book.Note, _ error) {
	for place, added := range a.names {
		var answers []book.ContraryAnswer
		if _, err := book.AddedNames.Read(s.book, place.String(), &answers); err != nil {
			return nil, err
		}
		for _, answer := range added {
			if !slices.ContainsFunc(answers, func(old book.ContraryAnswer) bool { return sayTheSame(old, answer) }) {
				answers = append(answers, answer)
			}
		}
		notes = append(notes, book.AddedNames.Note(place.String(), answers))
	}
	return notes, nil
}

// remarkOnListedNames tells of the names that the answer files, keeps or leaves out as the supplier's other names,
// and that screening counts against goods.
func (s *Suppliers) remarkOnListedNames(a *Answer) error {
	var names []string
	for _, st := range a.Changes {
		names = append(names, st.origin.Producer, st.origin.Refiner)
	}
	for _, st := range a.statements {
		for _, name := range []string{st.origin.Producer, st.origin.Refiner} {
			if !Names(name, a.Supplier) && a.ownNames.Include(name) {
				names = append(names, name)
			}
		}
	}
	for _, answers := range a.names {
		for _, answer := range answers {
			names = append(names, answer.Producer, answer.Refiner)
		}
	}
	setup, err := s.core.Records.Screening()
	if err != nil {
		return err
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		verdict, err := setup.JudgeName(name)
		if err != nil {
			return err
		}
		if verdict != screen.Clear {
			a.Remarks = words.AppendOnce(a.Remarks,
				name+": import rules or a sanctions list have this name or a similar one. Screen the goods before you sell them")
		}
	}
	return nil
}
