package business

import (
	"context"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/version"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Features plan only for the newest rules. CheckTradeRules keeps their plans from an older ledger, and MoveUp brings a
// shop on its own to those rules.

// MoveUpFirst is account.OldRules for the archive of a shop on its own, which needs no vote.
const MoveUpFirst fault.Code = "move-up-first"

// CheckTradeRules returns nil if the ledger follows the newest rules, or if MoveUp will bring them into force.
func (s *Business) CheckTradeRules(ctx context.Context) error {
	if !s.IsSelfKept() {
		return s.NeedRules(ctx, ledger.RulesVersionNewest, "work on goods")
	}
	isBehind, err := s.IsBehindOnItsOwn(ctx)
	if isBehind && s.isArchive() {
		return fault.New(MoveUpFirst, "", "these records are an archive, and follow an older rules version than work on goods needs")
	}
	return err
}

// NeedRules returns nil if the ledger follows at least the given rules version. Otherwise its
// account.OldRules error names the feature (what), the version that it needs, and the votes that are missing.
func (s *Business) NeedRules(ctx context.Context, version uint32, what string) error {
	inForce, err := s.rulesInForce(ctx, version)
	if err != nil {
		return err
	}
	return account.RequireRules(inForce, version, what)
}

// rulesInForce returns the rules version in force. If the client already has proof of version enough or a later
// version, it returns the proven version without asking a node.
func (s *Business) rulesInForce(ctx context.Context, enough uint32) (uint32, error) {
	known := s.Client.Members().RulesVersion()
	if known >= enough {
		return known, nil
	}
	status, err := s.Client.Status(ctx)
	return max(known, status.GetRulesVersion()), err
}

// IsBehindOnItsOwn reports whether the business is a shop on its own that has yet to move up to the newest rules.
func (s *Business) IsBehindOnItsOwn(ctx context.Context) (bool, error) {
	if s.OwnBackup == nil {
		return false, nil
	}
	inForce, err := s.rulesInForce(ctx, ledger.RulesVersionNewest)
	return err == nil && inForce < ledger.RulesVersionNewest, err
}

func (s *Business) isArchive() bool { return s.CheckNotCarried(ledger.ItemID{}) != nil }

// MoveUpForWrite is MoveUp just before a business signs something. It leaves an archive as it is.
func (s *Business) MoveUpForWrite(ctx context.Context) error {
	if isBehind, err := s.IsBehindOnItsOwn(ctx); !isBehind || s.isArchive() {
		return err
	}
	return s.MoveUp(ctx)
}

// MoveUp brings the newest rules into force for a shop on its own. That is permanent, so a backup comes first, which
// the earlier release can still open. It is safe to repeat.
func (s *Business) MoveUp(ctx context.Context) error {
	if err := s.OwnBackup.UpdateAnywhere(ctx); err != nil {
		return fault.New(fault.CodeOf(err), "", "your records must be backed up before they move up to the newest rules: %w", err)
	}
	release := &custodyv1.RulesRelease{Version: ledger.RulesVersionNewest, Release: version.Release()}
	resolution, err := ledger.NewResolution(&custodyv1.Motion{What: &custodyv1.Motion_Activate{Activate: release}})
	if err != nil {
		return err
	}
	return s.Client.SubmitResolution(ctx, resolution.Encode(), false)
}
