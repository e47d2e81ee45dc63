package unrecorded

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/recheck"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// misreadItemsSetting caches how far the imported items were searched for misread origins, and which items have one.
const misreadItemsSetting book.Setting = "misread items"

// OriginsMisread is the code of the warning that goods have an origin that their list did not state.
const OriginsMisread fault.Code = "origins-misread"

// Misreadings returns the misread origins that the owner has not corrected, confirmed, or proposed to a buyer.
// It asks no node, and the result is shared.
func (s *Finder) Misreadings() (map[ledger.ItemID][]recheck.Misreading, error) {
	found, err := s.Corrections()
	return found.misread, err
}

// MisreadWarnings returns a warning while any misread origin waits for the owner's decision.
func (s *Finder) MisreadWarnings() ([]business.Warning, error) {
	misread, err := s.Misreadings()
	if err != nil || len(misread) == 0 {
		return nil, err
	}
	message := "An earlier version gave " + telling.Count(len(misread), "item") +
		` a mining country that your list does not state, such as India for "18 in".`
	return []business.Warning{{Code: OriginsMisread, Message: message}}, nil
}

// searchImports returns the misread origins of all imported items. It reads each item once, and after that only the
// items with a misread origin.
func (s *Finder) searchImports() (map[ledger.ItemID][]recheck.Misreading, error) {
	var last struct {
		Mark  int64
		Items []ledger.ItemID
	}
	text, _ := s.Book.Setting(misreadItemsSetting)
	_ = json.Unmarshal([]byte(text), &last) // on an error, all items are read
	found, mark, err := findMisreadings(s.Book, last.Mark, last.Items)
	if err != nil {
		return nil, err
	}
	if mark != last.Mark {
		last.Mark = mark
		last.Items = slices.Collect(maps.Keys(found))
		business.Remember(s.Book, misreadItemsSetting, book.JSONText(last))
	}
	return found, nil
}

// findMisreadings returns the misread origins of the imported items that are in known or were imported after the mark
// after. It also returns the mark for the next call.
func findMisreadings(
	b *book.Book, after int64, known []ledger.ItemID,
) (_ map[ledger.ItemID][]recheck.Misreading, mark int64, _ error) {
	all := map[ledger.ItemID][]recheck.Misreading{}
	var finder recheck.Finder
	mark, err := b.ImportedItems(after, known, func(item book.Item) error {
		var details map[string]string
		goods, err := item.Decode()
		if err != nil || !recheck.MayBeMisread(goods) || json.Unmarshal([]byte(item.Details), &details) != nil {
			return nil // whatever reads the whole item reports the damage
		}
		if found := finder.Find(goods, item.Name, details); found != nil {
			all[item.ID] = found
		}
		return nil
	})
	if err != nil || len(all) == 0 {
		return nil, mark, err
	}
	for item, found := range all {
		renamed, err := b.IsRenamed(item)
		if err != nil {
			return nil, mark, err
		}
		for i := range found {
			found[i].Unsure = found[i].Unsure || renamed // its old name may have stated the country
		}
	}
	return all, mark, allowForEdits(b, all)
}

// allowForEdits adjusts the misreadings whose country appears in the materials that the shop typed for a row. Such a
// misreading is dropped, unless the row's own text suggests the country too. It is then marked as unsure, because the
// shop may only have left the suggestion in place.
func allowForEdits(b *book.Book, all map[ledger.ItemID][]recheck.Misreading) error {
	answers, err := b.RowAnswers()
	if err != nil {
		return err
	}
	var edits []string
	for _, answer := range answers {
		if dialog.IsTyped(answer) {
			edits = append(edits, answer)
		}
	}
	if edits == nil {
		return nil
	}
	listings, err := wordingNote.All(b)
	if err != nil {
		return err
	}
	for subject, l := range listings {
		id, _, _ := strings.Cut(subject, " ")
		item, _ := ledger.ParseItemID(id)
		if all[item] == nil {
			continue
		}
		var typed []string
		if at := slices.IndexFunc(edits, l.IsOf); at >= 0 {
			for _, stone := range parse.TypedStones(edits[at]) {
				typed = append(typed, strings.Join(stone.Countries, " "))
			}
		}
		for i, m := range all[item] {
			all[item][i].Unsure = m.Unsure || slices.Contains(typed, m.Was)
		}
		all[item] = slices.DeleteFunc(all[item], func(m recheck.Misreading) bool {
			return m.Text == "" && slices.Contains(typed, m.Was)
		})
	}
	return nil
}
