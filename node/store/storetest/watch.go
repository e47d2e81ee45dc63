package storetest

import (
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/custodyledger/custodyledger/node/store"
)

// WatchedOptions is Options with a function that is called before every write and sync,
// from the writer's goroutine. It may call Crash.
//
// New names reach this disk in order, as in a journaling file system. Pebble needs that: it
// creates a manifest and then the marker that names it, with no directory sync between.
func (c *Crashable) WatchedOptions(before func()) store.Options {
	return store.Options{FS: errorfs.Wrap(c.fs, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			before()
		}
		if op.Kind != errorfs.OpCreate {
			return nil
		}
		dir, err := c.fs.OpenDir(c.fs.PathDir(op.Path))
		if err != nil {
			return err
		}
		return errors.Join(dir.Sync(), dir.Close())
	}))}
}
