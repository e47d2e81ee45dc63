package trade

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// market is random trade between a few dealers. What the rules refuse does not happen.
type market struct {
	*apitest.World
	r       *rand.Rand
	dealers []*client.Author
	items   []ledger.ItemID
	kinds   map[string]int // what happened, by type of event
	noMemos bool
}

func newMarket(w *apitest.World, seed uint64) *market {
	m := &market{World: w, r: rand.New(rand.NewPCG(seed, 7)), kinds: map[string]int{}}
	for range 4 {
		m.dealers = append(m.dealers, w.Dealer())
	}
	return m
}

func (m *market) dealer() *client.Author { return m.dealers[m.r.IntN(len(m.dealers))] }

func (m *market) of(party ledger.PartyID) *client.Author {
	for _, d := range m.dealers {
		if d.Party() == party {
			return d
		}
	}
	return m.dealer()
}

func (m *market) happens(signed ledger.SignedEvent, err error) {
	m.TB.Helper()
	submission := m.Submission(m.Signed(signed, err))
	outcome, err := m.Backend.Submit(m.TB.Context(), submission, contract.UntilCommitted)
	if err != nil {
		m.TB.Fatal(err)
	}
	if outcome.Rejection == nil {
		event := submission[0].Event
		m.items = append(m.items, event.Outputs()...)
		m.kinds[strings.TrimPrefix(reflect.TypeOf(event.Body).String(), "*custodyv1.")]++
	}
}

func (m *market) says(who *client.Author, event *custodyv1.Event) {
	m.TB.Helper()
	draft, err := who.Draft(event, nil)
	if err != nil {
		m.TB.Fatal(err)
	}
	m.happens(draft.Signed())
}

func (m *market) item(id ledger.ItemID) (rules.Item, rules.Matter) {
	m.TB.Helper()
	snapshot := m.Backend.Store.Snapshot()
	defer snapshot.Close()
	item, _ := snapshot.Item(id)
	matter, _ := snapshot.Matter(id)
	return item, matter
}

func (m *market) step() {
	if len(m.items) == 0 || m.r.IntN(6) == 0 {
		m.happens(m.dealer().Register(apitest.Stone()))
		return
	}
	item, matter := m.item(m.items[m.r.IntN(len(m.items))])
	ref := ledger.ItemRef{Item: item.ID, Prev: item.Last}
	top := item
	for top.Set() {
		top, _ = m.item(top.Within)
	}
	if top.Custody.Outside != nil && item.Set() {
		return
	}
	holder, owner := m.of(top.Custody.Party), m.of(top.Owner().Party)
	if item.Custody.Outside != nil {
		m.happens(m.of(item.Custody.Outside.ReleasedBy).Reenter(ref, custodyv1.Identity_IDENTITY_EXAMINED, nil, 0))
		return
	}
	if len(item.Offers) > 0 {
		offer := item.Offers[0]
		switch m.r.IntN(8) {
		case 0:
			m.happens(m.of(offer.To).Decline(ref, offer.Event, custodyv1.DeclineReason_DECLINE_REASON_NOT_WANTED))
		case 1:
			m.happens(m.of(offer.From).Withdraw(ref, offer.Event))
		default:
			m.happens(m.of(offer.To).Accept(ref, offer.Event, offer.From))
		}
		return
	}
	send := func(from *client.Author, to ledger.PartyID, mode custodyv1.Mode) {
		terms := client.OfferTerms{To: to, Mode: mode, ExpiresAt: m.Now().Add(24 * time.Hour)}
		if mode == custodyv1.Mode_MODE_MEMO {
			terms.Until = m.Now().Add(48 * time.Hour)
		}
		m.happens(from.Offer(ref, terms))
	}
	on := &custodyv1.ItemRef{Item: ref.Item[:], Prev: ref.Prev[:]}
	switch m.r.IntN(12) {
	case 0:
		to, err := holder.Private(custodyv1.PrivateField_PRIVATE_FIELD_COUNTERPARTY, "Example Retail")
		if err != nil {
			m.TB.Fatal(err)
		}
		m.happens(holder.Release(ref, custodyv1.OutsideReason(1+m.r.IntN(2)), "BE", to))
	case 1, 2:
		m.says([]*client.Author{holder, owner}[m.r.IntN(2)], &custodyv1.Event{Body: &custodyv1.Event_Attest{Attest: &custodyv1.Attest{
			Item: item.ID[:], Kind: custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, Issuer: "seller.example.org", Number: "1", DocumentSha256: make([]byte, 32),
			Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_IDENTITY, Level: custodyv1.Evidence_EVIDENCE_STATED}},
		}}})
	case 3:
		m.set(holder, on, matter)
	case 4, 5, 6:
		if m.noMemos {
			return
		}
		send(holder, m.dealer().Party(), custodyv1.Mode_MODE_MEMO)
	case 7:
		send(holder, owner.Party(), custodyv1.Mode_MODE_RETURN)
	case 8:
		send(owner, holder.Party(), custodyv1.Mode_MODE_MEMO_TO_SALE)
	default:
		send(holder, m.dealer().Party(), custodyv1.Mode_MODE_SALE)
	}
}

