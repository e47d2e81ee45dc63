package features

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	silverOfFive = "silver 925 10.000015g form=part count=5" // its metals do not divide by five
	stonesOfFive = "material=diamond nature=natural stage=polished count=15 mass=1ct colour=G origin=BW"
)

func set(pairs ...string) registry.Fix {
	f := registry.Fix{Values: typedgoods.Values{}, Lot: true}
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		f.Values[name] = value
	}
	return f
}

func fix(s *Shop, item stock.Target, f registry.Fix) (outbox.Outcome, error) {
	ctx := context.Background()
	return s.Outbox.Execute(ctx, outbox.Operation{
		Plan: func() (*planning.Batch, error) { return s.Registry.PlanFix(ctx, item, f) }, Decide: outbox.AcceptAll,
	})
}

func wantRefusal(t *testing.T, s *Shop, item stock.Target, f registry.Fix, code fault.Code) {
	t.Helper()
	if _, err := fix(s, item, f); fault.CodeOf(err) != code {
		t.Errorf("%v: got %v, want %s", f.Values, err, code)
	}
}

func warned(done outbox.Outcome, code fault.Code) bool {
	return slices.ContainsFunc(done.Warnings, func(w business.CodedWarning) bool { return w.Code == code })
}

func named(s *Shop, number string) stock.Target {
	return stock.Target{Item: Must(s.Fresh().Stock.ResolveItem(context.Background(), number))}
}

func valuesOf(s *Shop, item stock.Target) typedgoods.Values {
	return Must(s.Fresh().Registry.Values(context.Background(), item))
}

func TestFixPicksTheMildestEvents(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	for changes, want := range map[string]string{
		"colour=red;origin=Mozambique/Tanzania":     "Amend",
		"nature=laboratory-grown;shape=oval":        "Amend",
		"origin=Tanzania":                           "Amend",
		"treatments=":                               "Amend",
		"1.weight=3 g;2.count=4;2.nature=natural":   "Specify",
		"1.weight=3 g;2.weight=1 ct;1.material=14k": "Specify",
		"2.nature=laboratory-grown":                 "Specify",
		"2.material=":                               "Amend",
	} {
		goods := []string{HeatedRuby}
		if strings.Contains(changes, ".") {
			goods = []string{"form=piece", "gold", "material=diamond nature=unknown stage=polished count=unknown"}
		}
		item := s.Do(s.PlanGoods(goods[0], goods[1:]...))
		done, err := fix(s, item, set(strings.Split(changes, ";")...))
		var events []string
		for _, e := range Must(s.Records.Fetch(t.Context(), item.Item, nil, 0)).History[1:] {
			events = append(events, strings.TrimPrefix(fmt.Sprintf("%T", e.Event.Body), "*custodyv1."))
		}
		WantEqual(t, fmt.Sprint(changes, err), strings.Join(events, " "), want)
		WantEqual(t, "announces a warning", warned(done, registry.LastingWarning), false)
		WantEqual(t, changes+": warnings", len(Must(s.Fresh().Stock.Item(item.Item)).Concerns.Adverse()), 0)
	}
}

