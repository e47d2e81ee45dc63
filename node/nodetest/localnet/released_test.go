package localnet_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/racetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/store"
)

// What a released version wrote opens for ever, and says the same as then.
func TestReleased(t *testing.T) {
	const commit = "652f64c"
	t.Run(commit+"/killed", func(t *testing.T) { releasedKilled(t, commit) })
	t.Run("350d5ede/alone", func(t *testing.T) { releasedAlone(t, "350d5ede") })

	// Most of the time of the other releases goes into opening real keys.
	runLong := func(name string, test func(*testing.T)) {
		t.Run(name, func(t *testing.T) {
			suitetest.NeedLong(t)
			test(t)
		})
	}
	runLong(commit+"/files", func(t *testing.T) { releasedFiles(t, commit) })
	runLong(commit+"/ledger", func(t *testing.T) { releasedLedger(t, commit) })
	runLong(commit+"/shop", func(t *testing.T) { releasedShopOnFirstRules(t, commit) })
	runLong("4e1d08d", func(t *testing.T) { releasedShops(t, "4e1d08d") })
	runLong("c7ac53a6/data", func(t *testing.T) { releasedPilot(t, "c7ac53a6", false) })
	runLong("c7ac53a6/backup", func(t *testing.T) { releasedPilot(t, "c7ac53a6", true) })
	runLong("350d5ede/confidential", func(t *testing.T) { releasedConfidential(t, "350d5ede") })
	runLong("db0827aa/members", func(t *testing.T) { releasedLateNews(t, "db0827aa") })
	runLong("db0827aa/alone", func(t *testing.T) { releasedReply(t, "db0827aa") })
	runLong("4746d3ee/members", func(t *testing.T) { releasedRevisions(t, "4746d3ee") })
	runLong("4746d3ee/alone", func(t *testing.T) { releasedNewSheet(t, "4746d3ee") })
	runLong("ec4d47ed", func(t *testing.T) { releasedAsShipped(t, "ec4d47ed") })
	runLong("10cfb50d/answers", func(t *testing.T) { releasedAnswers(t, "10cfb50d") })
	runLong("10cfb50d/kept", func(t *testing.T) { releasedKeptFigures(t, "10cfb50d") })
	runLong("10cfb50d/misread", func(t *testing.T) { releasedKeptCountry(t, "10cfb50d") })
	runLong("10cfb50d/alone", func(t *testing.T) { releasedDefaultBackups(t, "10cfb50d") })
}

// released is an unpacked archive, in which today's custody is run.
type released struct {
	releasedtest.Results
	t    testing.TB
	dir  string
	node string   // what CUSTODY_NODE is
	env  []string // overrides the environment of custody
	// auditState is verified.state as the release wrote it; nil if the archive has none.
	auditState []byte
}

func unpack(t testing.TB, commit, archive string) *released {
	t.Helper()
	if testing.Short() || racetest.Enabled {
		t.Skip("runs whole programs; left out with -short and with the race detector")
	}
	dir := dataFolder(t)
	releasedtest.Unpack(t, commit, archive, dir)
	auditState, _ := os.ReadFile(filepath.Join(dir, "verified.state"))
	return &released{Results: releasedtest.ReadResults(t, dir), t: t, dir: dir, auditState: auditState}
}

func (r *released) path(name string) string { return filepath.Join(r.dir, filepath.FromSlash(name)) }

func (r *released) read(name string) string {
	r.t.Helper()
	b, err := os.ReadFile(r.path(name))
	if err != nil {
		r.t.Fatal(err)
	}
	return string(b)
}

// command prepares a run of custody in the folder.
func (r *released) command(arguments ...string) *exec.Cmd {
	r.t.Helper()
	command := exec.Command(programtest.Path(r.t, "custody"), arguments...)
	command.Dir = r.dir
	command.Env = append(os.Environ(), "CUSTODY_GENESIS=genesis.json", "CUSTODY_PASSPHRASE_FILE=passphrase", "CUSTODY_NODE="+r.node)
	// Each run goes on from the same ledger in its own way. A home that remembered another run would see a fork.
	command.Env = append(append(command.Env, "CUSTODY_HOME="+r.dir), r.env...)
	return command
}

