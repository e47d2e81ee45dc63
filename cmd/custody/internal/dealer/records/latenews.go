package records

import (
	"context"
	"fmt"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

// lateNewsSetting has a ledger's id and a lateNewsMark.
const lateNewsSetting book.Setting = "late news"

// NoLateNews is the code of the warning that the nodes sign only summaries of version 1.
const NoLateNews fault.Code = "no-late-news"

// LateNewsMark says how far the book has followed late news.
type LateNewsMark struct {
	Version uint8  // the newest of the summaries that were verified; 0 if none was
	Size    uint64 // the book knows which summaries the entries below it have changed
}

func LateNewsOf(b *book.Book) (m LateNewsMark) {
	text, _ := b.Setting(lateNewsSetting)
	if text, ok := strings.CutPrefix(text, b.Ledger.String()); ok {
		_, _ = fmt.Sscan(text, &m.Version, &m.Size) // what cannot be read is verified again
	}
	return m
}

func (s *Reader) SetLateNews(t *book.Tx, m LateNewsMark) {
	t.SetSetting(lateNewsSetting, fmt.Sprint(s.Book.Ledger.String(), " ", m.Version, " ", m.Size))
}

// KeepSummaryVersion stores a newer version that the client has verified, so that it never accepts an older one again.
// The summaries of that older one are then read anew.
func (s *Reader) KeepSummaryVersion() {
	version := s.Client.SummaryVersion()
	if version <= LateNewsOf(s.Book).Version {
		return
	}
	synced, _ := s.Book.Synced()
	_ = s.Book.UpdateCopy(func(t *book.Tx) error { // the next summary that is read tries again
		if s.SetLateNews(t, LateNewsMark{version, synced}); version > signed.Version {
			t.OutdateRecords(false)
		}
		return nil
	})
}

// LateNewsWarnings says so if the summaries of the goods lack late news.
func (s *Reader) LateNewsWarnings() []business.Warning {
	if LateNewsOf(s.Book).Version != signed.Version {
		return nil
	}
	return []business.Warning{{Code: NoLateNews, Message: "Origins and warnings that earlier owners learn after a sale do not reach your goods yet: " +
		"too many associations run an older release. Ask yours when it will upgrade."}}
}

// HasSeenLateNews reports whether the nodes are known to pass on late news. It asks no node.
func (s *Reader) HasSeenLateNews() bool { return LateNewsOf(s.Book).Version >= signed.Version2 }

// PassesLateNews reports whether the nodes sign summaries with late news. It may ask for that of an item.
func (s *Reader) PassesLateNews(ctx context.Context, item ledger.ItemID) bool {
	if s.Client.SummaryVersion() < signed.Version2 {
		_, _ = proof.SignedSummaries(ctx, s.Client, item) // without an answer, nothing is promised
	}
	return s.Client.SummaryVersion() >= signed.Version2
}

// Silenced is the code of the warning that the business's documents on a lot no longer reach its buyers.
const Silenced fault.Code = "late-document-dismissed"

// SilencedOn returns a warning if associations have dismissed a late document of the business on an item's lot.
// Its corrections still reach the buyers. ok is also false if no node tells.
func (s *Reader) SilencedOn(ctx context.Context, item ledger.ItemID) (_ business.Warning, ok bool) {
	notice, _ := s.Client.ItemNotice(ctx, item)
	return business.Warning{Code: Silenced, Message: "Two associations dismissed an earlier document of yours on this lot, so your further ones " +
		"do not reach the goods that you sold. Tell their buyers yourself, or ask your association."}, notice.Silenced
}
