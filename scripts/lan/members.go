package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// pauseMax is for how long a change of members may hold up writes.
const pauseMax = 2 * time.Second

// life is that of one ledger, from its founding by the previous release to its recovery.
type life struct {
	*drill
	members  []*host
	readers  string // lists the auditor
	load     *exec.Cmd
	toLoad   io.WriteCloser
	fromLoad *json.Decoder
	figures  strings.Builder
	slow     error
}

func runMembers(ctx context.Context, programs, released, guides string) error {
	n, err := newNetwork(programs)
	if n != nil {
		defer n.close()
	}
	found, foundErr := os.ReadFile(filepath.Join(guides, "found.md"))
	members, membersErr := os.ReadFile(filepath.Join(guides, "members.md"))
	released, pathErr := filepath.Abs(released)
	if err := errors.Join(err, foundErr, membersErr, pathErr); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	runbook := string(found) + string(members)
	l := &life{drill: &drill{day: &day{ctx: ctx, out: os.Stdout}, network: n, runbook: runbook, values: map[string]string{}}}
	l.foundWith(released)
	for _, chapter := range []func(){l.startLoad, l.upgrade, l.grow, l.shrink, l.rotate, l.relocate, l.serveNewcomers, l.loseMost, l.rollBackAll, l.endLoad} {
		if l.err == nil {
			chapter()
		}
	}
	if l.err != nil {
		l.showLogs()
	}
	fmt.Printf("\nwrites  longest pause  step\n%s", &l.figures)
	return cmp.Or(l.err, l.slow)
}

func (l *life) newHost(node, association string) *host {
	h := &host{l.newMachine(node), node, association}
	l.check(errors.Join(h.write("custodyd.yaml", nodeConfiguration), h.write("readers.yaml", l.readers)))
	l.values["NEW"] = node
	return h
}

func (l *life) foundWith(released string) {
	l.tell("Three associations found a ledger with the previous release, and admit a dealer.")
	l.auditor, l.anna = l.newMachine("auditor"), l.newMachine("anna")
	key := l.newKey()
	l.writeKey(l.auditor, "auditor.key", keyfile.Key{Private: key})
	l.readers = readersFile(ledger.KeyText(key.Public()))
	for _, id := range []string{"a", "b", "c"} {
		h := l.newHost("node-"+id, "guild-"+id+".example.org")
		h.programs, l.members = released, append(l.members, h)
	}
	l.follow("Found", cast{"all": l.members, "one": l.members[:1]})
	first := l.members[0].machine
	l.until(first, "custodyd status --genesis genesis.json -o json", contains(`"leader":`))
	l.do(first, "custody policy --genesis genesis.json > mail/first-policy.txt")
	l.do(l.auditor, "cp mail/genesis.json .")
	l.do(l.anna, "cp mail/genesis.json .")
	l.do(l.anna, "custody party request mail/anna.request --name 'Anna Example BV' --country BE --association guild-a.example.org --key dealer.key --work-factor 4 > sheet.txt")
	l.do(first, "custody party admit mail/anna.request --genesis genesis.json --key governance.key --yes")
}

func (l *life) startLoad() {
	self, err := os.Executable()
	l.check(err)
	l.load = l.anna.command(l.ctx, strconv.Quote(self)+" load")
	l.toLoad, err = l.load.StdinPipe()
	reports, pipeErr := l.load.StdoutPipe()
	l.load.Stderr, l.fromLoad = os.Stderr, json.NewDecoder(reports)
	l.check(errors.Join(err, pipeErr, l.load.Start()))
}

func (l *life) endLoad() {
	l.tell("Every write that was ever acknowledged to the load is looked up once more.")
	l.check(errors.Join(l.toLoad.Close(), l.load.Wait()))
}

// step makes a change under load, and gives what the audit says afterwards.
func (l *life) step(what string, change func()) string {
	if l.err != nil {
		return ""
	}
	l.tell(what)
	fmt.Fprintln(l.toLoad)
	change()
	l.settle()
	fmt.Fprintln(l.toLoad)
	var report loadReport
	l.check(l.fromLoad.Decode(&report))
	fmt.Fprintf(&l.figures, "%6d  %11.2f s  %s\n", report.Writes, report.LongestPause.Seconds(), what)
	if report.LongestPause > pauseMax {
		l.slow = fmt.Errorf("writes paused for more than %v", pauseMax)
	}
	return l.audit()
}

// audit trusts only what was known at the founding: the genesis, and the first policy file.
func (l *life) audit() string {
	line := "custody audit --policy mail/first-policy.txt --key auditor.key"
	if len(l.members[0].running) == 0 {
		line += " --node " + l.members[1].address + ":7402"
	}
	return l.expect(l.auditor, 0, line, `(?s).*audit: ok.*`)
}

// settle waits until every running member has today's nodes, and nothing is under way.
func (l *life) settle() {
	for _, h := range l.members {
		if len(h.running) == 0 {
			continue
		}
		l.until(h.machine, "custody gov show --node "+h.address+":7402", func(out string) bool {
			return strings.Count(out, "for clients") == len(l.members) && strings.Contains(out, "node "+h.node+"\n") &&
				!strings.Contains(out, "Under way") && !strings.Contains(out, "Proposed")
		})
	}
}

func (l *life) without(gone ...*host) []*host {
	return slices.DeleteFunc(slices.Clone(l.members), func(h *host) bool { return slices.Contains(gone, h) })
}

