package enroll

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
)

// backUpNote syncs a new note on a computer.
func (g *guild) backUpNote(a *account.Account, subject string) *shoptest.Shop {
	must(a.OpenKey())
	s := shoptest.NewShop(must(core.Open(a)))
	g.t.Cleanup(func() { s.Book.Close() })
	noError(g.t, markNote.Set(s.Book, subject, "555-0100"))
	noError(g.t, s.SyncBook(g.t.Context()))
	return s
}

func (g *guild) wantNotes(a *account.Account, want int) {
	g.t.Helper()
	b := must(a.Book())
	defer b.Close()
	if got := must(markNote.All(b)); len(got) != want {
		g.t.Errorf("the book has %v, want %d notes", got, want)
	}
}

func (g *guild) bookFiles(node int) []string {
	return must(filepath.Glob(filepath.Join(g.MailDir(node), "*.b-*")))
}

// damageBook flips a bit among the wrapped keys of each object, which looks like an object for another sheet.
func (g *guild) damageBook() {
	for _, path := range g.bookFiles(0) {
		data := must(os.ReadFile(path))
		data[600] ^= 1
		noError(g.t, errors.Join(os.WriteFile(path, data, 0o600), os.Chtimes(path, time.Time{}, time.Unix(1, 0))))
	}
}

func TestDamagedBackupIsSentAgainOrReported(t *testing.T) {
	suitetest.NeedLong(t)
	g := newGuild(t, honest)
	old, sheet := g.member()
	s := g.backUpNote(old, "first")
	g.damageBook()
	noError(t, s.SyncBook(t.Context()))
	noError(t, mailbox.Check(t.Context(), g.MailDir(0)))
	fresh := g.computer()
	if r := must(g.recoverOn(fresh, sheet)); r.hasGaps() {
		t.Errorf("after the repair: %+v", r)
	}
	g.wantNotes(fresh, 1)

	g.damageBook()
	if r := must(g.recoverOn(g.computer(), sheet)); r.Backup.Damaged != len(g.bookFiles(0)) || r.Backup.Unreadable > 0 || !r.hasGaps() {
		t.Errorf("without a repair: %+v", r)
	}
}

func TestBackupIsKeptByEverySponsor(t *testing.T) {
	suitetest.NeedLong(t)
	g := newGuild(t, honest)
	a, sheet := g.member()
	party := g.backUpNote(a, "before").Book.Party
	for sponsor := 1; sponsor <= 2; sponsor++ {
		g.Record(g.Signed(g.Association(sponsor).PartySponsor(party)))
		a = g.computer()
		must(g.recoverOn(a, sheet))
		g.wantNotes(a, sponsor)
		g.backUpNote(a, fmt.Sprint("with sponsor ", sponsor))
	}
	for node := range 3 {
		if got, want := len(g.bookFiles(node)), len(g.bookFiles(0)); got != want || got == 0 {
			t.Errorf("node %d has %d objects, node 0 has %d", node, got, want)
		}
	}
	g.LoseMail(0)
	g.LoseMail(1)
	a = g.computer()
	must(g.recoverOn(a, sheet))
	g.wantNotes(a, 3)
}

func TestIncompleteBookIsReportedUntilSettled(t *testing.T) {
	suitetest.NeedLong(t)
	for _, end := range []string{"dismissed", "sent by a kept computer"} {
		t.Run(end, func(t *testing.T) {
			g := newGuild(t, honest)
			old, sheet := g.member()
			kept := g.backUpNote(old, "first")
			g.damageBook()
			fresh := g.computer()
			must(g.recoverOn(fresh, sheet, ledger.KeyIDText(must(old.KeyFile()).Public.ID())))
			s := g.backUpNote(fresh, "second")
			warns := func() bool {
				noError(t, s.SyncBook(t.Context()))
				return slices.ContainsFunc(must(s.Warnings(t.Context())), func(w business.Warning) bool { return w.Code == core.BookIncomplete })
			}
			if !warns() {
				t.Fatal("no warning after the recovery")
			}
			if end == "dismissed" {
				noError(t, backup.DismissMissing(s.Book))
			} else {
				noError(t, kept.SyncBook(t.Context()))
				defer g.wantNotes(fresh, 2)
			}
			if warns() {
				t.Error("the warning stays")
			}
		})
	}
}
