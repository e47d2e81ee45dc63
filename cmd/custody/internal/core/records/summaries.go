package records

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Summary is an item's summary as the book has it.
type Summary struct {
	// Summary has no private concerns except unconfirmed advisories. Unless Current is set, its concerns include
	// summary.NotChecked.
	*summary.Summary
	// Places identifies the parts, in the order of Parts.
	Places []PartPlace `json:"places"`
	// Basis is empty if the summary is made from the node's description.
	Basis  proof.Basis `json:"basis,omitzero"`
	Digest string      `json:"digest,omitzero"` // of the signed summary
	// At is when the record was read; zero if the summary is made from the node's description.
	At time.Time `json:"-"`
	// Current is false if the record was never read, or has changed since.
	Current bool `json:"-"`
}

// Summaries returns the summaries of items, omitting the items that the book lacks. It asks no node.
func (s *Reader) Summaries(items ...ledger.ItemID) (map[ledger.ItemID]*Summary, error) {
	rows, err := s.Book.Rows(book.WithID(items...))
	if err != nil {
		return nil, err
	}
	return s.SummariesOf(rows)
}

// SummariesOf is like Summaries for rows that are not brief.
func (s *Reader) SummariesOf(rows []*book.Row) (map[ledger.ItemID]*Summary, error) {
	all := make(map[ledger.ItemID]*Summary, len(rows))
	var stored []ledger.ItemID
	for _, row := range rows {
		if row.Cached.At != 0 {
			stored = append(stored, row.ID)
		}
	}
	err := s.Book.Summaries(stored, func(item ledger.ItemID, body []byte) error {
		all[item] = &Summary{Summary: &summary.Summary{}}
		return json.Unmarshal(body, all[item])
	})
	if err != nil {
		return nil, err
	}
	me, err := business.ReadOwnRecord(s.Book)
	if err != nil {
		return nil, err
	}
	hasVersion1 := LateNewsOf(s.Book).Version == signed.Version
	for _, row := range rows {
		found := all[row.ID]
		if found != nil {
			found.At = time.UnixMilli(row.Cached.At)
		} else {
			whole, err := s.WithParts(row.Copy, 0)
			if err != nil {
				return nil, err
			}
			found, err = s.SummarizeView(whole, me)
			if err != nil {
				return nil, err
			}
			// A plain item has no earlier owner and no filed report, so neither late news nor a finding is missing.
			found.LateNews = s.IsPlain(row) && !hasVersion1
			found.ListsReports = found.LateNews
		}
		found.Current = s.IsCurrent(row)
		found.Concerns = s.ConcernsOf(row).Filter(func(c summary.Concern) bool { return !IsFlag(c) }).With(found.Concerns...)
		all[row.ID] = found
	}
	return all, nil
}

// ConcernsOf joins the cached concerns of a row with the node's later news. The row may be brief.
func (s *Reader) ConcernsOf(row *book.Row) summary.Concerns {
	if row.View == nil && row.Cached.Concerns == nil {
		return nil
	}
	news := ViewConcerns(row.Copy).With(summary.OfNews(row.Advisories.News)...)
	if s.IsCurrent(row) {
		return summary.List(row.Cached.Concerns...).WithView(news).With(summary.OfAdvisories(nil,
			row.Advisories.Unconfirmed)...)
	}
	advised := summary.OfAdvisories(row.Advisories.Counted, row.Advisories.Unconfirmed).
		Filter(func(c summary.Concern) bool { return !isAdopted(row, c) })
	list := summary.List(row.Cached.Concerns.Adverse().Filter(IsChecked)...).With(advised...).With(news...)
	return list.With(summary.Concern{Code: summary.NotChecked, Ground: summary.NoRecord, At: uint64(row.Cached.At)})
}

// isAdopted reports whether a fix has put the finding of an advisory on the record. A stale summary may not have seen
// the finding or a further fix, so then the node's view must agree with the finding too.
func isAdopted(row *book.Row, advised summary.Concern) bool {
	return row.Cached.Concerns.HasAdopted(advised) && (row.Cached.Stale == 0 || agreesWith(row.View.GetMatter(), advised.Found))
}

