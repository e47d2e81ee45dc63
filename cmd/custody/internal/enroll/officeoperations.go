package enroll

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Operations returns the state of the node's backups, public site and e-mail, or nil if the node is too old to say.
func (o *Office) Operations(ctx context.Context) (*custodyv1.GetOperationsResponse, error) {
	state, err := o.joinNode.Operations(ctx)
	if errors.Is(err, &client.Refused{Reason: contract.ReasonMethodClosed}) {
		return nil, nil
	}
	return state, err
}

// checkCanMail keeps an invitation from being made for a letter that the node cannot send.
func (o *Office) checkCanMail(ctx context.Context, address string) error {
	if address == "" {
		return nil
	}
	state, err := o.Operations(ctx)
	if err == nil && state.GetEmail() == nil {
		return fault.New(fault.Invalid, "email", "your node has no mail server; leave the address out and send the invitation yourself")
	}
	return err
}

func (o *Office) mailLetter(ctx context.Context, i *Invited, address string) {
	err := o.joinNode.SendInvitation(ctx, address, i.Letter())
	if refusal, ok := errors.AsType[*client.Refused](err); ok {
		i.NotMailed = refusal.Message
	} else if err != nil {
		i.NotMailed = err.Error()
	} else {
		i.MailedTo = address
	}
}
