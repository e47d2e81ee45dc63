package api

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/api/access"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// documentsShown bounds ItemView.documents, and documentsRead the filings that are looked at for it.
const (
	documentsShown = 64
	documentsRead  = 4096
)

// conceal adapts a view to confidential trade.
func (v viewer) conceal(view *custodyv1.ItemView, item seen) error {
	if v.snapshot.ConfidentialFrom() == 0 {
		return nil
	}
	past := v.cache.Past(v.snapshot)
	view.Details = past.Stage(item.ID, item.LastIndex).Details
	if !v.confidential() {
		return past.Err()
	}
	view.Confidential = v.missesEntries(past)
	if shown, err := v.showsConfidential(past, item.Registered); err != nil {
		return err
	} else if !shown {
		view.Registration = nil
		view.Output = nil
		view.RegisteredBy = nil
		view.CreatedBy = nil
		view.RegisteredIndex = 0
		view.RegisteredAtMs = 0
	}
	if err := v.concealRestatement(past, view, item.Item); err != nil {
		return err
	}
	if offer, ok := access.OfferedPart(v.snapshot, v.party, item.Item); ok && item.until == 0 && offer.Index >= v.snapshot.ConfidentialFrom() {
		part, fits := item.matter.Take(offer.Part)
		if !fits {
			part = rules.Matter{Material: item.matter.Material, Form: item.matter.Form, Mass: offer.Part.Micrograms, Count: offer.Part.Count}
		}
		view.Portion = true
		view.Matter = contract.MatterView(part)
		view.Details = access.PartDetails(view.Details)
		view.LastIndex = offer.Index
	}
	if past.Piece(item.ID, v.lastSeen()).Entitled(v.party) {
		return past.Err()
	}
	return cmp.Or(v.concealParties(view), past.Err())
}

// concealRestatement removes the goods as another business restated them. Their maker may meet them again, and the
// restated weight of a parcel would tell it how much that business has sold or has left.
func (v viewer) concealRestatement(past *access.Past, view *custodyv1.ItemView, item rules.Item) error {
	if item.Revisions == nil || item.Amended == 0 {
		return nil
	}
	shown, err := v.showsConfidential(past, item.Amended)
	if !shown {
		view.Registration = nil
		view.Output = nil
	}
	return err
}

// lastSeen returns the last entry after which the viewer still had its standing.
func (v viewer) lastSeen() uint64 { return v.sight.State - 1 }

// missesEntries reports whether confidential trade may hide entries of the item's own history.
func (v viewer) missesEntries(past *access.Past) bool {
	return v.confidential() && !past.Native(v.party, v.item, v.lastSeen())
}

// concealParties leaves a viewer without title only its own offers and partners.
func (v viewer) concealParties(view *custodyv1.ItemView) error {
	partners, err := v.partners()
	conceal := func(id *[]byte) bool {
		stranger := !slices.Contains(partners, ledger.PartyID(*id))
		if stranger {
			*id = make([]byte, len(*id))
		}
		return stranger
	}
	view.Title.Shares = []*custodyv1.TitleShare{{Owner: view.Title.ManagingOwner, Parts: 1}}
	for _, h := range []*custodyv1.Holder{view.Custody, view.Title.ManagingOwner} {
		switch who := h.Who.(type) {
		case *custodyv1.Holder_Party:
			conceal(&who.Party)
		case *custodyv1.Holder_Outside:
			conceal(&who.Outside.ReleasedBy)
		}
	}
	for _, term := range view.Terms {
		if conceal(&term.From) {
			term.UntilMs = 0
		}
	}
	view.OpenOffers = slices.DeleteFunc(view.OpenOffers, func(o *custodyv1.OpenOffer) bool {
		return !bytes.Equal(o.From, v.party[:]) && !bytes.Equal(o.To, v.party[:]) && !bytes.Equal(o.Agent, v.party[:])
	})
	return err
}

// dealsWith returns a party's partners in open offers, its lender, and whoever has the goods from it.
func dealsWith(party ledger.PartyID, item rules.Item) (partners []ledger.PartyID) {
	for _, o := range item.Offers {
		if named := []ledger.PartyID{o.From, o.To, o.Agent}; slices.Contains(named, party) {
			partners = append(partners, named...)
		}
	}
	var chain []ledger.PartyID
	for _, term := range item.Terms {
		chain = append(chain, term.From)
	}
	if len(chain) == 0 {
		chain = append(chain, item.Owner().Party)
	}
	chain = append(chain, item.Custody.Party)
	if outside := item.Custody.Outside; outside != nil {
		chain[len(chain)-1] = outside.ReleasedBy
	}
	if at := slices.Index(chain, party); at >= 0 {
		partners = append(partners, chain[max(at-1, 0):]...)
	}
	return partners
}

// addDocuments sets ItemView.documents.
func (v viewer) addDocuments(view *custodyv1.ItemView, item rules.Item) error {
	if !view.Confidential || !access.Has(v.snapshot, v.party, item) {
		return nil
	}
	past := v.cache.Past(v.snapshot)
	indexes := past.Documents(item)
	for _, index := range slices.Backward(indexes[max(len(indexes)-documentsRead, 0):]) {
		_, _, event, err := v.snapshot.Event(index)
		if err != nil {
			return err
		}
		filed, _ := v.snapshot.Attestation(event.ID)
		body := event.Body.(*custodyv1.Attest)
		// Only owners and holders draw on a document, so strangers' filings do not crowd out a certificate.
		if filed.Withdrawn || index < item.Amended || len(view.Documents) >= documentsShown && body.Drawn == nil {
			continue
		}
		view.Documents = append(view.Documents, &custodyv1.DocumentView{EventId: event.ID[:], Document: publicPart(body, view.Matter)})
	}
	slices.Reverse(view.Documents)
	return past.Err()
}

func publicPart(body *custodyv1.Attest, goods *custodyv1.MatterView) *custodyv1.Attest {
	public := &custodyv1.Attest{Item: body.Item, Kind: body.Kind, Part: body.Part, BillLine: body.BillLine, ExpiresMs: body.ExpiresMs}
	switch document, _ := vocabulary.DocumentOf(body.Kind); {
	case body.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE:
		public.Country = body.Country
		public.Number = body.Number
		public.Drawn = &custodyv1.Portion{Micrograms: min(body.Drawn.GetMicrograms(), goods.Micrograms)}
	case document.Issuer == vocabulary.Laboratory:
		public.Issuer = body.Issuer
		public.Number = body.Number
	}
	return public
}
