package parse

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Statement is what one sentence says of a piece's materials, and all of it that was not understood.
type Statement struct {
	// Metals and Parts are those that the sentence asserts.
	Metals []Alloy
	Parts  []Part
	// Note has a treatment or origin that is said without a stone.
	Note     Part
	Weighing Weighing
	// NoteIsOfStone means that Note.Places stand among a stone's traits: "Burma / red / heated".
	NoteIsOfStone bool

	Unknown  []string // words that no table has
	Suspect  []string // those of them that are likely to be a material
	Brands   []string // those that stand before a stone, and may be the trade name of a grown one
	Hedged   []string // materials that are named and not asserted: "garnet or citrine"
	Unnamed  []string // parts without a material: "jewels"
	Settings []string // words that imply a stone: "solitaire"
	Accents  []string // words that imply small white stones: "pavé"
	Growth   []string // words of growth or imitation
	Amounts  []string // weights and counts that no part was given

	// Qualifiers are known words beside a precious material that may make it a look or a surface: "ruby-colored".
	// That material is among the Hedged.
	Qualifiers []string
	// UnknownNeighbors are those of the Unknown words that stand beside a precious material.
	UnknownNeighbors []string
	// SettingNeighbors are the metals and other materials beside a stone. Only a piece has a place for them.
	SettingNeighbors []string

	// Tones are the metals that are named as a color or a look: "gold-look".
	Tones []Alloy

	Toned       bool // a metal is named as a color
	FittingOnly bool // each metal is that of a clasp, hook or post
	Total       bool // its weights are said to be totals
	Plural      bool // it names several stones of a kind
	Watch       bool
	Stoneless   bool // it says that there are no stones: "plain gold"
	Namesake    bool // it explains the name of the piece
	Listing     bool // it names materials, and no article
}

var (
	// "A plain gold band" and "no stones missing" are said of pieces with stones.
	stoneless = lazyregexp.New(`(?i)(\b(no|without( any)?) (gem|stone|gemstone)s?|\bstone(less|[ -]free)|\b(metal only|all[ -]metal)|` +
		`(^|[,;] )plain( (\w+ ){0,3}(gold|silver|sterling|platinum|metal|\d+kt?))?)( hoops| earrings| studs| at all)? *([.,;!)]|$)`)
	namesake = lazyregexp.New(`(?i)\bnamed (for|after)\b`)

	lineBreaks    = strings.NewReplacer(`\n`, "\n", "_x000D_", "", "•", "\n", " w/o ", " without ", " w/", " with ")
	abbreviations = []string{"ct", "cts", "ctw", "tw", "wt", "kt", "approx", "dia", "no", "syn", "sim", "imit"}
)

// Sentences splits plain text at line breaks and at the ends of sentences.
func Sentences(text string) (all []string) {
	text = lineBreaks.Replace(text) + "\n"
	from := 0
	for i := range len(text) {
		ends := text[i] == '\n'
		if (text[i] == '.' || text[i] == '!' || text[i] == '?') && text[i+1] == ' ' {
			word := text[len(strings.TrimRightFunc(text[:i], unicode.IsLetter)):i]
			ends = len(word) != 1 && !slices.Contains(abbreviations, strings.ToLower(word))
		}
		if ends {
			if one := strings.TrimSpace(text[from : i+1]); one != "" {
				all = append(all, one)
			}
			from = i + 1
		}
	}
	return all
}

// ReadStatement reads one sentence of a name or description.
func ReadStatement(text string) *Statement {
	st := &Statement{}
	text = spellMarks(text)
	tokens := tokenize(residueGrade.ReplaceAllString(text, "heated"))
	freeCutDiamonds(tokens)
	s := termsOf(tokens)
	s.joinMarks()
	s.putUnitsLast()
	if len(text) > descriptionBytesMax {
		st.Unnamed = []string{"…"}
	}
	s.noteGrowth(st, text)
	inDoubt := s.checkNeighbors(st)
	s.dropLooks(st)
	s.dropHedged(st, strings.Contains(text, "?"))
	for _, n := range inDoubt {
		s.hedge(st, n.from, n.to, metalTerm, stoneTerm)
	}
	s = s.nameDiamonds(st)
	s.noteWords(st)
	s.readGrams(st) // before dropRepeats hides the stone of "diamond weight 0.3 grams"
	s.dropRepeats()
	if s.has(metalTerm, platingTerm) {
		st.Metals = append(scanMetalTokens(s.metalTokens()).found, hedgedPlatings(tokens, st)...)
	}
	s.readParts(st)
	if st.Parts != nil || st.Hedged == nil && !s.has(hedgeTerm, voidTerm) && !strings.Contains(text, "?") {
		note, isOfStone := readOrigins(tokens, st.Parts, false)
		st.Note.Countries, st.Note.Places, st.Note.Cultivation = note.Countries, note.Places, note.Cultivation
		st.NoteIsOfStone = isOfStone
	}
	st.Stoneless = stoneless.MatchString(text)
	st.Namesake = (st.Hedged != nil || st.Parts != nil) && namesake.MatchString(text)
	return st
}