// agreesWith reports whether every part that a finding can be about has the nature or the countries found.
func agreesWith(m *custodyv1.MatterView, found summary.Finding) bool {
	if m == nil || len(m.Children) > 0 || found.Producer != "" {
		return false
	}
	agrees := func(material custodyv1.Material, nature custodyv1.Nature, origin []*custodyv1.OriginComponent) bool {
		if len(found.Countries) > 0 {
			return len(origin) == 1 && slices.Equal(origin[0].Countries, found.Countries)
		}
		isMount := found.Nature != "" && material == custodyv1.Material_MATERIAL_METAL
		value := nature.Descriptor().Values().ByNumber(nature.Number())
		return isMount || value != nil && vocabulary.Name(value) == cmp.Or(found.Nature, found.Kind)
	}
	for _, line := range m.Bill {
		if !agrees(line.Material, line.Nature, line.Origin) {
			return false
		}
	}
	return len(m.Bill) > 0 || agrees(m.Material, m.Nature, m.Origin)
}

// IsChecked reports whether a concern is a finding, as opposed to a check that was not made.
func IsChecked(c summary.Concern) bool { return c.Code != summary.NotChecked }

// IsFlag reports whether a concern comes from the business's own rules or lists, or from the built-in ones.
func IsFlag(c summary.Concern) bool {
	return c.Code == summary.ScreeningFlagged || c.Code == summary.CountryListed
}

// ViewConcerns returns the concerns in the node's view of an item and its parts.
func ViewConcerns(c book.Copy) summary.Concerns {
	list := summary.OfView(c.View)
	// No signed summary covers offers, so only the view shows that goods are in transit.
	if slices.ContainsFunc(c.View.GetOpenOffers(), (*custodyv1.OpenOffer).GetGoodsLeft) {
		list = list.With(summary.Concern{Code: summary.InTransit})
	}
	if c.Contested {
		return list.With(summary.OfView(&custodyv1.ItemView{Contested: true})...)
	}
	return list
}

// IsCurrent reports whether a row needs no new summary.
func (s *Reader) IsCurrent(row *book.Row) bool {
	hasFreshSummary := row.Cached.At != 0 && row.Cached.Stale == 0 && !s.HasLeft(row.Copy)
	return hasFreshSummary || row.View == nil || s.IsPlain(row)
}

// HasLeft reports whether syncs have stopped following the summary of goods.
func (s *Reader) HasLeft(c book.Copy) bool { return c.Place == book.Gone && !s.IsCustomers(c.View) }

// GetsRecord reports whether the business owns or holds goods, is offered them, or has sold them to a customer.
func (s *Reader) GetsRecord(c book.Copy) bool { return !s.HasLeft(c) }

// IsPlain reports whether the business's own registration is all that the ledger has on an item.
func (s *Reader) IsPlain(row *book.Row) bool {
	v := row.View
	if row.Place != book.Shelf || v.Registration == nil {
		return false
	}
	isUnchanged := v.LastIndex == v.RegisteredIndex
	isOnlyOurs := len(v.GetTitle().GetShares()) == 1 && wire.PartyID(v.RegisteredBy) == s.Book.Party
	hasNews := len(row.Advisories.Counted) > 0 || row.Advisories.HasPredecessor
	return isUnchanged && isOnlyOurs && !hasNews
}

// PlaceSummary adds the Places to a verified summary. The result is not Current if whole has other parts than the
// summary. last is what the book has cached of the item.
func PlaceSummary(r *proof.Summarized, whole *Record, last book.Cached) *Summary {
	found := &Summary{Summary: new(*telling.WithoutRecalculations(r.Summary)), Basis: r.Basis(), Places: whole.Places()}
	if r.Signed == nil {
		found.Places = PlacesInEntries(r.Entries)
		// A bundle never shows that a lot was amended, so keep the cached concerns that say so.
		isAmendment := func(c summary.Concern) bool { return c.Code == summary.LotAmended }
		found.Concerns = found.Concerns.With(last.Concerns.Filter(isAmendment)...)
	}
	found.Current = slices.EqualFunc(found.Places, found.Parts, func(at PartPlace, p summary.Part) bool {
		return int(at.Line) == p.Line
	})
	return found
}

