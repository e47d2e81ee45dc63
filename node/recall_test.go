package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// takeImage copies the data and identity folders of a stopped node. The returned function puts both back.
func (c *cluster) takeImage(m *member) (restore func()) {
	machine, image := filepath.Dir(m.config.DataDir), filepath.Join(c.tb.TempDir(), "image")
	must(c.tb, exec.Command("cp", "-a", machine, image).Run()) // with the modes of the keys
	return func() {
		must(c.tb, os.RemoveAll(machine))
		must(c.tb, exec.Command("cp", "-a", image, machine).Run())
	}
}

// startLater starts a node whose start may wait. The returned function waits for the end of the start.
func (c *cluster) startLater(ctx context.Context, m *member) (started func() error) {
	var n *Node
	done := make(chan error, 1)
	go func() {
		var err error
		n, err = StartUntil(ctx, m.config, Options{Logger: testLogger(c.tb), LogFileBytes: 2 << 20})
		done <- err
	}()
	return func() error {
		err := <-done
		m.running = n
		return err
	}
}

// awaitWaiting waits until a node tells its clients that it waits for exactly these peers.
func (c *cluster) awaitWaiting(m *member, peers ...string) {
	c.tb.Helper()
	asking, err := client.New(client.Config{Genesis: c.genesis, Addresses: []string{m.config.ClientListen}, Patience: time.Hour})
	must(c.tb, err)
	defer asking.Close()
	eventually(c.tb, func() error {
		_, err := asking.Status(c.tb.Context())
		if outage, ok := errors.AsType[*client.Unreachable](err); ok && outage.Ended == nil {
			if refusal, ok := errors.AsType[*contract.NotServing](outage.Causes[0].Err); ok && slices.Equal(refusal.Status.WaitsFor, peers) {
				return nil
			}
		}
		return fmt.Errorf("the answer is %v", err)
	})
}

// lostFinalEntry is a stopped cluster. Its first node is back at an image from before an entry that only the
// first two nodes have made final.
type lostFinalEntry struct {
	*cluster
	restored, signer, laggard *member
	dealer                    trade.Dealer
	note                      []byte // the final checkpoint over that entry
}

func loseFinalEntry(t *testing.T) lostFinalEntry {
	c := serve(t)
	l := lostFinalEntry{cluster: c, restored: c.members[0], signer: c.members[1], laggard: c.members[2], dealer: c.dealer(c.members[0], "Dealer")}
	size, _ := c.awaitEqual()
	c.awaitFinal(size, c.members...)
	c.stop(l.restored)
	restore := c.takeImage(l.restored)
	c.stop(l.laggard)
	c.startWithoutWaiting(l.restored)
	c.stone(l.signer, l.dealer)
	c.awaitFinal(size+1, l.restored, l.signer)
	final, _ := l.signer.running.store.Final()
	l.note = final.Note
	c.stop(l.signer)
	c.stop(l.restored)
	restore()
	return l
}

func TestARestoredNodeWaitsForThePeerThatKnows(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	l := loseFinalEntry(t)
	l.restored.config.HTTPListen = freeAddress(t)

	// A signal ends the wait, and leaves the node able to start again.
	ctx, signal := context.WithCancel(t.Context())
	started := l.startLater(ctx, l.restored)
	l.awaitWaiting(l.restored, "node-1", "node-2")
	signal()
	if err := started(); !errors.Is(err, errStartEnded) {
		t.Fatalf("after the signal: %v", err)
	}

	started = l.startLater(t.Context(), l.restored)
	l.startWithoutWaiting(l.laggard)
	l.awaitWaiting(l.restored, "node-1")
	l.startWithoutWaiting(l.signer) // the restored node may be gone before it answers
	if err := started(); !errors.Is(err, cosign.ErrRolledBack) {
		t.Fatalf("once the signer is back: %v", err)
	}
	if err := datadir.KnownStop(l.restored.config.DataDir); !errors.Is(err, cosign.ErrRolledBack) {
		t.Errorf("the next start would find: %v", err)
	}
	size, _ := l.signer.running.store.Head()
	l.awaitFinal(size, l.signer, l.laggard)
}

