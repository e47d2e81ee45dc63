package features

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	mountingHeader = "SKU,Name,Category,Metal,Metal weight (g),Stones,Supplier,Invoice,Cost (USD)\n"
	plainMounting  = mountingHeader + "M-701,Solitaire mounting,Mounting,18K yellow gold,3.80,," + Castings + ",4411,400\n"
	semiMount      = mountingHeader + "M-701,Halo semi-mount,Mounting,18K white gold,3.80,12 diamonds 0.25 ct," + Castings + ",4411,400\n"
)

// answersOfGold records that all gold from Castings is recycled.
func (b *bench) answersOfGold() {
	answer := origin.TypedAnswer{Supplier: Castings, Material: "gold", Reply: inquiry.Reply{Source: "recycled"}, File: Letter}
	b.RecordAnswer(b.Fresh().Supplier.PlanTypedAnswer(b.t.Context(), answer))
}

// benchWithRing imports a diamond and the mounting M-701, whose supplier says that its gold is recycled, and makes
// the ring R of both.
func benchWithRing(t *testing.T, mounting string) (*bench, store) {
	s := newStore(t)
	b := &bench{s.Shop, t, s.m}
	s.imports("SKU,Stone,Shape,Carat\nD-801,Diamond,Round,1.00\n")
	s.imports(mounting)
	b.answersOfGold()
	b.do(b.run(1, "R", "M-701", "D-801"))
	return b, s
}

var (
	markup     = regexp.MustCompile(`(?s)<style.*?</style>|<script.*?</script>|<[^>]*>`)
	falseMarks = regexp.MustCompile(`(?i).{0,80}\b(warning(: \w+| \d)|upgraded|raise the value|restated|added|replaced|removed|taken out)\b.{0,80}`)
)

// wantUnmarked demands that the stock list, a certificate and a declaration have no warning or mark for an item.
func (b *bench) wantUnmarked(number string) {
	b.t.Helper()
	l := b.line(number)
	WantEqual(b.t, "warnings of "+number, fmt.Sprint(l.Concerns.Adverse()), "[]")
	found := b.summaryOf(l.ID)
	for i, part := range found.Parts {
		for _, o := range part.Origins {
			WantEqual(b.t, "mark on "+number, telling.IsRestated(found, i, o), false)
		}
	}
	d, _ := declareSigned(b.t, b.Shop, papers.DeclareRequest{Items: []ledger.ItemID{l.ID}})
	for name, page := range map[string]string{"certificate": b.certificateOf(l.ID), "declaration": string(fileOf(d.Proof, declaration.DocumentFile))} {
		text := strings.Join(strings.Fields(markup.ReplaceAllString(page, " ")), " ")
		if marks := falseMarks.FindAllString(text, -1); marks != nil {
			b.t.Errorf("the %s of %s says %q", name, number, marks)
		}
	}
}

// wantGold checks the milligrams of an item's gold, and that the supplier's answer still covers it.
func (b *bench) wantGold(number string, milligrams uint64) {
	b.t.Helper()
	var got []string
	for _, part := range b.summaryOf(b.item(number).Item).Parts {
		if summary.MaterialOf(part.Matter) == "gold" {
			got = append(got, fmt.Sprint(part.Matter.Mass/1000, part.Origins[0].Kind))
		}
	}
	WantEqual(b.t, "gold of "+number, strings.Join(got, ", "), fmt.Sprint(milligrams, custodyv1.OriginKind_ORIGIN_KIND_RECYCLED))
}

func TestSizingAnImportedMountingLeavesNoMark(t *testing.T) {
	suitetest.NeedLong(t)
	for name, c := range map[string]struct {
		list   string
		sizing workshop.Sizing
	}{
		"mounting":               {plainMounting, workshop.Sizing{Less: mass("0.2g")}},
		"semi-mount":             {semiMount, workshop.Sizing{Less: mass("0.2g")}},
		"semi-mount, weight now": {semiMount, workshop.Sizing{Mass: mass("3.85g")}},
	} {
		t.Run(name, func(t *testing.T) {
			b, s := benchWithRing(t, c.list)
			mounting, costs := b.item("M-701").Item, s.costs()
			b.resize("R", c.sizing)
			b.wantGold("R", 3600)
			b.wantUnmarked("R")

			preview := Must(b.Undo.Plan(t.Context(), Must(b.Undo.Recent(1))[0].ID))
			WantEqual(t, "caveats", fmt.Sprint(preview.Caveats()), "[R: Its history keeps both the work and the corrected weight.]")
			WantEqual(t, "undo", b.takeBack(), "")
			b.wantGold("R", 3800)
			b.wantUnmarked("R")

			b.do(b.Workshop.PlanTakingApart(t.Context(), b.item("R"), nil))
			WantEqual(t, "the mounting", b.item("M-701").Item, mounting)
			b.wantGold("M-701", 3800)
			b.wantUnmarked("M-701")
			WantEqual(t, "costs", s.costs(), costs)
			WantText(t, costs, "M-701 400")
			WantEqual(t, "invoice", Must(b.Book.TradesOf(mounting, book.Purchases))[0].Invoice, "4411")
			WantEqual(t, "differences", s.differences(c.list), "")
		})
	}
}

func TestCustomersRingWithAMountingIsSized(t *testing.T) {
	suitetest.NeedLong(t)
	b, _ := benchWithRing(t, semiMount)
	ctx := t.Context()
	b.do(b.Retail.PlanSale(ctx, b.item("R"), Order))
	b.do(b.Workshop.PlanRepair(ctx, b.item("R"), workshop.Repair{}))
	b.resize("R", workshop.Sizing{Less: mass("0.2g")})
	b.wantGold("R", 3600)
	WantEqual(t, "undo", b.takeBack(), "")
	b.wantGold("R", 3800)
	b.resize("R", workshop.Sizing{Less: mass("0.1g")})
	b.do(b.Workshop.PlanRepair(ctx, b.item("R"), workshop.Repair{HandBack: true}))
	b.wantGold("R", 3700)
	b.wantUnmarked("R")
}

func TestMountingThatIsLooseMetal(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	b := &bench{s.Shop, t, s.m}
	b.enter("M-701", "gold 18k 3.8g form=part")
	WantEqual(t, "differences", s.differences("SKU,Name,Category,Metal,Metal weight (g)\nM-701,Solitaire mounting,Mounting,18K gold,3.80\n"), "")

	b.enter("D-801", diamond+"mass=1ct")
	b.do(b.run(1, "R", "M-701", "D-801"))
	b.resize("R", workshop.Sizing{Less: mass("0.2g")})
	preview := Must(b.Undo.Plan(t.Context(), Must(b.Undo.Recent(1))[0].ID))
	WantText(t, fmt.Sprint(preview.Caveats()), "lasting warning", "leave the record as it is")
	b.tells("R", "3800 200/0 3600/750")
	WantEqual(t, "undo", b.takeBack(), "")
	b.tells("R", "4000 200/0 3800/750")
}
