package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

const retryPause = time.Second

// retry repeats a call until the ledger gives a definite answer. Within one call, the client tries every node.
func retry(ctx context.Context, call func() error) error {
	for ctx.Err() == nil {
		switch err := call(); {
		case errors.Is(err, client.ErrTampered):
			return fmt.Errorf("wrong proof: %w; tell your association", err)
		case errors.Is(err, client.ErrOutcomeUnknown), errors.Is(err, client.ErrNotFinal):
			log.Printf("outcome unknown, trying again: %v", err)
		case errors.Is(err, client.ErrUnreachable):
			log.Printf("not reachable, trying again: %v", err)
		default:
			return err // The call succeeded, or it was refused.
		}
		time.Sleep(retryPause)
	}
	return ctx.Err()
}

// outbox repeats each step until it is final or refused, and counts the refusals.
type outbox struct {
	steps    *client.Outbox
	refusals int
}

// openOutbox also finishes the steps that an earlier run has begun.
func openOutbox(ctx context.Context, folder string, dealer *client.Dealer) (*outbox, error) {
	box := &outbox{}
	options := client.OutboxOptions{
		OnFinal: func(name string, events []client.Recorded) {
			fmt.Printf("%s: entry %d is final\n", name, events[0].Index)
		},
		OnRefused: func(name string, err error) { box.report(fmt.Errorf("%s: %w", name, err)) },
	}
	return box, retry(ctx, func() (err error) {
		box.steps, err = dealer.OpenOutbox(ctx, folder, options)
		return err
	})
}

func (o *outbox) record(ctx context.Context, name string, sign func(*client.Author) (ledger.SignedEvent, error)) (step client.Recorded, err error) {
	err = retry(ctx, func() (err error) {
		step, err = o.steps.Record(ctx, name, sign)
		return err
	})
	return step, err
}

// skipRefusal reports a refusal, so that one stone does not hold up the others. It returns any other error.
func (o *outbox) skipRefusal(err error) error {
	if !errors.Is(err, client.ErrRefused) {
		return err
	}
	o.report(err)
	return nil
}

func (o *outbox) report(refusal error) {
	log.Print(refusal)
	o.refusals++
}
