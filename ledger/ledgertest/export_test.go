package ledgertest_test

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestExportExample checks the export that spec/log.md works through, and the hashes that the text quotes.
func TestExportExample(t *testing.T) {
	l := ledgertest.New(t, 3, ledgertest.OnVersion5)
	dealer := l.Admit(l.Founders[0], custodyv1.Role_ROLE_DEALER)
	l.Register(dealer, ledgertest.Stone())
	proposal := l.Do(l.Founders[0], &custodyv1.MembersPropose{Quorum: 3})
	l.Want("", l.Approve(l.Founders[1], proposal))
	l.Want("", l.HandOver())

	quoted := []string{l.ID.String(), l.Root().String()}
	var entries, leaves []byte
	for _, entry := range l.Entries {
		entries = append(binary.BigEndian.AppendUint16(entries, uint16(len(entry))), entry...)
		leaf := sha256.Sum256(append([]byte{0}, entry...))
		leaves = append(leaves, leaf[:]...)
		quoted = append(quoted, hex.EncodeToString(leaf[:]))
	}
	note := l.Note().Encode()
	quoted = append(quoted, strings.Fields(string(note))...)

	const folder = "../testdata/vectors/export/"
	golden(t, folder+"genesis.json", must(l.Genesis.Encode()))
	golden(t, folder+"checkpoint", note)
	golden(t, fmt.Sprint(folder, "tile/entries/000.p/", len(l.Entries)), entries)
	golden(t, fmt.Sprint(folder, "tile/0/000.p/", len(l.Entries)), leaves)

	spec := string(must(os.ReadFile("../spec/log.md")))
	for _, value := range quoted {
		if !strings.Contains(spec, value) {
			t.Errorf("the example in spec/log.md lacks %s", value)
		}
	}
}
