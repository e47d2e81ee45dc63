package shop

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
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
	lines, err := v.pickable(kind)
	if err != nil {
		return err
	}
	more := max(len(lines)-pickerRowsMax, 0)
	if lines, err = v.Dealer.Described(lines[:len(lines)-more]); err != nil {
		return err
	}
	rows := []pickerRow{}
	for _, l := range lines {
		row := pickerRow{Key: l.Label, Title: l.Title(), Concern: format.Concerns(format.Problems(l.Concerns))}
		if id, _ := v.Dealer.ResolveItem(v.R.Context(), l.Label, l.State); id != l.ID || strings.ContainsAny(l.Label, ",;=") {
			row.Key = l.ID.String()
		}
		if kind != pickWhole && kind != pickOut {
			row.Example = amountExample(l.View.GetMatter())
		}
		rows = append(rows, row)
	}
	answer, err := json.Marshal(map[string]any{"rows": rows, "more": more})
	return cmp.Or(err, v.Send("application/json", answer))
}

func (v *visit) pickable(kind string) ([]*dealer.Line, error) {
	state := dealer.InStock
	if kind == pickOut {
		state = dealer.Out
	}
	if key := v.R.FormValue("key"); key != "" {
		id, _ := v.Dealer.ResolveItem(v.R.Context(), key, state)
		if l, err := v.Dealer.Item(id); err == nil {
			return []*dealer.Line{l}, nil
		}
		return nil, nil // the form says what is wrong with it
	}
	lines, err := v.Dealer.Matching(dealer.Query{Text: v.R.FormValue("q")})
	own, _ := ledger.ParseItemID(v.R.FormValue("item"))
	var found []*dealer.Line
	for _, l := range lines {
		// Lists are brief: only loose stones have a weight there, and the keywords begin with the material.
		isStone := l.Micrograms > 0
		switch {
		case l.ID == own, l.State != state && (kind == pickOut || l.View == nil || !l.MayWork()):
		case kind == pickStones && !isStone, kind == pickScrap && isStone:
		case kind == pickMetal && !strings.HasPrefix(l.Keywords, words.Of(custodyv1.Material_MATERIAL_METAL)):
		default:
			found = append(found, l)
		}
	}
	return found, err
}

// amountExample returns "" for goods that cannot be divided.
func amountExample(m *custodyv1.MatterView) string {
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
	if err := t.Dealer.Sync(t.Ctx); err != nil { // parts are looked up in the book
		return with, err
	}
	with.Add = site.SplitList(t.Values["add"], ";")
	for _, text := range site.SplitList(t.Values["parts"], ";") {
		name, amount, hasAmount := strings.Cut(text, "=")
		var pick workshop.Pick
		if pick.Item, err = t.Dealer.ResolveItem(t.Ctx, name, dealer.InStock); err == nil && hasAmount {
			pick.Take, err = workshop.ParseTake(strings.TrimSpace(amount))
		}
		if err != nil {
			return with, fault.At("parts", err)
		}
		with.Picks = append(with.Picks, pick)
	}
	return with, nil
}
