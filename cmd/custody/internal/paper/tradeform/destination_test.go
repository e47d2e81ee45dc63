package tradeform

import (
	"fmt"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

type edit = func(*summary.Part)

// madeUp returns a polished diamond of 0.5 ct from Botswana, with edits.
func madeUp(edits ...edit) *summary.Summary {
	p := summary.Part{
		Matter: rules.Matter{
			Material: custodyv1.Material_MATERIAL_DIAMOND, Nature: custodyv1.Nature_NATURE_NATURAL,
			Stage: custodyv1.Stage_STAGE_POLISHED, Form: custodyv1.Form_FORM_SINGLE, Mass: halfCarat,
		},
		Origins: []summary.Origin{{Source: rules.Source{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: "BW"}}},
	}
	for _, e := range edits {
		e(&p)
	}
	return &summary.Summary{Matter: p.Matter, Parts: []summary.Part{p}}
}

func asSet(p *summary.Part)     { p.Screening.Set = true }
func asRough(p *summary.Part)   { p.Matter.Stage = custodyv1.Stage_STAGE_ROUGH }
func asBulk(p *summary.Part)    { p.Matter.Form = custodyv1.Form_FORM_BULK }
func asGraded(p *summary.Part)  { p.Description = &custodyv1.Description{Clarity: "VS1"} }
func asRussian(p *summary.Part) { p.Origins[0].Countries = "RU" }
func asOld(p *summary.Part)     { p.Origins[0].Kind = custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED }

func asGrown(p *summary.Part) {
	p.Matter.Nature = custodyv1.Nature_NATURE_LAB_GROWN
	p.Origins[0].Kind = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
}

func TestKindsFor(t *testing.T) {
	for name, c := range map[string]struct {
		goods    *summary.Summary
		hs, want string
	}{
		"half a carat":               {madeUp(), "", "[[us-loose] [eu-origin] [uk-origin] []]"},
		"lighter":                    {madeUp(func(p *summary.Part) { p.Matter.Mass-- }), "", "[[] [] [] []]"},
		"unweighed":                  {madeUp(func(p *summary.Part) { p.Matter.Mass = 0 }), "", "[[us-loose] [eu-origin] [uk-origin] []]"},
		"set":                        {madeUp(asSet), "711319", "[[us-jewelry] [] [] []]"},
		"rough":                      {madeUp(asRough), "", "[[us-loose] [] [uk-origin] []]"},
		"unsorted":                   {madeUp(asRough, asBulk), "7102.10.0000", "[[us-jewelry] [] [uk-origin] []]"},
		"one stone, called unsorted": {madeUp(asRough), "7102.10.0000", "[[us-loose] [] [uk-origin] []]"},
		"graded, called industrial":  {madeUp(asGraded), "710229", "[[us-loose] [eu-origin] [uk-origin] []]"},
		"grown, called industrial":   {madeUp(asGrown), "710229", "[[] [] [uk-grown] []]"},
		"industrial":                 {madeUp(asRough), "710221", "[[] [] [] []]"},
		"grown":                      {madeUp(asGrown), "", "[[] [] [uk-grown] []]"},
		"old stock":                  {madeUp(asOld), "", "[[us-grandfathered] [eu-origin] [uk-origin] []]"},
	} {
		var got [][]Kind
		for _, to := range []string{"US", "EU", "UK", "customer"} {
			got = append(got, KindsFor(to, c.goods, c.hs))
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}

func TestPointsFitTheStatement(t *testing.T) {
	for i, c := range []struct {
		kind  Kind
		goods *summary.Summary
		want  []summary.Code
	}{
		{USJewelry, madeUp(asSet), nil},
		{USJewelry, madeUp(asRough), []summary.Code{OriginStated}},
		{UKOrigin, madeUp(asRussian), []summary.Code{MinedInRussia}},
		{UKGrown, madeUp(asGrown), nil},
		{UKGrown, madeUp(asGrown, asRussian), []summary.Code{GrownInRussia}},
		{UKGrown, madeUp(asGrown, func(p *summary.Part) { p.Origins = nil }), []summary.Code{GrowthUnknown}},
		{UKGrown, madeUp(), []summary.Code{NoGrownDiamond}},
		{USGrandfathered, madeUp(asOld, asRussian), []summary.Code{LicenseNeeded, NoLocation}},
		{USGrandfathered, madeUp(), []summary.Code{NotGrandfathered, LicenseNeeded, NoLocation}},
	} {
		d, err := Record{Goods: []Goods{{Summary: c.goods}}}.Fill(c.kind, Details{})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.EqualFunc(d.Points, c.want, func(p Point, code summary.Code) bool { return p.Code == code }) {
			t.Errorf("case %d, %s: %v, want %v", i, c.kind, d.Points, c.want)
		}
	}
}
