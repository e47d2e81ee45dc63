package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

// busyLedger has three nodes, an auditor's witness, a shop with made-up stones, and another dealer who keeps appending.
type busyLedger struct {
	t       *testing.T
	shop    *pageDealer
	witness *exec.Cmd
	key     checkpoint.Key

	appended atomic.Int64
}

func newBusyLedger(t *testing.T, items, eventsPerSecond int) *busyLedger {
	n := sure(localnet.Found(t.Context(), localnet.Options{Dir: t.TempDir(), Program: programtest.Path(t, "custodyd")}))
	t.Cleanup(n.Close)
	l := &busyLedger{t: t}
	l.startWitness(n)
	sure(0, n.Start(t.Context()))

	l.shop = newPageDealer(t, n, 0, "Corner Shop")
	l.shop.importPieces(items)
	l.shop.types("inbox") // the book catches up with the import
	l.shop.types("policy", "--witness", l.key.String(), "--out", "policy.txt")
	sure(0, os.WriteFile(filepath.Join(l.shop.home, "genesis.json"), n.Genesis(), 0o600))
	l.await("the witness's first signature", func() bool {
		c := sure(n.NewClient(0))
		defer c.Close()
		_, members, err := c.PolicyBundle(t.Context())
		if err == nil {
			_, err = l.key.Verify(members.Note)
		}
		return err == nil
	})
	l.keepAppending(n, eventsPerSecond)
	return l
}

func (l *busyLedger) await(what string, holds func() bool) {
	deadline := time.After(2 * time.Minute)
	for poll := time.Tick(50 * time.Millisecond); !holds(); {
		select {
		case <-poll:
		case <-deadline:
			l.t.Fatalf("waited in vain for %s", what)
		}
	}
}

func (l *busyLedger) startWitness(n *localnet.Net) {
	address := sure(localnet.FreeAddress())
	l.witness = exec.Command(programtest.Path(l.t, "custody-audit"), "watch", "--genesis", n.GenesisPath(), "--state", "state",
		"--timeout", "10s", "--witness", "audit.example.org", "--witness-listen", address, "--key", "auditor.key", "--passphrase-file", "passphrase")
	l.witness.Dir = l.t.TempDir()
	sure(0, os.WriteFile(filepath.Join(l.witness.Dir, "passphrase"), []byte(testPassphrase), 0o600))
	sure(0, keyfile.Create(filepath.Join(l.witness.Dir, "auditor.key"), keyfile.Key{Private: n.Auditor}, []byte(testPassphrase), keyfile.Options{WorkFactor: 4}))
	sure(0, l.witness.Start())
	l.t.Cleanup(l.stopWitness)
	l.await("the witness's key", func() bool {
		published, _ := os.ReadFile(filepath.Join(l.witness.Dir, "state.witness", "public-key.txt"))
		var err error
		l.key, err = checkpoint.ParseKey(strings.TrimSpace(string(published)))
		return err == nil
	})
	for _, node := range n.Nodes() {
		sure(0, node.Configure(fmt.Sprintf("witnesses: [{name: auditor, vkey: %q, url: 'http://%s'}]\n", l.key, address)))
	}
}

func (l *busyLedger) stopWitness() {
	_ = l.witness.Process.Kill() // it may have been stopped before
	_ = l.witness.Wait()
}

// keepAppending registers stones in groups until the test ends. A machine that cannot keep the rate appends fewer.
func (l *busyLedger) keepAppending(n *localnet.Net, eventsPerSecond int) {
	const groupsPerSecond, writers = 20, 8
	author, c := newPageDealer(l.t, n, 1, "Busy Shop").author, sure(n.NewClient(1))
	ctx, stop := context.WithCancel(context.Background())
	due := time.Tick(time.Second / groupsPerSecond)
	var running sync.WaitGroup
	for range writers {
		running.Go(func() {
			for ctx.Err() == nil {
				<-due
				writes := make([]client.Write, eventsPerSecond/groupsPerSecond)
				inGroup := author.In(sure(client.NewGroup(rand.Reader, len(writes))))
				for i := range writes {
					writes[i].Event = sure(inGroup.Register(trade.Polished(140_000, nil)))
				}
				receipts, _ := c.AppendGroup(ctx, writes) // only what was appended counts
				l.appended.Add(int64(len(receipts)))
			}
		})
	}
	l.t.Cleanup(func() {
		stop()
		running.Wait()
		c.Close()
	})
}

