package dealer

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// treatmentsOf names the treatments of an item in words, and those of a piece by its parts:
// "sapphire heated; emerald dyed". It returns "" if none is recorded.
func treatmentsOf(f *fetched) string {
	if f.Goods.GetForm() != custodyv1.Form_FORM_PIECE {
		return treated(f.Goods.GetTreatments())
	}
	var all []string
	for _, part := range f.parts {
		if part.Goods.GetForm() == custodyv1.Form_FORM_PIECE {
			all = append(all, treatmentsOf(part))
		} else {
			all = append(all, treatedPart(part.Goods, part.Goods.GetTreatments()))
		}
	}
	for _, line := range f.Goods.Bill {
		all = append(all, treatedPart(line, line.Treatments))
	}
	slices.Sort(all)
	return words.Join("; ", slices.Compact(all)...)
}

func treatedPart(part telling.Described, t *custodyv1.Treatments) string {
	return words.After(telling.Noun(telling.MatterOf(part))+" ", treated(t))
}

func treated(t *custodyv1.Treatments) string {
	const untreated = "N"
	if slices.Contains(t.GetCodes(), untreated) {
		return ""
	}
	return format.Treatments(t.GetCodes())
}

// withParts returns an item with what is set in it, as far as the book has that.
func (s *Service) withParts(item book.Copy, depth int) *fetched {
	f := &fetched{Copy: item}
	var ids []ledger.ItemID
	for _, child := range item.View.GetMatter().GetChildren() {
		ids = append(ids, itemOf(child))
	}
	if len(ids) == 0 || depth == nestingMax {
		return f
	}
	rows, _ := s.Book.Rows(book.WithID(ids...)) // a plan fetches them again
	for _, row := range rows {
		f.parts = append(f.parts, s.withParts(row.Copy, depth+1))
	}
	return f
}
