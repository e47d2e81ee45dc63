package account

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Genesis reads the genesis file.
func (a *Account) Genesis() (file []byte, genesis *ledger.Genesis, err error) {
	if a.GenesisPath == "" {
		if a.unchosen != nil {
			return nil, nil, a.unchosen
		}
		return nil, nil, a.errNoLedger()
	}
	file, err = keyfile.ReadText(a.GenesisPath, ledger.GenesisBytesMax)
	if err != nil {
		return nil, nil, fmt.Errorf("genesis: %w", err)
	}
	if genesis, err = ledger.DecodeGenesis(file); err != nil {
		return nil, nil, fmt.Errorf("genesis %s: %w", a.GenesisPath, err)
	}
	return file, genesis, nil
}

// errNoLedger tells a computer that has never joined from one whose business has only lost its profile.json.
func (a *Account) errNoLedger() error {
	if a.lostProfile != "" {
		return fault.New(NoLedger, "", "the folder %s has the key of a business, but has lost the file %s, which names its association",
			a.lostProfile, profileFile).With("variant", "profile")
	}
	return fault.New(NoLedger, "", "no genesis file")
}
