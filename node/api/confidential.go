package api

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// errConfidential is the refusal of whatever would show other businesses' confidential trade.
var errConfidential = &fault{
	code: codes.PermissionDenied, reason: contract.ReasonConfidential,
	message: "trade on this ledger is confidential, and this would show other businesses' trade; " +
		"use the signed summary, or ask your association",
}

// restricted reports whether confidential trade limits what a caller sees.
func (c caller) restricted(snapshot *store.Snapshot) bool {
	return c.kind != access.Reader && snapshot.ConfidentialFrom() != 0
}

// member returns a party as the caller of a read on its behalf.
func (g *guard) member(party ledger.PartyID) caller {
	return caller{kind: access.Member, party: party, cache: &g.cache}
}

// openReads reports whether everybody sees everything. Confidential trade voids the setting.
func (g *guard) openReads() bool {
	return g.config.OpenReads && g.config.Governance().ConfidentialFrom() == 0
}

// checkOpenReads ends a call that was admitted by open reads, once a snapshot may hold confidential entries.
func checkOpenReads(ctx context.Context, snapshot *store.Snapshot) error {
	if g := callerOf(ctx).unchecked; g != nil && snapshot.ConfidentialFrom() != 0 && !g.fromOperator(ctx) {
		return badLogin("trade has become confidential; connect again with a login")
	}
	return nil
}

// confidential reports whether the viewer's sight reaches into confidential trade.
func (v viewer) confidential() bool {
	return v.restricted(v.snapshot) && v.sight.State >= v.snapshot.ConfidentialFrom()
}

// openUntil returns the entry up to which the viewer sees the whole history, and everything upstream of it.
func (v viewer) openUntil(past *access.Past) uint64 {
	if !v.confidential() {
		return v.sight.History
	}
	return max(v.sight.Upstream, min(v.sight.History, past.OpenUntil(v.party, v.item)))
}

// showsConfidential is shows under confidential trade.
func (v viewer) showsConfidential(past *access.Past, index uint64) (bool, error) {
	if index <= v.openUntil(past) {
		return true, nil
	}
	_, _, event, err := v.snapshot.Event(index)
	if err != nil || v.takesPartIn(event) {
		return err == nil, err
	}
	offer, err := access.AnsweredOffer(v.snapshot, event)
	if err != nil || offer != nil && v.takesPartIn(offer) {
		return err == nil, err
	}
	at := max(index, v.snapshot.ConfidentialFrom()) - 1 // whoever held goods at the change keeps their documents
	if past.Stage(v.item, at).Since == 0 {
		at = index // the entry made the item
	}
	then := past.Piece(v.item, at)
	owned := then.Entitled(v.party) && index <= v.sight.History
	_, corrects := event.Body.(*custodyv1.Correct) // which the registrant signs, whoever has the goods
	switch {
	case owned && (len(event.Items) > 0 && !corrects || past.Native(v.party, v.item, at)):
		return true, nil
	case owned:
		return v.namesNoStranger(past, event, at)
	case then.Custody.Is(v.party):
		return v.showsToHolder(index, event)
	}
	return false, nil
}

// namesNoStranger reports whether all parties of an event on the viewer's goods are public, have the goods at an
// entry, or sold them to the viewer. Anybody else could be an earlier owner or another customer.
func (v viewer) namesNoStranger(past *access.Past, event *ledger.Event, at uint64) (bool, error) {
	then := past.Piece(v.item, at)
	seller := then
	for seller.Entitled(v.party) {
		seller = past.Piece(v.item, seller.Since-1)
	}
	return !slices.ContainsFunc(event.Parties(), func(id ledger.PartyID) bool {
		sold := len(seller.Title) > 0 && seller.Title[0].Owner.Is(id)
		return !sold && !then.Owns(id) && !then.Custody.Is(id) && !isPublic(v.snapshot, id)
	}), v.snapshot.Err()
}

// isPublic reports whether a party is an association, a laboratory or an accredited issuer.
func isPublic(snapshot *store.Snapshot, id ledger.PartyID) bool {
	party, _ := snapshot.Party(id)
	return party.Association || party.Accreditation != nil || party.Role == custodyv1.Role_ROLE_LABORATORY
}

// mayHaveReceipt refuses the receipt of others' events on goods: its proof leads to the records of their parties.
func (s *ledgerService) mayHaveReceipt(ctx context.Context, snapshot *store.Snapshot, index uint64, shown []byte) error {
	if snapshot.ConfidentialFrom() == 0 {
		return nil
	}
	raw, entry, event, err := snapshot.Event(index)
	if err != nil || len(event.Touches()) == 0 || bytes.Equal(shown, entry.Signed.Event) {
		return err
	}
	c, f := s.guard.identify(ctx)
	switch {
	case f != nil:
		return f
	case c.kind == access.Stranger:
		return mayAsk(c, access.Items)
	case c.kind == access.Reader || c.association:
		if !c.takesPartIn(event) {
			s.guard.noteRead(ctx, c, readlog.Read{What: "receipts", From: index, To: index + 1})
		}
		return nil
	}
	kept, err := concernsOf(c, snapshot, []rawEntry{{index, raw}})
	if err == nil && len(kept) == 0 {
		return errConfidential
	}
	return err
}

// clearance decides whether a reader may see every entry of a bundle.
type clearance struct {
	caller
	sights  map[ledger.ItemID]access.Sight // of the subjects
	cleared map[uint64]bool
}

// errMadeAfterSale refuses a shop the proof of a stone that was taken off a customer's piece. That proof would include
// the piece's history since the sale, and so tell where the customer has taken the piece.
var errMadeAfterSale = &fault{
	code: codes.PermissionDenied, reason: contract.ReasonNotPermitted, field: "items",
	message: "the item was made of goods that you had already sold, and its proof would show their later history; use the signed summary",
}

// checkOpen is check for open trade, where a reader sees everything upstream of the history that it sees.
func (c *clearance) checkOpen(subjects []bundle.Subject) error {
	for _, subject := range subjects {
		if subject.Last > c.sights[subject.Item].History {
			return errMadeAfterSale
		}
	}
	return nil
}

// check follows the items' links as a bundle does. A second call reads only what is new.
func (c *clearance) check(ctx context.Context, snapshot *store.Snapshot, subjects []bundle.Subject) error {
	if !c.restricted(snapshot) {
		return c.checkOpen(subjects)
	}
	if c.cleared == nil {
		c.cleared = map[uint64]bool{}
	}
	past := c.cache.Past(snapshot)
	for open := slices.Clone(subjects); len(open) > 0; open = open[1:] {
		at := open[0]
		v := viewer{c.caller, snapshot, at.Item, upTo(access.Now)}
		sight := c.sights[at.Item]
		if c.cleared[at.Last] || at.Last <= max(sight.Upstream, v.openUntil(past)) ||
			at.Last <= sight.History && sight.History < snapshot.ConfidentialFrom() {
			continue
		}
		shown, err := v.showsConfidential(past, at.Last)
		_, entry, event, unread := snapshot.Event(at.Last)
		if err := cmp.Or(err, unread, past.Err(), ctx.Err()); err != nil {
			return err
		}
		if !shown {
			return errConfidential
		}
		if c.cleared[at.Last] = true; len(c.cleared) > bundle.EntriesMax {
			return tooLarge(fmt.Errorf("%w: more than %d entries; ask for fewer items", bundle.ErrTooLarge, bundle.EntriesMax))
		}
		names := event.Names()
		for i, link := range entry.Links[len(entry.Links)-len(names):] {
			open = append(open, bundle.Subject{Item: names[i], Last: link})
		}
	}
	return nil
}
