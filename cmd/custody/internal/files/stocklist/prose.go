package stocklist

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// rank orders a row's texts. A later one may add detail to an earlier one, and never overrules it.
type rank int

const (
	unread   rank = iota
	inColumn      // whose header says that it names materials
	inName        // or category
	inDescription
	inAside // any other cell: it can only raise doubts
)

// prose is what the first rows of a table show about its texts.
type prose struct {
	ranks       []rank // by column
	listsStones []bool // by column: it names stones in many rows, so a cell with metal alone means that there are none
	order       []*column
	// dismissed has the confirmed notes that name materials in many rows, as tags do. One odd cell still raises a doubt.
	dismissed   []*column
	boilerplate map[*parse.Statement]bool
	costume     bool // some goods are plated, toned, or of base metal or plastic
	sentences   memo[*parse.Statement]
	cells       []memo[[]*parse.Statement]
}

// ofLooks matches the key of a column in which "Silver" or "Sapphire" is no material of the bill.
var ofLooks = lazyregexp.New(`colou?r|glass|crystal$|dial|movement|shape|cut$|brand|collection|related|recommend`)

// boilerplateNamesMin is the number of products that a sentence must describe to say nothing of any one.
const boilerplateNamesMin = 5

func (t *table) surveyProse() *prose {
	p := &prose{boilerplate: map[*parse.Statement]bool{}, cells: make([]memo[[]*parse.Statement], len(t.columns))}
	names := map[*parse.Statement][]string{}
	count := 0
	for row := range t.rows {
		if count++; count > samplesMax || t.byRole["name"] == nil {
			break
		}
		name := strings.Clone(row.Cell(t.byRole["name"][0].index))
		for _, c := range t.byRole["description"] {
			for _, st := range p.statements(c, row.Cell(c.index)) {
				if st.Metals == nil && st.Parts == nil && !slices.Contains(names[st], name) {
					names[st] = append(names[st], name)
					p.boilerplate[st] = len(names[st]) >= max(boilerplateNamesMin, t.byRole["name"][0].distinct()/2)
				}
			}
		}
	}
	for _, c := range t.columns {
		own := p.rankOf(c, t.stated(c))
		p.listsStones = append(p.listsStones, own == inColumn &&
			p.share(c, func(st *parse.Statement) bool { return st.Parts != nil }) >= 30)
		if p.ranks = append(p.ranks, own); own == unread {
			continue
		}
		p.order = append(p.order, c)
		if isConfirmedNote := t.isConfirmed && c.use.Meaning == "note"; own == inAside && isConfirmedNote && !c.isRemark() {
			share := p.share(c, func(st *parse.Statement) bool { return st.Metals != nil || st.Parts != nil })
			if t.isMany(share * c.filled / 100) {
				p.dismissed = append(p.dismissed, c)
			}
		}
		p.costume = p.costume || own < inAside && p.share(c, func(st *parse.Statement) bool {
			return st.Toned || slices.ContainsFunc(parse.MergeMetals(st.Metals), isCheap) || slices.ContainsFunc(st.Parts, isCraftMaterial)
		}) >= 20
	}
	slices.SortStableFunc(p.order, func(a, b *column) int {
		return cmp.Or(cmp.Compare(p.ranks[a.index], p.ranks[b.index]), falseFirst(a.plays("kind"), b.plays("kind")))
	})
	return p
}

func isCraftMaterial(p parse.Part) bool {
	return slices.Contains([]string{"clay", "plastic", "acrylic"}, p.Name)
}

func (p *prose) rankOf(c *column, stated string) rank {
	switch {
	case c.ignored || c.filled == 0 || stated == "note":
		return unread
	case c.plays("materials", "stones", "metal"):
		return inColumn
	case c.plays("name"), c.plays("kind") && !ofLooks.MatchString(c.key):
		return inName
	case c.plays("description"):
		return inDescription
	case c.role.meaning != "" && !c.plays("color"), c.isCommon() && !c.means("note"), c.topics.Has(parse.Party):
		return unread
	}
	return inAside
}

func (p *prose) share(c *column, fits func(*parse.Statement) bool) int {
	return c.share(func(text string) bool { return slices.ContainsFunc(p.statements(c, text), fits) })
}

// statements reads a cell. The results are shared, and must not be changed.
func (p *prose) statements(c *column, text string) []*parse.Statement {
	if !strings.ContainsFunc(text, unicode.IsLetter) || !c.plays("description") && parse.Link(text) {
		return nil
	}
	return p.cells[c.index].of(text, func(text string) (all []*parse.Statement) {
		for _, sentence := range parse.Sentences(plainText(c.gloss(text).text)) {
			all = append(all, p.sentences.of(sentence, readSentence))
		}
		return all
	})
}

func plainText(text string) string {
	if strings.ContainsAny(text, "<&") {
		return parse.HTMLText(text)
	}
	return text
}

// claim is a statement with the cell that it stands in.
type claim struct {
	*parse.Statement
	rank   rank
	column *column
}

func (b *bill) anyClaim(fits func(claim) bool) bool { return slices.ContainsFunc(b.claims, fits) }

