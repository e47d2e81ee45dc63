package localnet_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// The operators in this file decide by `custodyd status`, the alarms and the exit messages. Beyond that, each knows
// what was done to its own machine, and can call the others to ask the same.

// repairs are the steps that a search counts.
var repairs = []string{
	"start", "stop-waiting", "stop-waiting-recklessly", "free-disk", "set-clock", "restore", "rejoin", "rejoin-old-copy", "keep-ledger",
	"recover", "recover-fork", "file-dropped", "settle-finding", "give-up",
}

func (l *life) did(repair string, where string) {
	l.tell("repair %s at %s", repair, where)
	l.counts.add(repair)
}

// Exit codes of custody and custody-audit.
const (
	exitLocal = 1
	exitFault = 5
)

// callDeadline is ample for a command that has a timeout of a few seconds.
const callDeadline = 45 * time.Second

// run runs a command line that may fail, but must end with an exit code of its own.
func (l *life) run(line string) (code int, printed string) {
	printed, err := shell(l.t, fmt.Sprintf("timeout %d env %s", int(callDeadline.Seconds()), line))
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code = exit.ExitCode()
	} else {
		l.must(err)
	}
	if code < 0 || code > exitFault {
		l.violate(noSilence, "exit code %d from %s\n%s", code, line, printed)
	}
	return code, printed
}

// decodeFirst reads the JSON value with which a command's output begins.
func decodeFirst(printed string, into any) error {
	return json.NewDecoder(strings.NewReader(printed[max(0, strings.IndexAny(printed, "[{")):])).Decode(into)
}

func (l *life) writeGovernanceKeys() {
	passphrase := []byte("made up")
	l.must(os.WriteFile(filepath.Join(l.desk, "passphrase"), passphrase, 0o600))
	for _, node := range l.Nodes() {
		key := keyfile.Key{Private: node.Governance, Party: ledger.NewPartyID(node.Governance.Public().ID())}
		l.must(keyfile.Create(filepath.Join(l.desk, node.Member.Node+".key"), key, passphrase, keyfile.Options{WorkFactor: 2}))
	}
}

// asClerk returns the line of a command of a node's association.
func (l *life) asClerk(node *localnet.Node, command string) string {
	return fmt.Sprintf("custody %s --genesis %s --key %s/%s.key --passphrase-file %[3]s/passphrase", command, l.GenesisPath(), l.desk, node.Member.Node)
}

// statusRow is one server in `custodyd status -o json`.
type statusRow struct {
	Address, Condition, State string
	WaitsFor                  []string `json:"waits_for"`
	Reasons, Alarms           []string
}

func (r statusRow) hasAlarm(kinds ...string) bool {
	return slices.ContainsFunc(r.Alarms, func(alarm string) bool {
		kind, _, _ := strings.Cut(alarm, ":")
		return slices.Contains(kinds, kind)
	})
}

// disagrees reports whether the node says that another node has another history.
func (r statusRow) disagrees() bool { return r.hasAlarm("head_blocks", "head_differs", "convicted") }

// askStatus returns the rows of the nodes' own machines. A node without a row is unreachable.
func (l *life) askStatus(flags string) map[*localnet.Node]statusRow {
	_, printed := l.run("custodyd status -o json --timeout 2s " + flags)
	var rows []statusRow
	if err := decodeFirst(printed, &rows); err != nil {
		l.violate(trueHealth, "custodyd status %s gives no table: %v\n%s", flags, err, printed)
	}
	byNode := map[*localnet.Node]statusRow{}
	for _, node := range l.Nodes() {
		byNode[node] = statusRow{Condition: "unreachable"}
		if at := slices.IndexFunc(rows, func(r statusRow) bool { return r.Address == node.ClientAddress }); at >= 0 {
			byNode[node] = rows[at]
		}
	}
	return byNode
}

// ownStatus is what a node's operator sees of that node.
func (l *life) ownStatus(node *localnet.Node) statusRow {
	return l.askStatus("--config " + node.ConfigPath())[node]
}

