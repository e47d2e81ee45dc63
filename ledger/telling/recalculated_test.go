package telling_test

import (
	"strings"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestOnlyRecalculatedMetalLosesItsWarning(t *testing.T) {
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	ring := func(goldMilligrams, stoneMilligrams uint64) *custodyv1.ItemRegister {
		return pt.Piece(pt.GoldLine(1000*goldMilligrams), pt.GemLine("citrine", 1000*stoneMilligrams, "BR"))
	}
	finer := ring(2020, 9980)
	finer.Bill[0].FinenessPermyriad = 9160
	type fixes = []*custodyv1.ItemRegister
	for name, c := range map[string]struct {
		fixes fixes
		warns bool
	}{
		"a lighter stone":                {fixes{ring(2020, 9980)}, false},
		"5% more gold":                   {fixes{ring(2100, 9900)}, false},
		"lighter twice":                  {fixes{ring(2020, 9980), ring(2040, 9960)}, false},
		"over 5% more gold":              {fixes{ring(2101, 9899)}, true},
		"the stone becomes gold":         {fixes{ring(11_900, 100)}, true},
		"small steps":                    {fixes{ring(2080, 9920), ring(2160, 9840)}, true},
		"more gold than the stone lost":  {fixes{ring(2021, 9980)}, true},
		"more gold alone":                {fixes{ring(2020, 10_000)}, true},
		"the stone gets its weight back": {fixes{ring(2020, 9980), ring(2020, 10_000)}, true},
		"the gold follows later":         {fixes{ring(2000, 9980), ring(2020, 9980)}, true},
		"a higher karat too":             {fixes{finer}, true},
	} {
		sold := w.Make(shop, ring(2000, 10_000))[0]
		w.Do(shop, w.Sale(sold, "US"))
		for _, fix := range c.fixes {
			w.Do(shop, w.Revision(sold, fix))
		}
		for reader, s := range summariesOf(w, sold) {
			if told := telling.ConcernsOf(s); told.Has(summary.Upgraded) != c.warns || !told.Has(summary.Amended) {
				t.Errorf("%s, by %s: want the note, and a warning %v; got %q", name, reader, c.warns, telling.Sentences(told))
			}
			if notes := telling.OriginNotesOf(s); len(notes) > 0 {
				t.Errorf("%s, by %s: no other member owned the ring, but it has %v", name, reader, notes)
			}
		}
	}
}

func TestMarkNamesEarlierOwnersOnlyIfTheChainShowsThem(t *testing.T) {
	type owners = []summary.Owner
	shop, dealer := summary.Owner{Role: "retailer", Country: "US"}, summary.Owner{Role: "dealer", Country: "US"}
	customer := summary.Owner{Role: summary.Consumer, Country: "US"}
	for name, c := range map[string]struct {
		chain                 summary.Chain
		isMarked, namesOwners bool
	}{
		"sold by its only member":   {summary.Chain{Owners: owners{shop, customer}}, false, false},
		"bought from a like member": {summary.Chain{Owners: owners{shop, shop}}, true, true},
		"traded in elsewhere":       {summary.Chain{Owners: owners{shop, customer, dealer}}, true, true},
		"perhaps returned":          {summary.Chain{Owners: owners{shop, customer, shop}}, true, false},
		"bought and melted":         {summary.Chain{Pooled: owners{dealer, shop}, Owners: owners{shop}}, true, true},
		"perhaps its own melt":      {summary.Chain{Pooled: owners{shop}, Owners: owners{shop}}, true, false},
		"owners by a supplier":      {summary.Chain{Earlier: summary.Earlier{Owners: owners{dealer}}, Owners: owners{shop}}, true, false},
	} {
		text := telling.RestatedText(&summary.Summary{Parts: []summary.Part{{Chains: []summary.Chain{c.chain}}}}, 0)
		if (text != "") != c.isMarked || strings.Contains(text, "Earlier owners") != c.namesOwners {
			t.Errorf("%s: got %q", name, text)
		}
	}
}
