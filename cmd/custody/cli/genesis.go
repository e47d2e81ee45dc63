package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Genesis reads the genesis file.
func (a *App) Genesis() (file []byte, genesis *ledger.Genesis, err error) {
	if a.GenesisPath == "" {
		if a.unchosen != nil {
			return nil, nil, a.unchosen
		}
		return nil, nil, fmt.Errorf("no genesis file: say --genesis FILE or set %s; an association of the ledger gives it to you, and 'custody join' fetches it by itself", GenesisVariable)
	}
	file, err = ReadLimited(a.GenesisPath, ledger.GenesisBytesMax)
	if err != nil {
		return nil, nil, fmt.Errorf("genesis: %w", err)
	}
	if genesis, err = ledger.DecodeGenesis(file); err != nil {
		return nil, nil, fmt.Errorf("genesis %s: %w", a.GenesisPath, err)
	}
	return file, genesis, nil
}

// FindAssociation finds an association by name or id, and the key that it signs
// admissions with.
func FindAssociation(genesis *ledger.Genesis, text string) (ledger.Association, sign.PublicKey, error) {
	at := slices.IndexFunc(genesis.Associations, func(known ledger.Association) bool {
		return known.Name == text || known.AssociationID().String() == strings.ToUpper(text)
	})
	if at < 0 {
		names := words.Nearest(text, associationNames(genesis))
		return ledger.Association{}, sign.PublicKey{}, fmt.Errorf("--association %q: the ledger's associations are %s", text, telling.List(names, "and"))
	}
	association := genesis.Associations[at]
	key, err := ledger.ParseKeyText(association.GovernanceKeys[0])
	return association, key, err
}

func associationNames(genesis *ledger.Genesis) (names []string) {
	for _, known := range genesis.Associations {
		names = append(names, known.Name)
	}
	return names
}
