package mail

import (
	"io"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestReadOnlyKeyWritesNothing(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	reader := m.addKey(m.buyer, ledger.ScopeRead)
	check(reader.Publish(ctx))
	check(m.addKey(m.buyer, ledger.ScopeAttest).Put(ctx, "book", []byte("sales")))
	must(m.from.Send(ctx, m.letter))

	me := m.buyer.Party()
	want(t, ReadOnly, reader.Put(ctx, "other", nil))
	want(t, ReadOnly, reader.Delete(ctx, Place{Node: m.server.Node}, "book"))
	want(t, ReadOnly, reader.Confirm(ctx, m.seller.Party(), m.letter.ID))
	want(t, ReadOnly, reader.Discard(ctx, m.seller.Party(), m.letter.ID))
	want(t, ReadOnly, reader.Seal(ctx, io.Discard, m.letter))
	want(t, ReadOnly, second(call(ctx, reader, me, nil, custodyv1.MailServiceClient.SetNoticeAddress, &custodyv1.SetNoticeAddressRequest{})))
	want(t, ReadOnly, second(call(ctx, reader, me, nil, custodyv1.MailServiceClient.PostDraft, &custodyv1.PostDraftRequest{})))
	must(reader.Fetch(ctx, must(reader.List(ctx))[0]))
	must(reader.Get(ctx, must(reader.Objects(ctx)).Objects[0]))
}

func TestStoredObjectOfAReadOnlyKeyIsRefused(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	reader := m.addKey(m.buyer, ledger.ScopeRead)
	check(m.to.Publish(ctx))
	// The owner's login stands for a node of an earlier release, which takes the object.
	config := reader.config
	config.Client = m.to.config.Client
	check(New(config).Put(ctx, "book", []byte("1 USD")))
	stored := must(m.to.Objects(ctx)).Objects[0]
	want(t, ReadOnly, second(m.to.Get(ctx, stored)))
	m.remove(m.buyer, reader)
	want(t, ReadOnly, second(m.to.Get(ctx, stored)))
}
