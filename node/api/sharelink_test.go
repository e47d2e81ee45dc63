package api_test

import (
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
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/web"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestShareLinks follows links from the HTTP port to the ledger: each shows what its signer
// may have proven, and all others get the same page.
func TestShareLinks(t *testing.T) {
	m := newMarket(t)
	item := m.register("stone", "maker")
	pages := web.Handler(web.Config{Links: m.server.AnswerLink, Ledger: m.Ledger, OpenReads: true, Logger: slog.New(slog.DiscardHandler)})
	get := func(name string) *httptest.ResponseRecorder {
		answer := httptest.NewRecorder()
		pages.ServeHTTP(answer, httptest.NewRequest(http.MethodGet, ledger.ShareLinkPath+name, nil))
		return answer
	}
	signed := func(key sign.PrivateKey, id ledger.LedgerID, lasts time.Duration) string {
		token, err := (&ledger.ShareLink{Item: item, Shop: "Example", Expires: uint32(time.Now().Add(lasts).Unix())}).Sign(id, key)
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
	key := func(name string) sign.PrivateKey { return m.KeyOf(m.parties[name].Party()) }
	link := signed(key("maker"), m.Ledger, time.Hour)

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

	for token, want := range map[string]uint64{link: sold, strings.ToLower(link): sold, signed(key("buyer"), m.Ledger, time.Hour): stolen} {
		b, err := bundle.Parse(get(token + ".custody").Body.Bytes())
		if err != nil {
			t.Fatal(err)
		}
		if last, _ := ledger.DecodeEntry(b.Entries[len(b.Entries)-1].Bytes); last.Index != want || (len(b.Statements) > 0) != (want == stolen) {
			t.Errorf("the bundle ends at entry %d with %d statements, expected entry %d", last.Index, len(b.Statements), want)
		}
		file := get(token + advisory.Extension).Body.Bytes()
		if lists, err := advisory.ParseFile(file); err != nil || lists[b.Subjects[0]].CutOff != want {
			t.Errorf("the lists beside the bundle: %v, %v", lists, err)
		}
		if page := html.UnescapeString(get(token).Body.String()); !strings.Contains(page, base64.StdEncoding.EncodeToString(file[:18])) {
			t.Error("the page lacks the lists")
		}
		if !strings.Contains(get(token).Body.String(), `data-alerts="stolen"`) {
			t.Error("the page does not tell of the theft")
		}
	}

	nothing := get("NONSENSE").Body.String()
	refused := func(why, token string) {
		for _, answer := range []*httptest.ResponseRecorder{get(token), get(token + ".custody"), get(token + advisory.Extension)} {
			if answer.Code != http.StatusNotFound || answer.Body.String() != nothing {
				t.Errorf("%s: status %d, %d bytes", why, answer.Code, answer.Body.Len())
			}
		}
	}
	maker := m.parties["maker"].Party()
	refused("expired", signed(key("maker"), m.Ledger, -time.Second))
	refused("another ledger", signed(key("maker"), ledger.LedgerID{1}, time.Hour))
	refused("a rival", signed(key("rival"), m.Ledger, time.Hour))
	refused("on memo", signed(key("holder"), m.Ledger, time.Hour))
	refused("a stranger", signed(m.Key(), m.Ledger, time.Hour))
	refused("a recovery key", signed(m.RecoveryKey(maker), m.Ledger, time.Hour))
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
