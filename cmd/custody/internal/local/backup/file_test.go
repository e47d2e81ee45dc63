package backup

import (
	"bytes"
	"crypto/sha256"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

const content = "made-up content"

func keyOf(seed byte) sign.PrivateKey {
	return must(sign.NewPrivateKey(bytes.Repeat([]byte{seed}, 32)))
}

func packed(tb testing.TB, name string) []byte {
	path := filepath.Join(tb.TempDir(), "file")
	must(0, os.WriteFile(path, []byte(content), 0o600))
	var file bytes.Buffer
	to := []age.Recipient{must(mail.RecipientOf(keyOf(1).Public()))}
	must(0, pack(&file, Header{Fingerprint: "AAAAA", Made: time.Unix(1e9, 0)}, to, map[string]string{name: path}))
	return file.Bytes()
}

func unpacked(file []byte, key sign.PrivateKey) (string, error) {
	var all strings.Builder
	_, err := read(io.NewSectionReader(bytes.NewReader(file), 0, int64(len(file))), key, func(_ string, r io.Reader) error {
		_, err := io.Copy(&all, r)
		return err
	})
	return all.String(), err
}

// resummed corrects the checksum of a file, so that the checks behind it are reached.
func resummed(file []byte) []byte {
	rest := slices.Clone(file[:max(0, len(file)-sha256.Size)])
	sum := sha256.Sum256(rest)
	return append(rest, sum[:]...)
}

func TestReadRefusesEveryChange(t *testing.T) {
	file := packed(t, "a")
	if got, err := unpacked(file, keyOf(1)); got != content || err != nil || bytes.Contains(file, []byte(content)) {
		t.Fatalf("read %q, %v", got, err)
	}
	if _, err := unpacked(file, keyOf(2)); fault.CodeOf(err) != WrongSheet {
		t.Errorf("with another sheet: %v", err)
	}
	changed := [][]byte{append(slices.Clone(file), 0), packed(t, "../a")}
	for at := 0; at < len(file); at += 1 + at/50 {
		flipped := slices.Clone(file)
		flipped[at] ^= 1
		changed = append(changed, flipped, file[:at])
		if at < len(file)-sha256.Size {
			changed = append(changed, resummed(flipped))
		}
	}
	for i, file := range changed {
		if _, err := unpacked(file, keyOf(1)); fault.CodeOf(err) != Damaged && fault.CodeOf(err) != WrongSheet {
			t.Errorf("change %d: %v", i, err)
		}
	}
}

func TestStatusIsOverdueOnlyWithChanges(t *testing.T) {
	dir := t.TempDir()
	b := must(book.Open(filepath.Join(dir, "book"), book.Owner{}))
	defer b.Close()
	k := &Keeper{node: new(account.Account).NodeIn(dir), book: b, now: time.Now}
	must(0, state{series: series{Name: "example-shop"}, Made: time.Now().Add(-2 * staleAfter), Book: must(b.Revision())}.save(k.node.Dir))
	must(0, b.ShowInbox(1, nil))
	unchanged := k.Status()
	must(0, b.SetBusiness(book.Business{Name: "Example Shop"}))
	if changed := k.Status(); unchanged.Overdue || !changed.Overdue {
		t.Errorf("before a change: %+v; after: %+v", unchanged, changed)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(packed(f, "a"))
	f.Fuzz(func(t *testing.T, file []byte) {
		for _, file := range [][]byte{file, resummed(file)} {
			if got, err := unpacked(file, keyOf(1)); err == nil && got != content {
				t.Errorf("read %q", got)
			}
		}
	})
}
