package stocklist

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const calculated = custodyv1.MassBasis_MASS_BASIS_CALCULATED

// registrar turns a final bill into what the ledger records.
type registrar struct{ *bill }

// register turns the bill into a registration: metal if it is one known alloy and no finished piece, else a piece.
func (b registrar) register() {
	count := b.settleAmounts()
	if b.loose {
		b.registerLoose(count)
		return
	}
	mustBeLoose := b.meantLoose && b.mapping.Rows.isLoose() && len(b.metals) == 0 && len(b.problems) == 0
	if mustBeLoose {
		b.fail(nil, "one kind of stone with its weight, since these are loose stones")
		return
	}
	if b.form == bulk && count > 1 {
		b.doubtCell(UnclearAmount, b.quantityColumn)
		count = 1
	}
	if count > 1 {
		b.each = true
		if b.hasWeights() && !b.isEach() {
			b.each = false
			b.divide(count)
		}
	}
	b.weighMetal()
	if len(b.problems) > 0 {
		return
	}
	if b.isMetal() {
		b.registerMetal(count)
	} else {
		b.registerPiece(count)
		b.doubtFineWeight()
	}
	if count > 1 {
		b.Register.Count = count
	}
}

func (b *bill) mayBeLoose() bool {
	return len(b.metals) == 0 && len(b.stones) == 1 && b.anyMetal == 0 && b.stones[0].Material != custodyv1.Material_MATERIAL_OTHER
}

// registerLoose registers the row's only stones as a single or a parcel.
func (b registrar) registerLoose(quantity uint32) {
	s := b.stones[0]
	if s.Micrograms = cmp.Or(s.Micrograms, b.gross); quantity > 1 && quantity != s.Count {
		question, answer := b.parcelWeight(b.quantityColumn)
		if answer == "" {
			b.blocking = append(b.blocking, question)
		}
		if b.each = answer == "each"; b.each {
			s.Micrograms = scale(s.Micrograms, uint64(quantity), 1)
		}
		s.Count = uint32(min(uint64(max(s.Count, 1))*uint64(quantity), ledger.PiecesMax+1))
	}
	switch {
	case b.chosenKind == Stones && s.Count > 1:
		b.fail(b.quantityColumn, "a quantity of 1, since you said that this is one stone")
	case b.chosenKind == Stones:
		s.Count = 1
	case s.Count == 0 && b.chosenKind == "" && !b.maySpeakOfSeveral():
		s.Count = 1
		b.assume("pieces", "one stone a line", unsaid, nil)
	}
	g, line := b.Register, b.stoneLine(s, 1)
	switch {
	case line.Mass == nil:
		b.fail(nil, "the weight of the stones, since they are loose")
		return
	case line.NatureUnknown && b.blocking == nil:
		b.fail(nil, "the word natural, cultured or laboratory-grown before the stone's name: only set stones can be of unknown nature")
	case line.Stage == polished:
		b.assume(KeyStage, "polished", unsaid, nil)
	}
	g.Material, g.Form, g.Nature, g.Stage, g.Mass, g.Count = line.Material, line.Form, line.Nature, line.Stage, line.Mass, line.Count
	g.Description, g.Treatments, g.Origin = line.Description, line.Treatments, line.Origin
	if g.Origin == nil {
		g.Origin = []*custodyv1.OriginComponent{{Micrograms: g.Mass.Micrograms, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}}
	}
	b.describeLoose()
}

func (b *bill) hasWeights() bool {
	known, _ := b.weighed()
	return known+b.gross+b.fine+b.anyMetal > 0 || slices.ContainsFunc(b.stones, func(s *stoneLine) bool { return s.Count > 0 })
}

// divide makes the weights and counts those of one piece.
func (b registrar) divide(count uint32) {
	n := uint64(count)
	b.gross, b.fine, b.anyMetal = b.gross/n, b.fine/n, b.anyMetal/n
	for _, m := range b.metals {
		m.Micrograms /= n
	}
	for _, s := range b.stones {
		if s.Count%count != 0 {
			b.fail(b.quantityColumn, fmt.Sprintf("equal pieces, but %d stones cannot be in %d; give each piece its own row", s.Count, count))
		}
		s.Micrograms, s.Count = s.Micrograms/n, s.Count/count
	}
}

