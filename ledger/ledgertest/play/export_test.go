package play

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Draft signs what a world would do next, and records nothing.
func (w *World) Draft(now uint64) []ledger.SignedEvent {
	w.now = now
	return w.sign(w.plan())
}

// Take writes changes so that the world finds new items.
func (l *Ledger) Take(c rules.Changes) { l.write(c) }

// RecoveryKey gives the recovery key that a dealer was admitted with.
func (a *Actor) RecoveryKey() sign.PrivateKey { return a.recovery }
