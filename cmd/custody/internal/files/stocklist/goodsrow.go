package stocklist

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// billRowsMax is the most rows that one piece may have.
const billRowsMax = 256

// groups yields each row with the rows below it that list further parts of the same piece.
func (t *table) groups() iter.Seq[[]sheet.Row] {
	return func(yield func([]sheet.Row) bool) {
		var group []sheet.Row
		for row := range t.rows {
			if !t.hasGoods {
				if !yield([]sheet.Row{row}) {
					return
				}
				continue
			}
			if group != nil && row.Copied != nil {
				// The further parts of a piece do not repeat the weights and counts that are merged over its rows.
				if own := t.withoutCopiedAmounts(row); t.continues(group, own) {
					row = own
				}
			}
			if group != nil && (len(group) == billRowsMax || !t.continues(group, row)) {
				if !yield(group) {
					return
				}
				group = nil
			}
			row.Cells = slices.Clone(row.Cells)
			group = append(group, row)
		}
		if group != nil {
			yield(group)
		}
	}
}

var partMeanings = []string{"materials", "stones", "carat", "pieces", "metal", "metal-weight"}

// continues reports whether a row has only further parts of the piece that a group begins.
func (t *table) continues(group []sheet.Row, row sheet.Row) bool {
	key, first := t.keyColumn(), group[0]
	cannotContinue := key == nil || first.Cell(key.index) == "" || t.shop != nil
	if cannotContinue {
		return false
	}
	repeatsKey := row.Cell(key.index) == first.Cell(key.index)
	isOtherRow := !repeatsKey && row.Cell(key.index) != "" || slices.ContainsFunc(row.Cells, parse.Total)
	if isOtherRow {
		return false
	}
	if repeatsKey && key.plays("name") && !t.isLong {
		return false // many pieces are called "Halo ring"
	}
	hasPart := false
	for _, c := range t.columns {
		text := row.Cell(c.index)
		namesPart := c.plays(partMeanings...) && (t.isLong || !repeatsKey || !c.plays("metal", "metal-weight"))
		switch {
		case c.isEmpty(text):
		case namesPart:
			hasPart = hasPart || !repeatsKey || text != group[len(group)-1].Cell(c.index)
		case t.isLong && c.plays("weight"):
			hasPart = hasPart || text != group[len(group)-1].Cell(c.index)
		case text == first.Cell(c.index), t.isLong && !c.plays("name", "gross-weight"):
		case c.plays("name", "kind", "gross-weight", "weight", "metal", "metal-weight", "fineness"), c.means(priceFields...), c.key == "ledgeritem":
			return false
		}
	}
	return hasPart && (t.isLong || t.marksGoods(first))
}

// marksGoods reports whether a row's own cells show that it is jewelry or metal.
func (t *table) marksGoods(row sheet.Row) bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool {
		text := row.Cell(c.index)
		mayMark := c.plays("metal-weight", "fine-weight", "fineness", "metal", "materials", "name", "kind", "description") || c.means("mounting")
		if !mayMark || c.isEmpty(text) {
			return false
		}
		if c.plays("description") && t.isNamedLoose(row) {
			return false
		}
		return c.marksGoods.of(text, func(text string) bool {
			switch text = c.gloss(text).text; {
			case c.plays("metal-weight", "fine-weight", "fineness"):
				return true
			case c.means("mounting"):
				return isYes(text) || !isYesNo(text)
			case c.plays("metal", "materials"):
				return namesMetal(text) && !strings.Contains(strings.ToLower(text), "sheen") || namesJewelry(text)
			case c.plays("name", "kind"), c.plays("description") && t.byRole["name"] == nil:
				return namesJewelry(text) || len(text) >= nameBytesMax && describesJewelry(text)
			case c.plays("description"):
				return opensWithJewelry(text)
			}
			return false
		})
	})
}

var looseWord = lazyregexp.New(`(?i)\b(loose|unset|unmounted|parcels?|melee)\b`)

const (
	metal = custodyv1.Material_MATERIAL_METAL
	pearl = custodyv1.Material_MATERIAL_PEARL

	single    = custodyv1.Form_FORM_SINGLE
	parcel    = custodyv1.Form_FORM_COUNTED_PARCEL
	bulk      = custodyv1.Form_FORM_BULK
	component = custodyv1.Form_FORM_PART
	finished  = custodyv1.Form_FORM_PIECE
)

// forms has the answers to KeyForm.
var forms = map[string]custodyv1.Form{"piece": finished, "finding": component, "bar": single, "grain": bulk}