// weighed returns the sum of the known weights, and the number of lines without one.
func (b *bill) weighed() (micrograms uint64, unknown int) {
	add := func(mass uint64) {
		if micrograms += mass; mass == 0 {
			unknown++
		}
	}
	for _, m := range b.metals {
		add(m.Micrograms)
	}
	for _, s := range b.stones {
		add(s.Micrograms)
	}
	return micrograms, unknown
}

// rounding is how far the parts of a piece may differ from it because lists round their weights.
func rounding(gross uint64) uint64 { return max(50_000, gross/200) }

// weighMetal calculates the metal as gross less stones where that is certain, and holds the parts against the whole.
func (b registrar) weighMetal() {
	var sole *metalLine
	if len(b.metals) == 1 {
		sole = b.metals[0]
		sole.Micrograms += b.anyMetal
		hasOnlyFineWeight := b.gross == 0 && sole.Micrograms == 0 && sole.Fineness != 0 && b.fine != 0
		if hasOnlyFineWeight {
			sole.Micrograms, sole.calculated = scale(b.fine, 10_000, uint64(sole.Fineness)), true
		}
	}
	isOnlyMetals := len(b.stones) == 0 && b.gross == 0 && sole == nil && !b.incomplete
	if isOnlyMetals {
		b.gross = b.anyMetal
	}
	b.incomplete = b.incomplete || len(b.metals) == 0
	known, unknown := b.weighed()
	onlyMetalIsUnweighed := sole != nil && sole.Micrograms == 0 && unknown == 1 && !b.incomplete
	switch {
	case b.gross == 0:
	case known > b.gross+rounding(b.gross), known >= b.gross && sole != nil && sole.Micrograms == 0:
		if b.isConfirmed && !IsTyped(b.answer) {
			b.mark(UnclearAmount, "parts of "+grams(known)+" in a piece of "+grams(b.gross))
			b.dropWeights()
			return
		}
		b.fail(nil, "parts that weigh no more than the whole piece, "+grams(b.gross)+"; check the weights and their units").Got = "parts of " + grams(known)
	case onlyMetalIsUnweighed:
		sole.Micrograms, sole.calculated = b.gross-known, known > 0
		if known > 0 {
			b.assume(KeyWeighs, "metal calculated as gross weight less stones", "the list does not weigh it", nil)
		}
	case unknown > 0 || b.incomplete:
		if known+uint64(unknown) > b.gross && sole != nil {
			sole.Micrograms = 0
			b.warn("the metal is listed as heavy as the whole piece, so its weight is not recorded", "")
		}
	case known+rounding(b.gross) < b.gross:
		b.incomplete = true
		if !IsTyped(b.answer) {
			b.mark(UnnamedParts, "the parts weigh less than the piece")
		}
		b.warn("the parts weigh less than the piece, so its list of materials is marked as incomplete", grams(known)+" of "+grams(b.gross))
	case known != b.gross && sole != nil && known-sole.Micrograms < b.gross:
		sole.Micrograms, sole.calculated = b.gross-(known-sole.Micrograms), true
	default:
		b.gross = known
	}
}

// scale returns a×b/c, rounded. It saturates above the largest mass, which the rules then refuse.
func scale(a, b, c uint64) uint64 {
	high, low := bits.Mul64(a, b)
	if high >= c {
		return ledger.MassMicrogramsMax + 1
	}
	quotient, rest := bits.Div64(high, low, c)
	return min(quotient, ledger.MassMicrogramsMax+1) + rest*2/c
}

