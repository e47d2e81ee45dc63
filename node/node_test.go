package node

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodekey"
	"github.com/custodyledger/custodyledger/node/host/offline"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestEveryNodeTakesSubmissionsAndReads(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	seller := c.dealer(c.members[0], "Seller")
	buyer := c.dealer(c.members[1], "Buyer")
	stone := c.stone(c.members[2], seller)
	offer, err := stone.Send(seller, buyer, custodyv1.Mode_MODE_SALE)
	must(t, err)
	c.record(c.members[1], c.submission(offer))

	// A linearizable read at any node sees what was acknowledged at another.
	for _, m := range c.members {
		snapshot := c.read(m)
		item, ok := snapshot.Item(stone.Item)
		if !ok || len(item.Offers) != 1 {
			t.Errorf("%s reads %+v", m.id(), item)
		}
		must(t, snapshot.Close())
	}
	if size, _ := c.awaitEqual(); size != 5 {
		t.Errorf("%d entries", size)
	}
}

func TestClientReachesAnyNode(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	for _, m := range c.members {
		cl, err := client.New(client.Config{Genesis: c.genesis, Login: c.auditorLogin, Addresses: []string{m.id() + "=" + m.running.Addresses().Client}})
		must(t, err)
		receipt, err := cl.Append(t.Context(), c.registration(dealer))
		must(t, err)
		if _, _, err := cl.VerifyReceipt(t.Context(), receipt); err != nil {
			t.Error(err)
		}
		status, err := cl.Status(t.Context())
		must(t, err)
		if status.NodeId != m.id() || status.OpenReads || status.LocalReads || len(status.Members) != 3 || status.SoftwareVersion == "" {
			t.Errorf("status %v", status)
		}
		must(t, cl.Close())
	}
}

func TestSameEventTenTimesAtThreeNodes(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	before, _ := c.awaitEqual()
	submission := c.submission(c.registration(dealer))
	receipts := make([]ledger.Receipt, 10)
	var done sync.WaitGroup
	for i := range receipts {
		done.Go(func() { receipts[i] = c.submit(c.members[i%3], submission).Receipts[0] })
	}
	done.Wait()
	fresh := 0
	for _, r := range receipts {
		if !r.Duplicate {
			fresh++
		}
		r.Duplicate = false
		first := receipts[0]
		first.Duplicate = false
		if r != first {
			t.Errorf("receipts differ: %+v and %+v", r, first)
		}
	}
	if size, _ := c.awaitEqual(); size != before+1 {
		t.Errorf("%d entries were added", size-before)
	}
	if fresh != 1 {
		t.Errorf("%d answers say that they recorded it", fresh)
	}
}

func TestOneOfTwoOffersOnTheSameHeadStands(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	seller, one, two := c.dealer(c.members[0], "Seller"), c.dealer(c.members[0], "One"), c.dealer(c.members[0], "Two")
	for range 5 {
		stone := c.stone(c.members[0], seller)
		var outcomes [2]ledger.Outcome
		var done sync.WaitGroup
		for i, offer := range []func() (ledger.SignedEvent, error){
			func() (ledger.SignedEvent, error) { s := stone; return s.Send(seller, one, custodyv1.Mode_MODE_SALE) },
			func() (ledger.SignedEvent, error) { s := stone; return s.Send(seller, two, custodyv1.Mode_MODE_SALE) },
		} {
			event, err := offer()
			must(t, err)
			submission := c.submission(event)
			done.Go(func() { outcomes[i] = c.submit(c.members[1+i], submission) })
		}
		done.Wait()
		recorded, refused := outcomes[0], outcomes[1]
		if recorded.Rejection != nil {
			recorded, refused = refused, recorded
		}
		if recorded.Rejection != nil || refused.Rejection == nil {
			t.Fatalf("outcomes %+v", outcomes)
		}
		if reason := refused.Rejection.Reason; reason != ledger.StalePrev {
			t.Errorf("refused with %s", reason)
		}
	}
}

