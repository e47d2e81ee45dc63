package report

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/volume"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// playTrade lets made-up businesses trade until the ledger has some number of entries.
func (l *trade) playTrade(options play.Options, entries uint64) {
	cast, _ := l.Cast(options.Seed)
	world := play.New(cast, options)
	for l.Head.Size < entries {
		if step := world.Next(); step.Got == nil {
			l.Want("", l.Ledger.Ledger.Append(step.Submission, step.At))
			l.Now = step.At
		}
	}
}

func TestAdjoiningPeriodsShareTheEntries(t *testing.T) {
	l := newTrade(t, 0)
	l.playTrade(play.Options{Seed: 1, Mix: play.Version5, StepMs: 3_600_000}, 300)
	r := l.request()
	whole := gather(t, r)
	if whole.Entries.Total != l.Head.Size || whole.Period != (Span{founded, r.Now}) || whole.Audit.Final.Root != l.Root() {
		t.Fatalf("%d of %d entries in %v", whole.Entries.Total, l.Head.Size, whole.Period)
	}
	for _, index := range []int{50, 170, 299} {
		entry, _ := ledger.DecodeEntry(l.Entries[index])
		cut := ledgerTime(entry.RecordedAt) // an entry at the cut belongs to the later period
		r.Period = Span{From: founded.Add(-day), Until: cut}
		first := gather(t, r)
		r.Period = Span{From: cut, Until: r.Now.Add(day)}
		second := gather(t, r)
		if first.Entries.Total+second.Entries.Total != l.Head.Size || first.Entries.Total > uint64(index) || first.Audit.PeriodEnd.Size != first.Entries.Total {
			t.Errorf("cut at entry %d: %d and %d entries, %+v", index, first.Entries.Total, second.Entries.Total, first.Audit.PeriodEnd)
		}
		if first.Period.From != founded || second.Period.Until != r.Now || first.Audit.Verified != whole.Audit.Verified {
			t.Errorf("periods %v and %v, audit %+v", first.Period, second.Period, first.Audit.Verified)
		}
	}
	for _, period := range []Span{{Until: founded}, {From: r.Now}} {
		r.Period = period
		if _, err := Gather(t.Context(), r); !errors.Is(err, ErrEmptyPeriod) {
			t.Errorf("%v: %v", period, err)
		}
	}
}

func TestBucketsCoverThePeriod(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		from := founded.Add(time.Duration(rapid.Int64Range(0, int64(400*day)).Draw(t, "from")))
		period := Span{from, from.Add(time.Millisecond << rapid.IntRange(0, 40).Draw(t, "length"))}
		buckets := newEntries(period).Buckets
		for _, b := range buckets {
			if b.From != from || b.Duration() <= 0 {
				t.Fatalf("bucket %v after %v", b, from)
			}
			from = b.Until
		}
		if from != period.Until || len(buckets) > 101 {
			t.Fatalf("%d buckets end at %v in %v", len(buckets), from, period)
		}
	})
}

func TestEveryMinuteIsWatchedOrNot(t *testing.T) {
	minute := func(n int) time.Time { return founded.Add(time.Duration(n) * time.Minute) }
	rapid.Check(t, func(t *rapid.T) {
		ends := rapid.SliceOfDistinct(rapid.IntRange(0, 40), rapid.ID).Draw(t, "ends")
		slices.Sort(ends)
		history := &journal.History{}
		for i := 1; i < len(ends); i += 2 {
			span := journal.Span{From: minute(ends[i-1]), Until: minute(ends[i])}
			history.Watched = append(history.Watched, span)
			history.Problems = append(history.Problems, journal.Problem{Span: span})
		}
		from := rapid.IntRange(0, 39).Draw(t, "from")
		period := Span{minute(from), minute(rapid.IntRange(from+1, 41).Draw(t, "until"))}
		w := watchOf(Record{Journal: history}, period)
		for n := range 42 {
			at := minute(n)
			wasWatched := slices.ContainsFunc(history.Watched, func(s journal.Span) bool { return Span(s).contains(at) })
			inGap := slices.ContainsFunc(w.NotWatched, func(s Span) bool { return s.contains(at) })
			inOutage := slices.ContainsFunc(w.Outages, func(p Problem) bool { return p.contains(at) })
			if inGap != (period.contains(at) && !wasWatched) || inOutage != (period.contains(at) && wasWatched) {
				t.Fatalf("minute %d: %+v", n, w)
			}
		}
	})
}

