package ownnode

import (
	"fmt"
	"os"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/durable"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// replacedFile names the profile that has taken the place of these records. It is in no backup.
const replacedFile = "replaced"

// Replaced says that another copy of the records is in use on this computer.
type Replaced struct {
	By string // the name of that copy's profile
}

func (r *Replaced) Error() string {
	return fmt.Sprintf("these records were replaced by the profile %q, and take no more changes; "+
		"stop any server or page that has them open, and start it again for that profile", r.By)
}

// CheckInUse returns a *Replaced between MarkReplaced and MarkInUse, and otherwise nil. It reads the folder
// each time, so programs that are already running learn of a restore.
func (d Dir) CheckInUse() error {
	if _, err := os.Lstat(d.Path(replacedFile)); err != nil {
		return nil
	}
	name, _ := os.ReadFile(d.Path(replacedFile)) // the mark counts even without the name
	return &Replaced{By: strings.TrimSpace(string(name))}
}

// MarkReplaced notes that the named profile has taken the place of these records.
func (d Dir) MarkReplaced(by string) error {
	if err := os.MkdirAll(string(d), 0o700); err != nil { // the loss of this folder may be why a backup was restored
		return err
	}
	return keyfile.Write(d.Path(replacedFile), []byte(by+"\n"), 0o600)
}

// MarkInUse undoes MarkReplaced.
func (d Dir) MarkInUse() error { return durable.RemoveAll(d.Path(replacedFile)) }
