package report

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// founded is January 15, 2027, at 08:00.
var founded = ledgerTime(ledgertest.Start)

func dayOf(month time.Month, day int) time.Time {
	return time.Date(2027, month, day, 0, 0, 0, 0, time.UTC)
}

// trade is a made-up ledger with some dealers.
type trade struct {
	*ledgertest.Ledger
	t       testing.TB
	dealers []*ledgertest.Actor
}

func newTrade(t testing.TB, dealers int) *trade {
	l := &trade{Ledger: ledgertest.New(t, 3, ledgertest.OnVersion5), t: t}
	l.admit(dealers)
	return l
}

func (l *trade) admit(dealers int) {
	for range dealers {
		l.dealers = append(l.dealers, l.Admit(l.Founders[0], custodyv1.Role_ROLE_DEALER))
	}
}

func (l *trade) waitUntil(at time.Time) { l.Now = uint64(at.UnixMilli()) }

func rough(micrograms uint64, country string) *custodyv1.ItemRegister {
	goods := pt.Rough(pt.Mined(micrograms, country))
	goods.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
	return goods
}

// bought returns goods that the first dealer has registered and sold to the second.
func (l *trade) bought(goods *custodyv1.ItemRegister) ledger.ItemID {
	item := l.Register(l.dealers[0], goods)
	l.Want("", l.Move(item, l.dealers[0], l.dealers[1], custodyv1.Mode_MODE_SALE))
	return item
}

// do records an event of the second dealer, and returns the first item that it may have made.
func (l *trade) do(body proto.Message) ledger.ItemID {
	l.t.Helper()
	return ledger.NewItemID(l.Do(l.dealers[1], body), 0)
}

func (l *trade) restate(item ledger.ItemID, goods *custodyv1.ItemRegister) {
	l.t.Helper()
	body := l.Amendment(item, goods)
	body.Revision = &custodyv1.Revision{Kind: custodyv1.RevisionKind_REVISION_KIND_RESTATE}
	l.do(body)
}

func (l *trade) reweigh(item ledger.ItemID, micrograms uint64) {
	l.t.Helper()
	l.do(&custodyv1.Reweigh{Item: l.Ref(item), Mass: pt.Weighed(micrograms)})
}

// creep weighs rough goods 0.5% heavier and restates them, some times over. It returns the entries of the reweighings.
func (l *trade) creep(item ledger.ItemID, rounds int) (entries []uint64) {
	l.t.Helper()
	for range rounds {
		heavier := l.Matters[item].Mass * 1005 / 1000
		entries = append(entries, l.Head.Size)
		l.reweigh(item, heavier)
		l.restate(item, rough(heavier, "BW"))
	}
	return entries
}

// halve splits rough goods.
func (l *trade) halve(item ledger.ItemID) (first, second ledger.ItemID) {
	l.t.Helper()
	mass := l.Matters[item].Mass
	event := l.Do(l.dealers[1], &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{l.Ref(item)},
		Outputs: []*custodyv1.Output{pt.RoughOutput(mass / 2), pt.RoughOutput(mass - mass/2)},
	})
	return ledger.NewItemID(event, 0), ledger.NewItemID(event, 1)
}

// copyOf is a source in memory.
type copyOf struct {
	name    string
	entries [][]byte
	head    audit.TreeHead
	final   []byte
	failsAt uint64 // the entry that cannot be read, if not 0
	down    error  // of Head
}

// source returns the ledger as it is, under a checkpoint that is signed now.
func (l *trade) source(name string) *copyOf {
	return &copyOf{name: name, entries: l.Entries, head: audit.TreeHead{Size: l.Head.Size, Root: l.Root()}, final: l.Note().Encode()}
}

func (c *copyOf) Name() string                                       { return c.name }
func (c *copyOf) Head(context.Context) (audit.TreeHead, error)       { return c.head, c.down }
func (c *copyOf) Checkpoint(context.Context) ([]byte, []byte, error) { return c.final, nil, nil }

func (c *copyOf) Entries(_ context.Context, from, to uint64, yield func([]byte) error) error {
	for i := from; i < to; i++ {
		if c.failsAt != 0 && i == c.failsAt {
			return errors.New("connection refused")
		}
		if err := yield(c.entries[i]); err != nil {
			return err
		}
	}
	return nil
}

// audited returns the state of an audit of a source.
func (l *trade) audited(source audit.Source) *audit.State {
	state, err := audit.Start(l.File)
	if err != nil {
		l.t.Fatal(err)
	}
	if result, err := (&audit.Auditor{State: state, Sources: []audit.Source{source}}).Run(l.t.Context()); err != nil || !result.OK() {
		l.t.Fatal(result, err)
	}
	return state
}

// request is that of an auditor who has watched the ledger since its founding, and has seen nothing unusual.
func (l *trade) request() Request {
	now, source := ledgerTime(l.Now).Add(time.Second), l.source("node a.example.org:7402")
	return Request{
		Genesis: l.File, Sources: []audit.Source{source}, Now: now, Auditor: "Example Audit (made up)",
		Record: Record{Checkpoint: l.audited(source).SavedCheckpoint(), Journal: &journal.History{Watched: []journal.Span{{From: founded, Until: now}}}},
	}
}

func gather(t testing.TB, r Request) *Facts {
	t.Helper()
	facts, err := Gather(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	return facts
}

// report returns the facts of a period. Either end may be zero.
func (l *trade) report(from, until time.Time) *Facts {
	l.t.Helper()
	r := l.request()
	r.Period = Span{from, until}
	return gather(l.t, r)
}