// isMetal reports whether the row can be registered as metal, which needs its weight and fineness.
func (b registrar) isMetal() bool {
	isMoreThanMetal := b.form == finished || len(b.metals) != 1 || len(b.stones) > 0 || b.incomplete
	if isMoreThanMetal {
		return false
	}
	m := b.metals[0]
	if m.Fineness == 0 && b.fine != 0 && m.Micrograms > b.fine { // equal weights are rounded ones
		m.Fineness = uint32(scale(b.fine, 10_000, m.Micrograms))
	}
	question := &Question{
		Key: "fineness:" + words.Of(m.Metal), Text: "How fine is the " + words.Of(m.Metal) + " of bars, grain and findings that do not say it?",
		Choices: []string{"unknown"}, Open: true,
	}
	if answer := b.list.answers[question.Key]; m.Fineness == 0 && answer != "" {
		if said := parse.MergeMetals(parse.Metals(words.Of(m.Metal) + " " + answer)); len(said) == 1 {
			m.Fineness = said[0].Fineness
		}
	}
	if m.Micrograms == 0 && m.Fineness != 0 {
		m.Micrograms, m.calculated = scale(b.fine, 10_000, uint64(m.Fineness)), true
	}
	switch {
	case m.Micrograms == 0 && b.fine == 0, m.Micrograms == 0 && !typedgoods.IsPrecious(m.Metal):
		b.assume(KeyForm, "recorded as a piece", "metal alone needs its weight", nil)
	case m.Fineness == 0 && typedgoods.IsPrecious(m.Metal):
		b.assume(KeyForm, "recorded as a piece of "+words.Of(m.Metal)+" of unknown fineness", "metal alone needs its fineness", b.unanswered(question))
	default:
		return true
	}
	return false
}

func (b registrar) registerMetal(count uint32) {
	g, m := b.Register, b.metals[0]
	line := b.metalLine(m, count)
	g.Material, g.Form, g.Mass, g.Composition, g.Origin = metal, b.form, line.Mass, line.Composition, line.Origin
	if g.Origin == nil {
		g.Origin = b.metalOrigin(m, g.Composition)
	}
	if m.Fineness < 10_000 {
		g.FinenessPermyriad = m.Fineness
	}
	if b.form == single && count > 1 {
		g.Form, g.EqualPieces = parcel, true
	}
	if fine := scale(m.Micrograms, uint64(m.Fineness), 10_000); b.fine != 0 && max(fine, b.fine)-min(fine, b.fine) > max(fine/500, 50_000) {
		b.fail(nil, "a fine weight that is the gross weight times the fineness, "+grams(fine)).Got = grams(b.fine)
	}
	b.readSerial()
}

func (b registrar) readSerial() {
	c, number := b.roleCell("serial")
	_, brand := b.roleCell("brand")
	_, refiner := b.roleCell("refiner")
	if b.isExported() {
		brand, number, _ = strings.Cut(number, ":")
	}
	switch brand = cmp.Or(brand, refiner); {
	case number == "":
	case brand == "" || b.Register.Form != single:
		b.keepPrivately(c, "a serial is registered with its brand, and for one bar")
	default:
		id := &custodyv1.OutsideId{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: brand, Number: number}
		typedgoods.Number(id)
		b.Register.OutsideIds = []*custodyv1.OutsideId{id}
		if !b.isExported() && (b.Stock == "" || b.Stock == number) { // brands number their bars alike
			b.Stock = id.Issuer + ":" + id.Number
		}
	}
}

func (b registrar) registerPiece(count uint32) {
	g := b.Register
	g.Form, g.BillIncomplete = finished, b.incomplete
	for _, m := range b.metals {
		g.Bill = append(g.Bill, b.metalLine(m, count))
		if m.Plating {
			b.Plating = words.Join(" and ", b.Plating, words.Of(m.Metal))
			b.warn("plated or filled: the surface is recorded without weight or fineness, beside the metal under it", quoted(b.Name))
		}
	}
	for _, s := range b.stones {
		b.countCenterStone(s)
		g.Bill = append(g.Bill, b.stoneLine(s, count))
		b.stoneGroups = append(b.stoneGroups, s.slot)
	}
	known, unknown := b.weighed()
	if b.gross == 0 && unknown == 0 && !b.incomplete {
		b.gross, g.Mass.Basis = known, calculated
	}
	g.Mass = b.massOf(b.gross, count, g.Mass.Basis == calculated)
	if count > 1 {
		g.OutsideIds = nil
	}
	if len(g.Bill) == 0 && b.blocking == nil {
		b.warn("no material is named, so all are recorded as unknown", quoted(b.Name))
	}
}

// massOf returns the mass of so many equal things, or nil if it is unknown.
func (b registrar) massOf(micrograms uint64, count uint32, isCalculated bool) *custodyv1.Mass {
	if micrograms == 0 {
		return nil
	}
	mass := &custodyv1.Mass{Micrograms: scale(micrograms, uint64(count), 1), Basis: b.basis}
	if isCalculated {
		mass.Basis = calculated
	}
	return mass
}

