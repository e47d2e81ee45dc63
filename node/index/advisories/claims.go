package advisories

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// rivalsMax is the number of claims on one topic, from the first, that a later one is compared with.
	rivalsMax = 4096
	// ancestorsMax is the number of cuts and splits across which goods are known to be the same.
	ancestorsMax = 32
)

func (v *View) claimsOn(about topic) []claim {
	return v.claims.get(about, func(about topic) []claim {
		var first firstClaim
		switch {
		case !v.get(key(keyFirstClaim, about[:]), &first) || first.Index >= v.size:
			return nil
		case !first.Listed:
			return []claim{first.claim}
		}
		return all[claim](v.tables, key(keyClaim, about[:]), rivalsMax)
	})
}

// last returns the index of an item's last fate of a kind, or 0. Rulings count only if they are about the claim.
func (v *View) last(kind statusChangeKind, c claim) (index uint64) {
	for _, f := range v.statusChangesOf(c.Goods) {
		if f.Kind == kind && (kind != struck && kind != cleared || store.SameNumber(f.Number, c.Number)) {
			index = f.Index
		}
	}
	return index
}

func (v *View) statusChangesOf(item ledger.ItemID) []statusChange {
	return v.statuses.get(item, func(item ledger.ItemID) []statusChange {
		return all[statusChange](v.tables, key(keyStatus, item[:]), 0)
	})
}

// stands reports whether a claim counts. Neither a correction nor voiding the item ends one, but an undo does.
func (v *View) stands(c claim) bool {
	if c.Filed && (v.reviewed(c.Index).void() || v.isDismissedHearsay(c.Index)) {
		return false
	}
	return !v.isUndone(c.Goods, c.Index) && v.last(struck, c) < c.Index
}

// isUndone reports whether an entry is a restatement of an item that was undone.
func (v *View) isUndone(item ledger.ItemID, index uint64) bool {
	return slices.ContainsFunc(v.statusChangesOf(item), func(f statusChange) bool { return f.Kind == undone && f.Index == index })
}

// isRevised reports whether a revision made the claim.
func (v *View) isRevised(c claim) bool {
	return slices.ContainsFunc(v.revisionsOf(c.Goods), func(r revision) bool { return r.Index == c.Index && r.Kind != 0 })
}

// sameNumber also compares reports that their laboratories filed, which name no issuer.
func sameNumber(a, b claim) bool {
	if a.Own && b.Own {
		return a.Party == b.Party && a.Number == b.Number
	}
	return store.SameNumber(a.Number, b.Number)
}

// repeats reports whether two claims are on the same number or file.
func repeats(a, b claim) bool {
	return a.Topic == b.Topic && (a.Of == advisory.File || a.Of == advisory.Number && sameNumber(a, b))
}

// claimNews returns what the claims of other goods say against a claim.
func (v *View) claimNews(c claim) (found []news) {
	raise := func(kind advisory.Kind, f advisory.Finding, after uint64) {
		if slices.ContainsFunc(found, func(n news) bool { return n.kind == kind }) || v.dismissed(c.Event, after) || v.last(cleared, c) > after {
			return
		}
		n := news{finding: finding{f, strings.TrimSpace(c.Number.Issuer + " " + c.Number.Number)}, kind: kind, scope: advisory.Own, cause: c.cause}
		if c.Filed {
			n.document = c.Event
		}
		if f == advisory.Dropped {
			n.scope = advisory.Related
		}
		found = append(found, n)
	}
	if c.Of == advisory.Quantity {
		if v.overdraws(c) {
			raise(advisory.Reused, c.Of, 0)
		}
		return found
	}
	kin := v.kin(c)
	since := v.since(c, kin)
	issuers := v.confirmers(c)
	var wasTypingError bool
	reusedWith := func(isTypingError bool) {
		if isTypingError {
			wasTypingError = true
		} else {
			raise(advisory.Reused, c.Of, 0)
		}
	}
	for _, p := range v.proofsOn(c.Topic) {
		if len(issuers) == 0 && c.Single && v.displaces(p, c, kin) {
			reusedWith(v.isTypingError(c, p.claim))
		}
	}
	for _, other := range v.claimsOn(c.Topic) {
		if other.Index > c.Index || other.Index == c.Index && other.Goods == c.Goods {
			break
		}
		if kin[other.Goods] || !repeats(other, c) || other.Index > since && other.Party != c.Party || !v.stands(other) {
			continue
		}
		if other.Index > since && v.isRevised(other) && v.tradedIn(c, other.Goods) {
			continue // a seller's revision does not reach an earlier trade-in
		}
		if len(issuers) > 0 && !v.replaces(c, other) && !shareParty(issuers, v.confirmers(other)) {
			continue
		}
		// A party that calls two records the same goods cannot also say that their common number was a typing error.
		if v.isTypingError(other, c) && !v.replaces(c, other) {
			continue
		}
		isTypingError := v.isTypingError(c, other) && !v.replaces(c, other)

		// Dropping a number ends no stop, but a theft that is reported afterward starts none.
		theft := v.last(stolen, other)
		isStolen := c.Of == advisory.Number && theft > v.last(recovered, other)
		if isStolen && !(isTypingError && theft > v.droppedAt(c)) {
			raise(advisory.StolenNumber, "", theft)
		}
		if c.Single && other.Single && !v.succeeds(c, other) {
			reusedWith(isTypingError)
		}
	}
	if wasTypingError {
		raise(advisory.Reused, advisory.Dropped, 0)
	}
	return found
}

// proof is a claim in a document that its accredited issuer filed or confirmed.
type proof struct {
	claim
	issuers []statusChange
	kin     map[ledger.ItemID]bool
}

