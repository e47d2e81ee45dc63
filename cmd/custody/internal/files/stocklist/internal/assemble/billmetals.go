package assemble

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// metalReader puts on a bill the metals that columns and answers name.
type metalReader struct{ *draft.Bill }

const expectedFineness = "a fineness such as 14K, 585 or 925"

// readMetals reads the columns that are there to name metals.
func (b metalReader) readMetals(isRepeated func(*table.Column) bool) {
	if b.IsExported() {
		b.readExportedMetals()
		return
	}
	var mentions []parse.Alloy
	var odd *table.Column // has an assay that is no usual stamp
	for _, c := range b.Columns {
		text := b.Text(c)
		if text == "" || isRepeated(c) || !c.Plays("metal", "fineness", "materials", "metal-weight") {
			continue
		}
		headerNamesItsMetal := c.Role.Alloy != nil && (terms.IsYes(text) || !terms.IsYesNo(text)) && !b.describesNamedMetal(c)
		if headerNamesItsMetal {
			mentions = append(mentions, *c.Role.Alloy)
		}
		found := c.MetalsIn(text)
		needsFineness := c.Plays("fineness") || found != nil && isBullion(b.Bill)
		isUnknownMetal := func() bool {
			return found == nil && c.Role.Alloy == nil && strings.HasPrefix(c.Key, "metal") &&
				!terms.IsYesNo(text) && c.HasUnknownWord(c.Gloss(text).Text)
		}
		switch {
		case c.Plays("metal-weight"):
		case isSolidAndPlated(text, found):
			askRole(b.Reading, c, "one metal: this has the same one solid and plated", listedOptions(text)...)
		case c.Plays("materials"):
			found, _ = b.Asserted(c)
			mentions = append(mentions, b.settlePlating(c, found)...)
			b.Stated = b.Stated || b.IsLong || strings.Contains(text, ";")
		case len(found) == 1 && found[0].Metal == 0 && found[0].Fineness != 0:
			mentions, odd = append(mentions, found...), c
		case needsFineness && lacksFineness(text, found):
			askRole(b.Reading, c, expectedFineness, "unknown")
		case found == nil && b.describesNamedMetal(c): // such as "Two tone"
		case isUnknownMetal():
			askRole(b.Reading, c, "a metal such as gold 585, sterling silver or platinum 950", "base metal", "unknown")
		case found != nil && hasMoreThanMetals(c, text):
			askRole(b.Reading, c, "metals in words that are understood in full", metalChoices(text, found)...)
		case b.namesSurface(c, found):
			for _, a := range parse.MergeMetals(found) {
				mentions = append(mentions, parse.Alloy{Metal: a.Metal, Plating: true})
			}
		default:
			mentions = append(mentions, found...)
		}
	}
	for _, alloy := range parse.MergeMetals(mentions) {
		b.Metals = append(b.Metals, &draft.MetalLine{Alloy: alloy})
	}
	if odd != nil {
		b.Assay = odd.MetalsIn(b.Text(odd))[0].Fineness
	}
}

// isBullion reports whether the row is a bar, a coin, grain or the like.
func isBullion(b *draft.Bill) bool { return b.Form == terms.Single || b.Form == terms.Bulk }

// lacksFineness reports whether a cell has no metal, or a number that is not read as one.
func lacksFineness(text string, found []parse.Alloy) bool {
	isRead := func(a parse.Alloy) bool {
		return a.Fineness != 0 || a.Micrograms != 0 || a.Plating || !typedgoods.IsPrecious(a.Metal)
	}
	return found == nil || terms.HasDigit(text) && !slices.ContainsFunc(found, isRead)
}

// settlePlating asks if a cell has a metal both plain and plated, as Shopify's "gold; gold-plated", and the name says solid.
func (b metalReader) settlePlating(c *table.Column, found []parse.Alloy) []parse.Alloy {
	isPlating := func(a parse.Alloy) bool { return a.Plating }
	isTwice := func(a parse.Alloy) bool {
		return !a.Plating && slices.Contains(found, parse.Alloy{Metal: a.Metal, Plating: true})
	}
	if !slices.ContainsFunc(found, isTwice) || !slices.ContainsFunc(b.Names(), solidWord.MatchString) || slices.ContainsFunc(b.Names(), table.NamesPlating) {
		return found
	}
	q := &dialog.Question{
		Key: "materials:solid, " + b.Text(c), Choices: dialog.BareMetalChoices[:2],
		Text: fmt.Sprintf("%s has %s where the name says solid. Which is right?", c.Name(), terms.Quoted(b.Text(c))),
	}
	switch b.List.Answers[q.Key] {
	case "solid":
		return slices.DeleteFunc(slices.Clone(found), isPlating)
	case "plated":
	default:
		b.Ask(c, "one metal: this has the same one solid and plated", q)
	}
	return found
}

