package localnet_test

import (
	"context"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	transfersCount = 100
	killsCount     = 5 // of each program, in the middle of a step
)

// TestDealerPrograms takes the complete programs in scripts/first through a timeout, a dead node and SIGKILL, under
// confidential trade.
func TestDealerPrograms(t *testing.T) {
	needOperations(t)
	for _, language := range []string{"Go", "TypeScript", "Python"} {
		t.Run(language, func(t *testing.T) {
			m := newMarket(t, language)
			m.offerWhatMustNotBeAccepted()
			m.loseAnAnswer()
			m.Nodes()[0].Kill() // the node that every program tries first
			m.killAtRandom()
			m.checkRecordedOnce()
			m.checkOtherValuesAreNotTakenForDone()
			m.checkRefusal()
			m.checkUnreachable()
		})
	}
}

// market is a ledger with a seller and a buyer, which run the same program.
type market struct {
	*network
	dir           string
	seller, buyer *dealerProgram
	firstIndex    uint64 // of the entries that the programs write
}

// emptyMarket returns a market without programs.
func emptyMarket(t *testing.T) *market {
	m := &market{dir: t.TempDir()}
	m.network = launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{
			Dir: dataFolder(t), Program: program,
		})
	}, nil)
	m.admit()
	m.must(os.WriteFile(m.dir+"/passphrase", []byte("made up"), 0o600))
	return m
}

func newMarket(t *testing.T, language string) *market {
	m := emptyMarket(t)
	var list strings.Builder
	for i := range transfersCount {
		fmt.Fprintf(&list, "A/%d,1.%02d\n", i, i)
	}
	m.must(os.WriteFile(m.dir+"/stock.txt", []byte(list.String()), 0o600))

	program := m.build(language)
	m.seller = m.newProgram(program, "sell", m.dealers[0], m.dealers[1].Party().String(), m.dir+"/stock.txt")
	m.buyer = m.newProgram(program, "follow", m.dealers[1], m.dealers[0].Party().String())
	m.seller.eventsCount = 2 * transfersCount
	m.buyer.eventsCount = transfersCount
	return m
}

// build returns the command that starts the program.
func (m *market) build(language string) []string {
	if language == "Go" {
		m.shell("go build -buildvcs=false -o " + m.dir + "/dealer ./scripts/first/go/dealer")
		return []string{m.dir + "/dealer"}
	}
	m.buildAsTheGuideSays(language)
	if language == "TypeScript" {
		return []string{"node", repository + "/scripts/first/typescript/dealer.ts"}
	}
	return []string{"/usr/bin/python3", repository + "/scripts/first/python/dealer.py"}
}

// offerWhatMustNotBeAccepted offers the buyer a stranger's stone for sale, and one of the seller's on memo.
func (m *market) offerWhatMustNotBeAccepted() {
	sale := client.Sale(m.dealers[1].Party())
	memo := sale
	memo.Mode, memo.Until = custodyv1.Mode_MODE_MEMO, time.Now().AddDate(0, 1, 0)
	for dealer, terms := range map[int]client.OfferTerms{2: sale, 0: memo} {
		stone, err := m.dealers[dealer].Register(trade.Polished(140_000, nil))
		m.must(err)
		offer, err := m.dealers[dealer].Offer(client.RegisteredRef(stone), terms)
		m.must(err)
		for _, event := range []ledger.SignedEvent{stone, offer} {
			receipt, err := m.client.Append(m.ctx, event)
			m.must(err)
			m.firstIndex = receipt.Index + 1
		}
	}
}

// loseAnAnswer freezes the nodes until a write of the seller has timed out. A freeze that finds the seller between two
// connections loses no answer, and is repeated.
func (m *market) loseAnAnswer() {
	signalNodes := func(signal syscall.Signal) {
		for _, node := range m.Nodes() {
			m.must(node.Signal(signal))
		}
	}
	m.seller.start()
	defer signalNodes(syscall.SIGCONT)
	for {
		m.seller.awaitFiles(".receipt", len(m.seller.files(".receipt"))+1)
		retries := m.seller.printed("trying again")
		signalNodes(syscall.SIGSTOP)
		m.await("sell does not try again", func() bool { return m.seller.printed("trying again") > retries })
		if m.seller.printed("outcome unknown") > 0 {
			return
		}
		signalNodes(syscall.SIGCONT)
	}
}

