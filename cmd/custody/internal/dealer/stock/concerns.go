package stock

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// handledNote is a note by an advisory's handle or a concern's key: the shop has dealt with it.
const handledNote book.Kind = "advisory handled"

// Problems returns the line's stops and warnings, except that something is not checked.
func (l *Item) Problems() summary.Concerns { return format.Problems(l.Concerns) }

// IsStopped reports whether the goods have a stop.
func (l *Item) IsStopped() bool { return l.Concerns.Rank() == summary.Stop }

// Shown returns the concerns that every list shows.
func (l *Item) Shown() summary.Concerns {
	if l.left && len(l.Problems()) == 0 {
		return nil
	}
	return append(l.Concerns.Adverse(), l.claimedFirst()...)
}

// claimedFirst returns the one note that lists show: its owner must learn that somebody else uses a number.
func (l *Item) claimedFirst() summary.Concerns {
	return l.Concerns.Filter(func(c summary.Concern) bool { return c.Code == summary.ClaimedFirst && l.State != Gone })
}

// ToCheck returns the concerns that make goods Contested.
func (l *Item) ToCheck() summary.Concerns { return append(l.Problems(), l.claimedFirst()...) }

// Advised returns the notes that come from advisories, which the inbox shows.
func (l *Item) Advised() summary.Concerns {
	return l.Concerns.Filter(func(c summary.Concern) bool { return c.Scope != "" && c.Scope != summary.Lifted })
}

// News returns the concerns that bring goods into the inbox.
func (l *Item) News() summary.Concerns { return append(l.ToCheck(), l.Advised()...) }

// NewsKey changes whenever the goods have other news. It is empty if they have none.
func (l *Item) NewsKey() string {
	var keys []string
	for _, c := range l.News() {
		keys = append(keys, l.keyOf(c))
	}
	if keys == nil {
		return ""
	}
	return business.Digest(keys, l.Advisories.All())
}

// isNewsToMembers reports whether a concern says that the record is or may be wrong, while the ledger does not show it.
func isNewsToMembers(c summary.Concern) bool { return c.Corrects() || c.IsContraryAnswer() }

// keyOf identifies a concern of these goods. A second theft, hold or dispute has another key than the first.
func (l *Item) keyOf(c summary.Concern) string {
	switch {
	case c.Past:
		return business.Digest(l.ID, c.Code, book.JSONText(c.Found))
	case c.Via != "":
	case c.Code == summary.Stolen, c.Code == summary.Lost, c.Code == summary.Damaged:
		return business.Digest(l.ID, c.Code, l.View.GetPrev())
	case c.Code == summary.Held:
		return business.Digest(l.ID, c.Code, l.View.GetHolds())
	case c.Code == summary.DisputeOpen:
		return business.Digest(l.ID, c.Code, l.View.GetDisputes())
	}
	c.Part = 0
	if isNewsToMembers(c) && l.toTell != nil { // a further member is news
		return business.Digest(l.ID, book.JSONText(c), l.toTell)
	}
	return business.Digest(l.ID, book.JSONText(c))
}

// unhandled returns the news that the shop has not dealt with. handled has keys of concerns and handles of advisories.
func (l *Item) unhandled(handled map[string]string) summary.Concerns {
	isHandled := func(a advisory.Advisory) bool { return handled[a.Handle.String()] != "" }
	open := func(all []advisory.Advisory) []advisory.Advisory {
		return slices.DeleteFunc(slices.Clone(all), isHandled)
	}
	advised := summary.OfAdvisories(l.Advisories.Counted, l.Advisories.Unconfirmed)
	advisedAnew := summary.OfAdvisories(open(l.Advisories.Counted), open(l.Advisories.Unconfirmed))
	return l.News().Filter(func(c summary.Concern) bool {
		if c.Code == summary.CorrectedInBook && l.toTell == nil && (l.State != Gone || l.Entry >= c.Cause.Index) { // no buyer has the old value
			return false
		}
		raises := func(a summary.Concern) bool { return refines(c, a) }
		if slices.ContainsFunc(advised, raises) {
			return slices.ContainsFunc(advisedAnew, raises)
		}
		return handled[l.keyOf(c)] == ""
	})
}

// refines reports whether a concern says the same as that of an advisory, or says it more exactly.
func refines(c, advised summary.Concern) bool { return len(summary.Concerns{c}.With(advised)) == 1 }

