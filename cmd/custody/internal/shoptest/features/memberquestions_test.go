package features

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const stoneOfUnknownOrigin = diamond + "mass=1.5ct"

func (b *bench) askMember(supplier string) {
	Must(0, b.Relay.Mail(b.t.Context(), Must(b.Fresh().Supplier.GapsOf(supplier)).Gaps))
}

// saidUnknown counts the items of which the business is told that their supplier does not know the origin.
func (b *bench) saidUnknown() (count int) {
	for _, supplier := range Must(b.Fresh().Supplier.Gaps("")) {
		for _, m := range supplier.Materials {
			count += m.Unknown
		}
	}
	return count
}

// wantSuppliersOrigin demands that an item has an origin as its supplier's statement, and neither a warning nor a mark.
func (b *bench) wantSuppliersOrigin(item ledger.ItemID, countries string) {
	b.t.Helper()
	goods := b.summaryOf(item)
	WantEqual(b.t, "origin", originsOf(goods), "["+countries+"]")
	WantEqual(b.t, "a supplier's statement", goods.Parts[0].Origins[0].Supplied, true)
	WantEqual(b.t, "marked", strings.Contains(b.certificateOf(item), "restated"), false)
	WantEqual(b.t, "warnings", b.contraryCountries(item), "[]")
	WantEqual(b.t, "open proposals", len(Must(b.Proposals.Waiting())), 0)
}

func TestNobodyAnswersForASupplier(t *testing.T) {
	importer, _, shop := chainOfThree(t)
	stone := importer.enter("T-1", stoneOfUnknownOrigin).Item
	importer.sell(shop, stone, importer.enter("T-2", stoneOfUnknownOrigin).Item, importer.buy("T-3", Castings, stoneOfUnknownOrigin).Item)
	shop.askMember("Importer")
	importer.Fresh()
	WantEqual(t, "said to be unknown", shop.saidUnknown(), 0)
	WantEqual(t, "on the supplier's Today", fmt.Sprint(importer.waiting()), "[Corner Shop]")

	ids := importer.openQuestions()
	_, err := importer.Relay.PlanAnswer(t.Context(), ids["T-1"], "Atlantis")
	WantEqual(t, "no country", fault.CodeOf(err), fault.Invalid)
	_, err = importer.Relay.PlanAnswer(t.Context(), "00000000", "Canada")
	WantEqual(t, "no question", fault.CodeOf(err), relay.UnknownQuestion)
	for number, answer := range map[string]string{"T-1": "Canada", "T-2": "unknown", "T-3": "Botswana"} {
		importer.runBatch(importer.Relay.PlanAnswer(t.Context(), ids[number], answer))
	}
	WantEqual(t, "on Today afterward", len(importer.waiting()), 0)
	WantEqual(t, "said to be unknown afterward", shop.saidUnknown(), 1)
	shop.wantSuppliersOrigin(stone, "CA")
}

func TestUndoneAnswerOpensTheRequestForBoth(t *testing.T) {
	for name, isResold := range map[string]bool{"own goods": false, "bought goods": true} {
		t.Run(name, func(t *testing.T) {
			importer, wholesaler, shop := chainOfThree(t)
			registrant := wholesaler
			if isResold {
				registrant = importer
			}
			stone := registrant.enter("D", stoneOfUnknownOrigin).Item
			if isResold {
				importer.sell(wholesaler, stone)
				Must(0, wholesaler.Relay.SetPassingOn(false))
			}
			wholesaler.sell(shop, stone)
			wantOpen := func(when string, count int) {
				t.Helper()
				WantEqual(t, when+": customers that wait", len(wholesaler.waiting()), count)
				for _, p := range Must(shop.Fresh().Proposals.Waiting()) {
					shop.runBatch(shop.Proposals.PlanAdopt(t.Context(), p.ID))
				}
				WantEqual(t, when+": open requests", len(Must(shop.Fresh().Supplier.Unanswered())), count)
			}
			answer := func() {
				id := slices.Collect(maps.Values(wholesaler.openQuestions()))[0]
				wholesaler.runBatch(wholesaler.Relay.PlanAnswer(t.Context(), id, "Canada"))
			}
			shop.askMember("Wholesaler")
			wantOpen("asked", 1)
			answer()
			wantOpen("answered", 0)
			later := wholesaler.Now().Add(time.Second) // a letter with the same states and time is a repeat
			wholesaler.Now = func() time.Time { return later }
			if isResold { // the answer was only a proposal
				wholesaler.runBatch(wholesaler.Proposals.PlanWithdraw(t.Context(), Must(wholesaler.Proposals.List())[0].ID))
			} else {
				WantEqual(t, "the undo", wholesaler.takeBack(), "")
			}
			wantOpen("undone", 1)
			answer()
			wantOpen("answered again", 0)
		})
	}
}

