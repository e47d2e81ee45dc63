package contract

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// 'custodyd read-data' gives custody the ledger in the data folder of a stopped node. It
// writes a FolderSummary, then answers each FolderRange with a FolderPage, all in gob,
// until its input ends. The reader verifies the entries as it would a node's.

// FolderSummary says what a data folder holds.
type FolderSummary struct {
	Fault      *FolderFault // set if it cannot be opened
	Ledger     ledger.LedgerID
	Size       uint64
	Root       merkle.Hash
	Final      []byte // its last final checkpoint; nil if none
	FinalFault string // why that does not hold under the folder's own policy; "" if it does
}

// FolderRange asks for the entries from From up to, but not including, To.
type FolderRange struct {
	From, To uint64
	Mail     bool // verify the mail folder instead
}

// FolderPage has the first entries of a range, and the fault that follows them, if any.
type FolderPage struct {
	Entries [][]byte
	Fault   *FolderFault
}

// FolderFault is why a data folder cannot be read.
type FolderFault struct {
	Message string
	Damaged bool  // its files do not fit their checksums, or each other
	Entry   int64 // the damaged entry; negative if unknown
}