func (b registrar) metalLine(m *metalLine, count uint32) *custodyv1.BillLine {
	line := &custodyv1.BillLine{Material: metal, Form: component, Mass: b.massOf(m.Micrograms, count, m.calculated)}
	if count > 1 {
		line.Count = count
	}
	switch {
	case m.Micrograms == 0 || m.Fineness == 0 && typedgoods.IsPrecious(m.Metal):
		line.Metal, line.FinenessPermyriad = m.Metal, m.Fineness
	case m.Fineness == 0 || m.Fineness == 10_000:
		line.Composition = []*custodyv1.Constituent{{Metal: m.Metal, Micrograms: m.Micrograms}}
	default:
		line.Composition = typedgoods.Composition([]typedgoods.Share{
			{Metal: m.Metal, Parts: uint64(m.Fineness)}, {Metal: custodyv1.Metal_METAL_OTHER, Parts: uint64(10_000 - m.Fineness)},
		}, m.Micrograms)
	}
	for _, c := range line.Composition {
		c.Micrograms = scale(c.Micrograms, uint64(count), 1)
	}
	if _, refiner := b.roleCell("refiner"); m.origin != nil || refiner != "" && typedgoods.IsPrecious(m.Metal) {
		line.Origin = b.metalOrigin(m, line.Composition)
	}
	return line
}

// metalOrigin gives the precious metal its origin and refiner. The rest of the alloy has none.
func (b registrar) metalOrigin(m *metalLine, composition []*custodyv1.Constituent) (components []*custodyv1.OriginComponent) {
	if composition == nil {
		composition = []*custodyv1.Constituent{{Metal: m.Metal}}
	}
	unknown := &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}
	for _, part := range composition {
		c := unknown.Component(part.Micrograms)
		if part.Metal == m.Metal && typedgoods.IsPrecious(m.Metal) {
			c = cmp.Or(m.origin, unknown).Component(part.Micrograms)
			if len(b.stones) == 0 {
				originReader{b.reading}.nameSource(c, b.label("mine"), b.label("producer"))
			}
			if c.Refiner = b.label("refiner"); c.Refiner != "" {
				c.RefinerId = strings.ToUpper(b.label("refiner-id"))
			}
		}
		c.Metal = part.Metal
		components = append(components, c)
	}
	return components
}

func (b registrar) stoneLine(s *stoneLine, count uint32) *custodyv1.BillLine {
	line := &custodyv1.BillLine{Material: s.Material, Form: bulk, Mass: b.massOf(s.Micrograms, count, false)}
	switch total := uint64(s.Count) * uint64(count); {
	case total == 1:
		line.Form = single
	case total > 1:
		line.Form, line.Count = parcel, uint32(min(total, ledger.PiecesMax+1))
	}
	if s.Material == custodyv1.Material_MATERIAL_OTHER {
		return line
	}
	b.addListTreatment(s)
	b.settleNature(s)
	b.addListOrigin(s)
	line.Nature, line.NatureUnknown = s.Nature, s.Nature == 0
	if s.Material != pearl && s.Nature <= labGrown {
		if line.Stage = polished; s.Rough {
			line.Stage = rough
		}
	}
	if s.Material == gem {
		s.Species = cmp.Or(s.Species, "other")
	}
	b.GemNames = b.GemNames.With(s.Material, s.Species, s.Nature, s.Name)
	if s.Species+s.shape+s.colour+s.clarity+s.cut != "" {
		line.Description = &custodyv1.Description{Species: s.Species, Shape: s.shape, Colour: s.colour, Clarity: s.clarity, Cut: s.cut}
	}
	if s.Treated && s.Treatments == nil && s.Nature != labGrown {
		name := "treated " + partName(s.Part)
		s.Treatments = b.answeredTreatments(b.list.answers["treatment:"+name], "treatment:"+name, "that are listed as "+name)
	}
	codes := slices.Sorted(slices.Values(s.Treatments))
	isRecordable := len(codes) > 0 && (s.Nature == natural || !slices.Contains(codes, "N") && !slices.Contains(codes, "HP"))
	if isRecordable {
		line.Treatments = &custodyv1.Treatments{List: typedgoods.TreatmentList, Codes: typedgoods.TreatmentCodes(codes, b.list.RulesVersion)}
	}
	if origin := b.stoneOrigin(s); origin != nil {
		c := origin.Component(line.Mass.GetMicrograms())
		originReader{b.reading}.nameSource(c, s.mine, s.producer)
		line.Origin = []*custodyv1.OriginComponent{c}
	}
	return line
}