func TestSubmissionsSurviveTheLossOfTheLeader(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	leader, others := c.leader()

	ctx, cancel := context.WithCancel(t.Context())
	var mu sync.Mutex
	acknowledged := map[ledger.EventID]ledger.Receipt{}
	count := func() int {
		mu.Lock()
		defer mu.Unlock()
		return len(acknowledged)
	}
	var load sync.WaitGroup
	for _, m := range others {
		load.Go(func() {
			for ctx.Err() == nil {
				submission := c.submission(c.registration(dealer))
				receipt := c.record(m, submission)
				mu.Lock()
				acknowledged[receipt.Event] = receipt
				mu.Unlock()
			}
		})
	}
	eventually(t, func() error { return atLeast(count(), 20) })
	// The leader is cut off from its peers, as by a power cut of its network.
	must(t, leader.running.peers.port.Close())
	before := count()
	eventually(t, func() error { return atLeast(count(), before+20) })
	c.stop(leader)
	before = count()
	eventually(t, func() error { return atLeast(count(), before+20) })
	cancel()
	load.Wait()

	c.start(leader)
	c.awaitReady(leader)
	size, _ := c.awaitEqual()
	for _, m := range c.members {
		snapshot := c.read(m)
		for id, want := range acknowledged {
			got, ok, err := snapshot.Receipt(id)
			want.Duplicate = false
			if err != nil || !ok || got != want {
				t.Errorf("%s: receipt %+v, %v, %v; acknowledged was %+v", m.id(), got, ok, err, want)
			}
		}
		must(t, snapshot.Close())
	}
	if want := uint64(2 + len(acknowledged)); size != want {
		t.Errorf("%d entries, %d were acknowledged", size, want)
	}
}

func atLeast(have, want int) error {
	if have < want {
		return fmt.Errorf("%d of %d", have, want)
	}
	return nil
}

func TestSubmitWithoutAMajority(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	leader, others := c.leader()
	c.stop(leader)
	c.stop(others[0])
	left := others[1]
	submission := c.submission(c.registration(dealer))
	eventually(t, func() error {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		_, err := left.running.Replica().Submit(ctx, submission, contract.UntilCommitted)
		var notLeader *consensus.NotLeaderError
		if !errors.As(err, &notLeader) || notLeader.Leader != "" {
			return fmt.Errorf("got %v", err)
		}
		return nil
	})
	if _, err := left.running.Replica().Read(t.Context(), nil); err == nil {
		t.Error("a linearizable read was served without a majority")
	}
	stale := &custodyv1.Consistency{Level: &custodyv1.Consistency_Stale{Stale: true}}
	snapshot, err := left.running.Replica().Read(t.Context(), stale)
	must(t, err)
	must(t, snapshot.Close())

	c.startWithoutWaiting(leader)
	c.awaitReady(left, leader)
	c.record(left, submission)
}

func TestReadAtLeastSizeWaits(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	size, _ := c.awaitEqual()
	want := &custodyv1.Consistency{Level: &custodyv1.Consistency_AtLeastSize{AtLeastSize: size + 1}}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := c.members[1].running.Replica().Read(ctx, want); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	read := make(chan uint64)
	go func() {
		defer close(read)
		snapshot, err := c.members[1].running.Replica().Read(t.Context(), want)
		if err != nil {
			t.Error(err)
			return
		}
		read <- snapshot.Size()
		snapshot.Close()
	}()
	c.stone(c.members[0], dealer)
	if got := <-read; got < size+1 {
		t.Errorf("read at %d", got)
	}
	<-read
}

func TestRestartOfAllNodes(t *testing.T) {
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	c.stone(c.members[1], dealer)
	size, root := c.awaitEqual()
	for _, m := range c.members {
		c.stop(m)
	}
	c.start(c.members...)
	c.awaitReady(c.members...)
	if s, r := c.awaitEqual(); s != size || r != root {
		t.Errorf("after the restart %d %v, before %d %v", s, r, size, root)
	}
	c.stone(c.members[2], dealer)
}

func TestWipedNodeIsRefusedAndRejoins(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	for range 20 {
		c.stone(c.members[0], dealer)
	}
	lost := c.members[2]
	old := lost.running.server
	c.stop(lost)
	must(t, os.RemoveAll(lost.config.DataDir))

	if _, err := Start(lost.config, Options{}); !errors.Is(err, datadir.ErrNoData) ||
		!regexp.MustCompile("custodyd restore.*custodyd rejoin").MatchString(err.Error()) {
		t.Errorf("run without a folder: %v", err)
	}
	must(t, os.Mkdir(lost.config.DataDir, 0o700))
	if _, err := Start(lost.config, Options{}); !errors.Is(err, datadir.ErrNoData) {
		t.Errorf("run on an empty folder: %v", err)
	}
	if err := datadir.Found(lost.config); err == nil || !strings.Contains(err.Error(), "founded before") {
		t.Errorf("founded twice: %v", err)
	}
	server, err := offline.Rejoin(lost.config, false, rand.Reader)
	must(t, err)
	if server.Node != old.Node || server == old {
		t.Errorf("new server %s, old %s", server, old)
	}
	c.start(lost)
	c.awaitReady(lost)
	eventually(t, func() error {
		if !isVoter(c.members[0], server) || isVoter(c.members[0], old) {
			return errors.New("the servers have not been exchanged")
		}
		return nil
	})
	c.stone(lost, dealer)
	c.awaitEqual()
	eventually(t, func() error {
		folder, _, err := datadir.Open(lost.config.DataDir, old.Node, c.id)
		if err == nil && !folder.Joined {
			err = errors.New("not noted as joined")
		}
		return err
	})

	// It votes: one of the others may fail now.
	c.stop(c.members[0])
	c.awaitReady(c.members[1], lost)
	c.stone(lost, dealer)
}

