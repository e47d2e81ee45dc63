package node

import (
	"crypto/rand"
	"crypto/sha256"
	"os"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/backup"
	"github.com/custodyledger/custodyledger/node/mailbox"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestBooksOutlastRestoreAndRejoin(t *testing.T) {
	t.Parallel()
	c := serve(t)
	m := c.members[0]
	c.dealer(m, "dealer")
	c.awaitEqual()
	c.stop(m)
	dir, party := filepath.Join(m.config.DataDir, backup.MailFolder), ledger.PartyID{1}
	open := func() *mailbox.Store { return mailbox.New(mailbox.Config{Dir: dir, Limits: mailbox.DefaultLimits()}) }
	put := func(name string) {
		digest := sha256.Sum256([]byte("x"))
		_, err := open().Put(t.Context(), party, party, &custodyv1.PutMailRequest{Name: name, Size: 1, Digest: digest[:], Data: []byte("x")})
		must(t, err)
	}
	expect := func(after string, count int) {
		listed, err := open().List(t.Context(), party, &custodyv1.ListMailRequest{Book: true})
		if must(t, err); len(listed.Objects) != count {
			t.Fatalf("after %s: %d objects, want %d", after, len(listed.Objects), count)
		}
	}
	put("in the backup")
	saved := t.TempDir()
	_, err := Backup(t.Context(), m.config, saved, nil)
	must(t, err)

	must(t, os.RemoveAll(dir))
	put("newer")
	must(t, retire(m.config.DataDir, "restore"))
	_, _, err = Restore(t.Context(), m.config, RestoreRequest{From: saved, Random: rand.Reader})
	must(t, err)
	expect("restore", 2)

	must(t, retire(m.config.DataDir, "rejoin"))
	_, err = Rejoin(m.config, false, rand.Reader)
	must(t, err)
	expect("rejoin", 2)

	copied, _ := filepath.Glob(filepath.Join(saved, backup.MailFolder, "*"))
	must(t, os.Truncate(copied[0], 1))
	if backup.CheckFiles(t.Context(), saved) == nil {
		t.Error("a damaged book in a backup goes unnoticed")
	}
}

func TestMailLeavesTheLedgerItsReserve(t *testing.T) {
	const size, mark = 100 << 30, mailReserves * diskReserveBytesDefault
	if c := DefaultConfig(); !c.HasRoomForMail(10, mark+10, size) || c.HasRoomForMail(11, mark+10, size) {
		t.Error("mail does not stop at its mark")
	}
}
