package localnet_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestDefaults founds ledgers with the fewest flags and keys that work, and checks each default as the person whom it
// protects. All businesses and goods are made up.
func TestDefaults(t *testing.T) {
	suitetest.NeedLong(t)
	skipUnlessWholeNodes(t)

	t.Run("three nodes", func(t *testing.T) {
		p := foundThree(t, "")
		p.tradeOneStone()
		p.run("a buyer does not see its seller's supplier", func() {
			p.lacks(p.do("custody history $STONE -o json --key shop.key"), p.party("mine"))
		})
		p.run("a script founds on the newest rules", func() {
			p.has(p.do("custody status -o json"), fmt.Sprintf(`"rules_version": %d`, ledger.RulesVersionNewest))
			p.exits(1, "custodyd init node --rules 4 --id d --association d.example.org --country US --peer-address 127.0.0.1:1 --client-address 127.0.0.1:2 --dir d")
		})
		p.run("a stranger on the machine reads no trade", p.strangerReadsNothing)
		p.run("a reader without a role gets no record of the association", p.readerIsAuditor)
		p.run("only its owner reads an export", func() {
			p.do("umask 022; custody-audit export copy --genesis genesis.json --key auditor.key")
			p.has(p.do("stat -c mode=%a copy"), "mode=700")
		})
		p.run("no node stores a program's opening", p.openingIsDropped)
		p.run("a restored image waits for every peer", p.imageWaits)
	})

	t.Run("three nodes with open trade and a quorum of three", func(t *testing.T) {
		p := foundThree(t, "--confidential=false --quorum 3")
		p.tradeOneStone()
		p.run("a link and a declaration have no supplier's id", p.papersHideSupplier)
		p.run("a recovery keeps the quorum", func() {
			p.stop("a", "b", "c")
			p.do("custodyd recover prepare --config a/custodyd.yaml --keep b --keep c")
			p.has(p.do("custody gov sign recovery.txt --key a/identity/governance.key --yes"), "3 of 3")
		})
	})

	t.Run("pilot", func(t *testing.T) {
		p := foundPilot(t)
		p.run("its trade is confidential", func() { p.has(p.do("custodyd init fingerprint genesis.json"), "confidential:") })

		// A nightly job copies the machine. The ledger then grows, and the auditor sees that.
		p.stop("pilot")
		p.do("custodyd backup --config pilot/custodyd.yaml --to nightly; cp -a pilot image")
		p.start("pilot")
		p.do(registerStone + "--key mine.key --carat 1.10")
		const audit = "custody-audit audit --genesis genesis.json --key auditor.key --node $CUSTODY_NODE"
		p.do(audit)
		p.stop("pilot")

		p.run("a restore begins no second history", func() {
			p.do("rm -r pilot; cp -a image pilot; rm -r pilot/data")
			p.has(p.exits(1, "custodyd restore --config pilot/custodyd.yaml --from nightly"), "recover prepare")
			p.has(p.exits(1, "custodyd recover prepare --config pilot/custodyd.yaml --from nightly"), "--checkpoint")
		})
		p.run("an audit remembers, and keeps its evidence", func() {
			p.do("rm -r pilot; cp -a image pilot")
			p.start("pilot")
			p.do("CUSTODY_HOME=second-computer " + registerStone + "--key second.key --carat 1.20")
			evidence := p.find(p.exits(5, audit), `(\S+\.json)`)
			p.has(p.do("custody-audit verify --genesis genesis.json "+evidence), "two-heads")
		})
	})

	t.Run("a shop on its own has a backup", func(t *testing.T) {
		p := newPremises(t)
		shop := &released{t: t, dir: p.dir}
		shop.useHome("home")
		p.do("unset CUSTODY_GENESIS; custody start --name 'Example Shop' --country US --work-factor 4; " + registerStone + "--carat 1")
		p.has(p.do("ls -R home/backups"), ".custody-backup")
	})
}

const registerStone = "custody register --nature natural --acquired produced --wait final "

// premises is a folder in which people type commands. Each node has a folder there, named after its id.
type premises struct {
	t     *testing.T
	dir   string
	env   []string
	nodes map[string]*premisesNode
}

type premisesNode struct {
	peer, client, http string
	process            *exec.Cmd // nil while the node is stopped
}

