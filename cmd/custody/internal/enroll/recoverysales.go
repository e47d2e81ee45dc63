package enroll

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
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
	return source.Lines(s.dir)
}

// compareSales notes the sales that a restored book lacks, and that its ledger, another line or the earlier profile has.
func (r *RecoveryPlan) compareSales(ctx context.Context, result *Recovered) error {
	a := r.account.Fork(account.NoPrompt)
	defer a.Close()
	restored, err := openShop(a)
	if err != nil {
		return err
	}
	defer restored.Close()
	for i, line := range result.OtherLines {
		if result.OtherLines[i].NotRestored, err = restored.Records.Lacks(line.Sales); err != nil {
			return err
		}
	}
	if err := restored.SyncLedger(ctx); err != nil {
		return err
	}
	missing, err := restored.MissingSales()
	result.MissingSales = dealer.Labels(missing)
	if r.earlier != nil {
		result.EarlierSales = r.earlierSales(ctx, restored)
	}
	return err
}

// earlierSales names the sales that only the earlier profile has, in its book or its ledger, as far as those can be read.
func (r *RecoveryPlan) earlierSales(ctx context.Context, restored *shop.Service) []string {
	a := r.account.Fork(account.NoPrompt)
	defer a.Close()
	a.Use(r.earlier)
	earlier, err := openShop(a)
	if err != nil {
		return nil
	}
	defer earlier.Close()
	_ = earlier.SyncLedger(ctx)
	sales, _ := earlier.Records.Sales()
	names, _ := restored.Records.Lacks(sales)
	unbooked, _ := earlier.MissingSales()
	for _, sold := range unbooked {
		if now, err := restored.Item(sold.ID); err != nil {
			names = append(names, sold.Label)
		} else if now.View.GetCustody().GetOutside() == nil {
			names = append(names, cmp.Or(now.Stock, sold.Label))
		}
	}
	slices.Sort(names)
	return names
}
