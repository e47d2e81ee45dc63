package datadir

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	stopCodeLabel = "\ncode: "
	// releasedOldCopy begins the file of an old copy as release 0.7.0 wrote it, which was without a code.
	releasedOldCopy = "this node once signed more than its ledger holds now"
)

// StopCode says why a node must not run on its data folder again. The codes are stored, and never change.
type StopCode string

const (
	StopForked   StopCode = "forked"   // a peer showed a final checkpoint that contradicts the ledger
	StopDiverged StopCode = "diverged" // what the leader sent contradicts the ledger
	StopOldCopy  StopCode = "old-copy" // the node has signed more than the folder holds
)

// stopReasons has the error that each code stands for.
var stopReasons = map[StopCode]error{StopForked: cosign.ErrForked, StopDiverged: consensus.ErrDiverged, StopOldCopy: cosign.ErrRolledBack}

// Stop is what an earlier run noted in a data folder. The zero value means that the folder is not marked.
type Stop struct {
	Code StopCode
	Text string // for a person; empty if the disk was full
}

// IsFork reports whether the node stopped because its ledger contradicts another node's.
func (s Stop) IsFork() bool { return s.Code == StopForked || s.Code == StopDiverged }

// Err returns the error with which the node refuses to run, or nil if the folder is not marked.
func (s Stop) Err() error {
	if s.Code == "" {
		return nil
	}
	return stoppedError{s}
}

type stoppedError struct{ Stop }

func (e stoppedError) Unwrap() error { return stopReasons[e.Code] }

func (e stoppedError) Error() string {
	text := e.Text
	if text == "" {
		text = e.Unwrap().Error()
	}
	return fmt.Sprintf("%s (as an earlier run found, and noted in %s)", text, StopFile)
}

// ReadStop tells whether and why a data folder is marked as stopped. It changes nothing, and works while the node runs.
// After an error, it is unknown whether the folder is marked.
func ReadStop(dataDir string) (Stop, error) {
	content, isThere, err := nodefile.ReadMarker(filepath.Join(dataDir, StopFile))
	if err != nil || !isThere {
		return Stop{}, err
	}
	return parseStop(string(content)), nil
}

// parseStop takes whatever it does not understand for a fork, because the advice for a fork destroys nothing.
func parseStop(content string) Stop {
	content = strings.TrimSpace(content)
	if at := strings.LastIndex(content, stopCodeLabel); at >= 0 {
		if code := StopCode(content[at+len(stopCodeLabel):]); stopReasons[code] != nil {
			return Stop{Code: code, Text: strings.TrimSpace(content[:at])}
		}
	} else if strings.HasPrefix(content, releasedOldCopy) {
		return Stop{Code: StopOldCopy, Text: content}
	}
	return Stop{Code: StopForked, Text: content}
}

// KnownStop returns why a node must not run on a data folder, or nil if the folder is certainly not marked.
func KnownStop(dataDir string) error {
	stop, err := ReadStop(dataDir)
	if err != nil {
		return err
	}
	return stop.Err()
}

// Write keeps the first reason, except that a fork replaces an old copy: only a fork needs the associations to decide.
func (s Stop) Write(dataDir string) error {
	path := filepath.Join(dataDir, StopFile)
	content := fmt.Appendf(nil, "%.2000s\n%s%s\n", s.Text, stopCodeLabel, s.Code)
	if earlier, _ := ReadStop(dataDir); earlier.Code == StopOldCopy && s.IsFork() {
		return keyfile.Write(path, content, 0o600)
	}
	err := keyfile.WriteNew(path, content, 0o600)
	if err == nil || nodefile.Exists(path) {
		return nil
	}
	// A full disk usually still has room for an empty file, which stands for a fork.
	if s.IsFork() && os.WriteFile(path, nil, 0o600) == nil {
		return keyfile.SyncDir(dataDir)
	}
	return err
}

// IsFork reports whether an error says that this node's ledger contradicts that of the others.
func IsFork(err error) bool {
	return errors.Is(err, cosign.ErrForked) || errors.Is(err, consensus.ErrDiverged)
}