var (
	askSetNature = &Question{
		Key: KeyNature, Text: "Are the stones natural or laboratory-grown, where their row does not say?", Choices: []string{"natural", "laboratory-grown", unknownAnswer},
	}
	askSetPearls = &Question{Key: KeyPearls, Text: "Nearly all pearls in jewelry are cultured. Which are yours, where their row does not say?", Choices: pearlChoices}
	askZircon    = &Question{
		Key: KeyZircon, Text: "The list says zircon, which often stands for cubic zirconia. Which is it?", Choices: []string{"cubic-zirconia", "natural", unknownAnswer},
		Labels: map[string]string{"cubic-zirconia": "cubic zirconia", "natural": "natural zircon"},
	}
	pearlChoices = []string{"cultured", "natural", "imitation", unknownAnswer}
)

const (
	unknownAnswer = "unknown"
	natureInDoubt = "a word may mean that stones are not natural, so their nature is recorded as unknown"
)

// settleNature takes the dealer's answer for stones that do not say their nature. It stays 0 if it is unknown.
func (b registrar) settleNature(s *stoneLine) {
	answers := b.list.answers
	answerIsInDoubt := func() bool {
		return s.Doubtful && (s.Material == pearl && answers[KeyPearls] != "imitation" ||
			s.Species == "zircon" && answers[KeyZircon] == "natural")
	}
	switch {
	case s.Nature == labGrown && s.Material == pearl:
		s.Nature = custodyv1.Nature_NATURE_CULTURED
	case s.Nature <= natural && slices.Contains(s.Treatments, "F") && vocabulary.SpeciesGroup(s.Species) == "corundum":
		s.Nature = custodyv1.Nature_NATURE_COMPOSITE
		b.warn("a filled ruby or sapphire is recorded as composite, as the trade's rules demand", quoted(b.Name))
	case s.Nature != 0, b.isExported():
	case answerIsInDoubt():
		b.warn(natureInDoubt, quoted(b.Name))
	case s.Material == pearl:
		if s.Nature = choice[custodyv1.Nature](answers, KeyPearls, 0); s.Nature == 0 {
			b.assume(KeyPearls, "pearls: not known whether cultured", unsaid, b.unanswered(askSetPearls))
		} else {
			b.assume(KeyPearls, "pearls: "+words.InFull(s.Nature), asAnswered, nil)
		}
	case s.Species == "zircon" && answers[KeyZircon] == "cubic-zirconia":
		s.Species, s.Name, s.Nature = "other", "cubic zirconia", custodyv1.Nature_NATURE_IMITATION
	case s.Species == "zircon":
		if s.Nature = choice[custodyv1.Nature](answers, KeyZircon, 0); s.Nature == 0 {
			b.assume(KeyZircon, "zircon: not known whether natural", "it often stands for cubic zirconia", b.unanswered(askZircon))
		}
	case b.isSaidUnknown(s.Part):
	case b.isTooVagueForList(s):
		b.assumeNoNature()
	case b.mapping.Groups[s.slot].Nature != "" && (!s.Doubtful || b.mapping.Groups[s.slot].nature() > natural):
		if s.Nature = b.mapping.Groups[s.slot].nature(); s.Nature != 0 {
			b.assume(KeyNature, words.InFull(s.Nature), asAnswered, nil)
		}
	case s.Doubtful && b.nature != labGrown:
		b.warn(natureInDoubt, quoted(b.Name))
	case s.Material == gem && !b.loose && answers[KeyGemNature] != "":
		if nature := choice[custodyv1.Nature](answers, KeyGemNature, 0); nature != 0 && !(s.Doubtful && nature == natural) {
			s.Nature = nature
			b.assume(KeyNature, words.InFull(nature), asAnswered, nil)
		}
	case answers[KeyNature] == "":
		b.blocking = append(b.blocking, askSetNature)
	case b.nature != 0 && b.nature != custodyv1.Nature_NATURE_CULTURED:
		s.Nature = b.nature
		b.assume(KeyNature, words.InFull(s.Nature), asAnswered, nil)
	}
}

