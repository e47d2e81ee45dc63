package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// loadPause is the least time between two writes.
const loadPause = 50 * time.Millisecond

// loadReport is what one step meant for a dealer.
type loadReport struct {
	Writes       int
	LongestPause time.Duration
}

// load is a dealer's program that is never restarted. It writes between two lines of standard
// input, then reports. It fails if a write does, or if an acknowledged one is not final.
func load(ctx context.Context) error {
	dealer, err := client.Open("genesis.json", "dealer.key")
	if err != nil {
		return err
	}
	defer dealer.Close()
	var all []ledger.Receipt
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		step, end := context.WithCancel(ctx)
		go func() { lines.Scan(); end() }()
		receipts, pause, err := write(ctx, step, dealer)
		if err != nil {
			return err
		}
		all = append(all, receipts...)
		if err := errors.Join(checkReceipts(ctx, dealer, receipts), json.NewEncoder(os.Stdout).Encode(loadReport{len(receipts), pause})); err != nil {
			return err
		}
	}
	return checkReceipts(ctx, dealer, all)
}

// write registers stones until step ends, and then one more, which must become final.
func write(ctx, step context.Context, dealer *client.Dealer) (receipts []ledger.Receipt, longest time.Duration, _ error) {
	pace := time.Tick(loadPause)
	for last := time.Now(); ; <-pace {
		over := step.Err() != nil
		goods, err := dealer.NaturalDiamond(rand.Text(), "1.01")
		if err != nil {
			return nil, 0, err
		}
		goods.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
		event, err := dealer.Register(goods)
		if err != nil {
			return nil, 0, err
		}
		receipt, err := dealer.Append(ctx, event)
		if err != nil {
			return nil, 0, err
		}
		receipts, longest, last = append(receipts, receipt), max(longest, time.Since(last)), time.Now()
		if over {
			_, err := dealer.Record(ctx, event)
			return receipts, longest, err
		}
	}
}

func checkReceipts(ctx context.Context, dealer *client.Dealer, receipts []ledger.Receipt) error {
	for _, given := range receipts {
		found, _, err := dealer.Receipt(ctx, given.Event, client.Linearizable)
		if err != nil {
			return err
		}
		if found == nil || found.Index != given.Index || found.Leaf != given.Leaf {
			return fmt.Errorf("entry %d was acknowledged, and is lost", given.Index)
		}
	}
	return nil
}
