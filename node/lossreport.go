package node

import (
	"errors"
	"fmt"
	"time"
)

const (
	alarmEntriesLost = "entries_lost"
	// reportKind begins the names of the evidence files that hold reported checkpoints.
	reportKind = "reported"
	// reportsPause is how soon the alarm ends after the operator has moved the files away.
	reportsPause = 2 * time.Second
)

// takeReport keeps a checkpoint that a client has handed over, and raises the alarm, if the checkpoint proves that
// final entries are lost. It never stops the node: the receipts of a loss stay valid after the associations have dealt with it.
func (n *Node) takeReport(raw []byte) (alarmRaised bool, err error) {
	r := n.Replica()
	if isRejoining := !r.Voter() || r.Live() != nil; isRejoining {
		return false, nil
	}
	note, proven := n.cosigner.ProvesLoss(raw)
	if !proven {
		return false, nil
	}
	// The name depends on the head alone, so that other signature lines make no further files.
	name := fmt.Sprintf("%s-%d.%x.checkpoint", reportKind, note.Size, note.Root[:4])
	fresh, err := n.evidence.keep(name, raw)
	if err != nil && !errors.Is(err, errEvidenceFull) {
		return false, fmt.Errorf("keep a reported checkpoint: %w", err)
	}
	if fresh {
		n.logger.Error("a client has shown a final checkpoint whose entries this ledger lacks", "checkpoint", note.Checkpoint, "file", name)
	}
	n.checkReports()
	return true, nil
}

// checkReports keeps the alarm up while the evidence folder has a reported checkpoint, also after a restart.
func (n *Node) checkReports() {
	names, err := n.evidence.ofKind(reportKind)
	if err != nil {
		return // the alarm stays as it is
	}
	var sentence string
	if len(names) > 0 {
		sentence = fmt.Sprintf("the ledger has lost final entries: a client has shown a checkpoint that it lacks, which is kept as evidence/%s", names[0])
	}
	n.cosigner.SetAlarm(alarmEntriesLost, sentence)
}
