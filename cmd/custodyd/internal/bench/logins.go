package bench

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// stocks are what each dealer registered. With them, every client is one dealer and reads
// only its own items: a node shows no others. A nil one is for clients that may read
// everything.
type stocks struct {
	dealers []trade.Dealer
	logins  []*tls.Certificate // nil: the clients show none

	mu      sync.Mutex
	clients map[*client.Client]int // guarded by mu: position of the dealer
	parties map[ledger.PartyID]int
	samples []sample
}

func newStocks(id ledger.LedgerID, dealers []trade.Dealer, withLogins bool) (*stocks, error) {
	s := &stocks{dealers: dealers, clients: map[*client.Client]int{}, parties: map[ledger.PartyID]int{}, samples: make([]sample, len(dealers))}
	for i, dealer := range dealers {
		s.parties[dealer.Party()] = i
		if !withLogins {
			continue
		}
		made, err := login.New(id, dealer.Party(), dealer.Key, time.Now().Add(login.Lifetime), rand.Reader)
		if err != nil {
			return nil, err
		}
		s.logins = append(s.logins, &made)
	}
	return s, nil
}

// login gives what the client at a position shows.
func (s *stocks) login(at int) *tls.Certificate {
	if s == nil || s.logins == nil {
		return nil
	}
	return s.logins[at%len(s.logins)]
}

func (s *stocks) assign(c *client.Client, at int) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clients[c] = at % len(s.dealers)
}

// of gives the registrations of the dealer that a client is.
func (s *stocks) of(c *client.Client) *sample {
	s.mu.Lock()
	defer s.mu.Unlock()
	return &s.samples[s.clients[c]]
}

func (s *stocks) add(event ledger.SignedEvent) {
	if s == nil {
		return
	}
	var decoded custodyv1.Event
	if err := proto.Unmarshal(event.Event, &decoded); err == nil && len(decoded.Party) == len(ledger.PartyID{}) {
		s.samples[s.parties[ledger.PartyID(decoded.Party)]].add(event)
	}
}

// Cost is the rate of one load with a feature, beside its rate without.
type Cost struct {
	With    Row `json:"with"`
	Without Row `json:"without"`
	// Ratio is the median over the rounds of the two rates of a round.
	Ratio Spread `json:"ratio"`
}

// costRounds is how often the two are measured in turn: their difference is
// smaller than what a shared machine does to one round.
const costRounds = 15

func newCost(name string, clients int, with, without []round) Cost {
	return Cost{With: summarize(name, clients, with), Without: summarize(name, clients, without), Ratio: ratios(with, without, round.rate)}
}

// logins measures every load on two ledgers in turn, one whose callers show logins and one
// whose nodes answer everybody on their own machine. Only audits and the trade's mix are
// the same on both: an auditor logs in once, and a write needs no login.
func logins(ctx context.Context, config Config, dir string) (costs []Cost, err error) {
	var both [2]*bencher
	for i, closed := range []bool{true, false} {
		options := localnet.Options{Dir: filepath.Join(dir, fmt.Sprint(i)), Program: config.Program, LocalReads: !closed}
		if both[i], err = found(ctx, config, options); err != nil {
			return nil, err
		}
		defer both[i].net.Close()
		if both[i].stocks, err = newStocks(both[i].net.LedgerID(), both[i].dealers, closed); err != nil {
			return nil, err
		}
	}
	loads := [2][]*load{both[0].loads(nil), both[1].loads(nil)}
	for _, b := range both {
		if _, err := b.unary(ctx, 64); err != nil { // something to read
			return nil, err
		}
	}
	for i, l := range loads[0] {
		if l.name == nameAudit || l.name == nameMix || l.name == nameGroups || !strings.Contains(l.name, config.Only) {
			continue
		}
		rounds, err := alternate(costRounds, func(n, side int) (round, error) {
			config.Step(fmt.Sprintf("logins, round %d of %d: %s, %d clients", n+1, costRounds, l.name, l.clients))
			return both[side].run(ctx, loads[side][i])
		})
		if err != nil {
			return nil, err
		}
		costs = append(costs, newCost(l.name, l.clients, rounds[0], rounds[1]))
	}
	return costs, nil
}
