package localnet_test

import (
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

// demo is a running 'custodyd demo', as programs outside this tree see it.
type demo struct {
	*network
	dir string
}

func TestAgainstTheDemo(t *testing.T) {
	needOperations(t)
	dir := t.TempDir()
	in := func(t *testing.T) demo { return demo{&network{t: t, ctx: t.Context()}, dir} }
	printed := in(t).background(programtest.Path(t, "custodyd"), "demo", "--dir", dir)
	in(t).await("the demo does not get to its end", func() bool { return strings.Contains(printed(), "Ctrl-C") })
	t.Run("dashboard", func(t *testing.T) { in(t).dashboard() })
	for _, language := range []string{"Go", "TypeScript", "Python"} {
		t.Run(language, func(t *testing.T) {
			in(t).firstProgram(language)
			in(t).dealerProgram(language)
		})
	}
	t.Run("a key of its own", func(t *testing.T) { in(t).keyOfItsOwn() })
	t.Run("a wholesaler's day with that key", func(t *testing.T) { in(t).wholesalersDay() })
	t.Run("the packed package", func(t *testing.T) { in(t).packedPackage() })
	t.Run("forged receipts", func(t *testing.T) { in(t).forgedReceipts() })
	t.Run("an oversized request in Python", func(t *testing.T) { in(t).oversizedInPython() })
	t.Run("bad news and a proxy", func(t *testing.T) { in(t).badNewsAndProxy() })
}

func (n *network) unusedAddress() string {
	address, err := localnet.FreeAddress()
	n.must(err)
	return address
}

// dashboard asks a real Prometheus every query of deploy/dashboard.json.
func (d demo) dashboard() {
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	d.must(json.Unmarshal([]byte(readFile(d.t, "deploy/dashboard.json")), &dashboard))
	targets := strings.Fields(d.shell("sed -n 's/^http_listen://p' " + d.dir + "/nodes/*/custodyd.yaml"))
	config := strings.NewReplacer("127.0.0.1:7403", strings.Join(targets, `", "`), "15s", "1s").Replace(readFile(d.t, "deploy/prometheus.yml"))
	dir, prometheus := d.t.TempDir(), &localnet.Node{HTTPAddress: d.unusedAddress()}
	d.must(os.WriteFile(dir+"/prometheus.yml", []byte(config), 0o600))
	d.background("prometheus", "--config.file", dir+"/prometheus.yml", "--storage.tsdb.path", dir, "--web.listen-address", prometheus.HTTPAddress)
	if len(dashboard.Panels) == 0 {
		d.t.Fatal("the dashboard has no panels")
	}
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			d.await("no data for "+target.Expr, func() bool {
				answer, _ := get(prometheus, "/api/v1/query?query="+url.QueryEscape(target.Expr))
				return strings.Contains(answer, `"value"`) && !strings.Contains(answer, "NaN")
			})
		}
	}
}

func (d demo) custody(dealer, arguments string) string {
	return d.shell("custody "+arguments, "CUSTODY_GENESIS="+d.dir+"/nodes/genesis.json",
		"CUSTODY_KEY="+d.dir+"/keys/"+dealer+".key", "CUSTODY_PASSPHRASE_FILE="+d.dir+"/passphrase")
}

const clientGuide = "docs/developer/clients.md"

// runsFirstProgram finds the command of the guide that stands between a language's build and its dealer's program.
var runsFirstProgram = regexp.MustCompile(`/(go|first\.ts|first\.py) `).MatchString

// builtExamples has the languages whose examples this run of the tests has built.
var builtExamples = map[string]bool{}

func (n *network) buildAsTheGuideSays(language string) {
	if !builtExamples[language] {
		commands := commandsOf(n.t, clientGuide)[language]
		n.shell(strings.Join(commands[:slices.IndexFunc(commands, runsFirstProgram)], "\n"))
		builtExamples[language] = true
	}
}

// paste runs the client guide's opening commands and then others. Only the demo's folder differs from the reader's.
func (d demo) paste(commands ...string) string {
	opening := strings.Join(commandsOf(d.t, clientGuide)["The examples"], "\n")
	return d.shell(strings.Replace(opening, "demo/env", d.dir+"/env", 1) + "\n" + strings.Join(commands, "\n"))
}

