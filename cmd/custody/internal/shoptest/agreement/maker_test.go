package agreement

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var onlyBars = reasons{billLine: "a line has no serial", ancestor: "metal is not cut"}

// barOfListedMaker makes the subject a gold bar whose serial names a business on the shops' sanctions list.
func barOfListedMaker(g *goods) {
	gold(g)
	g.record.Form = custodyv1.Form_FORM_SINGLE
	maker := strings.ToUpper(strings.ReplaceAll(listedProducer, " ", ""))
	g.record.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: maker, Number: g.unique()}}
}

// TestBuiltInRulesNameTheMakerOfABar follows a bar through the outputs that use the built-in rules unasked.
func TestBuiltInRulesNameTheMakerOfABar(t *testing.T) {
	suitetest.NeedLong(t)
	b := newWorld(t).owner
	for stock, c := range map[string]struct {
		fact     string
		isListed bool
	}{
		"B-1": {"serial=Novosibirsk-Refinery:A1", true},
		"B-2": {"refiner=Krastsvetmet", true},
		"B-3": {"serial=Example-Mint:A1", false},
	} {
		registered := b.run("register", "--is", "gold 24k 100g origin=recycled "+c.fact, "--stock", stock, "--acquired", "produced", "--yes")
		if registered.code != 0 {
			t.Fatal(registered.stderr)
		}
		certificate, folder := b.path(".html"), b.path("")
		b.types("paper", "certificate", stock, "--html", certificate, b.siteFlag())
		b.types("declare", stock, "--out", folder)
		voided := b.run("void", stock, "--dry-run")
		for output, warns := range map[string]bool{
			"register":    strings.Contains(registered.stdout+registered.stderr, "eu-gold-refiners"),
			"screen":      strings.Contains(b.types("screen", stock, "--rules=uk"), "uk-gold-refiners"),
			"certificate": strings.Contains(read(certificate), "data-listed"),
			"declaration": strings.Contains(read(folder, "declaration.html"), "list that name"),
			"void":        strings.Contains(voided.stdout+voided.stderr, "would hide"),
		} {
			if warns != c.isListed {
				t.Errorf("%s of a bar with %s warns: %t", output, c.fact, warns)
			}
		}
	}
}
