package origin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// supplierRepliedNote is when a supplier last answered, in Unix milliseconds, by SupplierID.
const supplierRepliedNote book.Kind = "supplier replied"

// SupplierGaps are the materials of unknown origin in one supplier's goods.
type SupplierGaps struct {
	Supplier  string         `json:"supplier"` // empty for goods without one
	Email     string         `json:"email,omitzero"`
	Items     int            `json:"items"`
	Materials []MaterialGaps `json:"materials"`
	Asked     string         `json:"asked,omitzero"`    // the day of the last request
	Answered  string         `json:"answered,omitzero"` // the day of the last answer since
	Gaps      []*Material    `json:"gaps"`
}

// MaterialGaps counts a supplier's gaps of one material.
type MaterialGaps struct {
	Material string `json:"material"`
	Items    int    `json:"items"`
	// Unknown and Disputed count the gaps of which the supplier does not know the origin, or contradicts the record.
	Unknown  int `json:"supplier_does_not_know,omitzero"`
	Disputed int `json:"supplier_contradicts,omitzero"`
	// Standing is the supplier's standing answer, and Proposed counts the gaps that it would close.
	Standing string `json:"standing_answer,omitzero"`
	Proposed int    `json:"proposed,omitzero"`
}

// Gaps lists the materials of unknown origin in the business's own goods, by supplier. Goods without a supplier come
// last. With a supplier's name, or its start, it lists only that one. It asks no node.
func (s *Suppliers) Gaps(supplier string) ([]*SupplierGaps, error) {
	return s.GapsIn(supplier, "")
}

// Questioned returns the stops and warnings of a supplier's goods, or for "" of all own goods, the most serious first.
// An origin that is no gap may still be in question. It asks no node.
func (s *Suppliers) Questioned(supplier string) ([]dealer.ConcernGroup, error) {
	materials, _, err := s.materialsFrom(supplier)
	return dealer.GroupConcerns(materials, func(m *Material) (string, []telling.Concern) { return m.Stock, m.Concerns }), err
}

// groupGaps groups the gaps among materials by supplier. supplier is its full name, if all are from one.
func (s *Suppliers) groupGaps(materials []*Material, supplier string) ([]*SupplierGaps, error) {
	exchanges, exchangesErr := s.exchanges()
	emails, emailsErr := book.JSONNotes[supplierEmail](s.book, book.SupplierEmail)
	standing, standingErr := s.standingAnswers()
	if err := cmp.Or(exchangesErr, emailsErr, standingErr); err != nil {
		return nil, err
	}
	groups := map[string]*SupplierGaps{}
	for _, m := range materials {
		if !m.gap {
			continue
		}
		key := parse.Key(m.Supplier)
		if groups[key] == nil {
			groups[key] = &SupplierGaps{Supplier: cmp.Or(supplier, m.Supplier)}
		}
		groups[key].Gaps = append(groups[key].Gaps, m)
	}
	all := []*SupplierGaps{}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		g := groups[key]
		id := book.SupplierID(g.Supplier)
		g.Email = emails[id].Address
		g.Asked = format.ISODay(exchanges[id].asked)
		g.Answered = format.ISODay(exchanges[id].answered)
		g.count(standing)
		all = append(all, g)
	}
	if groups[""] != nil {
		all = append(all[1:], all[0])
	}
	return all, nil
}

// materialsFrom is like materials for one supplier, whose full name it returns; "" stands for all.
func (s *Suppliers) materialsFrom(text string) (materials []*Material, supplier string, err error) {
	if materials, err = s.Materials(); err != nil || text == "" {
		return materials, "", err
	}
	purchases, err := s.supplierPurchases()
	if err == nil {
		supplier, err = findSupplier(text, purchases)
	}
	return slices.DeleteFunc(materials, func(m *Material) bool { return !equalNames(m.Supplier, supplier) }), supplier, err
}

