package trade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/internal/witnessed"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Status is 'custody status'.
func Status(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show the ledger and what each node says of itself",
		Long: `Show the ledger and what each node says of itself, including who may read its
contents. All nodes are asked at the same time, and each is shown when it answers. When one
has, the others have a second left, or --timeout if you say it.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			wait := statusWait{first: 5 * time.Second, others: time.Second}
			if cmd.Flags().Changed("timeout") {
				wait = statusWait{a.Timeout, a.Timeout}
			}
			return status(cmd.Context(), a, wait)
		},
	}
}

// statusWait is how long the first answer may take, and how much later the others may come.
type statusWait struct{ first, others time.Duration }

type statusResult struct {
	Ledger      string       `json:"ledger"`
	LedgerID    string       `json:"ledger_id"`
	Fingerprint string       `json:"fingerprint"`
	Rules       uint32       `json:"rules_version"`
	Nodes       []nodeResult `json:"nodes"`
}

// nodeResult is what one node says of itself, or why it says nothing.
type nodeResult struct {
	Address    string `json:"address"`
	Node       string `json:"node,omitempty"`
	State      string `json:"state,omitempty"`
	Leader     string `json:"leader,omitempty"`
	Size       uint64 `json:"size,omitempty"`
	Root       string `json:"root,omitempty"`
	LedgerTime uint64 `json:"ledger_time_ms,omitempty"`
	OpenReads  bool   `json:"open_reads"`  // everybody sees everything
	LocalReads bool   `json:"local_reads"` // whoever is on the node's machine does
	Target     uint64 `json:"catch_up_target_size,omitempty"`
	Version    string `json:"software_version,omitempty"`
	Problem    string `json:"problem,omitempty"`

	FinalSize     uint64         `json:"final_size,omitempty"`
	FinalRoot     string         `json:"final_root,omitempty"`
	FinalReceived uint64         `json:"final_received_ms,omitempty"`
	Cosigners     []string       `json:"final_cosigners,omitempty"`
	Alarms        []string       `json:"alarms,omitempty"`
	Witnesses     witnessed.List `json:"witnesses,omitempty"`

	err error
}

// Text writes what is known before any node was asked.
func (r *statusResult) Text(w io.Writer) {
	fmt.Fprintf(w, "Ledger %s, rules version %d\n  id           %s\n  fingerprint  %s\n", selfkept.Name(r.Ledger), r.Rules, r.LedgerID, r.Fingerprint)
}

func (n nodeResult) Text(w io.Writer) {
	if n.err != nil {
		fmt.Fprintf(w, "node at %s: no answer: %s\n", n.Address, n.Problem)
		return
	}
	if selfkept.Is(n.Address) && len(n.Alarms) == 0 {
		fmt.Fprintf(w, "%d entries on this computer, as of %s. %s\n", n.Size, telling.Moment(n.LedgerTime), selfkept.Notice)
		return
	}
	fmt.Fprintf(w, "node %s at %s: %s, %d entries, %s\n  root %s\n  %s\n", n.Node, n.Address, n.state(), n.Size, telling.Moment(n.LedgerTime), n.Root, n.readers())
	if n.FinalSize > 0 {
		fmt.Fprintf(w, "  final up to %d entries, cosigned by %s\n", n.FinalSize, strings.Join(n.Cosigners, ", "))
	} else {
		fmt.Fprintln(w, "  nothing is final yet")
	}
	if len(n.Witnesses) > 0 {
		fmt.Fprintf(w, "  the last checkpoint is %s\n", n.Witnesses)
	}
	for _, alarm := range n.Alarms {
		fmt.Fprintf(w, "  ALARM  %s\n", alarm)
	}
}

// readers says who may read what.
func (n nodeResult) readers() string {
	switch {
	case n.OpenReads:
		return "everybody sees all trade here, without logging in"
	case n.LocalReads:
		return "each member sees its own trade; whoever is on the node's machine sees all"
	}
	return "each member sees its own trade"
}

func (n nodeResult) state() string {
	switch {
	case n.Target > 0:
		return fmt.Sprintf("%s up to %d entries", n.State, n.Target)
	case n.State == words.Of(custodyv1.NodeState_NODE_STATE_READ_ONLY):
		return "read-only follower"
	case n.State == "leader":
		return n.State
	case n.Leader == "":
		return n.State + ", knows no leader"
	}
	return n.State + " of " + n.Leader
}

func status(ctx context.Context, a *cli.App, wait statusWait) error {
	file, genesis, err := a.Genesis()
	if err != nil {
		return err
	}
	all, err := a.Client()
	if err != nil {
		return err
	}
	members, err := all.RecentMembers(ctx)
	addresses := addresses(a, all)
	if err != nil {
		return err
	}
	id := ledger.GenesisID(file)
	r := &statusResult{Ledger: genesis.Name, LedgerID: id.String(), Fingerprint: id.Fingerprint(), Rules: members.RulesVersion(), Nodes: make([]nodeResult, len(addresses))}
	if a.OwnNode() != nil {
		// The question for the members does not wait for a node that is slow to start. A failure is shown below.
		if own, err := all.Status(ctx); err == nil {
			r.Rules = own.RulesVersion
		}
	}
	asText := a.Output != "json"
	if asText {
		if err := a.Print(r); err != nil {
			return err
		}
	}
	answered := false
	for i, n := range askAll(ctx, a, addresses, wait) {
		r.Nodes[i], answered = n, answered || n.err == nil
		if asText {
			if err := a.Print(n); err != nil {
				return err
			}
		}
	}
	if !asText {
		if err := a.Print(r); err != nil {
			return err
		}
	}
	if answered {
		return nil
	}
	return r.Nodes[0].err
}

// errSlow ends a question that takes too long.
var errSlow = errors.New("nothing came in time; --timeout 30s waits longer")

// askAll asks the nodes at the same time and gives each one's place in the list and its
// answer, as they come.
func askAll(ctx context.Context, a *cli.App, addresses []string, wait statusWait) iter.Seq2[int, nodeResult] {
	return func(yield func(int, nodeResult) bool) {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		type answer struct {
			from int
			nodeResult
		}
		answers := make(chan answer, len(addresses))
		for i, address := range addresses {
			c, err := a.ClientOf([]string{address})
			go func() { answers <- answer{i, ask(ctx, c, err, address)} }()
		}
		end := time.AfterFunc(wait.first, func() { cancel(errSlow) })
		defer end.Stop()
		answered := false
		for range addresses {
			n := <-answers
			if n.err == nil && !answered {
				answered = true
				end.Reset(wait.others)
			}
			if !yield(n.from, n.nodeResult) {
				return
			}
		}
	}
}

// addresses gives the nodes one by one, as the client would name them.
func addresses(a *cli.App, c *client.Client) []string {
	if len(a.Nodes) > 0 {
		return a.Nodes
	}
	return c.Addresses()
}

// ask asks a node through a client; err says why there is none.
func ask(ctx context.Context, c *client.Client, err error, address string) nodeResult {
	n := nodeResult{Address: address}
	var s *custodyv1.GetStatusResponse
	if err == nil {
		s, err = c.Status(ctx)
	}
	if err != nil {
		n.err, n.Problem = err, err.Error()
		if errors.Is(err, errSlow) {
			n.Problem = errSlow.Error()
		}
		return n
	}
	n.Node, n.State, n.Leader, n.Size = s.NodeId, words.Of(s.State), s.LeaderNodeId, s.Size
	n.Root, n.LedgerTime, n.OpenReads = fmt.Sprintf("%x", s.Root), s.LedgerTimeMs, s.OpenReads
	n.LocalReads = s.LocalReads
	n.Target, n.Version = s.CatchUpTargetSize, s.SoftwareVersion
	n.FinalSize, n.FinalReceived, n.Cosigners, n.Alarms = s.FinalSize, s.FinalReceivedMs, s.FinalCosigners, s.Alarms
	n.Witnesses = witnessed.Of(s)
	if n.FinalSize > 0 {
		n.FinalRoot = fmt.Sprintf("%x", s.FinalRoot)
	}
	return n
}
