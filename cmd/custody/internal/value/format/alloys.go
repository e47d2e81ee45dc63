package format

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The FTC's Jewelry Guides limit the words "silver" (16 CFR 23.5) and "platinum" (23.6) by these finenesses, which are
// in parts of 10,000.
const (
	plainSilverMin    = 9250
	plainPlatinumMin  = 9500 // also the least share of platinum metals in an alloy that needs no caveat
	numberPlatinumMin = 8500
	anyPlatinumMin    = 5000
)

// alloyRule is what the Guides ask of the name of an alloy.
type alloyRule int

const (
	plainName       alloyRule = iota // the ledger's name will do
	finenessUnknown                  // the ledger's name says so, but the Guides ask for a fineness
	finenessFirst                    // 800 silver, 900 platinum
	platinumMetals                   // each platinum metal has its parts per thousand
	allMetals                        // each metal has its percentage
	othersUnknown                    // the Guides ask for all metals, and the record lacks some
	noPlatinum                       // the word may not be used at all
)

// paperAlloy is the alloy of a part, as the Guides see it.
type paperAlloy struct {
	rule   alloyRule
	metal  custodyv1.Metal // silver or platinum, or zero for any other material
	shares []metalShare    // of the metals that the record names, the largest first
}

// metalShare is the share of a metal in an alloy, in parts of 10,000.
type metalShare struct {
	metal custodyv1.Metal
	parts uint64
}

func isPlatinumMetal(metal custodyv1.Metal) bool {
	return metal >= custodyv1.Metal_METAL_PLATINUM && metal <= custodyv1.Metal_METAL_RUTHENIUM
}

// sharesOf returns the shares of the metals that the record names, the largest first.
func sharesOf(m rules.Matter) (shares []metalShare) {
	if m.Metal != 0 {
		return []metalShare{{m.Metal, uint64(m.Fineness)}}
	}
	for _, c := range m.Composition {
		if c.Metal != custodyv1.Metal_METAL_OTHER && m.Mass > 0 {
			shares = append(shares, metalShare{c.Metal, (c.Micrograms*10_000 + m.Mass/2) / m.Mass})
		}
	}
	slices.SortStableFunc(shares, func(a, b metalShare) int { return cmp.Compare(b.parts, a.parts) })
	return shares
}

// alloyOf decides which rule holds for a part.
func alloyOf(m rules.Matter) (a paperAlloy) {
	if m.Material != custodyv1.Material_MATERIAL_METAL {
		return a
	}
	for _, metal := range []custodyv1.Metal{custodyv1.Metal_METAL_SILVER, custodyv1.Metal_METAL_PLATINUM} {
		if telling.Noun(m) == words.Of(metal) {
			a.metal, a.shares = metal, sharesOf(m)
		}
	}
	if a.metal == 0 {
		return a
	}
	var named, ofPlatinumMetals uint64
	for _, share := range a.shares {
		named += share.parts
		if isPlatinumMetal(share.metal) {
			ofPlatinumMetals += share.parts
		}
	}
	isSilver := a.metal == custodyv1.Metal_METAL_SILVER
	areAllNamed := named+uint64(len(a.shares)) > 10_000 // each share was rounded
	switch fineness := a.fineness(); {
	case fineness == 0:
		a.rule = finenessUnknown
	case fineness >= plainPlatinumMin, isSilver && fineness >= plainSilverMin:
		a.rule = plainName
	case isSilver, fineness >= numberPlatinumMin:
		a.rule = finenessFirst
	case fineness < anyPlatinumMin:
		a.rule = noPlatinum
	case ofPlatinumMetals >= plainPlatinumMin:
		a.rule = platinumMetals
	case areAllNamed:
		a.rule = allMetals
	default:
		a.rule = othersUnknown
	}
	return a
}

// fineness returns the share of the silver or platinum, or 0 if the record lacks it.
func (a paperAlloy) fineness() uint64 {
	if at := slices.IndexFunc(a.shares, func(s metalShare) bool { return s.metal == a.metal }); at >= 0 {
		return a.shares[at].parts
	}
	return 0
}

// name words the alloy. It returns "" if the ledger's name will do.
func (a paperAlloy) name() string {
	var inThousandths, inPercent []string
	for _, share := range a.shares {
		inPercent = append(inPercent, fmt.Sprintf("%g%% %s", float64(share.parts)/100, words.Of(share.metal)))
		if isPlatinumMetal(share.metal) {
			inThousandths = append(inThousandths, fmt.Sprintf("%d %s", share.parts/10, words.Of(share.metal)))
		}
	}
	switch a.rule {
	case finenessFirst:
		return fmt.Sprintf("%d %s", a.fineness()/10, words.Of(a.metal))
	case platinumMetals:
		return "alloy of " + telling.List(inThousandths, "and")
	case allMetals:
		return "alloy of " + telling.List(inPercent, "and")
	case othersUnknown:
		return "alloy of " + telling.List(append(inPercent, "metals that are not recorded"), "and")
	case noPlatinum:
		return "metal alloy"
	}
	return ""
}

// PaperAlloyName names silver or platinum whose fineness is too low for the ledger's name, followed by its weight if
// that is known: "800 silver 5.00 g". It returns "" for any other matter.
func PaperAlloyName(m rules.Matter, tag telling.Tag) string {
	name := alloyOf(m).name()
	if name == "" || m.Mass == 0 {
		return name
	}
	return name + " " + tag.WeightOf(m)
}

// PaperWords words goods as its ShopNotes do, except that silver and platinum are named as the Guides ask.
type PaperWords struct{ telling.ShopNotes }