// stoneOrigin returns nil if the origin is unknown.
func (b registrar) stoneOrigin(s *stoneLine) (origin *typedgoods.Origin) {
	if s.Countries != nil {
		origin = &typedgoods.Origin{Kind: cmp.Or(s.Cultivation, custodyv1.OriginKind_ORIGIN_KIND_MINED), Countries: s.Countries}
		if s.Cultivation != 0 {
			origin = originReader{b.reading}.cultivatedOrigin(origin, s.Nature)
		}
	}
	if s.originColumns != nil { // read as that of a loose stone, with the same questions
		g, cells := b.Register, b.cells.Cells
		b.Register, b.cells.Cells = &custodyv1.ItemRegister{Material: s.Material, Nature: s.Nature}, s.originRow
		c := originReader{b.reading}.originColumn(s.originColumns, s.Nature)
		if s.Nature == labGrown {
			stated, says := originReader{b.reading}.cultivatedCell(c)
			if countries, _ := parse.Countries(b.text(c)); !says && len(countries) > 0 {
				stated = originReader{b.reading}.cultivatedBareOrigin(c, countries)
			}
			origin = cmp.Or(stated, origin)
		} else {
			origin = originReader{b.reading}.statedOrigin(c)
		}
		b.Register, b.cells.Cells = g, cells
		if origin != nil && s.Countries != nil && !hasAll(s.Countries, origin.Countries) {
			b.mark(Competing, typedgoods.CountryNames(s.Countries), typedgoods.CountryNames(origin.Countries))
			origin.Countries = eitherCountry(origin.Countries, s.Countries)
			s.mine, s.producer = "", ""
		}
	}
	if origin != nil && provenance.Cultivated(origin.Kind) {
		return origin
	}
	if s.Nature == labGrown {
		return &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN}
	}
	cannotBeMined := origin != nil && origin.Kind != custodyv1.OriginKind_ORIGIN_KIND_RECYCLED &&
		s.Nature != natural && s.Nature != custodyv1.Nature_NATURE_COMPOSITE
	if cannotBeMined {
		if origin.Countries != nil {
			b.warn("only natural stones have a mining country; it is kept in your private book", partName(s.Part))
		}
		return nil
	}
	return origin
}

// hasOnlyTextWeights reports whether every weight and count of the row comes from a name or description.
func (b registrar) hasOnlyTextWeights() bool {
	return !IsTyped(b.answer) && !slices.ContainsFunc(b.columns, func(c *column) bool {
		text := b.text(c)
		return text != "" && c.plays("gross-weight", "metal-weight", "fine-weight", "weight", "carat", "pieces") ||
			c.plays("materials", "stones") && slices.ContainsFunc(c.stonesIn(text), hasAmount) ||
			c.plays("materials", "metal") && slices.ContainsFunc(c.metalsIn(text), func(a parse.Alloy) bool { return a.Micrograms != 0 })
	})
}

// isEach reports whether the weights of a row of several pieces are those of one. It asks if that is open.
func (b registrar) isEach() bool {
	c := b.quantityColumn
	switch answer := b.list.answers[KeyQuantity]; {
	case b.weighsOnePiece:
		return true
	case b.isExported():
		return false
	case answer != "":
		return answer == "each"
	case c.means("in-stock"): // a shop describes one of what it sells
		return true
	}
	q := &Question{
		Key: KeyQuantity, Choices: []string{"each", "all"}, Labels: eachOrAll,
		Column: c.number,
		Text:   "Where " + c.name() + " is above 1, are the weights those of each piece, or of all together?",
	}
	if b.hasOnlyTextWeights() {
		b.dropWeights()
		b.assume(KeyWeighs, "weights in the names of several equal pieces are not recorded", "they may be of each or of all", q)
	} else {
		b.blocking = append(b.blocking, q)
	}
	return true
}

// maySpeakOfSeveral reports whether uncounted loose stones may be more than one.
func (b registrar) maySpeakOfSeveral() bool {
	if slices.ContainsFunc(b.names(), parse.Several) {
		return true
	}
	isPlural := b.anyClaim(func(k claim) bool { return k.Plural && k.column.plays("name") })
	return b.meantLoose && (b.isParcelByList() || isPlural || slices.ContainsFunc(b.labels("name"), lotWord.MatchString))
}

