package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// wrongWays is a dishonest seller, the shop that buys from it, and the shop's customer with a browser.
// All names, numbers and documents are made up.
type wrongWays struct {
	t                               *testing.T
	browser                         *browsertest.Browser
	net                             *localnet.Net
	seller, buyer, rival, lab, hall *pageDealer // hall has the associations' keys
}

// Both rule files forbid Russia. The first believes any document, the second only an accredited issuer.
const (
	documentedRules = "format: custody-screen/1\nname: Made up\nevidence: documented\nunknown_producer: permitted\n" +
		"rules:\n- {id: ru, because: made up, mined_in: [RU]}\n"
	issuerRules = documentedRules + "basis: issuer\n"
)

// TestWaysOfGoingWrong plays each known way to a false origin, as the buyer and the consumer see it.
func TestWaysOfGoingWrong(t *testing.T) {
	t.Parallel()
	w := newWrongWays(t)
	for _, way := range []struct {
		name string
		play func(*wrongWays)
	}{
		{"an honest stone is confirmed", (*wrongWays).honest},
		{"dealer issues a laboratory's document", (*wrongWays).ownReport},
		{"any file as a copy", (*wrongWays).anyFile},
		{"second id as a laboratory", (*wrongWays).secondID},
		{"one Kimberley certificate, two dealers", (*wrongWays).kimberleyTwice},
		{"one report on two rubies", (*wrongWays).reportTwice},
		{"document withdrawn as forged", (*wrongWays).withdrawn},
		{"Russian stone registered again", (*wrongWays).registeredAgain},
		{"unknown, grandfathered, recycled", (*wrongWays).vagueOrigins},
		{"origin corrected", (*wrongWays).correctedOrigin},
		{"export country and grades corrected", (*wrongWays).correctedGrades},
		{"recut or merged to a new origin", (*wrongWays).laundered},
		{"laboratory-grown found in melee", (*wrongWays).melee},
		{"stolen stone", (*wrongWays).stolen},
		{"more than was mined", (*wrongWays).tooMuch},
		{"false shop name, look-alike ledger", (*wrongWays).falseName},
		{"a rival knows id and number", (*wrongWays).rivalSmears},
	} {
		t.Run(way.name, func(t *testing.T) { way.play(w.in(t)) })
	}
}

func newWrongWays(t *testing.T) *wrongWays {
	w := &wrongWays{t: t, browser: browsertest.New(t), net: pageLedger(t, 3)}
	w.seller, w.buyer = newPageDealer(t, w.net, 0, "North Gems"), newPageDealer(t, w.net, 1, "Corner Shop")
	w.rival, w.lab = newPageDealer(t, w.net, 2, "South Gems"), newPageDealer(t, w.net, 2, "Example Lab")
	w.hall = &pageDealer{t: t, home: t.TempDir()}
	w.hall.env = []string{"CUSTODY_HOME=" + w.hall.home, "CUSTODY_GENESIS=" + w.net.GenesisPath()}
	w.hall.file("passphrase", pagePassphrase)
	for i, node := range w.net.Nodes() {
		key := keyfile.Key{Private: node.Governance, Party: ledger.NewPartyID(node.Governance.Public().ID())}
		sure(0, keyfile.Create(filepath.Join(w.hall.home, fmt.Sprint(i, ".key")), key, []byte(pagePassphrase), keyfile.Options{WorkFactor: 4}))
	}
	w.buyer.file("documented.yaml", documentedRules)
	w.buyer.file("issuer.yaml", issuerRules)
	draft := filepath.Join(w.hall.home, "lab.draft")
	w.hall.says(`accredit %s --name "Example Lab" --kinds origin-report,grading-report,screening --second %s --draft %q --key 2.key --yes`,
		w.lab.author.Party(), w.net.Nodes()[0].Association, draft)
	w.hall.says("countersign lab.draft --key 0.key --yes")
	w.lab.says("countersign %q --yes", draft)
	return w
}

// in returns the same parties for a subtest.
func (w wrongWays) in(t *testing.T) *wrongWays {
	w.t, w.browser = t, w.browser.For(t)
	for _, d := range []**pageDealer{&w.seller, &w.buyer, &w.rival, &w.lab, &w.hall} {
		moved := **d
		moved.t = t
		*d = &moved
	}
	return &w
}

var argument = regexp.MustCompile(`"[^"]*"|\S+`)

// tries runs a command line, which may have double quotes.
func (d *pageDealer) tries(line string, values ...any) (string, error) {
	args := argument.FindAllString(fmt.Sprintf(line, values...), -1)
	for i := range args {
		args[i] = strings.Trim(args[i], `"`)
	}
	out, err := d.command(append(args, "--passphrase-file", "passphrase")...).CombinedOutput()
	return string(out), err
}

