package shop

import (
	"encoding/json"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// What a picker offers; see site.Field.Picks.
const (
	pickAny    = "any"
	pickStones = "stones"
	pickMetal  = "metal"
	pickScrap  = "scrap" // metal and pieces
	pickWhole  = "whole" // without amounts
	pickOut    = "out"   // like pickWhole, of goods that somebody else has
)

const pickerRowsMax = 6

// pickerRow is an item as picker.js shows it.
type pickerRow struct {
	Key     string `json:"key"` // resolves to the item
	Title   string `json:"title"`
	Concern string `json:"concern"`
	Example string `json:"example"` // of an amount; empty if the item goes as a whole
}

// sendParts answers a picker's search, or describes the item of a key.
func (v *visit) sendParts() error {
	kind := v.R.FormValue("picks")
	lines, more, err := v.pickable(kind)
	if err != nil {
		return err
	}
	if err := v.Shop.Describe(lines...); err != nil {
		return err
	}
	rows := []pickerRow{}
	for _, l := range lines {
		row := pickerRow{Key: l.Label, Title: l.Title(), Concern: format.Concerns(format.Problems(l.Concerns))}
		if id, _ := v.Shop.Holdings.ResolveItem(v.R.Context(), l.Label, l.State); id != l.ID || strings.ContainsAny(l.Label, ",;=") {
			row.Key = l.ID.String()
		}
		if kind != pickWhole && kind != pickOut {
			row.Example = amountExample(l.Goods)
		}
		rows = append(rows, row)
	}
	answer, err := json.Marshal(map[string]any{"rows": rows, "more": more})
	if err != nil {
		return err
	}
	return v.Send("application/json", answer)
}

// pickable returns the first goods that fit a picker, and counts the others.
func (v *visit) pickable(kind string) (lines []*stock.Item, more int, err error) {
	state := stock.InStock
	q := stock.TableQuery{Query: stock.Query{Text: v.R.FormValue("q"), Workable: true, Limit: pickerRowsMax + 1}}
	switch kind {
	case pickOut:
		state, q.State, q.Workable = stock.Out, stock.Out, false
	case pickStones:
		q.Kind = stock.LooseStones
	case pickScrap:
		q.NotKind = stock.LooseStones
	case pickMetal:
		q.Kind = stock.Metal
	}
	if key := v.R.FormValue("key"); key != "" {
		id, _ := v.Shop.Holdings.ResolveItem(v.R.Context(), key, state)
		if l, err := v.Shop.Item(id); err == nil {
			return []*stock.Item{l}, 0, nil
		}
		return nil, 0, nil // the form says what is wrong with it
	}
	table, err := v.Shop.Table(q)
	if err != nil {
		return nil, 0, err
	}
	own, _ := ledger.ParseItemID(v.R.FormValue("item"))
	more = table.Count
	for _, row := range table.Rows {
		if row.ID == own {
			more--
		} else if len(lines) < pickerRowsMax {
			lines = append(lines, row.Item)
		}
	}
	return lines, more - len(lines), nil
}

// amountExample returns "" for goods that cannot be divided.
func amountExample(m stock.Goods) string {
	switch {
	case m.GetCount() > 1:
		return "1"
	case workshop.IsMetal(m.GetMaterial()) && m.Form != custodyv1.Form_FORM_PART:
		return "0.5g"
	case m.GetForm() == custodyv1.Form_FORM_BULK:
		return "0.1ct"
	}
	return ""
}

// supplies reads the picker "parts", whose value is like "D-1; MEL=12", and the typed material.
func (t *task) supplies() (with workshop.Supplies, err error) {
	if err := t.Shop.Sync(t.Ctx); err != nil { // parts are looked up in the book
		return with, err
	}
	with.Add = site.SplitList(t.Values["add"], ";")
	for _, text := range site.SplitList(t.Values["parts"], ";") {
		name, amount, hasAmount := strings.Cut(text, "=")
		var pick workshop.Pick
		if pick.Item, err = t.itemNamed(name, stock.InStock); err == nil && hasAmount {
			pick.Take, err = workshop.ParseTake(strings.TrimSpace(amount))
		}
		if err != nil {
			return with, fault.At("parts", err)
		}
		with.Picks = append(with.Picks, pick)
	}
	return with, nil
}