func TestFixOfAPartlySoldLot(t *testing.T) {
	t.Parallel()
	m, ctx := NewMarket(t), t.Context()
	s := m.Open(m.Dealer())
	r := Must(registry.ParseRegistration(
		typedgoods.Fields{"is": "form=piece count=5", "acquired": "produced", "processed-in": "IT"}, silverOfFive, stonesOfFive, silverOfFive))
	r.Stock = "A"
	lot := s.Do(s.Registry.PlanRegistration(ctx, r))
	for i, country := range []string{"PE", "BW", "PE"} {
		d := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "Example Supplier", country)
		d.Line = uint32(i + 1)
		s.Do(s.Documents.PlanDocument(ctx, lot, d))
	}
	sold := s.Do(s.Retail.PlanSale(ctx, lot, retail.Sale{Customer: "Customer A", Count: 1}))
	s.Take(t, "A", 1)
	rest := named(s, "A")
	WantEqual(t, "void", errors.Is(Must(s.Registry.PlanVoid(ctx, rest, 0)).Obstacle, &client.Refused{Reason: ledger.AlreadyOffered}), true)

	done := Must(fix(s, rest, set("1.material=gold 14k")))
	WantEqual(t, "items fixed", len(done.Results), 2)
	for _, code := range []fault.Code{registry.TellBuyer, registry.DocumentsLapse, registry.LastingWarning} {
		WantEqual(t, string(code), warned(done, code), true)
	}
	for _, result := range done.Results {
		v := valuesOf(s, stock.Target{Item: result.Item})
		WantEqual(t, "values", v["1.material"]+v["2.colour"]+v["processed-in"], "gold 585GItaly")
		found := Must(s.Records.Summaries(result.Item))[result.Item]
		for i, want := range []int{0, 1, 1} {
			WantEqual(t, fmt.Sprint("documents of line ", i+1), len(found.Parts[i].Documents), want)
		}
		WantEqual(t, "upgraded", found.Concerns.Has(summary.Upgraded), true)
	}
	wantRefusal(t, s, rest, set("1.material=14k gold"), registry.NothingToFix)
	Must(fix(s, sold, set("1.material=gold 14k", "2.nature=laboratory-grown")))
	WantEqual(t, "sold", valuesOf(s, sold)["2.nature"], "laboratory-grown")
}

func TestFixKeepsDiscreetGradesPrivate(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	Must(fix(s, stock.Target{Item: m.Melee(s, true)}, set("weight=12 ct")))
	l := Must(s.Stock.Item(named(s, "MEL").Item))
	WantEqual(t, "on the ledger", l.Raw().View.Registration.GetDescription().GetColour(), "")
	WantEqual(t, "in the book", l.Raw().Goods.Description.Colour, "G")
	WantEqual(t, "warned", warned(Must(fix(s, named(s, "MEL"), set("colour=H"))), registry.GradesPublished), true)
}

func TestAnyFixIsExactOrRefused(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	goods := [][]string{
		{HeatedRuby}, {stonesOfFive}, {"gold 18k 40g origin=PE"}, {"material=pearl nature=cultured mass=9ct count=3"},
		{"form=piece count=5", silverOfFive, stonesOfFive}, {"form=piece", "gold", "material=diamond nature=unknown stage=polished count=unknown"},
		{"form=piece mass=9g", UnweighedGold, HeatedRuby},
	}
	choices := map[string][]string{
		"material": {"gold 585", "silver 999.9", "base metal", "sapphire", "diamond"}, "count": {"1", "2", "6"},
		"weight": {"2", "0.7", ""}, "nature": {"natural", "laboratory-grown", "imitation", ""}, "colour": {"H", "D", ""},
		"origin": {"Canada", "Botswana/Canada", "recycled", "grown in India", "farmed in Japan", ""}, "treatments": {"heated", ""},
		"report": {"GIA:2300000017", ""}, "processed-in": {"India", "Italy", ""},
	}
	m := NewMarket(t)
	s := m.Open(m.Dealer())
	random, fixed := rand.New(rand.NewPCG(1, 1)), 0
	for n := range 2 * len(goods) {
		g := goods[n%len(goods)]
		item := s.Do(s.PlanGoods(g[0], g[1:]...))
		if n < len(goods) && s.Matter(item).Count > 2 {
			p := Must(s.Workshop.PlanTake(t.Context(), item.Item, &custodyv1.Portion{Count: 1}, business.Label{}))
			item.Item = Must(s.Commit(t.Context(), "", p))[0].Made()[n%2]
		}
		for range 6 {
			before, f := valuesOf(s, item), set()
			names := slices.Sorted(maps.Keys(before))
			for size := 1 + random.IntN(2); len(f.Values) < size; {
				name := names[random.IntN(len(names))]
				if from := choices[strings.TrimLeft(name, "12.")]; from != nil {
					if f.Values[name] = from[random.IntN(len(from))]; strings.HasSuffix(name, "weight") && f.Values[name] != "" {
						f.Values[name] += " g"
					}
				}
			}
			size := Must(s.Book.Synced())
			if _, err := fix(s, item, f); err != nil {
				if errors.Is(err, client.ErrRefused) || Must(s.Fresh().Book.Synced()) != size {
					t.Errorf("%v with %v was signed: %v", g, f.Values, err)
				}
				continue
			}
			fixed++
			checkFixed(t, before, f.Values.Against(before), valuesOf(s, item))
		}
	}
	if fixed < 2*len(goods) {
		t.Errorf("only %d fixes were recorded", fixed)
	}
}

