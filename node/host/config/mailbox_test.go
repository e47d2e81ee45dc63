package config

import "testing"

func TestMailLeavesTheLedgerItsReserve(t *testing.T) {
	const size, mark = 100 << 30, mailReserves * diskReserveBytesDefault
	if c := Default(); !c.HasRoomForMail(10, mark+10, size) || c.HasRoomForMail(11, mark+10, size) {
		t.Error("mail does not stop at its mark")
	}
}
