package office

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// namer returns a function that names a party, or returns "". The address book has only those who were admitted on this
// computer, so for others it asks the association's node once.
func (s *Service) namer(ctx context.Context) func(ledger.PartyID) string {
	contacts := s.Shop.Contacts()
	atNode := sync.OnceValue(func() map[string]string { return s.namesAtNode(ctx) })
	return func(party ledger.PartyID) string {
		if contacts[party] != "" {
			return words.OneLine(contacts[party])
		}
		return words.OneLine(atNode()[party.String()])
	}
}

// namesAtNode returns the names of admitted members and of members that were taken over, by party id.
// It ignores errors, because ids stand in for names that cannot be read.
func (s *Service) namesAtNode(ctx context.Context) map[string]string {
	o, err := enroll.OpenOfficeByLogin(ctx, s.Account, s.Client)
	if err != nil {
		return nil
	}
	defer o.Close()
	requests, err := o.Requests(ctx, true)
	if err != nil {
		return nil
	}
	names := map[string]string{}
	for _, r := range requests {
		if r.State == words.Of(custodyv1.InvitationState_INVITATION_STATE_ADMITTED) {
			names[r.Party] = r.LegalName
		}
	}
	members, _ := o.MemberActivity(ctx)
	for _, m := range members {
		party := wire.PartyID(m.Party).String()
		names[party] = cmp.Or(m.Name, names[party])
	}
	return names
}

// IsClerk reports whether the account has an association's key, or a key without a party, as a node's readers do.
func (s *Service) IsClerk() bool {
	_, isAssociation := s.Client.Members().Association(s.Association().String())
	return isAssociation || s.Association() == ledger.PartyID{} && s.Account.KeyPath != ""
}

// ResolveMember finds the party that a clerk means, by any name that the address book or the list of members has.
func (s *Service) ResolveMember(ctx context.Context, text string) (ledger.PartyID, error) {
	return s.Shop.AddressBook.ResolveAmong(text, func() map[ledger.PartyID]string {
		names := map[ledger.PartyID]string{}
		maps.Copy(names, s.Shop.Contacts())
		members, _ := All(ctx, s.Members, MemberQuery{}) // without a node, the address book still serves
		for _, m := range members {
			if m.Name != "" {
				names[m.Party] = m.Name
			}
		}
		return names
	})
}

// KeepNames writes the names of sponsored members into the address book, and has the association's node keep them for
// the association's other computers.
func (s *Service) KeepNames(ctx context.Context, members ...Member) error {
	members = slices.DeleteFunc(slices.Clone(members), func(m Member) bool { return m.Name == "" })
	if len(members) == 0 {
		return nil
	}
	for _, m := range members {
		if err := s.Shop.Settings.NameMember(m.Party, m.Name); err != nil {
			return fmt.Errorf("the names are not in your address book: %w", err)
		}
	}
	const failed = "your node did not take the names, so your other computers may lack them: %w"
	o, err := enroll.OpenOfficeByLogin(ctx, s.Account, s.Client)
	if err != nil {
		return fmt.Errorf(failed, err)
	}
	defer o.Close()
	for _, m := range members {
		if err := o.NameMember(ctx, m.Party, m.Name); err != nil {
			return fmt.Errorf(failed, err)
		}
	}
	return nil
}
