package stocklist

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	diamond  = custodyv1.Material_MATERIAL_DIAMOND
	gem      = custodyv1.Material_MATERIAL_GEM
	natural  = custodyv1.Nature_NATURE_NATURAL
	labGrown = custodyv1.Nature_NATURE_LAB_GROWN
)

// reading is one row, with all that is wrong or odd about it.
type reading struct {
	*table
	Row
	cells    sheet.Row
	more     []sheet.Row // with further parts of the same piece
	heading  parse.Kind  // what a title above the row mentions
	captions []caption

	said           parse.Kind // by the row's own cells
	guessedDiamond bool       // neither the row nor the dealer gives a reason for it
	statedStage    bool
	jewelry        bool // a cell or caption shows that the row is no loose stone
	assumptions    []Assumption

	goods          bool    // the row was read as jewelry or metal
	id, answer     string  // see rowID and Entry
	trial          *string // an answer in place of the list's
	proposal       *Proposal
	wording        string // of the cells that materials were proposed from
	assay          uint32 // a fineness without its metal
	quantityColumn *column

	spelled      []string  // the shop's words that gave it materials, with their meanings
	suspects     []string  // unknown words that are likely to be a material
	rivals       []*column // that only raise doubts, and name materials that the bill lacks
	namesNoMetal bool      // not even as a color or a choice

	each bool // weight and price were listed for each of several stones
	// nature and stone hold where the row does not say. For loose stones, those of their group outrank the table's.
	nature custodyv1.Nature
	stone  parse.Kind

	looks        RowKind   // what the row's own cells suggest
	meantLoose   bool      // the row is loose stones, even if it is read through the columns of set ones
	pricedByUnit bool      // its price may be that of a dozen, a foot or a gram
	unread       []*column // whose cells could not be read, and count as empty
	unreadGroups []string  // stone groups whose kind of stone could not be read
	waived       []*column // whose cells the shop has chosen to leave off the ledger
	stoneGroups  []string  // of the lines of the bill that are no metal
	cited        []*column // whose cells a doubt is about

	skip      string // why the row is no stock
	partly    []*column
	problems  []*Problem
	warnings  [][2]string // text and example
	questions []*Question // that concern this row
	blocking  []*Question // without which no row is imported
}

// read reads the row, and applies the shop's answer for it.
func (start reading) read() *reading {
	start.nature, start.stone = start.table.nature, start.table.stone
	r := start.readLeniently()
	if !r.goods {
		r = r.withOwnAnswer(start)
	}
	return r
}

// readOnce returns the row as loose stones or, if anything shows that it is not, as jewelry or metal.
func (start reading) readOnce() *reading {
	start.jewelry = start.needsBill()
	r := start
	if !r.jewelry {
		r.readLoose()
		if r.jewelry && r.mapping.Rows.isLoose() {
			r.jewelry = false // needsBill has found no kind of jewelry in the row
		}
		start.meantLoose = false
	}
	if r.jewelry {
		r = start
		r.readGoods()
	}
	r.warnOfCopiedAmounts()
	r.applyLimits()
	return &r
}

func (r *reading) readLoose() {
	r.Register = &custodyv1.ItemRegister{
		Form: custodyv1.Form_FORM_SINGLE, Description: &custodyv1.Description{},
		Acquisition: readChoice(r, "acquired", r.acquisition),
		Mass:        &custodyv1.Mass{Basis: readChoice(r, "basis", r.basis)},
	}
	if !r.checkCells() {
		return
	}
	r.gatherCaptions()
	r.readStock()
	r.readWeight()
	r.readPieces()
	r.settleParcel()
	r.readKind()
	r.readGrades()
	r.readOverallGrade()
	r.readMeasurements()
	r.readReport()
	r.readTreatments()
	r.takeNamedTreatments()
	growthQuestions := r.readGrowthWords()
	r.readOrigin()
	r.checkSize()
	r.readDescriptions()
	r.readPrice()
	r.readPurchase()
	_, r.Name = r.cell("name")
	_, r.Customer = r.cell("customer")
	r.readStage()
	r.checkUnconfirmedColumns()
	for _, q := range growthQuestions { // the ledger has no loose stones of unknown nature
		if !r.asksAbout(q.column) {
			r.ask(q.column, "to be told whether these stones are natural", q.Question)
		}
	}
	r.checkLooseWords()
	r.readOwner()
	typedgoods.SetStage(r.Register)
	if proto.Size(r.Register.Description) == 0 {
		r.Register.Description = nil
	}
}

