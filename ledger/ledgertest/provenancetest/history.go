package provenancetest

import (
	"math/rand/v2"
	"slices"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// History is a seeded random history under rules version 3 or 4, of one dealer's goods and the documents
// about them. It proposes events without regard to the rules, and keeps those that they accept.
type History struct {
	*World
	Dealer, Issuer, Stranger *Party
	Items                    []ledger.ItemID // all that were ever made

	version4  bool
	random    *rand.Rand
	documents []filed
	recalls   []filed
}

type filed struct {
	item  ledger.ItemID
	event ledger.EventID
	party *Party
}

// HistoryCountries are the mining countries of a History.
var HistoryCountries = []string{"BW", "PE", "RU"}

// NewHistory starts a history. The same seed gives the same entries.
func NewHistory(t testing.TB, seed uint64) *History { return newHistory(NewVersion3(t), seed) }

func newHistory(w *World, seed uint64) *History {
	h := &History{World: w, random: rand.New(rand.NewPCG(seed, 3))}
	h.Dealer = h.Admit(custodyv1.Role_ROLE_MINER, "BE")
	h.Issuer = h.Admit(custodyv1.Role_ROLE_MINER, "CH")
	h.Stranger = h.Admit(custodyv1.Role_ROLE_MINER, "US")
	h.Accredit(h.Issuer, "Example Issuer", custodyv1.DocumentKind_DOCUMENT_KIND_PRODUCER_RECORD)
	h.Items = h.Make(h.Dealer, Rough(h.origin(64*Carat)))
	return h
}

// Steps records so many more events.
func (h *History) Steps(count int) {
	steps := []func(){
		h.register, h.register, h.file, h.file, h.file, h.file, h.specify, h.specify, h.correct, h.downgrade,
		h.merge, h.merge, h.split, h.assemble, h.judge, h.judge, h.recall,
	}
	if h.version4 {
		steps = append(steps, h.amend, h.amend, h.amend, h.removeLine, h.removeLine, h.sell, h.voidSale, h.voidSale, h.declarePast)
	}
	for want := len(h.Applied) + count; len(h.Applied) < want; {
		pick(h, steps...)()
	}
}

func pick[T any](h *History, choices ...T) T { return choices[h.random.IntN(len(choices))] }

func (h *History) try(party *Party, body protoreflect.ProtoMessage) (ledger.EventID, bool) {
	id, rejection := h.Try(party, body)
	if rejection == nil {
		h.Items = append(h.Items, h.Applied[len(h.Applied)-1].Event.Outputs()...)
	}
	return id, rejection == nil
}

// live prefers recent goods, so that each gathers several events.
func (h *History) live() ledger.ItemID {
	live := slices.DeleteFunc(slices.Clone(h.Items), func(id ledger.ItemID) bool {
		return h.Item(id).Status != rules.Live || h.Item(id).Set()
	})
	return pick(h, live[max(0, len(live)-6):]...)
}

func (h *History) origin(micrograms uint64) *custodyv1.OriginComponent {
	if h.random.IntN(3) == 0 {
		return Unknown(micrograms)
	}
	c := Mined(micrograms, pick(h, HistoryCountries...))
	c.Producer = pick(h, "", "", "North Mining", "South Mining")
	return c
}

func (h *History) line() *custodyv1.BillLine {
	mass := pick[uint64](h, 0, 4*Carat)
	return pick(h, GoldLine(mass, h.origin(0)), DiamondLine(mass, custodyv1.Nature_NATURE_NATURAL, h.origin(mass)), DiamondLine(mass, 0))
}

func (h *History) register() {
	piece := Piece(h.line())
	if h.random.IntN(2) == 0 {
		piece.Bill = append(piece.Bill, h.line())
	}
	piece.BillIncomplete = h.random.IntN(3) == 0
	h.try(h.Dealer, pick(h, piece, Rough(h.origin(64*Carat))))
}

// within picks the item itself or something set in it, and 0 or a line of its bill.
func (h *History) within(id ledger.ItemID) (subject ledger.ItemID, line uint32) {
	subject = pick(h, append([]ledger.ItemID{id}, h.Matter(id).Children...)...)
	return subject, uint32(h.random.IntN(len(h.Matter(subject).Bill) + 1))
}

func (h *History) file() {
	id := h.live()
	subject, line := h.within(id)
	body := h.ProducerRecord(id, line, pick(h, HistoryCountries...))
	goods := h.Matter(subject)
	if line > 0 {
		goods = goods.Bill[line-1]
	}
	if len(goods.Origin) > 0 && len(goods.Origin[0].Countries) == 2 && h.random.IntN(3) > 0 {
		body.Countries = []string{goods.Origin[0].Countries}
	}
	if subject != id {
		body.Part = subject[:]
	}
	if h.random.IntN(2) == 0 {
		body.Own, body.Issuer = true, ""
	}
	switch h.random.IntN(6) {
	case 0:
		body.Quantity = &custodyv1.Portion{Micrograms: 1000 * Carat}
		body.Drawn = &custodyv1.Portion{Micrograms: max(1, goods.Mass/pick[uint64](h, 1, 2))}
	case 1:
		body.Producer = pick(h, "North Mining", "South Mining")
		body.Claims = append(body.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: custodyv1.Evidence_EVIDENCE_DOCUMENTED})
	case 2:
		body.Refiner = pick(h, "East Refinery", "West Refinery")
	}
	party := pick(h, h.Dealer, h.Dealer, h.Dealer, h.Issuer, h.Stranger)
	if event, ok := h.try(party, body); ok {
		h.documents = append(h.documents, filed{id, event, party})
	}
}

