package node

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// diskWarningReserves is how many times the reserve is left when the warning comes.
const diskWarningReserves = 8

// disk follows the free space under the data folder. One goroutine calls note; the other
// methods may be called from any.
type disk struct {
	dir          string
	reserveBytes uint64

	freeBytes, sizeBytes atomic.Uint64
	low, full            atomic.Bool
}

// measure keeps the last figures if the file system gives none: whether the disk works is
// for the writes to find out.
func (d *disk) measure() {
	if free, size, err := store.DiskSpace(d.dir); err == nil {
		d.note(free, size)
	}
}

func (d *disk) note(free, size uint64) {
	d.freeBytes.Store(free)
	d.sizeBytes.Store(size)
	d.full.Store(below(free, d.reserve(), d.full.Load()))
	d.low.Store(below(free, min(diskWarningReserves*d.reserveBytes, size/2), d.low.Load()))
}

// reserve is capped, so that a small disk is not full from the start.
func (d *disk) reserve() uint64 { return min(d.reserveBytes, d.sizeBytes.Load()/4) }

// below asks for a quarter more on the way back, so that files that come and go do not
// switch a node on and off.
func below(free, mark uint64, was bool) bool {
	if was {
		mark += mark / 4
	}
	return free < mark
}

// check returns an error that wraps consensus.ErrDiskFull while the node must store nothing new.
func (d *disk) check() error {
	if !d.full.Load() {
		return nil
	}
	return fmt.Errorf("%w: this node takes no entries until %d MiB are free under its data folder; free some space and it continues by itself",
		consensus.ErrDiskFull, d.reserve()*5/4>>20)
}

// warning is empty while there is plenty of space.
func (d *disk) warning() string {
	if !d.low.Load() {
		return ""
	}
	return fmt.Sprintf("only %d MiB are free under the data folder, and below %d MiB this node takes no entries; free some space or enlarge the disk",
		d.freeBytes.Load()>>20, d.reserve()>>20)
}

func (d *disk) metrics() []prometheus.Collector {
	gauge := func(name, help string, value func() uint64) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "custody", Subsystem: "disk", Name: name, Help: help},
			func() float64 { return float64(value()) })
	}
	return []prometheus.Collector{
		gauge("free_bytes", "Free space on the file system of the data folder.", d.freeBytes.Load),
		gauge("size_bytes", "Size of the file system of the data folder.", d.sizeBytes.Load),
		gauge("reserve_bytes", "Free space below which the node takes no entries.", d.reserve),
	}
}

// diskAware refuses reads that would wait for entries which a full disk keeps out, so that
// the client asks another node at once.
type diskAware struct {
	described
	disk *disk
}

// Read implements api.Backend.
func (b diskAware) Read(ctx context.Context, consistency *custodyv1.Consistency) (*store.Snapshot, error) {
	if err := b.disk.check(); err != nil && !b.has(consistency) {
		return nil, err
	}
	return b.described.Read(ctx, consistency)
}

func (b diskAware) has(c *custodyv1.Consistency) bool {
	if level, ok := c.GetLevel().(*custodyv1.Consistency_AtLeastSize); ok {
		return level.AtLeastSize <= b.Size()
	}
	return c.GetStale() || c.GetFinal()
}
