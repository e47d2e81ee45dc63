package report

import (
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func (l *trade) grown() []Growth { return l.report(time.Time{}, time.Time{}).Goods.Grown }

func ring(gold, diamond uint64) *custodyv1.ItemRegister {
	return pt.Piece(pt.GoldLine(gold), pt.DiamondLine(diamond, custodyv1.Nature_NATURE_NATURAL))
}

func TestSmallRaisesAddUpAcrossSplits(t *testing.T) {
	l := newTrade(t, 2)
	item := l.bought(rough(800*pt.Carat, "BW"))
	var entries []uint64
	for _, rounds := range []int{3, 16, 3} { // the first and the last three rounds alone stay below 2%
		item, _ = l.halve(item)
		entries = append(entries, l.creep(item, rounds)...)
	}
	grown := l.grown()
	if len(grown) != 1 {
		t.Fatalf("%+v, want one item", grown)
	}
	g := grown[0]
	isNear := g.Before > 100*pt.Carat-10 && g.Before < 100*pt.Carat+10
	if g.Item != item.String() || !isNear || g.After != l.Matters[item].Mass || g.Reweighings != 22 || g.Amendments != 0 || !slices.Equal(g.Entries, entries) {
		t.Errorf("%+v, want 100 ct raised by the entries %v", g, entries)
	}
}

func TestGrowthIsListed(t *testing.T) {
	for name, grow := range map[string]func(*trade) ledger.ItemID{
		"one amendment": func(l *trade) ledger.ItemID {
			item := l.bought(rough(12*pt.Carat, "BW"))
			l.restate(item, rough(720*pt.Carat, "BW"))
			return item
		},
		"small raises by the registrant": func(l *trade) ledger.ItemID {
			item := l.Register(l.dealers[1], rough(100*pt.Carat, "BW"))
			l.creep(item, 5)
			return item
		},
		"small gains in splits": func(l *trade) ledger.ItemID {
			item := l.bought(rough(100*pt.Carat, "BW"))
			for range 5 {
				mass := l.Matters[item].Mass
				gain := mass * 45 / 10_000
				item = l.do(&custodyv1.Transform{
					Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{l.Ref(item)},
					Outputs:  []*custodyv1.Output{pt.RoughOutput(mass + gain - 1000), pt.RoughOutput(1000)},
					Balances: []*custodyv1.Balance{{Material: custodyv1.Material_MATERIAL_DIAMOND, GainMicrograms: gain}},
				})
				l.restate(item, rough(l.Matters[item].Mass, "BW"))
			}
			return item
		},
		"hidden in a large lot": func(l *trade) ledger.ItemID {
			item, lot := l.bought(rough(10*pt.Carat, "BW")), l.bought(rough(9980*pt.Carat, "BW"))
			l.restate(item, rough(20*pt.Carat, "BW"))
			l.do(&custodyv1.Transform{
				Process: custodyv1.Process_PROCESS_MERGE, Inputs: []*custodyv1.ItemRef{l.Ref(item), l.Ref(lot)},
				Outputs: []*custodyv1.Output{pt.RoughOutput(10_000 * pt.Carat)},
			})
			return item
		},
		"a stone within the same gross weight": func(l *trade) ledger.ItemID {
			item := l.bought(ring(4*pt.Gram, pt.Carat))
			l.restate(item, ring(4*pt.Gram-pt.Carat, 2*pt.Carat))
			return item
		},
		"by way of an unknown weight": func(l *trade) ledger.ItemID {
			item := l.bought(ring(4*pt.Gram, pt.Carat))
			l.restate(item, ring(4*pt.Gram, 0))
			l.restate(item, ring(4*pt.Gram, 2*pt.Carat))
			return item
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTrade(t, 2)
			item := grow(l)
			if grown := l.grown(); len(grown) != 1 || grown[0].Item != item.String() || !grown[0].IsStone {
				t.Errorf("%+v, want %s", grown, item)
			}
		})
	}
}

