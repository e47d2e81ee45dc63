package raftlog

import (
	"errors"
	"fmt"
)

// ErrStateLost says that something which was on disk is damaged or missing.
var ErrStateLost = errors.New("consensus: part of what this node had stored is missing or damaged")

// DamagedEntry is ErrStateLost for one entry.
func DamagedEntry(index uint64, cause error) error {
	return fmt.Errorf("%w: raft entry %d is damaged on this node's disk: %v", ErrStateLost, index, cause)
}

// RecoverDamage, deferred, makes an error of a panic: bbolt, which the WAL uses too, reports some
// damage that way.
func RecoverDamage(path string, err *error) {
	if p := recover(); p != nil {
		*err = fmt.Errorf("%w: %s is damaged: %v", ErrStateLost, path, p)
	}
}
