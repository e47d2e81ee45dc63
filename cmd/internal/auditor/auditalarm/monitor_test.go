package auditalarm

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/audit"
)

func up(name string, size uint64, signedAt ...uint64) audit.SourceReport {
	final := &audit.SignedReport{TreeHead: audit.TreeHead{Size: size}}
	for _, at := range signedAt {
		final.Cosigned = append(final.Cosigned, audit.CosignedReport{At: at})
	}
	return audit.SourceReport{Name: name, Final: final}
}

func down(name string) audit.SourceReport {
	return audit.SourceReport{Name: name, Err: errors.New("down")}
}

func round(size uint64, sources ...audit.SourceReport) *audit.Report {
	return &audit.Report{Head: audit.TreeHead{Size: size}, Sources: sources}
}

// Each case plays one round a minute on a made-up clock. A healthy round must then clear every alarm.
func TestAlarms(t *testing.T) {
	stale := Alarm{Kind: Stale}
	for name, c := range map[string]struct {
		minutes uint64
		round   func(minute uint64) *audit.Report // nil: the round hangs
		want    []Alarm
	}{
		"idle":                    {60, func(i uint64) *audit.Report { return round(9, up("a", 9, i/5)) }, nil},
		"idle, then an entry":     {11, func(i uint64) *audit.Report { return round(9+i/10, up("a", 9, 0)) }, nil},
		"busy":                    {60, func(i uint64) *audit.Report { return round(i+9, up("a", i+1, i), up("b", i+2, i)) }, nil},
		"recovered":               {60, func(i uint64) *audit.Report { return round(9-min(i, 1), up("a", 9-min(i, 1), i)) }, nil},
		"down for a moment":       {1, func(uint64) *audit.Report { return round(9, up("a", 9, 0), down("b")) }, nil},
		"only one node signs":     {17, func(i uint64) *audit.Report { return round(9, up("a", 9, i, 0)) }, []Alarm{stale}},
		"entries are not final":   {4, func(uint64) *audit.Report { return round(10, up("a", 9, 0)) }, []Alarm{stale}},
		"the first round hangs":   {4, func(uint64) *audit.Report { return nil }, []Alarm{stale}},
		"all down from the start": {4, func(uint64) *audit.Report { return round(1, down("a")) }, []Alarm{stale, {Unreachable, "a"}}},
		"one down":                {4, func(uint64) *audit.Report { return round(9, up("a", 9, 0), down("b")) }, []Alarm{{Unreachable, "b"}}},
		"one cut off":             {5, func(i uint64) *audit.Report { return round(9+i, up("a", 9, 0), up("b", 9+i, i)) }, []Alarm{{Behind, "a"}}},
	} {
		now := time.Unix(1, 0)
		m := New(Limits{CheckpointAge: 2 * time.Minute, Silence: time.Minute}, func() time.Time { return now })
		for minute := range c.minutes {
			if report := c.round(minute); report != nil {
				m.Observe(report)
			}
			now = now.Add(time.Minute)
			if got := m.Alarms(); (c.want == nil || minute == c.minutes-1) && !slices.Equal(got, c.want) {
				t.Errorf("%s, minute %d: %v, want %v", name, minute, got, c.want)
			}
		}
		m.Observe(round(100, up("a", 100, 100)))
		if got := m.Alarms(); got != nil {
			t.Errorf("%s: %v stay raised", name, got)
		}
	}
}

// Node b fails in a rhythm for an hour, and then works. The limits are the defaults, and there is a round every second.
func TestNodeThatKeepsFailing(t *testing.T) {
	behind, unstable := Alarm{Behind, "b"}, Alarm{Unstable, "b"}
	for name, c := range map[string]struct {
		downFor, every uint64 // seconds
		keepsUp        bool
		want           []Alarm
	}{
		"a crash loop":                  {50, 55, false, []Alarm{behind, unstable}},
		"a crash loop that keeps up":    {50, 55, true, []Alarm{unstable}},
		"a failure in four minutes":     {1, 240, false, []Alarm{behind, unstable}},
		"rare failures, and behind":     {1, 1000, false, []Alarm{behind}},
		"rare failures of a sound node": {30, 1000, true, nil},
	} {
		now := time.Unix(1, 0)
		m := New(Limits{CheckpointAge: 5 * time.Minute, Silence: time.Minute}, func() time.Time { return now })
		play := func(second uint64, b audit.SourceReport) {
			m.Observe(round(100+second, up("a", 100+second, second), b))
			now = now.Add(time.Second)
		}
		const hour = 3600
		for second := range uint64(hour) {
			switch {
			case second%c.every < c.downFor:
				play(second, down("b"))
			case c.keepsUp:
				play(second, up("b", 100+second, second))
			default:
				play(second, up("b", 100, 0))
			}
			if got := m.Alarms(); second > hour/2 && !slices.Equal(got, c.want) {
				t.Fatalf("%s, second %d: %v, want %v", name, second, got, c.want)
			}
		}
		for second := uint64(hour); second <= hour+uint64(StableAfter.Seconds()); second++ {
			play(second, up("b", 100+second, second))
		}
		if got := m.Alarms(); got != nil {
			t.Errorf("%s: %v stay raised", name, got)
		}
	}
}

// An alarm without a rule would page nobody.
func TestEveryAlarmHasAnAlertRule(t *testing.T) {
	rules, err := os.ReadFile("../../../../deploy/audit-alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	m := New(Limits{}, time.Now)
	m.Observe(round(1, down("a")))
	m.ObserveWitness(Witness{})
	m.eachAlarm(func(alarm Alarm, _ bool) {
		if !strings.Contains(string(rules), `custody_audit_alarm{kind="`+string(alarm.Kind)+`"} > 0`) {
			t.Errorf("no rule for %s", alarm.Kind)
		}
	})
}

func TestOneNodeCannotFrameTheLeaderForBackdating(t *testing.T) {
	const honest, lie = 1_000, 5_000
	for name, c := range map[string]struct {
		cosigned []uint64
		want     bool
	}{
		"one late cosignature": {[]uint64{lie, honest}, false},
		"a late quorum":        {[]uint64{lie, lie}, true},
	} {
		m := New(Limits{}, func() time.Time { return time.Unix(lie, 0) })
		source := up("a", 9, c.cosigned...)
		source.Own = up("a", 9, lie).Final
		m.ObserveDates(round(9, source))
		next := round(10, source)
		next.From, next.FirstRecordedAt = 9, honest*1000
		if found, got := m.ObserveDates(next); got != c.want || found.Entry != 9 {
			t.Errorf("%s: %v, %+v", name, got, found)
		}
	}
}
