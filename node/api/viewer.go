package api

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// viewer is a caller that looks at one item. Beyond the history that its sight includes, it learns of no business
// but its partners: a holder without title who saw the owner's supplier could buy there directly.
type viewer struct {
	caller
	snapshot *store.Snapshot
	item     ledger.ItemID
	sight    access.Sight
}

// shows reports whether the viewer may see an entry of the item's history.
func (v viewer) shows(index uint64) (bool, error) {
	if v.confidential() && index <= v.sight.State {
		past := v.cache.Past(v.snapshot)
		shown, err := v.showsConfidential(past, index)
		return shown, cmp.Or(err, past.Err())
	}
	if index <= v.sight.History || index > v.sight.State {
		return index <= v.sight.History, nil
	}
	_, _, event, err := v.snapshot.Event(index)
	if err != nil || v.takesPartIn(event) {
		return err == nil, err
	}
	return v.showsToHolder(index, event)
}

// showsToHolder reports whether a holder without title may see an event in which it had no part.
func (v viewer) showsToHolder(index uint64, event *ledger.Event) (bool, error) {
	switch body := event.Body.(type) {
	case *custodyv1.Amend:
		return v.showsRevision(index, event)
	case *custodyv1.Attest:
		return v.showsDocument(event.Party, body)
	case *custodyv1.AttestWithdraw:
		return v.showsFiling(body.Attestation)
	case *custodyv1.AttestReview:
		return v.showsFiling(body.Attestation)
	case *custodyv1.Recall, *custodyv1.Dismiss: // they name associations only
		return true, nil
	}
	return false, v.snapshot.Err()
}

// showsRevision reports whether the viewer held the goods when an owner that it knows revised them. Any other holder
// sees the new values in the item's view, and not who stated them.
func (v viewer) showsRevision(index uint64, event *ledger.Event) (bool, error) {
	past := v.cache.Past(v.snapshot)
	if !past.Piece(v.item, index).Custody.Is(v.party) {
		return false, past.Err()
	}
	return v.knows(event.Party)
}

// showsFiling reports whether the viewer may see an attestation, and so what became of it.
func (v viewer) showsFiling(event []byte) (bool, error) {
	if filed, ok := v.snapshot.Attestation(ledger.EventID(event)); ok {
		return v.shows(filed.Index)
	}
	return false, v.snapshot.Err()
}

func (v viewer) showsDocument(filer ledger.PartyID, body *custodyv1.Attest) (bool, error) {
	item, _ := v.snapshot.Item(v.item)
	document, _ := vocabulary.DocumentOf(body.Kind)
	switch {
	case v.soldOutside(): // where the customer takes the piece is not the seller's business
		return false, nil
	case !body.Own && (vocabulary.IsCommercial(body.Kind) || document.Issuer == vocabulary.Miner):
		return false, nil
	case body.Own && document.Issuer == vocabulary.Laboratory && filer != item.Registrant && (!v.confidential() || isPublic(v.snapshot, filer)):
		return true, nil
	}
	return v.knows(filer)
}

// soldOutside reports whether the item belongs to a non-member who bought it from the viewer.
func (v viewer) soldOutside() bool {
	item, ok := v.snapshot.Item(v.item)
	return ok && access.SoldBy(access.Outermost(v.snapshot, item), v.party)
}

// knows reports whether all parties are the viewer's partners.
func (v viewer) knows(parties ...ledger.PartyID) (bool, error) {
	partners, err := v.partners()
	return !slices.ContainsFunc(parties, func(p ledger.PartyID) bool { return !slices.Contains(partners, p) }), err
}

// partners returns the viewer with those who hold, own or lent the item or, once the viewer has given it up, with
// those who took part in that. Under confidential trade, only those count with whom it deals itself.
func (v viewer) partners() ([]ledger.PartyID, error) {
	if v.sight.State != access.Now {
		_, _, event, err := v.snapshot.Event(v.sight.State)
		if err != nil {
			return nil, err
		}
		return append(event.Parties(), v.party), nil
	}
	item, _ := v.snapshot.Item(v.item)
	piece := access.Outermost(v.snapshot, item)
	if v.confidential() {
		return append(dealsWith(v.party, piece), v.party), v.snapshot.Err()
	}
	return append(partiesOf(piece), v.party), v.snapshot.Err()
}

func partiesOf(item rules.Item) []ledger.PartyID {
	parties := []ledger.PartyID{item.Custody.Party}
	for _, share := range item.Title {
		parties = append(parties, share.Owner.Party)
	}
	for _, term := range item.Terms {
		parties = append(parties, term.From)
	}
	return parties
}