// MetalName names a part of metal: "14K gold", "800 silver", "silver plating".
func (w PaperWords) MetalName(s *summary.Summary, part summary.Part) string {
	if isFineGold(s) {
		return telling.AlloyName(part.Matter)
	}
	return cmp.Or(alloyOf(part.Matter).name(), w.ShopNotes.MetalName(s, part))
}

// fineGoldMin is the least fineness of the gold that the trade sells by its fineness and not by karats, in parts of 10,000.
const fineGoldMin = 9900

// isFineGold reports whether goods are a bar or grain of fine gold, and so no jewelry.
func isFineGold(s *summary.Summary) bool {
	if s.Matter.Form == custodyv1.Form_FORM_PIECE || len(s.Parts) != 1 {
		return false
	}
	shares := sharesOf(s.Parts[0].Matter)
	return len(shares) > 0 && shares[0].metal == custodyv1.Metal_METAL_GOLD && shares[0].parts >= fineGoldMin
}

func needsOtherName(part summary.Part) bool { return alloyOf(part.Matter).name() != "" }

// Metals names every metal of goods, and then their platings. isPlain is true if a shop's own name can stand without them.
func (w PaperWords) Metals(s *summary.Summary) (text string, isPlain bool) {
	if isFineGold(s) && w.Plated(s) == "" {
		return w.MetalName(s, s.Parts[0]), true
	}
	if !slices.ContainsFunc(s.Parts, needsOtherName) {
		return w.ShopNotes.Metals(s)
	}
	var solid, coatings []string
	for _, part := range w.MetalsInOrder(s) {
		switch {
		case w.IsPlating(s, part):
		case telling.MayBeCoating(s, part):
			coatings = words.AppendOnce(coatings, w.MetalName(s, part))
		default:
			solid = words.AppendOnce(solid, w.MetalName(s, part))
		}
	}
	return words.Join(", ", telling.List(solid, "and"), strings.Join(coatings, ", "), w.Plated(s)), false
}

// PieceOf describes goods. own is the shop's word for a piece, and home is its country. Both may be "".
func (w PaperWords) PieceOf(s *summary.Summary, own, home string) telling.Piece {
	piece := w.ShopNotes.PieceOf(s, own, home)
	s = piece.Summary
	if !slices.ContainsFunc(s.Parts, needsOtherName) {
		return piece
	}
	piece.Origin = w.OriginNaming(s, func(part summary.Part) string { return alloyOf(part.Matter).name() })
	if s.Matter.Form != custodyv1.Form_FORM_PIECE {
		piece.Name = PaperAlloyName(s.Parts[0].Matter, telling.Tag{Scale: true})
		return piece
	}

	// The name has the kind of piece, then the metals, and then the stones.
	kind := telling.NameOf(&summary.Summary{Matter: s.Matter}, own)
	metals, _ := w.Metals(s)
	stones := &summary.Summary{Matter: rules.Matter{Form: s.Matter.Form}, Parts: telling.StonesOf(s)}
	piece.Name = telling.NameOf(stones, kind+", "+metals)
	return piece
}

// AlloyCaveats returns the sentences that a paper must add to the names of the goods' alloys.
func AlloyCaveats(s *summary.Summary) []string {
	for _, part := range s.Parts {
		if rule := alloyOf(part.Matter).rule; rule == allMetals || rule == othersUnknown {
			return []string{"This alloy may not have the same attributes or properties as traditional platinum products."}
		}
	}
	return nil
}

// AlloyAdvice tells a seller why the record does not allow the goods to be called silver or platinum. It returns ""
// if there is no such reason.
func (w PaperWords) AlloyAdvice(s *summary.Summary) string {
	var reasons []string
	for _, part := range s.Parts {
		switch a := alloyOf(part.Matter); {
		case a.rule == finenessUnknown && w.CoatingName(s, part) == "":
			reasons = words.AppendOnce(reasons, "the record lacks the fineness of the "+words.Of(a.metal)+
				", on which the FTC's Jewelry Guides make that word depend; correct the record")
		case a.rule == othersUnknown:
			reasons = words.AppendOnce(reasons, "below 850 parts of platinum, the FTC's Jewelry Guides ask for the name and "+
				"percentage of every metal, which the record lacks; ask your supplier, and give them to the buyer in writing")
		case a.rule == noPlatinum:
			reasons = words.AppendOnce(reasons, "below 500 parts of platinum, the FTC's Jewelry Guides do not allow the word; "+
				"do not sell the goods as platinum")
		}
	}
	return strings.Join(reasons, "; ")
}

// namesAlloy matches a word for silver or platinum, with a number before it and a word for a coating or color after it.
var namesAlloy = lazyregexp.New(`(?i)(?:\b(\d{3}) ?|\b)(silver\b|platinum\b|plat\b|plat\d{3}|pt ?\d{3})([ -]?(?:plat(?:ed|ing)|toned?)\b)?`)

// alloyWordsHold reports whether a shop's name uses the words for silver and platinum as the Guides allow for the parts.
func alloyWordsHold(name string, parts []summary.Part) bool {
	for _, part := range parts {
		a := alloyOf(part.Matter)
		if a.name() == "" {
			continue
		}
		for _, match := range namesAlloy.FindAllStringSubmatch(name, -1) {
			number, word, isSurface := match[1], match[2], match[3] != ""
			isOfPart := strings.EqualFold(word, "silver") == (a.metal == custodyv1.Metal_METAL_SILVER)
			hasFinenessFirst := a.rule == finenessFirst && number == fmt.Sprint(a.fineness()/10)
			if isOfPart && !isSurface && !hasFinenessFirst {
				return false
			}
		}
	}
	return true
}
