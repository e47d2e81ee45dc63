package enroll

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
)

// BackupLines returns the lines of descent in a backup folder. It needs only the sheet's key.
func BackupLines(ctx context.Context, a *account.Account, sheet RecoverySheet, folder string) ([]backup.Line, error) {
	key, err := DecodePaperKey(sheet.Key)
	if err != nil {
		return nil, fault.At("", sheetError(FieldRecoveryKey, sheet.Key, err)) // the line is no flag
	}
	source, err := backup.OpenSource(folder, key)
	if err != nil {
		return nil, err
	}
	s, err := newStaging(ctx, a)
	if err != nil {
		return nil, err
	}
	defer s.close()
	lines, err := source.Lines(s.dir)
	if err != nil {
		return nil, err
	}
	source.MarkDatedAhead(ctx, a, s.dir, lines)
	return lines, nil
}

// compareCopies notes what a restored book lacks, and its own ledger, another line or the earlier profile has.
func (r *RecoveryPlan) compareCopies(ctx context.Context, result *Recovered) error {
	a := r.account.Fork(account.NoPrompt)
	defer a.Close()
	restored, err := openShop(a)
	if err != nil {
		return err
	}
	defer restored.Close()
	for i, line := range result.OtherLines {
		lack, err := restored.Lookups.Lacks(line.Sales)
		if err != nil {
			return err
		}
		result.OtherLines[i].NotRestored = lack.Missing
		result.OtherLines[i].EnteredAgain = lack.EnteredAgain
	}

	// A backup's book may be behind its ledger, and would then seem to lack what it is about to copy.
	if err := restored.SyncLedger(ctx); err != nil {
		return err
	}
	missing, err := restored.MissingSales()
	if err != nil {
		return err
	}
	result.MissingSales = stock.Labels(missing)
	for i, line := range result.OtherLines {
		if result.OtherLines[i].AlsoNotRestored, err = lackOf(ctx, r.client, restored, line.Inventory); err != nil {
			return err
		}
	}
	if r.earlier == nil {
		return nil
	}
	return r.compareEarlier(ctx, restored, result)
}

func lackOf(ctx context.Context, c *client.Client, restored *shop.Service, other book.Inventory) (backup.Lack, error) {
	own, err := restored.Lookups.Inventory()
	if err != nil {
		return backup.Lack{}, err
	}
	return backup.LackOf(own, other, func(event ledger.EventID) (bool, error) {
		receipt, _, err := c.Receipt(ctx, event, client.Linearizable)
		return receipt != nil, err
	})
}

// compareEarlier notes what only the earlier profile has. That profile is often damaged, so a part of it that cannot be
// read does not fail the recovery, but sets EarlierUnread.
func (r *RecoveryPlan) compareEarlier(ctx context.Context, restored *shop.Service, result *Recovered) error {
	a := r.account.Fork(account.NoPrompt)
	defer a.Close()
	a.Use(r.earlier)
	earlier, err := openShop(a)
	if err != nil {
		result.EarlierUnread = true
		return nil
	}
	defer earlier.Close()

	syncErr := earlier.SyncLedger(ctx)
	booked, bookedErr := earlier.Lookups.Sales()
	unbooked, unbookedErr := earlier.MissingSales()
	inventory, inventoryErr := earlier.Lookups.Inventory()
	openErr := earlier.Storage.Unusable() // an empty book stands in for a file that does not open
	result.EarlierUnread = errors.Join(openErr, syncErr, bookedErr, unbookedErr, inventoryErr) != nil

	sales, err := restored.Lookups.Lacks(booked)
	if err != nil {
		return err
	}
	result.EarlierSales = slices.Concat(sales.Missing, notSoldIn(restored, unbooked))
	slices.Sort(result.EarlierSales)
	result.EarlierEnteredAgain = sales.EnteredAgain
	result.EarlierRecords, err = lackOf(ctx, r.client, restored, inventory)
	return err
}

// notSoldIn names the sold items that the restored shop does not know as sold.
func notSoldIn(restored *shop.Service, sold []*stock.Item) (names []string) {
	for _, item := range sold {
		if now, err := restored.Item(item.ID); err != nil {
			names = append(names, item.Label)
		} else if now.Raw().View.GetCustody().GetOutside() == nil {
			names = append(names, cmp.Or(now.Stock, item.Label))
		}
	}
	return names
}
