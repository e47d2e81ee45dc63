package trade

import (
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
)

// claimsOf returns the claims that were found, after a warning if there may be more.
func claimsOf(a *cli.App, check stockimport.NumberCheck) []format.Claim {
	if check.Incomplete {
		fmt.Fprintln(a.Err, "Not all report numbers were compared with those of other goods; 'custody inbox' shows any that are contested.")
	}
	return check.Claims
}

// warnOfClaims says on standard error what others claim too, a line each.
func warnOfClaims(a *cli.App, file string, claims []format.Claim) {
	for i, claim := range claims {
		if i >= linesShown && !claim.Stolen {
			fmt.Fprintf(a.Err, "... and %d more numbers that others claim\n", len(claims)-i)
			return
		}
		where := "Attention"
		if claim.Line > 0 {
			where = fmt.Sprintf("%s, line %d", file, claim.Line)
		}
		fmt.Fprintf(a.Err, "%s: %s\n", where, claim)
	}
}
