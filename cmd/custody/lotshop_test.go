//go:build unix

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// This file has the business on which the tests of divided lots run. They use only commands, routes and forms.
// All their data is made up.

const (
	lotNumber   = "L"
	lotSupplier = "West"
	lotBuyer    = "Corner Shop"
)

// lotShop is a seller of chains under the stock number L, and a member that buys from it.
type lotShop struct {
	t             *testing.T
	net           *localnet.Net
	seller, buyer *pageDealer
}

func newLotShop(t *testing.T) *lotShop {
	net := pageLedger(t, 1)
	s := &lotShop{t: t, net: net}
	s.seller = newPageDealer(t, net, 0, "North Gems")
	s.buyer = newPageDealer(t, net, 0, lotBuyer)
	s.seller.types("contact", "add", lotBuyer, s.buyer.author.Party().String())
	s.buyer.types("inbox") // it opens the mailbox
	return s
}

// lotOutput is what a command printed.
type lotOutput struct {
	stdout, stderr string
	failed         bool
}

// invocation returns a command that can unlock the dealer's key.
func (s *lotShop) invocation(d *pageDealer, args ...string) invocation {
	return d.command(append(args, "--passphrase-file=passphrase")...)
}

// run runs a command line of the seller, or of the buyer if the line begins with "buyer: ".
func (s *lotShop) run(line string) lotOutput {
	d := s.seller
	if rest, isBuyers := strings.CutPrefix(line, "buyer: "); isBuyers {
		d, line = s.buyer, rest
	}
	args := argument.FindAllString(line, -1)
	for i := range args {
		args[i] = strings.Trim(args[i], `"`)
	}
	var stdout, stderr bytes.Buffer
	cmd := s.invocation(d, args...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	return lotOutput{stdout.String(), stderr.String(), err != nil}
}

// must runs a command line that has to succeed, and returns its output.
func (s *lotShop) must(line string) string {
	s.t.Helper()
	out := s.run(line)
	if out.failed {
		s.t.Fatalf("custody %s:\n%s%s", line, out.stdout, out.stderr)
	}
	return out.stdout
}

// jsonDocuments decodes output that has one document for each event.
func jsonDocuments[T any](output string) (all []T) {
	for decoder := json.NewDecoder(strings.NewReader(output)); ; {
		var document T
		err := decoder.Decode(&document)
		if err == io.EOF {
			return all
		}
		all = append(all, sure(document, err))
	}
}

// listedLot is a row of 'custody list'.
type listedLot struct {
	Item, Stock string
	State       stock.State
	Pieces      int
}

// listed returns the seller's items, including those that are on offer.
func (s *lotShop) listed() []listedLot {
	return jsonDocuments[struct{ Items []listedLot }](s.must("list -o json"))[0].Items
}

// inStock returns the seller's items that are in stock.
func (s *lotShop) inStock() (items []listedLot) {
	for _, item := range s.listed() {
		if item.State == stock.InStock {
			item.Pieces = max(item.Pieces, 1)
			items = append(items, item)
		}
	}
	return items
}

// salesByCustomer returns the seller's sales.
func (s *lotShop) salesByCustomer() map[string]*retail.CustomerRecord {
	all := map[string]*retail.CustomerRecord{}
	for _, customer := range jsonDocuments[retail.SalesRecords](s.must("sales -o json"))[0].Customers {
		all[customer.Name] = customer
	}
	return all
}

// deliveryOf returns the command that registers chains of 3 g each as L.
func deliveryOf(count, invoice int) string {
	return fmt.Sprintf(`register --stock L --name chain --is "form=piece count=%d mass=%dg" --bill "silver 925 form=part count=%[1]d mass=%[2]dg" `+
		"--acquired bought-from-non-member --supplier %s --invoice %d --yes", count, 3*count, lotSupplier, invoice)
}
