// Package recheck finds the mining countries that an earlier release took from words that do not state them.
package recheck

import (
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/draft"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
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

// MayBeMisread is true of all goods that have a Misreading, whatever their row says.
func MayBeMisread(goods *custodyv1.ItemRegister) bool {
	return slices.ContainsFunc(goods.Bill, hasBareCountries) || hasBareCountries(typedgoods.AsLine(goods))
}

// hasBareCountries reports whether a line is of stones with one origin, which names no mine or producer.
func hasBareCountries(l *custodyv1.BillLine) bool {
	return telling.IsStone(l.Material) && len(l.Origin) == 1 &&
		l.Origin[0].Kind == custodyv1.OriginKind_ORIGIN_KIND_MINED && l.Origin[0].Mine+l.Origin[0].Producer == ""
}

// Finder checks the origins of imported goods. Use one for many rows, since it reads each header only once.
// The zero value is ready for use. It is not safe for concurrent use.
type Finder struct {
	roles     table.Memo[table.Role] // by header
	countries table.Memo[[]string]   // by cell
}

// Find compares the countries of imported goods with the name and details that the book has of their row.
func (f *Finder) Find(goods *custodyv1.ItemRegister, name string, details map[string]string) []Misreading {
	if details[originAsRead] != "" || !MayBeMisread(goods) {
		return nil
	}
	lines := goods.Bill
	if goods.Form != terms.Finished && terms.LooseWord.MatchString(name) {
		lines = []*custodyv1.BillLine{typedgoods.AsLine(goods)}
	}
	if f.columnsStateAll(lines, details) {
		return nil
	}
	return f.findInText(goods, lines, name, details)
}

// columnsStateAll reports whether columns of mining origins name every country that could be misread. That is so in
// most lists, and findInText would then read all other cells only to find nothing.
func (f *Finder) columnsStateAll(lines []*custodyv1.BillLine, details map[string]string) bool {
	var stated []string
	for header, cell := range details {
		if r := f.roles.Of(header, table.ReadRole); r.Meaning == "origin" && r.Mined {
			countries, _ := f.countries.Read(terms.PlainText(cell), parse.Countries) // a cell that cannot be read states no country
			stated = append(stated, countries...)
		}
	}
	for _, l := range lines {
		if hasBareCountries(l) && !terms.HasAll(stated, l.Origin[0].Countries) {
			return false
		}
	}
	return true
}

// findInText reads the name and all details of a row, and compares each line with them.
func (f *Finder) findInText(
	goods *custodyv1.ItemRegister, lines []*custodyv1.BillLine, name string, details map[string]string,
) (found []Misreading) {
	text, ok := f.readOriginText(goods.CustomsOrigin, name, details)
	if !ok {
		return nil
	}
	isPiece := goods.Form == terms.Finished
	for _, l := range lines {
		if !hasBareCountries(l) {
			continue
		}
		m := text.misreadingOf(l, lines)
		m.Unsure = m.Unsure || !isPiece // the book lacks the origin column of loose stones
		isMisread := m.Was != m.Now && (m.Text != "" || isPiece)
		if isMisread && !slices.Contains(found, m) {
			found = append(found, m)
		}
	}
	return found
}

// OriginText is all of a row that may name an origin.
type originText struct {
	stated    []string // the countries of the cells that have nothing but countries
	sentences []string // of the name and of all other cells
	described []string // the sentences that an import takes an origin from
	hasParts  bool     // the row describes parts, so further rows may have had an origin column
}

// readOriginText returns false if the origins did not come from the row's words: the row was exported from a ledger,
// or the shop answered a question about its origin.
func (f *Finder) readOriginText(madeIn, name string, details map[string]string) (t originText, ok bool) {
	t.sentences = parse.Sentences(name)
	t.described = slices.Clone(t.sentences)
	for _, header := range slices.Sorted(maps.Keys(details)) {
		text, r := terms.PlainText(details[header]), f.roles.Of(header, table.ReadRole)
		t.hasParts = t.hasParts || slices.Contains(dialog.PartMeanings, r.Meaning)
		countries, err := parse.Countries(text)
		isOrigin := r.Meaning == "origin"
		wasAnswered := isOrigin && err != nil && !parse.Empty(text)
		switch {
		case wasAnswered, parse.Key(header) == "ledgeritem":
			return originText{}, false
		case isOrigin && r.Mined, err == nil && mayStateOrigin(header, r, text) && !slices.Contains(countries, madeIn):
			t.stated = append(t.stated, countries...)
		case !parse.Link(text):
			sentences := parse.Sentences(text)
			t.sentences = append(t.sentences, sentences...)
			if slices.Contains([]string{"name", "description", "materials", "stones"}, r.Meaning) {
				t.described = append(t.described, sentences...)
			}
		}
	}
	return t, true
}

// mayStateOrigin reports whether a cell that reads as countries may be meant as an origin.
func mayStateOrigin(header string, r table.Role, text string) bool {
	if r.Meaning != "" {
		return r.Meaning == "origin"
	}
	isShortWord := len(text) < 4 && text != strings.ToUpper(text) // such as "no", which is not Norway
	hasOtherTopic := terms.OfLooks.MatchString(parse.Key(header)) || parse.HeaderTopics(header).Has(parse.Party|parse.Aside)
	return !isShortWord && !hasOtherTopic
}

// misreadingOf compares one of the lines with the text. Was equals Now in the result if the line's countries hold.
func (t originText) misreadingOf(l *custodyv1.BillLine, lines []*custodyv1.BillLine) (m Misreading) {
	stone := parse.Part{Material: l.Material, Species: l.Description.GetSpecies()}
	recorded := l.Origin[0].Countries
	stated := slices.Clone(t.stated)
	hasColumn := stated != nil
	for _, sentence := range t.sentences {
		stated = append(stated, statedCountries(sentence, stone)...)
	}
	// Drop each country that the row does not state, if some of its words could be mistaken for that country.
	right := slices.DeleteFunc(slices.Clone(recorded), func(code string) bool {
		if slices.Contains(stated, code) {
			return false
		}
		at := slices.IndexFunc(t.sentences, func(sentence string) bool { return parse.MayName(sentence, code) })
		if at >= 0 {
			m.Text = words.OneLine(t.sentences[at])
		}
		return at >= 0 || code == india
	})
	if len(right) < len(recorded) && !hasColumn {
		today := originAsReadToday(t.described, stone, lines)
		if terms.HasAll(today, right) {
			right = today
		}
	}
	m.Unsure = m.Text == "" && t.hasParts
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
	var s draft.StoneLine
	for _, sentence := range sentences {
		st := parse.ReadStatement(sentence)
		if stonesCount == 1 {
			s.ProposeOrigin(st.Note)
			if st.NoteIsOfStone && stone.ComesFrom(st.Note.Places) {
				s.ProposeOrigin(parse.Part{Countries: parse.CountriesOf(st.Note.Places)})
			}
		}
		for _, p := range st.Parts {
			if p.Name = ""; p.SameKind(stone) {
				s.ProposeOrigin(p)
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
		p.Name = ""
		isAboutStone := p.SameKind(stone) || p.Material == terms.Gem && stone.Material == terms.Gem && p.Species == ""
		if isAboutStone {
			countries = append(countries, p.Countries...)
		}
	}
	return countries
}

// VouchFor keeps today's reading of a row's origins from being taken for a Misreading.
func (f *Finder) VouchFor(row *readout.Row) {
	var origins []string
	for _, name := range []string{row.Name, ""} { // the shop may rename it
		for _, m := range f.Find(row.Register, name, row.Details) {
			origins = words.AppendOnce(origins, m.Of+" from "+typedgoods.CountryNames(strings.Fields(m.Was)))
		}
	}
	if origins != nil {
		row.Details[originAsRead] = strings.Join(origins, "; ")
	}
}