func (d demo) firstProgram(language string) {
	d.buildAsTheGuideSays(language)
	commands := commandsOf(d.t, clientGuide)[language]
	command := commands[slices.IndexFunc(commands, runsFirstProgram)]
	output := d.paste(command)
	sent := regexp.MustCompile(`item (\w{33}) is sent: entry \d+ is final`).FindStringSubmatch(output)
	if sent == nil {
		d.t.Fatal(output)
	}
	// The same line of a stock list is the same stone to custody.
	words := strings.Fields(command)
	list := filepath.Join(d.t.TempDir(), "stock.csv")
	d.must(os.WriteFile(list, []byte("Stock #,Weight\n"+strings.Join(words[len(words)-2:], ",")+"\n"), 0o600))
	if output := d.custody("corner-shop", "import "+list+" --nature natural"); !strings.Contains(output, "already there 1") {
		d.t.Errorf("custody import does not know the stone again:\n%s", output)
	}
	d.custody("north-gems", "receive "+sent[1])
}

// dealerProgram runs the guide's sale of two stones twice. The second run must find nothing to do.
func (d demo) dealerProgram(language string) {
	commands := commandsOf(d.t, clientGuide)[language]
	commands = commands[slices.IndexFunc(commands, runsFirstProgram)+1:]
	for _, want := range []int{2, 0} {
		d.checkSales(d.paste(commands...), want)
	}
}

func (d demo) checkSales(output string, want int) {
	d.t.Helper()
	for _, step := range []string{"register", "offer", "accept"} {
		final := regexp.MustCompile(`(?m)^` + step + `-\S+: entry \d+ is final$`)
		if got := len(final.FindAllString(output, -1)); got != want {
			d.t.Errorf("%d events of the step %s became final, expected %d:\n%s", got, step, want, output)
		}
	}
}

// keyOfItsOwn shows that the scopes in the guide are enough to sell and to buy. One stone goes in each direction.
func (d demo) keyOfItsOwn() {
	d.paste(commandsOf(d.t, clientGuide)["A member's key file"]...)
	const define = `dealer() { go run ./scripts/first/go/dealer "$1" "$CUSTODY_GENESIS" "${@:2}"; }`
	d.paste(define, `dealer accept "$DEMO/erp.key" "$DEMO/erp" $BUYER_ID`) // the demo leaves an offer open
	d.checkSales(d.paste(define,
		`dealer sell "$DEMO/erp.key" "$DEMO/erp" $BUYER_ID <(echo ERP-1,0.40)`,
		`dealer accept "$BUYER_KEY" "$DEMO/go-buyer" $SELLER_ID`,
		`dealer sell "$BUYER_KEY" "$DEMO/go-buyer" $SELLER_ID <(echo ERP-2,0.41)`,
		`dealer accept "$DEMO/erp.key" "$DEMO/erp" $BUYER_ID`,
	), 2)
}

// forgedReceipts shows that the verifiers in TypeScript and Python refuse what they must.
func (d demo) forgedReceipts() {
	d.t.Setenv(keyfile.PassphraseFileVariable, d.dir+"/passphrase")
	dealer, err := client.Open(d.dir+"/nodes/genesis.json", d.dir+"/keys/corner-shop.key")
	d.must(err)
	defer dealer.Close()
	stone, err := dealer.Register(trade.Polished(140_000, nil))
	d.must(err)
	proof, err := dealer.Record(d.ctx, stone)
	d.must(err)
	genesis, err := dealer.Genesis().Encode()
	d.must(err)
	text := string(proof.Text)
	cosignature := regexp.MustCompile(`(?m)^— \S+validator .*\n`)
	for what, change := range map[string]string{
		"":                    "PROOF=" + text,
		"another event":       fmt.Sprintf("EVENT=%x00", stone.Event),
		"another index":       "PROOF=" + strings.Replace(text, fmt.Sprint("index ", proof.Index), fmt.Sprint("index ", proof.Index-1), 1),
		"one cosigner, twice": "PROOF=" + cosignature.ReplaceAllLiteralString(text, cosignature.FindString(text)),
	} {
		for _, script := range []string{verifyInPython, verifyInTypeScript} {
			output, err := shell(d.t, script, "GENESIS="+string(genesis), "PROOF="+text,
				fmt.Sprintf("EVENT=%x", stone.Event), fmt.Sprintf("SIGNATURE=%x", stone.Signatures[0]), change)
			if (err == nil) != (what == "") {
				d.t.Errorf("%.30s, forged with %q: %v\n%s", script, what, err, output)
			}
		}
	}
}