func newPremises(t *testing.T) *premises {
	p := &premises{t: t, dir: dataFolder(t), nodes: map[string]*premisesNode{}}
	p.env = append(os.Environ(), "PATH="+programtest.Dir(t)+":"+os.Getenv("PATH"), "HOME="+p.dir,
		"CUSTODY_HOME="+p.dir+"/home", "CUSTODY_GENESIS=genesis.json", keyfile.PassphraseFileVariable+"=passphrase")
	p.do("echo 'a made-up passphrase' > passphrase")
	t.Cleanup(func() {
		for id := range p.nodes {
			p.stop(id)
		}
	})
	return p
}

func foundThree(t *testing.T, genesisFlags string) *premises {
	p := newPremises(t)
	for _, id := range []string{"a", "b", "c"} {
		n := p.addNode(id)
		p.do(fmt.Sprintf(`mkdir %[1]s
			custodyd init node --id %[1]s --association %[1]s.example.org --country US --peer-address %[2]s --client-address %[3]s --dir %[1]s/identity
			rm -f %[1]s/identity/recovery-sheet.txt
			printf '%%s\n' 'data_dir: data' 'identity_dir: identity' 'genesis: ../genesis.json' \
				'peer_listen: %[2]s' 'client_listen: %[3]s' 'http_listen: %[4]s' > %[1]s/custodyd.yaml`, id, n.peer, n.client, n.http))
	}
	p.do("custodyd init genesis --name ledger.example.org/trade ?/identity/part.json " + genesisFlags)
	p.do("for id in a b c; do custodyd init found --config $id/custodyd.yaml; done")
	p.listAuditor()
	p.start("a", "b", "c")
	p.admit("a.example.org", "a/identity/governance.key", "mine", "cutter", "shop")
	return p
}

func foundPilot(t *testing.T) *premises {
	p := newPremises(t)
	n := p.addNode("pilot")
	p.do(fmt.Sprintf(`custodyd init pilot --host pilot.example.org --country US --own-web-server
		cp pilot/genesis.json .
		sed -i -e '/^peer_listen/s/ .*/ %s/' -e '/^client_listen/s/ .*/ %s/' -e '/^http_listen/s/ .*/ %s/' pilot/custodyd.yaml`, n.peer, n.client, n.http))
	p.env = append(p.env, "CUSTODY_NODE=pilot="+n.client)
	p.listAuditor()
	p.start("pilot")
	p.admit("pilot.example.org", "pilot/office/governance.key", "mine", "second")
	return p
}

func (p *premises) addNode(id string) *premisesNode {
	n := &premisesNode{}
	for _, address := range []*string{&n.peer, &n.client, &n.http} {
		var err error
		*address, err = localnet.FreeAddress()
		p.must(err)
	}
	p.nodes[id] = n
	return n
}

func (p *premises) listAuditor() {
	key := p.find(p.do("custody key new auditor.key --work-factor 4 -o json"), `"public_key": "(\w+)"`)
	for id := range p.nodes {
		p.do(fmt.Sprintf(`echo "readers: [{name: Example Audit, key: '%s', expires: 2099-12-31}]" > %s/readers.yaml`, key, id))
	}
}

// admit has the clerk invite and admit businesses. NAME.key then signs for each of them.
func (p *premises) admit(association, governanceKey string, names ...string) {
	for _, name := range names {
		p.do(fmt.Sprintf(`custody party request %[1]s.request --name 'Example %[1]s' --country US --association %[2]s --key %[1]s.key --work-factor 4
			custody party admit %[1]s.request --key %[3]s --share-name --yes --wait final`, name, association, governanceKey))
	}
}

// tradeOneStone has the mine sell a stone of 1.00 ct to the cutter, and the cutter to the shop.
func (p *premises) tradeOneStone() {
	item := p.find(p.do(registerStone+"--key mine.key --carat 1.00 -o json"), `"item": "(\w+)"`)
	p.env = append(p.env, "STONE="+item)
	for _, sale := range [][2]string{{"mine", "cutter"}, {"cutter", "shop"}} {
		p.do(fmt.Sprintf("custody send $STONE --key %s.key --to %s --mode sale; custody receive $STONE --key %s.key --wait final",
			sale[0], p.party(sale[1]), sale[1]))
	}
}

