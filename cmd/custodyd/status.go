package main

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/internal/witnessed"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func statusCommand() *cobra.Command {
	var request statusRequest
	var configPath, genesisPath string
	var addresses []string
	var watch bool
	var interval time.Duration
	command := &cobra.Command{
		Use:   "status",
		Short: "Ask nodes how they are",
		Long: `Asks nodes how they are and prints one line for each when it answers. With --config
it asks the node of that configuration on this machine; with --genesis all nodes of
the ledger, or those of --address. It exits with 1 if one of them does not answer.
When one has answered, the others have a second left, or --timeout if you say it.

With --all it asks all members that the named nodes know. --genesis finds today's
members through the founders, and through the node whose custodyd.yaml is beside the
genesis file or in the working folder.

READS is who may read contents: members (each its own trade), beside them whoever is
on the node's own machine (everything, by local_reads), or everybody (everything, by
open_reads).`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) (err error) {
			if err := errors.Join(checkOutput(request.output), checkPositive("interval", interval)); err != nil {
				return err
			}
			if (configPath == "") == (genesisPath == "") {
				return fmt.Errorf("name the node by --config, or the ledger by --genesis")
			}
			if err := request.find(command.Context(), configPath, genesisPath, addresses); err != nil {
				return err
			}
			request.left = slowest
			if command.Flags().Changed("timeout") {
				request.left = request.timeout
			}
			if watch {
				return request.watch(command.Context(), command.OutOrStdout(), interval)
			}
			return request.once(command.Context(), command.OutOrStdout(), command.ErrOrStderr())
		},
	}
	flags := command.Flags()
	flags.StringVarP(&configPath, "config", "c", "", "configuration of the node to ask, on this machine")
	flags.StringVar(&genesisPath, "genesis", "", "genesis file of the ledger whose nodes to ask")
	flags.StringSliceVar(&addresses, "address", nil, "id=host:port of a node or name=host:port of a follower, instead of the members' addresses")
	flags.BoolVar(&request.all, "all", false, "ask all members that the nodes of --config or --address know")
	flags.StringVarP(&request.output, "output", "o", "table", "table or json")
	flags.DurationVar(&request.timeout, "timeout", 5*time.Second, "how long to wait for an answer")
	flags.BoolVarP(&watch, "watch", "w", false, "ask again and again until Ctrl-C; with -o json, one line each time")
	flags.DurationVar(&interval, "interval", 2*time.Second, "pause between the questions of --watch")
	return command
}

// statusRequest says whom to ask and how to print the answers.
type statusRequest struct {
	genesis   []byte
	members   client.Members
	questions []question
	own       *node.Config // of the node on this machine; nil if none was named
	all       bool         // ask every member
	output    string
	timeout   time.Duration
	left      time.Duration // what the others have after the first answer
}

// once prints each answer as it comes.
func (s *statusRequest) once(ctx context.Context, w, advice io.Writer) error {
	show, end := inRows(w, s.questions)
	if s.output == "json" {
		show, end = inJSON(w, len(s.questions))
	}
	var unanswered error
	silent := 0
	for i, a := range s.askAll(ctx) {
		if a.Error != "" {
			unanswered = errReported
			silent++
		}
		if err := show(i, a); err != nil {
			return err
		}
	}
	if reason, isWaiting := s.ownNodeWaits(ctx, silent); isWaiting {
		fmt.Fprintf(advice, "The node on this machine runs, and is %s.\n", reason)
	} else if s.all && silent == len(s.questions) && s.output != "json" {
		fmt.Fprintln(advice, movedAdvice)
	}
	return cmp.Or(end(), unanswered)
}

// ownNodeWaits explains a silent node that is in fact running, and waiting for its peers.
func (s *statusRequest) ownNodeWaits(ctx context.Context, silent int) (reason string, isWaiting bool) {
	if silent == 0 || s.own == nil || !s.own.WaitForAllPeers {
		return "", false
	}
	return s.own.AskWaitingReason(ctx)
}

// slowest is how much later than the first answer one may come.
const slowest = time.Second

// question names a node and where to ask it.
type question struct{ node, address string }

// pinned binds the address to the node's key. A follower has none on the ledger.
func (q question) pinned(members ledger.Policy) string {
	if _, ok := members.Node(q.node); !ok {
		return q.address
	}
	return q.node + "=" + q.address
}

