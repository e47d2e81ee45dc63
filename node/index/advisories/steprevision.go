package advisories

import (
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// revisionOf returns the revision of an amendment under rules version 5, or nil for any other event.
func revisionOf(event *ledger.Event) *custodyv1.Revision {
	body, _ := event.Body.(*custodyv1.Amend)
	return body.GetRevision()
}

// revise records a restatement or its undo.
func (s *step) revise(body *custodyv1.Revision) {
	item := s.Event.Items[0].Item
	m := s.lotMember(item)
	r := revision{Index: s.Index, Kind: body.Kind, OfLot: s.Event.Party == m.maker && !s.wasTraded(item)}
	if r.isUndo() {
		s.undo(item)
	} else {
		s.restatement(&r, m, body.Dropped)
	}
	s.put(key(keyRevision, item[:], s.Index), &r)

	// Only the registrant's revisions can matter to the summaries of other goods.
	if parcel, _ := s.Before.Item(m.Parcel); parcel.Registrant == s.Event.Party {
		s.fail(s.Set(key(keyCorrection, m.Parcel[:], s.Index), nil))
	}
	if !r.OfLot {
		return
	}
	if m.Parcel != m.Lot && m.Parcel != item { // the goods were sorted out of their registered lot
		s.announce(m.Parcel, 0)
	}
	if !s.isWholeLot(m) {
		s.announce(m.Lot, 0)
		if !r.isUndo() {
			s.restate(m, s.linesInLot(item, s.Index+1))
		}
	}
}

// wasTraded reports whether an item has changed owners within its lot.
func (s *step) wasTraded(item ledger.ItemID) bool {
	v := newView(context.Background(), s.table, s.size, nil)
	traded := v.traded(item, s.Index)
	s.fail(v.err)
	return traded
}

// restatement records the new producers, and completes r with which lines inherit from which.
func (s *step) restatement(r *revision, m lotMember, dropped []*custodyv1.DroppedLine) {
	before, _ := s.Before.Matter(m.item)
	after := s.matter(m.item)
	a := provenance.RevisionBetween(provenance.Record{Matter: before}, provenance.Record{Matter: after}, dropped)
	r.Lines = uint32(len(before.Bill))
	r.Stated = s.lastStated(m.item)
	for _, d := range dropped {
		r.Dropped = append(r.Dropped, d.Line)
	}
	for line := uint32(1); line <= r.Lines; line++ {
		if a.KeepsOriginOf(int(line)) {
			r.Kept = r.Kept.union(oneLine(line))
		} else {
			r.Changed = r.Changed.union(oneLine(line))
		}
	}
	for line := uint32(1); int(line) <= len(after.Bill); line++ {
		if old := r.oldNumber(line); old > r.Lines || !r.Kept.has(old) {
			r.Heirs = r.Heirs.union(oneLine(line))
		}
	}
	if r.Lines == 0 { // goods without a bill may have the past of lines that were dropped earlier
		r.Changed = allLines
	}
	if r.Heirs == (lineSet{}) {
		r.Heirs = allLines
	}

	s.put(key(keyStatement, m.item[:]), &statement{s.Index})
	s.sources(after, 0)
	if len(dropped) > 0 {
		s.fail(s.Set(lateKey(lateDropped, m.Parcel[:]), nil))
	}
	if s.Event.Party != m.maker { // it may now be the first recorder of some parts
		s.fail(s.Set(lateKey(lateBench, slices.Concat(m.item[:], s.Event.Party[:])), nil))
	}
}

// undo ends the claims to numbers that the item's last restatement made. Its producers stay names of the record.
func (s *step) undo(item ledger.ItemID) {
	before, _ := s.Before.Item(item)
	var restatement revision
	if !s.get(key(keyRevision, item[:], before.LastIndex), &restatement) {
		s.fail(errDamaged)
		return
	}
	s.put(key(keyStatement, item[:]), &statement{restatement.Stated})
	s.put(key(keyStatus, item[:], s.Index), &statusChange{cause: cause{Index: restatement.Index}, Kind: undone})
}

// renumbering has the revisions that took lines off the bill of a piece or of its lot, the latest first.
type renumbering []revision

// linesInLot returns the renumbering of a piece before an entry.
func (s *step) linesInLot(piece ledger.ItemID, before uint64) (list renumbering) {
	for s.err == nil {
		revisions := all[revision](&s.tables, key(keyRevision, piece[:]), 0)
		revisions = slices.DeleteFunc(revisions, func(r revision) bool { return r.Index >= before })
		for _, r := range slices.Backward(withoutUndone(revisions)) {
			if r.Removed != 0 || len(r.Dropped) > 0 {
				list = append(list, r)
			}
		}
		// Equal pieces inherit the lines that a revision dropped before they were parted.
		b := s.birth(piece)
		if b.Parcel == piece || b.Lot == piece || s.raw(lateKey(lateDropped, b.Parcel[:])) == nil {
			break
		}
		inputs := s.change(b.Index).Inputs
		if len(inputs) == 0 {
			break
		}
		piece, before = inputs[0], b.Index
	}
	return list
}

// of returns the number that a line would have if none had been taken off.
func (list renumbering) of(line uint32) uint32 {
	for _, r := range list {
		line = r.oldNumber(line)
	}
	return line
}
