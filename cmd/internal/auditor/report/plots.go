package report

import (
	"fmt"
	"slices"
	"time"
)

// percent is a position or a length in a plot. Plots stretch with the page, and their text does not.
type percent float64

func (p percent) String() string { return fmt.Sprintf("%.2f%%", float64(p)) }

// barWidthMin keeps a short outage visible in a long period.
const barWidthMin percent = 0.4

type bar struct{ X, Width, Y, Height percent }

type tick struct {
	At    percent
	Label string
}

func position(t time.Time, period Span) percent {
	return percent(min(max(100*float64(t.Sub(period.From))/float64(period.Duration()), 0), 100))
}

// barsOf draws spans that are in the order of their beginnings. Bars that touch become one.
func barsOf(spans []Span, period Span, widthMin percent) (bars []bar) {
	for _, s := range spans {
		from := min(position(s.From, period), 100-widthMin)
		until := max(position(s.Until, period), from+widthMin)
		if last := len(bars) - 1; last >= 0 && from <= bars[last].X+bars[last].Width {
			bars[last].Width = max(bars[last].Width, until-bars[last].X)
			continue
		}
		bars = append(bars, bar{X: from, Width: until - from})
	}
	return bars
}

// timeAxis labels about six of the buckets' beginnings.
func timeAxis(e Entries, period Span) (ticks []tick) {
	layouts := map[Step]string{Second: "15:04:05", Minute: "15:04", Hour: "Jan 2, 15:04", Day: "Jan 2", Week: "Jan 2", Month: "Jan 2006", Year: "2006"}
	every := (len(e.Buckets) + 5) / 6
	for i, b := range e.Buckets {
		at := position(b.From, period)
		hasRoom := at < 90 && (len(ticks) == 0 || at-ticks[len(ticks)-1].At > 12)
		if i%every == 0 && hasRoom {
			ticks = append(ticks, tick{at, b.From.Format(layouts[e.Step])})
		}
	}
	return ticks
}

// entriesPlot is a column for each bucket.
type entriesPlot struct {
	Columns []bar
	Levels  []tick // from the top
	Busiest Bucket
}

func plotEntries(e Entries, period Span) entriesPlot {
	p := entriesPlot{Busiest: e.Buckets[0]}
	for _, b := range e.Buckets {
		if b.Entries > p.Busiest.Entries {
			p.Busiest = b
		}
	}
	const levels = 4
	step := roundStep((p.Busiest.Entries + levels - 1) / levels)
	top := max((p.Busiest.Entries+step-1)/step, 1) * step
	for level := uint64(0); level <= top; level += step {
		p.Levels = append(p.Levels, tick{100 - percent(100*level)/percent(top), number(level)})
	}
	for _, b := range e.Buckets {
		if b.Entries == 0 {
			continue
		}
		from, height := position(b.From, period), max(percent(100*b.Entries)/percent(top), 0.8)
		width := max(position(b.Until, period)-from, barWidthMin)
		p.Columns = append(p.Columns, bar{X: min(from, 100-width) + width/10, Width: width * 0.8, Y: 100 - height, Height: height})
	}
	return p
}

// roundStep returns the least of 1, 2, 5, 10, 20 and so on that is at least n.
func roundStep(n uint64) uint64 {
	for power := uint64(1); ; power *= 10 {
		steps := []uint64{power, 2 * power, 5 * power}
		if at := slices.IndexFunc(steps, func(step uint64) bool { return step >= n }); at >= 0 {
			return steps[at]
		}
	}
}
