package vocabulary

import (
	"cmp"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// Word gives the plain words for a value of any enum of an event, such as "laboratory-grown":
// the same ones wherever people read it. A zero value is "not declared"; a value that
// this version does not know is "unknown value" and its number.
func Word(value protoreflect.Enum) string {
	if value.Number() == 0 {
		return "not declared"
	}
	d := value.Descriptor().Values().ByNumber(value.Number())
	if d == nil {
		return "unknown value " + strconv.Itoa(int(value.Number()))
	}
	return wordOf(d)
}

func wordOf(value protoreflect.EnumValueDescriptor) string {
	return spellingOf(value).word
}

// Name is how a value is typed in a flag: NATURE_LAB_GROWN is lab-grown.
func Name(value protoreflect.EnumValueDescriptor) string {
	return spellingOf(value).name
}

// spelling has the results of Name and Word for one value.
type spelling struct{ name, word string }

// spellings caches each spelling by the value's descriptor. A large document asks for the same few a million times.
var spellings sync.Map

func spellingOf(value protoreflect.EnumValueDescriptor) spelling {
	if known, ok := spellings.Load(value); ok {
		return known.(spelling)
	}
	zero := value.Parent().(protoreflect.EnumDescriptor).Values().ByNumber(0)
	name := strings.TrimPrefix(string(value.Name()), strings.TrimSuffix(string(zero.Name()), "UNSPECIFIED"))
	name = strings.ReplaceAll(strings.ToLower(name), "_", "-")
	s := spelling{name: name, word: cmp.Or(words[value.Name()], spaced(name))}
	spellings.Store(value, s)
	return s
}

// Enum is a choice of the ledger's protocol.
type Enum interface {
	~int32
	protoreflect.Enum
}

// Choices lists the values of an enum, without the zero value.
func Choices[E Enum]() (all []E) {
	values := E(0).Descriptor().Values()
	for i := 1; i < values.Len(); i++ {
		all = append(all, E(values.Get(i).Number()))
	}
	return all
}

// India permits "laboratory-grown" in a disclosure, and not "lab-grown" (IS 19469:2025,
// Bureau of Indian Standards). The short form remains as input and as a value in JSON.
const grownShort, grownInFull = "lab-grown", "laboratory-grown"

// forPrograms has what programs read in place of a Word.
var forPrograms = map[string]string{
	grownInFull:              grownShort,
	"bought from a supplier": "bought from a non-member",
	"already in stock":       "stock held before joining",
}

// Value is Word for a field that programs read: it does not change with the wording.
func Value(value protoreflect.Enum) string {
	word := Word(value)
	return cmp.Or(forPrograms[word], word)
}

// InFull spells out for people what Value gives.
func InFull(value string) string {
	if value == grownShort {
		return grownInFull
	}
	return value
}

// ParseWord gives the value of an enum that Word or Value writes so, spaces or hyphens between
// the words; not ok if there is none.
func ParseWord[E Enum](word string) (value E, ok bool) {
	for _, choice := range Choices[E]() {
		if spaced(Word(choice)) == spaced(word) || spaced(Value(choice)) == spaced(word) {
			return choice, true
		}
	}
	return value, false
}

func spaced(s string) string { return strings.ReplaceAll(s, "-", " ") }

// words has the values that do not read as their Name with spaces.
var words = map[protoreflect.Name]string{
	"PRIVATE_FIELD_INVOICE":               "invoice number",
	"PRIVATE_FIELD_REPORT_REFERENCE":      "reference of the report",
	"SUSPEND_REASON_BREACH":               "breach of the association's rules",
	"REVOKE_REASON_COMPROMISED":           "in the hands of somebody else",
	"REVOKE_REASON_LEFT":                  "its user left",
	"MATERIAL_OTHER":                      "other material",
	"NATURE_LAB_GROWN":                    grownInFull,
	"GROWTH_CVD":                          "CVD",
	"GROWTH_HPHT":                         "HPHT",
	"METAL_OTHER":                         "other metal",
	"ACQUISITION_BOUGHT_FROM_NON_MEMBER":  "bought from a supplier",
	"ACQUISITION_STOCK_BEFORE_JOINING":    "already in stock",
	"ACQUISITION_TRADE_IN":                "trade-in",
	"ORIGIN_KIND_BY_PRODUCT":              "mined as a by-product",
	"ORIGIN_KIND_LAB_GROWN":               grownInFull,
	"ORIGIN_KIND_FARMED_IN":               "farmed",
	"ORIGIN_KIND_GROWN_IN":                "grown",
	"EVIDENCE_SOURCE_MATCHED":             "source-matched",
	"STATE_OWNERSHIP_NONE":                "not owned by a state",
	"STATE_OWNERSHIP_MINORITY":            "a state owns a minority",
	"STATE_OWNERSHIP_MAJORITY":            "a state owns the majority",
	"STATE_OWNERSHIP_UNKNOWN":             "state ownership unknown",
	"OUTSIDE_ID_KIND_HUID":                "HUID",
	"OUTSIDE_ID_KIND_SGTIN":               "SGTIN",
	"PROCESS_DISASSEMBLE":                 "take apart",
	"MODE_TITLE":                          "title only",
	"OUTSIDE_REASON_SOLD":                 "ownership passed on",
	"OUTSIDE_REASON_MEMO":                 "out on memo",
	"OUTSIDE_REASON_CONSUMER":             "sold to a consumer",
	"OUTSIDE_REASON_SERVICE":              "out for service",
	"OUTSIDE_REASON_CARRIER":              "with a carrier",
	"OUTSIDE_REASON_LOAN":                 "out on loan",
	"DOCUMENT_KIND_KIMBERLEY_CERTIFICATE": "Kimberley certificate",
	"DOCUMENT_KIND_SELF_CERTIFICATION":    "self-certification",
	"DOCUMENT_KIND_G7_CERTIFICATE":        "G7 certificate",
	"DOCUMENT_KIND_LOCATION_AT_DATE":      "location at a date",
	"ATTEST_WITHDRAW_REASON_RETRACTED":    "retracted by its issuer",
	"HOLD_AUTHORITY_SANCTIONS":            "sanctions authority",
}

// WithArticle puts "a" or "an" before a word of the vocabulary.
func WithArticle(word string) string {
	if strings.IndexAny(word, "aeiouAEIO") == 0 {
		return "an " + word
	}
	return "a " + word
}
