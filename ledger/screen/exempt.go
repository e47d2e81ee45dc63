package screen

import (
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// exempts answers maybe only if a summary's months leave it open.
func (r *Rule) exempts(f *Facts) answer {
	got := no
	for _, e := range r.Exempt {
		grandfathered := f.Kind == custodyv1.OriginKind_ORIGIN_KIND_GRANDFATHERED && f.Level >= e.Grandfathered && !f.Disputed && !f.Reported
		if e.Grandfathered == 0 || grandfathered {
			got = max(got, min(f.located(e.Located), f.recordedBefore(e.RecordedBefore)))
		}
	}
	return got
}

func answerOf(possibly, certainly bool) answer {
	switch {
	case !possibly:
		return no
	case certainly:
		return yes
	}
	return maybe
}

func (f *Facts) recordedBefore(bound uint64) answer {
	switch {
	case bound == 0:
		return yes
	case f.months == nil:
		return answerOf(f.Begun != 0 && f.Begun < bound, true)
	}
	return answerOf(f.months.Begun != 0 && f.months.Begun < bound, endOfMonth(f.months.Begun) < bound)
}

func (f *Facts) located(l *Located) answer {
	switch {
	case l == nil:
		return yes
	case f.months == nil:
		return answerOf(f.Shown != nil && f.Shown(*l), true)
	case len(f.months.Lots) == 0:
		return answerOf(f.months.LotsOmitted, false)
	}
	all := yes
	for _, lot := range f.months.Lots {
		best := no
		for _, early := range lot.Locations {
			late := early
			late.Issued = endOfMonth(early.Issued)
			late.Recorded = endOfMonth(early.Recorded)
			best = max(best, answerOf(l.accepts(early), l.accepts(late)))
		}
		all = min(all, best)
	}
	return all
}

// accepts reports whether a document locates goods as asked.
func (l Located) accepts(d summary.Location) bool {
	at := d.Issued
	if !l.Signed {
		at = max(at, d.Recorded)
	}
	return d.Level >= l.Evidence && at != 0 && at < l.Before && !slices.Contains(l.NotIn, d.Country)
}

// endOfMonth returns the last millisecond of a month.
func endOfMonth(start uint64) uint64 {
	return uint64(time.UnixMilli(int64(start)).UTC().AddDate(0, 1, 0).UnixMilli()) - 1
}