// killAtRandom kills and restarts each program when it has signed a random number of events, and a random moment
// later. A kill that falls between two steps is repeated. It returns when all transfers have their receipts.
func (m *market) killAtRandom() {
	m.buyer.start()
	killsAt := map[*dealerProgram][]int{m.seller: randomCounts(m.seller.eventsCount), m.buyer: randomCounts(m.buyer.eventsCount)}
	for len(killsAt[m.seller])+len(killsAt[m.buyer]) > 0 {
		for p, counts := range killsAt {
			if len(counts) == 0 || !p.hasSigned(counts[0]) {
				continue
			}
			pass(m.ctx, mathrand.N(5*time.Millisecond))
			if wasMidStep := p.kill(); wasMidStep || len(p.files(".event")) >= p.eventsCount {
				killsAt[p] = counts[1:]
			}
			p.start()
		}
		if !pass(m.ctx, 2*time.Millisecond) {
			m.t.Fatal("the programs make no progress")
		}
	}
	m.must(m.seller.wait())
	m.buyer.awaitFiles(".receipt", transfersCount)
	for _, p := range []*dealerProgram{m.seller, m.buyer} {
		m.t.Logf("%s: %d kills left a saved event without its receipt", p.command, len(p.interrupted))
		if len(p.interrupted) == 0 {
			m.t.Errorf("%s: no kill hit between the saving of an event and the saving of its receipt", p.command)
		}
	}
}

// randomCounts returns killsCount ascending numbers. The last fifth of the work is left for after the last kill.
func randomCounts(total int) []int {
	return slices.Sorted(slices.Values(mathrand.Perm(total * 4 / 5)[:killsCount]))
}

