package report

import (
	"encoding/json"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/fork"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/volume"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func html(t testing.TB, f *Facts, version Version) string {
	t.Helper()
	var page strings.Builder
	if err := WriteHTML(&page, f, version); err != nil {
		t.Fatal(err)
	}
	return page.String()
}

// eventfulQuarter returns the request for a made-up quarter with trade, a recovery, a new member and an uneven watch.
func eventfulQuarter(t testing.TB) Request {
	l := newTrade(t, 12)
	random := rand.New(rand.NewPCG(1, 2))
	for today := dayOf(time.April, 1); today.Month() < time.July; today = today.Add(day) {
		l.waitUntil(today.Add(9 * time.Hour))
		for range (1 + random.IntN(int(today.Month()))) * min(int(today.Weekday()), 1) {
			l.Register(l.dealers[random.IntN(len(l.dealers))], madeUpGoods(random))
		}
		switch today {
		case dayOf(time.April, 20):
			l.creep(l.bought(rough(100*pt.Carat, "BW")), 6)
			l.restate(l.bought(rough(12*pt.Carat, "BW")), rough(720*pt.Carat, "BW"))
		case dayOf(time.May, 11):
			for _, dealer := range l.dealers[:volume.PartiesMin-1] {
				l.Register(dealer, rough(pt.Carat, "FI"))
			}
			lost := &trade{Ledger: l.Fork(t), t: t}
			lost.admit(3)
			l.RecoverWithout(lost.Ledger)
		case dayOf(time.June, 8):
			_, proposal := l.ProposeNewcomer(l.Founders[0], "d")
			l.Carry(proposal, l.Founders[1])
		}
	}
	l.waitUntil(dayOf(time.July, 5))

	r := l.request()
	r.Period, r.Program = Span{dayOf(time.April, 1), dayOf(time.July, 1)}, "custody-audit"
	r.Sources = append(r.Sources, l.source("node b.example.org:7402"), l.source("node d.example.org:7402"))
	lasting := func(from time.Time, d time.Duration) journal.Span {
		return journal.Span{From: from, Until: from.Add(d)}
	}
	failure := dayOf(time.May, 9).Add(14 * time.Hour)
	r.Record.Journal = &journal.History{
		Watched: []journal.Span{{From: founded, Until: dayOf(time.April, 24).Add(17 * time.Hour)}, {From: dayOf(time.April, 27).Add(8 * time.Hour), Until: r.Now}},
		Problems: []journal.Problem{
			{Span: lasting(dayOf(time.April, 8).Add(3*time.Hour), 40*time.Second), Source: "node a.example.org:7402", Detail: "connection refused", Ended: true},
			{Span: lasting(failure, 43*time.Hour), Source: "node b.example.org:7402", Detail: "no route to host", Ended: true},
			{Span: lasting(failure.Add(time.Minute), 43*time.Hour), Alarm: "source-unreachable", Source: "node b.example.org:7402", Ended: true},
			{Span: lasting(failure.Add(15*time.Minute), 43*time.Hour), Alarm: "checkpoint-stale", Ended: true},
			{Span: lasting(failure.Add(43*time.Hour+time.Minute), day), Alarm: "entries-lost", Ended: true},
		},
		Notes: []journal.Note{{At: founded, Kind: journal.WitnessStarted}, {At: failure.Add(45 * time.Hour), Kind: journal.WitnessFollowedRecovery}},
	}
	return r
}

func madeUpGoods(random *rand.Rand) *custodyv1.ItemRegister {
	size := 1 + random.Uint64N(40_000)
	if random.IntN(3) > 0 {
		return rough(size*pt.Carat/100, []string{"BW", "BW", "BW", "CA", "CA", "ZA", "ZA", "NA"}[random.IntN(8)])
	}
	country := []string{"GH", "GH", "GH", "PE", "AU", "AU"}[random.IntN(6)]
	gold := pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, pt.Mined(size*pt.Gram/50, country)))
	gold.Acquisition = custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER
	return gold
}

