package declaration

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
)

// WriteJSON writes JSONFile. It encodes one item at a time, to save memory.
func (d *Declaration) WriteJSON(w io.Writer) error {
	var text bytes.Buffer
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	outline := *d
	outline.Items = []*Item{}
	if err := e.Encode(outline); err != nil {
		return err
	}
	const opening = "\n \"items\": [" // no string has a line break, and other lists are indented further
	indented := appendIndented(make([]byte, 0, 2*text.Len()), text.Bytes(), 0)
	before, after, _ := bytes.Cut(indented, []byte(opening))

	out := bufio.NewWriterSize(w, 64<<10)
	out.Write(before)
	out.WriteString(opening)
	var element []byte
	for i, item := range d.Items {
		text.Reset()
		if err := e.Encode(item); err != nil {
			return err
		}
		if i > 0 {
			out.WriteString(",")
		}
		const depth = 2
		element = appendLineBreak(element[:0], depth)
		element = appendIndented(element, bytes.TrimSuffix(text.Bytes(), []byte("\n")), depth)
		out.Write(element)
	}
	out.WriteString("\n ")
	out.Write(after)
	return out.Flush()
}

// appendIndented is json.Indent with one space for each level, for compact text that package json has just written.
// json.Indent validates the text again, which takes longer than encoding it.
func appendIndented(out, compact []byte, depth int) []byte {
	for at := 0; at < len(compact); at++ {
		switch c := compact[at]; c {
		case '"':
			end := closingQuote(compact, at)
			out = append(out, compact[at:end+1]...)
			at = end
		case '{', '[':
			if next := compact[at+1]; next == '}' || next == ']' { // an empty object or list stays on its line
				out = append(out, c, next)
				at++
				continue
			}
			depth++
			out = appendLineBreak(append(out, c), depth)
		case '}', ']':
			depth--
			out = append(appendLineBreak(out, depth), c)
		case ',':
			out = appendLineBreak(append(out, c), depth)
		case ':':
			out = append(out, c, ' ')
		default:
			out = append(out, c)
		}
	}
	return out
}

func appendLineBreak(out []byte, depth int) []byte {
	out = append(out, '\n')
	for range depth {
		out = append(out, ' ')
	}
	return out
}