// oversizedInPython shows that the Python example does not send again what a node will never read.
func (d demo) oversizedInPython() {
	d.buildAsTheGuideSays("Python")
	output := d.paste(`cd scripts/first/python; /usr/bin/python3 -c '
import json, os, dealer, errors
genesis = open(os.environ["CUSTODY_GENESIS"], "rb").read()
key = dealer.open_key(os.environ["SELLER_KEY"], open(os.environ["CUSTODY_PASSPHRASE_FILE"], "rb").read().strip())
from nodes import METADATA, calls
try:
    dealer.Nodes(json.loads(genesis), dealer.Signer(genesis, key)).attempt(
        lambda node: node.Append(calls.AppendRequest(event=dealer.events.SignedEvent(event=bytes(2 << 20))), metadata=METADATA))
except errors.Refused as refusal:
    print(refusal.reason)'`)
	if !strings.Contains(output, string(ledger.TooLarge)) {
		d.t.Errorf("expected the refusal %s, got %q", ledger.TooLarge, output)
	}
}

const (
	verifyInPython = `cd scripts/first/python; /usr/bin/python3 -c '
import json, types, receipt; from os import environ as e
signed = types.SimpleNamespace(event=bytes.fromhex(e["EVENT"]), signatures=[bytes.fromhex(e["SIGNATURE"])])
receipt.verify_receipt(json.loads(e["GENESIS"]), signed, e["PROOF"])'`
	verifyInTypeScript = `cd scripts/first/typescript; node --input-type=module -e '
import {Verifier} from "custodyledger"; const e = process.env
await new Verifier(Buffer.from(e.GENESIS)).verifyReceipt({event: Buffer.from(e.EVENT, "hex"), signatures: [Buffer.from(e.SIGNATURE, "hex")]}, e.PROOF)'`
)

// What a follower has served once, nginx serves without it.
func TestCacheInFrontOfAFollower(t *testing.T) {
	needOperations(t)
	n := start(t, nil)
	n.finalStone()
	source := n.Nodes()[0]
	follower, err := n.AddFollower(n.ctx, "reads-1", source, source.ClientAddress)
	n.must(err)
	dir, cache := t.TempDir(), &localnet.Node{HTTPAddress: n.unusedAddress()}
	site := strings.NewReplacer("/var/lib/nginx", dir, "listen 80", "listen "+cache.HTTPAddress, "127.0.0.1:7403", follower.HTTPAddress).
		Replace(readFile(t, "deploy/cache.nginx.conf"))
	config := "daemon off; master_process off; pid nginx.pid; events {} http { access_log off; proxy_temp_path temp;\n" + site + "}"
	n.must(os.WriteFile(dir+"/nginx.conf", []byte(config), 0o600))
	n.background("nginx", "-e", "stderr", "-p", dir, "-c", "nginx.conf")
	n.awaitPage(cache, "/checkpoint", n.Name()+"\n7\n")
	for _, path := range []string{"/metrics", "/tile/entries/000.p/7"} {
		if _, ok := get(cache, path); ok {
			t.Errorf("the public gets %s", path)
		}
	}
	for range 2 {
		for _, path := range []string{"/tile/0/000.p/7", "/C/check.html"} {
			want, _ := get(source, path)
			if got, ok := get(cache, path); !ok || got != want {
				t.Errorf("%s, follower runs: %t: %.100q", path, follower.Running(), got)
			}
		}
		follower.Kill()
	}
}
