package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/journal"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// situation is what some sources show to an auditor, and the one verdict that follows.
type situation struct {
	verified  *standIn // what an earlier audit has saved; nil if nothing
	sources   []standIn
	code      int
	standings []auditor.Standing
}

func situations(founded auditortest.World) map[string]situation {
	const holding, lagging, unreachable, faulty = auditor.Holding, auditor.Lagging, auditor.Unreachable, auditor.Faulty
	const compared = auditor.Compared
	type standings = []auditor.Standing
	founded.Dealer = founded.Admit(founded.Founders[0], custodyv1.Role_ROLE_RETAILER)
	early := founded.Grown(1, time.Minute)
	late := early.Grown(3, time.Minute)
	long := late.Grown(260, time.Minute)
	recovered := late.Grown(0, time.Hour)
	recovered.Want("", recovered.Resolve(late.Vote(late.Recovery(late.Note(), late.Policy().InForce.Nodes...), late.Founders...)))

	node, behind, down := standIn{world: late}, standIn{world: early}, standIn{world: late, isDown: true}
	export := func(w auditortest.World) standIn { return standIn{world: w, isExport: true} }
	closed := func(w auditortest.World) standIn { return standIn{world: w, isClosed: true} }
	return map[string]situation{
		"all is well":    {&behind, []standIn{node, node}, exit.Done, standings{holding, holding}},
		"a node is down": {&behind, []standIn{node, down}, exit.Unreachable, standings{holding, unreachable}},
		"a false answer": {&behind, []standIn{node, {world: late, endsEarly: true}}, exit.Tampered, standings{holding, faulty}},

		"a lagging node with its peers":    {&node, []standIn{node, behind}, exit.Done, standings{holding, lagging}},
		"a lagging node without its peers": {&node, []standIn{down, behind}, exit.Unreachable, standings{unreachable, lagging}},
		"a restore":                        {&node, []standIn{node, {world: early, isJoining: true}}, exit.Unreachable, standings{holding, unreachable}},
		"a rollback of all nodes":          {&node, []standIn{behind, behind}, exit.Tampered, standings{faulty, faulty}},

		"a fork": {&behind, []standIn{node, {world: early.Grown(2, time.Hour)}}, exit.Tampered, standings{holding, faulty}},
		"a shorter fork in an outage": {
			&node, []standIn{down, {world: early.Grown(2, time.Hour)}}, exit.Tampered, standings{unreachable, faulty},
		},

		// The second history is signed first here, so that its signatures alone contradict nothing.
		"a fork that ends before the saved checkpoint": {
			&node, []standIn{node, {world: early.Grown(2, time.Second)}}, exit.Tampered, standings{holding, faulty},
		},
		"an export of a fork that ends before the saved checkpoint": {
			&node, []standIn{export(late), export(early.Grown(2, time.Second))}, exit.Tampered, standings{holding, faulty},
		},
		"an older and shorter fork in an outage": {
			&node, []standIn{down, {world: early.Grown(2, time.Second)}}, exit.Tampered, standings{unreachable, faulty},
		},

		"one node admits":                 {nil, []standIn{closed(late), node}, exit.Done, standings{compared, holding}},
		"closed nodes lag and lead":       {&node, []standIn{closed(early), node, closed(long)}, exit.Done, standings{compared, holding, compared}},
		"no node admits":                  {&node, []standIn{closed(late), closed(late)}, exit.Unreachable, standings{unreachable, unreachable}},
		"the admitting node is down":      {&node, []standIn{down, closed(late)}, exit.Unreachable, standings{unreachable, unreachable}},
		"a rollback with closed nodes":    {&node, []standIn{behind, closed(early)}, exit.Tampered, standings{faulty, faulty}},
		"a closed fork of the same size":  {&behind, []standIn{node, closed(early.Grown(3, time.Hour))}, exit.Tampered, standings{holding, faulty}},
		"a longer closed fork":            {&behind, []standIn{node, closed(early.Grown(5, time.Hour))}, exit.Tampered, standings{holding, faulty}},
		"a closed fork before the saving": {&node, []standIn{node, closed(early.Grown(2, time.Second))}, exit.Tampered, standings{holding, faulty}},

		"a shorter export":                  {nil, []standIn{export(early), export(late)}, exit.Done, standings{lagging, holding}},
		"a shorter export, verified before": {&behind, []standIn{export(early), export(late)}, exit.Done, standings{lagging, holding}},
		"a longer export, verified before":  {&node, []standIn{export(early), export(late)}, exit.Done, standings{lagging, holding}},
		"an export from before a recovery":  {nil, []standIn{export(late), export(recovered)}, exit.Done, standings{lagging, holding}},
		"a shorter export with fewer tiles": {nil, []standIn{export(long), export(long.Grown(260, time.Minute))}, exit.Done, standings{lagging, holding}},
		"only outdated exports":             {&node, []standIn{export(founded), export(early)}, exit.Tampered, standings{faulty, faulty}},
		"exports that lack only entries that were not final": {
			&standIn{world: late.Grown(1, time.Minute), final: late.Note().Encode()}, []standIn{export(early), export(late)}, exit.Done, nil,
		},
	}
}

// scene is a situation that has been set up for one caller.
type scene struct {
	*testing.T
	genesis, state string
	sources        []string // flags
	// thirdRun is closed when the sources are audited for the third time. A watch has judged its first round by then.
	thirdRun <-chan struct{}
}

