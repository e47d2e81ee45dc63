package advisory_test

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var madeUp = []advisory.Advisory{
	{Kind: advisory.Withdrawn, Scope: advisory.Own, Finding: advisory.Forged, Document: ledger.EventID{1}, Handle: advisory.Handle{2}},
	{Kind: advisory.Contrary, Scope: advisory.Related, Finding: advisory.Origin, Detail: "MM", Handle: advisory.Handle{3}},
}

func TestNoChangedFileVouchesForTheItem(t *testing.T) {
	w := provenancetest.New(t)
	ring, _ := w.Ring()
	_, report := w.Bundle(ring)
	file, lists := w.Advise(report, ring, madeUp...)
	if !slices.Equal(lists[ring].Advisories, madeUp) || !lists[ring].Red() {
		t.Fatalf("%+v", lists)
	}
	for at := range file {
		changed := slices.Clone(file)
		changed[at] ^= 1 << (at % 8)
		for _, bad := range [][]byte{changed, file[:at]} {
			if lists, err := advisory.Verify(bad, report); err == nil && len(lists) > 0 {
				t.Fatalf("a file that is changed or cut at byte %d verifies", at)
			}
		}
	}
	for name, change := range map[string]func(*advisory.Signed){
		"an advisory left out": func(s *advisory.Signed) { s.Advisories = s.Advisories[1:] },
		"too few signatures":   func(s *advisory.Signed) { s.Signatures = s.Signatures[:1] },
		"one signature twice":  func(s *advisory.Signed) { s.Signatures = slices.Repeat(s.Signatures[:1], 2) },
	} {
		signed := lists[ring]
		change(&signed)
		bad, err := advisory.Lists{ring: signed}.Encode()
		if _, refused := advisory.Verify(bad, report); err != nil || refused == nil {
			t.Errorf("%s: %v, %v", name, err, refused)
		}
	}
	w.Admit(custodyv1.Role_ROLE_DEALER, "BE")
	_, newer := w.Bundle(ring)
	if _, err := advisory.Verify(file, newer); err == nil {
		t.Error("an old list verifies beside a newer bundle")
	}
}

func TestJSONKeepsEverything(t *testing.T) {
	text, err := json.Marshal(madeUp)
	var back []advisory.Advisory
	if err != nil || json.Unmarshal(text, &back) != nil || !slices.Equal(back, madeUp) {
		t.Errorf("%s became %v: %v", text, back, err)
	}
}

func FuzzParseFile(f *testing.F) {
	w := provenancetest.New(f)
	ring, _ := w.Ring()
	_, report := w.Bundle(ring)
	file, _ := w.Advise(report, ring, madeUp...)
	f.Add(file)
	f.Add([]byte(advisory.Magic + "\xff\xff\xff\xff\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, file []byte) {
		lists, err := advisory.ParseFile(file)
		if err != nil {
			return
		}
		if again, err := lists.Encode(); err != nil || !bytes.Equal(again, file) {
			t.Fatalf("the file has a second form: %v", err)
		}
		for _, list := range lists {
			for _, a := range list.Advisories {
				if a.Text() == "" {
					t.Errorf("%+v has no text", a)
				}
			}
		}
	})
}
