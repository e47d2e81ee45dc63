package api_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/web"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestShareLinks follows links from the HTTP port to the ledger: each shows the summary of what
// its signer had, and all others get the same page.
func TestShareLinks(t *testing.T) {
	m := newMarket(t)
	item := m.register("stone", "maker")
	pages := web.Handler(web.Config{Links: m.server.AnswerLink, Ledger: m.Ledger, OpenReads: true, Logger: slog.New(slog.DiscardHandler)})
	get := func(name string) *httptest.ResponseRecorder {
		answer := httptest.NewRecorder()
		pages.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, ledger.ShareLinkPath+name, nil))
		return answer
	}
	linkBy := func(key sign.PrivateKey, id ledger.LedgerID, lasts time.Duration) string {
		token, err := (&ledger.ShareLink{Item: item, Shop: "Example", Expires: uint32(time.Now().Add(lasts).Unix())}).Sign(id, key)
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
	key := func(name string) sign.PrivateKey { return m.KeyOf(m.parties[name].Party()) }
	link := linkBy(key("maker"), m.Ledger, time.Hour)

	sold := m.pass("stone", "maker", "buyer", sale)
	m.pass("stone", "buyer", "holder", memo)
	prev := m.prev[item]
	theft := &custodyv1.Incident{Item: &custodyv1.ItemRef{Item: item[:], Prev: prev[:]}, Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN}
	draft, err := m.parties["buyer"].Draft(&custodyv1.Event{Body: &custodyv1.Event_Incident{Incident: theft}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	stolen := m.Record(m.Signed(draft.Signed()))[0].Index
	m.Finalize(0, 1)

	for token, want := range map[string]uint64{link: sold, strings.ToLower(link): sold, linkBy(key("buyer"), m.Ledger, time.Hour): stolen} {
		file := get(token + signed.Extension + "?version=3").Body.Bytes()
		trust, _ := bundle.TrustGenesis(m.File)
		verified, err := signed.Verify(file, trust)
		if err != nil {
			t.Fatal(err)
		}
		if shown := verified.Summaries[0]; shown.CutOff != want || !shown.Body.Concerns.Has(summary.Stolen) {
			t.Errorf("the summary ends at entry %d with %v, expected entry %d and the theft", shown.CutOff, shown.Body.Concerns, want)
		}
		if page := html.UnescapeString(get(token).Body.String()); !strings.Contains(page, base64.StdEncoding.EncodeToString(file[:18])) {
			t.Error("the page lacks the summary")
		}
	}

	nothing := get("NONSENSE").Body.String()
	refused := func(why, token string) {
		for _, answer := range []*httptest.ResponseRecorder{get(token), get(token + signed.Extension)} {
			if answer.Code != http.StatusNotFound || answer.Body.String() != nothing {
				t.Errorf("%s: status %d, %d bytes", why, answer.Code, answer.Body.Len())
			}
		}
	}
	maker := m.parties["maker"].Party()
	refused("expired", linkBy(key("maker"), m.Ledger, -time.Second))
	refused("another ledger", linkBy(key("maker"), ledger.LedgerID{1}, time.Hour))
	refused("a rival", linkBy(key("rival"), m.Ledger, time.Hour))
	refused("on memo", linkBy(key("holder"), m.Ledger, time.Hour))
	refused("a stranger", linkBy(m.Key(), m.Ledger, time.Hour))
	refused("a recovery key", linkBy(m.RecoveryKey(maker), m.Ledger, time.Hour))
	for i := 1; i < len(link); i++ {
		refused("cut short", link[:i])
		refused("changed", link[:i]+strings.Trim("01", link[i:i+1])[:1]+link[i+1:])
	}
	m.Record(m.Signed(m.Author(maker, m.RecoveryKey(maker)).KeyRevoke(key("maker").Public().ID(), custodyv1.RevokeReason_REVOKE_REASON_LOST)))
	refused("revoked", link)

	if want := fmt.Sprintf("%x  check.html\n", sha256.Sum256(get("check.html").Body.Bytes())); get("check.html.sha256").Body.String() != want {
		t.Error("the published hash is not that of the page")
	}
}

func TestALinkOfAnOpenLedgerShowsNoEntries(t *testing.T) {
	t.Parallel()
	c := newChain(t, ledgertest.OnVersion5)
	c.trade()
	stone := c.items["stone"]
	token := c.link("buyer", stone)

	stranger := &spy{t: t, conn: c.as(t, "rival")}
	(&search{chain: c, spy: stranger}).download(token)
	stranger.call(custodyv1.LedgerService_GetBundle_FullMethodName, &custodyv1.GetBundleRequest{Link: token})
	for _, supplier := range []string{"maker", "cutter", "wholesaler"} {
		if bytes.Contains(stranger.heard.Bytes(), c.id(supplier)) {
			t.Errorf("the link reveals the id of the %s", supplier)
		}
	}
	if _, _, err := c.client("rival").LinkedSummary(t.Context(), token); err != nil {
		t.Errorf("the link's summary: %v", err)
	}
	if file, _, err := c.client("buyer").Bundle(t.Context(), stone); err != nil || !bytes.Contains(file, c.id("cutter")) {
		t.Errorf("the owner's own bundle lacks the entries: %v", err)
	}
}
