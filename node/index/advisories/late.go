package advisories

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"iter"
	"maps"
	"slices"
	"sort"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// sharersMax is the number of claims on a report number, from the first, from which something passes to a record that
// does not replace them. Each is replayed for every later one.
const sharersMax = 16

// replacedMax bounds the further records that a claim replaces directly. They are the latest, and pass on what they
// inherit from the others.
const replacedMax = 16

// saidMax bounds the events of one lot that SaidOf returns.
const saidMax = 256

var _ provenance.LateNews = (*View)(nil)

// OfLot returns what counts of all that was stated or found of the parts of a lot. It reads no other part's history.
func (v *View) OfLot(head ledger.ItemID) (list []provenance.LotNews) {
	type stored struct {
		lotStatement
		about topic
	}
	var statements []stored
	v.scan(lateKey(lateStatement, head[:]), func(_ uint64, about, value []byte) bool {
		var s stored
		copy(s.about[:], about)
		v.fail(decode(value, &s.lotStatement))
		statements = append(statements, s)
		return true
	})
	for _, s := range statements {
		if n, counts := v.weigh(head, s.about, provenance.LotNews(s.lotStatement)); counts {
			list = append(list, n)
		}
	}
	return list
}

// weigh reads the filings of a statement up to the first that stands.
func (v *View) weigh(head ledger.ItemID, about topic, n provenance.LotNews) (_ provenance.LotNews, counts bool) {
	isFinding := n.Document != 0
	v.scan(lateKey(lateFiling, about[:]), func(_ uint64, _, value []byte) bool {
		var f lotFiling
		v.fail(cmp.Or(decode(value, &f), v.ctx.Err()))
		ended, ok := v.standingInLot(head, f, isFinding)
		if !ok {
			return true
		}
		// An undone revision counts only while no other filing does.
		isUndone := !f.IsDocument && v.isUndone(f.Item, f.Index)
		if isUndone && counts {
			return true
		}
		if n.Undone {
			n.Since, n.Until = 0, 0
		}
		n.Undone = isUndone
		counts = true
		n.Since = cmp.Or(n.Since, f.Index)
		n.Until = max(n.Until, ended)
		if n.Withdrawn = ended != 0; ended == 0 {
			n.Until = 0
		}
		return ended != 0
	})
	return n, counts
}

// standingInLot reports whether a filing counts for the lot. ended is the entry that withdrew its finding, or took its
// statement back as a mistake; 0 if none did.
func (v *View) standingInLot(head ledger.ItemID, f lotFiling, isFinding bool) (ended uint64, counts bool) {
	if v.dismissed(f.Event, 0) {
		return 0, false
	}
	if !f.IsDocument {
		return v.restatedAfter(f), true
	}
	d := v.reviewed(f.Index)
	confirmed := d
	if !d.Own { // whoever filed a copy cannot take back its issuer's word
		confirmed.withdrawal = nil
	}
	switch {
	case f.Index >= v.silenced(head, f.Party), !f.ByMaker && len(v.vouchers(confirmed)) == 0:
		return 0, false
	case (isFinding || !f.ByMaker) && v.traded(f.Item, f.Index):
		return 0, false
	case isFinding && d.denial != nil:
		return 0, false
	case d.withdrawal == nil:
		return 0, true
	case isFinding:
		return d.withdrawal.Index, !v.dismissed(d.withdrawal.Event, 0)
	}
	isPaperwork := d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION || d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE
	if isPaperwork && d.withdrawal.Finding == advisory.Mistake {
		return d.withdrawal.Index, true
	}
	return 0, true
}

// restatedAfter returns the entry that took back what an amendment or a correction stated of a lot, or 0.
func (v *View) restatedAfter(f lotFiling) uint64 {
	revisions := v.revisionsOf(f.Item)
	later := revisions[sort.Search(len(revisions), func(i int) bool { return revisions[i].Index > f.Index }):]
	for _, r := range withoutUndone(later) { // this keeps the undo of the filing itself
		if isPlain := r.Kind == 0 && r.Removed == 0; isPlain || r.OfLot {
			return r.Index
		}
	}
	return 0
}

