package washing

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/watchlist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lenientRules let all be clear that names no banned country, so that only the news itself can keep goods from it.
const lenientRules = `format: custody-screen/1
name: Two banned countries
evidence: stated
recycled: stated
reentry: stated
unknown_producer: permitted
rules:
- id: banned
  because: mined in Myanmar or Russia
  mined_in: [MM, RU]
  unknown: permitted
`

// kind is a sort of goods. Its words are for typedgoods.
type kind struct {
	noun     string
	is       string
	amount   string // of a new lot
	material string // that suppliers and documents speak of
	line     uint32 // of that material in the bill
	banned   string
}

const polished = " nature=natural stage=polished"

var (
	diamonds = &kind{"diamonds", "material=diamond" + polished, "mass=40ct count=400", "diamond", 0, "RU"}
	stone    = &kind{"stone", "material=diamond" + polished, "mass=1.6ct", "diamond", 0, "RU"}
	rubies   = &kind{"rubies", "material=gem species=ruby" + polished, "mass=60ct count=300", "ruby", 0, "MM"}
	gold     = &kind{"gold", "gold 18k", "mass=500g", "gold", 0, "RU"}
	rings    = &kind{"rings", "form=piece", "count=120 mass=480g", "gold", 1, "RU"} // bought ready-made
	piece    = &kind{noun: "piece", is: "form=piece"}                               // made at the bench
)

type trader struct {
	*Shop
	name string
}

func (b *trader) String() string { return b.name }

// world is one ledger with its businesses, and the model of their goods.
type world struct {
	t       *testing.T
	seed    uint64
	ctx     context.Context
	random  *rand.Rand
	ledger  string // in words
	revises bool   // it is on rules version 5, and not 4

	traders           []*trader // on a self-kept ledger, only the shop
	rival, laboratory *trader   // nil on a self-kept ledger
	first, second     *Shop     // associations; likewise
	outside           *trader   // on another ledger; nil until it is needed

	lots     []*lot
	goods    []*goods
	changed  []*goods // since the last check
	seen     map[ledger.ItemID]bool
	filings  []filing // that can be withdrawn
	proposed bool     // a proposal was made, so letters may be under way
	serial   int

	step string // the name of the current one
	told []sentence
	done map[string]int
}

func newWorld(t *testing.T, seed uint64) *world {
	w := &world{
		t: t, seed: seed, ctx: t.Context(), random: rand.New(rand.NewPCG(seed, 0)),
		seen: map[ledger.ItemID]bool{}, done: map[string]int{},
	}
	var m Market
	open, confidential := ledgertest.OnVersion5, ledgertest.ConfidentialOnVersion5
	if w.revises = seed%7 != 1; w.revises {
		open, confidential = ledgertest.OnVersion5, ledgertest.ConfidentialOnVersion5
	}
	names := []string{"importer", "maker", "wholesaler", "shop"}
	switch {
	case seed%5 == 0:
		w.ledger, names = "a self-kept", names[3:]
		m = NewMarket(t, open, func(g *ledger.Genesis) { g.Name = selfkept.Host + "/shop" })
	case IsConfidential(int(seed % 2)):
		w.ledger, m = "a confidential", NewMarket(t, confidential)
	default:
		w.ledger, m = "an open", NewMarket(t, open)
	}
	for _, name := range names {
		b := &trader{m.Trader(name), name}
		Must(0, b.Watchlists.SetRules(watchlist.Rules{Name: "lenient", Text: lenientRules}))
		w.traders = append(w.traders, b)
	}
	if len(w.traders) > 1 {
		w.rival, w.laboratory = &trader{m.Open(m.Dealer()), "rival"}, &trader{m.Open(m.Dealer()), "laboratory"}
		w.first, w.second = m.Open(m.Association(0)), m.Open(m.Association(1))
		w.first.Jointly(Must(w.first.Oversight.PlanAccreditation(w.ctx, oversight.Accreditation{
			Party: w.laboratory.Book.Party, Name: "Example Laboratory", Second: w.second.Book.Party,
			Kinds: []custodyv1.DocumentKind{gradingReport, originReport},
		})), w.laboratory.Shop, w.second)
	}
	return w
}

func (w *world) next() int {
	w.serial++
	return w.serial
}

func (l *lot) supplier() string { return fmt.Sprintf("supplier%03d.example.org", l.number) }
func (l *lot) producer() string { return fmt.Sprintf("mine%03d.example.org", l.number) }

// anyRecorder is mostly the first trader, so that lots meet.
func (w *world) anyRecorder() *trader {
	if len(w.traders) > 1 && w.random.IntN(5) == 0 {
		return w.traders[1]
	}
	return w.traders[0]
}

// register records a new lot from a supplier of its own. One with a country names its producer too.
func (w *world) register(by *trader, k *kind, country string) *lot {
	l := &lot{kind: k, recorder: by, number: w.next(), country: country, spared: w.random.IntN(4) == 0}
	source := ""
	if country != "" {
		source = " origin=" + country + " producer=" + l.producer()
	}
	g := w.record(l, source)
	w.lots = append(w.lots, l)
	w.say(g, "The %s registers %s (%s), origin %s.", l.recorder, g, k.amount, cmp.Or(country, "unknown"))
	return l
}

