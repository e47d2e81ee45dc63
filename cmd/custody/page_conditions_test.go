//go:build unix

package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// arrivals returns what an open page has announced since it was opened.
func (d *pageDealer) arrivals() string {
	_, page := pageGet(d.Address + "news?seen=0")
	_, page, _ = strings.Cut(page, `id="arrivals"`)
	return page
}

func TestMemberAndClerksFollowARecallAndASuspension(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 2)
	north, first, second := newPageDealer(t, n, 0, "North Gems"), newClerk(t, n, 0), newClerk(t, n, 1)
	party, a, b := north.author.Party().String(), n.Nodes()[0].Association, n.Nodes()[1].Association
	north.registers("D-2", "--carat 1.05 --nature natural")
	stone := north.id("D-2")
	for _, d := range []*pageDealer{north, first, second} {
		d.open("--passphrase-file=passphrase")
	}
	north.arrivals()

	first.confirms("recall", "ground=treatment&goods="+stone+"&association="+b)
	second.countersigns()
	north.awaits("", "recalled the goods")
	north.arrivals()
	first.confirms("lift", "case="+idIn(first.awaits("recalls", "do/lift"), "case")+"&association="+b)
	second.countersigns()
	const lifted = "The recall of D-2 (treatment) was lifted."
	north.awaits("", lifted)
	north.awaits("item/"+stone, lifted)
	wantText(t, north.says("inbox"), "News: "+lifted)
	if news := north.arrivals(); strings.Count(news, "recalled the goods") != 1 || strings.Count(news, lifted) != 1 {
		t.Errorf("the open page has announced:\n%s", news)
	}

	first.confirms("suspend", "reason=breach&party="+party, "work again once it is reinstated")
	wantText(t, north.awaits("", "This business is suspended"), "Suspended by "+a+" on ", "(breach")
	wantText(t, north.says("inbox -o json"), `"suspended"`, "(breach")
	wantText(t, north.says("party show"), "(breach")
	first.awaits("members", "(breach")
	second.confirms("sponsor", "name=North Gems&member="+party, "was suspended by "+a+" on ", "(breach")
	first.awaits("", "in spite of your suspension, as a member of "+b)
	north.awaits("", "no longer suspended")
}

func TestSellerIsToldThatAnInvoiceWaitsForTheBuyersNode(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 3)
	seller, buyer := newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 2, "Corner Shop")
	buyer.says("inbox")
	seller.registers("D-1", "--carat 1 --nature natural")
	n.Nodes()[2].Kill()
	otherNode := " --node=" + n.Nodes()[0].ClientAddress
	buyer.registers("C-1", "--carat 2 --nature natural"+otherNode)
	wantText(t, buyer.says("inbox%s", otherNode), "the node that keeps the backup does not answer")
	s := serveMember(t, seller)
	sent := ask[api.Result](s, "/shipments", object{
		"kind": "sale", "to": buyer.author.Party().String(), "lines": []object{{"item": "D-1", "price": "900 USD"}},
	})
	if !slices.ContainsFunc(sent.Warnings, func(w api.Warning) bool { return w.Code == "message-waits" }) {
		t.Errorf("the result: %+v", sent)
	}
	wantText(t, sent.Text, "have not gone out")
	if !ask[api.Shipment](s, "/shipments/"+sent.Shipment, nil).MessageWaits {
		t.Error("the shipment does not say that its message waits")
	}
	wantText(t, seller.says("inbox"), "have not gone out")

	sure(0, n.Nodes()[2].Start())
	end := time.Now().Add(2 * time.Minute)
	for cursor, hasEnded := "", false; !hasEnded; {
		if time.Now().After(end) {
			t.Fatal("no event has told the end of the wait")
		}
		seller.says("inbox") // a command tries again at once, and the server only after a pause
		list := ask[api.EventList](s, "/events?wait=1&cursor="+cursor, nil)
		cursor = list.NextCursor
		hasEnded = slices.ContainsFunc(list.Events, func(e api.Event) bool { return e.Kind == "condition-ended" && e.Code == "message-waits" })
	}
	for !strings.Contains(buyer.says("inbox"), "Your backup works again") {
		if time.Now().After(end) {
			t.Fatal("the inbox has not told that the backup works again")
		}
	}
}