// MarkHandled takes the present concerns of items out of the inbox. They stay on the goods.
func (s *Service) MarkHandled(items ...ledger.ItemID) error {
	var notes []book.Note
	for _, item := range items {
		l, err := s.Item(item)
		if err != nil {
			return err
		}
		if len(l.News())+len(l.Advisories.All()) == 0 {
			return fault.New(fault.Invalid, "", "%s has no advisory, stop or warning", l.Title())
		}
		for _, a := range l.Advisories.All() {
			notes = append(notes, book.Note{Kind: handledNote, Subject: a.Handle.String(), Value: "yes"})
		}
		for _, c := range l.News() {
			notes = append(notes, book.Note{Kind: handledNote, Subject: l.keyOf(c), Value: "yes"})
		}
	}
	return s.WriteNotes(notes...)
}

// ShortRoute words the route for a list. Only goods that wait for an answer name the countries of businesses.
func (l *Item) ShortRoute() string {
	r := l.Route
	if l.State != Waiting || slices.Equal(r.Businesses, []string{l.home}) {
		return telling.RouteWithoutBusinesses(r)
	}
	return telling.Route(r)
}

// Describe sets Summary and Treatments of lines that are not brief, and adds their notes. It asks no node.
func (s *Service) Describe(lines ...*Item) error {
	var current []*book.Row
	for _, l := range lines {
		if l.Summary == nil && s.records.IsCurrent(&l.Row) {
			current = append(current, &l.Row)
		}
	}
	all, err := s.records.SummariesOf(current)
	for _, l := range lines {
		found := cmp.Or(l.Summary, all[l.ID])
		if found == nil && err == nil { // a stale summary could lack a new part or treatment
			found, err = s.records.SummarizeView(s.wholeOf(l), rules.Party{})
		}
		if err != nil {
			return err
		}
		l.setSummary(found)
	}
	return err
}

func (s *Service) wholeOf(l *Item) *records.Record {
	if l.fetched != nil {
		return l.fetched
	}
	return s.records.WithParts(l.Copy, 0)
}

func (l *Item) setSummary(found *records.Summary) {
	l.Summary = found
	l.Treatments = telling.Treatments(found.Summary)
	l.Concerns = l.Concerns.With(found.Concerns.Notes()...)
	if found.Current || len(l.Route.Countries()) == 0 {
		l.Route = found.Route()
	}
}

// ItemReport returns the report of a line that has its Summary.
func (l *Item) ItemReport() *format.ItemReport {
	view, goods := l.View, CorrectedGoods(&l.Row)
	if bill := view.GetMatter().GetBill(); l.Figures != nil && len(bill) > 0 && len(bill) == len(goods.GetBill()) {
		view = proto.CloneOf(view)
		view.Matter.Bill = goods.Bill // as the origins beside its lines are corrected
	}
	r := format.NewItemReport(view, goods)
	r.Treated = l.Treatments
	r.Route = l.Route
	r.AddConcerns(l.Concerns)
	if l.Summary.Current {
		r.AddSummary(l.CorrectedSummary().Summary)
		r.SetChecked(string(l.Summary.Basis), l.Summary.Basis.Text())
	}
	return r
}

// IsReported reports whether the goods are reported lost or stolen.
func (l *Item) IsReported() bool { return l.View.GetLost() || l.View.GetStolen() }

// ItemConcern is a concern in a list that covers several items.
type ItemConcern struct {
	Item string `json:"item"`
	telling.Concern
}

// ItemConcerns returns the line's concerns. The result is never nil.
func (l *Item) ItemConcerns() []ItemConcern {
	all := []ItemConcern{}
	for _, c := range l.Concerns {
		all = append(all, NewItemConcern(l.ID.String(), c))
	}
	return all
}

// NewItemConcern words a concern without a supplier's name: results are stored, and would keep one that was deleted.
func NewItemConcern(item string, c summary.Concern) ItemConcern {
	if c.Code == summary.SupplierListed {
		c.Detail = ""
	}
	return ItemConcern{item, telling.Concern{Concern: c, Text: telling.Sentence(c)}}
}

// CachedPrivateConcerns is SyncedPrivateConcerns as of the last sync.
func (s *Service) CachedPrivateConcerns(items []ledger.ItemID) (map[ledger.ItemID]summary.Concerns, error) {
	noted, err := s.unrecorded.NotedConcerns()
	if err != nil {
		return nil, err
	}
	repairs, err := s.unrecorded.RepairParts()
	if err != nil {
		return nil, err
	}
	rows, err := s.Book.Rows(book.WithID(items...).Brief())
	all := map[ledger.ItemID]summary.Concerns{}
	for _, row := range rows {
		l := &Item{Row: *row, Concerns: row.Cached.Concerns.Filter(records.IsFlag).With(noted[row.ID]...)}
		s.addRepairConcerns(l, repairs, noted)
		if len(l.Concerns) > 0 {
			all[row.ID] = l.Concerns
		}
	}
	return all, err
}