// checkRecordedOnce compares the ledger's log with the outboxes.
func (m *market) checkRecordedOnce() {
	recorded := map[ledger.EventID]bool{}
	histories := map[ledger.ItemID][]string{}
	for _, raw := range m.readLog() {
		entry, err := ledger.DecodeEntry(raw)
		m.must(err)
		if !entry.Kind.HasEvent() {
			continue
		}
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
		if rejection != nil {
			m.t.Fatal(rejection)
		}
		recorded[event.ID] = true
		for _, item := range event.Touches() {
			histories[item] = append(histories[item], fmt.Sprintf("%T by %s", event.Body, event.Party))
		}
	}
	seller, buyer := m.dealers[0].Party().String(), m.dealers[1].Party().String()
	want := []string{"*custodyv1.ItemRegister by " + seller, "*custodyv1.Offer by " + seller, "*custodyv1.Accept by " + buyer}
	for item, history := range histories {
		if !slices.Equal(history, want) {
			m.t.Errorf("item %s has the entries %q, expected %q", item, history, want)
		}
	}
	if len(histories) != transfersCount {
		m.t.Errorf("the log has %d stones, expected %d", len(histories), transfersCount)
	}

	// The rules would refuse a second event for a stone, so the log alone cannot show that none was signed.
	for _, p := range []*dealerProgram{m.seller, m.buyer} {
		for _, event := range p.interrupted {
			if !recorded[event.ID()] {
				m.t.Errorf("%s: event %s was saved before a kill, and is not in the log", p.command, event.ID())
			}
		}
		for _, name := range p.files(".event") {
			receipt, err := os.ReadFile(name + ".receipt")
			m.must(err)
			if _, err := m.client.VerifyProof(receipt, p.savedEvent(name)); err != nil {
				m.t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// readLog returns the entries from firstIndex on, as an auditor reads them.
func (m *market) readLog() (entries [][]byte) {
	reader, err := m.NewClient(1)
	m.must(err)
	defer reader.Close()
	head, err := reader.TreeHead(m.ctx, 0, client.Linearizable)
	m.must(err)
	m.await("the auditor cannot read the log", func() bool {
		entries = nil
		return reader.Entries(m.ctx, m.firstIndex, head.Size, func(_ uint64, entry []byte) error {
			entries = append(entries, entry)
			return nil
		}) == nil
	})
	return entries
}

// checkOtherValuesAreNotTakenForDone lists a sold stone again with the same outbox: for another buyer, and with another weight.
func (m *market) checkOtherValuesAreNotTakenForDone() {
	line := slices.Clone(m.seller.line)
	defer func() { m.seller.line = line }()
	m.seller.line[len(line)-2] = m.dealers[2].Party().String()
	for _, list := range []string{"A/0,1.00\n", "A/1,2.50\n"} {
		m.must(os.WriteFile(m.dir+"/stock.txt", []byte(list), 0o600))
		m.seller.start()
		if exit, _ := errors.AsType[*exec.ExitError](m.seller.wait()); exit == nil || exit.ExitCode() != 1 {
			m.t.Errorf("for the list %q, the seller ended with %v, expected exit code 1", list, exit)
		}
	}
	m.must(os.Truncate(m.seller.log, 0))
}

// checkRefusal loses the seller's outbox. The ledger refuses a stone that it has, and the next stone is still sold.
func (m *market) checkRefusal() {
	m.must(os.RemoveAll(m.seller.outbox))
	m.must(os.WriteFile(m.dir+"/stock.txt", []byte("A/0,1.00\nB-1,0.50\n"), 0o600))
	m.seller.start()
	if exit, _ := errors.AsType[*exec.ExitError](m.seller.wait()); exit == nil || exit.ExitCode() != 1 {
		m.t.Errorf("the seller ended with %v, expected exit code 1", exit)
	}
	m.seller.awaitOutput("refused: " + string(ledger.ReferenceTaken))
	m.buyer.awaitFiles(".receipt", transfersCount+1)
}

// checkUnreachable starts the buyer while no node runs.
func (m *market) checkUnreachable() {
	m.buyer.kill()
	for _, node := range m.Nodes()[1:] {
		node.Kill()
	}
	m.must(os.Truncate(m.buyer.log, 0))
	m.buyer.start()
	m.buyer.awaitOutput("not reachable")
}

// dealerProgram is one side's program, over all of its runs.
type dealerProgram struct {
	*market
	command       string
	line          []string
	outbox, log   string
	process       *exec.Cmd
	ended         chan struct{}
	err           error                // of the process; read it after ended
	eventsCount   int                  // that it has to sign in all
	signedAtStart int                  // events in the outbox when this run began
	interrupted   []ledger.SignedEvent // that a kill left without a receipt
}

func (m *market) newProgram(program []string, command string, dealer trade.Dealer, arguments ...string) *dealerProgram {
	base := filepath.Join(m.dir, command)
	key := keyfile.Key{Private: dealer.Key, Party: dealer.Party(), ReferenceSecret: make([]byte, keyfile.ReferenceSecretBytes)}
	m.must(keyfile.Create(base+".key", key, []byte("made up"), keyfile.Options{WorkFactor: 2}))
	p := &dealerProgram{market: m, command: command, outbox: base + "-outbox", log: base + ".log"}
	p.line = slices.Concat(program, []string{command, m.GenesisPath(), base + ".key", p.outbox}, arguments)
	m.t.Cleanup(func() {
		if p.process != nil {
			_ = p.process.Process.Kill() // it may have ended by itself
			<-p.ended
		}
		if output, _ := os.ReadFile(p.log); m.t.Failed() {
			m.t.Logf("%s:\n%s", command, lastLines(output, 15))
		}
	})
	return p
}

func (p *dealerProgram) start() {
	log, err := os.OpenFile(p.log, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	p.must(err)
	defer log.Close()
	p.signedAtStart = len(p.files(".event"))
	process := exec.CommandContext(p.ctx, p.line[0], p.line[1:]...)
	process.Env = append(os.Environ(), keyfile.PassphraseFileVariable+"="+p.dir+"/passphrase")
	process.Stdout, process.Stderr = log, log
	p.must(process.Start())
	p.process, p.ended = process, make(chan struct{})
	go func() {
		p.err = process.Wait()
		close(p.ended)
	}()
}

func (p *dealerProgram) wait() error {
	<-p.ended
	return p.err
}

// kill sends SIGKILL, and notes the events that the program leaves without a receipt.
func (p *dealerProgram) kill() (wasMidStep bool) {
	_ = p.process.Process.Kill() // the seller may have finished
	<-p.ended
	finished := p.files(".receipt")
	for _, name := range p.files(".event") {
		if !slices.Contains(finished, name) {
			p.interrupted = append(p.interrupted, p.savedEvent(name))
			wasMidStep = true
		}
	}
	return wasMidStep
}

// hasSigned reports whether the outbox has count events, and either this run has added one or no work is left.
func (p *dealerProgram) hasSigned(count int) bool {
	select {
	case <-p.ended:
		p.must(p.err)
	default:
	}
	signed := len(p.files(".event"))
	return signed >= count && signed > p.signedAtStart || signed >= p.eventsCount
}

// files returns the paths of the outbox's files with an extension, without that extension.
func (p *dealerProgram) files(extension string) []string {
	names, err := filepath.Glob(filepath.Join(p.outbox, "*"+extension))
	p.must(err)
	for i, name := range names {
		names[i] = strings.TrimSuffix(name, extension)
	}
	return names
}

func (p *dealerProgram) savedEvent(name string) ledger.SignedEvent {
	data, err := os.ReadFile(name + ".event")
	p.must(err)
	var saved custodyv1.SignedEvent
	p.must(proto.Unmarshal(data, &saved))
	return ledger.SignedEvent{Event: saved.Event, Signatures: saved.Signatures}
}

func (p *dealerProgram) awaitFiles(extension string, count int) {
	p.t.Helper()
	p.await(fmt.Sprintf("%s: fewer than %d files end in %s", p.command, count, extension), func() bool {
		return len(p.files(extension)) >= count
	})
}

// printed returns how often the program's output has a text.
func (p *dealerProgram) printed(text string) int {
	output, err := os.ReadFile(p.log)
	p.must(err)
	return strings.Count(string(output), text)
}

func (p *dealerProgram) awaitOutput(text string) {
	p.t.Helper()
	p.await(fmt.Sprintf("%s does not print %q", p.command, text), func() bool { return p.printed(text) > 0 })
}
