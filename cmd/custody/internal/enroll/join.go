package enroll

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Join is a business that has keys and is not known to be admitted. Its steps are Prepare, SheetShown, Send and
// Wait. After an interruption they can all be repeated. One goroutine uses it at a time.
type Join struct {
	account *account.Account
	folder  string
	pending *pendingJoin
}

// JoinStatus describes a Join.
type JoinStatus struct {
	Admitted    bool
	Name        string
	Party       ledger.PartyID
	Role        custodyv1.Role
	Association string
	Words       string // to read to the association; set once the request is sent
	Profile     string
	SheetFile   string
	// OtherProfiles is set on admission if the user must choose between businesses on this computer.
	OtherProfiles bool
}

// PendingJoins returns the unfinished joins of this computer.
func PendingJoins(a *account.Account) ([]*Join, error) {
	folder, err := a.Home()
	if err != nil {
		return nil, err
	}
	stored, err := loadPendingJoins(folder)
	var joins []*Join
	for _, p := range stored {
		joins = append(joins, &Join{a, folder, p})
	}
	return joins, err
}

// FindJoin returns the unfinished join that uses an invitation, or nil.
func FindJoin(a *account.Account, i *Invitation) (*Join, error) {
	joins, err := PendingJoins(a)
	for _, j := range joins {
		if j.pending.invitation.Code == i.Code {
			return j, nil
		}
	}
	return nil, err
}

// Status returns what is known without asking a node.
func (j *Join) Status() *JoinStatus {
	p := j.pending
	return &JoinStatus{
		Name: p.request.LegalName.Value, Party: p.request.Party, Association: p.association(), Profile: p.Profile, SheetFile: p.Sheet,
		Role: p.request.Admit.GetRole(),
	}
}

// HasNewKey reports, until Send, whether JoinPlan.Commit has just made the key. If it took that of an earlier join,
// the earlier passphrase and sheet stay in force.
func (j *Join) HasNewKey() bool { return j.pending.key != nil }

// Prepare creates the profile. It returns the recovery sheet, or nil if that has been shown.
func (j *Join) Prepare() (*RecoverySheet, error) {
	p := j.pending
	if _, err := p.ensureProfile(j.folder); err != nil || p.Recovery == "" {
		return nil, err
	}
	members := j.account.MembersOf(p.Genesis)
	return new(NewRecoverySheet(p.request, p.Recovery, p.genesis.Name, members, p.association(), p.invitation.Addresses...)), nil
}

// SheetShown erases the recovery key from the settings folder. file is where the caller saved the sheet, if it did.
func (j *Join) SheetShown(file string) error {
	j.pending.Sheet = file
	j.pending.Recovery = ""
	return j.pending.save()
}

// Send switches the account to the new profile and sends the request. If the business is admitted already,
// it completes the join instead.
func (j *Join) Send(ctx context.Context) (*JoinStatus, error) {
	p := j.pending
	if p.Recovery != "" {
		return nil, fault.New(SheetNotShown, "", "print the recovery sheet first")
	}
	profile, err := p.ensureProfile(j.folder)
	if err != nil {
		return nil, err
	}
	p.profile = profile
	j.account.Use(profile)
	if err := fillBook(j.account, p); err != nil {
		return nil, err
	}
	if p.key != nil {
		j.account.KeepOpen(*p.key)
		p.key = nil
	}
	w, err := newJoinWatcher(j.account, p)
	if err != nil {
		return nil, err
	}
	defer w.node.Close()
	admitted, err := w.admitted(ctx)
	if err != nil && !errors.Is(err, client.ErrUnreachable) {
		return nil, err
	}
	if admitted {
		return j.complete(w.ledger)
	}
	status := j.Status()
	status.Words, err = sendRequest(ctx, w.node, p)
	if err != nil {
		return nil, err
	}
	return status, nil
}

