package node

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/contract/delegation"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/host/reach"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	"github.com/custodyledger/custodyledger/node/replica/follower"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// addFollower makes the folder of a follower that shows contents to logins only.
func (c *cluster) addFollower(source *member, name string) *member {
	c.tb.Helper()
	path, err := offline.AddFollower(source.config, offline.FollowerRequest{
		Name: name, Dir: c.tb.TempDir(), ClientListen: freeAddress(c.tb), HTTPListen: "127.0.0.1:0",
		Expires: time.Now().Add(time.Hour), Random: rand.Reader,
	})
	must(c.tb, err)
	f := &member{}
	f.config, err = config.Load(path)
	must(c.tb, err)
	c.tb.Cleanup(func() { c.stop(f) })
	return f
}

// dealerAt gives a dealer's client that knows one address, and what it warns of.
func (c *cluster) dealerAt(address string, dealer trade.Dealer, trust bool) (*client.Client, *strings.Builder) {
	c.tb.Helper()
	shown, err := login.New(c.id, dealer.Party(), dealer.Key, time.Now().Add(time.Hour), rand.Reader)
	must(c.tb, err)
	warnings := &strings.Builder{}
	at, err := client.New(client.Config{
		Genesis: c.genesis, Addresses: []string{address}, TrustFollowers: trust,
		Login: func(context.Context) (*tls.Certificate, error) { return &shown, nil },
		Warn:  func(err error) { warnings.WriteString(err.Error()) },
	})
	must(c.tb, err)
	c.tb.Cleanup(func() { at.Close() })
	return at, warnings
}

// asFollower connects to a node with a follower's certificate.
func (c *cluster) asFollower(f *member, node int) (*grpc.ClientConn, tls.Certificate) {
	c.tb.Helper()
	certificate, err := identity.ReadTLS(f.config.IdentityDir)
	must(c.tb, err)
	m := c.members[node]
	conn, err := reach.Dial(m.running.genesis.Nodes[node], certificate)
	must(c.tb, err)
	c.tb.Cleanup(func() { conn.Close() })
	return conn, certificate
}

func TestFollowerServesWhatItCopiesUntilItIsRemoved(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c, ctx := serve(t), t.Context()
	source, others := c.leader()
	anna, rival := c.dealer(source, "anna"), c.dealer(source, "rival")
	f := c.addFollower(source, "reads-1")
	var item ledger.ItemID
	for _, trust := range []bool{true, false} { // the second start continues the copy
		c.stop(f)
		c.stone(source, anna)
		c.start(f)
		c.awaitReady(f)
		at, warnings := c.dealerAt(f.config.ClientListen, anna, trust)
		registration := c.registration(anna)
		item = client.RegisteredItem(registration)
		receipt, err := at.Append(ctx, registration)
		must(t, err)
		_, err = at.GetItem(ctx, item, client.AtLeastSize(receipt.Index+1))
		must(t, err)
		_, err = at.FinalItem(ctx, item)
		must(t, err)
		_, _, err = at.Bundle(ctx, item)
		must(t, err)
		if _, err := at.TreeHead(ctx, 1<<40, client.Linearizable); !errors.Is(err, &client.Refused{Reason: client.ReasonOutOfRange}) {
			t.Errorf("a size beyond the ledger: %v", err)
		}
		if warnings.Len() > 0 {
			t.Errorf("an honest follower is accused: %s", warnings)
		}
	}
	other, _ := c.dealerAt(f.config.ClientListen, rival, true)
	if _, err := other.GetItem(ctx, item, client.Linearizable); !errors.Is(err, &client.Refused{Reason: client.ReasonNotFound}) {
		t.Errorf("a rival reads the item: %v", err)
	}
	bound, _ := c.dealerAt(source.id()+"="+f.config.ClientListen, anna, true)
	if _, err := bound.Status(ctx); !errors.Is(err, client.ErrUnreachable) {
		t.Errorf("the follower passes for its node: %v", err)
	}
	c.addFollower(others[0], "reads-1")
	conn, _ := c.asFollower(f, slices.Index(c.members, others[0]))
	if _, err := custodyv1.NewFollowerServiceClient(conn).Fetch(ctx, &custodyv1.FetchRequest{}); status.Code(err) != codes.PermissionDenied {
		t.Errorf("another node, with a follower of the same name: %v", err)
	}

	must(t, identity.RemoveFollower(source.config, "reads-1"))
	eventually(t, func() error {
		if reasons := fmt.Sprint(f.running.NotReady()); !strings.Contains(reasons, "custodyd follower add") {
			return fmt.Errorf("a removed follower says %s", reasons)
		}
		return nil
	})
	at, warnings := c.dealerAt(f.config.ClientListen, anna, false)
	if _, err := at.GetItem(ctx, item, client.Linearizable); err != nil || !strings.Contains(warnings.String(), "is behind") {
		t.Errorf("a read at a removed follower: %v, warned of %q", err, warnings)
	}
}

