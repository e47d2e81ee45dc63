package localnet_test

import (
	"encoding/json"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	serviceFile     = "scripts/first/typescript/service.ts"
	serviceLinesMax = 40
	serviceStones   = 300 // which it registers in groups of 10
	serviceSold     = 20
	serviceBought   = 12
	serviceSteps    = serviceStones/10 + 1 + serviceBought
	serviceProducer = "Example Mining"
)

// TestServiceSurvivesCrashes runs a short program on the packed TypeScript package in an empty folder, and kills it at
// random moments. The program has no code of its own for crashes.
func TestServiceSurvivesCrashes(t *testing.T) {
	needOperations(t)
	s := newService(t)
	var bought, recalled []ledger.ItemID
	for i := range serviceBought {
		if i%3 == 0 {
			recalled = append(recalled, s.offer(serviceProducer))
		} else {
			bought = append(bought, s.offer("Another Mine"))
		}
	}

	// Each kill comes a moment after a step was saved. The steps of the sale and of the first acceptance are among them.
	random := mathrand.New(mathrand.NewPCG(1, 2))
	killsAt := append(random.Perm(serviceSteps)[:8], serviceStones/10, serviceStones/10+1)
	slices.Sort(killsAt)
	unfinished := 0
	for _, step := range killsAt {
		s.start()
		s.awaitSteps(step + 1)
		pass(s.ctx, time.Duration(random.IntN(20))*time.Millisecond)
		s.stop()
		unfinished += len(s.files(".event")) - len(s.files(".receipt"))
	}
	t.Logf("%d kills left %d steps without their receipts", len(killsAt), unfinished)
	if unfinished == 0 {
		t.Error("no kill hit between the saving of a step and the saving of its receipt")
	}

	// The running service hears of the recall, and so does the next run. It accepts no more stones of that producer.
	const kept = serviceStones - serviceSold
	s.start()
	s.awaitShop(kept+serviceBought, slices.Concat(bought, recalled))
	s.recall()
	s.awaitShop(kept+len(bought), bought)
	s.stop()
	refused := s.offer(serviceProducer)
	bought = append(bought, s.offer("Another Mine"))
	s.start()
	s.awaitShop(kept+len(bought), bought)
	s.awaitOutput("STOPPED: item " + refused.String())
	s.stop()
	s.checkLog(len(bought)+len(recalled), serviceSold)
}

// service is the program of serviceFile or goServiceFile. It trades as the first dealer, with the second as buyer and the third as supplier.
type service struct {
	*dealerProgram
	folder string
}

func newService(t *testing.T) service {
	m := emptyMarket(t)
	source := readFile(t, serviceFile)
	if lines := strings.Count(source, "\n"); lines > serviceLinesMax {
		t.Errorf("%s has %d lines, at most %d", serviceFile, lines, serviceLinesMax)
	}
	var stock []map[string]string
	for i := range serviceStones {
		stock = append(stock, map[string]string{"number": fmt.Sprint("A/", i), "carats": fmt.Sprintf("1.%03d", i)})
	}
	list, err := json.Marshal(stock)
	m.must(err)
	s := service{m.newProgram(nil, "service", m.dealers[0]), m.installPackage()}
	m.must(os.WriteFile(s.folder+"/stock.json", list, 0o600))
	m.must(os.WriteFile(s.folder+"/service.mts", []byte(source), 0o600))
	s.runIn("node", "service.mts", m.GenesisPath(), m.dir+"/service.key", m.dir+"/passphrase")
	return s
}

// runIn sets the command that starts the service in its folder. The buyer and the supplier are its last arguments.
func (s service) runIn(command ...string) {
	s.outbox = filepath.Join(s.folder, "outbox")
	s.line = slices.Concat([]string{"env", "--chdir", s.folder}, command, []string{s.dealers[1].Party().String(), s.dealers[2].Party().String()})
	status, err := s.client.Status(s.ctx)
	s.must(err)
	s.firstIndex = status.Size
}

// stop kills the service, which must not have ended by itself.
func (s service) stop() {
	_ = s.process.Process.Kill() // the next line notices if it had ended
	if exit, _ := errors.AsType[*exec.ExitError](s.wait()); exit == nil || exit.Exited() {
		s.t.Fatalf("the service has ended by itself: %v", s.err)
	}
}