// declare makes a signed declaration, and reports whether it passes the witness's policy. The shop must have been
// told exactly if it does not. Without the demand, the declaration must verify.
func (l *busyLedger) declare(folder string, flags ...string) (isWitnessed bool) {
	t := l.t
	t.Helper()
	told := l.shop.types(append([]string{"declare", "--all", "--out", folder}, flags...)...)
	var result struct {
		Code      string
		Signed    bool
		SignedBy  []string `json:"signed_by"`
		Witnesses []string
	}
	out, err := l.shop.command("verify", folder, "--policy", "policy.txt", "-o", "json").CombinedOutput()
	sure(0, json.Unmarshal(out, &result))
	isWitnessed = err == nil
	switch {
	case isWitnessed == strings.Contains(told, l.key.Name):
		t.Errorf("%s: witnessed is %t, but the shop was told:\n%s", folder, isWitnessed, told)
	case isWitnessed && (!result.Signed || len(result.SignedBy) < 2 || !slices.Equal(result.Witnesses, []string{l.key.Name})):
		t.Errorf("%s: %+v", folder, result)
	case !isWitnessed && !strings.Contains(string(out), `"code": "not-witnessed"`):
		t.Errorf("%s: %s", folder, out)
	}
	withoutDemand := newInvocation(t, l.shop.home, []string{"HOME=" + t.TempDir()}, "verify", folder, "--genesis", "genesis.json")
	if out, err := withoutDemand.CombinedOutput(); err != nil {
		t.Errorf("%s: without the demand for a witness: %v\n%s", folder, err, out)
	}
	return isWitnessed
}

// countWitnessed stops when enough declarations have passed.
func (l *busyLedger) countWitnessed(name string, tries, enough int, flags ...string) (passed int) {
	for try := 0; try < tries && passed < enough; try++ {
		began, before := time.Now(), l.appended.Load()
		isWitnessed := l.declare(fmt.Sprint(name, try), flags...)
		if isWitnessed {
			passed++
		}
		took := time.Since(began).Seconds()
		l.t.Logf("%s %d: witnessed is %t; %.0f s with its checks, at %.0f events a second",
			name, try+1, isWitnessed, took, float64(l.appended.Load()-before)/took)
	}
	return passed
}

// The goods take two requests for summaries, which have different sizes on a busy ledger.
func TestDeclarationIsWitnessed(t *testing.T) {
	suitetest.NeedLong(t)
	l := newBusyLedger(t, 510, 40)
	if l.countWitnessed("summaries", 5, 1, "--for", "US") == 0 || l.countWitnessed("whole-stock", 5, 1) == 0 {
		t.Error("no declaration passes the witness's policy")
	}
	l.stopWitness()
	before := l.appended.Load()
	l.await("an entry that the witness has not seen", func() bool { return l.appended.Load() > before+20 })
	if l.declare("unwitnessed", "--for", "US") {
		t.Error("a declaration passes the policy of a witness that is down")
	}
}

func TestLargeWitnessedDeclaration(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("declares 4,500 pieces ten times on a busy ledger; set CUSTODY_LARGE_STOCK")
	}
	l := newBusyLedger(t, 4_500, 1_000)
	if passed := l.countWitnessed("summaries", 10, 10, "--for", "US"); passed < 9 {
		t.Errorf("%d of 10 declarations pass the witness's policy, expected 9", passed)
	}
}
