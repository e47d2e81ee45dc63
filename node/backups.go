package node

import (
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/node/host/backup"
)

const (
	backupPause     = time.Second
	backupMarginMax = 10 << 30
	// alertPause is the least time between two e-mails about the same failure.
	alertPause = 12 * time.Hour
)

// scheduleBackups prepares the schedule, which keepBackedUp starts.
func (n *Node) scheduleBackups(clock func() time.Time) {
	c := n.config.Backups
	if c.Dir == "" {
		return
	}
	s := &backup.Schedule{
		Series: backup.Series{Dir: c.Dir, Node: n.name, Ledger: n.id}, Every: c.Every, Keep: c.Keep, KeepDays: c.KeepDays,
		DataDir: n.config.DataDir, Store: n.store, Clock: clock, MayPrune: n.cosigner.Load().IsClockConfirmed,
		MembersChangedAt: func() uint64 { return n.roster.State().Revision().Index },
		// A margin stays free beyond what mail leaves, since the disk may be the ledger's own.
		HasRoom: func(bytes, free, size uint64) bool {
			return n.config.HasRoomForMail(bytes+min(size/10, backupMarginMax), free, size)
		},
	}
	n.schedule = s
	n.registry.MustRegister(
		gauge("backup_success_timestamp_seconds", "When the last good scheduled backup was begun; 0 before the first.",
			func() float64 { return float64(unixMs(s.State().Good) / 1000) }),
		gauge("backup_period_seconds", "The time between scheduled backups.", c.Every.Seconds),
	)
}

// keepBackedUp waits for a node that is ready, since one that is catching up would push out fuller backups.
func (n *Node) keepBackedUp() {
	var alerted time.Time
	n.every(backupPause, func() {
		if len(n.NotReady()) > 0 {
			return
		}
		switch tried, err := n.schedule.Step(n.ctx); {
		case !tried:
		case err == nil:
			n.logger.Info("backup verified", "dir", n.schedule.Dir, "entries", n.schedule.State().Size)
		default:
			n.logger.Error("scheduled backup failed", "error", err)
			if time.Since(alerted) > alertPause && n.alert("Backups are failing", backupAlert(n.schedule.State())) {
				alerted = time.Now()
			}
		}
	})
}

// backupProblem returns what the clerk must hear of the backups of a ledger with that many nodes, or "". Overdue
// backups are more urgent than their disk, and the clerk hears of them only if there is no other problem.
func backupProblem(s backup.State, nodes int) string {
	switch {
	case s.Problem != nil:
		return s.Problem.Error()
	case s.SharesDisk && nodes == 1 && !s.Overdue:
		return "they are on the same disk as the only copy of the ledger, and would be lost with it; " +
			"have backups.dir set to a folder on another disk"
	}
	return ""
}

func backupAlert(s backup.State) string {
	last := "There is no good backup yet."
	if !s.Good.IsZero() {
		last = "The last good backup is from " + s.Good.UTC().Format("2006-01-02 15:04 UTC") + "."
	}
	return fmt.Sprintf("A scheduled backup failed: %v\n\n%s The node keeps trying.\n", s.Problem, last)
}
