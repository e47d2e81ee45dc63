package api

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	activityPageSize   = 500
	memberNameBytesMax = 256
	// backupsTimeout bounds the wait for the mailbox, which reads its folder after a restart. Later backups are unknown.
	backupsTimeout = 2 * time.Second
)

var errNoRecord = &fault{
	code: codes.FailedPrecondition, reason: contract.ReasonMethodClosed,
	message: "this node keeps no such record, or cannot use its file; ask its operator to look at the node's log",
}

// requireAssociation refuses a clerk who is only on the node's list of readers. An outsider may be listed there without a role.
func requireAssociation(ctx context.Context) error {
	if callerOf(ctx).association || overSocket(ctx) {
		return nil
	}
	return &fault{
		code: codes.PermissionDenied, reason: contract.ReasonNotPermitted,
		message: "this needs a governance key of the association that runs the node; a reader's key is not enough",
	}
}

// ListReads returns one day of the record of reads.
func (s operationsService) ListReads(ctx context.Context, r *custodyv1.ListReadsRequest) (*custodyv1.ListReadsResponse, error) {
	if err := requireAssociation(ctx); err != nil {
		return nil, err
	}
	if _, err := time.Parse(time.DateOnly, r.Day); r.Day != "" && err != nil {
		return nil, invalid(contract.ReasonInvalidArgument, "day", "expected a day such as 2027-01-31")
	}
	if s.node.config.Reads == nil {
		return nil, errNoRecord
	}
	day, err := s.node.config.Reads.Day(r.Day)
	if err != nil {
		s.node.config.Logger.Error("failed to read the record of reads", "error", err)
		return nil, errNoRecord
	}
	return day, nil
}

// ListMemberActivity lists the association's own members. A page token holds the next id.
func (s operationsService) ListMemberActivity(
	ctx context.Context, r *custodyv1.ListMemberActivityRequest,
) (*custodyv1.ListMemberActivityResponse, error) {
	config := &s.node.config
	if config.Members == nil {
		return nil, errNoRecord
	}
	var from ledger.PartyID
	q := newQuery(config.Ledger, []byte("activity"))
	position, f := q.position(r.PageToken, len(from))
	if f != nil {
		return nil, f
	}
	copy(from[:], position)
	response := &custodyv1.ListMemberActivityResponse{}
	association := config.Association()
	err := s.node.with(ctx, nil, func(snapshot *store.Snapshot) error {
		read := 0
		return snapshot.Parties(from, func(party rules.Party) bool {
			if read++; len(response.Members) == activityPageSize || read > partiesReadMax {
				response.NextPageToken = q.token(party.ID[:])
				return false
			}
			member := config.Members.Member(party.ID)
			switch {
			case sponsors(association, party):
				member.Sponsored = true
				member.Programs = withLiveKeys(snapshot, member.Programs)
				response.Members = append(response.Members, member)
			case member.Name != "": // the association has suspended it, and needs the name to lift that
				response.Members = append(response.Members, &custodyv1.MemberActivity{Party: member.Party, Name: member.Name})
			}
			return true
		})
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, backupsTimeout)
	defer cancel()
	for _, member := range response.Members {
		if member.Sponsored {
			s.addBackup(ctx, member)
		}
	}
	return response, nil
}

func withLiveKeys(snapshot *store.Snapshot, programs []*custodyv1.MemberProgram) []*custodyv1.MemberProgram {
	return slices.DeleteFunc(programs, func(program *custodyv1.MemberProgram) bool {
		var id sign.KeyID
		copy(id[:], program.KeyId)
		key, ok := snapshot.Key(id)
		return !ok || !key.Live()
	})
}

func (s operationsService) addBackup(ctx context.Context, member *custodyv1.MemberActivity) {
	mail := s.node.config.Mail
	if mail == nil || ctx.Err() != nil {
		member.BackupUnknown = true
		return
	}
	storedMs, err := mail.Store.LastBackup(ctx, ledger.PartyID(member.Party))
	member.BackupMs = uint64(storedMs)
	member.BackupUnknown = err != nil // the mailbox has logged the error
}

// NameMember keeps the name of an own member for all of the association's computers.
func (s operationsService) NameMember(ctx context.Context, r *custodyv1.NameMemberRequest) (*custodyv1.NameMemberResponse, error) {
	if err := requireAssociation(ctx); err != nil {
		return nil, err
	}
	if err := firstFault(partyField(r.Party, "party"), lengthBetween(len(r.Name), 1, memberNameBytesMax, "name")); err != nil {
		return nil, err
	}
	config := &s.node.config
	if config.Members == nil {
		return nil, errNoRecord
	}
	err := s.node.with(ctx, nil, func(snapshot *store.Snapshot) error {
		if party, _ := snapshot.Party(ledger.PartyID(r.Party)); !sponsors(config.Association(), party) {
			return notFound("party", "member of your association", snapshot)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if err := config.Members.SetName(ledger.PartyID(r.Party), r.Name); err != nil {
		config.Logger.Error("failed to save a member's name", "error", err)
		return nil, errNoRecord
	}
	return &custodyv1.NameMemberResponse{}, nil
}
