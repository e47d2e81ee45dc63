package keylog

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Comparison says which party to compare with the ledger.
type Comparison struct {
	Client *client.Client
	Party  ledger.PartyID
	// Restored says that entries were lost, so a key may have been added again at its old index.
	Restored bool
	// WasMember says that the computer has used the ledger, perhaps with a release that kept no log.
	WasMember bool
}

// Compare notes the party's new and revoked keys, and the changes that the ledger has lost.
// It returns the party's view. If the node refuses that, it still finds out whether the computer is LockedOut.
func (l Log) Compare(ctx context.Context, with Comparison) (*custodyv1.PartyView, error) {
	known := l.changes() // before the view, which then covers all of them
	response, err := with.Client.GetParty(ctx, with.Party, client.Linearizable)
	if refused, ok := errors.AsType[*client.Refused](err); ok && l.Dir != "" {
		return nil, cmp.Or(l.compareRefused(ctx, with, known, refused), err)
	}
	if err != nil || l.Dir == "" {
		return response.GetParty(), err
	}
	if err := l.vet(ctx, with.Client, response.GetParty(), known); err != nil {
		return nil, err
	}
	for _, view := range response.GetParty().GetKeys() {
		var key sign.KeyID
		copy(key[:], view.KeyId)
		c := known[key]
		c.Key = key
		delete(known, key)
		if view.Recovery {
			continue
		}
		if err := l.noteLive(ctx, with, c, view.AddedIndex+1); err != nil {
			return nil, err
		}
	}
	for _, c := range known {
		if err := l.noteAbsent(ctx, with.Client, c, response.ReadAt); err != nil {
			return nil, err
		}
		if with.Restored && c.Revoked {
			if err := l.noteUnseenRevival(ctx, with.Client, c, response.ReadAt.GetSize()); err != nil {
				return nil, err
			}
		}
	}
	for _, c := range known {
		_ = l.review(ctx, with.Client, response, c) // the next call retries
	}
	return response.Party, nil
}

// noteLive handles a live key, whose addition brought the ledger to size.
func (l Log) noteLive(ctx context.Context, with Comparison, c Change, size uint64) error {
	if c.Revoked {
		return l.setLost(c.Key, true)
	}
	if c.Size == size && !with.Restored && !l.isLost(c.Key) {
		return nil
	}
	head, err := with.Client.TreeHead(ctx, size, client.Linearizable)
	if err != nil {
		return err
	}
	c.Size = size
	c.Root = head.Root
	c.Known = time.UnixMilli(int64(head.RecordedAt))
	_ = l.write(c, added) // a full disk must not stop reading; the next call retries
	return l.setLost(c.Key, false)
}

// noteAbsent handles a key that is not live. If the ledger still has its addition, it was revoked.
func (l Log) noteAbsent(ctx context.Context, node *client.Client, c Change, at *custodyv1.ReadAt) error {
	if c.Revoked {
		return l.setLost(c.Key, false)
	}
	kept, err := c.isWithin(ctx, node, at.GetSize())
	if kept {
		err = l.write(Change{Key: c.Key, Known: knownAt(at.GetLedgerTimeMs())}, revoked)
	}
	if err != nil {
		return err
	}
	return l.setLost(c.Key, !kept)
}

// compareRefused uses only receipts and tree heads, which need no login.
func (l Log) compareRefused(ctx context.Context, with Comparison, known map[sign.KeyID]Change, refused *client.Refused) error {
	own, ok := known[l.Own]
	unknown := refused.Reason == contract.ReasonNotFound || strings.Contains(refused.Message, "the ledger knows no ")
	if len(known) == 0 && with.WasMember && unknown {
		if err := l.write(Change{Key: l.Own}, added); err != nil {
			return err
		}
		return l.setLost(l.Own, true)
	}
	if !ok || own.Revoked {
		return nil
	}
	if refused.Reason == contract.ReasonLoginInvalid && !unknown { // it is on the ledger, and revoked
		return l.setLost(l.Own, false)
	}
	head, err := with.Client.TreeHead(ctx, 0, client.Linearizable)
	if err != nil {
		return err
	}
	if kept, err := own.isWithin(ctx, with.Client, head.Size); kept || err != nil {
		return err
	}
	for _, c := range known {
		if !c.Revoked || c.Event == nil {
			continue
		}
		kept, err := c.isWithin(ctx, with.Client, head.Size)
		if err == nil {
			err = l.setLost(c.Key, !kept)
		}
		if err != nil {
			return err
		}
	}
	return l.setLost(l.Own, true)
}

// isWithin reports whether the change is among the ledger's first size entries.
func (c Change) isWithin(ctx context.Context, node *client.Client, size uint64) (bool, error) {
	if c.Event != nil {
		if receipt, _, err := node.Receipt(ctx, c.Event.ID(), client.Linearizable); receipt != nil || err != nil {
			return err == nil && receipt.Index < size, err
		}
	}
	if c.Size == 0 || c.Size > size {
		return false, nil
	}
	head, err := node.TreeHead(ctx, c.Size, client.Linearizable)
	return err == nil && head.Root == c.Root, err
}
