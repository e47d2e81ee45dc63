package localnet_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/store"
)

// incident is a kind of mishap or planned change. Its functions get all three nodes, in an order that the seed decides.
type incident struct {
	name string
	// amountMax bounds a number from 1 up, whose meaning is the incident's own.
	amountMax int
	// A life has only one incident of a group.
	group string
	// isFirst is set for an incident that must strike a healthy ledger.
	isFirst bool

	needs   func(testing.TB)              // builds a program; may be nil
	install func(*life, []*localnet.Node) // before the nodes start; may be nil
	prepare func(*life, []*localnet.Node) // on the healthy ledger; may be nil
	inject  func(_ *life, _ []*localnet.Node, amount int)
}

// takesAVoter is the group of incidents that take a voter's data or place. Two of those can leave nothing to repair from.
const takesAVoter = "takes a voter"

var incidents = []*incident{
	{name: "upgrade", isFirst: true, needs: func(t testing.TB) { releasedProgram(t) },
		install: (*life).installPreviousRelease, prepare: (*life).upgradeAllButOne, inject: (*life).upgradeTheLast},
	{name: "new-keys", prepare: (*life).proposeKeys, inject: (*life).approve},
	{name: "leave", group: takesAVoter, prepare: (*life).proposeToLeave, inject: (*life).approve},
	{name: "kill", amountMax: 3, inject: (*life).killSome},
	{name: "freeze", amountMax: 2, inject: (*life).freezeSome},
	{name: "kill-witness", inject: (*life).killWitness},
	{name: "cut", group: "cut", install: (*life).installLinks, inject: (*life).cutOff},
	{name: "one-way-cut", amountMax: 2, group: "cut", install: (*life).installLinks, inject: (*life).cutOneWay},
	{name: "lost-index", inject: (*life).loseIndex},
	{name: "full-disk", install: (*life).installSmallDisk, inject: (*life).fillDisk},
	{name: "wrong-clock", group: "clock", needs: func(t testing.TB) { shiftableProgram(t) }, inject: (*life).setClockAhead},
	{name: "clock-jump", amountMax: 2, group: "clock", needs: func(t testing.TB) { shiftableProgram(t) },
		install: (*life).installShiftableClocks, inject: (*life).jumpClock},
	{name: "blocked-log", amountMax: 3, install: (*life).installLogCollectors, inject: (*life).blockLogs},
	{name: "short-answers", inject: (*life).cutAnswersShort},
	{name: "lost-disk", amountMax: 2, group: takesAVoter, prepare: (*life).backUp, inject: (*life).loseDisk},
	{name: "deleted-data", amountMax: 2, group: takesAVoter, prepare: (*life).backUp, inject: (*life).deleteData},
	{name: "two-lost-disks", amountMax: 2, group: takesAVoter, prepare: (*life).backUp, inject: (*life).loseTwoDisks},
	{name: "restore-beside", amountMax: 3, group: takesAVoter, prepare: (*life).backUp, inject: (*life).restoreBeside},
	{name: "frozen-leader-beside", group: takesAVoter, prepare: (*life).backUp, inject: (*life).restoreBesideFrozenLeader},
	{name: "runs-twice", amountMax: 2, group: takesAVoter, isFirst: true, inject: (*life).runLeaderTwice},
	{name: "old-image", amountMax: 2, group: takesAVoter, prepare: (*life).takeImage, inject: (*life).putImageBack},
	{name: "old-image-unseen", amountMax: 6, group: takesAVoter, isFirst: true, inject: (*life).putImageBackUnseen},
	{name: "image-and-tickets", amountMax: 3, group: takesAVoter, isFirst: true, inject: (*life).putImageBackAroundTickets},
}

// strike is an incident with its victims.
type strike struct {
	*incident
	order  []int // of the nodes
	amount int
}

func (s strike) victims(nodes []*localnet.Node) (ordered []*localnet.Node) {
	for _, at := range s.order {
		ordered = append(ordered, nodes[at])
	}
	return ordered
}

func (s strike) describe(nodes []*localnet.Node) string {
	return fmt.Sprintf("%s(%s, %d)", s.name, nodes[s.order[0]].Member.Node, s.amount)
}

// plan is all that a seed decides.
type plan struct {
	seed    uint64
	strikes []strike
	// isReckless lets an operator stop waiting although its node was put back from an image.
	isReckless bool
	audited    []int // the nodes that the auditor reads
}

