package declaration

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// addEntries adds what only a bundle has: ids, entries and days.
func (item *Item) addEntries(i *provenance.Item) {
	item.Current = i.Stated
	outermost := i
	for ; outermost.Piece != nil; outermost = outermost.Piece {
		item.within = append(item.within, outermost.Piece.ID.String())
	}
	for _, share := range outermost.Title {
		item.owners = append(item.owners, share.Owner.Party.String())
	}
	names := telling.Names{Graph: i.Graph(), InWords: true}
	item.addCorrections(names.Corrections(i))
	lines := item.Materials
	for n, part := range provenance.Origins(i) {
		history := part.History()
		for k := 0; len(lines) > 0 && lines[0].part == n; k++ {
			m, path := lines[0], []*provenance.Item{part.Item}
			lines = lines[1:]
			m.Of = part.Item.ID.String()
			if len(part.Origins) > 0 && !part.Unlisted {
				recorded := &part.Origins[item.goods.Parts[n].ComponentOf(k)]
				if o := item.goods.Parts[n].Origins[k]; o.ReportedMonth == 0 && o.Source == recorded.Said() {
					m.addSayers(part.Part, recorded) // else only the signed summary has this origin
				}
				path = recorded.Path()
			}
			m.addChains(names, history, path)
			if signed := item.goods.Parts[n].Chains; item.lateNews && len(signed) == 1 && len(m.Chains) == 1 && len(signed[0].Earlier.Owners) > 0 {
				m.Chains[0][0].Earlier = &signed[0].Earlier // a late document may name them
			}
		}
	}
	item.addEntryGaps(i)
}

func (item *Item) addEntryGaps(i *provenance.Item) {
	for _, gap := range report.Gaps(i.Graph(), i) {
		item.addGap("custody", gap.Text)
	}
	switch {
	case !i.Stated && item.endsAtSale:
		item.addGap("not-current", telling.EndsAtSale)
	case !i.Stated && item.summarized:
		item.addGap("not-current", "The proof does not show that nothing followed, such as a sale.")
	case !i.Stated:
		item.addGap("not-current", "The proof does not show that nothing followed, such as a sale or a withdrawn document.")
	case !i.UpstreamChecked() && !item.summarized:
		item.addGap("upstream-not-current",
			"The proof lacks what was said later of goods that these were made of, such as a withdrawn document.")
	}
}

func (m *Material) addSayers(part provenance.Part, o *provenance.Origin) {
	word, documents := o.Word(), o.Papers()
	if r := o.Reported; r != nil && !slices.Contains(documents, r.Document) {
		documents = append(documents, r.Document)
	}
	for _, d := range documents {
		m.Documents = append(m.Documents, d.Index)
		if d.Basis == word.Basis {
			m.sayers = append(m.sayers, d.Party.String())
		}
	}
	for i, issuer := range word.Issuers {
		m.Issuers[i].Party = issuer.Party.String()
	}
	if word.Basis == provenance.BasisSeller && o.Reported == nil {
		m.sayers = append(m.sayers, recorders(part, o)...)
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