var (
	barWord     = lazyregexp.New(`(?i)\b(bars?|coins?|ingots?|bullion|kilobars?|barren|münzen?)\b|^rounds?$`)
	grainWord   = lazyregexp.New(`(?i)\b(grains?|granules?|shot|scrap|filings|sheet|wire|solder|sizing stock)\b`)
	findingName = lazyregexp.New(`(?i)\b(findings?|mountings?|jump ?rings?|split rings?|spring rings?|ear ?wires?|ear ?nuts?|earring (backs?|posts?))\b`)
	findingWord = lazyregexp.New(`(?i)\b(clasps?|settings?|heads?|shanks?|bails?|posts?|castings?|motifs?|components?|bezels?|spacers?)\b`)
	noJewelry   = lazyregexp.New(`(?i)^\W*(\S+ ){0,2}(gift ?(cards?|certificates?|vouchers?|wrap(ping)?)|(polishing|cleaning) (cloth|kit)|cleaner|ring sizer|jewel(le)?ry box)\W*$`)
	withMore    = lazyregexp.New(`(?i)\b(with|in|on)\b.*`)
	wornWord    = lazyregexp.New(`(?i)\b(chains?|bands?|charms?|cuffs?|pins?)\b`)
)

func isSizingStock(text string) bool { return strings.Contains(strings.ToLower(text), "sizing stock") }

var exportedForms = map[string]custodyv1.Form{"single": single, "counted-parcel": single, "bulk": bulk, "part": component, "piece": finished}

func (t *table) listsFindings() bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool {
		return strings.HasPrefix(c.key, "motif") || strings.HasPrefix(c.key, "finding")
	})
}

// assembleBill reads a row of jewelry or metal into its materials. It returns nil if the row has no goods that can be
// read. The caller has the bill checked, and then calls finishBill.
func assembleBill(r *reading) *bill {
	r.goods = true
	r.Register = &custodyv1.ItemRegister{
		Acquisition: readChoice(r, "acquired", r.acquisition),
		Mass:        &custodyv1.Mass{Basis: readChoice(r, "basis", r.basis)},
	}
	if !r.checkCells() || r.isNoteRow(r.cells) && !r.marksGoods(r.cells) {
		return nil
	}
	r.gatherCaptions()
	r.readStock()
	if _, number := r.roleCell("stock"); r.column("stock") == nil {
		r.Stock = number
	}
	_, r.Customer = r.cell("customer")
	if names := r.labels("name", "kind", "description"); len(names) > 0 {
		r.Name = words.OneLine(firstLine(names[0]))
	}
	isProse := func(text string) bool { return len(text) >= nameBytesMax }
	r.wording = words.OneLine(cmp.Or(strings.Join(slices.DeleteFunc(r.labels("name", "description"), isProse), ", "), r.Name))
	b := &bill{reading: r, form: r.form()}
	b.obeyRowKind()
	b.gather()
	return b
}

// finishBill applies the shop's edit to a checked bill, and makes the row's registration of it.
func finishBill(b *bill) {
	r := b.reading
	b.readVariations()
	b.settleLoose()
	b.noteSource()
	billEditor{b}.confirm()
	r.Materials.Text = b.materialsText()
	registrar{b}.register()
	if b.typed.quantity == 0 {
		r.assumeQuantity()
	}
	trade := tradeReader{r}
	trade.readPrice()
	trade.readPurchase()
	trade.checkOwnerHints()
	trade.readOwner()
	if slices.ContainsFunc(r.names(), noJewelry.MatchString) && len(b.stones) == 0 {
		r.skip = "not jewelry"
	}
}

// firstLine keeps a name that is taken from a long description short.
func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	runes := []rune(line)
	return string(runes[:min(len(runes), 2*nameBytesMax)])
}

// readQuantity returns how many equal pieces the row stands for.
func (r *reading) readQuantity() uint32 {
	if count, err := parse.Count(r.exportedCell("pieces")); err == nil {
		return max(count, 1)
	}
	for _, c := range r.byRole["quantity"] {
		text := r.cells.Cell(c.index)
		r.checkShipped(c)
		switch count, err := parse.Count(text); {
		case r.isLong && !c.means("in-stock"):
		case strings.HasPrefix(text, "-") && hasDigit(text), err == nil && count == 0:
			r.skip = "none in stock"
		case r.text(c) != "" && r.accept(c, err) && count > 1:
			r.quantityColumn = c
			return count
		}
	}
	return 1
}

var karatMark = lazyregexp.New(`(?i)\b(10|14|18|22)kt?([wyr]g?|tt)\b`)

func namesJewelry(text string) bool {
	if len(text) >= nameBytesMax || parse.Link(text) || strings.Contains(strings.ToLower(text), "loose") {
		return false
	}
	if karatMark.MatchString(text) {
		return true
	}
	kind := parse.Mentions(text)
	topics := parse.TopicsOf(text)
	return kind.Jewelry || topics.Has(parse.Jewelry) || topics.Has(parse.Metal) && kind.Species == "" || parse.Key(text) == "metal"
}
