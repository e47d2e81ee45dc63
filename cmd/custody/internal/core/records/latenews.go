package records

import (
	"context"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// lateNewsSetting holds a ledger's id and a LateNewsMark.
const lateNewsSetting book.Setting = "late news"

// LateNewsMark says how far the book has followed late news: what earlier owners report about goods after a sale.
type LateNewsMark struct {
	Version uint8  // the newest summary version that was verified; 0 if no summary was
	Size    uint64 // the ledger size up to which the book knows which summaries have changed

	known uint8 // the newest summary version of the release that stored the mark; 0 before version 4
}

// LateNewsOf returns a book's mark. The mark is zero if it is missing, unreadable or of another ledger.
func LateNewsOf(b *book.Book) (m LateNewsMark) {
	text, _ := b.Setting(lateNewsSetting)
	if text, ok := strings.CutPrefix(text, b.Ledger.String()); ok {
		_, _ = fmt.Sscan(text, &m.Version, &m.Size, &m.known) // what cannot be read is verified again
	}
	return m
}

// SetLateNews stores the book's mark.
func (s *Reader) SetLateNews(t *book.Tx, m LateNewsMark) {
	t.SetSetting(lateNewsSetting, fmt.Sprint(s.Book.Ledger.String(), " ", m.Version, " ", m.Size, " ", signed.VersionNewest))
}

// KeepSummaryVersion stores the newest summary version that the client has verified, so that the client never accepts
// an older version again. Cached summaries that lack late news become stale. After an upgrade of the program to a newer
// version of summaries, all cached summaries do.
func (s *Reader) KeepSummaryVersion() {
	version := s.Client.SummaryVersion()
	mark := LateNewsOf(s.Book)
	isUpgraded := mark.Version != 0 && mark.known < signed.VersionNewest
	if version <= mark.Version && !isUpgraded {
		return
	}
	synced, _ := s.Book.Synced()
	_ = s.Book.UpdateCopy(func(t *book.Tx) error { // the next summary that is read tries again
		s.SetLateNews(t, LateNewsMark{Version: max(version, mark.Version), Size: synced})
		if version > signed.Version || isUpgraded {
			t.OutdateRecords(isUpgraded)
		}
		return nil
	})
}

// Silenced is the code of the warning that the business's documents on a lot no longer reach its buyers.
const Silenced fault.Code = "late-document-dismissed"

// SilencedOn returns a warning if associations have dismissed a late document of the business on an item's lot.
// The business's corrections still reach the buyers. ok is also false if no node answers.
func (s *Reader) SilencedOn(ctx context.Context, item ledger.ItemID) (_ business.Warning, ok bool) {
	notice, _ := s.Client.ItemNotice(ctx, item)
	message := "Two associations dismissed an earlier document of yours on this lot, so your further ones " +
		"do not reach the goods that you sold. Tell their buyers yourself, or ask your association."
	return business.Warning{Code: Silenced, Message: message}, notice.Silenced
}