func drawPlan(seed uint64) plan {
	random := rand.New(rand.NewPCG(seed, 0))
	p := plan{seed: seed, isReckless: random.IntN(4) > 0, audited: []int{0, 1, 2}}
	for count := 2 + random.IntN(3); len(p.strikes) < count; {
		kind := incidents[random.IntN(len(incidents))]
		s := strike{incident: kind, order: random.Perm(3), amount: 1 + random.IntN(max(1, kind.amountMax))}
		if !slices.ContainsFunc(p.strikes, s.excludes) {
			p.strikes = append(p.strikes, s)
		}
	}
	slices.SortStableFunc(p.strikes, func(a, b strike) int { return a.rank() - b.rank() })

	// Half of the auditors read only one node, which an incident strikes. A node that leaves would end their audit.
	if random.IntN(2) == 0 && p.strike("leave") == nil {
		s := &p.strikes[random.IntN(len(p.strikes))]
		if lie := p.strike("short-answers"); lie != nil {
			s = lie
		}
		p.audited = s.order[:1]
	}
	return p
}

func (s strike) rank() int {
	if s.isFirst {
		return slices.Index(incidents, s.incident)
	}
	return len(incidents)
}

func (s strike) excludes(other strike) bool {
	isPair := func(a, b string) bool { return s.name == a && other.name == b || s.name == b && other.name == a }
	// An association can have only one open proposal, and nobody puts an image back onto a full disk.
	isImpossible := isPair("new-keys", "leave") || isPair("full-disk", "old-image") || isPair("full-disk", "old-image-unseen") ||
		isPair("full-disk", "image-and-tickets")
	// The last release has no shiftable clock. A node that runs twice sets the addresses itself.
	isImpossible = isImpossible || isPair("upgrade", "clock-jump") ||
		isPair("runs-twice", "cut") || isPair("runs-twice", "one-way-cut")
	return s.incident == other.incident || s.group != "" && s.group == other.group || isImpossible
}

func (p plan) strike(name string) *strike {
	if at := slices.IndexFunc(p.strikes, func(s strike) bool { return s.name == name }); at >= 0 {
		return &p.strikes[at]
	}
	return nil
}

func (p plan) describe(nodes []*localnet.Node) string {
	var parts []string
	for _, s := range p.strikes {
		parts = append(parts, s.describe(nodes))
	}
	return fmt.Sprintf("%s; reckless %t, audited %v", strings.Join(parts, " "), p.isReckless, p.audited)
}

// disturb notes that the leader may fail to reach a node, so that a copy may rightly take its vote.
func (l *life) disturb(nodes ...*localnet.Node) {
	for _, node := range nodes {
		l.machines[node].wasDisturbed, l.machines[node].mustKeepVote = true, false
	}
}

func (l *life) kill(node *localnet.Node) {
	m := l.machines[node]
	m.isStopped = m.isStopped || node.Running()
	m.isFrozen = false
	node.Kill()
	l.disturb(node)
}

// restartUnlessAway restarts a node if its operator is present.
func (l *life) restartUnlessAway(node *localnet.Node) {
	if !l.machines[node].isAway {
		l.stop(node)
		l.start(node)
	}
}

func (l *life) installPreviousRelease(nodes []*localnet.Node) {
	for _, node := range nodes {
		node.Program = releasedProgram(l.t)
	}
}

func (l *life) upgradeAllButOne(nodes []*localnet.Node) {
	for _, node := range nodes[1:] {
		l.upgradeTheLast([]*localnet.Node{node}, 0)
		l.must(node.WaitReady(l.ctx))
		l.deal()
	}
}

// upgradeTheLast does not wait for the node, so the next incident meets its start.
func (l *life) upgradeTheLast(nodes []*localnet.Node, _ int) {
	nodes[0].Program = ""
	l.restartUnlessAway(nodes[0])
}

func (l *life) proposeKeys(nodes []*localnet.Node) {
	l.shell("custodyd init keys --dir " + nodes[0].IdentityDir())
	l.restartUnlessAway(nodes[0])
	l.must(nodes[0].WaitReady(l.ctx))
	l.propose(nodes, "propose --identity "+nodes[0].IdentityDir())
}

func (l *life) proposeToLeave(nodes []*localnet.Node) {
	l.propose(nodes, "leave")
	l.leaver = nodes[0]
}