func TestChangesComeFromTheLedger(t *testing.T) {
	l := &trade{Ledger: ledgertest.New(t, 3), t: t}
	a, b, c := l.Founders[0], l.Founders[1], l.Founders[2]
	l.Carry(l.ProposeNodeKeys(a), b)
	l.Activate()
	l.waitUntil(dayOf(time.February, 2))
	d, proposal := l.ProposeNewcomer(a, "d")
	l.Do(c, &custodyv1.MembersPropose{Quorum: 3}) // never adopted
	l.Carry(proposal, b)
	l.waitUntil(dayOf(time.March, 2))
	l.Carry(l.Do(a, &custodyv1.MembersPropose{RemoveAssociation: c.Name, Quorum: 2}), b, d)
	lost := l.Fork(t)
	lost.Admit(a, custodyv1.Role_ROLE_DEALER)
	l.waitUntil(dayOf(time.April, 2))
	l.RecoverWithout(lost)

	bare := func(f *Facts) (changes []Change) {
		for _, c := range f.Changes {
			c.At, c.Entry = time.Time{}, 0
			changes = append(changes, c)
		}
		return changes
	}
	want := []Change{
		{Kind: NodeKeys, Association: a.Name}, {Kind: RulesVersion, Number: 2},
		{Kind: AssociationJoined, Association: d.Name}, {Kind: NodeAdded, Association: d.Name}, {Kind: Quorum, Number: 3},
		{Kind: AssociationLeft, Association: c.Name}, {Kind: NodeRemoved, Association: c.Name}, {Kind: Quorum, Number: 2},
		{Kind: Recovery, LostEntries: 1}, {Kind: NodeRemoved, Association: d.Name},
	}
	whole := l.report(time.Time{}, time.Time{})
	if got := bare(whole); !slices.Equal(got, want) || !slices.Equal(whole.Verdict.Reasons, []Reason{EntriesLost}) {
		t.Errorf("changes\n%+v, want\n%+v; %+v", got, want, whole.Verdict)
	}
	for _, member := range whole.Ledger.Associations {
		if member.HasNode == (member.Name == d.Name) {
			t.Errorf("only %s lacks a node: %+v", d.Name, member)
		}
	}
	if page := html(t, whole, ForBoard); !strings.Contains(page, "declared 1 final entry lost in") || strings.Contains(page, gradeTitles[Remarks]) {
		t.Error("the page does not present the loss as a declaration, or its heading hides the loss")
	}
	if march := l.report(dayOf(time.March, 1), dayOf(time.April, 1)); !slices.Contains(march.Verdict.Reasons, EntriesLost) {
		t.Errorf("March, of which April's recovery lost an entry: %+v", march.Verdict)
	}
	february := l.report(dayOf(time.February, 1), dayOf(time.March, 1))
	if got := bare(february); !slices.Equal(got, want[2:5]) || len(february.Ledger.Associations) != 4 || february.Ledger.Quorum != 3 {
		t.Errorf("February: %+v, %+v", got, february.Ledger)
	}
}

func TestNoTwoReportsRevealOneBusiness(t *testing.T) {
	l := newTrade(t, volume.PartiesMin)
	var item ledger.ItemID
	for i, dealer := range l.dealers {
		item = l.Register(dealer, rough(100*pt.Carat, "BW"))
		if i > 0 {
			l.Register(dealer, rough(1111*pt.Carat, "CA")) // by four businesses
		}
	}
	last := l.dealers[volume.PartiesMin-1]
	l.waitUntil(dayOf(time.March, 10))
	oldCopy := l.source("an old copy")
	l.Register(last, rough(77*pt.Carat, "BW"))
	l.waitUntil(dayOf(time.April, 2))
	inApril := l.report(time.Time{}, time.Time{})
	l.Do(last, l.Amendment(item, rough(33*pt.Carat, "BW")))
	l.Register(last, rough(55*pt.Carat, "BW"))
	l.waitUntil(dayOf(time.August, 1))

	// Whatever its period and its date, a board's report has the first quarter's one figure, or none.
	reports := []*Facts{inApril}
	ends := []time.Time{founded, dayOf(time.March, 9), dayOf(time.March, 11), dayOf(time.April, 1), dayOf(time.April, 3), dayOf(time.July, 2)}
	for i, from := range ends {
		for _, until := range ends[i+1:] {
			reports = append(reports, l.report(from, until))
		}
	}
	for _, f := range reports {
		var got, want []uint64
		for _, material := range plotWeights(f.Goods.Registered, ForBoard).Materials {
			for _, origin := range material.Origins {
				got = append(got, origin.Micrograms)
			}
		}
		if f.Period.contains(dayOf(time.April, 1).Add(-1)) {
			want = []uint64{577 * pt.Carat}
		}
		if !slices.Equal(got, want) || strings.Contains(html(t, f, ForAuditor), "Canada") {
			t.Errorf("%v: weights %v, want %v", f.Period, got, want)
		}
	}
	first := Quarter{Span{dayOf(time.January, 1), dayOf(time.April, 1)}, true, []Weight{{"diamond", "BW", 577 * pt.Carat, true, false}}, 1}
	if got := inApril.Goods.Registered[0]; !reflect.DeepEqual(got, first) {
		t.Errorf("first quarter %+v, want %+v", got, first)
	}

	// A copy that ends within a quarter does not finish that quarter.
	r := l.request()
	r.Sources, r.Record.Checkpoint = []audit.Source{oldCopy}, nil
	if f := gather(t, r); f.Goods.Registered[0].Finished || !slices.Contains(f.Verdict.Reasons, LedgerEndsEarly) {
		t.Errorf("%+v, %+v", f.Goods.Registered[0], f.Verdict)
	}
}

