package unrecorded

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger"
)

// findMisreadings returns those of the items that an import registered, and that are among known or follow the mark after.
// The new mark spares the next call all other items.
func findMisreadings(b *book.Book, after int64, known []ledger.ItemID) (_ map[ledger.ItemID][]stocklist.Misreading, mark int64, _ error) {
	all := map[ledger.ItemID][]stocklist.Misreading{}
	var finder stocklist.MisreadingFinder
	mark, err := b.ImportedItems(after, known, func(item book.Item) error {
		var details map[string]string
		goods, err := item.Decode()
		if err != nil || !stocklist.MayBeMisread(goods) || json.Unmarshal([]byte(item.Details), &details) != nil {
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

// allowForEdits handles countries that stand in the materials that the shop typed for a row. Where the row's own words
// suggest the country too, the shop may only have left it in.
func allowForEdits(b *book.Book, all map[ledger.ItemID][]stocklist.Misreading) error {
	answers, answersErr := b.RowAnswers()
	var edits []string
	for _, answer := range answers {
		if stocklist.IsTyped(answer) {
			edits = append(edits, answer)
		}
	}
	if edits == nil {
		return answersErr
	}
	listings, err := book.JSONNotes[stocklist.Wording](b, book.ListedRow)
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
		all[item] = slices.DeleteFunc(all[item], func(m stocklist.Misreading) bool { return m.Text == "" && slices.Contains(typed, m.Was) })
	}
	return cmp.Or(answersErr, err)
}
