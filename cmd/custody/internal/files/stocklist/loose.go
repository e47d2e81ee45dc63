package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// looseReader assembles loose stones from the columns that describe them.
type looseReader struct{ *reading }

// settleParcel applies the kind of rows and the unit of the weight to loose stones whose count was read.
func (r looseReader) settleParcel() {
	g, weight := r.Register, r.column("carat")
	_, count := r.cell("pieces")
	_, name := r.cell("name")
	isNamedAsLot := g.Form == single && count == "" && namesLot(name) && r.mapping.Rows != Stones
	if isNamedAsLot {
		g.Form = bulk
	}
	if _, perCarat := r.cell("stones-per-carat"); r.looks == Stones && (g.Form != single || perCarat != "") {
		r.looks = Parcels
	}
	if g.Form == single && count == "" && r.isParcelByList() {
		g.Form = bulk
	}
	mayBeWeightOfEach := count != "" && g.Count > 1 && !r.each && r.mayWeighEachStone(weight)
	if mayBeWeightOfEach {
		r.askEachStone(weight)
	}
	if weight.use.Unit == caratsEach {
		if g.Mass.Micrograms = scale(g.Mass.Micrograms, uint64(max(g.Count, 1)), 1); g.Form == bulk {
			r.fail(weight, "the number of stones too, since this is the weight of each")
		}
	}
}

// checkSize holds the size of loose stones against their weight.
func (r looseReader) checkSize() {
	g, d := r.Register, r.Register.Description
	if d.LengthUm == 0 || g.Mass.Micrograms == 0 {
		return
	}
	c, text := r.cell("x")
	if text == "" {
		c = r.column("measurements")
	}
	soMuch, soLittle := sizeAllows([3]uint32{d.LengthUm, d.WidthUm, d.HeightUm}, g.Mass.Micrograms, g.Count)
	if !soMuch && g.OutsideIds == nil {
		r.looks = Parcels
	}
	if g.Form == bulk {
		return
	}
	if r.each && !soMuch { // recording the multiplied weight would make stones out of nothing
		q, _ := r.parcelWeight(c)
		r.fail(r.column("carat"), "the weight of one stone of this size").Remedy = &Remedy{
			When: "if it is the weight of all stones together", Statement: "The weights are of all stones together", Key: q.Key, Value: "all",
		}
		return
	}
	if !r.isConfirmed {
		if !soMuch && !r.isExported() {
			r.fail(c, "a size that fits the weight, "+parse.FormatCarats(g.Mass.Micrograms)+" ct").Remedy = &Remedy{
				When: "if the rows are parcels", Statement: "The rows are parcels", Key: KeyRows, Value: string(Parcels),
			}
		}
		return
	}
	isOdd := slices.ContainsFunc(typedgoods.SizeDoubts(g), func(d typedgoods.Doubt) bool { return d.Field == "carat" && d.Text != typedgoods.VeryHeavy })
	if soMuch && soLittle && !isOdd {
		return
	}
	r.doubtCell(UnlikelySize, c)
	r.warn("a size that does not fit the weight is not recorded", r.cite(c))
	r.partly = slices.Concat(r.partly, r.byField["measurements"], r.byField["x"], r.byField["y"], r.byField["z"])
	d.LengthUm, d.WidthUm, d.HeightUm = 0, 0, 0
	if !soMuch && g.OutsideIds == nil {
		g.Form, g.Count = bulk, 0
	}
}

// checkName holds the weight and count of loose stones against the weights and sizes in their name.
func (r looseReader) checkName() {
	g := r.Register
	if IsTyped(r.answer) || r.isExported() || g.OutsideIds != nil { // a laboratory has counted and weighed the stone
		return
	}
	for _, c := range r.columns {
		if !c.plays("name") && !c.means("name") {
			continue
		}
		name := r.text(c)
		weights, hasRange := parse.CaratsIn(name)
		if len(weights) > 1 {
			r.doubtCell(UnclearAmount, c)
		}
		speaksOfSeveral := func() bool { return namesLot(name) || parse.Several(name) || hasRange && weights != nil }
		isCountedInName := func() bool {
			return slices.ContainsFunc(c.stonesIn(name), func(p parse.Part) bool { return p.Count > 1 })
		}
		switch {
		case g.Form == bulk:
		case outweighsSizesIn(name, g.Mass.Micrograms, g.Count):
			r.doubtCell(UnlikelySize, c)
			g.Form, g.Count, r.looks = bulk, 0, Parcels
		case g.Form == single && speaksOfSeveral():
			r.doubtCell(UnclearAmount, c)
		case r.each && speaksOfSeveral() && !isCountedInName(): // the quantity counts lots, and not stones
			r.doubtCell(UnclearAmount, c)
			g.Form, g.Count = bulk, 0
		}
	}
}

