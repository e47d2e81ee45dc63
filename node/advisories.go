package node

import (
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/node/advisories"
)

const (
	advisoriesFolder = "advisories"
	// While the ledger grows, the index rests this many times as long as it has worked, so that writes keep the CPU.
	advisoriesRest = 30
	// advisoriesRetry follows a failure, which is likely to last.
	advisoriesRetry = time.Minute
)

func (n *Node) openAdvisories() (err error) {
	snapshot := n.store.Snapshot()
	defer snapshot.Close()
	n.advisories, err = advisories.Open(advisories.Config{
		Dir: filepath.Join(n.config.DataDir, advisoriesFolder), Genesis: n.genesis, Ledger: n.id, CheckSpace: n.disk.check, Logger: n.logger,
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
	for n.ctx.Err() == nil {
		began, from := time.Now(), n.advisories.Size()
		snapshot := n.store.Snapshot()
		size := snapshot.Size()
		err := n.advisories.Advance(n.ctx, snapshot)
		snapshot.Close()
		switch now, _ := n.store.Head(); {
		case err != nil && n.ctx.Err() == nil:
			n.logger.Warn("failed to index advisories", "entry", from, "error", err)
			n.sleep(advisoriesRetry)
		case n.advisories.Size() >= now:
			n.sleep(restPause)
		case now > size:
			n.sleep(min(advisoriesRest*time.Since(began), time.Second))
		}
	}
}