// readExportedMetals reads the metals of a bill that 'custody list' wrote, each with its origin.
func (b metalReader) readExportedMetals() {
	text := b.ExportedCell("bill")
	b.Incomplete, b.Stated = strings.Contains(text, parse.MoreParts), true
	for line := range strings.SplitSeq(text, ";") {
		name, rest, _ := strings.Cut(line, ",")
		for _, alloy := range parse.MergeMetals(parse.Metals(name)) {
			m := &draft.MetalLine{Alloy: alloy}
			isRecycled, isUnknown := strings.Contains(rest, " recycled"), strings.Contains(rest, "origin unknown")
			switch countries := parse.Annotation(rest).Countries; {
			case isUnknown || isRecycled == (countries != nil): // a blend has no single origin
			case isRecycled:
				m.Origin = &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED}
			default:
				m.Origin = &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries}
			}
			b.Metals = append(b.Metals, m)
		}
	}
}

// settleMetals fills in what the dealer answered, and doubts gold that may be only a colour.
func (b metalReader) settleMetals() {
	needsMetal := b.Metals == nil && (b.AnyMetal != 0 || b.Fine != 0 || b.Assay != 0 || isBullion(b.Bill))
	if needsMetal {
		for _, alloy := range parse.MergeMetals(parse.Metals(b.MetalOfList())) {
			b.Metals = append(b.Metals, &draft.MetalLine{Alloy: alloy})
		}
		if b.Metals == nil {
			b.Blocking = append(b.Blocking, dialog.AskMetal)
		}
	}
	b.fillFineness()
	isPiece := b.Form == terms.Finished && !b.MeantLoose && !b.SaysLoose() && !b.IsExported()
	isReadInFull := len(b.Problems) == 0 && !b.HasUnread("metal", "fineness", "materials")
	b.NamesNoMetal = len(b.Metals) == 0 && isPiece && isReadInFull && !b.AnyClaim(b.mayNameMetal)
	hasMetalOfList := b.NamesNoMetal && b.addAnsweredMetal(dialog.KeyUnnamedMetal, "where no metal is named")
	if hasMetalOfList && len(b.Stones) == 0 && !b.SaysNoStones() {
		b.Doubt(readout.UnnamedParts) // the row itself names no material, so the list's metal need not be all of the piece
	}
	if len(b.Metals) == 1 && !b.Metals[0].Plating && b.Metals[0].Fineness == 0 {
		b.Metals[0].Fineness = b.Assay
	}
	isBare := func(m *draft.MetalLine) bool {
		return m.Metal == custodyv1.Metal_METAL_GOLD && m.Fineness == 0 && !m.Plating && m.Micrograms == 0
	}
	isLesser := func(m *draft.MetalLine) bool {
		return m.Metal == custodyv1.Metal_METAL_SILVER || m.Metal >= custodyv1.Metal_METAL_COPPER
	}
	at := slices.IndexFunc(b.Metals, isBare)
	mayBePlated := at >= 0 && (b.HasPlated || b.Prose.Costume && b.List.Answers[dialog.KeyGold] != "" || slices.ContainsFunc(b.Metals, isLesser)) &&
		!b.IsExported() && b.Form != terms.Single
	if mayBePlated {
		switch b.List.Answers[dialog.KeyGold] {
		case "solid":
		case "plated":
			b.Metals[at].Plating = true
		case "color":
			b.Metals = slices.Delete(b.Metals, at, at+1)
		default:
			b.Metals = slices.Delete(b.Metals, at, at+1)
			assumeNoGold(b.Bill)
		}
	}
	lacksBody := len(b.Metals) == 1 && b.Metals[0].Plating && b.Metals[0].Proposed &&
		!b.addAnsweredMetal(dialog.KeyUnderPlating, "under the plating")
	if lacksBody {
		b.Doubt(readout.UnnamedParts, draft.TheMetalUnderPlating)
	}
	b.AddBaseMetal()
}

// addAnsweredMetal puts the metal of an answer first, and reports whether there is one.
func (b metalReader) addAnsweredMetal(key, where string) bool {
	answer := b.List.Answers[key]
	if answer == "" {
		return false
	}
	for _, alloy := range slices.Backward(parse.MergeMetals(parse.Metals(answer))) {
		alloy.Micrograms = 0
		b.Metals = slices.Insert(b.Metals, 0, &draft.MetalLine{Alloy: alloy, Proposed: true})
	}
	b.Assume(dialog.KeyMetal, words.OneLine(answer)+" "+where, readout.AsAnswered, nil)
	b.Spelled = append(b.Spelled, key+"="+answer)
	return true
}

// namesSurface reports whether the header makes a cell's metal a plating: "Plating", or "Finish" beside another metal.
func (b metalReader) namesSurface(c *table.Column, found []parse.Alloy) bool {
	if !strings.Contains(c.Key, "plating") && !strings.Contains(c.Key, "finish") {
		return false
	}
	own := parse.MergeMetals(found)
	if len(own) != 1 || terms.IsCheap(own[0]) {
		return false
	}
	return c.Key == "plating" || slices.ContainsFunc(slices.Concat(b.ByRole["metal"], b.ByRole["materials"]), func(other *table.Column) bool {
		body := parse.MergeMetals(other.MetalsIn(b.Text(other)))
		return len(body) == 1 && body[0].Metal != own[0].Metal
	})
}

