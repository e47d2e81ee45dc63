package report

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditalarm"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/fork"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/tally"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// atNode returns the ledger as one node shows it, under a checkpoint that some nodes sign.
func (l *trade) atNode(node int, signers ...int) *copyOf {
	var by []ledger.PolicyNode
	for _, i := range signers {
		by = append(by, l.Policy().InForce.Nodes[i])
	}
	source := l.source("node " + l.Genesis.Nodes[node].ClientAddress)
	source.final = l.Note(by...).Encode()
	return source
}

// forkedLedger has two histories, both of which the second node signs. The longer one is not the one that the auditor saved.
func forkedLedger(t *testing.T) (honest *trade, r Request) {
	honest = newTrade(t, 3)
	stone := honest.bought(rough(pt.Carat, "BW"))
	other := &trade{Ledger: honest.Fork(t), t: t, dealers: honest.dealers}
	honest.Want("", honest.Move(stone, honest.dealers[1], honest.dealers[2], custodyv1.Mode_MODE_SALE))
	other.Wait(time.Minute)
	other.do(&custodyv1.Release{Item: other.Ref(stone), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "US"})
	other.bought(rough(pt.Carat, "CA"))
	honest.Wait(time.Hour)

	r = honest.request()
	first := honest.atNode(0, 0, 1)
	r.Record.Checkpoint = honest.audited(first).SavedCheckpoint()
	r.Sources = []audit.Source{first, other.atNode(1, 1, 2), other.atNode(2, 1, 2)}
	return honest, r
}

func TestForkIsTold(t *testing.T) {
	honest, r := forkedLedger(t)
	f := gather(t, r)
	if len(f.Forks) != 1 || len(f.Forks[0].Histories) != 2 || f.Verdict.Reasons[0] != TwoHistories {
		t.Fatalf("%+v, %+v", f.Forks, f.Verdict)
	}
	found, culprit := f.Forks[0], honest.Genesis.Nodes[1].Association
	if found.Shared != honest.Head.Size-2 || !slices.Equal(found.Convicted, []string{culprit}) || found.Followed != nil {
		t.Errorf("%+v", found)
	}
	longer, shorter := found.Histories[0], found.Histories[1]
	if longer.Entries != 4 || longer.Final != 4 || len(longer.Sources) != 2 || longer.Tally != (tally.Tally{Registered: 1, Transfers: 1, Releases: 1}) {
		t.Errorf("the longer history: %+v", longer)
	}
	if shorter.Entries != 2 || shorter.Final != 2 || len(shorter.Sources) != 1 || shorter.Tally != (tally.Tally{Transfers: 1}) {
		t.Errorf("the shorter history: %+v", shorter)
	}
	for i, row := range pageOf(f, ForBoard).Copies {
		if row.IsAccused != (i == 1) {
			t.Errorf("the row of node %d: %+v", i, row)
		}
	}
	if page := html(t, f, ForBoard); !strings.Contains(f.Verdict.Sentence, culprit) || strings.Contains(page, honest.Genesis.Nodes[0].ClientAddress) {
		t.Errorf("the verdict names no culprit, or the page has an address: %s", f.Verdict.Sentence)
	}

	// A copy's entries do not become final by showing the checkpoint of the other history.
	borrowing := *r.Sources[1].(*copyOf)
	borrowing.final = r.Sources[0].(*copyOf).final
	copies := []fork.Copy{{Source: &borrowing, Size: borrowing.head.Size}, {Source: r.Sources[0], Size: honest.Head.Size}}
	if got := fork.Examine(t.Context(), honest.File, []ledger.Policy{honest.Policy().InForce}, copies); got.Histories[0].Final != 0 {
		t.Errorf("%+v", got)
	}

	// After a recovery, only the journal has the other history.
	r = honest.request()
	r.Record.Journal.Notes = []journal.Note{{At: founded, Kind: journal.Finding}, {At: founded, Kind: journal.TwoHistories, Fork: &found.Fork}}
	later := gather(t, r)
	if len(later.Forks) != 1 || later.Forks[0].Followed == nil || *later.Forks[0].Followed != shorter.First || later.Verdict.Grade != Fault {
		t.Errorf("%+v, %+v", later.Forks, later.Verdict)
	}

	// Release 0.7.0 has noted only the kind of the fault.
	r.Record.Journal.Notes = []journal.Note{{At: founded, Kind: journal.Finding, Faults: []audit.Kind{audit.NodesFork}}}
	if old := gather(t, r); len(old.Forks) != 1 || old.Forks[0].Shared != 0 || old.Verdict.Reasons[0] != TwoHistories {
		t.Errorf("%+v, %+v", old.Forks, old.Verdict)
	}
}