// takeNamedColor records the color of "Pink Sapphire", unless a column gives one.
func (r looseReader) takeNamedColor() {
	d := r.Register.Description
	if r.Register.Material != gem || d.Colour != "" || r.hasCell("color") {
		return
	}
	for _, c := range r.byField["species"] {
		if before, ok := strings.CutSuffix(strings.ToLower(r.text(c)), " "+d.Species); ok && len(before) > 2 {
			if color, err := parse.Colour(before); err == nil && !parse.IsLetterGrade(color) {
				d.Colour = color
			}
		}
	}
}

// inPieces converts a quantity of loose stones.
func (r looseReader) inPieces(quantity *column, count uint32) uint32 {
	if quantity == nil || count == 0 {
		return count
	}
	_, unit := r.quantityUnit()
	if r.pricedByUnit = unit.Pieces != 1; unit.Pieces == 0 && count > 1 {
		r.fail(quantity, "a number of stones, but the row's unit is a weight or a length")
	}
	return timesPieces(count, unit.Pieces)
}

// takeNamedTreatments adds the treatments beside the stone's name, or else those of the whole list.
func (r looseReader) takeNamedTreatments() {
	g := r.Register
	if g.Nature == labGrown {
		return
	}
	stone, _ := r.namedStone()
	// Only a column can claim "untreated", and HPHT beside a name may mean grown.
	codes := slices.DeleteFunc(stone.Treatments, func(code string) bool { return code == "N" || code == "HP" })
	for _, code := range codes {
		if g.Treatments == nil {
			r.assume(KeyTreatment, parse.TreatmentWords(code), fromDescription, nil)
		}
	}
	if len(codes) == 0 && g.Treatments == nil {
		codes = r.listTreatments()
	}
	if stated := g.Treatments.GetCodes(); len(codes) > 0 && !slices.Contains(stated, "N") {
		codes = slices.Sorted(slices.Values(append(codes, stated...)))
		g.Treatments = &custodyv1.Treatments{List: typedgoods.TreatmentList, Codes: typedgoods.TreatmentCodes(codes, r.list.RulesVersion)}
	}
	if g.Nature == natural && slices.Contains(g.Treatments.GetCodes(), "F") && vocabulary.SpeciesGroup(g.Description.Species) == "corundum" {
		g.Nature = custodyv1.Nature_NATURE_COMPOSITE
		r.warn("a filled ruby or sapphire is recorded as composite, as the trade's rules demand", r.Stock)
	}
}

// countriesBesideColumn returns the mining countries that the name or the shop states for a row without an origin.
func (r looseReader) countriesBesideColumn() []string {
	if r.Register.Nature != natural || r.hasCell("origin") {
		return nil
	}
	stone, _ := r.namedStone()
	if stone.Countries == nil {
		return r.listCountries(stone)
	}
	return slices.Compact(slices.Sorted(slices.Values(stone.Countries)))
}

// growthWordIn returns the words of a cell that may mean grown or imitation, or "".
func (r looseReader) growthWordIn(c *column) string {
	text := r.text(c)
	if c.field != nil && c.use.Meaning != "note" && isPlainNumber(text) {
		return ""
	}
	if c.statesStone() || c.means("name") {
		if _, answered := r.raw(c); answered {
			return ""
		}
		for from, st := range r.stoneStatements {
			if from == c && st.Growth != nil && len(st.Growth[0]) < 30 {
				return st.Growth[0]
			}
		}
	}
	isNote := c.ignored || c.use.Meaning == "note"
	flagsGrowth := func() bool { return isNote && text != "" && isYesNo(text) && r.headerTopics(c, text).Has(parse.Growth) }
	switch {
	case flagsGrowth(), isNote && !c.isAside() && parse.GrownCode(text):
		return text
	case !r.speaksOfGrowth(c):
		return ""
	}
	all := parse.Words(plainText(text))
	for length := 1; length <= 2; length++ {
		for i := 0; i+length <= len(all); i++ {
			if phrase := strings.Join(all[i:i+length], " "); c.saysNotNatural(phrase) {
				return phrase
			}
		}
	}
	return fmt.Sprintf("%.60s", words.OneLine(text))
}

