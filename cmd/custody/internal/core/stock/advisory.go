package stock

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// UnconfirmedText words an advisory that rests on a stranger's document.
func UnconfirmedText(a advisory.Advisory) string {
	return telling.Sentence(summary.OfAdvisories(nil, []advisory.Advisory{a})[0])
}

// Advised is an item with its advisories.
type Advised struct {
	Item       string            `json:"item"`
	Title      string            `json:"title"`
	Advisories []AdvisoryOnGoods `json:"advisories"`
	// Concerns are all that the book and a signed summary have on the item, and those of its advisories.
	Concerns []telling.Concern `json:"concerns"`
	// Late is only for an association or auditor that names the item.
	Late []records.LateStatement `json:"late,omitzero"`
}

// AdvisoryOnGoods is one advisory as a node lists it.
type AdvisoryOnGoods struct {
	Advisory    advisory.Advisory `json:"advisory"`
	Text        string            `json:"text"`
	Code        summary.Code      `json:"code"`
	Rank        summary.Rank      `json:"rank"`
	Unconfirmed bool              `json:"unconfirmed,omitzero"`
	// Event raised it, and is about EventItem. Only associations and auditors get them.
	Event     string `json:"event,omitzero"`
	EventItem string `json:"event_item,omitzero"`
}

// Advisories lists the advisories of one item or, if that is zero, of a party's goods. An association or auditor
// that names neither gets those of the whole ledger. An item that is named is listed for any stop, warning or late news.
func (s *Service) Advisories(ctx context.Context, id ledger.ItemID, party ledger.PartyID) ([]Advised, error) {
	notices, err := s.records.Notices(ctx, id, party)
	all := []Advised{}
	if err != nil {
		return all, err
	}
	summaries, err := s.summariesToRank(ctx, notices, id)
	for _, n := range notices {
		entry := Advised{Item: n.Item.String(), Title: n.Item.String(), Advisories: []AdvisoryOnGoods{}, Late: s.records.LateStatements(n)}
		var known summary.Concerns
		item, err := s.ItemOrNil(n.Item)
		if err != nil {
			return nil, err
		}
		if item != nil {
			entry.Title = item.Title()
			known = item.Concerns
		}
		if found := summaries[n.Item]; found != nil {
			known = telling.WithoutRecalculations(found.Body).Concerns.With(known.Filter(summary.Concern.Private)...)
		}
		for i, a := range slices.Concat(n.Advisories, n.Unconfirmed) {
			unconfirmed := i >= len(n.Advisories)
			c := summary.OfAdvisories([]advisory.Advisory{a}, nil)[0]
			if unconfirmed {
				c = summary.OfAdvisories(nil, []advisory.Advisory{a})[0]
			}
			if found := summaries[n.Item]; found != nil && found.Body.Concerns.HasAdopted(c) {
				continue
			}
			c = weighed(c, known)
			known = known.With(c)
			listed := AdvisoryOnGoods{Advisory: a, Text: telling.Sentence(c), Code: c.Code, Rank: c.Rank, Unconfirmed: unconfirmed}
			if at := slices.IndexFunc(n.Causes, func(c client.Cause) bool { return c.Handle == a.Handle }); at >= 0 {
				listed.Event = n.Causes[at].Event.String()
				if about := n.Causes[at].Item; about != (ledger.ItemID{}) {
					listed.EventItem = about.String()
				}
			}
			entry.Advisories = append(entry.Advisories, listed)
		}
		entry.Concerns = telling.Concerns(known)
		if len(entry.Advisories) > 0 || n.Item == id && len(entry.Late)+len(entry.Others()) > 0 {
			all = append(all, entry)
		}
	}
	return all, err
}

// Others returns the stops, warnings and late notes that none of the advisories says.
func (a Advised) Others() []telling.Concern {
	said := map[string]bool{}
	for _, listed := range a.Advisories {
		said[listed.Text] = true
	}
	return slices.DeleteFunc(slices.Clone(a.Concerns), func(c telling.Concern) bool {
		repeats := said[c.Text]
		said[c.Text] = true
		return repeats || !records.IsChecked(c.Concern) || c.Rank == summary.Note && c.Via == ""
	})
}

// summariesToRank returns the signed summaries of a named item, of items whose record may have adopted a finding, and of
// those outside the book whose advisories a summary may rank otherwise.
func (s *Service) summariesToRank(ctx context.Context, notices []client.Notice, named ledger.ItemID) (map[ledger.ItemID]*signed.Summary, error) {
	mayDiffer := func(a advisory.Advisory) bool { return a.Finding == advisory.Mistake || a.Scope == advisory.Related }
	var items []ledger.ItemID
	for _, n := range notices {
		hasFinding := slices.ContainsFunc(n.Advisories, func(a advisory.Advisory) bool { return a.Kind == advisory.Contrary })
		if n.Item != named && !hasFinding && !slices.ContainsFunc(n.Advisories, mayDiffer) {
			continue
		}
		item, err := s.ItemOrNil(n.Item)
		if err != nil {
			return nil, err
		}
		if item == nil || n.Item == named || hasFinding {
			items = append(items, n.Item)
		}
	}
	if len(items) == 0 {
		return nil, nil
	}
	found, err := proof.SignedSummaries(ctx, s.Client, items...)
	if errors.Is(err, client.ErrTampered) {
		return nil, err
	}
	return found, ctx.Err() // without summaries, the advisories keep their own ranks
}

// weighed returns the most serious known concern that says the same as that of an advisory, or else that one.
// Late news may have turned a note on related goods into a warning on the lot.
func weighed(advised summary.Concern, known summary.Concerns) summary.Concern {
	same := known.Filter(func(k summary.Concern) bool {
		if k.Via == summary.ViaLot && k.Scope == "" {
			k.Scope = summary.Related
		}
		k.Via = ""
		return refines(k, advised)
	})
	if len(same) == 0 || len(same) > 1 && same.Rank() == advised.Rank {
		return advised
	}
	return same[0]
}