// openQuestions returns the ids of the open questions of the first customer that waits, by their goods.
func (b *bench) openQuestions() map[string]string {
	ids := map[string]string{}
	for _, q := range Must(b.Fresh().Relay.Waiting(b.t.Context()))[0].FirstOpen() {
		ids[q.Goods] = q.ID
	}
	return ids
}

func TestQuestionAboutAnOwnStoneBesideAnAnsweredOne(t *testing.T) {
	importer, _, shop := chainOfThree(t)
	stones := []ledger.ItemID{importer.buy("D", Castings, botswanaStone).Item, importer.enter("E", stoneOfUnknownOrigin).Item}
	ring := Must(importer.Commit(t.Context(), "", Must(importer.Workshop.PlanTransform(t.Context(), workshop.Transformation{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Items: stones, Add: []string{"gold 18k 4g"}, Label: business.Label{Stock: "R"},
	}))))[0].Made()[0]
	importer.sell(shop, ring)
	shop.askMember("Importer")
	importer.runBatch(importer.Relay.PlanAnswer(t.Context(), importer.openQuestions()["E in R"], "Canada"))
	WantEqual(t, "origins", originsOf(shop.summaryOf(ring)), "[BW CA unknown]")
	WantEqual(t, "open proposals", len(Must(shop.Proposals.Waiting())), 0)
}

func TestAnswerThatCannotBeFiledIsNotPassedOnAsUnknown(t *testing.T) {
	importer, wholesaler, shop := chainOfThree(t)
	stone := importer.buy("D", Castings, stoneOfUnknownOrigin).Item
	importer.sell(wholesaler, stone)
	wholesaler.sell(shop, stone)
	Must(0, wholesaler.Relay.SetPassingOn(false))
	shop.askMember("Wholesaler")
	wholesaler.RecordAnswer(wholesaler.planAnswer("Importer", inquiry.Reply{Countries: "Canada"}))
	WantEqual(t, "said to be unknown", shop.saidUnknown(), 0)
	WantEqual(t, "on the wholesaler's Today", fmt.Sprint(wholesaler.waiting()), "[Corner Shop]")
}

func TestOriginThatHasArrivedIsNotProposedAgain(t *testing.T) {
	importer, _, shop := chainOfThree(t)
	for _, country := range []string{"CA", "RU"} {
		stone := importer.enter("T-"+country, stoneOfUnknownOrigin).Item
		importer.sell(shop, stone)
		importer.fixValue(stone, "origin", country)
		shop.wantSuppliersOrigin(stone, country)
		WantEqual(t, "warnings on the supplier's own item", importer.contraryCountries(stone), "[]")
	}
}

func TestAdoptedOriginIsASuppliersStatement(t *testing.T) {
	importer, wholesaler, shop := chainOfThree(t)
	stone, listed := importer.enter("D", stoneOfUnknownOrigin).Item, importer.enter("E", stoneOfUnknownOrigin).Item
	importer.sell(wholesaler, stone, listed)
	wholesaler.sell(shop, stone, listed)
	adopt := func() {
		shop.runBatch(shop.Proposals.PlanAdopt(t.Context(), Must(shop.Fresh().Proposals.Waiting())[0].ID))
	}

	// The wholesaler did not register the goods, so it can only propose their origin.
	wholesaler.fixValue(stone, "origin", "CA")
	WantEqual(t, "warnings before the adoption", shop.contraryCountries(stone), "[]")
	adopt()
	shop.wantSuppliersOrigin(stone, "CA")

	sent := Must(wholesaler.Fresh().Proposals.List())[0]
	wholesaler.runBatch(wholesaler.Proposals.PlanWithdraw(t.Context(), sent.ID))
	adopt()
	WantEqual(t, "has a gap after the withdrawal", shop.summaryOf(stone).Parts[0].HasGap(), true)

	wholesaler.fixValue(listed, "origin", "RU")
	WantEqual(t, "a listed country warns at once", shop.contraryCountries(listed), "[[RU]]")
	adopt()
	shop.wantSuppliersOrigin(listed, "RU")
}

func TestAdoptedOriginOfAStoneThatWasSetSince(t *testing.T) {
	importer, _, shop := chainOfThree(t)
	line := PartOf(importer.enter("LOT", unknownLot).Item, "1ct/10")
	line.SplitOff = true
	part := shop.AcceptAll(importer.Fresh().Ship(shipping.SaleShipment, shop.Shop, line)).Lines[0].Received
	ring := Must(shop.Commit(t.Context(), "", Must(shop.Workshop.PlanTransform(t.Context(), RingOf(part, "R-1")))))[0].Made()[0]
	importer.fixValue(part, "origin", "CA")
	shop.runBatch(shop.Proposals.PlanAdopt(t.Context(), Must(shop.Fresh().Proposals.Waiting())[0].ID))
	WantEqual(t, "origins", originsOf(shop.summaryOf(ring)), "[CA unknown]")
	WantEqual(t, "restated", shop.summaryOf(ring).Concerns.Has(summary.Amended), false)
	WantEqual(t, "open proposals", len(Must(shop.Proposals.Waiting())), 0)
}
