package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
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

// Where returns the sources that the flags and --node name.
func (f LogFlags) Where(a *App) auditor.Where {
	return auditor.Where{Nodes: a.Nodes, Dirs: f.Dirs, Tiles: f.Tiles, Data: f.Data}
}

// Auditor returns this run of custody as the program of an audit.
func (a *App) Auditor() auditor.Program {
	return auditor.Program{
		Name: "custody", Access: &a.Account, Out: a.Out, Err: a.Err, JSON: a.Output == "json", Now: a.Now, Env: a.Env, RetryHint: tryLater,
		Print:  func(r auditor.Printable) error { return a.Print(r) },
		NewBar: func(total uint64, what string) auditor.Bar { return a.NewBar(total, what) },
	}
}

// Log is auditor.Replay of the sources that the flags name. It leaves out the entries without an event.
// One source with all the entries is enough, because the nodes of other associations may refuse a reader.
func Log(ctx context.Context, a *App, flags LogFlags, use func(provenance.Applied, rules.View) error) (*audit.State, error) {
	state, err := auditor.Replay(ctx, a.Auditor(), flags.Where(a), func(applied provenance.Applied, state rules.View) error {
		if applied.Event == nil {
			return nil
		}
		return use(applied, state)
	})
	if state == nil {
		return nil, err
	}
	return state, nil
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
