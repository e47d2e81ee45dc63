package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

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
