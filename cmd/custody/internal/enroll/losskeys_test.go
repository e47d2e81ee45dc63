package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
)

func (g *guild) addComputer(first *account.Account, name, may string) *account.Account {
	a := g.computer()
	path := filepath.Join(g.t.TempDir(), "invitation")
	code := must(InviteComputer(first, ComputerInviteRequest{Name: name, May: may, File: path}))
	answer := must(JoinComputer(a, ComputerJoinRequest{File: path, Code: code, Key: testKeyOptions})).AnswerFile
	must(AdmitComputer(g.t.Context(), first, answer))
	return a
}

func (c counter) wantRevoked() {
	c.t.Helper()
	err := c.Sync(c.t.Context())
	if !errors.Is(err, &client.Refused{Reason: client.ReasonLoginInvalid}) || syncing.IsKeyLost(err) {
		c.t.Errorf("the removed computer gets %v", err)
	}
}

func TestLostRemovalComesFirst(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, who := range []string{"signer", "witness"} {
		t.Run(who, func(t *testing.T) {
			g := newGuild(t, honest)
			ctx := t.Context()
			first, _ := g.member()
			removed := g.addComputer(first, "Counter", "counter")
			knowing := first
			if who == "witness" {
				knowing = g.addComputer(first, "Office", "all")
			}
			c := g.counter(knowing)
			thief := g.counter(removed)
			must(knowing.OpenKey())
			oldKey := must(removed.OpenKey()).Private
			noError(t, cmp.Or(thief.SyncBook(ctx), c.SyncBook(ctx)))
			restore := g.backUp()
			c.stone("A")
			noError(t, must(PlanRemoval(ctx, first, "counter")).Commit(ctx, Accept(BookNotMerged)))
			noError(t, c.SyncBook(ctx))
			restore()

			noError(t, markNote.Set(c.Book, "secret", "555-0100"))
			noError(t, c.SyncBook(ctx))
			for _, o := range must(c.Mail.Objects(ctx)).Objects {
				_, err := thief.Mail.With(oldKey).Get(ctx, o)
				wantCode(t, err, mail.Unreadable)
			}
			noError(t, markNote.Set(thief.Book, "forged", "555-0101"))
			noError(t, cmp.Or(thief.SyncBook(ctx), c.SyncBook(ctx)))

			losses := c.wantLosses(2)
			if !losses[0].Revocation || must(c.Warnings(ctx))[0].Code != syncing.KeyRevived {
				t.Fatalf("the removal is not first: %v", losses)
			}
			_, err := c.Recovery.PlanAgain(ctx, losses[1].Event)
			wantCode(t, err, lostentries.LossWaits)
			wantCode(t, c.Recovery.DismissLoss(losses[0].Event), fault.Invalid)
			c.recordAgain(2)
			thief.wantRevoked()
			noError(t, c.Syncer.BookSyncer().Sync(ctx))
			if got := must(markNote.Get(c.Book, "forged")); got != "" {
				t.Errorf("merged %q from the removed computer", got)
			}
		})
	}
}

func TestLostRecoveryBySheet(t *testing.T) {
	g := newGuild(t, honest)
	old, sheet := g.member()
	restore := g.backUp()
	a := g.computer()
	must(g.recoverOn(a, sheet))
	c := g.counter(a)
	c.stone("A")
	restore()
	wantCode(t, c.Sync(t.Context()), syncing.KeyLost)
	c.do(c.Recovery.PlanAgain(t.Context(), c.wantLosses(2)[0].Event))
	c.recordAgain(2)
	c.wantStock("A")
	g.counter(old).wantRevoked()
}

func TestLostAdditionIsNoRemoval(t *testing.T) {
	g := newGuild(t, honest)
	first, _ := g.member()
	witness := g.counter(g.addComputer(first, "Office", "all"))
	restore := g.backUp()
	added := g.counter(g.addComputer(first, "Counter", "counter"))
	added.wantStock()
	witness.wantStock()
	restore()
	witness.stone("A") // at the index of the addition
	wantCode(t, added.Sync(t.Context()), syncing.KeyLost)
	witness.wantLosses(1)
	g.counter(first).recordAgain(1)
	witness.wantLosses(0)
	added.wantLosses(0)
}

func TestLostAdmission(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, way := range []string{"journal", "invitation", "no key log"} {
		t.Run(way, func(t *testing.T) {
			g := newGuild(t, honest)
			ctx := t.Context()
			restore := g.backUp()
			a, sheet := g.member()
			c := g.counter(a)
			c.stone("A")
			if way == "no key log" {
				noError(t, os.RemoveAll(c.Mail.KeyLog().Dir))
			}
			restore()
			wantCode(t, c.Sync(ctx), syncing.AdmissionLost)
			clerk := g.counter(g.clerk)
			clerk.wantLosses(1)
			if way == "journal" {
				clerk.recordAgain(1)
			} else {
				g.joinAgain(a, sheet)
			}
			clerk.wantLosses(0)
			c = g.counter(a)
			c.recordAgain(1)
			c.wantStock("A")
			must(g.recoverOn(g.computer(), sheet))
		})
	}
}

