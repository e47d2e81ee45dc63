package unrecorded

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// A supplier's file may have bad news on a line that matches none of the business's goods for certain. That news is no
// fact about any goods, so papers do not give it and it does not travel. Whoever sells the goods in question is warned.

// NewsUnmatched is the code of the warnings about such news.
const NewsUnmatched fault.Code = "news-unmatched"

// suspectsShown is how many of the supplier's numbers a text names.
const suspectsShown = 5

// Unmatched is the note on an item that may be one of the supplier's lines with bad news.
type Unmatched struct {
	Item ledger.ItemID `json:"item"`
	Suspects
}

// Suspects are the lines with bad news that some goods may be.
type Suspects struct {
	Numbers []string `json:"numbers"` // the supplier's
	// Causes names the news of those lines. The note of an earlier release has none.
	Causes []string `json:"causes,omitempty"`
}

// Text words the lines with their news: "7 or 9 (laboratory-grown diamond)".
func (s Suspects) Text() string {
	numbers := words.Some(s.Numbers, suspectsShown, "or")
	if len(s.Causes) == 0 {
		return numbers
	}
	return numbers + " (" + strings.Join(s.Causes, "; ") + ")"
}

// UnmatchedWarning returns the sentences that warn of unmatched news about an item, or about what went into the item.
// It returns "" if there is no such news. It asks no node.
func (s *Finder) UnmatchedWarning(item ledger.ItemID) (string, error) {
	now, err := s.snapshot()
	if err != nil {
		return "", err
	}
	all, err := now.unmatched()
	if err != nil || all[item].Numbers == nil {
		return "", err
	}
	return "These goods, or some of them, may be the supplier's " + all[item].Text() + ". " +
		"To settle this, import the supplier's file again and say which lines they are.", nil
}

// traceUnmatchedNews follows each note to the goods that have material of its item today.
func (s *Finder) traceUnmatchedNews() (map[ledger.ItemID]Suspects, error) {
	notes, err := UnmatchedNotes.All(s.Book)
	if err != nil || len(notes) == 0 {
		return nil, err
	}
	var sources []ledger.ItemID
	for _, note := range notes {
		sources = append(sources, note.Item)
	}
	heirs, err := s.lineage.HeirsOfLots(sources)
	if err != nil {
		return nil, err
	}
	union := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	all := map[ledger.ItemID]Suspects{}
	for _, note := range notes {
		for _, item := range heirs[note.Item] {
			all[item] = Suspects{Numbers: union(all[item].Numbers, note.Numbers), Causes: union(all[item].Causes, note.Causes)}
		}
	}
	return all, nil
}
