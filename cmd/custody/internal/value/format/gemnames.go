package format

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// GemNamesKey is the private detail that has an item's GemNames.
const GemNamesKey = "gem names"

const otherSpecies, otherGem = "other", "other gem"

// GemNames has the shop's words, such as moissanite, for the gems that the ledger calls "other": one for each line.
type GemNames []gemName

type gemName struct {
	nature custodyv1.Nature
	name   string // empty if the shop has none
}

// With adds the name of a line or of loose stones, if those are other gems.
func (n GemNames) With(material custodyv1.Material, species string, nature custodyv1.Nature, name string) GemNames {
	if !isOtherGem(material, species) {
		return n
	}
	return append(n, gemName{nature, name})
}

func isOtherGem(material custodyv1.Material, species string) bool {
	return material == custodyv1.Material_MATERIAL_GEM && species == otherSpecies
}

// String returns the value of the detail, such as "laboratory-grown moissanite; natural larimar", or "" without any name.
func (n GemNames) String() string {
	if !slices.ContainsFunc(n, func(g gemName) bool { return g.name != "" }) {
		return ""
	}
	var all []string
	for _, g := range n {
		all = append(all, words.Join(" ", words.InFull(g.nature), cmp.Or(g.name, otherGem)))
	}
	return strings.Join(all, "; ")
}

// GemNamesIn reads the names from an item's private details, which are JSON.
func GemNamesIn(details string) (n GemNames) {
	var all map[string]string
	if !strings.Contains(details, GemNamesKey) || json.Unmarshal([]byte(details), &all) != nil || all[GemNamesKey] == "" {
		return nil
	}
	for text := range strings.SplitSeq(all[GemNamesKey], "; ") {
		var g gemName
		first, rest, _ := strings.Cut(text, " ")
		if nature, ok := words.Lookup[custodyv1.Nature](first); ok {
			g.nature, text = nature, rest
		}
		if stone := parse.OtherGem(text); stone.Nature == 0 || stone.Nature == g.nature { // a list may have a column of that name
			g.name = stone.Name
		}
		n = append(n, g)
	}
	return n
}

// of returns the name of the present gems of a nature, if all named ones have the same name and none was added. Fewer
// gems keep the name, since the book forgets a name once another gem may have taken its place; see Against.
func (n GemNames) of(nature custodyv1.Nature, present GemNames) string {
	differs := func(g gemName) bool { return g.nature != nature }
	named := slices.DeleteFunc(slices.Clone(n), differs)
	if len(named) < len(slices.DeleteFunc(slices.Clone(present), differs)) || len(slices.Compact(named)) != 1 {
		return otherSpecies
	}
	return cmp.Or(named[0].name, otherSpecies)
}

// Against returns the names without those for which others has another name, or none, for a gem of the same nature.
func (n GemNames) Against(others GemNames) GemNames {
	kept := slices.Clone(n)
	for i, g := range kept {
		if slices.ContainsFunc(others, func(other gemName) bool { return other.nature == g.nature && other.name != g.name }) {
			kept[i].name = ""
		}
	}
	return kept
}

// linesOf returns the goods themselves as line 0, and then their bill.
func linesOf(g *custodyv1.ItemRegister) []*custodyv1.BillLine {
	return append([]*custodyv1.BillLine{{Material: g.GetMaterial(), Nature: g.GetNature(), Description: g.GetDescription()}}, g.GetBill()...)
}

// NameGems names the other gems in goods. name gets the number of a bill line, or 0 for loose stones.
func NameGems(g *custodyv1.ItemRegister, name func(line int) string) (n GemNames) {
	for i, l := range linesOf(g) {
		if isOtherGem(l.Material, l.Description.GetSpecies()) {
			n = append(n, gemName{l.Nature, name(i)})
		}
	}
	return n
}

// OfLine returns the name that holds for a bill line of goods, or with 0 for loose stones. It returns "" if there is none.
func (n GemNames) OfLine(g *custodyv1.ItemRegister, line int) string {
	lines := linesOf(g)
	if line >= len(lines) || !isOtherGem(lines[line].Material, lines[line].Description.GetSpecies()) {
		return ""
	}
	present := NameGems(g, func(int) string { return "" })
	if name := n.of(lines[line].Nature, present); name != otherSpecies {
		return name
	}
	return ""
}

// In returns the names of the gems that goods have today, one for each line.
func (n GemNames) In(g *custodyv1.ItemRegister) GemNames {
	if n == nil || g == nil {
		return n
	}
	return NameGems(g, func(line int) string { return n.OfLine(g, line) })
}

// Goods returns the goods with names as their species. The result is for printing, and never to be signed.
func (n GemNames) Goods(g *custodyv1.ItemRegister) *custodyv1.ItemRegister {
	if n == nil || g == nil {
		return g
	}
	named := proto.CloneOf(g)
	for i, l := range linesOf(named) {
		if name := n.OfLine(g, i); name != "" {
			l.Description.Species = name
		}
	}
	return named
}

// Summary is like Goods for a summary. It also returns the names that it gave, each once and with its nature.
func (n GemNames) Summary(s *summary.Summary) (named *summary.Summary, given []string) {
	if n == nil {
		return s, nil
	}
	var present GemNames
	for _, p := range s.Parts {
		present = present.With(p.Matter.Material, p.Matter.Species, p.Matter.Nature, "")
	}
	named = new(*s)
	named.Parts = slices.Clone(s.Parts)
	for i := range named.Parts {
		m := &named.Parts[i].Matter
		if name := n.of(m.Nature, present); isOtherGem(m.Material, m.Species) && name != otherSpecies {
			m.Species = name
			if text := words.Join(" ", words.InFull(m.Nature), name); !slices.Contains(given, text) {
				given = append(given, text)
			}
		}
	}
	return named, given
}
