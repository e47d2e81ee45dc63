package stocklist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// metalReader puts on a bill the metals that columns and answers name.
type metalReader struct{ *bill }

// readMetals reads the columns that are there to name metals.
func (b metalReader) readMetals(isRepeated func(*column) bool) {
	if b.isExported() {
		b.readExportedMetals()
		return
	}
	var mentions []parse.Alloy
	var odd *column // has an assay that is no usual stamp
	for _, c := range b.columns {
		text := b.text(c)
		if text == "" || isRepeated(c) || !c.plays("metal", "fineness", "materials", "metal-weight") {
			continue
		}
		headerNamesItsMetal := c.role.alloy != nil && (isYes(text) || !isYesNo(text)) && !b.describesNamedMetal(c)
		if headerNamesItsMetal {
			mentions = append(mentions, *c.role.alloy)
		}
		found := c.metalsIn(text)
		isUnknownMetal := func() bool {
			return found == nil && c.role.alloy == nil && strings.HasPrefix(c.key, "metal") &&
				!isYesNo(text) && c.hasUnknownWord(c.gloss(text).text)
		}
		switch {
		case c.plays("metal-weight"):
		case isSolidAndPlated(text, found):
			b.askRole(c, "one metal: this has the same one solid and plated", listedOptions(text)...)
		case c.plays("materials"):
			found, _ = b.asserted(c)
			mentions = append(mentions, b.settlePlating(c, found)...)
			b.stated = b.stated || b.isLong || strings.Contains(text, ";")
		case len(found) == 1 && found[0].Metal == 0 && found[0].Fineness != 0:
			mentions, odd = append(mentions, found...), c
		case found == nil && c.plays("fineness"):
			b.askRole(c, "a fineness such as 14K, 585 or 925", "unknown")
		case found == nil && b.describesNamedMetal(c): // such as "Two tone"
		case isUnknownMetal():
			b.askRole(c, "a metal such as gold 585, sterling silver or platinum 950", "base metal", "unknown")
		case found != nil && c.hasMoreThanMetals(text):
			b.askRole(c, "metals in words that are understood in full", metalChoices(text, found)...)
		case b.namesSurface(c, found):
			for _, a := range parse.MergeMetals(found) {
				mentions = append(mentions, parse.Alloy{Metal: a.Metal, Plating: true})
			}
		default:
			mentions = append(mentions, found...)
		}
	}
	for _, alloy := range parse.MergeMetals(mentions) {
		b.metals = append(b.metals, &metalLine{Alloy: alloy})
	}
	if odd != nil {
		b.assay = odd.metalsIn(b.text(odd))[0].Fineness
	}
}

// settlePlating asks if a cell has a metal both plain and plated, as Shopify's "gold; gold-plated", and the name says solid.
func (b metalReader) settlePlating(c *column, found []parse.Alloy) []parse.Alloy {
	isPlating := func(a parse.Alloy) bool { return a.Plating }
	isTwice := func(a parse.Alloy) bool {
		return !a.Plating && slices.Contains(found, parse.Alloy{Metal: a.Metal, Plating: true})
	}
	if !slices.ContainsFunc(found, isTwice) || !slices.ContainsFunc(b.names(), solidWord.MatchString) || slices.ContainsFunc(b.names(), namesPlating) {
		return found
	}
	q := &Question{
		Key: "materials:solid, " + b.text(c), Choices: bareMetalChoices[:2],
		Text: fmt.Sprintf("%s has %s where the name says solid. Which is right?", c.name(), quoted(b.text(c))),
	}
	switch b.list.answers[q.Key] {
	case "solid":
		return slices.DeleteFunc(slices.Clone(found), isPlating)
	case "plated":
	default:
		b.ask(c, "one metal: this has the same one solid and plated", q)
	}
	return found
}

// readExportedMetals reads the metals of a bill that 'custody list' wrote, each with its origin.
func (b metalReader) readExportedMetals() {
	text := b.exportedCell("bill")
	b.incomplete, b.stated = strings.Contains(text, parse.MoreParts), true
	for line := range strings.SplitSeq(text, ";") {
		name, rest, _ := strings.Cut(line, ",")
		for _, alloy := range parse.MergeMetals(parse.Metals(name)) {
			m := &metalLine{Alloy: alloy}
			isRecycled, isUnknown := strings.Contains(rest, " recycled"), strings.Contains(rest, "origin unknown")
			switch countries := parse.Annotation(rest).Countries; {
			case isUnknown || isRecycled == (countries != nil): // a blend has no single origin
			case isRecycled:
				m.origin = &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_RECYCLED}
			default:
				m.origin = &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries}
			}
			b.metals = append(b.metals, m)
		}
	}
}

