package parse

import (
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Topics is a set of subjects that a header or cell touches on. A topic is a reason to ask, never a fact to sign.
type Topics uint16

// The topics. Those from Grams on are found in headers only.
const (
	Jewelry Topics = 1 << iota
	Metal
	Growth
	Stage
	Treatment
	Ownership

	Grams     // a weight that may include metal
	OtherUnit // a unit of weight that Weight does not read
	Stone     // the cells name the kind of stone
	Purchase
	Sale // an entry means that the row is sold
	Pearl
	Affirms // "yes" is the usual case, as under "Natural" or "Owned"
	Party   // the cells name people or firms
	Aside   // the column is not there to say what the goods are
)

var topicNames = map[string]Topics{
	"jewelry": Jewelry, "metal": Metal, "growth": Growth, "stage": Stage, "treatment": Treatment, "ownership": Ownership,
	"grams": Grams, "other-unit": OtherUnit, "stone": Stone, "purchase": Purchase, "sale": Sale, "pearl": Pearl,
	"affirms": Affirms, "party": Party, "aside": Aside,
}

// Has reports whether t has any of the given topics.
func (t Topics) Has(topics Topics) bool { return t&topics != 0 }

// stem is a part of a text's words. A space at either end marks a word boundary.
type stem struct {
	text   string
	topics Topics // none for a phrase that hides the stems inside it
}

// stemIndex holds stems by their first stemBytesMin bytes.
type stemIndex map[string][]stem

const stemBytesMin = 3

var (
	cellStems   = loadStems("topics")
	headerStems = loadStems("topics", "header-topics")
	hallmark    = lazyregexp.New(` ((9|10|14|18|22|24) ?(k|kt|karat)[wyr]?g?|k(9|10|14|18|22|24)[wyrp]g|(pt|sv|au|ag) ?(375|585|750|850|900|916|925|950|999)) `)
	camelCase   = lazyregexp.New(`(\p{Ll})(\p{Lu}|\d)`)
	negations   = []string{" no", " not", " non", " without", " ohne", " nicht", " sans", " sin", " без", " не", "无", "非"}
)

func loadStems(names ...string) func() stemIndex {
	return sync.OnceValue(func() stemIndex {
		index := stemIndex{}
		for _, name := range names {
			for topic, patterns := range Entries(tableText(name)) {
				for _, pattern := range patterns {
					text := spaced(pattern)
					if strings.HasPrefix(pattern, "*") {
						text = text[1:]
					}
					if strings.HasSuffix(pattern, "*") {
						text = text[:len(text)-1]
					}
					index[text[:stemBytesMin]] = append(index[text[:stemBytesMin]], stem{text, topicNames[topic]})
				}
			}
		}
		return index
	})
}

func spaced(text string) string { return " " + strings.Join(Words(text), " ") + " " }

// find returns the topics of a spaced text, and separately those that follow a negation.
func (index stemIndex) find(text string) (plain, negated Topics) {
	for at := 0; at+stemBytesMin <= len(text); at++ {
		var found Topics
		hidden := 0
		for _, s := range index[text[at:at+stemBytesMin]] {
			if !strings.HasPrefix(text[at:], s.text) {
				continue
			}
			found |= s.topics
			if s.topics == 0 {
				hidden = len(s.text)
			}
		}
		switch {
		case hidden > 0:
			at += hidden - 2
		case found == 0:
		case slices.ContainsFunc(negations, func(word string) bool { return strings.HasSuffix(text[:at], word) }):
			negated |= found
		default:
			plain |= found
		}
	}
	if hallmark.MatchString(text) {
		plain |= Jewelry
	}
	return plain, negated
}

// TopicsOf returns what a cell or title speaks of. "No heat" speaks of nothing.
func TopicsOf(text string) Topics {
	if !strings.ContainsFunc(text, unicode.IsLetter) || Link(text) {
		return 0
	}
	topics, _ := cellStems().find(spaced(text))
	return topics
}

// HeaderTopics returns what a header speaks of.
func HeaderTopics(text string) Topics {
	topics, negated := headerStems().find(spaced(camelCase.ReplaceAllString(text, "$1 $2")))
	if negated.Has(Treatment) {
		topics |= Affirms
	}
	return topics | negated
}

// HasUnknownWord reports whether a text has a word that no table knows. Codes with digits are not words.
func HasUnknownWord(text string) bool {
	if Link(text) {
		return false
	}
	var rest []string
	for field := range strings.FieldsSeq(text) {
		if !strings.ContainsAny(field, digits) || strings.ContainsFunc(field, isUnspacedScript) {
			rest = append(rest, Words(field)...)
		}
	}
	tables := []*table{kinds(), shapes(), colours(), clarities(), cuts(), treatments(), units(), signals(), places(), labs()}
	for len(rest) > 0 {
		n := min(len(rest), phraseWordsMax)
		for ; n > 0; n-- {
			key := strings.Join(rest[:n], "")
			if len(key) == 1 || slices.ContainsFunc(tables, func(t *table) bool { return t.byKey[key] != "" }) {
				break
			}
		}
		if n == 0 {
			return true
		}
		rest = rest[n:]
	}
	return false
}

func isUnspacedScript(r rune) bool { return unicode.Is(unicode.Lo, r) }

var (
	stages   = load("stages")
	statuses = load("statuses")
)

// StageWord reads "rough" or "polished".
func StageWord(text string) (string, error) {
	found, err := stages().read(text, "a stage")
	if err != nil || len(found) != 1 {
		return "", unknownWord{stages(), text, "a stage"}
	}
	return found[0], nil
}

// Owned reports whether a status or an owner's name says that the goods are the dealer's own stock.
// ok is false if it leaves that open, as "memo" does.
func Owned(text string) (own, ok bool) {
	found, err := statuses().read(text, "a status")
	if err != nil || len(found) != 1 {
		return false, false
	}
	return found[0] == "own", true
}

var (
	imitationWords = lazyregexp.New(`(?i)\b(lab(oratory)?[ -]?(created|made)|simulated|faux|fake|czs?|cubic zircon\w*|paste|rhinestones?|` +
		`glass|doublets?|triplets?|dblt|trplt|composite|reconstituted|sims?|simul|imit|syn|replica|created (stone|gem|gemstone)s?|` +
		`chatham|nexus|kyocera|swarovski)\b`)
	shopWords = lazyregexp.New(`(?i)\b(labor|glass (case|cabinet|shelf|counter|display))\b`)
)

// SaysNotNatural reports whether a remark has a word of growth or imitation. A code that may mean something else, as
// "lab" does, counts only beside a stone.
func SaysNotNatural(text string) bool {
	if !strings.ContainsFunc(text, unicode.IsLetter) || Link(text) {
		return false
	}
	text = shopWords.ReplaceAllString(text, ",")
	return TopicsOf(text).Has(Growth) || imitationWords.MatchString(text) ||
		slices.ContainsFunc(Stones(text), func(s Part) bool { return s.Nature > natural && s.Nature != custodyv1.Nature_NATURE_CULTURED })
}

var (
	shortTreatment = lazyregexp.New(`(?i)\b(enh|trtd|htd|irrad)\b`)
	treatedMetal   = lazyregexp.New(`(?i)\b(gold|silver|rhodium|pvd|e)[ -](filled|coated)\b|\bfilled with\b`)
)

// SaysTreated reports whether a text has a word for a treatment of stones, in full or abbreviated.
func SaysTreated(text string) bool {
	return AbbreviatesTreatment(text) || TopicsOf(text).Has(Treatment) && TopicsOf(treatedMetal.ReplaceAllString(text, ",")).Has(Treatment)
}

// AbbreviatesTreatment reports whether a text has a word such as the "enh" of "clarity enh".
func AbbreviatesTreatment(text string) bool {
	lower := strings.ToLower(text)
	mayMatch := strings.Contains(lower, "enh") || strings.Contains(lower, "td") || strings.Contains(lower, "irrad")
	return mayMatch && shortTreatment.MatchString(text)
}
