package api_test

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/contract"
)

var (
	searchFor = flag.Duration("search", 0, "TestNobodySeesMore: try random seeds for this long")
	oneSeed   = flag.Uint64("seed", 0, "TestNobodySeesMore: run only this seed, and print all its steps")
)

const (
	storyParties = 4
	storySteps   = 50
	quickSteps   = 14

	// Within quickSteps of confidentialSeed, a stone is set in a piece that another business has had.
	confidentialSeed = 4
	openSeed         = 3
	repairSeed       = 8 // it adds the kinds of steps that the other two seeds lack
)

// TestNobodySeesMore plays random trade with memos, setting, repairs and returns. After each step, every business tries
// every read call on every item, and may get no more than docs/reference/privacy.md allows. One seed in three has an
// open ledger, and the others have a confidential one.
func TestNobodySeesMore(t *testing.T) {
	suitetest.NeedLong(t)
	methods, err := readMethods()
	if err != nil {
		t.Fatal(err)
	}
	total := &privacyTally{kinds: map[string]int{}}
	run := func(seed uint64, steps int) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { newPrivacyStory(t, seed, methods, total).play(steps) })
	}
	switch {
	case *oneSeed != 0:
		run(*oneSeed, storySteps)
	case *searchFor > 0:
		for end := time.Now().Add(*searchFor); time.Now().Before(end) && !t.Failed(); {
			run(1+rand.Uint64N(1e9), storySteps)
		}
	default:
		suitetest.NeedLong(t)
		run(confidentialSeed, suitetest.Size(quickSteps, storySteps/2))
		run(openSeed, quickSteps)
		run(repairSeed, quickSteps)
	}
	t.Logf("%d seeds, %d steps, %d calls: %v", total.seeds, total.steps, total.calls, total.kinds)

	// Refused steps are skipped, so a change of the rules could blind the search.
	if isShortSearch := *searchFor > 0 && total.seeds < 20; isShortSearch || *oneSeed != 0 {
		return
	}
	for _, kind := range []string{"Offer memo", "Offer return", "Transform assemble", "Transform rework", "Repair", "Reenter", "Attest", "Amend undo"} {
		if total.kinds[kind] == 0 {
			t.Errorf("the search is blind: %q never succeeded", kind)
		}
	}
}

// privacyTally counts what all seeds did.
type privacyTally struct {
	seeds, steps, calls int
	kinds               map[string]int
}

// privacyStory is one seed's ledger, node and readers.
type privacyStory struct {
	*apitest.World
	t            *testing.T
	seed         uint64
	confidential bool
	methods      []readMethod
	tally        *privacyTally
	sampler      *rand.Rand // chooses the earlier events that readers ask about

	trade   *randomTrade
	readers []*privacyReader
	events  []recordedEvent
	states  itemStates
}

func newPrivacyStory(t *testing.T, seed uint64, methods []readMethod, tally *privacyTally) *privacyStory {
	s := &privacyStory{t: t, seed: seed, confidential: seed%3 != 0, methods: methods, tally: tally, sampler: rand.New(rand.NewPCG(seed, 's'))}
	tally.seeds++
	founding := ledgertest.OnVersion5
	if s.confidential {
		founding = ledgertest.ConfidentialOnVersion5
	}
	s.World = apitest.New(t, founding)
	cast, admissions, err := play.NewCast(s.Genesis, s.Governance, seed, s.Backend.Time())
	s.check(err)
	for _, admission := range admissions {
		s.Record(admission)
	}
	cast.Parties = cast.Parties[:storyParties]
	s.trade = &randomTrade{random: rand.New(rand.NewPCG(seed, 't')), cast: cast, ledger: play.New(cast, play.Options{}).Ledger}

	server := s.Serve(0, impatient{s.Backend}, func(config *api.Config) {
		config.Finality = s.Backend
		config.StatementSigner = apitest.StatementSigner{World: s.World, Nodes: []int{0, 1}}
		config.Clock = s.Now
	})
	for _, actor := range cast.Parties {
		login := s.LoginWith(s.Ledger, actor.ID, actor.Key, time.Now().Add(time.Hour))
		s.readers = append(s.readers, &privacyReader{
			entitlement: newEntitlement(actor.ID), story: s, actor: actor, conn: connectAs(t, server, login), links: map[ledger.ItemID]string{},
			summaries: map[summaryKey]readSummary{},
		})
	}
	return s
}