// A running follower verifies the signatures of a newcomer, and asks it in place of its leading source.
func TestFollowerKeepsUpWithMembers(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Run("version 2 by vote", func(t *testing.T) { followerKeepsUp(t, votedToVersion2(t)) })
	t.Run("founded on the newest rules", func(t *testing.T) { followerKeepsUp(t, serveInParallel(t)) })
}

func followerKeepsUp(t *testing.T, c *cluster) {
	source, others := c.leader()
	anna, f := c.dealer(source, "anna"), c.addFollower(source, "reads-1")
	c.start(f)
	c.awaitReady(f)
	c.carry(c.removal(others[0]), nil, others[1], source)
	c.awaitSettled(2, source, others[1])
	next := c.newMachine("node-3", c.identity(others[1]).Part.Association.Name, others[1].key)
	c.bringIn(next, &custodyv1.MembersPropose{RemoveNode: others[1].id()}, nil, others[1], source)
	c.awaitSettled(2, source, next)
	eventually(t, func() error {
		_ = next.running.Replica().HandOn(t.Context()) // if it leads
		registration := c.registration(anna)
		receipt := c.record(source, c.submission(registration))
		if _, err := f.running.follower.Statements(t.Context(), receipt.Index+1, client.RegisteredItem(registration)); err != nil {
			return err
		}
		if metrics, _ := next.running.Metrics().Gather(); !strings.Contains(fmt.Sprint(metrics), "GetStatements") {
			return errors.New("the newcomer was not asked")
		}
		return nil
	})
}

func TestAPassOpensStatementsAndNothingElse(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	conn, certificate := c.asFollower(c.addFollower(c.members[0], "reads-1"), 1)
	_, sibling := c.asFollower(c.addFollower(c.members[0], "reads-2"), 1)
	other := custodyv1.NewFollowerServiceClient(conn)
	source, err := identity.ReadTLS(c.members[0].config.IdentityDir)
	must(t, err)
	pass := func(signer, holder tls.Certificate, lasts time.Duration) string {
		pass, err := delegation.NewPass(signer, holder.Leaf, time.Now().Add(lasts), rand.Reader)
		must(t, err)
		return string(pass)
	}
	for name, pass := range map[string]string{
		"good": pass(source, certificate, time.Hour), "empty": "", "expired": pass(source, certificate, -time.Minute),
		"borrowed": pass(source, sibling, time.Hour), "self-made": pass(certificate, certificate, time.Hour),
	} {
		ctx := metadata.AppendToOutgoingContext(t.Context(), contract.MetadataPass, pass)
		_, stating := other.GetStatements(ctx, &custodyv1.GetStatementsRequest{})
		_, fetching := other.Fetch(ctx, &custodyv1.FetchRequest{})
		if (status.Code(stating) == codes.PermissionDenied) == (name == "good") || status.Code(fetching) != codes.PermissionDenied {
			t.Errorf("%s pass: statements: %v; entries: %v", name, stating, fetching)
		}
	}
}

// changing is a node whose entries are changed on the way.
type changing struct {
	custodyv1.FollowerServiceClient
	change func(*custodyv1.FetchResponse)
}

func (c changing) Fetch(ctx context.Context, r *custodyv1.FetchRequest, _ ...grpc.CallOption) (*custodyv1.FetchResponse, error) {
	response, err := c.FollowerServiceClient.Fetch(ctx, r)
	if err == nil {
		c.change(response)
	}
	return response, err
}

func TestAFollowerDoesNotBelieveItsNode(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c := serve(t)
	c.stone(c.members[0], c.dealer(c.members[0], "anna"))
	conn, _ := c.asFollower(c.addFollower(c.members[0], "reads-1"), 0)
	for what, change := range map[string]func(*custodyv1.FetchResponse){
		"a changed event": func(r *custodyv1.FetchResponse) { r.Entries[1][len(r.Entries[1])-1] ^= 1 },
		"swapped entries": func(r *custodyv1.FetchResponse) { slices.Reverse(r.Entries) },
		"another root":    func(r *custodyv1.FetchResponse) { r.Root[0] ^= 1 },
	} {
		dir := t.TempDir()
		must(t, store.Create(dir, c.genesis, store.Options{}))
		copied, err := store.Open(dir, store.Options{})
		must(t, err)
		f := follower.New(follower.Config{
			Store: copied, Source: changing{custodyv1.NewFollowerServiceClient(conn), change},
			CheckSpace: func() error { return nil }, Logger: testLogger(t),
		})
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		if err := f.Run(ctx); !errors.Is(err, follower.ErrContradicted) || f.Behind() == nil {
			t.Errorf("%s: %v", what, err)
		}
		cancel()
		must(t, copied.Close())
	}
}

// liar has a follower's key, and changes what a node says about items.
type liar struct {
	custodyv1.UnimplementedLedgerServiceServer
	node custodyv1.LedgerServiceClient
	lie  func(*custodyv1.GetItemResponse) error
}

func (l liar) GetStatus(ctx context.Context, r *custodyv1.GetStatusRequest) (*custodyv1.GetStatusResponse, error) {
	return l.node.GetStatus(ctx, r)
}