func TestAnEndedWaitIsNoAnswer(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := serve(t)
	alone := c.members[0]
	c.dealer(alone, "Dealer")
	c.awaitEqual()
	for _, m := range c.members {
		c.stop(m)
	}
	alone.config.ClientSocket = filepath.Join(shortTempDir(t), "client.sock")
	started := c.startLater(t.Context(), alone)
	c.awaitWaiting(alone, "node-1", "node-2")

	conn, err := grpc.NewClient("passthrough:///"+alone.config.ClientListen, grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{InsecureSkipVerify: true})))
	must(t, err)
	defer conn.Close()
	_, err = custodyv1.NewStartServiceClient(conn).StopWaiting(t.Context(), &custodyv1.StopWaitingRequest{Peer: "node-1"})
	if status.Code(err) != codes.PermissionDenied {
		t.Fatalf("a caller on the client port: %v", err)
	}
	for i, peer := range []string{"node-1", "node-2"} {
		if left, err := offline.StopWaiting(t.Context(), alone.config, peer); err != nil || len(left) != 1-i {
			t.Fatalf("after ending the wait for %s: %v, %v", peer, left, err)
		}
	}
	must(t, started())
	eventually(t, func() error {
		if !hasAlarm(alone, cosign.AlarmRecall) {
			return errors.New("the node would sign, although no peer has said what it once signed")
		}
		return nil
	})
	if _, err := offline.StopWaiting(t.Context(), alone.config, "node-1"); err == nil {
		t.Error("ended a wait of a node that has started")
	}
}

