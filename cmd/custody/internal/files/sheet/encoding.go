package sheet

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/html/charset"
)

// sampleBytes is how much of a text charset.DetermineEncoding looks at.
const sampleBytes = 1024

func isNotASCII(r rune) bool { return r >= utf8.RuneSelf }

// encodingOf returns the name of a text's encoding. A text that shows itself to be Unicode overrules the named
// encoding, which may be remembered from another file.
func encodingOf(content []byte, named string) string {
	start := bytes.IndexFunc(content, isNotASCII)
	if start < 0 {
		return cmp.Or(named, "utf-8")
	}
	// The library would obey a meta tag in a product's description, and would ignore a character that ends the file.
	sample := bytes.ReplaceAll(content[start:min(start+sampleBytes, len(content))], []byte("<"), []byte(" "))
	_, found, hasByteOrderMark := charset.DetermineEncoding(append(sample, '\n'), "")
	if named == "" || hasByteOrderMark || utf8.Valid(content) {
		return found
	}
	return named
}

// decode returns text in UTF-8 with line ends of LF or CRLF, and the standard name of the encoding.
func decode(content []byte, label string) (text []byte, name string, err error) {
	encoding, name := charset.Lookup(label)
	if encoding == nil {
		return nil, "", fmt.Errorf("the encoding %q is not known; name it as browsers do, such as windows-1251, gbk or shift_jis", label)
	}
	text = content
	isUTF8 := name == "utf-8" && utf8.Valid(content)
	if !isUTF8 { // A large list in UTF-8 needs no copy.
		if text, err = encoding.NewDecoder().Bytes(content); err != nil {
			return nil, "", err
		}
	}
	text = bytes.TrimRight(bytes.TrimPrefix(text, []byte("\ufeff")), "\x00\x1a")
	if bytes.IndexByte(text, 0) >= 0 {
		return nil, "", errors.New("this file has zero bytes in it, so it is damaged, no table, or UTF-16 without a byte order mark; " +
			`save it as .xlsx or "CSV UTF-8", or name its encoding, such as utf-16le`)
	}
	// A decoder puts U+FFFD in place of bytes that the encoding does not have.
	if before, _, isReplaced := bytes.Cut(text, []byte("\ufffd")); isReplaced && !isUTF8 {
		line := 1 + bytes.Count(before, []byte("\n"))
		return nil, "", fmt.Errorf(`line %d is not valid %s; name the file's encoding, or save it as "CSV UTF-8"`, line, name)
	}
	if bytes.Count(text, []byte("\r")) != bytes.Count(text, []byte("\r\n")) {
		for _, end := range []string{"\r\r\n", "\r\n", "\r"} {
			text = bytes.ReplaceAll(text, []byte(end), []byte("\n"))
		}
	}
	return text, name, nil
}

// noteOn names any encoding but Unicode, and quotes the text around the first character that depends on it.
func noteOn(text []byte, encoding string) string {
	if strings.HasPrefix(encoding, "utf-") {
		return ""
	}
	for line := range bytes.Lines(text) {
		if at := bytes.IndexFunc(line, isNotASCII); at >= 0 {
			return fmt.Sprintf(`read as %s; if %.40q is wrong, save the file as "CSV UTF-8", and try again`,
				encoding, bytes.TrimSpace(line[max(at-15, 0):]))
		}
	}
	return ""
}

// EncodingNote returns the Sheet.EncodingNote of a file, or "" if the file cannot be read.
func EncodingNote(content []byte, encoding string) string {
	if checkIsTable(content) != nil || isWorkbook(content) {
		return ""
	}
	text, name, _ := decode(content, encodingOf(content, encoding)) // The reader of the table reports the error.
	return noteOn(text, name)
}
