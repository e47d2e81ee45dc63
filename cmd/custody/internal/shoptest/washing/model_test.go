package washing

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// lot is the matter of one registration.
type lot struct {
	*kind
	item     ledger.ItemID // as registered
	recorder *trader
	number   int    // in the names of its supplier, producer and report
	country  string // as registered; "" for unknown
	answer   string // the action that undoes its supplier's last answer
	restated bool   // its recorder has since put another origin on the record
	spared   bool   // no taint chooses it
	tainted  bool   // as a whole
	reported bool   // a failure has told its story, and its goods are no longer checked
	doubtful bool   // a warning on any part of it may be right
}

// goods is a live item. Matter cannot be told apart once it is mixed, so all that is made of goods inherits their past.
type goods struct {
	*kind
	past
	item   ledger.ItemID
	name   string
	owner  *trader  // or the shop that sold it to a customer
	holder *trader  // on memo
	parts  []*goods // that are set in it
	set    bool
	sold   bool   // to a customer
	back   bool   // the customer has traded it in
	action string // that undoes its sale or assembly
	// original means that it is its lot or was plainly split off it, and that only the recorder has owned it.
	original bool
}

type past struct {
	lots    []*lot
	sources []ledger.ItemID // the items that it was made of or taken from
	taints  []string
	holders []*trader     // former ones, including owners
	sales   []*memberSale // of whole items, that it has been through
	blended bool          // it has been through a melt of several lots
	doubted bool          // a warning on it may be right
}

func pastOf(all ...*goods) (p past) {
	for _, g := range all {
		for _, of := range []past{g.past, pastOf(g.parts...)} {
			p.lots = union(p.lots, of.lots)
			p.sources = union(p.sources, of.sources)
			p.taints = union(p.taints, of.taints)
			p.holders = union(p.holders, of.holders)
			p.sales = union(p.sales, of.sales)
			p.blended = p.blended || of.blended
			p.doubted = p.doubted || of.doubted
		}
	}
	return p
}

func (p past) isHonest() bool {
	return len(p.taints) == 0 && !p.doubted && !slices.ContainsFunc(p.lots, func(l *lot) bool { return l.doubtful })
}

func (p past) isReported() bool {
	return slices.ContainsFunc(p.lots, func(l *lot) bool { return l.reported })
}

func (p past) has(l *lot) bool { return slices.Contains(p.lots, l) }

func (p past) hasRecorder(b *trader) bool {
	return slices.ContainsFunc(p.lots, func(l *lot) bool { return l.recorder == b })
}

// mayBeCanadian reports whether saying "Canada" contradicts no registration.
func (p past) mayBeCanadian() bool {
	return !slices.ContainsFunc(p.lots, func(l *lot) bool { return l.country != "" && l.country != "CA" })
}

func (g *goods) String() string { return g.name }

func (g *goods) isAtHand() bool { return !g.set && !g.sold && g.holder == nil }

// doubt takes a lot, and those that it is mixed with, out of the honest goods.
func (w *world) doubt(l *lot) {
	for _, g := range w.partsOf(l) {
		for _, mixed := range g.lots {
			mixed.doubtful = true
		}
	}
}

func (w *world) partsOf(l *lot) []*goods {
	return filter(w.goods, func(g *goods) bool { return g.has(l) })
}

// taint gives the current step's news to all matter of a lot. A stop does not reach back through a melt of several lots.
func (w *world) taint(l *lot, isStop bool) {
	l.tainted = true
	w.doubt(l)
	name := w.step
	if slices.ContainsFunc(w.partsOf(l), func(g *goods) bool { return g.sold || g.owner != l.recorder }) {
		w.done[afterSale]++
		name += " after a sale"
	}
	for _, g := range w.partsOf(l) {
		if !isStop || l.kind != gold || !g.blended {
			g.taints = union(g.taints, []string{name})
		}
	}
	w.touch(l)
}

