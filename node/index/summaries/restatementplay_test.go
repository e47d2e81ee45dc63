package summaries

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// restatementHistory plays made-up, random trade in a few goods, so that each of them is fixed many times.
// It proposes events without regard to the rules, and keeps those that the rules accept.
type restatementHistory struct {
	*revisionHistory
	lastFixed ledger.ItemID
}

// Random trade rarely has some outcomes, so two seeds add scripted events that have them.
const (
	seedWithTwoChains  = 1004
	seedWithRareEnding = 2000
)

// playRestatements returns a ledger of about so many entries.
func playRestatements(t testing.TB, seed uint64, entries int) *lateWorld {
	// The frozen vectors were recorded while the rules refused the offers of trade and lend. Those offers are still
	// refused here, so that each seed gives the same history. Members trade through sell instead.
	late := &lateHistory{lateWorld: newRevisionWorld(t), random: rand.New(rand.NewPCG(7, seed)), omitsExpiry: true}
	h := &restatementHistory{revisionHistory: &revisionHistory{lateHistory: late}}
	if seed == seedWithTwoChains {
		h.mergeTwoChains()
	}
	for len(h.items) < 2 {
		h.registerGoods()
	}
	h.lastFixed = h.items[0]
	steps := []func(){
		h.fix, h.fix, h.fix, h.fix, h.fix, h.fix, h.fix, h.correctOrDowngrade, h.divide, h.divide, h.join, h.sell, h.sell, h.sell,
		h.serve, h.serve, h.document, h.document, h.handle, h.step, h.step,
	}
	// The number of attempts is bounded, because a history can end up with no goods that anybody may act on.
	for attempts := 20 * entries; attempts > 0 && len(h.Entries()) < entries; attempts-- {
		if h.oneIn(12) {
			h.Now += 20 * pt.Day
		}
		if h.oneIn(60) {
			h.registerGoods()
		}
		pick(late, steps...)()
	}
	if seed == seedWithRareEnding {
		h.addRareRestatements()
	}
	return h.lateWorld
}

// mergeTwoChains merges produced goods with bought goods. The result has two chains of owners, which differ only in
// their gap and their acquisition.
func (h *restatementHistory) mergeTwoChains() {
	bought := pt.Rough(h.source(32 * pt.Carat))
	bought.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
	h.try(h.seller, pt.Rough(h.source(32*pt.Carat)))
	h.try(h.seller, bought)
	h.try(h.seller, h.Change(custodyv1.Process_PROCESS_MERGE, h.items, pt.RoughOutput(64*pt.Carat)))
}

// addRareRestatements restates three new items, each in a way that needs several events in the right order.
func (h *restatementHistory) addRareRestatements() {
	// Goods that were split and lent, but never sold, are restated as polished.
	lent := h.halve(h.parcel("BW"))[0]
	h.Pass(lent, h.seller, h.shop, custodyv1.Mode_MODE_MEMO)
	h.revise(h.seller, lent, minedStone(25*pt.Carat, "BW"))

	// A shop takes back the sizing of a ring.
	ring := h.bought(pt.Piece(pt.GoldLine(4 * pt.Gram)))
	sizing := h.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{ring})
	sizing.LineLoss = &custodyv1.LineLoss{BillLine: 1, Micrograms: pt.Gram}
	h.Do(h.buyer, sizing)
	h.revise(h.buyer, ring, pt.Piece(pt.GoldLine(4*pt.Gram)))

	// A piece becomes a loose stone, which adopts a finding on the piece's only line.
	piece := h.bought(pt.Piece(pt.MinedLine(pt.Carat, "BW")))
	h.Do(h.buyer, h.Declaration(piece, 1, "CA"))
	h.revise(h.buyer, piece, minedStone(pt.Carat, "CA"), 1)
}

