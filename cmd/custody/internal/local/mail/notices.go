package mail

import (
	"context"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Notices says where the association's node sends e-mail when something waits for the business.
type Notices struct {
	Address string `json:"address"` // empty: nowhere
	Offered bool   `json:"offered"` // the node can send e-mail
}

// Notices asks the association's node.
func (b *Box) Notices(ctx context.Context) (Notices, error) {
	if b == nil {
		return Notices{}, errNoBox()
	}
	response, err := call(ctx, b, b.config.Party, nil, custodyv1.MailServiceClient.GetNoticeAddress, &custodyv1.GetNoticeAddressRequest{})
	return Notices{response.GetAddress(), response.GetOffered()}, err
}

// SetNoticeAddress has the node send a first message to an address, and notices from then on. "" ends them.
func (b *Box) SetNoticeAddress(ctx context.Context, address string) error {
	if b == nil {
		return errNoBox()
	}
	if err := b.CheckWrite(); err != nil {
		return err
	}
	_, err := call(ctx, b, b.config.Party, nil, custodyv1.MailServiceClient.SetNoticeAddress, &custodyv1.SetNoticeAddressRequest{Address: address})
	return err
}
