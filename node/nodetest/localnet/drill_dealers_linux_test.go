package localnet_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

const (
	// patienceOfDealer is short, so that a halted ledger costs a life little time.
	patienceOfDealer = 1500 * time.Millisecond
	// patienceOfOracle is for how long an observer may be wrong, while nodes start and elect.
	patienceOfOracle = 40 * time.Second
	// An epoch ends when an image is put back, and with a recovery.
	firstEpoch  = 0
	forkedEpoch = 1
)

// trading is the dealers of a life, and all that they were told. The seller uses the Go client. The buyer uses
// `custody`, and demands the witness.
type trading struct {
	buyer     ledger.PartyID
	buyerHome string
	watches   []*dealerWatch
	stop      context.CancelFunc
	running   sync.WaitGroup
	// unqualified are the acceptances that the buyer's program has reported as a success.
	unqualified []string
	wasAccused  atomic.Bool // a Go client has accused a node

	mu       sync.Mutex
	epoch    int
	receipts []heldReceipt
}

// heldReceipt is an answer to a write.
type heldReceipt struct {
	ledger.Receipt
	proof        *client.Proof // nil unless the entry was final
	began, ended int           // the epochs of the call
}

func (t *trading) beginEpoch() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.epoch++
}

func (t *trading) snapshot() (epoch int, receipts []heldReceipt) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.epoch, t.receipts
}

// dealerWatch is a watch of the log that begins at one node, and begins again after each error.
type dealerWatch struct{ next, errors atomic.Uint64 }

func (l *life) startTrade() {
	t := &l.trading
	l.admitBuyer()
	var ctx context.Context
	ctx, t.stop = context.WithCancel(l.ctx)
	t.running.Go(func() { // some write is under way whenever an incident strikes
		for pass(ctx, drillPause) {
			if stone, err := l.dealers[2].Register(trade.Polished(140_000, nil)); err == nil {
				l.write(stone, l.Nodes()...)
			}
		}
	})
	for _, node := range l.Nodes() {
		watch := &dealerWatch{}
		t.watches = append(t.watches, watch)
		t.running.Go(func() {
			for pass(ctx, drillPause) {
				l.watchOnce(ctx, watch, append([]*localnet.Node{node}, l.others(node)...))
			}
		})
	}
}

// asBuyer returns the line of a command on the buyer's computer.
func (l *life) asBuyer(command string) string {
	return fmt.Sprintf("CUSTODY_HOME=%s custody %s --passphrase-file %s/passphrase", l.trading.buyerHome, command, l.desk)
}

// admitBuyer takes the way of an invitation, which gives the buyer a private book.
func (l *life) admitBuyer() {
	t, sponsor, letter := &l.trading, l.Nodes()[0], filepath.Join(l.desk, "letter.txt")
	t.buyerHome = l.t.TempDir()
	l.shell(l.asClerk(sponsor, "party invite --name 'Example Buyer' --country BE --out "+letter))
	var request struct{ Party, Words string }
	l.must(decodeFirst(l.shell(l.asBuyer(fmt.Sprintf("join %s --no-wait --sheet %[1]s.sheet --work-factor 4 -o json", letter))), &request))
	l.shell(l.asClerk(sponsor, fmt.Sprintf("party admit 'Example Buyer' --words %q --wait final", request.Words)))
	l.shell(l.asBuyer("join"))
	l.shell(l.asBuyer("witness demand " + l.auditing.key.String()))
	var err error
	t.buyer, err = ledger.ParsePartyID(request.Party)
	l.must(err)
}

// dealerAt returns a client that remembers nothing, and so follows whatever history the nodes have.
func (l *life) dealerAt(nodes ...*localnet.Node) *client.Client {
	config := client.Config{Genesis: l.Genesis(), Login: l.AuditorLogin, Patience: patienceOfDealer, AttemptTimeout: patienceOfDealer}
	for _, node := range nodes {
		config.Addresses = append(config.Addresses, node.ClientAddress)
	}
	c, err := client.New(config)
	if err != nil {
		panic(err) // the configuration is the same each time
	}
	return c
}

func (l *life) watchOnce(ctx context.Context, watch *dealerWatch, nodes []*localnet.Node) {
	c := l.dealerAt(nodes...)
	defer c.Close()
	for entry, err := range c.Watch(ctx, 0, nil) {
		if err == nil {
			watch.next.Store(entry.Index + 1)
		} else if ctx.Err() == nil {
			l.wantNamed(err)
			watch.errors.Add(1)
		}
	}
}

func (l *life) wantNamed(err error) {
	switch {
	case errors.Is(err, client.ErrTampered):
		l.t.Logf("a dealer's client says: %v", err)
		l.trading.wasAccused.Store(true)
	case errors.Is(err, client.ErrUnreachable), errors.Is(err, client.ErrOutcomeUnknown), errors.Is(err, client.ErrRefused):
	default:
		l.report(noSilence, "an error of no kind: %v", err)
	}
}

