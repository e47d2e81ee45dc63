package readout

import (
	"fmt"
	"strings"
)

// Problem says what is wrong with a list, where, and what was expected.
type Problem struct {
	File     string `json:"file"`
	Sheet    string `json:"sheet,omitempty"`
	Line     int    `json:"line"`
	Column   int    `json:"column,omitempty"` // cell of the line, counted from 1; 0 if the whole line is at fault
	Header   string `json:"header,omitempty"`
	Got      string `json:"got,omitempty"`
	Expected string `json:"expected"`

	Remedy *Remedy `json:"-"`
}

// Remedy is an answer that removes a problem or warning, if the dealer knows it to be true.
type Remedy struct {
	When       string // "if these are loose stones"
	Statement  string // the same, as the dealer would say it
	Key, Value string
	Header     string // of the column, if the answer is what it means
}

func (p *Problem) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, %s", p.File, Place{p.Sheet, p.Line})
	if p.Column > 0 {
		fmt.Fprintf(&b, ", column %d", p.Column)
	}
	if p.Header != "" {
		fmt.Fprintf(&b, " (%s)", p.Header)
	}
	b.WriteString(": ")
	if p.Got != "" {
		fmt.Fprintf(&b, "found %s, ", p.Got)
	}
	return b.String() + "expected " + p.Expected
}

// Place is where a row stands in its file.
type Place struct {
	Sheet string `json:"sheet,omitempty"`
	Line  int    `json:"line"` // from 1
}

func (p Place) String() string {
	if p.Sheet != "" {
		return fmt.Sprintf("sheet %q, line %d", p.Sheet, p.Line)
	}
	return fmt.Sprintf("line %d", p.Line)
}
