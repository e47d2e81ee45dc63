package story

import (
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"
)

// Terminal tells acts as they happen.
type Terminal struct{ w io.Writer }

// NewTerminal tells to w.
func NewTerminal(w io.Writer) *Terminal { return &Terminal{w: w} }

// Opening prints the title and the lead.
func (t *Terminal) Opening(s *Story) {
	fmt.Fprintf(t.w, "%s\n%s\n%s\n", s.Title, strings.Repeat("=", utf8.RuneCountInString(s.Title)), wrap(s.Lead, 0))
}

// Begin prints an act's number and title before it happens.
func (t *Terminal) Begin(number int, title string) {
	fmt.Fprintf(t.w, "\n%2d. %s\n", number, title)
}

// End prints what happened.
func (t *Terminal) End(a Act) {
	fmt.Fprintln(t.w, wrap(a.Sentence, 4))
	for _, excerpt := range a.Excerpts {
		fmt.Fprintf(t.w, "      $ %s\n", excerpt.Command)
		for line := range strings.Lines(excerpt.Text) {
			fmt.Fprintf(t.w, "        %s\n", strings.TrimRight(line, "\r\n"))
		}
	}
}

// Heading prints a line above those of Line.
func (t *Terminal) Heading(text string) { fmt.Fprintf(t.w, "\n%s\n", text) }

// Line prints the outcome of acts that only the page tells in full.
func (t *Terminal) Line(text string) { fmt.Fprintln(t.w, wrap(text, 4)) }

const lineWidth = 110

// wrap breaks a text into lines, each indented.
func wrap(text string, indent int) string {
	prefix := strings.Repeat(" ", indent)
	return prefix + strings.ReplaceAll(breakAt(text, lineWidth-indent), "\n", "\n"+prefix)
}

// breakAt breaks a text between words into lines of a width. A word longer than
// that has a line of its own.
func breakAt(text string, width int) string {
	var out strings.Builder
	used := 0
	for word := range strings.FieldsSeq(text) {
		length := utf8.RuneCountInString(word)
		switch {
		case used == 0:
		case used+1+length > width:
			out.WriteByte('\n')
			used = 0
		default:
			out.WriteByte(' ')
			used++
		}
		out.WriteString(word)
		used += length
	}
	return out.String()
}

// Seconds prints a duration for a person.
func Seconds(d time.Duration) string {
	switch {
	case d < 100*time.Millisecond:
		return fmt.Sprintf("%d ms", max(1, d.Milliseconds()))
	case d < 10*time.Second:
		return fmt.Sprintf("%.2f s", d.Seconds())
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

// Count prints a number with commas between thousands.
func Count[N ~int | ~int64 | ~uint64 | ~uint32](n N) string {
	digits := fmt.Sprint(n)
	for at := len(digits) - 3; at > 0; at -= 3 {
		digits = digits[:at] + "," + digits[at:]
	}
	return digits
}