// readGrowthWords applies the answers about such words, and returns the questions that are open. One answer settles
// all rows that have the word in that column.
func (r looseReader) readGrowthWords() (open []cellQuestion) {
	for _, c := range r.columns {
		if r.Register.Nature != natural || r.isExported() {
			break
		}
		word := r.growthWordIn(c)
		if word == "" {
			continue
		}
		q := &Question{
			Key: "note:" + c.name() + " has " + word, Choices: []string{"laboratory-grown", "imitation", "composite", "natural"},
			Text: fmt.Sprintf("What are the stones with %s under %s?", quoted(word), c.name()),
		}
		forWholeCell := choice[custodyv1.Nature](r.list.answers, "note:"+words.OneLine(r.remarkText(c)), 0)
		if nature := choice(r.list.answers, q.Key, forWholeCell); nature != 0 {
			r.Register.Nature = nature
		} else {
			open = append(open, cellQuestion{q, c})
		}
	}
	return open
}

// assembleLoose reads a row as loose stones, up to the checks of its words. It returns false if the cells cannot be
// read at all. The caller settles the questions about words of growth, and then calls finishLoose.
func assembleLoose(row *reading) (growthQuestions []cellQuestion, ok bool) {
	r := looseReader{row}
	r.Register = &custodyv1.ItemRegister{
		Form: custodyv1.Form_FORM_SINGLE, Description: &custodyv1.Description{},
		Acquisition: readChoice(r.reading, "acquired", r.acquisition),
		Mass:        &custodyv1.Mass{Basis: readChoice(r.reading, "basis", r.basis)},
	}
	if !r.checkCells() {
		return nil, false
	}
	r.gatherCaptions()
	r.readStock()
	r.readWeight()
	r.readPieces()
	r.settleParcel()
	kindReader(r).readKind()
	r.readGrades()
	r.readOverallGrade()
	r.readMeasurements()
	r.readReport()
	r.readTreatments()
	r.takeNamedTreatments()
	growthQuestions = r.readGrowthWords()
	r.readOrigin()
	r.checkSize()
	r.checkName()
	r.readDescriptions()
	tradeReader(r).readPrice()
	tradeReader(r).readPurchase()
	_, r.Name = r.cell("name")
	_, r.Customer = r.cell("customer")
	r.readStage()
	return growthQuestions, true
}

// finishLoose completes the registration of loose stones that were checked, and settles whose they are.
func finishLoose(row *reading) {
	r := looseReader{row}
	if !r.isExported() {
		r.takeNamedColor()
	}
	tradeReader(r).checkOwnerHints()
	tradeReader(r).readOwner()
	typedgoods.SetStage(r.Register)
	if proto.Size(r.Register.Description) == 0 {
		r.Register.Description = nil
	}
}

func (r looseReader) readWeight() {
	c, text := r.cell("carat")
	style := c.style
	if own, unit := r.cell("weight-unit"); unit != "" {
		if style.Unit = parse.Unit(unit); !slices.Contains(weightUnits, style.Unit) {
			r.fail(own, telling.List(weightUnits, "or"))
			return
		}
	}
	if micrograms, err := parse.Weight(text, style); r.accept(c, err) {
		r.Register.Mass.Micrograms = micrograms
	}
}