// exits runs custody in the folder and gives its exit code and all that it prints.
func (r *released) exits(input string, arguments ...string) (code int, output, errors string) {
	r.t.Helper()
	var stdout, stderr strings.Builder
	command := r.command(arguments...)
	command.Stdin, command.Stdout, command.Stderr = strings.NewReader(input), &stdout, &stderr
	err := command.Run()
	if command.ProcessState == nil {
		r.t.Fatal(err)
	}
	return command.ProcessState.ExitCode(), stdout.String(), stderr.String()
}

// custody demands that a command succeeds, and gives what it says.
func (r *released) custody(arguments ...string) string {
	r.t.Helper()
	code, output, errors := r.exits("", arguments...)
	if code != 0 {
		r.t.Fatalf("custody %s: exit code %d\n%s%s", strings.Join(arguments, " "), code, output, errors)
	}
	return output
}

// says demands that a command says all that is in want, as JSON; it may say more.
func (r *released) says(want string, arguments ...string) {
	r.t.Helper()
	output := r.custody(append(arguments, "-o", "json")...)
	output = strings.ReplaceAll(output, `"LATE: `, `"`) // an archive's deadlines pass
	var wanted, got any
	if err := errors.Join(json.Unmarshal([]byte(want), &wanted), json.Unmarshal([]byte(output), &got)); err != nil {
		r.t.Fatalf("custody %s: %v\n%s", strings.Join(arguments, " "), err, output)
	}
	if problem := missing("", wanted, got); problem != "" {
		r.t.Errorf("custody %s: %s", strings.Join(arguments, " "), problem)
	}
}

// waitsForVotes demands that a command is refused because the ledger has older rules.
func (r *released) waitsForVotes(arguments ...string) {
	r.t.Helper()
	if code, output, said := r.exits("", append(arguments, "-o", "json")...); code != 1 || !strings.Contains(said, `"old-rules"`) {
		r.t.Errorf("custody %s: exit code %d\n%s%s", strings.Join(arguments, " "), code, output, said)
	}
}

var properNames = regexp.MustCompile(`[A-Z]\w+`)

// correctedAlloys corrects a wrong result of the releases, which gave the gold's origin to the other metals of an alloy.
var correctedAlloys = strings.NewReplacer(
	"; 0.5 g silver recycled (stated); 0.5 g copper recycled (stated)",
	"; 0.5 g silver, origin not known separately; 0.5 g copper, origin not known separately",
)

// missing names the first part of want that got does not have. Objects may have
// further fields.
func missing(at string, want, got any) string {
	switch want := want.(type) {
	case map[string]any:
		got, ok := got.(map[string]any)
		for key := range want {
			if !ok {
				break
			}
			if problem := missing(at+"."+key, want[key], got[key]); problem != "" {
				return problem
			}
		}
		if ok {
			return ""
		}
	case string: // these sentences may be reworded, but name the same countries and months
		if strings.HasPrefix(at, ".who_says_so[") && slices.Equal(properNames.FindAllString(want, -1), properNames.FindAllString(fmt.Sprint(got), -1)) {
			return ""
		}
		if isProse := strings.HasSuffix(at, ".stone") || strings.HasSuffix(at, ".goods"); isProse && got == strings.ReplaceAll(want, " k gold", "K gold") {
			return ""
		}
		if strings.HasSuffix(at, ".origin") && got == correctedAlloys.Replace(want) {
			return ""
		}
	case []any:
		if got, ok := got.([]any); ok && len(got) == len(want) {
			for i := range want {
				if problem := missing(fmt.Sprintf("%s[%d]", at, i), want[i], got[i]); problem != "" {
					return problem
				}
			}
			return ""
		}
	}
	if reflect.DeepEqual(want, got) {
		return ""
	}
	return fmt.Sprintf("%s is %v, was %v", at, got, want)
}

// again demands the results of one kind anew.
func (r *released) again(kind string) {
	r.t.Helper()
	count := 0
	for _, result := range r.Results.Results {
		if result.Kind == kind {
			r.says(correctedOutput(result.Output, result.Arguments), r.withoutOldWording(result.Arguments)...)
			count++
		}
	}
	if count == 0 {
		r.t.Errorf("no results of kind %q", kind)
	}
}

