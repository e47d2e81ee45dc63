package anchor

import (
	"cmp"
	"errors"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// genesisOf returns the genesis that a bundle or a file of summaries begins with, unverified.
func genesisOf(file []byte) (encoded []byte, _ *ledger.Genesis, _ error) {
	if members, _, err := signed.SplitFile(file); err == nil {
		file = members
	}
	b, err := bundle.Parse(file)
	if err != nil || len(b.Entries) == 0 {
		return nil, nil, cmp.Or(err, errors.New("it has no entries"))
	}
	first, err := ledger.DecodeEntry(b.Entries[0].Bytes)
	if err != nil {
		return nil, nil, err
	}
	genesis, err := ledger.DecodeGenesis(first.Genesis)
	return first.Genesis, genesis, err
}

// LedgerNameOf returns the ledger that a bundle or a file of summaries claims to be of, or "" for any other file.
func LedgerNameOf(file []byte) string {
	if _, genesis, err := genesisOf(file); err == nil {
		return genesis.Name
	}
	return ""
}

// UnderOwnGenesis returns a function that verifies bundles under the genesis of the first. Anybody can found a ledger,
// so that shows only that they are whole and belong together.
func UnderOwnGenesis() func(file []byte) (*bundle.Report, error) {
	var genesis []byte
	return func(file []byte) (_ *bundle.Report, err error) {
		if genesis == nil {
			if genesis, _, err = genesisOf(file); err != nil {
				return nil, err
			}
		}
		trust, err := bundle.TrustGenesis(genesis)
		if err != nil {
			return nil, err
		}
		return bundle.Verify(file, trust)
	}
}

// FromSelfKept returns the trust in the genesis of a bundle or a file of summaries, if that is self-kept.
func FromSelfKept(file []byte, local Local) (_ Trust, ok bool) {
	encoded, genesis, err := genesisOf(file)
	if err != nil || !selfkept.Is(genesis.Name) {
		return Trust{}, false
	}
	return Trust{policy: genesis.Policy().Checkpoint(), genesis: encoded, local: local}, true
}
