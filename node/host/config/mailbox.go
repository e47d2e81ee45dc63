package config

import (
	"time"

	"github.com/custodyledger/custodyledger/node/office/mailbox"
)

// mailReserves is how many times the ledger's disk reserve mail leaves free.
const mailReserves = 4

// Mailbox sets up the store of the members' encrypted mail and books. A follower has none.
type Mailbox struct {
	Enabled bool `yaml:"enabled"`
	// These are the fields of mailbox.Limits.
	MailboxBytes int64         `yaml:"mailbox_bytes"`
	SenderBytes  int64         `yaml:"sender_bytes"`
	BookBytes    int64         `yaml:"book_bytes"`
	TotalBytes   int64         `yaml:"total_bytes"`
	TotalObjects int           `yaml:"total_objects"`
	KeepMessages time.Duration `yaml:"keep_messages"`
	KeepDeleted  time.Duration `yaml:"keep_deleted"`
}

func defaultMailbox() Mailbox {
	l := mailbox.DefaultLimits()
	return Mailbox{true, l.MailboxBytes, l.SenderBytes, l.BookBytes, l.TotalBytes, l.TotalObjects, l.KeepMessages, l.KeepDeleted}
}

// Limits returns the settings as package mailbox takes them.
func (c Mailbox) Limits() mailbox.Limits {
	return mailbox.Limits{
		MailboxBytes: c.MailboxBytes, SenderBytes: c.SenderBytes, BookBytes: c.BookBytes, TotalBytes: c.TotalBytes,
		TotalObjects: c.TotalObjects, KeepMessages: c.KeepMessages, KeepDeleted: c.KeepDeleted,
	}
}

// HasRoomForMail reports whether writing bytes to a disk leaves the ledger well above its reserve.
func (c Config) HasRoomForMail(bytes, free, size uint64) bool {
	return free >= bytes+min(mailReserves*max(uint64(c.Limits.DiskReserveBytes), diskReserveBytesDefault), size/2)
}
