package parse

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var parts = load("parts")

const (
	natural   = custodyv1.Nature_NATURE_NATURAL
	labGrown  = custodyv1.Nature_NATURE_LAB_GROWN
	cultured  = custodyv1.Nature_NATURE_CULTURED
	imitation = custodyv1.Nature_NATURE_IMITATION
)

var natures = map[string]custodyv1.Nature{
	"natural": natural, "lab-grown": labGrown, "cultured": cultured, "imitation": imitation, "composite": custodyv1.Nature_NATURE_COMPOSITE,
}

// Part is a part of a piece other than metal, as a text describes it. What the text does not say is zero.
type Part struct {
	Material custodyv1.Material
	Species  string
	// Name is the text's word for what the ledger calls "other".
	Name   string
	Nature custodyv1.Nature
	// Doubtful says that a word nearby may mean grown or imitation.
	Doubtful   bool
	Rough      bool
	Treated    bool // in a way that the text does not name
	Count      uint32
	Micrograms uint64
	Treatments []string
	// Countries are the origin that the text plainly states.
	Countries []string
	// Places are named beside it, and may be its origin, a model's name or where the piece was made. They are in lower case.
	Places []string
	// Cultivation is set if Countries are where it was farmed or grown.
	Cultivation custodyv1.OriginKind

	from, to int // the tokens of its name, until readOrigins is done
}

// SameKind reports whether both may be the same stones: a pearl may be an akoya pearl, and jade may be jadeite.
func (s Part) SameKind(other Part) bool {
	if s.isJade() && other.isJade() && (s.Species == "other" || other.Species == "other") {
		return true
	}
	has := func(a, b string) bool { return strings.Contains(" "+a+" ", " "+b+" ") || b == "" }
	return s.Material == other.Material && s.Name == other.Name && (has(s.Species, other.Species) || has(other.Species, s.Species))
}

func (s Part) isJade() bool {
	return s.Species == "jadeite" || s.Species == "nephrite" || s.Species == "other" && s.Name == "jade"
}

// Stones finds the stones, pearls and other materials in a text such as "Ruby-5.02 Diamond - 1.07" or
// "12 lab-grown diamonds 0.60 ct; sapphire, Sri Lanka, heated".
func Stones(text string) []Part { return readStones(text, false) }

// TypedStones is like Stones for a list of materials that a person typed or this program wrote. There any country that
// follows a stone is its origin.
func TypedStones(text string) []Part { return readStones(text, true) }

func readStones(text string, typed bool) []Part {
	tokens := tokenize(text)
	found := stonesIn(tokens)
	if found != nil {
		readOrigins(tokens, found, typed)
	}
	grown := slices.ContainsFunc(found, func(s Part) bool {
		return s.Nature > natural && s.Nature != cultured && s.Name == ""
	})
	selfEvident := slices.ContainsFunc(found, func(s Part) bool { return s.Name == "moissanite" })
	if len(found) > 0 && (grown && !strings.Contains(text, ";") || !grown && !selfEvident && TopicsOf(text).Has(Growth)) {
		for i := range found {
			found[i].Doubtful = true
		}
	}
	return found
}

func stonesIn(tokens []token) []Part {
	var found []Part
	open := false // clauses without a stone describe the last one
	for clause, separator := range clauses(withoutMetals(tokens)) {
		if named := stonesOf(clause); named != nil {
			if last := len(found) - 1; open && found[last].beginsNameOf(named[0], tokens) {
				named[0].Species, named[0].Nature, named[0].from = found[last].Species, cultured, found[last].from
				named[0].Treatments = append(found[last].Treatments, named[0].Treatments...)
				named[0].Count, named[0].Micrograms = cmp.Or(named[0].Count, found[last].Count), cmp.Or(named[0].Micrograms, found[last].Micrograms)
				found = found[:last]
			}
			found, open = append(found, named...), true
		} else if open {
			found[len(found)-1].annotate(clause)
		}
		open = open && separator != ";" && separator != "\n" && separator != "and" && separator != "with"
	}
	return found
}

