package typedgoods

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Edit returns goods with some values replaced. What is not named stays to the microgram, unless it cannot hold any
// more, like the mine of a laboratory-grown stone. The line right after the last is added, and one with an empty material is
// dropped. hasItems says that items are set in the piece, so that its bill does not give its weight.
// An error names its value. The ledger's rules are left to the caller.
func Edit(present *custodyv1.ItemRegister, changes Values, hasItems bool) (*custodyv1.ItemRegister, error) {
	return (&editor{keepsGross: hasItems}).apply(present, changes)
}

// Restate is Edit for a revision of rules version 5. The lines keep their order, and the result says which were
// dropped. setItems has the mass of each item that is set in the piece, or nil where that mass is unknown.
func Restate(
	present *custodyv1.ItemRegister, changes Values, setItems []*custodyv1.Mass,
) (*custodyv1.ItemRegister, []*custodyv1.DroppedLine, error) {
	e := &editor{keepsOrder: true, setItems: setItems}
	goods, err := e.apply(present, changes)
	return goods, e.dropped, err
}

func (e *editor) apply(present *custodyv1.ItemRegister, changes Values) (*custodyv1.ItemRegister, error) {
	e.left = changes.Against(ValuesOf(present))
	g := proto.CloneOf(present)
	for i, place := range Places(g) {
		e.read(PlaceNames[i], func(text string) (err error) {
			if *place = ""; text != "" {
				*place, err = CountryCode(text)
			}
			return err
		})
	}
	e.read("hs", func(text string) error {
		g.HsCode = parse.TariffCode(text)
		return nil
	})
	for _, name := range NumberNames {
		e.read(name, func(text string) error { return replaceNumbers(g, name, text) })
	}
	if proto.Size(g.Description) == 0 {
		g.Description = nil
	}
	if g.Form == custodyv1.Form_FORM_PIECE {
		e.piece(g)
	} else {
		e.loose(g)
	}
	for _, name := range slices.Sorted(maps.Keys(e.left)) {
		e.fail(name, "these goods have no such value")
	}
	return g, e.err
}

// Against returns the values that differ from the present ones.
func (v Values) Against(present Values) Values {
	changed := Values{}
	for name, text := range v {
		if text = strings.TrimSpace(text); strings.EqualFold(text, unknownValue) && !strings.HasSuffix(name, "material") {
			text = ""
		}
		if old, known := present[name]; text != old || !known {
			changed[name] = text
		}
	}
	return changed
}

// editor applies each changed value once, and keeps the first error.
type editor struct {
	keepsGross bool              // the weight of a piece is not compared with its lines
	keepsOrder bool              // no line moves into the gap of a dropped line
	setItems   []*custodyv1.Mass // see Restate

	dropped []*custodyv1.DroppedLine
	left    Values
	prefix  string // of the current line
	err     error
}

// read calls set if a value has changed, and reports whether it has.
func (e *editor) read(name string, set func(text string) error) bool {
	name = e.prefix + name
	text, changed := e.left[name]
	if delete(e.left, name); changed && e.err == nil {
		e.err = ValueError(name, text, set(text))
	}
	return changed
}

func (e *editor) fail(name, message string) {
	e.err = cmp.Or[error](e.err, fault.New(fault.Invalid, e.prefix+name, "%s", message))
}

func replaceNumbers(g *custodyv1.ItemRegister, name, text string) error {
	g.OutsideIds = slices.DeleteFunc(g.OutsideIds, func(id *custodyv1.OutsideId) bool { return strings.HasSuffix(words.Of(id.Kind), name) })
	if text == "" {
		return nil
	}
	typed := &Goods{}
	for one := range strings.SplitSeq(text, ", ") {
		if !strings.Contains(one, ":") {
			one = strings.Replace(one, " ", ":", 1)
		}
		if err := keys[keyIndex(name)].read(typed, one); err != nil {
			return err
		}
	}
	g.OutsideIds = append(g.OutsideIds, typed.OutsideIDs...)
	return nil
}

func (e *editor) loose(g *custodyv1.ItemRegister) {
	l := AsLine(g)
	before := materialValue(l)
	e.line(l, 1, 1)
	switch {
	case l.Mass == nil:
		e.fail("weight", "loose goods need a weight")
	case l.Metal != 0:
		e.fail("material", "loose metal needs its fineness, as in gold 18k")
	case l.NatureUnknown:
		e.fail("nature", "say whether they are natural; have loose stones tested first")
	}
	if materialValue(l) != before {
		g.FinenessPermyriad = 0
	}
	SetLine(g, l)
	g.EqualPieces = g.EqualPieces && g.Form == parcel && g.Mass.GetMicrograms()%uint64(max(g.Count, 1)) == 0
}

func (e *editor) piece(g *custodyv1.ItemRegister) {
	before := max(g.Count, 1)
	e.read("count", func(text string) error {
		count, err := strconv.ParseUint(text, 10, 32)
		if err != nil || count == 0 || count > ledger.PiecesMax {
			return errors.New("expected the number of pieces")
		}
		g.Count = unlessEqual(uint32(count), 1)
		g.CountBasis = 0
		return nil
	})
	pieces := max(g.Count, 1)
	g.Mass = scaledMass(g.Mass, before, pieces)
	e.read("bill-incomplete", func(text string) (err error) {
		if g.BillIncomplete, err = strconv.ParseBool(text); err != nil {
			return errors.New("expected true or false")
		}
		return nil
	})
	weighed := e.weight(&g.Mass, pieces)
	metals := e.bill(g, before)
	if e.err == nil && !e.keepsGross {
		e.settleGross(g, weighed, metals)
	}
}

