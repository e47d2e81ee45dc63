package cli

import (
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// IsSelfKept reports whether the command is about records that a shop keeps alone.
func (a *App) IsSelfKept() bool {
	if a.selfKeptFile {
		return true
	}
	if a.shop != nil {
		return a.shop.IsSelfKept()
	}
	_, genesis, err := a.Genesis()
	return err == nil && selfkept.Is(genesis.Name)
}

// Reader returns whom the command writes for.
func (a *App) Reader() words.Reader {
	if a.IsSelfKept() {
		return words.Alone
	}
	return words.Member
}

// notice returns the line that heads a report on self-kept records, or "".
func (a *App) notice() string {
	reports := []string{"show", "list", "history", "lineage", "screen", "reconcile", "declare"}
	if a.selfKeptFile {
		return selfkept.Notice + "\n"
	}
	if a.running == nil || !slices.Contains(reports, a.running.Name()) || !a.IsSelfKept() {
		return ""
	}
	if f := a.running.Flag("format"); f != nil && f.Changed { // it may be no prose
		return ""
	}
	return selfkept.Notice + "\n"
}

// AdoptSelfKeptFile notes whether the command is about a self-kept bundle or summary, and returns the trust in that file's
// own genesis. ok is false for any other file, and if the caller named the ledger to expect: anybody can make such a file.
func (a *App) AdoptSelfKeptFile(file []byte) (t anchor.Trust, ok bool) {
	t, a.selfKeptFile = proof.SelfKeptTrust(&a.Account, file)
	return t, a.selfKeptFile && !a.running.Flag("genesis").Changed && a.Env(GenesisVariable) == ""
}

// needOthers are the commands that take a second party on the ledger.
var needOthers = []string{"card", "dispute", "rule", "hold", "recall", "reclaim", "accredit", "countersign", "notices", "witness"}

// checkNeedsOthers refuses those to a shop on its own.
func (a *App) checkNeedsOthers(path string) error {
	if path == "custody party recover" && a.IsSelfKept() {
		noAssociation := fault.New(business.SelfKept, "", "you keep your records alone, so no association can replace your keys")
		return &ExitError{Err: noAssociation, Code: ExitLocal, Hint: NewSheetAdvice + " With the sheet, 'custody recover' replaces a forgotten passphrase."}
	}
	names := strings.Fields(path)
	if len(names) < 2 || !slices.Contains(needOthers, names[1]) || !a.IsSelfKept() {
		return nil
	}
	return business.ErrSelfKept
}
