package main

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// A dealer who demands a witness is warned of exactly the goods that it accepted while the witness did not sign, and of
// what it made of them. Only the acceptances fail, and the warnings end when the witness signs again. All goods are made up.
func TestUnwitnessedReceiptIsWarnedOf(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	const code, witnessName = "receipt-not-witnessed", "audit.example.org"
	n := sure(localnet.Found(t.Context(), localnet.Options{
		Dir: t.TempDir(), Program: programtest.Path(t, "custodyd"),
	}))
	t.Cleanup(n.Close)
	l := &busyLedger{t: t}
	l.startWitness(n)
	sure(0, n.Start(t.Context()))
	seller, buyer := newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 1, "Corner Shop")
	offer := func(stock, goods string) (receive string) {
		seller.registers(stock, goods+" --nature natural")
		id := seller.id(stock)
		seller.says("send %s --to %s --mode sale --yes", id, buyer.author.Party())
		return fmt.Sprintf("receive %s --stock %s --yes -o json", id, stock)
	}

	// The demand itself stores that earlier receipts are witnessed. Nothing else syncs before the witness stops.
	buyer.says("%s", offer("OLD", "--carat 1"))
	buyer.registers("LATER", "--carat 0.4 --nature natural --wait final")
	l.await("a witnessed checkpoint", func() bool {
		return strings.Contains(buyer.says("witness demand %s -o json", l.key), `"cosigned": true`)
	})
	l.stopWitness()
	if out := buyer.says("sell OLD --dry-run -o json"); strings.Contains(out, code) {
		t.Errorf("a receipt from before the demand is doubted:\n%s", out)
	}
	buyer.isNotFinal("%s", offer("NEW", "--carat 2"))
	var sold struct{ Event string }
	sure(0, json.Unmarshal([]byte(buyer.says("sell LATER --yes -o json")), &sold))
	l.await("a refusal that names the witness", func() bool {
		out, err := buyer.tries("receipt %s --proof later.proof", sold.Event)
		return err != nil && strings.Contains(out, "custody witness list") && !strings.Contains(out, "--wait final")
	})
	buyer.isNotFinal("%s", offer("LOT", "--carat 3 --pieces 30"))
	buyer.says("transform split LOT --take 10 --yes")
	buyer.open("--passphrase-file=passphrase")
	wantWarnings := func(stock string, want bool) {
		t.Helper()
		for place, isWarned := range map[string]bool{
			"show":    strings.Contains(buyer.says("show stock:%s -o json", stock), `"not_witnessed"`),
			"sell":    strings.Contains(buyer.says("sell %s --dry-run -o json", stock), code),
			"declare": strings.Contains(buyer.says("declare %s --out declared-%s-%v", stock, stock, want), "receipt of "+stock),
			"page":    strings.Contains(buyer.shows("item/"+buyer.id(stock)), `id="not-witnessed"`),
		} {
			if isWarned != want {
				t.Errorf("%s of %s: warned is %v, want %v", place, stock, isWarned, want)
			}
		}
	}
	wantWarnings("OLD", false)
	wantWarnings("NEW", true)
	wantWarnings("LOT", true)
	if out := buyer.says("inbox"); !strings.Contains(out, "receipt of NEW") {
		t.Errorf("the inbox does not name the goods:\n%s", out)
	}
	if out := seller.says("inbox"); strings.Contains(out, witnessName) {
		t.Errorf("a dealer without a demand is warned:\n%s", out)
	}
	micrograms := 200_000
	weigh := func() (isFinal bool) {
		micrograms -= 200 // a form with the same values would show the earlier result
		values := fmt.Sprintf("item=%s&mass=0.%06d+g", buyer.id("OLD"), micrograms)
		return strings.Contains(buyer.signs("reweigh", values), `id="final"`)
	}
	if weigh() {
		t.Error("the page says final without the witness")
	}

	// One till waits for the witness, and another sells meanwhile.
	buyer.registers("TILL-1", "--carat 0.5 --nature natural")
	buyer.registers("TILL-2", "--carat 0.6 --nature natural")
	waiting := make(chan string, 1)
	go func() {
		defer close(waiting)
		waiting <- buyer.says("sell TILL-1 --yes --wait final --timeout 3m -o json")
	}()
	l.await("the waiting till's sale", func() bool { return strings.Contains(buyer.says("sales"), "TILL-1") })
	buyer.says("sell TILL-2 --yes")

	stopped := l.witness
	l.witness = exec.Command(stopped.Path, stopped.Args[1:]...)
	l.witness.Dir = stopped.Dir
	sure(0, l.witness.Start())
	if out := <-waiting; !strings.Contains(out, `"state": "final"`) {
		t.Errorf("the waiting till got no proof:\n%s", out)
	}
	l.await("the end of the warnings", func() bool { return !strings.Contains(buyer.says("inbox"), witnessName) })
	wantWarnings("NEW", false)
	wantWarnings("LOT", false)
	l.await("a page that says final", weigh)
}
