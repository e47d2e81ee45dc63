package enroll

import (
	"encoding/base64"
	"errors"
	"reflect"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

func sample(tb testing.TB, addresses ...string) (*Invitation, string) {
	tb.Helper()
	key, err := sign.NewPrivateKey(make([]byte, sign.SeedSize))
	if err != nil {
		tb.Fatal(err)
	}
	i := &Invitation{Ledger: ledger.LedgerID{1, 2}, TLSKey: [32]byte{3}, Governance: key.Public(), Code: [16]byte{0xff}, Addresses: addresses}
	link, err := i.Link()
	if err != nil {
		tb.Fatal(err)
	}
	return i, link
}

// TestMail: what e-mail programs and people do to a link does not matter.
func TestMail(t *testing.T) {
	want, link := sample(t, "ledger.guild-a.example.org:7402", "[2001:db8::1]:7402")
	wrap := func(between string) string {
		var b strings.Builder
		for i := 0; i < len(link); i += 70 {
			b.WriteString(link[i:min(i+70, len(link))] + between)
		}
		return b.String()
	}
	var wide strings.Builder
	for _, unit := range utf16.Encode([]rune("\ufeff" + link)) {
		wide.Write([]byte{byte(unit), byte(unit >> 8)})
	}
	for name, text := range map[string]string{
		"plain": link, "dot": link + ".", "brackets": "<" + link + ">", "quotes": `"` + link + `",`, "capitals": strings.ToUpper(link),
		"lines": wrap("\r\n"), "quoted": wrap("\n> "), "spaces": wrap("  "), "quoted-printable": wrap("=\r\n"), "UTF-16": wide.String(),
		"letter": "Dear member,\n\ncustody join " + link + "\n\nKind regards\nGuild A",
		"br":     wrap("<br>\n"), "wbr": wrap("<wbr>"), "quoted HTML": wrap("<br>&gt;&nbsp;"),
		"base64":  "Content-Transfer-Encoding: base64\n\n" + base64.StdEncoding.EncodeToString([]byte(link)),
		"escaped": strings.Replace(link, ":", "%3A", 1),
		"a word":  "custody-join is a link:\n" + link,
		"twice":   link[:len(link)-9] + "\n\n" + link,
	} {
		got, err := ReadInvitation(text)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

// TestDamaged: a link with a digit that is missing or changed is no link.
func TestDamaged(t *testing.T) {
	_, link := sample(t, "127.0.0.1:1")
	for at := len(marker) + 1; at < len(link); at++ {
		digit := "7"
		if link[at] == '7' {
			digit = "8"
		}
		for what, text := range map[string]string{
			"cut": link[:at], "cut, and a text": link[:at] + " best regards", "missing": link[:at] + link[at+1:], "changed": link[:at] + digit + link[at+1:],
		} {
			if got, err := ReadInvitation(text); !errors.Is(err, ErrDamagedInvitation) {
				t.Fatalf("%s at %d: %+v, %v", what, at, got, err)
			}
		}
	}
	for _, text := range []string{"", "hello", "custody://join"} {
		if _, err := ReadInvitation(text); !errors.Is(err, ErrNoInvitation) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestAddresses(t *testing.T) {
	i, _ := sample(t, "a:1")
	for _, bad := range [][]string{nil, {"a"}, {"a:"}, {":1"}, {"a:1", ""}, {"a b:1"}, {"http://a:1"}, {strings.Repeat("a", 254) + ":1"}} {
		i.Addresses = bad
		if link, err := i.Link(); err == nil {
			t.Errorf("%q gives %s", bad, link)
		}
	}
}

func FuzzRead(f *testing.F) {
	_, link := sample(f, "a:1", "b:2")
	f.Add(link)
	f.Add(link[:40])
	f.Add("custody-join:%3a")
	f.Fuzz(func(t *testing.T, text string) {
		i, err := ReadInvitation(text)
		if err != nil {
			return
		}
		link, err := i.Link()
		if err != nil {
			t.Fatalf("what was read cannot be written: %v", err)
		}
		if again, err := ReadInvitation(link); err != nil || !reflect.DeepEqual(again, i) {
			t.Fatalf("read %+v, and again %+v, %v", i, again, err)
		}
	})
}
