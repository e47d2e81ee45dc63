package localnet_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The files of the auditor's watch.
const (
	savedState      = "state"
	savedCheckpoint = "state.checkpoint"
	savedFinding    = "state.finding"
)

// auditing is the auditor of a life: its watch with a witness, and its single audits and reports of the same nodes.
type auditing struct {
	*auditorWitness
	singleFlags string // the login and the nodes of an audit or a report
	isLying     atomic.Bool
	// The answers that were cut short.
	liesToWatch, liesToSingle atomic.Int64

	verified       []audit.TreeHead // some of the checkpoints that the watch has saved
	outputStart    int              // where the output of the watch's current run begins
	hasAccused     bool
	hasGivenUp     bool
	isLossDeclared bool
}

func (a *auditing) path(name string) string { return filepath.Join(a.dir, name) }

// savedHead returns the newest checkpoint that the watch has verified, or zero.
func (a *auditing) savedHead() audit.TreeHead {
	content, _ := os.ReadFile(a.path(savedCheckpoint)) // a missing file has no checkpoint
	if saved, err := audit.ParseSavedCheckpoint(content); err == nil {
		return saved.TreeHead()
	}
	return audit.TreeHead{}
}

func (a *auditing) cosignedSize() uint64 {
	content, _ := os.ReadFile(a.path("state.witness/cosigned.checkpoint"))
	if note, err := checkpoint.ParseNote(content); err == nil {
		return note.Size
	}
	return 0
}

func (a *auditing) hasFinding() bool {
	_, err := os.Stat(a.path(savedFinding))
	return err == nil
}

// hasRefused reports whether the witness has kept a checkpoint of a second history.
func (a *auditing) hasRefused() bool {
	refused, _ := filepath.Glob(a.path("state.witness/refused-*"))
	return len(refused) > 0
}

func (a *auditing) restart(flags ...string) {
	a.kill()
	a.outputStart = len(a.printed())
	a.start(flags...)
}

func (l *life) startAuditor() {
	a := &l.auditing
	a.auditorWitness = &auditorWitness{network: l.network, dir: l.t.TempDir()}
	a.singleFlags = " " + strings.Join(l.auditorFlags(), " ")
	for _, at := range l.plan.audited {
		node := l.Nodes()[at]
		forWatch, forSingle := node.ClientAddress, node.ClientAddress
		if lie := l.plan.strike("short-answers"); lie != nil && lie.order[0] == at {
			forWatch, forSingle = l.standIn(node, &a.liesToWatch), l.standIn(node, &a.liesToSingle)
		}
		a.sources = append(a.sources, "--node", forWatch)
		a.singleFlags += " --node " + forSingle
	}
	a.prepare()
}

// standIn passes calls on to a node, under the node's own TLS key. While it lies, it ends each stream of entries at
// once, as if that were complete.
func (l *life) standIn(node *localnet.Node, lies *atomic.Int64) (address string) {
	keys, err := identity.Load(node.IdentityDir())
	l.must(err)
	relay := func(_ any, caller grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(caller)
		if method == custodyv1.AuditService_Entries_FullMethodName && l.auditing.isLying.Load() {
			lies.Add(1)
			return nil
		}
		return l.relayCall(caller, method, node.ClientAddress)
	}
	server := grpc.NewServer(grpc.Creds(credentials.NewServerTLSFromCert(&keys.TLS)), grpc.UnknownServiceHandler(relay))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	l.must(err)
	go server.Serve(listener)
	l.t.Cleanup(server.Stop)
	return listener.Addr().String()
}

// relayCall passes on a call with one request, under the auditor's login. An empty message keeps all fields as unknown ones.
func (l *life) relayCall(caller grpc.ServerStream, method, address string) error {
	login, err := l.AuditorLogin(caller.Context())
	if err != nil {
		return err
	}
	conn, err := dial(address, login)
	if err != nil {
		return err
	}
	defer conn.Close()
	headers, _ := metadata.FromIncomingContext(caller.Context())
	callee, err := conn.NewStream(metadata.NewOutgoingContext(caller.Context(), headers), &grpc.StreamDesc{ServerStreams: true}, method)
	if err != nil {
		return err
	}
	var message emptypb.Empty
	if err := caller.RecvMsg(&message); err != nil {
		return err
	}
	_ = callee.SendMsg(&message) // RecvMsg gives the cause of a failure
	for {
		if err := callee.RecvMsg(&message); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if err := caller.SendMsg(&message); err != nil {
			return err
		}
	}
}

func (l *life) noteVerifiedHead() {
	if head := l.auditing.savedHead(); head.Size > 0 {
		l.auditing.verified = append(l.auditing.verified, head)
	}
}

// hasLossToShow reports whether the audited nodes may really have lost entries. One node that was put back has.
func (l *life) hasLossToShow() bool {
	audited := l.plan.audited
	return l.mayLose || len(audited) == 1 && l.Nodes()[audited[0]] == l.imaged
}

// checkWatchVerdict demands that the watch accuses after a lie, and never without a lie or a loss.
func (l *life) checkWatchVerdict() {
	a := &l.auditing
	if a.liesToWatch.Load() > 0 && !a.hasAccused && a.process != nil {
		l.awaitFindingOfWatch("a false answer")
	}
	if a.hasRefused() && !l.mayLose {
		l.violate(fairVerdict, "the witness has refused a second history, although there is none")
	}
	if !a.hasFinding() {
		return
	}
	a.hasAccused = true
	if a.liesToWatch.Load() == 0 && !l.hasLossToShow() {
		l.violate(fairVerdict, "the watch accuses, although nobody has lied or lost anything:\n%s", lastLines([]byte(a.printed()), 5))
	}
}

