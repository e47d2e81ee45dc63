package core_test

import (
	"testing"

	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
)

func TestLocalReadsDoNotWidenWhatConcernsAShop(t *testing.T) {
	w, ctx := apitest.New(t), t.Context()
	m := Market{World: w, TB: t, Server: w.Serve(0, w.Backend, func(c *api.Config) { c.LocalReads = true })}
	s, other := m.Open(m.Dealer()), m.Open(m.Dealer())
	from := s.Fresh().Synced()
	foreign, own := other.Stone("A"), s.Stone("B")
	for entry, err := range s.Client.WatchMine(ctx, from) {
		WantEqual(t, "the node begins with the shop's own entry", Must(entry, err).Names(own.Item), true)
		break
	}
	for entry, err := range other.Client.WatchMine(ctx, from) { // as an older node would send it to s
		WantEqual(t, "the other's entry", Must(entry, err).Names(foreign.Item), true)
		WantEqual(t, "it concerns the shop", Must(s.Fresh().Records.Involves(ctx, entry)), false)
		break
	}
}
