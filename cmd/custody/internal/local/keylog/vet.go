package keylog

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const entryTimeout = 30 * time.Second

// Vet notes as revoked each key of the computer's own party that a revoked key has added. It asks the node only about
// keys that are new since the last Compare, and only if it knows of a revocation.
func (l Log) Vet(ctx context.Context, node *client.Client, own *custodyv1.PartyView) error {
	return l.vet(ctx, node, own, l.changes())
}

// vet also updates known.
func (l Log) vet(ctx context.Context, node *client.Client, own *custodyv1.PartyView, known map[sign.KeyID]Change) error {
	if own.GetAssociation() || len(l.Revocations()) == 0 {
		return nil
	}
	// Only a ledger that goes back lets a revoked key sign. A self-kept ledger goes back only into a new profile with
	// an empty log, and its node takes no login, which ownEntry needs.
	if selfkept.Is(node.Genesis().Name) {
		return nil
	}
	byAge := func(a, b *custodyv1.KeyView) int { return cmp.Compare(a.AddedIndex, b.AddedIndex) }
	for _, view := range slices.SortedFunc(slices.Values(own.GetKeys()), byAge) {
		var key sign.KeyID
		copy(key[:], view.KeyId)
		_, seen := known[key]
		admitted := ledger.NewPartyID(key)
		if seen || view.Recovery || key == l.Own || bytes.Equal(admitted[:], own.Party) {
			continue
		}
		addition, err := ownEntry(ctx, node, view.AddedIndex)
		if err != nil {
			return fmt.Errorf("check who let in the computer with key %.8s: %w", ledger.KeyIDText(key), err)
		}
		for _, signer := range addition.Event.Signers {
			by := known[signer.ID()]
			if !by.Revoked || !time.UnixMilli(int64(addition.RecordedAt)).After(by.Known) {
				continue
			}
			known[key] = Change{Key: key, Revoked: true, Known: by.Known, Intruder: true}
			if err := l.write(known[key], revoked); err != nil {
				return err
			}
			if err := l.setLost(key, true); err != nil {
				return err
			}
		}
	}
	return nil
}

// ownEntry reads an entry of the caller's party, which may not read the log by index.
func ownEntry(ctx context.Context, node *client.Client, index uint64) (client.Entry, error) {
	ctx, cancel := context.WithTimeout(ctx, entryTimeout)
	defer cancel()
	for entry, err := range node.WatchMine(ctx, index) {
		if err != nil || entry.Index == index {
			return entry, err
		}
	}
	return client.Entry{}, fmt.Errorf("the node does not show entry %d", index)
}
