package consensus

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestStatusOfAStuckFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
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

// Followers that refuse entries keep their leader in office, so the leader itself must say that it commits nothing.
func TestStatusOfAStalledLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var refusing atomic.Bool
		c := newCluster(t, 3, func(cfg *Config) {
			cfg.CheckCommand = func(uint64, []byte) error {
				if refusing.Load() {
					return errors.New("the disk is full")
				}
				return nil
			}
		})
		defer c.close()
		c.propose("before", 3)
		leader := c.leader()
		if leader.node.Status().Stalled {
			t.Error("stalled while it commits")
		}
		refusing.Store(true)
		if c.proposeOnce(leader, "refused") {
			t.Fatal("a command is committed without a majority")
		}
		c.until("stall in the status", func() bool { return leader.node.Status().Stalled })
		refusing.Store(false)
		c.until("end of the stall", func() bool { return !leader.node.Status().Stalled })
		c.audit()
	})
}
