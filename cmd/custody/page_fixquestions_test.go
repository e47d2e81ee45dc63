package main

import (
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestFixAsksAboutASurplus(t *testing.T) {
	t.Parallel()
	d := newPennyweightShop(t)
	seller := newPageDealer(t, d.net, 0, "North Gems")
	for _, stock := range []string{"P-1", "P-2"} {
		seller.says("register --carat 10 --pieces 100 --nature natural --origin BW --acquired produced --stock %s", stock)
		id := seller.id(stock)
		seller.says("send %s --to %s --mode sale --yes", id, d.shop.author.Party())
		d.shop.says("receive %s --stock %s --yes", id, stock)
	}
	const asOwn = "Register the surplus as my own goods"

	// Going back keeps what was typed, and a wrong origin is asked again.
	d.opensFix("P-1")
	d.fill("Weight", "12 ct")
	d.Click("Continue", "Go back")
	d.wantField("weight", "12 ct")
	d.Click("Continue")
	d.Inspect("fix-surplus")
	d.fill("Origin of the surplus", "Nowhere")
	d.Click(asOwn)
	d.wantField("surplus-origin", "Nowhere")
	d.fill("Origin of the surplus", "Canada")
	d.Click(asOwn, "Yes")
	wantText(t, d.shop.says("correct P-1 --values"), "weight=10 ct", "origin=Botswana")
	wantText(t, d.shop.says("correct P-1-EXTRA --values"), "weight=2 ct", "origin=Canada")

	d.opensFix("P-2")
	d.fill("Weight", "12 ct")
	d.Click("Continue", "Fix the record", "Yes")
	wantText(t, d.shop.says("correct P-2 --values"), "weight=12 ct")
}

func TestTerminalAsksAgainForTheOriginOfASurplus(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	seller, shop := newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 0, "Corner Shop")
	seller.says("register --carat 10 --pieces 100 --nature natural --origin BW --acquired produced --stock P-1")
	id := seller.id("P-1")
	seller.says("send %s --to %s --mode sale --yes", id, shop.author.Party())
	shop.says("receive %s --stock P-1 --yes", id)

	d := newDesktop(t)
	d.dir, d.env = shop.home, append(d.env, shop.env...)
	d.types("custody correct P-1 --set weight=12ct --passphrase-file passphrase",
		"number of your choice: => 1", "come from.*: => Nowhere", "come from.*: => Canada", `Fix P-1.*\] => y`)
	wantText(t, shop.says("correct P-1-EXTRA --values"), "weight=2 ct", "origin=Canada")
}

func TestFixAsksWhichInputOfAMeltWasWrong(t *testing.T) {
	t.Parallel()
	d := newPennyweightShop(t)
	const bought = "&acquired=bought-from-non-member"
	d.shop.signs("add?kind=metal", "is=gold+14k+10g&origin=recycled&stock=S-1"+bought)
	d.shop.signs("add?kind=metal", "is=gold+14k+20g&stock=S-2"+bought)
	d.shop.signs("melt", "parts=S-2&mass=30g&stock=BAR&item="+d.shop.id("S-1"))

	d.opensFix("BAR")
	d.fill("Metal or stone", "10K gold")
	d.Click("Continue")
	d.Inspect("fix-melt")
	d.Click("Origin unknown", "Yes")
	wantText(t, d.shop.says("correct BAR --values"), "material=gold 417", "recycled: 5.85 g")
}
