package proof

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
)

// Codes of errors.
const (
	NoTrust      fault.Code = "no-trust"
	NoSummary    fault.Code = "no-summary"
	Confidential fault.Code = "confidential" // only associations and auditors get the entries
	OwnersProve  fault.Code = "owners-prove" // only the owners get a proof; value "owners"
)

// NewTrust reads the policy file, or the account's genesis if there is none.
func NewTrust(a *account.Account, policyPath string) (anchor.Trust, error) {
	if policyPath != "" {
		return anchor.FromPolicyFile(policyPath, localOf(a))
	}
	if a.GenesisPath == "" {
		return anchor.Trust{}, fault.New(NoTrust, "", "nothing to verify with")
	}
	file, genesis, err := a.Genesis()
	if err != nil {
		return anchor.Trust{}, err
	}
	return anchor.FromGenesis(file, genesis, localOf(a)), nil
}

// SelfKeptTrust returns the trust in the genesis of a bundle or a file of summaries, if that is self-kept.
func SelfKeptTrust(a *account.Account, file []byte) (_ anchor.Trust, ok bool) {
	return anchor.FromSelfKept(file, localOf(a))
}

func localOf(a *account.Account) anchor.Local {
	return anchor.Local{Now: a.Now, Members: func(genesis []byte) []byte { return a.MembersOf(genesis).Proof }}
}
