package summary

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// assessment collects the concerns of one item.
type assessment struct {
	item    *provenance.Item
	records []record
	found   []Concern
	cache   *Cache

	hasValue memo[madeChange, bool] // some part has the new value
}

// assess collects the concerns of an item.
func (cache *Cache) assess(item *provenance.Item, records []record) *assessment {
	a := &assessment{item: item, records: records, cache: cache}
	a.addState(0, item)
	for piece := item.Piece; piece != nil; piece = piece.Piece {
		a.addState(0, piece)
	}
	for i, r := range records {
		for at := r.Item; at != nil && at.ID != item.ID; at = at.Piece {
			a.addState(i+1, at)
		}
		a.addWarnings(i+1, r)
		a.addDocuments(i+1, r)
		a.addAmendments(i+1, r)
		a.addRevisions(i+1, r)
		a.addNotes(i+1, r)
		a.addMeltedStops(i+1, r)
		for _, c := range r.late.concerns {
			a.add(i+1, c, nil)
		}
	}
	a.addPieceRevisions(item)
	a.addAdvisories()
	return a
}

// add records a concern of a part, or for 0 of the whole item. The event may be nil.
func (a *assessment) add(part int, c Concern, event *provenance.Event) {
	c.Part = part
	if event != nil {
		c.Cause = causeOf(event)
	}
	a.found = append(a.found, c)
}

func causeOf(e *provenance.Event) Cause {
	c := Cause{Event: e.ID, Index: e.Index}
	switch {
	case len(e.Named) > 0:
		c.Item = e.Named[0].ID
	case len(e.Made) > 0:
		c.Item = e.Made[0].ID
	}
	return c
}

// addState adds what the registers say of the item, of a piece around it, or of an item set in it.
func (a *assessment) addState(part int, item *provenance.Item) {
	add := func(code Code, holds bool) {
		if holds {
			a.add(part, Concern{Code: code}, nil)
		}
	}
	add(Stolen, item.Stolen)
	add(Lost, item.Lost)
	add(Damaged, item.Damaged)
	add(ClaimedFirst, item.Contested && item.ClaimedFirst())
	_, listed := item.Advisories() // a list says whose claim counts
	add(NumberContested, item.Contested && !listed)
	add(InTransit, slices.ContainsFunc(item.Offers, func(o rules.Offer) bool { return o.GoodsLeft }))
	for _, h := range item.Holds {
		a.add(part, Concern{Code: Held, Ground: name(h.Authority)}, item.Graph().Event(h.Event))
	}
	for _, d := range item.Disputes {
		a.add(part, Concern{Code: DisputeOpen, Ground: name(d.Ground)}, item.Graph().Event(d.Event))
	}
	for _, u := range item.OwnUpheldDisputes() {
		c := Concern{Code: DisputeUpheld, Ground: name(u.Ground), At: u.At, Cause: Cause{u.Item, u.Ruling, u.Index}}
		if u.Item != item.ID && u.Item != a.item.ID {
			c.Detail = "inherited"
		}
		a.add(part, c, nil)
	}
	explained := slices.ContainsFunc(item.Attestations, func(d *provenance.Attestation) bool {
		return len(UndisclosedTreatments(d.Attest, item.Matter)) > 0
	})
	for _, c := range item.Claims {
		if c.Claim == custodyv1.Claim_CLAIM_TREATMENT && c.Disputed && !explained {
			a.add(part, Concern{Code: DocumentsDiffer, Ground: "treatment"}, nil)
		}
	}
}

