package features

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// gemWords finds names, and "stone" where it stands for a gem without one.
var gemWords = regexp.MustCompile(`(moissanite|cubic zirconia|larimar|howlite)(?: stones)?|(?:other|another) stones?|"stone":|(stone)`)

func gemsIn(texts ...string) string {
	var found []string
	for _, match := range gemWords.FindAllStringSubmatch(strings.ToLower(strings.Join(texts, " ")), -1) {
		if name := match[1] + match[2]; name != "" {
			found = append(found, name)
		}
	}
	slices.Sort(found)
	return strings.Join(slices.Compact(found), ", ")
}

// printedGems returns the gems that lists, tags, the certificate and the web shop name. All must agree.
func (s store) printedGems(number string) string {
	s.t.Helper()
	l, ctx := s.item(number), s.t.Context()
	c := s.certificate(l.ID)
	product := Must(s.Papers.OriginList(ctx, papers.OriginListRequest{Search: number, NoLinks: true})).Products[0]
	listed := Must(s.Stock.List(stock.Query{Text: number, Brief: true})).Items[0]
	want := gemsIn(l.Specs())
	for where, got := range map[string]string{
		"list": gemsIn(listed.Specs()), "tag": gemsIn(Must(s.Papers.Tags(papers.TagsRequest{Items: []ledger.ItemID{l.ID}}))[0].Name),
		"certificate": gemsIn(c.Title, c.Origin, book.JSONText(c.Origins)), "web shop": gemsIn(product.Name, product.Text),
	} {
		WantEqual(s.t, number+" "+where, got, want)
	}
	WantEqual(s.t, number+" as recorded", gemsIn(l.Description, l.Raw().Goods.String()), "stone")
	return want
}

func TestGemNames(t *testing.T) {
	suitetest.NeedLong(t)
	s, ctx := newStore(t), t.Context()
	const list = "SKU,Name,Materials,Qty\n" + // made up
		"A-1,Ring,14K gold 3 g; 1 moissanite 1 ct; 12 moissanite 0.2 ct,1\n" +
		"B-1,Pendant,sterling 4 g; 1 natural larimar 2 ct; 3 CZ 0.3 ct,1\n" +
		"C-1,Cuff,sterling 9 g; 1 natural larimar 2 ct; 1 natural howlite 3 ct,1\n"
	s.imports(list)
	s.imports("SKU,Gem,Carat\nD-1,Moissanite,1.5\n")
	typed := Must(registry.ParseRegistration(typedgoods.Fields{"carat": "2", "species": "Moissanite", "acquired": "produced"}))
	typed.Stock = "E-1"
	s.Do(s.Registry.PlanRegistration(ctx, typed))
	typed = Must(registry.ParseRegistration(typedgoods.Fields{"is": "form=piece", "acquired": "produced"}, "14KW 3g", "species=CZ mass=1ct"))
	typed.Stock = "F-1"
	s.Do(s.Registry.PlanRegistration(ctx, typed))
	for number, want := range map[string]string{
		"A-1": "moissanite", "B-1": "cubic zirconia, larimar", "C-1": "stone", "D-1": "moissanite", "E-1": "moissanite", "F-1": "cubic zirconia",
	} {
		WantEqual(t, number, s.printedGems(number), want)
	}
	d := Must(s.Papers.Declare(ctx, papers.DeclareRequest{For: declaration.Customer, Items: []ledger.ItemID{s.item("A-1").ID}}))
	WantEqual(t, "the declarant's statement", gemsIn(d.Lines[0].Name), "moissanite")
	WantEqual(t, "the declared record", gemsIn(d.Lines[0].What), "stone")
	if _, err := typedgoods.ParseGoods("species=moissanite nature=natural mass=1ct"); err == nil {
		t.Error("natural moissanite is accepted")
	}

	// A fix gives a line the typed name, and the other lines keep theirs. An undo brings the old name back.
	b := &bench{s.Shop, t, s.m}
	fix := func(number string, values typedgoods.Values) {
		t.Helper()
		b.runBatch(b.planFix(s.item(number).ID, registry.Fix{Values: values}), nil)
	}
	fix("B-1", typedgoods.Values{"2.material": "howlite", "2.weight": "2.5ct"})
	WantEqual(t, "fixed", s.printedGems("B-1"), "cubic zirconia, howlite")
	WantEqual(t, "the undo", b.takeBack(), "")
	WantEqual(t, "undone", s.printedGems("B-1"), "cubic zirconia, larimar")
	fix("B-1", typedgoods.Values{"2.material": "howlite"})
	WantEqual(t, "only renamed", s.printedGems("B-1"), "cubic zirconia, howlite")
	fix("C-1", typedgoods.Values{"2.material": "", "3.material": "howlite"})
	WantEqual(t, "after a dropped line", s.printedGems("C-1"), "howlite")

	// A removal leaves the names, and the stone that is kept has its name too.
	s.Do(s.Workshop.PlanReplacement(ctx, stock.Target{Item: s.item("A-1").ID}, workshop.Replacement{Stone: "2", Old: workshop.Kept}))
	WantEqual(t, "the stone that came out", gemsIn(s.item("A-1.1").Specs()), "moissanite")
	WantEqual(t, "after a removal", gemsIn(s.item("A-1").Specs(), s.certificate(s.item("A-1").ID).Title), "moissanite")
	s.imports(list[:strings.Index(list, "B-1")])
	WantEqual(t, "after a removal, with the old list", gemsIn(s.item("A-1").Specs()), "moissanite")

	// A replacement may be another gem, and the record cannot show that.
	s.Do(s.Workshop.PlanReplacement(ctx, stock.Target{Item: s.item("A-1").ID}, workshop.Replacement{
		Stone: "2", Count: workshop.AllStones, Old: workshop.Lost,
		Supplies: workshop.Supplies{Add: []string{"material=gem species=other nature=lab-grown stage=polished mass=1ct"}},
	}))
	WantEqual(t, "reworked", gemsIn(s.item("A-1").Specs()), "stone")
	s.imports(list[:strings.Index(list, "B-1")])
	WantEqual(t, "reworked, with the old list", gemsIn(s.item("A-1").Specs()), "stone")
}
