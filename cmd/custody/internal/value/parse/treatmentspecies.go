package parse

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

var (
	// jadeType captures the word before the letters, the letters, and the word after them: "Type B", "B+C", "C-jade".
	jadeType = lazyregexp.New(`(?i)(\b(?:type|grade|class)[ :-]*)?\b([A-D](?: *(?:[+&/, ]|and) *[A-D])*)\b([ -]*(?:type|grade|jade(?:ite)?)\b)?`)
	// jadeMeanings has the jade trade's meaning of each type first, and then the meaning of the same letters as AGTA codes.
	// Type A allows wax. Some dealers call a doublet type D.
	jadeMeanings = map[string][]string{
		"a": {"untreated", "waxed"}, "b": {"bleached and impregnated", "bleached"}, "c": {"dyed", "coated"},
		"bc": {"bleached, impregnated and dyed", "bleached and coated"},
	}

	fillerGrade  = lazyregexp.New(`(?i)\bF[1-3]\b`) // oil or resin in an emerald, but glass in a ruby
	rangeToLevel = lazyregexp.New(`(?i) +to +(minor|moderate|significant)\b`)
	loneR        = lazyregexp.New(`(?i)\bR\b`)
	glassFilling = lazyregexp.New(`(?i)\b(glass|lead|bismuth)[ -]*(fill|glass)|\bfill\w* with (\w+ )?glass\b`)
)

// SpellOutTreatments replaces the grades and letters that have their own meaning for a kind of stone with words that
// Treatments reads. The stone is a species, or "jade". If the text can mean several things for that stone, the result
// is empty, and meanings has the choices, the likeliest first.
func SpellOutTreatments(text, stone string) (spelled string, meanings []string) {
	switch stone {
	case "jade", "jadeite", "nephrite":
		if text, meanings = spellOutJade(text); meanings != nil {
			return "", meanings
		}
	case "emerald":
		return spellOutEmerald(text)
	}
	if isDegreeAlone(text) {
		return "", []string{"heated", "oiled", "filled"}
	}
	return text, nil
}

func spellOutJade(text string) (spelled string, meanings []string) {
	at := jadeType.FindStringSubmatchIndex(text)
	if at == nil {
		return text, nil
	}
	before, letters, after := text[:at[0]], text[at[4]:at[5]], text[at[1]:]
	key := strings.ReplaceAll(Key(letters), "and", "")
	isCalledType := at[2] >= 0 || at[6] >= 0
	isCertain := key != "a" && (isCalledType || strings.Contains(letters, "+")) && !jadeType.MatchString(after)
	switch meanings = jadeMeanings[key]; {
	case meanings == nil:
		return "", []string{"dyed", "bleached, impregnated and dyed"}
	case isCertain:
		return before + meanings[0] + after, nil
	}
	return "", meanings
}

func spellOutEmerald(text string) (spelled string, meanings []string) {
	if loneR.MatchString(text) {
		return "", []string{"resin", "irradiated"}
	}
	text = rangeToLevel.ReplaceAllString(fillerGrade.ReplaceAllString(text, "oil"), ", $1")
	if isDegreeAlone(text) { // laboratories grade only the filling of an emerald
		text += ", oil"
	}
	return text, nil
}

// isDegreeAlone reports whether a text says how strong a treatment is, but not which treatment.
func isDegreeAlone(text string) bool {
	if !HasDegree(text) {
		return false
	}
	codes, err := Treatments(WithoutDenials(text))
	return codes == "" && err == nil
}

// SaysGlassFilled reports whether a text names glass as a stone's filler. AGTA's code F and the word "filled" do not,
// because they also cover the residue that heating leaves in a ruby or sapphire.
func SaysGlassFilled(text string) bool { return glassFilling.MatchString(text) }

// RecordsTreatments reports whether recorded codes cover all that a text names. Healing with flux is a kind of filling.
func RecordsTreatments(recorded, named []string) bool {
	return !slices.ContainsFunc(named, func(code string) bool {
		return !slices.Contains(recorded, code) && !(code == "F" && slices.Contains(recorded, "FH"))
	})
}