func (l *life) start(node *localnet.Node) {
	log, _ := l.readLog(node)
	m := l.machines[node]
	m.logStart, m.isStopped = len(log), false
	l.must(node.Start())
}

// stop demands that a node ends on SIGTERM. A node that was about to end by itself, or whose disk is full, may give its
// own exit status.
func (l *life) stop(node *localnet.Node) {
	if !node.Running() {
		return
	}
	l.disturb(node)
	err := node.Stop(l.ctx)
	l.machines[node].isStopped = true
	mayFail := l.isStorm || l.mayLose || l.machines[node].isFull
	if err != nil && (!mayFail || strings.Contains(err.Error(), "did not end")) {
		l.violate(repairWorks, "%v", err)
	}
}

// follow types the commands of one section of the runbook. The next look at the status replaces the waits for /readyz.
func (l *life) follow(node *localnet.Node, heading string) {
	typist := &operator{network: l.network, node: node, dir: l.machines[node].dir}
	_, err := os.Stat(node.DataDir())
	isFolderGone := err != nil
	for _, line := range commandsOf(l.t, "docs/association/runbook.md")[heading] {
		line = strings.TrimPrefix(strings.TrimPrefix(line, "sudo "), "-u custodyd ")
		switch program, _, _ := strings.Cut(line, " "); {
		case line == "systemctl stop custodyd":
			l.stop(node)
		case line == "systemctl start custodyd":
			l.start(node)
		case program == "curl", isFolderGone && (program == "mv" || program == "cp"):
		default:
			typist.types(line)
		}
	}
}

// firstAidLooks is enough to start a node, to read why it has ended, to repair it, and to end its wait.
const firstAidLooks = 5

func (l *life) giveFirstAid() {
	for range firstAidLooks {
		l.attendAll()
		pass(l.ctx, drillPause)
	}
}

// forkNoticeTime is ample for nodes that reach each other to notice that they have two histories.
const forkNoticeTime = 6 * time.Second

// repair has everybody work until no node has a problem or an alarm. An incident that outlasts the time has no next step.
func (l *life) repair() {
	lastTrouble := time.Now()
	look := func() string {
		rows := l.attendAll()
		var problems []string
		allServe := true
		for _, node := range l.members() {
			row, m := rows[node], l.machines[node]
			allServe = allServe && row.Condition == "serving"
			if row.Condition != "serving" || len(row.Alarms) > 0 || m.isFull || m.hasWrongClock {
				problems = append(problems, fmt.Sprintf("%s is %+v, with the machine %+v", node.Member.Node, row, *m))
			}
		}
		if allServe {
			l.attendAuditor()
			l.write(l.stone(), l.members()...) // some alarms end only with the next checkpoint
		}
		if len(problems) > 0 {
			lastTrouble = time.Now()
		} else if l.mayLose && time.Since(lastTrouble) < forkNoticeTime {
			return "the nodes may not have compared their histories yet"
		}
		return strings.Join(problems, "\n")
	}
	l.eventually(repairWorks, recoveryTimeout, look)
	l.awaitWitnessedWrite()
	if l.approval != nil {
		l.approval()
		l.approval = nil
		l.eventually(repairWorks, recoveryTimeout, look)
	}
}

// attendAll has each operator who is present look at its node and take at most one step. It returns what they saw.
func (l *life) attendAll() map[*localnet.Node]statusRow {
	rows := map[*localnet.Node]statusRow{}
	present := slices.DeleteFunc(slices.Clone(l.Nodes()), func(node *localnet.Node) bool { return l.machines[node].isAway })
	for _, node := range present {
		if l.machines[node].isStopped {
			l.did("start", node.Member.Node)
			l.start(node)
		}
	}
	var ended []*localnet.Node
	for _, node := range present {
		if !node.Running() {
			ended = append(ended, node)
		}
		rows[node] = l.ownStatus(node)
	}
	if !l.isStorm && l.recoverIfNeeded(rows) {
		return nil
	}
	for _, node := range present {
		if slices.Contains(ended, node) {
			l.answerExit(node, rows)
		} else {
			l.answerStatus(node, rows)
		}
	}
	return rows
}