// beginsNameOf reports whether only punctuation parts a pearl's variety from its noun: "akoya (cultured) pearl".
func (s Part) beginsNameOf(next Part, tokens []token) bool {
	isFarmedKind := slices.Contains([]string{"saltwater", "freshwater"}, vocabulary.SpeciesGroup(s.Species))
	hasNoun := slices.ContainsFunc(tokens, func(t token) bool { return s.from <= t.index && t.index < s.to && kinds().byKey[t.text] == "pearl" })
	return isFarmedKind && !hasNoun && next.Material == s.Material && next.Species == "" && max(s.Nature, next.Nature) == cultured
}

// residueGrade matches the codes with which laboratories grade heating, which are not treatment codes.
var residueGrade = lazyregexp.New(`\bH ?\([a-d]\)`)

// Annotation reads a text that describes a stone without naming it, such as "Sri Lanka / Blue / Heat".
func Annotation(text string) Part {
	tokens := tokenize(residueGrade.ReplaceAllString(text, "heated"))
	note := annotationIn(tokens)
	origin, _ := readOrigins(tokens, nil, true)
	note.Countries, note.Cultivation = origin.Countries, origin.Cultivation
	return note
}

func annotationIn(tokens []token) (s Part) {
	for clause := range clauses(tokens) {
		s.annotate(clause)
	}
	s.Micrograms, s.Count = 0, 0
	return s
}

// withoutMetals replaces what would be misread as stones or treatments: "18ct gold", "gold filled".
func withoutMetals(tokens []token) []token {
	namesGold := slices.ContainsFunc(tokens, func(t token) bool { return metals().byKey[t.text] == "gold" })
	var kept []token
	for i := 0; i < len(tokens); i++ {
		meaning, length := metals().phrase(tokens[i:])
		switch {
		case namesGold && tokens[i].isNumber && isKaratCarat(tokens[i:]):
			i++
		case slices.Contains([]string{"gold", "gilt", "silver", "sterling", "platinum", "rhodium"}, meaning) && len(tokens[i].text) > 2:
			if i += length - 1; metals().byKey[tokenAt(tokens, i+1).text] == "plated" {
				i++
			}
			kept = append(kept, token{text: "metal", isWord: true})
		default:
			kept = append(kept, tokens[i])
		}
	}
	return kept
}

// clauses yields the runs of tokens between separators, each with the separator that ends it.
func clauses(tokens []token) func(func([]token, string) bool) {
	return func(yield func([]token, string) bool) {
		from := 0
		for i, t := range tokens {
			isFraction := t.text == "/" && tokenAt(tokens, i-1).isNumber && tokenAt(tokens, i+1).isNumber
			joinsColors := t.text == "/" && isColorWord(tokens, i-1) && isColorWord(tokens, i+1)
			if strings.Contains(",;/+&|()\n", t.text) && !isFraction && !joinsColors || t.text == "and" || t.text == "with" {
				if !yield(tokens[from:i], t.text) {
					return
				}
				from = i + 1
			}
		}
		yield(tokens[from:], "")
	}
}

// isColorWord reports whether a token is a color, and no stone or grade.
func isColorWord(tokens []token, at int) bool {
	word := tokenAt(tokens, at).text
	return len(word) > 2 && colours().byKey[word] != "" && kinds().byKey[word] == ""
}

// stoneAt returns the stone whose name tokens begin with. The length is negative for a phrase to pass over.
func stoneAt(tokens []token) (s Part, length int) {
	part, partLength := parts().phrase(tokens)
	meaning, length := kinds().phrase(tokens)
	if length == 0 && len(tokens) > 0 && len(tokens[0].text) > 4 {
		if meaning = kinds().byKey[strings.TrimSuffix(tokens[0].text, "s")]; meaning != "" {
			length = 1
		}
	}
	if treatment, n := treatments().phrase(tokens); treatment != "" && n > max(partLength, length) {
		return s, -n // "glass filled"
	}
	if partLength >= length && partLength > 0 {
		meaning, length = part, partLength
	}
	name := joinTokens(tokens[:length])
	switch group := vocabulary.SpeciesGroup(meaning); {
	case meaning == filler, name == "other":
		return s, -length
	case meaning == "zirconia":
		s = Part{Material: custodyv1.Material_MATERIAL_GEM, Species: "other", Name: "cubic zirconia", Nature: imitation}
	case meaning == "composite turquoise":
		s = Part{Material: custodyv1.Material_MATERIAL_GEM, Species: "turquoise", Nature: custodyv1.Nature_NATURE_COMPOSITE}
	case meaning == "other" && part == meaning:
		s = Part{Material: custodyv1.Material_MATERIAL_OTHER, Name: name}
	case meaning == "other" && Mentions(name).Nature == labGrown:
		s = Part{Material: custodyv1.Material_MATERIAL_GEM, Species: "other", Name: "moissanite", Nature: labGrown}
	case meaning == "other":
		s = Part{Material: custodyv1.Material_MATERIAL_GEM, Species: "other", Name: name}
	case group != "":
		s = Part{Material: materialOf(group), Species: meaning}
	case meaning == "lab-grown" && (strings.Contains(name, "diamond") || name == "lgd"):
		s = Part{Material: custodyv1.Material_MATERIAL_DIAMOND, Nature: labGrown}
	case meaning == "diamond", meaning == "pearl", meaning == "gem":
		s.Material, _ = words.Lookup[custodyv1.Material](meaning)
	default:
		return s, 0
	}
	return s, length
}

