package proof

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Trust is what somebody verifies with: a policy file or the genesis, and perhaps
// how the policy changed.
type Trust struct {
	policy  *checkpoint.Policy
	genesis []byte             // nil with a policy file that no bundle leads from
	changes *bundle.Report     // of --bundle, or of the members that this computer knows; else nil
	outside *checkpoint.Policy // witnesses that the policy file demands; else nil
	since   uint64             // ledger time at which policy came into force; 0 if not known
	app     *cli.App
}

// NewTrust reads the policy file, or the genesis if there is none.
func NewTrust(a *cli.App, policyPath string) (Trust, error) {
	if policyPath != "" {
		policy, err := ReadPolicy(policyPath)
		if err != nil {
			return Trust{}, err
		}
		_, outside := policy.Split(ledger.QuorumGroup)
		return Trust{policy: policy, outside: outside, app: a}, nil
	}
	if a.GenesisPath == "" {
		return Trust{}, fmt.Errorf("nothing to verify with: say --policy FILE, or --genesis FILE or %s. The policy file names the associations whose signatures count; "+
			"ask one of them for it ('custody policy' writes it), not the seller. Or scan the QR code on your certificate with a phone", cli.GenesisVariable)
	}
	file, genesis, err := a.Genesis()
	if err != nil {
		return Trust{}, err
	}
	return Trust{policy: genesis.Policy().Checkpoint(), genesis: file, changes: storedMembers(a, file), since: genesis.CreatedMs, app: a}, nil
}

// ReadPolicy reads a policy file that names a log.
func ReadPolicy(policyPath string) (*checkpoint.Policy, error) {
	b, err := keyfile.ReadText(policyPath, checkpoint.PolicyBytesMax)
	if err != nil {
		return nil, fmt.Errorf("policy: %w", err)
	}
	policy, err := checkpoint.ParsePolicy(b)
	if err != nil {
		return nil, fmt.Errorf("policy %s: %w", policyPath, err)
	}
	if policy.Origin() == "" {
		return nil, fmt.Errorf("policy %s names no log, and would trust any", policyPath)
	}
	return policy, nil
}

// Led verifies a bundle and trusts the policies that it leads to. A policy file that
// was never in force stands for itself: it may ask for more than the ledger's own.
func (t Trust) Led(bundlePath string) (Trust, error) {
	file, err := keyfile.ReadLimited(bundlePath, bundle.BytesMax)
	if err != nil {
		return t, fmt.Errorf("--bundle: %w", err)
	}
	given, err := t.Verify(file)
	if err != nil {
		return t, NotProven(bundlePath, err)
	}
	if t.changes == nil || !t.changes.Governance.Revision().After(given.Governance.Revision()) {
		t.changes = given
	}
	if given.OfFile {
		return t, fmt.Errorf("--bundle %s: the policy file was never in force on ledger %s, so that nothing leads from it to another one: leave --bundle out, or say --genesis FILE instead of --policy", bundlePath, t.changes.Genesis.Name)
	}
	t.genesis, err = t.changes.Genesis.Encode()
	return t, err
}

// Judge gives the policy that finds a note final or not.
func (t Trust) Judge(rawNote []byte) (*checkpoint.Policy, error) {
	if t.changes == nil {
		return t.policy, nil
	}
	note, err := checkpoint.ParseNote(rawNote)
	if err != nil {
		return nil, err
	}
	policy, err := t.policyOf(note)
	return policy, cmp.Or(err, bundle.Witnessed(note, t.outside))
}

// Bundle gives what bundles are checked against.
func (t Trust) Bundle() (bundle.Trust, error) {
	if t.genesis != nil {
		return bundle.TrustGenesis(t.genesis)
	}
	return bundle.TrustPolicy(t.policy)
}

// EvidenceTrust trusts a genesis and every later policy that a bundle proves.
func EvidenceTrust(genesis []byte, report *bundle.Report) (*evidence.Trust, error) {
	var later []ledger.Policy
	for _, p := range report.Policies[1:] {
		later = append(later, p.Policy)
	}
	return evidence.FromGenesis(genesis, later...)
}

// Evidence gives what evidence is checked against.
func (t Trust) Evidence() (*evidence.Trust, error) {
	if t.genesis == nil {
		return evidence.FromPolicy(t.policy), nil
	}
	if t.changes == nil {
		return evidence.FromGenesis(t.genesis)
	}
	trust, err := EvidenceTrust(t.genesis, t.changes)
	if err == nil {
		trust.SetAssociations(t.changes.Parties, t.changes.Keys)
	}
	return trust, err
}

// NotProven is the error of a file that does not verify with what is trusted. What
// knows one policy only may lack the keys of another one.
func (t Trust) NotProven(path string, err error) error {
	failed := NotProven(path, err)
	var own *cli.ExitError
	switch {
	case !errors.As(failed, &own) || own.Hint != provesNothing:
	case t.changes != nil:
		own.Hint += fmt.Sprintf(" If the keys of the associations changed after entry %d, where the bundle ends, give a newer one with --bundle.", t.changes.Checkpoint.Size-1)
	case errors.Is(err, checkpoint.ErrNoQuorum) || errors.Is(err, evidence.ErrUnproven):
		own.Hint += " Unless the keys of the associations have changed: then say --bundle FILE too, with a newer bundle of the ledger ('custody bundle --governance -o FILE' writes one)."
	}
	return failed
}

// NotProven is the error of a file that does not verify.
func NotProven(path string, err error) error {
	if errors.Is(err, evidence.ErrTrust) {
		return &cli.ExitError{
			Err: fmt.Errorf("%s cannot be judged: %w", path, err), Code: cli.ExitTampered,
			Hint: "Check it against the genesis of the ledger: --genesis FILE without --policy, or --bundle FILE, which holds it.",
		}
	}
	if newer := NewerRules(fmt.Errorf("%s cannot be judged: %w", path, err)); newer != nil {
		return newer
	}
	hint := provesNothing
	switch {
	case errors.Is(err, bundle.ErrOtherHistory):
		hint = "Do not rely on it. Keep the file, and give it to your association."
	case errors.Is(err, bundle.ErrLost):
		hint = "Keep the file: it shows what was final then. Ask with 'custody receipt' whether the event was recorded again."
	case errors.Is(err, bundle.ErrNotWitnessed):
		hint = "Ask for a new file from a node that uses these witnesses. Bundles carry their signatures from rules version 2 on."
	}
	return &cli.ExitError{Err: fmt.Errorf("%s does not verify: %w", path, err), Code: cli.ExitTampered, Hint: hint}
}

const provesNothing = "It proves nothing. Keep the file and ask whoever gave it to you."

// NewerRules gives the error to end with if err says that this program is too old, and else nil.
func NewerRules(err error) error {
	rejection, ok := errors.AsType[*ledger.Rejection](err)
	if ok && rejection.Reason == ledger.RulesUnknown || errors.Is(err, &client.Refused{Reason: ledger.RulesUnknown}) {
		return &cli.ExitError{Err: err, Code: cli.ExitRefused, Hint: "This program is too old to judge it. Get the newer release from your association, and try again."}
	}
	return nil
}
