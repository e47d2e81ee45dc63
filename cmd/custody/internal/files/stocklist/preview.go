package stocklist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Preview is all that was understood of a list, for one look before signing.
type Preview struct {
	Format  sheet.Format `json:"format"`
	Profile string       `json:"profile,omitempty"` // the shop software whose export it is
	Columns []Column     `json:"columns"`
	// Blocked says that no row can be imported until the header is put right or Questions are answered.
	Blocked   bool        `json:"blocked,omitempty"`
	Questions []*Question `json:"questions,omitempty"`
	Causes    []*Cause    `json:"causes,omitempty"`

	Lines      int    `json:"lines"` // good and bad ones
	BadCount   int    `json:"bad_count"`
	Jewelry    int    `json:"jewelry,omitempty"` // good lines of jewelry or metal
	Skipped    int    `json:"skipped"`           // totals, notes and sold goods
	Pieces     uint64 `json:"pieces"`
	Micrograms uint64 `json:"micrograms"`
	HasNumbers bool   `json:"-"` // a good line has a report number or inscription
	// Bad has every fault of every bad line.
	Bad      []*Problem `json:"bad_lines"`
	Warnings []*Warning `json:"warnings,omitempty"`
	// Assumptions are about the good lines.
	Assumptions []Assumption `json:"assumptions,omitempty"`
	Proposals   []*Proposal  `json:"proposals,omitempty"`
	// Unanswered counts the bad lines that lack only the answer to their proposal.
	Unanswered int `json:"unconfirmed,omitempty"`

	raised map[string]int // how many rows raised the question about a column, by its key
}

// Column says what a column was taken for.
type Column struct {
	Sheet    string   `json:"sheet,omitempty"`
	Header   string   `json:"header"`
	Meaning  string   `json:"meaning,omitempty"` // one of Columns, or LeftOut; empty if only the private book keeps it
	Label    string   `json:"label,omitempty"`
	Why      string   `json:"why,omitempty"`
	Examples []string `json:"examples,omitempty"`
}

// Warning is something odd that does not stop an import, with the first rows that have it;
// none if it is about the whole file.
type Warning struct {
	Code     fault.Code `json:"code,omitempty"` // only of those that the reader does not raise
	Text     string     `json:"text"`
	Count    int        `json:"count"`
	Examples []Example  `json:"examples,omitempty"`
	Remedy   *Remedy    `json:"-"`
}

// Example is a row that a warning is about.
type Example struct {
	Place
	Found string `json:"found,omitempty"`
}

const (
	examplesMax = 100
	// questionsMax keeps a shifted column from raising a question for every row.
	questionsMax = 20
)

func (p *Preview) warn(place Place, text, found string) *Warning {
	at := slices.IndexFunc(p.Warnings, func(w *Warning) bool { return w.Text == text })
	if at < 0 {
		at, p.Warnings = len(p.Warnings), append(p.Warnings, &Warning{Text: text})
	}
	w := p.Warnings[at]
	if w.Count++; w.Count <= examplesMax && place.Line > 0 {
		w.Examples = append(w.Examples, Example{place, found})
	}
	return w
}

func (p *Preview) ask(q *Question) {
	if q.Header != "" {
		if p.raised == nil {
			p.raised = map[string]int{}
		}
		p.raised[q.Key]++
	}
	aboutCell := strings.Contains(q.Key, ":") && q.Header == ""
	if at := slices.IndexFunc(p.Questions, func(other *Question) bool { return strings.EqualFold(other.Key, q.Key) }); at >= 0 {
		for _, f := range q.findings {
			p.Questions[at].add(f)
		}
	} else if !aboutCell || len(p.Questions) < questionsMax {
		p.Questions = append(p.Questions, q)
	}
}

// timesRaised returns how many rows have raised the question about a column.
func (p *Preview) timesRaised(key string) int { return p.raised[key] }

// block asks a question without whose answer no row is imported.
func (p *Preview) block(q *Question) {
	p.Blocked = true
	p.ask(q)
}

func (l *List) describeColumns() {
	l.Preview.Format = l.tables[0].sheet.Format
	l.Preview.Format.DecimalComma = l.tables[0].decimal == parse.Comma
	for _, t := range l.tables {
		if t.shop != nil {
			t.describeProfile()
		}
		for _, c := range t.columns {
			if c.text == "" && c.filled == 0 {
				continue
			}
			column := Column{Sheet: t.sheet.Name, Header: c.name(), Why: c.why, Examples: c.examples()}
			isPresetNote := c.preset == "note" && t.stated(c) == ""
			isMostlyOfPieces := t.hasGoods && c.role.meaning != "" && (c.field == nil || t.goodsCount*2 >= t.readCount)
			isOfSomeRow := !t.hasGoods || t.goodsCount < t.readCount || c.isCommon()
			switch {
			case c.ignored:
				column.Meaning = LeftOut
			case isPresetNote && t.shop != nil && t.shop.Use(c.index) != "":
				column.Meaning, column.Label = c.preset, t.shop.Use(c.index)
			case c.means("shipped"):
				column.Meaning, column.Label = c.field.name, c.field.label
			case c.plays(sourceMeanings...), isMostlyOfPieces:
				column.Meaning, column.Label, column.Why = c.role.meaning, c.role.label(), ""
			case c.field != nil && !isPresetNote && isOfSomeRow:
				column.Meaning, column.Label = c.field.name, c.field.label
			}
			mayHideReports := column.Meaning == "" && t.column("report") == nil && c.mayHoldReports() && !c.topics.Has(parse.Stage)
			if mayHideReports {
				l.Preview.warn(Place{}, c.text+" is left off the ledger", "").Remedy = &Remedy{
					When: "if it has the laboratory's report numbers", Statement: "Column " + quoted(c.text) + " has the report numbers",
					Key: ColumnKey(c.text), Value: "report", Header: c.text,
				}
			}
			if column.Meaning == "carat" && t.column("weight-unit") == nil && t.goodsCount == 0 {
				column.Label += " in " + cmp.Or(c.unit, "ct")
			}
			l.Preview.Columns = append(l.Preview.Columns, column)
		}
	}
}

// isCommon reports whether the column's field holds for goods of any kind.
func (c *column) isCommon() bool {
	return c.means("stock", "currency", "status", "available", "sold", "owner", "customer", "acquired", "basis", "note") || c.means(priceFields...)
}

// examples gives the first different cells, each with its reading if that looks different.
func (c *column) examples() (examples []string) {
	for _, text := range c.samples {
		example, read := fmt.Sprintf("%.24s", words.OneLine(text)), c.words[text].value
		if c.means(priceFields...) {
			if cell, err := parse.Price(text, c.style); err == nil {
				read = money.Decimal(cell.Cents)
			}
		}
		if read != "" && !strings.EqualFold(read, text) {
			example += " → " + read
		}
		if len(examples) < 3 && !slices.Contains(examples, example) && !parse.Total(text) {
			examples = append(examples, example)
		}
	}
	return examples
}
