package origin

import (
	"bytes"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestRecordsAnswerOnlyWhatTheyBearOut(t *testing.T) {
	event := ledger.EventID{1}
	document := &custodyv1.Attest{Number: "A1", DocumentSha256: bytes.Repeat([]byte{0xab}, 32), Countries: []string{"MZ"}}
	same, other := strings.Repeat("ab", 32), strings.Repeat("cd", 32)
	for _, c := range []struct {
		rows         string
		before, want custodyv1.ReviewOutcome
	}{
		{"a-1," + same + ",MZ,confirm,", 0, confirmed},
		{"A1," + other + ",MZ,confirm,", 0, 0},
		{"A1," + same + ",MM,confirm,", 0, 0},
		{"A1," + same + ",,confirm,", 0, 0},
		{"A1,,MZ,,", 0, 0},
		{"A1,,,deny,", 0, denied},
		{"A1," + other + ",,deny,", 0, 0},
		{"A1,,MZ,confirm,\nA1,,,deny,", 0, 0},
		{"A1,,MZ,confirm,", denied, 0},
		{",,,confirm," + event.String(), denied, confirmed},
		{",,,deny," + event.String(), denied, 0},
	} {
		records, err := ReadIssuerRecords([]byte("number,sha256,countries,verdict,event\n"+c.rows), "")
		answered, _ := Judge([]FiledCopy{{Number: "A1", Copy: client.Copy{Event: event, Document: document, Outcome: c.before}}}, records)
		var got custodyv1.ReviewOutcome
		if len(answered) > 0 {
			got = answered[0].Outcome
		}
		if err != nil || got != c.want {
			t.Errorf("%q after %v: got %v, want %v (%v)", c.rows, c.before, got, c.want, err)
		}
	}
}

func TestUnclearRecordsAreRefused(t *testing.T) {
	for _, table := range []string{
		"number\n1", "number,verdict\n1,maybe", "number,verdict\n,deny", "number,verdict\n2.14E+09,deny", "number,verdict\n101.0,deny",
		"number,verdict,sha256\n1,confirm,abc", "number,report,verdict\n1,2,deny", "number,verdict,countries\n1,confirm,Atlantis",
	} {
		if records, err := ReadIssuerRecords([]byte(table), ""); err == nil {
			t.Errorf("%q gives %v", table, records)
		}
	}
}

func FuzzIssuerRecords(f *testing.F) {
	f.Add([]byte("number;countries;verdict\n102;MZ;confirm\n"))
	f.Fuzz(func(t *testing.T, content []byte) {
		records, _ := ReadIssuerRecords(content, "")
		for _, r := range records {
			if r.Outcome == 0 || r.Number == "" && r.Event == (ledger.EventID{}) {
				t.Errorf("a record that answers nothing: %+v", r)
			}
		}
	})
}