func (h *restatementHistory) registerGoods() {
	rings := pt.Piece(pt.GoldLine(16*pt.Gram, h.source(0)), pt.DiamondLine(4*pt.Carat, natural, h.source(4*pt.Carat)))
	rings.Count, rings.Bill[0].Count = 4, 4
	rings.Bill[1].Form, rings.Bill[1].Count = custodyv1.Form_FORM_COUNTED_PARCEL, 4
	stone := withReport(pt.Diamond(natural, h.source(pt.Carat)), "5550001")
	stone.Description = &custodyv1.Description{Colour: "G"}
	gold := pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, h.source(48*pt.Gram)))
	goods := pick(h.lateHistory, rings, rings, pt.Piece(h.line(), h.line(), pt.GoldLine(4*pt.Gram)), stone, gold,
		pt.Parcel(8, 8*pt.Carat), pt.Rough(h.source(64*pt.Carat)), pt.Emerald(h.source(pt.Carat)))
	goods.ProcessedIn = pick(h.lateHistory, "", "IN")

	// A stone that was sold to a consumer may come back as a trade-in.
	if sold := pick(h.lateHistory, append(h.items, ledger.ItemID{})...); sold != (ledger.ItemID{}) && h.isSoldOutside(sold) {
		goods = stone
		goods.Acquisition, goods.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, sold[:]
	}
	h.try(h.seller, goods)
}

func (h *restatementHistory) isSoldOutside(id ledger.ItemID) bool {
	return !h.Item(id).Set() && h.Item(id).Owner().Outside != nil
}

// anyGoods returns live goods, which may be set or sold, with the party that may restate them. The party may be nil.
func (h *restatementHistory) anyGoods() (ledger.ItemID, *pt.Party) {
	id := pick(h.lateHistory, h.lastFixed, pick(h.lateHistory, h.items...), pick(h.lateHistory, h.items...))
	outermost := h.Item(id)
	for outermost.Set() {
		outermost = h.Item(outermost.Within)
	}
	for _, party := range h.parties() {
		owner := outermost.Owner()
		isResponsible := owner.Is(party.ID) || owner.Outside != nil && owner.Outside.ReleasedBy == party.ID
		if isResponsible && outermost.Status == rules.Live {
			return id, party
		}
	}
	return id, nil
}

// fix amends or restates some goods, and sometimes undoes the restatement.
func (h *restatementHistory) fix() {
	id, party := h.anyGoods()
	if party == nil {
		return
	}
	goods, dropped := h.altered(h.Graph().Item(id))
	if h.oneIn(6) {
		goods, dropped = h.edited(h.Matter(id))
	}
	body := h.Revision(id, goods, dropped...)
	if h.Item(id).Amendable && h.oneIn(3) {
		body = h.Amendment(id, goods)
	}
	if _, ok := h.try(party, body); !ok {
		return
	}
	h.lastFixed = id
	if body.Revision != nil && h.oneIn(6) {
		h.Do(party, h.Undo(id))
	}
}

// altered returns the record of an item with a few other values.
func (h *restatementHistory) altered(item *provenance.Item) (goods *custodyv1.ItemRegister, dropped []uint32) {
	m := item.Matter
	if m.Form == custodyv1.Form_FORM_PIECE {
		goods = pt.Piece()
		goods.Count, goods.BillIncomplete = m.Count, m.Incomplete != h.oneIn(10)
		for _, line := range item.Lines {
			if h.oneIn(8) {
				dropped = append(dropped, uint32(line.Line))
			} else {
				goods.Bill = append(goods.Bill, h.alteredPart(line.Matter, line.Description()))
			}
		}
		if h.oneIn(6) {
			goods.Bill = append(goods.Bill, h.line())
		}
	} else {
		l := h.alteredPart(m, item.Description)
		goods = &custodyv1.ItemRegister{
			Material: l.Material, Form: l.Form, Nature: l.Nature, Stage: l.Stage, Mass: l.Mass, Count: l.Count,
			Composition: l.Composition, Origin: l.Origin, Treatments: l.Treatments, Description: l.Description,
		}
	}
	for _, id := range item.OutsideIDs {
		if !h.oneIn(6) {
			goods.OutsideIds = append(goods.OutsideIds, &custodyv1.OutsideId{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number})
		}
	}
	goods.ProcessedIn = pick(h.lateHistory, item.ProcessedIn, item.ProcessedIn, item.ProcessedIn, item.ProcessedIn, "", "TH")
	goods.ExportedFrom = pick(h.lateHistory, item.ExportedFrom, item.ExportedFrom, item.ExportedFrom, item.ExportedFrom, "", "RU")
	if h.oneIn(3) {
		goods.HsCode = tariffCode(m)
	}
	return goods, dropped
}

