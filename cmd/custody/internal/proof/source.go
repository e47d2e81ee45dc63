package proof

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/node/client"
)

// LogFlags say where a whole log is read from; without any, from all nodes.
type LogFlags struct {
	Data  []string
	Dirs  []string
	Tiles []string
}

// Add adds --data, --dir and --tiles.
func (f *LogFlags) Add(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.Data, "data", nil, "data `folder` of a node that is not running; may be repeated")
	cmd.Flags().StringArrayVar(&f.Dirs, "dir", nil, "`folder` that 'custody export' wrote; may be repeated")
	cmd.Flags().StringArrayVar(&f.Tiles, "tiles", nil, "`URL` below which a server has tiles; may be repeated")
}

// Sources opens the folders and connects to the servers and nodes that are to be
// audited. closeAll ends the connections too: a watching audit opens new ones when members change.
func Sources(ctx context.Context, a *cli.App, flags LogFlags, state *audit.State) (sources []audit.Source, closeAll func(), err error) {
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
	for _, folder := range flags.Data {
		source, err := cli.OpenDataFolder(folder, state.LedgerID())
		if err != nil {
			return nil, closeAll, err
		}
		sources, closers = append(sources, source), append(closers, source)
	}
	for _, folder := range flags.Dirs {
		source, err := audit.OpenTiles(folder)
		if err != nil {
			return nil, closeAll, fmt.Errorf("--dir: %w", err)
		}
		sources, closers = append(sources, source), append(closers, source)
	}
	for _, prefix := range flags.Tiles {
		source, err := audit.TilesAt(prefix)
		if err != nil {
			return nil, closeAll, fmt.Errorf("--tiles: %w", err)
		}
		sources, closers = append(sources, source), append(closers, source)
	}
	addresses := a.Nodes
	if len(sources) == 0 && len(addresses) == 0 {
		all, err := a.Client()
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
		c, err := a.ClientOf([]string{address})
		if err != nil {
			return nil, closeAll, err
		}
		sources, closers = append(sources, &nodeSource{client: c, address: address}), append(closers, c)
	}
	return sources, closeAll, nil
}

// nodeSource is one node. It answers from what it has applied itself: an audit
// wants this node's ledger, not the leader's.
type nodeSource struct {
	client  *client.Client
	address string
	unread  uint64 // the entry at which the node gave none last; 0 if it did
}

func (s *nodeSource) Name() string { return "node " + s.address }

// Head gives none while the node gives no entries: everybody may have its heads, and an
// audit that goes on would take a node with nothing new for one that it has read.
func (s *nodeSource) Head(ctx context.Context) (audit.TreeHead, error) {
	if s.unread != 0 {
		if err := s.Entries(ctx, s.unread, s.unread+1, func([]byte) error { return nil }); err != nil {
			return audit.TreeHead{}, err
		}
	}
	head, err := s.client.TreeHead(ctx, 0, client.Stale)
	return audit.TreeHead{Size: head.Size, Root: head.Root}, err
}

func (s *nodeSource) Checkpoint(ctx context.Context) (final, own []byte, err error) {
	return s.client.SignedHeads(ctx)
}

func (s *nodeSource) Entries(ctx context.Context, from, to uint64, yield func([]byte) error) error {
	judged := false
	err := s.client.Entries(ctx, from, to, func(_ uint64, entry []byte) error {
		err := yield(entry)
		judged = err != nil
		return err
	})
	s.unread = 0
	if err != nil && !judged {
		s.unread = max(from, 1)
	}
	return err
}