// withoutOldWording changes a command that verifies the folder of a declaration, if today's program does not write the
// text of its documents. That folder gets exit code 6, and the proof in it must verify by itself.
func (r *released) withoutOldWording(arguments []string) []string {
	r.t.Helper()
	if arguments[0] != "verify" || !strings.HasSuffix(arguments[1], "declaration") {
		return arguments
	}
	if code, _, _ := r.exits("", arguments...); code != 6 {
		return arguments
	}
	return []string{"verify", filepath.Join(arguments[1], "proof.zip")}
}

var evidenceOfTwoHeads = regexp.MustCompile(`^evidence/(forked|two-heads|went-back)-`)

// correctedOutput corrects a wrong result of the releases, which convicted the signers of two heads with only the genesis
// at hand. A recovery that the genesis does not show may excuse those signers, so they are answerable.
func correctedOutput(output []byte, arguments []string) string {
	if !slices.ContainsFunc(arguments, evidenceOfTwoHeads.MatchString) {
		return string(output)
	}
	return strings.Replace(string(output), `"convicted"`, `"answerable"`, 1)
}

// releasedFiles opens everything that needs no node.
func releasedFiles(t *testing.T, commit string) {
	r := unpack(t, commit, releasedtest.Ledger)
	r.again("file")
	r.keys()
	for text, file := range map[string]string{
		r.custody("policy"): "policy.txt",
		r.custody("policy", "--bundle", "governance.custody"): "policy-new.txt",
	} {
		text = regexp.MustCompile(`(?m)^#.*\n`).ReplaceAllString(text, "") // every release skips comments
		if want := r.read(file); text != want {
			t.Errorf("the policy is\n%s\nexpected that of %s\n%s", text, file, want)
		}
	}
	// A request that waits for its association is shown, and not signed unasked.
	code, output, said := r.exits("", "party", "admit", "nina.request", "--key", "node-a/identity/governance.key")
	if code != 1 || !strings.Contains(output, "Nina Example Oy") || !strings.Contains(said, "nobody is there to confirm") {
		t.Errorf("party admit of a request: exit code %d\n%s%s", code, output, said)
	}
	r.configuration()
}

// keys opens the key files with their passphrase, and makes one from the paper. Of the
// associations' it opens one: custodyd makes them so that each costs a second.
func (r *released) keys() {
	r.t.Helper()
	paths, err := filepath.Glob(r.path("*.key"))
	if err != nil || len(paths) == 0 {
		r.t.Fatalf("no key files: %v", err)
	}
	paths = append(paths, r.path("node-a/identity/governance.key"))
	for _, path := range paths {
		file, err := keyfile.Read(path)
		if err != nil {
			r.t.Fatal(err)
		}
		key, err := file.Open([]byte(strings.TrimSpace(r.read("passphrase"))))
		if err != nil || key.Private.Public() != file.Public || key.Party != file.Party {
			r.t.Errorf("%s: %v; the key is %v of party %v, the file says %v of %v", path, err, key.Private.Public(), key.Party, file.Public, file.Party)
		}
	}
	sheet := r.read("anna.recovery.txt")
	digits := regexp.MustCompile(`(?m)^ +([0-9A-Z]{4}(-[0-9A-Z]{4})+)$`).FindStringSubmatch(sheet)
	id := regexp.MustCompile(`(?m)^  recovery key +(\w+)$`).FindStringSubmatch(sheet)
	if digits == nil || id == nil {
		r.t.Fatalf("no recovery key in\n%s", sheet)
	}
	code, output, said := r.exits(digits[1]+"\n", "key", "restore", "recovered.key", "--work-factor", "4", "-o", "json")
	if code != 0 || !strings.Contains(output, id[1]) {
		r.t.Errorf("key restore: exit code %d, expected key %s\n%s%s", code, id[1], output, said)
	}
}