func (g *guild) joinAgain(a *account.Account, sheet RecoverySheet) {
	ctx := g.t.Context()
	plan := must(PlanJoin(ctx, a, g.invite()))
	applicant := Applicant{Name: plan.Name, Country: plan.Country, RecoveryKey: EncodePaperKey(g.Key())}
	_, err := plan.Commit(applicant)
	wantCode(g.t, err, SheetMistyped)
	applicant.RecoveryKey = sheet.Key
	j := must(plan.Commit(applicant))
	status, _ := g.send(j)
	must(must(g.office().PlanAdmission(ctx, status.Name, AdmissionOptions{Words: status.Words})).Commit(ctx, Approval{}))
	must(j.Send(ctx))
}

// revive returns a business that has removed a computer, on a ledger that has lost the removal.
func (g *guild) revive() (owner counter, removed *account.Account, sheet RecoverySheet) {
	ctx := g.t.Context()
	first, sheet := g.member()
	removed = g.addComputer(first, "Laptop", "all")
	restore := g.backUp()
	noError(g.t, must(PlanRemoval(ctx, first, "laptop")).Commit(ctx, Accept(BookNotMerged)))
	owner = g.counter(first)
	syncBooks(owner)
	restore()
	return owner, removed, sheet
}

func (c counter) forge() {
	must(c.Signer())
	noError(c.t, markNote.Set(c.Book, "forged", "555-0101"))
	syncBooks(c)
}

func (c counter) hasForgery() bool { return must(markNote.Get(c.Book, "forged")) != "" }

func TestRecoveryAfterARevivedKey(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	for _, removedAgain := range []bool{true, false} {
		t.Run(fmt.Sprint(removedAgain), func(t *testing.T) {
			g := newGuild(t, honest)
			owner, removed, sheet := g.revive()
			g.counter(removed).forge()
			if removedAgain {
				owner.recordAgain(1)
			}
			a := g.computer()
			backup := must(g.recoverOn(a, sheet)).Backup
			if merged := g.counter(a).hasForgery(); merged == removedAgain || merged != (backup.Revived > 0) {
				t.Errorf("merged the forgery: %t, and reported %+v", merged, backup)
			}
			c := g.counter(a)
			noError(t, c.Syncer.BookSyncer().Sync(t.Context()))
			if status := must(c.Syncer.BookStatus()); status.Unreadable > 0 || removedAgain != (status.Refused > 0) {
				t.Errorf("status %+v after %+v", status, backup)
			}
		})
	}
}

func TestInboxNamesWhatARevivedKeySigned(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	owner, removed, sheet := g.revive()
	g.Backend.Advance(time.Since(g.Now()))
	for number, c := range map[string]counter{
		"OWN-1": owner, "TAKEN-1": g.counter(removed), "TAKEN-2": g.counter(g.addComputer(removed, "Second", "all")),
	} {
		c.do(c.Retail.PlanSale(ctx, owner.stone(number), retail.Sale{Price: money.Stored("1 USD")}))
	}
	owner.recordAgain(2)
	owner.wantMisuseNamed()
	syncBooks(owner)
	a := g.computer()
	must(g.recoverOn(a, sheet))
	recovered := g.counter(a)
	syncBooks(recovered)
	recovered.wantMisuseNamed()
}

func (c counter) wantMisuseNamed() {
	c.t.Helper()
	text := fmt.Sprint(c.Syncer.LossCheck.SignedAfterRemoval(10))
	if !c.warns(syncing.KeyMisused) || strings.Count(text, "TAKEN-") != 2 || strings.Contains(text, "OWN-1") {
		c.t.Errorf("the notices are %s", text)
	}
}

func TestKeysThatARevivedKeyAddsGoWithIt(t *testing.T) {
	suitetest.NeedLong(t)
	g, ctx := newGuild(t, honest), t.Context()
	owner, removed, _ := g.revive()
	g.Backend.Advance(time.Since(g.Now()))
	second := g.addComputer(removed, "Second", "all")
	third := g.counter(g.addComputer(second, "Third", "all"))
	third.forge()
	noError(t, markNote.Set(owner.Book, "secret", "555-0100"))
	noError(t, owner.Syncer.BookSyncer().Sync(ctx))
	syncBooks(third)
	if owner.hasForgery() || must(markNote.Get(third.Book, "secret")) != "" {
		t.Error("the owner syncs with a computer that the removed one let in")
	}
	owner.recordAgain(3)
	third.wantRevoked()
}
