package summaries

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// lateHistory plays random trade among a few businesses, in which anybody files anything on any goods.
type lateHistory struct {
	*lateWorld
	random    *rand.Rand
	items     []ledger.ItemID
	documents []filing
	// omitsExpiry has the rules refuse the offers of trade and lend. See playRestatements.
	omitsExpiry bool
}

type filing struct {
	item  ledger.ItemID
	event ledger.EventID
	by    *pt.Party
}

func pick[T any](h *lateHistory, choices ...T) T { return choices[h.random.IntN(len(choices))] }

func (h *lateHistory) parties() []*pt.Party { return []*pt.Party{h.seller, h.buyer, h.shop, h.rival} }

func (h *lateHistory) try(by *pt.Party, body proto.Message) (ledger.EventID, bool) {
	event, rejection := h.Try(by, body)
	for i := uint32(0); rejection == nil && h.Item(ledger.NewItemID(event, i)).Status != 0; i++ {
		h.items = append(h.items, ledger.NewItemID(event, i))
	}
	return event, rejection == nil
}

// live returns a recent item and the member that owns it, or nil.
func (h *lateHistory) live() (id ledger.ItemID, owner *pt.Party) {
	for range 20 {
		id = pick(h, h.items[max(0, len(h.items)-25):]...)
		item := h.Item(id)
		if at := slices.IndexFunc(h.parties(), func(p *pt.Party) bool { return item.Owner().Is(p.ID) }); at >= 0 && item.Status == rules.Live && !item.Set() {
			return id, h.parties()[at]
		}
	}
	return id, nil
}

func (h *lateHistory) origin(micrograms uint64) *custodyv1.OriginComponent {
	return pick(h, pt.Unknown(micrograms), pt.Unknown(micrograms), pt.Mined(micrograms, "CA"), pt.Mined(micrograms, "RU"))
}

func (h *lateHistory) register() {
	stone := pt.Diamond(natural, h.origin(pt.Carat))
	stone.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "GIA", Number: fmt.Sprint(5550000 + h.random.IntN(3))}}
	tradeIn := pt.Diamond(natural, h.origin(pt.Carat))
	if len(h.items) > 0 {
		tradeIn.Acquisition, tradeIn.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, new(pick(h, h.items...))[:]
	}
	h.try(pick(h, h.seller, h.seller, h.rival), pick(h, pt.Rough(h.origin(64*pt.Carat)), pt.Rough(h.origin(64*pt.Carat)), stone, tradeIn,
		pt.Metal(custodyv1.Form_FORM_BULK, pt.Of(custodyv1.Metal_METAL_GOLD, h.origin(64*pt.Gram))),
		pt.Piece(pt.DiamondLine(pt.Carat, natural), pt.GoldLine(4*pt.Gram))))
}

func (h *lateHistory) trade(id ledger.ItemID, owner *pt.Party) {
	to, m := pick(h, h.parties()...), h.Matter(id)
	part := pick(h, nil, &custodyv1.Portion{Micrograms: m.Mass / 2})
	body := &custodyv1.Offer{Item: h.Ref(id), To: to.ID[:], Mode: sale, ExpiresAtMs: h.offerExpiry(), Part: part}
	if offer, ok := h.try(owner, body); ok {
		h.try(to, &custodyv1.Accept{Item: h.Ref(id), Offer: offer[:], From: owner.ID[:], Received: part})
	}
}

func (h *lateHistory) lend(id ledger.ItemID, owner *pt.Party) {
	to := pick(h, h.parties()...)
	body := &custodyv1.Offer{Item: h.Ref(id), To: to.ID[:], Mode: custodyv1.Mode_MODE_MEMO, ExpiresAtMs: h.offerExpiry(), UntilMs: h.Now + pt.Day}
	if offer, ok := h.try(owner, body); ok {
		h.try(to, &custodyv1.Accept{Item: h.Ref(id), Offer: offer[:], From: owner.ID[:]})
	}
}

func (h *lateHistory) offerExpiry() uint64 {
	if h.omitsExpiry {
		return 0
	}
	return h.Now + pt.Day
}

// acceptedOffers counts, by mode, the offers that members accepted in the histories of a search. A history drops the
// events that the rules refuse, so a faulty offer would otherwise end all trade unnoticed.
type acceptedOffers map[custodyv1.Mode]int

func (accepted acceptedOffers) add(h *lateHistory) {
	modes := map[ledger.EventID]custodyv1.Mode{}
	for _, entry := range h.Applied {
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Offer:
			modes[entry.Event.ID] = body.Mode
		case *custodyv1.Accept:
			accepted[modes[ledger.EventID(body.Offer)]]++
		}
	}
}