// traded reports whether a member of a lot had changed owners before an entry: itself, in a piece, or before it was parted.
func (v *View) traded(item ledger.ItemID, before uint64) bool {
	return v.tradedBetween(item, 0, before) || v.bornTraded.get(item, func(item ledger.ItemID) bool {
		b := v.birth(item)
		inputs := v.change(b.Index).Inputs
		v.fail(v.ctx.Err())
		return b.Lot != item && len(inputs) > 0 && v.err == nil && v.traded(inputs[0], b.Index)
	})
}

func (v *View) tradedBetween(item ledger.ItemID, from, until uint64) bool {
	sales := 0
	v.scan(lateKey(lateTrade, item[:]), func(index uint64, _, value []byte) bool {
		if from <= index && index < until {
			if sales++; !bytes.Equal(value, []byte{1}) {
				sales = max(sales-2, 0) // the voided release may have come before the first entry that counts
			}
		}
		return index < until
	})
	return sales > 0 || slices.ContainsFunc(v.stays(item), func(s stay) bool {
		first, end := max(from, s.from), min(until, s.until)
		return first < end && v.tradedBetween(s.piece, first, end)
	})
}

// Silenced returns the entry of a party's first late document on an item's lot that was dismissed, or ledger.NoLink.
func (v *View) Silenced(item ledger.ItemID, party ledger.PartyID) uint64 {
	return v.silenced(v.birth(item).Lot, party)
}

func (v *View) silenced(head ledger.ItemID, party ledger.PartyID) uint64 {
	from := uint64(ledger.NoLink)
	v.scan(lateKey(lateSilence, slices.Concat(head[:], party[:])), func(_ uint64, _, value []byte) bool {
		if len(value) != 8 {
			v.fail(errDamaged)
			return false
		}
		from = min(from, binary.BigEndian.Uint64(value))
		return true
	})
	return from
}

// Discredits returns the advisories that discredit the document at an entry, whoever filed it.
func (v *View) Discredits(index uint64) (list []advisory.Advisory) {
	for _, n := range v.standingOf(index).news {
		if n.kind != advisory.Contrary && n.kind != advisory.Recalled {
			handle := advisory.HandleOf(v.reviewed(index).Subjects[0], n.cause.Event)
			list = append(list, advisory.Advisory{Scope: advisory.Own, Kind: n.kind, Finding: n.Finding, Handle: handle})
		}
	}
	return list
}

// Predecessors returns the earlier records that an item names, replaces, or shares a report number with.
// Anybody can claim a number first and fill that record until it is too large to replay, so it counts only if it is marked.
func (v *View) Predecessors(item ledger.ItemID) []provenance.Predecessor {
	return slices.DeleteFunc(slices.Clone(v.earlierRecords(item)), func(p provenance.Predecessor) bool {
		return !p.Replaced && !v.marked.get(p.Item, v.isMarked)
	})
}

// MayInherit reports whether an item has a predecessor, or will have one once an earlier record is marked.
func (v *View) MayInherit(item ledger.ItemID) bool { return len(v.earlierRecords(item)) > 0 }

// isMarked reports whether an authority has spoken against an item, or against its inputs, parts or earlier records.
func (v *View) isMarked(item ledger.ItemID) (marked bool) {
	for source := range v.sources(item) {
		v.scan(lateKey(lateMark, source[:]), func(uint64, []byte, []byte) bool {
			marked = true
			return false
		})
		if marked {
			break
		}
	}
	return marked
}

// sources yields an item, its inputs, parts and earlier records, and theirs.
func (v *View) sources(item ledger.ItemID) iter.Seq[ledger.ItemID] {
	return func(yield func(ledger.ItemID) bool) {
		seen := map[ledger.ItemID]bool{}
		for open := []ledger.ItemID{item}; len(open) > 0 && v.err == nil; open = open[1:] {
			item := open[0]
			if seen[item] {
				continue
			}
			seen[item] = true
			if v.fail(v.ctx.Err()); !yield(item) {
				return
			}
			if b := v.birth(item); b.Index != 0 {
				open = append(open, v.change(b.Index).Inputs...)
			}
			v.scan(key(keyPart, item[:]), func(_ uint64, _, value []byte) bool {
				var s setting
				v.fail(decode(value, &s))
				open = append(open, s.Part)
				return true
			})
			for _, p := range v.earlierRecords(item) {
				open = append(open, p.Item)
			}
		}
	}
}