func (v *View) proofsOn(about topic) []proof {
	return v.proofs.get(about, func(about topic) (proofs []proof) {
		for _, c := range v.claimsOn(about) {
			if issuers := v.signers(c); len(issuers) > 0 {
				proofs = append(proofs, proof{c, issuers, v.kin(c)})
			}
		}
		return proofs
	})
}

// signers returns the issuer's signatures on the document that makes a claim.
func (v *View) signers(c claim) []statusChange {
	if !c.Filed || !v.stands(c) {
		return nil
	}
	return v.vouchers(v.reviewed(c.Index))
}

// speaksFor reports whether a claim is in the name of the proof's issuer. No other party has a say in it.
func (p proof) speaksFor(c claim) bool {
	return repeats(p.claim, c) && slices.ContainsFunc(p.issuers, func(f statusChange) bool { return namesIssuer(c.Number.Issuer, f.Issuer) })
}

// confirmers returns the issuer's signatures on a claim's document, or on others that make it for the same goods.
func (v *View) confirmers(c claim) []statusChange {
	signatures, proofs := v.signers(c), v.proofsOn(c.Topic)
	if len(signatures) > 0 || len(proofs) == 0 {
		return signatures
	}
	kin := v.kin(c)
	for _, p := range proofs {
		if (p.kin[c.Goods] || kin[p.Goods]) && p.speaksFor(c) {
			signatures = append(signatures, p.issuers...)
		}
	}
	return signatures
}

func shareParty(a, b []statusChange) bool {
	return slices.ContainsFunc(a, func(x statusChange) bool {
		return slices.ContainsFunc(b, func(y statusChange) bool { return x.Party == y.Party })
	})
}

// displaces reports whether a later proof for another stone counts against an unconfirmed claim.
func (v *View) displaces(p proof, c claim, kin map[ledger.ItemID]bool) bool {
	return p.Index > c.Index && p.Single && !p.kin[c.Goods] && !kin[p.Goods] && p.speaksFor(c) && !v.replaces(p.claim, c)
}

// kin returns the items that are the same goods as a claim's: its own, those that it alone was cut or split from,
// and the parts in it and pieces around it.
func (v *View) kin(c claim) map[ledger.ItemID]bool {
	kin := map[ledger.ItemID]bool{c.Goods: true}
	for item, steps := c.Goods, 0; steps < ancestorsMax; steps++ {
		from := v.change(v.birth(item).Index).Inputs
		if len(from) != 1 {
			break
		}
		item = from[0]
		kin[item] = true
	}
	for open := []ledger.ItemID{c.Goods}; len(open) > 0; open = open[1:] {
		for part := range v.parts(open[0], c.Index) {
			kin[part] = true
			open = append(open, part)
		}
	}
	for _, stay := range v.stays(c.Goods) {
		kin[stay.piece] = kin[stay.piece] || stay.from <= c.Index
	}
	return kin
}

// since returns the entry from which the goods of a claim have had its number. A rival's claim after that is the
// later one, even if it came before the goods were recut or their report was filed.
func (v *View) since(c claim, kin map[ledger.ItemID]bool) uint64 {
	for _, own := range v.claimsOn(numberTopic(c.Number)) {
		if own.Index < c.Index && kin[own.Goods] && sameNumber(own, c) && v.stands(own) {
			return own.Index
		}
	}
	return c.Index
}

// replaces reports whether a claim is for the same stone as an earlier one by its party's own word: it voided that
// item first, or names it as a trade-in. The owner's registration speaks for a report that a laboratory filed.
func (v *View) replaces(c, earlier claim) bool {
	if void := v.last(voided, earlier); void != 0 && void < c.Index {
		same := func(own claim) bool { return own.Goods == c.Goods && own.Party == earlier.Party && own.Index > void }
		if c.Party == earlier.Party || slices.ContainsFunc(v.claimsOn(c.Topic), same) {
			return true
		}
	}
	return v.tradedIn(c, earlier.Goods)
}

// succeeds reports whether a claim honestly replaces an earlier one. The new record must keep the earlier
// countries, and must not improve the nature.
func (v *View) succeeds(c, earlier claim) bool {
	dropped := slices.ContainsFunc(earlier.Origins, func(country string) bool { return !slices.Contains(c.Origins, country) })
	return v.replaces(c, earlier) && !dropped && (earlier.Nature == c.Nature || earlier.Nature == custodyv1.Nature_NATURE_NATURAL)
}

// tradedIn reports whether the registration of a claim's goods names an item, or names one that did so in turn.
func (v *View) tradedIn(c claim, item ledger.ItemID) bool {
	named := map[ledger.ItemID]bool{c.Goods: true}
	for _, other := range slices.Backward(v.claimsOn(numberTopic(c.Number))) {
		for _, earlier := range other.TradeIn {
			named[earlier] = named[earlier] || named[other.Goods]
		}
	}
	return named[item]
}

// overdraws reports whether a draw takes a certificate beyond the quantity that its first filing gave. The rules
// keep draws under that filing's spelling within it, so against those only their own party's other draws count.
func (v *View) overdraws(c claim) bool {
	var first *claim
	drawn, count := c.Drawn.Micrograms, uint64(c.Drawn.Count)
	for _, other := range v.claimsOn(c.Topic) {
		if other.Index >= c.Index {
			break
		}
		if !v.stands(other) {
			continue
		}
		if first == nil {
			first = &other
		}
		if c.Spelling != first.Spelling || other.Spelling == c.Spelling || other.Party == c.Party {
			drawn += other.Drawn.Micrograms
			count += uint64(other.Drawn.Count)
		}
		if drawn > first.Covers.Micrograms || first.Covers.Count > 0 && count > uint64(first.Covers.Count) {
			return true
		}
	}
	return false
}