func TestVerdict(t *testing.T) {
	l := newTrade(t, 2)
	short, fork, forged := l.source("short"), &trade{Ledger: l.Fork(t), t: t}, &trade{Ledger: l.Fork(t), t: t}
	l.bought(rough(pt.Carat, "BW"))
	fork.admit(5)
	forged.Force(ledger.Entry{Signed: forged.Sign(forged.NewActor("stranger"), ledgertest.Stone())})
	l.waitUntil(dayOf(time.March, 1))
	broken := l.source("broken")
	broken.failsAt = 3

	only := func(sources ...audit.Source) func(*Request) { return func(r *Request) { r.Sources = sources } }
	note := func(kind journal.Kind, at time.Time) func(*Request) {
		return func(r *Request) { r.Record.Journal.Notes = []journal.Note{{At: at, Kind: kind}} }
	}
	before, during, after := dayOf(time.January, 20), dayOf(time.February, 5), dayOf(time.February, 25)
	halt := func(d time.Duration) func(*Request) {
		return func(r *Request) {
			r.Record.Journal.Problems = []journal.Problem{{Span: journal.Span{From: during, Until: during.Add(d)}, Alarm: "checkpoint-stale"}}
		}
	}
	for name, c := range map[string]struct {
		edit   func(*Request)
		grade  Grade
		reason Reason
	}{
		"all is well":           {func(*Request) {}, Clean, ""},
		"an earlier finding":    {note(journal.Finding, before), Clean, ""},
		"a broken rule":         {func(r *Request) { r.Sources, r.Record.Checkpoint = []audit.Source{forged.source("forged")}, nil }, Fault, AuditFinding},
		"two histories":         {only(l.source("a"), fork.source("b")), Fault, TwoHistories},
		"a rewritten past":      {only(fork.source("b")), Fault, TwoHistories},
		"a shorter ledger":      {only(short), Fault, AuditFinding},
		"a finding":             {note(journal.Finding, during), Fault, WatchFinding},
		"a later finding":       {note(journal.Finding, after), Fault, WatchFinding},
		"an open finding":       {func(r *Request) { r.Record.OpenFinding = &Note{At: before} }, Fault, WatchFinding},
		"a second history":      {note(journal.WitnessRefusedHistory, during), Fault, TwoHistories},
		"no source":             {only(broken), Unfinished, NothingRead},
		"one source of two":     {only(l.source("a"), broken), Unfinished, SourceUnread},
		"only a lagging source": {only(short, broken), Unfinished, SourceUnread},
		"lagging in an outage":  {only(short, &copyOf{name: "down", down: errors.New("no route")}), Unfinished, NothingRead},
		"a checkpoint given up": {note(journal.WitnessGaveUpCheckpoint, during), Remarks, CheckpointGivenUp},
		"an unknown note":       {note("of-a-later-release", during), Remarks, JournalUnreadable},
		"a torn line":           {func(r *Request) { r.Record.Journal.Unreadable = []journal.Span{{From: before}} }, Remarks, JournalUnreadable},
		"no journal":            {func(r *Request) { r.Record.Journal = nil }, Remarks, NotWatched},
		"no saved checkpoint":   {func(r *Request) { r.Record.Checkpoint = nil }, Remarks, NoSavedCheckpoint},
		"an alarm": {func(r *Request) {
			r.Record.Journal.Problems = []journal.Problem{{Span: journal.Span{From: before, Until: during}, Alarm: "source-behind"}}
		}, Remarks, AlarmsRaised},
		"a short halt": {halt(haltMin - time.Second), Remarks, AlarmsRaised},
		"a long halt":  {halt(43 * time.Hour), Remarks, Halted},
	} {
		t.Run(name, func(t *testing.T) {
			r := l.request()
			r.Period = Span{dayOf(time.February, 1), dayOf(time.February, 20)}
			c.edit(&r)
			f := gather(t, r)
			if first := append(f.Verdict.Reasons, "")[0]; f.Verdict.Grade != c.grade || first != c.reason {
				t.Errorf("%+v, want %s for %s", f.Verdict, c.grade, c.reason)
			}
			for _, version := range []Version{ForBoard, ForAuditor} {
				page := html(t, f, version)
				reassures := strings.Contains(page, gradeTitles[Clean]) || strings.Contains(page, "found no fault")
				if reassures != (c.grade == Clean || c.grade == Remarks) {
					t.Errorf("the page reassures: %v", reassures)
				}
			}
			isUnconfirmed := slices.Contains(f.Verdict.Reasons, AuditFinding) || c.reason == NothingRead
			if isUnconfirmed && (f.Goods != nil || f.Trade != nil || f.Audit.PeriodEnd != nil) {
				t.Error("the report has figures of a ledger that it does not confirm")
			}
		})
	}
}
