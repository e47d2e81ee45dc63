package enroll

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/keylog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Computer is a key that signs for the business.
type Computer struct {
	Name   string // may be empty
	Key    sign.KeyID
	Scopes ledger.Scopes
	This   bool
}

// AdmitComputer adds the key in the answer file of an invited computer.
func AdmitComputer(ctx context.Context, a *account.Account, path string) (*Computer, error) {
	file, err := loadSealed(path)
	if err != nil {
		return nil, err
	}
	return AdmitComputerFrom(ctx, a, file)
}

// AdmitComputerFrom is AdmitComputer for a file that has been read.
func AdmitComputerFrom(ctx context.Context, a *account.Account, file SealedFile) (*Computer, error) {
	s, err := openShop(a)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	e, record, answer, err := findInvitedComputer(a, file)
	if err != nil {
		return nil, err
	}
	d, event, err := business.DecodeDraft(ledger.RulesVersionNewest, answer)
	if err != nil {
		return nil, err
	}
	// The other computer wrote the event, and must get no more than it was invited to.
	body, _ := event.Body.(*custodyv1.KeyAdd)
	added, err := sign.ParsePublicKey(body.GetKey())
	if err != nil || ledger.Scopes(body.Scopes) != e.Scopes || event.Party != s.Party || event.Ledger != s.Client.LedgerID() {
		return nil, fault.New(ExceedsInvitation, "",
			"%s asks for more than the invitation allows, so nothing was signed; make a new invitation", file.Name)
	}
	key, err := a.OpenKey()
	if err != nil {
		return nil, err
	}
	signed, err := signLast(d, key.Private)
	if err != nil {
		return nil, err
	}
	if err := s.Settings.NameComputer(added.ID(), e.Name); err != nil {
		return nil, err
	}
	receipt, err := s.Client.Append(ctx, signed)
	if err != nil {
		return nil, err
	}
	a.Journal(s.Client, signed, receipt)
	return &Computer{Name: e.Name, Key: added.ID(), Scopes: e.Scopes}, os.Remove(record)
}

// findInvitedComputer finds the open invitation whose code opens an answer, and the file that it is stored in.
func findInvitedComputer(a *account.Account, file SealedFile) (e invitedComputer, record string, answer []byte, err error) {
	folder, err := a.Home()
	if err != nil {
		return e, "", nil, err
	}
	entries, _ := os.ReadDir(invitedComputersDir(folder))
	for _, entry := range entries {
		record = filepath.Join(invitedComputersDir(folder), entry.Name())
		if content, err := os.ReadFile(record); err != nil || json.Unmarshal(content, &e) != nil || a.Now().After(e.Expires) {
			continue
		}
		if err := file.open(e.Code, &answer); !errors.Is(err, errWrongCode) {
			return e, record, answer, err
		}
	}
	return e, "", nil, fault.New(ComputerNotInvited, "", "%s answers no open invitation of this computer, each of which counts once", file.Name)
}

// Computers returns the keys of the business, without the recovery key.
func Computers(ctx context.Context, a *account.Account) ([]Computer, error) {
	s, err := openShop(a)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	own, err := a.KeyFile()
	if err != nil {
		return nil, err
	}
	party, err := s.Mail.KeyLog().Compare(ctx, keylog.Comparison{Client: s.Client, Party: s.Party})
	if err != nil {
		return nil, err
	}
	sheet, err := replacementSheet(a)
	if err != nil {
		return nil, err
	}
	var computers []Computer
	for _, k := range party.GetKeys() {
		if k.Recovery || sheet.Has(k.Key) {
			continue
		}
		c := Computer{Scopes: ledger.Scopes(k.Scopes)}
		copy(c.Key[:], k.KeyId)
		c.This = c.Key == own.Public.ID()
		c.Name, err = s.Settings.ComputerName(c.Key)
		if err != nil {
			return nil, err
		}
		computers = append(computers, c)
	}
	return computers, nil
}

// RemovalPlan is another computer whose key is to be revoked.
type RemovalPlan struct {
	Computer Computer
	Warnings []business.Warning

	account *account.Account
}

// PlanRemoval finds another computer by its name or the start of its key id.
func PlanRemoval(ctx context.Context, a *account.Account, name string) (*RemovalPlan, error) {
	found, err := Computers(ctx, a)
	if err != nil {
		return nil, err
	}
	found = slices.DeleteFunc(found, func(c Computer) bool {
		return c.This || name == "" || !strings.EqualFold(c.Name, name) && !matchesKey(name, c.Key)
	})
	if len(found) != 1 {
		return nil, fault.New(UnknownComputer, "", "%q fits %s", name, telling.Count(len(found), "other computer"))
	}
	return &RemovalPlan{Computer: found[0], account: a, Warnings: []business.Warning{
		{Code: BookNotMerged, Message: "What that computer has not synced yet is only in its own private book.", Routine: true},
	}}, nil
}

// Commit revokes the key.
func (p *RemovalPlan) Commit(ctx context.Context, approval Approval) error {
	if err := approval.check(p.Warnings); err != nil {
		return err
	}
	s, err := p.account.Session()
	if err != nil {
		return err
	}
	reason := approval.RevokeReason(custodyv1.RevokeReason_REVOKE_REASON_LEFT)
	event, err := s.Sign(&custodyv1.KeyRevoke{KeyId: p.Computer.Key[:], Reason: reason})
	if err != nil {
		return err
	}
	receipt, err := s.Append(ctx, event)
	if err == nil {
		p.account.Journal(s.Client, event, receipt)
	}
	return err
}