// hedgedPlatings returns the platings that only a "for" hedges: "14K gold hoops for everyday wear, gold plated brass".
func hedgedPlatings(tokens []token, st *Statement) []Alloy {
	if st.Hedged == nil {
		return nil
	}
	s := termsOf(tokens)
	if slices.ContainsFunc(s, func(t term) bool { return t.is(hedgeTerm, orTerm, voidTerm) && t.text() != "for" }) {
		return nil
	}
	return slices.DeleteFunc(scanMetalTokens(s.metalTokens()).found, func(a Alloy) bool { return !a.Plating })
}

// freeCutDiamonds keeps the stone of "diamond cut in India" from being read as the finish of a diamond-cut chain.
func freeCutDiamonds(tokens []token) {
	p := passage{tokens: tokens}
	for i := range tokens {
		if p.word(i) != "cut" || p.word(i-1) != "diamond" || p.word(i+1) != "in" {
			continue
		}
		at := i + 2
		if p.word(at) == "the" {
			at++
		}
		if place, _ := p.placeAt(at); place != "" {
			tokens[i].text = "polished"
		}
	}
}

type sentence []term

// at returns the zero term beyond either end.
func (s sentence) at(i int) term {
	if i < 0 || i >= len(s) {
		return term{}
	}
	return s[i]
}

func (s sentence) has(classes ...string) bool {
	return slices.ContainsFunc(s, func(t term) bool { return t.is(classes...) })
}

// blank stands for a term that must not be read.
var blank = term{plainTerm, []token{{text: "_", isWord: true}}}

// qualifiersMax is the most terms that are looked at before a name.
const qualifiersMax = 10

// head returns the term that the one at i qualifies: "diamond" in "simulated black and white diamond".
func (s sentence) head(i int) term {
	for end := i + qualifiersMax; i < end; {
		i++
		if t := s.at(i); !t.is(traitTerm, natureTerm, treatmentTerm, placeTerm, lookTerm) && !s.joinsTraits(i) {
			return t
		}
	}
	return term{}
}

func (s sentence) joinsTraits(i int) bool {
	word := s.at(i).first()
	return (word == "and" || word == "&") && s.at(i-1).is(traitTerm) && s.at(i+1).is(traitTerm) && !s.at(i-2).is(stoneTerm)
}

// joinMarks makes metal of the numbers that are a fineness: "925", and "18ct" beside gold.
func (s sentence) joinMarks() {
	isGold := func(t term) bool {
		return t.is(metalTerm) && (strings.Contains(t.first(), "gold") || metals().byKey[t.first()] == "gold")
	}
	hasGold := slices.ContainsFunc(s, isGold)
	for i, t := range s {
		switch next := s.at(i + 1); {
		case !t.is(numberTerm):
		case isInThousandths(t.first()):
			if s.isFineness(i) {
				s[i].class = metalTerm
			} else if stampOf(t.first()) != 0 {
				s[i].class = unknownTerm
			}
		case karats[t.first()] != 0 && next.is(caratTerm) && hasGold &&
			(isGold(s.at(i-1)) || !s.head(i+1).is(stoneTerm) && !s.at(i-1).is(stoneTerm)) &&
			s.at(i-1).first() != "/":
			s[i].class = metalTerm
			s[i+1].class = metalTerm
		case stampOf(t.first()) != 0 && !next.is(caratTerm) &&
			(s.at(i-1).is(metalTerm) || s.head(i).is(metalTerm) || s.at(i-2).is(metalTerm) && !s.isCount(i) || len(s) == 1 || t.first() == "925"):
			s[i].class = metalTerm
		}
	}
}

