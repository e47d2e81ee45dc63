package store

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// Parties visits the parties in the order of their ids, from the given one on, until use returns false.
func (s *Snapshot) Parties(from ledger.PartyID, use func(rules.Party) bool) error {
	return s.scan(partyKey(from), []byte{prefixParty + 1}, "parties", func(key, value []byte) (bool, error) {
		party, err := decodeParty(ledger.PartyID(key[1:]), value)
		if err != nil {
			return false, corrupt(err, "party %s", ledger.PartyID(key[1:]))
		}
		return use(party), nil
	})
}