// Wait blocks until the association answers, and completes the join if it is admitted.
func (j *Join) Wait(ctx context.Context) (*JoinStatus, error) {
	if j.pending.profile == nil {
		if status, err := j.Send(ctx); err != nil || status.Admitted {
			return status, err
		}
	}
	w, err := newJoinWatcher(j.account, j.pending)
	if err != nil {
		return nil, err
	}
	defer w.node.Close()
	if err := w.wait(ctx); err != nil {
		return nil, err
	}
	return j.complete(w.ledger)
}

func (j *Join) complete(c *client.Client) (*JoinStatus, error) {
	p := j.pending
	p.profile.Party = p.request.Party
	if err := errors.Join(p.profile.Save(), os.Remove(p.path)); err != nil {
		return nil, err
	}
	_ = j.account.Mail(c).KeyLog().NoteAdmission(ledger.SignedEvent{Event: p.request.Draft.Event}) // or the first sync does
	profiles, err := account.ListProfiles(j.folder)
	status := j.Status()
	status.Admitted = true
	status.OtherProfiles = len(profiles) > 1 && p.DiscreetOf == ""
	return status, err
}

// ensureProfile creates the profile, or what is missing of it.
func (p *pendingJoin) ensureProfile(folder string) (*account.Profile, error) {
	own, err := account.CreateProfile(folder, p.Profile, account.Profile{Association: p.association(), DiscreetOf: p.DiscreetOf})
	if errors.Is(err, fs.ErrExist) {
		var profiles []*account.Profile
		if profiles, err = account.ListProfiles(folder); err == nil {
			own = profiles[slices.IndexFunc(profiles, func(other *account.Profile) bool { return other.Name == p.Profile })]
		}
	}
	if err != nil {
		return nil, err
	}
	for _, file := range []struct {
		path    string
		content []byte
	}{{own.GenesisPath(), p.Genesis}, {own.KeyPath(), p.KeyFile}} {
		if there, err := os.ReadFile(file.path); err == nil && bytes.Equal(there, file.content) {
			continue
		}
		if err := keyfile.WriteNew(file.path, file.content, 0o600); err != nil {
			return nil, err
		}
	}
	return own, nil
}

// fillBook notes the business's own name, and the cards that came with its invitation.
func fillBook(a *account.Account, p *pendingJoin) error {
	s, err := openShop(a)
	if err != nil {
		return err
	}
	defer s.Close()
	if own, err := s.Settings.Letterhead(); err != nil || own.Name != "" { // done before
		return err
	}
	key, err := a.KeyFile()
	if err != nil {
		return err
	}
	if err := a.SaveScopes(key.Public.ID(), ledger.Scopes(p.request.Admit.Scopes)); err != nil { // no node knows them yet
		return err
	}
	for _, card := range business.Cards(strings.Join(p.Cards, " ")) {
		if card.Party == s.Party {
			continue
		}
		if err := s.AddressBook.AddCard(card); err != nil {
			a.Warn(err)
		}
	}
	_, err = s.Settings.SetLetterhead(book.Business{Name: p.request.LegalName.Value, Country: p.request.Admit.Country})
	return err
}

// sendRequest hands the request to the node, and returns the words to compare.
func sendRequest(ctx context.Context, n *client.JoinNode, p *pendingJoin) (string, error) {
	if p.NodeRandom == nil {
		said, err := n.Bind(ctx, p.invitation.Code[:], client.JoinCommitment(p.Request, p.random()))
		if err != nil {
			return "", err
		}
		p.NodeRandom = said[:]
		if err := p.save(); err != nil {
			return "", err
		}
	}
	if err := n.Use(ctx, p.invitation.Code[:], p.Request, p.random()); err != nil {
		return "", err
	}
	found, err := n.Invitation(ctx, p.invitation.Code[:])
	if err != nil {
		return "", err
	}
	if err := checkNotRefused(found); err != nil {
		return "", err
	}
	return SpokenWords(client.JoinHash(p.Request, p.random(), [client.JoinRandomBytes]byte(p.NodeRandom))), nil
}

func dialInviter(a *account.Account, i *Invitation) (*client.JoinNode, error) {
	return client.NewJoinNode(client.JoinConfig{TLSKey: i.TLSKey, Addresses: i.Addresses, Patience: a.Timeout, UserAgent: "custody"})
}
