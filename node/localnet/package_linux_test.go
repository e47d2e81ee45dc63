package localnet_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/localnet"
	"github.com/custodyledger/custodyledger/node/localnet/programtest"
)

const (
	packageFolder     = "node/client/typescript"
	firstTransferMax  = 20 // lines of TypeScript
	packagePassphrase = "made up"
)

// packedPackage installs the packed TypeScript package in an empty folder, and follows its README there.
func (d demo) packedPackage() {
	d.buildAsTheGuideSays("TypeScript")
	readme, folder := packageFolder+"/README.md", d.t.TempDir()
	program := regexp.MustCompile("(?s)```ts\n(.*?)```").FindStringSubmatch(readFile(d.t, readme))[1]
	if lines := strings.Count(program, "\n"); lines > firstTransferMax {
		d.t.Errorf("the README's program has %d lines, at most %d", lines, firstTransferMax)
	}
	d.must(os.WriteFile(folder+"/transfer.mts", []byte(program), 0o600))
	output := d.paste(
		"export npm_config_prefer_offline=true npm_config_audit=false npm_config_ignore_scripts=true",
		"(cd "+packageFolder+" && npm pack --silent --pack-destination "+folder+")",
		"cd "+folder+" && npm install --prefix . ./custodyledger-*.tgz",
		strings.Join(commandsOf(d.t, readme)["A first transfer"], "\n"),
	)
	received := regexp.MustCompile(`item (\w{33}) is received: entry \d+ is final`).FindStringSubmatch(output)
	if received == nil {
		d.t.Fatal(output)
	}
	if stock := d.custody("north-gems", "list -o json"); !strings.Contains(stock, received[1]) {
		d.t.Errorf("the buyer's stock lacks %s:\n%s", received[1], stock)
	}
}

// wholesalersDay runs the package's other calls, and has custody verify the file of summaries that they produce.
func (d demo) wholesalersDay() {
	d.buildAsTheGuideSays("TypeScript")
	d.paste(
		"node "+packageFolder+`/generated/js/test/day.js "$CUSTODY_GENESIS" "$DEMO/erp.key" "$BUYER_KEY" "$CUSTODY_PASSPHRASE_FILE" "$DEMO/day.summaries"`,
		`custody verify "$DEMO/day.summaries"`,
	)
}

// TestPackageFollowsChanges keeps one process of the TypeScript package trading while the nodes change. The process
// demands a witness throughout.
func TestPackageFollowsChanges(t *testing.T) {
	needOperations(t)
	witness := &auditorWitness{dir: t.TempDir()}
	n := launch(t, func(ctx context.Context, program string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: program})
	}, func(net *localnet.Net) {
		witness.network = &network{Net: net, t: t, ctx: t.Context()}
		witness.prepare()
	})
	n.admit()
	c := changingLedger{network: n, dir: t.TempDir()}
	c.must(os.WriteFile(c.dir+"/passphrase", []byte(packagePassphrase), 0o600))
	trade := c.startTrader(witness.key.String())
	trade("at first", 3)

	leader := n.leader()
	leader.Kill()
	trade("without the leader", 3)
	n.must(leader.Restart(n.ctx))

	c.changeKeys(n.Nodes()[0])
	trade("with new keys", 3)

	// Three of four must sign. Without one founder, that takes the new keys and the new member.
	c.addMember(witness)
	n.Nodes()[1].Kill()
	trade("with a new member", 4)
}

// changingLedger is a ledger whose associations use the programs to vote.
type changingLedger struct {
	*network
	dir string
}

func (c changingLedger) keyFile(name string, key sign.PrivateKey, party ledger.PartyID) string {
	path := filepath.Join(c.t.TempDir(), name+".key")
	c.must(keyfile.Create(path, keyfile.Key{Private: key, Party: party}, []byte(packagePassphrase), keyfile.Options{WorkFactor: 2}))
	return path
}

