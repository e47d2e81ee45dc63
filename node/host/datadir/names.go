package datadir

import (
	"path/filepath"

	"github.com/custodyledger/custodyledger/node/host/config"
)

// The files and folders of a data folder. A backup uses the same names for the folders that it copies.
const (
	// ServerFile says whose folder this is. It is written last, when the rest is complete.
	ServerFile = "server.json"
	// LedgerFolder has the store.
	LedgerFolder = "ledger"
	// RaftFolder has the raft log and the votes.
	RaftFolder = "raft"
	// AdvisoriesFolder has an index of the ledger, which is rebuilt if it is missing.
	AdvisoriesFolder = "advisories"
	// EvidenceFolder has the files of evidence, which `custody verify` reads.
	EvidenceFolder = "evidence"
	// RequestsFolder has the invitations, and the requests for admission of the association's dealers.
	// The requests alone open the legal names that the ledger has as hashes, and no other node has them.
	RequestsFolder = "joining"
	// MailFolder has the members' encrypted books and mail. No other node has them.
	MailFolder = "mail"

	// MembersFile has the newest proof of members. The identity folder has a copy under the same name.
	MembersFile = "members.bundle"
	// RecoveryFile has the recovery record that this folder was made for.
	RecoveryFile = "recovery.txt"
	// OrdersFile has the orders that set a leader aside.
	OrdersFile = "orders.json"
	// addressesFile has the addresses that the other nodes have announced.
	addressesFile = "addresses.json"
	// emailFailureFile has the last failure to send an e-mail.
	emailFailureFile = "email-failure.json"

	// DamageFile says what is wrong with the store, if a run has found damage.
	DamageFile = "damaged.txt"
	// StopFile lies in the data folder of a node whose peers have shown that it is forked, or an old copy. It keeps the
	// node from running again when those peers are down, and can no longer show it.
	//
	// The file has the error's text for a person, and a last line such as "code: forked" for programs.
	StopFile = "stopped.txt"

	// BackupSocket is where `custodyd backup` asks a running node for a copy of its store.
	BackupSocket = "backup.sock"
	// BackupPrefix begins the names of the folders that hold such a copy during a backup.
	BackupPrefix = "backup-"
	// clientSocket is the operator's socket, unless the configuration names another.
	clientSocket = "client.sock"
)

// A data folder may be a link or a mount point, so it is never renamed or removed. Its next content
// is built in a staging folder inside it. Renaming that to InstallingFolder is the commit point:
// after a crash, the next command or start moves up the rest.
const (
	FoundingFolder   = ".founding"
	BuildingFolder   = ".building"  // of join, rejoin and restore
	RecoveredFolder  = ".recovered" // from `recover prepare` to `recover begin`
	InstallingFolder = ".installing"
	retiringFolder   = ".retiring" // former content, while it is moved

	// formerPrefix begins the names of folders that hold former content.
	formerPrefix = "before-"
	// formerRaftPrefix begins the names of the raft logs that a rejoin has set aside.
	formerRaftPrefix = RaftFolder + ".old-"
)

// ClientSocket returns the path of the operator's socket.
func ClientSocket(c config.Config) string {
	if c.ClientSocket != "" {
		return c.ClientSocket
	}
	return filepath.Join(c.DataDir, clientSocket)
}

// RecordsDir has the record of reads and the members' activity. No other node has them, so they lie beside the
// requests for admission, which backups include and a recovery keeps.
func RecordsDir(c config.Config) string { return filepath.Join(c.DataDir, RequestsFolder) }

// RecoveredDir is where a recovery builds the next data folder.
func RecoveredDir(c config.Config) string { return filepath.Join(c.DataDir, RecoveredFolder) }

// EmailFailurePath returns the file that keeps the last failure to send an e-mail.
func EmailFailurePath(c config.Config) string { return filepath.Join(c.DataDir, emailFailureFile) }
