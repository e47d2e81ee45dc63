package api

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// knowsRules refuses a caller that would misjudge what the ledger has recorded.
//
// Version 5 adds only revisions, so a caller that knows version 4 is still served, and mayRead checks each answer.
// That does not hold for whoever replays the ledger or a bundle, which includes the activation of version 5.
func (g *guard) knowsRules(ctx context.Context, m method) *fault {
	council := g.config.Governance().Council
	if council == nil || m.anyRules {
		return nil
	}
	known := announcedRules(ctx)
	if known >= council.Rules.Version {
		return nil
	}
	lacksOnlyRevisions := known == ledger.RulesVersion4 && council.Rules.Version == ledger.RulesVersion5
	if lacksOnlyRevisions && !m.bundles && !m.followers && !isOwnProgram(ctx) {
		return nil
	}
	return rulesUnknown(council.Rules)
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

// isOwnProgram reports whether the caller is a release of custody or custodyd. Those verify proofs throughout, so
// they are told to upgrade before they sign anything, and not halfway through a command.
func isOwnProgram(ctx context.Context) bool {
	return slices.ContainsFunc(metadata.ValueFromIncomingContext(ctx, "user-agent"), func(agent string) bool {
		product, _, _ := strings.Cut(agent, " ")
		name, _, _ := strings.Cut(product, "/")
		return name == "custody" || name == "custodyd"
	})
}

// mayRead refuses an answer with a revision to a caller that does not know rules version 5. It also ends a stream
// that began before the activation.
func (g *guard) mayRead(ctx context.Context, answer any) *fault {
	entries, event := recordsIn(answer)
	hasRecords := len(entries) > 0 || event != nil
	if !hasRecords || announcedRules(ctx) >= ledger.RulesVersion5 {
		return nil
	}
	state := g.config.Governance()
	if state.RulesVersion() < ledger.RulesVersion5 {
		return nil
	}
	signed := ledger.SignedEvent{Event: event.GetEvent(), Signatures: event.GetSignatures()}
	if isRevision(signed) || slices.ContainsFunc(entries, holdsRevision) {
		return rulesUnknown(state.Council.Rules)
	}
	return nil
}

// recordsIn returns those entries and that event of an answer which could be revisions.
func recordsIn(answer any) (entries [][]byte, event *custodyv1.SignedEvent) {
	switch a := answer.(type) {
	case *custodyv1.GetItemResponse:
		event = a.GetLast()
	case *custodyv1.EntriesResponse:
		entries = a.GetEntries()
	case *custodyv1.WatchResponse:
		entries = append(entries, a.GetEntry().GetEntry())
	case *custodyv1.ItemHistoryResponse:
		for _, e := range a.GetEntries() {
			entries = append(entries, e.GetEntry())
		}
	case *custodyv1.ListCasesResponse:
		for _, c := range a.GetCases() {
			entries = append(entries, c.GetEntry().GetEntry())
		}
	}
	return entries, event
}

func holdsRevision(raw []byte) bool {
	entry, err := ledger.DecodeEntry(raw)
	return err == nil && isRevision(entry.Signed)
}

func isRevision(signed ledger.SignedEvent) bool {
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	return rejection == nil && event.RulesVersion() >= ledger.RulesVersion5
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