// configuration reads a file with every key that the version had.
func (r *released) configuration() {
	r.t.Helper()
	got, err := config.Load(r.path("node-a/every-key.yaml"))
	if err != nil {
		r.t.Fatal(err)
	}
	want := config.Default()
	want.DataDir, want.IdentityDir, want.Genesis = r.path("node-a/data"), r.path("node-a/identity"), r.path("genesis.json")
	want.Backups.Dir = r.path("node-a/data-backups")
	want.Readers = r.path("node-a/readers.yaml")
	want.PeerListen, want.ClientListen, want.HTTPListen = "127.0.0.1:7401", "127.0.0.1:7402", "127.0.0.1:7403"
	want.PeerAddresses = map[string]string{"node-b": "127.0.0.1:7411"}
	want.Witnesses = []config.Witness{{
		Name: "w1", VKey: "witness.example.org/w1+00a3b999+BMVt9UU2pqZ+Sl/3LdKwM1MOeNOHFP/kn04L+8vVJWXP", URL: "https://witness.example.org/",
	}}
	want.OpenReads, want.Reflection, want.Log = true, true, config.Log{Level: "debug", Format: "json"}
	want.Raft.HeartbeatTimeout, want.Raft.WriteTimeout, want.Raft.ApplyTimeout = 750*time.Millisecond, 6*time.Second, 30*time.Second
	want.Limits.StreamsPerConnection, want.Limits.ClientConnections, want.Limits.SubmissionsInFlight = 100, 10, 64
	want.Limits.ConnectionAge, want.Limits.CacheBytes = 30*time.Minute, 1<<20
	if !reflect.DeepEqual(got, want) {
		r.t.Errorf("the configuration is\n%+v\nexpected\n%+v", got, want)
	}
}

// serve starts today's nodes on the folders of the old ones.
func (r *released) serve(prepare func(*localnet.Net)) *network {
	r.t.Helper()
	n := launch(r.t, func(_ context.Context, program string) (*localnet.Net, error) {
		return localnet.Open(localnet.Options{Dir: r.dir, Program: program})
	}, prepare)
	var nodes []string
	for _, node := range n.Nodes() {
		nodes = append(nodes, node.Member.Node+"="+node.ClientAddress)
	}
	r.node = strings.Join(nodes, ",")
	return n
}

// openLocalReads takes the upgrade step of an operator whose scripts read without a login.
func (r *released) openLocalReads(net *localnet.Net) {
	for _, node := range net.Nodes() {
		if err := node.Configure("local_reads: true\n"); err != nil {
			r.t.Fatal(err)
		}
	}
}

// holds demands that the ledger has just the entries it had.
func (n *network) holds(size uint64, root string) {
	n.t.Helper()
	head, err := n.client.TreeHead(n.ctx, 0, client.Linearizable)
	n.must(err)
	if head.Size != size || head.Root.String() != root {
		n.t.Fatalf("the ledger has %d entries with root %s, expected %d with root %s", head.Size, head.Root, size, root)
	}
}

// pointer demands that the store of a node has one, and reads it.
func (r *released) pointer(node *localnet.Node) {
	r.t.Helper()
	s, err := store.Open(node.LedgerDir(), store.Options{ReadOnly: true})
	if err != nil {
		r.t.Fatal(err)
	}
	defer s.Close()
	if pointer, ok := s.Pointer(); !ok || pointer.Index < 1_024 || pointer.Size == 0 || pointer.Size > r.Size {
		r.t.Errorf("node %s has the pointer %+v, %t", node.Member.Node, pointer, ok)
	}
}

// releasedLedger goes on with a ledger where the old nodes left it.
func releasedLedger(t *testing.T, commit string) {
	r := unpack(t, commit, releasedtest.Ledger)
	n := r.serve(func(net *localnet.Net) {
		for _, node := range net.Nodes() {
			r.pointer(node)
		}
		r.openLocalReads(net)
	})
	n.holds(r.Size, r.Root)
	r.again("read")
	r.says(fmt.Sprintf(`{"ok": true, "from": %d, "size": %d, "root": %q}`, r.Audited, r.Size, r.Root), "audit", "--state", "verified.state")

	r.says(`{"value": "4500 USD"}`, "disclose", r.Names["sale"], "again.json", "--field", "price", "--key", "anna.key")
	code, output, said := r.exits("", "countersign", "share.json", "--key", "shop.key", "--yes")
	if code != 0 || strings.Count(output, "needs  key") != 1 {
		t.Errorf("countersign as the second of three: exit code %d\n%s%s", code, output, said)
	}
	r.custody("send", r.Names["stone"], "--key", "shop.key", "--mode", "return")
	r.says(`{"state": "final"}`, "receive", r.Names["stone"], "--key", "ravi.key", "--wait", "final")
	r.says(fmt.Sprintf(`{"holder": %q}`, r.Names["ravi"]), "show", r.Names["stone"])
	r.custody("export", "tiles")
	r.says(`{"ok": true, "from": 1}`, "audit", "--dir", "tiles")
	n.verify()

	// A node comes back with its old backup, and fetches what came since.
	node := n.Nodes()[1]
	n.must(node.Stop(n.ctx))
	n.must(node.Wipe())
	_, err := node.Custodyd(n.ctx, "restore", "--config", node.ConfigPath(), "--from", r.path("backup"))
	n.must(err)
	n.must(node.Restart(n.ctx))
	n.verify()
	r.activate(n)

	// A stock list that is registered stays so, with its journal and without.
	list := []string{"import", "stock.csv", "--key", "anna.key", "--nature", "natural", "--currency", "USD"}
	const nothing = `{"registered": 0, "already_there": 24, "refused": [], "outcome_unknown": 0, "changed": []}`
	r.says(nothing, list...)
	r.says(nothing, append(list, "--journal", "new.journal")...)

	// The offer was open for two weeks. Whoever comes later is told so.
	code, _, said = r.exits("", "receive", r.Names["offered"], "--key", "ravi.key")
	if code != 0 && !strings.Contains(said, string(ledger.OfferExpired)) {
		t.Errorf("receive what was offered: exit code %d\n%s", code, said)
	}
}

