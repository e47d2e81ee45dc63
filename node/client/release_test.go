package client_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// firstVersionOnly signs as the release before late news does. It answers FAILED_PRECONDITION for version 2.
type firstVersionOnly struct {
	api.SummarySigner
	refusals *atomic.Int32
}

func (s firstVersionOnly) Summaries(ctx context.Context, request *custodyv1.GatherSummariesRequest) (*custodyv1.GatherSummariesResponse, error) {
	if request.Version != signed.Version {
		s.refusals.Add(1)
		return nil, contract.ErrNoSummaries
	}
	return s.SummarySigner.Summaries(ctx, request)
}

// mixedReleases is a ledger with one stone, whose nodes a test starts.
type mixedReleases struct {
	*apitest.World
	dealer   *client.Author
	stone    ledger.ItemID
	index    uint64
	refusals atomic.Int32
}

func newMixedReleases(t *testing.T) *mixedReleases {
	m := &mixedReleases{World: apitest.New(t)}
	m.dealer = m.Dealer()
	registration := m.Register(m.dealer)
	m.stone = client.RegisteredItem(registration)
	m.index = m.Record(registration)[0].Index
	m.Finalize()
	return m
}

func (m *mixedReleases) current(config *api.Config) {
	config.Finality = m.Backend
	config.StatementSigner = apitest.StatementSigner{World: m.World, Nodes: []int{1, 2}}
}

func (m *mixedReleases) withoutLateNews(config *api.Config) {
	m.current(config)
	config.SummarySigner = firstVersionOnly{m.SummarySigner(1, 2), &m.refusals}
}

func (m *mixedReleases) serveWithoutSummaries(node int) *apitest.Server {
	m.NoSummaries = true
	defer func() { m.NoSummaries = false }()
	return m.Serve(node, m.Backend, m.current)
}

// clientOf returns a client that has been served by the first of the nodes, and so begins there.
func (m *mixedReleases) clientOf(t *testing.T, servers ...*apitest.Server) *client.Client {
	c := m.Client(func(config *client.Config) { config.HeadStart = time.Minute }, servers...)
	if _, err := c.GetItem(t.Context(), m.stone, client.Linearizable); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestANodeWithoutLateNewsStopsNoSummaries(t *testing.T) {
	m := newMixedReleases(t)
	c := m.clientOf(t, m.Serve(0, m.Backend, m.withoutLateNews), m.Serve(1, m.Backend, m.current))

	// While the client accepts version 1, no other association learns what it asks about.
	found, err := c.Summaries(t.Context(), m.stone)
	if err != nil || found[m.stone].Version != signed.Version {
		t.Fatalf("before version 2 is required: %v, %v", found, err)
	}

	c.RequireSummaryVersion(signed.Version2)
	found, err = c.Summaries(t.Context(), m.stone)
	if err != nil || found[m.stone].Version != signed.VersionNewest {
		t.Errorf("after version 2 is required: %v, %v", found, err)
	}
}

func TestANodeWithoutSummariesStopsNoPapers(t *testing.T) {
	m := newMixedReleases(t)
	old, current := m.serveWithoutSummaries(0), m.Serve(1, m.Backend, m.current)
	for name, call := range map[string]func(*client.Client) error{
		"summaries": func(c *client.Client) error {
			_, err := c.Summaries(t.Context(), m.stone)
			return err
		},
		"changed summaries": func(c *client.Client) error {
			_, err := c.ListChangedSummaries(t.Context(), m.dealer.Party(), 1)
			return err
		},
		"advisories": func(c *client.Client) error {
			_, err := c.Advisories(t.Context(), m.stone)
			return err
		},
		"endorsement": func(c *client.Client) error {
			declarant := signed.Declarant{Party: m.dealer.Party(), Key: m.KeyOf(m.dealer.Party()).Public().ID()}
			_, _, err := c.Endorse(t.Context(), declarant, []signed.Subject{{Item: m.stone, CutOff: m.index}})
			return err
		},
	} {
		if err := call(m.clientOf(t, old, current)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// noReaders is a list of readers that names nobody.
type noReaders struct{ api.Readers }

func (noReaders) Reader(sign.KeyID) (reader api.Reader, ok bool) { return reader, false }

func TestNoNodeSignsTheVersion(t *testing.T) {
	m := newMixedReleases(t)
	closed := func(config *api.Config) {
		m.current(config)
		config.Readers = noReaders{config.Readers}
	}
	c := m.clientOf(t, m.Serve(0, m.Backend, m.withoutLateNews), m.Serve(1, m.Backend, m.withoutLateNews), m.Serve(2, m.Backend, closed))
	c.RequireSummaryVersion(signed.Version2)
	if _, err := c.Summaries(t.Context(), m.stone); !errors.Is(err, client.ErrNoSummaries) {
		t.Errorf("got %v, want ErrNoSummaries", err)
	}
	if got := m.refusals.Load(); got != 6 {
		t.Errorf("the two older nodes were asked %d times, want once each for versions 4, 3 and 2", got)
	}
}
