package peer

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// statesMax is how many statements one call asks for.
	statesMax = 32
	// statesAtOnce is how many such calls go to a node at a time. Clients ask for statements,
	// and cosigning and reads share the streams of the connection.
	statesAtOnce = 2
	// questionsQueued is how many questions wait for a node without a goroutine of their own.
	questionsQueued = 1024
	// statesPatience is longer than a node waits for a final size.
	statesPatience = 3 * time.Second
)

// States implements PeerService.
func (c *calls) States(ctx context.Context, request *custodyv1.StatesRequest) (*custodyv1.StatesResponse, error) {
	if len(request.Requests) > statesMax {
		return nil, status.Errorf(codes.InvalidArgument, "%d statements in one call, at most %d", len(request.Requests), statesMax)
	}
	response := &custodyv1.StatesResponse{}
	for _, one := range request.Requests {
		stated, err := c.responder.State(ctx, one)
		if err != nil {
			stated = &custodyv1.StateResponse{}
		}
		response.Responses = append(response.Responses, stated)
	}
	return response, nil
}

// question is one request for a statement.
type question struct {
	ctx      context.Context // of who asks
	request  *custodyv1.StateRequest
	answered func(*custodyv1.StateResponse, error)
}

// AskState asks a node for its statement, in one call with others that wait: a call costs more
// than a statement. It does not wait. It calls answered, which must not wait either, once; but
// perhaps never if ctx ends or the client is closed. Nothing in the answer is verified.
func (c *Client) AskState(ctx context.Context, node string, request *custodyv1.StateRequest, answered func(*custodyv1.StateResponse, error)) {
	queue, err := c.questionsFor(node)
	if err != nil {
		answered(nil, err)
		return
	}
	q := &question{ctx, request, answered}
	select {
	case queue <- q:
	default:
		go func() {
			select {
			case queue <- q:
			case <-ctx.Done():
			case <-c.ctx.Done():
			}
		}()
	}
}

func (c *Client) questionsFor(node string) (chan<- *question, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	conn, err := c.connLocked(node)
	if err == nil && c.questions[node] == nil {
		queue := make(chan *question, questionsQueued)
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
			if first.ctx.Err() == nil {
				ask(ctx, service, withWaiting(first, queue))
			}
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
			if q.ctx.Err() == nil {
				questions = append(questions, q)
			}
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
	for i, q := range questions {
		switch {
		case err != nil:
			q.answered(nil, err)
		case i >= len(response.Responses) || len(response.Responses[i].Payload) == 0:
			q.answered(nil, status.Error(codes.FailedPrecondition, "the node states nothing"))
		default:
			q.answered(response.Responses[i], nil)
		}
	}
}