func (accepted acceptedOffers) wantSalesAndMemos(t *testing.T) {
	t.Helper()
	sales, memos := accepted[sale], accepted[custodyv1.Mode_MODE_MEMO]
	t.Logf("members accepted %d sales and %d memos", sales, memos)
	if sales == 0 || memos == 0 {
		t.Error("the search needs both sales and memos between members; check why the rules refuse its offers")
	}
}

func (h *lateHistory) work(id ledger.ItemID, owner *pt.Party) {
	m := h.Matter(id)
	other, _ := h.live()
	both, mass := []ledger.ItemID{id, other}, m.Mass+h.Matter(other).Mass
	split := h.Change(custodyv1.Process_PROCESS_SPLIT, both[:1], pt.RoughOutput(m.Mass/2), pt.RoughOutput(m.Mass/2))
	if len(m.Origin) > 1 {
		split.Outputs = nil
		for i, c := range m.Origin {
			split.Outputs = append(split.Outputs, pt.RoughOutput(c.Micrograms))
			split.Outputs[i].Allocation = []*custodyv1.Allocation{{Component: uint32(i + 1), Micrograms: c.Micrograms}}
		}
	}
	setting := h.Change(custodyv1.Process_PROCESS_ASSEMBLE, both[:1], &custodyv1.Output{Form: custodyv1.Form_FORM_PIECE})
	setting.Additions = []*custodyv1.BillLine{pt.GoldLine(4 * pt.Gram)}
	bodies := []proto.Message{
		split, split, setting, h.Sale(id, "US"), &custodyv1.ItemVoid{Item: h.Ref(id), Reason: custodyv1.VoidReason_VOID_REASON_MISTAKE}, h.Amendment(id, pt.Rough(h.origin(max(m.Mass, 1)))),
		h.Change(custodyv1.Process_PROCESS_MERGE, both, pt.RoughOutput(mass)),
		h.Change(custodyv1.Process_PROCESS_MELT, both, pt.GoldOutput(custodyv1.Form_FORM_BULK, mass)),
	}
	if len(m.Bill) > 0 {
		bodies = append(bodies, h.Removal(id, 1, true))
	}
	for range 3 {
		if _, ok := h.try(owner, pick(h, bodies...)); ok {
			return
		}
	}
}

func (h *lateHistory) file() {
	id, by := pick(h, h.items[max(0, len(h.items)-40):]...), pick(h, h.seller, h.seller, h.seller, h.buyer, h.shop, h.rival, h.lab)
	body := h.Declaration(id, uint32(h.random.IntN(len(h.Matter(id).Bill)+1)), pick(h, []string{"CA"}, []string{"RU"}, []string{"BW", "CA"})...)
	body.Past = pick(h, nil, nil, nil, stolenPast, &custodyv1.Past{Owners: []*custodyv1.PastOwner{{Country: "RU"}}, StatedProducers: []string{"North Mining"}})
	if by == h.lab {
		body = pt.Screening(id, fmt.Sprint("S", h.Now), 1)
	}
	if event, ok := h.try(by, body); ok {
		h.documents = append(h.documents, filing{id, event, by})
	}
}

func (h *lateHistory) step() {
	if len(h.items) < 3 {
		h.register()
		return
	}
	id, owner := h.live()
	switch n := h.random.IntN(100); {
	case n < 10 || owner == nil:
		h.register()
	case n < 35:
		h.trade(id, owner)
	case n < 65:
		h.work(id, owner)
	case n < 90 || len(h.documents) == 0:
		h.file()
	case n < 95:
		d := pick(h, h.documents...)
		h.try(d.by, &custodyv1.AttestWithdraw{Item: d.item[:], Attestation: d.event[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE})
	case n < 97:
		d := pick(h, h.documents...)
		h.Dismiss(d.item, d.event)
	default:
		h.Recall(pick(h, &custodyv1.Recall{Item: id[:]}, &custodyv1.Recall{Item: id[:]}, &custodyv1.Recall{Producer: "North Mining"}))
	}
}

// lendSome sends a few goods out on memo, and plays on while they are away.
func (h *lateHistory) lendSome() {
	for range 8 {
		if id, owner := h.live(); owner != nil {
			h.lend(id, owner)
		}
		h.step()
		h.step()
	}
}

func lateHistories(t *testing.T, steps int, use func(*testing.T, *lateHistory)) {
	accepted := acceptedOffers{}
	for seed := range suitetest.Size[uint64](1, 12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := &lateHistory{lateWorld: newLateWorld(t), random: rand.New(rand.NewPCG(2, seed))}
			for range steps {
				h.step()
			}
			h.lendSome()
			accepted.add(h)
			use(t, h)
		})
	}
	accepted.wantSalesAndMemos(t)
}

