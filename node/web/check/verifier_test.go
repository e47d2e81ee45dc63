package check

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func readJSON[T any](path string) (value T) {
	return *must(&value, json.Unmarshal(must(os.ReadFile(path)), &value))
}

// each calls a JavaScript function, which sees the page's modules, for each case.
func each[T any](b *browsertest.Browser, webCrypto bool, function string, cases any) []T {
	return browsertest.Eval[[]T](b, fmt.Sprintf("async cases => { const crypto = %t && window.crypto;\n%s\nreturn Promise.all(cases.map(%s)); }",
		webCrypto, joinModules("verify.js", "piece.js", "declarationview.js"), function), cases)
}

func testBundleVectors(t *testing.T, b *browsertest.Browser) {
	const folder = "../../../ledger/bundle/testdata/vectors/"
	vectors := readJSON[[]struct {
		Name, Bundle, Genesis, Policy, Root string
		Accept                              bool
		Items                               []struct{ Events int }
	}](folder + "vectors.json")
	var cases [][]any
	for _, v := range vectors {
		cases = append(cases, []any{must(os.ReadFile(folder + v.Bundle)), string(must(os.ReadFile(folder + v.Genesis + v.Policy))), v.Policy != ""})
	}
	verdicts := each[string](b, true, `async ([file, trusted, isPolicy]) => {
		try {
			const state = await verifyBundle(unbase64(file), isPolicy ? { policy: parsePolicyFile(trusted) } : { ledger: hex(sha256(trusted)) });
			return hex(state.note.root) + '[' + state.subjects.map(item => '{' + item.events.length + '}').join(' ') + ']';
		} catch (error) { return (error instanceof Refusal ? 'refused: ' : 'crashed: ') + error.message; }
	}`, cases)
	for i, v := range vectors {
		if v.Accept && verdicts[i] != fmt.Sprint(v.Root, v.Items) || !v.Accept && !strings.HasPrefix(verdicts[i], "refused") {
			t.Errorf("%s: %s", v.Name, verdicts[i])
		}
	}
	t.Logf("%d vectors", len(vectors))
}

// signatureVectors gives key, message and signature, in hexadecimal, of the collections that package sign is tested with.
func signatureVectors() (cases [][3]string) {
	const folder = "../../../ledger/sign/testdata/"
	type vector struct{ Key, Msg, Sig string }
	for _, v := range readJSON[[]vector](folder + "cctv-ed25519/ed25519vectors.json") {
		cases = append(cases, [3]string{v.Key, hex.EncodeToString([]byte(v.Msg)), v.Sig})
	}
	for _, v := range readJSON[struct{ Cases []vector }](folder + "zip215-ed25519/zip215_cases.json").Cases {
		cases = append(cases, [3]string{v.Key, hex.EncodeToString([]byte("Zcash")), v.Sig})
	}
	for _, v := range readJSON[[]map[string]string](folder + "speccheck-ed25519/cases.json") {
		cases = append(cases, [3]string{v["pub_key"], v["message"], v["signature"]})
	}
	type group struct {
		PublicKey struct{ PK string }
		Tests     []vector
	}
	for _, g := range readJSON[struct{ TestGroups []group }](folder + "wycheproof-ed25519/ed25519_test.json").TestGroups {
		for _, v := range g.Tests {
			cases = append(cases, [3]string{g.PublicKey.PK, v.Msg, v.Sig})
		}
	}
	return cases
}

func testSignatureVectors(t *testing.T, b *browsertest.Browser) {
	cases := signatureVectors()
	for _, webCrypto := range []bool{true, false} {
		for i, got := range each[bool](b, webCrypto, `c => signatureHolds(...c.map(unhex))`, cases) {
			key := must(sign.ParsePublicKey(must(hex.DecodeString("01" + cases[i][0]))))
			if err := sign.Verify(key, must(hex.DecodeString(cases[i][1])), must(hex.DecodeString(cases[i][2]))); got != (err == nil) {
				t.Errorf("with WebCrypto %t, %v holds: %t; in Go: %v", webCrypto, cases[i], got, err)
			}
		}
	}
	t.Logf("%d vectors", len(cases))
}

