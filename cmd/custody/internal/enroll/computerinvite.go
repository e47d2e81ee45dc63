package enroll

import (
	"bytes"
	"cmp"
	"io"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const computerInvitationValid = 7 * 24 * time.Hour

// computerInvitation is what a second computer needs to make its key. It holds none.
type computerInvitation struct {
	Name, Association, DiscreetOf string
	Genesis, Members              []byte
	Nodes                         account.Nodes
	Party                         ledger.PartyID
	Inviter                       string // the key that will countersign
	Scopes                        ledger.Scopes
	Expires                       time.Time
	Secret                        []byte // keyfile.Key.ReferenceSecret
	Book                          []byte // a shared copy
}

// invitedComputer is what the first computer keeps of an invitation until it is answered.
type invitedComputer struct {
	Name, Code string
	Scopes     ledger.Scopes
	Expires    time.Time
}

func invitedComputersDir(folder string) string { return filepath.Join(folder, "computers") }

// rights are the usual sets of scopes.
var rights = map[string]ledger.Scopes{
	"clerk":   ledger.ScopesAll &^ ledger.ScopeAdminister,
	"counter": ledger.ScopeReceive | ledger.ScopeHandOver | ledger.ScopePassTitle,
}

// ComputerInviteRequest invites a second computer or a clerk.
type ComputerInviteRequest struct {
	Name string
	May  string // clerk, counter, all, or a list of scopes
	File string // to write the invitation to; must not exist
}

// InviteComputer writes an invitation with a copy of the private book, and returns the words that open it.
func InviteComputer(a *account.Account, r ComputerInviteRequest) (code string, err error) {
	if err := account.MustBeNew(r.File); err != nil {
		return "", err
	}
	code, content, err := NewComputerInvitation(a, r.Name, r.May)
	if err != nil {
		return "", err
	}
	return code, keyfile.Write(r.File, content, 0o600)
}

// NewComputerInvitation is like InviteComputer, but returns the file's content.
func NewComputerInvitation(a *account.Account, name, may string) (code string, content []byte, err error) {
	if a.OwnNode() != nil {
		return "", nil, fault.New(OneComputer, "", "a shop on its own works on one computer; to move to another, recover there with your backup")
	}
	scopes, _ := ledger.ParseScopes(may)
	if scopes = cmp.Or(rights[may], scopes); scopes == 0 {
		return "", nil, fault.New(fault.Invalid, "may", "%q: expected clerk, counter, all, or some of %s", may, ledger.ScopesAll)
	}
	e := invitedComputer{Name: words.OneLine(name), Scopes: scopes, Expires: a.Now().Add(computerInvitationValid)}
	folder, err := a.Home()
	if err != nil {
		return "", nil, err
	}
	i, err := newComputerInvitation(a, folder, e)
	if err != nil {
		return "", nil, err
	}
	var random ledger.PartyID
	if _, err := io.ReadFull(a.Random, random[:]); err != nil {
		return "", nil, err
	}
	e.Code = PartyWords(random)
	if err := account.SaveRecord(invitedComputersDir(folder), e); err != nil {
		return "", nil, err
	}
	content, err = seal(e.Code, i)
	return e.Code, content, err
}

// Rights returns the name of the computer's scopes: clerk, counter or all; or else their list.
func (c Computer) Rights() string {
	for name, scopes := range rights {
		if scopes == c.Scopes {
			return name
		}
	}
	if c.Scopes == ledger.ScopesAll {
		return "all"
	}
	return c.Scopes.String()
}

func newComputerInvitation(a *account.Account, folder string, e invitedComputer) (*computerInvitation, error) {
	b, err := a.Book()
	if err != nil {
		return nil, err
	}
	defer b.Close()
	key, err := a.OpenKey()
	if err != nil {
		return nil, err
	}
	i := &computerInvitation{
		Name: e.Name, Scopes: e.Scopes, Expires: e.Expires, Nodes: account.LoadNodes(folder, b.Ledger),
		Party: b.Party, Inviter: ledger.KeyText(key.Private.Public()), Secret: key.ReferenceSecret,
	}
	if a.Profile != nil {
		i.Association = a.Profile.Association
		i.DiscreetOf = a.Profile.DiscreetOf
	}
	var copied bytes.Buffer
	if err := b.WriteCopy(&copied, book.Shared(i.Secret)); err != nil {
		return nil, err
	}
	i.Book = copied.Bytes()
	if i.Genesis, _, err = a.Genesis(); err == nil {
		i.Members = a.MembersOf(i.Genesis).Proof
	}
	return i, err
}