// Version 2 keeps every stop and country of version 1 and raises no level, and nodes compute it as the whole log gives it.
func TestLateNewsOnlyAdds(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	lateHistories(t, 200, func(t *testing.T, h *lateHistory) {
		var arrived int
		h.read(func(s Source, whole *provenance.Graph) {
			for _, subject := range subjectsOf(whole) {
				first, late, _ := bothVersions(t, s, whole, subject)
				for _, c := range first.Concerns.Adverse() {
					if !slices.ContainsFunc(late.Concerns, func(l summary.Concern) bool { return l.Code == c.Code && l.Rank == c.Rank }) {
						t.Fatalf("%+v lost %s", subject, text(c))
					}
				}
				for i, part := range first.Parts {
					for n, was := range part.Origins {
						now := late.Parts[i].Origins[n]
						named := slices.Concat(strings.Fields(now.Countries), now.Earlier.Countries)
						isLost := func(country string) bool { return !slices.Contains(named, country) }
						if slices.ContainsFunc(append(strings.Fields(was.Countries), was.Earlier.Countries...), isLost) ||
							now.Level > max(was.Level, custodyv1.Evidence_EVIDENCE_STATED) || was.Disputed && !now.Disputed {
							t.Fatalf("%+v:\nversion 1 %s\nversion 2 %s", subject, text(was), text(now))
						}
						arrived += len(now.LateCountries)
					}
				}
			}
		})
		if arrived == 0 {
			t.Error("no goods had late news")
		}
	})
}

// An owner learns of every change of a summary: by an entry on its goods, by their advisories, or by View.Changed.
func TestChangedListsAllLateNews(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	lateHistories(t, 160, func(t *testing.T, h *lateHistory) {
		type known struct{ body, advisories string }
		before := map[ledger.ItemID]known{}
		for size, since := len(h.Entries())%6+24, 0; size <= len(h.Entries()); size, since = size+6, size {
			withSource(t, h.Genesis, h.ID, h.Entries(), size, func(s Source, _ *provenance.Graph) {
				s.Head.Version = signed.VersionNewest
				whole, cache := wholeGraph(s), &summary.Cache{}
				for _, item := range whole.Items {
					if item.Status != rules.Live || item.Set() {
						continue
					}
					now := known{text(cache.Disclose(must(whole.AsOf(item.ID, item.LastIndex, false)))), text(s.advise(item.ID, item.LastIndex))}
					was, owner := before[item.ID], item.Owner().Party
					if outside := item.Owner().Outside; outside != nil {
						owner = outside.ReleasedBy
					}
					if was.body != now.body && !isNamed(item, uint64(since)) && was.advisories == now.advisories &&
						!slices.Contains(must(s.View.Changed(owner, uint64(since))), item.ID) {
						t.Fatalf("entries %d to %d changed %s unannounced:\nwas %s\nnow %s", since, size, item.ID, was.body, now.body)
					}
					before[item.ID] = now
				}
			})
		}
	})
}

// isNamed reports whether an entry from since on is about an item or anything set in it.
func isNamed(item *provenance.Item, since uint64) bool {
	return item.LastIndex >= since || slices.ContainsFunc(item.Children, func(part *provenance.Item) bool { return isNamed(part, since) })
}

func TestChangedTellsNothingOfOthersTrade(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	lot, part := w.sold("")
	_, sibling := w.sellPart(lot, w.shop, 10*pt.Carat)
	since := uint64(len(w.Entries()))
	changed := func(party *pt.Party) (items []ledger.ItemID) {
		w.read(func(s Source, _ *provenance.Graph) { items = must(s.View.Changed(party.ID, since)) })
		return items
	}
	w.answer(w.shop, sibling, "CA")
	w.answer(w.rival, lot, "RU")
	w.Pass(sibling, w.shop, w.rival, sale)
	if got := changed(w.buyer); len(got) > 0 {
		t.Errorf("others' documents and sales announce %v", got)
	}
	w.answer(w.seller, lot, "CA")
	if got := changed(w.buyer); !slices.Equal(got, []ledger.ItemID{part}) {
		t.Errorf("the answer announces %v, want %v", got, part)
	}
	w.Pass(part, w.buyer, w.shop, sale)
	if got := changed(w.shop); slices.Contains(got, part) {
		t.Error("a buyer can find the entry of news from before its purchase")
	}
}