// SummarizeView summarizes goods from a node's view of them. For a plain item the result equals the verified summary.
// For other items it lacks documents, owners and concerns.
func (s *Reader) SummarizeView(f *Record, me rules.Party) (*Summary, error) {
	item, err := s.GraphOfView(f.Copy, me)
	if err != nil {
		return nil, err
	}
	found := &Summary{Summary: summary.Of(item), Places: PlacesInEntries(item)}
	plain := s.IsPlain(&book.Row{Copy: f.Copy})
	found.Current = plain && me.Country != ""
	for i := range found.Parts {
		found.Places[i].Item = f.ID
		if !found.Current {
			found.Parts[i].Chains = nil
		}
	}
	if !plain {
		found.Concerns = nil
	}
	for _, part := range f.Parts {
		inner, err := s.SummarizeView(part, me)
		if err != nil {
			return nil, err
		}
		found.Parts = append(found.Parts, inner.Parts...)
		found.Places = append(found.Places, inner.Places...)
	}
	return found, nil
}

// GraphOfView returns an item, without what is set in it, as if it had just been registered as it is now.
func (s *Reader) GraphOfView(c book.Copy, me rules.Party) (*provenance.Item, error) {
	v := c.View
	body := v.Registration
	if body == nil || v.LastIndex != v.RegisteredIndex {
		body = proto.CloneOf(c.Goods)
		body.ProcessedIn = cmp.Or(body.ProcessedIn, v.Registration.GetProcessedIn())
		body.CustomsOrigin = cmp.Or(body.CustomsOrigin, v.Registration.GetCustomsOrigin())
		body.ExportedFrom = cmp.Or(body.ExportedFrom, v.Registration.GetExportedFrom())
		body.HsCode = cmp.Or(body.HsCode, v.Registration.GetHsCode(), v.Output.GetHsCode())
	}
	owner := wire.PartyID(v.GetTitle().GetManagingOwner().GetParty())
	event := &ledger.Event{Party: owner, OccurredAt: v.RegisteredAtMs, Body: body}
	copy(event.ID[:], v.CreatedBy)
	id := event.Outputs()[0]
	b := provenance.NewBuilder(s.Book.Ledger, &ledger.Genesis{Name: s.Client.Genesis().Name})
	err := b.Apply(provenance.Applied{Event: event, Index: v.RegisteredIndex, RecordedAt: v.RegisteredAtMs,
		Changes: rules.Changes{
			Parties: []rules.Party{me},
			Items: []rules.Item{{ID: id, Status: rules.Live, Custody: rules.Inside(owner),
				Title: rules.Sole(rules.Inside(owner))}},
			Matters: []rules.Matter{rules.Registered(id, body)},
		}})
	if err != nil {
		return nil, err
	}
	g, err := b.Graph(provenance.Reading{Whole: true})
	if err != nil {
		return nil, err
	}
	return g.Item(id), nil
}

// Summarize summarizes a node's view of an item. With fillGaps, it fetches the verified summary instead if the view
// has a gap in the origin that the verified summary may fill.
func (s *Reader) Summarize(ctx context.Context, item *Record, fillGaps bool) (*Summary, error) {
	me, err := business.ReadOwnRecord(s.Book)
	if err != nil {
		return nil, err
	}
	found, err := s.SummarizeView(item, me)
	if err != nil || !fillGaps || !slices.ContainsFunc(found.Parts, summary.Part.HasGap) {
		return found, err
	}
	if s.IsPlain(&book.Row{Copy: item.Copy}) {
		return found, nil
	}
	_, err = s.ReadPromptly(ctx, SummaryQuery{Goods: []book.Copy{item.Copy}, Found: func(r *proof.Summarized) error {
		if verified := PlaceSummary(r, item, book.Cached{}); verified.Current {
			found = verified
		}
		return nil
	}})
	return found, err
}
