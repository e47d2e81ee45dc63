package cli

import (
	"context"
	"errors"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/client"
)

// otherNodesTimeout bounds the question whether the nodes that a failed call did not try are there.
const otherNodesTimeout = 2 * time.Second

// explainOutage blames the connection only if no node was reached.
func (a *App) explainOutage(f *errorReport, err error) {
	happened := ""
	switch unreachable, ok := errors.AsType[*client.Unreachable](err); {
	case !ok:
	case unreachable.Answered():
		happened = "Your connection works, but too few of the ledger's nodes are at work just now."
	case len(unreachable.Causes) == 1 && a.otherNodeAnswers():
		happened = "The node that this needs, at " + unreachable.Causes[0].Node + ", does not answer. Others do."
	}
	if happened != "" {
		f.Happened = happened
	}
	if happened != "" && fault.CodeOf(err) == "" {
		f.Hint = "Try again later."
		if a.writes {
			f.Hint = "Nothing was recorded. Try again later."
		}
	}
	if a.running != nil && a.running.Flags().Lookup("queue") != nil && !a.running.Flags().Changed("queue") {
		f.Hint += " With 'custody sell --queue', the sale of one item waits in your book."
	}
	f.Hint += " If it stays so, call " + a.ownAssociation() + "; 'custody status' has the details." +
		" If its addresses have changed, ask it for a file of today's members, and run 'custody gov import FILE'."
}

func (a *App) otherNodeAnswers() bool {
	if a.shop == nil || len(a.shop.Client.Members().InForce.Nodes) < 2 {
		return false
	}
	ctx, cancel := context.WithTimeout(a.Context(), otherNodesTimeout)
	defer cancel()
	_, err := a.shop.Client.Status(ctx)
	return err == nil
}
