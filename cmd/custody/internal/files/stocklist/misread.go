package stocklist

import (
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Misreading is a mining country that an earlier release took from words that do not state it.
type Misreading struct {
	summary.Change        // from the recorded countries to those that hold
	Text           string // the words; empty if the book has none, since it keeps no long description
	// Unsure means that a cell or an edit that the book lacks may have given the country.
	Unsure bool
}

const (
	// india is what those releases made of the word "in".
	india = "IN"
	// originAsRead is the detail that vouches for countries that no other detail states.
	originAsRead = "origin as read"
)

// MayBeMisread is true of all goods that have Misreadings, whatever their row says.
func MayBeMisread(goods *custodyv1.ItemRegister) bool {
	return slices.ContainsFunc(goods.Bill, hasBareCountries) || hasBareCountries(typedgoods.AsLine(goods))
}

// hasBareCountries reports whether a line is of stones with one origin, which names no mine or producer.
func hasBareCountries(l *custodyv1.BillLine) bool {
	return telling.IsStone(l.Material) && len(l.Origin) == 1 &&
		l.Origin[0].Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED && l.Origin[0].Mine+l.Origin[0].Producer == ""
}

// Misreadings holds the countries of imported goods against the name and details that the book has of their row.
func Misreadings(goods *custodyv1.ItemRegister, name string, details map[string]string) (found []Misreading) {
	lines := goods.Bill
	if goods.Form != finished && looseWord.MatchString(name) {
		lines = []*custodyv1.BillLine{typedgoods.AsLine(goods)}
	}
	for _, l := range lines {
		if !hasBareCountries(l) || details[originAsRead] != "" {
			continue
		}
		m := misreadingOf(l, lines, goods.CustomsOrigin, name, details)
		m.Unsure = m.Unsure || goods.Form != finished // the book lacks the origin column of loose stones
		if m.Was != m.Now && (m.Text != "" || goods.Form == finished) && !slices.Contains(found, m) {
			found = append(found, m)
		}
	}
	return found
}

func misreadingOf(l *custodyv1.BillLine, lines []*custodyv1.BillLine, madeIn, name string, details map[string]string) (m Misreading) {
	stone := parse.Part{Material: l.Material, Species: l.Description.GetSpecies()}
	recorded := l.Origin[0].Countries
	sentences := parse.Sentences(name)
	described := slices.Clone(sentences) // those that an import takes an origin from
	var stated []string
	hasParts := false // then further rows may have had an origin column
	for _, header := range slices.Sorted(maps.Keys(details)) {
		text, r := plainText(details[header]), readRole(header)
		hasParts = hasParts || slices.Contains(partMeanings, r.meaning)
		countries, err := parse.Countries(text)
		isOther := r.meaning != "" || len(text) < 4 && text != strings.ToUpper(text) || ofLooks.MatchString(parse.Key(header)) ||
			parse.HeaderTopics(header).Has(parse.Party|parse.Aside)
		switch {
		case parse.Key(header) == "ledgeritem", r.meaning == "origin" && err != nil && !parse.Empty(text): // exported, or answered
			return m
		case r.meaning == "origin" && r.mined:
			stated = append(stated, countries...)
		case err == nil && (r.meaning == "origin" || !isOther) && !slices.Contains(countries, madeIn):
			stated = append(stated, countries...)
		case !parse.Link(text):
			sentences = append(sentences, parse.Sentences(text)...)
			if slices.Contains([]string{"name", "description", "materials", "stones"}, r.meaning) {
				described = append(described, parse.Sentences(text)...)
			}
		}
	}
	hasColumn := stated != nil
	for _, sentence := range sentences {
		stated = append(stated, statedCountries(sentence, stone)...)
	}
	right := slices.DeleteFunc(slices.Clone(recorded), func(code string) bool {
		if slices.Contains(stated, code) {
			return false
		}
		at := slices.IndexFunc(sentences, func(sentence string) bool { return parse.MayName(sentence, code) })
		if at >= 0 {
			m.Text = words.OneLine(sentences[at])
		}
		return at >= 0 || code == india
	})
	if len(right) < len(recorded) && !hasColumn {
		today := originAsReadToday(described, stone, lines)
		if !slices.ContainsFunc(right, func(code string) bool { return !slices.Contains(today, code) }) {
			right = today
		}
	}
	m.Unsure = m.Text == "" && hasParts
	m.Change = summary.Change{
		Of: summary.MaterialOf(telling.MatterOf(l)), Field: summary.FieldCountries, Was: strings.Join(recorded, " "), Now: strings.Join(right, " "),
	}
	return m
}

// originAsReadToday returns the mining countries that an import proposes for a stone. It is nil if several lines have
// such stones, since the words may be about another of them.
func originAsReadToday(sentences []string, stone parse.Part, lines []*custodyv1.BillLine) []string {
	stonesCount, sameCount := 0, 0
	for _, l := range lines {
		if telling.IsStone(l.Material) {
			stonesCount++
		}
		if stone.SameKind(parse.Part{Material: l.Material, Species: l.Description.GetSpecies()}) {
			sameCount++
		}
	}
	var s stoneLine
	for _, sentence := range sentences {
		st := parse.ReadStatement(sentence)
		if stonesCount == 1 {
			s.proposeOrigin(st.Note)
			if st.NoteIsOfStone && stone.ComesFrom(st.Note.Places) {
				s.proposeOrigin(parse.Part{Countries: parse.CountriesOf(st.Note.Places)})
			}
		}
		for _, p := range st.Parts {
			if p.Name = ""; p.SameKind(stone) {
				s.proposeOrigin(p)
			}
		}
	}
	if sameCount > 1 || s.Cultivation != 0 {
		return nil
	}
	return s.Countries
}

// statedCountries returns the origin that a sentence plainly gives to a stone.
func statedCountries(sentence string, stone parse.Part) []string {
	st := parse.ReadStatement(sentence)
	countries := st.Note.Countries
	if st.NoteIsOfStone && stone.ComesFrom(st.Note.Places) {
		countries = append(countries, parse.CountriesOf(st.Note.Places)...)
	}
	for _, p := range slices.Concat(st.Parts, parse.Stones(sentence)) {
		if p.Name = ""; p.SameKind(stone) || p.Material == gem && stone.Material == gem && p.Species == "" {
			countries = append(countries, p.Countries...)
		}
	}
	return countries
}

// vouchForOrigins keeps today's reading from being taken for a Misreading.
func (row *Row) vouchForOrigins() {
	var origins []string
	for _, name := range []string{row.Name, ""} { // the shop may rename it
		for _, m := range Misreadings(row.Register, name, row.Details) {
			origins = words.AppendOnce(origins, m.Of+" from "+typedgoods.CountryNames(strings.Fields(m.Was)))
		}
	}
	if origins != nil {
		row.Details[originAsRead] = strings.Join(origins, "; ")
	}
}

// IsOf reports whether the row was edited to the given materials.
func (w Wording) IsOf(edit string) bool { return w.Edit == hashOfSet([]string{edit}) }
