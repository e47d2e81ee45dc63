package format

import (
	"encoding/json"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// PlatingKey is the private detail in which an import keeps the platings that no other detail shows.
const PlatingKey = "plated with"

// ShopNotesIn reads what the ledger cannot record from the names and private details of goods. Each text is a name,
// or details in JSON.
func ShopNotesIn(texts ...string) (notes telling.ShopNotes) {
	all := strings.Join(texts, "\n")
	notes.Gold = layerIn(all)
	read := func(header, text string) {
		for _, metal := range parse.Platings(header, text) {
			notes = notes.WithPlating(metal)
		}
		notes.Oiled = notes.Oiled || saysOiled(text)
	}
	for _, text := range texts {
		var details map[string]string
		if !strings.HasPrefix(text, "{") || json.Unmarshal([]byte(text), &details) != nil {
			read("", text)
		}
		for header, cell := range details {
			read(header, cell)
		}
	}
	notes.Oiled = notes.Oiled && !doubtsOil.MatchString(all)
	return notes
}

var (
	// A bare "oil" counts only as a whole cell or after "treatment", because advice on care mentions oil too.
	namesOil = lazyregexp.New(`(?i)\boiled\b|\b(minor|moderate|(in)?significant|cedar(wood)?|treatments?:?) oil\b|^\s*oil(ing)?\s*$`)
	// doubtsOil matches any other filler, and a denial.
	doubtsOil = lazyregexp.New(`(?i)resin|epoxy|opticon|polymer|\bfill(er|ing)\b|\b(no|not|non|never|un)[ -]oil|\boil(ed)? ?(or\b|/|\?)`)
)

func saysOiled(text string) bool {
	return strings.Contains(strings.ToLower(text), "oil") && namesOil.MatchString(text)
}

// Before a ruby or sapphire, GF means glass filled.
var saysPlated = lazyregexp.New(`(?i)\b(no[nt]?[ -])?(?:\d\d? ?kt? )?(?:gold[ -]?(?:plated|plating|(filled))|vermeil|` +
	`\d\d ?kt? ?[ywr]?gp|(?:\d\dkt?)?[ywr]?(gf)( rub\w*| sap\w*)?)\b`)

// layerIn returns the word of the shop's notes for gold that may be plating, if they have exactly one.
func layerIn(notes string) (said telling.Layer) {
	for _, match := range saysPlated.FindAllStringSubmatch(notes, -1) {
		word := telling.Plated
		if match[4] != "" {
			continue
		} else if match[2]+match[3] != "" {
			word = telling.Filled
		}
		if match[1] != "" || said != "" && said != word {
			return ""
		}
		said = word
	}
	return said
}