// addWarnings adds the warnings of a part's origins.
func (a *assessment) addWarnings(part int, r record) {
	list, _ := r.Item.Advisories()
	hasOwnList := list.Item == r.Item.ID && r.Item.ID != a.item.ID
	for n, o := range r.Origins {
		if n > 0 && slices.Equal(o.Warnings, r.Origins[n-1].Warnings) && slices.Equal(o.Notices, r.Origins[n-1].Notices) {
			continue
		}
		for i, w := range slices.Concat(o.Warnings, o.Notices) {
			if w.Advisory != nil && w.Document == nil && !hasOwnList {
				continue // a piece's list does not say which part it means
			}
			if w.Advisory == nil && w.Code == provenance.WarningContrary && r.onlyRevises(w.Document) {
				continue
			}
			c := r.weighWithdrawal(OfWarning(w), w.Document)
			if (c.Code == OriginCorrected || c.Code == Downgraded) && a.cache.isSlip(w.Event) {
				c.Rank = Note
			}
			if i >= len(o.Warnings) {
				c.Scope = cmp.Or(c.Scope, Lifted)
			}
			a.add(part, a.cache.weighMelt(c, w, r.Item), nil)
		}
	}
}

// addAdvisories adds the advisories that no part has, or the warning that there is no list.
func (a *assessment) addAdvisories() {
	item := a.item
	list, listed := item.Advisories()
	switch {
	case !listed && !item.UpstreamChecked() && len(item.Inputs)+len(item.Attestations) > 0:
		a.add(0, Concern{Code: NotChecked, Ground: NoAdvisories}, nil)
	case !listed && (item.Graph() == nil || !item.Graph().Whole):
		a.add(0, Concern{Code: NotChecked, Ground: NoRecalls}, nil)
	case slices.ContainsFunc(a.records, func(r record) bool { return r.Item.ID != item.ID && r.Item.Partial() }):
		a.add(0, Concern{Code: NotChecked, Ground: NoParts}, nil)
	}
	if listed && len(list.Advisories) == 0 || !listed && len(item.Children) == 0 {
		return
	}
	placed := a.found
	parts := make([]provenance.PartOrigin, len(a.records))
	for i, r := range a.records {
		parts[i] = r.PartOrigin
	}
	for _, w := range slices.Concat(item.WarningsAndNotices(parts)) {
		if w.Advisory == nil || a.isPlaced(w.Document) && w.Advisory.Red() && slices.ContainsFunc(placed, sameDocument(w)) {
			continue
		}
		c := a.cache.weighMelt(OfWarning(w), w, item)
		if !slices.ContainsFunc(placed, func(other Concern) bool { return other.key() == c.key() }) {
			a.add(0, c, nil)
		}
	}
}

// isPlaced reports whether a document, which may be nil, is in the history of a part.
func (a *assessment) isPlaced(document *provenance.Attestation) bool {
	isSame := func(d *provenance.Attestation) bool { return d.Event == document.Event } // or its late form
	return document != nil && slices.ContainsFunc(a.records, func(r record) bool { return slices.ContainsFunc(r.history.Documents, isSame) })
}

func sameDocument(w provenance.Warning) func(Concern) bool {
	vague := OfWarning(w)
	return func(c Concern) bool { return c.Document == vague.Document && c.covers(vague) }
}

// list names the parts, and gives a concern of all parts to the item as a whole.
func (a *assessment) list() Concerns {
	a.dropAdopted()
	list := List(a.found...)
	parts := map[string]int{}
	var known keyCache
	keys := make([]string, len(list))
	for i, c := range list {
		keys[i] = known.of(c)
		if parts[keys[i]]++; c.Part == 0 {
			parts[keys[i]] += len(a.records)
		}
	}
	for i, c := range list {
		if parts[keys[i]] >= len(a.records) {
			list[i].Part = 0
		} else {
			list[i].Material = MaterialOf(a.records[c.Part-1].Matter)
		}
	}
	return List(list...)
}

// MaterialOf returns the value of Concern.Material for a part: its main metal, its species of gem, or its material.
func MaterialOf(m rules.Matter) string {
	if m.Material == custodyv1.Material_MATERIAL_GEM && m.Species != "other" {
		return m.Species
	}
	if metal := provenance.MainMetal(m); metal != 0 && metal != custodyv1.Metal_METAL_OTHER {
		return name(metal)
	}
	return name(m.Material)
}
