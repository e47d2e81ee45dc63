package main

import (
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

// A machine image forks the ledger, and the witness has signed the first history. A dealer who demands the witness buys
// goods on the second history, which the associations call final. All goods are made up.
func TestReceiptOnAForkIsWarnedOf(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	ctx := t.Context()
	n := sure(localnet.Found(ctx, localnet.Options{Dir: t.TempDir(), Program: programtest.Path(t, "custodyd")}))
	t.Cleanup(n.Close)
	l := &busyLedger{t: t}
	l.startWitness(n)
	sure(0, n.Start(ctx))
	restored, signer, laggard := n.Nodes()[0], n.Nodes()[1], n.Nodes()[2]
	seller, buyer := newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 2, "Corner Shop")
	buyer.says("witness demand %s", l.key)
	offer := func(stock string) string {
		seller.registers(stock, "--carat 1 --nature natural")
		id := seller.id(stock)
		seller.says("send %s --to %s --mode sale --yes", id, buyer.author.Party())
		return id
	}
	buyer.says("receive %s --stock OLD --yes --wait final", offer("OLD"))
	l.await("a witnessed receipt", func() bool { return !strings.Contains(buyer.says("inbox"), "OLD") })

	// Two registrations become final at the same index.
	finalAt := func(node *localnet.Node, witnesses ...checkpoint.Key) *client.Proof {
		c := sure(client.New(client.Config{Genesis: n.Genesis(), Addresses: []string{node.ClientAddress}, Witnesses: witnesses}))
		defer c.Close()
		_, proof, err := c.AppendFinal(ctx, sure(seller.author.Register(trade.Polished(140_000, nil))))
		if proof == nil {
			t.Fatalf("not final at %s: %v", node.Member.Node, err)
		}
		return proof
	}
	// One image makes a fork only if the operators end the waits for the missing peer.
	t.Cleanup(restored.EndWaits())
	t.Cleanup(laggard.EndWaits())
	image := filepath.Join(t.TempDir(), "image")
	sure(0, errors.Join(laggard.Stop(ctx), restored.Stop(ctx)))
	sure(0, errors.Join(exec.Command("cp", "-a", restored.Dir(), image).Run(), restored.Restart(ctx)))
	first := finalAt(signer, l.key)
	sure(0, errors.Join(signer.Stop(ctx), restored.Stop(ctx)))
	sure(0, exec.Command("sh", "-c", `rm -r "$1" && cp -a "$2" "$1"`, "sh", restored.Dir(), image).Run())
	sure(0, errors.Join(restored.Start(), laggard.Restart(ctx)))
	if second := finalAt(laggard); first.Index != second.Index || first.Leaf == second.Leaf {
		t.Fatalf("entries %d and %d are not of two histories", first.Index, second.Index)
	}

	const code, mark = `"receipt-not-witnessed"`, `id="not-witnessed"`
	want := func(place, output, warning string, isWanted bool) {
		t.Helper()
		if strings.Contains(output, warning) != isWanted {
			t.Errorf("%s: a warning is wanted: %v\n%s", place, isWanted, output)
		}
	}
	buyer.isNotFinal("receive %s --stock NEW --yes -o json", offer("NEW"))
	seller.registers("LINE", "--carat 2 --nature natural")
	seller.says("shipment send LINE --to %s --number S-1 --yes", buyer.author.Party())
	buyer.isNotFinal("shipment accept S-1 --yes -o json")
	want("inbox", buyer.says("inbox -o json"), code, true)
	want("inbox without a demand", seller.says("inbox -o json"), code, false)

	buyer.open("--passphrase-file=passphrase")
	l.await("the warning on the page of the inbox", func() bool { return strings.Contains(buyer.shows(""), "receipt of NEW") })
	member := seller.author.Party().String()
	for stock, isWarned := range map[string]bool{"OLD": false, "NEW": true} {
		for _, command := range []string{
			"sell " + stock + " --dry-run",
			"send " + stock + " --mode sale --dry-run --to " + member,
			"shipment send " + stock + " --dry-run --to " + member,
			"declare " + stock + " --out long-" + stock,
			"declare " + stock + " --for US --out short-" + stock,
		} {
			want(command, buyer.says("%s -o json", command), code, isWarned)
		}
		id := buyer.id(stock)
		want("show "+stock, buyer.says("show stock:%s -o json", stock), `"not_witnessed"`, isWarned)
		want("the page of "+stock, buyer.shows("item/"+id), mark, isWarned)
		want("the page that declares "+stock, buyer.shows("declare?item="+id), mark, isWarned)
		_, question := buyer.post("do/sell", "item="+id)
		want("the page that sells "+stock, question, "receipt of "+stock, isWarned)
	}
}
