package shoplives

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/syncing"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/lostentries"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
)

// forged is the subject of the note that a computer without the right to write tries to spread.
const forged = "forged"

func (c *computer) invite(may string) *computer {
	added := c.open().newComputer()
	c.log("add %s, which may do %q", added.name, may)
	path := filepath.Join(c.t.TempDir(), "invitation")
	code := must(enroll.InviteComputer(c.account, enroll.ComputerInviteRequest{Name: added.name, May: may, File: path}))
	a := newAccount(added.home)
	defer a.Close()
	joined := must(enroll.JoinComputer(a, enroll.ComputerJoinRequest{File: path, Code: code, Key: keyOptions}))
	added.key = must(enroll.AdmitComputer(c.ctx, c.account, joined.AnswerFile)).Key
	c.rekeyed = true
	return added
}

func (c *computer) revoke(key sign.KeyID) {
	c.open().log("revoke %.8s", ledger.KeyIDText(key))
	plan := must(enroll.PlanRemoval(c.ctx, c.account, ledger.KeyIDText(key)))
	noError(plan.Commit(c.ctx, enroll.Accept(enroll.BookNotMerged)))
	c.rekeyed = true
}

// replaceSibling syncs the other computer first, as the warning of a removal asks.
func (c *computer) replaceSibling() {
	old := c.sibling()
	c.converge()
	c.revoke(old.key)
	c.computers = []*computer{c}
	c.converge()
	c.retire(old)
	c.computers = append(c.computers, c.invite("all"))
}

func (s *firm) retire(old *computer) {
	old.witnesses = s.all()
	s.removed = append(s.removed, old)
	require(errors.Is(old.forge(), client.ErrRefused), "%s is removed, and is not refused", old.name)
	old.quit()
}

// forge edits the book, past the program's own guard, and syncs it.
func (c *computer) forge() error {
	noError(c.open().Book.Derive(func(t *book.Tx) error {
		markNote.Put(t, forged, fmt.Sprint(c.name, " ", c.next()))
		return nil
	}))
	return c.Syncer.BookSyncer().Sync(c.ctx)
}

func (c *computer) useReader() {
	if c.reader == nil {
		c.reader = c.invite("read")
	}
	c.converge()
	r := c.reader
	_, err := r.Settings.SetLetterhead(book.Business{Telephone: "555-0100"})
	require(fault.CodeOf(err) == mail.ReadOnly, "a read-only computer edits the book: %v", err)
	err = r.Mail.Put(r.ctx, forged, []byte(forged))
	require(fault.CodeOf(err) == mail.ReadOnly, "a read-only computer writes to the backup: %v", err)
	plan, err := r.Retail.PlanSale(r.ctx, stock.Target{Item: c.goods()}, retail.Sale{})
	if err == nil {
		_, err = r.tryCommit(plan)
	}
	require(errors.Is(err, client.ErrRefused) || fault.CodeOf(err) == mail.ReadOnly, "a read-only computer sells: %v", err)
	noError(r.forge())
}

func (c *computer) loseComputers() {
	first := c.recoverAndCompare()
	c.computers = append(c.computers, first.invite("all"))
}

// recoverAndCompare replaces all computers by a new one, which must get the same book from the sheet alone.
func (s *firm) recoverAndCompare() *computer {
	want := s.converge()
	old := s.all()
	c := s.newComputer()
	c.recoverBySheet(nil)
	s.computers = []*computer{c}
	s.reader = nil
	requireSame("the lost computers and the recovered one", want, s.converge())
	for _, each := range slices.Backward(old) {
		s.retire(each)
	}
	s.checkBooks()
	return c
}

func (c *computer) recoverBySheet(keep []*computer) {
	c.quit()
	a := newAccount(c.home)
	defer a.Close()
	noError(a.ChooseProfile())
	request := enroll.RecoveryRequest{Sheet: c.sheet, Key: keyOptions}
	for _, kept := range keep {
		request.Keep = append(request.Keep, ledger.KeyIDText(kept.key))
	}
	ctx := c.t.Context()
	result := must(must(enroll.PlanRecovery(ctx, a, request)).Commit(ctx, enroll.Accept(enroll.RevokesKeys)))
	c.log("recover by sheet: %+v", result.Backup)
	require(result.BackupProblem == "", "the backup: %s", result.BackupProblem)
	c.rekeyed = true
	c.syncBook()
}

// intrude uses the last removed computer, if the ledger has revived its key.
func (s *firm) intrude() {
	if len(s.removed) == 0 {
		return
	}
	c := s.removed[len(s.removed)-1]
	defer c.quit()
	if err := c.forge(); !errors.Is(err, client.ErrRefused) {
		noError(err)
		c.invite("all")
		s.done[revivedKeyUsed]++
	}
}

func (c *computer) hasKey() bool {
	err := c.open().Sync(c.ctx)

	// A computer that has never reached the ledger cannot know that it was admitted. Its refusal names both causes.
	wasNeverUsed := must(c.Book.Synced()) == 0 && errors.Is(err, &client.Refused{Reason: client.ReasonLoginInvalid})
	if !syncing.IsKeyLost(err) && !wasNeverUsed {
		noError(err)
	}
	return err == nil
}

// keyLosses returns the lost changes of keys, which head the list.
func (c *computer) keyLosses() []lostentries.Loss {
	c.open()
	return must(c.Recovery.FindLosses(c.ctx))[:len(c.Mail.KeyLog().Lost())]
}

// mendKeys does what the program advises after a restore.
func (s *firm) mendKeys() {
	for _, c := range s.computers {
		for slices.ContainsFunc(c.keyLosses(), c.recordLoss) {
		}
		if !c.hasKey() {
			c.recoverBySheet(filter(s.all(), (*computer).hasKey))
		}
	}
	if s.reader != nil && !s.reader.hasKey() {
		s.reader.quit()
		s.reader = nil
	}
	for _, c := range s.all() {
		for _, l := range c.keyLosses() {
			noError(c.Recovery.DismissLoss(l.Event))
		}
	}
	// Only the owner remembers a removal that none of the present computers saw.
	for _, old := range s.removed {
		known := slices.ContainsFunc(s.computers, func(c *computer) bool { return slices.Contains(old.witnesses, c) })
		if first := s.computers[0]; !known && slices.Contains(first.ledgerKeys(), ledger.KeyIDText(old.key)) {
			first.revoke(old.key)
		}
	}
}

func (c *computer) ledgerKeys() (keys []string) {
	for _, each := range must(enroll.Computers(c.ctx, c.account)) {
		keys = append(keys, ledger.KeyIDText(each.Key))
	}
	return keys
}

func TestKeyOfAnUnusedComputerIsLostInARestore(t *testing.T) {
	suitetest.NeedLong(t)
	c := newCase(t)
	c.replaceSibling()
	c = c.sibling() // so that the ledger also loses the computer that lets the new one in
	c.replaceSibling()
	c.restoreNode(false)
	if !c.sibling().hasKey() {
		t.Error("the new computer has no key after the advice was followed")
	}
	c.checkBooks()
}

// markNote is a kind of note in which these tests leave marks under any subject.
const markNote = book.NoteKind[string, string](book.Telephone)
