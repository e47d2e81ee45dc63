//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// atOnce starts a process for each of count command lines, all at the same moment, and returns the outputs of those
// that failed.
func (d *pageDealer) atOnce(count int, line func(i int) string) (failures []string) {
	var running sync.WaitGroup
	var mu sync.Mutex
	for i := range count {
		args := argument.FindAllString(line(i), -1)
		for at := range args {
			args[at] = strings.Trim(args[at], `"`)
		}
		process := d.command(append(args, "--passphrase-file=passphrase")...).Cmd
		running.Go(func() {
			if output, err := process.CombinedOutput(); err != nil {
				mu.Lock()
				defer mu.Unlock()
				failures = append(failures, string(output))
			}
		})
	}
	running.Wait()
	return failures
}

// stockNumbers returns the sorted numbers of the goods in a dealer's list.
func (d *pageDealer) stockNumbers() (numbers []string) {
	var list struct{ Items []struct{ Stock string } }
	sure(0, json.Unmarshal([]byte(d.types("list", "-o", "json")), &list))
	for _, item := range list.Items {
		numbers = append(numbers, item.Stock)
	}
	slices.Sort(numbers)
	return numbers
}

func TestCommandsAtTheSameMomentGetDifferentNumbers(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	const count = 5
	n := pageLedger(t, 1)
	seller := newPageDealer(t, n, 0, "North Gems")
	buyer := newPageDealer(t, n, 0, "Example Jewels")
	card := filepath.Join(t.TempDir(), "buyer.card")
	buyer.types("card", card)
	for i := range 3 * count {
		seller.stone(fmt.Sprint("E-", i))
	}
	wantSuccesses := func(what string, want int, failures []string) {
		t.Helper()
		if got := count - len(failures); got != want {
			t.Fatalf("%s: %d commands succeeded, want %d\n%s", what, got, want, strings.Join(failures, ""))
		}
	}

	// Invoices to members and to other businesses are one series, which has neither repeats nor gaps.
	wantSuccesses("invoices to a member", count, seller.atOnce(count, func(i int) string {
		return fmt.Sprintf("shipment send E-%d=10USD --to %s --yes", i, card)
	}))
	wantSuccesses("invoices to others", count, seller.atOnce(count, func(i int) string {
		return fmt.Sprintf("shipment send E-%d=10USD --to Buyer%d --country US --non-member --yes", count+i, i)
	}))
	shipments := seller.types("shipment", "list")
	for i := range 2 * count {
		if number := fmt.Sprintf("INV-%04d", i+1); strings.Count(shipments, number) != 1 {
			t.Fatalf("want one invoice %s:\n%s", number, shipments)
		}
	}

	// A typed number goes to one shipment, and is never replaced by another number.
	wantSuccesses("a typed invoice number", 1, seller.atOnce(count, func(i int) string {
		return fmt.Sprintf("shipment send E-%d=10USD --to Buyer%d --country US --non-member --number X-1 --yes", 2*count+i, i)
	}))

	buyer.types("inbox")
	wantSuccesses("acceptances", count, buyer.atOnce(count, func(i int) string {
		return fmt.Sprintf("shipment accept INV-%04d --yes", i+1)
	}))
	if got, want := buyer.stockNumbers(), []string{"S-0001", "S-0002", "S-0003", "S-0004", "S-0005"}; !slices.Equal(got, want) {
		t.Fatalf("the stock numbers are %q, want %q", got, want)
	}

	// A typed stock number goes to one item, whichever commands compete for it.
	wantSuccesses("a typed stock number", 1, buyer.atOnce(count, func(i int) string {
		switch i % 3 {
		case 0:
			return fmt.Sprintf("label S-%04d --stock T-1", i+1)
		case 1:
			return fmt.Sprintf(`transform assemble S-%04d --add "gold 18k 4g" --stock T-1 --yes`, i+1)
		}
		return "register --carat=1 --nature=natural --acquired=produced --stock T-1"
	}))
	if numbers := buyer.stockNumbers(); len(numbers)-slices.Index(numbers, "T-1") != 1 {
		t.Errorf("want T-1 once, as the last of %q", numbers)
	}
}
