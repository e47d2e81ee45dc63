package provenancetest

import (
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has goods that were fixed late, for the tests of readers. All of it needs rules version 5.

// Gem is one loose, natural and polished gem.
func Gem(species, shape string, origin *custodyv1.OriginComponent) *custodyv1.ItemRegister {
	gem := Diamond(natural, origin)
	gem.Material = custodyv1.Material_MATERIAL_GEM
	gem.Description = &custodyv1.Description{Species: species, Shape: shape}
	return gem
}

// GemLine is a line of one natural and polished gem.
func GemLine(species string, micrograms uint64, country string) *custodyv1.BillLine {
	line := DiamondLine(micrograms, natural, Mined(micrograms, country))
	line.Material = custodyv1.Material_MATERIAL_GEM
	line.Description = &custodyv1.Description{Species: species}
	return line
}

// Parcel is a counted parcel of natural diamonds from Canada.
func Parcel(count uint32, micrograms uint64) *custodyv1.ItemRegister {
	parcel := Diamond(natural, Mined(micrograms, "CA"))
	parcel.Form = custodyv1.Form_FORM_COUNTED_PARCEL
	parcel.Count = count
	parcel.CountBasis = custodyv1.CountBasis_COUNT_BASIS_COUNTED
	return parcel
}

// BoughtAndFixed has a dealer register goods and sell them to a trader, who then restates them as each of the fixes.
func (w *World) BoughtAndFixed(goods *custodyv1.ItemRegister, fixes ...*custodyv1.ItemRegister) (id ledger.ItemID, trader *Party) {
	w.Helper()
	dealer, trader := w.Admit(custodyv1.Role_ROLE_DEALER, "CA"), w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	id = w.Make(dealer, goods)[0]
	w.Pass(id, dealer, trader, custodyv1.Mode_MODE_SALE)
	for _, fix := range fixes {
		w.Do(trader, w.Revision(id, fix))
	}
	return id, trader
}

// WithoutGarnet sells a pendant of recycled gold and a garnet from Kenya, and then takes the garnet off its bill.
func (w *World) WithoutGarnet() ledger.ItemID {
	w.Helper()
	gold := func() *custodyv1.BillLine { return GoldLine(4*Gram, Recycled(0)) }
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	pendant := w.Make(shop, Piece(gold(), GemLine("garnet", Carat, "KE")))[0]
	w.Do(shop, w.Sale(pendant, "US"))
	w.Do(shop, w.Revision(pendant, Piece(gold()), 2))
	return pendant
}

// ReportedSapphire registers an oval sapphire of 5 ct with an origin report, and restates it as each of the fixes.
// If isReportLast is set, the report is filed after the fixes.
func (w *World) ReportedSapphire(isReportLast bool, fixes ...*custodyv1.ItemRegister) ledger.ItemID {
	w.Helper()
	dealer := w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	stone := w.Make(dealer, Gem("sapphire", "oval", Mined(5*Carat, "LK")))[0]
	report := OriginReport(stone, "R"+stone.String()[:8], "LK")
	report.Own, report.Issuer = false, "Example Laboratory"
	report.Claims[0].Level = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	if !isReportLast {
		w.Do(dealer, report)
	}
	for _, fix := range fixes {
		w.Do(dealer, w.Revision(stone, fix))
	}
	if isReportLast {
		w.Do(dealer, report)
	}
	return stone
}

// LateFix is a ring that a shop has bought, sold and fixed. IsCalm says whether all of its warnings are calm lines for a customer.
type LateFix struct {
	Name   string
	Ring   ledger.ItemID
	Shop   *Party
	IsCalm bool
}

// LateFixes returns the calm and the prominent fixes of a ring of 2 g of gold with a citrine of 2 ct.
func (w *World) LateFixes() (all []LateFix) {
	w.Helper()
	type edit = func(gold, stone *custodyv1.BillLine)
	maker, shop := w.Admit(custodyv1.Role_ROLE_DEALER, "US"), w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
	add := func(name string, isCalm bool, first edit, fixes ...edit) {
		w.Helper()
		gold, stone := GoldLine(2*Gram), GemLine("citrine", 2*Carat, "BR")
		first(gold, stone)
		ring := w.Make(maker, Piece(gold, stone))[0]
		w.Pass(ring, maker, shop, custodyv1.Mode_MODE_SALE)
		w.Do(shop, w.Sale(ring, "US"))
		for _, fix := range fixes {
			gold, stone = proto.CloneOf(gold), proto.CloneOf(stone)
			fix(gold, stone)
			w.Do(shop, w.Revision(ring, Piece(gold, stone)))
		}
		all = append(all, LateFix{name, ring, shop, isCalm})
	}
	both := func(a, b edit) edit {
		return func(gold, stone *custodyv1.BillLine) { a(gold, stone); b(gold, stone) }
	}
	plain := func(_, _ *custodyv1.BillLine) {}
	goldOf := func(micrograms uint64) edit {
		return func(gold, _ *custodyv1.BillLine) { gold.Mass = Weighed(micrograms) }
	}
	stoneOf := func(micrograms uint64) edit {
		return func(_, stone *custodyv1.BillLine) {
			stone.Mass = Weighed(micrograms)
			stone.Origin[0].Micrograms = micrograms
		}
	}
	species := func(name string) edit {
		return func(_, stone *custodyv1.BillLine) { stone.Description.Species = name }
	}
	clarity := func(grade string) edit {
		return func(_, stone *custodyv1.BillLine) { stone.Description.Clarity = grade }
	}
	treated := func(code string) edit {
		return func(_, stone *custodyv1.BillLine) {
			stone.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{code}}
		}
	}
	var eightRaises []edit
	for n := range uint64(8) {
		eightRaises = append(eightRaises, stoneOf(2*Carat+2000*(n+1)))
	}

	add("another origin", true, plain, func(_, stone *custodyv1.BillLine) { stone.Origin[0].Countries = []string{"ZM"} })
	add("a disclosed treatment", true, treated("N"), treated("H"))
	add("5% heavier", true, plain, stoneOf(420_000))
	add("a trace heavier", true, plain, both(stoneOf(400_300), goldOf(2*Gram+1600)))
	add("gold in pennyweights", true, plain, goldOf(2_021_726))
	add("over 5% heavier", false, plain, stoneOf(420_001))
	add("4% heavier twice", false, plain, stoneOf(416_000), stoneOf(432_000))
	add("seven small raises", true, plain, eightRaises[:7]...)
	add("eight small raises", false, plain, eightRaises...)
	add("gold gains what the stone lost", true, plain, both(stoneOf(Carat), goldOf(2*Gram+Carat)))
	add("gold gains more than the stone lost", false, plain, both(stoneOf(Carat), goldOf(2*Gram+Carat+1000)))
	add("a higher karat after the sale", false, plain, func(gold, _ *custodyv1.BillLine) { gold.FinenessPermyriad = 9160 })
	add("topaz", true, plain, species("topaz"))
	add("a lighter topaz", true, plain, both(species("topaz"), stoneOf(Carat)))
	add("a less clear topaz", true, clarity("VS1"), both(species("topaz"), clarity("SI1")))
	add("a heavier topaz", false, plain, both(species("topaz"), stoneOf(402_000)))
	add("a clearer topaz", false, clarity("SI1"), both(species("topaz"), clarity("VS1")))
	add("an untreated topaz", false, treated("H"), both(species("topaz"), treated("N")))
	add("sapphire", false, plain, species("sapphire"))
	add("a better clarity", false, clarity("SI1"), clarity("VS1"))
	add("a removed treatment", false, treated("H"), treated("N"))
	return all
}