// randomTrade gives the genesis and entries of a history with every kind of event, and what Go makes of them.
func randomTrade(t *testing.T, seed uint64) (entries [][]byte, graph *provenance.Graph) {
	founded := ledgertest.New(t, 2)
	genesis := founded.Genesis
	cast, admissions := founded.Cast(seed)
	world := play.New(cast, play.Options{Seed: seed, Mix: play.Everything, StepMs: 3_600_000})
	l := must(play.NewLedger(genesis))
	builder := provenance.NewBuilder(l.ID, genesis)
	record := func(events []ledger.SignedEvent, now uint64) {
		for _, signed := range events {
			event, _ := ledger.DecodeEvent(genesis.RulesVersion, signed)
			sequencer := l.Sequencer()
			_, appended := sequencer.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, now)
			applied := provenance.Applied{Event: event, Index: l.Head.Size, RecordedAt: now, Changes: sequencer.Changes()}
			if err := builder.Apply(applied); err != nil || len(appended) != 1 {
				t.Fatalf("entry %d is not recorded: %v", applied.Index, err)
			}
			l.Commit(sequencer, appended...)
			entries = append(entries, appended[0].Bytes)
		}
	}
	entries = append(entries, must(genesis.Encode()))
	record(admissions, genesis.CreatedMs)
	for len(entries) < 1500 {
		if step := world.Next(); step.Got == nil {
			record(step.Signed, step.At)
		}
	}
	return entries, must(builder.Graph(provenance.Reading{Size: l.Head.Size, Time: l.Head.RecordedAt, Whole: true}))
}

// testRandomTrade: the script accepts all that the rules accept, finds the same holders and
// names, and never tells of a better origin than Go does.
func testRandomTrade(t *testing.T, b *browsertest.Browser) {
	type told struct {
		Name, State string
		Countries   []string
		Level       custodyv1.Evidence
	}
	for seed := range uint64(2) {
		entries, graph := randomTrade(t, seed)
		page := each[struct {
			Items    map[string]told
			Verdicts map[string]verdict
		}](b, true, `async entries => {
			const [genesis, ...rest] = entries.map(unbase64), state = foundingState(hex(sha256(genesis)), JSON.parse(utf8(genesis)));
			for (const entry of rest) await replay(state, parseEntry(entry));
			traceGoods(state);
			const Items = Object.fromEntries([...state.items].map(([id, i]) => {
				const sources = partsOf(i.goods).flatMap(part => part.origin);
				const State = [i.holder, i.owners[0], i.status === 'live', !!i.within, !!i.lost, !!i.stolen, i.disputes.size, i.holds.size].join(' ');
				return [id, { State, Name: nameOf(i.goods), Countries: countriesOf(sources), Level: weakest(sources) }];
			}));
			return { Items, Verdicts: (`+verdicts+`)(state) };
		}`, []any{entries})[0]
		compareVerdicts(t, fmt.Sprint("seed ", seed), page.Verdicts, graph)
		for _, i := range graph.Items {
			got := page.Items[hex.EncodeToString(i.ID[:])]
			state := fmt.Sprintln(holder(i.Custody), holder(i.Owner()), i.Status == rules.Live, i.Set(), i.Lost, i.Stolen, len(i.Disputes), len(i.Holds))
			if got.State+"\n" != state || got.Name != telling.Name(i, "") || got.Level > provenance.Weakest(i.Parts()) {
				t.Errorf("seed %d: %+v; Go has %s, %s, %s", seed, got, telling.Name(i, ""), provenance.Weakest(i.Parts()), state)
			}
			for _, part := range i.Parts() {
				for _, c := range part.Components {
					if slices.ContainsFunc(strings.Fields(c.Countries), func(code string) bool { return !slices.Contains(got.Countries, code) }) {
						t.Errorf("seed %d: %+v lacks one of %s", seed, got, c.Countries)
					}
				}
			}
		}
	}
}

func holder(h rules.Holder) string {
	if h.Outside != nil {
		return fmt.Sprintf("outside %x %d", h.Outside.ReleasedBy[:], h.Outside.Since)
	}
	return hex.EncodeToString(h.Party[:])
}
