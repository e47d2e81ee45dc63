package enroll

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// ComputerJoinRequest adds this computer to a business.
type ComputerJoinRequest struct {
	File string // from InviteComputer
	Code string
	Key  KeyOptions
}

// ComputerJoined is a computer that has its key and book, and waits for AdmitComputer on the first one.
type ComputerJoined struct {
	AnswerFile string
	Profile    string
	Selected   bool // the profile is the default one
}

// JoinComputer creates a key and a profile from an invitation, and writes the answer beside it.
func JoinComputer(a *account.Account, r ComputerJoinRequest) (*ComputerJoined, error) {
	folder, err := a.Home()
	if err != nil {
		return nil, err
	}
	file, err := loadSealed(r.File)
	if err != nil {
		return nil, err
	}
	c, err := newComputer(a, file, r.Code, r.Key)
	if err != nil {
		return nil, err
	}
	answerFile := r.File + ".answer"
	if err := keyfile.Write(answerFile, c.pending.Answer, 0o600); err != nil {
		return nil, err
	}
	if err := c.install(a, folder); err != nil {
		return nil, errors.Join(err, os.Remove(answerFile))
	}
	a.KeepOpen(c.key)
	chosen, _ := account.ChooseProfile(folder, "")
	selected := chosen != nil && chosen.Name == a.Profile.Name
	return &ComputerJoined{AnswerFile: answerFile, Profile: a.Profile.Name, Selected: selected}, nil
}

// JoinComputerFrom is like JoinComputer, but keeps the answer in the new profile; see FindPendingComputer.
func JoinComputerFrom(a *account.Account, file SealedFile, code string, options KeyOptions) error {
	folder, err := a.Home()
	if err != nil {
		return err
	}
	c, err := newComputer(a, file, code, options)
	if err != nil {
		return err
	}
	if err := c.install(a, folder); err != nil {
		return err
	}
	a.KeepOpen(c.key)
	record, err := json.Marshal(c.pending)
	if err != nil {
		return err
	}
	return account.SaveFile(pendingComputerPath(a.Profile), record)
}

// joiningComputer is an opened invitation with a new key. Nothing of it is saved yet.
type joiningComputer struct {
	computerInvitation
	key     keyfile.Key
	keyFile []byte
	pending PendingComputer
}

func newComputer(a *account.Account, file SealedFile, code string, options KeyOptions) (_ *joiningComputer, err error) {
	c := &joiningComputer{}
	if err := file.open(code, &c.computerInvitation); err != nil {
		return nil, err
	}
	if a.Now().After(c.Expires) {
		return nil, fault.New(ComputerInvitationExpired, "", "this invitation has ended")
	}
	if c.key, c.keyFile, err = newKey(a, c.Party, c.Secret, options); err != nil {
		return nil, err
	}
	answer, err := c.answer(a, c.key)
	if err != nil {
		return nil, err
	}
	d, _, err := business.DecodeDraft(ledger.RulesVersionNewest, answer)
	if err != nil {
		return nil, err
	}
	c.pending = PendingComputer{Event: d.Event, Expires: c.Expires}
	c.pending.Answer, err = seal(code, answer)
	return c, err
}

// answer is the event that adds the key, signed by that key alone.
func (i *computerInvitation) answer(a *account.Account, key keyfile.Key) ([]byte, error) {
	inviter, err := ledger.ParseKeyText(i.Inviter)
	if err != nil {
		return nil, err
	}
	author, err := client.NewAuthor(client.AuthorConfig{
		Ledger: ledger.GenesisID(i.Genesis), Party: i.Party, Key: key.Private, Now: a.Now, Random: a.Random, NotAfter: computerInvitationValid,
	})
	if err != nil {
		return nil, err
	}
	body := &custodyv1.KeyAdd{Key: key.Private.Public().Bytes(), Scopes: uint32(i.Scopes)}
	d, err := author.Draft(ledger.EventOf(body), nil, inviter)
	if err != nil {
		return nil, err
	}
	return business.EncodeDraft(d)
}

func (c *joiningComputer) install(a *account.Account, folder string) error {
	if err := pinProfile(folder); err != nil {
		return err
	}
	own, err := newProfile(folder, c.Name, account.Profile{Party: c.Party, Association: c.Association, DiscreetOf: c.DiscreetOf}, c.Genesis)
	if err != nil {
		return err
	}
	members, _ := client.ReadMembers(c.Genesis, c.Members) // without them it asks the founders
	if err := errors.Join(keyfile.Write(own.KeyPath(), c.keyFile, 0o600), a.KeepMembers(c.Genesis, members), account.SaveNodes(folder, ledger.GenesisID(c.Genesis), c.Nodes)); err != nil {
		return err
	}
	a.Use(own)
	b, err := a.Book()
	if err != nil {
		return err
	}
	defer b.Close()
	if err := a.SaveScopes(c.key.Private.Public().ID(), c.Scopes); err != nil {
		return err
	}
	return b.Restore(bytes.NewReader(c.Book), book.Shared(c.Secret))
}