// write sends an event to some nodes, and keeps the answer. It may be called from any goroutine.
func (l *life) write(event ledger.SignedEvent, nodes ...*localnet.Node) (receipt *ledger.Receipt, isFinal bool) {
	t := &l.trading
	c := l.dealerAt(nodes...)
	defer c.Close()
	ctx, cancel := context.WithTimeout(l.ctx, callDeadline)
	defer cancel()
	began, _ := t.snapshot()
	answer, proof, err := c.AppendFinal(ctx, event)
	if ctx.Err() != nil {
		l.report(noSilence, "a write with a patience of %v has no answer after %v", patienceOfDealer, callDeadline)
	}
	if err != nil {
		l.wantNamed(err)
		return nil, false
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.receipts = append(t.receipts, heldReceipt{Receipt: answer, proof: proof, began: began, ended: t.epoch})
	return &answer, proof != nil
}

// deal sells a new stone to the buyer, as far as the ledger permits.
func (l *life) deal() {
	l.noteVerifiedHead()
	stone := l.stone()
	offer, err := l.dealers[0].Offer(client.RegisteredRef(stone), client.Sale(l.trading.buyer))
	l.must(err)
	for _, event := range []ledger.SignedEvent{stone, offer} {
		if receipt, _ := l.write(event, l.Nodes()...); receipt == nil {
			l.tell("no deal")
			return
		}
	}
	code, printed := l.run(l.asBuyer(fmt.Sprintf("receive %s --yes -o json --timeout 2s", client.RegisteredItem(stone))))
	l.tell("the buyer receives, with exit code %d", code)
	if (code == exitFault || code == exitLocal) && !l.mayLose {
		l.violate(fairVerdict, "the buyer's program ends with exit code %d on an honest ledger:\n%s", code, printed)
	}
	if code != 0 {
		return
	}
	var acceptance struct {
		Event string
		Index uint64
	}
	if err := decodeFirst(printed, &acceptance); err != nil || acceptance.Index == 0 {
		l.t.Fatalf("receive names no entry: %v\n%s", err, printed)
	}
	if cosigned := l.auditing.cosignedSize(); cosigned <= acceptance.Index {
		l.violate(witnessedSuccess, "the buyer was told of success for entry %d, and the witness has cosigned %d entries:\n%s", acceptance.Index, cosigned, printed)
	}
	l.trading.unqualified = append(l.trading.unqualified, acceptance.Event)
}

// newestProof returns the dealers' newest final receipt from an epoch, or nil.
func (t *trading) newestProof(epoch int) (newest *client.Proof) {
	_, receipts := t.snapshot()
	for _, r := range receipts {
		if r.proof != nil && r.ended == epoch && (newest == nil || r.Index > newest.Index) {
			newest = r.proof
		}
	}
	return newest
}

func (l *life) saveFirstHistorysReceipt() (path string) {
	path = filepath.Join(l.desk, "receipt")
	l.must(os.WriteFile(path, l.trading.newestProof(firstEpoch).Text, 0o600))
	return path
}

// openInboxes is what the associations ask of all dealers after a recovery. Their programs hand over what was lost.
func (l *life) openInboxes() {
	l.run(l.asBuyer("inbox"))
	if dropped := l.trading.newestProof(forkedEpoch); l.hadFork && dropped != nil {
		c := l.dealerAt(l.members()...)
		defer c.Close()
		_, note, _ := bytes.Cut(dropped.Text, []byte("\n\n"))
		if _, err := c.ReportLoss(l.ctx, note); err != nil {
			l.wantNamed(err)
		}
	}
}

// observe checks what the operators, the watching dealers and the auditor are told now.
func (l *life) observe() {
	var written *ledger.Receipt
	l.eventually(trueHealth, patienceOfOracle, func() (problem string) {
		written, problem = l.compareHealthWithProbes()
		return problem
	})
	if written != nil {
		l.awaitWatches(written.Index)
	}
	l.checkVerdicts()
	if l.trading.wasAccused.Load() && !l.mayLose && l.imaged == nil {
		l.violate(fairVerdict, "a dealer's client has accused an honest node")
	}
}

// probe is the result of a write at one node.
type probe struct {
	receipt *ledger.Receipt
	isFinal bool
}

// compareHealthWithProbes compares /readyz, `custodyd status` and `custody health` with what the oracle knows, and with
// a write at each node. It returns the receipt of one of those writes, if there is any.
func (l *life) compareHealthWithProbes() (written *ledger.Receipt, problem string) {
	nodes := l.Nodes()
	probes := make([]probe, len(nodes))
	var probing sync.WaitGroup
	for i, node := range nodes {
		stone := l.stone()
		probing.Go(func() { probes[i].receipt, probes[i].isFinal = l.write(stone, node) })
	}
	var health struct{ Finality string }
	_, printed := l.run(l.asClerk(l.members()[0], "health -o json --timeout 2s"))
	_ = decodeFirst(printed, &health) // an error claims nothing
	rows := l.askStatus("--genesis " + l.GenesisPath())
	probing.Wait()

	var problems, seen []string
	for i, node := range nodes {
		name, condition, m := node.Member.Node, rows[node].Condition, l.machines[node]
		seen = append(seen, name+" "+condition)
		if probes[i].receipt != nil {
			written = probes[i].receipt
		}
		if node == l.leaver {
			continue
		}
		answers, isReady := node.Running() && !m.isFrozen, false
		if answers {
			_, isReady = get(node, "/readyz")
		}
		switch {
		case answers == (condition == "unreachable"):
			problems = append(problems, fmt.Sprintf("%s answers: %t, and status says %s", name, answers, condition))
		case isReady != (condition == "serving"):
			problems = append(problems, fmt.Sprintf("%s is ready: %t, and status says %+v", name, isReady, rows[node]))
		case isReady && probes[i].receipt == nil && !(l.ranTwice && rows[node].disagrees()):
			problems = append(problems, name+" is ready, and takes no write")
		case m.mustKeepVote && condition == "replaced":
			problems = append(problems, name+" has lost its vote to a copy, although it ran all the time")
		}
	}
	anyFinal := slices.ContainsFunc(probes, func(p probe) bool { return p.isFinal })
	deniesFinality := health.Finality == "halted" || health.Finality == "too-few-signers"
	// The probes do not ask a copy, which may be the only node that takes writes.
	if anyFinal && deniesFinality || !anyFinal && health.Finality == "works" && l.stopCopy == nil {
		problems = append(problems, fmt.Sprintf("a write becomes final: %t, and health says %s of %v", anyFinal, health.Finality, seen))
	}
	if len(problems) == 0 {
		l.tell("status: %s; finality %s", strings.Join(seen, ", "), health.Finality)
	}
	return written, strings.Join(problems, "\n")
}

// awaitWatches demands that each dealer's watch delivers a recorded entry, or ends with an error.
func (l *life) awaitWatches(index uint64) {
	for i, watch := range l.trading.watches {
		errorsBefore := watch.errors.Load()
		l.eventually(noSilence, patienceOfOracle, func() string {
			if watch.next.Load() > index || watch.errors.Load() > errorsBefore {
				return ""
			}
			return fmt.Sprintf("the watch that began at %s has given neither entry %d nor an error", l.Nodes()[i].Member.Node, index)
		})
	}
}

// checkHistory compares the final ledger with the dealers' receipts. A leaf covers all entries before it, so an entry
// that was carried over from another history has a leaf that nobody was told.
func (l *life) checkHistory(entries [][]byte) {
	leaves := map[string]merkle.Hash{}
	var recoveries []bundle.Recovery
	for _, raw := range entries {
		entry, err := ledger.DecodeEntry(raw)
		l.must(err)
		if isFromTheFuture(entry.RecordedAt) {
			l.violate(oneHistory, "entry %d is dated in the future", entry.Index)
		}
		if entry.Kind == ledger.KindRecovery {
			recoveries = append(recoveries, bundle.RecoveryOf(entry))
		} else if entry.Kind.HasEvent() {
			leaves[entry.Signed.ID().String()] = merkle.LeafHash(raw)
		}
	}
	_, receipts := l.trading.snapshot()
	for _, r := range receipts {
		leaf, isKept := leaves[r.Event.String()]
		isDeclared := slices.ContainsFunc(recoveries, func(d bundle.Recovery) bool { return d.Index <= r.Index && r.Index < d.Index+d.Lost })
		isOfDroppedHistory := l.hadFork && r.ended == forkedEpoch
		mayLoseCommitted := l.mayLose || l.imaged != nil
		switch {
		case isKept && leaf != r.Leaf && r.began == r.ended: // a call across two epochs may have sent its event to both histories
			l.violate(oneHistory, "the event of entry %d is in the ledger, after other entries than its receipt says", r.Index)
		case !isKept && r.proof != nil && !isDeclared && !isOfDroppedHistory:
			l.violate(oneHistory, "the final entry %d is lost, and the recoveries declare %+v", r.Index, recoveries)
		case !isKept && !mayLoseCommitted:
			l.violate(oneHistory, "the committed entry %d is lost", r.Index)
		}
	}
	for _, event := range l.trading.unqualified {
		if _, isKept := leaves[event]; !isKept && !l.auditing.hasGivenUp {
			l.violate(witnessedSuccess, "the buyer was told of success for event %s, which is not in the witness's history", event)
		}
	}
	l.auditing.isLossDeclared = slices.ContainsFunc(recoveries, func(d bundle.Recovery) bool { return d.Lost > 0 })
}
