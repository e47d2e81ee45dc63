package unrecorded

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has the book's corrections of a fineness or weight. Unlike those of countries, each is about one part.

const (
	pure       = 10_000
	refinedMin = 9_900
)

// IsFigure reports whether a change is of a fineness or weight.
func IsFigure(c summary.Change) bool {
	return c.Field == summary.FieldFineness || c.Field == summary.FieldWeight
}

// IsPlausible reports whether a change from another business is one that a book could keep: a lower or unknown fineness,
// a higher weight, or a part that is not there.
func IsPlausible(c summary.Change) bool {
	isNumber := func(text string) bool {
		return figure(text) > 0 && figure(text) < 1<<62 && text == fmt.Sprint(figure(text))
	}
	_, err := words.Parse[custodyv1.Metal](c.Of)
	if !IsFigure(c) || !isNumber(c.Was) || c.Now != "" && !isNumber(c.Now) || c.Of != "" && err != nil {
		return false
	}
	return c.Now == "" || (c.Field == summary.FieldFineness) == (figure(c.Now) < figure(c.Was))
}

// ApplyFigures gives a summary the figures that another business states without naming their parts. It reports
// false if one is not plausible, leaves a fineness unknown, or does not fit exactly one part.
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

// Fineness returns that of the main metal in 1/10,000, or 0 if it is not known.
func Fineness(m rules.Matter) uint64 {
	for _, c := range m.Composition {
		if c.Metal == provenance.MainMetal(m) {
			return (share(2*pure, c.Micrograms, m.Mass) + 1) / 2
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

// hasFineness allows for the rounding of small weights.
func hasFineness(m rules.Matter, text string) bool {
	own, other := Fineness(m), figure(text)
	return max(own, other)-min(own, other) <= 1
}

// figureFinder follows kept figures to the parts that have them today.
type figureFinder struct {
	kept    map[ledger.ItemID][]book.Correction
	heirs   map[ledger.ItemID][]ledger.ItemID
	splits  book.Splits
	numbers book.LineNumbers
}

// add notes the figures of an item, given the items with corrections that it comes from.
func (f figureFinder) add(to corrections, item ledger.ItemID, found *records.Summary, sources []ledger.ItemID) {
	for i, part := range found.Parts[:min(len(found.Parts), len(found.Places))] {
		at := found.Places[i]
		for _, c := range f.ofPart(part.Matter, at, found.Matter.Mass, sources) {
			concern := summary.Concern{Code: summary.CorrectedInBook, Changes: summary.Changes{c.Change}, Cause: summary.Cause{Index: c.Size}}
			if len(found.Parts) > 1 {
				concern.Part = i + 1
			}
			to.concerns[item] = summary.List(append(to.concerns[item], concern)...)
			to.Figures[item] = append(to.Figures[item], book.Figure{Item: at.Item, Line: at.Line, Change: c.Change})
		}
	}
}

// ofPart returns the latest word on the fineness of a part, then the sum of those on its weight.
func (f figureFinder) ofPart(m rules.Matter, at records.PartPlace, gross uint64, sources []ledger.ItemID) (list []book.Correction) {
	var fineness, weight book.Correction
	var gain int64
	isAbsent := false
	for _, source := range sources {
		for _, c := range f.kept[source] {
			if !IsFigure(c.Change) || c.Of != summary.MaterialOf(m) || !f.mayBeFrom(at, source, c.Line) {
				continue
			}
			switch {
			case c.Field == summary.FieldWeight:
				if at.Item == source || m.Mass == figure(c.Was) {
					weight.Size = max(weight.Size, c.Size)
					gain += Gain(c.Change)
					isAbsent = isAbsent || c.Now == ""
				}
			case fineness.Field != "" && (c.Size < fineness.Size || c.Size == fineness.Size && source != at.Item):
			case hasFineness(m, c.Was):
				fineness = c
			case at.Line == 0 && at.Item != source && c.Now != c.Was && Fineness(m) < refinedMin: // melted with another alloy
				fineness = c
				fineness.Was, fineness.Now = fmt.Sprint(Fineness(m)), ""
			}
		}
	}
	if fineness.Now != fineness.Was && !isAbsent {
		list = append(list, fineness)
	}
	weight.Change = summary.Change{Of: summary.MaterialOf(m), Field: summary.FieldWeight, Was: fmt.Sprint(m.Mass)}
	switch {
	case isAbsent:
	case gain <= 0 || m.Mass+gross == 0:
		return list
	case m.Mass == 0: // only the piece has a weight
		weight.Change = summary.Change{Field: summary.FieldWeight, Was: fmt.Sprint(gross), Now: fmt.Sprint(gross + uint64(gain))}
	default:
		weight.Now = fmt.Sprint(m.Mass + uint64(gain))
	}
	return append(list, weight)
}

// mayBeFrom reports whether a part may be a line of an item, by its stable number, or the loose item for 0.
func (f figureFinder) mayBeFrom(at records.PartPlace, source ledger.ItemID, line uint32) bool {
	if at.Line == 0 {
		was := f.numbers.MadeOf(at.Item)
		return slices.Contains(f.heirs[source], at.Item) && (line == 0 || was == 0 || was == line)
	}
	isOfLot := at.Item == source || slices.ContainsFunc(f.splits.Of(at.Item), func(s book.Split) bool { return s.From == source })
	return isOfLot && f.numbers.Removed(at.Item).Stable(at.Line) == line
}

// addFigures adds the figures of those items that have a summary.
func (s *Finder) addFigures(to corrections, f figureFinder, summaries map[ledger.ItemID]*records.Summary) error {
	sources := map[ledger.ItemID][]ledger.ItemID{}
	for _, source := range slices.SortedFunc(maps.Keys(f.kept), func(a, b ledger.ItemID) int { return slices.Compare(a[:], b[:]) }) {
		for _, item := range f.heirs[source] {
			if summaries[item] != nil && !slices.Contains(sources[item], source) {
				sources[item] = append(sources[item], source)
			}
		}
	}
	var splitsErr, err error
	f.splits, splitsErr = s.Book.Splits()
	f.numbers, err = s.Book.LineNumbers()
	for item, from := range sources {
		f.add(to, item, summaries[item], from)
	}
	return cmp.Or(splitsErr, err)
}

// Figures returns what the book says against the finenesses and weights in an item. The result is shared.
func (s *Finder) Figures(item ledger.ItemID) []book.Figure {
	found, _ := s.Corrections() // lists and plans report the error
	return found.Figures[item]
}

// corrected returns matter with the figure of a change, and false if it lacks the recorded one.
func corrected(m rules.Matter, c summary.Change) (rules.Matter, bool) {
	now := figure(c.Now)
	if summary.MaterialOf(m) != c.Of {
		return m, false
	}
	alloy := slices.Clone(m.Composition)
	main := provenance.MainMetal(m)
	switch {
	case c.Field == summary.FieldWeight && m.Mass == figure(c.Was):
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
		alloy = []rules.Constituent{{Metal: main, Micrograms: fine}, {Metal: custodyv1.Metal_METAL_OTHER, Micrograms: m.Mass - fine}}
	}
	m.Composition = alloy
	return m, true
}

// applyFigure is ApplyCorrections for one figure. It leaves a part that is not there without a weight, and reports that.
func applyFigure(s *summary.Summary, c summary.Change, part int) (isAbsent bool) {
	if c.Of == "" && s.Matter.Mass == figure(c.Was) {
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
				g.Composition, g.Mass.Micrograms, g.FinenessPermyriad = composition(m), m.Mass, 0
			}
		case f.Field == summary.FieldWeight && f.Now == "":
			absent = append(absent, g.Bill[f.Line-1])
		default:
			l := g.Bill[f.Line-1]
			if m, ok := corrected(telling.MatterOf(l), f.Change); ok {
				if l.Composition, l.FinenessPermyriad = composition(m), m.Fineness; l.Mass != nil {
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
