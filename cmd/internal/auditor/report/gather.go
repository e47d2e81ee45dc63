package report

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Request says what to report on.
type Request struct {
	Genesis []byte // the file
	Sources []audit.Source
	// Record is what the auditor kept from earlier audits. With the zero value, no time counts as watched.
	Record Record
	// Period is cut to the time from the ledger's founding until Now. Either of its ends may be zero.
	Period   Span
	Now      time.Time
	Auditor  string               // the name of who answers for the report
	Remark   string               // may be empty
	Program  string               // its name and release; may be empty
	Progress func(audit.Progress) // may be nil
}

// ErrEmptyPeriod means that a period ends before the ledger was founded, or has not begun.
var ErrEmptyPeriod = errors.New("the period has no time in which the ledger existed")

// Gather audits the whole ledger, and returns the facts of a period. It writes nothing.
// A finding, or a source that cannot be read, is no error: the verdict states it.
func Gather(ctx context.Context, r Request) (*Facts, error) {
	genesis, err := ledger.DecodeGenesis(r.Genesis)
	if err != nil {
		return nil, err
	}
	state, err := audit.Start(r.Genesis)
	if err != nil {
		return nil, err
	}
	now, founded := r.Now.UTC().Truncate(time.Millisecond), ledgerTime(genesis.CreatedMs)
	period := Span{later(r.Period.From.UTC(), founded), earlier(cmp.Or(r.Period.Until, now).UTC(), now)}
	if period.Duration() <= 0 {
		return nil, fmt.Errorf("%w, which is from %s to %s", ErrEmptyPeriod, moment(founded), moment(now))
	}

	// 1. Audit, and look at each entry on the way.
	state.Expect(r.Record.Checkpoint)
	forks := recordedForks(r.Record, period)
	g := newGatherer(genesis, state, period, forks)
	result, err := (&audit.Auditor{State: state, Sources: r.Sources, Progress: r.Progress, Apply: g.applyBlock}).Run(ctx)
	if err := cmp.Or(err, g.err); err != nil {
		return nil, err
	}
	g.endPeriod()
	for _, recovery := range state.Recoveries() {
		// If a recovery is the first entry after the period, the entries that it lost may be of the period.
		if recovery.Index == g.periodEnd.Size && recovery.Lost > 0 {
			g.changes = append(g.changes, Change{At: ledgerTime(recovery.At), Entry: recovery.Index, Kind: Recovery, LostEntries: recovery.Lost})
		}
	}

	// 2. Collect the facts. Weights of a ledger that is false or cut short would mislead.
	f := &Facts{
		Ledger: g.ledger, Auditor: r.Auditor, Remark: r.Remark, Program: r.Program, WrittenAt: now, Period: period,
		Audit:   auditOf(result, state, r.Record.Checkpoint),
		Watch:   watchOf(r.Record, period),
		Changes: g.changes, Entries: g.entries, Forks: []Fork{},
	}
	for _, one := range forks {
		one.excuseFollowers(state.Recoveries())
		one.WitnessCluster = 0 // from here on, it counts as one with the other forks of an unknown place
		f.Forks = addFork(f.Forks, one)
	}
	f.Watch.allowForPulse(r.Record.Journal, now)
	if found := f.Audit.verdict.Fork(ctx, r.Sources, r.Genesis, g.policies); found != nil {
		f.Forks = addFork(f.Forks, Fork{SeenAt: now, Fork: *found, IsPresent: true})
	}
	f.nameAssociations(ownersOf(genesis, g.policies))
	if !f.hasFaultInLedger() && f.Audit.verdict.HasSoundSource() && f.Audit.Saved.Outcome != NotConfirmed {
		f.Audit.PeriodEnd, f.Trade = g.periodEnd, &g.trade
		for i, one := range f.Forks {
			f.Forks[i].Followed = g.leaves[one.Shared]
		}
		f.Goods = &Goods{Registered: g.weights.finish(f.Audit.KnownUntil), Grown: g.growth.finish()}
	}
	f.Verdict = judge(f)
	return f, nil
}

