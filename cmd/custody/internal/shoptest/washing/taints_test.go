package washing

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/oversight"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// taints are the kinds of bad news.
var taints = []step{
	{"banned-registration", 6, (*world).registerBanned},
	{"banned-answer", 9, (*world).answerBanned},
	{"banned-on-lot", 3, (*world).declareOnLot},
	{"banned-on-rest", 3, (*world).declareOnRest},
	{"banned-correction", 3, (*world).correctToBanned},
	{"banned-by-buyer", 3, (*world).declareAsBuyer},
	{"banned-by-owner-fix", 6, (*world).fixToBanned},
	{bannedProposal, 5, (*world).proposeBanned},
	{"stop-in-past", 3, (*world).declareStop},
	{"recall-lot", 3, (*world).recallLot},
	{"recall-item", 3, (*world).recallItem},
	{"recall-producer", 3, (*world).recallProducer},
	{"recall-answered-name", 3, (*world).recallAnsweredName},
	{"found-grown", 3, (*world).findGrown},
	{"found-origin", 6, (*world).findOrigin},
	{"found-treatment", 3, (*world).findTreatment},
}

const (
	declaration   = custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
	gradingReport = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
	originReport  = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT

	invoice = "4411"
)

// mayTaint admits each lot once, since a second taint would hide that the first was washed out.
func (w *world) mayTaint(l *lot) bool {
	parts := w.partsOf(l)
	isUntouched := len(parts) == 1 && parts[0].original
	return !l.spared && !l.tainted && (isUntouched || !isLeftOut("late"))
}

// victim picks a lot for bad news, which often comes just after a sale.
func (w *world) victim(fits func(*lot) bool) *lot {
	l := pick(w, filter(w.lots, func(l *lot) bool { return w.mayTaint(l) && fits(l) }))
	w.sellAhead(l, w.random.IntN(3) == 0)
	return l
}

// sellAhead may sell some or all of what a recorder has of a lot. The buyers' books then have it from before the news.
func (w *world) sellAhead(l *lot, all bool) {
	if isLeftOut("late") || w.random.IntN(3) == 0 {
		return
	}
	for _, g := range filter(w.partsOf(l), func(g *goods) bool { return g.owner == l.recorder && g.isAtHand() }) {
		switch isAlone := len(w.traders) == 1; {
		case all && isAlone:
			w.release(g)
		case all:
			w.sellWhole(g)
		case g.kind == stone:
		case isAlone:
			w.release(w.takeFrom(g, 4))
		default:
			w.sellPart(g)
		}
	}
	w.check(w.changed)
}

func anyLot(*lot) bool { return true }

// isOpen reports whether no record contradicts an answer, which would leave it to the recorder to decide.
func (l *lot) isOpen() bool { return l.country == "" && !l.restated }

// rest picks a part of a lot that speaks for all of it.
func (w *world) rest(fits func(*lot) bool) (*goods, *lot) {
	l := w.choose(func(g *goods) bool { return g.original && w.mayTaint(g.lots[0]) && fits(g.lots[0]) }).lots[0]
	w.sellAhead(l, false)
	return w.choose(func(g *goods) bool { return g.original && g.has(l) }), l
}

func (w *world) registerBanned() {
	k := pick(w, []*kind{diamonds, diamonds, stone, rubies, gold, rings})
	w.taint(w.register(w.anyRecorder(), k, k.banned), false)
}

func (w *world) answerBanned() {
	l := w.victim((*lot).isOpen)
	if !slices.ContainsFunc(w.partsOf(l), func(g *goods) bool { return g.owner == l.recorder && !g.sold }) {
		w.done[answerAllSold]++
	}
	w.answer(l, inquiry.Reply{Countries: l.banned})
	w.taint(l, false)
}