// asserted returns the materials of a column's cell, less those that it hedges.
func (b *bill) asserted(c *column) (alloys []parse.Alloy, parts []parse.Part) {
	if !b.anyClaim(func(k claim) bool { return k.column == c && k.Hedged != nil }) {
		return c.metalsIn(b.text(c)), c.stonesIn(b.text(c))
	}
	for _, k := range b.claims {
		if k.column == c {
			alloys = append(alloys, k.Metals...)
			parts = append(parts, k.Parts...)
		}
	}
	return alloys, parts
}

func (b *bill) isWatch() bool {
	return b.anyClaim(func(k claim) bool { return k.Watch && (k.rank != inDescription || b.byRole["name"] == nil) })
}

// checkClaims raises a doubt for every word that the finished bill does not account for.
func (b billChecker) checkClaims() {
	allWeighed := len(b.stones) > 0 && !b.hasStone(func(s *stoneLine) bool { return s.Micrograms == 0 && s.Material != otherMaterial })
	mayBeNatural := b.hasStone(func(s *stoneLine) bool { return s.Nature == 0 })
	settled := b.isSettledByColumns()
	raise := func(code DoubtCode, concerned []string, applies bool) {
		if applies && len(concerned) > 0 {
			b.doubt(code, concerned...)
		}
	}
	for _, k := range b.claims {
		if k.rank == inAside {
			b.checkAside(k)
			continue
		}
		for _, word := range k.Unknown {
			switch {
			case k.column.plays("metal") && len(b.metals) > 0 && len(b.problems) == 0: // readMetals has understood it
			case k.rank == inColumn, b.form == finished && slices.Contains(k.Suspect, word), mayBeNatural && slices.Contains(k.Brands, word):
				b.doubt(UnknownWords, word)
				b.suspects = append(b.suspects, word)
			case b.meantLoose && !isAbbreviation(word): // a loose stone has no further parts that the word could name
			case !settled && !b.prose.boilerplate[k.Statement] && !b.isMakersName(word):
				b.doubtWord(word)
			}
		}
		raise(Hedged, k.Hedged, k.rank < inDescription || slices.ContainsFunc(k.Hedged, b.lacks))
		raise(UnnamedParts, b.impliedParts(k), true)
		raise(UnclearAmount, k.Amounts, k.rank > inColumn && !allWeighed && slices.ContainsFunc(k.Amounts, b.isNoKarat))
	}
	raise(UnnamedParts, []string{"watch"}, b.isWatch())
	raise(MayBeColor, []string{"plating"}, !slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.Plating }) &&
		b.anyClaim(func(k claim) bool {
			return k.rank < inAside && slices.Contains(k.Metals, parse.Alloy{Plating: true}) && len(k.Metals) < 3
		}))
	hasBody := b.anyClaim(func(k claim) bool { return k.rank < inAside && k.Metals != nil && !k.FittingOnly })
	raise(UnnamedParts, []string{"all but the clasp, hook or post"}, b.form == finished && !hasBody && !settled &&
		b.anyClaim(func(k claim) bool { return k.FittingOnly && k.rank < inAside }))
	b.checkNatures()
}

// impliedParts returns the words of a claim that imply a part which the bill may lack.
func (b *bill) impliedParts(k claim) (found []string) {
	impliesNothing := b.form != finished || k.Unnamed == nil && k.Settings == nil && k.Accents == nil
	if impliesNothing {
		return nil
	}
	if k.rank > inColumn && (len(b.stones) == 0 || !b.isSettledByColumns()) {
		found = append(found, k.Unnamed...)
	}
	if len(b.stones) == 0 {
		found = append(found, k.Settings...)
	}
	if !b.hasStone(func(s *stoneLine) bool { return s.Material == diamond || s.Name != "" }) {
		found = append(found, k.Accents...)
	}
	return slices.DeleteFunc(found, func(word string) bool { return slices.Contains(b.explained, word) })
}

// doubtWord notes an unknown word. A ledger before rules version 3 has no open bills, so there the row is only marked.
func (b billChecker) doubtWord(word string) {
	if b.list.NeedVersion3 != nil && b.list.NeedVersion3() != nil {
		b.mark(UnknownWords, word)
	} else {
		b.doubt(UnknownWords, word)
	}
}

// isSettledByColumns reports whether columns name the metal and all stones, so that other words are a model's name.
func (b *bill) isSettledByColumns() bool {
	listed := func(k claim) bool { return k.rank == inColumn && k.Metals != nil }
	if !b.anyClaim(listed) && !slices.ContainsFunc(b.metals, func(m *metalLine) bool { return !m.proposed }) {
		return false
	}
	known, unknown := b.weighed()
	addsUp := b.gross != 0 && unknown == 0 && known+rounding(b.gross) >= b.gross
	return b.form != finished || b.stated || addsUp || b.hasStone(func(s *stoneLine) bool { return s.byName }) ||
		b.anyClaim(func(k claim) bool { return listed(k) && b.prose.listsStones[k.column.index] })
}

func (b *bill) hasStone(fits func(*stoneLine) bool) bool { return slices.ContainsFunc(b.stones, fits) }

