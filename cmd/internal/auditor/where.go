package auditor

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/internal/nodeprogram"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/client"
)

// Where names the sources of a ledger. Without any, the nodes of today's members are read.
type Where struct {
	Nodes []string // addresses
	Dirs  []string // folders of exports
	Tiles []string // URLs below which servers have tiles
	Data  []string // data folders of nodes that are not running
}

func (w Where) namesSources() bool { return len(slices.Concat(w.Nodes, w.Data, w.Dirs, w.Tiles)) > 0 }

// Open opens the folders, and connects to the servers and nodes. closeAll ends the connections too, because a watch
// opens new ones when the members change.
func (w Where) Open(ctx context.Context, access Access, id ledger.LedgerID) (sources []audit.Source, closeAll func(), err error) {
	var closers []io.Closer
	closeAll = func() {
		for _, c := range closers {
			c.Close()
		}
	}
	defer func() {
		if err != nil {
			closeAll()
		}
	}()
	for _, folder := range w.Data {
		source, err := nodeprogram.OpenDataFolder(folder, id)
		if err != nil {
			return nil, closeAll, err
		}
		sources, closers = append(sources, source), append(closers, source)
	}
	for _, folder := range w.Dirs {
		if _, err := os.Stat(filepath.Join(folder, "backup.json")); err == nil { // it would look like a damaged export
			return nil, closeAll, fmt.Errorf("--dir: %s is a node's backup, and no export; name it with --data", folder)
		}
		source, err := audit.OpenTiles(folder)
		if err != nil {
			return nil, closeAll, fmt.Errorf("--dir: %w", err)
		}
		sources, closers = append(sources, source), append(closers, source)
	}
	for _, prefix := range w.Tiles {
		source, err := audit.TilesAt(prefix)
		if err != nil {
			return nil, closeAll, fmt.Errorf("--tiles: %w", err)
		}
		sources, closers = append(sources, source), append(closers, source)
	}
	addresses := w.Nodes
	if !w.namesSources() {
		all, err := access.ClientOf(nil)
		if err != nil {
			return nil, closeAll, err
		}
		closers = append(closers, all)
		// Two histories are for the audit to examine.
		if _, err := all.AskMembers(ctx); err != nil && !errors.Is(err, client.ErrOtherHistory) {
			return nil, closeAll, err
		}
		addresses = all.Addresses()
	}
	for _, address := range addresses {
		c, err := access.ClientOf([]string{address})
		if err != nil {
			return nil, closeAll, err
		}
		sources, closers = append(sources, newNodeSource(c, address)), append(closers, c)
	}
	return sources, closeAll, nil
}