// awaitSteps returns as soon as the outbox has a number of steps, or the service has ended.
func (s service) awaitSteps(count int) {
	for len(s.files(".event")) < count {
		select {
		case <-s.ended:
			return
		case <-s.ctx.Done():
			s.t.Fatal("the service makes no progress")
		case <-time.After(2 * time.Millisecond):
		}
	}
}

// awaitShop waits until the web shop has a number of goods, among them some that were bought.
func (s service) awaitShop(count int, bought []ledger.ItemID) {
	s.t.Helper()
	s.await(fmt.Sprintf("the shop does not have %d goods, with the %d that were bought", count, len(bought)), func() bool {
		file, _ := os.ReadFile(s.folder + "/shop.json") // it may not exist yet
		var shop []string
		isMissing := func(item ledger.ItemID) bool { return !slices.Contains(shop, item.String()) }
		return json.Unmarshal(file, &shop) == nil && len(shop) == count && !slices.ContainsFunc(bought, isMissing)
	})
}

// offer has the supplier register a stone of a producer, and offer it to the service.
func (s service) offer(producer string) ledger.ItemID {
	goods := trade.Polished(140_000, nil)
	goods.Origin = []*custodyv1.OriginComponent{
		{Micrograms: 140_000, Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: []string{"BW"}, Producer: producer},
	}
	stone, err := s.dealers[2].Register(goods)
	s.must(err)
	offer, err := s.dealers[2].Offer(client.RegisteredRef(stone), client.Sale(s.dealers[0].Party()))
	s.must(err)
	for _, event := range []ledger.SignedEvent{stone, offer} {
		_, err := s.client.Append(s.ctx, event)
		s.must(err)
	}
	return client.RegisteredItem(stone)
}

// recall has two associations recall the goods of serviceProducer.
func (m *market) recall() {
	first, second := m.Nodes()[0], m.Nodes()[1]
	association, err := trade.DealerOf(m.LedgerID(), first.Association, first.Governance)
	m.must(err)
	secondParty := ledger.NewPartyID(second.Governance.Public().ID())
	body := &custodyv1.Recall{Producer: serviceProducer, Ground: custodyv1.RecallGround_RECALL_GROUND_SANCTIONS, Second: secondParty[:]}
	draft, err := association.Draft(ledger.EventOf(body), nil, second.Governance.Public())
	m.must(err)
	m.must(draft.Sign(second.Governance))
	event, err := draft.Signed()
	m.must(err)
	_, err = m.client.Append(m.ctx, event)
	m.must(err)
}

// checkLog demands that the ledger has each of the service's events once, and each sale as one group of its size.
func (s service) checkLog(wantAccepted int, wantSales ...uint32) {
	var masses, wantMasses []uint64
	var sales []uint32
	accepted := 0
	for _, raw := range s.readLog() {
		entry, err := ledger.DecodeEntry(raw)
		s.must(err)
		if !entry.Kind.HasEvent() {
			continue
		}
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
		if rejection != nil {
			s.t.Fatal(rejection)
		}
		if event.Party != s.dealers[0].Party() {
			continue
		}
		switch body := event.Body.(type) {
		case *custodyv1.ItemRegister:
			masses = append(masses, body.Mass.Micrograms)
		case *custodyv1.Offer:
			if event.Group == nil {
				sales = append(sales, 1)
			} else if event.Group.Position == 0 {
				sales = append(sales, uint32(event.Group.Count))
			}
		default:
			accepted++
		}
	}
	for i := range uint64(serviceStones) {
		wantMasses = append(wantMasses, 200_000+200*i)
	}
	if !slices.Equal(masses, wantMasses) {
		s.t.Errorf("the service registered the masses %v, expected each of the list's %d once", masses, serviceStones)
	}
	if !slices.Equal(sales, wantSales) {
		s.t.Errorf("the service's sales have the sizes %v, expected %v", sales, wantSales)
	}
	if accepted != wantAccepted {
		s.t.Errorf("the service accepted %d offers, expected %d", accepted, wantAccepted)
	}
	// The rules would refuse a second event for a stone, so the log alone cannot show that none was signed.
	output, err := os.ReadFile(s.log)
	s.must(err)
	for line := range strings.Lines(string(output)) {
		if !strings.Contains(line, "STOPPED") {
			s.t.Errorf("the service printed %q", line)
		}
	}
}
