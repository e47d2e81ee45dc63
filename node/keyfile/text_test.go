package keyfile

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"filippo.io/age"
	"golang.org/x/text/encoding/unicode"
)

// savedForms returns text as editors and shells save it.
func savedForms(text string) map[string]string {
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	little, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(crlf)
	big, _ := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(crlf)
	return map[string]string{"plain": text, "CRLF": crlf, "BOM": "\ufeff" + crlf, "UTF-16LE": little, "UTF-16BE": big}
}

func FuzzDecodeText(f *testing.F) {
	for _, seed := range []string{"", "a", "Bijoux d'Été 金 💍\nline\n", "\xff\xfea", "a\x00b\x00\r"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if bytes.ContainsRune(DecodeText([]byte(text)), '\r') {
			t.Error("a carriage return is left")
		}
		if !utf8.ValidString(text) || strings.ContainsAny(text, "\x00\r\ufeff") {
			return
		}
		for name, saved := range savedForms(text) {
			if got := string(DecodeText([]byte(saved))); got != text {
				t.Errorf("%s: got %q, want %q", name, got, text)
			}
		}
	})
}

func readPassphrase(t *testing.T, content string) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "passphrase")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	passphrase, err := Passphrase(path, nil)
	if err != nil {
		t.Fatal(err)
	}
	return passphrase
}

func opensWith(recipient *age.ScryptRecipient, passphrase []byte) error {
	recipient.SetWorkFactor(1)
	stanzas, wrapErr := recipient.Wrap(make([]byte, 16))
	_, err := identity(passphrase).Unwrap(stanzas)
	return errors.Join(wrapErr, err)
}

func TestPassphraseFileInAnyEncoding(t *testing.T) {
	const typed = "vier Steine über 金"
	for _, end := range []string{"", "\n"} {
		for name, saved := range savedForms(typed + end) {
			read := readPassphrase(t, saved)
			fromFile, _ := Recipient(read)
			fromKeyboard, _ := Recipient([]byte(typed))
			if err := errors.Join(opensWith(fromFile, []byte(typed)), opensWith(fromKeyboard, read)); err != nil {
				t.Errorf("%s with end %q: %v", name, end, err)
			}
			if other, _ := Recipient([]byte("another")); opensWith(other, read) == nil {
				t.Errorf("%s opens a file with another passphrase", name)
			}
		}
	}
}

func TestReleasedKeyWithByteOrderMarkOpens(t *testing.T) {
	for name, saved := range savedForms("four stones") {
		released, _ := age.NewScryptRecipient(saved)
		if err := opensWith(released, readPassphrase(t, saved)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
