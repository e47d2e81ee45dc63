package localnet_test

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/provenance/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/localnet"
	"github.com/custodyledger/custodyledger/node/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/localnet/trade"
	"github.com/custodyledger/custodyledger/node/login"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The nodes go from the release that lacks late news to today's, one at a time and under load.
func TestUpgradeToLateNews(t *testing.T) {
	t.Parallel()
	custodyd := programOf(t, releaseOfSummaries1)
	for name, confidential := range map[string]bool{"open": false, "confidential": true} {
		t.Run(name, func(t *testing.T) { upgradeToLateNews(t, custodyd, confidential) })
	}
}

func upgradeToLateNews(t *testing.T, released string, confidential bool) {
	n := launch(t, func(ctx context.Context, _ string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: released, RulesVersion: ledger.RulesVersion4, OpenTrade: !confidential})
	}, nil)
	n.admit()
	shop := n.dealers[1]
	russian, canadian := n.sellAndAnswer(shop, "RU"), n.sellAndAnswer(shop, "CA")
	oldShop, newShop := n.shopOf(shop, programtest.Released(t, releaseOfSummaries1, "custody")), n.shopOf(shop, programtest.Path(t, "custody"))
	if warnings := newShop.warnings(); len(warnings) != 1 {
		t.Errorf("want a warning that released nodes lack late news, got %q", warnings)
	}
	oldShop.custody("list")

	// ask demands a summary through a node, from a client that has never verified version 2.
	ask := func(node int, version uint8) {
		t.Helper()
		found, err := n.clientAs(shop, node).Summaries(n.ctx, canadian)
		n.must(err)
		if s := found[canadian]; s == nil || s.Version != version || s.Body.Parts[0].Origins[0].Late != (version >= signed.Version2) {
			t.Fatalf("node %d gives %+v, want version %d", node, s, version)
		}
	}
	for i, node := range n.Nodes() {
		load := n.trade(20)
		n.waitFor(n.count()+10, load)
		n.must(node.Stop(n.ctx))
		ask([]int{1, 0, 0}[i], []uint8{1, 1, 3}[i]) // the second time, the two that run are of different releases
		node.Program = programtest.Path(t, "custodyd")
		n.must(node.Restart(n.ctx))
		ask(i, []uint8{1, 3, 3}[i])
		n.finish(load)
	}

	if warnings := newShop.warnings(); len(warnings) > 0 {
		t.Errorf("after the upgrade: %q", warnings)
	}
	if report := newShop.custody("screen", russian.String(), "--policy", "us", "-o", "json"); !strings.Contains(report, `"verdict": "flagged"`) {
		t.Errorf("today's program screens the Russian stone as\n%s", report)
	}

	// The released program goes on with all goods but those whose news it would hide.
	bought := n.sellAndAnswer(shop, "BW")
	listed := oldShop.custody("list", "-o", "json")
	for _, item := range []ledger.ItemID{russian, canadian, bought} {
		omitted := item == russian
		code, _, _ := oldShop.run("bundle", item.String(), "--summary", "-o", item.String()+signed.Extension)
		shown := oldShop.custody("show", item.String(), "-o", "json")
		unchecked := strings.Contains(shown, string(summary.NotChecked)) // on an open ledger it reads the entries instead
		if !strings.Contains(listed, item.String()) || (code != 0) != omitted || unchecked != (omitted && confidential) {
			t.Errorf("omitted %t: the summary gives exit code %d, and the released program shows\n%s\nof\n%s", omitted, code, shown, listed)
		}
	}
	if !confidential { // the audit needs open reads
		n.verify()
	}
}

// answerOf returns a supplier's declaration of one country.
func answerOf(item ledger.ItemID, country string) *custodyv1.Attest {
	file := sha256.Sum256(append(item[:], country...))
	return &custodyv1.Attest{
		Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, Issuer: "Example Supplies", Number: "1", DocumentSha256: file[:],
		Countries: []string{country}, Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	}
}

// sellAndAnswer has the first dealer sell a stone of unknown origin, and learn its country afterward.
func (n *network) sellAndAnswer(buyer trade.Dealer, country string) ledger.ItemID {
	seller := n.dealers[0]
	registration, err := seller.Register(trade.Polished(300_000, nil))
	n.must(err)
	stone := trade.Registered(registration)
	sale, err := stone.Travel([]trade.Dealer{seller, buyer}, []trade.Leg{trade.Sale(0, 1)})
	n.must(err)
	answer, err := seller.Attest(stone.Item, answerOf(stone.Item, country))
	n.must(err)
	n.must(trade.Load(n.ctx, []*client.Client{n.client}, []trade.Chain{trade.Writes(registration, sale[0], sale[1], answer)}, n.note))
	return stone.Item
}