// propose has the first association propose a change, which the second is to approve.
func (l *life) propose(nodes []*localnet.Node, command string) {
	printed := l.shell(l.asClerk(nodes[0], "gov "+command+" --wait final --yes -o json"))
	proposal := regexp.MustCompile(`"event(?:_id)?": "([0-9a-f]{64})"`).FindStringSubmatch(printed)
	l.approval = func() {
		// A refusal means that an earlier approval was recorded. During the storm, the outcome may be unknown.
		code, printed := l.run(l.asClerk(nodes[1], "gov approve "+proposal[1]+" --yes --timeout 2s"))
		l.tell("%s approves, with exit code %d", nodes[1].Member.Node, code)
		if code == exitFault && !l.mayLose {
			l.violate(fairVerdict, "the clerk's program accuses an honest ledger:\n%s", printed)
		}
	}
}

func (l *life) approve([]*localnet.Node, int) { l.approval() }

func (l *life) killSome(nodes []*localnet.Node, count int) {
	for _, node := range nodes[:count] {
		l.kill(node)
		l.machines[node].isAway = true
	}
}

func (l *life) freezeSome(nodes []*localnet.Node, count int) {
	for _, node := range nodes[:count] {
		if node.Running() && node.Signal(syscall.SIGSTOP) == nil {
			l.machines[node].isFrozen, l.machines[node].isAway = true, true
			l.disturb(node)
		}
	}
}

func (l *life) killWitness([]*localnet.Node, int) { l.auditing.kill() }

// installLinks pins the nodes' addresses, so a life without cuts does without it: a copy could never take over.
func (l *life) installLinks(nodes []*localnet.Node) {
	for _, from := range nodes {
		lines := "peer_addresses:\n"
		for _, to := range l.others(from) {
			over := &link{}
			l.links[route{from, to}] = over
			address, err := proxy(l.ctx, to.PeerAddress, over, over)
			l.must(err)
			lines += fmt.Sprintf("  %s: %s\n", to.Member.Node, address)
		}
		l.must(from.Configure(lines))
	}
}

const (
	outgoing = 1
	incoming = 2
)

func (l *life) cutOff(nodes []*localnet.Node, _ int) {
	l.cutOneWay(nodes, outgoing)
	l.cutOneWay(nodes, incoming)
}

// cutOneWay blocks the connections that a node opens, or those that it accepts, as a firewall rule does.
func (l *life) cutOneWay(nodes []*localnet.Node, direction int) {
	for _, peer := range nodes[1:] {
		blocked := route{nodes[0], peer}
		if direction == incoming {
			blocked = route{peer, nodes[0]}
		}
		l.links[blocked].set(quality{cut: true})
	}
	l.disturb(nodes...)
}

// loseIndex deletes the advisory index before the node is stopped, instead of afterward.
func (l *life) loseIndex(nodes []*localnet.Node, _ int) {
	l.must(os.RemoveAll(filepath.Join(nodes[0].DataDir(), "advisories")))
	l.deal()
	l.restartUnlessAway(nodes[0])
}

// smallDiskRoom is the size of a small disk while it is not full.
const smallDiskRoom = 1 << 30

func (l *life) installSmallDisk(nodes []*localnet.Node) {
	node := nodes[0]
	if err := mountSmall(l.t, node.Dir(), smallDiskRoom); err != nil {
		suitetest.Missing(l.t, "no small file system can be mounted here: %v", err)
	}
	l.must(os.Symlink(filepath.Join(l.machines[node].dir, "log"), node.LogPath())) // the journal is on another disk
	l.must(node.Configure("limits: {disk_reserve_bytes: 4194304}\n"))
	l.shell("fallocate --length 16M " + filepath.Join(node.Dir(), "ballast"))
}

func resizeDisk(node *localnet.Node, bytes uint64) error {
	return syscall.Mount("", node.Dir(), "", syscall.MS_REMOUNT, fmt.Sprint("size=", bytes))
}

// fillDisk shrinks the disk to its content, which takes no time.
func (l *life) fillDisk(nodes []*localnet.Node, _ int) {
	l.await("the disk cannot be shrunk", func() bool {
		free, size, err := store.DiskSpace(nodes[0].Dir())
		l.must(err)
		return resizeDisk(nodes[0], size-free) == nil // it fails if the node has written more meanwhile
	})
	l.machines[nodes[0]].isFull = true
	l.disturb(nodes[0])
}

func (l *life) cutAnswersShort([]*localnet.Node, int) { l.auditing.isLying.Store(true) }

func (l *life) backupPath(node *localnet.Node) string {
	return filepath.Join(l.machines[node].dir, "backup")
}

func (l *life) backUp(nodes []*localnet.Node) {
	for _, node := range nodes {
		l.shell(fmt.Sprintf("custodyd backup --config %s --to %s", node.ConfigPath(), l.backupPath(node)))
	}
}