func (p *premises) strangerReadsNothing() {
	p.has(p.exits(2, "custody-audit export stolen --genesis genesis.json"), "READS_CLOSED")
	p.do("custodyd follower add reads --config a/custodyd.yaml --dir reads --client-listen " + p.addNode("reads").client + " --http-listen " + p.nodes["reads"].http)
	p.has(p.do("cat reads/custodyd.yaml"), "local_reads: false")
	p.do("sed -i '/^local_reads/s/false/true/' reads/custodyd.yaml") // as release 0.8.0 wrote it
	p.start("reads")
	defer p.stop("reads")
	for _, id := range []string{"a", "reads"} {
		if status, _ := p.get("http://" + p.nodes[id].http + "/tile/entries/000.p/3"); status != http.StatusForbidden {
			p.t.Errorf("%s answers a request for entries with status %d", id, status)
		}
	}
}

func (p *premises) readerIsAuditor() {
	file, err := keyfile.Read(p.dir + "/auditor.key")
	p.must(err)
	key, err := file.Open([]byte("a made-up passphrase"))
	p.must(err)
	id := ledger.GenesisID([]byte(p.do("cat genesis.json")))
	certificate, err := login.New(id, ledger.PartyID{}, key.Private, time.Now().Add(time.Hour), rand.Reader)
	p.must(err)
	config := &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{certificate}}
	conn, err := grpc.NewClient(p.nodes["a"].client, grpc.WithTransportCredentials(credentials.NewTLS(config)))
	p.must(err)
	defer conn.Close()
	ctx := metadata.AppendToOutgoingContext(p.t.Context(), "custody-rules-version", fmt.Sprint(ledger.RulesVersionNewest))
	_, err = custodyv1.NewOperationsServiceClient(conn).ListMemberActivity(ctx, &custodyv1.ListMemberActivityRequest{})
	p.has(fmt.Sprint(err), "role: staff")
}

// openingIsDropped calls a node without our library, which would not send the opening.
func (p *premises) openingIsDropped() {
	const customer = "Example Customer 4711"
	file, err := keyfile.Read(p.dir + "/mine.key")
	p.must(err)
	key, err := file.Open([]byte("a made-up passphrase"))
	p.must(err)
	id := ledger.GenesisID([]byte(p.do("cat genesis.json")))
	author, err := client.NewAuthor(client.AuthorConfig{Ledger: id, Party: key.Party, Key: key.Private, Now: time.Now, Random: rand.Reader})
	p.must(err)
	opening, err := author.Private(custodyv1.PrivateField_PRIVATE_FIELD_COUNTERPARTY, customer)
	p.must(err)
	event, err := author.Register(trade.Polished(140_000, nil), opening)
	p.must(err)

	conn, err := grpc.NewClient(p.nodes["a"].client, grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{InsecureSkipVerify: true})))
	p.must(err)
	defer conn.Close()
	ctx := metadata.AppendToOutgoingContext(p.t.Context(), "custody-rules-version", fmt.Sprint(ledger.RulesVersionNewest))
	_, err = custodyv1.NewLedgerServiceClient(conn).Append(ctx, &custodyv1.AppendRequest{
		Event:    &custodyv1.SignedEvent{Event: event.Event, Signatures: event.Signatures},
		Openings: []*custodyv1.Opening{{Field: opening.Field, Salt: opening.Salt[:], Value: customer}},
		Wait:     custodyv1.Wait_WAIT_FINAL,
	})
	p.must(err)
	p.exits(1, "grep -r -l -D skip '"+customer+"' a/data b/data c/data")
}

// imageWaits puts node a back to an image that lacks an entry which only a and b have, and starts it beside c.
func (p *premises) imageWaits() {
	p.stop("a")
	p.do("cp -a a image")
	p.start("a")
	p.stop("c")
	p.do(registerStone + "--key mine.key --carat 1.10")
	p.stop("a", "b")
	p.do("rm -r a a.log; mv image a")
	p.launch("a")
	p.launch("c")
	p.await("node a says that it waits for b", func() bool {
		if status, _ := p.get("http://" + p.nodes["a"].http + "/readyz"); status == http.StatusOK {
			p.t.Fatal("the image serves, although it cannot know what it has signed with b")
		}
		log, _ := os.ReadFile(p.dir + "/a.log")
		return regexp.MustCompile(`waiting for peers.*=\[?b\b`).Match(log)
	})
	p.start("b")
	p.awaitReady("c")
	p.await("node a stops as an old copy", func() bool {
		log, _ := os.ReadFile(p.dir + "/a.log")
		return bytes.Contains(log, []byte("the data folder is an older copy"))
	})
	p.do(registerStone + "--key mine.key --carat 1.20")
	p.has(p.do("custody list --key mine.key"), "1.10 ct")
	p.do("custody-audit audit --genesis genesis.json --key auditor.key --node " + p.nodes["b"].client + " --node " + p.nodes["c"].client)
}

