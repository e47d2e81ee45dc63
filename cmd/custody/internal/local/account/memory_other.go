//go:build !linux

package account

// protectMemory leaves it to the system.
func protectMemory() error { return nil }