// startTrader returns a function that has the trader make one transfer, after which it must know a number of nodes.
func (c changingLedger) startTrader(witnessKey string) (trade func(step string, nodes int)) {
	c.buildAsTheGuideSays("TypeScript")
	seller, buyer := c.dealers[0], c.dealers[1]
	trader := exec.CommandContext(c.ctx, "node", filepath.Join(repository, packageFolder, "generated/js/test/trade.js"), c.GenesisPath(),
		c.keyFile("seller", seller.Key, seller.Party()), c.keyFile("buyer", buyer.Key, buyer.Party()), c.dir+"/passphrase", witnessKey)
	log, err := os.Create(c.dir + "/trader.log")
	c.must(err)
	defer log.Close()
	trader.Stdout, trader.Stderr = log, log
	input, err := trader.StdinPipe()
	c.must(err)
	c.must(trader.Start())
	printed := func() string {
		output, _ := os.ReadFile(log.Name())
		return string(output)
	}
	running, noteEnd := context.WithCancel(context.Background())
	go func() {
		_ = trader.Wait() // its output has any error
		noteEnd()
	}()
	c.t.Cleanup(func() {
		_ = trader.Process.Kill() // it may have ended at an error
		<-running.Done()
		if c.t.Failed() {
			c.t.Logf("the trader:\n%s", printed())
		}
	})
	return func(step string, nodes int) {
		_, err := io.WriteString(input, step+"\n")
		c.must(err)
		want := fmt.Sprintf("%s: traded with %d nodes", step, nodes)
		c.await("the trader does not print "+want, func() bool { return running.Err() != nil || strings.Contains(printed(), want) })
		if running.Err() != nil {
			c.t.Fatalf("the trader has ended at the step %q", step)
		}
	}
}

func (c changingLedger) run(script string) string {
	return c.shell("cd "+c.dir+"\n"+script, "CUSTODY_GENESIS="+c.GenesisPath(), keyfile.PassphraseFileVariable+"="+c.dir+"/passphrase")
}

// adopt has the first association propose a change with a command of 'custody gov', and the second approve it.
func (c changingLedger) adopt(proposal string) {
	govern := func(node *localnet.Node, command string) string {
		key := c.keyFile("governance", node.Governance, ledger.NewPartyID(node.Governance.Public().ID()))
		return c.run("custody gov " + command + " --yes -o json --key " + key)
	}
	proposed := govern(c.Nodes()[0], proposal)
	event := regexp.MustCompile(`"event": "(\w+)`).FindStringSubmatch(proposed)
	if event == nil {
		c.t.Fatal(proposed)
	}
	govern(c.Nodes()[1], "approve "+event[1]+" --wait final")
}

func (c changingLedger) awaitHandovers(count int) {
	c.await("the change does not come into force", func() bool {
		_, report, err := c.client.PolicyBundle(c.ctx)
		return err == nil && len(report.Handovers) == count
	})
}

func (c changingLedger) changeKeys(node *localnet.Node) {
	c.run("custodyd init keys --dir " + node.IdentityDir())
	c.must(node.Stop(c.ctx))
	c.must(node.Restart(c.ctx))
	c.adopt("propose --identity " + node.IdentityDir())
	c.awaitHandovers(1)
}

func (c changingLedger) addMember(witness *auditorWitness) {
	node := &localnet.Node{PeerAddress: c.unusedAddress(), ClientAddress: c.unusedAddress(), HTTPAddress: c.unusedAddress()}
	config := fmt.Sprintf("data_dir: data\nidentity_dir: identity\ngenesis: %s\npeer_listen: %s\nclient_listen: %s\nhttp_listen: %s\n",
		c.GenesisPath(), node.PeerAddress, node.ClientAddress, node.HTTPAddress)
	config += fmt.Sprintf("witnesses: [{name: auditor, vkey: %q, url: 'http://%s'}]\n", witness.key, witness.address)
	c.must(os.WriteFile(c.dir+"/custodyd.yaml", []byte(config), 0o600))
	c.run(fmt.Sprintf(`custodyd init node --id dubai --association dubai.example.org --country AE --peer-address %s --client-address %s --dir identity
mv identity/governance.key .
custody gov apply dubai.application --identity identity --sponsor %s --sheet sheet.txt --key governance.key`,
		node.PeerAddress, node.ClientAddress, c.Nodes()[0].Association))
	c.adopt("add dubai.application")
	c.run("custodyd join --config custodyd.yaml")
	c.background(programtest.Path(c.t, "custodyd"), "run", "--config", c.dir+"/custodyd.yaml")
	c.awaitHandovers(2)
	c.awaitPage(node, "/readyz", "")
}
