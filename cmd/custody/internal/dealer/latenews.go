package dealer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/deploy/policies"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lateNewsSetting has a ledger's id and a lateNewsMark.
const lateNewsSetting book.Setting = "late news"

// NoLateNews is the code of the warning that the nodes sign only summaries of version 1.
const NoLateNews fault.Code = "no-late-news"

// lateNewsMark says how far the book has followed late news.
type lateNewsMark struct {
	version uint8  // the newest of the summaries that were verified; 0 if none was
	size    uint64 // the book knows which summaries the entries below it have changed
}

func lateNewsOf(b *book.Book) (m lateNewsMark) {
	text, _ := b.Setting(lateNewsSetting)
	if text, ok := strings.CutPrefix(text, b.Ledger.String()); ok {
		_, _ = fmt.Sscan(text, &m.version, &m.size) // what cannot be read is verified again
	}
	return m
}

func (s *Service) setLateNews(t *book.Tx, m lateNewsMark) {
	t.SetSetting(lateNewsSetting, fmt.Sprint(s.Book.Ledger.String(), " ", m.version, " ", m.size))
}

// keepSummaryVersion stores a newer version that the client has verified, so that it never accepts an older one again.
// The summaries of that older one are then read anew.
func (s *Service) keepSummaryVersion() {
	version := s.Client.SummaryVersion()
	if version <= lateNewsOf(s.Book).version {
		return
	}
	synced, _ := s.Book.Synced()
	_ = s.Book.UpdateCopy(func(t *book.Tx) error { // the next summary that is read tries again
		if s.setLateNews(t, lateNewsMark{version, synced}); version > signed.Version {
			t.OutdateRecords(false)
		}
		return nil
	})
}

// findLateNews asks which summaries the entries since the last sync have changed without naming their goods.
// If no node tells, they are rechecked in turn.
func (u *update) findLateNews(ctx context.Context) {
	u.keepSummaryVersion()
	mark := lateNewsOf(u.Book)
	since := max(mark.size, u.followed.Load())
	if mark.version < signed.Version2 || since == u.size {
		return
	}
	_ = awaitNews(ctx, u.Book, func(ctx context.Context) error {
		changed, err := u.Client.ListChangedSummaries(ctx, u.Book.Party, since)
		if err == nil {
			changed.All = changed.All || changed.Size < since // a recovery has shortened the ledger
			u.late = &changed
		}
		return err
	})
}

// hasLateNews reports whether the sync has found summaries that are out of date.
func (u *update) hasLateNews() bool { return u.late != nil && (u.late.All || len(u.late.Items) > 0) }

func (u *update) keepLateNews(t *book.Tx) {
	if u.late == nil {
		return
	}
	if u.setLateNews(t, lateNewsMark{version: u.Client.SummaryVersion(), size: u.late.Size}); u.late.All {
		t.OutdateRecords(true)
	} else if len(u.late.Items) > 0 {
		t.OutdateSummaries(u.late.Items...)
	}
}

// followsLateNews reports whether a node has told of all late news up to the last sync.
func (s *Service) followsLateNews() bool {
	mark := lateNewsOf(s.Book)
	return mark.version >= signed.Version2 && max(mark.size, s.followed.Load()) >= s.Synced()
}

// lateNewsWarnings says so if the summaries of the goods lack late news.
func (s *Service) lateNewsWarnings() []Warning {
	if lateNewsOf(s.Book).version != signed.Version {
		return nil
	}
	return []Warning{{Code: NoLateNews, Message: "Origins and warnings that earlier owners learn after a sale do not reach your goods yet: " +
		"too many associations run an older release. Ask yours when it will upgrade."}}
}

// learnedCountries returns those that late news or answers have added to a part. A disputed origin has its own warning.
func learnedCountries(p summary.Part) []string {
	countries := p.LateCountries()
	isAnswer := func(d summary.Document) bool {
		return d.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION
	}
	for _, o := range p.Origins {
		if !o.Disputed && (o.Recorded != nil || o.Unknown() && slices.ContainsFunc(p.Documents, isAnswer)) {
			countries = slices.Concat(countries, strings.Fields(o.Countries), o.AlsoNamed().Countries)
		}
	}
	return countries
}

// listedCountries returns a concern for each part with a learned country that the built-in rules list.
func listedCountries(s *summary.Summary) (list summary.Concerns) {
	for i, part := range s.Parts {
		late := learnedCountries(part)
		if len(late) == 0 {
			continue
		}
		listed := slices.DeleteFunc(policies.Listed(part), func(country string) bool { return !slices.Contains(late, country) })
		c := summary.Concern{Code: summary.CountryListed, Found: summary.Finding{Countries: listed}}
		if len(s.Parts) > 1 {
			c.Part, c.Material = i+1, summary.MaterialOf(part.Matter)
		}
		if len(listed) > 0 {
			list = append(list, c)
		}
	}
	return summary.List(list...)
}

// HasSeenLateNews reports whether the nodes are known to pass on late news. It asks no node.
func (s *Service) HasSeenLateNews() bool { return lateNewsOf(s.Book).version >= signed.Version2 }
