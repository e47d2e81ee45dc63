package terms

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	jewelryNouns = strings.Fields("ring earring stud pendant necklace bracelet bangle brooch cufflink anklet locket choker tiara wristwatch")
	// recommendation matches sales talk that suggests what a loose stone could become.
	recommendation = lazyregexp.New(`(?i)\b(for|into|makes?|making|suits?|(be|to|when) (set|mount|use)\w*|` +
		`(perfect|ideal|great|beautiful|stunning|lovely|well) (set )?(in|as|on))\b( +[^\s.]+){1,8}|\b(ring|pendant) (size[ d]+)?(gem)?stones?\b`)
	UnsetWord = lazyregexp.New(`(?i)\b(loose|unset|unmounted)\b`)
)

func hasJewelryNoun(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(jewelryNouns, func(noun string) bool { return strings.Contains(lower, noun) }) && // much faster
		slices.ContainsFunc(parse.Words(text), func(word string) bool { return slices.Contains(jewelryNouns, strings.TrimSuffix(word, "s")) })
}

// DescribesJewelry reports whether a text of any length names a kind of jewelry as what the goods are.
func DescribesJewelry(text string) bool {
	if !hasJewelryNoun(text) || !strings.Contains(text, " ") && parse.Link(text) {
		return false
	}
	text = PlainText(text)
	if unset := UnsetWord.FindStringIndex(text); unset != nil { // "18K ring, no loose stones" is a ring
		text = text[:unset[0]]
		return hasJewelryNoun(text) && IsMetalAndNoColor(text)
	}
	return hasJewelryNoun(recommendation.ReplaceAllString(text, "")) || IsMetalAndNoColor(EndOfSentence.Split(text, 2)[0])
}

// OpensWithJewelry is DescribesJewelry for the first sentence. Beside a name, later sentences may be about other goods.
func OpensWithJewelry(text string) bool {
	return hasJewelryNoun(text) && DescribesJewelry(EndOfSentence.Split(strings.TrimSpace(PlainText(text)), 2)[0])
}

// WeightInName returns the weight in a text that names one kind of stone, or 0.
func WeightInName(text string) (micrograms uint64) {
	parts := parse.Stones(text)
	for _, p := range parts {
		isVague := p.Material == Gem && p.Species == "" // the "gemstone" of "amethyst, loose gemstone"
		isAmbiguous := !p.SameKind(parts[0]) && !isVague || micrograms != 0 && p.Micrograms != 0
		if isAmbiguous {
			return 0
		}
		micrograms += p.Micrograms
	}
	return micrograms
}

var LooseWord = lazyregexp.New(`(?i)\b(loose|unset|unmounted|parcels?|melee)\b`)

var WornWord = lazyregexp.New(`(?i)\b(chains?|bands?|charms?|cuffs?|pins?)\b`)

var karatMark = lazyregexp.New(`(?i)\b(10|14|18|22)kt?([wyr]g?|tt)\b`)

func NamesJewelry(text string) bool {
	if len(text) >= NameBytesMax || parse.Link(text) || strings.Contains(strings.ToLower(text), "loose") {
		return false
	}
	if karatMark.MatchString(text) {
		return true
	}
	kind := parse.Mentions(text)
	topics := parse.TopicsOf(text)
	return kind.Jewelry || topics.Has(parse.Jewelry) || topics.Has(parse.Metal) && kind.Species == "" || parse.Key(text) == "metal"
}

// IsMetalAndNoColor reports whether a cell says "14K" or "platinum", and not just "gold".
func IsMetalAndNoColor(text string) bool {
	return !IsMass(text) && slices.ContainsFunc(parse.MergeMetals(parse.Metals(text)), func(a parse.Alloy) bool {
		return a.Fineness != 0 || a.Metal == custodyv1.Metal_METAL_PLATINUM
	})
}
