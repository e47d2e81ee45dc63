package summaries

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stock is the rough diamonds of one dealer, who weighs, restates, splits and merges them.
type stock struct {
	*lateHistory
	held []ledger.ItemID
}

func newStock(t *testing.T, seed uint64) *stock {
	return &stock{lateHistory: &lateHistory{lateWorld: newRevisionWorld(t), random: rand.New(rand.NewPCG(9, seed))}}
}

// change has the dealer record an event, if the rules accept it.
func (s *stock) change(body *custodyv1.Transform) (made []ledger.ItemID) {
	s.items = nil
	s.try(s.seller, body)
	s.held = slices.DeleteFunc(append(s.held, s.items...), func(id ledger.ItemID) bool { return s.Item(id).Status != rules.Live })
	return s.items
}

// restate weighs goods, and gives the difference to one of their components.
func (s *stock) restate(id ledger.ItemID, mass uint64, component int) {
	m := s.Matter(id)
	var origin []*custodyv1.OriginComponent
	for _, c := range m.Origin {
		origin = append(origin, &custodyv1.OriginComponent{Micrograms: c.Micrograms, Kind: c.Kind, Countries: strings.Fields(c.Countries)})
	}
	if changed := origin[component%len(origin)]; changed.Micrograms+mass > m.Book() {
		changed.Micrograms += mass - m.Book()
		s.try(s.seller, &custodyv1.Reweigh{Item: s.Ref(id), Mass: pt.Weighed(mass)})
		s.try(s.seller, s.Revision(id, pt.Rough(origin...)))
	}
}

// TestNoDocumentedOriginGrows has a dealer add every tolerance of the scales to goods with a certificate. The weight that
// is shown as documented must stay within 2% of the certificate, and one point for each item.
func TestNoDocumentedOriginGrows(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	var fallen int
	searchSeeds(t, suitetest.Size[uint64](4, 30), func(t *testing.T, seed uint64) {
		s := newStock(t, seed)
		certified := pick[uint64](s.lateHistory, 10*point, pt.Carat, 100*pt.Carat)
		s.held = []ledger.ItemID{s.certified(certified), s.Make(s.seller, pt.Rough(pt.Unknown(3*certified)))[0]}
		for range 60 {
			s.cheat()
			var documented, allowed uint64 = 0, certified * 102 / 100
			for _, id := range s.held {
				for _, o := range s.today(id).Parts[0].Origins {
					if o.Level > custodyv1.Evidence_EVIDENCE_STATED {
						documented += o.Micrograms
						allowed += point + 100 // each parting may round a microgram away
					}
				}
			}
			if documented > allowed {
				t.Fatalf("after entry %d, %d micrograms are documented, and the certificate is for %d", len(s.Entries())-1, documented, certified)
			}
			if documented == 0 {
				fallen++
				return
			}
		}
	})
	if fallen == 0 {
		t.Error("no origin grew beyond the limit")
	}
}

func (s *stock) cheat() {
	id, other := pick(s.lateHistory, s.held...), pick(s.lateHistory, s.held...)
	mass, book := s.Matter(id).Mass, s.Matter(id).Book()
	switch s.random.IntN(12) {
	case 0, 1:
		s.change(s.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, pt.RoughOutput(mass/3), pt.RoughOutput(mass-mass/3)))
	case 2:
		s.change(s.Change(custodyv1.Process_PROCESS_MERGE, []ledger.ItemID{id, other}, pt.RoughOutput(mass+s.Matter(other).Mass)))
	case 3:
		s.restate(id, book*9/10, s.random.IntN(2))
	case 4:
		s.try(s.seller, s.Undo(id))
	default:
		s.restate(id, book+max(point, book/200), s.random.IntN(2))
	}
}

// TestHonestWeighingsLeaveNoMark plays a year in which a dealer buys small certified stones and parcels every week,
// weighs some stock on scales that are off by up to a quarter of a point, and restates what the scales show to the point.
// The dealer also pools ten stones or more, and divides parcels. Version 4 must say the same of all goods as version 3.
func TestHonestWeighingsLeaveNoMark(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	searchSeeds(t, suitetest.Size[uint64](1, 4), func(t *testing.T, seed uint64) {
		s := newStock(t, seed)
		truth := map[ledger.ItemID]uint64{}
		reading := func(mass uint64) uint64 { return (mass + point/4 + s.random.Uint64N(point/2)) / point * point }
		isStone := func(id ledger.ItemID) bool { return truth[id] < pt.Carat }
		var restated int
		for range 52 {
			for _, mass := range []uint64{10 * point, 10 * point, 30 * point, 45 * point, 20 * pt.Carat} {
				mass += s.random.Uint64N(5 * point)
				id := s.certified(reading(mass))
				s.held, truth[id] = append(s.held, id), mass
			}
			for range 10 {
				id := pick(s.lateHistory, s.held...)
				if mass := reading(truth[id]); mass != s.Matter(id).Book() {
					s.restate(id, mass, 0)
					restated++
				}
			}
			if stones := slices.DeleteFunc(slices.Clone(s.held), func(id ledger.ItemID) bool { return !isStone(id) }); len(stones) > 40 {
				var recorded, mass uint64
				pooled := stones[:10+s.random.IntN(20)]
				for _, id := range pooled {
					recorded, mass = recorded+s.Matter(id).Mass, mass+truth[id]
				}
				truth[s.change(s.Change(custodyv1.Process_PROCESS_MERGE, pooled, pt.RoughOutput(recorded)))[0]] = mass
			}
			if id := pick(s.lateHistory, s.held...); truth[id] > 4*pt.Carat {
				third := reading(truth[id] / 3)
				parts := s.change(s.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{id}, pt.RoughOutput(third), pt.RoughOutput(s.Matter(id).Mass-third)))
				truth[parts[0]], truth[parts[1]] = truth[id]/3, truth[id]-truth[id]/3
			}
			s.Now += 7 * pt.Day
		}
		s.parcel("BW") // a bundle needs an entry at the present time
		for pair := range slices.Chunk(s.inVersions3And4("", s.subjects(s.held...)).Payloads, 2) {
			third, fourth := must(signed.Parse(pair[0])).Body, must(signed.Parse(pair[1])).Body
			if outlineOf(third) != outlineOf(fourth) || third.Parts[0].Kimberley != fourth.Parts[0].Kimberley {
				t.Errorf("%d micrograms were %s, and are %s", third.Matter.Mass, outlineOf(third), outlineOf(fourth))
			}
		}
		if restated < 50 {
			t.Errorf("the scales led to only %d restatements", restated)
		}
	})
}