// releasedShopOnFirstRules has a shop read its stock and return a memo on a ledger that never voted, at nodes whose
// configurations nobody has changed. The shop trades after the votes.
func releasedShopOnFirstRules(t *testing.T, commit string) {
	const shop, supplier = "--key=shop.key", "--key=ravi.key"
	r := unpack(t, commit, releasedtest.Ledger)
	n := r.serve(nil)
	r.says(`{"rules_version": 1}`, "gov", "show")
	stone := r.Names["stone"]
	r.contains(r.custody("list", "--holder", "--ids", shop), stone)
	r.custody("send", stone, "--mode", "return", shop)
	r.custody("receive", stone, supplier)
	r.says(fmt.Sprintf(`{"holder": %q}`, r.Names["ravi"]), "show", stone, supplier)

	sale := []string{"send", stone, "--to", r.Names["shop"], "--mode", "sale", supplier}
	r.waitsForVotes(sale...)
	r.openGovernanceKeys(n)
	n.voteForNewestRules()
	r.custody(sale...)
	r.custody("receive", stone, shop)
	r.contains(r.custody("list", "--ids", shop), stone)
	r.custody("sell", stone, "--yes", "--wait", "final", shop)
	if stock := r.custody("list", "--ids", shop); strings.Contains(stock, stone) {
		t.Errorf("the sold stone is still in stock:\n%s", stock)
	}
}

// releasedKilled goes on after a crash in the middle of an import: with entries that
// no store has, only the log of raft, and a journal that knows of no answer to them.
func releasedKilled(t *testing.T, commit string) {
	r := unpack(t, commit, releasedtest.Killed)
	for i, stored := range r.Killed.Stored {
		if stored >= r.Killed.Size {
			t.Fatalf("the store of node %d has all %d entries", i, stored)
		}
	}
	n := r.serve(func(net *localnet.Net) {
		for i, node := range net.Nodes() {
			r.says(fmt.Sprintf(`{"size": %d}`, r.Killed.Stored[i]), "audit", "--data", node.DataDir())
		}
		r.openLocalReads(net)
	})
	n.holds(r.Killed.Size, r.Killed.Root)

	r.openGovernanceKeys(n)
	n.voteForNewestRules()
	before, err := n.client.TreeHead(n.ctx, 0, client.Linearizable)
	n.must(err)

	// The list has grown by two lines: only those are new.
	list := r.read("stock.csv") + "S-25,1.25,E,VS1,BW/ZA,1000\nS-26,1.26,E,VS1,BW/ZA,1001\n"
	n.must(os.WriteFile(r.path("stock.csv"), []byte(list), 0o600))
	r.custody("import", "stock.csv", "--key", "anna.key", "--nature", "natural", "--currency", "USD")
	head, err := n.client.TreeHead(n.ctx, 0, client.Linearizable)
	n.must(err)
	if head.Size != before.Size+2 {
		t.Errorf("the import went on to %d entries, expected 2 more than %d", head.Size, before.Size)
	}
	n.verify()
}