func TestOnlyTheAuditorSeesSingleGoods(t *testing.T) {
	f := gather(t, eventfulQuarter(t))
	file, err := json.Marshal(f)
	if err != nil || len(f.Goods.Grown) != 2 {
		t.Fatal(f.Goods.Grown, err)
	}
	if quarter := f.Goods.Registered[0]; quarter.LeftOut != 1 || strings.Contains(string(file), `"FI"`) {
		t.Errorf("the diamonds of a few businesses are not left out: %+v", quarter)
	}
	board, auditor := html(t, f, ForBoard), html(t, f, ForAuditor)
	for _, private := range []string{f.Goods.Grown[0].Item, f.Goods.Grown[1].Item, "no route to host"} {
		if strings.Contains(board, private) || !strings.Contains(auditor, private) || !strings.Contains(string(file), private) {
			t.Errorf("%q belongs in the auditor's version and the JSON, and only there", private)
		}
	}

	// The JSON has all that the page has.
	var read Facts
	if err := json.Unmarshal(file, &read); err != nil || html(t, &read, ForAuditor) != auditor {
		t.Errorf("the page differs after a round trip through JSON: %v", err)
	}
}

func TestHostileNamesStayText(t *testing.T) {
	const hostile = "\u202e\x1b</title></style></svg>\"'><img src=https://example.org/x onerror=alert(1)><script>alert(1)</script>{{.}}"
	f := gather(t, eventfulQuarter(t))
	f.Auditor, f.Program, f.Ledger.Name, f.Ledger.Associations[0].Name = hostile, hostile, hostile, hostile
	f.Audit.Final.Origin, f.Audit.Final.Cosigners[0].Name = hostile+"2", hostile
	f.Audit.Sources[0] = Source{Name: hostile, Problem: hostile}
	f.Audit.Sources[1].Finding = &audit.Finding{Kind: hostile, Message: hostile, Reason: ledger.Reason(hostile)}
	f.Watch.Outages[0].Source, f.Watch.Outages[0].Detail = hostile, hostile
	f.Watch.Alarms[0].Alarm, f.Watch.Alarms[0].Source = hostile, hostile
	f.Watch.Notes[0] = Note{At: founded, Kind: hostile, Source: hostile, Detail: hostile}
	f.Watch.OpenFinding = &Note{Detail: hostile}
	f.Changes[1].Association = hostile
	f.Remark, f.Audit.Final.Cosigners[1].Association, f.SourceAssociations[f.Audit.Sources[1].Name] = hostile, hostile, hostile
	f.Forks = []Fork{
		{Fork: fork.Fork{Shared: 1, Histories: []fork.History{{Sources: []string{hostile}}}, Convicted: []string{hostile}}},
		{Fork: fork.Fork{Answerable: []string{hostile}}},
	}
	f.Verdict = judge(f)

	loads := regexp.MustCompile(`(?i)<(script|img|link|iframe|object|embed|a|image|use|form|base)\b|<[^>]*\s(src|href|on\w+)=|@import|url\([^#]|ZgotmplZ|[\x1b\x{202e}]`)
	for _, version := range []Version{ForBoard, ForAuditor} {
		page := html(t, f, version)
		if found := loads.FindString(page); found != "" || !strings.Contains(page, "&lt;script&gt;") {
			t.Errorf("the page has %q, or lacks the names", found)
		}
	}
}

func TestLongTimelineKeepsItsFaults(t *testing.T) {
	r := newTrade(t, 1).request()
	r.Now = founded.Add(400 * day)
	for at := founded; at.Before(r.Now); at = at.Add(time.Hour) {
		r.Record.Journal.Problems = append(r.Record.Journal.Problems, journal.Problem{Span: journal.Span{From: at, Until: at.Add(time.Minute)}})
	}
	r.Record.Journal.Notes = []journal.Note{{At: founded.Add(300 * day), Kind: journal.Finding, Source: "the faulty node"}}
	if page := html(t, gather(t, r), ForBoard); len(page) > 50_000 || !strings.Contains(page, "the faulty node") {
		t.Errorf("a page of %d bytes", len(page))
	}
}

func TestPageInBrowser(t *testing.T) {
	suitetest.NeedLong(t)
	r := eventfulQuarter(t)
	f := gather(t, r)
	b := browsertest.New(t)
	show := func(name string, f *Facts, version Version) {
		b.Show([]byte(html(t, f, version)))
		b.Inspect(name)
		if loaded := browsertest.Eval[int](b, `() => performance.getEntriesByType("resource").length`); loaded != 0 {
			t.Errorf("%s loads %d files", name, loaded)
		}
	}
	show("audit-report-board", f, ForBoard)
	show("audit-report-auditor", f, ForAuditor)
	r.Sources[0].(*copyOf).head.Root[0]++
	r.Record.Journal.Notes[1].Kind = journal.WitnessRefusedHistory
	show("audit-report-fault", gather(t, r), ForBoard)
}