// gatherer applies the verified entries to the audit's state, and keeps what a report needs of them.
type gatherer struct {
	genesis  *ledger.Genesis
	state    *audit.State
	splitter *auditor.Splitter
	period   Span
	err      error

	entries Entries
	changes []Change
	weights *weigher
	growth  *growthTracker
	trade   Trade
	active  map[ledger.PartyID]bool
	recalls map[ledger.EventID]bool // in force

	// These two cover the whole ledger.
	policies []ledger.Policy         // that were in force
	leaves   map[uint64]*merkle.Hash // at the places of the recorded forks; nil until that entry is verified

	// These two are set when the period ends.
	ledger    Ledger
	periodEnd *audit.TreeHead
}

func newGatherer(genesis *ledger.Genesis, state *audit.State, period Span, forks []Fork) *gatherer {
	g := &gatherer{
		genesis: genesis, state: state, period: period,
		splitter: auditor.NewSplitter(genesis, state),
		entries:  newEntries(period), changes: []Change{}, weights: newWeigher(period), growth: newGrowthTracker(),
		active: map[ledger.PartyID]bool{}, recalls: map[ledger.EventID]bool{},
		policies: []ledger.Policy{genesis.Policy()}, leaves: map[uint64]*merkle.Hash{},
	}
	for _, one := range forks {
		g.leaves[one.Shared] = nil
	}
	g.entries.count(ledgerTime(genesis.CreatedMs))
	return g
}

// applyBlock is for audit.Auditor.Apply. It looks at each entry up to the period's end, with the state before that entry.
func (g *gatherer) applyBlock(block rules.Block) {
	// An audit ends a block at each change of the policy in force.
	if wrote := block.Changes.Policy; wrote != nil && wrote.Since != g.state.Policy().Since {
		g.policies = append(g.policies, wrote.InForce)
	}
	for index := range g.leaves {
		if first := g.state.Head().Size; index >= first && index-first < uint64(len(block.Entries)) {
			g.leaves[index] = new(block.Entries[index-first].Leaf)
		}
	}
	if g.periodEnd != nil {
		g.state.Apply(block)
		return
	}
	for single, isReproduced := range g.splitter.Split(block) {
		if !isReproduced && g.err == nil {
			g.err = fmt.Errorf("the rules gave two results for entry %d; this is a fault of the program, so please report it", single.Entries[0].Entry.Index)
		}
		g.applyEntry(single)
	}
}

// applyEntry takes a block of one entry.
func (g *gatherer) applyEntry(block rules.Block) {
	e := &block.Entries[0]
	at := ledgerTime(e.Entry.RecordedAt)
	if at.Before(g.period.Until) {
		g.entries.count(at)
		if g.period.contains(at) && block.Changes.Policy != nil {
			g.changes = append(g.changes, changesOf(g.genesis, g.state.Policy(), e, block.Changes)...)
		}
		if e.Candidate.Event != nil {
			applied := provenance.Applied{Event: e.Candidate.Event, Index: e.Entry.Index, RecordedAt: e.Entry.RecordedAt, Changes: block.Changes}
			g.countTrade(applied.Event, g.period.contains(at))
			g.countRecall(applied.Event, g.period.contains(at))
			g.weights.apply(applied, at)
			g.growth.apply(applied, g.state, g.period.contains(at))
		}
	} else {
		g.endPeriod()
	}
	g.state.Apply(block)
}

// countTrade takes an event from before the period's end, before the state has it.
func (g *gatherer) countTrade(event *ledger.Event, isInPeriod bool) {
	if admission, ok := event.Body.(*custodyv1.PartyAdmit); ok && admission.Role != custodyv1.Role_ROLE_AUDITOR {
		g.trade.Businesses++
	}
	if !isInPeriod {
		return
	}
	g.trade.Add(event)
	if g.active[event.Party] {
		return
	}
	if party, isKnown := g.state.Party(event.Party); isKnown && !party.Association && party.Role != custodyv1.Role_ROLE_AUDITOR {
		g.active[event.Party] = true
		g.trade.ActiveBusinesses++
	}
}

