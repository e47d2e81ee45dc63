package features

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// declaredSuppliers returns each supplier of a declaration with its kind of answer, and the origins that it gave.
func declaredSuppliers(t *testing.T, s *Shop, items ...ledger.ItemID) string {
	var all []string
	for _, from := range Must(s.Fresh().Papers.Declare(t.Context(), papers.DeclareRequest{Items: items, NameSuppliers: true})).Suppliers {
		all = append(all, fmt.Sprint(from.Name, " ", from.Answer, " ", from.Answered))
	}
	return fmt.Sprint(all)
}

func warnsOfEarlierAnswer(s *Shop, items []ledger.ItemID, edit origin.Bought) bool {
	return slices.ContainsFunc(Must(s.Purchases.Overwritten(items, edit)), func(w business.Warning) bool { return w.Code == origin.EarlierAnswer })
}

func TestRequestsAndAnswersFollowOnlyARenamedSupplier(t *testing.T) {
	s := newShop(t)
	const other = "Example Gems"
	rings := s.BuyRings(Castings, "R", 2)
	s.answers("gold", inquiry.Reply{Countries: "Peru"})
	answer := s.last()
	request := s.Ask(Castings).Set(1, "Source", "unknown")
	Must(0, s.Supplier.KeepInquiries(Must(s.Supplier.PlanInquiry(Must(s.Supplier.GapsOf(Castings)), "sales@example.org"))))
	noted := func(supplier string) string {
		g := Must(s.Fresh().Supplier.GapsOf(supplier))
		return fmt.Sprintln(g.Asked != "", g.Email, Must(s.Supplier.StandingAnswers())[0].Supplier)
	}
	before := noted(Castings)

	rename := origin.Bought{Supplier: other, Renames: true}
	WantEqual(t, "warning of a rename", warnsOfEarlierAnswer(s.Shop, rings, rename), false)
	Must(0, s.Purchases.SetBought(rings, rename))
	renaming := s.last()
	WantEqual(t, "after a rename", noted(other), "true sales@example.org Example Gems\n")
	WantEqual(t, "its answers", declaredSuppliers(t, s.Shop), "[Example Gems part 2]")
	WantEqual(t, "rows of its request", Must(s.PlanTable(request)).Unknown, 2)
	s.reverse(renaming)
	WantEqual(t, "after the undo", noted(Castings), before)

	s.RecordAnswer(s.PlanTable(request))
	move := origin.Bought{Supplier: other}
	WantEqual(t, "warning of a move", warnsOfEarlierAnswer(s.Shop, rings[:1], move), true)
	Must(0, s.Purchases.SetBought(rings[:1], move))
	WantEqual(t, "after a move", noted(other), "false  Example Castings\n")
	WantEqual(t, "answers after a move", declaredSuppliers(t, s.Shop), "[Example Castings part 1 Example Gems none 0]")
	s.RecordAnswer(s.PlanTable(s.Ask(other).Set(1, "Source", "recycled")))
	WantEqual(t, "with an answer of its own", declaredSuppliers(t, s.Shop, rings[0]), "[Example Gems full 1]")

	Must(0, s.Purchases.SetBought(rings[1:], rename))
	s.reverse(answer)
	WantEqual(t, "standing answers after undoing the answer", len(Must(s.Supplier.StandingAnswers())), 0)
}

func TestContraryAnswerIsNotFiledForAnotherSupplier(t *testing.T) {
	b := newBench(t)
	const other = "Example Gems"
	stone := b.buy("D-1", Castings, botswanaStone).Item
	b.RecordAnswer(b.planAnswer(Castings, inquiry.Reply{Countries: "Russia"}, stone))
	Must(0, b.Purchases.SetBought([]ledger.ItemID{stone}, origin.Bought{Supplier: other}))
	_, err := b.Fresh().Supplier.PlanFindings(t.Context(), other)
	WantEqual(t, "filing for the new supplier", fault.CodeOf(err), origin.NoContraryAnswer)

	b.RecordAnswer(b.planAnswer(other, inquiry.Reply{Countries: "RU"}, stone))
	WantEqual(t, "findings once it has said the same", len(Must(b.Fresh().Supplier.PlanFindings(t.Context(), other)).Changes), 1)
}

func TestListThatCorrectsASupplierDropsItsRemark(t *testing.T) {
	s := newStore(t)
	list := func(supplier string) string {
		return invoiceHeader + strings.Replace(boughtBand, "Example Makers", supplier, 1)
	}
	s.imports(list(Castings))
	s.RecordAnswer(s.PlanTable(s.Ask(Castings).Set(1, "Source", "unknown")))
	WantEqual(t, "lots of which the supplier does not know", len(Must(s.Supplier.LotsSaidUnknown())), 1)
	s.imports(list("Example Gems"), stockimport.Correction)
	WantEqual(t, "with another supplier", declaredSuppliers(t, s.Shop), "[Example Gems none 0]")
}

func TestNoteOnMadeGoodsHidesNoSupplier(t *testing.T) {
	b := newBench(t)
	var lots []ledger.ItemID
	for _, supplier := range []string{"Rho", "Sigma"} {
		lots = append(lots, b.buy("X-"+supplier, supplier, unknownLot).Item)
		b.RecordAnswer(b.planAnswer(supplier, inquiry.Reply{Countries: "Canada"}))
	}
	b.Do(b.Workshop.PlanTransform(t.Context(), workshop.Transformation{
		Process: custodyv1.Process_PROCESS_MERGE, Items: lots, Out: []string{"mass=40ct count=400"}, Label: business.Label{Stock: "X-M"},
	}))
	merged := b.item("X-M").Item
	Must(0, b.Fresh().Purchases.SetBought([]ledger.ItemID{merged}, origin.Bought{Supplier: "Tau"}))
	WantEqual(t, "of a parcel", declaredSuppliers(t, b.Shop, merged), "[Rho full 1 Sigma full 1 Tau not-needed 0]")

	ring := b.SetInPiece(b.buy("D", "Rho", polishedDiamond+"form=single mass=1ct"), UnweighedGold).Item
	Must(0, b.Fresh().Purchases.SetBought([]ledger.ItemID{ring}, origin.Bought{Supplier: Castings}))
	WantEqual(t, "of a ring", declaredSuppliers(t, b.Shop, ring), "[Example Castings none 0 Rho none 0]")
}
