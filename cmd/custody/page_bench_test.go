package main

import (
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// TestBenchWorkOnThePage makes, lends, repairs and corrects made-up goods by forms alone.
func TestBenchWorkOnThePage(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	shop.registers("MEL", "--carat 4 --pieces 200 --nature natural --shape round --colour G --clarity VS2 --origin BW")
	shop.registers("D-1", "--carat 1 --nature natural --shape oval --colour F --clarity VS1 --origin BW")
	shop.registers("D-2", "--carat 0.5 --nature natural --shape pear --colour F --clarity VS1 --origin BW")
	shop.open("--passphrase-file=passphrase")
	question := regexp.MustCompile(`action="(job/\w+)">\s*<input type="hidden" name="question" value="(\w+)"`)
	submit := func(form, stock string, values ...string) string {
		t.Helper()
		fields := url.Values{}
		for _, pair := range values {
			name, value, _ := strings.Cut(pair, "=")
			fields.Set(name, value)
		}
		if stock != "" {
			fields.Set("item", shop.id(stock))
		}
		_, page := shop.post("do/"+form, fields.Encode())
		if asked := question.FindStringSubmatch(page); asked != nil {
			_, page = shop.post(asked[1], "choice=yes&question="+asked[2])
		}
		return page
	}

	wantText(t, submit("take", "MEL", "take=200"), "has 200: expected fewer")
	wantText(t, submit("take", "MEL", "take=0.2ct/10"), "Took 10 stones of 0.20 ct")
	wantText(t, submit("assemble", "D-1", "parts=MEL=some"), "expected a number of stones")
	wantText(t, submit("assemble", "D-1", "parts=MEL=12", "add=gold 18k 4g", "stock=R-1"), "Made one piece of D-1", "12 stones of 0.24 ct out of MEL")
	wantText(t, shop.says("list"), "178 round diamonds 3.56 ct G VS2")

	wantText(t, submit("to-setter", "R-1", "to=Example Setter", "until=2020-01-01"), "in the past")
	due := time.Now().AddDate(0, 0, 7)
	submit("to-setter", "R-1", "to=Example Setter", "until="+due.Format(time.DateOnly))
	wantText(t, shop.says("inbox"), "with Example Setter in Belgium until "+due.Format("2 January 2006"))
	wantText(t, submit("come-back", "R-1", "identity=stated", "mass=4.235g"), "back into your stock")

	shop.says("sell R-1 --yes")
	wantText(t, submit("repair", "R-1"), "for repair")
	wantText(t, submit("rework", "R-1"), "Say what was added")
	wantText(t, submit("rework", "R-1", "add=gold 18k 0.2g"), "Added gold 18k 0.2g to R-1")
	wantText(t, submit("hand-back", "R-1"), "Handed R-1")

	wantText(t, submit("add?kind=metal", "", "is=gold 14k 60g", "origin=recycled", "stock=G", "acquired=bought-from-non-member"), ">Done<")
	wantText(t, submit("sell", "G", "pieces=18in"), `name="spool"`)
	wantText(t, submit("sell", "G", "pieces=18in", "spool=30ft"), "Sold G.1", "57.00 g")
	wantText(t, submit("cut-length", "G", "length=6in"), "56.00 g")
	wantText(t, submit("assemble", "G", "amount=3g", "parts=MEL=5", "count=3", "stock=B-09"), "3 pieces, B-09 to B-11")
	wantText(t, submit("size", "B-09", "less=0.2g", "size=6"), "Sized B-09 to 6")
	wantText(t, submit("melt", "B-09", "parts=B-10", "mass=5.7g", "stock=BAR"), "into BAR")
	wantText(t, submit("border", "BAR", "with=B-11", "from=BE", "to=US"), "of 2 items")
	wantText(t, shop.says("border BAR B-11 --from US --to BE"), "of 2 items")
	wantText(t, shop.says("transform replace-stone B-11 --take MEL=1 --old broken --dry-run"), "Replace 1 of")
	shop.says("transform disassemble B-11 --dry-run")
	wantText(t, shop.says("sell G --part 12in --yes"), "45.00 g")
	shop.types("register", "--stock=U", "--is=form=piece", "--bill=gold 14k", "--acquired=stock-before-joining")
	wantText(t, submit("take-apart", "U"), `name="line-1"`)
	wantText(t, submit("take-apart", "U", "line-1=2 g"), "U.1 (14K gold 2.00 g)")

	// A correction of one grade keeps the others.
	wantText(t, submit("fix", "D-2", "colour=G", "origin=Botswana/Canada"), ">Done<")
	wantText(t, submit("fix", "D-2", "nature=laboratory-grown"), ">Done<")
	wantText(t, submit("reweigh", "D-2", "mass=0.501ct"), ">Done<")
	wantText(t, shop.says("list"), "laboratory-grown", "0.501 ct G VS1")

	ring := []string{"name=old ring", "metal=gold 14k", "stones=Sapphire", "stock=T-1", "earlier=" + shop.id("R-1")}
	wantText(t, submit("add?kind=jewelry&acquired=trade-in", "", ring...), "or choose unknown")
	wantText(t, submit("add?kind=jewelry&acquired=trade-in", "", append(ring, "nature=unknown")...), ">Done<", "sapphire")
	wantText(t, submit("add?kind=jewelry", "", "metal=gold 14k 3.9g", "mass=4.05g", "stones=diamonds", "nature=laboratory-grown", "pieces=19", "carat=0.75",
		"acquired=stock-before-joining"), ">Done<", "19 laboratory-grown diamonds 0.75 ct")
}

// Only metal is lost at a setter's, and only once that is confirmed. All goods are made up.
func TestLossAtASetter(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	shop := newPageDealer(t, pageLedger(t, 1), 0, "Corner Shop")
	refused := func(line string, want ...string) {
		t.Helper()
		out, err := shop.command(append(strings.Fields(line), "--passphrase-file=passphrase")...).CombinedOutput()
		if wantText(t, string(out), want...); err == nil {
			t.Errorf("%s was recorded", line)
		}
	}
	shop.registers("D-1", "--carat 1 --nature natural --origin BW")
	shop.types("register", "--stock=M-1", "--is=gold 18k 4g origin=recycled", "--acquired=stock-before-joining")
	shop.types("register", "--stock=B-1", "--is=form=piece", "--bill=gold 14k 3g", "--bill=platinum 950 1g", "--acquired=stock-before-joining")
	for _, stock := range []string{"D-1", "M-1", "B-1"} {
		shop.says("release %s --to Setter --country BE --reason service --yes --until %s", stock, time.Now().AddDate(0, 0, 7).Format(time.DateOnly))
	}
	wantText(t, shop.says("inbox"), "with Setter in Belgium until")

	refused("take-in D-1 --mass 0.95ct --yes", "chipped, recut, heated or exchanged")
	refused("take-in D-1 --set-with M-1 --mass 4.3g --yes", "A gain is no loss")
	refused("take-in D-1 --set-with M-1 --mass 3.7g --yes", "over 10 %")
	refused("take-in D-1 --set-with M-1 --mass 4.1g", "0.100 g lighter")
	wantText(t, shop.says("take-in D-1 --set-with M-1 --mass 4.1g --stock R-1 --yes"), "lost 0.100 g")
	wantText(t, shop.says("lineage R-1"), "piece, 4.1 g", "1 ct", "mined in BW", "3.9 g", "gold recycled")

	refused("take-in B-1 --mass 3.9g --yes", "Say which metal", "2 for platinum")
	wantText(t, shop.says("take-in B-1 --mass 3.9g --lost-of 1 --yes"), "now weighs 3.900 g")
	wantText(t, shop.says("list"), "gold 2.90 g")
	wantText(t, shop.says("history B-1"), "loss of 0.1 g")
	shop.says("reconcile")
	shop.says("declare B-1 R-1 --out declared")
}
