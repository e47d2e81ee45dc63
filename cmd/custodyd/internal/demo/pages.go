package demo

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

// Files for a customer.
const (
	ringCertificate = ringDir + "/certificate.html"
	ringBundle      = ringDir + "/ring.custody"
	checkPage       = ringDir + "/check.html"
)

// supplier is the dealer whose page is opened beside the shop's.
const supplier = 1

// typesAll has a dealer of the cast type command lines.
func (p *play) typesAll(ctx context.Context, dealer int, lines ...[]string) {
	for _, line := range lines {
		p.custody(ctx, 0, append(line, "--key", keyPath(p.dealers[dealer]))...)
	}
}

// businessName makes "Corner Shop" of corner-shop.example.org.
func (p *play) businessName(dealer int) string { return p.businessNameOf(p.dealers[dealer]) }

func (p *play) businessNameOf(dealer trade.Dealer) string {
	words := strings.Split(p.nameOf(dealer.Party()), "-")
	for i := range words {
		words[i] = telling.Capital(words[i])
	}
	return strings.Join(words, " ")
}

func (p *play) letterhead(dealer int) []string {
	return []string{"business", "--name", p.businessName(dealer), "--address", fmt.Sprintf("%d Example Street, Antwerp (made up)", dealer+1)}
}

// site stands in for an association's web server.
func (p *play) site() string { return "http://" + p.net.Nodes()[0].HTTPAddress }

// certify writes what the ring's buyer gets. It records nothing.
func (p *play) certify(ctx context.Context) {
	p.typesAll(ctx, shop,
		[]string{"label", p.ring.piece, "--name", "ring", "--stock", "R-1"},
		[]string{"paper", "certificate", p.ring.piece, "--html", ringCertificate, "--site", p.site()},
		[]string{"check-page", checkPage})
	p.asAuditor(ctx, "bundle", p.ring.piece, "-o", ringBundle)
}

// beginDay gives shop and supplier something to answer, something on memo, and a sale.
func (p *play) beginDay(ctx context.Context) {
	for _, dealer := range []int{shop, supplier} {
		lines := [][]string{p.letterhead(dealer)}
		for other := range p.dealers {
			if other != dealer && (dealer != shop || other != importer) { // the invoice added that contact
				lines = append(lines, []string{"contact", "add", p.businessName(other), p.dealers[other].Party().String()})
			}
		}
		p.typesAll(ctx, dealer, lines...)
	}
	const stone = "register --nature natural --acquired stock-before-joining --lab EXAMPLE "
	for _, step := range []struct {
		dealer int
		line   string
	}{
		{supplier, stone + "--stock NG-1 --shape oval --carat 0.72 --colour F --clarity VS2 --report 2300000017 --origin BW"},
		{supplier, stone + "--stock NG-2 --shape pear --carat 0.50 --colour E --clarity SI2 --report 2300000025"},
		{supplier, "share-link NG-1 --site " + p.site()},
		{supplier, "send NG-1 --to Corner --mode sale --price 3100EUR"},
		{supplier, "memo NG-2 --to Corner --until 21d"},
		{shop, stone + "--stock CS-A --shape cushion --carat 0.90 --colour G --clarity VS1 --report 2300000033"},
		{shop, stone + "--stock CS-B --shape emerald --carat 1.21 --colour G --clarity VS1 --report 2300000041"},
		{shop, "memo CS-A --to North --until 5d"},
		{supplier, "receive 2300000033"},
		{shop, "sell CS-B --to Customer-B --price 6400EUR --invoice 214 --paid cash:3200EUR --yes"},
	} {
		p.typesAll(ctx, step.dealer, strings.Fields(step.line))
	}
}

// openPages runs 'custody open' for shop and supplier until close, and prints the addresses.
func (p *play) openPages(ctx context.Context) {
	p.beginDay(ctx)
	fmt.Fprint(p.options.Out, "\nClick through a made-up day in your browser:\n\n")
	for _, dealer := range []int{supplier, shop} {
		address := p.openPage(ctx, dealer)
		fmt.Fprintf(p.options.Out, "The shop app of %s: %s\n", p.businessName(dealer), address)
	}
}

func (p *play) openPage(ctx context.Context, dealer int) (address string) {
	command := exec.CommandContext(ctx, p.options.Custody, "open", "--no-browser", "-o", "json", "--key", p.path(keyPath(p.dealers[dealer])))
	command.Dir, command.Env, command.Stderr = p.dir, append(inherited(), p.environment()...), os.Stderr
	printed := must(command.StdoutPipe())
	check(command.Start())
	p.pages = append(p.pages, command)
	var page struct{ Address string }
	if err := json.NewDecoder(printed).Decode(&page); err != nil {
		failf("custody open: %w", err)
	}
	return page.Address
}
