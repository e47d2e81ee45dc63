package origin

import (
	"context"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NeedsPublicIssuer is the code of a claim that a private document cannot support.
const NeedsPublicIssuer fault.Code = "needs-public-issuer"

// hideSupplier replaces the issuer and number of a commercial document with commitments, where the rules
// permit it. Such a document supports its claims only as stated.
func (s *Documents) hideSupplier(ctx context.Context, p *planning.Plan, d Document, body *custodyv1.Attest) error {
	if d.Publish || !vocabulary.IsCommercial(d.Kind) || d.Quantity != nil || d.Issuer+d.Number == "" {
		return nil
	}
	if possible, err := s.core.OnVersion3(ctx); !possible {
		return err
	}
	for _, text := range d.Claims {
		_, levelText, _ := strings.Cut(text, ":")
		if level, _ := words.Parse[custodyv1.Evidence](levelText); level > custodyv1.Evidence_EVIDENCE_STATED {
			return fault.New(NeedsPublicIssuer, "claims", "%s: a document whose issuer and number stay private counts only as stated; choose that level, or publish the issuer and number", text)
		}
	}
	for _, claim := range body.Claims {
		claim.Level = custodyv1.Evidence_EVIDENCE_STATED
	}
	body.Issuer, body.Number = "", ""
	if err := p.Hide(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, "issuer", d.Issuer); err != nil {
		return err
	}
	return p.Hide(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_NUMBER, "number", d.Number)
}
