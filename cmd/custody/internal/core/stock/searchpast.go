package stock

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// addPast lets searches find goods by the countries and reports in their summaries, and by the suppliers and invoices of
// all that went into them.
func (s *Service) addPast(rows []TableRow) error {
	for batch := range slices.Chunk(rows, modelBatch) {
		var summarized []*book.Row
		var items []ledger.ItemID
		for _, r := range batch {
			if r.row.Cached.At != 0 {
				summarized, items = append(summarized, &r.row), append(items, r.ID)
			}
		}
		if len(items) == 0 {
			continue
		}
		summaries, summariesErr := s.records.SummariesOf(summarized)
		inputs, err := s.purchasesBehind(items)
		if err := cmp.Or(summariesErr, err); err != nil {
			return err
		}
		for i, r := range batch {
			if found := summaries[r.ID]; found != nil {
				batch[i].summarized, batch[i].inputs = wordsOf(found), inputs[r.ID]
			}
		}
	}
	return nil
}

func wordsOf(s *records.Summary) (names []string) {
	for _, part := range s.Parts {
		for _, report := range part.Reports {
			names = append(names, report.Document.Issuer, report.Number)
		}
		for _, o := range part.Origins {
			for code := range strings.FieldsSeq(o.Countries) {
				names = words.AppendOnce(names, telling.Country(code))
			}
		}
	}
	return names
}

// purchasesBehind returns the suppliers and invoices of the sources of items.
func (s *Service) purchasesBehind(items []ledger.ItemID) (map[ledger.ItemID][]string, error) {
	sources, sourcesErr := s.Book.SourcesOf(items)
	trades, err := s.Book.TradesAbout(slices.Concat(slices.Collect(maps.Values(sources))...), book.Purchases)
	n, bought := s.Namer(), map[ledger.ItemID][]string{}
	for _, t := range trades {
		bought[t.Item] = append(bought[t.Item], n.NamedTrade(t).Name, t.Invoice)
	}
	all := map[ledger.ItemID][]string{}
	for item, list := range sources {
		var texts []string
		for _, source := range list {
			texts = append(texts, bought[source]...)
		}
		slices.Sort(texts)
		all[item] = slices.Compact(texts)
	}
	return all, cmp.Or(sourcesErr, err)
}