// describeLoose adds what only loose stones have to a row that was read as a list of materials.
func (b registrar) describeLoose() {
	g := b.Register
	if b.looks == Stones && g.Form != single {
		b.looks = Parcels
	}
	g.Description = cmp.Or(g.Description, &custodyv1.Description{})
	if !b.stones[0].isCutTyped {
		g.Description.Cut = looseReader{b.reading}.word("cut", parse.Cut)
	}
	looseReader{b.reading}.readMeasurements()
	looseReader{b.reading}.checkSize()
	looseReader{b.reading}.checkName()
	if proto.Size(g.Description) == 0 {
		g.Description = nil
	}
}

// doubtFineWeight marks a piece whose only weight of metal is that of the pure metal. That gives neither its fineness
// nor its whole weight.
func (b registrar) doubtFineWeight() {
	if b.fine != 0 && !slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.Micrograms != 0 }) {
		b.mark(UnclearAmount, grams(b.fine)+" of pure metal needs a fineness; "+
			"without one the metal's weight is unknown, so even a coin or bar is recorded as a finished piece")
		b.warn("a weight of pure metal without a fineness is kept in your private book only", grams(b.fine))
	}
}

// readAmount returns how many equal pieces the row stands for. A quantity in grams or carats becomes its weight.
func (b registrar) readAmount() uint32 {
	unitColumn, unit := b.quantityUnit()
	c, text := b.roleCell("quantity")
	countsSinglePieces := unit.Pieces == 1 || text == "" || strings.HasPrefix(text, "-") || b.isLong
	if countsSinglePieces {
		return b.readQuantity()
	}
	b.pricedByUnit = true
	if b.hasWeights() && !IsTyped(b.answer) { // they may be those of a piece, of a unit or of the row
		b.doubtCell(UnclearAmount, unitColumn)
		b.warn("weights beside a quantity that does not count single pieces are not recorded", b.cite(unitColumn))
		b.dropWeights()
		b.fine, b.anyMetal = 0, 0
	}
	switch {
	case unit.Pieces > 1:
		b.quantityColumn = c
		return timesPieces(b.readQuantity(), unit.Pieces)
	case unit.Mass == parse.AnyOunce:
		b.askCell(unitColumn, "ozt for troy ounces, or avdp for ordinary ones", "ozt", "avdp")
	case unit.Mass != "":
		style := c.roleStyle
		style.Unit = unit.Mass
		if mass, err := parse.Mass(text, style); b.accept(c, err) {
			b.gross = mass
		}
	default:
		b.warn("a length is recorded as one piece", text+" "+b.text(unitColumn))
	}
	return 1
}

// hasOneKindOfStone reports whether a fact about "the stones" can mean only one kind in this piece.
func (b registrar) hasOneKindOfStone(s *stoneLine) bool {
	return !b.hasStone(func(other *stoneLine) bool { return other.Material != otherMaterial && !other.SameKind(s.Part) })
}

func (b registrar) addListTreatment(s *stoneLine) {
	if s.Treatments == nil && b.hasOneKindOfStone(s) {
		s.Treatments = b.listTreatments()
	}
}

func (b registrar) addListOrigin(s *stoneLine) {
	takesStatedOrigin := s.Countries == nil && s.rivals == nil && s.Nature == natural && b.hasOneKindOfStone(s)
	if takesStatedOrigin {
		s.Countries = b.listCountries(s.Part)
	}
}

// countCenterStone counts the stone of a confirmed center group as one, unless the row speaks of several.
func (b registrar) countCenterStone(s *stoneLine) {
	needsNoCount := !b.isConfirmed || !isCenter(s.slot) || s.Count != 0 || b.Materials.has(UnclearAmount)
	if needsNoCount {
		return
	}
	hasOtherKind := b.hasStone(func(other *stoneLine) bool { return other != s && other.slot == s.slot })
	isCountedOrPlural := slices.ContainsFunc(b.columns, func(c *column) bool {
		text := b.cells.Cell(c.index)
		isPlural := c.plays("stones") && (parse.Several(text) || b.anyClaim(func(k claim) bool { return k.column == c && k.Plural }))
		return c.role.slot == s.slot && text != "" && (c.plays("pieces") || isPlural)
	})
	if !hasOtherKind && !isCountedOrPlural && !slices.ContainsFunc(b.names(), twoOfAKind.MatchString) {
		s.Count = 1
		b.assume("pieces", "a center stone is one stone", unsaid, nil)
	}
}
