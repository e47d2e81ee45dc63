//go:build unix

package main

import (
	"regexp"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// A member's questions are answered on Today and by command. The goods and names are made up.
func TestMembersQuestionsOnThePage(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	b := browsertest.New(t)
	b.Audit()
	net := pageLedger(t, 1)
	seller, buyer := newPageDealer(t, net, 0, "Third Gems"), newPageDealer(t, net, 0, "Corner Shop")
	seller.types("contact", "add", "Corner Shop", buyer.author.Party().String())
	buyer.types("contact", "add", "Third Gems", seller.author.Party().String())
	stone := seller.stone("T-1")
	seller.stone("T-2")
	seller.stone("T-3")
	seller.types("shipment", "send", "T-1=900EUR", "T-2=900EUR", "T-3=900EUR", "--to", "Corner Shop", "--number=4411", "--yes")
	buyer.types("shipment", "accept", "4411", "--yes")
	buyer.types("ask", "Third Gems")

	inbox := seller.types("inbox")
	question := regexp.MustCompile(`(\w+)  the diamond of T-3, invoice 4411`).FindStringSubmatch(inbox)
	if question == nil {
		t.Fatalf("the inbox does not name the goods:\n%s", inbox)
	}
	wantText(t, seller.types("reply", "--question", question[1], "--origin=Botswana", "--yes"), "Gave the origin")

	seller.open("--passphrase-file=passphrase")
	b.Open(seller.Address)
	b.Shows("The diamond of T-1", "The diamond of T-2")
	b.Inspect("today-questions")
	b.Click("Give the origin")
	b.Fill("Country of mining", "Canada")
	b.Inspect("give-origin")
	b.Click("Continue")
	b.Inspect("give-origin-confirm")
	b.Click("Yes")
	b.Shows("Gave the origin")
	b.Open(seller.Address)
	b.Click("We do not know")
	b.Shows("Told Corner Shop")
	b.Open(seller.Address)
	b.Hides("Customers to reply to")
	b.Open(seller.Address + "suppliers")
	b.Shows("The diamond of T-2, invoice 4411 (said to be unknown)")
	b.Inspect("suppliers-questions")
	b.Open(seller.Address + "item/" + stone)
	b.Shows("nobody has to adopt it")
	b.Hides("not on record: Canada")
	b.Inspect("item-origin-given")

	wantText(t, buyer.types("gaps"), "the supplier does not know for 1")
	wantText(t, buyer.types("show", stone), "Canada")
}
