package agreement

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (b *company) registers(stock, goods string) ledger.ItemID {
	var done struct {
		Item  string
		Event string `json:"event"`
	}
	must(0, json.Unmarshal([]byte(b.json(strings.Fields("register --acquired produced --stock "+stock+" "+goods)...)), &done))
	item := must(ledger.ParseItemID(done.Item))
	b.heads[item] = must(ledger.ParseEventID(done.Event))
	return item
}

const aStone = "--carat 1 --nature natural"

func (w *world) putOnHold(item ledger.ItemID) {
	w.guild.do(&custodyv1.Hold{
		Item: item[:], Authority: custodyv1.HoldAuthority_HOLD_AUTHORITY_SANCTIONS, OrderSha256: bytes.Repeat([]byte{1}, 32),
	})
}

func TestDryRunPredictsRefusals(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	w := newWorld(t)
	b := w.prospect
	agree := func(exit int, line string) {
		t.Helper()
		args := strings.Fields(line + " --yes -o json")
		var out strings.Builder
		a := b.newApp(&out, &out)
		a.Prompt = account.NoPrompt
		dryExit := b.runIn(a, append(args, "--dry-run")...)
		signed := b.run(args...)
		var dry, got struct{ Error struct{ Code, Reason string } }
		must(0, json.NewDecoder(strings.NewReader(out.String())).Decode(&dry))
		_, object, _ := strings.Cut(signed.stdout+signed.stderr, "{") // warnings precede an error
		must(0, json.NewDecoder(strings.NewReader("{"+object)).Decode(&got))
		if dryExit != exit || signed.code != exit || dry != got {
			t.Errorf("%s: want exit code %d\ndry run: %d %s\nreal run: %v", line, exit, dryExit, &out, signed)
		}
	}
	const parcel = aStone + " --pieces 10"
	b.do(&custodyv1.Incident{Item: w.ref(b.registers("S", parcel)), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
	b.do(&custodyv1.Incident{Item: w.ref(b.registers("L", parcel)), Kind: custodyv1.IncidentKind_INCIDENT_KIND_LOST})
	w.putOnHold(b.registers("H", parcel))
	disputed := b.registers("D", parcel)
	w.guild.do(&custodyv1.Dispute{Item: disputed[:], Ground: custodyv1.DisputeGround_DISPUTE_GROUND_TITLE})
	back := b.registers("B", parcel)
	b.pass(back, w.holder, custodyv1.Mode_MODE_MEMO)
	w.holder.pass(back, b, custodyv1.Mode_MODE_RETURN)
	to := " --to " + w.holder.dealer.Party().String()
	for _, stock := range []string{"S", "L", "H", "D"} {
		agree(2, "sell "+stock)
		agree(2, "shipment send "+stock+to)
		agree(2, "transform merge B "+stock)
	}
	b.openPage(t)
	if page := b.page("stock"); strings.Count(page, "do/sell?") != 1 {
		t.Errorf("only B can be sold:\n%s", page)
	}
	agree(0, "shipment send D --kind memo --until 5d"+to)
	agree(2, "void B")
	agree(2, "register --acquired produced --stock B "+aStone)
	agree(2, "shipment send B --to "+b.dealer.Party().String())
	b.types("register", "--acquired", "produced", "--is", "form=piece", "--bill", "gold 18k", "--dry-run")
}

func TestSaleFromMemo(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	w := newWorld(t)
	owner, shop := w.prospect, w.holder
	want := func(line string, parts ...string) {
		t.Helper()
		got := shop.run(strings.Fields(line + " -o json")...)
		for _, part := range parts {
			if text, lacks := strings.CutPrefix(part, "!"); strings.Contains(got.stdout+got.stderr, text) == lacks {
				t.Errorf("%s: want %s in %v", line, part, got)
			}
		}
	}
	first, second := owner.registers("A", aStone), owner.registers("B", aStone)
	owner.pass(first, shop, custodyv1.Mode_MODE_MEMO)
	owner.pass(second, shop, custodyv1.Mode_MODE_MEMO)
	const duplicate = `"duplicate": true`
	sell := "sell " + first.String() + " --from-memo --to CustomerA --price 9USD --request-id z"
	want(sell, "CustomerA", "!"+duplicate)
	want(sell, "CustomerA", duplicate, `"events": []`)
	want(sell+" --dry-run", duplicate)
	want(sell+" --invoice 1", "request-id-reused")
	want("pay "+first.String()+" cash 5USD/ct", "bad-price")
	owner.pass(first, shop, custodyv1.Mode_MODE_MEMO_TO_SALE)

	other := "sell " + second.String() + " --from-memo --to CustomerB --request-id y"
	want(other+" --paid cash=5USD/g", "bad-price")
	want(other, "sale-waits")
	w.putOnHold(second)
	want("inbox", `"to-call"`, "sold to CustomerB")
	want("trace "+second.String(), `"name": "CustomerB"`)

	shop.types("book", "forget", "CustomerB", "--yes")
	want(other, duplicate, "!CustomerB")
	want(sell, duplicate, "CustomerA")
	shop.types("book", "forget", "CustomerA", "--yes")
	want(sell, duplicate, "!CustomerA")

	shop.types("register", "--stock", "CH", "--is", "form=piece count=5 mass=20g",
		"--bill", "gold 18k 20g form=part count=5", "--acquired", "produced")
	want("sell CH --part 1 --price 9USD/g", "!price-not-totaled", "36 USD")
	want("sell CH --part 3 --price 9USD/ct", "price-not-totaled")
}
