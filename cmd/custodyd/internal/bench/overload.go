package bench

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"runtime"
	"sync/atomic"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Overload is what a ledger does with ten times the clients that already saturate it.
type Overload struct {
	Saturated Pressed `json:"saturated"`
	Pressed   Pressed `json:"overloaded"`
	// Kept is the accepted rate under overload over that of saturation, by round.
	Kept Spread `json:"kept"`
	// AnonymousBytes is the most memory that a node had meanwhile; 0 where the system does not tell.
	AnonymousBytes uint64 `json:"anonymous_bytes"`
}

// Pressed is one number of clients, each of which sends one event a call without
// end and waits, where it is refused, as long as the node asks it to. Rates and
// latencies are medians over the rounds.
type Pressed struct {
	Clients  int     `json:"clients"`
	Accepted float64 `json:"accepted_per_second"`
	// Refused were answered RESOURCE_EXHAUSTED: nothing of them was recorded.
	Refused float64 `json:"refused_per_second"`
	// Failed had any other outcome, in all rounds; Failure is what one of them was answered.
	Failed  int     `json:"failed"`
	Failure string  `json:"failure,omitempty"`
	P50Ms   float64 `json:"p50_ms"` // of what was accepted
	P99Ms   float64 `json:"p99_ms"`
	MaxMs   float64 `json:"max_ms"` // of anything
}

const (
	overloadFactor = 10
	// overloadConnections are so many that no connection's own limit on open calls
	// holds back what the ledger shall refuse.
	overloadConnections = 96
)

// overload measures the number of clients that gave the best rate of one event a
// call, and ten times as many, in turn.
func (b *bencher) overload(ctx context.Context, rows []Row) (*Overload, error) {
	clients, best := saturating(rows)
	counts := []int{clients, overloadFactor * clients}
	peakMemory := watchMemory(b.pids())
	defer peakMemory()
	rounds, err := alternate(b.config.Rounds, func(n, side int) (round, error) {
		b.config.Step(fmt.Sprintf("round %d of %d: overload, %d clients", n+1, b.config.Rounds, counts[side]))
		return b.press(ctx, counts[side], best)
	})
	if err != nil {
		return nil, fmt.Errorf("overload: %w", err)
	}
	o := newOverload(counts[0], counts[1], rounds[0], rounds[1])
	o.AnonymousBytes = peakMemory()
	return o, nil
}

// saturating finds the clients of one event a call with the best rate.
func saturating(rows []Row) (clients int, rate float64) {
	for _, row := range rows {
		if row.Name == nameUnary && row.Rate > rate {
			clients, rate = row.Clients, row.Rate
		}
	}
	return clients, rate
}

func newOverload(saturating, overloading int, saturated, pressed []round) *Overload {
	return &Overload{
		Saturated: summarizePressed(saturating, saturated), Pressed: summarizePressed(overloading, pressed),
		Kept: ratios(pressed, saturated, round.rate),
	}
}

func summarizePressed(clients int, rounds []round) Pressed {
	row := summarize("", clients, rounds)
	var failure string
	for _, r := range rounds {
		failure = cmp.Or(failure, r.failure)
	}
	return Pressed{
		Clients: clients, Accepted: row.Rate, Failed: row.Failed, Failure: failure, P50Ms: row.P50Ms, P99Ms: row.P99Ms,
		Refused: spreadOf(rounds, func(r round) float64 { return float64(r.refused) / r.took.Seconds() }).Median,
		MaxMs:   spreadOf(rounds, func(r round) float64 { return milliseconds(r.longest) }).Highest,
	}
}

// press has clients send without the patience that the project's client has, so
// that every answer of a node is seen.
func (b *bencher) press(ctx context.Context, clients int, rate float64) (round, error) {
	events, err := b.sign(ctx, clients+int(2*rate*b.config.Round.Seconds()))
	if err != nil {
		return round{}, err
	}
	requests := make([]*custodyv1.AppendRequest, len(events))
	for i, e := range events {
		requests[i] = &custodyv1.AppendRequest{Event: &custodyv1.SignedEvent{Event: e.Event, Signatures: e.Signatures}}
	}
	services, closeThem, err := b.rawServices(ctx)
	if err != nil {
		return round{}, err
	}
	defer closeThem()
	var next atomic.Int64
	var t tally
	runtime.GC()
	begin := time.Now()
	err = parallel(ctx, clients, func(worker int) error {
		accepted, mine := pressOne(ctx, services[worker%len(services)], begin.Add(b.config.Round), func() *custodyv1.AppendRequest {
			if at := int(next.Add(1)) - 1; at < len(requests) {
				return requests[at]
			}
			return nil
		})
		t.add(accepted, mine)
		return ctx.Err()
	})
	return t.round(time.Since(begin)), err
}

// pressOne sends one event after the other, and a refused one again.
func pressOne(ctx context.Context, service custodyv1.LedgerServiceClient, end time.Time, more func() *custodyv1.AppendRequest) (accepted []time.Duration, r round) {
	request := more()
	for request != nil && time.Now().Before(end) && ctx.Err() == nil {
		sent := time.Now()
		_, err := service.Append(ctx, request)
		took := time.Since(sent)
		r.longest = max(r.longest, took)
		switch status.Code(err) {
		case codes.OK:
			accepted = append(accepted, took)
			request = more()
		case codes.ResourceExhausted:
			r.refused++
			wait(ctx, retryHint(err))
		default:
			r.failed++
			r.failure = status.Convert(err).Message()
			request = more()
		}
	}
	return accepted, r
}

// retryHint is how long a node asks to be left alone.
func retryHint(err error) time.Duration {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.RetryInfo); ok {
			return info.RetryDelay.AsDuration()
		}
	}
	return 0
}

func wait(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}

// rawServices connects to the nodes in turn, the leader first.
func (b *bencher) rawServices(ctx context.Context) (services []custodyv1.LedgerServiceClient, closeThem func(), err error) {
	first, err := b.leader(ctx)
	if err != nil {
		return nil, nil, err
	}
	var connections []*grpc.ClientConn
	closeThem = func() {
		for _, c := range connections {
			c.Close()
		}
	}
	// Whose key answers is not what is measured here; the nodes are this program's own.
	secure := credentials.NewTLS(&tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})
	for i := range overloadConnections {
		node := b.net.Nodes()[(first+i)%len(b.net.Nodes())]
		c, err := grpc.NewClient("passthrough:///"+node.ClientAddress, grpc.WithTransportCredentials(secure), contract.WithRulesVersion())
		if err != nil {
			closeThem()
			return nil, nil, err
		}
		connections = append(connections, c)
		service := custodyv1.NewLedgerServiceClient(c)
		if _, err := service.GetStatus(ctx, &custodyv1.GetStatusRequest{}); err != nil {
			closeThem()
			return nil, nil, err
		}
		services = append(services, service)
	}
	return services, closeThem, nil
}
