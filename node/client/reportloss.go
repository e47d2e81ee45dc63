package client

import (
	"context"
	"errors"
	"fmt"
	"sync"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ReportLoss hands every node a final checkpoint whose entries the ledger no longer has, and returns how many nodes
// have raised an alarm over it. note is a signed note, such as the one that ends a receipt. A report never stops a node.
//
// The error names the nodes that did not answer, so that the caller can report again later. It is returned beside the
// count of the others.
func (c *Client) ReportLoss(ctx context.Context, note []byte) (alarms int, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.attempt)
	defer cancel()
	places := c.places.all()
	raised, errs := make([]bool, len(places)), make([]error, len(places))
	var reporting sync.WaitGroup
	for i, p := range places {
		if !p.retired.Load() {
			reporting.Go(func() { raised[i], errs[i] = p.reportLoss(ctx, note) })
		}
	}
	reporting.Wait()
	for _, isRaised := range raised {
		if isRaised {
			alarms++
		}
	}
	return alarms, errors.Join(errs...)
}

func (p *place) reportLoss(ctx context.Context, note []byte) (alarmRaised bool, err error) {
	n, err := p.enter(nil)
	if err != nil {
		return false, err
	}
	defer p.leave(n)
	response, err := custodyv1.NewAuditServiceClient(n.conn).ReportLoss(ctx, &custodyv1.ReportLossRequest{Checkpoint: note})
	if err != nil {
		return false, fmt.Errorf("report a loss to %s: %w", n.address, err)
	}
	return response.GetAlarmRaised(), nil
}
