package declaration

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"strings"
)

// WriteJSON writes JSONFile. It encodes one item at a time, to save memory.
func (d *Declaration) WriteJSON(w io.Writer) error {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	outline := *d
	outline.Items = []*Item{}
	if err := e.Encode(outline); err != nil {
		return err
	}
	const opening = "\n \"items\": [" // no string has a line break, and other lists are indented further
	before, after, _ := strings.Cut(text.String(), opening)
	out := bufio.NewWriterSize(w, 64<<10)
	out.WriteString(before + opening)
	e.SetIndent("  ", " ")
	for i, item := range d.Items {
		if text.Reset(); i > 0 {
			text.WriteString(",")
		}
		text.WriteString("\n  ")
		if err := e.Encode(item); err != nil {
			return err
		}
		out.Write(text.Bytes()[:text.Len()-1])
	}
	out.WriteString("\n " + after)
	return out.Flush()
}