// tariffCode returns a code that fits most goods of this kind.
func tariffCode(m rules.Matter) string {
	switch {
	case m.Form == custodyv1.Form_FORM_PIECE:
		return "711319"
	case m.Material == custodyv1.Material_MATERIAL_METAL:
		return "710812"
	case m.Stage == custodyv1.Stage_STAGE_ROUGH:
		return "710231"
	}
	return "710239"
}

// alteredPart states a line or loose goods again, with at most one other value.
func (h *restatementHistory) alteredPart(m rules.Matter, description *custodyv1.Description) *custodyv1.BillLine {
	l := &custodyv1.BillLine{
		Material: m.Material, Form: m.Form, Nature: m.Nature, NatureUnknown: m.NatureUnknown(), Stage: m.Stage, Count: m.Count,
		Metal: m.Metal, FinenessPermyriad: m.Fineness, Description: proto.CloneOf(description),
	}
	for _, c := range m.Origin {
		l.Origin = append(l.Origin, &custodyv1.OriginComponent{
			Micrograms: c.Micrograms, Metal: c.Metal, Kind: c.Kind, Countries: strings.Fields(c.Countries), Producer: c.Producer, Refiner: c.Refiner,
		})
	}
	first, treatments := l.Origin[0], m.Treatments
	isMetal := m.Material == custodyv1.Material_MATERIAL_METAL
	switch n := h.random.IntN(14); {
	case n < 2:
		first.Micrograms = first.Micrograms * pick[uint64](h.lateHistory, 50, 90, 101, 150) / 100
	case n < 5:
		l.Origin[0] = pt.Of(first.Metal, pick(h.lateHistory, h.source(first.Micrograms), pt.Mined(first.Micrograms, "BW")))
	case n < 8 && isMetal && len(l.Origin) == 2: // another fineness at the same weight
		total := first.Micrograms + l.Origin[1].Micrograms
		first.Micrograms = total * pick[uint64](h.lateHistory, 417, 585, 750, 916) / 1000
		l.Origin[1].Micrograms = total - first.Micrograms
	case isMetal:
	case n < 6:
		l.Nature, l.NatureUnknown = pick(h.lateHistory, natural, grown), false
		l.Origin = []*custodyv1.OriginComponent{pt.Unknown(m.Mass)}
	case n < 8:
		treatments = pick(h.lateHistory, nil, []string{"N"}, []string{"F"})
	case n < 10:
		l.Description = cmp.Or(l.Description, &custodyv1.Description{})
		l.Description.Colour = pick(h.lateHistory, "", "E", "K")
	}
	if len(treatments) > 0 {
		l.Treatments = &custodyv1.Treatments{List: 2020, Codes: treatments}
	}
	if proto.Size(l.Description) == 0 {
		l.Description = nil
	}
	var mass uint64
	for _, c := range l.Origin {
		mass += c.Micrograms
	}
	if mass > 0 {
		l.Mass, l.Composition = pt.Weighed(mass), pt.Composition(l.Origin)
	}
	return l
}

func (h *restatementHistory) correctOrDowngrade() {
	id, party := h.anyGoods()
	if party == nil {
		return
	}
	m := h.Matter(id)
	correct := &custodyv1.Correct{Item: h.Ref(id), Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA}
	downgrade := &custodyv1.Downgrade{Item: h.Ref(id), BillLine: h.anyLine(id)}
	switch h.random.IntN(4) {
	case 0:
		correct.ProcessedIn = pick(h.lateHistory, "CN", "TH")
		h.try(party, correct)
	case 1:
		if len(m.Origin) > 0 {
			countries := slices.Sorted(slices.Values(append(strings.Fields(m.Origin[0].Countries), "ZW")))
			correct.Origin = []*custodyv1.OriginCorrection{{Component: 1, Countries: countries}}
			h.try(party, correct)
		}
	case 2:
		downgrade.Nature = grown
		h.try(party, downgrade)
	default:
		downgrade.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"F"}}
		h.try(party, downgrade)
	}
}

// anyLine returns a line of a piece's bill, or 0 for goods without lines.
func (h *restatementHistory) anyLine(id ledger.ItemID) uint32 {
	lines := len(h.Matter(id).Bill)
	return uint32(min(lines, 1+h.random.IntN(max(lines, 1))))
}

