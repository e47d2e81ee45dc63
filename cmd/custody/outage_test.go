//go:build unix

package main

import (
	"encoding/json"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

func TestReadsDoNotWaitWithoutAMajority(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 3)
	shop := newPageDealer(t, n, 0, "Corner Shop")
	shop.registers("R-1", "--carat 1 --nature natural")
	shop.says("list")
	n.Nodes()[1].Kill()
	n.Nodes()[2].Kill()
	for _, line := range []string{"show R-1", "list", "find R-1"} {
		out, _ := shop.tries("%s --timeout=1h", line) // a command that waited would outlast the test
		wantText(t, out, "this is what your computer knew last", "1.00 ct", "too few of the ledger's nodes are at work")
	}
	for _, line := range []string{"show R-1", "list", "find R-1", "inbox"} {
		out, err := shop.tries("%s -o json --timeout=1h", line)
		if wantText(t, out, `"from_book": true`, `"code": "unreachable"`); err == nil {
			t.Errorf("%s has succeeded", line)
		}
	}
}

func TestMissingSignerIsNamed(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 3)
	shop := newPageDealer(t, n, 0, "Corner Shop")
	var proposal struct{ Event string }
	out := newClerk(t, n, 0).says("gov propose --quorum 3 --yes -o json")
	sure(0, json.Unmarshal([]byte(out[strings.Index(out, "{"):]), &proposal))
	newClerk(t, n, 1).says("gov approve %s --yes --wait final", proposal.Event)
	for end := time.Now().Add(time.Minute); !strings.Contains(shop.says("gov show"), "final when 3 of"); {
		if time.Now().After(end) {
			t.Fatal("the new quorum is not in force")
		}
	}
	shop.registers("R-1", "--carat 1 --nature natural --wait final")
	n.Nodes()[2].Kill()
	out, _ = shop.tries("declare R-1 --out declaration")
	wantText(t, out, "too few associations sign")
}

// withoutReplies returns the address of a relay to the ledger's only node. The relay ends for good as soon as the
// ledger has grown, so no reply to a write gets through.
func withoutReplies(t *testing.T, n *localnet.Net) string {
	c := sure(n.NewClient(0))
	t.Cleanup(func() { c.Close() })
	size := sure(c.Status(t.Context())).Size
	listener := sure(net.Listen("tcp", "127.0.0.1:0"))
	t.Cleanup(func() { listener.Close() })
	relay := func(caller, node net.Conn) {
		defer caller.Close()
		defer node.Close()
		go io.Copy(node, caller)
		for reply := make([]byte, 64<<10); ; {
			count, err := node.Read(reply)
			if status, _ := c.Status(t.Context()); status.GetSize() > size {
				listener.Close()
				return
			}
			if _, writeErr := caller.Write(reply[:count]); err != nil || writeErr != nil {
				return
			}
		}
	}
	go func() {
		for caller, err := listener.Accept(); err == nil; caller, err = listener.Accept() {
			go relay(caller, sure(net.Dial("tcp", n.Nodes()[0].ClientAddress)))
		}
	}()
	return listener.Addr().String()
}

func TestAdviceAfterAnUnknownOutcomeSellsOnce(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	shop := newPageDealer(t, n, 0, "Corner Shop")
	shop.registers("R-1", "--carat 1 --nature natural")
	const sale = "sell R-1 --price 100USD --request-id till-1 --yes"
	out, _ := shop.tries("%s --timeout 5s --node %s", sale, withoutReplies(t, n))
	wantText(t, out, "The same command with the same --request-id gets the result")
	shop.says(sale)
	wantText(t, shop.says("sales"), "1 sale")
}
