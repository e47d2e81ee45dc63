package agreement

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// history is made-up goods with a generated past. The world's owner has them, or has sold them to a consumer.
type history struct {
	*goods
	isBought bool // another member has owned the goods
	isSold   bool // a consumer has the goods, or the piece that they are set in
	isSet    bool // the item is a stone in a piece

	summary *summary.Summary // as the nodes sign it, after the last step
	want    saying
}

func (h *history) String() string { return h.news }

// hasBundle reports whether the owner may read all entries of the goods.
func (h *history) hasBundle() bool { return !h.confidential || !h.isBought && h.registrant == h.seller }

// playHistories records the histories of the seeds below count. A set stone gives two: its piece's, and its own.
func (w *world) playHistories(count int) (all []*history) {
	for seed := range count {
		h := w.newHistory(seed)
		try(w.t, h, func() {
			h.play(func(g *goods) {
				if h.isSold {
					g.seller.do(&custodyv1.Release{Item: g.ref(g.item), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "BE"})
				}
			})
			all = append(all, h)
			if h.placement == setStone {
				stone := *h.goods
				stone.item = stone.subject
				stone.row = &row{news: h.news + ", read of the stone"}
				all = append(all, &history{goods: &stone, isBought: h.isBought, isSold: h.isSold, isSet: true})
			}
		})
	}
	return all
}

// newHistory chooses the steps of a seed. The seed itself picks the main turns, so that a few seeds have them all.
func (w *world) newHistory(seed int) *history {
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	h := &history{
		goods:    &goods{world: w, row: &row{}, seller: w.owner, placement: placements[seed%len(placements)]},
		isBought: seed%5 != 4,
		isSold:   seed%5 == 1 || seed%5 == 2,
	}
	told := []string{fmt.Sprint("seed ", seed), string(h.placement)}
	add := func(to *steps, name string, s ...step) {
		*to = append(*to, s...)
		told = append(told, name)
	}
	oneOf := func(values ...string) string { return values[random.IntN(len(values))] }

	// The first record.
	hearsOfRussia := h.isBought && (seed+seed/4)%2 == 0
	switch country := oneOf("BW", "BW", "CA", "RU", ""); {
	case hearsOfRussia && country == "RU", country == "BW":
		add(&h.is, "from BW")
	case country == "":
		add(&h.is, "of unknown origin", unknownOrigin)
	default:
		add(&h.is, "from "+country, minedIn(country))
	}
	if h.isBought {
		h.is = append(h.is, byMaker)
	}

	// What the first owners do.
	var first ledger.ItemID // the goods as the maker sold them, or the other half of their lot
	isHalved := h.placement != billLine && random.IntN(2) == 0
	if isHalved {
		h.is = append(h.is, parcel)
		add(&h.early, "halved", halved)
	}
	h.early = append(h.early, func(g *goods) {
		if first = g.subject; isHalved {
			first = ledger.ItemID(g.rest.Item.Item)
		}
	})
	switch random.IntN(5) {
	case 0:
		add(&h.early, "declared from NA", declared("NA"))
	case 1:
		add(&h.early, "found filled", found("F"))
	}
	if h.isBought {
		add(&h.early, "bought", fromMaker)
	}
	if h.isBought && h.placement != billLine && seed%3 != 1 {
		add(&h.early, "restated as heavier", restatedAsHeavier)
	}

	// What becomes known after the last sale.
	if h.isSold {
		told = append(told, "sold")
	}
	switch {
	case hearsOfRussia:
		add(&h.late, "the first supplier says RU", func(g *goods) {
			about := *g
			about.subject = first
			makerAnswers(&custodyv1.Attest{Countries: []string{"RU"}})(&about)
		})
	case random.IntN(3) == 0:
		add(&h.late, "recalled", recalled)
	}
	h.news = strings.Join(told, ", ")
	return h
}

// restatedAsHeavier triples the weight of the subject under rules version 5, which leaves the mark.
func restatedAsHeavier(g *goods) {
	origin := g.record.Origin[0]
	origin.Micrograms = 3 * g.record.Mass.Micrograms
	form := g.record.Form
	g.record = pt.Diamond(natural, origin)
	g.record.Form = form
	g.record.Acquisition = 0
	revision := &custodyv1.Revision{Kind: custodyv1.RevisionKind_REVISION_KIND_RESTATE}
	g.registrant.do(&custodyv1.Amend{Item: g.ref(g.subject), Goods: g.record, Revision: revision})
}