// UndoneSizings returns bought rings whose owner has undone a sizing, and rings whose owner has passed off other changes
// as such an undo.
func (w *World) UndoneSizings() (honest, disguised []ledger.ItemID) {
	w.Helper()
	ring := func(gold *custodyv1.BillLine, more ...*custodyv1.BillLine) *custodyv1.ItemRegister {
		return Piece(append([]*custodyv1.BillLine{gold, MinedLine(Carat, "CA")}, more...)...)
	}
	recycled := func(micrograms uint64) *custodyv1.BillLine { return GoldLine(micrograms, Recycled(0)) }
	mixed := func(fromPeru uint64) *custodyv1.BillLine {
		line := GoldLine(4*Gram, Mined(fromPeru, "PE"), Recycled(3*Gram-fromPeru))
		line.Origin = append(line.Origin, Of(custodyv1.Metal_METAL_OTHER, Recycled(Gram)))
		line.Metal, line.FinenessPermyriad = 0, 0
		line.Composition = []*custodyv1.Constituent{
			{Metal: custodyv1.Metal_METAL_GOLD, Micrograms: 3 * Gram}, {Metal: custodyv1.Metal_METAL_OTHER, Micrograms: Gram},
		}
		return line
	}
	sizedAndFixed := func(was, fix *custodyv1.BillLine) ledger.ItemID {
		id, trader := w.BoughtAndFixed(ring(was))
		sizing := w.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{id})
		sizing.LineLoss = &custodyv1.LineLoss{BillLine: 1, Micrograms: Gram / 5}
		w.Do(trader, sizing)
		w.Do(trader, w.Revision(id, ring(fix)))
		return id
	}
	withoutAddedGold := func(was, fix *custodyv1.BillLine) ledger.ItemID {
		id, trader := w.BoughtAndFixed(ring(was, GoldLine(Gram/5)))
		w.Do(trader, w.Revision(id, ring(fix), 3))
		return id
	}
	for _, undo := range []func(was, fix *custodyv1.BillLine) ledger.ItemID{sizedAndFixed, withoutAddedGold} {
		honest = append(honest, undo(recycled(4*Gram), recycled(4*Gram)))
		disguised = append(disguised, undo(recycled(4*Gram), recycled(5*Gram)), undo(mixed(Gram/10), mixed(2*Gram)),
			undo(recycled(4*Gram), GoldLine(4*Gram, Mined(0, "PE"))))
	}
	return honest, disguised
}
