package localnet_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// releasedShops continues a ledger on rules version 2, with its dealers' profiles and private books.
func releasedShops(t *testing.T, commit string) {
	const shop = "--profile=corner-shop"
	r := unpack(t, commit, releasedtest.Ledger)
	r.again("file")
	n := r.serve(func(*localnet.Net) {})
	n.holds(r.Size, r.Root)
	for _, result := range r.Results.Results {
		if result.Arguments[0] == "sales" { // the release left out sales to members
			result.Arguments = append(result.Arguments, "customer")
		}
		// The release spoke of limits in euros to a shop in the United States.
		output := strings.ReplaceAll(string(result.Output), `"Amounts in other currencies are not compared with the limits in euros."`, "")
		if slices.Contains(result.Arguments, "requests") {
			output = r.retainedRequests(output)
		}
		if result.Kind == "read" {
			r.says(output, result.Arguments...)
		}
	}
	r.contains(r.custody("sales", "north", shop), "S-2", "3100 USD")
	r.contains(r.custody("purchases", "--profile=north-gems"), "N-1")
	first := n.Nodes()[0]
	r.says(fmt.Sprintf(`{"ok": true, "from": %d, "size": %d}`, r.Audited, r.Size),
		"audit", "--state", "verified.state", "--profile=example-audit", "--node", first.ClientAddress)

	// The private book, its copy and its backup.
	r.says(`{"value": "3100 USD"}`, "disclose", r.Names["sale"], "price.json", "--field", "price", shop)
	r.custody("paper", "certificate", "R-1", "--html", "ring.html", shop)
	r.contains(r.read("ring.html"), `src="data:image/`, "1 Example Street")
	r.custody("book", "restore", "shop.backup", shop)
	r.custody("book", "merge", "counter.book", shop)
	r.contains(r.custody("sales", shop), "7000", "Another Customer")

	// The associations' files.
	r.custody("gov", "import", "ledger.members")
	r.contains(r.custody("gov", "sign", "votes.txt"), "guild-a.example.org", "guild-b.example.org")

	// Printed links outlive the keys that signed them.
	r.custody("recover", "recovery-corner-shop.txt", "--yes", "--work-factor", "4", shop)
	r.waitsForVotes("sell", "S-5", shop)
	for _, name := range []string{"link", "counter_link"} {
		r.contains(r.fetchSummary(first, r.Names[name]), "custody-bundle/v1")
	}
	r.says(`{"ok": true}`, "audit", "--profile=example-audit", "--node", first.ClientAddress)

	// The release's sheet opens the backup of a book that is gone.
	r.removeBook(shop)
	r.contains(r.custody("recover", "recovery-corner-shop.txt", "--yes", "--work-factor", "4", shop), "back from its backup")
	r.contains(r.custody("sales", shop), "7000", "Another Customer")

	// The ledger goes to the newest rules, and trades on.
	r.openGovernanceKeys(n)
	n.activateWhenReady(n.adoptRules(n.client, ledger.RulesVersion3))
	n.amendAcrossVote()
	n.voteForNewestRules()
	r.says(`{"registered": 0, "already_there": 5}`, "import", "stock.csv", "--mapping", "mapping.json", "--nature", "natural", "--currency", "USD", shop)
	r.custody("sell", "S-5", "--wait", "final", "--node", first.ClientAddress, shop)
	r.says(`{"state": "final"}`, "register", "--carat", "3", "--nature", "natural", "--acquired", "produced", "--wait", "final", "--node", first.ClientAddress, shop)
	for _, name := range []string{"link", "counter_link"} {
		n.must(os.WriteFile(r.path(name+".summary"), []byte(r.fetchSummary(first, r.Names[name])), 0o600))
		r.custody("verify", name+".summary")
	}
	r.verifyAgain()
	r.auditFromReleasedState("--profile=example-audit", "--node", first.ClientAddress)
}

func (r *released) removeBook(profile string) {
	book := strings.TrimSpace(r.custody("book", "path", profile))
	if !filepath.IsAbs(book) {
		book = r.path(book)
	}
	books, _ := filepath.Glob(book + "*")
	if len(books) == 0 {
		r.t.Fatal("the shop has no book")
	}
	for _, path := range books {
		if err := os.RemoveAll(path); err != nil {
			r.t.Fatal(err)
		}
	}
}

// retainedRequests removes from the output of 'party requests' those that a node has deleted by now, as
// docs/reference/privacy.md says.
func (r *released) retainedRequests(output string) string {
	var list struct {
		Requests []map[string]any `json:"requests"`
	}
	if err := json.Unmarshal([]byte(output), &list); err != nil {
		r.t.Fatal(err)
	}
	list.Requests = slices.DeleteFunc(list.Requests, func(request map[string]any) bool {
		from, days := request["requested_ms"], 90
		if from == nil {
			from, days = request["expires_ms"], 30
		}
		return request["state"] != "admitted" && time.Since(time.UnixMilli(int64(from.(float64)))) > time.Duration(days)*24*time.Hour
	})
	retained, _ := json.Marshal(list) // it was JSON
	return string(retained)
}

func (r *released) contains(text string, parts ...string) {
	r.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			r.t.Errorf("no %q in\n%.500s", part, text)
		}
	}
}

// fetchSummary returns a node's answer to a request for the summary behind a share link.
func (r *released) fetchSummary(node *localnet.Node, link string) string {
	r.t.Helper()
	address, err := url.Parse(link)
	if err != nil {
		r.t.Fatal(err)
	}
	response, err := http.Get("http://" + node.HTTPAddress + address.Path + ".summary?version=3")
	if err != nil {
		r.t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		r.t.Fatal(err)
	}
	return string(body)
}
