package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The witness cosigns two sizes and misses a third. Every proof of members is tried with all statements of one or two sizes.
func TestNoMixPassesAWitnessPolicy(t *testing.T) {
	t.Parallel()
	must := func(file []byte, err error) []byte {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return file
	}
	w, dir := pt.NewVersion4(t), t.TempDir()
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	stones := w.Make(shop, pt.Rough(pt.Mined(pt.Carat, "BW")))
	stones = append(stones, w.Make(shop, pt.Rough(pt.Mined(pt.Carat, "CA")))...)
	witness, cosign := ledgertest.New(t, 1).NewWitness()
	genesis := write(t, dir, "genesis.json", w.GenesisFile)
	policyText := []byte(custody(t, cli.ExitDone, "--genesis", genesis, "policy", "--witness", witness.String()))
	policy := write(t, dir, "policy.txt", policyText)
	trust, err := bundle.TrustPolicyFile(policyText)
	if err != nil {
		t.Fatal(err)
	}
	declarant, goods := signed.Declarant{}, make([]signed.Subject, signed.RunGoods+1)

	type atSize struct {
		isWitnessed bool
		members     []byte
		summaries   []*signed.Summary  // of each stone
		runs        []bundle.Statement // of one endorsement
	}
	var sizes []atSize
	for _, isWitnessed := range []bool{true, true, false} {
		w.Make(shop, pt.Rough(pt.Mined(pt.Carat, "NA")))
		members, report := w.Bundle()
		at, head := atSize{isWitnessed: isWitnessed, members: members}, report.Checkpoint
		if isWitnessed {
			b, err := bundle.Parse(members)
			if err != nil {
				t.Fatal(err)
			}
			b.Note = cosign(report.Note).Encode()
			at.members = must(b.Encode())
		}
		for _, stone := range stones {
			subject := signed.Subject{Item: stone, CutOff: w.Item(stone).LastIndex}
			payload := must(signed.Compute(w.Graph(), head.Root, subject))
			at.summaries = append(at.summaries,
				&signed.Summary{Head: signed.Head{Subject: subject}, Payload: payload, Signatures: w.SignedByNodes(signed.PayloadType, payload)})
		}
		for _, run := range declarant.Runs(goods) {
			payload := run.Payload(signed.Moment{Ledger: w.ID, Size: head.Size, Root: head.Root}, make([]signed.Relation, len(run.Goods)))
			at.runs = append(at.runs, bundle.Statement{Payload: payload, Signatures: w.SignedByNodes(signed.EndorsementType, payload)})
		}
		sizes = append(sizes, at)
	}

	for m, members := range sizes {
		for a, first := range sizes {
			for b, second := range sizes {
				name, isCovered := fmt.Sprint("sizes-", m, a, b), members.isWitnessed && a == m && b == m
				file := must(signed.EncodeFile(members.members, []*signed.Summary{first.summaries[0], second.summaries[1]}))
				endorsement := must(signed.EncodeEndorsement(members.members, []bundle.Statement{first.runs[0], second.runs[1]}))
				_, fileErr := signed.Verify(file, trust)
				_, endorsementErr := signed.VerifyEndorsement(endorsement, trust, declarant, goods)
				for _, err := range []error{fileErr, endorsementErr} {
					if isCovered && err != nil || !isCovered && !errors.Is(err, bundle.ErrNotWitnessed) {
						t.Errorf("%s: covered is %t, but the error is %v", name, isCovered, err)
					}
				}
				path := write(t, dir, name+signed.Extension, file)
				if a >= m && b >= m {
					custody(t, cli.ExitDone, "verify", path, "--genesis", genesis)
				}
				if !isCovered {
					demands(t, custody(t, cli.ExitTampered, "verify", path, "--policy", policy, "-o", "json"), `"code": "not-witnessed"`)
					continue
				}
				wantWitness(t, custody(t, cli.ExitDone, "verify", path, "--policy", policy, "-o", "json"), witness)
				if out := custody(t, cli.ExitDone, "verify", path, "--policy", policy); strings.Contains(out, "former members") {
					t.Errorf("%s: the verdict ignores the witness:\n%s", name, out)
				}
			}
		}
	}
}

func wantWitness(t *testing.T, output string, witness checkpoint.Key) {
	t.Helper()
	var result struct{ Witnesses []string }
	if err := json.NewDecoder(strings.NewReader(output)).Decode(&result); err != nil || !slices.Equal(result.Witnesses, []string{witness.Name}) {
		t.Errorf("the witnesses are %q, expected %q: %v", result.Witnesses, witness.Name, err)
	}
}
