package association

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/nodekey"
)

var errLockTheAgent = errors.New("your key is in an SSH agent, which this page cannot lock; lock the agent, or take out the card")

var errReadOnly = errors.New("this page was opened with a key that cannot sign for the association; open it with a governance key")

// ActsForOne reports whether the account has an association's key or a reader's. It completes
// the party of a key that names none.
func ActsForOne(a *account.Account) bool {
	file, err := a.KeyFile()
	if err != nil {
		return false
	}
	party, err := a.OwnParty()
	switch {
	case err == nil && !a.IsAssociation(party), err != nil && a.PartyText != "":
		return false
	case file.Party != ledger.PartyID{}:
		return true
	}
	a.PartyText = "" // a reader logs in for no party
	members, _ := a.Members()
	for _, association := range members.Associations {
		if slices.Contains(association.Keys, file.Public) {
			a.PartyText = association.ID.String()
		}
	}
	return true
}

// CheckJoined returns an error for the governance key of an association that the ledger does not name yet. Only the
// node's identity folder tells such a key from a dealer's: the key is in that folder, or beside it.
func CheckJoined(ctx context.Context, a *account.Account) error {
	file, err := a.KeyFile()
	if err != nil || a.IsAssociation(file.Party) {
		return nil // opening the page reports the error
	}
	folder := filepath.Dir(a.KeyPath)
	for _, dir := range []string{folder, filepath.Join(folder, "identity")} {
		part, err := nodekey.ReadPart(dir)
		if err != nil || !slices.Contains(part.Association.GovernanceKeys, ledger.KeyText(file.Public)) {
			continue
		}
		members, err := a.AskMembers(ctx)
		if _, joined := members.Association(part.Association.Name); joined || err != nil {
			return err
		}
		return fmt.Errorf("%s is not a member of this ledger yet, or no node answers; open its page again once its node has joined and runs",
			words.OneLine(part.Association.Name))
	}
	return nil
}

// InSSHAgent reports whether an SSH agent has the key, so that the page cannot lock it.
func (v *visit) InSSHAgent() bool { return v.desk.Account.InSSHAgent() }

// CanSign reports whether an association's page was opened with a governance key.
func (v *visit) CanSign() bool { return v.desk.signs }
