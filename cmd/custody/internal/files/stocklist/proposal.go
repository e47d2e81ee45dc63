package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Proposal is a group of rows whose names or descriptions suggest the same materials.
// Its rows are bad lines until the answer to Key confirms or replaces them.
type Proposal struct {
	Key       string `json:"key"`
	Materials string `json:"materials"`
	Lines     int    `json:"lines"`
	// Examples are the names of the first rows.
	Examples []Example `json:"examples"`
	Answer   string    `json:"answer,omitempty"`
	// Shown is Materials for a person.
	Shown string `json:"-"`
}

// Answers to a proposal. Any other text names the right materials.
const (
	Confirmed    = "yes"
	confirmPart  = "partly"
	confirmNone  = "unknown"
	Skip         = "skip"
	confirmLoose = "loose"
)

const (
	proposalPrefix   = KeyConfirm + ":"
	proposalExamples = 3
	unknownSetting   = "a setting of unknown metal"
)

// IsProposal reports whether a question asks to confirm a Proposal.
func (q *Question) IsProposal() bool { return strings.HasPrefix(q.Key, proposalPrefix) }

func alloyName(a parse.Alloy) string {
	switch name := words.Of(a.Metal); {
	case a.Plating:
		return name + " plating"
	case a.Metal == custodyv1.Metal_METAL_OTHER:
		return "base metal"
	case a.Fineness != 0:
		return name + " " + typedgoods.FinenessText(a.Fineness)
	default:
		return name
	}
}

// hallmark is alloyName for a person.
func hallmark(a parse.Alloy) string {
	if karat := telling.Karat(uint64(a.Fineness)); karat != "" && a.Metal == custodyv1.Metal_METAL_GOLD && !a.Plating {
		return karat + " gold"
	}
	return alloyName(a)
}

func partName(p parse.Part) string {
	name := cmp.Or(p.Name, p.Species, words.Of(p.Material))
	if p.Material == pearl && p.Species != "" {
		name += " pearl"
	}
	if p.Name == "" && p.Nature > natural {
		name = words.InFull(p.Nature) + " " + name
	}
	return name
}

// materials names what the piece is made of, without weights, in the same way for like pieces.
func (b billEditor) materials(withOrigins bool) string { return b.materialsIn(alloyName, withOrigins) }

func (b billEditor) materialsIn(name func(parse.Alloy) string, withOrigins bool) string {
	var metals, stones []string
	for _, m := range b.metals {
		metals = append(metals, name(m.Alloy))
	}
	for _, s := range b.stones {
		name := partName(s.Part)
		if withOrigins && s.originColumns == nil {
			name = words.Join(" ", name, s.originText())
		}
		stones = append(stones, name)
	}
	if b.loose {
		return "loose " + stones[0]
	}
	if metals == nil {
		metals = []string{unknownSetting}
	}
	slices.Sort(metals)
	slices.Sort(stones)
	return strings.Join(slices.Compact(slices.Concat(metals, stones)), ", ")
}

// isProposed reports whether a material, or the absence of stones, is known only from a name or description.
func (b billEditor) isProposed() bool {
	if slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.proposed }) || slices.ContainsFunc(b.stones, func(s *stoneLine) bool { return s.proposed }) {
		return true
	}
	namesMetal := func(isGuessed bool) bool {
		return b.anyClaim(func(k claim) bool {
			return k.rank == inColumn && k.Metals != nil && k.column.isKnownByCells == isGuessed
		})
	}
	if namesMetal(true) && !namesMetal(false) {
		return true
	}
	mayBeNoPiece := len(b.metals) == 0 && !b.loose && b.blocking == nil && !b.isExported()
	if mayBeNoPiece { // it may be no piece at all
		return true
	}
	isWeighed := len(b.metals) == 1 && b.gross != 0 && b.metals[0].Micrograms == b.gross
	return len(b.metals) > 0 && len(b.stones) == 0 && b.slots == nil && !b.stated && !isWeighed && (b.form == finished || b.form == component)
}

// replaceMaterials makes the bill what the dealer typed, and keeps what is known of the materials that stay.
// A metal that a column names is no part of the proposal, and stays. If the origins were shown, one that the dealer left out goes.
func (b billEditor) replaceMaterials(text string, originsShown bool) bool {
	alloys, parts := parse.MergeMetals(parse.Metals(text)), parse.TypedStones(text)
	if alloys == nil && parts == nil {
		return false
	}
	metals, stones := b.metals, b.stones
	b.metals = slices.DeleteFunc(slices.Clone(metals), func(m *metalLine) bool { return alloys != nil || m.proposed })
	for _, alloy := range alloys {
		line := &metalLine{Alloy: alloy}
		if len(alloys) == 1 && len(metals) == 1 && !alloy.Plating {
			line.Micrograms, line.origin = metals[0].Micrograms, metals[0].origin
		}
		b.metals = append(b.metals, line)
	}
	metalReader(b).settleMetals()
	b.stones = nil
	for _, part := range parts {
		kept := slices.DeleteFunc(slices.Clone(stones), func(s *stoneLine) bool { return !s.SameKind(part) || slices.Contains(b.stones, s) })
		for _, s := range kept {
			s.Nature = cmp.Or(part.Nature, s.Nature)
			if part.Countries != nil || originsShown {
				s.Countries, s.Cultivation = part.Countries, part.Cultivation
			}
		}
		if len(kept) == 0 {
			kept = []*stoneLine{{Part: part}}
		}
		b.stones = append(b.stones, kept...)
	}
	b.loose = b.loose && b.mayBeLoose()
	return true
}

// countProposal counts a row in its group.
func (l *List) countProposal(r *reading) {
	p, group := l.Preview, l.proposals[r.proposal.Materials]
	if group == nil {
		group = r.proposal
		l.proposals[group.Materials] = group
		p.Proposals = append(p.Proposals, group)
	}
	if group.Answer != "" && r.proposal.Answer == "" { // the answer held only for rows that were imported before
		*group = *r.proposal
	} else if group.Answer == "" && r.proposal.Answer != "" {
		return
	}
	if group.Lines++; group.Lines <= proposalExamples {
		group.Examples = append(group.Examples, Example{r.Place, words.OneLine(fmt.Sprintf("%s %.70s", r.Stock, r.wording))})
	}
}

// askProposals asks about each group that has no answer, the largest first.
func (p *Preview) askProposals() {
	slices.SortStableFunc(p.Proposals, func(a, b *Proposal) int { return b.Lines - a.Lines })
	for _, group := range p.Proposals {
		if group.Answer != "" || p.Blocked {
			continue
		}
		var examples []string
		for _, e := range group.Examples {
			examples = append(examples, fmt.Sprintf("%q", e.Found))
		}
		choices := []string{Confirmed, confirmPart, confirmNone, Skip}
		if strings.HasPrefix(group.Materials, unknownSetting+",") {
			choices = append(choices, confirmLoose)
		}
		p.Questions = append(p.Questions, &Question{
			Key: group.Key, Open: true,
			Text:    fmt.Sprintf("%s, such as %s. Made of: %s?", telling.Count(group.Lines, "line"), telling.List(examples, "and"), group.Shown),
			Choices: choices,
			Labels: map[string]string{
				Confirmed: "yes, and of nothing else unless a line is in doubt", confirmPart: "yes, but there may be more",
				confirmNone: "not sure: record these materials as unknown", Skip: "leave these lines out", confirmLoose: "no, these stones are loose",
			},
		})
	}
}

func grams(micrograms uint64) string { return vocabulary.Format(micrograms, custodyv1.Unit_UNIT_GRAM) }
