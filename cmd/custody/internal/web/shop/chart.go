package shop

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// leadingMax is the number of materials that Today leads with, unless more are disputed or are diamonds that need an answer.
const leadingMax = 3

// chart shows how much of the stock's origin is known.
type chart struct {
	*origin.OriginShares
	tag telling.Tag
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

func (r chartRow) isDisputed() bool { return r.Shares[declaration.Disputed] != origin.OriginShare{} }

// LacksOnlyCountry reports whether all goods have a stated origin, so that the items to ask about are laboratory-grown
// stones without a country.
func (r chartRow) LacksOnlyCountry() bool {
	return r.Shares[declaration.NotKnown] == origin.OriginShare{} && !r.isDisputed()
}

// Leading returns the materials that most need an answer: every disputed material, then all that is from Russia and
// all natural diamonds that lack an origin, since importers must certify those, and then the materials with the most items to ask about.
func (c chart) Leading() []chartRow {
	var disputed, regulated, toAsk []chartRow
	for _, row := range c.Rows() {
		if row.isDisputed() {
			disputed = append(disputed, row)
		} else if row.Russian > 0 || row.MayBeNaturalDiamond && row.ToAsk > 0 {
			regulated = append(regulated, row)
		} else if row.ToAsk > 0 {
			toAsk = append(toAsk, row)
		}
	}
	slices.SortStableFunc(toAsk, func(a, b chartRow) int { return cmp.Compare(b.ToAsk, a.ToAsk) })
	room := max(leadingMax-len(disputed)-len(regulated), 0)
	return slices.Concat(disputed, regulated, toAsk[:min(room, len(toAsk))])
}

// Rows returns the bars of all materials, by name.
func (c chart) Rows() (rows []chartRow) {
	for _, m := range c.Materials {
		total := m.Total()
		row := chartRow{MaterialShares: m, Sum: c.shareText(m, total, "")}
		for kind, share := range m.Shares {
			if share == (origin.OriginShare{}) {
				continue
			}
			piece := chartLegend[kind]
			piece.Width = 100 * float64(share.Micrograms) / float64(max(total.Micrograms, 1))
			piece.Text = c.shareText(m, share, " ("+percent(share.Micrograms, total)+")")
			row.Pieces = append(row.Pieces, piece)
		}
		rows = append(rows, row)
	}
	return rows
}

func (c chart) shareText(m *origin.MaterialShares, share origin.OriginShare, afterWeight string) string {
	var weighed, unweighed string
	if share.Micrograms > 0 {
		weighed = m.Weight(share.Micrograms, c.tag) + afterWeight
	}
	if share.Unweighed > 0 {
		unweighed = telling.Count(share.Unweighed, "part") + " not weighed"
		if m.CountsFineContent() {
			unweighed = telling.Count(share.Unweighed, "part") + " of unknown weight or fineness"
		}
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
