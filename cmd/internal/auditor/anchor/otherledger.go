package anchor

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// ErrOtherLedger means that a proof names a ledger other than the trusted one. It may be honest or made up.
var ErrOtherLedger = errors.New("it is of another ledger")

// ErrSelfKept is the ErrOtherLedger of a self-kept ledger.
var ErrSelfKept = fmt.Errorf("%w, which a shop keeps alone", ErrOtherLedger)

// checkLedger returns ErrOtherLedger for a bundle that verifies under its own genesis, unless that has the
// trusted ledger's name, as a forgery would. Self-kept ledgers share their name.
func (t Trust) checkLedger(file []byte) error {
	encoded, genesis, err := genesisOf(file)
	if err != nil || bytes.Equal(encoded, t.genesis) || genesis.HasOrigin(t.policy.Origin()) && !selfkept.Is(genesis.Name) {
		return nil
	}
	if _, err := UnderOwnGenesis()(file); err != nil {
		return nil
	}
	return t.otherLedger(genesis.Name)
}

// checkOrigin returns ErrOtherLedger if the trusted genesis has no log of that name.
func (t Trust) checkOrigin(origin string) error {
	if genesis, err := ledger.DecodeGenesis(t.genesis); err == nil && !genesis.HasOrigin(origin) {
		return t.otherLedger(origin)
	}
	return nil
}

func (t Trust) otherLedger(name string) error {
	if selfkept.Is(name) {
		return ErrSelfKept
	}
	return fmt.Errorf("%w, %.100q, and was checked against %q", ErrOtherLedger, name, t.policy.Origin())
}
