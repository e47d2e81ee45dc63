package papers

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// correctionTexts words an item's dealer.BookCorrections for a paper. who is "seller" or "declarant".
func correctionTexts(who string, corrections summary.Concerns) (texts []string) {
	for _, c := range corrections {
		verb := "corrects"
		if c.Code == summary.OriginMisread {
			verb = "does not vouch for"
		}
		texts = append(texts, "The "+who+" "+verb+" the record: "+telling.Correction(c)+".")
	}
	return texts
}

// addCorrections puts the book's corrections beside the declarant's name for each item. The archive has no other place
// for them, and all else in a declaration is computed from the record.
func (s *Service) addCorrections(own *declaration.Declarant) error {
	all, err := s.core.BookCorrections()
	for id, corrections := range all {
		if item, ok := own.Items[id.String()]; ok {
			item.Name = words.Join(". ", item.Name, strings.TrimSuffix(strings.Join(correctionTexts("declarant", corrections), " "), "."))
			own.Items[id.String()] = item
		}
	}
	return err
}
