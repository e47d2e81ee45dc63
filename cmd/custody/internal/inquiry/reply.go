package inquiry

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Reply is what a supplier wrote about one material.
type Reply struct {
	Source    string // one of Sources; empty beside countries means mined
	Countries string // every possible one: Botswana/Canada
	Producer  string
	Refiner   string
	RefinerID string
}

// Sources are the choices for Reply.Source.
var Sources = []string{"mined", "recycled", "laboratory-grown", "unknown"}

// Origin is a Reply that was understood. The book stores it as JSON.
type Origin struct {
	Kind      custodyv1.OriginKind `json:"kind,omitzero"` // zero if the supplier does not know
	Countries []string             `json:"countries,omitzero"`
	Producer  string               `json:"producer,omitzero"`
	Refiner   string               `json:"refiner,omitzero"`
	RefinerID string               `json:"refiner_id,omitzero"`
}

const (
	mined    = custodyv1.OriginKind_ORIGIN_KIND_MINED
	recycled = custodyv1.OriginKind_ORIGIN_KIND_RECYCLED
	grown    = custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
)

var (
	kinds = map[string]custodyv1.OriginKind{
		"mined": mined, "newlymined": mined, "recycled": recycled, "scrap": recycled,
		"laboratorygrown": grown, "labgrown": grown, "labcreated": grown, "synthetic": grown, "cvd": grown, "hpht": grown,
	}
	unknownWords = []string{"unknown", "notknown", "dontknow", "donotknow", "wedonotknow", "notapplicable", "none"}
	// unmined have an ISO 3166-1 code, and neither mines nor gem gravel.
	unmined   = []string{"AQ", "BV", "GI", "HM", "MC", "VA"}
	refinerID = regexp.MustCompile(`^CID[0-9]{6}$`)
)

// isUnknown reports whether a cell says nothing. NA alone is Namibia's code too, so Parse asks about it.
func isUnknown(text string) bool {
	key := parse.Key(text)
	return key == "" || key == "na" || slices.Contains(unknownWords, key)
}

// Parse reads a reply. It refuses what could mean two things. Errors are placed at source, countries or refiner-id.
func (r Reply) Parse() (o Origin, err error) {
	for _, text := range []*string{&r.Countries, &r.Producer, &r.Refiner} {
		*text = norm.NFC.String(*text) // some programs save accents apart from their letters
	}
	kind, named := kinds[parse.Key(r.Source)]
	if !named && !isUnknown(r.Source) {
		return o, fault.New(fault.Invalid, "source", "the source %.40q is none of %s", r.Source, telling.List(Sources, "or"))
	}
	if inPlace := kinds[parse.Key(r.Countries)]; inPlace != 0 && inPlace != mined && cmp.Or(kind, inPlace) == inPlace {
		kind = inPlace
	} else if o.Countries, err = parseCountries(r.Countries); err != nil {
		return o, err
	}
	switch {
	case kind == grown:
		return Origin{Kind: grown}, nil
	case o.Countries != nil && kind == recycled:
		return o, fault.New(fault.Invalid, "countries", "recycled material has no country of mining: expected one or the other")
	case o.Countries != nil && !named && parse.Key(r.Source) != "":
		return o, fault.New(fault.Invalid, "source", "the source is unknown, but a country of mining is named: expected one or the other")
	case o.Countries != nil:
		o.Kind = mined
	case kind == recycled: // mined without a country is no origin
		o.Kind = recycled
	}
	o.Producer = telling.NameIn(known(r.Producer))
	o.Refiner = telling.NameIn(known(r.Refiner))
	o.RefinerID = strings.ToUpper(words.Unspaced(known(r.RefinerID)))
	switch {
	case o.RefinerID != "" && !refinerID.MatchString(o.RefinerID):
		return o, fault.New(fault.Invalid, "refiner-id", "%.40q is no RMI id: expected CID and six digits", r.RefinerID)
	case o.RefinerID != "" && o.Refiner == "":
		return o, fault.New(fault.Missing, "refiner", "the RMI id %s needs the refiner's name beside it", o.RefinerID)
	}
	return o, nil
}

func known(text string) string {
	if isUnknown(text) {
		return ""
	}
	return words.OneLine(text)
}

func parseCountries(text string) ([]string, error) {
	invalid := func(why string) error { return fault.New(fault.Invalid, "countries", "%.60q %s", text, why) }
	if isUnknown(text) && !strings.EqualFold(strings.TrimSpace(text), "NA") {
		return nil, nil
	}
	for _, word := range parse.Words(text) {
		if len(word) == 2 && word != "or" && (word == "na" || parse.TradeCode(word) != "") && !isName(text) {
			return nil, invalid("can mean two things: expected the country's name in full")
		}
	}
	codes, err := parse.Countries(strings.ReplaceAll(text, "'", "’")) // as in the names of the Unicode CLDR
	switch {
	case err != nil || len(codes) == 0 || len(codes) > ledger.CountriesMax:
		return nil, invalid("is no country: expected a name such as Botswana, several such as Botswana/Canada, or unknown")
	case slices.Contains(codes, "CD") && slices.Contains(codes, "CG") && slices.ContainsFunc(betweenCountries.Split(text, -1), isCongo):
		return nil, invalid("can mean two things: expected Congo-Kinshasa or Congo-Brazzaville")
	case slices.ContainsFunc(codes, func(code string) bool { return slices.Contains(unmined, code) }):
		return nil, invalid("has no mines: expected the country of mining, or unknown")
	}
	return codes, nil
}

var betweenCountries = regexp.MustCompile(`[/;,()&|]| (or|and|-) `)

// isCongo reports whether text is the name that two countries share.
func isCongo(text string) bool { return parse.Key(text) == "congo" }

// isName reports whether text is one country's name, which may have short words in it.
func isName(text string) bool {
	_, ok := parse.Country(text)
	return ok && len(strings.TrimSpace(text)) > 2
}

// IsZero reports whether the origin says nothing.
func (o Origin) IsZero() bool { return o.Kind == 0 && o.Producer == "" && o.Refiner == "" }

// String describes the origin: "mined in Botswana or Canada, producer Example Mining".
func (o Origin) String() string { return o.Of("") }

// Of is like String for a material as a request names it. Pearls are not mined.
func (o Origin) Of(material string) string {
	verb := "mined"
	if strings.HasSuffix(material, "pearl") {
		verb = "harvested"
	}
	var names []string
	for _, code := range o.Countries {
		names = append(names, telling.Country(code))
	}
	place := words.After(verb+" in ", telling.List(names, "or"))
	refiner := words.Join(" ", o.Refiner, o.RefinerID)
	return words.Join(", ", cmp.Or(place, words.InFull(o.Kind), "origin unknown"),
		words.After("producer ", o.Producer), words.After("refiner ", refiner))
}
