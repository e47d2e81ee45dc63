//go:build !race

// Package racetest tells a test whether it runs under the race detector.
package racetest

// Enabled tells that the race detector is on, which makes a test some ten times slower.
const Enabled = false