// bill edits, adds and drops lines. It returns the lines of metal whose weight was not typed.
func (e *editor) bill(g *custodyv1.ItemRegister, piecesBefore uint32) (metals []*custodyv1.BillLine) {
	next := len(g.Bill) // the index that a further line must have
	for i := range ledger.BillLinesMax {
		e.prefix = LinePrefix(i + 1)
		material, named := e.left[e.prefix+"material"]
		_, weighed := e.left[e.prefix+"weight"]
		if i == len(g.Bill) {
			g.Bill = append(g.Bill, nil)
		}
		switch {
		case g.Bill[i] != nil && named && material == "":
			g.Bill[i] = nil
			e.dropped = append(e.dropped, &custodyv1.DroppedLine{Line: uint32(i + 1)})
			maps.DeleteFunc(e.left, func(name, _ string) bool { return strings.HasPrefix(name, e.prefix) })
		case i > next && material != "": // a mistyped number must not add a part
			e.fail("material", fmt.Sprintf("there is no part %d; to add a part, give it the number %d", i+1, next+1))
		case g.Bill[i] != nil || material != "":
			next = max(next, i+1)
			g.Bill[i] = cmp.Or(g.Bill[i], &custodyv1.BillLine{Form: custodyv1.Form_FORM_BULK})
			e.line(g.Bill[i], piecesBefore, max(g.Count, 1))
			if g.Bill[i].Material == custodyv1.Material_MATERIAL_METAL && !weighed {
				metals = append(metals, g.Bill[i])
			}
		}
	}
	e.prefix = ""
	if e.keepsOrder {
		g.Bill = slices.DeleteFunc(g.Bill, func(line *custodyv1.BillLine) bool { return line == nil })
		return metals
	}
	// Under rules version 4, a line keeps its documents only at its position, so the last line fills a gap.
	for i := len(g.Bill) - 1; i >= 0; i-- {
		if last := len(g.Bill) - 1; g.Bill[i] == nil {
			g.Bill[i] = g.Bill[last]
			g.Bill = g.Bill[:last]
		}
	}
	return metals
}

// settleGross makes the weight of a piece agree with its lines. A typed weight goes to the only metal, as in an import.
// A weight that was not calculated stays in the same way, if one metal was calculated from it.
func (e *editor) settleGross(g *custodyv1.ItemRegister, typed bool, metals []*custodyv1.BillLine) {
	const calculated = custodyv1.MassBasis_MASS_BASIS_CALCULATED
	gross := g.Mass.GetMicrograms()
	calculatedMetals := slices.DeleteFunc(slices.Clone(metals), func(l *custodyv1.BillLine) bool { return l.Mass.GetBasis() != calculated })
	metalFollows := gross > 0 && g.Mass.Basis != calculated && len(calculatedMetals) == 1
	if metalFollows {
		metals = calculatedMetals
	}
	parts := slices.Clone(g.Bill)
	for _, mass := range e.setItems {
		parts = append(parts, &custodyv1.BillLine{Mass: mass})
	}
	var known uint64
	for _, l := range parts {
		known += l.Mass.GetMicrograms()
	}
	switch sum := BillMass(parts); {
	case sum == nil || g.BillIncomplete:
		if !typed && (known > gross || known == gross && sum == nil) {
			g.Mass = nil
		}
	case known == gross:
	case !typed && !metalFollows:
		g.Mass = sum
	case len(metals) == 1 && gross+metals[0].Mass.Micrograms > known:
		l := metals[0]
		l.Mass = &custodyv1.Mass{Micrograms: gross + l.Mass.Micrograms - known, Basis: sum.Basis}
		balance(l)
	case !typed:
		e.fail("weight", "the other parts would weigh as much as the whole piece, or more; check them, or correct the weight of the piece too")
	default:
		e.fail("weight", "the parts add up to "+cmp.Or(ExactWeight(known/uint64(max(g.Count, 1)), 0), "nothing")+"; correct their weights too")
	}
}

func (e *editor) weight(mass **custodyv1.Mass, pieces uint32) bool {
	return e.read("weight", func(text string) error {
		if text == "" {
			*mass = nil
			return nil
		}
		each, err := Mass(text, custodyv1.MassBasis_MASS_BASIS_STATED)
		if err != nil || each.Micrograms == 0 {
			return cmp.Or(err, errors.New("expected a weight above zero"))
		}
		if all := scaledMass(each, 1, pieces); all.Micrograms != (*mass).GetMicrograms() {
			*mass = all
		}
		return nil
	})
}

// scaledMass returns the mass of another number of equal pieces. One that is too large stays too large.
func scaledMass(mass *custodyv1.Mass, from, to uint32) *custodyv1.Mass {
	if mass == nil || from == to {
		return mass
	}
	each := min(mass.Micrograms/uint64(from), ledger.MassMicrogramsMax/uint64(to)+1)
	return &custodyv1.Mass{Micrograms: each * uint64(to), Basis: mass.Basis}
}
