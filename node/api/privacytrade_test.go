package api_test

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// tradeItemsMax keeps a story small, so that the same few stones and pieces meet the same parties again and again.
const tradeItemsMax = 8

// randomTrade makes up the steps of TestNobodySeesMore. It does not know the rules: the caller skips what they refuse.
type randomTrade struct {
	random *rand.Rand
	cast   *play.Cast
	ledger *play.Ledger
	nonce  uint64
}

// tradeStep is an event before it is signed.
type tradeStep struct {
	by   ledger.PartyID
	body proto.Message
}

// next returns the next event or group, or nil if the chosen step is not possible.
func (r *randomTrade) next() (ledger.Submission, error) {
	if len(r.ledger.Order) >= 3 && r.chance(4) {
		// Package play knows every other kind of event, such as parts, cuts, corrections, disputes and recalls.
		mix := play.Version4
		mix.Mistakes = 0
		return r.cast.Draft(r.ledger, play.Options{Seed: r.random.Uint64(), Mix: mix}).Submission, nil
	}
	if piece, ok := r.pick(r.hasBill); ok && r.chance(10) {
		// Stones that are taken off a piece's bill become items, even after the piece was sold.
		return r.cast.DraftOn(r.ledger, r.random.Uint64(), piece.ID, "remove stones"), nil
	}
	if len(r.ledger.Order) > 0 && r.nonce > quickSteps && r.chance(20) {
		// Revisions begin once goods have moved. They reach set items too.
		item := r.ledger.Order[r.random.IntN(len(r.ledger.Order))]
		return r.cast.DraftOn(r.ledger, r.random.Uint64(), item, "undo a restatement", "restate"), nil
	}
	return r.sign(r.choose())
}

// sign returns nil for an empty step, and for one by a party outside the cast.
func (r *randomTrade) sign(step tradeStep) (ledger.Submission, error) {
	at := slices.IndexFunc(r.cast.Parties, func(a *play.Actor) bool { return a.ID == step.by })
	if step.body == nil || at < 0 {
		return nil, nil
	}
	r.nonce++
	event := ledger.EventOf(step.body)
	event.LedgerId = r.ledger.ID[:]
	event.Party = step.by[:]
	event.Nonce = binary.BigEndian.AppendUint64(make([]byte, 8), r.nonce)
	event.OccurredAtMs = r.cast.Start
	event.NotAfterMs = r.cast.Start + 3_600_000
	signed, err := ledger.Sign(event, r.cast.Parties[at].Key)
	if err != nil {
		return nil, err
	}
	submission, rejection := play.Decode(signed)
	if rejection != nil {
		return nil, fmt.Errorf("%v: %w", step.body, rejection)
	}
	return submission, nil
}

func (r *randomTrade) choose() tradeStep {
	item, ok := r.pick(func(rules.Item) bool { return true })
	if !ok {
		return tradeStep{r.anybody(), apitest.Stone()}
	}
	// Most steps concern a piece, because a piece decides who sees its stones.
	piece, hasPiece := r.pick(r.isPiece)
	if !hasPiece && r.chance(70) {
		return r.assemble(item)
	}
	if hasPiece && r.chance(75) {
		item = piece
	}
	switch {
	case len(item.Offers) > 0 && r.chance(90):
		return r.answer(item)
	case r.isPiece(item) && item.Custody.Outside == nil && r.chance(35):
		return r.rework(item)
	case item.Owner().Outside != nil:
		return r.afterSale(item)
	}
	holder := item.Custody.Party
	switch n := r.random.IntN(100); {
	case n < 15 && len(r.ledger.Order) < tradeItemsMax:
		return r.assemble(item)
	case n < 15:
		return tradeStep{}
	case n < 18:
		return tradeStep{holder, r.work(custodyv1.Process_PROCESS_DISASSEMBLE, r.withChildren(item)...)}
	case n < 24:
		return r.fileDocument()
	case n < 31:
		return tradeStep{holder, saleToConsumer(item)}
	case n < 70 && len(item.Terms) > 0:
		return r.offer(item, holder, item.Terms[len(item.Terms)-1].From, giveBack)
	}
	modes := []custodyv1.Mode{sale, sale, sale, memo, memo, custodyv1.Mode_MODE_SERVICE, custodyv1.Mode_MODE_TITLE}
	mode := modes[r.random.IntN(len(modes))]
	if mode == custodyv1.Mode_MODE_TITLE {
		return r.offer(item, item.Owner().Party, r.anybody(), mode)
	}
	return r.offer(item, holder, r.anybody(), mode)
}

