package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// referees are today's nodes, as a client reaches them to check on followers.
type referees struct {
	members        func() Members
	userAgent      string
	trustFollowers bool
	warn           func(error)

	mu     sync.Mutex
	order  []address                       // guarded by mu; nil until the first is needed
	conns  map[refereeKey]*grpc.ClientConn // guarded by mu
	closed bool                            // guarded by mu
}

type refereeKey struct {
	address string
	pin     pin
	login   *login
}

// ask calls one node after the other until one gives an answer that another would give
// too. A node that gives none goes to the end of the order. A write that may have been
// recorded is left to the caller, who knows how to settle it.
func (r *referees) ask(ctx context.Context, follower *checkedConn, shown *login, write bool, call func(*grpc.ClientConn) error) error {
	var refusal, silence error
	for _, node := range r.ordered(ctx, follower) {
		conn, err := r.conn(node, shown)
		if err != nil {
			return err
		}
		err = call(conn)
		a := classify(err)
		// Readers are listed at one node only, and reads may be open at one only. One node's clock may be wrong.
		closed := a.reason == ReasonLoginInvalid || a.reason == ReasonLoginEnded || a.reason == ReasonReadsClosed
		if err == nil || !a.retry && !closed {
			return err
		}
		r.demote(node)
		if write && a.unknown {
			return err
		}
		if a.reached {
			refusal = err
		}
		silence = status.Errorf(codes.Unavailable, "it is a read-only follower, and no node confirms its answer: %s: %s", node.text(), a.message)
		if ctx.Err() != nil {
			break
		}
	}
	return cmp.Or(refusal, silence)
}

// ordered gives the follower's own node first and the leader last. Who leads and where the
// nodes are is the follower's word, which can cost time only: their keys are pinned.
func (r *referees) ordered(ctx context.Context, follower *checkedConn) []address {
	r.mu.Lock()
	order := r.order
	r.mu.Unlock()
	if order != nil {
		return order
	}
	said, _ := custodyv1.NewLedgerServiceClient(follower.ClientConn).GetStatus(ctx, &custodyv1.GetStatusRequest{})
	known := map[string]string{}
	for _, member := range said.GetMembers() {
		known[member.NodeId] = member.ClientAddress
	}
	order = addressesOf(r.members().InForce.Nodes, nil, known)
	rank := func(a address) int {
		switch {
		case a.node == said.GetLeaderNodeId():
			return 2
		case a.pins[0] == *follower.source.Load():
			return 0
		}
		return 1
	}
	slices.SortStableFunc(order, func(a, b address) int { return rank(a) - rank(b) })
	r.mu.Lock()
	defer r.mu.Unlock()
	r.order = order
	return order
}

// forget has the next call find the nodes anew.
func (r *referees) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.order = nil
}

func (r *referees) demote(node address) {
	r.mu.Lock()
	defer r.mu.Unlock()
	others := slices.DeleteFunc(slices.Clone(r.order), func(a address) bool { return a.node == node.node && a.text() == node.text() })
	if len(others) < len(r.order) {
		r.order = append(others, node)
	}
}

func (r *referees) conn(node address, shown *login) (*grpc.ClientConn, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil, status.Error(codes.Canceled, "the client is closed")
	}
	key := refereeKey{node.text(), node.pins[0], shown}
	if conn := r.conns[key]; conn != nil {
		return conn, nil
	}
	security := pinned(node.pins)
	if shown != nil {
		security.Certificates = []tls.Certificate{*shown.certificate}
	}
	conn, err := node.connection(security, r.userAgent, callOptions()...)
	if err == nil {
		r.conns[key] = conn
	}
	return conn, err
}

func (r *referees) close() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
	var errs []error
	for _, conn := range r.conns {
		errs = append(errs, conn.Close())
	}
	clear(r.conns)
	return errors.Join(errs...)
}
