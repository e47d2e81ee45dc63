package site

import (
	"errors"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Uploads has the files of a form, by field.
type Uploads map[string][]byte

// UploadBytesMax bounds a form with its file.
const UploadBytesMax = max(stocklist.FileBytesMax, book.PictureBytesMax) + 1<<20

// ValueBytesMax bounds what is typed into one field.
const ValueBytesMax = words.TextBytesMax

// SelectionBytesMax bounds the ids of the goods that one form is about.
const SelectionBytesMax = 1 << 20

// ParseForm receives a form that was sent.
func (v *Visit) ParseForm() error {
	if err := v.R.ParseMultipartForm(UploadBytesMax); err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return fmt.Errorf("the form did not arrive whole (%w); try again, with a smaller file if it has one", err)
	}
	return nil
}

// ReadForm sets the values of f after ParseForm, and returns the content of its file, of which it has at most one.
func (v *Visit) ReadForm(f *Filled) (upload Uploads, err error) {
	upload = Uploads{}
	id := v.R.PostFormValue("request-id")
	f.RequestID = strings.Clone(id[:min(len(id), planning.RequestIDBytesMax)])
	f.Values = map[string]string{"prev": v.R.PostFormValue("prev")}
	for _, field := range f.Fields {
		value := words.OneLine(v.R.PostFormValue(field.Name))
		if field.Linked && !v.R.PostForm.Has(field.Name) {
			value = words.OneLine(v.R.URL.Query().Get(field.Name))
		}
		if field.Type == "checkboxes" {
			value = words.Join(" ", v.R.PostForm[field.Name]...)
		}
		if field.Type == "paragraphs" {
			value = words.Paragraphs(v.R.PostFormValue(field.Name))
		}
		if field.Type == "lines" {
			value = joinLines(v.R.PostForm[field.Name])
		}
		if field.Type == "file" { // never a path on this computer
			value, upload[field.Name], err = v.uploaded(field.Name)
			if value == "" && v.R.PostFormValue(field.Name+"-again") != "" {
				value, upload[field.Name] = v.server.Jobs.refusedFile(*f, field.Name)
			}
		}
		if err != nil {
			return nil, err
		}
		f.Values[field.Name] = strings.Clone(value[:min(len(value), field.bytesMax()+1)]) // validate refuses the excess
	}
	return upload, nil
}

// refusedFile returns a file of the latest refused attempt to send a form. A browser cannot fill in such a field again.
func (js *Jobs) refusedFile(f Filled, field string) (name string, content []byte) {
	for _, j := range js.Where(func(j *Job) bool { return j.Name == f.Name && j.RequestID == f.RequestID }) {
		j.mu.Lock()
		if kept := j.refused[field]; kept != nil && f.RequestID != "" {
			name, content = j.Values[field], kept
		}
		j.mu.Unlock()
	}
	return name, content
}

func joinLines(values []string) string {
	lines := make([]string, len(values))
	for i, value := range values {
		lines[i] = words.OneLine(value)
	}
	return strings.Join(lines, "\n")
}

var notInFileName = lazyregexp.New(`[^\pL\pN ._-]|^\.+`)

func (v *Visit) uploaded(field string) (name string, content []byte, err error) {
	file, header, err := v.R.FormFile(field)
	if err != nil {
		return "", nil, nil // none was chosen
	}
	defer file.Close()
	content, err = io.ReadAll(file)
	return FileName(header), content, err
}

// FileName returns the name of an upload, without what could make it a path.
func FileName(header *multipart.FileHeader) string {
	return notInFileName.ReplaceAllString(header.Filename, "_")
}
