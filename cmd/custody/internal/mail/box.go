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
	"context"
	"errors"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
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
}

// Box is a party's access to mail and to its book's store. It is safe for concurrent use.
// The methods of a nil Box that return an error return NoMailbox.
type Box struct {
	config Config
	extra  []sign.PrivateKey

	scopes scopes

	mu      sync.Mutex
	homes   map[ledger.PartyID]home // guarded by mu
	current *identity               // guarded by mu
}

// home is the node that keeps a party's mail.
type home struct {
	node  string
	until time.Time
}

const homeCached = time.Minute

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

func errNoBox() error {
	return fault.New(NoMailbox, "", "mail needs a key and a private book on this computer")
}

func refused(err error, reason ledger.Reason) bool {
	return errors.Is(err, &client.Refused{Reason: reason})
}

// party returns a party's memberships and live keys. A suspended caller gets them only for a trading partner.
func (b *Box) party(ctx context.Context, id ledger.PartyID, trade []byte) (*custodyv1.PartyView, error) {
	response, err := b.config.Client.GetParty(ctx, id, client.Consistency{})
	if refused(err, contract.ReasonNotPermitted) && id != b.config.Party {
		keys, err := call(ctx, b, b.config.Party, nil, custodyv1.MailServiceClient.GetMailKeys,
			&custodyv1.GetMailKeysRequest{Party: id[:], Trade: trade})
		return keys.GetParty(), err
	}
	if err == nil && id == b.config.Party {
		b.noteScopes(response.Party)
	}
	return response.GetParty(), err
}

// homeOf returns the node of the party's association. Of several associations, the one with the lowest id that has
// a node counts, even if it has suspended the party.
func (b *Box) homeOf(ctx context.Context, id ledger.PartyID, trade []byte) (string, error) {
	b.mu.Lock()
	known := b.homes[id]
	b.mu.Unlock()
	if time.Now().Before(known.until) {
		return known.node, nil
	}
	party, err := b.party(ctx, id, trade)
	if err != nil {
		return "", err
	}
	node, complete := nodeOf(b.config.Client.Members(), party)
	if !complete { // an association or its node may be newer than this computer's list
		members, err := b.config.Client.AskMembers(ctx)
		if err == nil {
			node, _ = nodeOf(members, party)
		}
	}
	if node == "" {
		return "", fault.New(NoMailbox, "", "no association of this business runs a node, so it has no mailbox")
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.homes[id] = home{node, time.Now().Add(homeCached)}
	return node, nil
}

// nodeOf also reports whether the node is that of the party's first association.
func nodeOf(members client.Members, party *custodyv1.PartyView) (node string, first bool) {
	memberships := party.GetMemberships()
	if party.GetAssociation() {
		memberships = []*custodyv1.MembershipView{{Association: party.Party}}
	}
	for i, m := range memberships {
		var id ledger.PartyID
		copy(id[:], m.Association)
		if n, ok := members.InForce.NodeOf(members.Name(id)); ok {
			return n.ID, i == 0
		}
	}
	return "", false
}