// broadNames may follow a variety: "rhodolite garnet".
var broadNames = []string{"garnet", "tourmaline", "quartz", "beryl", "corundum", "chalcedony", "feldspar", "saltwater", "chrysoberyl"}

// isPaste reports whether the part is glass that stands in for a stone.
func (s Part) isPaste() bool {
	return slices.Contains([]string{"paste", "glass", "rhinestone", "rhinestones"}, s.Name)
}

// mayImitate reports whether the part, named directly beside a stone, may be what that stone really is.
func (s Part) mayImitate(stone Part) bool {
	isCrystal := strings.HasPrefix(s.Name, "crystal") && !slices.Contains([]string{"quartz", "opal"}, vocabulary.SpeciesGroup(stone.Species))
	return isCrystal || slices.Contains([]string{"resin", "plastic", "acrylic", "lucite"}, s.Name)
}

// absorb merges a name that directly follows the stone's own, and reports whether both name one stone.
func (s *Part) absorb(next Part) bool {
	pair := s.Species + " " + next.Species
	switch {
	case s.Material == next.Material && next.Species == "" && next.Name == "": // "akoya pearl"
		s.Nature = max(s.Nature, next.Nature)
	case s.Material == next.Material && s.Material == custodyv1.Material_MATERIAL_PEARL && s.Species == "": // "pearl akoya"
		s.Species = next.Species
	case s.Species == "saltwater" && vocabulary.SpeciesGroup(next.Species) == s.Species: // "saltwater akoya"
		s.Species = next.Species
	case next.Material == custodyv1.Material_MATERIAL_GEM && next.Species == "": // "diamond birthstone"
	case s.Nature > natural && s.Name != "" && next.Material == custodyv1.Material_MATERIAL_DIAMOND: // "CZ diamond"
	case s.Nature > natural && s.Name != "" && strings.HasPrefix(next.Name, "crystal"): // "cubic zirconia crystals"
	case s.Material == custodyv1.Material_MATERIAL_OTHER && next.Material == custodyv1.Material_MATERIAL_PEARL: // "glass pearl"
		*s = Part{Material: next.Material, Nature: imitation, from: s.from}
	case s.isPaste() && next.Material != custodyv1.Material_MATERIAL_OTHER: // "paste diamond"
		*s = next
		s.Nature = imitation
	case next.isPaste() && s.Material != custodyv1.Material_MATERIAL_OTHER: // "diamond paste"
		s.Nature = imitation
	case next.Name == "enamel" && s.Material == custodyv1.Material_MATERIAL_GEM: // "turquoise enamel"
		*s = next
	case vocabulary.SpeciesGroup(pair) != "" && (slices.Contains(broadNames, next.Species) || pair == "padparadscha sapphire"):
		s.Species = pair
	default:
		return false
	}
	return true
}

// isVarietyOf reports whether the part and the next name may be one stone although words stand between them. Any
// qualifier may stand in a pearl's name, as in "akoya white cultured pearl", and only a nature in "rhodolite natural garnet".
func (s Part) isVarietyOf(next Part, between []token) bool {
	if s.Material != next.Material || s.Species == next.Species || s.Name != "" {
		return false
	}
	for i := 0; i < len(between); {
		meaning, length := kinds().phrase(between[i:])
		if part, n := parts().phrase(between[i:]); n > length {
			meaning, length = part, n
		}
		if natures[meaning] == 0 {
			if length = (passage{tokens: between}).qualifierAt(i); length == 0 || s.Material != custodyv1.Material_MATERIAL_PEARL {
				return false
			}
		}
		i += length
	}
	return true
}