// find works out whom to ask, and by which keys they are known today.
func (s *statusRequest) find(ctx context.Context, configPath, genesisPath string, addresses []string) (err error) {
	if configPath != "" {
		config, err := node.LoadConfig(configPath)
		if err != nil {
			return err
		}
		setup, err := node.Inspect(config)
		if err != nil {
			return err
		}
		s.own = &config
		genesisPath, s.members.Proof = config.Genesis, setup.Members
		s.questions = append(s.questions, question{setup.Name, node.LocalAddress(config.ClientListen)})
	}
	if _, s.genesis, err = node.ReadGenesis(genesisPath); err != nil {
		return err
	}
	if configPath == "" {
		if s.own = localConfig(genesisPath); s.own != nil {
			s.members.Proof = s.own.MembersProof(s.genesis)
		}
	}
	for _, text := range addresses {
		id, address, ok := strings.Cut(text, "=")
		if !ok {
			return fmt.Errorf("--address %s: expected id=host:port", text)
		}
		s.questions = append(s.questions, question{id, address})
	}
	var named []string
	for _, q := range s.questions {
		named = append(named, q.address)
	}
	// A node that stays silent is for the table to report.
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	s.all = s.all || len(named) == 0
	if s.members, err = client.FindMembers(ctx, s.genesis, s.members.Proof, named...); s.all {
		s.questions = nil
		for _, n := range s.members.InForce.Nodes {
			s.questions = append(s.questions, question{n.ID, n.ClientAddress})
		}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return nil
	}
	return err
}

// answer is what one node says, in the form that -o json prints.
type answer struct {
	Node        string   `json:"node"`
	Address     string   `json:"address"`
	Error       string   `json:"error,omitempty"`
	State       string   `json:"state,omitempty"`
	Size        uint64   `json:"size,omitempty"`
	FinalSize   uint64   `json:"final_size,omitempty"`
	Alarms      []string `json:"alarms,omitempty"`
	Root        string   `json:"root,omitempty"`
	LedgerID    string   `json:"ledger_id,omitempty"`
	LedgerTime  string   `json:"ledger_time,omitempty"`
	Leader      string   `json:"leader,omitempty"`
	Term        uint64   `json:"raft_term,omitempty"`
	Commit      uint64   `json:"raft_commit_index,omitempty"`
	Applied     uint64   `json:"raft_applied_index,omitempty"`
	CatchUpSize uint64   `json:"catch_up_target_size,omitempty"`
	OpenReads   bool     `json:"open_reads"`
	LocalReads  bool     `json:"local_reads"`
	Version     string   `json:"version,omitempty"`
	ServerID    string   `json:"server_id,omitempty"`
	Members     []struct {
		Node     string `json:"node"`
		ServerID string `json:"server_id"`
		Voter    bool   `json:"voter"`
	} `json:"members,omitempty"`
	Witnesses witnessed.List `json:"witnesses,omitempty"`
}

// errSlow ends a question that others have answered.
var errSlow = errors.New("others answered, and nothing came in time; --timeout 30s waits longer")

// askAll asks all nodes at the same time and gives the place of each question and its
// answer, as they come.
func (s *statusRequest) askAll(ctx context.Context) iter.Seq2[int, answer] {
	return func(yield func(int, answer) bool) {
		ctx, stop := context.WithTimeout(ctx, s.timeout)
		defer stop()
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		type numbered struct {
			of int
			answer
		}
		answers := make(chan numbered, len(s.questions))
		for i, q := range s.questions {
			go func() { answers <- numbered{i, s.ask(ctx, q)} }()
		}
		var end *time.Timer
		for range s.questions {
			a := <-answers
			if a.Error == "" && end == nil {
				end = time.AfterFunc(s.left, func() { cancel(errSlow) })
				defer end.Stop()
			}
			if !yield(a.of, a.answer) {
				return
			}
		}
	}
}

func (s *statusRequest) ask(ctx context.Context, q question) answer {
	a := answer{Node: q.node, Address: q.address}
	c, err := client.New(client.Config{Genesis: s.genesis, Members: s.members.Proof, Addresses: []string{q.pinned(s.members.InForce)}, UserAgent: "custodyd/" + version.Release()})
	if err != nil {
		a.Error = err.Error()
		return a
	}
	defer c.Close()
	status, err := c.Status(ctx)
	if err == nil && status.NodeId != q.node {
		err = fmt.Errorf("the genesis has no node %q, and it is %.40q that answers there", q.node, status.NodeId)
	}
	if errors.Is(err, errSlow) {
		err = errSlow
	}
	if err != nil {
		a.Error = err.Error()
		return a
	}
	a.fill(status)
	return a
}