// isMakersName reports whether the row gives a word as its brand, collection or supplier too.
func (b billChecker) isMakersName(word string) bool {
	return slices.ContainsFunc(b.columns, func(c *column) bool {
		return slices.Contains([]string{"brand", "vendor", "supplier", "designer", "maker", "collection"}, c.key) &&
			slices.Contains(parse.Words(b.text(c)), word)
	})
}

func (b billChecker) isNoKarat(amount string) bool {
	fineness := parse.Karat(strings.TrimSuffix(amount, " ct"))
	return fineness == 0 || !b.hasMetal(parse.Alloy{Metal: gold, Fineness: fineness})
}

// lacks reports whether a word is anything but a material of the bill.
func (b billChecker) lacks(word string) bool {
	if alloys := parse.MergeMetals(parse.Metals(word)); len(alloys) > 0 {
		return !b.hasMetal(alloys[0])
	}
	if parse.Karat(word) != 0 || word == "ct" { // of "14ct gold"
		return len(b.metals) == 0
	}
	parts := parse.Stones(word)
	return parts == nil || b.linesOf(parts[0]) == nil
}

// checkAside holds tags, remarks and the like against the bill.
func (b billChecker) checkAside(k claim) {
	if slices.Contains(b.prose.dismissed, k.column) {
		return
	}
	isLook := ofLooks.MatchString(k.column.key)
	for _, a := range parse.MergeMetals(k.Metals) {
		isRivalMetal := !b.hasMetal(a) && b.form == finished && (!isLook || k.column.plays("color") && len(b.metals) > 0 && b.metals[0].proposed)
		if isRivalMetal {
			b.doubt(Competing, alloyName(a))
			b.noteRival(k.column)
		}
	}
	for _, part := range k.Parts {
		if !isLook && b.linesOf(part) == nil {
			b.doubt(Competing, partName(part))
			b.noteRival(k.column)
		}
	}
}

func (b *bill) noteRival(c *column) {
	if !slices.Contains(b.rivals, c) {
		b.rivals = append(b.rivals, c)
	}
}

// checkNatures rules out "natural" where any text speaks of growth or imitation, and for precious stones in cheap metal.
func (b *bill) checkNatures() {
	var growth []string
	for _, k := range b.claims {
		if k.rank > inColumn || k.Parts == nil || k.Hedged != nil {
			growth = append(growth, k.Growth...)
		}
	}
	isExplained := b.hasStone(func(s *stoneLine) bool { return s.Nature > natural && s.Material != pearl })
	isFine := slices.ContainsFunc(b.metals, func(m *metalLine) bool { return !isCheap(m.Alloy) })
	isCostume := !isFine && (len(b.metals) > 0 || b.prose.costume) && !b.isWatch() && !b.saysLoose() && !b.meantLoose
	for _, s := range b.stones {
		if s.Nature == natural && growth != nil && !isExplained {
			s.Nature = 0
		}
		isDear := s.Material == diamond || slices.Contains([]string{"ruby", "sapphire", "emerald"}, s.Species)
		s.Doubtful = s.Material != otherMaterial && (s.Doubtful || growth != nil || isCostume && isDear && s.proposed)
		if s.Doubtful && s.Nature == 0 && b.nature != labGrown {
			b.doubt(UnclearNature, words.Join(" beside ", partName(s.Part), cmp.Or(growth...)))
		}
	}
}

// checkStyleNames marks a material that only the name of the piece has, and only as the first word of a style such as
// "Amber Sunset" or "wooden texture".
func (b billChecker) checkStyleNames() {
	for _, k := range b.claims {
		isNoName := k.Parts == nil || k.rank != inName && (k.rank != inDescription || b.byRole["name"] != nil)
		if isNoName {
			continue
		}
		text := b.text(k.column)
		ownWords := slices.Concat(k.Unknown, k.column.gloss(text).words, []string{"texture"})
		all := parse.Words(text)
		for i := 1; i < len(all); i++ {
			meaning := cmp.Or(b.list.glossary[all[i]], parse.NoMaterial)
			isStyle := slices.Contains(ownWords, all[i]) && meaning == parse.NoMaterial && len(all[i]) > 3 && b.list.suggestions(all[i]) == nil
			isWord := len(all[i-1]) > 3 // no style is named with shorthand such as DIA or CZ
			if isStyle && isWord && slices.ContainsFunc(parse.Stones(all[i-1]), func(p parse.Part) bool { return b.isOnlyNamedIn(k.column, p) }) {
				b.mark(StyleName, all[i-1]+" "+all[i])
			}
		}
	}
}

// isOnlyNamedIn reports whether the bill has some stones, and no other cell names, weighs or counts them.
func (b billChecker) isOnlyNamedIn(c *column, part parse.Part) bool {
	isBare := func(s *stoneLine) bool { return s.proposed && !s.byName && !hasAmount(s.Part) }
	return slices.ContainsFunc(b.linesOf(part), isBare) &&
		!b.anyClaim(func(k claim) bool { return k.column != c && slices.ContainsFunc(k.Parts, part.SameKind) })
}
