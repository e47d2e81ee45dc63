// Package simulation searches for faults in the core: raft, its log, the ledger's store,
// catch-up and cosigning run in virtual time on disks and a network that misbehave. It
// consists of tests only; DESIGN.md says how to run them.
package simulation
