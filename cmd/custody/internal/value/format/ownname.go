package format

import (
	"cmp"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var goldColor = lazyregexp.New(`(?i)\b\d\d? ?kt?([ywr])g?\b|\b(yellow|white|rose) gold\b|\b\d\d? ?kt? (yellow|white|rose)(?:$|[",;\n])|` +
	`(?:metal|gold) colou?r":"(yellow|white|rose)"`)

// Specs returns the short facts of a piece: "3 pieces · 14K yellow · 3.6 dwt each". The ledger has no color of gold,
// so that comes from the shop's notes.
func Specs(g *custodyv1.ItemRegister, notes string, tag telling.Tag) string {
	one := PieceSpecs(g, notes, tag)
	if g.Count < 2 {
		return one
	}
	if g.Mass.GetMicrograms() >= uint64(g.Count) {
		one += " each"
	}
	return words.Join(" · ", telling.Count(int(g.Count), "piece"), one)
}

// PieceSpecs is Specs for one piece of a lot.
func PieceSpecs(g *custodyv1.ItemRegister, notes string, tag telling.Tag) string {
	lot := &summary.Summary{Matter: telling.MatterOf(g), Parts: make([]summary.Part, 0, len(g.Bill))}
	for _, line := range g.Bill {
		lot.Parts = append(lot.Parts, summary.Part{Matter: telling.MatterOf(line)})
	}
	one := lot.OnePiece()
	shopNotes := ShopNotesIn(strings.Split(notes, "\n")...)

	// The metals keep their places among the stones, but come in the order of a paper.
	metals := shopNotes.MetalsInOrder(one)
	var facts []string
	for _, part := range one.Parts {
		m := part.Matter
		if m.Material != custodyv1.Material_MATERIAL_METAL {
			facts = append(facts, telling.Tag{Total: true, Terse: true, Scale: tag.Scale}.PartName(part))
			continue
		}
		part, metals = metals[0], metals[1:]
		alloy := shopNotes.MetalName(one, part)
		if tag.Scale { // it is for a paper
			alloy = PaperWords{shopNotes}.MetalName(one, part)
		}
		if karat, found := strings.CutSuffix(alloy, "K gold"); found {
			alloy = karat + "K " + colorOfGold(notes)
		}
		if shopNotes.IsPlating(one, part) {
			alloy = shopNotes.PlatedWith(part.Matter.Metal)
		}
		facts = words.AppendOnce(facts, alloy)
	}
	for _, metal := range shopNotes.UnlistedPlatings(one) {
		facts = append(facts, shopNotes.PlatedWith(metal))
	}
	if each := one.Matter.Mass; each > 0 {
		weight := tag.Weight(each, 0, 1)
		if tag.Metal == nil {
			weight = cmp.Or(telling.TroyWeight(each), weight)
		}
		facts = append(facts, weight)
	}
	return strings.Join(facts, " · ")
}

func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// colorOfGold returns "gold" unless the notes name exactly one color.
func colorOfGold(notes string) (color string) {
	// No match has a comma before its end. The pattern is slow, so it gets only the pieces of text that may match.
	for piece := range strings.SplitAfterSeq(notes, ",") {
		if !containsAny(strings.ToLower(piece), "yellow", "white", "rose", "ky", "kw", "kr", "kty", "ktw", "ktr") {
			continue
		}
		for _, match := range goldColor.FindAllStringSubmatch(piece, -1) {
			named := map[byte]string{'y': "yellow", 'w': "white", 'r': "rose"}[strings.ToLower(strings.Join(match[1:], ""))[0]]
			if color != "" && color != named {
				return "gold"
			}
			color = named
		}
	}
	return cmp.Or(color, "gold")
}

// joinable has the stones and colors that are also recognized without a space beside them.
const joinable = `sapphire|ruby|rubies|emerald|diamond|spinel|tourmaline|alexandrite|blue|green|pink|yellow`

var (
	saysNatural = lazyregexp.New(`(?i)\b(natural|nat|genuine|real|mined)\b`)
	saysDiamond = lazyregexp.New(`(?i)\b(diamonds?|dia)\b`)
	saysGlass   = lazyregexp.New(`(?i)\bglass[ -]filled\b`)
	diamondCut  = lazyregexp.New(`(?i)\b(diamond|dia)[ -]cut\b`)
	joinedWords = lazyregexp.New(`([a-z]{2})([A-Z][a-z])`)         // as in "KashmirSapphire"
	joinedAfter = lazyregexp.New(`(?i)(\pL{2})(` + joinable + `)`) // as in "KASHMIRSAPPHIRE" and "Burmablue"
	joinedAhead = lazyregexp.New(`(?i)(` + joinable + `)(\pL{3})`) // as in "Sapphirependant"
	kindOfPiece = lazyregexp.New(
		`(?i)\b((ear)?ring|band|necklace|pend[ae]nt|tiara|chain|bracelet|bangle|anklet|brooch|charm|stud|hoop|strand|watch|cufflink)s?\b`)
)

// PaperName returns the shop's name for goods if their record bears out its stones, figures, karat and places, and if
// it has no misnomer. Otherwise it returns only the kind of piece, such as "ring", or "".
func PaperName(name string, goods *summary.Summary) string { return PaperNameWith(name, goods, goods) }

// PaperNameWith is like PaperName for an outline of goods. The name's countries and treatments must also hold for the
// documented goods, which have what laboratories and suppliers said.
func PaperNameWith(name string, goods, documented *summary.Summary) string {
	name = withoutWeightCaveats(words.OneLine(name))
	if slices.ContainsFunc(parse.Misnomers, func(m parse.Misnomer) bool { return m.IsIn(name) }) {
		return kindOfGoods(name, goods)
	}
	// Both readings must hold: "Kashmirblue" names a place only when taken apart, and "Greenland" only when it is not.
	apart := withWordsApart(name)
	if claimsHold(name, goods, documented) && (apart == name || claimsHold(apart, goods, documented)) {
		return name
	}
	return kindOfGoods(name, goods)
}

// claimsHold reports whether the goods bear out one reading of their name.
func claimsHold(name string, goods, documented *summary.Summary) bool {
	if isLooseStone(goods) {
		if kind := KindOfPiece(name); kind != "" && kind != "strand" { // loose beads come in strands
			return false
		}
	}
	claims := diamondCut.ReplaceAllString(name, "")
	placesAreDocumented := localitiesHold(claims, documented.Parts) && placesAreKnown(claims, documented.Parts) &&
		placesHold(claims, documented.Parts)
	if !placesAreDocumented || !treatmentsHold(claims, documented.Parts) {
		return false
	}
	parts, metals := goods.Parts, parse.Metals(claims)
	metalsAreRecorded := metalsHold(metals, parts) && alloyWordsHold(claims, parts) && bareMetalsHold(metals, goods)
	materialsAreRecorded := metalsAreRecorded && stonesHold(claims, parts)
	return materialsAreRecorded && placesHold(claims, parts) && figuresHold(claims, goods.OnePiece())
}

// withWordsApart adds the spaces that are missing between the words of a name.
func withWordsApart(name string) string {
	name = joinedWords.ReplaceAllString(name, "$1 $2")
	name = joinedAfter.ReplaceAllString(name, "$1 $2")
	return joinedAhead.ReplaceAllString(name, "$1 $2")
}

// kindOfGoods is KindOfPiece, except that a loose stone is no piece, even if its name is "Ruby for a ring".
func kindOfGoods(name string, goods *summary.Summary) string {
	if isLooseStone(goods) {
		return ""
	}
	return KindOfPiece(name)
}

func isLooseStone(goods *summary.Summary) bool {
	m := goods.Matter.Material
	return m == custodyv1.Material_MATERIAL_DIAMOND || m == custodyv1.Material_MATERIAL_GEM
}

// KindOfPiece returns the word in a name that says what a piece is, such as "ring", or "".
func KindOfPiece(name string) string {
	if kinds := kindOfPiece.FindAllString(name, -1); kinds != nil {
		return strings.ToLower(kinds[len(kinds)-1])
	}
	return ""
}

func stonesHold(name string, parts []summary.Part) bool {
	const natural, diamond = custodyv1.Nature_NATURE_NATURAL, custodyv1.Material_MATERIAL_DIAMOND
	const composite = custodyv1.Nature_NATURE_COMPOSITE
	for _, p := range parts {
		notNatural := telling.IsStone(p.Matter.Material) && (p.Matter.Nature != natural || p.NatureDisputed)
		if notNatural && saysNatural.MatchString(name) || isTreated(p) && deniesTreatment.MatchString(name) {
			return false
		}
	}
	named := parse.Stones(name)
	if saysDiamond.MatchString(name) && !slices.ContainsFunc(named, func(s parse.Part) bool { return s.Material == diamond }) {
		named = append(named, parse.Part{Material: diamond})
	}
	for _, stone := range named {
		found := !telling.IsStone(stone.Material)
		for _, p := range parts {
			m := p.Matter
			if m.Material != stone.Material || !telling.IsStone(m.Material) || stone.Species != "" && m.Species != stone.Species {
				continue
			}
			said := cmp.Or(stone.Nature, natural) // a bare name means a natural stone
			if stone.Nature == 0 && m.Nature == composite && slices.Contains(stone.Treatments, "F") && saysGlass.MatchString(name) {
				said = composite
			}
			if p.NatureDisputed || m.Nature != said {
				return false
			}
			found = true
		}
		if !found {
			return false
		}
	}
	return true
}

func isNamedBy(stone parse.Part, p summary.Part) bool {
	return stone.Material == p.Matter.Material && (stone.Species == "" || stone.Species == p.Matter.Species)
}

// localitiesHold reports whether the stones are known to come from each locality in the name. A locality that stands
// beside no stone, as in "Kashmir ring", must hold for all stones.
func localitiesHold(name string, parts []summary.Part) bool {
	for _, locality := range parse.Localities(name) {
		isElsewhere := func(o summary.Origin) bool {
			return o.Countries == "" || o.Disputed || isOutside(o, locality.Countries)
		}
		for _, p := range parts {
			isMeant := telling.IsStone(p.Matter.Material) && (!telling.IsStone(locality.Material) || isNamedBy(locality, p))
			if isMeant && (len(p.Origins) == 0 || slices.ContainsFunc(p.Origins, isElsewhere)) {
				return false
			}
		}
	}
	return true
}

func isOutside(o summary.Origin, countries []string) bool {
	return slices.ContainsFunc(strings.Fields(o.Countries), func(code string) bool { return !slices.Contains(countries, code) })
}

// placesAreKnown reports whether every stone whose place the name gives has an origin.
func placesAreKnown(name string, parts []summary.Part) bool {
	return !slices.ContainsFunc(parts, func(p summary.Part) bool {
		return telling.IsStone(p.Matter.Material) && len(p.Origins) == 0 &&
			slices.ContainsFunc(parse.ReadStatement(name).Parts, func(s parse.Part) bool { return s.Countries != nil && isNamedBy(s, p) })
	})
}

// metalsHold checks the stamps in a name.
func metalsHold(named []parse.Alloy, parts []summary.Part) bool {
	return !slices.ContainsFunc(named, func(a parse.Alloy) bool {
		stamp := telling.AlloyName(rules.Matter{Metal: a.Metal, Fineness: a.Fineness})
		return a.Metal != 0 && a.Fineness != 0 && !a.Plating && !slices.ContainsFunc(parts, func(p summary.Part) bool {
			return p.Matter.Material == custodyv1.Material_MATERIAL_METAL && telling.AlloyName(p.Matter) == stamp
		})
	})
}

// bareMetalsHold checks precious metals that are named without a stamp against the recorded metals, if there are any.
// Gold and silver may be a color or a plating that is not listed, so only a complete bill counts against them.
// A metal that may be only a plating does not bear out a name that calls it solid.
func bareMetalsHold(named []parse.Alloy, goods *summary.Summary) bool {
	recorded := telling.MetalsOf(goods)
	for _, a := range named {
		switch a.Metal {
		case custodyv1.Metal_METAL_PLATINUM, custodyv1.Metal_METAL_PALLADIUM:
		case custodyv1.Metal_METAL_GOLD, custodyv1.Metal_METAL_SILVER:
			isCoating := func(p summary.Part) bool { return p.Matter.Metal == a.Metal && telling.MayBeCoating(goods, p) }
			if goods.Matter.Incomplete && !slices.ContainsFunc(recorded, isCoating) {
				continue
			}
		default:
			continue
		}
		isPlating := func(b parse.Alloy) bool { return b.Plating && (b.Metal == a.Metal || b.Metal == 0) }
		isOfIt := func(p summary.Part) bool {
			return telling.Noun(p.Matter) == words.Of(a.Metal) && !telling.MayBeCoating(goods, p)
		}
		if len(recorded) > 0 && !slices.ContainsFunc(named, isPlating) && !slices.ContainsFunc(recorded, isOfIt) {
			return false
		}
	}
	return true
}

var beforeMetal = lazyregexp.New(`(?i)(\pL{4,}) (?:\d+ ?kt? )?(gold|silver|platinum)\b`)

// placesHold checks names such as "Montana sapphire". A place before a metal may be where the piece was made, so only
// another recorded country counts against it.
func placesHold(name string, parts []summary.Part) bool {
	if !slices.ContainsFunc(parts, func(p summary.Part) bool { return len(p.Origins) > 0 }) {
		return true
	}
	stones := parse.ReadStatement(name).Parts
	metals := beforeMetal.FindAllStringSubmatch(name, -1)
	for _, p := range parts {
		for _, o := range p.Origins {
			var named []string
			for _, s := range stones {
				if isNamedBy(s, p) {
					named = append(named, s.Countries...)
				}
			}
			if named != nil && (o.Countries == "" || o.Disputed || isOutside(o, named)) {
				return false
			}
			for _, m := range metals {
				if named, _ := parse.Countries(m[1]); named != nil && strings.EqualFold(m[2], words.Of(o.Metal)) && isOutside(o, named) {
					return false
				}
			}
		}
	}
	return true
}
