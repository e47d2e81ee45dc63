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

// Carats gives the micrograms of a weight such as "1.01", without floating point. A weight
// that is no whole number of micrograms is refused, as 'custody import' refuses it.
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

// StockReference gives the ItemRegister.Reference that 'custody' gives to goods with a stock
// number, so that two programs cannot register one stone twice. secret is the ReferenceSecret
// of the dealer's key file. Upper and lower case differ; spaces around the number do not count.
func StockReference(secret []byte, number string) ledger.Reference {
	return Reference(secret, "stock\n"+strings.TrimSpace(number))
}

// Reference gives the reference for whatever identifies goods: the first 16 bytes of its
// HMAC-SHA-256. The ledger refuses a party's second live registration under one reference.
func Reference(secret []byte, identity string) ledger.Reference {
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(identity))
	return ledger.Reference(mac.Sum(nil))
}

// RefOf gives what the next event on an item names it by. The view must be one that a
// Client gave.
func RefOf(view *custodyv1.ItemView) ledger.ItemRef {
	return ledger.ItemRef{Item: ledger.ItemID(view.Item), Prev: ledger.EventID(view.Prev)}
}

// RegisteredRef is RefOf for an item to which nothing has happened since its registration.
func RegisteredRef(registration ledger.SignedEvent) ledger.ItemRef {
	return ledger.ItemRef{Item: RegisteredItem(registration), Prev: registration.ID()}
}

// OutputRef is RefOf for an item that an event has just made. position counts from 0 among its outputs.
func OutputRef(event ledger.SignedEvent, position uint32) ledger.ItemRef {
	return ledger.ItemRef{Item: ledger.NewItemID(event.ID(), position), Prev: event.ID()}
}

// PartyOf gives the party of view.Custody or view.Title.ManagingOwner; ok is false for
// somebody outside the ledger.
func PartyOf(holder *custodyv1.Holder) (party ledger.PartyID, ok bool) {
	if len(holder.GetParty()) != len(party) {
		return party, false
	}
	return ledger.PartyID(holder.GetParty()), true
}

// Sale gives the terms of a sale that the buyer has a week to accept.
func Sale(buyer ledger.PartyID) OfferTerms {
	return OfferTerms{To: buyer, Mode: custodyv1.Mode_MODE_SALE, ExpiresAt: time.Now().AddDate(0, 0, 7)}
}

// CheckEvent checks an event without a node: its form, its signatures, and the rules that
// need no state, as of now. The error is a *Refused. Without one, a node may still refuse
// the event for what the ledger holds.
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
	return &Refused{Reason: rejection.Reason, Field: rejection.Field, Message: rejection.Message, Code: codes.InvalidArgument}
}

// checkComplete names at once all that a stone lacks, where a node would name one field at a time.
func checkComplete(goods *custodyv1.ItemRegister) error {
	if goods.GetForm() == custodyv1.Form_FORM_PIECE {
		return nil // its bill has most of these
	}
	material := goods.GetMaterial()
	isStone := material == 0 || material == custodyv1.Material_MATERIAL_DIAMOND || material == custodyv1.Material_MATERIAL_GEM
	hasStage := slices.Contains([]custodyv1.Nature{0, custodyv1.Nature_NATURE_NATURAL, custodyv1.Nature_NATURE_LAB_GROWN}, goods.GetNature())
	var names, hints []string
	need := func(missing bool, name, hint string) {
		if missing {
			names, hints = append(names, name), append(hints, name+" ("+hint+")")
		}
	}
	need(material == 0, "material", "such as MATERIAL_DIAMOND")
	need(goods.GetForm() == 0, "form", "FORM_SINGLE for one stone")
	need(isStone && goods.GetNature() == 0, "nature", "such as NATURE_NATURAL")
	need(isStone && hasStage && goods.GetStage() == 0, "stage", "such as STAGE_POLISHED")
	need(goods.GetMass().GetMicrograms() == 0, "mass.micrograms", "200,000 to a carat")
	need(goods.GetMass().GetBasis() == 0, "mass.basis", "such as MASS_BASIS_WEIGHED")
	need(goods.GetAcquisition() == 0, "acquisition", "such as ACQUISITION_STOCK_BEFORE_JOINING")
	need(len(goods.GetOrigin()) == 0, "origin", "if unknown, one component of ORIGIN_KIND_UNKNOWN with the whole mass")
	if len(names) == 0 {
		return nil
	}
	return &Refused{
		Reason: ledger.MissingField, Field: "item_register." + names[0], Code: codes.InvalidArgument,
		Message: "the registration needs " + strings.Join(hints, ", "),
	}
}