// set makes a piece of a stone and some gold.
func (m *market) set(holder *client.Author, stone *custodyv1.ItemRef, matter rules.Matter) {
	const gold = 3_000_000
	weighed := func(micrograms uint64) *custodyv1.Mass {
		return &custodyv1.Mass{Micrograms: micrograms, Basis: custodyv1.MassBasis_MASS_BASIS_WEIGHED}
	}
	m.says(holder, &custodyv1.Event{Body: &custodyv1.Event_Transform{Transform: &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Inputs: []*custodyv1.ItemRef{stone},
		Additions: []*custodyv1.BillLine{{
			Material: custodyv1.Material_MATERIAL_METAL, Form: custodyv1.Form_FORM_PART, Mass: weighed(gold),
			Composition: []*custodyv1.Constituent{{Metal: custodyv1.Metal_METAL_GOLD, Micrograms: gold}},
		}},
		Outputs: []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE, Mass: weighed(matter.Mass + gold)}},
	}}})
}

// TestBooksAreTheSame: a dealer's books from its own proofs are those of the whole log.
func TestBooksAreTheSame(t *testing.T) {
	suitetest.NeedLong(t)
	kinds := map[string]int{}
	for seed := range uint64(6) {
		w := apitest.New(t, ledgertest.OnVersion5) // a dealer's own books need the entries of open trade
		m := newMarket(w, seed)
		m.noMemos = seed%3 == 2
		for range 150 {
			m.step()
		}
		w.Finalize()
		for kind, n := range m.kinds {
			kinds[kind] += n
		}
		closed, open := discreet(w, 0), w.Serve(1, w.Backend, func(c *api.Config) { c.LocalReads = true })
		for n, dealer := range m.dealers {
			books := func(nodes *apitest.Server, from string, args ...string) map[string]any {
				t.Helper()
				stdout, _ := newShop(t, w, dealer.Party(), w.KeyOf(dealer.Party()), nodes).must(cli.ExitDone, append([]string{"reconcile", "-o", "json"}, args...)...)
				var r map[string]any
				if err := json.Unmarshal([]byte(stdout), &r); err != nil {
					t.Fatal(err)
				}
				if made := r["made_from"].(map[string]any); made["source"] != from || made["items_left_out"] != nil {
					t.Errorf("seed %d, dealer %d: made from %v", seed, n, made)
				}
				delete(r, "made_from")
				if !m.noMemos { // a memo holder does not see the invoices of the owner's suppliers
					delete(r, "papers")
				}
				return r
			}
			if own, all := books(closed, "proofs"), books(open, "log", dealer.Party().String()); !reflect.DeepEqual(own, all) {
				t.Errorf("seed %d, dealer %d: its own books are\n%v\nthose from the log\n%v", seed, n, own, all)
			}
		}
		if t.Failed() {
			return
		}
	}
	t.Log(kinds)
	for _, kind := range []string{"Accept", "Decline", "Withdraw", "Release", "Reenter", "Attest", "Transform"} {
		if kinds[kind] == 0 {
			t.Errorf("no %s ever happened: %v", kind, kinds)
		}
	}
}