func TestTradeIsCounted(t *testing.T) {
	l := newTrade(t, 3)
	l.Admit(l.Founders[0], custodyv1.Role_ROLE_AUDITOR)
	l.Register(l.dealers[2], rough(pt.Carat, "BW"))
	l.waitUntil(dayOf(time.February, 2))
	l.bought(rough(pt.Carat, "BW"))
	sold := l.bought(rough(pt.Carat, "BW"))
	l.do(&custodyv1.Release{Item: l.Ref(sold), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "US"})
	l.waitUntil(dayOf(time.March, 2))
	l.admit(1)
	l.bought(rough(pt.Carat, "BW"))
	want := Trade{Businesses: 3, ActiveBusinesses: 2, Tally: tally.Tally{Registered: 2, Transfers: 2, Releases: 1}}
	if got := l.report(dayOf(time.February, 1), dayOf(time.March, 1)).Trade; *got != want {
		t.Errorf("%+v, want %+v", *got, want)
	}
}

func TestSetupDoesNotLead(t *testing.T) {
	hour := func(n time.Duration) time.Time { return founded.Add(n * time.Hour) }
	l := newTrade(t, 1)
	l.waitUntil(hour(10))
	missing := func(from, until time.Time, ended bool) journal.Problem {
		return journal.Problem{Span: journal.Span{From: from, Until: until}, Alarm: string(auditalarm.WitnessMissing), Ended: ended}
	}
	setup := missing(hour(2).Add(time.Minute), hour(3), true)
	whole := []journal.Span{{From: hour(2), Until: hour(11)}}
	for name, c := range map[string]struct {
		watched []journal.Span
		alarms  []journal.Problem
		want    []Reason
	}{
		"the setup":                {whole, []journal.Problem{setup}, nil},
		"a setup that never ends":  {whole, []journal.Problem{missing(setup.From, hour(11), false)}, []Reason{AlarmsRaised}},
		"the same alarm later":     {whole, []journal.Problem{missing(hour(5), hour(6), true)}, []Reason{AlarmsRaised}},
		"the same alarm again":     {whole, []journal.Problem{setup, missing(hour(5), hour(6), true)}, []Reason{AlarmsRaised}},
		"a later gap":              {[]journal.Span{{From: hour(2), Until: hour(4)}, {From: hour(5), Until: hour(11)}}, nil, []Reason{NotWatched}},
		"a watch after the period": {[]journal.Span{{From: hour(11), Until: hour(12)}}, nil, []Reason{NotWatched}},
	} {
		t.Run(name, func(t *testing.T) {
			r := l.request()
			r.Record.Journal = &journal.History{Watched: c.watched, Problems: c.alarms}
			for i, key := range []string{"first", "first", "first", "second"} {
				r.Record.Journal.Notes = append(r.Record.Journal.Notes, journal.Note{At: hour(time.Duration(2 + i)), Kind: journal.WitnessStarted, Detail: key})
			}
			f := gather(t, r)
			if !slices.Equal(f.Verdict.Reasons, c.want) || len(f.Watch.Alarms) != len(c.alarms) || f.Watch.NotWatched[0].From != founded {
				t.Errorf("reasons %v, want %v; %+v", f.Verdict.Reasons, c.want, f.Watch)
			}
			if starts := strings.Count(html(t, f, ForBoard), noteTexts[journal.WitnessStarted]); starts != 2 {
				t.Errorf("the page has %d starts of a witness for 2 keys", starts)
			}
		})
	}
}