func (h *History) specify() {
	id := h.live()
	line := uint32(1 + h.random.IntN(len(h.Matter(id).Bill)+1))
	nature := pick(h, custodyv1.Nature_NATURE_NATURAL, custodyv1.Nature_NATURE_LAB_GROWN)
	body := pick(h,
		&custodyv1.Specify{Lines: []*custodyv1.LineDetails{{Line: line, Mass: Weighed(4 * Carat)}}},
		&custodyv1.Specify{Lines: []*custodyv1.LineDetails{{Line: line, Mass: Weighed(40 * Carat)}}},
		&custodyv1.Specify{Lines: []*custodyv1.LineDetails{{Line: line, Nature: nature}}},
		&custodyv1.Specify{Added: []*custodyv1.BillLine{h.line()}, BillComplete: h.random.IntN(2) == 0},
	)
	body.Item = h.Ref(id)
	h.try(h.Dealer, body)
}

func (h *History) correct() {
	wider := &custodyv1.OriginCorrection{Component: pick[uint32](h, 1, 1, 2), Countries: pick(h, nil, HistoryCountries)}
	h.try(h.Dealer, &custodyv1.Correct{
		Item: h.Ref(h.live()), Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA, Origin: []*custodyv1.OriginCorrection{wider},
	})
}

func (h *History) downgrade() {
	id := h.live()
	subject, line := h.within(id)
	body := &custodyv1.Downgrade{Item: h.Ref(id), BillLine: line, Nature: custodyv1.Nature_NATURE_LAB_GROWN}
	if subject != id {
		body.Part = h.Ref(subject)
	}
	h.try(h.Dealer, body)
}

func (h *History) merge() {
	a, b := h.live(), h.live()
	out := RoughOutput(h.Matter(a).Mass + h.Matter(b).Mass)
	h.try(h.Dealer, h.Change(custodyv1.Process_PROCESS_MERGE, []ledger.ItemID{a, b}, out))
}

func (h *History) split() {
	id := h.live()
	half := RoughOutput(h.Matter(id).Mass / 2)
	h.try(h.Dealer, h.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, half, half))
}

func (h *History) assemble() {
	setting := h.Change(custodyv1.Process_PROCESS_ASSEMBLE, []ledger.ItemID{h.live()}, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE})
	setting.Additions = []*custodyv1.BillLine{GoldLine(pick[uint64](h, 0, 4*Gram))}
	h.try(h.Dealer, setting)
}

// judge withdraws, confirms, denies or dismisses a document.
func (h *History) judge() {
	if len(h.documents) == 0 {
		return
	}
	d := pick(h, h.documents[max(0, len(h.documents)-8):]...)
	switch h.random.IntN(5) {
	case 0:
		reason := custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE
		h.try(d.party, &custodyv1.AttestWithdraw{Item: d.item[:], Attestation: d.event[:], Reason: reason})
	case 1:
		h.Dismiss(d.item, d.event)
	default:
		outcome := pick(h, custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED, custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED)
		h.try(h.Issuer, &custodyv1.AttestReview{Item: d.item[:], Attestation: d.event[:], Outcome: outcome})
	}
}

// recall recalls an item, or lifts the last recall.
func (h *History) recall() {
	if len(h.recalls) > 0 && h.random.IntN(2) == 0 {
		last := h.recalls[len(h.recalls)-1]
		h.Dismiss(last.item, last.event)
		return
	}
	id := pick(h, h.Items...)
	h.recalls = append(h.recalls, filed{item: id, event: h.Recall(&custodyv1.Recall{Item: id[:]})})
}
