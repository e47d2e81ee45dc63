package localnet_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/host/version"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

const (
	packageFolder     = "node/client/typescript"
	firstTransferMax  = 20 // lines of TypeScript
	packagePassphrase = "made up"
)

// installPackage packs the TypeScript package where Go does not work, and returns an empty folder that it is installed in.
func (n *network) installPackage() string {
	n.buildAsTheGuideSays("TypeScript")
	folder, programs := n.t.TempDir(), n.t.TempDir()
	n.must(os.Symlink("/bin/false", programs+"/go"))
	n.shell(strings.Join([]string{
		"export PATH=" + programs + ":$PATH npm_config_prefer_offline=true npm_config_audit=false",
		"(cd " + packageFolder + " && npm pack --silent --ignore-scripts=false --pack-destination " + folder + ")",
		"cd " + folder + " && npm install --ignore-scripts --prefix . ./custodyledger-" + version.Development + ".tgz",
	}, "\n"))
	return folder
}

// packedPackage follows the README of the packed package, and then loads the package in the other ways.
func (d demo) packedPackage() {
	readme, folder := packageFolder+"/README.md", d.installPackage()
	programs := regexp.MustCompile("(?s)```ts\n(.*?)```").FindAllStringSubmatch(readFile(d.t, readme), -1)
	if lines := strings.Count(programs[0][1], "\n"); lines > firstTransferMax {
		d.t.Errorf("the README's program has %d lines, at most %d", lines, firstTransferMax)
	}
	const opening = `Dealer.open({ genesis: process.env.CUSTODY_GENESIS!, key: process.env.SELLER_KEY!, passphraseFile: process.env.CUSTODY_PASSPHRASE_FILE! })
	.then((dealer) => dealer.list("offeredTo").then(({ size }) => console.log("size", size)).finally(() => dealer.close()));`
	for name, text := range map[string]string{
		"transfer.mts": programs[0][1],
		"graded.mts":   programs[1][1],
		"required.cts": `import { Dealer } from "custodyledger";` + opening,
	} {
		d.must(os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600))
	}
	commands := commandsOf(d.t, readme)
	output := d.paste(
		"TOOLS=$PWD/"+packageFolder+"/node_modules/.bin; PATH=$TOOLS:$PATH; cd "+folder,
		"tsc --strict --types node --module nodenext --noEmit transfer.mts graded.mts",
		"tsc --strict --types node --module commonjs --skipLibCheck required.cts && grep -q 'require(' required.cjs && node required.cjs",
		strings.Join(slices.Concat(commands["A first transfer"], commands["Grades, a report and the origin"], commands["Running it"]), "\n"),
		"esbuild required.cts --bundle --platform=node --outfile=bundle.cjs",
		"rm -r node_modules && node bundle.cjs && sed -i s/NPM-1/NPM-3/ bundle.mjs && node bundle.mjs",
	)
	for text, want := range map[string]int{"\nsize ": 2, "is received": 2, "mined in BW, according to the seller": 1} {
		if got := strings.Count("\n"+output, text); got != want {
			d.t.Errorf("%q was printed %d times, expected %d:\n%s", text, got, want, output)
		}
	}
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

// badNewsAndProxy runs those tests of the package that need a ledger.
func (d demo) badNewsAndProxy() {
	d.buildAsTheGuideSays("TypeScript")
	d.paste("node --test --test-concurrency 1 " + packageFolder + "/generated/js/test/{live,tunnel}.js")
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
