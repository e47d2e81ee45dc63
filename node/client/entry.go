package client

import (
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Entry is one decoded entry of the ledger. The client has verified the signatures of its event.
type Entry struct {
	*ledger.Entry
	// Bytes is the entry exactly as it was hashed, and Leaf is that hash.
	Bytes []byte
	Leaf  merkle.Hash
	// Event is nil if the entry has no event, like the genesis or a handover.
	Event *ledger.Event
}

// Names reports whether the entry belongs to an item's history, because its event creates, changes or is about that
// item.
func (e Entry) Names(item ledger.ItemID) bool {
	return e.Event != nil && slices.Contains(e.Event.Touches(), item)
}

// decodeEntry reads an entry and checks what can be checked of it alone.
func (c *Client) decodeEntry(n *node, raw *custodyv1.RawEntry) (Entry, error) {
	entry, err := c.decodeUnsigned(n, raw)
	if err != nil || entry.Event == nil {
		return entry, err
	}
	if _, rejections := ledger.Verify(verifier, []*ledger.Event{entry.Event}); rejections[0] != nil {
		return Entry{}, n.tamperedAt(entry.Index, "a signature in an entry does not hold").because(rejections[0])
	}
	return entry, nil
}

// decodeUnsigned is decodeEntry without a look at the signatures.
func (c *Client) decodeUnsigned(n *node, raw *custodyv1.RawEntry) (Entry, error) {
	decoded, err := ledger.DecodeEntry(raw.GetEntry())
	if err != nil {
		return Entry{}, n.tamperedAt(raw.GetIndex(), "an entry does not decode").because(err)
	}
	entry := Entry{Entry: decoded, Bytes: raw.Entry, Leaf: merkle.LeafHash(raw.Entry)}
	if decoded.Index != raw.Index {
		return Entry{}, n.tamperedAt(raw.GetIndex(), "entry %d was sent as entry %d", decoded.Index, raw.Index)
	}
	if decoded.Kind == ledger.KindGenesis {
		if ledger.GenesisID(decoded.Genesis) != c.id || decoded.Index != 0 {
			return Entry{}, n.tamperedAt(raw.GetIndex(), "an entry holds a genesis that is not this ledger's first")
		}
		return entry, nil
	}
	if !decoded.Kind.HasEvent() {
		return entry, nil
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, decoded.Signed)
	if rejection != nil {
		return Entry{}, n.tamperedAt(raw.GetIndex(), "an entry's event is not one of this ledger's rules version").because(rejection)
	}
	if decoded.Kind != event.Kind() {
		return Entry{}, n.tamperedAt(raw.GetIndex(), "an entry of kind %d holds an event of kind %d", decoded.Kind, event.Kind())
	}
	if event.Ledger != c.id {
		return Entry{}, n.tamperedAt(raw.GetIndex(), "an entry's event is signed for ledger %s", event.Ledger)
	}
	entry.Event = event
	return entry, nil
}

// linked checks that an entry follows another one in an item's history: its
// back link is that one's index, so that nothing between them names the item.
func linked(n *node, item ledger.ItemID, previous, entry Entry) error {
	at, links := -1, []uint64(nil)
	if entry.Event != nil {
		at, links = slices.Index(entry.Event.Names(), item), entry.Event.ItemLinks(entry.Links)
	}
	switch {
	case at < 0 || at >= len(links):
		return n.tamperedAt(entry.Index, "the entry does not move item %s", item)
	case links[at] != previous.Index:
		return n.tamperedAt(entry.Index, "its link to the entry before on the item is %d, the entry before it in the answer is %d: something was left out or put in", links[at], previous.Index)
	}
	return nil
}

// follows checks that an entry stands in an item's history behind another one, which is zero
// if there is none, with others between them perhaps: its back link leads no further back.
func follows(n *node, item ledger.ItemID, previous, entry Entry) error {
	if !entry.Names(item) {
		return n.tamperedAt(entry.Index, "the entry does not name item %s", item)
	}
	if previous.Entry == nil {
		return nil
	}
	at, links := slices.Index(entry.Event.Names(), item), entry.Event.ItemLinks(entry.Links)
	if at < 0 || at >= len(links) || links[at] < previous.Index || entry.Index <= previous.Index {
		return n.tamperedAt(entry.Index, "the entry does not come after entry %d, behind which it was sent", previous.Index)
	}
	return nil
}

// verifier keeps keys prepared for all clients of a program. It keeps no verdict.
var verifier = sign.NewVerifier(sign.PreparedKeysDefault)
