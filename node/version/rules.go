package version

import (
	"fmt"

	"github.com/custodyledger/custodyledger/ledger"
)

// RulesCaution returns a warning for whoever is about to put a ledger on a rules version that
// is not frozen yet, and "" for any other version.
func RulesCaution(rulesVersion uint32) string {
	if rulesVersion != ledger.RulesVersion3 {
		return ""
	}
	return fmt.Sprintf("Rules version %d may still change, and a later release may not read a ledger that uses it today. "+
		"Use it only for tests and demonstrations.", rulesVersion)
}
