package enroll

import (
	"context"
	"errors"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Operations returns the state of the node's backups, public site and e-mail.
func (o *Office) Operations(ctx context.Context) (*custodyv1.GetOperationsResponse, error) {
	return o.joinNode.Operations(ctx)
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

// Reads returns the latest day of the node's record of reads up to a day, or the latest of all for "".
func (o *Office) Reads(ctx context.Context, day string) (*custodyv1.ListReadsResponse, error) {
	response, err := o.joinNode.Reads(ctx, day)
	return response, orNoRecord(err)
}

// MemberActivity returns what the node has seen of the association's members.
func (o *Office) MemberActivity(ctx context.Context) ([]*custodyv1.MemberActivity, error) {
	members, err := o.joinNode.MemberActivity(ctx)
	return members, orNoRecord(err)
}

// NameMember has the node keep the name of a member that the association sponsors.
func (o *Office) NameMember(ctx context.Context, party ledger.PartyID, name string) error {
	return orNoRecord(o.joinNode.NameMember(ctx, party, name))
}

func orNoRecord(err error) error {
	if errors.Is(err, &client.Refused{Reason: contract.ReasonMethodClosed}) {
		return errors.New("your association's node cannot use its file of this record; ask its operator")
	}
	return err
}