func TestClerkSeesWhatBearsOnARecall(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 3)
	south, first, second := newPageDealer(t, n, 1, "South Gems"), newClerk(t, n, 0), newClerk(t, n, 1)
	party, b := south.author.Party().String(), n.Nodes()[1].Association
	second.says(`contact add "South Gems" %s`, party)
	south.registers("D-1", "--carat 1.05 --nature natural --lab GIA --report 6412345678")
	stone := south.id("D-1")
	first.open("--passphrase-file=passphrase")
	second.open("--passphrase-file=passphrase")

	trace := first.reads("trace?kind=a+member&from=" + party)
	wantInOffice(t, "the trace of a member", trace, "call "+b, "do/recall?goods="+stone)
	wantNotInOffice(t, "the trace of a member", trace, "Recall goods", "ecalled already")

	first.confirms("recall", "ground=origin&goods="+stone+"&association="+b)
	first.awaits("recalls", "Not in force yet")
	first.confirms("recall", "ground=origin&goods=GIA 6412345678&association="+n.Nodes()[2].Association,
		"another draft of this recall", "could bring the recall back")
	wantText(t, second.awaits("", "It concerns"), "GIA 6412345678")
	second.countersigns("GIA 6412345678", "owned by South Gems")
	first.awaits("trace?from="+stone, "Recalled already")

	_, page := first.post("do/lift", "case="+idIn(first.awaits("recalls", "do/lift"), "case")+"&association="+b)
	wantText(t, page, "would bring it back once somebody signs")
}

func TestClerkFindsAMemberByName(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	clerk := newClerk(t, n, 0)
	for _, name := range []string{"North Gems", "example Lab", "Corner Shop", "West Pearls"} {
		clerk.says("contact add %q %s", name, newPageDealer(t, n, 0, name).author.Party())
	}
	clerk.open("--passphrase-file=passphrase")
	if page := clerk.reads("members"); !regexp.MustCompile(`(?s)Corner Shop.*example Lab.*North Gems.*West Pearls`).MatchString(page) {
		t.Errorf("the members are not in the order of their names:\n%s", page)
	}
	found := clerk.reads("members?q=LAB")
	wantInOffice(t, "the search", found, "example Lab")
	wantNotInOffice(t, "the search", found, "North Gems")
}

func TestPagesLeadToPartsAndReturnWhatIsOnTheShelf(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	seller, buyer := newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 0, "Corner Shop")
	for _, number := range []string{"D-1", "D-2", "D-3"} {
		seller.registers(number, "--carat 1 --nature natural --price 900USD")
	}
	stone, shelved, sold := seller.id("D-1"), seller.id("D-2"), seller.id("D-3")
	seller.says("shipment send D-1 D-2 D-3 --to %s --number INV-1 --yes", buyer.author.Party())
	buyer.says("shipment accept INV-1 --yes")
	buyer.says(`transform assemble %s --add "gold 18k 4g" --stock R-1 --yes`, stone)
	buyer.says("sell %s --yes", sold)
	buyer.open("--passphrase-file=passphrase")

	wantText(t, buyer.awaits("item/"+buyer.id("R-1"), "Taken or made from"), "item/"+stone, "Supplier and cost", "INV-1")
	wantText(t, buyer.reads("do/fix?item="+shelved), "Undo registering", "empty what you do not know")
	_, outdated := pageGet(strings.TrimSuffix(buyer.Address, "/") + "x/")
	wantText(t, outdated, "It changes when you start or choose another business")
	invoice := buyer.reads("shipment/" + buyer.field("id", "shipment show INV-1"))
	if returnable := regexp.MustCompile(`name="returnable" value="(\w+)"`).FindAllStringSubmatch(invoice, -1); len(returnable) != 1 || returnable[0][1] != shelved {
		t.Errorf("the lines to return: %q", returnable)
	}
	wantText(t, buyer.says("shipment return INV-1 --yes"), "1 line")

	wantText(t, buyer.reads("do/edit-sale?item="+sold), "Paid by")
	_, page := buyer.post("do/edit-sale", "price=199 USD&paid=card&item="+sold)
	if !strings.Contains(page, "is in your book as") || strings.Contains(page, "still to be paid") {
		t.Errorf("a price with its payment:\n%s", mainOf(page))
	}
}

func TestStockListMarksALineThatNeverArrived(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	seller, buyer := newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 0, "Corner Shop")
	seller.registers("D-1", "--carat 1 --nature natural --price 900USD")
	seller.says("shipment send D-1 --to %s --number INV-1 --yes", buyer.author.Party())
	buyer.open("--passphrase-file=passphrase")
	buyer.awaits("", "The sender gave this name itself")
	buyer.says("shipment decline INV-1 --reason never-arrived --yes")
	seller.open("--passphrase-file=passphrase")
	seller.awaits("stock", "it never arrived at")
}
