package audit

import (
	"math"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// revisions writes what the rules remember of an item's restatements:
//
//	restated u8
//	if restated: party u32 row | count u32 | undoable u8
//	if undoable: u32 length, matter | u8 outside ids | amended u64 | u8 pieces: micrograms u64, basis u32
func (w *stateWriter) revisions(s *State, revisions *rules.Revisions) {
	w.flag(revisions != nil)
	if revisions == nil {
		return
	}
	w.uint32(int(s.parties.row(revisions.By)))
	w.uint32(int(revisions.Count))
	before := revisions.Before
	w.flag(before != nil)
	if before == nil {
		return
	}
	w.blob([]byte(pack(before.Matter)))
	w.claims(before.Claims)
	w.uint64(before.Amended)
	w.uint8(uint8(len(before.Pieces)))
	for _, gross := range before.Pieces {
		w.uint64(gross.Mass)
		w.uint32(int(gross.Basis))
	}
}

func (r *stateReader) revisions(s *State, item ledger.ItemID) *rules.Revisions {
	if isRestated := r.flag(); !isRestated {
		return nil
	}
	revisions := &rules.Revisions{By: r.partyID(s), Count: r.uint32()}
	if isUndoable := r.flag(); !isUndoable {
		return revisions
	}
	matter, err := packed(r.blob(math.MaxUint32)).unpack(item)
	if err != nil {
		r.fail("item %s before its restatement: %v", item, err)
	}
	before := &rules.Replaced{Matter: matter, Claims: r.claims(), Amended: r.index(s)}
	r.each(uint64(r.uint8()), func() {
		before.Pieces = append(before.Pieces, rules.Gross{Mass: r.uint64(), Basis: custodyv1.MassBasis(r.enum())})
	})
	revisions.Before = before
	return revisions
}