func (l *life) answerStatus(node *localnet.Node, rows map[*localnet.Node]statusRow) {
	own, m, name := rows[node], l.machines[node], node.Member.Node
	if own.Condition == "serving" {
		m.isPutBack, m.hasNoData = false, false
	}
	anyClockAlarm := slices.ContainsFunc(l.Nodes(), func(n *localnet.Node) bool { return rows[n].hasAlarm("clock") })
	switch {
	case own.Condition == "waiting":
		l.decideOnWaiting(node, own.WaitsFor)
	case own.hasAlarm("holder_silent") && !own.hasAlarm("disk_full", "disk_low"):
		l.decideOnWaiting(node, l.status(node).GetPeers().GetBoundTo())
	case own.Condition == "replaced" && l.stopCopy == nil:
		l.did("keep-ledger", name)
		l.stop(node)
		l.enlargeDisk(node)
		l.shell("custodyd rejoin --keep-ledger --config " + node.ConfigPath())
		l.start(node)
	case own.hasAlarm("disk_full", "disk_low"):
		l.freeDisk(node)
	case anyClockAlarm && m.hasWrongClock:
		l.did("set-clock", name)
		l.shiftClock(node, 0)
		l.restartUnlessAway(node)
	case own.hasAlarm("entries_dropped"):
		// The alarm outlasts its files by a moment.
		if files, _ := filepath.Glob(filepath.Join(node.DataDir(), "evidence", "dropped-*")); len(files) > 0 {
			l.did("file-dropped", name)
			l.shell(fmt.Sprintf("mv %s %s", strings.Join(files, " "), m.dir))
		}
	}
}

// decideOnWaiting follows "A node that waits for a peer", except that a reckless operator ignores its table.
func (l *life) decideOnWaiting(node *localnet.Node, awaited []string) {
	isUnsafe := l.machines[node].isPutBack
	if isUnsafe && !(l.plan.isReckless && l.isStorm) {
		return
	}
	for _, peer := range l.others(node) {
		staysDown := l.machines[peer].isAway || !peer.Running()
		if !slices.Contains(awaited, peer.Member.Node) || !staysDown {
			continue
		}
		l.mayLose = l.mayLose || isUnsafe
		// The command fails if the wait has ended meanwhile.
		if code, _ := l.run(fmt.Sprintf("custodyd stop-waiting %s --config %s", peer.Member.Node, node.ConfigPath())); code != 0 {
			continue
		}
		if isUnsafe {
			l.did("stop-waiting-recklessly", node.Member.Node)
		} else {
			l.did("stop-waiting", node.Member.Node)
		}
	}
}

func (l *life) freeDisk(node *localnet.Node) {
	if l.machines[node].isFull {
		l.did("free-disk", node.Member.Node)
		l.follow(node, "Disk full")
		l.enlargeDisk(node)
	}
}

func (l *life) enlargeDisk(node *localnet.Node) {
	if m := l.machines[node]; m.isFull {
		l.must(resizeDisk(node, smallDiskRoom))
		m.isFull = false
	}
}

// answerExit does what the last lines of a node's log say.
func (l *life) answerExit(node *localnet.Node, rows map[*localnet.Node]statusRow) {
	m, name := l.machines[node], node.Member.Node
	log, isComplete := l.readLog(node)
	if !isComplete {
		return
	}
	message := lastLines(log[m.logStart:], 3)
	othersServe := !slices.ContainsFunc(l.others(node), func(n *localnet.Node) bool { return rows[n].Condition != "serving" })
	_, backupErr := os.Stat(l.backupPath(node))
	switch {
	case rows[node].Condition == "forked":
		// Every fork of a life has two final histories, so the other nodes must show that too. See recoverIfNeeded.
	case strings.Contains(message, "Free some space"):
		l.freeDisk(node)
		l.start(node)
	case rows[node].Condition == "old-copy", strings.Contains(message, "If most nodes have the newer ledger"):
		if othersServe {
			l.endCopy() // `rejoin` refuses while a copy answers
			l.did("rejoin-old-copy", name)
			l.follow(node, "Rejoin")
			m.isPutBack = false
		}
	case strings.Contains(message, "`custodyd rejoin`") && m.hasNoData && backupErr == nil:
		l.did("restore", name)
		l.enlargeDisk(node)
		l.follow(node, "Restore")
	case strings.Contains(message, "`custodyd rejoin`") && m.hasNoData:
		l.did("rejoin", name)
		l.enlargeDisk(node)
		l.follow(node, "Rejoin")
	default:
		l.violate(repairWorks, "%s has ended, and its message gives no step that fits:\n%s", name, message)
	}
}