func (p *premises) papersHideSupplier() {
	mine, err := ledger.ParsePartyID(p.party("mine"))
	p.must(err)
	site := "http://" + p.nodes["a"].http
	link := p.find(p.do("custody share-link $STONE --key shop.key --site "+site), "("+site+`/C/\S+)`)
	if status, _ := p.get(link + ".summary"); status != http.StatusOK {
		p.t.Errorf("the link's summary has status %d", status)
	}
	_, bundle := p.get(link + ".custody")
	p.do("custody business --name 'Example shop' --key shop.key; custody declare --all --key shop.key --out declared")
	p.do("python3 -m zipfile -e declared/proof.zip declared/proof")
	p.must(os.WriteFile(p.dir+"/declared/link", []byte(bundle), 0o600))
	p.must(filepath.WalkDir(p.dir+"/declared", func(path string, _ fs.DirEntry, err error) error {
		if content, _ := os.ReadFile(path); bytes.Contains(content, mine[:]) || bytes.Contains(content, []byte(mine.String())) {
			p.t.Errorf("%s has the mine's id", path)
		}
		return err
	}))
}

// run checks one default in a test of its own, so that the others are checked even if it fails.
func (p *premises) run(name string, check func()) {
	outer := p.t
	defer func() { p.t = outer }()
	outer.Run(name, func(t *testing.T) {
		p.t = t
		check()
	})
}

func (p *premises) launch(id string) {
	log, err := os.OpenFile(filepath.Join(p.dir, id+".log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	p.must(err)
	defer log.Close()
	process := exec.Command(programtest.Path(p.t, "custodyd"), "run", "--config", id+"/custodyd.yaml")
	process.Dir, process.Stderr = p.dir, log
	p.must(process.Start())
	p.nodes[id].process = process
}

func (p *premises) start(ids ...string) {
	for _, id := range ids {
		p.launch(id)
	}
	p.awaitReady(ids...)
}

func (p *premises) awaitReady(ids ...string) {
	for _, id := range ids {
		p.await(id+" is ready", func() bool {
			status, _ := p.get("http://" + p.nodes[id].http + "/readyz")
			return status == http.StatusOK
		})
	}
}

func (p *premises) await(what string, holds func() bool) {
	ctx, cancel := context.WithTimeout(p.t.Context(), time.Minute)
	defer cancel()
	for !holds() {
		select {
		case <-ctx.Done():
			p.t.Fatalf("waited in vain until %s\n%s", what, p.do("tail -n 5 *.log"))
		case <-time.After(20 * time.Millisecond):
		}
	}
}

func (p *premises) stop(ids ...string) {
	for _, id := range ids {
		if n := p.nodes[id]; n.process != nil {
			_ = errors.Join(n.process.Process.Signal(syscall.SIGTERM), n.process.Wait()) // the node may have ended by itself
			n.process = nil
		}
	}
}

// get returns status 0 if nobody answers.
func (p *premises) get(address string) (status int, text string) {
	response, err := http.Get(address)
	if err != nil {
		return 0, ""
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(body)
}

func (p *premises) do(commands string) string {
	p.t.Helper()
	return p.exits(0, commands)
}

// exits runs shell commands up to the first that fails, demands an exit code, and returns all that they printed.
func (p *premises) exits(code int, commands string) string {
	p.t.Helper()
	shell := exec.Command("bash", "-eu", "-c", commands)
	shell.Dir, shell.Env = p.dir, p.env
	output, err := shell.CombinedOutput()
	if shell.ProcessState.ExitCode() != code {
		p.t.Fatalf("%s: %v, want exit code %d\n%s", commands, err, code, output)
	}
	return string(output)
}

func (p *premises) party(name string) string {
	file, err := keyfile.Read(filepath.Join(p.dir, name+".key"))
	p.must(err)
	return file.Party.String()
}

// find returns the group of a pattern's first match.
func (p *premises) find(text, pattern string) string {
	p.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		p.t.Fatalf("nothing like %s in\n%s", pattern, text)
	}
	return match[1]
}

func (p *premises) has(text, part string) {
	p.t.Helper()
	if !strings.Contains(text, part) {
		p.t.Errorf("%q is missing from\n%s", part, text)
	}
}

func (p *premises) lacks(text, secret string) {
	p.t.Helper()
	if strings.Contains(text, secret) {
		p.t.Errorf("%q is shown in\n%s", secret, text)
	}
}

func (p *premises) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}
