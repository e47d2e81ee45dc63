package check

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// testParcelFindings checks that a customer's link has only the confirmed findings on other goods, and a file has all.
func testParcelFindings(t *testing.T, b *browsertest.Browser) {
	w := pt.NewVersion5(t)
	shop := w.Admit(custodyv1.Role_ROLE_RETAILER, "BE")
	stone := w.Make(shop, pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, "BW")))[0]
	unchecked := summary.Concern{
		Code: summary.OriginFound, Rank: summary.Note, Scope: summary.Related, Found: summary.Finding{Countries: []string{"RU"}},
	}
	confirmed := unchecked
	confirmed.Ground, confirmed.Found.Countries = summary.Confirmed, []string{"ZW"}
	file := summaryFile(w, stone, unchecked, confirmed)
	openFolds := func() {
		browsertest.Eval[bool](b, `() => [...document.querySelectorAll('details')].every(fold => fold.open = true)`)
	}

	b.Show(Offline(w.ID))
	b.Choose("Proof file", "stone.summary", file)
	b.Shows("is genuine")
	openFolds()
	b.Shows("Russia", "nobody has checked", "Zimbabwe")

	token := must(new(ledger.ShareLink{Item: stone}).Sign(w.ID, shop.Key))
	server := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, _ *http.Request) { to.Write(Linked(w.ID, token, file)) }))
	defer server.Close()
	b.Open(server.URL + ledger.ShareLinkPath + token)
	b.Shows("is genuine")
	openFolds()
	b.Shows("Zimbabwe")
	b.Hides("Russia", "nobody has checked")
}
