//go:build race

package racetest

// Enabled tells that the race detector is on, which makes a test some ten times slower.
const Enabled = true
