package consensus

import (
	"time"

	"github.com/hashicorp/raft"
)

// probePause is how often Raft's main loop is asked for a sign of life.
const probePause = time.Second

// probeLoop ends the process if Raft's main loop hangs. Heartbeats bypass that loop, so the followers of such a leader
// would elect no other.
//
// The loop may wait for the disk and for the machine, which have their own limits. It therefore counts as hung only
// if it stays silent for longer than both limits together, and no write or apply ends meanwhile.
func (n *Node) probeLoop() {
	dog := watchdog{limit: n.config.WriteTimeout + n.config.ApplyTimeout, fatal: n.fatal, finished: &n.finished}
	for wait(n.ctx, probePause); n.ctx.Err() == nil; wait(n.ctx, probePause) {
		done := dog.watchLoop()
		// The loop refuses a bootstrap without servers at once, in every state. VerifyLeader would wait for the peers.
		_ = n.raft.BootstrapCluster(raft.Configuration{}).Error()
		done()
	}
}
