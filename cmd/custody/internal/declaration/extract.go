package declaration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/report"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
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

func extractItem(g *provenance.Graph, i *provenance.Item) (*Item, error) {
	r := report.New(g, report.Options{InWords: true}, i)
	if i.Status != rules.Live {
		return nil, fault.New(Ended, "", "item %s cannot be declared: %s", i.ID, r.Items[0].Status)
	}
	item := &Item{id: i.ID, ID: i.ID.String(), What: goodsName(i), Mass: massOf(i.Matter.Mass, i.Matter.Material), HSCode: i.HSCode, Current: i.Stated}
	outermost := i
	for ; outermost.Piece != nil; outermost = outermost.Piece {
		item.within = append(item.within, outermost.Piece.ID.String())
	}
	for _, share := range outermost.Title {
		item.owners = append(item.owners, share.Owner.Party.String())
	}
	names := telling.Names{Graph: g, InWords: true}
	for _, part := range provenance.Origins(i) {
		if len(part.Origins) == 0 {
			item.Materials = append(item.Materials, newMaterial(names, i, part.Part, nil))
		}
		for _, o := range part.Origins {
			item.Materials = append(item.Materials, newMaterial(names, i, part.Part, &o))
		}
		if part.Matter.NatureUnknown() {
			item.addGap("nature-unknown", "Whether a stone or pearl is natural is not known.")
		}
	}
	item.addGaps(i)
	if _, ok := i.Advisories(); !ok {
		item.warnings = append(item.warnings, Cause{Code: unadvised, Text: "Not checked: the proof has no advisory list."})
	}
	for _, gap := range r.Items[0].Gaps {
		item.addGap("custody", gap.Text)
	}
	for _, flag := range r.Flags {
		item.warnings = append(item.warnings, Cause{Code: flag.Code, Text: flag.Text})
	}
	for _, text := range r.Items[0].Corrections {
		item.warnings = append(item.warnings, Cause{Code: "corrected", Text: text})
	}
	for _, text := range r.Items[0].Notices {
		item.addGap("related-goods", text)
	}
	for _, open := range r.Items[0].Open {
		item.warnings = append(item.warnings, Cause{Code: "open", Text: telling.Capital(open) + "."})
	}
	return item, item.addStatements(g, i)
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
	if !i.Stated {
		item.addGap("not-current", "The proof does not show that nothing followed, such as a sale or a withdrawn document.")
	} else if !i.UpstreamChecked() {
		item.addGap("upstream-not-current", "The proof lacks what was said later of goods that these were made of, such as a withdrawn document.")
	}
}

// newMaterial makes the line of one origin of a part, or of a part that has none.
func newMaterial(names telling.Names, item *provenance.Item, part provenance.Part, o *provenance.Origin) *Material {
	matter := part.Matter
	m := &Material{
		unasked: !isAsked(matter),
		Line:    part.Line, Of: part.Item.ID.String(), Unlisted: part.Unlisted, unit: matter.Material,
		Part:     partName(item, part),
		Material: materialName(matter), Code: materialCode(matter), Mass: massOf(matter.Mass, matter.Material),
		Origin: Origin{Kind: unknown, Text: unknown}, Evidence: unknown,
	}
	if o == nil || part.Unlisted {
		m.addChains(names, []*provenance.Item{part.Item})
		return m
	}
	if o.Metal != 0 {
		m.Material = telling.Substance(matter.Material, o.Metal)
		m.Code = "metal/" + codeOf(o.Metal)
		m.gold = o.Metal == custodyv1.Metal_METAL_GOLD
		m.unasked = o.Metal > custodyv1.Metal_METAL_RUTHENIUM
		m.Alloying = o.Metal != cmp.Or(matter.Metal, provenance.MainMetal(matter))
	}
	if telling.MayBePlating(item, part) {
		m.Material = plating
		m.Code += "/plating"
	}
	said := o.Said()
	m.Mass, m.Origin = massOf(o.Micrograms, matter.Material), originOf(said)
	m.Origin.addDoubts(o.Ever.Countries, o.Disputed || telling.IsStone(matter.Material) && natureContradicted(o))
	earlier := o.Earlier()
	m.otherNames = telling.List(slices.Concat(earlier.Producers, earlier.Refiners), "and")
	m.Mine, m.Producer = telling.Named(said.Mine), telling.Named(said.Producer)
	m.ProducerSaysSo = telling.ProducerSaysSo(*o)
	m.Refiner, m.RefinerID = said.Refiner, said.RefinerID
	m.Earlier = names.Earlier(*o)
	m.addBasis(part, o)
	m.addChains(names, o.Path())
	return m
}