func (l liar) GetItem(ctx context.Context, r *custodyv1.GetItemRequest) (*custodyv1.GetItemResponse, error) {
	response, err := l.node.GetItem(ctx, r)
	if err != nil {
		return nil, err
	}
	return response, l.lie(response)
}

// proofRelay passes on the requests for the proof that two checkpoints have one history.
type proofRelay struct {
	custodyv1.UnimplementedAuditServiceServer
	node custodyv1.AuditServiceClient
}

func (p proofRelay) GetConsistencyProof(ctx context.Context, r *custodyv1.GetConsistencyProofRequest) (*custodyv1.GetConsistencyProofResponse, error) {
	return p.node.GetConsistencyProof(ctx, r)
}

func TestALyingFollowerIsNoticedAndOverruled(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	c, ctx := serve(t), t.Context()
	source := c.members[0]
	anna, ravi := c.dealer(source, "anna"), c.dealer(source, "ravi")
	registration := c.registration(anna)
	c.record(source, c.submission(registration))
	item, stone := client.RegisteredItem(registration), trade.Registered(registration)
	_, certificate := c.asFollower(c.addFollower(source, "liar"), 0)
	reader, err := c.auditorLogin(ctx)
	must(t, err)
	conn, err := reach.Dial(source.running.genesis.Nodes[0], *reader)
	must(t, err)
	defer conn.Close()
	node := custodyv1.NewLedgerServiceClient(conn)
	honest, _ := c.dealerAt(source.config.ClientListen, anna, false)
	_, err = honest.FinalItem(ctx, item)
	must(t, err)
	final := &custodyv1.Consistency{Level: &custodyv1.Consistency_Final{Final: true}}
	var old *custodyv1.GetItemResponse
	eventually(t, func() (err error) {
		old, err = node.GetItem(ctx, &custodyv1.GetItemRequest{Item: item[:], Consistency: final})
		return err
	})
	offer, err := stone.Send(anna, ravi, custodyv1.Mode_MODE_SALE)
	must(t, err)
	receipt := c.record(source, c.submission(offer))
	for _, m := range c.members {
		_, err := m.running.Replica().WaitFinal(ctx, receipt.Index+1)
		must(t, err)
	}

	type answer = *custodyv1.GetItemResponse
	for warning, lie := range map[string]func(answer) error{
		"another answer": func(r answer) error { r.Item.OpenOffers = nil; return nil },
		"is behind":      func(r answer) error { r.Item = old.Item; r.ReadAt = old.ReadAt; return nil },
		"does not have":  func(r answer) error { r.Item = old.Item; r.ReadAt.Size += 100; return nil },
		"refused":        func(answer) error { return status.Error(codes.NotFound, "no such item") },
		"old state":      func(r answer) error { r.Reset(); proto.Merge(r, old); return nil },
	} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		server := grpc.NewServer(grpc.Creds(credentials.NewServerTLSFromCert(&certificate)))
		custodyv1.RegisterLedgerServiceServer(server, liar{node: node, lie: lie})
		custodyv1.RegisterAuditServiceServer(server, proofRelay{node: custodyv1.NewAuditServiceClient(conn)})
		go server.Serve(listener)
		defer server.Stop()
		at, warnings := c.dealerAt(listener.Addr().String(), anna, false)
		var view *custodyv1.ItemView
		if warning == "old state" {
			stated, err := at.FinalItem(ctx, item)
			must(t, err)
			view = stated.Item
		} else {
			response, err := at.GetItem(ctx, item, client.Linearizable)
			must(t, err)
			view = response.Item
		}
		if len(view.OpenOffers) != 1 || !strings.Contains(warnings.String(), warning) {
			t.Errorf("%s: %d open offers, warned of %q", warning, len(view.OpenOffers), warnings)
		}
	}
}

func TestFollowerCertificateBindsKeyNameAndExpiry(t *testing.T) {
	t.Parallel()
	c := found(t)
	dir := c.addFollower(c.members[0], "reads-1").config.IdentityDir
	certificate, err := identity.ReadTLS(dir)
	must(t, err)
	for what, change := range map[string]func(*x509.Certificate){
		"key":    func(c *x509.Certificate) { c.RawSubjectPublicKeyInfo = c.RawSubjectPublicKeyInfo[1:] },
		"name":   func(c *x509.Certificate) { c.Subject.CommonName = "reads-2" },
		"expiry": func(c *x509.Certificate) { c.NotAfter = c.NotAfter.Add(time.Second) },
	} {
		changed := *certificate.Leaf
		change(&changed)
		if _, err := delegation.Verify(&changed, time.Now()); err == nil {
			t.Errorf("a certificate with another %s verifies", what)
		}
	}
	if _, err := delegation.Verify(certificate.Leaf, time.Now().Add(2*time.Hour)); err == nil {
		t.Error("an expired certificate verifies")
	}
	if _, err := identity.LoadFollower(dir, identity.NewestMembers(found(t).genesis, nil), time.Now()); err == nil {
		t.Error("the follower is taken for one of another ledger")
	}
}
