package table

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Rank orders a row's texts. A later one may add detail to an earlier one, and never overrules it.
type Rank int

const (
	Unread   Rank = iota
	InColumn      // whose header says that it names materials
	InName        // or category
	InDescription
	InAside // any other cell: it can only raise doubts
)

// Prose is what the first rows of a table show about its texts.
type Prose struct {
	Ranks       []Rank // by column
	ListsStones []bool // by column: it names stones in many rows, so a cell with metal alone means that there are none
	Order       []*Column
	// Dismissed has the confirmed notes that name materials in many rows, as tags do. One odd cell still raises a doubt.
	Dismissed   []*Column
	Boilerplate map[*parse.Statement]bool
	Costume     bool // some goods are plated, toned, or of base metal or plastic
	sentences   Memo[*parse.Statement]
	cells       []Memo[[]*parse.Statement]
}

// boilerplateNamesMin is the number of products that a sentence must describe to say nothing of any one.
const boilerplateNamesMin = 5

// SurveyProse ranks the table's texts by its first rows.
func (t *Table) SurveyProse() *Prose {
	p := &Prose{Boilerplate: map[*parse.Statement]bool{}, cells: make([]Memo[[]*parse.Statement], len(t.Columns))}
	names := map[*parse.Statement][]string{}
	count := 0
	for row := range t.Rows {
		if count++; count > SamplesMax || t.ByRole["name"] == nil {
			break
		}
		name := strings.Clone(row.Cell(t.ByRole["name"][0].Index))
		for _, c := range t.ByRole["description"] {
			for _, st := range p.Statements(c, row.Cell(c.Index)) {
				if st.Metals == nil && st.Parts == nil && !slices.Contains(names[st], name) {
					names[st] = append(names[st], name)
					p.Boilerplate[st] = len(names[st]) >= max(boilerplateNamesMin, t.ByRole["name"][0].Distinct()/2)
				}
			}
		}
	}
	for _, c := range t.Columns {
		own := p.rankOf(c, t.Stated(c))
		p.ListsStones = append(p.ListsStones, own == InColumn &&
			p.share(c, func(st *parse.Statement) bool { return st.Parts != nil }) >= 30)
		if p.Ranks = append(p.Ranks, own); own == Unread {
			continue
		}
		p.Order = append(p.Order, c)
		if isConfirmedNote := t.IsConfirmed && c.Use.Meaning == "note"; own == InAside && isConfirmedNote && !c.IsRemark() {
			share := p.share(c, func(st *parse.Statement) bool { return st.Metals != nil || st.Parts != nil })
			if t.IsMany(share * c.Filled / 100) {
				p.Dismissed = append(p.Dismissed, c)
			}
		}
		p.Costume = p.Costume || own < InAside && p.share(c, func(st *parse.Statement) bool {
			return st.Toned || slices.ContainsFunc(parse.MergeMetals(st.Metals), terms.IsCheap) || slices.ContainsFunc(st.Parts, isCraftMaterial)
		}) >= 20
	}
	slices.SortStableFunc(p.Order, func(a, b *Column) int {
		return cmp.Or(cmp.Compare(p.Ranks[a.Index], p.Ranks[b.Index]), terms.FalseFirst(a.Plays("kind"), b.Plays("kind")))
	})
	return p
}

func isCraftMaterial(p parse.Part) bool {
	return slices.Contains([]string{"clay", "plastic", "acrylic"}, p.Name)
}

func (p *Prose) rankOf(c *Column, stated string) Rank {
	switch {
	case c.Ignored || c.Filled == 0 || stated == "note":
		return Unread
	case c.Plays("materials", "stones", "metal"):
		return InColumn
	case c.Plays("name"), c.Plays("kind") && !terms.OfLooks.MatchString(c.Key):
		return InName
	case c.Plays("description"):
		return InDescription
	case c.Role.Meaning != "" && !c.Plays("color"), c.IsCommon() && !c.Means("note"), c.Topics.Has(parse.Party):
		return Unread
	}
	return InAside
}

func (p *Prose) share(c *Column, fits func(*parse.Statement) bool) int {
	return c.Share(func(text string) bool { return slices.ContainsFunc(p.Statements(c, text), fits) })
}

// Statements reads a cell. The results are shared, and must not be changed.
func (p *Prose) Statements(c *Column, text string) []*parse.Statement {
	if !strings.ContainsFunc(text, unicode.IsLetter) || !c.Plays("description") && parse.Link(text) {
		return nil
	}
	return p.cells[c.Index].Of(text, func(text string) (all []*parse.Statement) {
		for _, sentence := range parse.Sentences(terms.PlainText(c.Gloss(text).Text)) {
			all = append(all, p.sentences.Of(sentence, readSentence))
		}
		return all
	})
}

// Remark is what a cell that has no role says of a piece. It can only make the piece less valuable or less certain.
type Remark struct {
	Grown   bool
	Plating []parse.Alloy // with the metal under it
	Stones  []parse.Part
	Note    parse.Part // what it says without naming a stone
}

// readSentence is parse.ReadStatement, but takes the "EF" of "VVS/EF diamond" for a range of color grades.
func readSentence(text string) *parse.Statement {
	st := parse.ReadStatement(text)
	isRange := func(word string) bool { return len(word) == 2 && strings.Contains("defghijklm", word) }
	if !slices.ContainsFunc(st.Unknown, isRange) || len(st.Parts) != 1 || st.Parts[0].Material != terms.Diamond {
		return st
	}
	st.Suspect = slices.DeleteFunc(slices.Clone(st.Suspect), isRange)
	st.Unknown = slices.DeleteFunc(st.Unknown, isRange)
	if len(st.Unknown) == 0 {
		st.Unknown, st.Suspect = nil, nil
	}
	return st
}
