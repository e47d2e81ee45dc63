package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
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
func Sources(ctx context.Context, a *App, flags LogFlags, state *audit.State) (sources []audit.Source, closeAll func(), err error) {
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
		source, err := OpenDataFolder(folder, state.LedgerID())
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
		sources, closers = append(sources, proof.NodeSource(c, address)), append(closers, c)
	}
	return sources, closeAll, nil
}

// Log audits sources, and meanwhile gives every event with what the rules wrote for it and the
// state after it. It ends with the audited state; nothing that was given before an error counts.
func Log(ctx context.Context, a *App, flags LogFlags, use func(provenance.Applied, rules.View) error) (*audit.State, error) {
	file, genesis, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	state, err := audit.Start(file)
	if err != nil {
		return nil, err
	}
	sources, closeAll, err := Sources(ctx, a, flags, state)
	if err != nil {
		return nil, err
	}
	defer closeAll()
	progress := Progress{App: a}
	events := proof.NewEventReader(genesis, state, use)
	report, err := (&audit.Auditor{State: state, Sources: sources, Progress: progress.Show, Apply: events.Apply}).Run(ctx)
	progress.Bar.Done()
	if err != nil {
		return nil, err
	}
	if findings := report.Findings(); len(findings) > 0 {
		return nil, &ExitError{Code: ExitTampered, Err: findings[0], Hint: "'custody audit' finds out more."}
	}
	for _, source := range report.Sources {
		if source.Err == nil && source.Head.Size == state.Head().Size {
			return state, events.Err()
		}
	}
	unread := errors.New("no source could be read to its end")
	for _, source := range report.Sources {
		if source.Err != nil { // of several, the first tells enough
			unread = fmt.Errorf("%w: %w", unread, source.Err)
			break
		}
	}
	return nil, cmp.Or[error](NewerRules(unread), &ExitError{Code: ExitUnreachable, Err: unread, Hint: tryLater})
}

// LogGraph makes the graph of a whole log, audited.
func LogGraph(ctx context.Context, a *App, flags LogFlags) (*provenance.Graph, error) {
	file, genesis, err := a.Genesis()
	if err != nil {
		return nil, err
	}
	builder := provenance.NewBuilder(ledger.GenesisID(file), genesis)
	state, err := Log(ctx, a, flags, func(applied provenance.Applied, _ rules.View) error { return builder.Apply(applied) })
	if err != nil {
		return nil, err
	}
	return builder.Graph(provenance.Reading{Size: state.Head().Size, Time: state.Head().RecordedAt, Whole: true})
}

// Progress shows one bar for each source in turn.
type Progress struct {
	App  *App
	Bar  Bar
	what string
}

// Show is told how far an audit is.
func (p *Progress) Show(now audit.Progress) {
	verb := "compare "
	if now.Replay {
		verb = "verify "
	}
	if what := verb + now.Source; what != p.what {
		p.Bar.Done()
		p.what, p.Bar = what, p.App.NewBar(now.Total, what)
	}
	p.Bar.Set(now.Done)
}