// SaidOf returns the late documents and corrections on the lots that an item came from, by entry.
// It leaves out those that a dismissal has ended.
func (v *View) SaidOf(item ledger.ItemID) (list []Said) {
	lots, byEntry := map[ledger.ItemID]bool{}, map[uint64]Said{}
	for source := range v.sources(item) {
		head, found := v.Lot(source), 0
		if lots[head] {
			continue
		}
		lots[head] = true
		v.scan(lateKey(lateSaid, head[:]), func(index uint64, _, value []byte) bool {
			var s Said
			v.fail(cmp.Or(decode(value, &s), v.ctx.Err()))
			if !v.dismissed(s.Event, 0) && (s.Kind == 0 || index < v.silenced(head, s.Party)) {
				byEntry[index] = s
				found++
			}
			return found < saidMax
		})
	}
	for _, index := range slices.Sorted(maps.Keys(byEntry)) {
		list = append(list, byEntry[index])
	}
	return list
}

// dropLate removes from the unconfirmed news of a document what summaries weigh as late news, or what its recorder
// has merely taken back.
func (v *View) dropLate(index uint64, found []news) []news {
	d := v.document(index)
	if d.Lot == (ledger.ItemID{}) || d.Kind != custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION {
		return found
	}
	addedLine := v.raw(lateKey(lateBench, slices.Concat(d.Subjects[0][:], d.Party[:]))) != nil
	recordedAll := v.birth(d.Lot).Index == 0 && !addedLine && len(d.Subjects) == 1
	return slices.DeleteFunc(found, func(n news) bool { return recordedAll || n.Finding == advisory.Mistake })
}

// RulingEntry returns the entry of a ruling. Some other events have one too; ok is false for the rest.
func (v *View) RulingEntry(event ledger.EventID) (index uint64, ok bool) {
	var at statement
	ok = v.get(lateKey(lateEvent, event[:]), &at)
	return at.Index, ok && at.Index < v.size
}

func (v *View) earlierRecords(item ledger.ItemID) []provenance.Predecessor {
	return v.predecessors.get(item, func(item ledger.ItemID) (list []provenance.Predecessor) {
		if !v.flagged(item) {
			return nil
		}
		for _, f := range all[fact](v.tables, key(keyFact, item[:]), 0) {
			switch {
			case f.Kind == names:
				list = append(list, provenance.Predecessor{Item: f.Cause.Item, Index: f.Index, Replaced: true})
			case f.Kind == claimed && f.Claim.Of == advisory.Number && v.stands(f.Claim):
				list = append(list, v.earlierClaims(f.Claim)...)
			}
		}
		return list
	})
}

// earlierClaims returns the records that had the number of a claim first, and from which something may pass to it.
func (v *View) earlierClaims(c claim) (list []provenance.Predecessor) {
	if v.dismissed(c.Event, 0) || v.last(cleared, c) > 0 {
		return nil
	}
	kin, lot := v.kin(c), v.birth(c.Goods).Lot
	since := v.since(c, kin)
	isReport := c.Number.Kind == reportNumber || c.Number.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION
	for n, other := range slices.Backward(v.claimsOn(c.Topic)) {
		if other.Index >= since || n >= sharersMax && len(list) >= replacedMax {
			continue
		}
		if v.fail(v.ctx.Err()); v.err != nil {
			break
		}
		void := v.last(voided, other)
		if mayPass := void != 0 || isReport && n < sharersMax; !mayPass || kin[other.Goods] || !repeats(other, c) || !v.stands(other) {
			continue
		}
		replaced := void != 0 && void < c.Index && v.replaces(c, other)
		shares := isReport && n < sharersMax && v.birth(other.Goods).Lot != lot
		if (replaced || shares) && !v.isChallenged(other) {
			list = append(list, provenance.Predecessor{Item: other.Goods, Index: c.Index, Replaced: replaced})
		}
	}
	slices.Reverse(list)
	return list
}

// isChallenged reports whether a claim is reused, or of a stolen number.
func (v *View) isChallenged(c claim) bool {
	return v.challenged.get(claimID{c.Index, c.Goods, c.Topic}, func(claimID) bool { return len(v.claimNews(c)) > 0 })
}

type claimID struct {
	index uint64
	goods ledger.ItemID
	topic topic
}
