package business

import (
	"context"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Oversees reports whether the caller is an association, an auditor or a reader without a party.
func (s *Business) Oversees(ctx context.Context) (bool, error) {
	if s.Book.Party == (ledger.PartyID{}) {
		return true, nil
	}
	own, err := s.Client.GetParty(ctx, s.Book.Party, client.Linearizable)
	return own.GetParty().GetAssociation() || own.GetParty().GetRole() == custodyv1.Role_ROLE_AUDITOR, err
}

// Home returns the business's country as copied from the ledger, or "".
func (s *Business) Home() string { return OwnRecord(s.Book).Country }

const ownRecordSetting book.Setting = "own record" // the party's role and country on the ledger

// OwnRecord is ReadOwnRecord for a hint or a format. After a failed read, the role and the country are zero.
func OwnRecord(b *book.Book) rules.Party {
	me, _ := ReadOwnRecord(b)
	return me
}

// ReadOwnRecord returns the business's role and country, as the first sync has copied them.
func ReadOwnRecord(b *book.Book) (rules.Party, error) {
	me := rules.Party{ID: b.Party}
	text, err := b.Setting(ownRecordSetting)
	_, _ = fmt.Sscan(text, &me.Role, &me.Country) // both stay zero before the first sync
	return me, err
}

// OwnRole returns the business's role, or zero before the first sync.
func (s *Business) OwnRole() custodyv1.Role { return OwnRecord(s.Book).Role }

// LearnOwnRecord copies the business's role and country, unless the book has them.
func (s *Business) LearnOwnRecord(ctx context.Context) {
	if OwnRecord(s.Book).Country != "" {
		return
	}
	if own, err := s.Client.GetParty(ctx, s.Book.Party, client.Stale); err == nil {
		Remember(s.Book, ownRecordSetting, fmt.Sprintf("%d %s", own.GetParty().GetRole(), own.GetParty().GetCountry()))
	}
}