func (l *life) awaitFindingOfWatch(cause string) {
	l.eventually(fairVerdict, patienceOfOracle, func() string {
		if l.auditing.hasFinding() {
			return ""
		}
		return "the watch has no finding after " + cause
	})
}

// checkVerdicts runs an audit and a report, which both start from the watch's checkpoint, and compares all three.
func (l *life) checkVerdicts() {
	a := &l.auditing
	judge := func(command string) int {
		liesBefore := a.liesToSingle.Load()
		code, printed := l.run(fmt.Sprintf("custody-audit %s --genesis %s --timeout 1s%s", command, l.GenesisPath(), a.singleFlags))
		wasLiedTo := a.liesToSingle.Load() > liesBefore
		mayAccuse := wasLiedTo || l.hasLossToShow() || a.liesToWatch.Load() > 0
		if wasLiedTo && code != exitFault || code == exitFault && !mayAccuse || code == exitLocal {
			l.violate(fairVerdict, "%s ends with exit code %d; it was lied to: %t\n%s", command, code, wasLiedTo, printed)
		}
		return code
	}
	l.eventually(fairVerdict, patienceOfOracle, func() string {
		l.checkWatchVerdict()
		dir := l.t.TempDir()
		if saved, err := os.ReadFile(a.path(savedCheckpoint)); err == nil {
			l.must(os.WriteFile(filepath.Join(dir, savedCheckpoint), saved, 0o600))
		}
		liesBefore := a.liesToSingle.Load()
		ofAudit := judge("audit --state " + filepath.Join(dir, savedState))
		// A watch asks only for new entries, so a halted ledger gives the stand-in no chance to lie to it.
		sawLieAlone := a.liesToSingle.Load() > liesBefore && a.liesToWatch.Load() == 0
		ofReport := judge(fmt.Sprintf("report --auditor Example --state %s --out %s/report.html", a.path(savedState), dir))
		l.checkWatchVerdict()
		wantOfReport := ofAudit
		if a.hasAccused || a.hasRefused() { // the journal keeps both
			wantOfReport = exitFault
		}
		switch isWatching := a.process != nil; {
		case ofReport != wantOfReport:
			return fmt.Sprintf("the audit ends with exit code %d and the report with %d; the watch has accused: %t", ofAudit, ofReport, a.hasAccused)
		case ofAudit == exitFault && isWatching && !a.hasAccused && !sawLieAlone:
			return "the audit has a finding, and the watch has none"
		}
		l.tell("audit %d, report %d; the watch has accused: %t", ofAudit, ofReport, a.hasAccused)
		return ""
	})
}

var giveUpAdvice = regexp.MustCompile(`--witness-give-up ([0-9a-f]{64})`)

// attendAuditor does what the auditor's pages say, once the associations have repaired the ledger and explained it.
func (l *life) attendAuditor() {
	a := &l.auditing
	l.noteVerifiedHead()
	l.checkWatchVerdict()
	advice := giveUpAdvice.FindAllStringSubmatch(a.printed()[a.outputStart:], -1)
	switch {
	case a.hasFinding():
		l.did("settle-finding", "the auditor")
		a.kill()
		settled, kept := []string{savedFinding}, l.t.TempDir()
		if l.mayLose {
			settled = append(settled, savedState, savedCheckpoint)
		}
		for _, name := range settled {
			if err := os.Rename(a.path(name), filepath.Join(kept, name)); !errors.Is(err, os.ErrNotExist) {
				l.must(err)
			}
		}
		a.restart()
	case a.process == nil:
		a.restart()
	case len(advice) > 0 && l.mayLose:
		l.did("give-up", "the auditor")
		a.hasGivenUp = true
		a.restart("--witness-give-up", advice[len(advice)-1][1])
	}
}

// awaitWitnessedWrite demands that the witness cosigns a new entry, and that the watch verifies it.
func (l *life) awaitWitnessedWrite() {
	var index uint64
	l.eventually(fairVerdict, patienceOfOracle+30*time.Second, func() string { // a node may back off from a witness for that long
		if !l.isStorm {
			l.attendAuditor()
		}
		receipt, _ := l.write(l.stone(), l.members()...)
		if receipt == nil {
			return "the ledger takes no write"
		}
		if index == 0 {
			index = receipt.Index
		}
		status := l.status(l.members()[0])
		isWitnessed := slices.ContainsFunc(status.GetWitnesses(), (*custodyv1.WitnessStatus).GetCosigned) && status.FinalSize > index
		if saved := l.auditing.savedHead(); !isWitnessed || saved.Size <= index || !l.isHeadOf(saved, l.members()[0]) {
			return "the witness or its watch does not resume: " + strings.TrimSpace(lastLines([]byte(l.auditing.printed()), 3))
		}
		return ""
	})
}

func (l *life) isHeadOf(saved audit.TreeHead, node *localnet.Node) bool {
	c := l.dealerAt(node)
	defer c.Close()
	head, err := c.TreeHead(l.ctx, saved.Size, client.Stale)
	return err == nil && head.Root == saved.Root
}

// checkVerifiedHeads demands that the watch has accused if the ledger has silently dropped what the watch had verified.
func (l *life) checkVerifiedHeads(entries [][]byte) {
	a := &l.auditing
	l.checkWatchVerdict()
	roots := map[merkle.Hash]bool{}
	var tree merkle.Frontier
	for _, entry := range entries {
		tree.Append(merkle.LeafHash(entry), nil)
		roots[tree.Root()] = true
	}
	for _, head := range a.verified {
		if !roots[head.Root] && !a.hasAccused && !a.isLossDeclared {
			l.violate(fairVerdict, "the ledger has dropped the verified checkpoint of %d entries, and the watch says nothing", head.Size)
		}
	}
}