// knowsMakers reports whether the viewer may learn who registered or made the item, and who set it in a piece.
func (v viewer) knowsMakers(item rules.Item) (bool, error) {
	var parties []ledger.PartyID
	if item.Registered > v.sight.History {
		_, _, made, err := v.snapshot.Event(item.Registered)
		if err != nil {
			return false, err
		}
		parties = append(made.Parties(), item.Registrant)
	}
	if v.missedSetting(item) {
		parties = append(parties, partiesOf(item)...)
	}
	if parties == nil {
		return true, nil
	}
	return v.knows(parties...)
}

// missedSetting reports whether an item was set in a piece outside the history that the viewer sees. Its state
// still names who held and owned it at that time.
func (v viewer) missedSetting(item rules.Item) bool {
	if !item.Set() || item.LastIndex <= v.sight.History {
		return false
	}
	set, ok := v.snapshot.EventIndex(item.Last)
	return !ok || set > v.sight.History
}

// viewFor returns the view of an item without the businesses that the viewer may not learn of.
func (s *ledgerService) viewFor(v viewer, item seen) (*custodyv1.ItemView, error) {
	if v.missedSetting(item.Item) || item.Set() && v.confidential() {
		piece, err := s.seenPiece(v, item)
		if err != nil {
			return nil, err
		}
		item.Custody = piece.Custody
		item.Title = piece.Title
		item.Terms = piece.Terms
	}
	view, err := itemView(v.snapshot, item)
	if err != nil {
		return nil, err
	}
	known, err := v.knowsMakers(item.Item)
	if err != nil {
		return nil, err
	}
	if !known && item.Registrant != v.party {
		view.RegisteredBy = nil
		view.CreatedBy = nil
	}
	if err := v.conceal(view, item); err != nil {
		return nil, err
	}
	if item.until == 0 || v.soldOutside() {
		v.addLeeway(view, item.ID)
	}
	if view.News, err = v.news(item.ID); err != nil {
		return nil, retryIfFilling(err)
	}
	if item.until != 0 && !v.soldOutside() {
		return view, nil
	}
	if view.Recalled, err = access.Recalled(v.snapshot, item.Item); err != nil {
		return nil, err
	}
	stolen, err := v.snapshot.StolenNumbers(item.Item)
	for _, id := range stolen[:min(len(stolen), claimsShown)] {
		view.StolenNumbers = append(view.StolenNumbers, &custodyv1.OutsideId{Kind: id.Kind, Issuer: id.Issuer, Number: id.Number})
	}
	return view, err
}

// piecesAround returns the pieces that an item is set in, the innermost first.
func (v viewer) piecesAround(item rules.Item) (pieces []rules.Item) {
	for item.Set() && len(pieces) < ledger.NestingMax {
		item, _ = v.snapshot.Item(item.Within)
		pieces = append(pieces, item)
	}
	return pieces
}

// addLeeway tells the party that could put a mistake right that it still can.
func (v viewer) addLeeway(view *custodyv1.ItemView, id ledger.ItemID) {
	item, _ := v.snapshot.Item(id)
	if item.Status != rules.Live {
		return
	}
	seesAll := v.kind == access.Reader
	view.Amendable = item.Amendable && (seesAll || item.Registrant == v.party)
	if item.Revisions != nil {
		party := v.party
		if seesAll { // the caller may have no login, as in a shop on its own
			party = reviserOf(access.Outermost(v.snapshot, item))
		}
		view.Revisions = item.RevisionsBy(party)
		view.Undoable = item.UndoableBy(party, v.piecesAround(item))
	}
	if outside := item.Custody.Outside; outside != nil && (seesAll || outside.ReleasedBy == v.party) {
		view.NeverLeftUntilMs = item.NeverLeftUntil()
	}
}

// reviserOf returns the party that may revise goods: their managing owner, or else their seller to a non-member.
func reviserOf(piece rules.Item) ledger.PartyID {
	if buyer := piece.Owner().Outside; buyer != nil {
		return buyer.ReleasedBy
	}
	return piece.Owner().Party
}

// seenPiece returns the outermost piece around an item, as the viewer sees it.
func (s *ledgerService) seenPiece(v viewer, item seen) (_ seen, err error) {
	for err == nil && item.Set() {
		piece, _ := v.snapshot.Item(item.Within)
		item, err = s.seenItem(v.snapshot, piece, v.sight)
	}
	return item, err
}
