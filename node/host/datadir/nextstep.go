package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"syscall"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/replica/follower"
	"github.com/custodyledger/custodyledger/node/store"
)

// WithNextStep makes sure that an error which ends a node names the command to run next.
func WithNextStep(c config.Config, err error) error {
	if err == nil || strings.Contains(err.Error(), "`custodyd ") {
		return err
	}
	return fmt.Errorf("%w. %s", err, nextStep(c, err))
}

func nextStep(c config.Config, err error) string {
	// Some libraries pass on only the text of an error.
	is := func(errno syscall.Errno) bool { return strings.Contains(err.Error(), errno.Error()) }
	const start = "start the node again with `custodyd run`"
	switch {
	case is(syscall.ENOSPC), is(syscall.EDQUOT):
		return fmt.Sprintf("Free some space on the disk of %s, without deleting anything in that folder, and %s", c.DataDir, start)
	case is(syscall.EIO), is(syscall.EROFS), errors.Is(err, consensus.ErrHung):
		// findWayBack would read from that disk, and might keep the process from ending.
		return fmt.Sprintf("Check the disk of %s and %s; on a new disk, that command names the next step", c.DataDir, start)
	case errors.Is(err, consensus.ErrLoopHung):
		return "No damage is known: " + start + ". If it happens again, check the disk, and report it with the log"
	case errors.Is(err, ErrGone):
		return fmt.Sprintf("If %s was only moved or unmounted, put it back and %s. If it is lost, %s", c.DataDir, start, findWayBack(c).refill())
	case errors.Is(err, ErrNoData):
		return findWayBack(c).afterNoData(c)
	case is(syscall.EMFILE):
		return "Allow more open files (`ulimit -n 65536`, or LimitNOFILE in the unit) and " + start
	case errors.Is(err, ErrListen) && errors.Is(err, fs.ErrPermission):
		return "A port below 1024 needs the capability CAP_NET_BIND_SERVICE, which deploy/custodyd.service grants; without systemd, " +
			"run `sudo setcap cap_net_bind_service=+ep` on the program, and " + start
	case errors.Is(err, ErrListen):
		return "End the program that has the port (`ss -ltnp` names it) or configure another address of this machine, and " + start
	case errors.Is(err, fs.ErrPermission):
		return fmt.Sprintf("Give the node's user its files (`chown -R custodyd: %s %s`) and %s", c.DataDir, c.IdentityDir, start)
	case errors.Is(err, store.ErrLocked):
		return "Another process has this data folder; if it is this node, `custodyd status` answers. Stop it first"
	case errors.Is(err, consensus.ErrRunsElsewhere):
		return "Leave this copy stopped. To move the node, stop the other one first, copy its folder anew, and " + start
	case errors.Is(err, store.ErrNewerFormat):
		return "Install the newer release again and " + start
	case IsFork(err):
		return fmt.Sprintf("Keep %s as it is, run `custody audit --data %[1]s`, and call the other associations. "+
			"Follow \"A node that disagrees\" in docs/association/runbook.md before anybody runs `custodyd rejoin`: "+
			"this node may have the only copy of final entries", c.DataDir)
	case errors.Is(err, follower.ErrContradicted):
		return fmt.Sprintf("Run `custody audit --data %s` and call the other associations. If this copy is the wrong one, move it away, keep it, and %s", c.DataDir, byCopying.refill())
	case errors.Is(err, cosign.ErrRolledBack):
		return "If nobody has put a copy back, check the disk. " + findWayBack(c).afterRollback(c)
	case IsDamage(err), errors.Is(err, store.ErrNotFounded), errors.Is(err, errForeignFolder):
		return "Check the disk. " + findWayBack(c).afterDamage(c)
	case errors.Is(err, identity.ErrNotMember):
		return "A node that was voted out should keep running for 90 days, so that dealers can fetch the backups of their books. " +
			"A new node runs `custodyd join` once the associations have voted it in"
	case errors.Is(err, consensus.ErrStateLost):
		return "Check the disk. " + findWayBack(c).afterLostRaftState(c)
	case errors.Is(err, consensus.ErrRestartNeeded):
		return "Nothing is damaged: " + start
	}
	return "Correct what `custodyd doctor` finds, and " + start
}

// ErrListen is wrapped by the error for a port that the node cannot listen on.
var ErrListen = errors.New("the port cannot be opened")
