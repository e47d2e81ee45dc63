package matching

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func diamonds(count uint32, points uint64) Part {
	return Part{Material: "diamond", Nature: custodyv1.Nature_NATURE_NATURAL, Count: count, Micrograms: points * 2_000}
}

func gold(fineness uint32, grams uint64) Part {
	return Part{Material: "gold", IsMetal: true, Fineness: fineness, Micrograms: grams * 1_000_000}
}

func loose(p Part) Facts { return Facts{Form: Loose, Parts: []Part{p}} }
func pieces(count uint32, parts ...Part) Facts {
	return Facts{Form: Pieces, Pieces: count, Parts: parts}
}

func TestFactsMustAgree(t *testing.T) {
	ring, stone := pieces(1, gold(750, 4), diamonds(1, 50)), loose(diamonds(1, 152))
	for name, c := range map[string]struct {
		goods, line Facts
		want        Reason
	}{
		"plain band":         {pieces(1, gold(750, 4)), ring, OtherMaterial},
		"stone of a ring":    {loose(diamonds(1, 50)), ring, OtherMaterial},
		"karat":              {pieces(1, gold(585, 4), diamonds(1, 50)), ring, OtherKarat},
		"two stamps for 14K": {pieces(1, gold(585, 4)), pieces(1, gold(583, 4)), ""},
		"cluster":            {pieces(1, gold(750, 4), diamonds(10, 50)), ring, OtherCount},
		"lighter stone":      {pieces(1, gold(750, 4), diamonds(1, 30)), ring, OtherWeight},
		"no figures":         {pieces(1, gold(0, 0), diamonds(0, 0)), ring, ""},
		"lot of rings":       {pieces(3, gold(750, 12), diamonds(3, 150)), ring, ""},
		"loose weight":       {loose(diamonds(1, 160)), stone, OtherWeight},
		"rounded weight":     {loose(diamonds(1, 150)), stone, ""},
		"melee":              {loose(diamonds(150, 300)), stone, OtherCount},
		"grown":              {OfRows(ParseRow(inquiry.LabGrown+"diamond", "1.52 ct")), stone, OtherNature},
		"row of a stone":     {OfRows(ParseRow("diamond", "3.05 ct")), stone, OtherWeight},
		"row of some rings":  {OfRows(ParseRow("diamond", "3 stones, 1.50 ct")), pieces(5, gold(750, 20), diamonds(5, 250)), ""},
		"pearls":             {OfRows(ParseRow("akoya pearl", "")), loose(Part{Material: pearl, Species: "freshwater"}), OtherSpecies},
	} {
		if got := Compare(c.goods, c.line); got != c.want {
			t.Errorf("%s: Compare = %q, want %q", name, got, c.want)
		}
	}
}

func TestVerdicts(t *testing.T) {
	band, small, large := pieces(1, gold(750, 4)), loose(diamonds(100, 100)), loose(diamonds(300, 300))
	lines := []Line{
		{"1", "A", band, nil}, {"1", "B", band, nil}, {"1", "S", small, nil}, {"1", "L", large, nil},
		{"1", "K", pieces(1, gold(585, 9)), []Facts{pieces(1, gold(750, 9))}}, {"2", "A", band, nil},
	}
	at := func(facts Facts, word Word, numbers ...string) Goods {
		return Goods{facts, []Place{{"1", numbers}}, word}
	}
	lot := loose(diamonds(400, 400))
	for name, c := range map[string]struct {
		goods  []Goods
		lines  []int
		reason Reason
	}{
		"by number":             {[]Goods{at(band, Unconfirmed, "a")}, []int{0}, ""},
		"twins":                 {[]Goods{at(band, Unconfirmed)}, []int{0, 1}, ""},
		"mistyped":              {[]Goods{at(small, Unconfirmed, "X")}, nil, NoLine},
		"transposed parcels":    {[]Goods{at(small, Unconfirmed, "L")}, nil, OtherAmount},
		"parcel kept in thirds": {slices.Repeat([]Goods{at(small, Unconfirmed, "L")}, 3), []int{3}, ""},
		"number used twice":     {slices.Repeat([]Goods{at(band, Unconfirmed, "A")}, 2), nil, OtherAmount},
		"lot that adds up":      {[]Goods{at(lot, Unconfirmed)}, []int{2, 3}, ""},
		"lot under one number":  {[]Goods{at(lot, Unconfirmed, "L")}, nil, OtherAmount},
		"lot by hand":           {[]Goods{at(lot, Chosen, "S", "L")}, []int{2, 3}, ""},
		"corrected karat":       {[]Goods{at(pieces(1, gold(750, 9)), Unconfirmed)}, []int{4}, ""},
		"nothing":               {[]Goods{at(pieces(1, gold(375, 4)), Unconfirmed)}, nil, NothingFits},
		"against the facts":     {[]Goods{at(band, Chosen, "K")}, []int{4}, ""},
		"stale choice":          {[]Goods{at(band, ChosenEarlier, "K")}, nil, OtherKarat},
		"earlier choice":        {[]Goods{at(pieces(1, gold(375, 9)), ChosenEarlier, "K")}, []int{4}, ""},
	} {
		v := NewIndex(lines).Match(c.goods)[0]
		if !slices.Equal(v.Lines.Positions(), c.lines) || v.Reason != c.reason || v.Amount == Less {
			t.Errorf("%s: lines %v, amount %d and reason %q; want %v and %q", name, v.Lines.Positions(), v.Amount, v.Reason, c.lines, c.reason)
		}
	}
}

