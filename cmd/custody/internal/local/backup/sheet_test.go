package backup

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// A damaged file is refused, and never gives another secret. The ledger would not recognize the stock numbers with that.
func FuzzReadSheet(f *testing.F) {
	key, err := sign.GenerateKey(rand.Reader)
	if err != nil {
		f.Fatal(err)
	}
	secret := []byte("a made-up reference secret")
	sheet, err := NewSheet(key.Public(), secret)
	if err != nil {
		f.Fatal(err)
	}
	sound, err := json.Marshal(sheet)
	if err != nil {
		f.Fatal(err)
	}
	for _, seed := range [][]byte{sound, sound[:len(sound)/2], []byte("null"), []byte(`{"key": "", "secret": "AA=="}`)} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		dir := ownnode.Dir(t.TempDir())
		if err := account.SaveFile(dir.Path(sheetFile), text); err != nil {
			t.Fatal(err)
		}
		read, err := ReadSheet(dir)
		if err != nil {
			if fault.CodeOf(err) != SheetUnusable || bytes.Equal(text, sound) {
				t.Fatalf("ReadSheet: %v", err)
			}
			return
		}
		got, err := read.ReferenceSecret(key)
		isWrong := err == nil && !bytes.Equal(got, secret)
		refusesSoundFile := err != nil && bytes.Equal(text, sound)
		if isWrong || refusesSoundFile {
			t.Fatalf("the secret is %q, with the error %v", got, err)
		}
	})
}

func FuzzReadSheetChange(f *testing.F) {
	f.Add([]byte(`{"sheet":{"key":"AA=="},"stage":"sheet-change-pending","file":"/sheet.txt"}`))
	f.Add([]byte(`{"stage":"sheet-change-finished"}`))
	dir := ownnode.Dir(f.TempDir())
	f.Fuzz(func(t *testing.T, text []byte) {
		if err := os.WriteFile(dir.Path(sheetChangeFile), text, 0o600); err != nil {
			t.Fatal(err)
		}
		if change := ReadSheetChange(dir); change != nil && change.Sheet == nil {
			t.Errorf("%q gives a change without a sheet", text)
		}
	})
}
