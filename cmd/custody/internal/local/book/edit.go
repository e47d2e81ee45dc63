package book

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
)

// Slot is the place of one private value: a note, or the column that such a note overrules.
type Slot struct {
	Kind    Kind   `json:"kind"`
	Subject string `json:"subject"`
}

// Edit is the change of one value.
type Edit struct {
	Slot
	Was string `json:"was,omitzero"`
	Now string `json:"now,omitzero"`
}

// StockSlot returns the place of an item's stock number.
func StockSlot(item ledger.ItemID) Slot { return itemStock.Slot(item) }

// Restored describes the earlier value for a person. It returns "" for bookkeeping.
func (e Edit) Restored() string {
	name := map[Kind]string{
		itemStock.Kind(): "stock number", itemPrice.Kind(): "asking price", itemName.Kind(): "name", itemCustomer.Kind(): "customer", tradeName.Kind(): "supplier",
		tradeInvoice.Kind(): "invoice", tradePrice.Kind(): "cost", tradeDay.Kind(): "date", SupplierStock.Kind(): "supplier's number",
		SupplierSaid.Kind(): "supplier's remark",
	}[e.Kind]
	if detail, ok := strings.CutPrefix(string(e.Kind), detailPrefix); ok {
		name = detail
	}
	switch ms, _ := strconv.ParseInt(e.Was, 10, 64); {
	case e.Kind == itemFile.Kind():
		return "without the file"
	case e.Kind == corrected.Kind():
		return "without this correction (whoever has bought the goods keeps it, so tell them)"
	case e.Kind == StandingAnswer.Kind() && e.Now == "":
		return "with the earlier standing answer"
	case e.Kind == StandingAnswer.Kind():
		return "without this standing answer"
	case name == "" || e.Was == e.Now:
		return ""
	case e.Was == "":
		return "no " + name
	case e.Kind == tradeDay.Kind():
		return name + " " + format.ISODay(timeOf(ms))
	}
	return name + " " + e.Was
}

// itemValues selects item, kind, subject and value for the labels, purchases and files of a JSON list of items.
var itemValues = `WITH chosen (item) AS (SELECT DISTINCT value FROM json_each(?))
	SELECT item, key, item, value FROM chosen CROSS JOIN items USING (item),
		json_each(json_object('stock', stock, 'price', price, 'name', name, 'customer', customer))
	UNION ALL SELECT item, 'detail ' || key, item, coalesce(value, '') FROM chosen CROSS JOIN items USING (item), json_each(details)
		WHERE key NOTNULL
	UNION ALL SELECT item, key, event, coalesce((SELECT n.value FROM notes n WHERE kind = j.key AND subject = event), j.value)
		FROM chosen CROSS JOIN trades USING (item), json_each(json_object(` +
	fmt.Sprintf(`'%s', name, '%s', invoice, '%s', price, '%s', iif(at, at || '', ''), '%s', ''`, tradeName, tradeInvoice, tradePrice, tradeDay, tradeVoided) + `)) j WHERE purchase
	UNION ALL SELECT item, kind, subject, value FROM chosen CROSS JOIN notes
		WHERE kind IN ('` + string(itemFile) + `', '` + string(SupplierStock) + `') AND subject BETWEEN item AND item || '!'`

func (t *Tx) eachValue(items []ledger.ItemID, found func(item string, slot Slot, value string)) {
	var slot Slot
	var item, value string
	t.each(itemValues, []any{&item, (*string)(&slot.Kind), &slot.Subject, &value}, func() bool {
		found(item, slot, value)
		return true
	}, jsonList(items))
}

// LogEdits runs change, and logs what it did to the labels, purchases and files of the items.
func (t *Tx) LogEdits(a *Action, items []ledger.ItemID, change func()) {
	t.Log(a, t.Edits(items, change)...)
}

// Edits is like LogEdits, but returns the steps.
func (t *Tx) Edits(items []ledger.ItemID, change func()) []Step {
	before := map[Slot]string{}
	t.eachValue(items, func(_ string, slot Slot, value string) { before[slot] = value })
	change()
	edits := map[string][]Edit{}
	t.eachValue(items, func(item string, slot Slot, value string) {
		was, existed := before[slot]
		if !existed && slot.Kind == tradeVoided.Kind() { // the purchase is new
			was = "yes"
		}
		if was != value || !existed {
			edits[item] = append(edits[item], Edit{slot, was, value})
		}
	})
	var steps []Step
	for _, item := range items {
		if found := edits[item.String()]; found != nil {
			steps = append(steps, Step{Verb: Edited, Item: item, Edits: found})
			delete(edits, item.String())
		}
	}
	return steps
}

// LogNotes writes notes, and logs each change. A note is about an item if its subject begins with the id.
func (t *Tx) LogNotes(a *Action, notes ...Note) {
	var steps []Step
	for _, n := range notes {
		slot := Slot{n.Kind, n.Subject}
		if was := t.note(slot); was != n.Value {
			id, _, _ := strings.Cut(n.Subject, " ")
			item, _ := ledger.ParseItemID(id)
			steps = append(steps, Step{Verb: Edited, Item: item, Edits: []Edit{{slot, was, n.Value}}})
		}
		t.setNote(n.Kind, n.Subject, n.Value)
	}
	t.Log(a, steps...)
}

func (t *Tx) note(slot Slot) (value string) {
	t.each(`SELECT value FROM notes WHERE kind = ? AND subject = ?`, []any{&value}, func() bool { return false },
		string(slot.Kind), slot.Subject)
	return value
}

// ChangedSince reports, for each step, whether one of its values is neither what it wrote nor what it replaced.
func (b *Book) ChangedSince(steps []Step) (changed []bool, err error) {
	err = b.transact(func(t *Tx) error {
		changed = t.changedSince(steps)
		return nil
	})
	return changed, err
}

func (t *Tx) changedSince(steps []Step) []bool {
	var items []ledger.ItemID
	for _, step := range steps {
		if len(step.Edits) > 0 {
			items = append(items, step.Item)
		}
	}
	values := map[Slot]string{}
	t.eachValue(items, func(_ string, slot Slot, value string) { values[slot] = value })
	changed := make([]bool, len(steps))
	for i, step := range steps {
		changed[i] = slices.ContainsFunc(step.Edits, func(e Edit) bool {
			value, ok := values[e.Slot]
			if !ok {
				value = t.note(e.Slot)
			}
			return value != e.Now && value != e.Was
		})
	}
	return changed
}

// Restore puts back the values that steps replaced, the last step first. It skips steps that have changed since.
func (t *Tx) Restore(steps []Step) {
	for i, changed := range slices.Backward(t.changedSince(steps)) {
		if changed {
			continue
		}
		for _, e := range steps[i].Edits {
			t.setNote(e.Kind, e.Subject, e.Was)
			if slices.Contains(datedColumns, string(e.Kind)) {
				t.exec(`UPDATE items SET `+string(e.Kind)+` = ? WHERE item = ?`, e.Was, e.Subject)
			}
		}
	}
}
