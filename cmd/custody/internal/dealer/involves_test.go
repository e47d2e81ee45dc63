package dealer

import (
	"testing"

	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
)

func TestLocalReadsDoNotWidenWhatConcernsAShop(t *testing.T) {
	w, ctx := apitest.New(t), t.Context()
	m := market{w, t, w.Serve(0, w.Backend, func(c *api.Config) { c.LocalReads = true })}
	s, other := m.open(m.Dealer()), m.open(m.Dealer())
	from := s.fresh().Synced()
	foreign, own := other.stone("A"), s.stone("B")
	for entry, err := range s.Client.WatchMine(ctx, from) {
		wantEqual(t, "the node begins with the shop's own entry", must(entry, err).Names(own.Item), true)
		break
	}
	for entry, err := range other.Client.WatchMine(ctx, from) { // as an older node would send it to s
		wantEqual(t, "the other's entry", must(entry, err).Names(foreign.Item), true)
		wantEqual(t, "it concerns the shop", must(s.fresh().Involves(ctx, entry)), false)
		break
	}
}