// answer records a supplier's letter on a whole purchase. A refusal skips nothing: the recorder has done its part, and
// the news must reach the goods wherever they are.
func (w *world) answer(l *lot, reply inquiry.Reply) {
	b := l.recorder
	a, err := b.Fresh().Supplier.PlanTypedAnswer(context.Background(), origin.TypedAnswer{
		Supplier: l.supplier(), Invoice: invoice, Material: l.material, Reply: reply,
		File: book.File{Name: "letter.txt", Data: fmt.Append(nil, "Made-up letter ", w.next())},
	})
	if err == nil {
		err = b.Supplier.CommitAnswer(w.ctx, a, false)
	}
	lots := []*lot{l}
	said := fmt.Sprintf("The %s enters the answer on the %s of %s: %s", b, l.noun, l.supplier(), reply.Countries)
	if err != nil {
		w.tell(lots, "%s (refused: %v).", said, err)
		return
	}
	for _, change := range a.Changes {
		if event, err := ledger.ParseEventID(change.Event); err == nil {
			w.filings = append(w.filings, filing{b, change.Item, event, lots, len(w.told) + 1})
			l.answer = Must(b.Undo.Answers())[0].ID
		}
	}
	w.tell(lots, "%s (%d recorded, %d withheld).", said, a.Recorded, len(a.Withheld))
}

// filing is a document that its filer may withdraw.
type filing struct {
	by    *trader
	item  ledger.ItemID
	event ledger.EventID
	lots  []*lot
	told  int // its number in the story
}

// document returns a made-up paper with a number and file of its own.
func (w *world) document(k custodyv1.DocumentKind, claim string, about *kind) origin.Document {
	number := fmt.Sprint(7_000_000 + w.next())
	sum := sha256.Sum256([]byte(number))
	return origin.Document{Kind: k, SHA256: sum[:], Claims: []string{claim}, Issuer: "Example Issuer", Number: number, Line: about.line}
}

// file records a document. The laboratory withdraws none, since that would rightly clear the goods.
func (w *world) file(by *trader, item ledger.ItemID, d origin.Document, lots []*lot, edits ...func(*planning.Plan)) {
	p := try(by.Documents.PlanDocument(w.ctx, stock.Target{Item: item}, d))
	for _, edit := range edits {
		edit(p)
	}
	if event := by.commit(p, nil).Receipt.Event; by != w.laboratory {
		w.filings = append(w.filings, filing{by, item, event, lots, len(w.told) + 1})
	}
}

// addStop gives a planned declaration the past that an import of recalled goods files.
func addStop(p *planning.Plan) {
	p.Body().(*custodyv1.Attest).Past = &custodyv1.Past{Concerns: []*custodyv1.PastConcern{{Code: "recalled"}}}
}

func (w *world) declareBanned(by *trader, item ledger.ItemID, k *kind, lots []*lot) {
	d := w.document(declaration, "origin", k)
	d.Countries = k.banned
	w.file(by, item, d, lots)
}

func (w *world) declareOnLot() {
	l := w.victim(anyLot)
	w.declareBanned(l.recorder, l.item, l.kind, []*lot{l})
	w.tell([]*lot{l}, "The %s files %s on the %s that it registered.", l.recorder, l.banned, l.noun)
	w.taint(l, false)
}

func (w *world) declareOnRest() {
	g, l := w.rest(anyLot)
	w.declareBanned(g.owner, g.item, g.kind, g.lots)
	w.say(g, "The %s files %s on %s.", g.owner, l.banned, g)
	w.taint(l, false)
}

// declareAsBuyer taints only the buyer's own part. The others stay honest.
func (w *world) declareAsBuyer() {
	g := w.honest(func(g *goods) bool { return g.isAtHand() && !g.hasRecorder(g.owner) })
	w.declareBanned(g.owner, g.item, g.kind, g.lots)
	g.taints = []string{w.step}
	w.tell(g.lots, "The %s files %s on its own %s.", g.owner, g.banned, g)
}

