package sheet

import (
	"bytes"
	"errors"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"
)

// CodePages are the encodings that are tried on text that is not Unicode, the commonest first.
var CodePages = []string{"windows-1252", "gb18030", "big5", "shift_jis", "euc-kr", "windows-1251", "windows-1255", "windows-874", "windows-1256", "windows-1254", "windows-1250", "macintosh"}

// encodings lists what a text may be in. Unicode shows itself, and so overrules what is stated.
func encodings(content []byte, stated string) []string {
	var zeroes [2]int
	head := content[:min(len(content), 400)]
	for i, b := range head {
		if b == 0 {
			zeroes[i%2]++
		}
	}
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe")), zeroes[1] > len(head)/4:
		return []string{"utf-16le"}
	case bytes.HasPrefix(head, []byte("\xfe\xff")), zeroes[0] > len(head)/4:
		return []string{"utf-16be"}
	case utf8.Valid(content):
		return []string{"utf-8"}
	case stated != "":
		return []string{stated}
	}
	return CodePages
}

// decode gives text in UTF-8 with line ends of LF or CRLF.
func decode(text []byte, encoding string) ([]byte, error) {
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	if encoding != "utf-8" || !utf8.Valid(text) {
		known, err := htmlindex.Get(encoding)
		if err != nil {
			return nil, fmt.Errorf("the encoding %q is not known; choose another: common ones are %v", encoding, CodePages)
		}
		if text, err = known.NewDecoder().Bytes(text); err != nil {
			return nil, err
		}
	}
	text = bytes.TrimRight(bytes.TrimPrefix(text, []byte("\ufeff")), "\x00\x1a")
	if bytes.IndexByte(text, 0) >= 0 {
		return nil, errors.New(`this file has zero bytes in it, so it is damaged or no table; save the list as .xlsx or "CSV UTF-8"`)
	}
	if bytes.Count(text, []byte("\r")) != bytes.Count(text, []byte("\r\n")) {
		for _, end := range []string{"\r\r\n", "\r\n", "\r"} {
			text = bytes.ReplaceAll(text, []byte(end), []byte("\n"))
		}
	}
	return text, nil
}

// firstNotASCII gives the text around the first character that depends on the encoding.
func firstNotASCII(text []byte) string {
	for line := range bytes.Lines(text) {
		if at := bytes.IndexFunc(line, func(r rune) bool { return r >= utf8.RuneSelf }); at >= 0 {
			return fmt.Sprintf("%.40s", bytes.TrimSpace(line[max(at-15, 0):]))
		}
	}
	return ""
}