func (s situation) setUp(t *testing.T, certificate tls.Certificate) scene {
	folder := t.TempDir()
	c := scene{T: t, genesis: filepath.Join(folder, "genesis.json"), state: filepath.Join(folder, "state")}
	if err := os.WriteFile(c.genesis, s.sources[0].world.File, 0o600); err != nil {
		t.Fatal(err)
	}
	if s.verified == nil {
		c.state = ""
	} else {
		earlier := scene{T: t, genesis: c.genesis, sources: s.verified.start(t, certificate)}
		if code := earlier.run(t.Context(), io.Discard, (*app).auditCommand, "--state", c.state); code != exit.Done {
			t.Fatalf("the earlier audit ended with %d", code)
		}
	}
	var onRound func()
	onRound, c.thirdRun = afterCalls(3)
	for _, source := range s.sources {
		if !source.isDown { // only the first source that answers counts the runs
			source.onRound, onRound = onRound, nil
		}
		c.sources = append(c.sources, source.start(t, certificate)...)
	}
	return c
}

// run executes a command on the scene's sources. It does without the root command, of which only one can be made at a time.
func (c scene) run(ctx context.Context, stdout io.Writer, command func(*app) *cobra.Command, args ...string) int {
	a := &app{env: homeIn(c.TempDir()), out: stdout, err: io.Discard, output: "json"}
	defer a.close()
	cmd := command(a)
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(slices.Concat(args, c.sources, []string{"--genesis", c.genesis, "--timeout", "3s"}))
	err := cmd.ExecuteContext(ctx)
	c.Log(err)
	return exit.Code(err)
}

// standingsIn returns the standings in the JSON of an audit or a report.
func standingsIn(output []byte) (standings []auditor.Standing) {
	var result struct {
		Sources []auditor.SourceResult
		Audit   struct{ Sources []auditor.SourceResult }
	}
	if json.Unmarshal(output, &result) != nil { // such as the line that a watch prints for a checkpoint
		return nil
	}
	for _, s := range append(result.Sources, result.Audit.Sources...) {
		standings = append(standings, s.Standing)
	}
	return standings
}

// callers are all that reach a verdict. Each returns its exit code, and the standings if it prints them.
var callers = map[string]func(scene) (int, []auditor.Standing){
	"audit": func(c scene) (int, []auditor.Standing) {
		var out bytes.Buffer
		return c.run(c.Context(), &out, (*app).auditCommand, "--state", c.state), standingsIn(out.Bytes())
	},
	"report": func(c scene) (int, []auditor.Standing) {
		var out bytes.Buffer
		page := filepath.Join(c.TempDir(), "report.html")
		return c.run(c.Context(), &out, (*app).reportCommand, "--state", c.state, "--auditor", "Example Audit", "--out", page), standingsIn(out.Bytes())
	},
	"watch": watchOnce,
	"tables": func(c scene) (int, []auditor.Standing) {
		folder := filepath.Join(c.TempDir(), "tables")
		code := c.run(c.Context(), io.Discard, (*app).tablesCommand, folder, "--state", c.state)
		if _, err := os.Stat(folder); (err == nil) != (code == exit.Done) {
			c.Errorf("exit code %d, and the folder: %v", code, err)
		}
		return code, nil
	},
}

// watchOnce stops a watch that has judged a round. A watch outlasts an outage, so its journal tells whether there was one.
func watchOnce(c scene) (int, []auditor.Standing) {
	if c.state == "" {
		c.state = filepath.Join(c.TempDir(), "state")
	}
	ctx, stop := context.WithCancel(c.Context())
	defer stop()
	go func() {
		select {
		case <-c.thirdRun:
			stop()
		case <-ctx.Done():
		}
	}()
	var out bytes.Buffer
	code := c.run(ctx, io.MultiWriter(&out, callOnWrite(stop)), (*app).watchCommand, "--state", c.state)
	history, err := journal.Read(c.state)
	if err != nil {
		c.Fatal(err)
	}
	if hasFinding := slices.ContainsFunc(history.Notes, func(n journal.Note) bool { return n.Kind == journal.Finding }); hasFinding != (code == exit.Tampered) {
		c.Errorf("exit code %d with the notes %+v", code, history.Notes)
	}
	if code == exit.Done && len(history.Problems) > 0 {
		code = exit.Unreachable
	}
	return code, standingsIn(out.Bytes())
}

func TestSituations(t *testing.T) {
	suitetest.NeedLong(t)
	keys := apitest.New(t)
	founded := pastWorld(t, func(g *ledger.Genesis) { g.Nodes[0].TLSKeySHA256 = keys.Genesis.Nodes[0].TLSKeySHA256 })
	var running sync.WaitGroup // the cases mostly wait, so all of them run at once
	for name, s := range situations(founded) {
		for callerName, caller := range callers {
			running.Go(func() {
				t.Run(name+"/"+callerName, func(t *testing.T) {
					code, standings := caller(s.setUp(t, keys.Certificate(0)))
					hasOtherStandings := standings != nil && s.standings != nil && !slices.Equal(standings, s.standings)
					if code != s.code || hasOtherStandings {
						t.Errorf("exit code %d with %v, want %d with %v", code, standings, s.code, s.standings)
					}
				})
			})
		}
	}
	running.Wait()
}
