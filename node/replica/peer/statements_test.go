package peer

import (
	"context"
	"log/slog"
	"strings"
	"sync"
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

func (s stating) States(ctx context.Context, r *custodyv1.StatesRequest, _ ...grpc.CallOption) (*custodyv1.StatesResponse, error) {
	return s.states((&calls{responder: echo{}}).States(ctx, r))
}

func TestEachQuestionGetsItsOwnStatement(t *testing.T) {
	type response = custodyv1.StatesResponse
	for name, c := range map[string]struct {
		states func(*response, error) (*response, error)
		want   string
	}{
		"a node":          {func(r *response, err error) (*response, error) { return r, err }, "a-c"},
		"too few answers": {func(r *response, err error) (*response, error) { return &response{Responses: r.Responses[:1]}, err }, "a--"},
		"no node":         {func(*response, error) (*response, error) { return nil, status.Error(codes.Unavailable, "") }, "---"},
	} {
		var questions []*question
		answers := make([]string, 3)
		for i, item := range [][]byte{[]byte("a"), nil, []byte("c")} {
			request := &custodyv1.StateRequest{Of: &custodyv1.StateRequest_Item{Item: item}}
			questions = append(questions, &question{t.Context(), request, func(response *custodyv1.StateResponse, err error) {
				if answers[i] += string(response.GetPayload()); err != nil {
					answers[i] += "-"
				}
			}})
		}
		ask(t.Context(), stating{states: c.states}, questions)
		got := strings.Join(answers, "")
		if got != c.want {
			t.Errorf("%s: %q, expected %q", name, got, c.want)
		}
	}
}

// state waits for the answer to one question.
func state(t *testing.T, c *Client, request *custodyv1.StateRequest) (response *custodyv1.StateResponse, err error) {
	done := make(chan struct{})
	c.AskState(t.Context(), "b", request, func(r *custodyv1.StateResponse, e error) {
		response, err = r, e
		close(done)
	})
	<-done
	return response, err
}

// held states nothing until it is let go.
type held struct {
	echo
	until chan struct{}
}

func (h held) State(ctx context.Context, request *custodyv1.StateRequest) (*custodyv1.StateResponse, error) {
	<-h.until
	return h.echo.State(ctx, request)
}

// More questions than the queue holds are all answered, but for those whose caller has left.
func TestQuestionsBeyondTheQueue(t *testing.T) {
	portA, portB := ports(t)
	responder := held{until: make(chan struct{})}
	server := Serve(portB.GRPC(), ServerConfig{Backend: &backend{}, Responder: responder, Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(server.Stop)
	client := NewClient(portA)
	t.Cleanup(func() { must(t, client.Close()) })
	left, leave := context.WithCancel(t.Context())
	leave()
	request := &custodyv1.StateRequest{Of: &custodyv1.StateRequest_Item{Item: []byte("item")}}
	var open sync.WaitGroup
	for range 2 * questionsQueued {
		client.AskState(left, "b", request, func(*custodyv1.StateResponse, error) { t.Error("a node was asked for who had left") })
		open.Add(1)
		client.AskState(t.Context(), "b", request, func(*custodyv1.StateResponse, error) { open.Done() })
	}
	close(responder.until)
	open.Wait()
}
