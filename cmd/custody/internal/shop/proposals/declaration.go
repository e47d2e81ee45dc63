package proposals

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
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
	standing, err := s.core.Unrecorded.StandingFilings()
	if err != nil {
		return err
	}
	b.Action.IfRefused = "The ledger has refused the declaration, as when a later owner has changed the goods, so only the proposal goes out."
	var wanted [][]byte
	filledIn := 0
	for _, c := range drafts[0].after.Changes {
		body := c.Declaration(registered)
		if body == nil || x.splits.LotOf(cmp.Or(c.Item, drafts[0].after.Item)) != registered {
			continue
		}
		wanted = append(wanted, body.DocumentSha256)
		if c.FillsInSource() {
			filledIn++
		}
		if _, isFiled := standing[string(body.DocumentSha256)]; isFiled {
			continue
		}
		p, err := s.planDeclaration(registered, body, "its first recorder")
		if err != nil {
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
		d.isFiled = filledIn > 0 && filledIn == len(d.after.Changes)
	}
	return nil
}

func (s *Service) planDeclaration(item ledger.ItemID, body *custodyv1.Attest, supplier string) (*planning.Plan, error) {
	p := s.planAbout(item, body)
	p.Say("File the supplier declaration about", "Filed the supplier declaration about")
	return p, p.Hide(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, "supplier", supplier)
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