// recoverIfNeeded signs a recovery if the nodes show two final histories, if a node that ran twice has left two
// histories, or if two nodes have lost their data.
func (l *life) recoverIfNeeded(rows map[*localnet.Node]statusRow) bool {
	var forked, alarmed, restored, disagreeing int
	for node, row := range rows {
		switch {
		case row.Condition == "forked" && !node.Running():
			forked++
		case l.machines[node].hasNoData && row.Condition != "unreachable" && row.Condition != "serving":
			restored++
		case row.hasAlarm("recall", "entries_lost"):
			alarmed++
		case row.disagrees():
			disagreeing++
		}
	}
	switch {
	case l.ranTwice && forked+disagreeing > 0:
		l.recoverLedger(l.prepareAfterFork)
		l.ranTwice = false
	case forked > 1, forked == 1 && alarmed > 0:
		l.recoverLedger(l.prepareAfterFork)
		l.hadFork = true
	case restored > 1:
		l.recoverLedger(l.prepareAfterLoss)
	default:
		return false
	}
	return true
}

// recoverLedger stops all nodes, has a record prepared and signed, and begins the recovery.
func (l *life) recoverLedger(prepare func(record string)) {
	for _, node := range l.members() {
		l.stop(node)
		l.enlargeDisk(node) // a recovery needs room for a second copy
	}
	record := filepath.Join(l.desk, "recovery.txt")
	prepare(record)
	for _, node := range l.members()[:2] {
		l.shell(l.asClerk(node, "gov sign "+record+" --yes"))
	}
	for _, node := range l.members() {
		l.shell(fmt.Sprintf("custodyd recover begin %s --config %s", record, node.ConfigPath()))
		l.machines[node].isPutBack, l.machines[node].hasNoData = false, false
	}
	l.trading.beginEpoch()
	for _, node := range l.members() {
		l.start(node)
	}
}

func (l *life) prepareLine(node *localnet.Node, record string) string {
	line := fmt.Sprintf("custodyd recover prepare --config %s -o %s", node.ConfigPath(), record)
	for _, other := range l.members() {
		if other != node {
			line += " --keep " + other.Member.Node
		}
	}
	return line
}

// prepareAfterFork keeps the history that became final first. The command refuses a node without its newest receipt.
func (l *life) prepareAfterFork(record string) {
	receipt := l.saveFirstHistorysReceipt()
	var refusals string
	for _, node := range l.Nodes() {
		code, printed := l.run(l.prepareLine(node, record) + " --fork --checkpoint " + receipt)
		if code == 0 {
			l.did("recover-fork", node.Member.Node)
			return
		}
		refusals += printed
	}
	l.violate(oneHistory, "no node can continue the first history:\n%s", refusals)
}

// prepareAfterLoss prepares at the surviving node, with the backups and with what the dealers and the auditor hold.
func (l *life) prepareAfterLoss(record string) {
	survivor := l.Nodes()[slices.IndexFunc(l.Nodes(), func(n *localnet.Node) bool { return !l.machines[n].hasNoData })]
	line := l.prepareLine(survivor, record) + " --checkpoint " + l.saveFirstHistorysReceipt()
	if l.auditing.savedHead().Size > 0 {
		line += " --checkpoint " + l.auditing.path(savedCheckpoint)
	}
	for _, lost := range l.others(survivor) {
		line += " --from " + l.backupPath(lost)
	}
	l.did("recover", survivor.Member.Node)
	l.shell(line)
}
