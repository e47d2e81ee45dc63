package node

import (
	"path/filepath"
	"time"

	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	"github.com/custodyledger/custodyledger/node/store"
)

const (
	mailSweepPause = time.Minute
)

// openMail returns nil if the mailbox is off.
func (n *Node) openMail(clock func() time.Time) *api.Mail {
	if !n.config.Mailbox.Enabled {
		return nil
	}
	s := mailbox.New(mailbox.Config{
		Dir: filepath.Join(n.config.DataDir, datadir.MailFolder), Limits: n.config.Mailbox.Limits(),
		Room: n.hasRoomForMail, Clock: clock, Logger: n.logger,
	})
	n.registry.MustRegister(s.Collectors()...)
	n.every(mailSweepPause, func() {
		if n.cosigner.Load().IsClockConfirmed() { // by a clock that is far ahead, all mail has expired
			s.Sweep(n.ctx)
		}
	})
	n.every(scrubPause, func() { s.Scrub(n.ctx, scrubBytesPerSecond) })
	return &api.Mail{Store: s, Association: n.association, Notices: n.openNotices(s, clock)}
}

// hasRoomForMail measures anew, because uploads can outrun the periodic measurement.
func (n *Node) hasRoomForMail(bytes int64) bool {
	free, size, err := store.DiskSpace(n.config.DataDir)
	return err != nil || n.config.HasRoomForMail(uint64(bytes), free, size)
}
