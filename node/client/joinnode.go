package client

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"time"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// JoinConfig says how to reach the one node that keeps an association's invitations. It needs no genesis file,
// because a business that is joining has none yet.
type JoinConfig struct {
	// TLSKey is the SHA-256 of the node's SubjectPublicKeyInfo, as the genesis has it.
	TLSKey [sha256.Size]byte
	// Addresses of this one node, host:port or unix:/path, are tried in this order.
	Addresses []string
	// Login is the association's login certificate. A business that is joining leaves it nil.
	Login *tls.Certificate
	// Patience is as in [Config].
	Patience  time.Duration
	UserAgent string
}

// JoinNode is a connection to one association's own node, for invitations and for the node's operations. A business
// that joins calls [JoinNode.Genesis], [JoinNode.Bind] and [JoinNode.Use], and then polls [JoinNode.Invitation].
// The other calls need the association's login.
//
// Every call is safe to repeat, although an e-mail may then arrive twice. A failed call returns a [*Refused], an
// [*Unreachable] or a [*Tampered].
type JoinNode struct {
	addresses []string
	conns     []*grpc.ClientConn
	patience  time.Duration
}

// NewJoinNode returns a JoinNode, without contacting the node. The caller must close it.
func NewJoinNode(config JoinConfig) (*JoinNode, error) {
	security := pinned([]pin{config.TLSKey})
	if config.Login != nil {
		security.Certificates = []tls.Certificate{*config.Login}
	}
	if len(config.Addresses) == 0 {
		return nil, errors.New("client: a node without an address")
	}
	n := &JoinNode{addresses: config.Addresses, patience: config.Patience}
	if n.patience <= 0 {
		n.patience = PatienceDefault
	}
	for _, text := range config.Addresses {
		hostPort, socket := split(text)
		conn, err := address{hostPort: hostPort, socket: socket}.connection(security, config.UserAgent)
		if err != nil {
			return nil, errors.Join(err, n.Close())
		}
		n.conns = append(n.conns, conn)
	}
	return n, nil
}

// Close ends the connections.
func (n *JoinNode) Close() error {
	var errs []error
	for _, conn := range n.conns {
		errs = append(errs, conn.Close())
	}
	return errors.Join(errs...)
}

// call asks at one address after the other until the node answers, or time is up.
func (n *JoinNode) call(ctx context.Context, ask func(context.Context, custodyv1.JoinServiceClient) error) error {
	return n.callConn(ctx, attemptTimeoutDefault, func(ctx context.Context, conn grpc.ClientConnInterface) error {
		return ask(ctx, custodyv1.NewJoinServiceClient(conn))
	})
}

// callConn is call for any of the node's services, with a timeout for each attempt.
func (n *JoinNode) callConn(ctx context.Context, timeout time.Duration, ask func(context.Context, grpc.ClientConnInterface) error) error {
	ctx, cancel := context.WithTimeoutCause(ctx, n.patience, errPatience)
	defer cancel()
	causes, reached := make([]NodeError, len(n.conns)), false
	for round := 1; ; round++ {
		for i, conn := range n.conns {
			attempt, cancel := context.WithTimeout(ctx, timeout)
			err := ask(attempt, conn)
			cancel()
			if err == nil || isTampered(err) {
				return err
			}
			a := classify(err)
			if !a.retry {
				return a.refused(n.addresses[i])
			}
			causes[i] = NodeError{Node: n.addresses[i], Err: a.err(), Answered: a.reached}
			reached = reached || a.reached && !a.isHindered()
			if ended := context.Cause(ctx); ended != nil {
				return &Unreachable{Causes: causes[:i+1], Ended: ended}
			}
			conn.ResetConnectBackoff()
		}
		if !reached && round >= roundsUnreached {
			return &Unreachable{Causes: causes}
		}
		select {
		case <-time.After(retryDelayMax):
		case <-ctx.Done():
			return &Unreachable{Causes: causes, Ended: context.Cause(ctx)}
		}
	}
}

// Invitation returns the state of the invitation that has a code, such as open or admitted.
func (n *JoinNode) Invitation(ctx context.Context, code []byte) (response *custodyv1.GetInvitationResponse, err error) {
	err = n.call(ctx, func(ctx context.Context, c custodyv1.JoinServiceClient) (err error) {
		response, err = c.GetInvitation(ctx, &custodyv1.GetInvitationRequest{Code: code})
		return err
	})
	return response, err
}

