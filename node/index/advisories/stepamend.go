package advisories

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// statement names an entry, such as the last amendment of an item or of the lot that it was split from.
type statement struct{ Index uint64 }

func (s *statement) fields(c *codec) { numbers(c, &s.Index) }

// amend records the new producers, and which lines inherit from which.
func (s *step) amend(body *custodyv1.Amend) {
	if body.Revision != nil {
		s.revise(body.Revision)
		return
	}
	item := s.Event.Items[0].Item
	before, _ := s.Before.Matter(item)
	after := s.matter(item)
	stated := s.statedBill(item)
	r := revision{Index: s.Index}
	for i := range max(len(before.Bill), len(after.Bill)) {
		line := oneLine(uint32(i + 1))
		was, is := i < len(before.Bill), i < len(after.Bill)
		if was && is && max(before.Count, 1) == max(after.Count, 1) && sameLine(before.Bill[i], after.Bill[i]) &&
			(i >= len(stated) || sameDescription(stated[i].Description, body.Goods.Bill[i].Description)) {
			r.Kept = r.Kept.union(line)
			continue
		}
		if was {
			r.Changed = r.Changed.union(line)
		}
		if is {
			r.Heirs = r.Heirs.union(line)
		}
	}
	if len(before.Bill) == 0 && s.Changes.Items[0].Revisions != nil {
		r.Changed = allLines // as in restatement
	}
	if r.Heirs == (lineSet{}) {
		r.Heirs = allLines
	}
	s.put(key(keyRevision, item[:], s.Index), &r)
	s.put(key(keyStatement, item[:]), &statement{s.Index})
	s.sources(after, 0)
}

// statedBill returns the bill of amendable goods as it was last stated. Unlike the state, it has descriptions.
func (s *step) statedBill(item ledger.ItemID) []*custodyv1.BillLine {
	event, err := s.Earlier(s.lastStated(item))
	if err != nil {
		s.fail(err)
		return nil
	}
	if amend, ok := event.Body.(*custodyv1.Amend); ok {
		return amend.Goods.Bill
	}
	registration, _ := event.Body.(*custodyv1.ItemRegister)
	return registration.GetBill()
}

// lastStated returns the entry that last stated the bill of amendable goods.
func (s *step) lastStated(item ledger.ItemID) uint64 {
	lot, _ := s.Before.Item(s.birth(item).Parcel)
	last := statement{lot.Registered}
	s.get(key(keyStatement, item[:]), &last)
	return last.Index
}

// inheritStatement passes the amendment of a lot on to the outputs of its split.
func (s *step) inheritStatement(lot ledger.ItemID) {
	if last := new(statement); s.get(key(keyStatement, lot[:]), last) {
		for _, output := range s.Event.Outputs() {
			s.put(key(keyStatement, output[:]), last)
		}
	}
}

func sameLine(a, b rules.Line) bool {
	return a.Material == b.Material && a.Form == b.Form && a.Nature == b.Nature && a.Stage == b.Stage &&
		a.Species == b.Species && a.Mass == b.Mass && a.Count == b.Count && a.Metal == b.Metal && a.Fineness == b.Fineness &&
		slices.Equal(a.Composition, b.Composition) && slices.Equal(a.Treatments, b.Treatments) && slices.Equal(a.Origin, b.Origin)
}

func sameDescription(a, b *custodyv1.Description) bool {
	return proto.Size(a)+proto.Size(b) == 0 || proto.Equal(a, b)
}

// removeLine records what came off a line, and that later lines move up if all of it did.
func (s *step) removeLine(body *custodyv1.Transform) {
	piece := s.Event.Items[0].Item
	s.derive(change{Inputs: []ledger.ItemID{piece}}, false, body)
	if removal := body.LineRemoval; removal.Count == 0 && removal.Micrograms == 0 {
		s.put(key(keyRevision, piece[:], s.Index), &revision{Index: s.Index, Removed: removal.BillLine})
	}
}