func TestFormAndPiecesCount(t *testing.T) {
	rings, solitaire := pieces(200, gold(750, 396), diamonds(600, 2000)), pieces(1, gold(750, 4), diamonds(1, 103))
	parcel, stone := loose(diamonds(200, 500)), loose(diamonds(1, 103))
	row := OfRows(diamonds(0, 103))
	looseRow := row
	looseRow.SaidLoose = true
	for name, c := range map[string]struct {
		goods, line Facts
		number      string
		want        bool
	}{
		"stone and rings":               {row, rings, Any, false},
		"stone under the rings' number": {row, rings, "A", false},
		"stone and parcel":              {row, parcel, Any, false},
		"stone under a parcel's number": {looseRow, parcel, "A", false},
		"loose stone and solitaire":     {looseRow, solitaire, Any, false},
		"set stone and solitaire":       {row, solitaire, Any, true},
		"stone and stone":               {looseRow, stone, Any, true},
		"gold of some rings":            {OfRows(gold(0, 14)), rings, Any, false},
		"gold of some rings by number":  {OfRows(gold(0, 14)), rings, "A", true},
		"one ring":                      {OfRows(diamonds(3, 10)), rings, Any, true},
		"all rings":                     {OfRows(diamonds(600, 2000)), rings, Any, true},
	} {
		v := NewIndex([]Line{{"1", "A", c.line, nil}}).Match([]Goods{{Facts: c.goods, Places: []Place{At("1", c.number)}}})[0]
		if (v.Lines != nil) != c.want {
			t.Errorf("%s: the verdict is %+v", name, v)
		}
	}
	if !CannotBe(stone, rings) || !CannotBe(rings, stone) || !CannotBe(stone, loose(gold(750, 4))) || CannotBe(stone, solitaire) {
		t.Error("a stone can be only the jewelry that has such a stone")
	}
}

func TestNumberFindsAllThatItMayMean(t *testing.T) {
	lines := []Line{{Invoice: "0042", Number: "A"}}
	for _, number := range []string{"007", "7", "1.10", "1E5", "R-1.1", "R-11", "R-1.2.3"} {
		lines = append(lines, Line{Invoice: "K-560", Number: number})
	}
	x := NewIndex(lines)
	for asked, want := range map[[2]string]string{
		{"k560", "7"}: "007 7", {"K-560", "1.1"}: "1.10", {"K-560", "100000"}: "1E5", {"K-560", "1.00E+05"}: "1E5",
		{"K-560", "r-11"}: "R-11", {"K-560", "R-1"}: "R-1.1 R-1.2.3", {"K-561", "7"}: "", {"K-560", "Jan-02"}: "",
		{"42", Any}: "A", {Any, "a"}: "A", {"", "A"}: "", {"42", ""}: "",
	} {
		var got []string
		for _, at := range cmp.Or(x.bucketAt(At(asked[0], asked[1])), &bucket{}).lines {
			got = append(got, lines[at].Number)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q finds %q, want %q", asked, got, want)
		}
	}
}

func randomFacts(r *rand.Rand) Facts {
	points := 20 + r.Uint64N(280)
	switch r.IntN(4) {
	case 0:
		return loose(diamonds(1, points))
	case 1:
		return loose(diamonds(uint32(points), points))
	}
	count := 1 + r.Uint64N(2)
	return pieces(uint32(count), gold(750, count*(3+r.Uint64N(3))), diamonds(uint32(count), count*(points/10*10)))
}

func TestIndexMissesNoLine(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 0))
	lines := make([]Line, 400)
	for i := range lines {
		lines[i].Facts = randomFacts(r)
		lines[i].Facts.Partial = lines[i].Facts.Form == Pieces && i%5 == 0
	}
	x := NewIndex(lines)
	for n := range 600 {
		goods, onlyExact := randomFacts(r), n%2 == 0
		if n%3 == 0 {
			goods = OfRows(goods.Parts[0])
		}
		var want []int
		for i, l := range lines {
			if f := compare(goods, l.Facts); f.reason == "" && (f.exact || !onlyExact) {
				want = append(want, i)
			}
		}
		if got := x.search(x.bucketAt(Place{}), goods, onlyExact).lines.Positions(); !slices.Equal(got, want) {
			t.Fatalf("%s fits the lines %v, want %v", goods, got, want)
		}
	}
}

func FuzzRowsAndChoices(f *testing.F) {
	f.Add("diamond", "8 stones, 1.00 ct", "K 560 A, B")
	f.Add("cultured akoya pearl", "weight unknown", Any)
	f.Fuzz(func(t *testing.T, material, quantity, choice string) {
		x := NewIndex([]Line{{"K 560", "A", loose(diamonds(8, 100)), nil}, {"K 560", "B", pieces(2, gold(750, 8)), nil}})
		place, ok := x.Resolve("", choice)
		v := x.Match([]Goods{{Facts: OfRows(ParseRow(material, quantity)), Places: []Place{place}}})[0]
		if (v.Lines == nil) == (v.Reason == "") || ok && v.Reason == NoLine {
			t.Errorf("the verdict at %v is %+v", place, v)
		}
	})
}

func BenchmarkMatch(b *testing.B) {
	for _, kind := range []string{"numbered", "unnumbered"} {
		for _, count := range []int{1_000, 10_000} {
			r := rand.New(rand.NewPCG(1, 0))
			lines, goods := make([]Line, count), make([]Goods, count)
			for i := range lines {
				lines[i] = Line{Invoice: "K-560", Number: fmt.Sprint("R-", i), Facts: randomFacts(r)}
				goods[i] = Goods{Facts: lines[i].Facts, Places: []Place{{Invoice: "K-560"}}}
				if kind == "numbered" {
					goods[i].Places[0].Numbers = []string{lines[i].Number}
				}
			}
			b.Run(fmt.Sprint(kind, "/", count), func(b *testing.B) {
				for b.Loop() {
					NewIndex(lines).Match(goods)
				}
			})
		}
	}
}
