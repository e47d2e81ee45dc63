package shop

import (
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/declaration"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// chartRetry is how soon the chart is computed again after a failure.
const chartRetry = 15 * time.Second

// originChart computes the chart of the first page in the background, so that the page never waits for a large stock.
type originChart struct {
	mu      sync.Mutex
	serial  uint64 // guarded by mu, as are the fields below; of the book's changes at the start of the last run
	running bool
	shares  *origin.OriginShares // nil until a run has worked
	problem string               // of the last run
	ended   time.Time
}

// chartState is the chart as it is now.
type chartState struct {
	*origin.OriginShares
	Running bool
	Problem string
	ended   time.Time
}

func (c *originChart) state() chartState {
	c.mu.Lock()
	defer c.mu.Unlock()
	return chartState{c.shares, c.running, c.problem, c.ended}
}

// version changes whenever the chart does.
func (c chartState) version() string { return fmt.Sprint(c.Running, c.ended.UnixNano()) }

// updateChart starts a run if the book has changed since the last one.
func (s *server) updateChart() error {
	serial, err := s.Dealer.Storage.Serial()
	if err != nil {
		return err
	}
	ledger := s.CopyState()
	c := &s.chart
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running || ledger.Problem != "" || serial == c.serial && (c.problem == "" || time.Since(c.ended) < chartRetry) {
		return nil
	}
	c.serial, c.running = serial, true
	s.Running.Go(s.computeChart)
	return nil
}

func (s *server) computeChart() {
	shares, err := s.Dealer.Supplier.OriginShares()
	problem := ""
	if err != nil {
		problem = s.Explain(err).String()
	}
	c := &s.chart
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running, c.problem, c.ended = false, problem, time.Now()
	if err == nil {
		c.shares = shares
	}
}

// chartRow is one material's bar.
type chartRow struct {
	*origin.MaterialShares
	Sum    string
	Pieces []chartPiece
}

// chartPiece is a part of a bar, and its text.
type chartPiece struct {
	Class, Name, Text string
	Width             float64 // in percent; 0 if nothing of it was weighed
}

var chartLegend = [declaration.KnowledgeCount]chartPiece{
	declaration.Confirmed: {Class: "confirmed", Name: "Confirmed"},
	declaration.Stated:    {Class: "stated", Name: "Stated"},
	declaration.Disputed:  {Class: "disputed", Name: "Disputed"},
	declaration.NotKnown:  {Class: "unknown", Name: "Unknown"},
}

// Rows returns the bars.
func (c chartState) Rows() (rows []chartRow) {
	for _, m := range c.Materials {
		total := m.Total()
		row := chartRow{MaterialShares: m, Sum: shareText(m, total, "")}
		for kind, share := range m.Shares {
			if share == (origin.OriginShare{}) {
				continue
			}
			piece := chartLegend[kind]
			piece.Width = 100 * float64(share.Micrograms) / float64(max(total.Micrograms, 1))
			piece.Text = shareText(m, share, " ("+percent(share.Micrograms, total)+")")
			row.Pieces = append(row.Pieces, piece)
		}
		rows = append(rows, row)
	}
	return rows
}

func shareText(m *origin.MaterialShares, share origin.OriginShare, afterWeight string) string {
	var weighed, unweighed string
	if share.Micrograms > 0 {
		weighed = m.Weight(share.Micrograms) + afterWeight
	}
	if share.Unweighed > 0 {
		unweighed = telling.Count(share.Unweighed, "part") + " not weighed"
	}
	return words.Join(" and ", weighed, unweighed)
}

// percent never rounds to none or all.
func percent(micrograms uint64, total origin.OriginShare) string {
	rounded := math.Round(100 * float64(micrograms) / float64(max(total.Micrograms, 1)))
	text := fmt.Sprintf("%.0f%%", rounded)
	switch {
	case rounded == 0:
		text = "under 1%"
	case rounded == 100 && micrograms < total.Micrograms:
		text = "over 99%"
	}
	if total.Unweighed > 0 {
		text += " of what is weighed"
	}
	return text
}
