package office

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const unknown = "unknown"

// Activity is what the association's node has seen of a member. Times are Unix milliseconds, and 0 if there is none.
type Activity struct {
	ContactMs     uint64    `json:"last_contact_ms,omitzero"`
	BackupMs      uint64    `json:"last_backup_ms,omitzero"`
	BackupUnknown bool      `json:"backup_unknown,omitzero"`
	Programs      []Program `json:"programs"` // one for each key in use, the oldest rules first
}

// Program is what a member's program says about itself.
type Program struct {
	Key        string `json:"key_id"`
	ThirdParty bool   `json:"third_party,omitzero"`
	Release    string `json:"release,omitzero"` // empty if the program does not say
	Rules      uint32 `json:"rules_version"`
	ContactMs  uint64 `json:"last_contact_ms"`
}

// AddActivity sets the Activity of those members that the association sponsors.
func (s *Service) AddActivity(ctx context.Context, members []Member) error {
	o, err := enroll.OpenOfficeByLogin(ctx, s.Account, s.Client)
	if err != nil {
		return err
	}
	defer o.Close()
	all, err := o.MemberActivity(ctx)
	if err != nil {
		return err
	}
	byParty := map[ledger.PartyID]*Activity{}
	for _, m := range all {
		if m.Sponsored {
			byParty[wire.PartyID(m.Party)] = activityOf(m)
		}
	}
	for i := range members {
		members[i].Activity = byParty[members[i].Party]
	}
	return nil
}

func activityOf(m *custodyv1.MemberActivity) *Activity {
	a := &Activity{ContactMs: m.ContactMs, BackupMs: m.BackupMs, BackupUnknown: m.BackupUnknown, Programs: []Program{}}
	for _, p := range m.Programs {
		var key sign.KeyID
		copy(key[:], p.KeyId)
		a.Programs = append(a.Programs, Program{
			Key: ledger.KeyIDText(key), ThirdParty: p.ThirdParty, Release: words.OneLine(p.Release),
			Rules: p.RulesVersion, ContactMs: p.ContactMs,
		})
	}
	slices.SortStableFunc(a.Programs, func(x, y Program) int { return cmp.Compare(x.Rules, y.Rules) })
	return a
}

// Rules returns the newest rules version that all of the member's programs know, or 0 if none has called.
func (a *Activity) Rules() uint32 {
	if len(a.Programs) == 0 {
		return 0
	}
	return a.Programs[0].Rules
}

// Releases names the releases in use, such as "unknown (rules 4), 0.6.0 (rules 5)".
func (a *Activity) Releases() string {
	var names []string
	for _, p := range a.Programs {
		name := cmp.Or(p.Release, unknown)
		if p.ThirdParty {
			name = "another program"
		}
		names = words.AppendOnce(names, fmt.Sprintf("%s (rules %d)", name, p.Rules))
	}
	return cmp.Or(strings.Join(names, ", "), unknown)
}

// LastContact returns the day of the member's last call. The node knows of no call from before its own upgrade.
func (a *Activity) LastContact() string {
	if a.ContactMs == 0 {
		return unknown
	}
	return sortableDay(a.ContactMs)
}

// LastBackup returns the day on which the node last stored a part of the member's book.
func (a *Activity) LastBackup() string {
	switch {
	case a.BackupUnknown:
		return unknown
	case a.BackupMs == 0:
		return "none at this node"
	}
	return sortableDay(a.BackupMs)
}

// sortableDay writes a day in UTC so that a spreadsheet can sort by it.
func sortableDay(ms uint64) string { return format.ISODay(time.UnixMilli(int64(ms)).UTC()) }

// String describes the activity in one line.
func (a *Activity) String() string {
	return fmt.Sprintf("release: %s; last contact: %s; last backup: %s", a.Releases(), a.LastContact(), a.LastBackup())
}
