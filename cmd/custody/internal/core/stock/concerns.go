package stock

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Problems returns the item's stops and warnings, except that something is not checked.
func (item *Item) Problems() summary.Concerns { return format.Problems(item.Concerns) }

// IsStopped reports whether the goods have a stop that has not ended.
func (item *Item) IsStopped() bool {
	return slices.ContainsFunc(item.Concerns, func(c summary.Concern) bool { return c.Rank == summary.Stop && !item.HasEnded(c) })
}

// Shown returns the concerns that every list shows.
func (item *Item) Shown() summary.Concerns {
	if item.left && len(item.Problems()) == 0 {
		return nil
	}
	return append(item.Concerns.Adverse(), item.claimedFirst()...)
}

// claimedFirst returns the one note that lists show: its owner must learn that somebody else uses a number.
func (item *Item) claimedFirst() summary.Concerns {
	return item.Concerns.Filter(func(c summary.Concern) bool { return c.Code == summary.ClaimedFirst && item.State != Gone })
}

// liftOtherYears marks the note of a shared number as lifted for bars whose serial only the business's own bars of
// other years have.
func (s *Service) liftOtherYears(items []*Item, lifted map[string]bool) error {
	var rows []*book.Row
	for _, item := range items {
		if len(item.claimedFirst()) > 0 {
			rows = append(rows, &item.row)
		}
	}
	explained, err := s.records.ExplainedByYears(rows)
	for _, item := range items {
		for _, c := range item.claimedFirst() {
			lifted[item.keyOf(c)] = explained[item.ID]
		}
	}
	return err
}

// ToCheck returns the concerns that make goods Contested.
func (item *Item) ToCheck() summary.Concerns { return append(item.Problems(), item.claimedFirst()...) }

// Advised returns the notes that come from advisories, which the inbox shows.
func (item *Item) Advised() summary.Concerns {
	return item.Concerns.Filter(func(c summary.Concern) bool { return c.Scope != "" && c.Scope != summary.Lifted })
}

// News returns the concerns that bring goods into the inbox.
func (item *Item) News() summary.Concerns { return append(item.ToCheck(), item.Advised()...) }

// NewsKey changes whenever the goods have other news. It is empty if they have none.
func (item *Item) NewsKey() string {
	var keys []string
	for _, c := range item.News() {
		keys = append(keys, item.keyOf(c))
	}
	if keys == nil {
		return ""
	}
	return business.Digest(keys, item.row.Advisories.All())
}

// isNewsToMembers reports whether a concern says that the record is or may be wrong, while the ledger does not show it.
// A proposal goes on to buyers by itself.
func isNewsToMembers(c summary.Concern) bool {
	return c.Corrects() || c.IsContraryAnswer() && !unrecorded.IsProposal(c)
}

// keyOf identifies a concern of these goods. A second theft, hold or dispute has another key than the first.
func (item *Item) keyOf(c summary.Concern) string {
	switch {
	case c.Past:
		return business.Digest(item.ID, c.Code, book.JSONText(c.Found))
	case c.Via != "":
	case c.Code == summary.Stolen, c.Code == summary.Lost, c.Code == summary.Damaged:
		return business.Digest(item.ID, c.Code, item.row.View.GetPrev())
	case c.Code == summary.Held:
		return business.Digest(item.ID, c.Code, item.row.View.GetHolds())
	case c.Code == summary.DisputeOpen:
		return business.Digest(item.ID, c.Code, item.row.View.GetDisputes())
	}
	c.Part = 0
	if isNewsToMembers(c) && item.toTell != nil { // a further member is news
		return business.Digest(item.ID, book.JSONText(c), item.toTell)
	}
	return business.Digest(item.ID, book.JSONText(c))
}

