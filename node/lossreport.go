package node

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/node/host/datadir"
)

const (
	alarmEntriesLost = "entries_lost"
	// reportKind begins the names of the evidence files that hold reported checkpoints.
	reportKind = "reported"
	// alarmEntriesDropped and droppedKind take their place for a checkpoint from before the last recovery.
	alarmEntriesDropped = "entries_dropped"
	droppedKind         = "dropped"
	// reportsPause is how soon the alarm ends after the operator has moved the files away.
	reportsPause = 2 * time.Second
)

// takeReport keeps a checkpoint that a client has handed over, and raises an alarm, if the checkpoint proves that
// final entries are lost. It never stops the node: the receipts of a loss stay valid after the associations have dealt with it.
func (n *Node) takeReport(raw []byte) (alarmRaised bool, err error) {
	r := n.Replica()
	if isRejoining := !r.Voter() || r.Live() != nil; isRejoining {
		return false, nil
	}
	final, proven := n.cosigner.Load().ProvesLoss(raw)
	if !proven {
		return false, nil
	}
	kind := reportKind
	if n.predatesRecovery(final) {
		kind = droppedKind
	}
	// The name depends on the head alone, so that other signature lines make no further files.
	name := fmt.Sprintf("%s-%d.%x.checkpoint", kind, final.Size, final.Root[:4])
	fresh, err := n.evidence.Keep(name, raw)
	if err != nil && !errors.Is(err, datadir.ErrEvidenceFull) {
		return false, fmt.Errorf("keep a reported checkpoint: %w", err)
	}
	if fresh {
		n.logger.Error("a client has shown a final checkpoint whose entries this ledger lacks", "checkpoint", final.Checkpoint, "file", name)
	}
	n.checkReports()
	return true, nil
}

// predatesRecovery reports whether every signature of a checkpoint is older than the last recovery. The associations
// have then decided already to go on without the checkpoint's entries. In doubt, it returns false.
func (n *Node) predatesRecovery(final *checkpoint.Final) bool {
	council := n.store.Governance().Council
	if council == nil || council.Recovered == 0 {
		return false
	}
	snapshot := n.store.Snapshot()
	defer snapshot.Close()
	raw, err := snapshot.Entry(council.Recovered)
	if err != nil {
		return false
	}
	recovery, err := ledger.DecodeEntry(raw)
	if err != nil {
		return false
	}
	return !slices.ContainsFunc(final.Cosigned, func(c checkpoint.Cosigned) bool { return c.At > recovery.RecordedAt/1000 })
}

// checkReports keeps each alarm up while the evidence folder has a checkpoint of its kind, also after a restart.
func (n *Node) checkReports() {
	n.alarmWhileKept(alarmEntriesLost, reportKind, "the ledger has lost final entries: a client has shown a checkpoint that it lacks")
	n.alarmWhileKept(alarmEntriesDropped, droppedKind, "the last recovery dropped final entries, as the repair of a fork always does, "+
		"and no new repair is needed: a client has shown a checkpoint from before that recovery")
}

func (n *Node) alarmWhileKept(alarm, kind, meaning string) {
	names, err := n.evidence.OfKind(kind)
	if err != nil {
		return // the alarm stays as it is
	}
	var sentence string
	if len(names) > 0 {
		sentence = fmt.Sprintf("%s, which is kept as %s/%s", meaning, datadir.EvidenceFolder, names[0])
	}
	n.cosigner.Load().SetAlarm(alarm, sentence)
}