// readPieces makes a counted parcel of a row of several stones.
func (r looseReader) readPieces() {
	count := value(r.reading, "pieces", parse.Count)
	for _, name := range []string{"quantity", "in-stock"} {
		c := r.column(name)
		quantity := r.inPieces(c, value(r.reading, name, parse.Count))
		r.checkShipped(c)
		isZero := c != nil && quantity == 0 && strings.HasPrefix(r.cells.Cell(c.index), "0") && r.text(c) == ""
		if isZero {
			r.skip = "none in stock"
		}
		if quantity < 2 || quantity == count {
			continue
		}
		switch question, answer := r.parcelWeight(c); {
		case count > 1:
			r.fail(c, fmt.Sprintf("1 or %d, as the row says elsewhere; give each parcel its own row", count))
		case r.column("carat").use.Unit == caratsEach: // settleParcel multiplies the weight
		case answer == "" && name == "in-stock" && totalWeight.MatchString(r.column("carat").key):
			r.warn("several in stock: they become one parcel of the total weight", c.text+" "+r.text(c))
		case answer == "each", answer == "" && name == "in-stock": // a shop describes one of what it sells
			r.each = true
			r.Register.Mass.Micrograms = min(r.Register.Mass.Micrograms, ledger.MassMicrogramsMax/uint64(quantity)+1) * uint64(quantity)
			r.warn("several in stock: they become one parcel of that many times the weight", c.text+" "+r.text(c))
		case answer == "":
			r.ask(c, "to be told whether the weight is of all stones or of each", question)
		}
		count = quantity
	}
	if count > 1 {
		r.Register.Form, r.Register.Count = custodyv1.Form_FORM_COUNTED_PARCEL, count
	}
	_, report := r.cell("report")
	_, inscription := r.cell("inscription")
	if count == 0 && report+inscription == "" {
		if text := r.cellOfSeveral(); text != "" {
			r.Register.Form = bulk
			r.warn("a cell speaks of several stones, so the weight is their total and their number is unknown; "+
				"to count them, add a column pieces", quoted(text))
		}
	}
}

func (r looseReader) readMeasurements() {
	d := r.Register.Description
	all := value(r.reading, "measurements", func(text string) ([3]uint32, error) {
		all, err := parse.Measurements(text)
		if err != nil && (r.Register.Material != diamond || r.Register.Count > 1) {
			err = parse.ErrNoWord // a sieve size, or "6x4 to 8x6"
		}
		return all, err
	})
	length := func(text string) (uint32, error) {
		micrometres, err := parse.Length(text)
		if err != nil && r.Register.Count > 1 {
			err = parse.ErrNoWord // the sizes of several stones
		}
		return micrometres, err
	}
	for i, into := range []*uint32{&d.LengthUm, &d.WidthUm, &d.HeightUm} {
		*into = cmp.Or(value(r.reading, "xyz"[i:i+1], length), all[i])
	}
	// A round stone is given by diameter and height too.
	isDiameterAndHeight := d.Shape == "round" && d.HeightUm == 0 && all[1] == d.WidthUm && all[1] > 0 &&
		(d.WidthUm*10 < d.LengthUm*9 || d.LengthUm*10 < d.WidthUm*9)
	if isDiameterAndHeight {
		d.LengthUm, d.WidthUm = 0, 0
		r.keepPrivately(r.column("measurements"), "two unequal numbers are not length and width of a round stone")
	}
	d.DepthPermyriad, d.TablePermyriad = value(r.reading, "depth", parse.Percent), value(r.reading, "table", parse.Percent)
}

func (r looseReader) readOrigin() {
	origin := &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN}
	if r.Register.Nature == labGrown {
		origin.Kind = custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
	}
	if countries := r.countriesBesideColumn(); countries != nil {
		origin = &typedgoods.Origin{Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: countries}
	}
	columns := slices.Concat(r.byField["origin"], r.byField["cultivated"])
	if c := originReader(r).originColumn(columns, r.Register.Nature); c != nil {
		origin = cmp.Or(originReader(r).statedOrigin(c), origin)
	}
	r.Register.Origin = []*custodyv1.OriginComponent{origin.Component(r.Register.Mass.Micrograms)}
	originReader(r).nameSource(r.Register.Origin[0], r.label("mine"), r.label("producer"))
}

// captionOn returns the nearest caption that speaks of a topic, or nil.
func (r looseReader) captionOn(topic parse.Topics) *caption {
	for i, c := range slices.Backward(r.captions) {
		if c.topics.Has(topic) {
			return &r.captions[i]
		}
	}
	return nil
}
