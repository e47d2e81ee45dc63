package sheet

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path"
	"strconv"
	"strings"

	"golang.org/x/net/html/charset"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/wholezip"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// workbook is an open .xlsx file: a ZIP archive of XML parts (ECMA-376).
type workbook struct {
	parts   map[string]*zip.File // by partName
	quotas  quotas
	strings []string // that cells share
	formats *numberFormats
}

func readWorkbook(content []byte) (sheets []*Sheet, err error) {
	defer func() {
		if errors.Is(err, ErrTooLarge) {
			sheets = nil
		} else if err != nil {
			sheets, err = nil, fmt.Errorf("this is a ZIP archive or a damaged workbook (%w); unpack it, or save the list as .xlsx again", err)
		}
	}()
	defer panicAsError(&err)
	w, err := openWorkbook(content)
	if err != nil {
		return nil, err
	}
	top, err := w.related("")
	if errors.Is(err, ErrTooLarge) { // it may be missing: some programs rely on the usual name
		return nil, err
	}
	return w.sheets(cmp.Or(top["officeDocument"], "/xl/workbook.xml"))
}

// panicAsError must be deferred. A damaged file is no reason to crash.
func panicAsError(err *error) {
	if fault := recover(); fault != nil {
		*err = fmt.Errorf("%v", fault)
	}
}

func openWorkbook(content []byte) (*workbook, error) {
	// Package zip loads every directory entry, whatever count the archive states.
	if err := checkLimit(bytes.Count(content, []byte("PK\x01\x02")), partsMax, "sheets and pictures"); err != nil {
		return nil, err
	}
	archive, err := wholezip.Open(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil, err
	}
	w := &workbook{parts: map[string]*zip.File{}, quotas: newQuotas(len(content))}
	for _, part := range archive.File {
		w.parts[partName("", part.Name)] = part
	}
	return w, nil
}

// partName resolves a reference from a folder, whatever its case and slashes.
func partName(folder, reference string) string {
	if reference = strings.ToLower(strings.ReplaceAll(reference, `\`, "/")); path.IsAbs(reference) {
		folder = ""
	}
	return path.Join("/", folder, reference)
}

// related gives the parts that one refers to, by id and by kind.
func (w *workbook) related(part string) (map[string]string, error) {
	folder, name := path.Split(part)
	related := map[string]string{}
	count := quota{limit: relationsMax, unit: "sheets and links"}
	return related, w.walk(partName(folder, "_rels/"+name+".rels"), func(x *xmlReader) {
		x.fail(count.add(1))
		target := partName(folder, x.attribute("Target"))
		related["#"+x.attribute("Id")], related[path.Base(x.attribute("Type"))] = target, target
	}, "Relationship")
}

func (w *workbook) sheets(main string) (sheets []*Sheet, err error) {
	if w.parts[main] == nil {
		return nil, errNoSheet
	}
	related, err := w.related(main)
	if err != nil {
		return nil, err
	}
	var parts []string
	err = w.walk(main, func(x *xmlReader) {
		hidden := cmp.Or(x.attribute("state"), "visible") != "visible"
		sheets = append(sheets, &Sheet{Name: x.attribute("name"), Hidden: hidden, Format: Format{Workbook: true}})
		parts = append(parts, related["#"+x.attribute("id")])
		x.fail(checkLimit(len(sheets), sheetsMax, "sheets"))
	}, "sheets", "sheet")
	if err != nil || len(sheets) == 0 {
		return nil, cmp.Or(err, errNoSheet)
	}
	shared := cmp.Or(related["sharedStrings"], "/xl/sharedstrings.xml")
	styles := cmp.Or(related["styles"], "/xl/styles.xml")
	forecast := w.quotas.unpacked // refuses before the work is done
	for _, part := range append([]string{shared, styles}, parts...) {
		if err := forecast.add(w.size(part)); err != nil {
			return nil, err
		}
	}
	if err := w.readFormats(main, styles); err != nil {
		return nil, err
	}
	if err := w.readStrings(shared); err != nil {
		return nil, err
	}
	for i, part := range parts {
		rows, err := w.readRows(part)
		if err != nil {
			return nil, err
		}
		sheets[i].Rows = rows.all
	}
	return sheets, nil
}

// size returns the stated size of a part. Package zip unpacks no more than that.
func (w *workbook) size(name string) int {
	if part := w.parts[name]; part != nil {
		return int(min(part.UncompressedSize64, unpackedBytesMax+1))
	}
	return 0
}

var errNoSheet = errors.New("no sheet in it")

func (w *workbook) readStrings(part string) error {
	if w.parts[part] == nil {
		return nil
	}
	return w.walk(part, func(x *xmlReader) {
		text := x.richText()
		w.strings = append(w.strings, text)
		x.fail(w.quotas.sharedText.add(len(text)))
		x.fail(checkLimit(len(w.strings), stringsMax, "different texts"))
	}, "si")
}

func (w *workbook) readFormats(main, part string) error {
	var date1904 bool
	var styles styleSheet
	err := w.walk(main, func(x *xmlReader) { date1904, _ = strconv.ParseBool(x.attribute("date1904")) }, "workbookPr")
	if err == nil && w.parts[part] != nil {
		err = w.walk(part, styles.read)
	}
	if err == nil {
		w.formats, err = newNumberFormats(styles, date1904)
	}
	return err
}

// unpack has a part read, and checks its checksum.
func (w *workbook) unpack(name string, read func(io.Reader) error) error {
	part := w.parts[name]
	if part == nil {
		return fmt.Errorf("its part %q is missing", name)
	}
	if err := w.quotas.unpacked.add(w.size(name)); err != nil {
		return err
	}
	r, err := part.Open()
	if err != nil {
		return err
	}
	defer r.Close()
	if err = read(r); err == nil {
		_, err = io.Copy(io.Discard, r)
	}
	return err
}

var declaredEncoding = lazyregexp.New(`^<\?xml[^>]* encoding=["']([^"']+)`)

// walk calls found at every element that a path of names leads to from a part's root.
func (w *workbook) walk(part string, found func(*xmlReader), names ...string) error {
	return w.unpack(part, func(r io.Reader) (err error) {
		buffered := bufio.NewReader(r)
		head, _ := buffered.Peek(100) // reading meets the same error
		r = buffered
		if m := declaredEncoding.FindSubmatch(head); m != nil && !bytes.EqualFold(m[1], []byte("utf-8")) {
			if r, err = charset.NewReaderLabel(string(m[1]), r); err != nil {
				return err
			}
		}
		x := newXMLReader(r, &w.quotas.elements)
		if x.child(0) {
			x.each(func() { found(x) }, names...)
		}
		return x.err
	})
}
