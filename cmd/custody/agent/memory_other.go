//go:build !linux

package agent

// protectMemory leaves it to the system.
func protectMemory() error { return nil }