// describesNamedMetal reports whether a column has only the purity or color of the metal that another column names.
// "Gold purity" then has the 950 of a platinum ring too.
func (b metalReader) describesNamedMetal(c *table.Column) bool {
	isColor := func(c *table.Column) bool { return strings.Contains(c.Key, "color") }
	return (c.Plays("fineness") || isColor(c)) && slices.ContainsFunc(b.ByRole["metal"], func(other *table.Column) bool {
		return other.Role.Alloy == nil && !isColor(other) && other.MetalsIn(b.Text(other)) != nil
	})
}

// fillFineness gives "yellow gold" in a column of metals the karat that the shop has stated for the whole list.
func (b metalReader) fillFineness() {
	isRuledOut := b.MetalOfList() == "" || b.Assay != 0 || len(b.Metals) != 1 || b.HasUnread("fineness")
	if isRuledOut {
		return
	}
	m, stated := b.Metals[0], parse.MergeMetals(parse.Metals(b.MetalOfList()))
	lacksOnlyFineness := len(stated) == 1 && stated[0].Metal == m.Metal && terms.IsBare(m.Alloy) && !m.Proposed && !b.HasPlated
	if lacksOnlyFineness {
		m.Fineness = stated[0].Fineness
		b.Assume(dialog.KeyMetal, words.OneLine(b.MetalOfList())+" where no fineness is named", readout.AsAnswered, nil)
	}
}

// mayNameMetal reports whether a claim has a metal, if only as a color, a choice or a word that shops use for one.
// Rhodium is a surface that any metal may have.
func (b metalReader) mayNameMetal(k draft.Claim) bool {
	isBody := func(a parse.Alloy) bool { return a.Metal != custodyv1.Metal_METAL_RHODIUM }
	hasBody := slices.ContainsFunc(k.Metals, isBody) && (parse.MergeMetals(k.Metals) != nil || !b.SaysRhodium(k.Column))
	mayBeMetal := func(word string) bool {
		return k.Column.Plays("metal", "materials") || len(word) < 5 && slices.ContainsFunc(b.List.Suggestions(word), terms.NamesMetal)
	}
	return k.Rank < table.InAside && (hasBody || k.Toned || slices.ContainsFunc(k.Hedged, terms.NamesMetal) || slices.ContainsFunc(k.Unknown, mayBeMetal))
}

func hasMoreThanMetals(c *table.Column, text string) bool {
	return c.OddMetals.Of(text, func(text string) bool { return parse.OtherThanMetals(c.Gloss(text).Text) != nil })
}

// isSolidAndPlated reports whether a cell lists a shop's options, and not the materials of one piece.
func isSolidAndPlated(text string, found []parse.Alloy) bool {
	return slices.ContainsFunc(found, func(a parse.Alloy) bool {
		return !a.Plating && slices.ContainsFunc(found, func(o parse.Alloy) bool { return o.Plating && o.Metal == a.Metal }) &&
			(a.Fineness != 0 || strings.Contains(strings.ToLower(text), "solid"))
	})
}

var solidWord = lazyregexp.New(`(?i)\bsolid\b`)

func listedOptions(text string) (options []string) {
	for option := range strings.SplitSeq(text, ",") {
		options = append(options, strings.TrimSpace(option))
	}
	return append(options, dialog.UnknownAnswer)
}

var ambiguousSS = lazyregexp.New(`(?i)\bs/?s\b`)

func metalChoices(text string, found []parse.Alloy) []string {
	if ambiguousSS.MatchString(text) {
		return []string{ambiguousSS.ReplaceAllString(text, "sterling"), ambiguousSS.ReplaceAllString(text, "steel")}
	}
	var names []string
	alloys := parse.MergeMetals(found)
	for _, alloy := range alloys {
		names = append(names, terms.AlloyName(alloy))
	}
	choices := []string{cmp.Or(strings.Join(names, " and "), dialog.UnknownAnswer)}
	if len(alloys) == 1 && alloys[0].Metal == terms.Gold && !alloys[0].Plating { // the unknown word may mean plated
		choices = append(choices, "gold plated")
	}
	return choices
}

// askRole refuses a cell until the dealer says what to read in its place.
func askRole(r *draft.Reading, c *table.Column, expected string, choices ...string) {
	r.Ask(c, expected, c.AskMeaningOf(c.Role.Meaning, r.Cells.Cell(c.Index), choices...))
}

func assumeNoGold(b *draft.Bill) {
	b.Doubt(readout.MayBeColor, "gold")
	b.Assume(dialog.KeyGold, "gold without a fineness is not recorded", "it may be plated", unanswered(b.Reading, dialog.AskGold))
}

// unanswered returns q, or nil if it has an answer.
func unanswered(r *draft.Reading, q *dialog.Question) *dialog.Question {
	if r.List.Answers[q.Key] != "" {
		return nil
	}
	return q
}
