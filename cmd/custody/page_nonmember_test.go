//go:build unix

package main

import (
	"strings"
	"syscall"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
)

func TestNonMembersAndOutage(t *testing.T) {
	t.Parallel()
	d := &shopDay{Browser: browsertest.New(t), t: t, net: pageLedger(t, 1)}
	shop := newPageDealer(t, d.net, 0, "North Gems")
	first, second := shop.stone("A"), shop.stone("B")
	refused, _ := shop.command("send", "A", "--to=Harbor", "--mode=sale").CombinedOutput()
	wantText(t, string(refused), "--non-member")
	shop.types("shipment", "send", "A=5USD", "B=6USD", "--to=Harbor", "--non-member", "--kind=memo", "--until=5d")
	wantText(t, shop.types("inbox"), "Harbor")
	shop.types("shipment", "settle", "MEMO-0001", "--return=A")

	shop.open("--passphrase-file=passphrase")
	d.Open(shop.Address)
	d.Click("Memo MEMO-0001")
	d.Inspect("outside-memo")
	d.Click("Invoice any selected", "Yes")
	d.Open(shop.Address + "do/send?item=" + first)
	d.fill("Dealer", "Harbor", "Price", "900 USD")
	d.Click("Sign and send", "Not a member", "Yes", "Declare origin")
	d.Shows("1 item", "For a customer")
	d.Click("Shipments", "Sale to Harbor", "Undo sending")
	d.Shows("Void the sale")
	shop.types("take-in", "A")
	d.Open(shop.Address + "item/" + second)
	d.Click("Return or scrap")
	d.fill("Vendor", "Lakeside", "Credit", "300 USD")
	d.Click("Continue", "Yes")
	d.Shows("eturned to Lakeside")
	d.Click("It is back", "Sign")
	d.Shows("Took B")

	node := d.net.Nodes()[0]
	sure(0, node.Signal(syscall.SIGSTOP))
	defer node.Signal(syscall.SIGCONT)
	d.Open(shop.Address + "do/sell?item=" + first)
	d.fill("Customer", "Customer A", "Price", "950 USD")
	d.Click("Continue", "Yes")
	d.Shows("waits in your book")
	_, paid := shop.post("do/pay", "means=card&item="+first)
	wantText(t, paid, "Noted 950 USD")
	wantText(t, shop.types("sell", "B", "--to=Customer B", "--queue", "--timeout=300ms", "-o", "json"), "sale-waits")
	d.Click("Sales")
	d.Shows("Record the sale", "Customer B")
	d.Inspect("outside-queued")
	sure(0, node.Signal(syscall.SIGCONT))
	shop.types("inbox")
	if sales := shop.types("sales", "-o", "json"); strings.Contains(sales, `"queued"`) {
		t.Errorf("sales still wait: %s", sales)
	}
}