// vote casts a proposer and just enough others.
func (l *life) vote(one *host, against ...*host) cast {
	return cast{"one": {one}, "others": l.without(append(against, one)...)[:len(l.members)/2]}
}

// leader waits for one that is not among some.
func (l *life) leader(not ...*host) (leader *host) {
	leader = l.members[0]
	l.until(l.auditor, "custody status", func(out string) bool {
		return slices.ContainsFunc(l.without(not...), func(h *host) bool {
			leader = h
			return regexp.MustCompile(`node ` + h.node + ` at \S+ leader`).MatchString(out)
		})
	})
	return leader
}

func (l *life) upgrade() {
	l.step("Upgrade, one node at a time", func() {
		for _, h := range l.members {
			h.programs = ""
			l.systemctl(h, "restart")
		}
	})
}

func (l *life) grow() {
	for _, id := range []string{"d", "e"} {
		l.step("Add guild-"+id, func() {
			sponsor, h := l.members[len(l.members)-1], l.newHost("node-"+id, "guild-"+id+".example.org")
			roles := l.vote(sponsor)
			roles["new"], l.values["SPONSOR"], l.members = []*host{h}, sponsor.association, append(l.members, h)
			l.follow("Add", roles)
		})
	}
}

func (l *life) shrink() {
	var target *host
	l.step("Set the leader aside", func() {
		aside := l.leader()
		l.values["TARGET"] = aside.node
		l.follow("Set a leader aside", l.vote(l.without(aside)[0], aside))
		l.leader(aside)
	})
	l.step("Expel the next leader while it leads", func() {
		target = l.leader()
		l.do(target.machine, "custody gov export old.members")
		l.values["TARGET"] = target.association
		l.follow("Expel", l.vote(l.without(target)[0], target))
		l.members = l.without(target)
	})
	l.step("The expelled node tries to come back", func() { l.getsNothing(target) })
	l.step("A founder leaves", func() {
		leaver := l.members[0]
		l.follow("Leave", l.vote(leaver))
		l.members = l.without(leaver)
		l.settle()
		l.systemctl(leaver, "stop")
	})
}

func (l *life) getsNothing(h *host) {
	l.expect(h.machine, 2, "custody gov quorum 4 --key governance.key --yes", "FORMER_MEMBER")
	l.systemctl(h, "stop")
	l.do(h.machine, "mv data data.kept")
	l.do(h.machine, "echo members: old.members >> custodyd.yaml")
	if h.node == "node-d" || h.node == "node-e" { // only a founder is still in the genesis
		l.expect(h.machine, 1, "custodyd rejoin --config custodyd.yaml", "was expelled")
		return
	}
	l.do(h.machine, "custodyd rejoin --config custodyd.yaml")
	l.systemctl(h, "start")
	l.until(h.machine, "cat custodyd.log", contains("not among today's members"))
	l.systemctl(h, "stop")
	l.expect(h.machine, 0, "custodyd recover inspect --config custodyd.yaml", "index 0, 1 entries applied")
}

func (l *life) rotate() {
	for _, h := range l.members {
		l.step("Rotate every key of "+h.association+", the governance key from paper", func() {
			l.do(h.machine, "rm governance.key")
			l.follow("A governance key from paper", cast{"one": {h}})
			l.follow("Rotate", l.vote(h))
		})
	}
}

// successor prepares another machine of a member, and puts it in that member's place.
func (l *life) successor(old *host, suffix string) *host {
	h := l.newHost(old.node+suffix, old.association)
	l.follow("After all addresses have changed", cast{"one": {old}, "new": {h}})
	l.do(h.machine, "echo members: mail/"+h.node+".members >> custodyd.yaml")
	l.check(old.give("governance.key", h.machine, "governance.key"))
	l.members[slices.Index(l.members, old)] = h
	return h
}

func (l *life) relocate() {
	l.step("Move a node to another machine and address", func() {
		old := l.members[0]
		h := l.successor(old, "-moved")
		h.node = old.node
		l.follow("Move", cast{"one": {old}, "new": {h}})
	})
	l.step("Replace the leader's machine", func() {
		old := l.leader()
		roles := l.vote(old)
		roles["new"] = []*host{l.successor(old, "2")}
		l.follow("Replace", roles)
		l.settle()
		l.systemctl(old, "stop")
	})
}

// serveNewcomers has a member of which the genesis knows nothing do its daily work.
func (l *life) serveNewcomers() {
	l.tell("An association that joined later invites a dealer, and runs a follower.")
	h := l.members[2]
	l.ravi = l.newMachine("ravi")
	link := l.expect(h.machine, 0, "custody party invite --key governance.key", linkForm.String())
	joining, err := l.begins(l.ravi, "custody join '"+link+"' --name 'Ravi Example Ltd' --country IN --work-factor 4")
	if l.check(err); l.err != nil {
		return
	}
	l.check(l.await("the four words", func() bool { return joining.over() || wordsForm.MatchString(joining.said()) }))
	l.do(h.machine, "custody party admit 'Ravi Example Ltd' --key governance.key --words '"+l.find(joining.said(), wordsForm.String())+"'")
	if l.err == nil || joining.over() {
		l.check(l.ends(joining))
	}
	l.expect(h.machine, 0, "custodyd doctor --config custodyd.yaml | cat", "this node has its keys")
	l.do(h.machine, "custodyd follower add copy --config custodyd.yaml")
	l.check(h.start("custodyd run --config copy/custodyd.yaml", "copy.log"))
	l.until(l.ravi, "custody party show --node "+h.address+":7412", contains(h.association))
}
