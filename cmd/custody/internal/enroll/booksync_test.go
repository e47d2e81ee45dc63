package enroll

import (
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

func TestRemovedComputerReadsNothingNew(t *testing.T) {
	suitetest.NeedLong(t)
	g := newGuild(t, honest)
	ctx := t.Context()
	first, _ := g.member()
	second := g.computer()
	path := filepath.Join(t.TempDir(), "invitation")
	code := must(InviteComputer(first, ComputerInviteRequest{Name: "Counter", May: "counter", File: path}))
	answer := must(JoinComputer(second, ComputerJoinRequest{File: path, Code: code, Key: testKeyOptions})).AnswerFile
	must(AdmitComputer(ctx, first, answer))
	office, counter := shoptest.NewShop(must(core.Open(first))), shoptest.NewShop(must(core.Open(second)))
	defer office.Book.Close()
	defer counter.Book.Close()
	oldKey := must(second.OpenKey()).Private
	must(first.OpenKey())
	noError(t, markNote.Set(counter.Book, "before", "555-0100"))
	noError(t, counter.SyncBook(ctx))

	// The counter's keys with the office's login stand for a copy of the node's store.
	withOldKeys := second.Mail(office.Client).With(oldKey)
	for _, o := range must(office.Mail.Objects(ctx)).Objects {
		must(withOldKeys.Get(ctx, o))
	}

	noError(t, must(PlanRemoval(ctx, first, "counter")).Commit(ctx, Accept(BookNotMerged)))
	noError(t, markNote.Set(office.Book, "after", "555-0101"))
	noError(t, office.SyncBook(ctx))
	if got := must(markNote.Get(office.Book, "before")); got != "555-0100" {
		t.Errorf("the counter's last change is %q", got)
	}
	objects := must(office.Mail.Objects(ctx)).Objects
	if len(objects) == 0 {
		t.Fatal("the store is empty")
	}
	for _, o := range objects {
		_, err := withOldKeys.Get(ctx, o)
		wantCode(t, err, mail.Unreadable)
	}
	if err := counter.SyncBook(ctx); err == nil || must(markNote.Get(counter.Book, "after")) != "" {
		t.Errorf("the counter still syncs: %v", err)
	}
}

// markNote is a kind of note in which these tests leave marks under any subject.
const markNote = book.NoteKind[string, string](book.Telephone)
