package format

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// PlatingKey is the private detail in which an import keeps the platings that no other detail shows.
const PlatingKey = "plated with"

// PlatingKaratKey is the private detail with the karat of a gold plating, such as "14K".
const PlatingKaratKey = "karat of plating"

// ApproximateKey is the private detail with a telling.ShopNotes.WeightCaveat.
const ApproximateKey = "weight caveat"

// The caveats for each kind of weight. The name on an invoice brings them into the buyer's book.
var (
	stonesCaveat = telling.ShopNotes{ApproximateStones: true}.WeightCaveat()
	itemCaveat   = telling.ShopNotes{ApproximateItem: true}.WeightCaveat()
)

// withoutWeightCaveats returns a supplier's name for goods without the caveats at its end, which each paper adds anew.
func withoutWeightCaveats(name string) string {
	return strings.TrimSuffix(strings.TrimSuffix(name, ", "+itemCaveat), ", "+stonesCaveat)
}

// caratsHeader matches a header under which a bare number is carats.
var caratsHeader = lazyregexp.New(`(?i)\b(carats?|cts?|ct?tw|tcw|tdw|(dia(mond)?|stone|gem)s? (wt|weight))\b`)

// noteApproximations adds what a name or a cell says of the exactness of weights.
func noteApproximations(notes *telling.ShopNotes, header, text string) {
	isApproximateCell := parse.AreApproximateCarats(text) && caratsHeader.MatchString(header)
	if isApproximateCell || strings.Contains(text, stonesCaveat) || parse.HasApproximateCarats(text) {
		notes.ApproximateStones = true
	}
	if strings.Contains(text, itemCaveat) || parse.HasApproximateGrams(text) {
		notes.ApproximateItem = true
	}
}

// platingKaratIn returns the karat of a gold plating, if all cells that give one agree.
func platingKaratIn(cells []noteCell) int {
	var karats []int
	for _, c := range cells {
		if c.header == PlatingKaratKey {
			c.header = PlatingKey
		}
		for _, fineness := range parse.FinenessesOfGoldPlating(c.header, c.text) {
			karats = append(karats, telling.Karats[uint64(fineness/10)])
		}
	}
	if karats == nil || slices.Min(karats) != slices.Max(karats) {
		return 0
	}
	return karats[0]
}

// noteCell is a private detail, or a name, which has no header.
type noteCell struct{ header, text string }

// ShopNotesIn reads what the ledger cannot record from the names and private details of goods. Each text is a name,
// or details in JSON.
func ShopNotesIn(texts ...string) (notes telling.ShopNotes) {
	all := strings.Join(texts, "\n")
	notes.Gold = layerIn(all)
	var cells []noteCell
	read := func(header, text string) {
		cells = append(cells, noteCell{header, text})
		noteApproximations(&notes, header, text)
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
	if notes.Gold != "" || slices.Contains(notes.Platings(), custodyv1.Metal_METAL_GOLD) {
		notes.PlatingKarat = platingKaratIn(cells)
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
	if !containsAny(strings.ToLower(notes), "plat", "filled", "vermeil", "gp", "gf") { // much faster than saysPlated
		return ""
	}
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
