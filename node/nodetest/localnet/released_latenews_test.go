package localnet_test

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

// releasedLateNews continues a confidential pilot with a late answer, corrections in the book and a web API.
func releasedLateNews(t *testing.T, commit string) {
	const shop, north = "--profile=corner-shop", "--profile=north-gems"
	r := unpack(t, commit, releasedtest.Ledger)
	r.again("file")
	n := r.serve(func(net *localnet.Net) {
		if err := net.Nodes()[0].Configure("mailbox:\n  keep_messages: 87600h\n"); err != nil { // the archive's mail grows old
			t.Fatal(err)
		}
	})
	n.holds(r.Size, r.Root)

	r.again("read")
	r.says(`{"part_details": [{"origins": [{"countries": ["CA"]}]}]}`, "show", "S-0001", shop)

	// The holder has the first correction in its book, and gets the second one from the mailbox.
	r.custody("inbox", shop)
	for stock, fineness := range map[string]string{"S-0002": "5850", "S-0003": "4170"} {
		r.says(`{"concerns": [{"code": "corrected-in-book", "changes": [{"was": "7500", "now": "`+fineness+`"}]}]}`, "show", stock, shop)
	}

	// The seller still has the customer's request and address.
	r.says(`{"customer": "Lone Shop", "email": "shop@example.org", "items": 1}`, "reply", "Lone Shop", "--out", "again", north)

	r.continueAPI(shop)
	const node = "--node=unix:guild-a/data/client.sock"
	r.auditFromReleasedState(node)
	r.says(`{"ok": true}`, "audit", node, "--summaries", "melee.summary")

	// The books keep their corrections across the vote for rules version 5.
	r.openGovernanceKeys(n)
	n.voteForNewestRules()
	for stock, profile := range map[string]string{"S-0002": shop, "R-1": north} {
		r.says(`{"concerns": [{"code": "corrected-in-book", "changes": [{"was": "7500", "now": "5850"}]}]}`, "show", stock, profile)
	}
	r.auditFromReleasedState(node)
}

// continueAPI checks that tokens, idempotency keys and the cursor of events hold as the release left them.
func (r *released) continueAPI(profile string) {
	address := r.startAPI(profile)
	call := func(token, method, path, body string, wantStatus int, want string) {
		r.t.Helper()
		request, err := http.NewRequestWithContext(r.t.Context(), method, address+path, strings.NewReader(body))
		if err != nil {
			r.t.Fatal(err)
		}
		request.Header.Set("Authorization", "Bearer "+token)
		if body != "" {
			request.Header.Set("Content-Type", "application/json")
			request.Header.Set("Idempotency-Key", "order-1")
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			r.t.Fatal(err)
		}
		defer response.Body.Close()
		var wanted, got any
		if err := json.Unmarshal([]byte(want), &wanted); err != nil {
			r.t.Fatal(err)
		}
		if err := json.NewDecoder(response.Body).Decode(&got); err != nil {
			r.t.Fatal(err)
		}
		if problem := missing("", wanted, got); response.StatusCode != wantStatus || problem != "" {
			r.t.Errorf("%s %s: status %d, want %d; %s\n%v", method, path, response.StatusCode, wantStatus, problem, got)
		}
	}
	token, body := r.Names["token"], r.Names["api_body"]
	call(r.Names["revoked_token"], http.MethodGet, "/items", "", http.StatusUnauthorized, `{}`)
	call(token, http.MethodGet, "/events?limit=1&cursor="+r.Names["cursor"], "", http.StatusOK, r.Names["events"])
	call(token, http.MethodPost, "/items", body, http.StatusOK, r.Names["api_result"])
	call(token, http.MethodPost, "/items", body, http.StatusOK, `{"repeated": true}`)
	call(token, http.MethodPost, "/items", strings.Replace(body, "B-1", "B-2", 1), http.StatusUnprocessableEntity, `{"code": "request-id-reused"}`)
}

// startAPI runs 'custody serve' until the test ends, and returns the address of the API.
func (r *released) startAPI(profile string) string {
	r.t.Helper()
	server := r.command("serve", "--listen", "127.0.0.1:0", profile)
	output, writer, err := os.Pipe()
	if err != nil {
		r.t.Fatal(err)
	}
	server.Stdout = writer
	server.Stderr = writer
	err = server.Start()
	writer.Close()
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() {
		server.Process.Kill()
		server.Wait()
		output.Close()
	})
	addressPattern := regexp.MustCompile(`http://127\.0\.0\.1:\d+/v1`)
	var said []string
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if address := addressPattern.FindString(lines.Text()); address != "" {
			go io.Copy(io.Discard, output)
			return address
		}
		said = append(said, lines.Text())
	}
	r.t.Fatalf("custody serve ended: %q", said)
	return ""
}

// releasedReply has a shop on its own import its supplier's reply, and restore the newest and an older backup.
func releasedReply(t *testing.T, commit string) {
	r := unpack(t, commit, releasedtest.Ledger)
	today := time.Now().Format(time.DateOnly) // the archive grows old

	restore := func(home, backup string) {
		r.useHome(home)
		r.custody("recover", "recovery-lone-shop.txt", "--backup", backup, "--today", today, "--work-factor", "4", "--yes")
	}
	if err := os.CopyFS(r.path("drive"), os.DirFS(r.path("alone-backup"))); err != nil {
		t.Fatal(err)
	}
	restore("from-folder", "drive")
	r.says(r.Names["alone_sales"], "sales")

	// An older generation is moved to a drive of its own, since a folder with a later backup stops the shop.
	if err := os.Mkdir(r.path("old-drive"), 0o700); err != nil {
		t.Fatal(err)
	}
	beforeTheSale := filepath.Join("old-drive", r.Names["backup_before_sale"])
	if err := os.Rename(r.path("drive/"+r.Names["backup_before_sale"]), r.path(beforeTheSale)); err != nil {
		t.Fatal(err)
	}
	restore("from-generation", beforeTheSale)
	r.says(`{"state": "in-stock"}`, "show", "D-2")

	r.useHome("alone")
	r.custody("start", "--today", today)
	r.says(r.Names["alone_sales"], "sales")

	// The release logged a fix as a second answer. Undoing that would lose the origin and keep the fix.
	r.says(`{"actions": [{"id": "`+r.Names["alone_answer"]+`"}, {"kind": "edit"}, {"kind": "sale"}, {"kind": "edit"}]}`, "undo")

	r.custody("import", "replies/origin-reply-lone-shop.eml", "--yes")
	r.says(`{"part_details": [{"origins": [{"countries": ["BW"]}]}]}`, "show", "D-1")

	r.custody("correct", "D-2", "--set", "weight=0.25ct", "--yes")
	r.says(`{"part_details": [{"origins": [{"micrograms": 50000}]}]}`, "show", "D-2")
	r.custody("bundle", "D-2", "-o", "restated.custody")
	r.custody("verify", "restated.custody")
	r.custody("undo", "--fix", "D-2", "--yes")
	r.says(`{"part_details": [{"origins": [{"micrograms": 100000}]}]}`, "show", "D-2")
}