func (s *privacyStory) play(steps int) {
	// The bound on attempts ends a story in which all goods are stuck.
	for attempts := 0; len(s.events) < steps && attempts < 100*steps; attempts++ {
		submission, err := s.trade.next()
		s.check(err)
		s.try(submission)
	}
	s.reviseTradedItem()
	if *oneSeed != 0 {
		s.t.Log(s.steps())
	}
}

// try records a step and has everybody read. It reports false if the rules refuse the step.
func (s *privacyStory) try(submission ledger.Submission) bool {
	if len(submission) != 1 || s.trade.ledger.Append(submission, s.Backend.Time()) != nil {
		return false
	}
	s.record(submission)
	for _, reader := range s.readers {
		reader.readAll()
	}
	return true
}

// record gives the node an event that the rules have accepted, and updates the model.
func (s *privacyStory) record(submission ledger.Submission) {
	outcome, err := s.Backend.Submit(s.t.Context(), submission, contract.UntilCommitted)
	s.check(err)
	if outcome.Rejection != nil {
		s.fail("the node refuses what the rules accepted: %v", outcome.Rejection)
	}
	s.Finalize()

	index := outcome.Receipts[0].Index
	entry, err := ledger.DecodeEntry(s.trade.ledger.Entries[index])
	s.check(err)
	event := submission[0].Event
	s.events = append(s.events, recordedEvent{event, index, entry.Signed.Signatures[0]})
	before := s.states
	s.states = maps.Clone(s.trade.ledger.Items)
	for _, reader := range s.readers {
		reader.update(s.events, before, s.states, s.confidential)
	}
	s.tally.steps++
	s.tally.kinds[kindOfStep(event)]++
}

func (s *privacyStory) fail(format string, args ...any) {
	s.t.Helper()
	s.t.Fatalf("%s\nconfidential: %t; repeat with make chaos-privacy ARGS='-seed %d'\n%s", fmt.Sprintf(format, args...), s.confidential, s.seed, s.steps())
}

func (s *privacyStory) check(err error) {
	s.t.Helper()
	if err != nil {
		s.fail("%v", err)
	}
}

func (s *privacyStory) encode(message proto.Message) []byte {
	wire, err := proto.Marshal(message)
	s.check(err)
	return wire
}

// steps tells the story so far, one entry to a line.
func (s *privacyStory) steps() string {
	var text strings.Builder
	for _, event := range s.events {
		var parties, items []string
		for _, id := range event.Parties() {
			parties = append(parties, s.partyName(id))
		}
		for _, id := range event.Touches() {
			items = append(items, s.itemName(id))
		}
		fmt.Fprintf(&text, "%d: %s %v by %v\n", event.index, kindOfStep(event.Event), items, parties)
	}
	return text.String()
}

func (s *privacyStory) partyName(id ledger.PartyID) string {
	for _, actor := range s.trade.cast.Parties {
		if actor.ID == id {
			return actor.Name
		}
	}
	return "an association"
}

// itemName numbers the items in the order in which they were made, because their ids differ between runs.
func (s *privacyStory) itemName(id ledger.ItemID) string {
	return fmt.Sprint("item-", 1+slices.Index(s.trade.ledger.Order, id))
}

// itemsIn returns the names of the items in a request.
func (s *privacyStory) itemsIn(request proto.Message) (names []string) {
	wire := s.encode(request)
	for _, id := range s.trade.ledger.Order {
		if bytes.Contains(wire, id[:]) {
			names = append(names, s.itemName(id))
		}
	}
	return names
}
