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
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/html/charset"
)

const unpackedBytesMax = 1 << 30

// workbook is an open .xlsx file: a ZIP archive of XML parts (ECMA-376).
type workbook struct {
	parts    map[string]*zip.File // by partName
	unpacked uint64               // bytes of the parts that were opened
	strings  []string             // that cells share
	formats  *numberFormats
}

func readWorkbook(content []byte) (sheets []*Sheet, err error) {
	defer func() {
		if fault := recover(); fault != nil { // a damaged file is no reason to crash
			err = fmt.Errorf("%v", fault)
		}
		if err != nil {
			sheets, err = nil, fmt.Errorf("this is a ZIP archive or a damaged workbook (%w); unpack it, or save the list as .xlsx again", err)
		}
	}()
	archive, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil, err
	}
	w := &workbook{parts: map[string]*zip.File{}}
	for _, part := range archive.File {
		w.parts[partName("", part.Name)] = part
	}
	top, _ := w.related("") // some programs rely on the usual name
	return w.sheets(cmp.Or(top["officeDocument"], "/xl/workbook.xml"))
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
	return related, w.walk(partName(folder, "_rels/"+name+".rels"), func(x *xmlReader) {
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
	if err := cmp.Or(w.readStrings(cmp.Or(related["sharedStrings"], "/xl/sharedstrings.xml")), w.readFormats(main, cmp.Or(related["styles"], "/xl/styles.xml"))); err != nil {
		return nil, err
	}
	err = w.walk(main, func(x *xmlReader) {
		rows, err := w.readRows(related["#"+x.attribute("id")])
		x.fail(err)
		hidden := cmp.Or(x.attribute("state"), "visible") != "visible"
		sheets = append(sheets, &Sheet{Name: x.attribute("name"), Hidden: hidden, Format: Format{Workbook: true}, Rows: rows.all})
	}, "sheets", "sheet")
	if len(sheets) == 0 {
		err = cmp.Or(err, errNoSheet)
	}
	return sheets, err
}

var errNoSheet = errors.New("no sheet in it")

func (w *workbook) readStrings(part string) error {
	if w.parts[part] == nil {
		return nil
	}
	return w.walk(part, func(x *xmlReader) { w.strings = append(w.strings, x.richText()) }, "si")
}

func (w *workbook) readFormats(main, part string) error {
	var date1904 bool
	var styles bytes.Buffer
	err := w.walk(main, func(x *xmlReader) { date1904, _ = strconv.ParseBool(x.attribute("date1904")) }, "workbookPr")
	if err == nil && w.parts[part] != nil {
		err = w.unpack(part, func(r io.Reader) error { _, err := styles.ReadFrom(r); return err })
	}
	if err == nil {
		w.formats, err = newNumberFormats(styles.Bytes(), date1904)
	}
	return err
}

// unpack has a part read, and checks its checksum.
func (w *workbook) unpack(name string, read func(io.Reader) error) error {
	part := w.parts[name]
	if part == nil {
		return fmt.Errorf("its part %q is missing", name)
	}
	if w.unpacked += min(part.UncompressedSize64, unpackedBytesMax); w.unpacked >= unpackedBytesMax {
		return errTooLarge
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

var (
	errTooLarge      = errors.New("it holds more than 1 GiB")
	declaredEncoding = regexp.MustCompile(`^<\?xml[^>]* encoding=["']([^"']+)`)
)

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
		x := newXMLReader(r)
		if x.child(0) {
			x.each(func() { found(x) }, names...)
		}
		return x.err
	})
}
