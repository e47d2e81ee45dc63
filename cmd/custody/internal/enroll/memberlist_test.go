package enroll

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"
)

const plain = "Name,Country,E-mail\nNorth Gems BV,BE,north@example.org\nSociété Exemple,France,\n\"Gold, Silver & Co\",India,gold@example.org\n"

func names(l *MemberList) string {
	var b strings.Builder
	for _, m := range l.Members {
		fmt.Fprintf(&b, "%d %s/%s;", m.Line, m.Name, m.Country)
	}
	return b.String()
}

// TestAsPeopleSaveThem: the same list however it was saved.
func TestAsPeopleSaveThem(t *testing.T) {
	const want = "2 North Gems BV/BE;3 Société Exemple/FR;4 Gold, Silver & Co/IN;"
	semicolons := strings.NewReplacer(",BE,", ";BE;", "e,France,", "e;France;", "\",India,", "\";India;", "Name,Country,", "Name;Country;").Replace(plain)
	wide := func(text string, low, high int) string {
		b := make([]byte, 0, 2*len(text))
		for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
			both := [2]byte{byte(unit), byte(unit >> 8)}
			b = append(b, both[low], both[high])
		}
		return string(b)
	}
	for name, test := range map[string]struct {
		text    string
		options MemberListOptions
	}{
		"plain": {text: plain}, "mark": {text: "\ufeff" + plain}, "CRLF": {text: strings.ReplaceAll(plain, "\n", "\r\n")},
		"CR": {text: strings.ReplaceAll(plain, "\n", "\r")}, "semicolons": {text: semicolons}, "tabs": {text: strings.ReplaceAll(semicolons, ";", "\t")},
		"UTF-16": {text: wide(plain, 0, 1)}, "UTF-16 BE": {text: wide(plain, 1, 0)}, "no last line end": {text: strings.TrimSpace(plain)},
		"windows-1252": {text: strings.ReplaceAll(plain, "é", "\xe9"), options: MemberListOptions{Encoding: "windows-1252"}},
		"headers":      {text: strings.Replace(plain, "Name,Country", " COMPANY NAME ,Land:", 1)},
		"own headers":  {text: strings.Replace(plain, "Name,Country", "Who,Where", 1), options: MemberListOptions{NameColumn: "who", CountryColumn: "Where"}},
		"padding":      {text: strings.ReplaceAll(plain, "North Gems", "\u00a0North  Gems")},
		"empty rows":   {text: plain + ",,\n\n"},
	} {
		l, err := ReadMemberList([]byte(test.text), test.options)
		if err != nil || names(l) != want {
			t.Errorf("%s: %v, %v", name, l, err)
		}
	}
	for _, title := range []string{"Members 2026\n", "Members, all of them,\n", "sep=,\n"} {
		if l, err := ReadMemberList([]byte(title+plain), MemberListOptions{}); err != nil || names(l) != "3 North Gems BV/BE;4 Société Exemple/FR;5 Gold, Silver & Co/IN;" {
			t.Errorf("%q above: %v, %v", title, l, err)
		}
	}
	if l, err := ReadMemberList([]byte("name\nNorth Gems\n"), MemberListOptions{}); err != nil || names(l) != "2 North Gems/;" {
		t.Errorf("names alone: %v, %v", l, err)
	}
}

func TestMemberListRefused(t *testing.T) {
	for text, want := range map[string]string{
		"":                         "empty",
		" \r\n":                    "empty",
		"PK\x03\x04":               "damaged workbook",
		"name,country\n":           "nobody in the list",
		"id,mail\n1,a@example.org": "The list has id, mail",
		"name\nSoci\xe9t\xe9\n":    `read as windows-1252; if "Société" is wrong`,
		"name,country\n,BE\nA,Atlantis\nB,BE\nC,Utopia\n": "line 2: the name is missing in \"BE\"\nline 3 (A): \"Atlantis\" is not a country that this program knows; write its English name or its two letters\nline 5 (C): \"Utopia\"",
		"name\nA\n```\n":               "line 3: the name is missing",
		"name,country\nA,BE\n\"B,BE\n": "quotation mark",
	} {
		if _, err := ReadMemberList([]byte(text), MemberListOptions{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, expected %q", text, err, want)
		}
	}
	if _, err := ReadMemberList([]byte(plain), MemberListOptions{NameColumn: "firm"}); err == nil || !strings.Contains(err.Error(), "it has Name, Country, E-mail") {
		t.Errorf("a column that is not there: %v", err)
	}
	if _, err := ReadMemberList([]byte(plain+"\xe9"), MemberListOptions{Encoding: "klingon"}); err == nil || !strings.Contains(err.Error(), `encoding "klingon"`) {
		t.Errorf("an encoding that is not there: %v", err)
	}
}

func TestMemberListWith(t *testing.T) {
	l, err := ReadMemberList([]byte("name;country\nA;BE;=1+1\nB\n"), MemberListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	b, err := l.With([]string{"link"}, [][]string{{"x"}, {"y"}})
	if want := "\ufeffname;country;;link\r\nA;BE;'=1+1;x\r\nB;;;y\r\n"; err != nil || string(b) != want {
		t.Errorf("%q, %v; expected %q", b, err, want)
	}
}

func FuzzReadMemberList(f *testing.F) {
	f.Add([]byte(plain), "")
	f.Add([]byte("\xff\xfen\x00"), "windows-1252")
	f.Fuzz(func(t *testing.T, content []byte, encoding string) {
		l, err := ReadMemberList(content, MemberListOptions{Encoding: encoding})
		if err != nil {
			return
		}
		b, err := l.With(nil, make([][]string, len(l.Members)))
		if err != nil {
			t.Fatal(err)
		}
		if again, err := ReadMemberList(b, MemberListOptions{}); err != nil || len(again.Members) != len(l.Members) {
			t.Fatalf("written as %q, read as %v, %v", b, again, err)
		}
	})
}
