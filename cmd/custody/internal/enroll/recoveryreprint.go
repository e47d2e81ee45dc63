package enroll

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reprint returns the sheet with today's association and addresses. It changes no key. It needs a computer of the
// business, because only a login shows whether the sheet's key is still the recovery key.
func (r *RecoveryPlan) Reprint(ctx context.Context) (sheet RecoverySheet, err error) {
	if own, _ := r.account.OwnParty(); own != r.Party || r.NewLedger {
		return sheet, fault.New(fault.Invalid, "", "this sheet is not that of the business on this computer; print it on one of its own")
	}
	s, err := shop.Open(r.account)
	if err != nil {
		return sheet, err
	}
	defer s.Close()
	r.client = s.Client
	members, err := s.Client.AskMembers(ctx)
	if err != nil {
		return sheet, err
	}
	response, err := s.Client.GetParty(ctx, r.Party, client.Linearizable)
	if err != nil {
		return sheet, err
	}
	replacement, err := replacementSheet(r.account)
	if err != nil {
		return sheet, err
	}
	isSheets := func(k *custodyv1.KeyView) bool {
		return replacement.IsCurrent(k) && bytes.Equal(k.Key, r.key.Public().Bytes())
	}
	if !slices.ContainsFunc(response.Party.Keys, isSheets) {
		return sheet, fault.New(RecoveryRefused, "", "the key on this sheet is not the recovery key of your business")
	}
	own, err := s.Settings.Letterhead()
	sheet = RecoverySheet{
		Business: cmp.Or(r.Business, own.Name), Key: EncodePaperKey(r.key), Party: r.Party.String(),
		Ledger: s.Client.Genesis().Name, Fingerprint: s.Client.LedgerID().Fingerprint(),
		Association: r.sponsor(response.Party), Nodes: business.NodeAddresses(members),
	}
	if err != nil {
		return sheet, err
	}
	if replacement != nil {
		sheet.Made = replacement.Made
	}
	return sheet, s.Settings.NoteSheetPrinted(members)
}