// stonesOf reads one clause. Weights follow their stones unless the first weight stands before the first stone.
func stonesOf(clause []token) (found []Part) {
	var gaps [][]token // before each stone, and after the last
	from := 0
	absorbed := false // the last stone has both of its names
	for i := 0; i < len(clause); {
		s, length := stoneAt(clause[i:])
		if length <= 0 {
			i += max(-length, 1)
			continue
		}
		s.from = clause[i].index
		switch between, n := clause[from:i], len(found)-1; {
		case n < 0:
		case len(between) == 0:
			last := &found[n]
			last.Doubtful = last.Doubtful || s.mayImitate(*last)
			s.Doubtful = last.mayImitate(s)
			absorbed = last.absorb(s)
		case !absorbed && found[n].isVarietyOf(s, between) && found[n].absorb(s):
			gaps[n], absorbed = slices.Concat(gaps[n], between), true
		default:
			absorbed = false
		}
		if !absorbed {
			found, gaps = append(found, s), append(gaps, clause[from:i])
		}
		i += length
		found[len(found)-1].to = clause[i-1].index + 1
		from = i
	}
	if found == nil {
		return nil
	}
	gaps = append(gaps, clause[from:])
	weightsFirst := weightIn(gaps[0], false) != 0
	for i := range found {
		s, before, after := &found[i], gaps[i], gaps[i+1]
		s.qualify(before)
		s.Count = cmp.Or(countBefore(before), countIn(after))
		if s.Micrograms = weightIn(after, true); weightsFirst {
			s.Micrograms = weightIn(before, false)
		}
		if i == len(found)-1 {
			s.qualify(after)
		}
	}
	return found
}

// qualify takes nature, stage and treatments from the words beside a stone's name.
func (s *Part) qualify(tokens []token) {
	for i := 0; i < len(tokens); {
		meaning, length := kinds().phrase(tokens[i:])
		if part, n := parts().phrase(tokens[i:]); n > length {
			meaning, length = part, n
		}
		treatment, treatmentLength := treatments().phrase(tokens[i:])
		negated := slices.Contains([]string{"no", "not", "non", "un"}, tokenAt(tokens, i-1).text)
		nature := natures[meaning]
		switch {
		case meaning == noWord && tokens[i].text != "style" || nature != 0 && negated:
			s.Doubtful = true
		case meaning == "cvd", meaning == "flame-fusion":
			s.Nature = max(s.Nature, labGrown)
		case meaning == "rough":
			s.Rough = true
		case nature != 0 && s.Material != custodyv1.Material_MATERIAL_OTHER && tokens[i].text != "mined" && !isLabReport(tokens[i:]):
			s.Nature = max(s.Nature, nature)
		case treatment != "" && len(tokens[i].text) > 2 || treatmentLength > 1:
			s.Treated = s.Treated || !negated && saysTreated(joinTokens(tokens[i:i+treatmentLength]))
			if length = treatmentLength; treatment != noWord && treatment != filler && !negated && !slices.Contains(s.Treatments, treatment) {
				s.Treatments = append(s.Treatments, treatment)
			}
		}
		i += max(length, 1)
	}
}

// saysTreated reports whether a phrase says that stones are treated, but not how.
func saysTreated(phrase string) bool {
	return slices.Contains([]string{"treated", "enhanced", "clarity enhanced", "color enhanced", "colour enhanced"}, phrase)
}

func isLabReport(tokens []token) bool {
	next := tokenAt(tokens, 1).text
	return tokens[0].text == "lab" && (strings.HasPrefix(next, "cert") || next == "report" || next == "tested" || next == "graded")
}

// annotate adds a clause that follows a stone and names none.
func (s *Part) annotate(clause []token) {
	if slices.ContainsFunc(clause, func(t token) bool { return t.text == "metal" }) {
		return
	}
	s.qualify(clause)
	s.Micrograms = cmp.Or(s.Micrograms, weightIn(clause, len(clause) == 1))
	s.Count = cmp.Or(s.Count, countIn(clause))
}

