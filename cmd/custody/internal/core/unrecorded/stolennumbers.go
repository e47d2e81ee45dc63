package unrecorded

import (
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// readStolenNumbers returns the numbers of stolen goods that fixes have taken off the records of items.
func readStolenNumbers(b *book.Book) (map[ledger.ItemID][]string, error) {
	notes, err := book.FormerStolenNumbers.All(b)
	if err != nil {
		return nil, err
	}
	numbers := map[ledger.ItemID][]string{}
	for subject, list := range notes {
		item, err := ledger.ParseItemID(subject)
		if err != nil {
			return nil, err
		}
		numbers[item] = list
	}
	return numbers, nil
}

// addStolenNumbers warns of each such number on all goods that have its item today.
func (p *snapshot) addStolenNumbers(all map[ledger.ItemID]summary.Concerns) error {
	if len(p.stolenNumbers) == 0 {
		return nil
	}
	heirs, err := p.service.lineage.HeirsOf(slices.Collect(maps.Keys(p.stolenNumbers)))
	if err != nil {
		return err
	}
	for source, numbers := range p.stolenNumbers {
		for _, item := range heirs[source] {
			for _, number := range numbers {
				former := summary.Concern{Code: summary.StolenNumber, Rank: summary.Warning, Via: summary.ViaEarlier, Detail: number}
				all[item] = all[item].With(former)
			}
		}
	}
	return nil
}
