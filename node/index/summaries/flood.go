package summaries

import (
	"context"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// flood has the entries that a request leaves out: strangers' documents, and their filers' withdrawals of them. They
// change no summary (SPEC.md, section 19.2), so no number of them may make goods too large to summarize.
type flood struct {
	// view is asked without a record for the cache, because its answers change what is replayed, and no result.
	view     *advisories.View
	entries  map[uint64]strangersEntry
	referred map[ledger.EventID]bool // the events that other entries name; such a document is replayed
	scanned  map[ledger.ItemID]bool
	// lastOn has the last of the entries in each item's history, and lastAbout the last document on each set part.
	lastOn, lastAbout map[ledger.ItemID]uint64
}

type strangersEntry struct {
	document ledger.EventID
	previous uint64 // the entry before it in the item's history
}

func newFlood(view *advisories.View) *flood {
	return &flood{
		view: view, entries: map[uint64]strangersEntry{}, referred: map[ledger.EventID]bool{}, scanned: map[ledger.ItemID]bool{},
		lastOn: map[ledger.ItemID]uint64{}, lastAbout: map[ledger.ItemID]uint64{},
	}
}

// scan reads an item's history. It adds the strangers' entries to the flood, and calls keep with all others.
func (c selection) scan(ctx context.Context, item ledger.ItemID, keep func(index uint64, raw []byte, event *ledger.Event) error) error {
	f := c.flood
	f.scanned[item] = true
	var previous uint64
	var recorders []ledger.PartyID
	filers := map[ledger.EventID]ledger.PartyID{}
	var answers []ledger.EventID
	err := c.Log.ItemEntries(item, 0, func(index uint64, raw []byte) (bool, error) {
		if index >= c.Head.Size {
			return false, nil
		}
		event := c.events[index]
		if event == nil {
			applied, err := decode(raw)
			if err != nil {
				return false, err
			}
			event = applied.Event
		}
		entry := strangersEntry{previous: previous}
		previous = index
		switch body := event.Body.(type) {
		case *custodyv1.Attest:
			if !f.view.IsFromStranger(index) {
				break
			}
			entry.document, filers[event.ID] = event.ID, event.Party
			if body.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION {
				answers = append(answers, event.ID)
			}
			if len(body.Part) > 0 {
				f.lastAbout[ledger.ItemID(body.Part)] = max(f.lastAbout[ledger.ItemID(body.Part)], index)
			}
		case *custodyv1.AttestWithdraw:
			if document := ledger.EventID(body.Attestation); filers[document] == event.Party {
				entry.document = document
			}
		case *custodyv1.ItemRegister, *custodyv1.Transform, *custodyv1.Specify, *custodyv1.Amend:
			recorders = append(recorders, event.Party)
		}
		if entry.document != (ledger.EventID{}) {
			f.entries[index], f.lastOn[item] = entry, index
			return true, ctx.Err()
		}
		f.noteReference(event)
		return true, keep(index, raw, event)
	})
	// A first recorder's supplier declaration counts as late news, although its party no longer has the goods.
	for _, answer := range answers {
		if slices.Contains(recorders, filers[answer]) {
			f.referred[answer] = true
		}
	}
	return err
}

// noteReference records the document that a review, a withdrawal, a dispute or a dismissal names.
func (f *flood) noteReference(event *ledger.Event) {
	var named []byte
	switch body := event.Body.(type) {
	case *custodyv1.AttestReview:
		named = body.Attestation
	case *custodyv1.AttestWithdraw:
		named = body.Attestation
	case *custodyv1.Dispute:
		named = body.Event
	case *custodyv1.Dismiss:
		named = body.Event
	}
	if len(named) == len(ledger.EventID{}) {
		f.referred[ledger.EventID(named)] = true
	}
}

// addReferred selects the strangers' documents that count after all, with their withdrawals.
func (c selection) addReferred(ctx context.Context) error {
	if len(c.flood.referred) == 0 {
		return nil
	}
	for _, index := range slices.Sorted(maps.Keys(c.flood.entries)) {
		if c.flood.referred[c.flood.entries[index].document] {
			if err := c.addEntry(ctx, index); err != nil {
				return err
			}
		}
	}
	return nil
}

// bypass returns the entry to replay in place of one that a link names. Without it, the first entry after a flood would
// pull the whole flood back in. The flood may also be on goods that are not selected, such as another input of a merge.
func (c selection) bypass(ctx context.Context, entry *ledger.Entry) (uint64, error) {
	index := entry.Index
	if c.events[index] != nil || !entry.Kind.HasEvent() {
		return index, nil
	}
	if _, known := c.flood.entries[index]; !known {
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
		if rejection != nil {
			return 0, rejection
		}
		c.events[index] = event // so that the walk does not decode it again
		_, isDocument := event.Body.(*custodyv1.Attest)
		_, isWithdrawal := event.Body.(*custodyv1.AttestWithdraw)
		mayBeFlood := isWithdrawal || isDocument && c.flood.view.IsFromStranger(index)
		if !mayBeFlood || c.flood.scanned[event.Names()[0]] {
			return index, nil
		}
		delete(c.events, index)
		if err := c.scan(ctx, event.Names()[0], func(uint64, []byte, *ledger.Event) error { return ctx.Err() }); err != nil {
			return 0, err
		}
	}
	for {
		skipped, isStrangers := c.flood.entries[index]
		if !isStrangers || c.flood.referred[skipped.document] {
			return index, nil
		}
		index = skipped.previous
	}
}