func (r *randomTrade) chance(percent int) bool { return r.random.IntN(100) < percent }

func (r *randomTrade) anybody() ledger.PartyID {
	return r.cast.Parties[r.random.IntN(len(r.cast.Parties))].ID
}

// pick returns a random live item that fits, and is not set in a piece.
func (r *randomTrade) pick(fits func(rules.Item) bool) (rules.Item, bool) {
	for _, i := range r.random.Perm(len(r.ledger.Order)) {
		item := r.ledger.Items[r.ledger.Order[i]]
		if item.Status == rules.Live && !item.Set() && fits(item) {
			return item, true
		}
	}
	return rules.Item{}, false
}

// pickBeside returns another item that the holder of an item has at hand.
func (r *randomTrade) pickBeside(item rules.Item) (rules.Item, bool) {
	return r.pick(func(other rules.Item) bool { return other.ID != item.ID && other.Custody.Equal(item.Custody) })
}

func (r *randomTrade) isPiece(item rules.Item) bool {
	return r.ledger.Matters[item.ID].Form == custodyv1.Form_FORM_PIECE
}

func (r *randomTrade) hasBill(item rules.Item) bool { return len(r.ledger.Matters[item.ID].Bill) > 0 }

func refTo(item rules.Item) *custodyv1.ItemRef {
	return &custodyv1.ItemRef{Item: item.ID[:], Prev: item.Last[:]}
}

func (r *randomTrade) offer(item rules.Item, from, to ledger.PartyID, mode custodyv1.Mode) tradeStep {
	if from == to {
		return tradeStep{}
	}
	offer := &custodyv1.Offer{Item: refTo(item), To: to[:], Mode: mode, ExpiresAtMs: r.cast.Start + 3_600_000}
	offer.MayMemoOn = mode == memo
	if mode == memo || mode == custodyv1.Mode_MODE_SERVICE {
		offer.UntilMs = r.cast.Start + 48*3_600_000
	}
	return tradeStep{from, offer}
}

func (r *randomTrade) answer(item rules.Item) tradeStep {
	offer := item.Offers[r.random.IntN(len(item.Offers))]
	if r.chance(10) {
		return tradeStep{offer.To, &custodyv1.Decline{Item: refTo(item), Offer: offer.Event[:], Reason: 1}}
	}
	accept := &custodyv1.Accept{Item: refTo(item), Offer: offer.Event[:], From: offer.From[:]}
	if offer.Part != (rules.Portion{}) {
		accept.Received = &custodyv1.Portion{Micrograms: offer.Part.Micrograms, Count: offer.Part.Count}
	}
	return tradeStep{offer.To, accept}
}

// afterSale takes a customer's piece in for repair, sends it to a setter, hands it back, or takes it as a return.
func (r *randomTrade) afterSale(item rules.Item) tradeStep {
	seller := item.Owner().Outside.ReleasedBy
	weight := r.ledger.Matters[item.ID].Mass
	switch {
	case !item.InRepair() && weight > 0 && r.chance(35):
		taker := seller
		if r.chance(40) {
			taker = r.anybody()
		}
		return tradeStep{taker, &custodyv1.Reenter{Item: refTo(item), Identity: custodyv1.Identity_IDENTITY_STATED, Mass: mass(weight)}}
	case !item.InRepair():
		return tradeStep{seller, &custodyv1.Repair{Item: refTo(item)}}
	case !item.Custody.Is(seller):
		return r.offer(item, item.Custody.Party, seller, giveBack)
	case r.chance(60):
		return r.offer(item, seller, r.anybody(), custodyv1.Mode_MODE_SERVICE)
	}
	return tradeStep{seller, &custodyv1.Repair{Item: refTo(item), HandBack: true}}
}