func (a *answer) fill(s *custodyv1.GetStatusResponse) {
	a.State = stateText(s.State)
	a.Size, a.Root, a.LedgerID = s.Size, hex.EncodeToString(s.Root), hex.EncodeToString(s.LedgerId)
	a.LedgerTime = time.UnixMilli(int64(s.LedgerTimeMs)).UTC().Format(time.RFC3339)
	a.Leader, a.Term, a.Commit, a.Applied = s.LeaderNodeId, s.RaftTerm, s.RaftCommitIndex, s.RaftAppliedIndex
	a.CatchUpSize, a.OpenReads, a.Version, a.ServerID = s.CatchUpTargetSize, s.OpenReads, s.SoftwareVersion, s.ServerId
	a.LocalReads, a.FinalSize, a.Alarms = s.LocalReads, s.FinalSize, s.Alarms
	a.Witnesses = witnessed.Of(s)
	for _, m := range s.Members {
		a.Members = append(a.Members, struct {
			Node     string `json:"node"`
			ServerID string `json:"server_id"`
			Voter    bool   `json:"voter"`
		}{m.NodeId, m.ServerId, m.Voter})
	}
}

func stateText(s custodyv1.NodeState) string {
	text := strings.TrimPrefix(s.String(), "NODE_STATE_")
	return strings.ReplaceAll(strings.ToLower(text), "_", " ")
}

// inJSON keeps the answers and prints them in the order of the questions.
func inJSON(w io.Writer, questions int) (show func(int, answer) error, end func() error) {
	answers := make([]answer, questions)
	show = func(i int, a answer) error {
		answers[i] = a
		return nil
	}
	return show, func() error { return printJSON(w, answers) }
}

// inRows prints each answer when it comes, below a head. How wide the columns are has to be
// known before; what is wider than its column moves the rest of its row.
func inRows(w io.Writer, questions []question) (show func(int, answer) error, end func() error) {
	node, address := len("LEADER"), len("ADDRESS")
	for _, q := range questions {
		node, address = max(node, len(q.node)), max(address, len(q.address))
	}
	headed := false
	row := func(cells ...any) error {
		_, err := fmt.Fprintf(w, "%-*s  %-*s  %-11s  %-8s  %-13s  %-*s  %-4s  %-6s  %-20s  %s\n",
			append([]any{node, cells[0], address, cells[1], cells[2], cells[3], cells[4], node}, cells[5:]...)...)
		return err
	}
	show = func(_ int, a answer) error {
		if !headed {
			headed = true
			if err := row("NODE", "ADDRESS", "STATE", "ENTRIES", "ROOT", "LEADER", "TERM", "VOTERS", "READS", "VERSION"); err != nil {
				return err
			}
		}
		if a.Error != "" {
			_, err := fmt.Fprintf(w, "%-*s  %-*s  no answer: %s\n", node, a.Node, address, a.Address, a.Error)
			return err
		}
		err := row(a.Node, a.Address, a.State, entriesText(a), fmt.Sprintf("%.12s…", a.Root), orNone(a.Leader), fmt.Sprint(a.Term), fmt.Sprint(a.voters()), a.reads(), a.Version)
		if len(a.Witnesses) > 0 {
			fmt.Fprintf(w, "  the last checkpoint is %s\n", a.Witnesses)
		}
		for _, alarm := range a.Alarms {
			fmt.Fprintf(w, "  alarm: %q\n", alarm)
		}
		return err
	}
	return show, func() error { return nil }
}

func entriesText(a answer) string {
	if a.CatchUpSize > 0 {
		return fmt.Sprintf("%d of %d", a.Size, a.CatchUpSize)
	}
	return fmt.Sprint(a.Size)
}

func (a answer) voters() int {
	n := 0
	for _, m := range a.Members {
		if m.Voter {
			n++
		}
	}
	return n
}

func orNone(leader string) string {
	if leader == "" {
		return "none"
	}
	return leader
}

// reads says who may read contents.
func (a answer) reads() string {
	switch {
	case a.OpenReads:
		return "everybody"
	case a.LocalReads:
		return "members, its machine"
	}
	return "members"
}
