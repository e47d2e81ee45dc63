package storetest

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Register registers a stone of a dealer: an event of about 400 bytes.
func (t *Trade) Register(a *Actor) ledger.Submission {
	return ledger.Submission{t.registration(a, nil)}
}

func (t *Trade) registration(a *Actor, group *custodyv1.Group) ledger.Candidate {
	body := ledgertest.Stone()
	body.Mass.Micrograms = uint64(20_000 + t.pick(800_000))
	body.Origin = []*custodyv1.OriginComponent{mined(body.Mass.Micrograms, "BW", "CA", "ZA")}
	body.ProcessedIn = "IN"
	body.Description = &custodyv1.Description{
		Shape: "round", Colour: []string{"D", "E", "F", "G", "H"}[t.pick(5)], Clarity: []string{"IF", "VVS1", "VS2", "SI1"}[t.pick(4)],
		LengthUm: uint32(3000 + t.pick(5000)), WidthUm: uint32(3000 + t.pick(5000)), HeightUm: uint32(2000 + t.pick(3000)),
		DepthPermyriad: uint32(5800 + t.pick(600)), TablePermyriad: uint32(5500 + t.pick(500)),
	}
	if t.chance(4) { // one that may be taken
		body.Reference = fmt.Appendf(nil, "%16d", t.pick(8))
	} else if t.chance(70) {
		body.Reference = t.founded.Unique(16)
	}
	if t.chance(50) {
		// Few numbers, so that several items claim the same one.
		for i := range 1 + t.pick(2) {
			body.OutsideIds = append(body.OutsideIds, &custodyv1.OutsideId{
				Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: []string{"LAB", "LAB2"}[i], Number: fmt.Sprint(t.pick(30)),
			})
		}
	}
	event := t.signer().Event(a.ID, body)
	event.Group = group
	var openings []ledger.Opening
	if t.chance(30) {
		openings = t.commit(event, a.ID, custodyv1.PrivateField_PRIVATE_FIELD_PRICE, custodyv1.PrivateField_PRIVATE_FIELD_STOCK_NUMBER)
	}
	return submission(event, openings, a.Key)[0]
}

// group registers several stones that stand or fall together.
func (t *Trade) group() ledger.Submission {
	id := t.founded.Unique(16)
	count := 2 + t.pick(4)
	a := t.dealer()
	var s ledger.Submission
	for i := range count {
		s = append(s, t.registration(a, &custodyv1.Group{Id: id, Position: uint32(i), Count: uint32(count)}))
	}
	return s
}

func mined(micrograms uint64, countries ...string) *custodyv1.OriginComponent {
	return &custodyv1.OriginComponent{Micrograms: micrograms, Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries, Producer: "mine.example.org"}
}

// Parcel registers loose rough of two origins.
func (t *Trade) Parcel(a *Actor) ledger.Submission {
	body := ledgertest.Stone()
	body.Form, body.Stage = custodyv1.Form_FORM_COUNTED_PARCEL, custodyv1.Stage_STAGE_ROUGH
	body.Count = uint32(4 + t.pick(20))
	half := body.Mass.Micrograms / 2
	body.Origin = []*custodyv1.OriginComponent{mined(half, "BW"), mined(half, "CA", "ZA")}
	return t.Sign(a, body)
}

// Change splits a parcel, treats a stone or takes a piece apart; nil if its holder may not.
func (t *Trade) Change(id ledger.ItemID) ledger.Submission {
	return t.cast().DraftOn(t.Twin.Ledger, t.seed(), id, "disassemble", "split", "treat")
}

// Attest attests what an item is; nil if no member holds it.
func (t *Trade) Attest(id ledger.ItemID) ledger.Submission {
	return t.cast().DraftOn(t.Twin.Ledger, t.seed(), id, "attest")
}

// Lose reports that an item is lost, or that a lost one is back.
func (t *Trade) Lose(id ledger.ItemID) ledger.Submission {
	item, kind := t.Twin.Items[id], custodyv1.IncidentKind_INCIDENT_KIND_LOST
	if item.Lost || item.Stolen {
		kind = custodyv1.IncidentKind_INCIDENT_KIND_RECOVERED
	}
	owner := slices.IndexFunc(t.Dealers, func(a *Actor) bool { return item.Owner().Is(a.ID) })
	return t.Sign(t.Dealers[max(owner, 0)], &custodyv1.Incident{Item: t.signer().Ref(id), Kind: kind})
}

// Strike has both associations rule that an outside id is not the item's.
func (t *Trade) Strike(item ledger.ItemID, id rules.OutsideID) ledger.Submission {
	second := t.Associations[1]
	return t.Sign(t.Associations[0], &custodyv1.Ruling{
		Item: item[:], OutsideId: &custodyv1.OutsideId{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number},
		Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD, Second: second.ID[:],
	}, second.Key)
}