func TestRejoinKeepsTheLedger(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	dealer := c.dealer(c.members[0], "Dealer")
	c.stone(c.members[0], dealer)
	lost := c.members[1]
	c.awaitEqual()
	c.stop(lost)
	if _, err := offline.Rejoin(lost.config, false, rand.Reader); err == nil || !strings.Contains(err.Error(), "--keep-ledger") {
		t.Errorf("rejoin over a folder: %v", err)
	}
	must(t, os.RemoveAll(filepath.Join(lost.config.DataDir, datadir.RaftFolder)))
	if _, err := Start(lost.config, Options{}); !errors.Is(err, consensus.ErrStateLost) || !strings.Contains(err.Error(), "custodyd rejoin") {
		t.Errorf("run without the raft log: %v", err)
	}
	must(t, os.Mkdir(filepath.Join(lost.config.DataDir, datadir.RaftFolder), 0o700))
	if _, err := Start(lost.config, Options{}); !errors.Is(err, consensus.ErrStateLost) {
		t.Errorf("run with an empty raft log: %v", err)
	}
	c.stone(c.members[0], dealer)
	server, err := offline.Rejoin(lost.config, true, rand.Reader)
	must(t, err)
	c.start(lost)
	c.awaitReady(lost)
	eventually(t, func() error {
		if !isVoter(c.members[0], server) {
			return errors.New("has no vote yet")
		}
		return nil
	})
	c.stone(lost, dealer)
	c.awaitEqual()
}

func TestStartRefusesWhatDoesNotBelongTogether(t *testing.T) {
	t.Parallel()
	// Only on rules version 1 does the genesis name every node that there will ever be.
	c, other := foundOn(t, ledger.RulesVersion1), found(t)
	good := c.members[0].config
	for name, change := range map[string]func(*config.Config){
		"needs another genesis": func(c *config.Config) { c.Genesis = other.members[0].config.Genesis },
		"keys of node":          func(c *config.Config) { c.IdentityDir = other.members[0].config.IdentityDir },
		"that of node node-1":   func(config *config.Config) { config.DataDir = c.members[1].config.DataDir },
		"belongs to ledger":     func(c *config.Config) { c.DataDir = other.members[0].config.DataDir },
		"no such node":          func(c *config.Config) { c.PeerAddresses = map[string]string{"node-9": "127.0.0.1:1"} },
		"custodyd init node":    func(c *config.Config) { c.IdentityDir += "-missing" },
		"custodyd init genesis": func(c *config.Config) { c.Genesis += "-missing" },
		"data_dir":              func(c *config.Config) { c.DataDir = "" },
	} {
		config := good
		change(&config)
		n, err := Start(config, Options{})
		if err == nil {
			t.Errorf("%s: started", name)
			n.Close()
			continue
		}
		if want := map[string]string{"needs another genesis": "belongs to ledger", "keys of node": "names other keys"}[name]; want != "" {
			name = want
		}
		if !strings.Contains(err.Error(), name) {
			t.Errorf("expected %q in: %v", name, err)
		}
	}
}

func TestPortInUseIsSaid(t *testing.T) {
	t.Parallel()
	c := found(t)
	config := c.members[0].config
	listener, err := net.Listen("tcp", config.ClientListen)
	must(t, err)
	defer listener.Close()
	if _, err := Start(config, Options{}); err == nil || !strings.Contains(err.Error(), "client_listen") {
		t.Errorf("got %v", err)
	}
}

func TestFoundingContinuesAfterACrash(t *testing.T) {
	t.Parallel()
	c := found(t)
	config := c.members[0].config
	// As if the process had died between the marker and the last rename.
	must(t, os.Rename(config.DataDir, config.DataDir+".founding"))
	must(t, datadir.Found(config))
	// As if it had died before the marker: what is there is thrown away.
	config = c.members[1].config
	must(t, os.Remove(filepath.Join(config.IdentityDir, identity.FoundedFile)))
	must(t, os.RemoveAll(config.DataDir))
	must(t, os.MkdirAll(filepath.Join(config.DataDir+".founding", datadir.LedgerFolder), 0o700))
	must(t, datadir.Found(config))
	c.start(c.members...)
	c.awaitReady(c.members...)
}

