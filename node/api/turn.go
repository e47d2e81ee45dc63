package api

import (
	"context"
	"net"
	"net/netip"
	"sync"

	"google.golang.org/grpc/peer"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/api/tracing"
	"github.com/custodyledger/custodyledger/node/store"
)

// addressOf gives the address that a caller is counted under: of IPv6 the network, since
// one machine has many addresses in it. It is zero for the operator's socket.
func addressOf(remote net.Addr) netip.Addr {
	tcp, ok := remote.(*net.TCPAddr)
	if !ok {
		return netip.Addr{}
	}
	address := tcp.AddrPort().Addr().Unmap()
	if address.Is6() {
		return netip.PrefixFrom(address, 64).Masked().Addr()
	}
	return address
}

// clientOf says whose share a call uses.
func clientOf(ctx context.Context, party ledger.PartyID, stream bool) share.Client {
	c := share.Client{Party: party, Stream: stream}
	if p, ok := peer.FromContext(ctx); ok {
		c.Address = addressOf(p.Addr)
	}
	return c
}

// writeTurn waits until a write is within its client's share. It comes before the
// signatures are verified, which is much of the work. stream is nil for a call.
func (s *ledgerService) writeTurn(ctx context.Context, w *accepted, stream *share.Stream) (done func(), f *fault) {
	defer tracing.Step(ctx, "wait for a turn")()
	if s.config.Shares == nil {
		return func() {}, nil
	}
	var err error
	if c := clientOf(ctx, s.payer(ctx, w.events[0]), stream != nil); c.Stream {
		done, err = s.config.Shares.WriteOn(ctx, stream, c, w.events[0].ID, len(w.events))
	} else {
		done, err = s.config.Shares.Write(ctx, c, len(w.events))
	}
	if err != nil {
		f, _ = infrastructureFault(err, false)
	}
	return done, f
}

// payer gives the acting party of an event if one of the keys is that party's, else zero:
// made-up parties get one share between them, and so does a connection that has sent a
// false signature.
func (s *ledgerService) payer(ctx context.Context, event *ledger.Event) ledger.PartyID {
	if c := connectionOf(ctx); c != nil && c.forged.Load() {
		return ledger.PartyID{}
	}
	for _, key := range event.Signers {
		if s.partyOf(ctx, key) == event.Party {
			return event.Party
		}
	}
	return ledger.PartyID{}
}

// partyOf is zero for a key that this node does not know, or cannot look up now.
func (s *ledgerService) partyOf(ctx context.Context, public sign.PublicKey) (party ledger.PartyID) {
	if known, ok := s.keyParties.Load(public); ok {
		return known.(ledger.PartyID)
	}
	_ = s.with(ctx, stale, func(snapshot *store.Snapshot) error {
		if key, ok := snapshot.Key(public.ID()); ok {
			party = key.Party
			s.keyParties.Store(public, party)
		}
		return nil
	})
	return party
}

// readTurn waits until the next step of a long read is within its caller's share.
func readTurn(ctx context.Context, shares *share.Shares, stream bool, cost float64) error {
	if shares == nil {
		return nil
	}
	return shares.Read(ctx, clientOf(ctx, callerOf(ctx).party, stream), cost)
}

// longReads are the places for reads that last. Safe for concurrent use.
type longReads struct {
	mu   sync.Mutex
	free int
	held map[share.Client]int
}

// enter gives a client a place while more are free than it holds, so that nobody takes the
// last ones from the others.
func (l *longReads) enter(c share.Client) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.held[c] >= l.free {
		return false
	}
	l.free--
	l.held[c]++
	return true
}

func (l *longReads) leave(c share.Client) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.free++
	if l.held[c]--; l.held[c] == 0 {
		delete(l.held, c)
	}
}
