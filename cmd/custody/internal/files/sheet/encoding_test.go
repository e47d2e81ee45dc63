package sheet

import (
	"slices"
	"strings"
	"testing"
)

// All files here are made up.
func TestEncodingOfText(t *testing.T) {
	const header = "SKU,Name\n"
	long := strings.Repeat("A-1,Band\n", 10_000)
	for name, c := range map[string]struct{ file, named, encoding, last string }{
		"ASCII":                     {header + "B,Ring", "", "utf-8", "Ring"},
		"Excel's CSV":               {header + "B,Cr\xe9ole \x80 5\r\n", "", "windows-1252", "Créole € 5"},
		"Excel's CSV, late accent":  {header + long + "B,Ros\xe9", "", "windows-1252", "Rosé"},
		"UTF-8, late accent":        {header + long + "B,Créole\n", "", "utf-8", "Créole"},
		"UTF-8, accent at the end":  {header + "B,Rosé", "", "utf-8", "Rosé"},
		"UTF-8 beyond the sample":   {header + strings.Repeat("B,钻石\n", 500), "", "utf-8", "钻石"},
		"UTF-8 with a meta tag":     {header + "é,<meta charset=gbk>\nB,Créole", "", "utf-8", "Créole"},
		"code page with a meta tag": {header + "\xe9,<meta charset=utf-8>\nB,Cr\xe9ole", "", "windows-1252", "Créole"},
		"UTF-16":                    {"\xff\xfeB\x00,\x00\xe9\x00", "", "utf-16le", "é"},
		"UTF-16, big-endian":        {"\xfe\xff\x00B\x00,\x00\xe9", "", "utf-16be", "é"},
		"named UTF-16, no mark":     {"B\x00,\x00e\x00", "utf-16le", "utf-16le", "e"},
		"named by another label":    {header + "B,\xc2\xe5\xf1", "CP1251", "windows-1251", "Вес"},
		"Unicode overrules a name":  {header + "B,Вес", "windows-1251", "utf-8", "Вес"},
	} {
		sheets, err := Read([]byte(c.file), Format{Separator: ",", Encoding: c.named}, func(string) bool { return false })
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		s := sheets[0]
		rows := slices.Collect(s.Rows)
		if last := rows[len(rows)-1].Cell(1); last != c.last || s.Format.Encoding != c.encoding {
			t.Errorf("%s: got %q in %s, want %q in %s", name, last, s.Format.Encoding, c.last, c.encoding)
		}
		isUnicode := strings.HasPrefix(c.encoding, "utf-")
		if strings.Contains(s.EncodingNote, c.encoding) == isUnicode || s.EncodingNote != EncodingNote([]byte(c.file), c.named) {
			t.Errorf("%s: the note is %q", name, s.EncodingNote)
		}
	}
}

func TestTextThatDoesNotFitItsEncodingIsRefused(t *testing.T) {
	for name, c := range map[string]struct{ file, named, want string }{
		"a late row in a code page": {"B,Rosé\n" + strings.Repeat("A-1,Band\n", 200) + "C,Ros\xe9\n", "", "line 202 is not valid utf-8"},
		"the wrong name":            {"SKU\nRos\xe9\n", "utf-8", "line 2 is not valid utf-8"},
		"UTF-16 without a mark":     {"B\x00,\x00\xe9\x00\n\x00", "", "UTF-16 without a byte order mark"},
		"an unknown name":           {"Ros\xe9", "klingon", `encoding "klingon"`},
	} {
		_, err := Read([]byte(c.file), Format{Encoding: c.named}, func(string) bool { return false })
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}
