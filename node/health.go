package node

import "time"

// Kinds of alarms, beside those of package cosign.
const (
	alarmDiskLow  = "disk_low"
	alarmDiskFull = "disk_full"
	alarmStuck    = "stuck"
)

// healthPause is short enough that the fastest load takes only a small part of the disk's
// reserve between two looks.
const healthPause = 200 * time.Millisecond

// checkHealth measures the disk and keeps the node's own alarms up to date.
func (n *Node) checkHealth() {
	n.disk.measure()
	var full string
	if err := n.disk.check(); err != nil {
		full = err.Error()
	}
	n.cosigner.SetAlarm(alarmDiskLow, n.disk.warning())
	n.cosigner.SetAlarm(alarmDiskFull, full)
	n.cosigner.SetAlarm(alarmStuck, n.Replica().Stuck())
}
