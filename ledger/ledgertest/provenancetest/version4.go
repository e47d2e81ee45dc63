package provenancetest

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const natural = custodyv1.Nature_NATURE_NATURAL

// Amendment states an item anew as the goods of a registration.
func (w *World) Amendment(id ledger.ItemID, goods *custodyv1.ItemRegister) *custodyv1.Amend {
	goods = proto.CloneOf(goods)
	goods.Acquisition = 0
	return &custodyv1.Amend{Item: w.Ref(id), Goods: goods}
}

// Sale sells an item to a consumer.
func (w *World) Sale(id ledger.ItemID, country string) *custodyv1.Release {
	return &custodyv1.Release{Item: w.Ref(id), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: country}
}

// NeverLeft voids the release of an item.
func (w *World) NeverLeft(id ledger.ItemID) *custodyv1.Reenter {
	return &custodyv1.Reenter{Item: w.Ref(id), Identity: custodyv1.Identity_IDENTITY_STATED, NeverLeft: true}
}

// Removal takes a whole line off a piece. With keep, the line is a natural diamond and becomes an item.
func (w *World) Removal(id ledger.ItemID, line uint32, keep bool) *custodyv1.Transform {
	t := w.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{id})
	t.LineRemoval = &custodyv1.LineRemoval{BillLine: line}
	if keep {
		t.Outputs = append(t.Outputs, PolishedOutput(w.Matter(id).Bill[line-1].Mass))
		t.Outputs[0].BillLine = line
	}
	return t
}

// MinedLine is a line of one natural diamond.
func MinedLine(micrograms uint64, country string) *custodyv1.BillLine {
	return DiamondLine(micrograms, natural, Mined(micrograms, country))
}

// PutRight records a shop's mistakes under rules version 4. A ring has three diamonds of 1 ct, with a document on
// the first and the last. The first is amended from Russia to 2 ct from Botswana. The ring's sale is voided, and the
// first two stones are removed; one is kept. Half of an 8 ct parcel is amended to 1 ct from Canada.
func (w *World) PutRight() (ring ledger.ItemID, shop *Party) {
	w.Helper()
	shop = w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	piece := Piece(MinedLine(Carat, "RU"), MinedLine(Carat, "BW"), MinedLine(Carat, "BW"))
	ring = w.Make(shop, piece)[0]
	w.Do(shop, w.ProducerRecord(ring, 1, "RU"))
	w.Do(shop, w.ProducerRecord(ring, 3, "BW"))
	piece.Bill[0] = MinedLine(2*Carat, "BW")
	w.Do(shop, w.Amendment(ring, piece))
	w.Do(shop, w.Sale(ring, "US"))
	w.Do(shop, w.NeverLeft(ring))
	w.Do(shop, w.Removal(ring, 1, true))
	w.Do(shop, w.Removal(ring, 1, false))

	parcel := w.Make(shop, Rough(Mined(4*Carat, "NA"), Mined(4*Carat, "ZA")))
	half := w.Make(shop, w.Change(custodyv1.Process_PROCESS_SPLIT, parcel, RoughOutput(4*Carat), RoughOutput(4*Carat)))[0]
	w.Do(shop, w.Amendment(half, Rough(Mined(Carat, "CA"))))
	return ring, shop
}

// NewHistoryVersion4 is like NewHistory, with amendments, line removals, voided sales and pasts too.
func NewHistoryVersion4(t testing.TB, seed uint64) *History {
	h := newHistory(NewVersion4(t), seed)
	h.version4 = true
	return h
}

// amend states goods as something else, or edits the bill that they were registered with.
func (h *History) amend() {
	id := h.live()
	grown := &custodyv1.OriginComponent{Micrograms: Carat, Kind: custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN, Countries: []string{"IN"}}
	goods := pick(h, Rough(h.origin(64*Carat)), Diamond(natural, h.origin(Carat/4)), Emerald(h.origin(Carat)),
		Diamond(custodyv1.Nature_NATURE_LAB_GROWN, grown), Piece(h.line(), h.line()))
	at := slices.IndexFunc(h.Applied, func(a provenance.Applied) bool { return a.Index == h.Item(id).Registered })
	registered, _ := h.Applied[at].Event.Body.(*custodyv1.ItemRegister)
	if bill := slices.Clip(registered.GetBill()); len(bill) > 0 && h.random.IntN(4) > 0 {
		goods = Piece(pick(h, bill[:1], bill[1:], append(bill, h.line()), append(bill[:1:1], h.line()))...)
		goods.BillIncomplete = h.random.IntN(4) == 0
	}
	goods.ExportedFrom = pick(h, "", "", "BE", "RU")
	h.try(h.Dealer, h.Amendment(id, goods))
}

func (h *History) removeLine() {
	if id := h.live(); len(h.Matter(id).Bill) > 0 {
		h.try(h.Dealer, h.Removal(id, uint32(1+h.random.IntN(len(h.Matter(id).Bill))), h.random.IntN(2) == 0))
	}
}

func (h *History) sell()     { h.try(h.Dealer, h.Sale(h.live(), pick(h, "BE", "RU"))) }
func (h *History) voidSale() { h.try(h.Dealer, h.NeverLeft(h.live())) }

func (h *History) declarePast() {
	id := h.live()
	body := h.Declaration(id, uint32(h.random.IntN(len(h.Matter(id).Bill)+1)), pick(h, HistoryCountries...))
	body.Past = pick(h,
		&custodyv1.Past{Owners: []*custodyv1.PastOwner{{Country: "RU"}}},
		&custodyv1.Past{ExportedFrom: []string{"RU"}, StatedProducers: []string{"North Mining"}},
		&custodyv1.Past{StatedCountries: []string{"RU"}, Concerns: []*custodyv1.PastConcern{{Code: "stolen"}}},
	)
	if event, ok := h.try(h.Dealer, body); ok {
		h.documents = append(h.documents, filed{id, event, h.Dealer})
	}
}
