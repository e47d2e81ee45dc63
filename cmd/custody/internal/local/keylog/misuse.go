package keylog

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	actsMax        = 10_000
	misuseBytesMax = 16 << 20
)

// Misuse is what a key signed after this computer knew of its revocation.
type Misuse struct {
	Key   sign.KeyID `json:"-"`
	Found time.Time  `json:"found"`
	Acts  []Act      `json:"acts"`
	// Incomplete says that the key may have signed more.
	Incomplete bool `json:"incomplete,omitzero"`
}

// Act is an event, or its effect on one of its items.
type Act struct {
	At   time.Time      `json:"at"`
	Kind string         `json:"kind"` // the name of the body's message, such as "Offer"
	Item ledger.ItemID  `json:"item,omitzero"`
	To   ledger.PartyID `json:"to,omitzero"`   // of an offer
	Mode custodyv1.Mode `json:"mode,omitzero"` // of an offer
	Key  sign.KeyID     `json:"key,omitzero"`  // that was added or revoked
}

// Misuses returns what each revived key signed until it was revoked again, in the order of the findings.
func (l Log) Misuses() (all []Misuse) {
	for _, c := range l.Revocations() {
		m := Misuse{Key: c.Key}
		content, _ := keyfile.ReadLimited(l.path(c.Key, misused), misuseBytesMax) // most keys have none
		if json.Unmarshal(content, &m) == nil && (len(m.Acts) > 0 || m.Incomplete) {
			all = append(all, m)
		}
	}
	slices.SortFunc(all, func(a, b Misuse) int { return cmp.Or(a.Found.Compare(b.Found), a.Key.Compare(b.Key)) })
	return all
}

// noteUnseenRevival queues the review of a key that may have been revived and revoked again between two syncs.
func (l Log) noteUnseenRevival(ctx context.Context, node *client.Client, c Change, size uint64) error {
	if kept, err := c.isWithin(ctx, node, size); kept || err != nil {
		return err
	}
	addition, _ := l.read(c.Key, added)
	if kept, err := addition.isWithin(ctx, node, size); !kept {
		return err
	}
	return l.write(Change{Key: c.Key}, revived)
}

// review stores the Misuse of a revived key that is no longer live, and goes on with the keys that it added.
func (l Log) review(ctx context.Context, node *client.Client, own *custodyv1.GetPartyResponse, c Change) error {
	if _, due := l.read(c.Key, revived); !due || own.GetParty().GetAssociation() {
		return nil
	}
	m, err := l.readMisuse(ctx, node, c, own.ReadAt.GetSize())
	if err != nil {
		return err
	}
	for _, act := range m.Acts {
		if _, known := l.changes()[act.Key]; act.Kind != "KeyAdd" || known || act.Key == l.Own {
			continue
		}
		intruder := Change{Key: act.Key, Revoked: true, Known: c.Known, Intruder: true}
		live := slices.ContainsFunc(own.Party.Keys, func(k *custodyv1.KeyView) bool { return bytes.Equal(k.KeyId, act.Key[:]) })
		if err := l.write(intruder, revoked); err != nil {
			return err
		}
		if err := l.write(intruder, revived); err != nil {
			return err
		}
		if err := l.setLost(act.Key, live); err != nil {
			return err
		}
		if live {
			continue
		}
		if err := l.review(ctx, node, own, intruder); err != nil {
			return err
		}
	}
	if err := l.writeJSON(c.Key, misused, m); err != nil {
		return err
	}
	return l.remove(c.Key, revived)
}

// readMisuse reads the party's entries up to the key's revocation. The stream has no end of its own, so the result is
// incomplete if the key left in another way and the node falls silent.
func (l Log) readMisuse(ctx context.Context, node *client.Client, c Change, size uint64) (Misuse, error) {
	const idleTimeout = 10 * time.Second
	watching, cancel := context.WithCancel(ctx)
	defer cancel()
	idle := time.AfterFunc(idleTimeout, cancel)
	defer idle.Stop()
	m := Misuse{Found: time.Now(), Incomplete: true}
	addition, _ := l.read(c.Key, added)
	for entry, err := range node.WatchMine(watching, min(addition.Size, size-1)) {
		if watching.Err() != nil || len(m.Acts) > actsMax {
			break
		}
		if err != nil {
			return m, err
		}
		idle.Reset(idleTimeout)
		if entry.Event == nil {
			continue
		}
		at := time.UnixMilli(int64(entry.RecordedAt))
		revoke, _ := entry.Event.Body.(*custodyv1.KeyRevoke)
		isEnd := bytes.Equal(revoke.GetKeyId(), c.Key[:])
		signed := slices.ContainsFunc(entry.Event.Signers, func(k sign.PublicKey) bool { return k.ID() == c.Key })
		if signed && at.After(c.Known) {
			// A key also signs its own addition.
			m.Acts = append(m.Acts, slices.DeleteFunc(actsOf(entry.Event, at), func(a Act) bool { return a.Key == c.Key })...)
		}
		if isEnd || entry.Index+1 >= size {
			m.Incomplete = false
			break
		}
	}
	return m, ctx.Err()
}

func actsOf(event *ledger.Event, at time.Time) (acts []Act) {
	act := Act{At: at, Kind: string(proto.MessageName(event.Body.(proto.Message)).Name())}
	switch body := event.Body.(type) {
	case *custodyv1.Offer:
		copy(act.To[:], body.To)
		act.Mode = body.Mode
	case *custodyv1.KeyAdd:
		key, _ := sign.ParsePublicKey(body.Key) // the ledger has accepted it
		act.Key = key.ID()
	case *custodyv1.KeyRevoke:
		copy(act.Key[:], body.KeyId)
	}
	items := event.Names()
	if len(items) == 0 {
		items = event.Outputs()
	}
	if len(items) == 0 {
		return []Act{act}
	}
	for _, act.Item = range items {
		acts = append(acts, act)
	}
	return acts
}
