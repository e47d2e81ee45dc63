package core_test

import (
	"fmt"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Earlier releases let a read-only computer rewrite the backup under its own signature.
func TestBackupSignedByAReadOnlyKeyIsWrittenAnew(t *testing.T) {
	t.Parallel()
	m := NewMarket(t)
	ctx := t.Context()
	s := m.Trader("Example Jewels")
	owner := Must(s.Signer()).Author
	key := m.Key()
	add := Must(owner.KeyAdd(key.Public(), ledger.ScopeRead))
	Must(0, add.Sign(key))
	m.Record(m.Signed(add.Signed()))
	reader := mail.New(mail.Config{ // with the owner's login, so that the node takes its object
		Client: s.Client, Party: s.Book.Party, Key: key.Public().ID(), Dir: t.TempDir(),
		Signer: func() (sign.PrivateKey, error) { return key, nil },
	})
	audience := fmt.Sprintf("%x", Must(reader.Audience(ctx)))
	Must(0, markNote.Set(s.Book, "supplier", "555-0100"))
	Must(0, reader.Put(ctx, "0", Must(s.Book.Pack("0", []string{audience}, 1<<20))))
	Must(0, s.Book.Derive(func(t *book.Tx) error {
		t.ConfirmObject("0")
		return nil
	}))

	wantRestored := func(refused int, note string) {
		t.Helper()
		b := m.Open(owner).Book
		restored := Must(backup.Restore(ctx, b, s.Mail))
		if got := Must(markNote.Get(b, "supplier")); restored.Refused != refused || got != note {
			t.Errorf("restored %+v with the note %q, want %d refused and %q", restored, got, refused, note)
		}
	}
	wantRestored(1, "")
	m.SyncBooks(s)
	wantRestored(0, "555-0100")
}

// markNote is a kind of note in which these tests leave marks under any subject.
const markNote = book.NoteKind[string, string](book.Telephone)
