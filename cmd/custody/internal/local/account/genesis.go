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
		return nil, nil, fault.New(NoLedger, "", "no genesis file")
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
