package enroll

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// checkBackup takes the ledger and the party from the request's backup.
func (r *RecoveryPlan) checkBackup() error {
	source, err := backup.OpenSource(r.request.Backup, r.key)
	if err != nil {
		return r.explainWrongSheet(err)
	}
	r.backup = source
	r.genesis = source.Genesis
	r.Party = source.Party
	return r.checkDate(ownnode.CheckJump(source.Made, r.account.Now()))
}

// checkDate demands today's date if the clock has jumped.
func (r *RecoveryPlan) checkDate(jump error) error {
	if r.request.Today != "" {
		return r.account.CheckToday(r.request.Today)
	}
	if _, ok := errors.AsType[*ownnode.ClockJump](jump); ok {
		return fault.New(fault.Missing, "today", "%v. If the clock is wrong, set the clock and try again. If it is right, give today's date", jump)
	}
	return nil
}

// findOwnRecords finds the profile that keeps the sheet's ledger, for a recovery without a backup.
func (r *RecoveryPlan) findOwnRecords() error {
	if r.own = r.profileOf(ledger.GenesisID(r.genesis).Fingerprint()); r.own == nil {
		return errNoBackup
	}
	node := r.account.NodeIn(r.own.Dir)
	if err := node.CheckInUse(); err != nil {
		return err
	}
	if _, err := checkSheet(node, r.key); err != nil {
		return err
	}
	return r.checkDate(node.CheckClock(r.account.Now()))
}

var errNoBackup = fault.New(fault.Missing, "backup", "this shop keeps its records alone, and they are not on this computer; name its backup folder or file")

// useOwnRecords switches the account to the self-kept records. A backup becomes a new profile, and overwrites nothing.
func (r *RecoveryPlan) useOwnRecords(ctx context.Context, result *Recovered) error {
	result.SelfKept = true
	if r.backup == nil {
		r.account.Use(r.own)
		return r.account.NodeIn(r.own.Dir).NoteTime(r.account.Now())
	}
	s, err := newStaging(ctx, r.account)
	if err != nil {
		return err
	}
	defer s.close()
	choice, err := r.unpackLatest(ctx, s)
	if err != nil {
		return err
	}
	result.OtherLines = choice.Others
	result.NeedOtherSheet, result.Unread = r.splitUnread(choice.Unread)
	result.Offloaded = choice.Offloaded
	if result.NewerSheetVoid, err = r.checkSheetInForce(s.node); err != nil {
		return err
	}
	if err := account.SaveFile(filepath.Join(s.dir, unfinishedMark), nil); err != nil {
		return err
	}
	if err := r.removeUnfinished(ctx, s.folder); err != nil {
		return err
	}
	if r.earlier = r.profileOf(r.backup.Fingerprint); r.earlier != nil {
		result.EarlierProfile = r.earlier.Name
	}
	result.RestoredAsOf = r.backup.Made
	result.RestoredFrom = r.backup.Path
	result.Generations = r.backup.Generations()
	for i, g := range result.Generations {
		result.Generations[i].Damaged = g.Damaged && !r.backup.NeedsOtherSheet(g)
	}
	s.PartyText = r.Party.String() // there is no key yet
	if err := s.addProfile(ctx, cmp.Or(BusinessName(s.Account), r.Business, r.backup.ProfileName(), result.EarlierProfile)); err != nil {
		return err
	}
	r.account.Use(s.Profile)
	return nil
}

// unpackLatest restores the latest backup that can be worked with. Only the node can tell whether a backup's ledger
// has entries from the future: the file's own date says nothing about that.
func (r *RecoveryPlan) unpackLatest(ctx context.Context, s *staging) (backup.Choice, error) {
	for {
		choice, err := r.backup.Choose(ctx, r.account, s.dir)
		if fault.CodeOf(err) == account.DatedAhead {
			return choice, r.explainDatedAhead(err)
		}
		if err != nil {
			return choice, err
		}
		if err := r.backup.Unpack(s.dir); err != nil {
			return choice, err
		}
		err = s.createNode(ctx, r.Party, "restore")
		if fault.CodeOf(err) != account.DatedAhead {
			return choice, err
		}
		if sheet, _ := backup.ReadSheet(s.node.Dir); r.isFromTheFuture(sheet) { // then so are all of its backups
			return choice, r.errSheetDatedAhead(err)
		}
		if err := r.backup.PassOver(err); err != nil {
			return choice, err
		}
		if err := s.empty(); err != nil {
			return choice, err
		}
	}
}

// ownReferenceSecret returns the secret of a shop on its own, whose records the account has by now.
func (r *RecoveryPlan) ownReferenceSecret(result *Recovered) ([]byte, error) {
	node := r.account.OwnNode()
	var err error
	r.replacement, err = checkSheet(node, r.key)
	if fault.CodeOf(err) == SheetReplaced && r.backup != nil {
		// An earlier release encrypts to the first sheet even after a replacement. The sheet that opened the backup counts.
		result.NewerSheetVoid = true
		err = backup.RemoveSheet(node.Dir)
	}
	if err != nil {
		return nil, err
	}
	if r.replacement == nil {
		return keyfile.ReferenceSecretOf(r.key), nil
	}
	return r.replacement.ReferenceSecret(r.key)
}

// checkFirstSheet refuses a replacement sheet for records that have lost what they kept of it. The recovery would take
// it for the first sheet, give the new key a wrong secret, and revoke the sheet's own key.
func (r *RecoveryPlan) checkFirstSheet(ctx context.Context) error {
	if !account.HasOwnNode(r.genesis) || r.replacement != nil {
		return nil
	}
	own, err := r.client.GetParty(ctx, r.Party, client.Linearizable)
	if err != nil {
		return nil // adding the key fails too, and says why
	}
	for _, key := range own.Party.Keys {
		if !key.Recovery && bytes.Equal(key.Key, r.key.Public().Bytes()) {
			return fault.New(backup.SheetUnusable, "", "this computer has lost its record of this sheet, so nothing was changed; "+
				"bring back a backup with the sheet, or make a new sheet")
		}
	}
	return nil
}

// unfinishedMark is in the folder of a restored profile until that has a key, and so can be used.
const unfinishedMark = "restoring"

// removeUnfinished deletes the profiles that interrupted restores of the same shop have left.
func (r *RecoveryPlan) removeUnfinished(ctx context.Context, folder string) error {
	profiles, err := account.ListProfiles(folder)
	for _, p := range profiles {
		_, markErr := os.Stat(filepath.Join(p.Dir, unfinishedMark))
		_, keyErr := os.Stat(p.KeyPath())
		genesis, _ := os.ReadFile(p.GenesisPath())
		if markErr != nil || !errors.Is(keyErr, fs.ErrNotExist) || !bytes.Equal(genesis, r.genesis) {
			continue
		}
		if err := r.account.NodeIn(p.Dir).Stop(ctx); err != nil {
			return err
		}
		if err := ownnode.RemoveTree(p.Dir); err != nil {
			return err
		}
	}
	return err
}