// checkCells refuses a row whose cells may stand under the wrong headers.
func (r *reading) checkCells() bool {
	width := len(r.columns)
	for _, index := range r.cells.Unsaved {
		if index < width && !r.columns[index].ignored {
			r.fail(r.columns[index], "a value; open the workbook in your spreadsheet program and save it").Got = "a formula without a saved result"
			return false
		}
	}
	switch extra := (sheet.Row{Cells: r.cells.Cells[min(width, len(r.cells.Cells)):]}); {
	case r.cells.Broken > 0:
		p := r.fail(nil, "the closing quote at the end of the cell, and quotes inside it doubled")
		p.Column, p.Got = r.cells.Broken, "a quoted cell that does not end, or goes on after its quote"
	case extra.Filled() > 0 && r.sheet.Format.Workbook:
		r.warn("cells without a header are left out", "")
		return true
	case extra.Filled() > 0, len(extra.Cells) > 0 && r.hasSplitNumber():
		r.fail(nil, fmt.Sprintf("%d as in the header; a cell with a separator in it needs quotes", width)).Got = fmt.Sprintf("%d cells", len(r.cells.Cells))
	case len(r.cells.Cells) != width && !r.sheet.Format.Workbook && r.columns[min(len(r.cells.Cells), width-1)].text != "":
		r.warn("more or fewer cells than the header; the last ones count as empty", fmt.Sprintf("%d, not %d", len(r.cells.Cells), width))
		return true
	default:
		return true
	}
	return false
}

var (
	beforeComma = lazyregexp.New(`^\D{0,4}\d{1,3}$`)
	afterComma  = lazyregexp.New(`^\d{1,3}(\.\d\d)?$`)
)

// hasSplitNumber tells whether a weight or price and the next cell could be one number with a comma in it.
func (r *reading) hasSplitNumber() bool {
	return r.sheet.Format.Separator == "," && slices.ContainsFunc(append([]string{"carat"}, priceFields...), func(name string) bool {
		c := r.column(name)
		return c != nil && (r.decimal == 0 || len(r.cells.Cells) > r.narrowest) && beforeComma.MatchString(r.cells.Cell(c.index)) && afterComma.MatchString(r.cells.Cell(c.index+1))
	})
}

// raw gives a cell as it stands, or as the dealer said to read it.
func (r *reading) raw(c *column) (text string, answered bool) {
	if r.unread != nil && r.isUnread(c) {
		return "", false
	}
	text = r.cells.Cell(c.index)
	if len(c.replaced) > 0 {
		if answer, ok := c.replaced[strings.ToLower(words.OneLine(text))]; ok {
			return strings.TrimSuffix(answer, parse.OfUnknownNature), true
		}
	}
	return text, false
}

// text gives a cell, or "" if it says nothing.
func (r *reading) text(c *column) string {
	if text, _ := r.raw(c); !c.isEmpty(text) {
		return text
	}
	return ""
}

// cell gives the first cell with a meaning that says something.
func (r *reading) cell(name string) (*column, string) {
	for _, c := range r.byField[name] {
		if text := r.text(c); text != "" {
			return c, text
		}
	}
	return r.column(name), ""
}

// fail notes a problem with a cell, or with the whole row if c is nil.
func (r *reading) fail(c *column, expected string) *Problem {
	p := &Problem{File: r.list.Name, Sheet: r.Sheet, Line: r.Line, Expected: expected}
	if c != nil {
		p.Column, p.Header, p.Got = c.index+1, c.text, quoted(r.cells.Cell(c.index))
	}
	r.problems = append(r.problems, p)
	return p
}

// ask refuses a cell until a question is answered.
func (r *reading) ask(c *column, expected string, q *Question) {
	r.fail(c, expected)
	r.questions = append(r.questions, q)
}

func (r *reading) warn(text, example string) {
	r.warnings = append(r.warnings, [2]string{text, example})
}

// keepPrivately notes that the ledger does not get all of a cell.
func (r *reading) keepPrivately(c *column, why string) {
	r.partly = append(r.partly, c)
	r.warn(c.text+": "+why+"; the cell is kept in your private book", quoted(r.cells.Cell(c.index)))
}

// accept files the error of reading a cell, and tells whether the value beside it holds.
func (r *reading) accept(c *column, err error) bool {
	switch {
	case err == nil:
		return true
	case errors.Is(err, parse.ErrNoWord):
		r.keepPrivately(c, "the ledger has no word for some or all of this")
		return true
	case errors.Is(err, parse.ErrAmbiguous):
		r.ask(c, "a number that is not ambiguous: this mark may stand before decimals or between thousands", &Question{
			Key: c.decimalKey, Column: c.number, Choices: []string{"comma", "point"},
			Text: fmt.Sprintf("%s has %s. Which mark stands before decimals there? With comma, 1.250 is 1250; with point, it is 1¼.", c.text, quoted(r.text(c))),
		})
	default:
		r.fail(c, err.Error())
	}
	return false
}