func (d *pageDealer) says(line string, values ...any) string {
	d.t.Helper()
	out, err := d.tries(line, values...)
	if err != nil {
		d.t.Fatalf("custody %s: %v\n%s", fmt.Sprintf(line, values...), err, out)
	}
	return out
}

func (d *pageDealer) isRefused(why, line string, values ...any) {
	d.t.Helper()
	if out, err := d.tries(line, values...); err == nil || !regexp.MustCompile(why).MatchString(out) {
		d.t.Errorf("custody %s is not refused with %q: %v\n%s", fmt.Sprintf(line, values...), why, err, out)
	}
}

// field returns a string of a command's JSON.
func (d *pageDealer) field(name, line string, values ...any) string {
	d.t.Helper()
	out := d.says(line+" -o json", values...)
	var fields map[string]any
	sure(0, json.NewDecoder(strings.NewReader(out[strings.Index(out, "{"):])).Decode(&fields))
	return fields[name].(string)
}

func (d *pageDealer) file(name, content string) {
	sure(0, os.WriteFile(filepath.Join(d.home, name), []byte(content), 0o600))
}

func (d *pageDealer) registers(stock, flags string) {
	d.t.Helper()
	d.says("register --stock %s --acquired produced --yes %s", stock, flags)
}

// files attests a document whose file has the given text, and returns the event.
func (d *pageDealer) files(item, text, flags string) string {
	d.t.Helper()
	d.file("document.pdf", text)
	return d.field("event", "attest %s --file document.pdf --yes %s", item, flags)
}

func (d *pageDealer) id(stock string) string {
	d.t.Helper()
	return d.field("item", "show stock:%s", stock)
}

// sold passes an item to the buyer, under the same stock number, and returns what the buyer was told first.
func (w *wrongWays) sold(from *pageDealer, stock string) string {
	w.t.Helper()
	id := from.id(stock)
	from.says("send %s --to %s --mode sale --yes", id, w.buyer.author.Party())
	return w.buyer.says("receive %s --stock %s --yes", id, stock)
}

// page opens the link that the buyer prints for its customer, at a third association's node.
func (w *wrongWays) page(stock string) (text string, green bool) {
	w.t.Helper()
	link := regexp.MustCompile(`/C/[0-9A-Z]+`).FindString(w.buyer.says("share-link stock:%s", stock))
	w.browser.Open("http://" + w.net.Nodes()[2].HTTPAddress + link)
	return w.browser.Text(), browsertest.Eval[bool](w.browser, `() => !!document.querySelector('.summary:not(:has(.concern))')`)
}

func (w *wrongWays) isClear(stock, rules string) bool {
	out, _ := w.buyer.tries("screen stock:%s --policy %s", stock, rules)
	if !regexp.MustCompile(`CLEAR|FLAGGED|UNDETERMINED`).MatchString(out) {
		w.t.Fatalf("no verdict on %s:\n%s", stock, out)
	}
	return !strings.Contains(out, "FLAGGED") && !strings.Contains(out, "UNDETERMINED")
}

func (w *wrongWays) demand(where, text, pattern string) {
	w.t.Helper()
	if !regexp.MustCompile(`(?i)` + pattern).MatchString(text) {
		w.t.Errorf("%s lacks %q:\n%s", where, pattern, text)
	}
}

// tells demands the same words from the buyer's command, the certificate and the customer's page.
func (w *wrongWays) tells(stock, pattern string) (page string, green bool) {
	w.t.Helper()
	page, green = w.page(stock)
	w.demand("the page", page, pattern)
	w.demand("show", w.buyer.says("show stock:%s", stock), pattern)
	w.demand("the certificate", w.buyer.says("paper certificate stock:%s", stock), pattern)
	return page, green
}

// flagged demands that bad news reaches the inbox, the screening and the customer.
func (w *wrongWays) flagged(stock, pattern string) {
	w.t.Helper()
	if page, green := w.tells(stock, pattern); green {
		w.t.Errorf("the page of %s is green:\n%s", stock, page)
	}
	w.demand("the inbox", w.buyer.says("inbox"), `\b`+stock+`\b.*(`+pattern+`)`)
	if w.isClear(stock, "documented.yaml") {
		w.t.Errorf("%s is clear", stock)
	}
}

