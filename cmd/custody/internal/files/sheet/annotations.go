package sheet

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// Annotations is the content of a workbook that lies in no cell.
type Annotations struct {
	// Texts are those of comments, text boxes, and the headers and footers of pages.
	Texts       []string
	HasPictures bool
}

// printCode matches a field or a font in the header or footer of a page, such as &P for the page's number.
var printCode = lazyregexp.New(`&("[^"]*"|K[[:xdigit:]+-]{6}|\d+|[A-Za-z])`)

// ReadAnnotations returns those of a file that Read has taken for a workbook.
func ReadAnnotations(content []byte) (a Annotations, err error) {
	defer panicAsError(&err)
	w, err := openWorkbook(content)
	if err != nil {
		return a, err
	}
	addText := func(x *xmlReader) { a.Texts = append(a.Texts, x.text()) }
	addPrinted := func(x *xmlReader) { a.Texts = append(a.Texts, printCode.ReplaceAllString(x.text(), " ")) }
	for _, part := range slices.Sorted(maps.Keys(w.parts)) {
		a.HasPictures = a.HasPictures || path.Dir(part) == "/xl/media"
		switch {
		case path.Ext(part) != ".xml":
		case strings.HasPrefix(part, "/xl/comments"), strings.HasPrefix(part, "/xl/threadedcomments"):
			err = w.walk(part, func(x *xmlReader) { x.eachBelow("text", addText) })
		case path.Dir(part) == "/xl/drawings":
			err = w.walk(part, func(x *xmlReader) { x.eachBelow("p", addText) })
		case path.Dir(part) == "/xl/worksheets":
			err = w.walk(part, addPrinted, "headerFooter")
		}
		if err != nil {
			return a, err
		}
	}
	return a, nil
}

// eachBelow calls found at every element with a name, at any depth below the current element.
func (x *xmlReader) eachBelow(name string, found func(*xmlReader)) {
	for parent := x.depth(); x.child(parent); {
		if string(x.name()) == name {
			found(x)
		} else {
			x.eachBelow(name, found)
		}
	}
}
