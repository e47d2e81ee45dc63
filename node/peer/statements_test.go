package peer

import (
	"context"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stating answers as a node does; states changes its answer to States.
type stating struct {
	custodyv1.PeerServiceClient
	states func(*custodyv1.StatesResponse, error) (*custodyv1.StatesResponse, error)
}

func (s stating) State(ctx context.Context, r *custodyv1.StateRequest, _ ...grpc.CallOption) (*custodyv1.StateResponse, error) {
	return (&calls{witness: echo{}}).State(ctx, r)
}

func (s stating) States(ctx context.Context, r *custodyv1.StatesRequest, _ ...grpc.CallOption) (*custodyv1.StatesResponse, error) {
	return s.states((&calls{witness: echo{}}).States(ctx, r))
}

func TestEachQuestionGetsItsOwnStatement(t *testing.T) {
	type response = custodyv1.StatesResponse
	for name, c := range map[string]struct {
		states func(*response, error) (*response, error)
		want   string
	}{
		"a node":          {func(r *response, err error) (*response, error) { return r, err }, "a-c"},
		"an older node":   {func(*response, error) (*response, error) { return nil, status.Error(codes.Unimplemented, "") }, "a-c"},
		"too few answers": {func(r *response, err error) (*response, error) { return &response{Responses: r.Responses[:1]}, err }, "a--"},
		"no node":         {func(*response, error) (*response, error) { return nil, status.Error(codes.Unavailable, "") }, "---"},
	} {
		var questions []*question
		for _, item := range [][]byte{[]byte("a"), nil, []byte("c")} {
			questions = append(questions, &question{request: &custodyv1.StateRequest{Of: &custodyv1.StateRequest_Item{Item: item}}, done: make(chan struct{})})
		}
		ask(t.Context(), stating{states: c.states}, questions)
		got := ""
		for _, q := range questions {
			if <-q.done; q.err != nil {
				got += "-"
			}
			got += string(q.response.GetPayload())
		}
		if got != c.want {
			t.Errorf("%s: %q, expected %q", name, got, c.want)
		}
	}
}
