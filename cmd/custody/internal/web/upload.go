package web

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
)

// uploadBytesMax bounds a form with its file.
const uploadBytesMax = max(stocklist.FileBytesMax, book.PictureBytesMax) + 1<<20

// valueBytesMax bounds what is typed into one field.
const valueBytesMax = 4 << 10

// selectionBytesMax bounds the ids of the goods that one form is about.
const selectionBytesMax = 1 << 20

// posted reads a form that was sent, and the content of its file, of which it has at most one.
func (v *visit) posted() (f filled, upload []byte, err error) {
	if err := v.r.ParseMultipartForm(uploadBytesMax); err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return f, nil, fmt.Errorf("the form did not arrive whole (%w); try again, with a smaller file if it has one", err)
	}
	if f, err = v.blank(v.r.PathValue("form"), v.r.PostFormValue("item")); err != nil {
		return f, nil, err
	}
	id := v.r.PostFormValue("request-id")
	f.RequestID = strings.Clone(id[:min(len(id), dealer.RequestIDBytesMax)])
	f.Values = map[string]string{"prev": v.r.PostFormValue("prev")}
	for _, field := range f.Fields {
		value := words.OneLine(v.r.PostFormValue(field.Name))
		if field.Type == "checkboxes" {
			value = words.Join(" ", v.r.PostForm[field.Name]...)
		}
		if field.Type == "lines" {
			value = joinLines(v.r.PostForm[field.Name])
		}
		if field.Type == "file" { // never a path on this computer
			value, upload, err = v.uploaded(field.Name)
		}
		if err != nil {
			return f, nil, err
		}
		f.Values[field.Name] = strings.Clone(value[:min(len(value), field.bytesMax()+1)]) // validate refuses the excess
	}
	if f.complete != nil {
		err = f.complete(v, &f)
	}
	return f, upload, err
}

func joinLines(values []string) string {
	lines := make([]string, len(values))
	for i, value := range values {
		lines[i] = words.OneLine(value)
	}
	return strings.Join(lines, "\n")
}

var notInFileName = regexp.MustCompile(`[^\pL\pN ._-]|^\.+`)

func (v *visit) uploaded(field string) (name string, content []byte, err error) {
	file, header, err := v.r.FormFile(field)
	if err != nil {
		return "", nil, nil // none was chosen
	}
	defer file.Close()
	content, err = io.ReadAll(file)
	return notInFileName.ReplaceAllString(header.Filename, "_"), content, err
}
