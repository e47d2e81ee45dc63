// Package released renders a declaration exactly as release c7ac53a6 did.
//
// Archives of the format custody-declaration-proof/v1 record no hashes of their documents, so only rendering them
// again tells a genuine file from an altered one. The package is frozen: do not correct its wording or its
// decisions. It imports no wording or layout. ../testdata/README.md describes the fixtures that pin its output.
package released

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/provenance"
)

// Builder collects the declared items. The caller has checked that they are live, distinct and of one ledger.
type Builder struct {
	items    []*Item
	overview Overview
}

// Add adds a subject of a verified bundle.
func (b *Builder) Add(g *provenance.Graph, i *provenance.Item) {
	if len(b.items) == 0 || g.Size < b.overview.Size {
		b.overview = Overview{Ledger: g.Ledger.String(), LedgerName: g.Name, Size: g.Size}
	}
	b.items = append(b.items, extractItem(g, i))
}

// Declaration joins the items with the JSON of the manifest's own_word. It uses the builder up.
func (b *Builder) Declaration(ownWord []byte, fingerprint string) (*Declaration, error) {
	var own Declarant
	decoder := json.NewDecoder(bytes.NewReader(ownWord))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&own); err != nil {
		return nil, err
	}
	declared := map[string]bool{}
	for _, item := range b.items {
		declared[item.ID] = true
	}
	items := slices.DeleteFunc(b.items, func(item *Item) bool {
		return slices.ContainsFunc(item.within, func(piece string) bool { return declared[piece] })
	})
	d := &Declaration{Format: "custody-declaration/v1", Overview: b.overview, Items: items, Limits: limits}
	d.Fingerprint = fingerprint
	d.Declarant = own.Heading
	for _, text := range []*string{&d.Declarant.Name, &d.Declarant.Address, &d.Declarant.Day} {
		*text = OneLine(*text)
	}
	for _, item := range items {
		item.addOwnWord(own)
	}
	slices.SortFunc(items, byLabel)
	gaps, warnings := causes{}, causes{}
	for _, item := range items {
		for _, gap := range item.gaps {
			gaps.add(gap, item)
		}
		for _, warning := range item.warnings {
			warnings.add(warning, item)
		}
		if !slices.Contains(item.owners, own.Party) {
			gaps.add(Cause{Code: "other-owner", Text: "The last recorded owner is not the declarant."}, item)
		}
	}
	d.Gaps, d.Warnings = gaps.sorted(), warnings.sorted()
	d.Counts, d.Totals, d.Refiners = count(items), totals(items), refiners(items)
	d.Suppliers = suppliers(items, own)
	d.Statements = statements(items)
	return d, nil
}

// byLabel puts A-9 before A-10.
func byLabel(a, b *Item) int {
	series := func(item *Item) string { return strings.TrimRight(item.Label, "0123456789") }
	return cmp.Or(strings.Compare(series(a), series(b)), len(a.Label)-len(b.Label), strings.Compare(a.Label, b.Label), strings.Compare(a.ID, b.ID))
}

func (item *Item) addOwnWord(own Declarant) {
	said := own.Items[item.ID]
	item.Own = OwnItem{Stock: OneLine(said.Stock), Name: OneLine(said.Name)}
	item.Label = cmp.Or(item.Own.Stock, item.ID[:8])
	for _, m := range item.Materials {
		m.nameSayers(own.Party)
		for _, chain := range m.Chains {
			for i := range chain {
				chain[i].Own = own.about(chain[i])
			}
		}
	}
}

// about returns the declarant's word on a step. It knows the suppliers only of what it registered.
func (own Declarant) about(s Step) OwnStep {
	var said OwnStep
	switch {
	case s.registrant == own.Party:
		p := own.Purchases[s.lot]
		said = OwnStep{Name: p.Supplier, Invoice: p.Invoice, Day: p.Day}
	case s.Party == own.Party:
		said.Name = cmp.Or(own.Name, "the declarant")
	case s.Party != "":
		said.Name = own.Names[s.Party]
	}
	return OwnStep{Name: OneLine(said.Name), Invoice: OneLine(said.Invoice), Day: OneLine(said.Day)}
}

// WriteJSON writes declaration.json.
func (d *Declaration) WriteJSON(w io.Writer) error {
	e := json.NewEncoder(w)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	return e.Encode(d)
}