// checkFixed demands the typed values, and the old ones wherever no typed value bears on them.
func checkFixed(t *testing.T, before, typed, after typedgoods.Values) {
	t.Helper()
	follows := map[string]string{"material": "nature stage treatments colour origin", "nature": "origin stage"}
	weight := func(text string) uint64 {
		mass, _ := typedgoods.Weighed(text)
		return mass.GetMicrograms()
	}
	for name, got := range after {
		want, isTyped := typed[name]
		free := false
		for other := range typed {
			value := strings.TrimLeft(other, "12.")
			own, sameLine := strings.CutPrefix(name, strings.TrimSuffix(other, value))
			free = free || sameLine && strings.Contains(follows[value], own) ||
				value == "weight" && (name == "weight" || other == "weight" && strings.HasSuffix(name, value))
		}
		if !isTyped {
			want = before[name]
		}
		if got != want && (isTyped || !free) && (weight(got) == 0 || weight(got) != weight(want)) {
			t.Errorf("after %v: %s is %q, want %q", typed, name, got, want)
		}
	}
}

func planImport(s *Shop, content string) *stockimport.Import {
	file := Must(stocklist.Open("made-up.csv", []byte(content), nil))
	i := Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Attended: true}))
	for q := Must(i.Question()); q != nil; q = Must(i.Question()) {
		Must(0, i.Answer(q.Question, q.Choices[0]))
	}
	return Must(i, s.Intake.PlanImport(context.Background(), i, stockimport.ImportOptions{}))
}

func TestImportAfterAFix(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, c := range []struct {
		number, metal string
		sold          bool
	}{
		{"A-3", "gold 18k", true}, {"", "silver 925", true},
		{"", "silver 925", false}, {"A-3", "silver 925", false},
		{"", "gold 18k", false},
	} {
		s := NewMarket(t).Trader("Corner Shop")
		list := "SKU,Description,Qty,Metal\n" + c.number + ",Plain band,5,"
		var item stock.Target
		Must(s.Intake.CommitImport(t.Context(), planImport(s, list+"gold 14k"), stockimport.ImportOptions{
			OnRow: func(_ *readout.Row, id ledger.ItemID) { item.Item = id },
		}))
		if c.sold {
			s.Do(s.Fresh().Retail.PlanSale(t.Context(), item, retail.Sale{Count: 1}))
			item.Item = Must(s.Fresh().Registry.LotOf(item.Item)).Unsold[0].ID
		}
		Must(fix(s, item, set("1.material="+c.metal)))
		for metal, isWrong := range map[string]bool{"gold 14k": true, c.metal: false} {
			p := planImport(s, list+metal).Plan
			marked := slices.ContainsFunc(p.Outdated, func(c *stockimport.Change) bool {
				return slices.ContainsFunc(c.Differences, func(d stockimport.Difference) bool { return d.Fixed })
			})
			if p.New+len(p.Gone)+len(p.Left) > 0 || marked != isWrong {
				t.Errorf("%+v, listed as %s: %s", c, metal, book.JSONText(p))
			}
		}
	}
}

func TestCultivationAndLongNumbersAreRecorded(t *testing.T) {
	t.Parallel()
	const pearl = "material=pearl nature=cultured mass=9ct"
	_, s := NewBuyer(t)
	s.Do(s.PlanGoods(pearl + " origin=farmed_in_Japan"))
	item := s.Do(s.PlanGoods(pearl))
	d := OriginDocument(custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "Example Supplier", "farmed in JP")
	s.Do(s.Documents.PlanDocument(t.Context(), item, d))
	d.Countries = "JP"
	d.Number = strings.Repeat("7", 64)
	for _, d.Publish = range []bool{false, true} {
		s.Do(s.Documents.PlanDocument(t.Context(), item, d))
	}
}
