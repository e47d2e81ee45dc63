// Package mail sends encrypted, signed messages between parties, and stores a party's encrypted book, at the
// node of the receiver's association. It is the only client code that knows mail keys and MailService.
//
//	sender:    Send, repeated until it returns Confirmed; or Seal, for a file to send by e-mail
//	receiver:  List, Fetch (or Open for a file), store the contents, Confirm
//	book:      Put, Objects, Get, Delete
//
// Errors that a user can act on wrap a *fault.Error with one of the codes below. Others are those of
// package client, such as client.ErrUnreachable, and may pass.
package mail

import (
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
)

// Codes of this package's errors.
const (
	NoMailbox     fault.Code = "no-mailbox"          // the node is older, or its mailbox is off
	Full          fault.Code = "mailbox-full"        // a quota is used up; a later try may succeed
	TooLarge      fault.Code = "mail-too-large"      // no later try succeeds
	Stranger      fault.Code = "mail-from-stranger"  // no trade between the parties, or not signed by its sender
	Altered       fault.Code = "mail-altered"        // damaged, forged, or not mail at all
	WrongReceiver fault.Code = "mail-wrong-receiver" // for another party or ledger
	Unreadable    fault.Code = "mail-unreadable"     // for this party, but for none of this computer's keys; see With
	Locked        fault.Code = "mail-locked"         // this computer has no mail key yet, and the signing key is locked
	ReadOnly      fault.Code = "read-only-key"       // the key behind a call, message or object may only read
	Unconfirmed   fault.Code = "keys-unconfirmed"    // no two nodes agree on a party's keys; a later try may succeed
	EmailNotSent  fault.Code = "email-not-sent"      // the node has no mail server, or that refused
	Gone          fault.Code = "mail-gone"           // confirmed, replaced or expired since it was listed
)

// Config describes one computer of a party.
type Config struct {
	Client *client.Client
	Party  ledger.PartyID
	Key    sign.KeyID // of this computer's signing key
	Dir    string     // for the computer's mail keys; created when needed
	// Signer returns the signing key if that takes no question. It is needed once, to certify the mail key.
	Signer func() (sign.PrivateKey, error)
	// Unlock returns the signing key with its seed, if that takes no question. It opens what was sealed before
	// this computer had published a mail key. It may be nil.
	Unlock func() (sign.PrivateKey, error)
	// Warn is told when keys are taken on the word of one node of several. It may be nil.
	Warn func(error)
	// CheckInUse returns an error while the party's records on this computer may only be read. It may be nil.
	CheckInUse func() error
}

// Box is a party's access to mail and to its book's store. It is safe for concurrent use.
// The methods of a nil Box that return an error return NoMailbox.
type Box struct {
	config Config
	extra  []sign.PrivateKey
	sheet  *client.Client // see WithSheet

	scopes  scopes
	revoked sync.Map // the revokedKey values that the nodes have confirmed
	warned  sync.Once

	mu      sync.Mutex
	homes   map[ledger.PartyID]home // guarded by mu
	current *identity               // guarded by mu
}

// New returns a Box. It touches neither disk nor network.
func New(config Config) *Box { return &Box{config: config, homes: map[ledger.PartyID]home{}} }

// With returns a Box that also opens what is sealed to keys: the key of a recovery sheet, even after it was
// replaced, or the signing key. A key from an agent has no seed and opens nothing.
func (b *Box) With(keys ...sign.PrivateKey) *Box {
	if b == nil {
		return nil
	}
	with := New(b.config)
	with.extra = append(append(with.extra, b.extra...), keys...)
	return with
}

// WithSheet is With for a recovery key, and a client that logs in with it. Nodes that have left the ledger are asked
// through that client, since they know no later key.
func (b *Box) WithSheet(key sign.PrivateKey, c *client.Client) *Box {
	with := b.With(key)
	if with != nil {
		with.sheet = c
	}
	return with
}

func errNoBox() error {
	return fault.New(NoMailbox, "", "mail needs a key and a private book on this computer")
}