// clientAs returns a new client of a dealer, which asks one node first.
func (n *network) clientAs(dealer trade.Dealer, first int) *client.Client {
	certificate, err := login.New(n.LedgerID(), dealer.Party(), dealer.Key, time.Now().Add(time.Hour), rand.Reader)
	n.must(err)
	c, err := n.NewClientAs(first, &certificate)
	n.must(err)
	n.t.Cleanup(func() { c.Close() })
	return c
}

// shopComputer is a dealer's computer with one release of custody.
type shopComputer struct {
	*network
	program, dir string
}

func (n *network) shopOf(dealer trade.Dealer, program string) shopComputer {
	const passphrase = "made up for a test"
	dir := dataFolder(n.t)
	n.must(os.WriteFile(filepath.Join(dir, "passphrase"), []byte(passphrase), 0o600))
	n.must(keyfile.Create(filepath.Join(dir, "shop.key"), keyfile.Key{Private: dealer.Key, Party: dealer.Party()}, []byte(passphrase), keyfile.Options{WorkFactor: 4}))
	return shopComputer{n, program, dir}
}

func (s shopComputer) run(arguments ...string) (code int, output, said string) {
	var stdout, stderr strings.Builder
	command := exec.CommandContext(s.ctx, s.program, arguments...)
	command.Dir, command.Stdout, command.Stderr = s.dir, &stdout, &stderr
	command.Env = append(os.Environ(), "CUSTODY_HOME="+s.dir, "CUSTODY_GENESIS="+s.GenesisPath(), "CUSTODY_KEY=shop.key", "CUSTODY_PASSPHRASE_FILE=passphrase")
	if err := command.Run(); command.ProcessState == nil {
		s.t.Fatal(err)
	}
	return command.ProcessState.ExitCode(), stdout.String(), stderr.String()
}

func (s shopComputer) custody(arguments ...string) string {
	code, output, said := s.run(arguments...)
	if code != 0 {
		s.t.Fatalf("%s %s: exit code %d\n%s%s", s.program, strings.Join(arguments, " "), code, output, said)
	}
	return output
}

// warnings returns those of the inbox that concern the business itself.
func (s shopComputer) warnings() []string {
	var inbox struct{ Warnings []string }
	s.must(json.Unmarshal([]byte(s.custody("inbox", "-o", "json")), &inbox))
	return inbox.Warnings
}

// TestLateNewsSpeed logs the figures of 'make bench-summaries'.
func TestLateNewsSpeed(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("run 'make bench-summaries'")
	}
	n := launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: program, RulesVersion: ledger.RulesVersion4})
	}, nil)
	n.admit()
	n.ctx = t.Context()
	lot, rings := n.castRings(func(f pt.Foundry) []ledger.ItemID { return f.RingsOfOneLot(10_000, 100) })
	maker, ring := n.dealers[0], rings[len(rings)-1]
	for tries := 1; ; tries++ { // the nodes may still be indexing
		_, err := n.client.Summaries(n.ctx, ring)
		if err == nil {
			break
		} else if tries == 5 {
			t.Fatal(err)
		}
	}
	changed := func(since uint64, want int) (size uint64, took time.Duration) {
		began := time.Now()
		found, err := n.client.ListChangedSummaries(n.ctx, maker.Party(), since)
		if err != nil || len(found.Items) < want || want == 0 && len(found.Items) > 0 {
			t.Fatalf("%d changed summaries, want %d: %v", len(found.Items), want, err)
		}
		return found.Size, time.Since(began)
	}
	size, _ := changed(0, 0)
	n.finish(n.trade(5))
	size, quiet := changed(size, 0)
	t.Logf("listing no changes: %v", quiet)
	for _, country := range []string{"RU", "MM", "VE"} {
		answer, err := maker.Attest(lot, answerOf(lot, country))
		n.must(err)
		began := time.Now()
		_, err = n.client.Append(n.ctx, answer)
		n.must(err)
		found, err := n.client.Summaries(n.ctx, ring)
		n.must(err)
		signing := time.Since(began)
		if !slices.Contains(found[ring].Body.Parts[0].LateCountries(), country) {
			t.Fatalf("the summary lacks %s", country)
		}
		var listing time.Duration
		size, listing = changed(size, len(rings))
		t.Logf("from filing to a signed summary: %v; listing %d changed rings: %v", signing, len(rings), listing)
	}
}