// weightIn returns the only weight in carats among tokens. With bare, a decimal number that
// stands first and has no unit is one. A weight for each stone is not that of the line.
func weightIn(tokens []token, bare bool) (micrograms uint64) {
	for i, t := range tokens {
		next := tokenAt(tokens, i+1)
		if slices.Contains([]string{"each", "ea", "equivalent", "dew"}, t.text) || (t.text == "x" || t.text == "×") && Unit(tokenAt(tokens, i+2).text) == "ct" {
			return 0
		}
		isBare := bare && i == 0 && strings.ContainsAny(t.text, ".,") && !next.isNumber && next.text != "x" && next.text != "×" &&
			next.text != "%" && Unit(next.text) == "" && MassUnit(next.text) == "" && next.text != "cm"
		if !t.isNumber || MassUnit(next.text) != "ct" && !isBare {
			continue
		}
		weight := weightAt(tokens, i)
		if weight == 0 || endsRange(tokens, i) || micrograms != 0 {
			return 0
		}
		micrograms = weight
	}
	return micrograms
}

// weightAt reads the number or fraction that ends at a token as carats. It returns 0 if the weight is unclear.
func weightAt(tokens []token, at int) (micrograms uint64) {
	number := tokens[at].text
	if tokenAt(tokens, at-1).text == "/" && at >= 2 {
		number = tokens[at-2].text + "/" + number
		if whole := tokenAt(tokens, at-3); whole.isNumber && len(whole.text) == 1 {
			number = whole.text + " " + number
		}
	}
	micrograms, err := Weight(number, small)
	if err != nil || mayBeThousands.MatchString(number) {
		return 0
	}
	return micrograms
}

// mayBeThousands matches a number such as "10,000", whose comma may stand before decimals or between thousands.
var mayBeThousands = lazyregexp.New(`^[1-9]\d*,\d{3}$`)

// endsRange reports whether a number is the last of "0.5-0.6", "5-30", "0.5 to 0.6" or "1/4-1/2". Tokens have no hyphens.
func endsRange(tokens []token, at int) bool {
	isFraction := tokenAt(tokens, at-1).text == "/"
	if isFraction {
		at -= 2
	}
	before, earlier := tokenAt(tokens, at-1), tokenAt(tokens, at-2)
	switch {
	case before.text == "to":
		return earlier.isNumber || MassUnit(earlier.text) == "ct"
	case !before.isNumber:
		return false
	case isFraction: // "1 1/2" is one number
		return earlier.text == "/"
	case strings.ContainsAny(before.text, ".,"):
		return true
	}
	low, _ := strconv.ParseFloat(before.text, 64)
	high, _ := strconv.ParseFloat(strings.ReplaceAll(tokens[at].text, ",", "."), 64)
	return low < high && earlier.text != "x"
}

// countBefore finds "12" before "round diamonds", if it begins the clause.
func countBefore(tokens []token) uint32 {
	if count := countIn(tokens); count != 0 || len(tokens) == 0 || !isDigits(tokens[0].text) || len(tokens[0].text) > 4 {
		return count
	}
	for _, t := range tokens[1:] {
		if t.text != "x" && colours().byKey[t.text] == "" && shapes().byKey[t.text] == "" && kinds().byKey[t.text] == "" &&
			!slices.Contains([]string{"lab", "laboratory", "grown", "created"}, t.text) || t.joined && len(t.text) <= 2 && t.text != "x" {
			return 0
		}
	}
	count, _ := Count(tokens[0].text)
	return count
}

// countIn finds "12 pcs".
func countIn(tokens []token) uint32 {
	for i, t := range tokens {
		if next := tokenAt(tokens, i+1).text; t.isNumber && (next == "pcs" || next == "pc" || next == "stones") {
			count, _ := Count(t.text)
			return count
		}
	}
	return 0
}

// MoreParts ends the text of a bill that is incomplete.
const MoreParts = "other parts unknown"

var treatmentWords = map[string]string{
	"H": "heated", "O": "oiled", "N": "untreated", "L": "laser drilled", "F": "filled", "HP": "HPHT", "R": "irradiated", "U": "diffused",
	"D": "dyed", "C": "coated", "B": "bleached", "I": "impregnated", "S": "stabilised", "W": "waxed", "FH": "flux healed",
}

// TreatmentWords returns an AGTA code in words that Stones reads.
func TreatmentWords(code string) string { return cmp.Or(treatmentWords[code], "treatment "+code) }
