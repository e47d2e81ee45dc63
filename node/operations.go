package node

import (
	"context"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// operations implements api.Operations.
type operations struct {
	node  *Node
	clock func() time.Time
}

func (o operations) State() *custodyv1.GetOperationsResponse {
	n, state := o.node, &custodyv1.GetOperationsResponse{NowMs: unixMs(o.clock())}
	if n.schedule != nil {
		s := n.schedule.State()
		state.Backups = &custodyv1.BackupState{EveryMs: uint64(n.schedule.Every.Milliseconds()), GoodMs: unixMs(s.Good), GoodSize: s.Size, Overdue: s.Overdue}
		state.Backups.Problem = backupProblem(s, len(n.roster.State().Nodes()))
	}
	if n.site != nil {
		state.Site = n.site.state.Load()
	}
	if n.email != nil {
		state.Email = &custodyv1.EmailState{Problem: n.email.Problem()}
	}
	return state
}

func (o operations) SendInvitation(ctx context.Context, to, letter string) error {
	return o.node.email.Send(ctx, to, "Your invitation to the custody ledger", letter)
}
