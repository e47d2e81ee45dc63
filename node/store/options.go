package store

import (
	"log/slog"
	"runtime"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Options of Create and Open. The zero value is right for a node.
type Options struct {
	// FS is where the folder lies; nil means the disk. Tests of other packages
	// take one that can lose what was not synced from package storetest. A
	// ledger in memory is gone when the process ends.
	FS vfs.FS
	// ReadOnly opens a folder, or a copy of one, for an audit: nothing in it is
	// changed, whatever was lost in a crash is lost for the reader only.
	ReadOnly bool
	// CacheBytes is how much of the cache of blocks is left while one table in
	// memory fills and another one is written out; 0 means CacheBytesDefault. With
	// one table alone it takes as much more as that table has.
	CacheBytes int64
	// ItemCacheBytes bounds the cache of items, of which each takes 85 bytes; 0 means
	// ItemCacheBytesDefault.
	ItemCacheBytes int64
	// MemTableBytes is the size of one table in memory, of which there may be
	// four; 0 means MemTableBytesDefault.
	MemTableBytes uint64
	// Fatal is told, once, about the first error that the store cannot go on
	// after. It is called from any goroutine, must return soon and must not call
	// the store. The process should then end: a store that failed refuses
	// everything and may not be able to close.
	Fatal func(error)
	// Log gets what Pebble has to say; nil means nobody does.
	Log *slog.Logger
}

// Defaults of Options.
const (
	CacheBytesDefault     = 32 << 20
	ItemCacheBytesDefault = 160 << 20
	MemTableBytesDefault  = 32 << 20
)

// pebbleFormat is the format of Pebble's own files. It may be raised, never
// lowered; Pebble upgrades a folder when it opens it. An upgrade that needs a
// compaction would wait for ever, because scheduler allows none inside Open.
const pebbleFormat = pebble.FormatTableFormatV6

const (
	// Entries keep the blocks that they get in L0. Only what is merged gets the larger ones.
	blockBytes       = 4 << 10
	mergedBlockBytes = 16 << 10

	// l0Tables is how many tables in memory are written out before they go down together.
	l0Tables = 48

	bloomBitsPerKey = 10
	openFilesMax    = 1024
)

// pebbleOptions tunes Pebble for one writer that appends in batches, point
// reads of keys that mostly do not exist (a new event's id), and scans of keys
// that lie together. DESIGN.md gives the reasons.
func (o Options) pebbleOptions(f *failure) *pebble.Options {
	p := &pebble.Options{
		FS:                          bufferedFS{o.FS},
		ReadOnly:                    o.ReadOnly,
		FormatMajorVersion:          pebbleFormat,
		Logger:                      f,
		EventListener:               f.listener(o.ReadOnly),
		MemTableSize:                o.MemTableBytes,
		MemTableStopWritesThreshold: 4,
		L0CompactionThreshold:       2 * l0Tables, // Pebble counts each twice
		L0StopWritesThreshold:       3 * l0Tables,
		LBaseMaxBytes:               128 << 20,
		MaxOpenFiles:                openFilesMax,
		BytesPerSync:                1 << 20,
		WALBytesPerSync:             1 << 20,
		CompactionConcurrencyRange:  func() (lower, upper int) { return 1, 2 },
	}
	// Reads never start a compaction: an iterator that closes would wait for
	// Pebble's lock.
	p.Experimental.ReadSamplingMultiplier = -1
	// Three levels from 0.9 GiB on, four from 5.4. Only the random keys, a sixth of the
	// ledger, are rewritten on their way down; close levels keep each such merge small.
	p.Experimental.LevelMultiplier = 6
	// What is sold leaves a removal beside an addition, so that nearly every file of the
	// index of parties counts as full of removals: Pebble would compact them over and over.
	p.Experimental.TombstoneDenseCompactionThreshold = -1
	p.Experimental.SpanPolicyFunc = spanOf
	// L0 and the base level have the larger files. A compaction rewrites whole files of the
	// level below, also those that it only touches.
	for i := range p.TargetFileSizes {
		p.TargetFileSizes[i] = 4 << 20
	}
	p.TargetFileSizes[0], p.TargetFileSizes[1] = 8<<20, 8<<20
	p.FlushSplitBytes = 8 << 20
	for i := range p.Levels {
		l := &p.Levels[i]
		l.BlockSize = mergedBlockBytes
		l.IndexBlockSize = 64 << 10
		l.FilterPolicy = pointFilter{bloom.FilterPolicy(bloomBitsPerKey)}
		l.Compression = func() *sstable.CompressionProfile { return block.FastCompression }
	}
	p.Levels[0].BlockSize = blockBytes
	return p
}

// pebbleCacheBytes is the size of the cache as Pebble counts it: each table in
// memory takes its own size away from it. There are two while one is written out.
func (o Options) pebbleCacheBytes() int64 { return o.CacheBytes + 2*int64(o.MemTableBytes) }

func (o Options) withDefaults() Options {
	if o.FS == nil {
		o.FS = vfs.Default
		if runtime.GOOS == "windows" {
			o.FS = copyingFS{o.FS}
		}
	}
	if o.CacheBytes == 0 {
		o.CacheBytes = CacheBytesDefault
	}
	if o.ItemCacheBytes == 0 {
		o.ItemCacheBytes = ItemCacheBytesDefault
	}
	if o.MemTableBytes == 0 {
		o.MemTableBytes = MemTableBytesDefault
	}
	return o
}