// unhandled returns the news that the shop has not dealt with.
func (item *Item) unhandled(handled handledNews) summary.Concerns {
	isHandled := func(a advisory.Advisory) bool {
		return handled.byShop[a.Handle.String()] || handled.lifted[a.Handle.String()]
	}
	open := func(all []advisory.Advisory) []advisory.Advisory {
		return slices.DeleteFunc(slices.Clone(all), isHandled)
	}
	advised := summary.OfAdvisories(item.row.Advisories.Counted, item.row.Advisories.Unconfirmed)
	advisedAnew := summary.OfAdvisories(open(item.row.Advisories.Counted), open(item.row.Advisories.Unconfirmed))
	return item.News().Filter(func(c summary.Concern) bool {
		if c.Code == summary.CorrectedInBook && item.toTell == nil && (item.State != Gone || item.Entry >= c.Cause.Index) { // no buyer has the old value
			return false
		}
		if handled.lifted[item.keyOf(c)] || item.HasEnded(c) { // also if an advisory repeats it
			return false
		}
		raises := func(a summary.Concern) bool { return refines(c, a) }
		if slices.ContainsFunc(advised, raises) {
			return slices.ContainsFunc(advisedAnew, raises)
		}
		return !handled.byShop[item.keyOf(c)]
	})
}

// refines reports whether a concern says the same as that of an advisory, or says it more exactly.
func refines(c, advised summary.Concern) bool { return len(summary.Concerns{c}.With(advised)) == 1 }

// MarkHandled takes the present concerns of items out of the inbox. They stay on the goods.
func (s *Service) MarkHandled(items ...ledger.ItemID) error {
	var notes []book.Note
	for _, id := range items {
		item, err := s.Item(id)
		if err != nil {
			return err
		}
		missing := slices.IndexFunc(item.conditions, func(c book.Condition) bool { return c.Code == business.NeverArrived })
		if missing >= 0 {
			notes = append(notes, book.ConcernHandled.Note(item.conditions[missing].Event.String(), true))
		} else if len(item.News())+len(item.row.Advisories.All()) == 0 {
			return fault.New(fault.Invalid, "", "%s has no advisory, stop or warning, so there is nothing to mark as dealt with", item.Title())
		}
		for _, a := range item.row.Advisories.All() {
			notes = append(notes, book.ConcernHandled.Note(a.Handle.String(), true))
		}
		for _, c := range item.News() {
			notes = append(notes, book.ConcernHandled.Note(item.keyOf(c), true))
		}
	}
	return s.WriteNotes(notes...)
}

// ItemConcern is a concern in a list that covers several items.
type ItemConcern struct {
	Item string `json:"item"`
	telling.Concern
	// HasEnded is the result of Item.HasEnded.
	HasEnded bool `json:"-"`
}

// ItemConcerns returns the item's concerns for programs, which get a flag of the country's rules from Watch instead.
// The result is never nil.
func (item *Item) ItemConcerns() []ItemConcern {
	all := []ItemConcern{}
	for _, c := range item.Concerns {
		if records.IsHomeFlag(c) {
			continue
		}
		worded := NewItemConcern(item.ID.String(), c)
		worded.HasEnded = item.HasEnded(c)
		all = append(all, worded)
	}
	return all
}

// NewItemConcern words a concern without a supplier's name: results are stored, and would keep one that was deleted.
func NewItemConcern(item string, c summary.Concern) ItemConcern {
	if c.Code == summary.SupplierListed && c.Detail != format.EarlierSupplier {
		c.Detail = ""
	}
	return ItemConcern{Item: item, Concern: telling.Concern{Concern: c, Text: telling.Sentence(c)}}
}

// ForSigner returns what whoever makes a paper of items must be told, as of the last sync: all that is Known of them,
// and the flags of the business's own screening.
func (s *Service) ForSigner(items []ledger.ItemID) (map[ledger.ItemID]summary.Concerns, error) {
	known, err := s.unrecorded.Known()
	if err != nil {
		return nil, err
	}
	rows, err := s.Book.Rows(book.WithID(items...).Brief())
	all := map[ledger.ItemID]summary.Concerns{}
	isOwnFlag := func(c summary.Concern) bool { return records.IsFlag(c) && !records.IsHomeFlag(c) }
	for _, row := range rows {
		if concerns := row.Cached.Concerns.Filter(isOwnFlag).With(known[row.ID]...); len(concerns) > 0 {
			all[row.ID] = concerns
		}
	}
	return all, err
}

// MarkUnchecked adds the concern that no node was asked for news of the goods.
func (item *Item) MarkUnchecked() { item.Concerns = item.Concerns.With(advisoriesUnchecked) }

// LacksNews reports whether a concern is the one that MarkUnchecked adds.
func LacksNews(c summary.Concern) bool {
	return c.Code == advisoriesUnchecked.Code && c.Ground == advisoriesUnchecked.Ground
}
