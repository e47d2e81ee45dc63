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
	out.WriteString(before)
	out.WriteString(opening)
	const itemIndent = "  "
	e.SetIndent(itemIndent, " ")
	for i, item := range d.Items {
		text.Reset()
		if err := e.Encode(item); err != nil {
			return err
		}
		if i > 0 {
			out.WriteString(",")
		}
		out.WriteString("\n" + itemIndent)
		out.Write(bytes.TrimSuffix(text.Bytes(), []byte("\n")))
	}
	out.WriteString("\n ")
	out.WriteString(after)
	return out.Flush()
}
