package declaration

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Ended is the code of the error for goods that no longer exist.
const Ended fault.Code = "declared-item-ended"

// Batch is a bundle and the lines of the items that it is to prove. It keeps no graph.
type Batch struct {
	file       []byte
	lists      []byte // the file of advisory lists; nil without any
	ledger     ledger.LedgerID
	ledgerName string
	size       uint64
	time       uint64 // of the checkpoint, in milliseconds
	items      []*Item
}

// Extract returns the lines of some subjects of a verified bundle.
func Extract(file []byte, proved *bundle.Report, ids []ledger.ItemID) (*Batch, error) {
	return ExtractAdvised(file, proved, nil, ids)
}

// ExtractAdvised is Extract with the bundle's verified advisory lists, which go into the archive.
func ExtractAdvised(file []byte, proved *bundle.Report, lists advisory.Lists, ids []ledger.ItemID) (*Batch, error) {
	return extract(file, proved, lists, ids, func(*provenance.Graph, *provenance.Item) {})
}

type visitor func(*provenance.Graph, *provenance.Item)

// signedAt returns when a checkpoint was first signed, in milliseconds.
func signedAt(proved *bundle.Report) uint64 {
	if len(proved.Cosigned) == 0 {
		return 0
	}
	return 1000 * slices.MinFunc(proved.Cosigned, func(a, b bundle.Cosigned) int { return cmp.Compare(a.At, b.At) }).At
}

func extract(file []byte, proved *bundle.Report, lists advisory.Lists, ids []ledger.ItemID, visit visitor) (*Batch, error) {
	for _, id := range ids {
		if !slices.ContainsFunc(proved.Items, func(i bundle.Item) bool { return i.ID == id }) {
			return nil, fmt.Errorf("the bundle is not about item %s", id)
		}
	}
	g, err := provenance.OfBundleAdvised(proved, lists, ids...)
	if err != nil {
		return nil, err
	}
	b := &Batch{file: file, ledger: g.Ledger, ledgerName: g.Name, size: g.Size, time: max(g.Time, signedAt(proved))}
	if len(lists) > 0 {
		if b.lists, err = lists.Encode(); err != nil {
			return nil, err
		}
	}
	for _, id := range ids {
		item, err := extractItem(g, g.Item(id))
		if err != nil {
			return nil, err
		}
		visit(g, g.Item(id))
		b.items = append(b.items, item)
	}
	return b, nil
}

// Mentioned returns the items and parties of a batch that a Declarant can say something about:
// the declared items, the registered items that they came from, and their owners.
func (b *Batch) Mentioned() (items []ledger.ItemID, lots, owners []string) {
	for _, item := range b.items {
		items = append(items, item.id)
		for _, m := range item.Materials {
			for _, first := range m.lots {
				lots = append(lots, first.lot)
			}
			for _, step := range slices.Concat(m.Chains...) {
				owners = append(owners, step.Party)
			}
		}
	}
	return items, slices.Compact(lots), owners
}

var endings = map[rules.Status]string{
	rules.Voided:    "registration taken back",
	rules.Consumed:  "used up by a change of matter",
	rules.Destroyed: "destroyed",
}

func extractItem(g *provenance.Graph, i *provenance.Item) (*Item, error) {
	if i.Status != rules.Live {
		return nil, fault.New(Ended, "", "item %s cannot be declared: %s", i.ID, endings[i.Status])
	}
	item := &Item{id: i.ID, ID: i.ID.String(), What: goodsName(i), Mass: massOf(i.Matter.Mass, i.Matter.Material), HSCode: i.HSCode, Current: i.Stated}
	outermost := i
	for ; outermost.Piece != nil; outermost = outermost.Piece {
		item.within = append(item.within, outermost.Piece.ID.String())
	}
	for _, share := range outermost.Title {
		item.owners = append(item.owners, share.Owner.Party.String())
	}
	s := summary.Of(i)
	item.Concerns = telling.Concerns(s.Concerns.Public())
	item.Treatments = telling.Treatments(s)
	item.endsAtSale = s.EndsAtSale
	item.Route = s.Route()
	item.route = telling.Route(item.Route)
	names := telling.Names{Graph: g, InWords: true}
	for _, text := range names.Corrections(i) {
		item.corrections = append(item.corrections, Cause{Code: corrected, Rank: summary.Note, Text: text})
	}
	item.addMaterials(names, i, s)
	item.addGaps(i)
	return item, item.addStatements(i, s)
}

func (item *Item) addGap(code, text string) {
	item.gaps = append(item.gaps, Cause{Code: code, Text: text})
}

func (item *Item) addGaps(i *provenance.Item) {
	for _, m := range item.Materials {
		switch {
		case m.Unlisted:
			item.addGap("parts-unlisted", "The list of parts is incomplete; nothing is known of the rest.")
			continue
		case m.Unknown() && m.Alloying:
			item.addGap("alloy-unknown", "The origin of the other metals in an alloy is not known.")
		case m.Unknown():
			item.addGap("origin-unknown", "The origin of the "+m.Material+" is not known.")
		}
		if m.Mass.Unweighed > 0 {
			item.addGap("unweighed", "The weight of a material is not known.")
		}
		if m.gold && m.Refiner == "" {
			item.addGap("refiner-unknown", "The refiner of the gold is not known.")
		}
		if slices.ContainsFunc(m.lots, func(s Step) bool { return s.Gap }) {
			item.addGap("earlier-owners", "The owners before the first record are not on the ledger.")
		}
	}
	for _, gap := range report.Gaps(i.Graph(), i) {
		item.addGap("custody", gap.Text)
	}
	for _, c := range item.Concerns {
		if c.Scope != "" {
			item.addGap("related-goods", c.Text)
		}
	}
	if !i.Stated && item.endsAtSale {
		item.addGap("not-current", telling.EndsAtSale)
	} else if !i.Stated {
		item.addGap("not-current", "The proof does not show that nothing followed, such as a sale or a withdrawn document.")
	} else if !i.UpstreamChecked() {
		item.addGap("upstream-not-current",
			"The proof lacks what was said later of goods that these were made of, such as a withdrawn document.")
	}
}
