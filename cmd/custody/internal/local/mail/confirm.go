package mail

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// keysSuffix ends the name of a file with the digest of a party's confirmed keys.
	keysSuffix = ".keys"
	// confirmedFor is how long one node can hide a revocation by showing the keys that were confirmed before it.
	confirmedFor = time.Hour
	// confirmStagger is how long a silent node delays the question to the next.
	confirmStagger = 300 * time.Millisecond
)

// OneNode reports whether the client is restricted to one node of several, so that no other confirms its answers.
func (b *Box) OneNode() bool {
	return b != nil && len(b.config.Client.Addresses()) == 1 && len(b.config.Client.Members().InForce.Nodes) > 1
}

// warnUnconfirmed warns once on a computer: the cause is a lasting choice, and scripts would get it with every sale.
func (b *Box) warnUnconfirmed(why string) {
	if b.config.Warn == nil {
		return
	}
	b.warned.Do(func() {
		if err := keyfile.WriteNew(filepath.Join(b.config.Dir, "one-node"), nil, 0o600); !errors.Is(err, fs.ErrExist) {
			b.config.Warn(fault.New(Unconfirmed, "", "the keys for prices and documents are reported by one node without proof, because %s", why))
		}
	})
}

// claimedParty returns a party's memberships and live keys by the word of any one node. A suspended caller gets them
// only for a trading partner.
func (b *Box) claimedParty(ctx context.Context, id ledger.PartyID, trade []byte) (*custodyv1.PartyView, error) {
	response, err := b.config.Client.GetParty(ctx, id, client.Consistency{})
	if wire.RefusedFor(err, contract.ReasonNotPermitted) && id != b.config.Party {
		node, err := b.homeOf(ctx, b.config.Party, nil)
		if err != nil {
			return nil, err
		}
		return b.partnerAt(ctx, node, id, trade)
	}
	if err == nil && id == b.config.Party {
		b.noteScopes(response.Party)
		err = b.KeyLog().Vet(ctx, b.config.Client, response.Party)
	}
	return response.GetParty(), err
}

func (b *Box) partnerAt(ctx context.Context, node string, id ledger.PartyID, trade []byte) (*custodyv1.PartyView, error) {
	response, err := callAt(ctx, b, Place{Node: node}, custodyv1.MailServiceClient.GetMailKeys,
		&custodyv1.GetMailKeysRequest{Party: id[:], Trade: trade})
	return response.GetParty(), err
}

// party returns a party with the live keys that two nodes agree on.
func (b *Box) party(ctx context.Context, id ledger.PartyID, trade []byte) (*custodyv1.PartyView, error) {
	party, err := b.claimedParty(ctx, id, trade)
	path := filepath.Join(b.config.Dir, id.String()+keysSuffix)
	if err != nil || confirmedDigest(path) == digestOfKeys(party) || b.asksAlone(id) {
		return party, err
	}
	ask := func(ctx context.Context, node string) (*custodyv1.PartyView, error) {
		response, err := b.config.Client.GetPartyAt(ctx, node, id)
		if wire.RefusedFor(err, contract.ReasonNotPermitted) {
			return b.partnerAt(ctx, node, id, trade)
		}
		return response.GetParty(), err
	}
	if party, err = agreed(ctx, b, ask, digestOfKeys); err == nil {
		_ = os.WriteFile(path, []byte(digestOfKeys(party)), 0o600) // or else they are asked again
	}
	return party, err
}

// asksAlone reports whether there is no second node to ask. For the party's own keys, the status of its book says so.
func (b *Box) asksAlone(about ledger.PartyID) bool {
	if b.OneNode() && about != b.config.Party {
		b.warnUnconfirmed("this computer is set to ask no other")
	}
	return b.OneNode() || len(b.config.Client.Members().InForce.Nodes) == 1
}

func confirmedDigest(path string) string {
	if info, err := os.Stat(path); err != nil || time.Since(info.ModTime()).Abs() > confirmedFor {
		return ""
	}
	digest, _ := os.ReadFile(path)
	return string(digest)
}

func digestOfKeys(party *custodyv1.PartyView) string {
	h := sha256.New()
	for _, k := range party.GetKeys() {
		fmt.Fprintf(h, "%x %x %d %t\n", k.Key, k.KeyId, k.Scopes, k.Recovery)
	}
	return hex.EncodeToString(h.Sum(nil))
}

// standing is what the ledger says of a key that is not among a party's live keys.
type standing int

const (
	foreignKey standing = iota
	readOnlyKey
	revokedWriter
)

type revokedKey struct {
	party ledger.PartyID
	key   sign.KeyID
}

// standingOf returns the standing that two nodes agree on.
func (b *Box) standingOf(ctx context.Context, id ledger.PartyID, key sign.KeyID) (standing, error) {
	if _, ok := b.revoked.Load(revokedKey{id, key}); ok {
		return revokedWriter, nil
	}
	ask := func(ctx context.Context, node string) (standing, error) {
		_, err := callAt(ctx, b, Place{Node: node}, custodyv1.MailServiceClient.GetMailSigner,
			&custodyv1.GetMailSignerRequest{Party: id[:], KeyId: key[:]})
		switch fault.CodeOf(err) {
		case Gone:
			return foreignKey, nil
		case ReadOnly:
			return readOnlyKey, nil
		}
		return revokedWriter, err // even if this node is a moment behind, and calls the key live
	}
	if b.asksAlone(id) {
		node, err := b.homeOf(ctx, b.config.Party, nil)
		if err != nil {
			return foreignKey, err
		}
		return ask(ctx, node)
	}
	s, err := agreed(ctx, b, ask, func(s standing) standing { return s })
	if err == nil && s == revokedWriter {
		b.revoked.Store(revokedKey{id, key}, true)
	}
	return s, err
}

// agreed returns the first answer that two nodes give. It asks no more nodes than it must, since each learns who is
// asking. If all nodes but one have no mailbox to answer from, it returns that one's answer with a warning.
func agreed[T any, K comparable](ctx context.Context, b *Box, ask func(context.Context, string) (T, error), keyOf func(T) K) (last T, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		value T
		err   error
	}
	nodes := b.config.Client.Members().InForce.Nodes
	answers := make(chan answer, len(nodes))
	asked := 0
	askNext := func() {
		if asked == len(nodes) {
			return
		}
		node := nodes[asked].ID
		asked++
		go func() {
			value, err := ask(ctx, node)
			answers <- answer{value, err}
		}()
	}
	askNext()
	askNext()
	seen := map[K]bool{}
	var failure, closed error
	for answered := 0; answered < len(nodes); {
		select {
		case <-time.After(confirmStagger):
		case a := <-answers:
			switch answered++; {
			case fault.CodeOf(a.err) == NoMailbox:
				closed = a.err
			case a.err != nil:
				failure = a.err
			case seen[keyOf(a.value)]:
				return a.value, nil
			default:
				last = a.value
				if seen[keyOf(last)] = true; len(seen) == 1 {
					continue
				}
			}
		}
		askNext()
	}
	var none T
	switch {
	case ctx.Err() != nil:
		return none, ctx.Err()
	case len(seen) == 0:
		return none, cmp.Or(failure, closed)
	case len(seen) > 1:
		return none, fault.New(Unconfirmed, "", "the nodes disagree on the keys of the business; if that lasts, tell whoever runs your association's node")
	case failure != nil:
		return none, fault.New(Unconfirmed, "", "no second node confirms the keys of the business (%v)", failure)
	}
	b.warnUnconfirmed("no other node has a mailbox")
	return last, nil
}
