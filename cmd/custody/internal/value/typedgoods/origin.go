package typedgoods

import (
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	farmedIn = custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN
	grownIn  = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
)

var CultivationPrefix = lazyregexp.New(`(?i)^\s*(?:(farmed|cultured)|(?:lab(?:oratory)?[ -])?grown)[ -]in\b\s*`)

// CutCultivation splits "farmed in Japan" or "grown in India" into the kind and the rest. For other text the kind is zero.
func CutCultivation(text string) (kind custodyv1.OriginKind, rest string) {
	switch m := CultivationPrefix.FindStringSubmatch(text); {
	case m == nil:
		return 0, text
	case m[1] != "":
		return farmedIn, text[len(m[0]):]
	default:
		return grownIn, text[len(m[0]):]
	}
}

// CultivationOf returns the kind of origin that names the countries of goods that are not mined, or zero.
func CultivationOf(nature custodyv1.Nature) custodyv1.OriginKind {
	switch nature {
	case custodyv1.Nature_NATURE_CULTURED:
		return farmedIn
	case labGrown:
		return grownIn
	}
	return 0
}

// Origin is where the whole of a row came from, as its registrant states it.
type Origin struct {
	Kind      custodyv1.OriginKind
	Countries []string // ascending
}

// separators may stand between countries, beside spaces.
const separators = "/;,"

var errOrigin = errors.New("unknown, recycled, grandfathered, lab-grown, or every possible mining country as ISO 3166-1 codes such as BW or BW/ZA")

// ParseOrigin reads one word, unknown, recycled, grandfathered or lab-grown, or
// the possible mining countries: BW or Botswana, or BW/ZA where it may be either. Before
// the countries may stand by-product, farmed in or grown in. An error says what is expected.
func ParseOrigin(text string) (*Origin, error) {
	if strings.HasPrefix(text, "100") && parse.Key(text) == "100recycled" {
		text = "recycled"
	}
	if kind, rest := CutCultivation(text); kind != 0 {
		origin, err := ParseOrigin(rest)
		if err != nil || origin.Kind != custodyv1.OriginKind_ORIGIN_KIND_MINED {
			return nil, errors.New("every possible country, as in farmed in Japan or grown in IN/CN")
		}
		return &Origin{Kind: kind, Countries: origin.Countries}, nil
	}
	origin, err := parseOriginCodes(text)
	if err == nil {
		return origin, nil
	}
	names := strings.FieldsFunc(strings.ReplaceAll(text, " or ", "/"), func(r rune) bool { return strings.ContainsRune(separators, r) })
	for i, name := range names {
		var ok bool
		if names[i], ok = parse.Country(name); !ok {
			return nil, err
		}
	}
	return parseOriginCodes(strings.Join(names, "/"))
}

func parseOriginCodes(text string) (*Origin, error) {
	kind, rest := custodyv1.OriginKind_ORIGIN_KIND_MINED, text
	if first, after, _ := strings.Cut(text, " "); len(first) > 2 && !strings.ContainsAny(first, separators) {
		var ok bool
		if kind, ok = words.Lookup[custodyv1.OriginKind](first); !ok {
			return nil, errOrigin
		}
		rest = after
	}
	countries := strings.FieldsFunc(strings.ToUpper(rest), func(r rune) bool { return strings.ContainsRune(separators+" ", r) })
	slices.Sort(countries)
	countries = slices.Compact(countries)
	mined := kind == custodyv1.OriginKind_ORIGIN_KIND_MINED || kind == custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT
	unknown := slices.ContainsFunc(countries, func(code string) bool { return !ledger.IsCountry(code) })
	if unknown || mined != (len(countries) > 0) || len(countries) > ledger.CountriesMax {
		return nil, errOrigin
	}
	return &Origin{Kind: kind, Countries: countries}, nil
}

// Component gives the origin as the one component of an item of that mass.
func (o *Origin) Component(micrograms uint64) *custodyv1.OriginComponent {
	return &custodyv1.OriginComponent{
		Micrograms: micrograms,
		Kind:       o.Kind,
		Countries:  o.Countries,
	}
}

// Stated is the set of countries, and of mines, producers and refiners, that some goods name. Either may include "".
type Stated struct{ Countries, Names map[string]bool }

// Add adds those of a registration.
func (s *Stated) Add(goods *custodyv1.ItemRegister) {
	if s.Countries == nil {
		s.Countries, s.Names = map[string]bool{}, map[string]bool{}
	}
	add := func(set map[string]bool, values ...string) {
		for _, value := range values {
			set[value] = true
		}
	}
	add(s.Names, Makers(goods)...)
	add(s.Countries, goods.ProcessedIn, goods.CustomsOrigin, goods.ExportedFrom)
	for _, line := range append([]*custodyv1.BillLine{{Origin: goods.Origin}}, goods.Bill...) {
		for _, o := range line.Origin {
			add(s.Countries, o.Countries...)
			add(s.Names, o.Mine, o.Producer, o.Refiner, o.RefinerId)
		}
	}
}

// Makers returns the makers in the serials of a bar, as the ledger writes them.
func Makers(goods *custodyv1.ItemRegister) (makers []string) {
	for _, id := range goods.GetOutsideIds() {
		if id.Kind == custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL {
			makers = append(makers, id.Issuer)
		}
	}
	return makers
}