func TestHonestFixesAreNotListed(t *testing.T) {
	parcel := func(l *trade) ledger.ItemID { return l.bought(rough(100*pt.Carat, "BW")) }
	for name, fix := range map[string]func(*trade){
		"a typing slip before any trade": func(l *trade) {
			l.do(l.Amendment(l.Register(l.dealers[1], rough(pt.Carat, "BW")), rough(10*pt.Carat, "BW")))
		},
		"a lower weight":  func(l *trade) { l.restate(parcel(l), rough(50*pt.Carat, "BW")) },
		"another origin":  func(l *trade) { l.restate(parcel(l), rough(100*pt.Carat, "CA")) },
		"a raise of 2%":   func(l *trade) { l.restate(parcel(l), rough(102*pt.Carat, "BW")) },
		"a weighed total": func(l *trade) { l.restate(l.bought(ring(pt.Gram, 3*pt.Carat)), ring(pt.Gram+pt.Carat, 2*pt.Carat)) },
		"a first weight":  func(l *trade) { l.restate(l.bought(ring(4*pt.Gram, 0)), ring(4*pt.Gram, pt.Carat)) },
		"scales that differ": func(l *trade) {
			item := parcel(l)
			for range 10 {
				l.reweigh(item, 100*pt.Carat*1004/1000)
				l.reweigh(item, 100*pt.Carat*996/1000)
			}
		},
		"a slip that is undone": func(l *trade) {
			item := parcel(l)
			l.restate(item, rough(1000*pt.Carat, "BW"))
			l.do(&custodyv1.Amend{Item: l.Ref(item), Revision: &custodyv1.Revision{Kind: custodyv1.RevisionKind_REVISION_KIND_UNDO}})
		},
		"a slip that is fixed after a split": func(l *trade) {
			item := parcel(l)
			l.restate(item, rough(10*pt.Carat, "BW"))
			half, _ := l.halve(item)
			l.restate(half, rough(50*pt.Carat, "BW"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTrade(t, 2)
			fix(l)
			if grown := l.grown(); len(grown) != 0 {
				t.Errorf("listed: %+v", grown)
			}
		})
	}
}

func TestMetalThatIsGivenBack(t *testing.T) {
	const whole, loss = 4 * pt.Gram, 300_000
	const rework, gold = custodyv1.Process_PROCESS_REWORK, custodyv1.Metal_METAL_GOLD
	mountingOf := func(mass uint64) *custodyv1.ItemRegister {
		return pt.Metal(custodyv1.Form_FORM_PART, pt.Of(gold, pt.Recycled(mass)))
	}
	change := func(l *trade, process custodyv1.Process, input ledger.ItemID, outputs ...*custodyv1.Output) *custodyv1.Transform {
		return &custodyv1.Transform{Process: process, Inputs: []*custodyv1.ItemRef{l.Ref(input)}, Outputs: outputs}
	}
	// sized sizes a ring down, and returns a function that restates the weight of its mounting. The weight 0 undoes the
	// last restatement. The filings are lost unless there is an output.
	sized := func(l *trade, outputs ...*custodyv1.Output) func(weights ...uint64) {
		mounting := l.bought(mountingOf(whole))
		piece := l.do(change(l, custodyv1.Process_PROCESS_ASSEMBLE, mounting, &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE}))
		sizing := change(l, rework, piece, outputs...)
		sizing.Filings = []*custodyv1.Filing{{Item: l.Ref(mounting), Micrograms: loss}}
		if outputs == nil {
			sizing.Balances = []*custodyv1.Balance{{Material: custodyv1.Material_MATERIAL_METAL, Metal: gold, LossMicrograms: loss}}
		}
		l.do(sizing)
		return func(weights ...uint64) {
			for _, weight := range weights {
				body := &custodyv1.Amend{Item: l.Ref(mounting), Revision: &custodyv1.Revision{Kind: custodyv1.RevisionKind_REVISION_KIND_UNDO}}
				if weight != 0 {
					body = l.Amendment(mounting, mountingOf(weight))
					body.Revision = &custodyv1.Revision{Kind: custodyv1.RevisionKind_REVISION_KIND_RESTATE}
				}
				body.Revision.Pieces = []*custodyv1.ItemRef{l.Ref(piece)}
				l.do(body)
			}
		}
	}
	for name, c := range map[string]struct {
		play  func(*trade)
		grown int
	}{
		"to a mounting": {func(l *trade) { sized(l)(whole) }, 0},
		"to a line, after two losses": {func(l *trade) {
			item := l.bought(ring(whole, pt.Carat))
			for range 2 {
				sizing := change(l, rework, item)
				sizing.LineLoss = &custodyv1.LineLoss{BillLine: 1, Micrograms: loss}
				l.do(sizing)
			}
			l.restate(item, ring(whole, pt.Carat))
		}, 0},
		"again after an undo":            {func(l *trade) { sized(l)(whole, 0, whole) }, 0},
		"with more":                      {func(l *trade) { sized(l)(whole + loss) }, 1},
		"twice":                          {func(l *trade) { sized(l)(whole, whole+loss) }, 1},
		"although the filings were kept": {func(l *trade) { sized(l, pt.GoldOutput(custodyv1.Form_FORM_BULK, loss))(whole) }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTrade(t, 2)
			c.play(l)
			if grown := l.grown(); len(grown) != c.grown {
				t.Errorf("%+v, want %d", grown, c.grown)
			}
		})
	}
}

func TestGrowthBelongsToThePeriodOfItsRaises(t *testing.T) {
	l := newTrade(t, 2)
	item := l.bought(rough(100*pt.Carat, "BW"))
	l.creep(item, 3)
	l.waitUntil(dayOf(time.February, 10))
	l.creep(item, 3)
	l.waitUntil(dayOf(time.March, 10))
	l.halve(item)
	l.waitUntil(dayOf(time.April, 10))
	for month, want := range map[time.Month]int{time.January: 0, time.February: 1, time.March: 0} {
		if grown := l.report(dayOf(month, 1), dayOf(month+1, 1)).Goods.Grown; len(grown) != want {
			t.Errorf("%s: %+v, want %d", month, grown, want)
		}
	}
}