// record puts a lot on the ledger, as goods without a past.
func (w *world) record(l *lot, source string) *goods {
	is, bill := l.is+" "+l.amount, []string(nil)
	switch l.kind {
	case rings:
		bill = []string{"gold 18k 480g form=part count=120" + source}
	case stone:
		is += fmt.Sprint(source, " report=GIA:", 5_550_000+l.number)
	default:
		is += source
	}
	r := Must(registry.ParseRegistration(typedgoods.Fields{"is": is, "acquired": "bought-from-non-member"}, bill...))
	r.Purchase = registry.Purchase{Supplier: l.supplier(), Invoice: invoice}
	l.item = l.recorder.Do(l.recorder.Registry.PlanRegistration(w.ctx, r)).Item
	g := w.add(l.recorder, l.kind, l.item, past{lots: []*lot{l}})
	g.original = true
	return g
}

func (w *world) add(owner *trader, k *kind, item ledger.ItemID, p past) *goods {
	g := &goods{kind: k, past: p, item: item, owner: owner, name: fmt.Sprint(k.noun, "-", w.next())}
	w.seen[item] = true
	w.goods = append(w.goods, g)
	w.changed = append(w.changed, g)
	return g
}

func (w *world) remove(g *goods) {
	w.goods = filter(w.goods, func(other *goods) bool { return other != g })
}

// arrivals returns the items that are new in a business's stock, the lightest first.
func (w *world) arrivals(b *trader) []*stock.Item {
	lines := filter(Must(b.Fresh().Stock.Items(book.In(book.Shelf, book.Busy))), func(l *stock.Item) bool { return !w.seen[l.ID] })
	for _, l := range lines {
		w.seen[l.ID] = true
	}
	slices.SortFunc(lines, func(a, b *stock.Item) int {
		return cmp.Or(cmp.Compare(a.Raw().View.Matter.Micrograms, b.Raw().View.Matter.Micrograms), cmp.Compare(a.Raw().View.Matter.Count, b.Raw().View.Matter.Count))
	})
	return lines
}

// follow takes all that is new in a business's stock as made of the inputs, and forgets the inputs that are gone.
func (w *world) follow(b *trader, inputs ...*goods) (made []*goods) {
	p := pastOf(inputs...)
	p.sources = union(p.sources, itemsOf(inputs))
	for _, l := range w.arrivals(b) {
		made = append(made, w.add(b, inputs[0].kind, l.ID, p))
	}
	for _, g := range inputs {
		if g.owner == b && Must(b.Stock.Item(g.item)).State == stock.Gone {
			w.remove(g)
		}
	}
	return made
}

// choose picks goods that fit. Tainted ones are three times as likely.
func (w *world) choose(fits func(*goods) bool) *goods {
	all := filter(w.goods, fits)
	tainted := filter(all, func(g *goods) bool { return len(pastOf(g).taints) > 0 })
	return pick(w, slices.Concat(all, tainted, tainted))
}

// atHand picks goods of some kinds that a business, or for nil any, can work on.
func (w *world) atHand(owner *trader, kinds ...*kind) *goods {
	return w.choose(func(g *goods) bool {
		return g.isAtHand() && (owner == nil || g.owner == owner) && (kinds == nil || slices.Contains(kinds, g.kind))
	})
}

func (g *goods) target() stock.Target { return stock.Target{Item: g.item} }

func (g *goods) matter() *custodyv1.MatterView {
	return Must(g.owner.Stock.Item(g.item)).Raw().View.Matter
}

// commit records a plan, or skips the step.
func (b *trader) commit(p *planning.Plan, err error) *outbox.Result {
	return try(b.Commit(context.Background(), "", try(p, err)))[0]
}

func (b *trader) execute(batch *planning.Batch, err error) outbox.Outcome {
	plan := func() (*planning.Batch, error) { return batch, err }
	return try(b.Outbox.Execute(context.Background(), outbox.Operation{Plan: plan, Decide: outbox.AcceptAll}))
}

// sentence is a line of the story, with the lots that it is about.
type sentence struct {
	text string
	lots []*lot
}

// say tells what happened to goods, and has them checked.
func (w *world) say(about *goods, format string, args ...any) {
	w.told = append(w.told, sentence{fmt.Sprintf(format, args...), pastOf(about).lots})
	w.changed = append(w.changed, about)
}

// tell is say for all goods of some lots.
func (w *world) tell(lots []*lot, format string, args ...any) {
	w.told = append(w.told, sentence{fmt.Sprintf(format, args...), lots})
	for _, l := range lots {
		w.touch(l)
	}
}

// story returns the sentences about some lots, or all of them for nil.
func (w *world) story(lots []*lot) string {
	var text strings.Builder
	for i, s := range w.told {
		if lots == nil || slices.ContainsFunc(s.lots, past{lots: lots}.has) {
			fmt.Fprintf(&text, "%3d. %s\n", i+1, s.text)
		}
	}
	fmt.Fprintf(&text, "To repeat: make chaos-washing ARGS='-seed %d%s'", w.seed, words.After(" -without ", *without))
	return text.String()
}
