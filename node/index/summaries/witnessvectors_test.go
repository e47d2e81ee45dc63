package summaries

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

const witnessVectorsFile = "../../../ledger/testdata/vectors/witnessed.json"

// witnessVectors is described in SPEC.md, section 22.4.
type witnessVectors struct {
	Party    string          `json:"party"`
	Key      string          `json:"key"`
	Manifest string          `json:"manifest"`
	Item     string          `json:"item"`
	CutOff   uint64          `json:"cut_off"`
	Cases    []witnessVector `json:"cases"`
}

type witnessVector struct {
	Name        string `json:"name"`
	Result      string `json:"result"`
	Policy      string `json:"policy"`
	Summaries   string `json:"summaries"`
	Endorsement string `json:"endorsement"`
}

// TestWitnessVectors checks that a demanded witness must have cosigned the very size of a summary or an endorsement.
func TestWitnessVectors(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat(witnessVectorsFile); *update && err != nil {
		writeWitnessVectors(t)
	}
	var v witnessVectors
	must(0, json.Unmarshal(must(os.ReadFile(witnessVectorsFile)), &v))
	var declarant signed.Declarant
	copy(declarant.Party[:], must(hex.DecodeString(v.Party)))
	copy(declarant.Key[:], must(hex.DecodeString(v.Key)))
	copy(declarant.Manifest[:], must(hex.DecodeString(v.Manifest)))
	goods := []signed.Subject{{Item: ledger.ItemID(must(hex.DecodeString(v.Item))), CutOff: v.CutOff}}
	for _, c := range v.Cases {
		trust := must(bundle.TrustPolicyFile([]byte(c.Policy)))
		if _, err := signed.Verify(must(hex.DecodeString(c.Summaries)), trust); resultOf(err) != c.Result {
			t.Errorf("%s: the summary gives %v, want %s", c.Name, err, c.Result)
		}
		if _, err := signed.VerifyEndorsement(must(hex.DecodeString(c.Endorsement)), trust, declarant, goods); resultOf(err) != c.Result {
			t.Errorf("%s: the endorsement gives %v, want %s", c.Name, err, c.Result)
		}
	}
}

func resultOf(err error) string {
	switch {
	case err == nil:
		return "accepted"
	case errors.Is(err, bundle.ErrNotWitnessed):
		return "not witnessed"
	}
	return "refused"
}

// writeWitnessVectors signs at three sizes of a ledger. The witness cosigns only the second size.
func writeWitnessVectors(t *testing.T) {
	w := newWorld(t)
	subject := w.now(w.parcel("BW"))
	declarant := signed.Declarant{Party: w.seller.ID, Key: w.seller.Key.Public().ID(), Manifest: [32]byte{1}}
	witness, cosign := ledgertest.New(t, 1).NewWitness()
	var (
		members      []byte
		plain        string
		demanding    string
		summaries    []*signed.Summary
		endorsements []bundle.Statement
	)
	for n := range 3 {
		proof, report := w.Bundle()
		if n == 1 {
			witnessed, policy := must(bundle.Parse(proof)), report.Policy.Checkpoint()
			witnessed.Note = cosign(report.Note).Encode()
			members = must(witnessed.Encode())
			plain, demanding = string(must(policy.Encode())), string(must(policy.Demanding(witness).Encode()))
		}
		s := w.summarizeAt(report, subject)
		s.Signatures = w.SignedByNodes(signed.PayloadType, s.Payload)
		summaries = append(summaries, s)
		at := signed.Moment{Ledger: w.ID, Size: s.Size, Root: s.Root, At: s.At}
		payload := declarant.Runs([]signed.Subject{subject})[0].Payload(at, []signed.Relation{signed.Owner})
		endorsements = append(endorsements, bundle.Statement{Payload: payload, Signatures: w.SignedByNodes(signed.EndorsementType, payload)})
		w.parcel("CA")
	}

	v := witnessVectors{
		Party: hex.EncodeToString(declarant.Party[:]), Key: hex.EncodeToString(declarant.Key[:]), Manifest: hex.EncodeToString(declarant.Manifest[:]),
		Item: hex.EncodeToString(subject.Item[:]), CutOff: subject.CutOff,
	}
	for n, c := range []struct{ size, withoutDemand, withDemand string }{
		{"a smaller size", "refused", "not witnessed"},
		{"the witnessed size", "accepted", "accepted"},
		{"a larger size", "accepted", "not witnessed"},
	} {
		file := hex.EncodeToString(must(signed.EncodeFile(members, summaries[n:n+1])))
		endorsement := hex.EncodeToString(must(signed.EncodeEndorsement(members, endorsements[n:n+1])))
		v.Cases = append(v.Cases,
			witnessVector{fmt.Sprint(c.size, ", without a demand"), c.withoutDemand, plain, file, endorsement},
			witnessVector{fmt.Sprint(c.size, ", with a demand"), c.withDemand, demanding, file, endorsement})
	}
	must(0, os.WriteFile(witnessVectorsFile, append(must(json.MarshalIndent(v, "", " ")), '\n'), 0o644))
}

// summarizeAt returns a summary of version 3 at the checkpoint of a bundle, which must be the newest.
func (w *world) summarizeAt(report *bundle.Report, subject signed.Subject) (found *signed.Summary) {
	w.read(func(s Source, _ *provenance.Graph) {
		s.Head.Root, s.Head.Version = report.Checkpoint.Root, signed.Version3
		found = must(signed.Parse(must(s.Payloads(w.Context(), []signed.Subject{subject}))[0]))
	})
	return found
}