// divide splits goods into halves.
func (h *restatementHistory) divide() {
	id, owner := h.live()
	if owner == nil {
		return
	}
	m := h.Matter(id)
	half := &custodyv1.Output{Material: m.Material, Form: m.Form, Nature: m.Nature, Stage: m.Stage, Mass: pt.Weighed(m.Mass / 2)}
	if m.Count > 2 {
		half.Count = m.Count / 2
	}
	for _, c := range m.Composition {
		half.Composition = append(half.Composition, &custodyv1.Constituent{Metal: c.Metal, Micrograms: c.Micrograms / 2})
	}
	h.try(owner, h.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, half, half))
}

// join merges or melts some goods with the first other goods that the rules allow.
func (h *restatementHistory) join() {
	id, owner := h.live()
	for _, other := range h.items {
		a, b := h.Matter(id), h.Matter(other)
		process, output := custodyv1.Process_PROCESS_MERGE, pt.RoughOutput(a.Mass+b.Mass)
		if output.Stage = a.Stage; a.Material == custodyv1.Material_MATERIAL_METAL {
			process, output = custodyv1.Process_PROCESS_MELT, pt.GoldOutput(custodyv1.Form_FORM_BULK, a.Mass+b.Mass)
		}
		if owner == nil || other == id {
			continue
		}
		if _, ok := h.try(owner, h.Change(process, []ledger.ItemID{id, other}, output)); ok {
			return
		}
	}
}

// sell sells goods to a consumer, or sells all or half of them to a member.
func (h *restatementHistory) sell() {
	id, owner := h.live()
	if owner == nil {
		return
	}
	if h.oneIn(3) {
		h.try(owner, h.Sale(id, "US"))
		return
	}
	buyer, m := pick(h.lateHistory, h.parties()...), h.Matter(id)
	part := pick(h.lateHistory, nil, &custodyv1.Portion{Micrograms: m.Mass / 2, Count: m.Count / 2})
	body := &custodyv1.Offer{Item: h.Ref(id), To: buyer.ID[:], Mode: sale, ExpiresAtMs: h.Now + pt.Day, Part: part}
	if offer, ok := h.try(owner, body); ok {
		h.try(buyer, &custodyv1.Accept{Item: h.Ref(id), Offer: offer[:], From: owner.ID[:], Received: part})
	}
}

// serve does what a shop does to goods before and after their sale.
func (h *restatementHistory) serve() {
	id, party := h.anyGoods()
	if party == nil {
		return
	}
	sizing := h.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{id})
	sizing.LineLoss = &custodyv1.LineLoss{BillLine: h.anyLine(id), Micrograms: pt.Gram}
	setting := h.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{id}, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE})
	setting.Additions = []*custodyv1.BillLine{pt.GoldLine(4 * pt.Gram)}
	crossing := &custodyv1.BorderCross{Item: h.Ref(id), From: "BE", To: "US", HsCode: tariffCode(h.Matter(id))}
	bodies := []proto.Message{sizing, sizing, setting, crossing}
	if line := h.anyLine(id); line > 0 {
		bodies = append(bodies, h.Removal(id, line, true))
	}
	if h.isSoldOutside(id) {
		bodies = []proto.Message{sizing, sizing, h.NeverLeft(id), &custodyv1.Repair{Item: h.Ref(id)}, &custodyv1.Repair{Item: h.Ref(id)}}
	}
	h.try(party, pick(h.lateHistory, bodies...))
}

// document files a location, a grading report, a finding of another nature, or a supplier's answer.
func (h *restatementHistory) document() {
	id, party := h.anyGoods()
	if party == nil {
		return
	}
	d := h.Declaration(id, h.anyLine(id))
	switch h.random.IntN(6) {
	case 0:
		d.Kind, d.Country, d.IssuedMs = custodyv1.DocumentKind_DOCUMENT_KIND_LOCATION_AT_DATE, "BE", h.Now
		d.Claims[0].Claim = custodyv1.Claim_CLAIM_LOCATION
	case 1:
		d.Kind, d.Issuer = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, "Example Laboratory"
		d.Claims[0].Claim = custodyv1.Claim_CLAIM_IDENTITY
	case 2:
		party, d = h.lab, pt.Screening(id, fmt.Sprint("S", h.Now), 1)
	default:
		d.Countries = []string{pick(h.lateHistory, "BW", "CA", "RU")}
	}
	if event, ok := h.try(party, d); ok {
		h.documents = append(h.documents, filing{id, event, party})
		h.lastFixed = id
	}
}
