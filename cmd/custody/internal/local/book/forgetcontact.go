package book

import "github.com/custodyledger/custodyledger/ledger"

// contactMentions finds a name in the address book. The business's own stays.
func (b *Book) contactMentions(wanted []string) (found []Mention, err error) {
	var party, name string
	err = b.each(`SELECT subject, value FROM notes WHERE kind = ? AND subject != ?`, []any{&party, &name}, func() error {
		if names(name, wanted) {
			found = append(found, contactMention(party, name))
		}
		return nil
	}, string(PartyName), b.Party.String())
	return found, err
}

func contactMention(party, name string) Mention {
	return Mention{
		Field: "address book", Value: name, note: PartyName.Kind(), subject: party,
		query: `UPDATE notes SET value = '', changed_at = max(changed_at + 1, ` + now + `) WHERE subject = ? AND kind IN (?, ?) AND value != ''`,
		args:  []any{party, string(Address), string(Telephone)},
	}
}

// ForgetContact deletes a party's name, address and telephone number, as Forget does.
func (b *Book) ForgetContact(party ledger.PartyID) error {
	name, err := PartyName.Get(b, party)
	if err != nil {
		return err
	}
	return b.Forget([]Mention{contactMention(party.String(), name)})
}

// forgetSentences deletes the kept sentences that a contact's name was written into.
func (t *Tx) forgetSentences(name string) {
	if name == "" {
		return
	}
	t.exec(`UPDATE journal SET title = 'An event with a deleted contact' WHERE instr(title, ?)`, name)
	t.exec(`UPDATE requests SET results = (SELECT json_group_array(json_remove(value, '$.text', '$.whole.text')) FROM json_each(results))
		WHERE instr(results ->> '$[0].text', ?1) OR instr(results ->> '$[0].whole.text', ?1)`, name)
	t.exec(`DELETE FROM inboxes WHERE instr(lines, ?)`, name)
}
