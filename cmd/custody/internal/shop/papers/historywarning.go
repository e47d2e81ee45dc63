package papers

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/client"
)

// HistoryReveals is the code of the warning that a file with entries discloses what confidential trade hides.
const HistoryReveals fault.Code = "history-reveals"

// HistoryWarnings returns the warnings for a file with the history of goods. There are none if trade is known to be open.
func HistoryWarnings(ctx context.Context, c *client.Client) []business.Warning {
	if from, err := c.Confidential(ctx); from == 0 && err == nil {
		return nil
	}
	return []business.Warning{{Code: HistoryReveals, Routine: true, Message: "This history can identify suppliers, customers " +
		"and businesses that were offered the goods. Give a buyer the signed summary instead."}}
}
