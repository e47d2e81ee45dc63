package stocklist

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
)

const loose = "a loose stone or parcel: finished jewelry and metal cannot be imported yet"

// failJewelry refuses a row that column c shows to be jewelry or metal.
func (r *reading) failJewelry(c *column) {
	if r.jewelry == nil {
		r.jewelry = c
		p := r.fail(c, loose)
		p.Jewelry = true
		p.Remedy = c.asNote()
	}
}

func (c *column) asNote() *Remedy {
	return &Remedy{
		When: "if the column is not about these goods", Statement: "Column " + quoted(c.name()) + " is not about these goods",
		Key: ColumnKey(c.name()), Value: "note", Header: c.name(),
	}
}

// refuseJewelry replaces the questions about a list of jewelry or metal, which no answer would get in.
func (t *table) refuseJewelry() {
	for _, c := range t.columns {
		if c.showsJewelry(t.rowsCount) {
			t.list.Preview.Questions = nil
			t.list.Preview.Bad = nil
			t.list.Preview.Jewelry = t.rowsCount
			t.refuse(&Problem{
				Line: t.headerLine, Column: c.index + 1, Header: c.text,
				Got:      fmt.Sprintf("jewelry or metal (%s)", quoted(c.samples[0])),
				Expected: loose, Jewelry: true, Remedy: c.asNote(),
			})
			return
		}
	}
}

// showsJewelry reports whether the column marks most of a list's rows as jewelry or metal.
func (c *column) showsJewelry(rowsCount int) bool {
	if c.ignored || c.filled == 0 || c.isAside() || c.field != nil && !c.means("name", "kind", "material", "mounting") {
		return false
	}
	if c.filled*2 <= rowsCount && !c.means("name") { // web shops give each further picture a row without a name
		return false
	}
	return c.means("mounting") || c.topics.Has(parse.Jewelry|parse.Metal) || c.share(namesJewelry) > 50
}

func namesJewelry(text string) bool {
	if len(text) >= nameBytesMax || parse.Link(text) || strings.Contains(strings.ToLower(text), "loose") {
		return false
	}
	kind := parse.Mentions(text)
	topics := parse.TopicsOf(text)
	return kind.Jewelry || topics.Has(parse.Jewelry) || topics.Has(parse.Metal) && kind.Species == "" || parse.Key(text) == "metal"
}