func TestOutagesNameTheAssociation(t *testing.T) {
	l := newTrade(t, 1)
	l.Wait(time.Hour)
	node, r := l.Genesis.Nodes[2], l.request()
	for source, isKnown := range map[string]bool{"node " + node.ClientAddress: true, "node " + node.ID + "=proxy.example.org:1": true, "node proxy.example.org:1": false} {
		span := journal.Span{From: founded, Until: founded.Add(time.Minute)}
		r.Record.Journal.Problems = []journal.Problem{{Span: span, Source: source}, {Span: span, Source: source, Alarm: string(auditalarm.Unreachable)}}
		page := html(t, gather(t, r), ForBoard)
		if strings.Contains(page, source) == isKnown || strings.Contains(page, "the node of "+node.Association) != isKnown {
			t.Errorf("%s: the page names the wrong thing", source)
		}
	}
}

func TestRunningWatchIsNotAbsent(t *testing.T) {
	now := founded.Add(5 * time.Minute)
	period := Span{founded, now}
	for silence, wantGaps := range map[time.Duration]int{7 * time.Second: 0, 2 * time.Minute: 1} {
		pulse := now.Add(-silence)
		history := &journal.History{Watched: []journal.Span{{From: founded, Until: pulse}}, Pulse: pulse}
		w := watchOf(Record{Journal: history}, period)
		if isNotable := w.missed(period) >= notableGap(period); isNotable != (wantGaps > 0) {
			t.Errorf("a silence of %v is notable: %t", silence, isNotable)
		}
		if w.allowForPulse(history, now); len(w.NotWatched) != wantGaps || (w.NotYetRecorded == nil) != (wantGaps > 0) {
			t.Errorf("after a silence of %v: %+v", silence, w)
		}
	}
}

func TestWitnessDoesNotConvictAcrossARecovery(t *testing.T) {
	recovery := bundle.Recovery{Cluster: 2, At: uint64(founded.Add(time.Hour).UnixMilli())}
	for _, c := range []struct {
		cluster   uint32
		after     time.Duration
		convicted int
	}{{1, time.Minute, 1}, {1, 2 * time.Hour, 0}, {2, 2 * time.Hour, 1}, {0, 2 * time.Hour, 1}} {
		f := Fork{SeenAt: founded.Add(c.after)}
		f.Convicted, f.WitnessCluster = []string{"c.example.org"}, c.cluster
		if f.excuseFollowers([]bundle.Recovery{recovery}); len(f.Convicted) != c.convicted || len(f.Answerable) != 1-c.convicted {
			t.Errorf("%+v: %+v", c, f)
		}
	}
}

func TestRecallsAreCounted(t *testing.T) {
	l := newTrade(t, 3)
	a, b := l.Founders[0], l.Founders[1]
	recall := func(producer string) ledger.EventID {
		return l.Do(a, &custodyv1.Recall{Producer: producer, Ground: custodyv1.RecallGround_RECALL_GROUND_SANCTIONS, Second: b.ID[:]}, b.Key)
	}
	lifted := recall("Example Mining")
	recall("Example Gems")
	l.waitUntil(dayOf(time.February, 2))
	recall("Example Gold")
	l.Do(a, &custodyv1.Dismiss{Event: lifted[:], Second: b.ID[:]}, b.Key)
	l.waitUntil(dayOf(time.March, 2))
	recall("Example Pearls")

	facts := l.report(dayOf(time.February, 1), dayOf(time.March, 1))
	if want := (Recalls{Issued: 1, Lifted: 1, InForce: 2}); facts.Trade.Recalls != want {
		t.Errorf("%+v, want %+v", facts.Trade.Recalls, want)
	}
	for version, namesTrace := range map[Version]bool{ForBoard: false, ForAuditor: true} {
		var page strings.Builder
		if err := WriteHTML(&page, facts, version); err != nil {
			t.Fatal(err)
		}
		if html := page.String(); !strings.Contains(html, "2 in force") || strings.Contains(html, "custody trace") != namesTrace {
			t.Errorf("version %d says: %s", version, regexp.MustCompile(`(?s)<dt>Recalls.*?</dd>`).FindString(html))
		}
	}
}
