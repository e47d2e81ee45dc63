package mail

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// oneAddress is a mock of a node's notices for a single member.
type oneAddress struct{ atomic.Value }

func (o *oneAddress) Address(ledger.PartyID) (string, bool) {
	address, _ := o.Load().(string)
	return address, true
}

func (o *oneAddress) SetAddress(_ context.Context, _ ledger.PartyID, address string) error {
	o.Store(address)
	return nil
}

func TestNoticesAfterATakeover(t *testing.T) {
	for _, next := range []string{"", "new@example.org"} {
		m := newMarket(t)
		first, taker := 1, 2
		if a, b := m.Association(first).Party(), m.Association(taker).Party(); bytes.Compare(a[:], b[:]) < 0 {
			first, taker = taker, first
		}
		withNotices := func(c *api.Config) { c.Mail.Notices = &oneAddress{} }
		firstNode := m.Serve(first, m.Backend, withNotices)
		member := m.DealerOf(first)
		party := member.Party()
		box := m.through(m.box(member, m.KeyOf(party)), m.server, firstNode, m.Serve(taker, m.Backend, withNotices))
		check(box.SetNoticeAddress(ctx, "old@example.org"))

		sponsor := must(m.Association(taker).Draft(ledger.EventOf(&custodyv1.PartySponsor{Party: party[:]}), nil))
		m.Record(m.Signed(sponsor.Signed()))
		if n := must(box.Notices(ctx)); n.Address != "" || len(n.Elsewhere) != 1 || n.Elsewhere[0].Address != "old@example.org" {
			t.Errorf("after the takeover: %+v", n)
		}
		check(box.SetNoticeAddress(ctx, next))
		if n := must(box.Notices(ctx)); n.Address != next || n.Remarks() != nil {
			t.Errorf("after setting %q: %+v", next, n)
		}

		apitest.Stop(firstNode.Server, time.Second)
		err := box.SetNoticeAddress(ctx, "")
		if n := must(box.Notices(ctx)); err == nil || n.Address != "" || len(n.Unchecked) != 1 {
			t.Errorf("turned off while a node is down: %+v, %v", n, err)
		}
	}
}
