package peer

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/consensus"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// statesMax is how many statements one call asks for.
	statesMax = 32
	// statesAtOnce is how many such calls go to a node at a time. Clients ask for statements,
	// and cosigning and reads share the streams of the connection.
	statesAtOnce = 2
	// statesPatience is longer than a node waits for a final size.
	statesPatience = 3 * time.Second
)

// State implements PeerService.
func (c *calls) State(ctx context.Context, request *custodyv1.StateRequest) (*custodyv1.StateResponse, error) {
	return c.witness.State(ctx, request)
}

// States implements PeerService.
func (c *calls) States(ctx context.Context, request *custodyv1.StatesRequest) (*custodyv1.StatesResponse, error) {
	if len(request.Requests) > statesMax {
		return nil, status.Errorf(codes.InvalidArgument, "%d statements in one call, at most %d", len(request.Requests), statesMax)
	}
	response := &custodyv1.StatesResponse{}
	for _, one := range request.Requests {
		stated, err := c.witness.State(ctx, one)
		if err != nil {
			stated = &custodyv1.StateResponse{}
		}
		response.Responses = append(response.Responses, stated)
	}
	return response, nil
}

// question is one request for a statement. Who took it sets the answer, then closes done.
type question struct {
	request  *custodyv1.StateRequest
	response *custodyv1.StateResponse
	err      error
	done     chan struct{}
}

// State asks a node for its statement, in one call with others that wait: a call costs more
// than a statement. Nothing in the answer is verified.
func (c *Client) State(ctx context.Context, node string, request *custodyv1.StateRequest) (*custodyv1.StateResponse, error) {
	queue, err := c.questionsFor(node)
	if err != nil {
		return nil, err
	}
	q := &question{request: request, done: make(chan struct{})}
	for {
		select {
		case queue <- q:
			queue = nil
		case <-q.done:
			return q.response, q.err
		case <-ctx.Done():
			return nil, status.FromContextError(ctx.Err()).Err()
		case <-c.ctx.Done():
			return nil, consensus.ErrStopped
		}
	}
}

// questionsFor has no buffer, so that a question leaves with a caller who gives up.
func (c *Client) questionsFor(node string) (chan<- *question, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	conn, err := c.connLocked(node)
	if err == nil && c.questions[node] == nil {
		queue := make(chan *question)
		c.questions[node] = queue
		for range statesAtOnce {
			c.running.Go(func() { askAll(c.ctx, custodyv1.NewPeerServiceClient(conn), queue) })
		}
	}
	return c.questions[node], err
}

func askAll(ctx context.Context, service custodyv1.PeerServiceClient, queue <-chan *question) {
	for {
		select {
		case first := <-queue:
			ask(ctx, service, withWaiting(first, queue))
		case <-ctx.Done():
			return
		}
	}
}

func withWaiting(first *question, queue <-chan *question) []*question {
	questions := []*question{first}
	for len(questions) < statesMax {
		select {
		case q := <-queue:
			questions = append(questions, q)
		default:
			return questions
		}
	}
	return questions
}

func ask(ctx context.Context, service custodyv1.PeerServiceClient, questions []*question) {
	ctx, cancel := context.WithTimeout(ctx, statesPatience)
	defer cancel()
	request := &custodyv1.StatesRequest{}
	for _, q := range questions {
		request.Requests = append(request.Requests, q.request)
	}
	response, err := service.States(ctx, request)
	if status.Code(err) == codes.Unimplemented {
		askEach(ctx, service, questions)
		return
	}
	for i, q := range questions {
		switch {
		case err != nil:
			q.err = err
		case i >= len(response.Responses) || len(response.Responses[i].Payload) == 0:
			q.err = status.Error(codes.FailedPrecondition, "the node states nothing")
		default:
			q.response = response.Responses[i]
		}
		close(q.done)
	}
}

// askEach is ask for a node of an older version.
func askEach(ctx context.Context, service custodyv1.PeerServiceClient, questions []*question) {
	var group errgroup.Group
	group.SetLimit(streamsMax / 4 / statesAtOnce)
	for _, q := range questions {
		group.Go(func() error {
			q.response, q.err = service.State(ctx, q.request)
			close(q.done)
			return nil
		})
	}
	_ = group.Wait() // each question has its own error
}