// noteGrowth finds words of growth or imitation, whatever they are said of.
func (s sentence) noteGrowth(st *Statement, text string) {
	for i, t := range s {
		var p Part
		switch {
		case t.is(stoneTerm):
			p, _ = stoneAt(t.tokens)
			p.Doubtful = p.isPaste() && p.Name != "glass"
		case t.is(unknownTerm):
			p.Doubtful = isMisspelledGrowth(t.first()) || shorthand().byKey[t.first()] == "laboratory-grown" && s.head(i).is(stoneTerm, unknownTerm)
		case !t.is(natureTerm):
		case t.text() == "shell" && !s.head(i).is(stoneTerm):
			s[i].class = unnamedTerm
		case t.text() == "lab" && isLabReport(slices.Concat(t.tokens, s.at(i+1).tokens)),
			t.text() == "created" && s.at(i-1).first() == "first" && !s.has(stoneTerm, unnamedTerm, settingTerm),
			t.text() == "created" && slices.Contains([]string{"by", "to", "for", "with", "from"}, s.at(i+1).first()):
			s[i] = blank
		default:
			p.qualify(t.tokens)
			p.Doubtful = p.Doubtful || p.Nature == 0 && t.first() != "mined"
		}
		if p.Doubtful || p.Nature > natural && p.Nature != custodyv1.Nature_NATURE_CULTURED {
			st.Growth = append(st.Growth, t.text())
		}
	}
	if st.Growth == nil && (s.has(unknownTerm, natureTerm, stoneTerm) && TopicsOf(text).Has(Growth) || GrownCode(text)) {
		st.Growth = []string{strings.ToValidUTF8(text[:min(len(text), 60)], "")}
	}
}

// dropLooks removes the materials that only lend their name: "gold-tone", "silver dial".
func (s sentence) dropLooks(st *Statement) {
	for i, t := range s {
		next := s.at(i + 1)
		isLook := next.is(lookTerm) && s.at(i+2).first() != "shipping" || next.first() == "like" || next.first() == "inspired"
		isColor := s.at(i-1).first() == "color" || s.at(i-1).first() == "colour"
		switch {
		case t.is(metalTerm) && (isLook && next.first() != "box" || isColor) && !t.tokens[0].isNumber:
			st.Tones = append(st.Tones, scanMetalTokens(t.tokens).found...)
			if st.Toned = true; s.at(i-1).is(metalTerm) || s.at(i-2).is(metalTerm) && s.at(i-1).is(traitTerm) {
				s.hedge(st, i-2, i+1, metalTerm) // "18K gold color"
			}
			s[i] = blank
		case t.text() == "emerald" && (next.first() == "cut" || next.first() == "shape") && s.head(i).is(stoneTerm):
			s[i] = term{traitTerm, blank.tokens}
		case t.is(stoneTerm) && (isLook || isColor && i == 1),
			t.text() == "emerald" && (next.is(settingTerm, accentTerm) || s.head(i).is(stoneTerm) || strings.HasSuffix(s.at(i-1).text(), "diamond")): // a cut too
			s.hedge(st, i, i+1, stoneTerm)
		}
	}
}

// hedge removes the terms of some classes from a range, and notes them.
func (s sentence) hedge(st *Statement, from, to int, classes ...string) {
	for i := max(from, 0); i < min(to, len(s)); i++ {
		if s[i].is(classes...) {
			st.Hedged = append(st.Hedged, s[i].text())
			s[i] = blank
		}
	}
}

// unknownWordsMax is the most unknown words after which a sentence is still taken to be about the piece.
const unknownWordsMax = 4

// dropHedged removes the materials that the sentence names without saying that the piece has them.
func (s sentence) dropHedged(st *Statement, isQuestion bool) {
	all := []string{metalTerm, stoneTerm, natureTerm, treatmentTerm}
	if isQuestion || s.has(voidTerm) {
		s.hedge(st, 0, len(s), all...)
	}
	unknown := 0
	for i, t := range s {
		switch t.class {
		case unknownTerm:
			if unknown++; unknown == unknownWordsMax+1 {
				s.hedge(st, i, len(s), all...)
			}
		case hedgeTerm:
			if s.at(i + 1).is(platingTerm) {
				s[i+1] = blank
			}
			s.hedge(st, i, len(s), all...)
		case mountTerm:
			s.hedge(st, 0, len(s), stoneTerm)
			st.Unnamed = append(st.Unnamed, t.text())
		case orTerm:
			for _, side := range []term{s.at(i - 1), s.at(i + 1), s.head(i)} {
				switch {
				case side.is(platingTerm):
					s.hedge(st, 0, len(s), metalTerm, platingTerm)
				case side.is(numberTerm, caratTerm):
					s.hedge(st, 0, len(s), caratTerm)
				case side.is(all...) && !(s.at(i-1).is(traitTerm) && s.at(i+1).is(traitTerm)):
					s.hedge(st, 0, len(s), side.class)
				}
			}
			for _, class := range all {
				if s[:i].has(class) && s[i:].has(class) {
					s.hedge(st, 0, len(s), class)
				}
			}
		}
	}
}

