package parse

import (
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var metals = load("metals")

const (
	gold     = custodyv1.Metal_METAL_GOLD
	silver   = custodyv1.Metal_METAL_SILVER
	platinum = custodyv1.Metal_METAL_PLATINUM
)

// Alloy is a metal as a text names it. What the text does not say is zero.
type Alloy struct {
	Metal      custodyv1.Metal
	Fineness   uint32 // parts in 10,000
	Plating    bool   // plated or filled: only the surface is of this metal
	Micrograms uint64
}

// karats has the fineness that each karat is stamped with.
var karats = map[string]uint32{
	"8": 3330, "9": 3750, "10": 4170, "12": 5000, "14": 5850, "15": 6250, "16": 6660, "18": 7500, "19": 7920, "20": 8330,
	"21": 8750, "22": 9160, "23": 9580, "24": 9990,
}

// Karat returns the fineness of gold of so many karats, or 0 if none is made.
func Karat(number string) uint32 { return karats[number] }

// stamps has the usual marks below 990 of each metal.
var stamps = map[custodyv1.Metal][]uint32{
	gold:                            {3330, 3750, 4160, 4170, 5000, 5830, 5850, 6250, 6660, 7500, 7920, 8330, 8750, 9000, 9160, 9167, 9170, 9580, 9650, 9860},
	silver:                          {8000, 8300, 8350, 8750, 9000, 9250, 9350, 9500, 9580},
	platinum:                        {5850, 6000, 8500, 9000, 9500},
	custodyv1.Metal_METAL_PALLADIUM: {5000, 9500},
}

func isStamp(metal custodyv1.Metal, fineness uint32) bool {
	return stamps[metal] != nil && fineness >= 9900 || slices.Contains(stamps[metal], fineness)
}

// impliedMetals has the marks that name their metal without a word beside them.
var impliedMetals = map[uint32]custodyv1.Metal{3750: gold, 4170: gold, 5850: gold, 7500: gold, 9160: gold, 9250: silver}

// Fineness reads a cell with a number alone: karats, parts in 1,000 or 10,000, a fraction or a percentage.
// Karats imply gold.
func Fineness(text string) (Alloy, error) {
	number, around := split(text)
	factors := []float64{10_000, 100, 10, 1}
	mayBeInThousandths := number != "" && strings.HasPrefix(text, number[:1]) && (around != "" || strings.ContainsAny(number, "/ "))
	if mayBeInThousandths {
		if tokens := tokenize(text); len(tokens) == 1 && isInThousandths(tokens[0].text) && !strings.Contains(text, "?") {
			number, around, factors = strings.TrimSuffix(tokens[0].text, perMille), perMille, []float64{10}
		}
	}
	if fineness := karats[strings.TrimSuffix(number, ".0")]; fineness != 0 && around == "" {
		return Alloy{Metal: gold, Fineness: fineness}, nil
	}
	for _, factor := range factors {
		fineness, isExact, err := scaled(number, small, factor)
		if fineness == 10_000 && !isExact { // 999.99 is not pure
			fineness--
		}
		if err == nil && fineness >= 3000 && fineness <= 10_000 && (around == "" || around == "%" || around == perMille) {
			return Alloy{Fineness: uint32(fineness)}, nil
		}
	}
	return Alloy{}, errors.New("a fineness such as 14K, 585, 925 or 999.9")
}

// Metals finds the metals in a text such as "K18WG", "Pt900/850" or "sterling silver, gold plated".
// The result may have a fineness or a plating without its metal; MergeMetals resolves those.
func Metals(text string) []Alloy { return scanMetals(text).found }

// OtherThanMetals returns the words of a text that Metals does not know, or else those that put one of its metals in doubt.
func OtherThanMetals(text string) []string {
	if unknown := scanMetals(text).unknown; unknown != nil {
		return unknown
	}
	return ReadStatement(text).Qualifiers
}

func scanMetals(text string) *metalScanner { return scanMetalTokens(tokenize(spellMarks(text))) }

// markSpellings rewrite marks with signs in them. A text is searched for one only if it has the hint, in lower case.
var markSpellings = []struct {
	hint    string
	mark    *lazyregexp.Regexp
	spelled string
}{
	{"/20", lazyregexp.New(`(?i)\b(10|12|14|18)(?:kt?)?/20 ?(?:[yrw]?gf|(?:(?:yellow|rose|white) )?gold(?:[ -]?fill(?:ed)?)?)\b`), "${1}K gold filled "},
	{"/20", lazyregexp.New(`(?i)(?:^|\s)(?:(14)|(1[024])kt?)/20(?:$|[\s,;])`), " ${1}${2}K gold filled "}, // not a date, or lengths of chain
	{"1/", lazyregexp.New(`(?i)\b1/(?:[234]0 ?(1[0248])|10 ?(1[02])) ?kt?\b(?: ?(?:gf|gold[ -]?filled)\b)?`), "${1}${2}K gold filled "},
	{"s/s", lazyregexp.New(`(?i)\bs/s\b`), "SS"},
	{"o/", lazyregexp.New(`(?i)\bo/ ?(ss?|sterling|silver)\b`), "over $1"},
	{"l/", lazyregexp.New(`(?i)\bl/([cg])\b`), "L$1"},
	{"l.", lazyregexp.New(`(?i)\bl\.([cg])\b\.?`), "L$1"},
	{"ld plt", lazyregexp.New(`(?i)\bgo?ld plt\b`), "gold plated"},
}

// spellMarks rewrites marks such as "14/20", "O/SS" and "L/C" as words.
func spellMarks(text string) string {
	lower := strings.ToLower(text)
	for _, s := range markSpellings {
		if strings.Contains(lower, s.hint) {
			text = s.mark.ReplaceAllString(text, s.spelled)
		}
	}
	return text
}

func scanMetalTokens(tokens []token) *metalScanner {
	s := &metalScanner{tokens: tokens, last: -1}
	s.namesGold = slices.ContainsFunc(s.tokens, func(t token) bool { return metals().byKey[t.text] == "gold" || t.text == "vermeil" })
	for s.at < len(s.tokens) {
		s.next()
	}
	return s
}

type metalScanner struct {
	tokens    []token
	at        int
	namesGold bool
	found     []Alloy
	unknown   []string
	last      int // end of the last mention, with the fillers after it

	endsInThousandths bool // the last mention is a number such as 585/1000
}

var connectives = []string{"and", "with", "in", "on", "of", "two", "tri", "rolled", "kt", "karat", "ct", "carat", "metal", "mixed", "alloy"}

var platedWith = lazyregexp.New(`(plated|dipped|coated|layered|plating) (with|in)( (\d+|k|kt|ct|white|yellow|rose|pure|real|a))*$`)

var karatSuffix = lazyregexp.New(`^(?:k|kt|kts|kar|karat|karats|karaat)(?:[wyrp]g?|g|tt|[wyr]?(gp|gf|gep|rgp|hge|ge))?$`)

func (s *metalScanner) next() {
	t, after := s.tokens[s.at], tokenAt(s.tokens, s.at+1)
	if t.isNumber {
		s.number(t, after)
		return
	}
	meaning, length := metals().phrase(s.tokens[s.at:])
	_, surfaceLength := surfaces().phrase(s.tokens[s.at:])
	switch {
	case surfaceLength > length:
		s.at += surfaceLength
	case t.text == "on" && s.adjacent() && s.beginsOtherMetal(s.at+1): // "14K gold on sterling silver"
		s.plated(t, 1)
	case t.text == "k" && after.joined && karats[after.text] != 0:
		s.add(Alloy{Metal: gold, Fineness: karats[after.text]}, 2)
	case t.text == "s" && after.joined && after.text == "925":
		s.add(Alloy{Metal: silver, Fineness: 9250}, 2)
	case meaning == "" || s.isOtherWord(t, after) || t.text == "other" && length == 1:
		if t.isWord && len(t.text) > 1 && !slices.Contains(connectives, t.text) {
			s.unknown = append(s.unknown, t.text)
		}
		s.at++
	case meaning == filler:
		s.extend(length)
	case meaning == "plated":
		s.plated(t, length)
	case meaning == "tone":
		if s.adjacent() && s.found[len(s.found)-1].Fineness == 0 {
			s.found, s.last = s.found[:len(s.found)-1], -1
		}
		s.at += length
	case meaning == "sterling":
		s.add(Alloy{Metal: silver, Fineness: 9250}, length)
	case meaning == "gilt":
		s.add(Alloy{Metal: gold, Plating: true}, length)
	case meaning == "vermeil":
		s.add(Alloy{Metal: gold, Plating: true}, length)
		s.found, s.last = append(s.found, Alloy{Metal: silver}), -1
	default:
		metal, _ := words.Lookup[custodyv1.Metal](meaning)
		s.add(Alloy{Metal: metal, Plating: tokenAt(s.tokens, s.at-1).text == "rolled"}, length)
	}
}

// isOtherWord reports whether a short symbol is something else here: "50 pt", "Pt. 2", "AG" in a firm's name.
func (s *metalScanner) isOtherWord(t, after token) bool {
	if before := tokenAt(s.tokens, s.at-1); t.text == "rg" && before.isWord && !s.adjacent() && metals().byKey[after.text] == "" {
		return true // a ring
	}
	if !slices.Contains([]string{"pt", "pd", "au", "ag", "sv", "rh"}, t.text) || len(s.tokens) == 1 {
		return false
	}
	isMark := func(t token) bool { return t.isNumber && len(t.text) >= 3 && stampOf(t.text) != 0 }
	return metals().byKey[after.text] != "plated" && !isMark(after) && !isMark(tokenAt(s.tokens, s.at-1)) && after.text != "/" && tokenAt(s.tokens, s.at-1).text != "/"
}

// stampOf reads 925, .925, 999.9 and 9999. A number in thousandths need not be a usual stamp.
func stampOf(number string) uint32 {
	if isInThousandths(number) {
		alloy, _ := Fineness(number)
		return alloy.Fineness
	}
	digits := strings.TrimPrefix(strings.ReplaceAll(strings.ReplaceAll(number, ".", ""), ",", ""), "0")
	if mark := strings.IndexAny(number, ".,"); len(digits) < 3 || mark > 0 && mark != 3 && number[0] != '0' {
		return 0
	}
	alloy, _ := Fineness(number)
	for metal := range stamps {
		if isStamp(metal, alloy.Fineness) && (len(digits) == 3 || digits[0] == '9' || digits == "1000") {
			return alloy.Fineness
		}
	}
	return 0
}

func (s *metalScanner) number(t, after token) {
	unit, length := massUnits().phrase(s.tokens[s.at+1:])
	suffix := karatSuffix.FindStringSubmatch(after.text)
	written := s.writtenFineness(t, after)
	switch fineness := karats[t.text]; {
	case fineness != 0 && suffix != nil:
		s.add(Alloy{Metal: gold, Fineness: fineness, Plating: suffix[1] != ""}, 2)
	case fineness != 0 && s.namesGold && isKaratCarat(s.tokens[s.at:]):
		s.add(Alloy{Metal: gold, Fineness: fineness}, 2)
	case s.lacksFineness(written):
		s.found[len(s.found)-1].Fineness = written
		s.extend(1)
	case unit != "" && unit != "ct" && s.adjacent():
		s.found[len(s.found)-1].Micrograms, _ = Mass(t.text, Style{Decimal: Point | Comma, Unit: unit})
		s.extend(1 + length)
	case unit != "" || Unit(after.text) == "mm" || after.text == "cm" || strings.ContainsAny(tokenAt(s.tokens, s.at-1).text, "$€£") || stampOf(t.text) == 0:
		s.at++
	case s.last == s.at-1 && s.last > 0 && s.tokens[s.last].text == "/" && isStamp(s.found[len(s.found)-1].Metal, stampOf(t.text)):
		s.add(Alloy{Metal: s.found[len(s.found)-1].Metal, Fineness: stampOf(t.text)}, 1) // Pt900/850
	default:
		s.add(Alloy{Fineness: stampOf(t.text)}, 1)
	}
}

// writtenFineness returns a fineness that need not be a usual stamp, or 0. It is a number in thousandths, or one of
// three digits that follows a precious metal and has no word after it, as in "gold 980".
func (s *metalScanner) writtenFineness(t, after token) uint32 {
	if isInThousandths(t.text) {
		return stampOf(t.text)
	}
	whole, _, _ := strings.Cut(t.text, ".")
	followsPreciousMetal := s.adjacent() && stamps[s.found[len(s.found)-1].Metal] != nil
	if !followsPreciousMetal || len(whole) != 3 || after.isWord || stampOf(t.text) != 0 {
		return 0
	}
	alloy, _ := Fineness(t.text)
	return alloy.Fineness
}

// lacksFineness reports whether a written fineness belongs to the metal before it. One that is unusual for that
// metal does so only if no other metal follows.
func (s *metalScanner) lacksFineness(fineness uint32) bool {
	if fineness == 0 || !s.adjacent() {
		return false
	}
	last := s.found[len(s.found)-1]
	return last.Fineness == 0 && (isStamp(last.Metal, fineness) || !s.beginsOtherMetal(s.at+1))
}

// isKaratCarat reports whether tokens begin like "18ct gold" and not like "18ct aquamarine".
func isKaratCarat(tokens []token) bool {
	if len(tokens) < 2 || karats[tokens[0].text] == 0 || !slices.Contains([]string{"ct", "carat"}, tokens[1].text) {
		return false
	}
	for i := 2; i < len(tokens); i++ {
		if meaning, _ := metals().phrase(tokens[i:]); meaning == "gold" || meaning == "vermeil" {
			return true
		}
		if _, length := stoneAt(tokens[i:]); length > 0 {
			return false
		}
	}
	return true
}

// namesMetal reports whether a precious metal is named among the next few tokens.
func (s *metalScanner) namesMetal(from int) bool {
	return slices.ContainsFunc(s.tokens[from:min(from+4, len(s.tokens))], func(t token) bool {
		return slices.Contains([]string{"gold", "silver", "platinum", "rhodium"}, metals().byKey[t.text])
	})
}

// beginsOtherMetal reports whether the tokens from an index on begin with another metal than the last one found.
func (s *metalScanner) beginsOtherMetal(from int) bool {
	next := &metalScanner{tokens: s.tokens[from:min(from+phraseWordsMax, len(s.tokens))], last: -1}
	for next.at < len(next.tokens) && next.found == nil && next.unknown == nil && !slices.Contains([]string{"a", "on"}, next.tokens[next.at].text) {
		next.next()
	}
	under := MergeMetals(next.found)
	return under != nil && under[0].Metal != s.found[len(s.found)-1].Metal
}

func (s *metalScanner) adjacent() bool { return s.last == s.at }

// extend passes over tokens that do not part a mention from what follows.
func (s *metalScanner) extend(length int) {
	if s.adjacent() {
		s.last += length
	}
	s.at += length
}

// add completes the mention before it where that fits, as "18K" before "gold", and begins a new one otherwise.
func (s *metalScanner) add(a Alloy, length int) {
	before := joinTokens(s.tokens[max(s.at-5, 0):s.at])
	a.Plating = a.Plating || platedWith.MatchString(before)
	if s.adjacent() && s.endsInThousandths && s.found[len(s.found)-1].Metal == 0 && a.Fineness == 0 { // "980/1000 gold"
		s.found[len(s.found)-1].Metal = a.Metal
	}
	if !s.adjacent() || !s.found[len(s.found)-1].complete(a) {
		s.found = append(s.found, a)
	}
	s.endsInThousandths = isInThousandths(s.tokens[s.at].text)
	s.at += length
	s.last = s.at
}

// complete adds what other says, and reports false if that is another alloy.
func (a *Alloy) complete(other Alloy) bool {
	metal, fineness := max(a.Metal, other.Metal), max(a.Fineness, other.Fineness)
	switch {
	case a.Metal != 0 && other.Metal != 0 && a.Metal != other.Metal, a.Fineness != 0 && other.Fineness != 0 && a.Fineness != other.Fineness:
		return false
	case a.Metal != other.Metal && fineness != 0 && !isStamp(metal, fineness), a.Micrograms != 0 && other.Micrograms != 0:
		return false
	}
	*a = Alloy{metal, fineness, a.Plating || other.Plating, max(a.Micrograms, other.Micrograms)}
	return true
}

// platingsAlone mean plating even without a metal beside them, unlike "filled" or "over".
var platingsAlone = append(strings.Fields("plated pltd plating electroplated electroplate electroplating"), goldPlatings...)

var goldPlatings = strings.Fields("gp gf gep rgp hge hgp ygp wgp ygf rgf")

func (s *metalScanner) plated(t token, length int) {
	switch next := tokenAt(s.tokens, s.at+length).text; {
	case (next == "with" || next == "in") && s.namesMetal(s.at+length+1): // add notes the plating
	case slices.Contains(goldPlatings, t.text) && (!s.adjacent() || s.found[len(s.found)-1].Metal > gold), // "sterling GP"
		s.adjacent() && s.found[len(s.found)-1].Metal == silver && slices.ContainsFunc(s.found, func(a Alloy) bool { return a.Metal == gold }) &&
			slices.Contains([]string{"overlay", "bonded", "clad", "layered", "filled"}, t.text): // "14K/sterling overlay"
		s.found = append(s.found, Alloy{Metal: gold, Plating: true})
	case s.adjacent():
		s.found[len(s.found)-1].Plating = true
	case slices.Contains(platingsAlone, t.text):
		s.found = append(s.found, Alloy{Plating: true})
	}
	s.at += length
	s.last = -1
}

// MergeMetals combines the mentions of a piece's metals into its alloys, solid ones first. A metal that
// is a plating anywhere is not solid. Rhodium plating gets no line, since it weighs nothing; Platings finds it.
// A plating gets no fineness, because the record would then show solid metal; FinenessesOfGoldPlating finds that.
func MergeMetals(mentions []Alloy) (merged []Alloy) {
	var plated []custodyv1.Metal
	for _, a := range mentions {
		if a.Plating && a.Metal == 0 {
			plated = append(plated, gold, platinum)
		} else if a.Plating {
			plated = append(plated, a.Metal)
		}
	}
	add := func(a Alloy) {
		for i := range merged {
			if merged[i].complete(a) {
				return
			}
		}
		if a.Metal == 0 {
			a.Metal = impliedMetals[a.Fineness]
		}
		if a.Metal != 0 {
			merged = append(merged, a)
		}
	}
	for _, named := range []bool{true, false} {
		for _, a := range mentions {
			if (a.Metal != 0) == named && (named || a.Fineness != 0) && (a.Metal != custodyv1.Metal_METAL_RHODIUM || len(mentions) == 1 && !a.Plating) {
				add(a)
			}
		}
	}
	var platings []Alloy
	merged = slices.DeleteFunc(merged, func(a Alloy) bool {
		if plating := (Alloy{Metal: a.Metal, Plating: true}); slices.Contains(plated, a.Metal) && !slices.Contains(platings, plating) {
			platings = append(platings, plating)
		}
		return slices.Contains(plated, a.Metal)
	})
	return append(merged, platings...)
}