const withItsBackup = 2

// loseDisk ends with a start, as systemd would try it.
func (l *life) loseDisk(nodes []*localnet.Node, amount int) {
	node, m := nodes[0], l.machines[nodes[0]]
	l.kill(node)
	l.must(node.Wipe())
	m.hasNoData = true
	if amount == withItsBackup {
		l.must(os.RemoveAll(l.backupPath(node)))
	}
	if m.isFull {
		l.enlargeDisk(node) // the new disk is empty
	}
	l.restartUnlessAway(node)
}

// deleteData deletes the data folder under a node. A node that serves must notice, and end by itself.
func (l *life) deleteData(nodes []*localnet.Node, amount int) {
	node := nodes[0]
	if !l.machines[node].isFrozen && l.ownStatus(node).Condition == "serving" {
		l.await("the data folder cannot be deleted", func() bool { return os.RemoveAll(node.DataDir()) == nil })
		l.eventually(trueHealth, patienceOfOracle, func() string {
			if node.Running() {
				return node.Member.Node + " runs without its data folder"
			}
			return ""
		})
	}
	l.loseDisk(nodes, amount)
}

const whileTheThirdIsDown = 2

func (l *life) loseTwoDisks(nodes []*localnet.Node, amount int) {
	if amount == whileTheThirdIsDown {
		l.kill(nodes[2])
		l.deal()
	}
	l.mayLose = true
	l.kill(nodes[1])
	l.loseDisk(nodes, 0)
	l.loseDisk(nodes[1:], 0)
}

const (
	whileTheNodeRestarts = 2
	whileTheNodeIsFrozen = 3
)

// takeoverTime is ample for a copy to take the place of a frozen node. Other incidents may prevent the takeover.
const takeoverTime = 20 * time.Second

// restoreBeside tests a backup in the way that the runbook forbids, and overrides the command's refusal.
func (l *life) restoreBeside(nodes []*localnet.Node, amount int) {
	node, m := nodes[0], l.machines[nodes[0]]
	copied := l.spareFor(node)
	l.shell(fmt.Sprintf("custodyd restore --config %s --from %s --replace", copied.config, l.backupPath(node)))
	l.startCopy(node, copied)
	m.mustKeepVote = !m.wasDisturbed
	switch amount {
	case whileTheNodeRestarts:
		l.kill(node)
	case whileTheNodeIsFrozen:
		l.freezeSome(nodes, 1)
		copyServes := func() bool {
			code, _ := l.run("custodyd status --timeout 2s --config " + copied.config)
			return code == 0
		}
		for until := time.Now().Add(takeoverTime); time.Now().Before(until) && !copyServes(); {
			pass(l.ctx, drillPause)
		}
	}
}

func (l *life) restoreBesideFrozenLeader(nodes []*localnet.Node, _ int) {
	l.restoreBeside(l.leaderFirst(nodes), whileTheNodeIsFrozen)
}

// leaderFirst moves the leader to the front, if a node leads.
func (l *life) leaderFirst(nodes []*localnet.Node) []*localnet.Node {
	rows := l.askStatus("--genesis " + l.GenesisPath())
	ordered := slices.Clone(nodes)
	if at := slices.IndexFunc(nodes, func(node *localnet.Node) bool { return rows[node].State == "leader" }); at >= 0 {
		ordered[0], ordered[at] = ordered[at], ordered[0]
	}
	return ordered
}

// startCopy runs a node's copy on its spare machine, until endCopy.
func (l *life) startCopy(node *localnet.Node, copied *spare) {
	log, err := os.Create(filepath.Join(l.machines[node].dir, "copy.log"))
	l.must(err)
	defer log.Close()
	process := exec.CommandContext(l.ctx, programtest.Path(l.t, "custodyd"), "run", "--config", copied.config)
	process.Stdout, process.Stderr = log, log
	l.must(process.Start())
	l.stopCopy = func() {
		_ = process.Process.Kill() // it may have ended by itself
		_ = process.Wait()
	}
}

func (l *life) endCopy() {
	if l.stopCopy != nil {
		l.stopCopy()
		l.stopCopy = nil
	}
}

// takeImage copies the disk of a running machine, as a hypervisor does.
func (l *life) takeImage(nodes []*localnet.Node) {
	l.must(nodes[0].Signal(syscall.SIGSTOP))
	l.await("the disk cannot be copied", func() bool { // a thread may finish its system call after the signal
		_, err := shell(l.t, fmt.Sprintf("rm -rf %[2]s/image && cp -a %[1]s %[2]s/image && diff -rq -x '*.sock' %[1]s %[2]s/image", nodes[0].Dir(), l.machines[nodes[0]].dir))
		return err == nil
	})
	l.must(nodes[0].Signal(syscall.SIGCONT))
}