// countRecall takes an event from before the period's end.
func (g *gatherer) countRecall(event *ledger.Event, isInPeriod bool) {
	counts := &g.trade.Recalls
	switch body := event.Body.(type) {
	case *custodyv1.Recall:
		g.recalls[event.ID] = true
		if isInPeriod {
			counts.Issued++
		}
	case *custodyv1.Dismiss:
		if isInPeriod && g.recalls[ledger.EventID(body.Event)] {
			counts.Lifted++
		}
		delete(g.recalls, ledger.EventID(body.Event))
	}
	counts.InForce = len(g.recalls)
}

// endPeriod notes the ledger as it is, unless the period has ended before. Ledger time never runs backward.
func (g *gatherer) endPeriod() {
	if g.periodEnd != nil {
		return
	}
	g.periodEnd = new(g.state.TreeHead())
	state := g.state.Policy()
	policy := g.genesis.Members(state.InForce)
	g.ledger = Ledger{
		Name: g.genesis.Name, ID: g.state.LedgerID().String(), FoundedAt: ledgerTime(g.genesis.CreatedMs),
		Nodes: len(policy.Nodes), Quorum: policy.Quorum, RulesVersion: state.RulesVersion(),
	}
	for _, member := range policy.Associations {
		party, _ := g.state.Party(member.ID)
		association := Association{Name: member.Name, Country: party.Country}
		for _, node := range policy.Nodes {
			association.HasNode = association.HasNode || node.Association == member.Name
		}
		g.ledger.Associations = append(g.ledger.Associations, association)
	}
}

// auditOf returns the facts of a finished run.
func auditOf(result *audit.Report, state *audit.State, saved *audit.SavedCheckpoint) Audit {
	a := Audit{Verified: result.Head, KnownUntil: ledgerTime(state.Head().RecordedAt), Saved: compare(saved, state), verdict: auditor.Judge(result)}
	a.Recoveries = len(state.Recoveries())
	final, hasFinal := state.Final()
	if hasFinal && state.Expected() == nil {
		a.Final = &Checkpoint{Origin: final.Origin, TreeHead: audit.TreeHead{Size: final.Size, Root: final.Root}, Cosigners: []Cosigner{}}
	}
	for _, s := range a.verdict.Sources {
		source := Source{Name: s.Name, Standing: s.Standing, Size: s.Head.Size, Finding: s.Finding, StoppedAtFork: s.StoppedAtFork()}
		switch {
		case s.Excused:
			source.Problem = "it ends before the saved checkpoint, and a source that may be ahead could not be read"
		case s.Standing == auditor.Unreachable:
			source.Problem = s.Err.Error()
		}
		a.Sources = append(a.Sources, source)
		if !source.holds() || a.Final == nil || s.Final == nil || s.Final.TreeHead != a.Final.TreeHead {
			continue
		}

		// A checkpoint of all entries shows that nothing else was final when its first cosigner signed.
		var cosigners []Cosigner
		var oldest time.Time
		for _, line := range s.Final.Cosigned {
			at := time.Unix(int64(line.At), 0).UTC()
			cosigners = append(cosigners, Cosigner{Name: line.Name, At: at})
			oldest = earlier(cmp.Or(oldest, at), at)
		}
		if len(cosigners) > len(a.Final.Cosigners) {
			a.Final.Cosigners = cosigners
		}
		if a.Final.Size == a.Verified.Size {
			a.KnownUntil = later(a.KnownUntil, oldest)
		}
	}
	return a
}

func compare(saved *audit.SavedCheckpoint, state *audit.State) Comparison {
	if saved == nil {
		return Comparison{Outcome: NothingSaved}
	}
	c := Comparison{Outcome: Continued, Size: saved.TreeHead().Size}
	if state.Expected() != nil {
		c.Outcome = NotConfirmed
	} else if _, isLost := saved.LostIn(state); isLost {
		c.Outcome = LostInRecovery
	}
	return c
}

func ledgerTime(ms uint64) time.Time { return time.UnixMilli(int64(ms)).UTC() }

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