func TestHTTPOfANode(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	c.dealer(c.members[0], "Dealer")
	c.awaitEqual()
	get := func(m *member, path string) (int, string) {
		response, err := http.Get("http://" + m.running.Addresses().HTTP + path)
		must(t, err)
		defer response.Body.Close()
		defer http.DefaultClient.CloseIdleConnections()
		b, err := io.ReadAll(response.Body)
		must(t, err)
		return response.StatusCode, string(b)
	}
	for _, m := range c.members {
		eventually(t, func() error { // on a busy machine, a node can miss its leader for a moment
			if code, body := get(m, "/readyz"); code != 200 {
				return fmt.Errorf("readyz: %d %q", code, body)
			}
			if _, body := get(m, "/metrics"); !strings.Contains(body, "custody_ledger_entries 2") || !strings.Contains(body, "custody_ready 1") {
				return fmt.Errorf("metrics: %s", body)
			}
			return nil
		})
	}
	_, others := c.leader()
	c.stop(others[0])
	leader, _ := c.leader()
	c.stop(leader)
	eventually(t, func() error {
		if code, body := get(others[1], "/readyz"); code != 503 || !strings.Contains(body, "no leader") {
			return fmt.Errorf("readyz: %d %q", code, body)
		}
		return nil
	})
}

// TestProcessMetrics is the one test that installs raft's figures, which are
// kept once in a process.
func TestProcessMetrics(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := found(t)
	c.startWith(func(m *member, options *Options) { options.ProcessMetrics = m == c.members[0] }, c.members...)
	c.awaitReady(c.members...)
	families, err := c.members[0].running.Metrics().Gather()
	must(t, err)
	raft, process := 0, 0
	for _, f := range families {
		if strings.HasPrefix(f.GetName(), "raft_") {
			raft++
		}
		if strings.HasPrefix(f.GetName(), "go_") || strings.HasPrefix(f.GetName(), "process_") {
			process++
		}
	}
	if raft == 0 || process == 0 {
		t.Errorf("%d families of raft, %d of the process", raft, process)
	}
}

func TestManualListsEveryMetric(t *testing.T) {
	t.Parallel()
	manual, err := os.ReadFile("../docs/reference/metrics.md")
	must(t, err)
	c := found(t)
	first := c.members[0]
	first.config.Backups.Dir = t.TempDir()
	c.start(c.members...)
	c.awaitReady(first)
	descriptions := make(chan *prometheus.Desc, 1000)
	first.running.registry.Describe(descriptions)
	if close(descriptions); len(descriptions) < 40 {
		t.Fatalf("the node describes only %d metrics", len(descriptions))
	}
	for description := range descriptions {
		name := regexp.MustCompile(`custody_\w+`).FindString(description.String())
		if !regexp.MustCompile("`" + name + "[`{]").Match(manual) {
			t.Errorf("docs/reference/metrics.md lacks %s", description)
		}
	}
}

func TestRunEndsWithItsContext(t *testing.T) {
	t.Parallel()
	c := found(t)
	for i, m := range c.members {
		waits := i == 0 // the first node ends while it waits, and the others once they run
		if !waits {
			c.endWaits(m)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- Run(ctx, m.config, Options{}) }()
		if waits {
			c.awaitWaiting(m, "node-1", "node-2")
		} else {
			asking, err := client.New(client.Config{Genesis: c.genesis, Addresses: []string{m.config.ClientListen}})
			must(t, err)
			eventually(t, func() error { return second(asking.Status(ctx)) })
			must(t, asking.Close())
		}
		cancel()
		must(t, <-done)
	}
}

func TestHugeFilesAreRefusedByTheirSize(t *testing.T) {
	t.Parallel()
	c := found(t).members[0].config
	paths := []string{c.Genesis, filepath.Join(c.DataDir, datadir.ServerFile)}
	for _, name := range []string{nodekey.PartFile, identity.TLSCertFile, identity.TLSKeyFile, "log.key"} {
		paths = append(paths, filepath.Join(c.IdentityDir, name))
	}
	for _, path := range paths {
		info, err := os.Stat(path)
		must(t, err)
		must(t, os.Truncate(path, 3<<30))
		_, startErr := Start(c, Options{})
		_, configErr := config.Load(path)
		_, readersErr := config.ReadReaders(path)
		for _, err := range []error{startErr, configErr, readersErr} {
			if err == nil || !strings.Contains(err.Error(), path+" has more than") {
				t.Errorf("%s: %v", path, err)
			}
		}
		must(t, os.Truncate(path, info.Size()))
	}
}
