package api

import (
	"context"
	"fmt"
	"strconv"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/contract"
)

// knowsRules refuses a caller that would misjudge what the ledger has recorded.
func (g *guard) knowsRules(ctx context.Context, m method) *fault {
	known := announcedRules(ctx)
	if m.anyRules || known >= ledger.RulesVersionNewest {
		return nil
	}
	if council := g.config.Governance().Council; council != nil && known < council.Rules.Version {
		return rulesUnknown(council.Rules)
	}
	return nil
}

// announcedRules returns the newest rules version that a caller says it knows.
func announcedRules(ctx context.Context) uint32 {
	newest := ledger.RulesVersion1
	for _, named := range metadata.ValueFromIncomingContext(ctx, contract.RulesVersionHeader) {
		if version, err := strconv.ParseUint(named, 10, 32); err == nil {
			newest = max(newest, uint32(version))
		}
	}
	return newest
}

func rulesUnknown(inForce rules.Release) *fault {
	release := "a release that knows it" // a genesis names none
	if inForce.Name != "" {
		release = "release " + inForce.Name + " or later"
	}
	return &fault{code: codes.FailedPrecondition, reason: ledger.RulesUnknown, message: fmt.Sprintf(
		"the ledger follows rules version %d; install %s (other programs send %s: %[1]d)",
		inForce.Version, release, contract.RulesVersionHeader)}
}
