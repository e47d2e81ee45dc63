package check

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
)

// recordVectors gives the ledger of what a file of the specification's vectors accepts.
func recordVectors(t *testing.T, name string) *ledgertest.Ledger {
	foundings := map[string][]func(*ledger.Genesis){
		"confidential": {ledgertest.OnVersion3}, "format3": {ledgertest.Confidential}, "version5": {ledgertest.OnVersion4},
	}
	l := ledgertest.New(t, 3, foundings[name]...)
	if name == "selfkept" {
		l = ledgertest.New(t, 1, ledgertest.OnVersion3, func(g *ledger.Genesis) { g.Name = selfkept.Host + "/shop" })
	}
	for line := range bytes.Lines(must(os.ReadFile("../../../ledger/testdata/vectors/" + name + ".jsonl"))) {
		var v struct {
			ledger.SignedEvent
			At             uint64 `json:"at_ms"`
			Handover, Leaf string
			Resolution     []byte
		}
		must(0, json.Unmarshal(line, &v))
		switch l.Now = v.At; {
		case v.Leaf == "":
		case v.Handover != "":
			l.Want("", l.HandOverWith([]byte(v.Handover)))
		case v.Resolution != nil:
			r, _, _ := ledger.DecodeResolution(v.Resolution)
			l.Want("", l.Resolve(r))
		default:
			l.Want("", l.Append(v.SignedEvent))
		}
	}
	return l
}

// testRuleVectors: the script accepts every entry that the specification does.
func testRuleVectors(t *testing.T, b *browsertest.Browser) {
	for _, name := range []string{"rules", "goods", "members", "confidential", "format3", "version5", "selfkept"} {
		l := recordVectors(t, name)
		head := &checkpoint.Note{Checkpoint: checkpoint.Checkpoint{Size: l.Head.Size}}
		got := each[string](b, true, `async ([file, root, entries]) => {
			const [genesis, ...rest] = entries.map(unbase64).map(parseEntry), note = { size: entries.length, root: unhex(root) };
			const state = { ...readGenesis(genesis, { policy: true }), note, handovers: [], recoveries: [], needed: new Set() };
			state.handoverProofs = parseBundle(unbase64(file)).handovers;
			for (const entry of rest) {
				const error = await replayEntry(state, entry).catch(error => error);
				if (error) return 'entry ' + entry.index + ': ' + error.message;
			}
			return (state.council ? tableId : policyId)(state.policy);
		}`, [][]any{{must(l.Bundle(head).Encode()), l.Root().String(), l.Entries}})[0]
		if want := fmt.Sprintf("%x", [32]byte(l.Policy().InForce.ID())); got != want {
			t.Errorf("%s: %s, want policy %s", name, got, want)
		}
	}
}
