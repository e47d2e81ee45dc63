package report

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/volume"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Version says whom a page is for.
type Version int

const (
	// ForBoard tells nothing about the trade of any one business.
	ForBoard Version = iota
	// ForAuditor also lists the grown goods, and has the weights of unfinished quarters and technical messages.
	ForAuditor
)

var (
	//go:embed page.html
	pageSource string
	//go:embed page.css
	pageStyle string
)

var pageTemplate = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("page").Funcs(template.FuncMap{
		"plain": plain, "date": date, "moment": moment, "span": spanText, "duration": duration,
		"number": number[uint64], "whole": number[int], "count": count[int],
		"entries": func(n uint64) string { return count(n, "entry", "entries") },
		"country": telling.Country, "capital": telling.Capital, "faults": faultsText, "weight": weightText, "blocks": inBlocks, "entryList": entryList,
		"growth": func(g Growth) string { return grouped(fmt.Sprintf("%.1f%%", 100*(g.factor()-1))) },
	}).Parse(pageSource))
})

// WriteHTML writes the facts as one page that has no script and loads nothing. It writes the page whole or not at all.
func WriteHTML(w io.Writer, f *Facts, version Version) error {
	var page bytes.Buffer
	if err := pageTemplate().Execute(&page, pageOf(f, version)); err != nil {
		return err
	}
	_, err := page.WriteTo(w)
	return err
}

// page is what the template reads.
type page struct {
	*Facts
	Style      template.CSS
	ForAuditor bool

	GradeTitle   string
	Points       []point
	RemarkLines  []string
	ForkStories  []forkStory
	Copies       []copyRow
	WatchedFault bool // the journal has a finding
	SoundSources int  // that were read to their end, and hold
	IsSound      bool // some source is, and no finding puts its entries in doubt
	HasCompared  bool // of some source, only the checkpoints were compared
	NotWatched   time.Duration
	WatchedShare string

	HasMemberWithoutNode bool
	// MayLackHistory means that a fault or a recovery is on record, so that entries may have existed which were not read.
	MayLackHistory bool

	Axis     []tick
	Timeline timeline
	Plot     entriesPlot
	Weights  weightsPlot

	BusinessesMin, GrowthPercentMax int
}

// copyRow is a source in words.
type copyRow struct {
	Source
	Label, Result string
	IsAccused     bool
}

func copyRowOf(f *Facts, s Source) copyRow {
	row := copyRow{Source: s, Label: f.copyName(s.Name), Result: sourceText(s), IsAccused: s.Finding != nil}

	// In a fork, the audit puts its finding on the shorter copy, which may be the honest one. Only evidence accuses.
	if history := f.historyShownBy(s); history != "" {
		row.Result = count(s.Size, "entry", "entries") + ", of " + history + "."
		if row.IsAccused = slices.Contains(f.convicted(), f.SourceAssociations[s.Name]); row.IsAccused {
			row.Result += " The evidence convicts this association."
		}
	}
	return row
}

// point is a reason of the verdict in words.
type point struct{ Sentence, Advice string }

