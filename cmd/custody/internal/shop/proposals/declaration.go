package proposals

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/proposal"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// declareLate adds a supplier's declaration for each proposed origin, and for "laboratory-grown", if the business first
// recorded the goods. The ledger then carries that news to every later owner, even past a buyer that never syncs.
// A declaration counts for the whole registered lot, so none is filed for a fix of one of its parts.
func (s *Service) declareLate(ctx context.Context, b *planning.Batch, x *subject, isOfLot bool, drafts []*draft) error {
	registered := x.splits.LotOf(x.item)
	rows, err := s.book.Rows(book.WithID(registered))
	if err != nil {
		return err
	}
	isRecorder := len(rows) > 0 && rows[0].View.GetRegistration() != nil && s.core.IsMe(rows[0].View.RegisteredBy)
	if !isRecorder || registered != x.item && !isOfLot {
		return nil
	}
	standing, err := s.standingFilings()
	if err != nil {
		return err
	}
	b.Action.IfRefused = "The ledger has refused the declaration, as when a later owner has changed the goods, so only the proposal goes out."
	var wanted [][]byte
	for _, c := range drafts[0].after.Changes {
		body := declarationOf(c, registered)
		if body == nil || x.splits.LotOf(cmp.Or(c.Item, drafts[0].after.Item)) != registered {
			continue
		}
		wanted = append(wanted, body.DocumentSha256)
		if _, isFiled := standing[string(body.DocumentSha256)]; isFiled {
			continue
		}
		p := s.planAbout(registered, body)
		p.Say("File the supplier declaration about", "Filed the supplier declaration about")
		if err := p.Hide(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, "supplier", "its first recorder"); err != nil {
			return err
		}
		b.Plans = append(b.Plans, p)
	}
	if len(b.Plans) > 0 {
		warn(b, registry.OwnersTold, "You first recorded these goods, so this is also filed as a supplier's declaration, which "+
			"every later owner sees. Where it contradicts the record, it leaves a lasting warning, even if you withdraw it.")
		b.Warnings = append(b.Warnings, planning.ForGood)
	}

	// Withdraw the declarations on this lot that the proposal no longer makes.
	for _, hash := range drafts[0].before.Declarations {
		filing, stands := standing[string(hash)]
		isWanted := slices.ContainsFunc(wanted, func(other []byte) bool { return bytes.Equal(other, hash) })
		if stands && !isWanted && wire.ItemID(filing.Attest.Item) == registered {
			b.Plans = append(b.Plans, s.planWithdrawal(filing))
		}
	}
	for _, d := range drafts {
		d.after.Declarations = slices.Concat(d.after.Declarations, wanted)
	}
	return nil
}

// declarationOf returns nil unless a supplier's declaration can say some of a change. Its document is that statement.
func declarationOf(c proposal.Change, item ledger.ItemID) *custodyv1.Attest {
	_, source, err := c.Stated()
	if err != nil || source.Kind == 0 || c.Adds() || c.ForPart().Mixed {
		return nil
	}
	sum := sha256.Sum256(fmt.Appendln([]byte(proposal.LetterFormat), item, c.Line, source.Kind, source.Countries))
	return &custodyv1.Attest{
		Item: item[:], BillLine: uint32(c.Line), Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION,
		DocumentSha256: sum[:], OriginKind: source.Kind, Countries: strings.Fields(source.Countries),
		Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}
}

// standingFilings returns the business's declarations that are not withdrawn, by the hash of their document.
func (s *Service) standingFilings() (map[string]book.FiledAnswer, error) {
	filings, err := s.book.FiledAnswers()
	standing := map[string]book.FiledAnswer{}
	for _, f := range filings {
		if !f.Withdrawn {
			standing[string(f.Attest.DocumentSha256)] = f
		}
	}
	return standing, err
}

func (s *Service) planWithdrawal(f book.FiledAnswer) *planning.Plan {
	p := s.planAbout(wire.ItemID(f.Attest.Item), &custodyv1.AttestWithdraw{
		Item: f.Attest.Item, Attestation: f.Event[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE,
	})
	p.Say("Withdraw the supplier declaration about", "Withdrew the supplier declaration about")
	return p
}

// planAbout starts a plan on goods that a node may no longer show to the business.
func (s *Service) planAbout(item ledger.ItemID, body proto.Message) *planning.Plan {
	p := planning.NewPlan(body)
	p.Item = item
	p.Goods = stock.Sketch(s.core.ItemName(item), &book.Row{Copy: book.Copy{ID: item, Stone: "sold"}})
	return p
}
