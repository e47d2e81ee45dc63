package agreement

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

const doubtingSupplier = "Example Agents"

// offerDoubtedStones has the owner offer stones whose supplier says Russia: D-1 on the invoice I-1, and D-2 by itself.
func (p *player) offerDoubtedStones() {
	p.playAll("as owner",
		`each D-1,D-2 register --stock % --carat 1.5 --nature natural --origin BW --acquired bought-from-non-member --supplier "`+doubtingSupplier+`" --yes`,
		`answer "`+doubtingSupplier+`" --material diamond --countries RU --by-phone --yes`,
		"shipment send D-1=900EUR --to {buyer} --number I-1 --yes",
		"send D-2 --to {buyer} --mode sale --price 800EUR --yes")
}

func TestBuyerSeesTheWarningsOfTheSellersBook(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOf(t, true)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "buyer": w.holder})
	p.playAll("as buyer", "inbox")
	p.offerDoubtedStones()
	p.playAll(`register --stock D-3 --carat 1.5 --nature natural --origin BW --acquired bought-from-non-member --supplier "`+listedSupplier+`" --yes`,
		"send D-3 --to {buyer} --mode sale --price 700EUR --yes")
	shipment := decode[struct{ ID string }](p.json("shipment", "show", "I-1")).ID

	p.play("as buyer")
	const russia, listed = "supplier declares an origin that is not on record: Russia", "at an earlier stage matches a name on a sanctions list"
	for _, output := range []struct{ line, want string }{
		{"receive {D-2} --yes --dry-run", russia}, // first, so that nothing else has fetched the mail
		{"receive {D-2} --yes --dry-run -o json", russia},
		{"receive {D-3} --dry-run", listed},
		{"receive {D-3} --dry-run -o json", listed},
		{"inbox", russia},
		{"inbox -o json", russia},
		{"show {D-2}", russia},
		{"shipment show I-1", russia},
		{"shipment show I-1 -o json", russia},
		{"shipment accept I-1 --yes --dry-run", russia},
		{"page shipment/" + shipment, russia},
		{"page item/{D-2}", russia},
		{"api shipments/" + shipment, russia},
		{"api items/{D-2}", russia},
		{"api items/{D-3}", listed},
		{"receive {D-2} --yes", russia},
		{"receive {D-3} --yes", listed},
		{"show {D-2}", russia},
		{"show {D-3}", listed},
		{"paper certificate {D-2} --html {out}.html", "Russia"},
	} {
		try(t, output.line, func() {
			got := p.output(output.line)
			isNamed := strings.Contains(got, doubtingSupplier) || strings.Contains(got, listedSupplier)
			if isNamed || !strings.Contains(strings.Join(strings.Fields(got), " "), output.want) {
				t.Errorf("%s: want %q, and no supplier's name:\n%s", output.line, output.want, got)
			}
		})
	}
}

func TestLinesInDoubtComeFirstAndAreNotSelected(t *testing.T) {
	suitetest.NeedLong(t)
	w := newWorldOf(t, true)
	p := newPlayer(t, map[string]*company{"owner": w.owner, "buyer": w.holder})
	const register = `register --carat 1.5 --nature natural --acquired bought-from-non-member --supplier "` + doubtingSupplier + `" --yes `
	p.playAll("as buyer", "inbox", "as owner",
		register+"--stock CLEAN --origin BW", register+"--stock LISTED --origin RU", register+"--stock GROWN --origin BW",
		`answer "`+doubtingSupplier+`" GROWN --material diamond --source laboratory-grown --by-phone --yes`,
		"shipment send CLEAN=900EUR LISTED=900EUR GROWN=900EUR --to {buyer} --number I-1 --yes")
	shipment := decode[struct{ ID string }](p.json("shipment", "show", "I-1")).ID

	p.play("as buyer")
	inbox := p.output("inbox")
	if firstLine := strings.Split(inbox[strings.Index(inbox, "Sent to you"):], "\n")[1]; !strings.Contains(firstLine, "warning") {
		t.Errorf("the first offered line has no warning:\n%s", inbox)
	}
	if got := p.output("shipment accept I-1 --yes --dry-run"); strings.Contains(got, "tell any buyer") {
		t.Errorf("the buyer gets an owner's advice:\n%s", got)
	}
	if today := p.output("page "); !strings.Contains(today, "LISTED and GROWN") {
		t.Errorf("the card does not name the lines in doubt:\n%s", today)
	}
	rows := strings.Split(p.page("shipment/"+shipment), `name="line"`)[1:]
	for i, want := range []struct {
		text       string
		isSelected bool
	}{{"FLAGGED", false}, {"laboratory-grown", false}, {"CLEAN", true}} {
		box, _, _ := strings.Cut(rows[i], ">")
		if !strings.Contains(rows[i], want.text) || strings.Contains(box, "checked") != want.isSelected {
			t.Errorf("row %d: want %+v:\n%s", i+1, want, rows[i])
		}
	}
}