func (g *SupplierGaps) count(standing standingAnswers) {
	g.Items = CountItems(g.Gaps)
	byName := map[string][]*Material{}
	for _, m := range g.Gaps {
		byName[m.Name] = append(byName[m.Name], m)
	}
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		c := MaterialGaps{Material: name, Items: CountItems(byName[name])}
		answer, has := standing[standingKey(g.Supplier, name)]
		for _, m := range byName[name] {
			switch {
			case m.Said == book.SaidUnknown:
				c.Unknown++
			case m.Said != "":
				c.Disputed++
			case has && answer.covers(m):
				c.Proposed++
				c.Standing = answer.Origin.Of(name)
			}
		}
		g.Materials = append(g.Materials, c)
	}
}

// CountItems returns the number of items that materials are in.
func CountItems(materials []*Material) int {
	items := map[ledger.ItemID]bool{}
	for _, m := range materials {
		items[m.Item] = true
	}
	return len(items)
}

// Status says how far asking has come.
func (g *SupplierGaps) Status() string {
	switch {
	case g.Supplier == "":
		return ""
	case g.Answered != "":
		return "answered on " + g.Answered
	case g.Asked != "":
		return "asked on " + g.Asked + ", no answer yet"
	}
	return "not asked yet"
}

// Proposed counts the gaps that standing answers would close.
func (g *SupplierGaps) Proposed() (count int) {
	for _, m := range g.Materials {
		count += m.Proposed
	}
	return count
}

// Remark says what the supplier has said of these gaps; "" if nothing.
func (m MaterialGaps) Remark() string {
	part := func(count int, format string) string {
		if count == 0 {
			return ""
		}
		return fmt.Sprintf(format, count)
	}
	return words.Join("; ", part(m.Unknown, "the supplier does not know for %d"),
		part(m.Disputed, "the supplier contradicts your record for %d"), part(m.Proposed, "standing answer for %d: ")+m.Standing)
}

// exchange is when a supplier was last asked, and last answered since.
type exchange struct {
	supplier        string
	asked, answered time.Time
}

// exchanges returns them by book.SupplierID.
func (s *Suppliers) exchanges() (map[string]exchange, error) {
	requests, requestsErr := book.JSONNotes[storedRequest](s.book, book.SupplierRequest)
	replies, err := s.book.Notes(supplierRepliedNote)
	all := map[string]exchange{}
	for _, r := range requests {
		if id := book.SupplierID(r.Supplier); r.Asked.After(all[id].asked) {
			all[id] = exchange{supplier: r.Supplier, asked: r.Asked.In(s.core.Now().Location())}
		}
	}
	for id, text := range replies {
		e := all[id]
		if ms, err := strconv.ParseInt(text, 10, 64); err == nil && ms >= e.asked.UnixMilli() {
			e.answered = time.UnixMilli(ms).In(s.core.Now().Location())
			all[id] = e
		}
	}
	return all, cmp.Or(requestsErr, err)
}

// Unanswered is a request to a supplier whose goods still have gaps.
type Unanswered struct {
	Supplier string `json:"supplier"`
	Asked    string `json:"asked"`
	Items    int    `json:"items"`
}

func (u Unanswered) String() string {
	return fmt.Sprintf("%s, asked on %s about %s", u.Supplier, u.Asked, telling.Count(u.Items, "item"))
}

// Unanswered lists the suppliers that have not answered their last request, the oldest first. It asks no node.
func (s *Suppliers) Unanswered() (open []Unanswered, err error) {
	exchanges, err := s.exchanges()
	maps.DeleteFunc(exchanges, func(_ string, e exchange) bool { return !e.answered.IsZero() })
	if len(exchanges) == 0 || err != nil { // the usual case needs no look at the goods
		return nil, err
	}
	all, err := s.Gaps("")
	for _, g := range all {
		if g.Asked != "" && g.Answered == "" {
			open = append(open, Unanswered{g.Supplier, g.Asked, g.Items})
		}
	}
	slices.SortStableFunc(open, func(a, b Unanswered) int { return strings.Compare(a.Asked, b.Asked) })
	return open, err
}
