package proposal

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Declaration returns the supplier's declaration that gives an item the source of the change, or nil if none can.
// Its document is that statement, so the same statement always has the same hash.
func (c Change) Declaration(item ledger.ItemID) *custodyv1.Attest {
	_, source, err := c.Stated()
	if err != nil || source.Kind == 0 || c.Adds() || c.ForPart().Mixed {
		return nil
	}
	statement := fmt.Appendln([]byte(LetterFormat), item, c.Line, source.Kind, source.Countries)
	if source.Producer+source.Refiner != "" {
		statement = fmt.Appendf(statement, "%q %q %q\n", source.Producer, source.Refiner, source.RefinerID)
	}
	sum := sha256.Sum256(statement)
	const stated = custodyv1.Evidence_EVIDENCE_STATED
	body := &custodyv1.Attest{
		Item: item[:], BillLine: uint32(c.Line), Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION,
		DocumentSha256: sum[:], OriginKind: source.Kind, Countries: strings.Fields(source.Countries),
		Producer: source.Producer, Refiner: source.Refiner,
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: stated}},
	}
	if source.Refiner != "" {
		body.RefinerId = source.RefinerID
	}
	if source.Producer != "" {
		body.Claims = append(body.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: stated})
	}
	return body
}

// IsDeclarable reports whether a Declaration can have a value of a change.
func IsDeclarable(name string) bool {
	return name == "origin" || name == "producer" || name == "refiner" || name == "refiner-id"
}

// FillsInSource reports whether the change only gives a source where its author's record had none.
func (c Change) FillsInSource() bool {
	for name, value := range c.Now {
		wasUnknown := c.Was[name] == "" || name == "origin" && c.Was[name] == "unknown"
		if !IsDeclarable(name) || !wasUnknown || value == "" {
			return false
		}
	}
	return len(c.Now) > 0 && c.edits() && !c.Reverts
}
