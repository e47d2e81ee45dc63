package client

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Carats converts a weight in carats, such as "1.01", to micrograms, without floating point. Like 'custody import',
// it refuses a weight that is not a whole number of micrograms.
func Carats(text string) (micrograms uint64, err error) {
	micrograms, err = vocabulary.Micrograms(text, custodyv1.Unit_UNIT_CARAT)
	if err != nil {
		return 0, err
	}
	if _, exact := vocabulary.Exact(text, 200_000); !exact {
		return 0, fmt.Errorf("mass %s ct: expected steps of 0.000005 ct, which is one microgram", text)
	}
	return micrograms, nil
}

// StockReference returns the Reference with which 'custody' registers goods that have a stock number. Use it too,
// so that two programs cannot register the same stone twice. The secret is [keyfile.Key.ReferenceSecret]. Case
// matters, and spaces around the number are ignored.
func StockReference(secret []byte, number string) ledger.Reference {
	return Reference(secret, "stock\n"+strings.TrimSpace(number))
}

// Reference returns a reference for any text that identifies goods: the first 16 bytes of the text's HMAC-SHA-256.
// The ledger refuses a registration if the party has a live one with the same reference.
func Reference(secret []byte, identity string) ledger.Reference {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(identity))
	return ledger.Reference(mac.Sum(nil))
}

// RefOf returns the reference that the item's next event needs: the item's id and the id of its last event. If
// another event changes the item first, the node refuses yours with [ledger.StalePrev]. The view must come from a
// [Client]; RefOf panics if its ids are too short.
func RefOf(view *custodyv1.ItemView) ledger.ItemRef {
	return ledger.ItemRef{Item: ledger.ItemID(view.Item), Prev: ledger.EventID(view.Prev)}
}

// RegisteredRef is like [RefOf], for an item that has not changed since its registration. It needs no read.
func RegisteredRef(registration ledger.SignedEvent) ledger.ItemRef {
	return ledger.ItemRef{Item: RegisteredItem(registration), Prev: registration.ID()}
}

// OutputRef is like [RefOf], for an item that an event has just made. The position counts the event's outputs from
// 0.
func OutputRef(event ledger.SignedEvent, position uint32) ledger.ItemRef {
	return ledger.ItemRef{Item: ledger.NewItemID(event.ID(), position), Prev: event.ID()}
}

// PartyOf returns the party in a view's Custody or Title.ManagingOwner. If that is somebody outside the ledger, ok
// is false.
func PartyOf(holder *custodyv1.Holder) (party ledger.PartyID, ok bool) {
	if len(holder.GetParty()) != len(party) {
		return party, false
	}
	return ledger.PartyID(holder.GetParty()), true
}

// Sale returns the terms of a sale that the buyer has a week to accept.
func Sale(buyer ledger.PartyID) OfferTerms {
	return OfferTerms{To: buyer, Mode: custodyv1.Mode_MODE_SALE, ExpiresAt: time.Now().AddDate(0, 0, 7)}
}

// CheckEvent checks an event without a node: its form, its signatures, and the rules that need no ledger state, at
// the time now. The error is a [*Refused]. A node may still refuse an event that passes, for example because the
// item has been sold.
func CheckEvent(signed ledger.SignedEvent, now time.Time) error {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	if rejection == nil {
		_, rejections := ledger.Verify(sign.NewVerifier(ledger.SignersMax), []*ledger.Event{event})
		rejection = cmp.Or(rejections...)
	}
	if rejection == nil {
		rejection = rules.CheckEvent(event, milliseconds(now))
	}
	if rejection == nil {
		return nil
	}
	return refusalOf(rejection, 0)
}

func refusalOf(rejection *ledger.Rejection, position int) *Refused {
	return &Refused{Reason: rejection.Reason, Field: rejection.Field, Message: rejection.Message, Code: codes.InvalidArgument, Event: position}
}

// checkComplete names at once all that a stone lacks, where a node would name one field at a time.
func checkComplete(goods *custodyv1.ItemRegister) error {
	material := goods.GetMaterial()
	isStone := material == 0 || material == custodyv1.Material_MATERIAL_DIAMOND || material == custodyv1.Material_MATERIAL_GEM
	hasStage := slices.Contains([]custodyv1.Nature{0, custodyv1.Nature_NATURE_NATURAL, custodyv1.Nature_NATURE_LAB_GROWN}, goods.GetNature())
	var names, hints []string
	need := func(missing bool, name, hint string) {
		if missing {
			names, hints = append(names, name), append(hints, name+" ("+hint+")")
		}
	}
	if goods.GetForm() != custodyv1.Form_FORM_PIECE { // whose bill has most of these
		need(material == 0, "material", "such as MATERIAL_DIAMOND")
		need(goods.GetForm() == 0, "form", "FORM_SINGLE for one stone")
		need(isStone && goods.GetNature() == 0, "nature", "such as NATURE_NATURAL")
		need(isStone && hasStage && goods.GetStage() == 0, "stage", "such as STAGE_POLISHED")
		need(goods.GetMass().GetMicrograms() == 0, "mass.micrograms", "200,000 to a carat")
		need(goods.GetMass().GetBasis() == 0, "mass.basis", "such as MASS_BASIS_WEIGHED")
		need(len(goods.GetOrigin()) == 0, "origin", "if unknown, one component of ORIGIN_KIND_UNKNOWN with the whole mass")
	}
	need(goods.GetAcquisition() == 0, "acquisition",
		"ACQUISITION_BOUGHT_FROM_NON_MEMBER, ACQUISITION_PRODUCED, ACQUISITION_TRADE_IN or ACQUISITION_STOCK_BEFORE_JOINING")
	if len(names) == 0 {
		return nil
	}
	return &Refused{
		Reason: ledger.MissingField, Field: "item_register." + names[0], Code: codes.InvalidArgument,
		Message: "the registration needs " + strings.Join(hints, ", "),
	}
}
