package health

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Question names a node or a read-only follower, and where to ask it.
type Question struct {
	Node      string
	Addresses []string // host:port or unix:/path, tried in this order
	Files     *Files   // for the report
}

// Report is what one node says of itself.
type Report struct {
	Node    string
	Address string // that answered, or else the first that was tried
	// Status is nil if the node did not answer. A node that refuses every call has both a Status and an Err.
	Status *custodyv1.GetStatusResponse
	Err    error
	// Progress says which peers the node reaches. It is nil if the node does not tell.
	Progress *custodyv1.GetProgressResponse
	// Files is nil unless the caller can read the node's configuration and data folder.
	Files *Files
}

// Files is what the files of a node say, whether it runs or not.
type Files struct {
	State State // Forked, OldCopy, Removed, or empty
}

func (r Report) hears(node string) bool {
	for _, peer := range r.Progress.GetNodes() {
		if peer.NodeId == node {
			return peer.SilentMs == 0 && peer.RulesVersion > 0
		}
	}
	return false
}

// Survey says how to ask the nodes of one ledger.
type Survey struct {
	Genesis   []byte
	Members   client.Members
	UserAgent string
	// Timeout bounds the survey. Grace is the time that the other nodes have after the first answer.
	Timeout, Grace time.Duration
}

// ErrSlow ends a question that other nodes have answered.
var ErrSlow = errors.New("others answered, and nothing came in time")

// AskAll is Ask for questions that cover every member. It also asks a node where the other nodes say that it has
// moved. It returns one report for each server, so a node has two reports only while two copies of it exist. The copy
// that the other nodes use comes first.
func (s Survey) AskAll(ctx context.Context, questions []Question) []Report {
	reports := s.Ask(ctx, questions)
	var moved []Question
	for _, member := range s.Members.InForce.Nodes {
		address := announcedAddress(reports, member.ID)
		wasAsked := func(r Report) bool { return r.Node == member.ID && r.Address == address }
		if address != "" && !slices.ContainsFunc(reports, wasAsked) {
			moved = append(moved, Question{Node: member.ID, Addresses: []string{address}})
		}
	}
	s.Timeout = min(s.Timeout, s.Grace) // another node has answered already
	reports = append(s.Ask(ctx, moved), reports...)
	var servers []Report
	var done []string
	for _, question := range questions {
		if !slices.Contains(done, question.Node) {
			done = append(done, question.Node)
			servers = append(servers, serversOf(reports, question.Node)...)
		}
	}
	return servers
}

// announcedAddress returns where a node is according to the leader or, without a leader, to any other node.
func announcedAddress(reports []Report, node string) (address string) {
	for _, report := range reports {
		for _, member := range report.Status.GetMembers() {
			if member.NodeId != node || report.Node == node {
				continue
			}
			if address == "" || report.Status.State == custodyv1.NodeState_NODE_STATE_LEADER {
				address = member.ClientAddress
			}
		}
	}
	if _, _, err := net.SplitHostPort(address); err != nil || strings.ContainsAny(address, "/=") {
		return "" // a node must not send the question to a socket of this machine
	}
	return address
}

// serversOf returns one of a node's reports for each server. An address without an answer is no server of its own,
// unless the node's files are there.
func serversOf(reports []Report, node string) (servers []Report) {
	reports = slices.DeleteFunc(slices.Clone(reports), func(r Report) bool { return r.Node != node })
	anyAnswered := slices.ContainsFunc(reports, func(r Report) bool { return r.Status != nil })
	for _, report := range reports {
		if anyAnswered && report.Status == nil && report.Files == nil {
			continue
		}
		isSame := func(r Report) bool { return r.Status.GetServerId() == report.Status.GetServerId() }
		if at := slices.IndexFunc(servers, isSame); at >= 0 {
			servers[at].Files = cmp.Or(servers[at].Files, report.Files)
		} else {
			servers = append(servers, report)
		}
	}
	return servers
}

// Ask asks all nodes at the same time, and returns their reports in the order of the questions. It shows no login.
func (s Survey) Ask(ctx context.Context, questions []Question) []Report {
	ctx, stop := context.WithTimeout(ctx, s.Timeout)
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	startGrace := sync.OnceFunc(func() {
		timer := time.AfterFunc(s.Grace, func() { cancel(ErrSlow) })
		context.AfterFunc(ctx, func() { timer.Stop() })
	})
	reports := make([]Report, len(questions))
	var asking sync.WaitGroup
	for i, question := range questions {
		asking.Go(func() {
			report := s.ask(ctx, question)
			report.Address, report.Files = cmp.Or(report.Address, question.Addresses[0]), question.Files
			if reports[i] = report; report.Status != nil {
				startGrace()
			}
		})
	}
	asking.Wait()
	return reports
}

func (s Survey) ask(ctx context.Context, question Question) Report {
	config := client.Config{Genesis: s.Genesis, Members: s.Members.Proof, UserAgent: s.UserAgent}
	_, isMember := s.Members.InForce.Node(question.Node)
	for _, address := range question.Addresses {
		if isMember { // a follower has no key on the ledger to which its address could be bound
			address = question.Node + "=" + address
		}
		config.Addresses = append(config.Addresses, address)
	}
	c, err := client.New(config)
	if err != nil {
		return Report{Node: question.Node, Err: err}
	}
	defer c.Close()
	status, err := c.Status(ctx)
	report := NewReport(question.Node, status, err)
	report.Address = cmp.Or(report.Address, c.Answered())
	if report.Err == nil && isMember {
		report.Progress, _ = c.Progress(ctx) // the rest of the report stands without it
	}
	return report
}

// NewReport makes a report from the results of client.Status, for a client that asks only that node.
func NewReport(node string, status *custodyv1.GetStatusResponse, err error) Report {
	var address string
	if unreachable, ok := errors.AsType[*client.Unreachable](err); ok {
		for _, cause := range unreachable.Causes {
			if refusal, ok := errors.AsType[*contract.NotServing](cause.Err); ok {
				address, status, err = cause.Node, refusal.Status, refusal
			}
		}
	}
	if errors.Is(err, ErrSlow) {
		err = ErrSlow
	}
	if status != nil && status.NodeId != node {
		return Report{Node: node, Err: fmt.Errorf("the genesis has no node %q, and it is %.40q that answers there", node, status.NodeId)}
	}
	return Report{Node: node, Address: address, Status: status, Err: err}
}
