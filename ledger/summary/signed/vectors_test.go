package signed

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	summaryv1 "github.com/custodyledger/custodyledger/proto/custody/summary/v1"
)

type hexBytes []byte

func (b *hexBytes) UnmarshalText(text []byte) (err error) {
	*b, err = hex.AppendDecode(nil, text)
	return err
}

type fileVector struct {
	Name          string
	Accept        bool
	File, Payload hexBytes
}

// readVectors returns what TestVectors in node/index/summaries writes.
func readVectors(t testing.TB) (bundle.Trust, []fileVector) {
	var v struct {
		Genesis hexBytes
		Files   []fileVector
	}
	raw, err := os.ReadFile("../../testdata/vectors/summaries.json")
	if err = cmp.Or(err, json.Unmarshal(raw, &v)); err != nil {
		t.Fatal(err)
	}
	trust, err := bundle.TrustGenesis(v.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	return trust, v.Files
}

func TestVerify(t *testing.T) {
	trust, files := readVectors(t)
	var refusals []string
	for _, v := range files {
		if _, err := Verify(v.File, trust); (err == nil) != v.Accept {
			t.Errorf("%s: %v", v.Name, err)
		} else if err != nil {
			refusals = append(refusals, err.Error())
		}
	}
	refusals = append(refusals, changeEachByte(t, files[0].Payload)...)
	if _, err := Parse([]byte{VersionNewest + 1}); errors.Is(err, ErrVersion) {
		refusals = append(refusals, err.Error())
	}
	refusals = append(refusals, fmt.Sprint(new(Summary).decodeBody(deepBody())))
	exempt := []string{
		"too large for", "bytes, at most", "items take more", "too many signatures", "item %s is repeated", // of writers
		"keeps its ledger alone", // takes another genesis; see TestSelfKeptIssuerConfirmsNothing
	}
	suitetest.WantEveryError(t, refusals, exempt, "file.go", "payload.go", "body.go", "countries.go")
}

// changeEachByte checks that Parse accepts no body that package proto rejects or encodes otherwise, and returns its errors.
func changeEachByte(t *testing.T, payload []byte) (refusals []string) {
	start := binary.Size(Head{})
	for i := start; i < len(payload); i++ {
		for _, mask := range []byte{1, 0x08, 0x40, 0x80} {
			changed := bytes.Clone(payload)
			changed[i] ^= mask
			if _, err := Parse(changed); err != nil {
				refusals = append(refusals, err.Error())
				continue
			}
			var body summaryv1.Summary
			err := proto.Unmarshal(changed[start:], &body)
			if again, _ := proto.Marshal(&body); err != nil || !bytes.Equal(again, changed[start:]) {
				t.Errorf("Parse accepts byte %d changed by %#x, but package proto differs: %v", i, mask, err)
			}
		}
	}
	return refusals
}

// deepBody returns a body whose origins are nested beyond the limit.
func deepBody() []byte {
	origin := &summaryv1.Origin{}
	for range protowire.DefaultRecursionLimit / 2 {
		origin = &summaryv1.Origin{Former: []*summaryv1.Former{{Origin: origin}}}
	}
	body, _ := proto.Marshal(&summaryv1.Summary{Parts: []*summaryv1.Part{{Origins: []*summaryv1.Origin{origin}}}})
	return body
}

func TestEveryDamageIsRefused(t *testing.T) {
	trust, files := readVectors(t)
	file := files[0].File
	good, err := Verify(file, trust)
	if err != nil {
		t.Fatal(err)
	}
	for n := range file {
		if _, err := Verify(file[:n], trust); err == nil {
			t.Fatalf("accepted the first %d bytes", n)
		}
	}
	s := good.Summaries[0]
	for n := range s.Payload {
		altered := bytes.Clone(s.Payload)
		altered[n] ^= 1
		if _, err := Check(bundle.Statement{Payload: altered, Signatures: s.Signatures}, good.Members); err == nil {
			t.Fatalf("accepted another byte %d", n)
		}
	}
}

// FuzzSummary takes its input for a file and for a payload.
func FuzzSummary(f *testing.F) {
	trust, files := readVectors(f)
	genuine := map[string]bool{}
	for _, v := range files {
		if v.Payload != nil {
			genuine[string(v.Payload)] = true
			f.Add([]byte(v.Payload))
			f.Add([]byte(v.File))
		}
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		if r, err := Verify(input, trust); err == nil && slices.ContainsFunc(r.Summaries, func(s *Summary) bool { return !genuine[string(s.Payload)] }) {
			t.Fatal("accepted a summary that nobody signed")
		}
		if s, err := Parse(input); err == nil {
			if again, _ := Encode(s.Head, s.Body); !bytes.Equal(again, input) {
				t.Fatal("a payload has two forms")
			}
		}
	})
}

func TestBatchOfSignaturesEqualsSingleChecks(t *testing.T) {
	trust, files := readVectors(t)
	good, err := Verify(files[0].File, trust)
	if err != nil {
		t.Fatal(err)
	}
	payload, signatures := good.Summaries[0].Payload, good.Summaries[0].Signatures
	valid := bundle.Statement{Payload: payload, Signatures: signatures}
	damaged := slices.Clone(signatures)
	damaged[len(damaged)-1].Bytes[40] ^= 1
	for name, s := range map[string]bundle.Statement{
		"valid":         valid,
		"other payload": {Payload: payload[1:], Signatures: signatures},
		"damaged":       {Payload: payload, Signatures: damaged},
		"one signer":    {Payload: payload, Signatures: signatures[:1]},
		"repeated":      {Payload: payload, Signatures: slices.Repeat(signatures, 2)},
		"unsigned":      {Payload: payload},
	} {
		want := good.Members.CheckQuorum(PayloadType, s.Payload, s.Signatures) == nil
		if got := good.Members.AllHaveQuorum(PayloadType, []bundle.Statement{valid, s, valid}); got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
