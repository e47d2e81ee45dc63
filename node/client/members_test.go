package client

import (
	"bytes"
	"context"
	"errors"
	"net"
	"net/http/httptest"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// prover is a node that shows one history's members.
type prover struct {
	custodyv1.UnimplementedAuditServiceServer
	custodyv1.UnimplementedGovernanceServiceServer
	proof []byte
}

func (p prover) GetProgress(context.Context, *custodyv1.GetProgressRequest) (*custodyv1.GetProgressResponse, error) {
	return &custodyv1.GetProgressResponse{Cluster: 99}, nil
}

func (p prover) GetPolicyProof(_ *custodyv1.GetPolicyProofRequest, stream custodyv1.AuditService_GetPolicyProofServer) error {
	return stream.Send(&custodyv1.GetPolicyProofResponse{Chunk: p.proof})
}

func serveProof(t *testing.T, proof []byte) string {
	service := grpc.NewServer()
	custodyv1.RegisterAuditServiceServer(service, prover{proof: proof})
	custodyv1.RegisterGovernanceServiceServer(service, prover{proof: proof})
	server := httptest.NewUnstartedServer(service)
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// Two founders leave, and then sign another history from the time when they were a quorum.
func TestSecondHistoryOfFormerMembers(t *testing.T) {
	proof := func(l *ledgertest.Ledger) []byte {
		file, err := l.Bundle(l.Note()).Encode()
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	remove := func(l *ledgertest.Ledger, target, by, and *ledgertest.Actor) {
		l.Carry(l.Do(by, &custodyv1.MembersPropose{RemoveAssociation: target.Name}), and)
	}
	l := ledgertest.New(t, 3)
	a, b, c := l.Founders[0], l.Founders[1], l.Founders[2]
	l.Activate()
	early, silent, second := proof(l), l.Fork(t), l.Fork(t)
	remove(l, a, b, c)
	remove(l, b, b, c)
	for range 20 {
		silent.Admit(a, custodyv1.Role_ROLE_RETAILER)
		second.Admit(a, custodyv1.Role_ROLE_RETAILER)
	}
	remove(second, c, a, b)

	ask := func(known []byte, shown ...[]byte) (*Client, error) {
		config := Config{Genesis: l.File, Members: known, HeadStart: time.Minute, AttemptTimeout: time.Minute}
		for _, proof := range shown {
			config.Addresses = append(config.Addresses, serveProof(t, proof))
		}
		client, err := New(config)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { client.Close() })
		_, err = client.AskMembers(t.Context())
		return client, err
	}
	for name, proofs := range map[string][][]byte{
		"they say that nothing changed": {nil, proof(silent), proof(silent), proof(l)},
		"their departure is known":      {proof(l), proof(second), proof(second)},
		"old proofs and noise":          {early, early, []byte("noise"), proof(l)},
	} {
		client, err := ask(proofs[0], proofs[1:]...)
		if err != nil || !bytes.Equal(client.Members().Proof, proof(l)) {
			t.Fatalf("%s: %v, members %v", name, err, client.Members().InForce.Associations)
		}
		for _, other := range []*ledgertest.Ledger{silent, second} {
			if _, _, err := client.verifyBundle(t.Context(), &node{place: &place{}}, proof(other)); !errors.Is(err, ErrOtherHistory) {
				t.Errorf("%s: their bundle: %v", name, err)
			}
			if _, err := client.judge(other.Note(other.Policy().InForce.Nodes[:2]...).Encode()); err == nil {
				t.Errorf("%s: their checkpoint is final", name)
			}
		}
	}
	if client, err := ask(early, proof(second), proof(l)); !errors.Is(err, ErrOtherHistory) || client.Members().Proof != nil {
		t.Errorf("one of two histories was chosen: %v", err)
	}
}

// A wait for a proof begins a survey, and does not wait for slow nodes. A program that ends then must still ask for
// new members before it saves them.
func TestUnfinishedSurveyIsNotRecent(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	c, err := New(Config{Genesis: ledgertest.New(t, 3).File, Addresses: []string{silent.Addr().String()}, MembersAsked: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, err := c.RecentMembers(t.Context()); err != nil || c.members.recent() {
		t.Errorf("the members count as fresh although no node has answered: %v", err)
	}
}