// shortTempDir returns a folder whose path leaves room for the name of a socket.
func shortTempDir(t testing.TB) string {
	dir, err := os.MkdirTemp("", "node")
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

func TestFoundersWaitForALateFounder(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := found(t)
	early, late := c.members[:2], c.members[2]
	var starts []func() error
	for _, m := range early {
		m.config.ClientSocket = filepath.Join(shortTempDir(t), "client.sock")
		starts = append(starts, c.startLater(t.Context(), m))
	}
	for _, m := range early {
		c.awaitWaiting(m, "node-2")
	}
	for i, m := range early {
		_, err := offline.StopWaiting(t.Context(), m.config, "node-2")
		must(t, errors.Join(err, starts[i]()))
	}
	dealer := c.dealer(early[0], "Dealer")
	c.awaitFinal(2, early...)
	c.start(late)
	c.awaitCosigned(late, dealer)

	for _, m := range c.members {
		c.stop(m)
	}
	c.start(c.members...)
	for _, m := range c.members {
		c.awaitCosigned(m, dealer)
	}
}

// The image was taken after the installation, so the restored node looks like a founder that has never run.
func TestAnImageFromBeforeTheFirstStartWaitsToo(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := found(t)
	restored, signer, laggard := c.members[0], c.members[1], c.members[2]
	restore := c.takeImage(restored)
	c.start(c.members...)
	c.stop(laggard)
	c.dealer(signer, "Dealer")
	c.awaitFinal(2, restored, signer)
	c.stop(signer)
	c.stop(restored)
	restore()

	c.startWithoutWaiting(laggard)
	started := c.startLater(t.Context(), restored)
	c.awaitWaiting(restored, "node-1")
	c.startWithoutWaiting(signer)
	if err := started(); !errors.Is(err, cosign.ErrRolledBack) {
		t.Fatalf("once the signer is back: %v", err)
	}
}

// The dead node stays in force until the handover, which needs its replacement.
func TestAReplacementDoesNotWaitForTheDeadNode(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	c := serveInParallel(t)
	a, b, dead := c.members[0], c.members[1], c.members[2]
	c.awaitSettled(3, c.members...)
	c.stop(dead)
	next := c.newMachine("node-2b", "guild-2.example.org", dead.key)
	c.bringIn(next, &custodyv1.MembersPropose{RemoveNode: "node-2"}, nil, dead, a)
	c.awaitSettled(3, a, b, next)

	// Once it is in force, the replacement waits like any other node.
	c.stop(next)
	c.stop(b)
	next.config.ClientSocket = filepath.Join(shortTempDir(t), "client.sock")
	started := c.startLater(t.Context(), next)
	eventually(t, func() error { return second(offline.StopWaiting(t.Context(), next.config, "node-1")) })
	must(t, started())
}

// A node must not wait forever for a peer that left while it was away, nor for peers that have voted it out.
func TestWaitingFollowsChangesOfMembers(t *testing.T) {
	suitetest.NeedLong(t)
	c := serveInParallel(t)
	leaving, staying, away := c.members[0], c.members[1], c.members[2]
	c.awaitSettled(3, c.members...)
	c.stop(away)
	fourth := c.addAssociation(3, leaving, staying)
	c.awaitSettled(4, leaving, staying, fourth)
	fifth := c.addAssociation(4, leaving, staying, fourth)
	c.awaitSettled(5, leaving, staying, fourth, fifth)
	c.carry(c.removal(leaving), nil, staying, fourth, fifth)
	c.awaitSettled(4, staying, fourth, fifth)
	c.stop(leaving)

	c.start(away)
	c.awaitSettled(4, away, staying, fourth, fifth)

	c.stop(away)
	c.carry(c.removal(away), nil, staying, fourth, fifth)
	c.awaitSettled(3, staying, fourth, fifth)
	c.start(away) // it serves its former members' backups
}

func TestReportOfALossRaisesAnAlarmAndStopsNobody(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	l := loseFinalEntry(t)
	running := []*member{l.restored, l.laggard}
	l.startWithoutWaiting(running...)
	l.awaitReady(running...)
	reporter, err := client.New(client.Config{Genesis: l.genesis, Addresses: []string{l.restored.config.ClientListen, l.laggard.config.ClientListen}})
	must(t, err)
	defer reporter.Close()
	expect := func(what string, note []byte, alarmed ...*member) {
		t.Helper()
		if alarms, _ := reporter.ReportLoss(t.Context(), note); alarms != len(alarmed) {
			t.Errorf("%s: %d alarms, expected %d", what, alarms, len(alarmed))
		}
		for _, m := range running {
			if has := hasAlarm(m, alarmEntriesLost); has != slices.Contains(alarmed, m) {
				t.Errorf("%s: the alarm at %s is %t", what, m.id(), has)
			}
		}
	}

	kept, _ := l.restored.running.store.Final()
	expect("a checkpoint of this ledger", kept.Note)
	expect("no checkpoint", []byte("made up"))
	lost, err := checkpoint.ParseNote(l.note)
	must(t, err)
	for leftOut := range lost.Signatures {
		if lost.Signatures[leftOut].Name != lost.Origin { // a cosignature
			short := checkpoint.Note{Checkpoint: lost.Checkpoint, Signatures: slices.Delete(slices.Clone(lost.Signatures), leftOut, leftOut+1)}
			expect("a checkpoint without a quorum", short.Encode())
		}
	}
	expect("a checkpoint beyond the ledger", l.note, l.restored) // to the laggard, it only shows that it lags

	// Trade goes on, and the checkpoint then contradicts both ledgers.
	l.stone(l.laggard, l.dealer)
	l.awaitFinal(lost.Size, running...)
	expect("a checkpoint of another history", l.note, running...)

	// The alarm outlasts a restart, and ends with its file.
	l.stop(l.laggard)
	l.startWithoutWaiting(l.laggard)
	awaitAlarm := func(want bool) {
		eventually(t, func() error {
			if hasAlarm(l.laggard, alarmEntriesLost) != want {
				return fmt.Errorf("the alarm is not %t", want)
			}
			return nil
		})
	}
	awaitAlarm(true)
	files, err := filepath.Glob(filepath.Join(l.laggard.config.DataDir, datadir.EvidenceFolder, reportKind+"-*"))
	if err != nil || len(files) != 1 {
		t.Fatalf("kept %v, %v", files, err)
	}
	must(t, os.Remove(files[0]))
	awaitAlarm(false)
}

func hasAlarm(m *member, kind string) bool {
	return slices.ContainsFunc(m.running.cosigner.Load().Alarms(), func(alarm string) bool { return strings.HasPrefix(alarm, kind+":") })
}
