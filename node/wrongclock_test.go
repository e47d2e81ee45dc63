package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestStartWithWrongClockDeletesNothing(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := found(t)
	m := c.members[2]

	// The node has a request for admission, a draft in its mailbox, and yesterday's backup.
	applicant := c.applicant(m)
	applicant.apply(t, m.config, custodyv1.InvitationState_INVITATION_STATE_REFUSED)
	openMailbox := func() *mailbox.Store {
		return mailbox.New(mailbox.Config{
			Dir: filepath.Join(m.config.DataDir, datadir.MailFolder), Limits: mailbox.DefaultLimits(),
			Room: func(int64) bool { return true }, Clock: time.Now, Logger: testLogger(t),
		})
	}
	must(t, openMailbox().PutDraft(t.Context(), applicant.party, applicant.party, ledger.EventID{1}, func([]byte) []byte { return []byte("made up") }))
	m.config.Backups.Dir, m.config.Backups.Keep = t.TempDir(), 1
	yesterdays := filepath.Join(m.config.Backups.Dir, "node-2-"+time.Now().AddDate(0, 0, -1).UTC().Format("2006-01-02T150405Z"))
	_, err := offline.Backup(t.Context(), m.config, yesterdays, nil)
	must(t, err)

	c.startWithoutWaiting(c.members[:2]...)
	c.awaitReady(c.members[:2]...)
	inTwoYears := func() time.Time { return time.Now().AddDate(2, 0, 0) }
	m.running, err = Start(m.config, Options{Logger: testLogger(t), Clock: inTwoYears, LogFileBytes: 2 << 20})
	must(t, err)
	c.dealer(c.members[0], "dealer")
	eventually(t, func() error { return atLeast(m.running.schedule.State().Good.Year(), inTwoYears().Year()) })
	c.stop(m)

	if len(filesWith(t, datadir.RecordsDir(m.config), applicant.name)) == 0 {
		t.Error("the request for admission is gone")
	}
	if drafts, _, err := openMailbox().Drafts(t.Context(), applicant.party, "", 10); len(drafts) != 1 {
		t.Errorf("the draft is gone: %v", err)
	}
	if _, err := os.Stat(yesterdays); err != nil {
		t.Errorf("yesterday's backup: %v", err)
	}
}

// Of two nodes whose clocks disagree, neither may lead, so neither takes a write.
func TestFollowerOfAnIneligibleLeaderIsNotReady(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	c := found(t)
	right, wrong := c.members[0], c.members[1]
	c.startWithoutWaiting(right)
	c.endWaits(wrong) // the third node stays down
	var err error
	inTwoYears := func() time.Time { return time.Now().AddDate(2, 0, 0) }
	wrong.running, err = Start(wrong.config, Options{Logger: testLogger(t), Clock: inTwoYears, LogFileBytes: 2 << 20})
	must(t, err)
	eventually(t, func() error {
		for _, pair := range [][2]*Node{{right.running, wrong.running}, {wrong.running, right.running}} {
			leader, follower := pair[0], pair[1]
			followsIneligible := follower.Replica().Leader() == leader.server.Node && leader.Replica().Greeting().TakesNoWrites
			namesLeader := func(reason string) bool {
				return strings.Contains(reason, "leader "+leader.server.Node+" takes no writes")
			}
			if followsIneligible && slices.ContainsFunc(follower.NotReady(), namesLeader) {
				return nil
			}
		}
		return errors.New("no follower says that its leader takes no writes")
	})
}

// A leader's clock jumps for one write while the third node is down. That write fails, and the next one succeeds.
func TestClockThatJumpsStampsNothing(t *testing.T) {
	t.Parallel()
	c := found(t)
	offsets := map[*member]*atomic.Int64{}
	for _, m := range c.members {
		offsets[m] = new(atomic.Int64)
	}
	c.startWith(func(m *member, options *Options) {
		options.Clock = func() time.Time { return time.Now().Add(time.Duration(offsets[m].Load())) }
	}, c.members...)
	c.awaitReady(c.members...)
	dealer := c.dealer(c.members[0], "dealer")
	_, others := c.leader()
	c.stop(others[1])
	for _, jump := range []time.Duration{time.Hour, -time.Hour} {
		leader, _ := c.leader()
		submission := c.submission(c.registration(dealer))
		offsets[leader].Store(int64(jump))
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		outcome, _, err := leader.running.Replica().Propose(ctx, submission, contract.UntilCommitted)
		cancel()
		offsets[leader].Store(0)
		if !errors.As(err, new(*consensus.NotLeaderError)) {
			t.Fatalf("with a clock that is %v off: %+v, %v", jump, outcome, err)
		}
		if receipt := c.record(others[0], submission); receipt.Duplicate {
			t.Errorf("the write with a clock that is %v off was recorded", jump)
		}
	}
}
