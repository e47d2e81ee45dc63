package demo

import (
	"context"
	_ "embed"
	"os"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custodyd/demo/story"
)

//go:embed stock/jewelry.csv
var jewelryList []byte

// Files of the jeweler's story.
const (
	jewelerDir     = "jeweler"
	jewelryFile    = jewelerDir + "/jewelry.csv"
	supplierLetter = jewelerDir + "/letter.txt"
	declarationDir = jewelerDir + "/declaration"
	customerDir    = "customer"
)

const (
	answeringSupplier = "Example Makers"
	soldRing          = "J-1"
)

// jeweler has the shop type a command. The output names it without the key, which a shop's profile has.
func (p *play) jeweler(ctx context.Context, arguments ...string) *story.Output {
	environment := append(os.Environ(), append(p.environment(), "CUSTODY_KEY="+keyPath(p.dealers[shop]))...)
	return p.run(ctx, ".", environment, 0, arguments...)
}

// excerpt returns the lines of an output from the one that begins with a text up to the next empty one.
func excerpt(o *story.Output, begin string) *story.Output {
	mustSay(o, begin)
	short := *o
	short.Text, _, _ = strings.Cut(o.Text[strings.Index(o.Text, begin):], "\n\n")
	return &short
}

func (p *play) importJewelry(ctx context.Context, act *story.Act) {
	check(os.Mkdir(p.path(jewelerDir), 0o700))
	p.write(jewelryFile, jewelryList)
	p.jeweler(ctx, p.letterhead(shop)...)
	imported := p.jeweler(ctx, "import", jewelryFile, "--nature", "natural", "--currency", "USD", "--acquired", "bought-from-non-member", "--confirm-materials", "--rows")
	mustSay(imported, "registered 5")
	act.Sentence = "Five pieces from two suppliers who are not members. What nobody weighed stays unknown, and so does every origin."
	act.Details = []story.Detail{{Output: imported}}
}

func (p *play) askSuppliers(ctx context.Context, act *story.Act) {
	gaps := p.jeweler(ctx, "gaps")
	asked := p.jeweler(ctx, "ask", "--all", "--out", jewelerDir)
	p.write(supplierLetter, []byte("A made-up letter: the diamonds of invoice 4411 were mined in Botswana, and the gold is recycled.\n"))
	diamonds := p.jeweler(ctx, "answer", answeringSupplier, "--material", "diamond", "--countries", "Botswana", "--file", supplierLetter)
	gold := p.jeweler(ctx, "answer", answeringSupplier, "--material", "gold", "--source", "recycled", "--refiner", "Example Refinery", "--file", supplierLetter)
	mustSay(diamonds, "Recorded 3 origins")
	mustSay(gold, "Recorded 3 origins")
	act.Sentence = "Both are asked. One answers: Botswana, and recycled gold. That is recorded without its name. The other never answers."
	act.Details = []story.Detail{{Output: gaps}, {Output: asked}, {Output: diamonds}, {Output: gold}}
}

func (p *play) sellJewelry(ctx context.Context, act *story.Act) {
	sold := p.jeweler(ctx, "sell", soldRing, "--to", "Example Customer", "--price", "2900USD", "--invoice", "213", "--paid", "card", "--yes")
	act.Sentence = "The customer's name and the price stay in the shop's own book."
	act.Details = []story.Detail{{Output: sold}}
}

func (p *play) declare(ctx context.Context, act *story.Act) {
	declared := p.jeweler(ctx, "declare", "--all", "--out", declarationDir)
	mustSay(declared, "mined in Botswana", "answered in full", "no answer on record")
	check(os.Mkdir(p.path(customerDir), 0o700))
	p.write(customerDir+"/"+policyFile, []byte(p.custody(ctx, 0, "policy").Text+"\n"))
	verified := p.atHome(ctx, "verify", "../"+declarationDir, "--policy", policyFile)
	mustSay(verified, "The declaration verifies")
	act.Sentence = "A document to sign, a workbook for the broker, and a proof from which customs computes both again, offline."
	act.Details = []story.Detail{{Output: excerpt(declared, "By material and origin")}, {Output: declared}, {Output: verified}}
	act.Shown = 1
}

func (p *play) customerChecks(ctx context.Context, act *story.Act) {
	const certificate, proof = customerDir + "/certificate.html", "ring.custody"
	p.jeweler(ctx, "paper", "certificate", soldRing, "--html", certificate, "--site", p.site())
	if !strings.Contains(string(must(os.ReadFile(p.path(certificate)))), "Botswana") {
		failf("%s does not name the diamonds' origin", certificate)
	}
	p.jeweler(ctx, "bundle", soldRing, "-o", customerDir+"/"+proof)
	verified := p.atHome(ctx, "verify", proof, "--policy", policyFile)
	mustSay(verified, "The bundle verifies.")
	act.Sentence = "The certificate says Botswana, and on whose word. The ring's proof verifies with the ledger's public keys alone."
	act.Details = []story.Detail{story.Text("The certificate is " + certificate + " in the demo's folder."), {Output: verdictOf(verified)}}
}

// atHome runs custody where it learns of no node and has no key.
func (p *play) atHome(ctx context.Context, arguments ...string) *story.Output {
	return p.run(ctx, customerDir, append(os.Environ(), p.home(customerDir)), 0, arguments...)
}
