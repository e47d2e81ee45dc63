// Package badnews finds the members whose goods have got a stop or a warning, so that the node can send them an e-mail.
// It counts only what the member can read from the node itself, and nothing that the member has signed.
package badnews

import (
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/index/summaries"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// comparedMax bounds the goods of one member whose summaries are compared because of one entry.
const comparedMax = 100

// Ledger is a node's ledger at one size.
type Ledger struct {
	Genesis  *ledger.Genesis
	ID       ledger.LedgerID
	Snapshot *store.Snapshot
	Index    *advisories.Index
}

// Warned returns those of the members to whom the entries from since on bring bad news. One search serves all members.
func (l Ledger) Warned(ctx context.Context, since uint64, members []ledger.PartyID) ([]ledger.PartyID, error) {
	s := &search{Ledger: l, since: since, open: map[ledger.PartyID]bool{}}
	for _, member := range members {
		s.open[member] = true
	}
	var announced map[ledger.ItemID]uint64
	err := l.Index.Read(ctx, l.Snapshot, l.Snapshot.Size(), func(view *advisories.View) error {
		s.findAdvisories(view.For(provenance.Newest))
		s.findCases(view)
		return nil
	})
	if err != nil {
		return nil, err
	}
	err = l.Index.Read(ctx, l.Snapshot, l.Snapshot.Size(), func(view *advisories.View) (err error) {
		announced, err = view.Announced(since)
		return err
	})
	if err != nil && !errors.Is(err, advisories.ErrTooWide) { // another attempt would be too wide as well
		return nil, err
	}
	if err := s.findLateNews(ctx, announced); err != nil {
		return nil, err
	}
	return s.warned, l.Snapshot.Err()
}

type search struct {
	Ledger
	since  uint64
	open   map[ledger.PartyID]bool // the members for whom nothing was found yet
	warned []ledger.PartyID
}

// warn notes that an entry is bad news for a member, unless the member has signed the entry.
func (s *search) warn(member ledger.PartyID, entry uint64) {
	if s.open[member] && !s.isSignedBy(member, entry) {
		delete(s.open, member)
		s.warned = append(s.warned, member)
	}
}

func (s *search) isSignedBy(member ledger.PartyID, entry uint64) bool {
	_, _, event, err := s.Snapshot.Event(entry)
	return err == nil && event != nil && event.Party == member
}

// membersOf returns the open members that own or hold a piece, or have sold it to a non-member. An item that is set in
// a piece has none, because the piece stands for it.
func (s *search) membersOf(piece rules.Item) (members []ledger.PartyID) {
	if len(piece.Title) == 0 || piece.Status != rules.Live || piece.Set() {
		return nil
	}
	add := func(party ledger.PartyID) {
		if s.open[party] && !slices.Contains(members, party) {
			members = append(members, party)
		}
	}
	add(piece.Custody.Party)
	for _, share := range piece.Title {
		add(share.Owner.Party)
	}
	for _, term := range piece.Terms {
		add(term.From)
	}
	if customer := piece.Owner().Outside; customer != nil {
		add(customer.ReleasedBy)
	}
	return members
}

// cutOff returns the entry as of which a member is told of a piece. A seller is not told what happened after the sale.
func cutOff(piece rules.Item, member ledger.PartyID) uint64 {
	if access.SoldBy(piece, member) {
		return piece.Owner().Outside.Since
	}
	return piece.LastIndex
}

// findAdvisories finds recalls, contrary findings and discredited documents. A stranger's unconfirmed finding does not
// count, since any member can file one.
func (s *search) findAdvisories(view *advisories.View) {
	view.Flagged(func(id ledger.ItemID) bool {
		piece, _ := s.Snapshot.Item(id)
		for _, member := range s.membersOf(piece) {
			list, causes := view.Advisories(id, cutOff(piece, member))
			for _, cause := range causes {
				isItsWarning := func(a advisory.Advisory) bool {
					return a.Handle == cause.Handle && summary.OfAdvisories([]advisory.Advisory{a}, nil).Rank() >= summary.Warning
				}
				if cause.Index >= s.since && slices.ContainsFunc(list, isItsWarning) {
					s.warn(member, cause.Index)
				}
			}
		}
		return len(s.open) > 0
	})
}

// findCases finds the disputes, holds and thefts that are still open.
func (s *search) findCases(view *advisories.View) {
	for kind, isOpen := range map[custodyv1.CaseKind]func(rules.Item) bool{
		custodyv1.CaseKind_CASE_KIND_DISPUTE: func(item rules.Item) bool { return len(item.Disputes) > 0 },
		custodyv1.CaseKind_CASE_KIND_HOLD:    func(item rules.Item) bool { return len(item.Holds) > 0 },
		custodyv1.CaseKind_CASE_KIND_THEFT:   func(item rules.Item) bool { return item.Stolen },
	} {
		view.Cases(kind, s.since, func(entry uint64, id ledger.ItemID) bool {
			if item, ok := s.Snapshot.Item(id); ok && isOpen(item) {
				for _, member := range s.membersOf(access.Outermost(s.Snapshot, item)) {
					s.warn(member, entry)
				}
			}
			return true
		})
	}
}

// findLateNews finds the warnings that only a summary has, such as a supplier's late answer that contradicts a lot's
// origin. Most such news is harmless, so each summary is compared with the one from before.
func (s *search) findLateNews(ctx context.Context, announced map[ledger.ItemID]uint64) error {
	type news struct {
		member ledger.PartyID
		entry  uint64
	}
	compared := map[news]int{}
	for id, entry := range announced {
		piece, _ := s.Snapshot.Item(id)
		for _, member := range s.membersOf(piece) {
			key := news{member, entry}
			compared[key]++
			if compared[key] <= comparedMax && !s.isSignedBy(member, entry) && s.hasNewWarning(ctx, piece, member) {
				s.warn(member, entry)
			}
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// hasNewWarning returns false for a piece that has no summary, such as one with too long a history. Otherwise that
// piece would hold up the notices of all members.
func (s *search) hasNewWarning(ctx context.Context, piece rules.Item, member ledger.PartyID) bool {
	now, err := s.warningsAt(ctx, s.Snapshot.Size(), piece, member)
	if err != nil || len(now) == 0 {
		return false
	}
	before, err := s.warningsAt(ctx, max(s.since, piece.Registered+1), piece, member)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(now, func(c summary.Concern) bool {
		return !slices.ContainsFunc(before, func(old summary.Concern) bool {
			return old.Code == c.Code && old.Part == c.Part && old.Rank >= c.Rank
		})
	})
}

// warningsAt returns the stops and warnings in a member's summary of a piece, when the ledger had a given size.
func (s *search) warningsAt(ctx context.Context, size uint64, piece rules.Item, member ledger.PartyID) (summary.Concerns, error) {
	head := signed.Head{Version: signed.VersionNewest, Ledger: s.ID, Size: size, At: s.Snapshot.Head().RecordedAt}
	subject := signed.Subject{Item: piece.ID, CutOff: min(cutOff(piece, member), size-1)}
	var payloads [][]byte
	err := s.Index.Read(ctx, s.Snapshot, size, func(view *advisories.View) (err error) {
		source := summaries.Source{Genesis: s.Genesis, Log: s.Snapshot, View: view, Head: head}
		payloads, err = source.Payloads(ctx, []signed.Subject{subject})
		return err
	})
	if err != nil {
		return nil, err
	}
	parsed, err := signed.Parse(payloads[0])
	if err != nil {
		return nil, err
	}
	return parsed.Body.Concerns.Adverse(), nil
}
