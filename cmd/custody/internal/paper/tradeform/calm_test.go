package tradeform

import (
	"slices"
	"strings"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOnlyACustomersFormIsCalm(t *testing.T) {
	w := pt.NewVersion5(t)
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "US")
	fixes := w.LateFixes()
	g := w.Graph()
	notes := 0
	for _, fix := range fixes {
		ring := g.Item(fix.Ring)
		s := summary.Of(ring)
		s.Concerns = s.Concerns.Filter(func(c summary.Concern) bool { return c.Code != summary.NotChecked })
		shop := Parties{From: fix.Shop.ID}
		for name, c := range map[string]struct {
			kind          Kind
			parties       Parties
			owner         string
			isForCustomer bool
		}{
			"transfer":        {Transfer, shop, summary.Consumer, true},
			"warranty":        {Warranty, shop, summary.Consumer, true},
			"customs":         {USJewelry, shop, summary.Consumer, false},
			"to a member":     {Transfer, Parties{From: fix.Shop.ID, To: dealer.ID}, summary.Consumer, false},
			"to a non-member": {Transfer, shop, summary.NonMember, false},
			"earlier seller":  {Transfer, Parties{From: dealer.ID}, summary.Consumer, false},
		} {
			s.Owner.Role = c.owner
			record := Record{Goods: []Goods{{ID: fix.Ring, Summary: s, entries: ring}}}
			d, err := record.Fill(c.kind, Details{Parties: c.parties, Customer: "Example Buyer", InWords: true})
			if err != nil {
				t.Fatal(err)
			}
			var page, text strings.Builder
			if err := d.HTML(&page); err != nil {
				t.Fatal(err)
			}
			d.Text(&text)
			for _, output := range []string{page.String(), text.String()} {
				isCalm := c.isForCustomer && fix.IsCalm
				if strings.Contains(output, warned) == isCalm || c.isForCustomer && strings.Contains(output, "its lot") {
					t.Errorf("%s, %s: want calm %v:\n%s", fix.Name, name, isCalm, text.String())
				}
			}
			for _, note := range telling.OriginNotesOf(s) {
				notes++
				for _, output := range []string{page.String(), text.String()} {
					if !strings.Contains(output, note.Text) {
						t.Errorf("%s, %s: the note %s is missing:\n%s", fix.Name, name, note.Code, text.String())
					}
				}
			}
			for _, concern := range s.Concerns.Adverse() {
				hasLine := telling.IsCalm(s, concern) && strings.Contains(text.String(), telling.CalmLine(s, concern, ""))
				if hasLine != (c.isForCustomer && telling.IsCalm(s, concern)) {
					t.Errorf("%s, %s: calm line of %s is %v:\n%s", fix.Name, name, concern.Code, hasLine, text.String())
				}
				if !slices.ContainsFunc(d.Points, func(p Point) bool { return p.Code == concern.Code && p.Rank == concern.Rank }) {
					t.Errorf("%s, %s: %s lost its rank", fix.Name, name, concern.Code)
				}
			}
		}
	}
	if notes == 0 {
		t.Error("no fix left the mark of a restatement")
	}
}
