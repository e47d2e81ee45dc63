//go:build unix

package main

import (
	"crypto/rand"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// awaits reloads a page until it has a text, and returns it.
func (d *pageDealer) awaits(path, text string) string {
	d.t.Helper()
	end := time.Now().Add(time.Minute)
	for tick := time.Tick(50 * time.Millisecond); ; <-tick {
		_, page := pageGet(d.Address + path)
		if _, page, _ = strings.Cut(html.UnescapeString(page), "<main"); strings.Contains(page, text) {
			return page
		}
		if time.Now().After(end) {
			d.t.Fatalf("/%s lacks %q:\n%s", path, text, page)
		}
	}
}

// confirms posts a form, demands texts in its review, and confirms it.
func (d *pageDealer) confirms(form, values string, shown ...string) {
	d.t.Helper()
	job, page := d.post("do/"+form, values)
	for _, text := range append(shown, `name="question"`) {
		if !strings.Contains(html.UnescapeString(page), text) {
			d.t.Fatalf("the review of %s lacks %q:\n%s", form, text, page)
		}
	}
	if _, page = d.post(job, "choice=yes&question="+promptID.FindStringSubmatch(page)[1]); !strings.Contains(page, ">Done<") {
		d.t.Fatalf("%s:\n%s", form, page)
	}
}

// idIn returns the first id that a page gives to a field of a form or a link.
func idIn(page, field string) string {
	return regexp.MustCompile(field + `(?:" value="|=)([0-9a-f]{64})`).FindStringSubmatch(page)[1]
}

func (d *pageDealer) countersigns(shown ...string) {
	d.t.Helper()
	d.confirms("countersign", "draft="+idIn(d.awaits("signatures", "Read and sign"), "draft"), shown...)
}

func custodydOf(t *testing.T, node *localnet.Node, args ...string) {
	t.Helper()
	if out, err := node.Custodyd(t.Context(), args...); err != nil {
		t.Fatalf("custodyd %v: %v\n%s", args, err, out)
	}
}

func TestOfficePageThatStaysOpenRestoresLostDecisions(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 2)
	north, first, second := newPageDealer(t, n, 0, "North Gems"), newClerk(t, n, 0), newClerk(t, n, 1)
	a, b, dir := n.Nodes()[0], n.Nodes()[1], t.TempDir()
	north.registers("D-1", "--carat 1.05 --nature natural")
	stone := north.id("D-1")
	north.says("dispute D-1 --ground title --wait final")
	backup, record := filepath.Join(dir, "backup"), filepath.Join(dir, "recovery.txt")
	custodydOf(t, a, "backup", "-c", a.ConfigPath(), "--to", backup)
	first.open("--passphrase-file=passphrase", "--timeout=3s")
	second.open("--passphrase-file=passphrase", "--timeout=3s")
	with := "&association=" + b.Association

	first.awaits("trace?kind=goods&from="+stone, "1.05 ct</h3>")
	first.confirms("rule", "outcome=The dispute is right&case="+idIn(first.awaits("cases", "do/rule"), "case")+with, "moves no title")
	second.countersigns("moves no title", "<dt>Second association</dt>")
	first.confirms("recall", "ground=origin&goods="+stone+with)
	second.countersigns()
	first.confirms("suspend", "reason=breach&party="+north.author.Party().String())

	for _, node := range n.Nodes() {
		node.Kill()
		sure(0, node.Wipe())
	}
	if page := first.awaits("", `<a href="health">Your association's own node does not answer`); strings.Contains(page, "call your association") {
		t.Errorf("the clerk reads a dealer's advice:\n%s", page)
	}
	first.awaits("health", "The inbox is not up to date.") // the results of Health are fresh
	custodydOf(t, a, "recover", "prepare", "-c", a.ConfigPath(), "--from", backup, "--keep", b.Member.Node, "-o", record)
	first.types("gov", "sign", record, "--yes")
	second.types("gov", "sign", record, "--yes")
	for _, node := range n.Nodes() {
		custodydOf(t, node, "recover", "begin", record, "-c", node.ConfigPath())
	}
	sure(0, n.Start(t.Context()))

	first.awaits("", "The ledger was recovered")
	first.confirms("record-again", "event="+idIn(first.awaits("", "Record it again"), "event"), "Suspend")
	first.awaits("members", "Suspended by")
	second.confirms("dismiss-loss", "event="+idIn(second.awaits("", "Record it again"), "event"), "upheld")
	second.confirms("record-again", "event="+idIn(second.awaits("", "Record it again"), "event"), "Recalled item "+stone)
	first.countersigns()
	for _, clerk := range []*pageDealer{first, second} {
		if page := clerk.awaits("", "The ledger was recovered"); strings.Contains(page, "Lost entries") {
			t.Errorf("an entry is still listed:\n%s", page)
		}
	}

	first.confirms("lift", "case="+idIn(first.awaits("recalls", "do/lift"), "case")+with)
	second.countersigns("Lifted the recall of item " + stone + " (origin)")
}

