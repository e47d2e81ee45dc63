package node

import (
	"errors"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/store"
)

const (
	// advisoriesPause lets entries gather while the ledger grows.
	advisoriesPause = 20 * time.Millisecond
	// An index that lags by more than advisoriesBacklog entries is catching up. While the node is busy, it then rests
	// advisoriesRest times as long as it works.
	advisoriesBacklog = 1 << 15
	advisoriesRest    = 3
	// advisoriesRetry follows a failure, which is likely to last.
	advisoriesRetry = time.Minute
)

func (n *Node) openAdvisories() (err error) {
	snapshot := n.store.Snapshot()
	defer snapshot.Close()
	n.advisories, err = advisories.Open(advisories.Config{
		Dir: filepath.Join(n.config.DataDir, datadir.AdvisoriesFolder), Genesis: n.genesis, Ledger: n.id, Store: n.store,
		CheckSpace: n.disk.check, Logger: countRepeats(n.logger),
	}, snapshot)
	if err != nil {
		return err
	}
	return n.registry.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: "custody", Name: "advisories_indexed_entries", Help: "Entries in the index of advisories; the node signs no list beyond them.",
	}, func() float64 { return float64(n.advisories.Size()) }))
}

// indexAdvisories keeps the index current until the node stops. A read that needs more does not wait for it.
func (n *Node) indexAdvisories() {
	var grewAt time.Time
	catchingUp := false
	for n.ctx.Err() == nil {
		began := time.Now()
		from := n.advisories.Size()
		activity := n.activity()
		snapshot := n.store.Snapshot()
		size := snapshot.Size()
		err := n.advisories.Advance(n.ctx, snapshot)
		snapshot.Close()
		if errors.Is(err, store.ErrFailed) { // only a new process can open the index again
			n.stopProcess(err)
			return
		}
		if err != nil && n.ctx.Err() == nil {
			n.logger.Warn("failed to index advisories", "entry", from, "error", err)
			n.sleep(advisoriesRetry)
			continue
		}
		if size > from {
			grewAt = began
		}
		lag := size - min(size, n.advisories.Size())
		switch {
		case lag > advisoriesBacklog && !catchingUp:
			catchingUp = true
			n.logger.Info("advisory index catching up", "from", from, "entries", size)
		case lag == 0 && catchingUp:
			catchingUp = false
			n.logger.Info("advisory index caught up", "entries", size)
		}
		n.sleep(indexPace{lag: lag, busy: n.activity() != activity, worked: time.Since(began), quiet: began.Sub(grewAt)}.pause())
	}
}

// activity returns a number that rises with every entry and every call of a client.
func (n *Node) activity() uint64 {
	size, _ := n.store.Head()
	return size + n.api.Load().Calls()
}

// indexPace is the situation after one batch of indexing.
type indexPace struct {
	lag    uint64        // entries
	busy   bool          // the node served a read or a write meanwhile
	worked time.Duration // on the batch
	quiet  time.Duration // since there was anything to index
}

func (p indexPace) pause() time.Duration {
	switch {
	case p.lag > advisoriesBacklog && p.busy:
		return min(advisoriesRest*p.worked, time.Second)
	case p.lag > 0:
		return 0
	case p.quiet < time.Second:
		return advisoriesPause
	}
	return restPause
}