func (s sentence) noteWords(st *Statement) {
	st.FittingOnly = s.has(metalTerm)
	st.Listing = s.has(metalTerm, stoneTerm)
	for i, t := range s {
		switch t.class {
		case unknownTerm:
			st.Unknown = append(st.Unknown, t.text())
			if s.head(i).is(stoneTerm) {
				st.Brands = append(st.Brands, t.text())
			}
			if s.isSuspect(i) {
				st.Suspect = append(st.Suspect, t.text())
			}
		case unnamedTerm:
			if !s.at(i-1).is(stoneTerm, metalTerm, numberTerm) {
				st.Unnamed = append(st.Unnamed, t.text())
			}
		case settingTerm:
			st.Settings = append(st.Settings, t.text())
		case accentTerm:
			st.Accents = append(st.Accents, t.text())
		case traitTerm:
			if impliesStone(t, s.at(i+1)) && !s.head(i).is(metalTerm) {
				st.Settings = append(st.Settings, t.text())
			}
		case stoneTerm:
			st.Plural = st.Plural || strings.HasSuffix(t.text(), "s")
		case plainTerm, caratTerm:
			st.Total = st.Total || strings.HasPrefix(t.first(), "total") ||
				strings.HasSuffix(t.text(), "w") && t.is(caratTerm)
		case watchTerm:
			st.Watch = true
		case metalTerm:
			st.FittingOnly = st.FittingOnly && s.head(i).is(metalTerm, fittingTerm)
		}
		if t.is(unknownTerm, watchTerm, fittingTerm) || t.is(plainTerm) && t.first() != "mm" {
			st.Listing = false
		}
	}
}

// impliesStone reports whether a trait is a cut, a grade, or a color that no metal has.
func impliesStone(t, next term) bool {
	return next.first() == "cut" || strings.HasSuffix(t.text(), " cut") ||
		slices.ContainsFunc(stoneTraits, func(word string) bool { return t.text() == word || t.text() == word+"s" }) ||
		clarities().byKey[t.first()+next.first()] != "" && next.is(numberTerm)
}

var stoneTraits = strings.Fields("baguette marquise princess asscher trillion briolette brilliant gia igi blue green red purple violet orange black")

// metalTokens hides the numbers that are neither a fineness nor a weight.
func (s sentence) metalTokens() (tokens []token) {
	for i, t := range s {
		if t.is(numberTerm) && massUnits().byKey[s.at(i+1).first()] == "" || t.is(stoneTerm) {
			t = blank
		}
		tokens = append(tokens, t.tokens...)
	}
	return tokens
}

// isCount reports whether the number at i counts the stones that follow it.
func (s sentence) isCount(i int) bool {
	last := i // of the words that only praise the stones
	for last < i+qualifiersMax && (isAdjective(s.at(last+1)) || s.at(last+1).first() == "," && last > i && !s[last].is(jointTerm)) {
		last++
	}
	head := s.head(last)
	number := cmp.Or(numberWords[s[i].first()], s[i].first())
	before := s.at(i - 1)
	return head.is(stoneTerm) && strings.HasSuffix(head.text(), "s") && isDigits(number) && len(number) < 4 && len(s.at(i+1).first()) > 1 &&
		(i == 0 || before.is(jointTerm, settingTerm) && before.first() != "/" || slices.Contains(countLeads, before.first()))
}

var countLeads = []string{"of", "by", "has", "features", "featuring", "holds"}

var adjective = lazyregexp.New(`^(old|bright|tiny|little|fiery|\w{3,}(ed|ly|ling|ning|ant|ful|ate|ous))$`)

func isAdjective(t term) bool {
	return t.is(traitTerm, lookTerm) || t.is(plainTerm, unknownTerm, settingTerm) && adjective.MatchString(t.text())
}

