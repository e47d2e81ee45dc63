package book

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AddFiling copies a document on origin from the ledger.
func (t *Tx) AddFiling(event ledger.EventID, entry uint64, body *custodyv1.Attest) {
	encoded, err := proto.Marshal(body)
	t.err = cmp.Or(t.err, err)
	t.exec(`INSERT OR IGNORE INTO filings VALUES (?, ?, 0, ?)`, event.String(), entry, encoded)
}

// WithdrawFiling notes that a document was taken back.
func (t *Tx) WithdrawFiling(event ledger.EventID) {
	t.exec(`UPDATE filings SET withdrawn = 1 WHERE event = ?`, event.String())
}

// Filing is a document on origin, with its entry in the ledger.
type Filing struct {
	*custodyv1.Attest
	Entry uint64
}

// Filings returns the copied documents that were not taken back, in the order of the ledger.
func (b *Book) Filings() (all []Filing, err error) {
	var encoded []byte
	var entry uint64
	err = b.each(`SELECT entry, attest FROM filings WHERE NOT withdrawn ORDER BY entry`, []any{&entry, &encoded}, func() error {
		body := &custodyv1.Attest{}
		all = append(all, Filing{body, entry})
		return proto.Unmarshal(encoded, body)
	})
	return all, err
}
