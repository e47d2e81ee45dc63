package enroll

import (
	"bytes"
	"errors"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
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
	var i computerInvitation
	if err := readSealed(r.File, r.Code, &i); err != nil {
		return nil, err
	}
	if a.Now().After(i.Expires) {
		return nil, fault.New(ComputerInvitationExpired, "", "this invitation has ended")
	}
	key, file, err := newKey(a, i.Party, i.Secret, r.Key)
	if err != nil {
		return nil, err
	}
	answer, err := i.answer(a, key)
	if err != nil {
		return nil, err
	}
	answerFile := r.File + ".answer"
	if err := writeSealed(answerFile, r.Code, answer); err != nil {
		return nil, err
	}
	if err := i.install(a, folder, file); err != nil {
		return nil, errors.Join(err, os.Remove(answerFile))
	}
	a.KeepOpen(key)
	chosen, _ := account.ChooseProfile(folder, "")
	selected := chosen != nil && chosen.Name == a.Profile.Name
	return &ComputerJoined{AnswerFile: answerFile, Profile: a.Profile.Name, Selected: selected}, nil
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
	return dealer.EncodeDraft(d)
}

func (i *computerInvitation) install(a *account.Account, folder string, keyFile []byte) error {
	if err := pinProfile(folder); err != nil {
		return err
	}
	own, err := newProfile(folder, i.Name, account.Profile{Party: i.Party, Association: i.Association, DiscreetOf: i.DiscreetOf}, i.Genesis)
	if err != nil {
		return err
	}
	members, _ := client.ReadMembers(i.Genesis, i.Members) // without them it asks the founders
	if err := errors.Join(keyfile.Write(own.KeyPath(), keyFile, 0o600), a.KeepMembers(i.Genesis, members), account.SaveNodes(folder, ledger.GenesisID(i.Genesis), i.Nodes)); err != nil {
		return err
	}
	a.Use(own)
	b, err := a.Book()
	if err != nil {
		return err
	}
	defer b.Close()
	return b.Restore(bytes.NewReader(i.Book), book.Shared(i.Secret))
}
