package declaration

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ExtractSummaries returns the lines of all summaries of a verified file.
func ExtractSummaries(file []byte, proved *signed.Report) (*Batch, error) {
	e := NewExtractor()
	for _, s := range proved.Summaries {
		if err := e.Add(s.WithBody()); err != nil {
			return nil, err
		}
	}
	return e.Batch(file, proved)
}

// Extractor is ExtractSummaries for summaries that arrive before their files are made. Add each summary while it is
// still decoded, and then call Batch for each file. It is not safe for concurrent use.
type Extractor struct {
	added map[ledger.ItemID]extracted

	// These let the items share equal values.
	chains      chainCache
	particulars pool[*Particulars]
	gaps        pool[[]Cause]
}

type extracted struct {
	item *Item
	head Head
}

// NewExtractor returns an Extractor without summaries.
func NewExtractor() *Extractor {
	return &Extractor{
		added:       map[ledger.ItemID]extracted{},
		chains:      chainCache{byJSON: map[string]*chainSteps{}},
		particulars: pool[*Particulars]{},
		gaps:        pool[[]Cause]{},
	}
}

// Add computes the lines of a verified summary. It does not keep the summary's body.
func (e *Extractor) Add(s *signed.Summary) error {
	item, err := newItem(s.Item, s.Body)
	if err != nil {
		return err
	}
	item.addSigned(s, &e.chains)
	item.addGaps()
	var kinds string
	for _, m := range item.Materials {
		m.Particulars = e.particulars.share(m.Code+m.Text+m.Producer+m.Refiner, m.Particulars)
		kinds += m.Code + m.Kind
	}
	item.gaps = e.gaps.share(kinds, slices.Clip(item.gaps)) // so that adding a gap copies them
	item.goods = nil                                        // see Item.summary
	e.added[s.Item] = extracted{item, headOf(s)}
	return nil
}

// Batch hands over the lines of a file's summaries, which need no bodies. Each of them must have been added.
func (e *Extractor) Batch(file []byte, proved *signed.Report) (*Batch, error) {
	members := proved.Members
	b := &Batch{
		summaries: file, ledger: members.Ledger, ledgerName: members.Genesis.Name,
		rulesVersion: members.Governance.RulesVersion(), size: math.MaxUint64, time: math.MaxUint64,
		heads: make([]Head, 0, len(proved.Summaries)),
	}
	for _, s := range proved.Summaries {
		found, ok := e.added[s.Item]
		if !ok || !bytes.Equal(found.item.signed.Payload, s.Payload) {
			return nil, fmt.Errorf("the summary of item %s was not extracted", s.Item)
		}
		delete(e.added, s.Item)
		found.item.signed.Payload = s.Payload // the file's copy, so that no second one stays in memory
		b.items = append(b.items, found.item)
		b.signed = append(b.signed, found.item.signed)
		b.heads = append(b.heads, found.head)
		b.size = min(b.size, s.Size)
		b.time = min(b.time, max(s.At, signedAt(members)))
	}
	return b, nil
}

// Summaries returns those that the lines rest on, in the manifest's order. It is empty if they rest on bundles.
// They may lack their bodies, which would take most of the memory; see signed.Summary.WithBody.
func (p *Proof) Summaries() (all []*signed.Summary) {
	for _, b := range p.batches {
		all = append(all, b.Summaries()...)
	}
	return all
}

// SignedSummaries is like Summaries, and also returns those beside bundles.
func (p *Proof) SignedSummaries() []*signed.Summary { return signedSummaries(p.batches) }

func signedSummaries(batches []*Batch) (all []*signed.Summary) {
	for _, b := range batches {
		all = append(all, b.signed...)
	}
	return slices.DeleteFunc(all, func(s *signed.Summary) bool { return s == nil })
}

// Summaries is like Proof.Summaries.
func (b *Batch) Summaries() (all []*signed.Summary) {
	for _, item := range b.items {
		if item.signed != nil {
			all = append(all, item.signed)
		}
	}
	return all
}

// Goods returns the summary that the item's lines were computed from, as readers tell of it. Only a signed one has a cut-off.
func (item *Item) Goods() (signed.Subject, *summary.Summary) {
	if item.signed != nil {
		return item.signed.Subject, telling.WithoutRecalculations(item.summary())
	}
	return signed.Subject{Item: item.id}, telling.WithoutRecalculations(item.goods)
}

// ItemID returns ID.
func (item *Item) ItemID() ledger.ItemID { return item.id }

// summary decodes a signed summary anew, except while the item is assembled.
func (item *Item) summary() *summary.Summary {
	if item.goods != nil {
		return item.goods
	}
	return item.signed.WithBody().Body
}

// Head is what a signed summary says of goods as a whole.
type Head struct {
	signed.Subject
	Matter         rules.Matter
	Owner          summary.Owner
	MadeIn, HSCode string
	Imported       bool // they or their parts have crossed a border
	Parts          []PartHead
}

// PartHead has the facts of a summary.Part that lead to its purchase.
type PartHead struct {
	Line        int
	Derived     bool
	FromOutside bool // some of it had owners before its record began
}