func (w *world) correctToBanned() {
	g, l := w.rest(anyLot)
	w.correct(g, l.banned)
	w.taint(l, false)
}

func (w *world) declareStop() {
	l := w.victim(func(l *lot) bool { return l.country != "BW" })
	d := w.document(declaration, "origin", l.kind)
	d.Countries = "CA"
	w.file(l.recorder, l.item, d, []*lot{l}, addStop)
	w.tell([]*lot{l}, "The %s files a declaration with a recall in its past on the %s that it registered.", l.recorder, l.noun)
	w.taint(l, true)
}

func (w *world) recall(r oversight.Recall) {
	r.Ground = custodyv1.RecallGround_RECALL_GROUND_SANCTIONS
	r.Second = w.second.Book.Party
	w.first.Jointly(try(w.first.Oversight.PlanRecall(w.ctx, r)), w.second)
}

func (w *world) recallLot() {
	need(w.first != nil)
	l := w.victim(anyLot)
	w.recall(oversight.Recall{Item: l.item})
	w.tell([]*lot{l}, "The associations recall the %s of %s, as registered.", l.noun, l.supplier())
	w.taint(l, true)
}

// recallItem taints one item, and what was sold out of it. The rest of its lot stays honest.
func (w *world) recallItem() {
	need(w.first != nil)
	w.recallGoods(w.honest(func(g *goods) bool { return !g.back }))
}

func (w *world) recallGoods(g *goods) {
	w.recall(oversight.Recall{Item: g.item})
	for _, reached := range w.goods {
		if reached == g || slices.Contains(reached.sources, g.item) {
			reached.taints = union(reached.taints, []string{w.step})
		}
	}
	w.tell(g.lots, "The associations recall %s.", g)
}

func (w *world) recallProducer() {
	need(w.first != nil)
	w.recallName(w.victim(func(l *lot) bool { return l.country != "" }))
}

func (w *world) recallAnsweredName() {
	need(w.first != nil)
	l := w.victim((*lot).isOpen)
	w.doubt(l)
	w.answer(l, inquiry.Reply{Countries: "Canada", Producer: l.producer()})
	w.recallName(l)
}

func (w *world) recallName(l *lot) {
	w.recall(oversight.Recall{Producer: l.producer()})
	w.tell([]*lot{l}, "The associations recall the producer that was named for the %s of %s.", l.noun, l.supplier())
	w.taint(l, true)
}

func (l *lot) isStones() bool { return l.material != "gold" }

func (w *world) findGrown() {
	g, _ := w.rest((*lot).isStones)
	d := w.document(gradingReport, "nature", g.kind)
	d.FoundCount = max(g.matter().Count, 1)
	d.FoundNature = custodyv1.Nature_NATURE_LAB_GROWN
	w.find(g, d, "laboratory-grown")
}

func (w *world) findOrigin() {
	g, _ := w.rest(func(l *lot) bool { return l.isStones() && l.country != "" && !l.restated })
	d := w.document(originReport, "origin", g.kind)
	if g.kind != rubies { // there are no origin reports on diamonds
		d.Kind = declaration
	}
	d.Countries = "TZ"
	w.find(g, d, "from Tanzania")
}

func (w *world) findTreatment() {
	g, _ := w.rest((*lot).isStones)
	need(g.matter().Treatments == nil) // a treatment that a fix has disclosed is no finding
	d := w.document(gradingReport, "treatment", g.kind)
	d.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"F"}}
	w.find(g, d, "filled")
}

// find has the recorder file a copy of a report, or the laboratory its own.
func (w *world) find(g *goods, d origin.Document, what string) {
	by := g.owner
	if w.laboratory != nil && d.Kind != declaration && w.random.IntN(2) == 0 {
		by, d.Own, d.Issuer = w.laboratory, true, ""
	}
	w.file(by, g.item, d, g.lots)
	w.say(g, "The %s files a document that finds %s %s.", by, g, what)
	w.taint(g.lots[0], false)
}
