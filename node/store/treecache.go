package store

import (
	"sync"

	"github.com/custodyledger/custodyledger/ledger/merkle"
)

const (
	// fullRowsMax is how many full rows, of hashesMax hashes and 16 KiB, are kept.
	fullRowsMax = 4096
	// edgeRowsMax is how many shorter ones are. They are the right edge of a tree of one size,
	// so each checkpoint brings new ones, and hardly anybody asks for those of older ones.
	edgeRowsMax = 128
)

// treeCache keeps rows of the tree with the roots over them. What is written never
// changes, so that a row is right for every ledger that has it. Proofs read the rows
// of the upper levels, and those at the end of the last final checkpoint, again and
// again; those of level 0 as long as what they prove is new. Safe for concurrent use.
type treeCache struct {
	mu         sync.Mutex
	full, edge generations[rowID, *merkle.Row] // under mu
}

type rowID struct {
	level    uint8
	from, to uint64
}

func newTreeCache() *treeCache {
	return &treeCache{full: generations[rowID, *merkle.Row]{max: fullRowsMax}, edge: generations[rowID, *merkle.Row]{max: edgeRowsMax}}
}

// row reads through the cache.
func (c *treeCache) row(r reading, level uint8, from, to uint64) (*merkle.Row, error) {
	id, rows := rowID{level, from, to}, &c.full
	if to-from < hashesMax {
		rows = &c.edge
	}
	c.mu.Lock()
	row, ok := rows.get(id)
	c.mu.Unlock()
	if ok {
		return row, nil
	}
	hashes, err := r.Hashes(level, from, to)
	if err != nil {
		return nil, err
	}
	row = merkle.NewRow(hashes)
	c.mu.Lock()
	rows.put(id, row)
	c.mu.Unlock()
	return row, nil
}

// cachedTree is the tree of the database itself, read through the cache.
type cachedTree struct {
	reading
	cache *treeCache
}

// Row implements merkle.RowReader.
func (t cachedTree) Row(level uint8, from, to uint64) (*merkle.Row, error) {
	return t.cache.row(t.reading, level, from, to)
}
