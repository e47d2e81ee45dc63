package node

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/host/config"
)

func TestDiskMarks(t *testing.T) {
	d := &disk{reserveBytes: uint64(config.Default().Limits.DiskReserveBytes)}
	for _, step := range []struct {
		freeMiB, sizeMiB uint64
		low, full        bool
	}{
		{1024, 100_000, false, false},
		{1023, 100_000, true, false},
		{128, 100_000, true, false},
		{127, 100_000, true, true},
		{159, 100_000, true, true},
		{160, 100_000, true, false},
		{1279, 100_000, true, false},
		{1280, 100_000, false, false},
		{60, 100, false, false},
		{24, 100, true, true},
		{0, 0, false, false}, // a file system that tells no size
	} {
		d.note(step.freeMiB<<20, step.sizeMiB<<20)
		if low, full := d.warning() != "", errors.Is(d.check(), consensus.ErrDiskFull); low != step.low || full != step.full {
			t.Errorf("%+v: low %t, full %t", step, low, full)
		}
	}
}
