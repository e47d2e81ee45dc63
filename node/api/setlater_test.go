package api_test

import (
	"bytes"
	"net/http"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// rework sets one item in a piece, or takes one out.
func (c chain) rework(piece, by, set, removed string) {
	body := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_REWORK, Inputs: []*custodyv1.ItemRef{c.named(piece)}}
	part := set
	if set != "" {
		body.Inputs = append(body.Inputs, c.named(set))
	} else {
		part = removed
		body.Removed = append(body.Removed, c.named(removed))
	}
	event, _ := c.transform(by, body)
	c.prev[c.items[piece]] = event
	c.prev[c.items[part]] = event
}

func (c chain) lastEvent(name string) ledger.EventID {
	snapshot := c.Backend.Store.Snapshot()
	defer snapshot.Close()
	item, _ := snapshot.Item(c.items[name])
	return item.Last
}

// A stone that comes off a customer's piece has the piece's history, which the shop sees only up to its sale.
func TestAStoneOffASoldPieceProvesNoLaterHistory(t *testing.T) {
	t.Parallel()
	c := newChain(t, ledgertest.OnVersion4)
	c.sell("ring", "wholesaler")
	c.file("ring", "rival", custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "Example Repairs", "INVOICE4714")
	c.advance("ring", "wholesaler", ledger.EventOf(&custodyv1.Repair{Item: c.named("ring")}))
	stone := apitest.Stone()
	c.advance("ring", "wholesaler", ledger.EventOf(&custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_REWORK, Inputs: []*custodyv1.ItemRef{c.named("ring")},
		Additions: []*custodyv1.BillLine{{Material: stone.Material, Form: stone.Form, Nature: stone.Nature, Stage: stone.Stage, Mass: stone.Mass}},
	}))
	event, _ := c.transform("wholesaler", &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_REWORK, Inputs: []*custodyv1.ItemRef{c.named("ring")}, LineRemoval: &custodyv1.LineRemoval{BillLine: 1},
		Outputs: []*custodyv1.Output{{Material: stone.Material, Form: stone.Form, Nature: stone.Nature, Stage: stone.Stage, Mass: stone.Mass, BillLine: 1}},
	})
	c.made("taken off", event, 0)
	c.Finalize()

	item, rival := c.items["taken off"], c.id("rival")
	token := c.link("wholesaler", item)
	shop := &spy{t: t, conn: c.as(t, "wholesaler")}
	shop.call(custodyv1.LedgerService_GetBundle_FullMethodName, &custodyv1.GetBundleRequest{Items: [][]byte{item[:]}})
	shop.call(custodyv1.LedgerService_GetBundle_FullMethodName, &custodyv1.GetBundleRequest{Link: token})
	shop.heard.Write(c.get("/C/" + token + ".custody").Body.Bytes())
	if bytes.Contains(shop.heard.Bytes(), rival) {
		t.Error("the shop learns where its customer took the ring")
	}
	if code := c.get("/C/" + token + ".summary?version=2").Code; code != http.StatusOK {
		t.Errorf("the link's summary has status %d", code)
	}
}

func TestStonesThatWereSetLaterStayHidden(t *testing.T) {
	for name, founding := range map[string]func(*ledger.Genesis){"open": ledgertest.OnVersion4, "confidential": ledgertest.Confidential} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newChain(t, founding)
			c.prev[c.items["set stone"]] = c.lastEvent("set stone")
			c.register("older", "buyer")
			c.pass("ring", "wholesaler", "holder", memo)
			returned := c.pass("ring", "holder", "wholesaler", giveBack)
			sold := c.pass("ring", "wholesaler", "buyer", sale)

			// The buyer sets a stone from before the sale, and a newer one that is inside a piece of its own.
			c.rework("ring", "buyer", "older", "")
			c.register("newer", "buyer")
			c.set("newer", "head", "buyer")
			c.rework("ring", "buyer", "head", "")

			// The ring's first stone is out while a rival has the ring on memo, and is set again afterward.
			c.rework("ring", "buyer", "", "set stone")
			c.pass("ring", "buyer", "rival", memo)
			rivalReturned := c.pass("ring", "rival", "buyer", giveBack)
			c.rework("ring", "buyer", "set stone", "")
			c.Finalize()

			for _, test := range []struct {
				who, item string
				asOf      uint64 // 0 if the item is hidden
			}{
				{"wholesaler", "older", 0},
				{"wholesaler", "newer", 0},
				{"wholesaler", "head", 0},
				{"wholesaler", "set stone", sold},
				{"holder", "older", 0},
				{"holder", "newer", 0},
				{"holder", "set stone", returned},
				{"rival", "set stone", 0},
				{"rival", "newer", rivalReturned},
			} {
				response, err := c.client(test.who).GetItem(t.Context(), c.items[test.item], client.Linearizable)
				hidden := refusedFor(err) == client.ReasonNotFound
				if hidden != (test.asOf == 0) || response.GetAsOfIndex() != test.asOf {
					t.Errorf("%s sees %q as of entry %d, want %d; error: %v", test.who, test.item, response.GetAsOfIndex(), test.asOf, err)
				}
			}

			found, err := c.client("wholesaler").Summaries(t.Context(), c.items["older"], c.items["newer"], c.items["ring"])
			if err != nil || len(found) != 1 || found[c.items["ring"]] == nil {
				t.Errorf("got %d summaries and error %v, want only that of the ring", len(found), err)
			}
		})
	}
}
