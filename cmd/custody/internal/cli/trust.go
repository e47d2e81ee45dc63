package cli

import (
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/anchor"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/evidence"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// NotProven is the error of a file that does not verify.
func NotProven(path string, err error) error {
	if errors.Is(err, evidence.ErrTrust) {
		return &ExitError{
			Err: fmt.Errorf("%s cannot be judged: %w", path, err), Code: ExitTampered,
			Hint: "Check it against the genesis of the ledger: --genesis FILE without --policy, or --bundle FILE, which holds it.",
		}
	}
	if errors.Is(err, declaration.ErrPackedFolder) {
		return &ExitError{Err: fmt.Errorf("%s was not checked: %w", path, err), Code: ExitTampered, Hint: "Unpack it, and verify the folder."}
	}
	if errors.Is(err, anchor.ErrSelfKept) {
		return &ExitError{
			Err: fmt.Errorf("%s cannot be judged: %w", path, err), Code: ExitTampered,
			Hint: "'custody verify', without a genesis or policy, shows whether it is whole. " +
				"'custody import' takes its declaration as the supplier's statement; you can then screen the goods.",
		}
	}
	if errors.Is(err, anchor.ErrOtherLedger) {
		return &ExitError{
			Err: fmt.Errorf("%s cannot be judged: %w", path, err), Code: ExitTampered,
			Hint: "Check it with --genesis FILE of that ledger. Get the genesis from an association that you trust, " +
				"not from the sender: anybody can found a ledger. 'custody import' takes its declaration as the supplier's statement.",
		}
	}
	if newer := exit.NewerRules(fmt.Errorf("%s cannot be judged: %w", path, err)); newer != nil {
		return newer
	}
	hint := provesNothing
	switch {
	case errors.Is(err, bundle.ErrOtherHistory):
		hint = "Do not rely on it. Keep the file, and give it to your association."
	case errors.Is(err, bundle.ErrLost):
		hint = "Keep the file: it shows what was final then. Ask with 'custody receipt' whether the event was recorded again."
	case errors.Is(err, bundle.ErrNotWitnessed):
		return &ExitError{
			Err: fault.New(account.NotWitnessed, "", "%s is not witnessed: %w", path, err), Code: ExitTampered,
			Hint: "That is no sign of forgery: the witness may have been down. " +
				"Ask for a new file from a node that uses these witnesses.",
		}
	}
	return &ExitError{Err: fmt.Errorf("%s does not verify: %w", path, err), Code: ExitTampered, Hint: hint}
}

// NotProvenWith is like NotProven, and adds that t may lack the keys of a later policy.
func NotProvenWith(t anchor.Trust, path string, err error) error {
	failed := NotProven(path, err)
	var own *ExitError
	switch {
	case !errors.As(failed, &own) || own.Hint != provesNothing:
	case t.KnownSize() > 0:
		own.Hint += fmt.Sprintf(" If the keys of the associations changed after entry %d, where the bundle ends, give a newer one with --bundle.", t.KnownSize()-1)
	case errors.Is(err, checkpoint.ErrNoQuorum) || errors.Is(err, evidence.ErrUnproven):
		own.Hint += " Unless the keys of the associations have changed: then say --bundle FILE too, with a newer bundle of the ledger ('custody bundle --governance -o FILE' writes one)."
	}
	return failed
}

const provesNothing = "It proves nothing. Keep the file and ask whoever gave it to you."

// ExtendTrust adds the policies of the bundle file that --bundle names.
func ExtendTrust(t anchor.Trust, path string) (anchor.Trust, error) {
	file, err := keyfile.ReadLimited(path, bundle.BytesMax)
	if err != nil {
		return t, fmt.Errorf("--bundle: %w", err)
	}
	given, err := t.Verify(file)
	if err != nil {
		return t, NotProven(path, err)
	}
	if given.OfFile {
		return t, fmt.Errorf("--bundle %s: the policy file was never in force on ledger %s, so that nothing leads from it to another one: "+
			"leave --bundle out, or say --genesis FILE instead of --policy", path, given.Genesis.Name)
	}
	return t.Extend(given)
}
