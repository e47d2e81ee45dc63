package origin

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// This file finds listed countries and firms in free text. Only the plainest denials pass, because a missed name gives
// a false paper, and a needless warning can be undone.

// nameWordsMax bounds the words of a name that is looked for in a text.
const nameWordsMax = 4

var (
	// countryCode needs a word before most codes, since BY, IR, KP and MM have other meanings. RU-12 is a stock number.
	countryCode    = lazyregexp.New(`\b(?i:origin|from|country|source|mined in)\W+(?:is )?([A-Z]{2,3}|ru)\b|\b(RUS?)\b(-?\d)?`)
	answeredNo     = lazyregexp.New(`(?i)[:?]+\s*(no|none)\s*([;,]|\.?$)`)
	betweenClauses = lazyregexp.New(`[.;,:!?()]`)
	// usStatement has the verbs of the US ban, which suppliers quote.
	usStatement = lazyregexp.New(`(?i)mined, extracted, produced,? or manufactured,?( wholly or in part,?)?`)
	contraction = lazyregexp.New(`n['’]t\b`)

	// These match words in small letters, with one space between them.
	hedge = lazyregexp.New(`\b(except|excepting|exception|but|apart|besides|other than|unless|mostly|mainly|partly|however|although|false|untrue)\b|` +
		`\bno (these|they|this|it|we|our|the|from|mined)\b`)
	confirmation = lazyregexp.New(`^(we (hereby )?(confirm|certify|declare)( that)? )?(all )?`)
	compliance   = lazyregexp.New(`^((we|all|the|these|our|goods|stones|diamonds|are|is|fully) )*(comply|complies|compliant|in compliance) with ` +
		`((the|all|us|eu|uk|g7|and) )*(sanctions|ban) (on|against) `)
	furtherAssurance = lazyregexp.New(`conflict free and | and ((fully|are|is) )*(comply|complies|compliant|in compliance) with ` +
		`((the|all|applicable|current|us|eu|uk|g7|and) )*(sanctions|regulations|requirements)$`)
	style = lazyregexp.New(`\brussian ((cut )?settings?|wedding (ring|band)s?)\b`)

	negations = strings.Fields("no not non none never neither without free")
	// denialWords are all that a plain denial has beside one negation and the names that it denies.
	denialWords = strings.Fields("we our the these this it they goods stones diamonds gems gold metal material materials any " +
		"is are was were do does did has have been from of in or nor mined origin originate originates originated come comes " +
		"contain contains buy source sourced deal trade sell use rough")

	// furtherPlaces has towns and adjectives that point to a country, though a column of countries does not take them.
	furtherPlaces = map[string]string{
		"moscow": "RU", "st petersburg": "RU", "saint petersburg": "RU", "smolensk": "RU", "arkhangelsk": "RU", "mirny": "RU",
		"udachny": "RU", "udachnaya": "RU", "yakutsk": "RU", "sakha": "RU", "yakut": "RU", "yakutian": "RU", "siberian": "RU", "russians": "RU",
		"belarusian": "BY", "minsk": "BY", "iranian": "IR", "tehran": "IR", "yangon": "MM", "mandalay": "MM",
	}

	// stems find names in languages that inflect them, or that write no spaces. No denial is understood there.
	stems = []struct{ stem, name string }{
		{"росси", "Russia"}, {"якут", "Russia"}, {"俄罗斯", "Russia"}, {"俄羅斯", "Russia"}, {"ロシア", "Russia"}, {"러시아", "Russia"},
		{"алрос", "Alrosa"}, {"красцветмет", "Krastsvetmet"},
	}
)

// listedCountry returns the name of the country that a place is in, if the built-in rules list it.
func listedCountry(place string) string {
	codes, _ := parse.Countries(cmp.Or(furtherPlaces[place], place))
	if len(codes) != 1 || !builtin.Mentions(codes, nil) {
		return ""
	}
	return telling.Country(codes[0])
}

// listedAs returns the country or firm that some words are, as a mention keeps it, if rules or a list have it.
func (n *OwnNames) listedAs(name string) string {
	if len(name) <= 3 || strings.ContainsFunc(name, unicode.IsDigit) { // such words are no names
		return ""
	}
	listed, isKnown := n.listed[name]
	if isKnown {
		return listed
	}
	if listed = listedCountry(name); listed == "" {
		// Lists have many everyday words as names, so a single word counts only if the built-in rules have it.
		if match := n.match(name); match.IsCertain && (match.InRules || strings.Contains(name, " ")) {
			listed = match.Listed
		}
	}
	n.listed[name] = listed
	return listed
}

// spellCodes replaces the codes of listed countries with their names.
func spellCodes(text string) string {
	return countryCode.ReplaceAllStringFunc(text, func(found string) string {
		m := countryCode.FindStringSubmatch(found)
		code, isNumber := m[1]+m[2], m[3] != ""
		if country := listedCountry(code); country != "" && !isNumber {
			return strings.TrimSuffix(found, code) + country
		}
		return found
	})
}

// listedInText returns the listed countries and firms in a text, apart from those of a plain denial such as "no Russian goods".
func (n *OwnNames) listedInText(text string) (all []string) {
	text = usStatement.ReplaceAllString(text, "mined")
	text = contraction.ReplaceAllString(answeredNo.ReplaceAllString(spellCodes(text), " $1;"), " not")
	var denied []string
	isHedged := strings.Contains(text, "*") // a footnote may take a denial back
	for _, clause := range betweenClauses.Split(text, -1) {
		clause = strings.Join(parse.Words(clause), " ")
		isHedged = isHedged || hedge.MatchString(clause)
		clause = furtherAssurance.ReplaceAllString(confirmation.ReplaceAllString(clause, ""), "")
		clause = compliance.ReplaceAllString(clause, "no ")
		names, others := n.sortWords(strings.Fields(style.ReplaceAllString(clause, "style")))
		if isDenial := len(others) == 1 && slices.Contains(negations, others[0]); isDenial {
			denied = append(denied, names...)
		} else {
			all = append(all, names...)
		}
	}
	if isHedged {
		all = append(all, denied...)
	}
	for _, s := range stems {
		if strings.Contains(strings.ToLower(text), s.stem) {
			all = words.AppendOnce(all, cmp.Or(n.listedAs(strings.ToLower(s.name)), s.name))
		}
	}
	return all
}

// sortWords returns the listed names in a clause, and its other words that are no denialWords.
func (n *OwnNames) sortWords(rest []string) (names, others []string) {
	for len(rest) > 0 {
		count := min(len(rest), nameWordsMax)
		for count > 1 && n.listedAs(strings.Join(rest[:count], " ")) == "" {
			count--
		}
		if name := n.listedAs(strings.Join(rest[:count], " ")); name != "" {
			names = words.AppendOnce(names, name)
		} else if !slices.Contains(denialWords, rest[0]) {
			others = append(others, rest[0])
		}
		rest = rest[count:]
	}
	return names, others
}