func headOf(s *signed.Summary) Head {
	if s == nil {
		return Head{}
	}
	b := s.Body
	beginsOutside := func(c summary.Chain) bool { return c.Gap || len(c.Earlier.Owners) > 0 }
	parts := make([]PartHead, len(b.Parts))
	for i, p := range b.Parts {
		parts[i] = PartHead{Line: p.Line, Derived: p.Derived, FromOutside: slices.ContainsFunc(p.Chains, beginsOutside)}
	}
	return Head{s.Subject, b.Matter, b.Owner, b.MadeIn, b.HSCode, len(b.Route().ImportedTo) > 0, parts}
}

// Heads returns one for each item; the zero Head for an item without a signed summary.
func (b *Batch) Heads() []Head { return b.heads }

// Declared returns the declarant's word on the item that screening counts.
func (item *Item) Declared() screen.Declared {
	return screen.Declared{MadeIn: item.Own.MadeIn, ExportedFrom: item.exportedFrom, HSCode: item.Own.HSCode}
}

// WithPlaces adds the declarant's countries to a summary of the item, and the role that it states for itself.
func (item *Item) WithPlaces(s *summary.Summary) *summary.Summary {
	return item.withStatedRole(s).WithPlaces(item.Own.MadeIn, item.exportedFrom)
}

// Summarized reports whether the proof has the item's signed summary, and so its later news.
func (item *Item) Summarized() bool { return item.summarized }

// LacksLateNews reports whether an item has no signed summary, or one of version 1.
func (d *Declaration) LacksLateNews() bool {
	return slices.ContainsFunc(d.Items, func(item *Item) bool { return !item.allLateNews })
}

// addSigned takes the place of addEntries.
func (item *Item) addSigned(s *signed.Summary, chains *chainCache) {
	item.signed = s.WithoutBody()
	item.summarized = true
	item.Portion = s.Portion
	item.Reports = reportsOf(s.Body)
	if s.Portion {
		item.What += "; the part of a lot that is on offer"
	}
	item.addCorrections(inWords.CorrectionsOf(s.Body))
	if isSet(s.Body) {
		item.addGap("set-in-piece", "It is set in a piece, which the proof does not name.")
	}
	for _, m := range item.Materials {
		part := s.Body.Parts[m.part]
		m.Chains, m.lots = chains.steps(part.Chains)
		m.natureMark, m.kimberley = telling.NatureMark(part), part.Kimberley
		if slices.Contains(part.Gaps, summary.GapMissing) {
			item.addGap("custody", "The goods, or what they were made of, were missing for a time.")
		}
		if slices.Contains(part.Gaps, summary.GapOutside) {
			item.addGap("custody", "The goods, or what they were made of, were outside the ledger for a time.")
		}
		if part.NamesOmitted {
			item.addGap("names-omitted", "The record names more producers or refiners than the summary lists.")
		}
	}
}

// isSet reports whether a stone or metal is in a piece.
func isSet(s *summary.Summary) bool {
	return s.Matter.Form != custodyv1.Form_FORM_PIECE && s.Parts[0].Screening.Set
}

// chainCache lets materials with equal owners share their steps.
type chainCache struct {
	byJSON map[string]*chainSteps
	latest *chainSteps // the parts of a piece mostly have the same owners, and then need no key
}

type chainSteps struct {
	of     []summary.Chain
	chains [][]Step
	first  []Step
}

func (c *chainCache) steps(of []summary.Chain) (chains [][]Step, first []Step) {
	if c.latest == nil || !reflect.DeepEqual(c.latest.of, of) {
		c.latest = c.lookUp(of)
	}
	return c.latest.chains, c.latest.first
}

func (c *chainCache) lookUp(of []summary.Chain) *chainSteps {
	key, _ := json.Marshal(of) // they have only strings and flags
	if known := c.byJSON[string(key)]; known != nil {
		return known
	}
	added := &chainSteps{of: of}
	for _, chain := range of {
		steps := stepsOf(chain)
		added.chains = append(added.chains, steps)
		added.first = append(added.first, steps[0])
	}
	c.byJSON[string(key)] = added
	return added
}

// stepsOf returns what was before the record, and then the owners.
func stepsOf(c summary.Chain) []Step {
	first := Step{Who: unrecordedOwners, Gap: true}
	switch {
	case len(c.Earlier.Owners) > 0:
		first.Earlier = &c.Earlier
	case !c.Gap:
		first = Step{Who: producedByOwner}
	case len(c.Acquired) == 1:
		first.Who = cmp.Or(beforeRecord[c.Acquired[0]], unrecordedOwners)
	}
	steps := []Step{first}
	if len(c.Pooled) > 0 {
		steps = append(steps, Step{Who: telling.Chain(summary.Chain{Pooled: c.Pooled}), Pooled: c.Pooled})
	}
	for _, o := range c.Owners {
		steps = append(steps, Step{
			Who: telling.Chain(summary.Chain{Owners: []summary.Owner{o}}), Role: o.Role, Country: o.Country,
			Gap: o.Role == summary.Consumer || o.Role == summary.NonMember,
		})
	}
	return steps
}
