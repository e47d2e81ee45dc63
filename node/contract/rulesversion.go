package contract

import (
	"context"
	"fmt"

	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger"
)

// RulesVersionHeader is the gRPC metadata key by which a caller names the newest rules
// version that it knows; 1 if it names none. A ledger under newer rules answers RULES_UNKNOWN
// with the release to install, since the caller would take its answers for forgeries.
const RulesVersionHeader = "custody-rules-version"

// OmitOwnedHeader is the gRPC metadata key by which a caller of ListItems by holder lets the node leave out the items that
// the list by owner has too. Its value is "true".
const OmitOwnedHeader = "custody-omit-owned"

// WithRulesVersion has every call of a connection name the version that this program knows.
func WithRulesVersion() grpc.DialOption {
	return grpc.WithPerRPCCredentials(header{RulesVersionHeader: fmt.Sprint(ledger.RulesVersionNewest)})
}

type header map[string]string

func (h header) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return h, nil
}

func (header) RequireTransportSecurity() bool { return false }
