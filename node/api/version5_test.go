package api_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// restatedStone has another weight than apitest.Stone, and a country of processing.
func restatedStone() *custodyv1.ItemRegister {
	goods := apitest.Stone()
	goods.Mass = mass(rivalMass)
	goods.Origin[0].Micrograms = rivalMass
	goods.ProcessedIn = "NA"
	return goods
}

// revise restates the first of the named items, which is set in the others. Without goods it undoes that.
func (c chain) revise(by string, goods *custodyv1.ItemRegister, names ...string) (index uint64) {
	var refs []ledger.ItemRef
	for _, name := range names {
		refs = append(refs, ledger.ItemRef{Item: c.items[name], Prev: c.lastEvent(name)})
	}
	event := c.Signed(c.parties[by].UndoRestatement(refs[0], refs[1:]...))
	if goods != nil {
		event = c.Signed(c.parties[by].Restate(refs[0], client.Restatement{Goods: goods, Pieces: refs[1:]}))
	}
	for _, ref := range refs {
		c.prev[ref.Item] = event.ID()
	}
	return c.Record(event)[0].Index
}

func (c chain) viewOf(party, name string) *custodyv1.ItemView {
	return c.viewAs(c.t, party, c.named(name).Item)
}

// learns reports whether a party is told that the newest entry changed an item, and whether it gets that entry.
func (c chain) learns(party, name string, index uint64) (told, gets bool) {
	service, item := custodyv1.NewLedgerServiceClient(c.as(c.t, party)), c.named(name).Item
	changed, err := service.ListChanged(c.t.Context(), &custodyv1.ListChangedRequest{Party: c.id(party), FromIndex: index})
	if err != nil {
		c.t.Fatal(err)
	}
	history, err := service.ItemHistory(c.t.Context(), &custodyv1.ItemHistoryRequest{Item: item})
	if err != nil {
		c.t.Fatal(err)
	}
	return slices.ContainsFunc(changed.Items, func(id []byte) bool { return bytes.Equal(id, item) }),
		slices.ContainsFunc(history.Entries, func(e *custodyv1.RawEntry) bool { return e.Index == index })
}

func TestWhoLearnsOfARevision(t *testing.T) {
	suitetest.NeedLong(t)
	foundings := map[string]func(*ledger.Genesis){"open": ledgertest.OnVersion5, "confidential": ledgertest.ConfidentialOnVersion5}
	for name, founding := range foundings {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newChain(t, founding)
			c.pass("ring", "wholesaler", "rival", memo)
			c.pass("ring", "rival", "wholesaler", giveBack)
			c.pass("ring", "wholesaler", "holder", memo)
			first := map[string]*custodyv1.ItemView{}
			concerned := map[string]bool{"wholesaler": true, "holder": true, "cutter": false, "rival": false}
			items := []string{"set stone", "ring"}
			for party := range concerned {
				for _, item := range items {
					first[party+item] = c.viewOf(party, item)
				}
			}

			for _, goods := range []*custodyv1.ItemRegister{restatedStone(), nil} {
				index := c.revise("wholesaler", goods, items...)
				for party, isConcerned := range concerned {
					for _, item := range items {
						if told, gets := c.learns(party, item, index); told != isConcerned || gets != isConcerned {
							t.Errorf("%s, %s: told of entry %d: %v; gets it: %v", party, item, index, told, gets)
						}
						got, was := c.viewOf(party, item), first[party+item]
						isRestated := goods != nil && item == "set stone"
						switch {
						case !isConcerned && !proto.Equal(got, was),
							isConcerned && goods != nil && got.Matter.Micrograms != rivalMass,
							isConcerned && isRestated && got.Details != nil && got.Details.ProcessedIn != goods.ProcessedIn,
							goods == nil && !proto.Equal(got.Matter, was.Matter),
							!isRestated && (!proto.Equal(got.Details, was.Details) || !proto.Equal(got.Output, was.Output)),
							got.Undoable != (isRestated && party == "wholesaler"):
							t.Errorf("%s sees the %s after entry %d as\n%v, and first saw\n%v", party, item, index, got, was)
						}
					}
				}
			}
		})
	}
}

func TestMakerDoesNotLearnTheRestatedWeightOfAParcel(t *testing.T) {
	c := newChain(t, ledgertest.ConfidentialOnVersion5)
	goods := restatedStone()
	goods.Form, goods.Count, goods.Description = custodyv1.Form_FORM_COUNTED_PARCEL, 10, nil
	index := c.revise("wholesaler", goods, "parcel")
	c.offerPart("cutter", partMass)
	_, gets := c.learns("cutter", "parcel", index)
	if view := c.viewOf("cutter", "parcel"); gets || view.Output != nil || view.Matter.Micrograms != partMass {
		t.Errorf("gets the entry: %v; view: %v", gets, view)
	}
}

func TestLinkFollowsRevisionsAfterSale(t *testing.T) {
	c := chain{newMarket(t, ledgertest.OnVersion5), t}
	c.register("stone", "maker")
	c.set("stone", "ring", "maker")
	bought := c.pass("ring", "maker", "buyer", sale)
	c.sell("ring", "buyer")
	shows := func(party string, want uint64, alert string) {
		t.Helper()
		last, alerts := c.follow(t, "ring", c.KeyOf(c.parties[party].Party()))
		if last != want || strings.Join(alerts, " ") != alert {
			t.Errorf("shown up to entry %d with alerts %q, want entry %d and %q", last, alerts, want, alert)
		}
	}
	shows("buyer", c.revise("buyer", restatedStone(), "stone", "ring"), "upgraded amended")
	if view := c.viewOf("reader", "stone"); !view.Undoable || view.Revisions != 1 {
		t.Errorf("a reader is not told what the seller can do: %v", view)
	}
	undo := c.revise("buyer", nil, "stone", "ring")
	shows("buyer", undo, "")

	// A summary also passes an entry that would tell where the customer took the ring.
	c.file("ring", "rival", custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "Example Repairs", "INVOICE4715")
	shows("buyer", c.revise("buyer", restatedStone(), "stone", "ring"), "upgraded amended")
	shows("maker", bought, "")
	shows("buyer", c.revise("buyer", nil, "stone", "ring"), "")
}

func TestCallerOfOlderRulesIsRefused(t *testing.T) {
	c := chain{newMarket(t, ledgertest.OnVersion5), t}
	stone := c.register("stone", "maker")
	server := c.Serve(0, c.Backend, func(config *api.Config) {
		config.OpenReads = true
		config.Finality = c.Backend
		config.Governance = c.Backend.Store.Governance
	})
	request, err := proto.Marshal(&custodyv1.GetItemRequest{Item: stone[:]})
	c.check(err)
	for version, isServed := range map[string]bool{"": false, "4": false, "5": true, "6": true} {
		ctx := metadata.AppendToOutgoingContext(t.Context(), contract.RulesVersionHeader, version)
		err = invoke(ctx, connect(t, server), custodyv1.LedgerService_GetItem_FullMethodName, request)
		if (err == nil) != isServed || err != nil && problemOf(t, err).reason != string(ledger.RulesUnknown) {
			t.Errorf("a caller of version %q: %v", version, err)
		}
	}
}
