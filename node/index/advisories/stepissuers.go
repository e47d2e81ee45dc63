package advisories

import (
	"github.com/custodyledger/custodyledger/ledger"
)

// spellingTopic is about the copies that write their issuer in one way.
func spellingTopic(issuer string) topic { return topicOf("spelling", []byte(issuer)) }

// watch ties a document's goods to its file, number and issuer, and flags them if one of those is in doubt already.
func (s *step) watch(d document) {
	doubted := false
	for _, about := range d.topics() {
		s.mentionAll(about, d.Subjects)
		doubted = doubted || len(s.discreditsOf(about, 1)) > 0
	}
	if !d.Own && d.Issuer != "" {
		about := spellingTopic(d.Issuer)
		s.mentionAll(about, d.Subjects)
		s.fail(s.Set(key(keySpelling, about[:]), []byte(d.Issuer)))
		for _, e := range s.revocations() {
			doubted = doubted || e.concerns(d)
		}
	}
	if doubted {
		s.flag(d.Subjects...)
	}
}

// discredit records that a filing's fate may count against other filings. Those that follow flag themselves.
func (s *step) discredit(d document, f statusChange, topics ...topic) {
	for _, about := range topics {
		if len(s.discreditsOf(about, 1)) == 0 {
			s.flagMentions(about)
		}
		s.put(key(keyDiscredit, about[:], s.Index), &discredit{f, d.Index})
	}
}

// revoke records a revocation for cause, and flags what the party signed and the copies that name it.
func (s *step) revoke(id ledger.PartyID) {
	party, _ := s.Before.Party(id)
	e := revocation{cause: s.cause(), Party: id}
	if a := party.Accreditation; a != nil {
		e.Name, e.Kinds = a.Name, a.Kinds
	}
	s.put(key(keyRevocation, nil, s.Index), &e)
	topics := []topic{issuerTopic(id)}
	s.fail(s.table.Scan([]byte{keySpelling}, func(_, issuer []byte) (bool, error) {
		if namesIssuer(string(issuer), e.Name) {
			topics = append(topics, spellingTopic(string(issuer)))
		}
		return true, nil
	}))
	for _, about := range topics {
		s.flagMentions(about)
	}
}
