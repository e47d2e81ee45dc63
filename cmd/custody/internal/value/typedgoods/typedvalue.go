package typedgoods

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary/spelling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A typed value that is in the ledger's own form is taken as it is. Any other is read like a cell
// of a list, but refused where an import would ask a question or keep a part privately.

var (
	typedCarats = orAsCell(parse.Carats, func(text string) (uint64, error) {
		return parse.Weight(text, parse.Style{Decimal: parse.Point})
	})
	typedLength  = orAsCell(parse.Millimetres, parse.Length)
	typedPercent = orAsCell(parse.PlainPercent, parse.Percent)
)

func orAsCell[N uint32 | uint64](exact, cell func(string) (N, error)) func(string) (N, error) {
	return func(text string) (N, error) {
		value, err := exact(text)
		// A plain number that is not exact has too many digits, and is not rounded.
		if err != nil && strings.Trim(text, "0123456789.") != "" {
			if value, err := cell(text); err == nil && value > 0 {
				return value, nil
			}
		}
		return value, err
	}
}

// graded reads a word of a description. It leaves an unknown word for the ledger's rules to refuse.
func graded(cell func(string) (string, error), field func(*custodyv1.Description) *string) func(*Goods, string) error {
	return func(g *Goods, text string) error {
		alone := &custodyv1.Description{}
		*field(alone) = spaced(text)
		spelling.Description(alone)
		value := *field(alone)
		if word, err := cell(value); err == nil && word != "" && word != "other" && word != value && !isPermitted(alone) {
			value = word
		}
		*field(g.description()) = value
		return nil
	}
}

func isPermitted(d *custodyv1.Description) bool {
	stone := Goods{
		Material: diamond, Nature: custodyv1.Nature_NATURE_NATURAL, Description: d,
		Mass: &custodyv1.Mass{Micrograms: parse.MicrogramsPerCarat, Basis: custodyv1.MassBasis_MASS_BASIS_STATED},
	}
	r, err := stone.Registration(custodyv1.Acquisition_ACQUISITION_TRADE_IN)
	if err == nil {
		_, err = Check(r)
	}
	return err == nil
}

// Treatments reads the trade's words, such as "heated" or "H(b)", or AGTA codes with the year of their list: H+O@2020.
func Treatments(text string) (*custodyv1.Treatments, error) {
	if codes, year, ok := strings.Cut(text, "@"); ok {
		list, err := strconv.ParseUint(year, 10, 32)
		if err != nil {
			return nil, errors.New("expected codes and the year of the list, such as H+O@2020")
		}
		return &custodyv1.Treatments{List: uint32(list), Codes: slices.Compact(slices.Sorted(strings.SplitSeq(codes, "+")))}, nil
	}
	text = spaced(text)
	if parse.RulesOutOneTreatment(text) {
		return nil, fmt.Errorf("this rules out only one treatment; to confirm that the stone is untreated, write %q, "+
			"and otherwise name its treatment or leave this out", text+", no other treatment")
	}
	codes, err := parse.Treatments(text)
	if errors.Is(err, parse.ErrNoWord) { // "no heat, minor oil"
		codes, err = parse.Treatments(parse.WithoutDenials(text))
	}
	if err != nil || codes == "" {
		return nil, errors.New("expected a treatment such as heated, oiled, flux healed or filled, or AGTA codes such as H+O@2020")
	}
	return &custodyv1.Treatments{List: TreatmentList, Codes: strings.Fields(codes)}, nil
}

// TreatmentsOf is like Treatments, but also takes the grades that depend on the species, such as an emerald's F1 or
// jade's "type B". It refuses a letter that has several meanings for the species.
func TreatmentsOf(text, species string) (*custodyv1.Treatments, error) {
	if strings.Contains(text, "@") { // the year of a list says that these are AGTA's codes
		return Treatments(text)
	}
	spelled, meanings := parse.SpellOutTreatments(spaced(text), species)
	if meanings != nil {
		return nil, fmt.Errorf("this has several meanings for %s; write what the report says, such as %q or %q", cmp.Or(species, "these goods"), meanings[0], meanings[1])
	}
	return Treatments(spelled)
}

// Material reads a material. For the name of a gem, the error says where that name belongs.
// The format words one setting, as in "--%s %s".
func Material(text, format string) (custodyv1.Material, error) {
	material, err := words.Parse[custodyv1.Material](text)
	if kind, _ := parse.ReadKind(text); err != nil && kind.Material == gem && kind.Species != "" {
		err = fmt.Errorf("that is a species; write "+format+" "+format, "material", "gem", "species", strings.ReplaceAll(kind.Species, " ", "_"))
	}
	return material, err
}

// CountryCode parses a country's name or ISO 3166-1 code.
func CountryCode(text string) (string, error) {
	if code, ok := parse.Country(text); ok {
		return code, nil
	}
	return "", errors.New("expected an ISO 3166-1 code of two letters such as BE, or a country's name")
}

// TreatmentList is the year that registrations name for the AGTA codes of ledger/vocabulary.
const TreatmentList = 2024