// value reads the cell with a meaning; zero if it is empty or wrong.
func value[T any](r *reading, name string, read func(string) (T, error)) (none T) {
	if c, text := r.cell(name); text != "" {
		if v, err := read(text); r.accept(c, err) {
			return v
		}
	}
	return none
}

func readChoice[E words.Enum](r *reading, name string, otherwise E) E {
	return cmp.Or(value(r, name, func(text string) (E, error) {
		v, err := words.Parse[E](text)
		if err != nil {
			err = errors.New(telling.List(words.All[E](), "or"))
		}
		return v, err
	}), otherwise)
}

func (r *reading) readStock() {
	c, text := r.cell("stock")
	if c != nil && r.cells.Cell(c.index) == "0" {
		text = "0"
	}
	if _, err := parse.WholeNumber(text); !r.accept(c, err) {
		return
	}
	isUnusable := len(text) > ledger.OpeningValueBytesMax || strings.ContainsFunc(text, unicode.IsControl) ||
		strings.HasPrefix(text, "#") && strings.ContainsAny(text, "!?")
	if isUnusable {
		r.fail(c, fmt.Sprintf("a stock number of at most %d printable bytes on one line", ledger.OpeningValueBytesMax))
		return
	}
	r.Stock = text
}

func (r *reading) readWeight() {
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

var totalWeight = lazyregexp.New(`^tot|^gesamt|total$|^(lot|parcel)`)

// parcelWeight returns the question whether the weight of several loose stones is that of each, and its answer.
// That equal rings are weighed one by one says nothing of a parcel in the same list.
func (r *reading) parcelWeight(quantity *column) (q *Question, answer string) {
	q = &Question{
		Key: KeyQuantity, Choices: []string{"all", "each"}, Column: quantity.number,
		Text: fmt.Sprintf("Where %s is above 1, is the weight that of all stones together, or of each?", quantity.text),
	}
	if answer = r.list.answers[KeyQuantity]; r.hasGoods && answer != "all" {
		q.Key, answer = KeyParcels, ""
	}
	return q, cmp.Or(r.list.answers[KeyParcels], answer)
}

// readPieces makes a counted parcel of a row of several stones.
func (r *reading) readPieces() {
	count := value(r, "pieces", parse.Count)
	for _, name := range []string{"quantity", "in-stock"} {
		c := r.column(name)
		quantity := r.inPieces(c, value(r, name, parse.Count))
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

func (r *reading) readMeasurements() {
	d := r.Register.Description
	all := value(r, "measurements", func(text string) ([3]uint32, error) {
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
		*into = cmp.Or(value(r, "xyz"[i:i+1], length), all[i])
	}
	// A round stone is given by diameter and height too.
	isDiameterAndHeight := d.Shape == "round" && d.HeightUm == 0 && all[1] == d.WidthUm && all[1] > 0 &&
		(d.WidthUm*10 < d.LengthUm*9 || d.LengthUm*10 < d.WidthUm*9)
	if isDiameterAndHeight {
		d.LengthUm, d.WidthUm = 0, 0
		r.keepPrivately(r.column("measurements"), "two unequal numbers are not length and width of a round stone")
	}
	d.DepthPermyriad, d.TablePermyriad = value(r, "depth", parse.Percent), value(r, "table", parse.Percent)
}

// detailBytesMax keeps a web shop's sales talk out of the book.
const detailBytesMax = 500

// withDetails gives the row with the cells that only the private book keeps.
func (r *reading) withDetails() *Row {
	_, acquired := r.cell("acquired")
	r.AcquisitionAssumed = acquired == "" && r.list.answers[KeyAcquired] == ""
	row := r.Row
	r.addListing(&row)
	row.Item, _ = ledger.ParseItemID(r.exportedCell("ledgeritem")) // zero in any other list
	row.Details = map[string]string{}
	for _, c := range r.columns {
		text := r.cells.Cell(c.index)
		isLeftOut := text == "" || c.ignored || r.goods && len(text) > detailBytesMax
		if isLeftOut {
			continue
		}
		isKept := c.plays(sourceMeanings...) || r.goods && !r.isExported() && !c.means("stock", "customer") && !c.means(priceFields...) && text != row.Name
		isMissingFromRecord := isKept || r.saysMoreThanRecord(c) || c.field == nil || c.means("status", "available", "sold", "owner", "note", "discount", "price-per-carat") ||
			slices.Contains(r.partly, c) || r.isUnread(c) || c.means("stones-per-carat", "quantity-unit")
		if isMissingFromRecord {
			key := strings.TrimSuffix(c.text, AsListed)
			if key == "" || row.Details[key] != "" {
				key = strings.TrimSpace(fmt.Sprintf("%s column %d", key, c.index+1))
			}
			row.Details[key] = text
		}
	}
	if r.goods {
		row.vouchForOrigins(&r.list.misread)
		r.keepPlatings(&row)
	}
	return &row
}