// isAsked reports whether a supplier is asked for the origin of such matter: it is, or may be, mined.
func isAsked(m rules.Matter) bool {
	if m.Material == custodyv1.Material_MATERIAL_PEARL {
		return m.Nature == custodyv1.Nature_NATURE_NATURAL
	}
	return m.Material != custodyv1.Material_MATERIAL_OTHER && m.Nature != custodyv1.Nature_NATURE_IMITATION && m.Nature != custodyv1.Nature_NATURE_LAB_GROWN
}

func originOf(s rules.Source) Origin {
	o := Origin{Kind: codeOf(cmp.Or(s.Kind, custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN)), Countries: strings.Fields(s.Countries)}
	names := telling.Names{InWords: true}
	switch {
	case !o.Unknown():
		o.Text = names.Source(rules.Source{Kind: s.Kind, Countries: s.Countries})
	case s.Countries != "":
		o.Text = "unknown; some of it from " + names.Countries(s.Countries, "or")
	default:
		o.Text = unknown
	}
	return o
}

// addDoubts puts a dispute, and every other country that was ever stated, into the origin, so that such goods
// are never added to those of a plain one.
func (o *Origin) addDoubts(ever []string, disputed bool) {
	others := slices.DeleteFunc(slices.Clone(ever), func(code string) bool { return slices.Contains(o.Countries, code) })
	o.Others = others
	o.Text += words.After("; the record also names ", telling.Names{InWords: true}.Countries(strings.Join(others, " "), "and"))
	if disputed {
		o.Disputed, o.Text = true, "disputed: "+o.Text
		o.Countries = append(o.Countries, others...)
		slices.Sort(o.Countries)
	}
}

// natureContradicted reports whether a finding of another nature stands, and no correction followed it.
func natureContradicted(o *provenance.Origin) bool {
	return o.GrownBy() == nil && slices.ContainsFunc(o.Warnings, func(w provenance.Warning) bool {
		return w.OfNature() && (w.Advisory != nil || w.Document.Stands())
	})
}

func (m *Material) addBasis(part provenance.Part, o *provenance.Origin) {
	word := o.Word()
	basis, documents := word.Basis, o.Papers()
	if r := o.Reported; r != nil {
		m.ReportedOn = dayOf(r.Document.RecordedAt)
		if !slices.Contains(documents, r.Document) {
			documents = append(documents, r.Document)
		}
	}
	for _, d := range documents {
		m.Documents = append(m.Documents, d.Index)
		if a := d.Attest; a.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION {
			m.Answered = true
			m.supplied = m.supplied || len(a.Countries) > 0 || a.OriginKind != 0 && a.OriginKind != custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
		}
		if d.Basis == basis {
			m.sayers = append(m.sayers, d.Party.String())
		}
	}
	for _, w := range o.Warnings { // an answer that contradicts the record is an answer too
		if d := w.Document; w.Code == provenance.WarningContrary && d != nil && d.Stands() {
			m.Answered = m.Answered || d.Attest.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
		}
	}
	m.Evidence = cmp.Or(codeOf(o.Level), unknown)
	m.Basis = basis.String()
	for _, issuer := range word.Issuers {
		m.Issuers = append(m.Issuers, report.Issuer{Party: issuer.Party.String(), Name: issuer.Name, Associations: issuer.Associations})
	}
	if basis == provenance.BasisSeller && o.Reported == nil {
		m.sayers = append(m.sayers, recorders(part, o)...)
	}
	if basis != provenance.BasisNone {
		m.WhoSays = telling.Sayer(word, telling.Seller)
	}
}

// recorders returns the parties that put an origin on the record or corrected it.
func recorders(part provenance.Part, o *provenance.Origin) (parties []string) {
	if part.Line > 0 {
		parties = append(parties, part.ListedBy().Party.String())
	} else {
		lots, _ := beginnings(o.Path())
		for _, lot := range lots {
			parties = append(parties, lot.MadeBy.Party.String())
		}
	}
	for _, w := range o.Warnings {
		if w.Code == provenance.WarningCorrected || w.Event == o.GrownBy() {
			parties = append(parties, w.Event.Party.String())
		}
	}
	return parties
}

func massOf(micrograms uint64, unit custodyv1.Material) (m Mass) {
	one := Mass{Micrograms: micrograms}
	if micrograms == 0 {
		one.Unweighed = 1
	}
	m.add(one, unit)
	return m
}

func (m *Mass) add(more Mass, unit custodyv1.Material) {
	m.Micrograms = provenance.Sum(m.Micrograms, more.Micrograms)
	m.Unweighed += more.Unweighed
	m.Text = telling.SumWeight(m.Micrograms, m.Unweighed > 0, unit)
}
