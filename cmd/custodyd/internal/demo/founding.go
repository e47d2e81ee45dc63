package demo

import (
	"bytes"
	"context"
	"crypto/rand"
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

//go:embed stock/stones.csv
var spreadsheet []byte

// stonesCount is the number of rows of the spreadsheet.
const stonesCount = 1_000

// travellers is how many of the stones are traded. The others stay in the shop.
const travellers = 980

// Files of the demo, in its folder.
const (
	nodesDir       = "nodes"
	genesisPath    = "nodes/genesis.json"
	homeDir        = "home"
	keysDir        = "keys"
	auditorKey     = "keys/auditor.key" // which every node lists as a reader
	passphraseFile = "passphrase"
	stonesFile     = "stones.csv"
	itemsFile      = "items.csv" // which item each row became
)

// demoWorkFactor makes the demo's key files quick to open. They protect nothing:
// their passphrase lies beside them.
const demoWorkFactor = 10

// founding starts the nodes.
func (p *play) founding(ctx context.Context) []story.Detail {
	net := must(localnet.Run(ctx, localnet.Options{
		Dir: p.path(nodesDir), Program: p.options.Custodyd,
		Settings: p.prepareWitness(),
	}))
	p.net = net
	p.writeFiles()
	p.writeKeyFile(auditorKey, keyfile.Key{Private: net.Auditor})
	if p.witness != nil {
		p.startWitness()
	}
	p.client = must(net.NewClient(0))
	must(net.Leader(ctx))
	table := &story.Table{Columns: []string{"node", "association (made up)", "process", "clients' address"}, Numbers: []bool{false, false, true, false}}
	for _, node := range net.Nodes() {
		table.Rows = append(table.Rows, []string{node.Member.Node, node.Association, fmt.Sprint(node.PID()), node.ClientAddress})
	}
	return []story.Detail{
		{Table: table},
		story.Text(fmt.Sprintf("Each association made its node's keys by itself; the public parts of all three make the genesis file. "+
			"Its fingerprint is %s: the founders read it to each other, and whoever knows it knows this ledger.", net.LedgerID().Fingerprint())),
	}
}

// admission admits the dealers of the cast.
func (p *play) admission(ctx context.Context) []story.Detail {
	for _, node := range p.net.Nodes() {
		association := must(trade.DealerOf(p.net.LedgerID(), node.Association, node.Governance))
		p.writeKey(association)
		p.associations = append(p.associations, association)
	}
	table := &story.Table{Columns: []string{"dealer (made up)", "country", "admitted by", "entry", "party id"}, Numbers: []bool{false, false, false, true, false}}
	for _, part := range cast {
		dealer, index := p.admit(ctx, part)
		p.dealers = append(p.dealers, dealer)
		table.Rows = append(table.Rows, []string{part.name, part.country, p.associations[part.sponsor].Name, fmt.Sprint(index), dealer.Party().String()})
	}
	return []story.Detail{
		{Table: table},
		story.Text("A dealer is known to the ledger by its party id; of the legal name it keeps a salted hash."),
	}
}

// admit has an association admit a party, and gives the entry. The party's key lies in
// a file.
func (p *play) admit(ctx context.Context, part part) (trade.Dealer, uint64) {
	dealer := must(trade.NewDealer(p.net.LedgerID(), part.name))
	event, name, err := dealer.Admit(p.associations[part.sponsor], part.country, part.role)
	check(err)
	check(p.append(ctx, event, name))
	p.writeKey(dealer)
	return dealer, p.acknowledged[event.ID()].Index
}

// writeFiles writes what a person needs to go on with.
func (p *play) writeFiles() {
	check(os.Mkdir(p.path(keysDir), 0o700))
	p.write(passphraseFile, []byte(rand.Text()+"\n"))
	p.write(stonesFile, spreadsheet)
}

func keyPath(dealer trade.Dealer) string {
	return filepath.Join(keysDir, strings.TrimSuffix(dealer.Name, ".example.org")+".key")
}

// writeKey puts a dealer's key in a file, as `custody key new` does.
func (p *play) writeKey(dealer trade.Dealer) {
	key := keyfile.Key{Private: dealer.Key, Party: dealer.Party(), ReferenceSecret: make([]byte, keyfile.ReferenceSecretBytes)}
	_, _ = rand.Read(key.ReferenceSecret) // never fails
	p.writeKeyFile(keyPath(dealer), key)
}

func (p *play) writeKeyFile(name string, key keyfile.Key) {
	passphrase := must(os.ReadFile(p.path(passphraseFile)))
	check(keyfile.Create(p.path(name), key, bytes.TrimSpace(passphrase), keyfile.Options{WorkFactor: demoWorkFactor}))
}

// stock has the shop import its spreadsheet.
func (p *play) stock(ctx context.Context, act *story.Act) {
	begun := time.Now()
	output := p.custody(ctx, 0, "--key", keyPath(p.dealers[shop]), "import", "--nature", "natural", "--currency", "USD", "--items", itemsFile, stonesFile)
	took := time.Since(begun)
	act.Sentence = fmt.Sprintf("A shop's spreadsheet of %s real stones becomes %s signed lines in %s; running the import again would add nothing.",
		story.Count(stonesCount), story.Count(stonesCount), story.Seconds(took))
	act.Details = []story.Detail{
		{Output: output},
		{Table: firstRows()},
		story.Text("Mass, grades and measures are those of real polished diamonds (data set diamonds of ggplot2, MIT licence). " +
			"The stock numbers are made up. Prices stay with the shop; the ledger has a salted hash of each."),
	}
}

// firstRows shows the beginning of the spreadsheet.
func firstRows() *story.Table {
	lines := strings.SplitN(string(spreadsheet), "\n", 5)
	table := &story.Table{Caption: "The first rows of the spreadsheet", Columns: strings.Split(lines[0], ",")}
	for _, name := range table.Columns {
		table.Numbers = append(table.Numbers, name != "stock" && name != "cut" && name != "color" && name != "clarity")
	}
	for _, line := range lines[1:4] {
		table.Rows = append(table.Rows, strings.Split(line, ","))
	}
	return table
}
