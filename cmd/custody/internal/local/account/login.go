package account

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// renewBefore is how long before its end a login is replaced by a command that opens the
// key anyway.
const renewBefore = login.Lifetime / 2

// Login makes a login of the chosen key and keeps it for other commands.
func (a *Account) Login(id ledger.LedgerID, key keyfile.Key) (*tls.Certificate, time.Time, error) {
	party, err := a.actingFor(key.Party)
	if err != nil {
		return nil, time.Time{}, err
	}
	a.certifyMail(id, key.Private)
	end := a.Now().Add(login.Lifetime)
	made, err := a.NewLogin(id, party, key.Private, end)
	if err != nil {
		return nil, end, err
	}
	folder, err := a.Home()
	if err == nil {
		err = SaveLogin(folder, id, key.Private.Public().ID(), made)
	}
	return &made, end, err
}

// NewLogin is login.New, but fails if an agent did not sign. It stores nothing.
func (a *Account) NewLogin(id ledger.LedgerID, party ledger.PartyID, key sign.PrivateKey, end time.Time) (tls.Certificate, error) {
	signed := false
	watched := sign.Delegate(key.Public(), func(message []byte) sign.Signature {
		signature := key.Sign(message)
		signed = signature != nil
		return signature
	})
	made, err := login.New(id, party, watched, end, a.Random)
	if err == nil && !signed {
		return tls.Certificate{}, a.WithAgentError(ErrNotSigned)
	}
	return made, err
}

// CurrentLogin returns the stored login of the chosen key. If there is none, it opens the key and makes one.
func (a *Account) CurrentLogin(id ledger.LedgerID) (*tls.Certificate, error) {
	if stored, err := a.chosenKeyLogin(id); err != nil || stored != nil {
		return stored, err
	}
	key, err := a.OpenKey()
	if err != nil {
		return nil, err
	}
	made, _, err := a.Login(id, key)
	if made != nil {
		err = nil // it counts though it could not be stored
	}
	return made, err
}

// RenewLogin stores a new login for key, if a ledger is chosen and the stored one ends soon.
func (a *Account) RenewLogin(key keyfile.Key) {
	if genesis, _, err := a.Genesis(); err == nil {
		a.keepLogin(ledger.GenesisID(genesis), key)
	}
}

// keepLogin renews the stored login while the key is open. A computer on which nothing can
// be stored works as well, and asks for the passphrase more often.
func (a *Account) keepLogin(id ledger.LedgerID, key keyfile.Key) {
	a.certifyMail(id, key.Private)
	public, party := key.Private.Public(), key.Party
	if stored, err := a.storedLogin(id, party, public, a.Now().Add(renewBefore)); err != nil || stored != nil {
		return
	}
	_, _, _ = a.Login(id, key)
}

// chosenKeyLogin returns the stored login of the chosen key, or nil if none is valid now.
func (a *Account) chosenKeyLogin(id ledger.LedgerID) (*tls.Certificate, error) {
	file, err := a.KeyFile()
	if err != nil {
		return nil, err
	}
	party, err := a.actingFor(file.Party)
	if err != nil {
		return nil, err
	}
	return a.storedLogin(id, party, file.Public, a.Now())
}

func (a *Account) storedLogin(id ledger.LedgerID, party ledger.PartyID, key sign.PublicKey, at time.Time) (*tls.Certificate, error) {
	folder, err := a.Home()
	if err != nil {
		return nil, nil // there is no place for one
	}
	return LoadLogin(folder, id, party, key.ID(), at)
}

// loginOf returns what a client shows to the node that it asks for contents: the stored
// login of the chosen key, or a new one if the passphrase can be had. Where a node answers
// this computer, or everybody, nobody is asked for a passphrase.
func (a *Account) loginOf(id ledger.LedgerID, c **client.Client) func(context.Context) (*tls.Certificate, error) {
	first := true
	var shown []byte // the last certificate returned; another call means that a node refused it
	return func(ctx context.Context) (*tls.Certificate, error) {
		if a.KeyPath == "" {
			return nil, nil
		}
		// Another command may have stored a new login since the last call.
		stored, err := a.chosenKeyLogin(id)
		if err != nil {
			return nil, err
		}
		if stored != nil && !bytes.Equal(stored.Certificate[0], shown) {
			first = false
			shown = stored.Certificate[0]
			return stored, nil
		}
		if first {
			first = false
			if needsNoLogin(ctx, *c) {
				return nil, nil
			}
		}
		key, err := a.OpenKey()
		if errors.Is(err, keyfile.ErrNoTerminal) {
			return nil, nil // the node says what is missing
		}
		if err != nil {
			return nil, err
		}
		made, _, err := a.Login(id, key)
		if made != nil {
			shown = made.Certificate[0]
			err = nil // it counts though it could not be stored
		}
		_, _ = (*c).Status(ctx) // once a day: it tells where the nodes are now
		return made, err
	}
}

// needsNoLogin asks the node that answers whether it shows contents to this caller anyway.
func needsNoLogin(ctx context.Context, c *client.Client) bool {
	status, err := c.Status(ctx)
	return err == nil && (status.OpenReads || status.LocalReads && isLocal(c.Answered()) || isSocket(c.Answered()))
}

func isSocket(address string) bool { return strings.HasPrefix(address, "unix:") }

func isLocal(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	at, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && at.IsLoopback()
}