// touch has all goods checked that have matter of a lot.
func (w *world) touch(l *lot) {
	w.changed = append(w.changed, filter(w.goods, func(g *goods) bool { return pastOf(g).has(l) })...)
}

// check syncs the owners of goods, and compares their lists and screenings with the model.
func (w *world) check(all []*goods) {
	w.changed = nil
	if w.proposed && len(all) > 0 {
		w.deliverProposals()
	}
	for _, b := range w.traders {
		own := filter(w.goods, func(g *goods) bool { return g.owner == b && !g.set && slices.Contains(all, g) })
		if len(own) == 0 {
			continue
		}
		listed := map[ledger.ItemID]*stock.Item{}
		for _, l := range Must(b.Fresh().Stock.List(stock.Query{Past: true})).Items {
			listed[l.ID] = l
		}
		with := Must(b.Screening.Screener(screening.ScreenOptions{}))
		for _, g := range own {
			l := listed[g.item]
			if l == nil || (l.State == stock.Gone) != g.sold {
				panic(fmt.Sprintf("the model has lost track of %s at the %s", g, b))
			}
			if p := pastOf(g); !p.isReported() && (len(p.taints) > 0 || p.isHonest()) {
				Must(0, b.Stock.Describe(l))
				w.judge(g, l, Must(b.Screening.ScreenItem(w.ctx, with, g.item, false)))
			}
		}
	}
}

func (w *world) judge(g *goods, l *stock.Item, r *screen.Report) {
	var listed, screened []summary.Code
	for _, c := range l.Problems() {
		listed = append(listed, c.Code)
	}
	for _, c := range r.Adverse() {
		screened = append(screened, c.Code)
	}
	isListedCalm := listed == nil && !namesBanned(l.RawSummary().Summary)
	isScreenedCalm := screened == nil && r.Verdict == screen.Clear
	p := pastOf(g)
	fail := func(what string) {
		w.t.Errorf("seed %d, on %s ledger: %s: the %s screens %s as %s with %v, and lists it with %v\n%s",
			w.seed, w.ledger, what, g.owner, g, r.Verdict, screened, listed, w.story(p.lots))
		for _, l := range p.lots {
			l.reported = true
		}
	}
	switch taints := strings.Join(p.taints, ", "); {
	case p.isHonest() && isListedCalm && isScreenedCalm:
		w.done[checkedHonest]++
	case p.isHonest():
		fail("honest goods are accused")
	case p.isDisclosedIn(l.RawSummary().Summary):
		w.done[checkedTainted]++
	case isScreenedCalm:
		fail("washed (" + taints + ")")
	case isListedCalm:
		fail("missing from the book (" + taints + ")")
	default:
		w.done[checkedTainted]++
	}
}

// isDisclosedIn reports whether the only bad news is a filling, and the record itself now says that the stones are filled.
func (p past) isDisclosedIn(s *summary.Summary) bool {
	isOtherNews := func(taint string) bool { return !strings.HasPrefix(taint, "found-treatment") }
	lacksFilling := func(part summary.Part) bool {
		return telling.IsStone(part.Matter.Material) && !slices.Contains(part.Matter.Treatments, "F")
	}
	return !slices.ContainsFunc(p.taints, isOtherNews) && !slices.ContainsFunc(s.Parts, lacksFilling)
}

// namesBanned reports whether goods have a banned country. A list gives no warning if that is one of several in a mix.
func namesBanned(s *summary.Summary) bool {
	var countries []string
	for _, part := range s.Parts {
		for _, o := range part.Origins {
			countries = slices.Concat(countries, strings.Fields(o.Countries), o.Mixed, o.Earlier.Countries)
			for _, other := range o.Alternatives {
				countries = append(countries, strings.Fields(other.Countries)...)
			}
		}
	}
	return slices.Contains(countries, diamonds.banned) || slices.Contains(countries, rubies.banned)
}
