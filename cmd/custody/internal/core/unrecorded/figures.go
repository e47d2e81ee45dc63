package unrecorded

import (
	"fmt"
	"math/bits"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A figure is a correction of a fineness or a weight. Unlike a correction of countries, it is about a single part.

// Finenesses, in parts per 10,000.
const (
	pure       = 10_000
	refinedMin = 9_900 // from this fineness on, metal counts as refined
)

// IsFigure reports whether a change is of a fineness or weight.
func IsFigure(c summary.Change) bool {
	return c.Field == summary.FieldFineness || c.Field == summary.FieldWeight
}

// IsPlausible reports whether a change from another business is a correction that a book could hold: a lower or
// unknown fineness, a higher weight, or a part that is absent.
func IsPlausible(c summary.Change) bool {
	isNumber := func(text string) bool {
		return figure(text) > 0 && figure(text) < 1<<62 && text == fmt.Sprint(figure(text))
	}
	_, err := words.Parse[custodyv1.Metal](c.Of)
	isMetalOrWhole := c.Of == "" || err == nil
	hasValidNumbers := isNumber(c.Was) && (c.Now == "" || isNumber(c.Now))
	if !IsFigure(c) || !isMetalOrWhole || !hasValidNumbers {
		return false
	}
	switch {
	case c.Now == "":
		return true
	case c.Field == summary.FieldFineness:
		return figure(c.Now) < figure(c.Was)
	}
	return figure(c.Now) >= figure(c.Was)
}

// ApplyFigures gives a summary the figures that another business states without naming their parts. It reports
// false if a figure is not plausible, leaves a fineness unknown, or does not fit exactly one part.
func ApplyFigures(s *summary.Summary, changes summary.Changes) bool {
	var concerns summary.Concerns
	for _, c := range changes {
		var fits []int
		for i, p := range s.Parts {
			if _, ok := corrected(p.Matter, c); ok || c.Of == "" && i == 0 {
				fits = append(fits, i)
			}
		}
		if len(fits) != 1 || !IsPlausible(c) {
			return false
		}
		concerns = append(concerns, summary.Concern{Part: fits[0] + 1, Changes: summary.Changes{c}})
	}
	slices.SortStableFunc(concerns, func(a, b summary.Concern) int { return a.Part - b.Part })
	ApplyCorrections(s, concerns)
	return true
}

// Fineness returns the fineness of the main metal in parts per 10,000, or 0 if it is not known.
func Fineness(m rules.Matter) uint64 {
	for _, c := range m.Composition {
		if c.Metal == provenance.MainMetal(m) {
			return (share(2*pure, c.Micrograms, m.Mass) + 1) / 2 // rounded to the nearest part
		}
	}
	return uint64(m.Fineness)
}

// share returns n·part/whole, or 0 if that is not defined or too large.
func share(n, part, whole uint64) uint64 {
	high, low := bits.Mul64(n, part)
	if high >= whole {
		return 0
	}
	quotient, _ := bits.Div64(high, low, whole)
	return quotient
}

// figure parses the old or new value of a change. An empty value gives 0.
func figure(text string) uint64 {
	n, _ := strconv.ParseUint(text, 10, 64)
	return n
}

// Gain returns the micrograms that a change adds to a weight.
func Gain(c summary.Change) int64 {
	if c.Field != summary.FieldWeight {
		return 0
	}
	return int64(figure(c.Now)) - int64(figure(c.Was))
}

// hasFineness reports whether matter has a fineness, allowing for the rounding of small weights.
func hasFineness(m rules.Matter, text string) bool {
	own := Fineness(m)
	other := figure(text)
	return max(own, other)-min(own, other) <= 1
}

// corrected returns matter with the new figure of a change. It reports false if the matter lacks the old figure, or if
// the new fineness is unknown.
func corrected(m rules.Matter, c summary.Change) (rules.Matter, bool) {
	now := figure(c.Now)
	if summary.MaterialOf(m) != c.Of {
		return m, false
	}
	alloy := slices.Clone(m.Composition)
	main := provenance.MainMetal(m)
	switch {
	case c.Field == summary.FieldWeight && m.Mass == figure(c.Was):
		// Scale all metals, so that the fineness stays the same.
		for i := range alloy {
			alloy[i].Micrograms = share(now, alloy[i].Micrograms, m.Mass)
		}
		m.Mass = now
	case c.Field != summary.FieldFineness || now == 0 || !hasFineness(m, c.Was):
		return m, false
	case len(alloy) == 0:
		m.Fineness = uint32(now)
	default:
		fine := share(m.Mass, now, pure)
		alloy = []rules.Constituent{{Metal: main, Micrograms: fine},
			{Metal: custodyv1.Metal_METAL_OTHER, Micrograms: m.Mass - fine}}
	}
	m.Composition = alloy
	return m, true
}

// applyFigure is ApplyCorrections for one figure. If the figure says that the part is absent, it sets the part's weight
// to zero and reports true; the caller removes the part.
func applyFigure(s *summary.Summary, c summary.Change, part int) (isAbsent bool) {
	if c.Of == "" && s.Matter.Mass == figure(c.Was) { // the figure is about the whole piece
		s.Matter.Mass = figure(c.Now)
	}
	if part >= len(s.Parts) {
		return false
	}
	p := &s.Parts[part]
	m, ok := corrected(p.Matter, c)
	if !ok {
		return false
	}

	// Scale the weight of each origin to the corrected amount of its metal.
	amount := func(m rules.Matter, metal custodyv1.Metal) uint64 {
		if at := slices.IndexFunc(m.Composition, func(c rules.Constituent) bool { return c.Metal == metal }); at >= 0 {
			return m.Composition[at].Micrograms
		}
		return 0
	}
	p.Origins = slices.Clone(p.Origins)
	for i, o := range p.Origins {
		if was := amount(p.Matter, o.Metal); was > 0 {
			p.Origins[i].Micrograms = share(o.Micrograms, amount(m, o.Metal), was)
		}
	}
	p.Matter = m

	// Correct the whole item to match its part.
	if s.Matter.Form != custodyv1.Form_FORM_PIECE {
		s.Matter, _ = corrected(s.Matter, c)
	} else if s.Matter.Mass != 0 {
		s.Matter.Mass = uint64(int64(s.Matter.Mass) + Gain(c))
	}
	return c.Field == summary.FieldWeight && c.Now == ""
}

// WithFigures returns the goods of an item with the figures of the item and of all that is set in it.
func WithFigures(g *custodyv1.ItemRegister, item ledger.ItemID, figures []book.Figure) *custodyv1.ItemRegister {
	if g == nil || len(figures) == 0 {
		return g
	}
	g = proto.CloneOf(g)
	composition := func(m rules.Matter) (alloy []*custodyv1.Constituent) {
		for _, c := range m.Composition {
			alloy = append(alloy, &custodyv1.Constituent{Metal: c.Metal, Micrograms: c.Micrograms})
		}
		return alloy
	}
	var absent []*custodyv1.BillLine
	for _, f := range figures {
		if g.Mass.GetMicrograms() != 0 && g.Form == custodyv1.Form_FORM_PIECE {
			g.Mass.Micrograms = uint64(int64(g.Mass.Micrograms) + Gain(f.Change))
		}
		switch {
		case f.Item != item || int(f.Line) > len(g.Bill):
		case f.Line == 0:
			if m, ok := corrected(telling.MatterOf(g), f.Change); ok {
				g.Composition = composition(m)
				g.FinenessPermyriad = 0
				if g.Mass != nil {
					g.Mass.Micrograms = m.Mass
				}
			}
		case f.Field == summary.FieldWeight && f.Now == "":
			absent = append(absent, g.Bill[f.Line-1])
		default:
			l := g.Bill[f.Line-1]
			if m, ok := corrected(telling.MatterOf(l), f.Change); ok {
				l.Composition = composition(m)
				l.FinenessPermyriad = m.Fineness
				if l.Mass != nil {
					l.Mass.Micrograms = m.Mass
				}
			}
		}
	}
	g.Bill = slices.DeleteFunc(g.Bill, func(l *custodyv1.BillLine) bool { return slices.Contains(absent, l) })
	return g
}

// FigureConcern returns one warning for all figures. It has no Changes if there is no figure.
func FigureConcern(figures []book.Figure) summary.Concern {
	c := summary.Concern{Code: summary.CorrectedInBook, Rank: summary.Warning}
	for _, f := range figures {
		c.Changes = append(c.Changes, f.Change)
	}
	return c
}