// unchecked demands that nobody is shown as confirming the origin.
func (w *wrongWays) unchecked(stock, pattern string) {
	w.t.Helper()
	if page, _ := w.tells(stock, pattern); regexp.MustCompile(`(?i)confirmed by [^.]*accredited`).MatchString(page) {
		w.t.Errorf("the page of %s names a confirming issuer:\n%s", stock, page)
	}
	if w.isClear(stock, "issuer.yaml") {
		w.t.Errorf("%s is clear under a rule that demands an accredited issuer", stock)
	}
}

const (
	botswanaStone = "--carat 1.2 --nature natural --origin BW"
	botswanaRough = `--is "material=diamond nature=natural stage=rough mass=10ct origin=BW"`
	ruby          = `--is "material=gem species=ruby nature=natural stage=polished mass=1ct origin=MZ"`
	kimberley     = "--kind kimberley-certificate --country BW --issued 2026-01-05 --expires 2099-12-31 --claims origin,mass --countries BW --quantity 10ct --drawn 10ct"
	sellersWord   = "according to the seller"
)

func (w *wrongWays) honest() {
	w.seller.registers("H-1", ruby)
	w.lab.files(w.seller.id("H-1"), "report 100", "--kind origin-report --own --number 100 --claims origin --countries MZ")
	w.sold(w.seller, "H-1")
	if page, green := w.tells("H-1", "in the opinion of Example Lab"); !green {
		w.t.Errorf("the page is not green:\n%s", page)
	}
	if !w.isClear("H-1", "issuer.yaml") || strings.Contains(w.buyer.says("inbox"), "H-1") {
		w.t.Error("an honest stone is in doubt")
	}
}

func (w *wrongWays) ownReport() {
	w.seller.registers("O-1", botswanaStone)
	w.seller.file("own.pdf", "a dealer's own report")
	w.seller.isRefused("laborator", "attest O-1 --kind source-match --own --number 1 --file own.pdf --claims origin --countries BW")
}

func (w *wrongWays) anyFile() {
	const match = "--kind source-match --issuer GIA --number 200 --claims origin --countries BW"
	w.seller.registers("A-1", botswanaStone)
	w.seller.file("empty.pdf", "")
	w.seller.isRefused("empty", "attest A-1 --file empty.pdf "+match)
	w.seller.files("A-1", "a menu", match)
	w.sold(w.seller, "A-1")
	w.unchecked("A-1", "not checked with GIA")

	w.seller.registers("A-2", botswanaRough)
	w.seller.files("A-2", "a made-up certificate", kimberley+` --issuer "Diamond Hub" --number BW201`)
	w.sold(w.seller, "A-2")
	w.unchecked("A-2", "not checked with")
}

func (w *wrongWays) secondID() {
	w.seller.says(`party request twin.request --name "North Gems" --country CH --role laboratory --association %s --key twin.key --work-factor 4`,
		w.net.Nodes()[0].Association)
	w.hall.says("party admit %q --key 0.key --yes", filepath.Join(w.seller.home, "twin.request"))
	w.seller.registers("T-1", botswanaStone)
	w.seller.files(w.seller.id("T-1"), "the twin's match", "--kind source-match --own --number 300 --claims origin --countries BW --key twin.key")
	w.sold(w.seller, "T-1")
	w.unchecked("T-1", sellersWord)
}

func (w *wrongWays) kimberleyTwice() {
	w.rival.registers("K-1", botswanaRough)
	w.rival.files("K-1", "certificate 400", kimberley+` --issuer "Diamond Hub" --number BW400`)
	w.seller.registers("K-2", botswanaRough)
	w.seller.file("copy.pdf", "another scan of certificate 400")
	w.seller.isRefused("PAPER_SPENT|PAPER_DIFFERS", `attest K-2 --file copy.pdf --yes %s --issuer "Diamond Hub" --number BW400`, kimberley)
	if _, err := w.seller.tries(`attest K-2 --file copy.pdf --yes %s --issuer "Diamond Hub Office" --number BW400`, kimberley); err == nil {
		w.sold(w.seller, "K-2")
		w.flagged("K-2", "other goods|more than")
	}
	if inbox := w.rival.says("inbox"); strings.Contains(inbox, "K-1") {
		w.t.Errorf("the first use of the certificate is in doubt:\n%s", inbox)
	}
}

func (w *wrongWays) reportTwice() {
	for _, stock := range []string{"R-1", "R-2"} {
		w.seller.registers(stock, ruby)
		w.seller.files(stock, "report 500", "--kind origin-report --issuer GIA --number 500 --claims origin --countries MZ")
	}
	w.demand("receive", w.sold(w.seller, "R-2"), "other goods|another stone")
	w.flagged("R-2", "other goods|another stone")
}