// Genesis is like [JoinNode.Invitation], and also fetches the genesis file. The error is a [*Tampered] if the file
// is not that of the ledger id.
func (n *JoinNode) Genesis(ctx context.Context, code []byte, id ledger.LedgerID) (response *custodyv1.GetInvitationResponse, err error) {
	err = n.call(ctx, func(ctx context.Context, c custodyv1.JoinServiceClient) (err error) {
		response, err = c.GetInvitation(ctx, &custodyv1.GetInvitationRequest{Code: code, Genesis: true})
		if err == nil && ledger.GenesisID(response.Genesis) != id {
			return &Tampered{Node: n.addresses[0], Index: ledger.NoLink, What: "the genesis that it gives is not that of ledger " + id.String()}
		}
		return err
	})
	return response, err
}

// Bind reserves an invitation for one request for admission, given as its [JoinCommitment]. It returns the node's
// random bytes for [JoinHash]. From then on, the node refuses any other commitment.
func (n *JoinNode) Bind(ctx context.Context, code []byte, commitment [sha256.Size]byte) (random [JoinRandomBytes]byte, err error) {
	err = n.call(ctx, func(ctx context.Context, c custodyv1.JoinServiceClient) error {
		response, err := c.BindInvitation(ctx, &custodyv1.BindInvitationRequest{Code: code, Commitment: commitment[:]})
		if err != nil {
			return err
		}
		if len(response.NodeRandom) != JoinRandomBytes {
			return &Tampered{Node: n.addresses[0], Index: ledger.NoLink, What: "its random bytes are not 32"}
		}
		random = [JoinRandomBytes]byte(response.NodeRandom)
		return nil
	})
	return random, err
}

// Use submits the request for admission that [JoinNode.Bind] committed to. On success, the node has stored it
// durably.
func (n *JoinNode) Use(ctx context.Context, code, request []byte, dealerRandom [JoinRandomBytes]byte) error {
	return n.call(ctx, func(ctx context.Context, c custodyv1.JoinServiceClient) error {
		_, err := c.UseInvitation(ctx, &custodyv1.UseInvitationRequest{Code: code, Request: request, DealerRandom: dealerRandom[:]})
		return err
	})
}

// Invite stores new invitations at the node, all or none. It returns their numbers and when they expire.
func (n *JoinNode) Invite(ctx context.Context, invitations []*custodyv1.NewInvitation, validFor time.Duration) (response *custodyv1.InviteResponse, err error) {
	err = n.call(ctx, func(ctx context.Context, c custodyv1.JoinServiceClient) (err error) {
		response, err = c.Invite(ctx, &custodyv1.InviteRequest{Invitations: invitations, ValidForMs: uint64(max(validFor, 0).Milliseconds())})
		if err == nil && len(response.Numbers) != len(invitations) {
			return &Tampered{Node: n.addresses[0], Index: ledger.NoLink, What: "it numbers other invitations than were sent"}
		}
		return err
	})
	return response, err
}

// Invitations returns all of the node's invitations, in the order of their numbers.
func (n *JoinNode) Invitations(ctx context.Context) (all []*custodyv1.Invitation, err error) {
	for after := uint64(0); ; after = all[len(all)-1].Number {
		var response *custodyv1.ListInvitationsResponse
		if err := n.call(ctx, func(ctx context.Context, c custodyv1.JoinServiceClient) (err error) {
			response, err = c.ListInvitations(ctx, &custodyv1.ListInvitationsRequest{AfterNumber: after})
			return err
		}); err != nil {
			return nil, err
		}
		all = append(all, response.Invitations...)
		if !response.More || len(response.Invitations) == 0 {
			return all, nil
		}
	}
}

// Settle marks an invitation as admitted or refused. It does not write to the ledger; see [Author.PartyAdmit].
func (n *JoinNode) Settle(ctx context.Context, number uint64, state custodyv1.InvitationState) error {
	return n.call(ctx, func(ctx context.Context, c custodyv1.JoinServiceClient) error {
		_, err := c.SettleInvitation(ctx, &custodyv1.SettleInvitationRequest{Number: number, State: state})
		return err
	})
}
