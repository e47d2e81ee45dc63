package mail

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A new sponsor can move a party's mailbox to another node. The address for notices stays behind, because only the
// party decides which association gets that address.

// NoticesLeftBehind is the code of the warning that the mailbox has moved away from the node that sends notices.
const NoticesLeftBehind fault.Code = "notices-left-behind"

// Notices says where nodes send e-mail when something waits for the business.
type Notices struct {
	Association string `json:"association"` // whose node keeps the mailbox
	Address     string `json:"address"`     // at that node; empty for none
	Offered     bool   `json:"offered"`     // that node can send e-mail

	Elsewhere []Subscription `json:"elsewhere,omitempty"`
	Unchecked []string       `json:"unchecked,omitempty"` // associations whose nodes may have an address, and gave no answer
}

// Subscription is an address at a node that no longer keeps the mailbox.
type Subscription struct {
	Association string `json:"association"`
	Address     string `json:"address"`
}

// Remarks describes the addresses that other nodes have or may have.
func (n Notices) Remarks() (remarks []string) {
	for _, s := range n.Elsewhere {
		remarks = append(remarks, fmt.Sprintf("Your mailbox has moved to %s. %s still has the address %s, "+
			"but cannot tell you of customers' requests or other messages.", n.Association, s.Association, s.Address))
	}
	switch {
	case n.Elsewhere == nil:
	case n.Offered:
		remarks = append(remarks, "Ask for e-mail notices again to move them, or turn them off.")
	default:
		remarks = append(remarks, "Ask "+n.Association+" to set up e-mail, or turn e-mail notices off.")
	}
	for _, association := range n.Unchecked {
		remarks = append(remarks, "The node of "+association+" did not answer, and may still have an address of yours.")
	}
	return remarks
}

// noticePlaces returns the node that keeps the mailbox, and the ledger's other nodes that may have kept it.
func (b *Box) noticePlaces(ctx context.Context) (home Place, others []Place, _ error) {
	places, err := b.Places(ctx)
	if err != nil {
		return Place{}, nil, err
	}
	others = slices.Concat(places.Keepers[1:], places.Earlier)
	return places.Keepers[0], slices.DeleteFunc(others, func(p Place) bool { return p.Left }), nil
}

// Notices asks every node that may have an address.
func (b *Box) Notices(ctx context.Context) (Notices, error) {
	home, others, err := b.noticePlaces(ctx)
	if err != nil {
		return Notices{}, err
	}
	response, err := b.noticeAddressAt(ctx, home)
	if err != nil {
		return Notices{}, err
	}
	n := Notices{Association: home.Association, Address: response.Address, Offered: response.Offered}
	for _, place := range others {
		switch response, err := b.noticeAddressAt(ctx, place); {
		case fault.CodeOf(err) == NoMailbox: // such a node sends no notices
		case err != nil:
			n.Unchecked = append(n.Unchecked, place.Association)
		case response.Address != "":
			n.Elsewhere = append(n.Elsewhere, Subscription{Association: place.Association, Address: response.Address})
		}
	}
	return n, nil
}

// SetNoticeAddress has the mailbox's node send a first message to an address, and notices from then on. Other nodes
// forget their address. An empty address ends the notices, and fails unless every node has confirmed that.
func (b *Box) SetNoticeAddress(ctx context.Context, address string) error {
	if b == nil {
		return errNoBox()
	}
	if err := b.CheckWrite(); err != nil {
		return err
	}
	home, others, err := b.noticePlaces(ctx)
	if err != nil {
		return err
	}
	if address == "" {
		return b.endNotices(ctx, append([]Place{home}, others...))
	}
	if err := b.setNoticeAddressAt(ctx, home, address); err != nil {
		return err
	}
	_ = b.endNotices(ctx, others) // the new address works, and Notices reports an address that remains
	return nil
}

func (b *Box) endNotices(ctx context.Context, places []Place) error {
	var failures []error
	for _, place := range places {
		if err := b.setNoticeAddressAt(ctx, place, ""); err != nil && fault.CodeOf(err) != NoMailbox {
			failures = append(failures, fmt.Errorf("%s may still send you notices, so try again later: %w", place.Association, err))
		}
	}
	return errors.Join(failures...)
}

func (b *Box) noticeAddressAt(ctx context.Context, at Place) (*custodyv1.GetNoticeAddressResponse, error) {
	return callAt(ctx, b, at, custodyv1.MailServiceClient.GetNoticeAddress, &custodyv1.GetNoticeAddressRequest{})
}

func (b *Box) setNoticeAddressAt(ctx context.Context, at Place, address string) error {
	_, err := callAt(ctx, b, at, custodyv1.MailServiceClient.SetNoticeAddress, &custodyv1.SetNoticeAddressRequest{Address: address})
	return err
}