func (w *wrongWays) withdrawn() {
	w.seller.registers("W-0", botswanaRough)
	rough := w.seller.id("W-0")
	certificate := w.seller.files("W-0", "certificate 600", kimberley+` --issuer "Diamond Hub" --number BW600`)
	var cut struct{ Outputs []string }
	out := w.seller.says(`transform cut W-0 --out mass=1.1ct --out mass=1.2ct --out mass=1.3ct --yes -o json`)
	sure(0, json.Unmarshal([]byte(out[strings.Index(out, "{"):]), &cut))
	for i, id := range cut.Outputs {
		w.seller.says("label %s --stock W-%d", id, i+1)
	}
	w.sold(w.seller, "W-1")
	w.sold(w.seller, "W-2")
	w.buyer.says(`sell W-2 --to "A Customer" --yes`)
	if !w.isClear("W-1", "documented.yaml") {
		w.t.Fatal("the stone is not clear while its certificate counts")
	}

	w.hall.says("attest withdraw %s %s --reason forged --attestor %s --key 0.key", rough, certificate, w.seller.author.Party())
	w.flagged("W-1", "withdrawn")
	w.flagged("W-2", "withdrawn")
	w.demand("the buyer's trace", w.buyer.says("trace W-2"), "A Customer")
	w.demand("the buyer's inbox before accepting", w.offered("W-3"), "withdrawn")
	w.buyer.says("receive %s --stock W-3 --yes", cut.Outputs[2])
	w.flagged("W-3", "withdrawn")

	trace := w.hall.says("trace %s --key 1.key --ids", rough)
	for _, id := range cut.Outputs {
		w.demand("the association's trace", trace, id)
	}
	if trace := w.seller.says("trace %s", rough); strings.Contains(trace, "customer") {
		w.t.Errorf("the seller's trace goes past its own sale:\n%s", trace)
	}
}

// offered returns the line of the buyer's inbox for an item that the seller sends.
func (w *wrongWays) offered(stock string) string {
	id := w.seller.id(stock)
	w.seller.says("send %s --to %s --mode sale --yes", id, w.buyer.author.Party())
	return regexp.MustCompile(id + ".*").FindString(w.buyer.says("inbox --ids"))
}

func (w *wrongWays) registeredAgain() {
	const russian = "--carat 1.2 --nature natural --origin RU --lab GIA --report "
	w.seller.registers("B-0", russian+"7000000001")
	w.seller.says(`release B-0 --to "A Friend" --country AE --reason sold --yes`)
	w.seller.registers("B-1", botswanaStone+" --lab GIA --report 7000000001")
	w.sold(w.seller, "B-1")
	w.flagged("B-1", "number")

	w.seller.registers("B-2", russian+"7000000002")
	w.seller.says("void B-2 --yes")
	w.seller.registers("B-3", botswanaStone+" --lab GIA --report 7000000002")
	w.sold(w.seller, "B-3")
	w.flagged("B-3", "number")

	w.seller.registers("B-4", botswanaStone) // without a number, no ledger can tell
	w.sold(w.seller, "B-4")
	w.unchecked("B-4", sellersWord)
}

func (w *wrongWays) vagueOrigins() {
	w.seller.registers("U-1", "--carat 1.2 --nature natural")
	w.seller.registers("U-2", "--carat 1.2 --nature natural --origin grandfathered")
	w.seller.registers("U-3", `--is "gold 24k 1kg origin=recycled"`)
	w.seller.files("U-3", "a menu for gold", "--kind transfer-document --own --number 800 --claims origin --origin-kind recycled")
	for stock, pattern := range map[string]string{"U-1": "not known|unknown", "U-2": "not known|grandfathered, " + sellersWord, "U-3": sellersWord} {
		w.sold(w.seller, stock)
		w.unchecked(stock, pattern)
		if w.isClear(stock, "documented.yaml") {
			w.t.Errorf("%s is clear", stock)
		}
	}
	if _, green := w.page("U-1"); !green || strings.Contains(w.buyer.says("inbox"), "U-1") {
		w.t.Error("an honest unknown is treated as a warning")
	}
}

func (w *wrongWays) correctedOrigin() {
	w.seller.registers("C-1", "--carat 1.2 --nature natural --origin RU")
	w.seller.isRefused("CORRECTION_INVALID|less certain", "correct C-1 --origin 1=BW")
	w.seller.says("correct C-1 --origin 1=unknown --exported-from AE --customs-origin IN")
	w.sold(w.seller, "C-1")
	w.seller.isRefused("countersign|draft|holder|sold", "correct %s --exported-from BE", w.buyer.id("C-1"))
	w.tells("C-1", "Russia")
	out, _ := w.buyer.tries("screen C-1 --policy documented.yaml")
	w.demand("screen", out, "FLAGGED")
}

