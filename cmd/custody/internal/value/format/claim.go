package format

import (
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Claim is a number of an item, such as that of a laboratory report, that somebody else's
// item claims too.
type Claim struct {
	Line         int      `json:"line,omitempty"` // of a stock list
	Kind         string   `json:"kind"`
	Issuer       string   `json:"issuer,omitempty"`
	Number       string   `json:"number"`
	Associations []string `json:"associations"` // that can be called about it
	Stolen       bool     `json:"stolen,omitempty"`
}

func (c Claim) String() string {
	call := "your association"
	if len(c.Associations) > 0 {
		call = telling.List(c.Associations, "or")
	}
	number := strings.TrimSpace(c.Issuer + " " + c.Number)
	if c.Stolen {
		return fmt.Sprintf("goods with the same number (%s %s) are reported stolen. Call %s before you sell yours.", c.Kind, number, call)
	}
	return fmt.Sprintf("somebody else has goods on the ledger with the same number (%s %s). Call %s about it.", c.Kind, number, call)
}
