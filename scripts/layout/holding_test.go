package layout

import (
	"go/types"
	"maps"
	"slices"
	"strings"
	"testing"
)

// numberNotes has the eight kinds of notes that tie items and sales to stock numbers, each with the names through
// which package book gives access to it.
var numberNotes = map[string][]string{
	"sent part":      {"SentPartNote", "LotSentFrom", "RelativesOf", "RelativesWithID"},
	"delivery":       {"Book.Deliveries", "HasDeliveries", "DeliveriesAmong", "AddDelivery"},
	"sold by number": {"SalesByNumber", "AddSaleByNumber"},
	"sold as":        {"NumbersAtSale"},
	"trade sold as":  {"SoldAs", "SalesOfNumber"},
	"trade part of":  {"PartOf", "PartsOfSale"},
	"rest":           {"Rest"},
	"renumbered":     {"Renumberings"},
}

// numberNoteUsers are the only files outside package holding that use such notes, with the kinds that each may use.
var numberNoteUsers = map[string][]string{
	// A change writes what a plan has decided, once the plan is recorded.
	"core/planning/change.go": {"delivery", "sold by number", "rest"},
	// These two lie below package holding: one lets deliveries share a number, and one follows a tag to the rest of its lot.
	"core/business/label.go": {"delivery"},
	"core/stock/scan.go":     {"rest"},
	// An import groups the whole stock by product, from a book alone, and stores its deliveries without a plan.
	"shop/stockimport/lot.go":      {"delivery"},
	"shop/stockimport/importer.go": {"delivery"},
}

// usesOfNumberNotes returns the places at which a package uses such a note, although it may not.
func (c *typedClient) usesOfNumberNotes(p typedPackage) (found []string) {
	for name, object := range p.info.Uses {
		if object.Pkg() == nil || object.Pkg().Path() != bookPath {
			continue
		}
		used := object.Name()
		if _, isMethod := object.(*types.Func); isMethod && used == "Deliveries" { // the type of that name is only a result
			used = "Book.Deliveries"
		}
		for kind, names := range numberNotes {
			if slices.Contains(names, used) && !slices.Contains(numberNoteUsers[c.fileSet.Position(name.Pos()).Filename], kind) {
				found = append(found, c.place(name))
			}
		}
	}
	slices.Sort(found)
	return found
}

func TestOnlyHoldingKnowsTheNotesOnStockNumbers(t *testing.T) {
	client := loadClient(t)
	unknown := map[string]bool{}
	for _, name := range slices.Concat(slices.Collect(maps.Values(numberNotes))...) {
		unknown[strings.TrimPrefix(name, "Book.")] = true
	}
	for _, p := range client.packages {
		switch p.Path() {
		case bookPath:
			for name := range p.info.Defs {
				delete(unknown, name.Name)
			}
		case module + "/" + clientRoot + "core/holding":
		default:
			for _, place := range client.usesOfNumberNotes(p) {
				t.Errorf("%s uses a note on stock numbers; ask package holding what the number means", place)
			}
		}
	}
	if len(unknown) > 0 {
		t.Errorf("package book no longer has %v; update numberNotes", slices.Sorted(maps.Keys(unknown)))
	}

	// The check itself must find a kind, a query and a field.
	for declaration, want := range map[string]int{
		`var _, _ = book.Rest.All(b)`:     1,
		`var _, _ = b.Deliveries()`:       1,
		`var _ = book.Trade{SoldAs: "L"}`: 1,
		`var _ *book.Deliveries`:          0,
		`var _, _ = b.Splits()`:           0,
	} {
		if found := client.usesOfNumberNotes(client.sample(t, declaration)); len(found) != want {
			t.Errorf("%s: the check finds %q, want %d", declaration, found, want)
		}
	}
}
