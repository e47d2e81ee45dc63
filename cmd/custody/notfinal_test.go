//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/api"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// isNotFinal runs an acceptance that must be recorded, and then fail.
func (d *pageDealer) isNotFinal(line string, values ...any) string {
	d.t.Helper()
	out, err := d.tries(line, values...)
	hasCode4 := err != nil && err.Error() == fmt.Sprint("exit status ", cli.ExitUnknown)
	if !hasCode4 || !strings.Contains(out, "recorded, not final yet") {
		d.t.Fatalf("custody %s: %v, want exit code 4\n%s", fmt.Sprintf(line, values...), err, out)
	}
	return out
}

// unwitnessed is a trade between two businesses, whose buyer demands a witness that never signs. All is made up.
type unwitnessed struct{ seller, buyer *pageDealer }

func newUnwitnessed(t *testing.T) unwitnessed {
	t.Parallel()
	n := pageLedger(t, 1)
	u := unwitnessed{newPageDealer(t, n, 0, "North Gems"), newPageDealer(t, n, 0, "Corner Shop")}
	u.buyer.says("witness demand witness.example.org/w1+00a3b999+BMVt9UU2pqZ+Sl/3LdKwM1MOeNOHFP/kn04L+8vVJWXP")
	return u
}

// ships sends a new stone on a shipment of the same name, and returns the stone's id.
func (u unwitnessed) ships(name string) string {
	u.seller.registers(name, "--carat 1 --nature natural")
	id := u.seller.id(name)
	u.seller.says("shipment send %s --to %s --number %[1]s --yes", name, u.buyer.author.Party())
	return id
}

func (u unwitnessed) endDemand() { u.buyer.says("witness remove witness.example.org/w1") }

func TestCommandsWaitUntilFinal(t *testing.T) {
	suitetest.NeedLong(t)
	u := newUnwitnessed(t)
	u.seller.file("list.csv", "Stock,Carat\nL-1,1.01\n")
	for _, line := range []string{"register --carat 2", "import list.csv"} {
		wantText(t, u.seller.says("%s --nature natural --acquired produced --yes -o json", line), `"state": "final"`)
	}

	acceptances := []string{
		"receive " + u.ships("A") + " --stock A",
		"receive " + u.ships("B") + " --request-id order-1",
		"shipment accept C",
	}
	u.ships("C")
	for _, line := range acceptances {
		wantText(t, u.buyer.isNotFinal("%s --yes -o json", line), `"state": "committed"`, `"code": "not-final"`)
	}
	wantText(t, u.buyer.isNotFinal("%s --yes -o json", acceptances[0]), `"duplicate": true`)
	wantText(t, u.buyer.says("sell A --yes -o json"), `"state": "committed"`, `"code": "not-witnessed"`)
	if out := u.buyer.says("receive %s --yes --wait committed", u.ships("D")); strings.Contains(out, "not final") {
		t.Errorf("--wait committed has waited:\n%s", out)
	}

	u.endDemand()
	for _, line := range acceptances {
		wantText(t, u.buyer.says("%s --yes -o json", line), `"state": "final"`, `"duplicate": true`)
	}
	if out, err := u.buyer.tries("%s --yes", acceptances[0]); err == nil {
		t.Errorf("a final acceptance without a request id is still repeated:\n%s", out)
	}
}

func TestWebAPIWaitsUntilFinal(t *testing.T) {
	suitetest.NeedLong(t)
	u := newUnwitnessed(t)
	u.ships("A")
	u.buyer.says("inbox")
	s := serveMember(t, u.buyer)
	path := "/shipments/" + ask[api.ShipmentList](s, "/shipments", nil).Shipments[0].ID + "/answer"
	for range 2 {
		p := s.refuses(business.NotFinal, s.token, path, object{"take": "all"}, "Idempotency-Key", "accept")
		if p.Status != http.StatusServiceUnavailable {
			t.Errorf("status %d, want 503", p.Status)
		}
	}
	registered := ask[api.Result](s, "/items", bands("R-1", 1, nil))
	if registered.State != "committed" || !strings.Contains(string(sure(json.Marshal(registered.Warnings))), "not-witnessed") {
		t.Errorf("another write: %+v", registered)
	}

	u.endDemand()
	r := ask[api.Result](s, path, object{"take": "all"}, "Idempotency-Key", "accept")
	if r.State != "final" || !r.Repeated || len(r.Entries) != 1 || r.Entries[0].Index >= registered.Entries[0].Index {
		t.Errorf("the repeat: %+v", r)
	}
}

func TestPageWaitsUntilFinal(t *testing.T) {
	suitetest.NeedLong(t)
	u := newUnwitnessed(t)
	stone := u.ships("A")
	u.buyer.says("inbox")
	u.buyer.open("--passphrase-file=passphrase")
	job, page := u.buyer.post("do/receive", "item="+stone)
	if asked := promptID.FindStringSubmatch(page); asked != nil {
		_, page = u.buyer.post(job, "choice=yes&question="+asked[1])
	}
	wantText(t, page, "Recorded, not final yet", "Check again")

	u.endDemand()
	_, page = u.buyer.post(job, "wait=yes")
	wantText(t, page, ">Done<", `id="final"`)
}
