package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node"
	"github.com/custodyledger/custodyledger/node/version"
)

// recoverySheetPath checks the flags --rules and --sheet. It returns the file for a founder's
// recovery sheet, or "" for rules version 1, whose genesis has no recovery keys.
func recoverySheetPath(rulesVersion uint32, sheet, identityDir string) (string, error) {
	if rulesVersion == ledger.RulesVersion1 {
		if sheet != "" {
			return "", errors.New("--sheet: a ledger founded on rules version 1 has no recovery keys; add --rules 3, or leave --sheet out")
		}
		return "", nil
	}
	if rulesVersion != ledger.RulesVersionNewest {
		return "", fmt.Errorf("--rules %d: a ledger is founded on version 1 or %d; for version 2, found on 1 and run `custody gov activate`",
			rulesVersion, ledger.RulesVersionNewest)
	}
	path := cmp.Or(sheet, filepath.Join(identityDir, node.RecoverySheetFile))
	if _, err := os.Lstat(path); err == nil {
		return "", fmt.Errorf("%s exists already and may hold a key; name a new file with --sheet", path)
	}
	return path, nil
}

func printRulesCaution(command *cobra.Command, rulesVersion uint32) {
	if caution := version.RulesCaution(rulesVersion); caution != "" {
		command.PrintErrln(caution)
	}
}
