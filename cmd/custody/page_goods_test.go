package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestPageTellsBuyerAndShopWhatTheyHave(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	net := pageLedger(t, 1)
	vendor, shop := newPageDealer(t, net, 0, "North Gems"), newPageDealer(t, net, 0, "Corner Shop")
	register := func(d *pageDealer, args ...string) string {
		var goods struct{ Item string }
		sure(0, json.Unmarshal([]byte(d.types(append([]string{"register", "--acquired=produced", "-o", "json"}, args...)...)), &goods))
		return goods.Item
	}
	ruby := register(vendor, "--is=material=gem species=ruby nature=natural stage=polished mass=1ct treatments=H@2020")
	vendor.types("memo", ruby, "--to", shop.author.Party().String(), "--until=5d")
	ring := register(shop, "--is=form=piece", "--bill=gold 18k", "--price=2000USD")
	shop.open("--passphrase-file=passphrase")
	read := func(path string, unwanted ...string) string {
		t.Helper()
		_, page := pageGet(shop.Address + path)
		for _, text := range unwanted {
			if strings.Contains(page, text) {
				t.Errorf("%q has %q", path, text)
			}
		}
		return page
	}
	wantText(t, read(""), "Treatments: heated")
	wantText(t, read("stock"), "of unknown weight")
	shop.types("receive", ruby)
	wantText(t, read("stock"), "Treatments: heated")
	wantText(t, read("item/"+ruby, "do/assemble"), "heated")
	wantText(t, read("item/"+ring, "0.00 g", " 0 g"), "Bench work")
	_, question := shop.post("do/sell", "price=1,900&item="+ring)
	wantText(t, question, "for 1900 USD?")

	shop.types("sell", ring, "--yes")
	shop.types("repair", ring)
	wantText(t, read("", "do/sell?", "do/return?item="+ring), "Here for repair", "0 items in stock")
	wantText(t, read("item/"+ring, "do/sell", "do/take-back", "do/assemble"), "Here for repair")
}