func pageOf(f *Facts, version Version) page {
	p := page{
		Facts: f, Style: template.CSS(pageStyle), ForAuditor: version == ForAuditor,
		GradeTitle: gradeTitle(f.Verdict), NotWatched: f.Watch.notWatched(),
		Axis: timeAxis(f.Entries, f.Period), Timeline: timelineOf(f), Plot: plotEntries(f.Entries, f.Period),
		BusinessesMin: volume.PartiesMin, GrowthPercentMax: growthPercentMax,
	}
	for _, reason := range f.Verdict.Reasons {
		p.Points = append(p.Points, point{telling.Capital(reasonClause(f, reason)) + ".", adviceText(f, reason)})
	}
	p.RemarkLines = strings.FieldsFunc(f.Remark, func(r rune) bool { return r == '\n' || r == '\r' })
	p.WatchedFault = f.Watch.hasNote(journal.Finding)
	for _, one := range f.Forks {
		p.ForkStories = append(p.ForkStories, storyOf(f, one))
	}
	for _, s := range f.Audit.Sources {
		p.Copies = append(p.Copies, copyRowOf(f, s))
		if s.holds() {
			p.SoundSources++
		}
	}
	p.HasCompared = f.Audit.verdict.Has(auditor.Compared)
	p.HasMemberWithoutNode = slices.ContainsFunc(f.Ledger.Associations, func(a Association) bool { return !a.HasNode })
	p.MayLackHistory = f.Verdict.Grade == Fault || f.Audit.Recoveries > 0
	p.IsSound = p.SoundSources > 0 && !f.hasFaultInLedger()

	// The share is rounded down, so that it is 100% only without a gap.
	perMille := (f.Period.Duration() - p.NotWatched).Milliseconds() * 1000 / max(f.Period.Duration().Milliseconds(), 1)
	p.WatchedShare = strconv.FormatFloat(float64(perMille)/10, 'f', -1, 64) + "%"
	if f.Goods != nil {
		p.Weights = plotWeights(f.Goods.Registered, version)
	}
	return p
}

// weightsPlot adds up the quarters that a version may show.
type weightsPlot struct {
	Covered    *Span // nil if there is no such quarter
	Unfinished *Span // the whole of the first quarter that is not shown, or nil
	Materials  []materialPlot
	LeftOut    int
}

type materialPlot struct {
	Name    string
	Origins []originBar
}

type originBar struct {
	Weight
	Name  string
	Width percent
}

func plotWeights(quarters []Quarter, version Version) weightsPlot {
	var p weightsPlot
	var shown []Quarter
	for _, q := range quarters {
		if !q.Finished && version != ForAuditor {
			p.Unfinished = new(quarterOf(q.From))
			break
		}
		shown = append(shown, q)
		p.Covered = &Span{shown[0].From, q.Until}
		p.LeftOut += q.LeftOut
	}

	// A sum is partial if any quarter may have left a part of it out.
	var sums []Weight
	for _, q := range shown {
		for _, w := range q.Weights {
			sums = addWeight(sums, w)
		}
	}
	for i, sum := range sums {
		mayLack := func(q Quarter) bool { return q.LeftOut > 0 && !slices.ContainsFunc(q.Weights, sum.isOfSameGoods) }
		sums[i].Partial = sum.Partial || slices.ContainsFunc(shown, mayLack)
	}

	slices.SortStableFunc(sums, func(a, b Weight) int {
		return cmp.Or(cmp.Compare(a.Material, b.Material), cmp.Compare(b.Micrograms, a.Micrograms))
	})
	for i, w := range sums {
		if i == 0 || sums[i-1].Material != w.Material {
			p.Materials = append(p.Materials, materialPlot{Name: telling.Capital(w.Material)})
		}
		m := &p.Materials[len(p.Materials)-1]
		m.Origins = append(m.Origins, originBar{Weight: w, Name: originText(w.Countries)})
		m.Origins[len(m.Origins)-1].Width = max(100*percent(w.Micrograms)/percent(m.Origins[0].Micrograms), barWidthMin)
	}
	return p
}

// inBlocks divides a hash into blocks of eight characters, which a reader can compare one by one.
func inBlocks(hash fmt.Stringer) (blocks []string) {
	for block := range slices.Chunk([]byte(hash.String()), 8) {
		blocks = append(blocks, string(block))
	}
	return blocks
}

// entryList writes the first and the last few entries that raised an item's weight.
func entryList(g Growth) string {
	const latest = 5
	var numbers []string
	for i, entry := range g.Entries {
		if i == 0 || i >= len(g.Entries)-latest {
			numbers = append(numbers, strconv.FormatUint(entry, 10))
		} else if i == 1 {
			numbers = append(numbers, "…")
		}
	}
	return strings.Join(numbers, ", ")
}
