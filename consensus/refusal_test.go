package consensus

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/racetest"
)

func TestStatusOfAStuckFollower(t *testing.T) {
	racetest.Bubble(t, func(t *testing.T) {
		var refusing atomic.Value
		c := newCluster(t, 3, func(cfg *Config) {
			cfg.CheckCommand = func(uint64, []byte) error {
				if refusing.Load() == cfg.Server.Node {
					return errors.New("unknown key")
				}
				return nil
			}
		})
		defer c.close()
		follower := c.others(c.leader())[0]
		refusing.Store(follower.id.Node)
		c.propose("refused", 3)
		if reason := follower.node.Status().Refusing; reason != "" {
			t.Errorf("stuck at the first refusal: %s", reason)
		}
		c.until("reason in the status", func() bool { return strings.Contains(follower.node.Status().Refusing, "unknown key") })
		refusing.Store("")
		c.audit()
		if reason := follower.node.Status().Refusing; reason != "" {
			t.Errorf("stuck after catching up: %s", reason)
		}
	})
}