// settleMetals fills in what the dealer answered, and doubts gold that may be only a colour.
func (b metalReader) settleMetals() {
	needsMetal := b.metals == nil && (b.anyMetal != 0 || b.fine != 0 || b.assay != 0 || b.form == single || b.form == bulk)
	if needsMetal {
		for _, alloy := range parse.MergeMetals(parse.Metals(b.metalOfList())) {
			b.metals = append(b.metals, &metalLine{Alloy: alloy})
		}
		if b.metals == nil {
			b.blocking = append(b.blocking, askMetal)
		}
	}
	b.fillFineness()
	isPiece := b.form == finished && !b.meantLoose && !b.saysLoose() && !b.isExported()
	isReadInFull := len(b.problems) == 0 && !b.hasUnread("metal", "fineness", "materials")
	b.namesNoMetal = len(b.metals) == 0 && isPiece && isReadInFull && !b.anyClaim(b.mayNameMetal)
	if b.namesNoMetal {
		b.addAnsweredMetal(KeyUnnamedMetal, "where no metal is named")
	}
	if len(b.metals) == 1 && !b.metals[0].Plating && b.metals[0].Fineness == 0 {
		b.metals[0].Fineness = b.assay
	}
	isBare := func(m *metalLine) bool {
		return m.Metal == custodyv1.Metal_METAL_GOLD && m.Fineness == 0 && !m.Plating && m.Micrograms == 0
	}
	isLesser := func(m *metalLine) bool {
		return m.Metal == custodyv1.Metal_METAL_SILVER || m.Metal >= custodyv1.Metal_METAL_COPPER
	}
	at := slices.IndexFunc(b.metals, isBare)
	mayBePlated := at >= 0 && (b.hasPlated || b.prose.costume && b.list.answers[KeyGold] != "" || slices.ContainsFunc(b.metals, isLesser)) &&
		!b.isExported() && b.form != single
	if mayBePlated {
		switch b.list.answers[KeyGold] {
		case "solid":
		case "plated":
			b.metals[at].Plating = true
		case "color":
			b.metals = slices.Delete(b.metals, at, at+1)
		default:
			b.metals = slices.Delete(b.metals, at, at+1)
			b.assumeNoGold()
		}
	}
	lacksBody := len(b.metals) == 1 && b.metals[0].Plating && b.metals[0].proposed &&
		!b.addAnsweredMetal(KeyUnderPlating, "under the plating")
	if lacksBody {
		b.doubt(UnnamedParts, theMetalUnderPlating)
	}
	b.addBaseMetal()
}

// addAnsweredMetal puts the metal of an answer first, and reports whether there is one.
func (b metalReader) addAnsweredMetal(key, where string) bool {
	answer := b.list.answers[key]
	if answer == "" {
		return false
	}
	for _, alloy := range slices.Backward(parse.MergeMetals(parse.Metals(answer))) {
		alloy.Micrograms = 0
		b.metals = slices.Insert(b.metals, 0, &metalLine{Alloy: alloy, proposed: true})
	}
	b.assume(KeyMetal, words.OneLine(answer)+" "+where, asAnswered, nil)
	b.spelled = append(b.spelled, key+"="+answer)
	return true
}

// namesSurface reports whether the header makes a cell's metal a plating: "Plating", or "Finish" beside another metal.
func (b metalReader) namesSurface(c *column, found []parse.Alloy) bool {
	if !strings.Contains(c.key, "plating") && !strings.Contains(c.key, "finish") {
		return false
	}
	own := parse.MergeMetals(found)
	if len(own) != 1 || isCheap(own[0]) {
		return false
	}
	return c.key == "plating" || slices.ContainsFunc(slices.Concat(b.byRole["metal"], b.byRole["materials"]), func(other *column) bool {
		body := parse.MergeMetals(other.metalsIn(b.text(other)))
		return len(body) == 1 && body[0].Metal != own[0].Metal
	})
}

// describesNamedMetal reports whether a column has only the purity or color of the metal that another column names.
// "Gold purity" then has the 950 of a platinum ring too.
func (b metalReader) describesNamedMetal(c *column) bool {
	isColor := func(c *column) bool { return strings.Contains(c.key, "color") }
	return (c.plays("fineness") || isColor(c)) && slices.ContainsFunc(b.byRole["metal"], func(other *column) bool {
		return other.role.alloy == nil && !isColor(other) && other.metalsIn(b.text(other)) != nil
	})
}

// fillFineness gives "yellow gold" in a column of metals the karat that the shop has stated for the whole list.
func (b metalReader) fillFineness() {
	isRuledOut := b.metalOfList() == "" || b.assay != 0 || len(b.metals) != 1 || b.hasUnread("fineness")
	if isRuledOut {
		return
	}
	m, stated := b.metals[0], parse.MergeMetals(parse.Metals(b.metalOfList()))
	lacksOnlyFineness := len(stated) == 1 && stated[0].Metal == m.Metal && isBare(m.Alloy) && !m.proposed && !b.hasPlated
	if lacksOnlyFineness {
		m.Fineness = stated[0].Fineness
		b.assume(KeyMetal, words.OneLine(b.metalOfList())+" where no fineness is named", asAnswered, nil)
	}
}

// mayNameMetal reports whether a claim has a metal, if only as a color, a choice or a word that shops use for one.
// Rhodium is a surface that any metal may have.
func (b metalReader) mayNameMetal(k claim) bool {
	isBody := func(a parse.Alloy) bool { return a.Metal != custodyv1.Metal_METAL_RHODIUM }
	hasBody := slices.ContainsFunc(k.Metals, isBody) && (parse.MergeMetals(k.Metals) != nil || !b.saysRhodium(k.column))
	mayBeMetal := func(word string) bool {
		return k.column.plays("metal", "materials") || len(word) < 5 && slices.ContainsFunc(b.list.suggestions(word), namesMetal)
	}
	return k.rank < inAside && (hasBody || k.Toned || slices.ContainsFunc(k.Hedged, namesMetal) || slices.ContainsFunc(k.Unknown, mayBeMetal))
}

func (c *column) hasMoreThanMetals(text string) bool {
	return c.oddMetals.of(text, func(text string) bool { return parse.OtherThanMetals(c.gloss(text).text) != nil })
}
