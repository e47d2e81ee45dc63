package datadir

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestHearsayReplacesNoAddress(t *testing.T) {
	at := func(host string) string { return host + ".example.org:7401" }
	var nodes []ledger.PolicyNode
	for _, id := range []string{"a", "b", "honest", "liar"} {
		nodes = append(nodes, ledger.PolicyNode{ID: id, Endpoint: ledger.Endpoint{PeerAddress: at(id), ClientAddress: at(id)}})
	}
	now, c := time.Unix(1_900_000_000, 0), config.Config{DataDir: t.TempDir()}
	open := func() *AddressBook {
		return OpenAddressBook(c, "a", nodes, func() time.Time { return now }, slog.New(slog.DiscardHandler))
	}
	book := open()
	tell := func(informant, host string) {
		book.noteAnswer(informant, []*custodyv1.NodeAddress{{NodeId: "b", PeerAddress: at(host), ClientAddress: at(host), HeardMs: uint64(now.UnixMilli())}})
	}
	want := func(when string, hosts ...string) {
		t.Helper()
		first, err := book.Peer("b")
		tried := append([]string{first}, book.Fallbacks("b")...)
		if err != nil || !slices.EqualFunc(tried, hosts, func(address, host string) bool { return address == at(host) }) {
			t.Errorf("%s: tries %q, %v; expected %q", when, tried, err, hosts)
		}
	}

	tell("liar", "false")
	want("with hearsay alone", "b", "false")
	tell("b", "moved")
	want("just after the node's own word", "moved", "b")
	now = now.Add(ownWordCounts)
	tell("honest", "moved-again")
	tell("liar", "false")
	want("after a silence", "moved", "b", "moved-again", "false")
	book = open()
	want("after a restart", "moved", "b")
	c.PeerAddresses = map[string]string{"b": at("configured")}
	book = open()
	tell("liar", "false")
	want("with a configured address", "configured")
}
