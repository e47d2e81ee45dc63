package client_test

import (
	"context"
	"errors"
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// olderVersionsOnly signs every version of summaries except the newest.
type olderVersionsOnly struct{ api.SummarySigner }

func (s olderVersionsOnly) Summaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	if request.Version == signed.VersionNewest {
		return nil, contract.ErrNoSummaries
	}
	return s.SummarySigner.Summaries(ctx, request)
}

// An older version lacks warnings, so a node that refuses the newest version must not be asked for an older one.
func TestNodeCannotChooseAnOlderSummary(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	w.Finalize()
	server := w.Serve(0, w.Backend, func(config *api.Config) {
		config.Finality = w.Backend
		config.StatementSigner = apitest.StatementSigner{World: w, Nodes: []int{1, 2}}
		config.SummarySigner = olderVersionsOnly{w.SummarySigner(1, 2)}
	})
	if found, err := w.Client(inOrder, server).Summaries(t.Context(), item); !errors.Is(err, client.ErrNoSummaries) {
		t.Errorf("got %v and %v, want ErrNoSummaries", found, err)
	}
}

// An auditor is known to some nodes only. That the next node does not admit it says less than the first refusal.
func TestFirstRefusalOutranksANodeThatDoesNotAdmit(t *testing.T) {
	w := apitest.New(t)
	item := registered(w)
	own, other := serveKnowing(t, w, 0, nil), serveKnowing(t, w, 1, nil)
	own.refuses(func(string) error { return refused(codes.Unauthenticated, client.ReasonLoginEnded) })
	other.refuses(func(string) error { return refused(codes.PermissionDenied, client.ReasonReadsClosed) })
	desk := &desk{}
	c := w.Client(func(c *client.Config) { inOrder(c); desk.open(c) }, &own.Server, &other.Server)
	if _, err := c.GetItem(t.Context(), item, client.Linearizable); !errors.Is(err, &client.Refused{Reason: client.ReasonLoginEnded}) {
		t.Errorf("got %v, want the refusal of the first node", err)
	}
}