func saleToConsumer(item rules.Item) *custodyv1.Release {
	return &custodyv1.Release{Item: refTo(item), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "US"}
}

func (r *randomTrade) work(process custodyv1.Process, inputs ...rules.Item) *custodyv1.Transform {
	body := &custodyv1.Transform{Process: process}
	for _, input := range inputs {
		body.Inputs = append(body.Inputs, refTo(input))
	}
	return body
}

// withChildren returns a piece, followed by the items that are set in it.
func (r *randomTrade) withChildren(piece rules.Item) []rules.Item {
	items := []rules.Item{piece}
	for _, id := range r.ledger.Matters[piece.ID].Children {
		items = append(items, r.ledger.Items[id])
	}
	return items
}

// assemble makes a piece of one or two items, which may be pieces themselves.
func (r *randomTrade) assemble(item rules.Item) tradeStep {
	body := r.work(custodyv1.Process_PROCESS_ASSEMBLE, item)
	total := r.ledger.Matters[item.ID].Mass
	if other, ok := r.pickBeside(item); ok && r.chance(60) {
		body.Inputs = append(body.Inputs, refTo(other))
		total += r.ledger.Matters[other.ID].Mass
	}
	body.Outputs = []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE, Mass: mass(total)}}
	if total == 0 {
		body.Outputs[0].Mass = nil
	}
	return tradeStep{item.Custody.Party, body}
}

// rework sets an item in a piece, takes one out, or does both. A repair may add a stone that has no record.
func (r *randomTrade) rework(piece rules.Item) tradeStep {
	body := r.work(custodyv1.Process_PROCESS_REWORK, piece)
	if other, ok := r.pickBeside(piece); ok && other.Owner().Equal(piece.Owner()) && r.chance(80) {
		body.Inputs = append(body.Inputs, refTo(other))
	}
	if children := r.ledger.Matters[piece.ID].Children; len(children) > 0 && r.chance(40) {
		body.Removed = append(body.Removed, refTo(r.ledger.Items[children[r.random.IntN(len(children))]]))
	}
	if piece.InRepair() && r.chance(50) {
		stone := apitest.Stone()
		body.Additions = []*custodyv1.BillLine{{Material: stone.Material, Form: stone.Form, Nature: stone.Nature, Stage: stone.Stage, Mass: stone.Mass}}
	}
	if len(body.Inputs)+len(body.Removed)+len(body.Additions) > 1 {
		return tradeStep{piece.Custody.Party, body}
	}
	if len(r.ledger.Order) < tradeItemsMax {
		return tradeStep{piece.Custody.Party, apitest.Stone()} // for a later rework
	}
	return tradeStep{}
}

// fileDocument has any party file an invoice on any item.
func (r *randomTrade) fileDocument() tradeStep {
	id := r.ledger.Order[r.random.IntN(len(r.ledger.Order))]
	number := fmt.Sprint("MADEUP", r.nonce)
	file := sha256.Sum256([]byte(number))
	return tradeStep{r.anybody(), &custodyv1.Attest{
		Item: id[:], Kind: custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, Own: r.random.IntN(2) == 0,
		Issuer: "Example Traders", Number: number, DocumentSha256: file[:], IssuedMs: r.cast.Start,
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}}
}

// kindOfStep names an event, such as "Offer memo" or "Transform rework".
func kindOfStep(event *ledger.Event) string {
	kind := strings.TrimPrefix(fmt.Sprintf("%T", event.Body), "*custodyv1.")
	switch body := event.Body.(type) {
	case *custodyv1.Offer:
		return kind + " " + vocabulary.Word(body.Mode)
	case *custodyv1.Transform:
		return kind + " " + vocabulary.Word(body.Process)
	case *custodyv1.Amend:
		if body.Revision != nil {
			return kind + " " + vocabulary.Word(body.Revision.Kind)
		}
	}
	return kind
}
