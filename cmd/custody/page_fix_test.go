package main

func (d *slipDay) sellsOneOfAWrongLot() {
	d.imports("L-1,Hoop,18K,4,5,\n")
	d.shop.says(`sell L-1 --part 1 --to "Customer C" --yes`)
	d.shop.isRefused("whole lot", "void L-1 --yes")
	wantText(d.t, d.shop.says("correct L-1 --values"), "1.material=gold 750")
	wantText(d.t, d.shop.says("correct L-1 --set 1.material=14k --dry-run"), "now 14K", "Customer C")
	d.shop.isRefused("metal", "correct L-1 --set metal=gold")
}

func (d *slipDay) fixesTheMetal() {
	d.press("Stock", "Hoop", "Fix a mistake")
	d.fill("Metal or stone (part 1)", "silver 925")
	d.Inspect("fix-form")
	d.press("Continue")
	d.Shows("now silver", "Customer C")
	d.Inspect("fix-review")
	d.press("Yes")
}

func (d *slipDay) hasTheRightMetal() {
	d.papersSay("L-1", "ilver", "18K") // a certificate begins the word with a capital
	d.historyHas("L-1", 2)
	wantText(d.t, d.shop.says("correct L-1 --set count=3"), "Fixed L-1")
}

func (d *slipDay) sizesTheWrongRing() {
	d.imports("S-1,Comfort band,18K,5,1,\n")
	d.shop.says("transform size S-1 --less 0.25g --yes")
	wantText(d.t, d.shop.types("undo", "--bench=S-1", "--dry-run", "-o", "json"), `"worked"`, `"to-undo"`)
}

func (d *slipDay) undoesTheSizing() {
	d.Open(d.shop.Address + "item/" + d.shop.id("S-1"))
	d.press("Fix a mistake")
	d.Inspect("fix-after-sizing")
	d.press("Undo: Bench work (size): S-1", "Yes, undo it")
}

func (d *slipDay) hasTheEarlierWeight() {
	d.historyHas("S-1", 3)
	d.papersSay("S-1", "5.00 g", "4.75 g")
	d.shop.isRefused("no bench task", "undo --bench S-1 --yes")
}

func (d *slipDay) sellsAWrongKarat() {
	d.shop.says(`sell S-1 --to "Customer D" --yes`)
	wantText(d.t, d.shop.says("correct %s --set 1.material=10k --yes", d.shop.id("S-1")), "now 10K")
}

func (d *slipDay) lowersTheKarat() {
	d.Open(d.shop.Address + "item/" + d.shop.id("S-1"))
	d.press("Fix a mistake")
	d.fill("Metal or stone (part 1)", "gold 14k")
	d.press("Continue")
	d.Shows("now 14K", "Customer D")
	d.press("Yes")
	d.Shows("Undo this")
}

func (d *slipDay) hasTheLowerKarat() {
	d.historyHas("S-1", 6)
	d.Open(d.shop.Address + "item/" + d.shop.id("S-1"))
	d.Shows("14K")
	d.Inspect("item-corrected")
}

func (d *slipDay) acceptsAWrongInvoice() {
	d.north = newPageDealer(d.t, d.net, 0, "North Gems")
	for _, stock := range []string{"N-1", "N-2"} {
		d.north.says("register --carat 1 --nature natural --acquired produced --price 4950USD --stock %s", stock)
	}
	d.north.says("shipment send N-1 N-2 --to %s", d.shop.author.Party())
	d.shop.says("inbox")
	d.Open(d.shop.Address + "shipments")
	d.Click("Look and answer", "Accept the selected lines")
	d.Shows("$9,900")
	d.Click("Yes")
	d.Shows("Done")
	wantText(d.t, d.north.says("pay --invoice INV-0001 transfer 900"), "9000 USD")
	wantText(d.t, d.shop.says("shipment return INV-0001 --only N-2 --dry-run"), "4950 USD")
}

func (d *slipDay) returnsForCredit() {
	d.press("Purchases", "Return for credit")
	d.Inspect("credit-invoice")
	d.press("Return all for credit", "Yes")
}

func (d *slipDay) hasTheCredit() {
	wantText(d.t, d.north.says("shipment accept RET-0001"), "N-1 and N-2")
	wantText(d.t, d.north.types("sales", "-o", "json"), `"overpaid": "900 USD"`, `"total": []`)
	wantText(d.t, d.shop.says("purchases North"), "returned for credit")
	d.Click("Sales")
	d.Hides("North Gems")
}
