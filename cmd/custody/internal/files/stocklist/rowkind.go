package stocklist

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// RowKind is what the rows of a list are.
type RowKind string

// The kinds of rows. In a Mixed list, each row is what its own cells suggest.
const (
	Pieces  RowKind = "pieces"
	Stones  RowKind = "stones"
	Parcels RowKind = "parcels"
	Metal   RowKind = "metal"
	Mixed   RowKind = "mixed"
)

// RowKinds lists them all.
var RowKinds = []RowKind{Pieces, Stones, Parcels, Metal, Mixed}

func (k RowKind) isLoose() bool { return k == Stones || k == Parcels }

// Noun returns what one row of the kind is called.
func (k RowKind) Noun() string {
	return map[RowKind]string{Pieces: "finished piece", Stones: "single stone", Parcels: "parcel", Metal: "metal item"}[k]
}

func kindOfGoods(g *custodyv1.ItemRegister) RowKind {
	switch {
	case g.Form == finished || g.Form == component || g.Material == 0:
		return Pieces
	case g.Material == metal:
		return Metal
	case g.Form == single:
		return Stones
	}
	return Parcels
}

var (
	jewelryNouns = strings.Fields("ring earring stud pendant necklace bracelet bangle brooch cufflink anklet locket choker tiara wristwatch")
	// recommendation matches sales talk that suggests what a loose stone could become.
	recommendation = lazyregexp.New(`(?i)\b(for|into|makes?|making|suits?|(be|to|when) (set|mount|use)\w*|` +
		`(perfect|ideal|great|beautiful|stunning|lovely|well) (set )?(in|as|on))\b( +[^\s.]+){1,8}|\b(ring|pendant) (size[ d]+)?(gem)?stones?\b`)
	unsetWord = lazyregexp.New(`(?i)\b(loose|unset|unmounted)\b`)
)

func hasJewelryNoun(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(jewelryNouns, func(noun string) bool { return strings.Contains(lower, noun) }) && // much faster
		slices.ContainsFunc(parse.Words(text), func(word string) bool { return slices.Contains(jewelryNouns, strings.TrimSuffix(word, "s")) })
}

// describesJewelry reports whether a text of any length names a kind of jewelry as what the goods are.
func describesJewelry(text string) bool {
	if !hasJewelryNoun(text) || !strings.Contains(text, " ") && parse.Link(text) {
		return false
	}
	text = plainText(text)
	if unset := unsetWord.FindStringIndex(text); unset != nil { // "18K ring, no loose stones" is a ring
		text = text[:unset[0]]
		return hasJewelryNoun(text) && isMetalAndNoColor(text)
	}
	return hasJewelryNoun(recommendation.ReplaceAllString(text, "")) || isMetalAndNoColor(endOfSentence.Split(text, 2)[0])
}

// opensWithJewelry is describesJewelry for the first sentence. Beside a name, later sentences may be about other goods.
func opensWithJewelry(text string) bool {
	return hasJewelryNoun(text) && describesJewelry(endOfSentence.Split(strings.TrimSpace(plainText(text)), 2)[0])
}

func (t *table) isNamedLoose(row sheet.Row) bool {
	return slices.ContainsFunc(t.byRole["name"], func(c *column) bool { return unsetWord.MatchString(row.Cell(c.index)) })
}

// namesWeighedStones reports whether most cells are like "3.40 ct round amethyst".
func (c *column) namesWeighedStones() bool {
	return c.plays("name", "description") && c.share(func(text string) bool { return weightInName(text) > 0 }) >= 50
}

// weightInName returns the weight in a text that names one kind of stone, or 0.
func weightInName(text string) (micrograms uint64) {
	parts := parse.Stones(text)
	for _, p := range parts {
		isVague := p.Material == gem && p.Species == "" // the "gemstone" of "amethyst, loose gemstone"
		isAmbiguous := !p.SameKind(parts[0]) && !isVague || micrograms != 0 && p.Micrograms != 0
		if isAmbiguous {
			return 0
		}
		micrograms += p.Micrograms
	}
	return micrograms
}

// needsBill decides what the row is, and reports whether it is read as a list of materials. That is so for jewelry and
// metal, and for loose stones that the main columns of stones do not describe.
func (r *reading) needsBill() bool {
	if r.meantLoose { // the shop has edited loose stones
		return true
	}
	if r.looks = Pieces; r.looksLoose() {
		r.looks = Stones
	}
	switch kind := r.mapping.Rows; {
	case kind == Pieces, kind == Metal, kind == Mixed && r.looks == Pieces:
		return true
	case r.looks == Pieces && r.isSurelyJewelry():
		r.mark(OtherKind, "it names jewelry or metal, so it is not recorded as a loose stone")
		return true
	}
	r.meantLoose = true
	if other := r.otherWords(); other != nil && r.mapping.Rows == Mixed && !r.saysLoose() {
		r.mark(OtherKind, other...)
	}
	weight, carats := r.cell("carat")
	hasOtherGroup := slices.ContainsFunc(r.columns, func(c *column) bool {
		return c.field == nil && r.text(c) != "" && (c.plays("stones", "pieces", "carat") || c.plays("total-carat") && r.text(c) != carats)
	})
	return weight == nil || hasOtherGroup || carats == "" && (r.hasGoods || r.namedWeight() > 0)
}