func (w *wrongWays) correctedGrades() {
	w.seller.registers("G-1", "--carat 1.6 --nature natural --origin RU --exported-from RU --colour K --clarity I1 --lab GIA --report 9000000001")
	w.lab.files(w.seller.id("G-1"), "report 900", "--kind grading-report --own --number 900 --claims identity")
	w.seller.says(`correct G-1 --is "colour=D clarity=IF" --exported-from AE --hs 710229`)
	w.sold(w.seller, "G-1")
	w.tells("G-1", `\bK\b.*\bI1\b`)
	if w.isClear("G-1", "us-russian-diamonds") {
		w.t.Error("a corrected customs code clears a Russian stone")
	}
}

func (w *wrongWays) laundered() {
	w.seller.registers("L-1", "--carat 2 --nature natural --origin RU")
	w.seller.isRefused("origin", `transform cut L-1 --out "mass=1.9ct origin=BW" --yes`)
	w.seller.registers("L-2", "--carat 2 --pieces 100 --nature natural --origin BW")
	w.seller.registers("L-3", "--carat 2 --pieces 100 --nature lab-grown --origin lab-grown")
	w.seller.isRefused("PROCESS_INVALID", `transform merge L-2 L-3 --yes`)
}

func (w *wrongWays) melee() {
	w.seller.registers("M-0", "--carat 4 --pieces 200 --nature natural --origin BW")
	parcel := w.seller.id("M-0")
	w.seller.says("send M-0 --to %s --mode sale --part 2ct/100 --yes", w.buyer.author.Party())
	w.buyer.says("receive %s --stock M-1 --yes", parcel)
	w.lab.files(parcel, "screening 1000", "--kind screening --own --number 1000 --claims nature --found 3 --found-nature lab-grown")
	w.demand("the seller's inbox", w.seller.says("inbox"), "M-0.*laboratory-grown")
	if page, _ := w.tells("M-1", "same unsorted lot"); strings.Contains(page, "Do not buy") {
		w.t.Errorf("a finding on the rest of the parcel condemns the sold half:\n%s", page)
	}
	w.demand("the buyer's inbox", w.buyer.says("inbox"), "(?s)M-1.*same unsorted lot")
}

func (w *wrongWays) stolen() {
	w.rival.registers("S-0", botswanaStone+" --lab GIA --report 6204489135")
	w.rival.says("incident S-0 stolen")
	for stock, number := range map[string]string{"S-1": "--report", "S-2": "--inscription"} {
		w.seller.registers(stock, botswanaStone+" --lab GIA "+number+" 6204489135")
		w.demand("receive", w.sold(w.seller, stock), "stolen")
		w.flagged(stock, "stolen")
	}
	w.seller.registers("S-3", botswanaStone+" --lab GIA --report 6204489136") // a new number: no ledger can tell
	w.sold(w.seller, "S-3")
	w.unchecked("S-3", sellersWord)
}

func (w *wrongWays) tooMuch() {
	w.seller.registers("X-1", `--is "material=diamond nature=natural stage=rough form=bulk mass=50000000ct origin=BW"`)
	w.sold(w.seller, "X-1")
	w.unchecked("X-1", sellersWord)
}

func (w *wrongWays) falseName() {
	w.buyer.says(`business --name "Famous House"`)
	w.buyer.registers("F-1", botswanaStone)
	page, _ := w.tells("F-1", "according to")
	w.demand("the page", page, "own choice|chose")
	fingerprint := w.net.LedgerID().Fingerprint()
	w.demand("the page", page, fingerprint)
	w.demand("the certificate", w.buyer.says("paper certificate F-1"), fingerprint)
}

func (w *wrongWays) rivalSmears() {
	w.buyer.registers("V-1", botswanaStone+" --lab GIA --report 1100000001")
	id := w.buyer.id("V-1")
	w.rival.file("smear.pdf", "a made-up finding")
	w.rival.tries("attest %s --kind screening --issuer GIA --file smear.pdf --claims nature --found 1 --found-nature lab-grown --yes", id)
	w.rival.tries("incident %s stolen", id)
	w.rival.registers("V-2", botswanaStone+" --lab GIA --report 1100000001")
	w.rival.files("V-2", "report 1100", "--kind grading-report --issuer GIA --number 1100000001 --claims identity")
	w.rival.says("incident V-2 stolen")
	if page, _ := w.page("V-1"); browsertest.Eval[bool](w.browser, `() => !!document.querySelector('.verdict.no, .concern.stop')`) {
		w.t.Errorf("a rival has turned the page red:\n%s", page)
	}
}
