package rules

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// documentSubject returns the goods that a document is about: the item, a part set in it, or a bill
// line of either. A set part has no link to its piece's later entries, so documents about it
// are filed on the piece.
func (j *judge) documentSubject(item Item, body *custodyv1.Attest) (Matter, *ledger.Rejection) {
	id := item.ID
	if len(body.Part) > 0 {
		if id = ledger.ItemID(body.Part); !j.isWithin(id, item.ID) {
			return Matter{}, ledger.RejectField(ledger.NotPart, "attest.part", "item %s is not set in piece %s", id, item.ID)
		}
	}
	m := j.matter(id)
	switch {
	case body.BillLine == 0:
		return m, nil
	case int(body.BillLine) > len(m.Bill):
		return Matter{}, noSuchLine("attest.bill_line", body.BillLine, m)
	}
	return m.Bill[body.BillLine-1], nil
}

// isWithin reports whether an item is set in a piece, at most ledger.NestingMax deep.
func (j *judge) isWithin(id, piece ledger.ItemID) bool {
	for range ledger.NestingMax {
		item, ok := j.state.Item(id)
		if !ok || !item.Set() {
			return false
		}
		if id = item.Within; id == piece {
			return true
		}
	}
	return false
}

// mayDraw keeps strangers from using up a document's quantity, or fixing a false one, on
// the goods of others.
func (j *judge) mayDraw(item Item, body *custodyv1.Attest) *ledger.Rejection {
	switch {
	case j.version < ledger.RulesVersion3 || body.Quantity == nil:
		return nil
	case item.Set():
		return ledger.RejectField(ledger.SetInPiece, "attest.item", "item %s is set in a piece; file the document on the piece, and name the part", item.ID)
	case !item.Custody.Is(j.party.ID) && partOf(item.Title, j.party.ID) == 0:
		return ledger.RejectField(ledger.NotHolder, "attest.drawn", "only an owner or the holder of item %s draws on a document for it", item.ID)
	}
	return nil
}

// private reports whether the event commits to a field of a document in place of stating it.
func (j *judge) private(field custodyv1.PrivateField) bool {
	_, ok := j.event.Commitment(field)
	return ok
}

const (
	privateIssuer = custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER
	privateNumber = custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER
)

// checkPrivate checks a document whose issuer or number is a commitment. Nobody can tell whether it
// is genuine or used twice, so it has no quantity and only states.
func (j *judge) checkPrivate(body *custodyv1.Attest) *ledger.Rejection {
	issuer, number := j.private(privateIssuer), j.private(privateNumber)
	switch {
	case !issuer && !number:
	case issuer && (body.Own || body.Issuer != ""):
		return ledger.RejectField(ledger.PaperInvalid, "attest.issuer", "the issuer is private or public, not both")
	case number && body.Number != "":
		return ledger.RejectField(ledger.PaperInvalid, "attest.number", "the number is private or public, not both")
	case body.Quantity != nil:
		return ledger.RejectField(ledger.PaperInvalid, "attest.quantity", "a document with a quantity has a public issuer and number")
	case slices.ContainsFunc(body.Claims, func(c *custodyv1.ClaimMade) bool { return c.Level > custodyv1.Evidence_EVIDENCE_STATED }):
		return ledger.RejectField(ledger.ClaimTooStrong, "attest.claims", "a document with a private issuer or number gives at most the level stated")
	}
	return nil
}

// checkReported checks the kind of origin and the refiner that a document reports.
func checkReported(body *custodyv1.Attest, m Matter) *ledger.Rejection {
	const field = "attest.origin_kind"
	kind := body.OriginKind
	switch {
	case kind == 0 && body.Refiner == "" && body.RefinerId == "":
		return nil
	case !claims(body, claimOrigin):
		return ledger.RejectField(ledger.PaperInvalid, field, "a kind of origin and a refiner stand beside a claim of origin only")
	case mined(kind) && len(body.Countries) == 0:
		return ledger.RejectField(ledger.CountryInvalid, "attest.countries", "mined goods have countries; name them, or leave the kind out")
	case cultivated(kind) && len(body.Countries) == 0:
		return ledger.RejectField(ledger.CountryInvalid, "attest.countries", "name the countries that the goods were farmed or grown in")
	case kind == farmedIn && m.Material != pearl:
		return ledger.RejectField(ledger.PaperMismatch, field, "only pearls are farmed; in a piece, name the line or the part")
	case kind != 0 && !mined(kind) && !cultivated(kind) && kind != custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED && len(body.Countries) > 0:
		return ledger.RejectField(ledger.CountryInvalid, "attest.countries", "only mined and grandfathered goods have mining countries")
	case (kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN || kind == grownIn) && m.Material != diamond && m.Material != gem:
		return ledger.RejectField(ledger.PaperMismatch, field, "only stones are laboratory-grown; in a piece, name the line or the part")
	}
	return checkRefiner(body.Refiner, body.RefinerId, m.Material == metal, "attest.")
}