const withItsIdentity = 2

func (l *life) putImageBack(nodes []*localnet.Node, amount int) {
	node, m := nodes[0], l.machines[nodes[0]]
	l.kill(node)
	folders := "data"
	if amount == withItsIdentity {
		folders += " identity"
	}
	l.shell(fmt.Sprintf("for f in %s; do rm -r %s/$f && cp -a %s/image/$f %[2]s; done", folders, node.Dir(), m.dir))
	l.imaged, m.isPutBack = node, true
	l.trading.beginEpoch()
	l.restartUnlessAway(node)
}

// putImageBackUnseen puts an image back while the only peer that knows better is away. Two nodes first make some
// entries final without the third. A reckless operator then forks the ledger, and the dealers go on trading.
func (l *life) putImageBackUnseen(nodes []*localnet.Node, firstLength int) {
	witnessOfIt, laggard := nodes[1], nodes[2]
	l.awaitWitnessedWrite()
	l.kill(laggard)
	l.takeImage(nodes)
	for range firstLength {
		l.awaitFinalWriteOfTwo()
	}
	l.deal()
	l.killSome([]*localnet.Node{witnessOfIt}, 1)
	l.putImageBack(nodes, withItsIdentity)
	l.giveFirstAid()
}

func (l *life) awaitFinalWriteOfTwo() {
	l.eventually(trueHealth, patienceOfOracle, func() string {
		if _, isFinal := l.write(l.stone(), l.Nodes()...); !isFinal {
			return "two nodes make nothing final"
		}
		return ""
	})
}

// The moments of an absence at which an image is taken.
const (
	beforeTickets = iota + 1
	duringTickets
	afterTickets
)

// putImageBackAroundTickets takes an image before, during or after a node's ticket. Later, that node makes entries final
// which its former holder misses. The image then meets only that holder, whose word must not let it start.
func (l *life) putImageBackAroundTickets(nodes []*localnet.Node, moment int) {
	victim, holder, absent := nodes[0], nodes[1], nodes[2]
	takeImageAt := func(now int) {
		if now == moment {
			l.takeImage(nodes)
		}
	}

	// 1. The two survivors get tickets, and the victim restarts without an operator.
	l.awaitWitnessedWrite()
	takeImageAt(beforeTickets)
	l.kill(absent)
	l.awaitHolders(victim, holder)
	l.awaitHolders(holder, victim)
	takeImageAt(duringTickets)
	l.kill(victim)
	l.start(victim)
	l.awaitFinalWriteOfTwo()

	// 2. The absent node returns, and goes on with the victim.
	l.start(absent)
	l.must(absent.WaitReady(l.ctx))
	l.awaitHolders(victim)
	l.awaitHolders(holder)
	takeImageAt(afterTickets)
	l.kill(holder)
	l.awaitFinalWriteOfTwo()
	l.deal()

	// 3. The image meets the holder. Only a reckless operator gets it past its wait.
	l.killSome([]*localnet.Node{absent}, 1)
	l.putImageBack(nodes, withItsIdentity)
	l.start(holder)
	l.eventually(oneHistory, patienceOfOracle, func() string {
		if row := l.ownStatus(victim); !slices.Equal(row.WaitsFor, []string{absent.Member.Node}) && victim.Running() {
			return fmt.Sprintf("the image does not wait for the only node that knows better: %+v", row)
		}
		return ""
	})
	l.giveFirstAid()
}

// thawTime is ample for a thawed node to notice that its leader no longer calls it.
const thawTime = 3 * time.Second

// endStorm ends the causes that no operator of a node can end.
func (l *life) endStorm() {
	l.tell("the storm ends")
	l.isStorm = false
	for _, over := range l.links {
		over.set(quality{})
	}
	for node, m := range l.machines {
		if m.isFrozen {
			l.must(node.Signal(syscall.SIGCONT))
			if l.stopCopy != nil {
				// For a moment, a thawed node still trusts its old leader. Its operator must not look only then.
				pass(l.ctx, thawTime)
			}
		}
		m.isFrozen, m.isAway = false, false
		if m.collector != nil && m.collector.isBlocked.Swap(false) && !node.Running() {
			m.isStopped = true // its exit message may have been dropped
		}
	}
	l.endCopy()
	l.auditing.isLying.Store(false)
}