// stoneTokens returns what may be read as a stone or as said of one, and the weights among that.
func (s sentence) stoneTokens() (tokens []token, weights []string) {
	isTerse := s.isTerse()
	counted := false // a count waits for its stone
	for i, t := range s {
		next := s.at(i + 1)
		keep := true
		counted = counted && !t.is(stoneTerm)
		switch t.class {
		case numberTerm:
			_, decimals, _ := strings.Cut(t.first(), ".")
			isWeight := next.is(caratTerm) || len(decimals) > 1 && s.at(i-1).is(stoneTerm) && next.is("", stoneTerm, jointTerm)
			isKarat := karats[t.first()] != 0 && s.at(i-1).first() != "/" // "9ct diamond ring"
			if isWeight {
				weights = append(weights, t.first()+" ct")
			}
			if s.isCount(i) {
				counted = true
				tokens = append(tokens, token{text: ","}, token{text: cmp.Or(numberWords[t.first()], t.first()), isNumber: true}, token{text: "pcs"})
				continue
			}
			keep = isWeight && !isKarat || next.first() == "/" || next.is(numberTerm) && (s.at(i+2).is(caratTerm) || s.at(i+2).first() == "/")
		case natureTerm:
			keep = s.head(i).is(stoneTerm) || s.at(i-1).is(stoneTerm, jointTerm) && next.is("", jointTerm) ||
				s.at(i-1).is(stoneTerm) && t.text() != "natural" && t.text() != "created" ||
				next.first() == "in" && s.at(i+2).is(placeTerm)
		case platingTerm:
			keep = !s.at(i-1).is(metalTerm) && (s.head(i).is(stoneTerm) || isTerse)
		case jointTerm:
			keep = !s.joinsTraits(i) && !counted
		case settingTerm:
			if keep = false; t.text() == "set with" {
				tokens = append(tokens, t.tokens[1])
			}
		case treatmentTerm:
			keep = s.isTreatment(i)
		case stoneTerm, traitTerm, caratTerm:
		default:
			keep = false
		}
		if !keep {
			t = blank
		}
		tokens = append(tokens, t.tokens...)
	}
	return tokens, weights
}

// isTerse reports whether a sentence names neither a metal nor a piece, so that all of it is about stones.
func (s sentence) isTerse() bool {
	return !s.has(metalTerm) && !slices.ContainsFunc(s, func(t term) bool { return kinds().byKey[t.first()] == "jewelry" })
}

// isTreatment reports whether the word of treatment at i is said of a stone, unlike that in "keep away from heat".
func (s sentence) isTreatment(i int) bool {
	return strings.HasSuffix(s[i].text(), "ed") || s[i].first() == "hpht" || s.head(i).is(stoneTerm) ||
		s.at(i-1).is("", stoneTerm, jointTerm, treatmentTerm) && s.at(i+1).is("", jointTerm, treatmentTerm)
}

// hasCaratRange reports whether the sentence has "0.5 to 0.6 ct".
func (s sentence) hasCaratRange() bool {
	for i, t := range s {
		if t.first() == "to" && s.at(i-1).is(numberTerm, caratTerm) && s.at(i+1).is(numberTerm) && s.at(i+2).is(caratTerm) {
			return true
		}
	}
	return false
}

// readParts keeps amounts only if each weight has its stone, and no weight may be the total of several kinds.
func (s sentence) readParts(st *Statement) {
	if !s.has(stoneTerm, caratTerm, treatmentTerm) {
		return
	}
	tokens, weights := s.stoneTokens()
	if st.Parts = stonesIn(tokens); st.Parts == nil && st.Hedged == nil {
		st.Note = annotationIn(tokens)
	}
	weighed := 0
	isClear := !s.isOfEach() && !s.hasCaratRange() && st.Hedged == nil
	if isClear && len(weights) == 1 && len(st.Parts) == 0 && !s.hasWord(ofDiamonds) {
		st.Weighing.Stones = s.totalCarats(st)
	} else if isClear && len(weights) == 1 && len(st.Parts) == 1 && st.Parts[0].Micrograms == 0 && st.Parts[0].Material != custodyv1.Material_MATERIAL_OTHER && st.Total {
		st.Parts[0].Micrograms = s.totalCarats(st)
	}
	for _, p := range st.Parts {
		if p.Micrograms == 0 {
			continue
		}
		weighed++
		mayShare := func(o Part) bool {
			return o.Micrograms == 0 && !o.SameKind(p) && o.Material != custodyv1.Material_MATERIAL_OTHER && o.Material != custodyv1.Material_MATERIAL_PEARL
		}
		if s.hasWord(ofDiamonds) && len(weights) == 1 {
			isClear = isClear && p.Material == custodyv1.Material_MATERIAL_DIAMOND
		} else {
			isClear = isClear && (p.Count > 0 || !slices.ContainsFunc(st.Parts, mayShare))
		}
	}
	if isClear && weighed == len(weights) {
		if weighed == 0 {
			st.Amounts = append(st.Amounts, s.bareCarats()...)
		}
		return
	}
	st.Amounts = append(st.Amounts, weights...)
	if weights == nil && slices.ContainsFunc(st.Parts, func(p Part) bool { return p.Count > 0 }) {
		st.Amounts = append(st.Amounts, "the number of stones")
	}
	for i := range st.Parts {
		st.Parts[i].Micrograms = 0
		st.Parts[i].Count = 0
	}
}
