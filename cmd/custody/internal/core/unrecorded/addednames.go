package unrecorded

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// An answer may agree with the record, and add a producer or refiner. If that answer cannot be filed, the book keeps it.
// It raises nothing until screening rules or a sanctions list have the name, and then it counts as a contrary answer.

// addedNameDetail is the Detail of the concern that such an answer raises.
const addedNameDetail = "added name"

// LacksNames reports whether an answer has a producer, a refiner or a refiner's id that neither the record of a part
// nor a document on all of that part has.
func LacksNames(part summary.Part, said rules.Source) bool {
	var known []rules.Source
	for _, o := range part.Origins {
		known = append(append(known, o.Source), o.Alternatives...)
	}
	lacks := func(nameOf func(rules.Source) string) bool {
		hasName := func(s rules.Source) bool { return strings.EqualFold(nameOf(s), nameOf(said)) }
		return nameOf(said) != "" && !slices.ContainsFunc(known, hasName)
	}
	return lacks(func(s rules.Source) string { return s.Producer }) ||
		lacks(func(s rules.Source) string { return s.Refiner }) ||
		lacks(func(s rules.Source) string { return s.RefinerID })
}

// ListedAddedNames returns the answers of book.AddedNames whose names count against goods today. The result is shared.
func (s *Finder) ListedAddedNames() (map[records.PartPlace][]book.ContraryAnswer, error) {
	now, err := s.snapshot()
	if err != nil {
		return nil, err
	}
	return now.listedNames, nil
}

// readListedNames sets p.listedNames, and adds their concerns to p.objections.
func (p *snapshot) readListedNames() error {
	notes, err := book.AddedNames.All(p.service.Book)
	if err != nil {
		return err
	}
	p.listedNames = map[records.PartPlace][]book.ContraryAnswer{}
	for subject, answers := range notes {
		place, err := records.ParsePartPlace(subject)
		if err != nil {
			return err
		}
		for _, answer := range answers {
			ofProducer, err := p.setup.JudgeName(answer.Producer)
			if err != nil {
				return err
			}
			ofRefiner, err := p.setup.JudgeName(answer.Refiner)
			if err != nil {
				return err
			}
			if max(ofProducer, ofRefiner) == screen.Clear {
				continue
			}
			concern := ConcernOfAnswer(answer)
			concern.Detail = addedNameDetail
			p.listedNames[place] = append(p.listedNames[place], answer)
			p.objections[place] = append(p.objections[place], concern)
		}
	}
	return nil
}

// isFiledName reports whether a concern is that of an added name which has since been filed on the goods.
func isFiledName(goods *summary.Summary, answer summary.Concern) bool {
	if answer.Detail != addedNameDetail {
		return false
	}
	said := rules.Source{Producer: answer.Found.Producer, Refiner: answer.Found.Refiner}
	parts := goods.PartsMeantBy(answer)
	return len(parts) > 0 && !slices.ContainsFunc(parts, func(index int) bool { return LacksNames(goods.Parts[index], said) })
}
