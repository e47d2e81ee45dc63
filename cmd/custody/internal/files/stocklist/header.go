package stocklist

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

//go:embed headers.txt
var headersTable string

// candidate is one thing that a header may mean.
type candidate struct {
	field *field
	rank  int  // the lower, the more surely it is the column for this field
	weak  bool // only if the cells fit
}

var candidates = sync.OnceValue(func() map[string][]candidate {
	all := map[string][]candidate{}
	rank := 0
	for name, headers := range parse.Entries(headersTable) {
		for _, header := range headers {
			rank++
			key := strings.Join(headerWords(header), "")
			if key = shorter.Replace(key); !slices.ContainsFunc(all[key], func(c candidate) bool { return c.field.name == name }) {
				all[key] = append(all[key], candidate{fieldNamed(name), rank, strings.HasSuffix(header, "?")})
			}
		}
	}
	return all
})

var (
	signsAsWords = strings.NewReplacer("#", " no ", "°", "o ", "%", " pct ", "US$", " usd ", "HK$", " hkd ", "$", " dollar ", "€", " eur ", "£", " gbp ", "₹", " inr ")
	shorter      = strings.NewReplacer("number", "no", "num", "no", "nr", "no", "colour", "color", "certificate", "cert", "percentage", "pct", "percent", "pct",
		"weight", "wt", "carats", "ct", "carat", "ct", "cts", "ct")
	// prefixes add nothing to a header.
	prefixes = []string{"diamond", "dia", "stone", "gemstone", "gem", "products", "product", "item", "variant", "attribute", "meta"}
)

func headerWords(text string) []string { return parse.Words(signsAsWords.Replace(text)) }

// header is what the top of a column says.
type header struct {
	key         string
	candidates  []candidate
	unit        string // as cell.Unit gives it, or %
	currency    string // sign or code
	topics      parse.Topics
	callsRemark bool // it says note, remark or comment
	saysEach    bool // or "per stone", "average" and the like
}

const headerBytesMax = 120

func readHeader(text string) (h header) {
	if len(text) > headerBytesMax {
		return h
	}
	all := headerWords(text)
	var bare, withCarat []string // without units; without the currency only
	for _, word := range all {
		isMeaningful := func() bool {
			return word != "1" && word != "in" && word != "en" || word == "in" && all[len(all)-1] == word
		}
		switch {
		case word == "dollar":
			h.currency = "$"
			continue
		case slices.Contains(headerCurrencies, word):
			h.currency = word
			continue
		case word == "pct":
			h.unit = "%"
		case parse.Unit(word) != "" && parse.Unit(word) != "pcs" && parse.Unit(word) != "_":
			h.unit = parse.Unit(word)
		case isMeaningful(): // at the end, inches
			bare = append(bare, word)
		}
		withCarat = append(withCarat, word)
	}
	if h.currency != "" && len(bare) == 0 && !slices.Contains(withCarat, "1") { // EUR/ct
		withCarat = append([]string{"price"}, withCarat...)
	}
	h.key = shorter.Replace(strings.Join(all, ""))
	h.callsRemark = remarkHeader.MatchString(h.key)
	h.saysEach = eachHeader.MatchString(h.key)
	for _, words := range [][]string{all, withCarat, bare} {
		if h.candidates = lookUp(shorter.Replace(strings.Join(words, ""))); h.candidates != nil {
			break
		}
	}
	return h
}

// headerCurrencies are not all of ISO 4217, which has words such as ALL and TOP.
var headerCurrencies = strings.Fields("usd eur euro gbp chf inr rs hkd cny rmb jpy krw thb aed ils cad aud nzd sgd zar rub lkr brl mxn sek nok dkk pln 元 円 美元 руб")

func lookUp(key string) []candidate {
	if found := candidates()[key]; found != nil {
		return found
	}
	for _, prefix := range prefixes {
		if rest, ok := strings.CutPrefix(key, prefix); ok && len(rest) > 1 && candidates()[rest] != nil {
			return candidates()[rest]
		}
	}
	return nil
}

// isUnit tells whether a cell under a header holds a unit only, such as "(mm)" or "USD/ct".
func isUnit(text string) bool {
	words := headerWords(text)
	return len(words) > 0 && !slices.ContainsFunc(words, func(w string) bool {
		return parse.Unit(w) == "" && !slices.Contains(headerCurrencies, w) && !slices.Contains([]string{"pct", "dollar", "per", "kg", "cm", "in", "oz"}, w)
	})
}

// IsHeader tells whether an import may take a header for one of Columns.
func IsHeader(text string) bool {
	return readHeader(text).candidates != nil || readRole(text).meaning != ""
}

// isAboutOtherThings reports whether a header is about money, sizes or anything else that is no part of the goods.
func (c *column) isAboutOtherThings() bool {
	return c.isAside() || c.topics.Has(parse.Purchase) || c.currency != "" || c.unit == "mm" || c.unit == "%"
}
