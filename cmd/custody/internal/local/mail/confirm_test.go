package mail

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// liar is a mock of node 0. It adds a key to every party, and calls any other key a former one.
type liar struct {
	custodyv1.UnimplementedLedgerServiceServer
	custodyv1.UnimplementedMailServiceServer
	truth *client.Client
	key   sign.PublicKey
}

func (l liar) GetParty(ctx context.Context, r *custodyv1.GetPartyRequest) (*custodyv1.GetPartyResponse, error) {
	response, err := l.truth.GetParty(ctx, ledger.PartyID(r.Party), client.Linearizable)
	if err == nil {
		response.Party.Keys = append(response.Party.Keys, &custodyv1.KeyView{Key: l.key.Bytes(), Scopes: uint32(ledger.ScopesAll)})
	}
	return response, err
}

func (liar) GetMailSigner(context.Context, *custodyv1.GetMailSignerRequest) (*custodyv1.GetMailSignerResponse, error) {
	return &custodyv1.GetMailSignerResponse{}, nil
}

// serveLiar returns the liar, and then the two honest nodes.
func (m *market) serveLiar(key sign.PrivateKey) []*apitest.Server {
	server := grpc.NewServer(grpc.Creds(credentials.NewTLS(&tls.Config{Certificates: []tls.Certificate{m.Certificate(0)}})))
	l := liar{truth: m.from.config.Client, key: key.Public()}
	custodyv1.RegisterLedgerServiceServer(server, l)
	custodyv1.RegisterMailServiceServer(server, l)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	go server.Serve(listener)
	m.TB.Cleanup(server.Stop)
	return []*apitest.Server{{Node: m.server.Node, Address: listener.Addr().String()}, m.Serve(1, m.Backend, nil), m.Serve(2, m.Backend, nil)}
}

// through returns the same computer with other nodes. It reads from the first.
func (m *market) through(b *Box, servers ...*apitest.Server) *Box {
	config := b.config
	login := m.Login(config.Party)
	config.Client = m.Client(func(c *client.Config) {
		c.HeadStart = time.Minute
		c.Login = func(context.Context) (*tls.Certificate, error) { return login, nil }
	}, servers...)
	return New(config)
}

func TestOneNodeAddsNoRecipient(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	added := m.Key()
	servers := m.serveLiar(added)
	from := m.through(m.from, servers...)
	for range 2 { // the second time with confirmed keys on disk
		sealed := m.sealed(from)
		want(t, Unreadable, second(open(m.to.With(added), sealed)))
		want(t, "", second(open(m.to.With(m.KeyOf(m.buyer.Party())), sealed)))
	}
	for _, honest := range servers[1:] {
		apitest.Stop(honest.Server, time.Second)
		want(t, Unconfirmed, from.Seal(ctx, io.Discard, m.letter))
	}

	var warning error
	m.from.config.Warn = func(err error) { warning = err }
	m.sealed(m.through(m.from, servers[0]))
	want(t, Unconfirmed, warning)
}

func TestOneNodeAddsNoSigner(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	added := m.Key()
	receiver := m.through(m.to, m.serveLiar(added)...).With(m.KeyOf(m.buyer.Party()))
	to := must(m.from.recipients(ctx, m.letter.To, nil, nil))
	for _, key := range []sign.PrivateKey{added, m.Key()} {
		var forged bytes.Buffer
		check(seal(&forged, must(m.box(m.seller, key).identity()), to, m.from.headerOf(m.letter), nil, nil))
		want(t, Stranger, second(receiver.open(ctx, bytes.NewReader(forged.Bytes()), int64(forged.Len()), (*header).isMessage)))
	}
	want(t, "", second(open(receiver, m.sealed(m.from))))
}
