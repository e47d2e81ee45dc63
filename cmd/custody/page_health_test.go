//go:build unix

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/health"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// observers are the three places that show the cluster's health, all at the first association.
type observers struct {
	t     *testing.T
	net   *localnet.Net
	clerk *pageDealer
}

var stateCell = regexp.MustCompile(`data-label="State">(?:<strong class="bad">)?([^<]+)`)

// disagreement returns "" if every observer shows these nodes and this finality.
func (o observers) disagreement(want []health.Node, finality health.Finality) string {
	isSame := func(a, b health.Node) bool { return a.State == b.State && slices.Equal(a.WaitsFor, b.WaitsFor) }

	var status []health.Node
	out, _ := o.net.Nodes()[0].Custodyd(o.t.Context(), "status", "--genesis", o.net.GenesisPath(), "-o", "json") // 1 for a silent node
	if err := json.Unmarshal([]byte(out), &status); err != nil || !slices.EqualFunc(status, want, isSame) {
		return "custodyd status:\n" + out
	}

	var clerk struct {
		Nodes    []health.Node
		Finality health.Finality
	}
	out = o.clerk.types("health", "-o", "json")
	if err := json.Unmarshal([]byte(out), &clerk); err != nil || !slices.EqualFunc(clerk.Nodes, want, isSame) || clerk.Finality != finality {
		return "custody health:\n" + out
	}

	_, page := pageGet(o.clerk.Address + "health")
	isShown := func(cell []string, node health.Node) bool { return strings.EqualFold(cell[1], node.Label()) }
	if !slices.EqualFunc(stateCell.FindAllStringSubmatch(page, -1), want, isShown) ||
		strings.Contains(page, "Finality: in order") != (finality == health.FinalityWorks) {
		return "the Health page:\n" + page
	}
	return ""
}

func TestAllObserversAgreeInIncidents(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 3)
	a, b, c := n.Nodes()[0], n.Nodes()[1], n.Nodes()[2]
	dealer, o := newPageDealer(t, n, 1, "North Gems"), observers{t, n, newClerk(t, n, 0)}
	dealer.registers("D-1", "--carat 1.05 --nature natural --wait final")
	o.clerk.open("--passphrase-file=passphrase")
	for _, node := range n.Nodes() {
		sure(0, node.WaitSize(t.Context(), sure(b.Status(t.Context())).Size))
	}
	serving, silent, leaderless := health.Node{State: health.Serving}, health.Node{State: health.Unreachable}, health.Node{State: health.NoLeader}
	mayRestart := func(node *localnet.Node) bool {
		_, err := node.Custodyd(t.Context(), "status", "--check-restart", "-c", node.ConfigPath())
		return err == nil
	}
	awaitRestart := func(node *localnet.Node) {
		end := time.Now().Add(2 * time.Minute)
		for tick := time.Tick(time.Second); !mayRestart(node); <-tick {
			if time.Now().After(end) {
				t.Fatalf("--check-restart still forbids a restart of %s", node.Member.Node)
			}
		}
	}
	waitsForC := health.Node{State: health.Waiting, WaitsFor: []string{c.Member.Node}}

	for _, incident := range []struct {
		name            string
		happens         func()
		nodes           []health.Node
		finality        health.Finality
		firstMayRestart bool
	}{
		{"all run", func() {}, []health.Node{serving, serving, serving}, health.FinalityWorks, true},
		{"two fail together", func() {
			b.Kill()
			c.Kill()
		}, []health.Node{leaderless, silent, silent}, health.Halted, false},
		{"one of them returns", func() {
			sure(0, b.Start())
		}, []health.Node{leaderless, waitsForC, silent}, health.Halted, false},
		{"its dealer is not kept waiting", func() {
			command := dealer.command("sell", "D-1", "--to", "A Customer", "--yes", "--timeout", "1h", "--passphrase-file", "passphrase")
			out, err := command.CombinedOutput()
			if exit, ok := errors.AsType[*exitError](err); !ok || exit.Code != cli.ExitUnreachable {
				t.Errorf("a sale at a waiting node: %v\n%s", err, out)
			}
		}, []health.Node{leaderless, waitsForC, silent}, health.Halted, false},
		{"the wait is ended", func() {
			if out, err := b.Custodyd(t.Context(), "stop-waiting", a.Member.Node, "-c", b.ConfigPath()); err == nil {
				t.Errorf("ended the wait for a peer that has answered: %s", out)
			}
			custodydOf(t, b, "stop-waiting", c.Member.Node, "-c", b.ConfigPath())
			dealer.registers("D-2", "--carat 2.05 --nature natural --wait final")
			awaitRestart(b) // which needs a ticket
		}, []health.Node{serving, serving, silent}, health.FinalityWorks, true},
		{"two are down", b.Kill, []health.Node{leaderless, silent, silent}, health.Halted, false},
		{"the next start has a ticket", func() { sure(0, b.Start()) }, []health.Node{serving, serving, silent}, health.FinalityWorks, true},
		{"the absent one returns", func() { sure(0, c.Start()) }, []health.Node{serving, serving, serving}, health.FinalityWorks, true},
		{"one starts on a forked folder", func() {
			c.Kill()
			sure(0, os.WriteFile(filepath.Join(c.DataDir(), "stopped.txt"), []byte("made up\ncode: forked\n"), 0o600))
			sure(0, c.Start())
		}, []health.Node{serving, serving, {State: health.Forked}}, health.FinalityWorks, false},
	} {
		incident.happens()
		end := time.Now().Add(time.Minute)
		for tick := time.Tick(200 * time.Millisecond); ; <-tick {
			wrong := o.disagreement(incident.nodes, incident.finality)
			if wrong == "" {
				break
			}
			if time.Now().After(end) {
				t.Fatalf("%s: expected %s with %s, but %s", incident.name, fmt.Sprint(incident.nodes), incident.finality, wrong)
			}
		}
		if incident.firstMayRestart {
			awaitRestart(a)
		} else if mayRestart(a) {
			t.Errorf("%s: --check-restart allows a restart", incident.name)
		}
	}
}
