package declaration

import (
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Reservations are what the declarant's book says against the records of goods. New ignores those of undeclared items.
//
// An archive stores each reservation twice: as data, and as a sentence after the declarant's name for the item. The
// sentence is for the check page and for older verifiers, which show only that name.
type Reservations struct {
	// Corrections has the concerns summary.CorrectedInBook and summary.OriginMisread, each with one change.
	Corrections map[ledger.ItemID]summary.Concerns
	// Answers has the suppliers' answers that contradict the record.
	Answers map[ledger.ItemID]summary.Concerns
}

// plainNames has the result of Item.PlainName, by item id. It may lack the items that have no reservations.
type plainNames map[string]string

// forArchive returns a copy of the declarant's word that has its Reservations in the form that an archive stores.
func (own Declarant) forArchive(batches []*Batch) (Declarant, plainNames) {
	reservations := own.Reservations
	if len(reservations.Corrections) == 0 && len(reservations.Answers) == 0 {
		return own, nil
	}
	items := make(map[string]OwnItem, len(own.Items))
	maps.Copy(items, own.Items)
	own.Items = items
	own.Reservations = Reservations{}
	own.Corrections = map[string][]Correction{}
	own.Figures = map[string]summary.Changes{}
	own.Answers = map[string][]Answer{}

	names := plainNames{}
	for _, batch := range batches {
		for _, item := range batch.items {
			corrections, answers := reservations.Corrections[item.id], reservations.Answers[item.id]
			if len(corrections) == 0 && len(answers) == 0 {
				continue
			}
			goods := item.summary()
			names[item.ID] = own.storeCorrections(item.ID, goods, corrections)
			own.storeAnswers(item.ID, goods, answers)
		}
	}
	return own, names
}

// storeCorrections adds an item's corrections as data and as sentences, and returns the item's plain name.
func (own *Declarant) storeCorrections(id string, goods *summary.Summary, corrections summary.Concerns) string {
	var sentences []string
	for _, concern := range corrections {
		sentences = append(sentences, CorrectionText("declarant", goods, concern))
		change := concern.Changes[0]
		if change.Field != summary.FieldCountries {
			own.Figures[id] = append(own.Figures[id], change)
			continue
		}
		own.Corrections[id] = append(own.Corrections[id], Correction{
			Material: change.Of, Recorded: change.Was, Right: change.Now, Unsettled: concern.Code == summary.OriginMisread,
		})
	}
	item := own.Items[id]
	name := item.Name
	item.Name = withSentences(name, sentences...)
	own.Items[id] = item

	// A line with corrected figures has a mark that gives them, so its plain name ends before the corrections.
	first := slices.IndexFunc(corrections, func(c summary.Concern) bool { return c.Code == summary.CorrectedInBook })
	if len(own.Figures[id]) > 0 && first >= 0 {
		return withSentences(name, sentences[:first]...)
	}
	return item.Name
}

// storeAnswers adds the answers that are not yet on an item's record, as data and as sentences.
func (own *Declarant) storeAnswers(id string, goods *summary.Summary, answers summary.Concerns) {
	item := own.Items[id]
	for _, answer := range answers {
		if goods.HasAnswer(answer) {
			continue
		}
		own.Answers[id] = append(own.Answers[id], answerOf(answer))
		own.Corrections[id] = append(own.Corrections[id], disownedBy(answer, goods)...)
		item.Name = withSentences(item.Name, answerText(goods, answer))
	}
	own.Items[id] = item
}

// withSentences appends sentences to a name. Like a name, the result has no final period.
func withSentences(name string, sentences ...string) string {
	for _, sentence := range sentences {
		name = words.Join(". ", name, strings.TrimSuffix(sentence, "."))
	}
	return name
}