func TestOfficePageWaitsUntilItsAssociationHasJoined(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedger(t, 1)
	founder := newClerk(t, n, 0)
	key := sure(sign.GenerateKey(rand.Reader))
	clerk := computerWithKey(t, n, 0, keyfile.Key{Private: key, Party: ledger.NewPartyID(key.Public().ID())})
	var addresses [3]string
	for i := range addresses {
		addresses[i] = sure(localnet.FreeAddress())
	}
	custodydOf(t, n.Nodes()[0], "init", "node", "--id=node-new", "--association=new.example.org", "--country=BE", "--peer-address", addresses[0],
		"--client-address", addresses[1], "--dir", filepath.Join(clerk.home, "identity"), "--governance-key", ledger.KeyText(key.Public()))
	clerk.isRefused("new.example.org is not a member of this ledger yet", "open --no-browser")

	// Without the identity folder beside it, the key looks like a dealer's until the ledger names it.
	identity, application := filepath.Join(clerk.home, "elsewhere"), filepath.Join(clerk.home, "application")
	sure(0, os.Rename(filepath.Join(clerk.home, "identity"), identity))
	clerk.open("--passphrase-file=passphrase")
	clerk.types("gov", "apply", application, "--identity", identity, "--sponsor", n.Nodes()[0].Association, "--sheet=sheet.txt", "--yes")
	founder.types("gov", "add", application, "--yes", "--wait=final")
	clerk.file("custodyd.yaml", fmt.Sprintf(
		"data_dir: data\nidentity_dir: elsewhere\ngenesis: %s\npeer_listen: %s\nclient_listen: %s\nhttp_listen: %s\nlocal_reads: false\n",
		n.GenesisPath(), addresses[0], addresses[1], addresses[2]))
	config := filepath.Join(clerk.home, "custodyd.yaml")
	custodydOf(t, n.Nodes()[0], "join", "-c", config)
	node := exec.Command(programtest.Path(t, "custodyd"), "run", "-c", config)
	sure(0, node.Start())
	t.Cleanup(func() { _, _ = node.Process.Kill(), node.Wait() })
	clerk.awaits("", "Start something")
	clerk.awaits("votes", "new.example.org (yours)")
}

func TestOfficeTakesOverMembersByName(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	n := pageLedgerOn(t, 2, ledger.RulesVersion4) // so that the page has newer rules to propose
	north := newPageDealer(t, n, 0, "North Gems").author.Party().String()
	south := newPageDealer(t, n, 0, "South Gems").author.Party().String()
	clerk := newClerk(t, n, 1)
	clerk.types("party", "sponsor", south, "--name", "South Gems BV")
	clerk.open("--passphrase-file=passphrase")
	clerk.awaits("members", "do/sponsor")
	clerk.confirms("sponsor", "name=North Gems BV&member="+north, north)
	clerk.awaits("members", "North Gems BV")
	clerk.awaits("members", "South Gems BV")
	clerk.awaits("members", "Last backup: none at this node")
	if _, table := pageGet(clerk.Address + "members?as=csv"); !strings.Contains(table, north+",North Gems BV,") {
		t.Errorf("the table lacks the member:\n%s", table)
	}
	newClerk(t, n, 1).types("party", "suspend", "North Gems BV", "--reason", "under-review")
	clerk.confirms("rules", "", "South Gems BV, release: ")
}
