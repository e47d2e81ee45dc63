package unrecorded

import (
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
)

// figureFinder follows the book's corrections of finenesses and weights to the parts that they apply to today.
type figureFinder struct {
	kept    map[ledger.ItemID][]book.Correction // by the item on which they were noted, their source
	heirs   map[ledger.ItemID][]ledger.ItemID   // by source
	splits  book.Splits
	numbers book.LineNumbers
	fixes   map[ledger.ItemID][]recordedFix // see recordedFixes
}

// Figures returns the book's corrections of the finenesses and weights in an item. The result is shared.
func (s *Finder) Figures(item ledger.ItemID) ([]book.Figure, error) {
	found, err := s.Corrections()
	return found.Figures[item], err
}

// addFigures adds the figures of the items in summaries. It fills in f.splits, f.numbers and f.fixes itself.
func (s *Finder) addFigures(to corrections, f figureFinder, summaries map[ledger.ItemID]*records.Summary) error {
	var err error
	f.splits, err = s.Book.Splits()
	if err != nil {
		return err
	}
	f.numbers, err = s.Book.LineNumbers()
	if err != nil {
		return err
	}

	f.fixes, err = s.recordedFixes(f.splits)
	if err != nil {
		return err
	}

	// List each item's sources in a fixed order, so that ties between corrections always end the same way.
	byID := func(a, b ledger.ItemID) int { return slices.Compare(a[:], b[:]) }
	sources := map[ledger.ItemID][]ledger.ItemID{}
	for _, source := range slices.SortedFunc(maps.Keys(f.kept), byID) {
		for _, item := range f.heirs[source] {
			if summaries[item] != nil && !slices.Contains(sources[item], source) {
				sources[item] = append(sources[item], source)
			}
		}
	}
	for item, from := range sources {
		f.add(to, item, summaries[item], from)
	}
	return nil
}

// add notes the figures of an item and their concerns. sources are the corrected items that the item comes from.
func (f figureFinder) add(to corrections, item ledger.ItemID, found *records.Summary, sources []ledger.ItemID) {
	for i, part := range found.Parts[:min(len(found.Parts), len(found.Places))] {
		at := found.Places[i]
		for _, c := range f.correctionsOf(part.Matter, at, found.Matter.Mass, sources) {
			concern := concernOfCorrection(c)
			if len(found.Parts) > 1 {
				concern.Part = i + 1
			}
			to.addConcern(item, concern)
			to.Figures[item] = append(to.Figures[item], book.Figure{Item: at.Item, Line: at.Line, Change: c.Change})
		}
	}
}

// sourcedFigure is a correction together with the item on which it was noted.
type sourcedFigure struct {
	book.Correction
	source ledger.ItemID
}

// correctionsOf returns a part's corrections: the newest correction of its fineness, followed by one that sums all
// corrections of its weight. gross is the weight of the whole piece.
func (f figureFinder) correctionsOf(
	m rules.Matter, at records.PartPlace, gross uint64, sources []ledger.ItemID,
) (list []book.Correction) {
	byField := map[summary.Field][]sourcedFigure{}
	for _, source := range sources {
		for _, c := range f.kept[source] {
			isOfPart := IsFigure(c.Change) && c.Of == summary.MaterialOf(m) && f.mayBeFrom(at, source, c.Line)
			if isOfPart && !isRecorded(f.fixes[at.Item], source, c) {
				byField[c.Field] = append(byField[c.Field], sourcedFigure{Correction: c, source: source})
			}
		}
	}
	fineness := newestFineness(m, at, byField[summary.FieldFineness])
	weight, hasWeight := summedWeight(m, at, gross, byField[summary.FieldWeight])
	isAbsent := hasWeight && weight.Now == ""
	if fineness.Now != fineness.Was && !isAbsent {
		list = append(list, fineness)
	}
	if hasWeight {
		list = append(list, weight)
	}
	return list
}

// newestFineness returns the newest correction that applies to a part's fineness, or zero. Of corrections made at the
// same ledger size, a correction of the part's own item wins.
func newestFineness(m rules.Matter, at records.PartPlace, candidates []sourcedFigure) (newest book.Correction) {
	for _, c := range candidates {
		isInherited := c.source != at.Item
		isSuperseded := c.Size < newest.Size || c.Size == newest.Size && isInherited
		if newest.Field != "" && isSuperseded {
			continue
		}
		isUnrefinedMelt := at.Line == 0 && isInherited && Fineness(m) < refinedMin
		switch {
		case hasFineness(m, c.Was):
			newest = c.Correction
		case isUnrefinedMelt && c.Now != c.Was:
			// The corrected metal was melted with another alloy, so the fineness of the mixture is unknown.
			newest = c.Correction
			newest.Was = fmt.Sprint(Fineness(m))
			newest.Now = ""
		}
	}
	return newest
}

// summedWeight combines the corrections of a part's weight. The result has an empty new value if the part is absent.
// ok is false if the recorded weight stands.
func summedWeight(
	m rules.Matter, at records.PartPlace, gross uint64, candidates []sourcedFigure,
) (weight book.Correction, ok bool) {
	var gain int64
	isAbsent := false
	for _, c := range candidates {
		// An inherited correction applies only while the part still has the weight that was corrected.
		if at.Item == c.source || m.Mass == figure(c.Was) {
			weight.Size = max(weight.Size, c.Size)
			gain += Gain(c.Change)
			isAbsent = isAbsent || c.Now == ""
		}
	}
	weight.Change = summary.Change{Of: summary.MaterialOf(m), Field: summary.FieldWeight, Was: fmt.Sprint(m.Mass)}
	switch {
	case isAbsent:
	case gain <= 0 || m.Mass+gross == 0:
		return book.Correction{}, false
	case m.Mass == 0: // only the piece has a weight
		weight.Change = summary.Change{
			Field: summary.FieldWeight, Was: fmt.Sprint(gross), Now: fmt.Sprint(gross + uint64(gain)),
		}
	default:
		weight.Now = fmt.Sprint(m.Mass + uint64(gain))
	}
	return weight, true
}

// mayBeFrom reports whether a part may come from a line of the item source. line is a stable line number, or 0 if the
// source is loose goods.
func (f figureFinder) mayBeFrom(at records.PartPlace, source ledger.ItemID, line uint32) bool {
	if at.Line == 0 {
		was := f.numbers.MadeOf(at.Item)
		fitsLine := line == 0 || was == 0 || was == line
		return fitsLine && slices.Contains(f.heirs[source], at.Item)
	}
	isOffSource := func(s book.Split) bool { return s.From == source }
	isOfLot := at.Item == source || slices.ContainsFunc(f.splits.Of(at.Item), isOffSource)
	return isOfLot && f.numbers.Removed(at.Item).Stable(at.Line) == line
}
