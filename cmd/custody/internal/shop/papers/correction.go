package papers

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/declaration"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// correctionTexts words an item's dealer.BookCorrections for a paper. who is "seller" or "declarant".
func correctionTexts(who string, goods *summary.Summary, corrections summary.Concerns) (texts []string) {
	for _, c := range corrections {
		texts = append(texts, declaration.CorrectionText(who, goods, c))
	}
	return texts
}

// addCorrections adds the book's corrections to the declarant's word. They also stand beside its name for each item,
// since the check page and earlier releases show only that.
func (s *Service) addCorrections(own *declaration.Declarant) error {
	all, err := s.core.BookCorrections()
	own.Corrections = map[string][]declaration.Correction{}
	own.Figures = map[string]summary.Changes{}
	for id, corrections := range all {
		if item, ok := own.Items[id.String()]; ok {
			known, err := s.core.Summaries(id)
			if err != nil {
				return err
			}
			var goods *summary.Summary
			if known[id] != nil {
				goods = known[id].Summary
			}
			item.Name = words.Join(". ", item.Name, strings.TrimSuffix(strings.Join(correctionTexts("declarant", goods, corrections), " "), "."))
			own.Items[id.String()] = item
			for _, concern := range corrections {
				if c := concern.Changes[0]; c.Field == summary.FieldCountries {
					own.Corrections[id.String()] = append(own.Corrections[id.String()], declaration.Correction{
						Material: c.Of, Recorded: c.Was, Right: c.Now, Unsettled: concern.Code == summary.OriginMisread,
					})
				} else {
					own.Figures[id.String()] = append(own.Figures[id.String()], c)
				}
			}
		}
	}
	return err
}

// addAnswers adds the suppliers' answers that contradict the record to the declarant's word. The check page and earlier
// releases do not know such answers, so each also follows the item's name, and disowns the recorded countries.
func (s *Service) addAnswers(own *declaration.Declarant, batches []*declaration.Batch) error {
	all, err := s.core.ContraryAnswers()
	if err != nil || len(all) == 0 {
		return err
	}
	own.Answers = map[string][]declaration.Answer{}
	for _, batch := range batches {
		for _, declared := range batch.Items() {
			if all[declared.ItemID()] == nil {
				continue
			}
			_, goods := declared.Goods()
			item := own.Items[declared.ID]
			for _, answer := range all[declared.ItemID()] {
				if goods.HasAnswer(answer) {
					continue
				}
				own.Answers[declared.ID] = append(own.Answers[declared.ID], declaration.AnswerOf(answer))
				own.Corrections[declared.ID] = append(own.Corrections[declared.ID], declaration.DisownedBy(answer, goods)...)
				item.Name = words.Join(". ", item.Name, strings.TrimSuffix(declaration.AnswerText(goods, answer), "."))
			}
			own.Items[declared.ID] = item
		}
	}
	return nil
}