// looksLoose reports whether the row's own cells suggest stones without a setting.
func (r *reading) looksLoose() bool {
	if len(r.more) > 0 || r.material == metal || r.marksGoods(r.cells) {
		return false
	}
	isPlainlyLoose := r.saysLoose() || !r.hasGoods && r.column("carat") != nil && len(r.slots) < 2
	if isPlainlyLoose {
		return true
	}
	for _, c := range r.columns {
		if c.plays("metal", "gross-weight") && !c.isEmpty(r.cells.Cell(c.index)) {
			return false
		}
	}
	impliesPiece := func(name string) bool { return wornWord.MatchString(name) || settingWord.MatchString(name) }
	if slices.ContainsFunc(r.names(), impliesPiece) || r.list.answers[KeyForm] != "" {
		return false
	}
	if r.weighsInNames && !r.hasGoods { // the other rows are weighed stones, and none is jewelry
		return true
	}
	_, carats := r.cell("carat")
	hasBareWeight := r.hasGoods && carats != "" && r.column("carat").plays("weight") && r.names() != nil && !r.gradedAsDiamond()
	if hasBareWeight {
		// Among jewelry, a bare weight makes no stone of a row that names none.
		stone, _ := r.namedStone()
		namesNoStone := stone.Material == 0 && !r.hasCell("stones") && !r.hasCell("shape") && r.unitOf(r.column("carat")) != "ct"
		if namesNoStone {
			return false
		}
	}
	return carats != "" || r.label("carat")+r.label("total-carat") != "" || r.namedWeight() > 0 && r.otherWords() == nil
}

var settingWord = lazyregexp.New(`(?i)\b(solitaire|halo|cluster|pav[eé]|engagement|setting|semi[ -]?mount|neck|er|s/?s)\b`)

// obeyRowKind makes the form that the row's words suggest yield to the kind of rows that the shop has confirmed.
func (b *bill) obeyRowKind() {
	if b.meantLoose {
		b.form = finished // the "round" of a stone is no coin
	}
	isMetal := b.form == single || b.form == bulk
	if isMetal {
		b.looks = Metal
	}
	switch {
	case b.mapping.Rows == Pieces && isMetal:
		b.form = finished
		b.mark(OtherKind, "metal")
	case b.mapping.Rows == Metal && b.form == finished && slices.ContainsFunc(b.names(), describesJewelry):
		b.mark(OtherKind, "it names jewelry, so it is not recorded as metal")
	case b.mapping.Rows == Metal && b.form == finished:
		b.form = single
	}
}

// settleLoose decides whether a row that was read as a list of materials is loose stones.
func (b *bill) settleLoose() {
	if b.looks == Metal && len(b.stones) > 0 {
		b.looks = Pieces
	}
	if !b.meantLoose && b.mapping.Rows != Mixed {
		return
	}
	takesStatedStone := b.meantLoose && len(b.stones) == 0 && b.unread == nil && b.stone != (parse.Kind{})
	if takesStatedStone {
		b.stones = []*stoneLine{{Part: parse.Part{Material: cmp.Or(b.stone.Material, gem), Species: b.stone.Species}}}
		b.checkNatures()
	}
	b.loose = b.mayBeLoose() && (b.meantLoose || b.saysLoose())
	isWeighedOnlyInName := b.loose && b.meantLoose && b.stones[0].Micrograms == 0 && !b.hasCell("carat") && b.suspects == nil
	if isWeighedOnlyInName {
		// In the name of a piece, "9 ct" may be the karat of its gold. Here it can only be a weight.
		if b.stones[0].Micrograms = b.namedWeight(); b.stones[0].Micrograms > 0 {
			b.Materials.Doubts = slices.DeleteFunc(b.Materials.Doubts, func(d MaterialDoubt) bool {
				return d.Code == UnclearAmount && len(d.Words) == 1 && parse.Karat(strings.TrimSuffix(d.Words[0], " ct")) != 0
			})
		}
	}
}

var lotWord = lazyregexp.New(`(?i)\b(lots?|pcs|pieces|set of|strands?|beads)\b|[\d .]t(d?w|wt|otal)\b`)

// namesLot reports whether a name speaks of a lot or a total weight. Longer texts use such words for other things.
func namesLot(name string) bool { return len(name) < 2*nameBytesMax && lotWord.MatchString(name) }
