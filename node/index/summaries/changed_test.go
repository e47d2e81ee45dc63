package summaries

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// dismissAlone dismisses an event without naming an item, so that the dismissal enters no item's history.
func (w *lateWorld) dismissAlone(event ledger.EventID) {
	second := w.Associations[1]
	w.Do(w.Associations[0], &custodyv1.Dismiss{Event: event[:], Second: second.ID[:]}, second.Key)
}

// summaryText returns an item's summary of version 2.
func (w *lateWorld) summaryText(id ledger.ItemID) (body string) {
	w.read(func(s Source, whole *provenance.Graph) {
		_, late, _ := bothVersions(w.TB.(*testing.T), s, whole, w.now(id))
		body = text(late)
	})
	return body
}

// changedByLastEntry returns the goods that the newest entry announces to a party.
func (w *lateWorld) changedByLastEntry(party *pt.Party) (items []ledger.ItemID) {
	w.read(func(s Source, _ *provenance.Graph) { items = must(s.View.Changed(party.ID, s.Head.Size-1)) })
	return items
}

func (w *lateWorld) correctCountries(id ledger.ItemID, countries ...string) ledger.EventID {
	return w.Do(w.seller, &custodyv1.Correct{
		Item: w.Ref(id), Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA,
		Origin: []*custodyv1.OriginCorrection{{Component: 1, Countries: countries}},
	})
}

// resold returns a parcel that the shop has bought, and the part of it that the shop has sold on to the buyer.
func (w *lateWorld) resold() (parcel, part ledger.ItemID) {
	parcel = w.lot("CA")
	w.Pass(parcel, w.seller, w.shop, sale)
	portion := &custodyv1.Portion{Micrograms: 10 * pt.Carat}
	offer := w.Offer(parcel, w.shop, w.buyer, sale, portion, false)
	return parcel, w.Make(w.buyer, &custodyv1.Accept{Item: w.Ref(parcel), Offer: offer[:], From: w.shop.ID[:], Received: portion})[0]
}

// gradingReport returns a copy of a grading report.
func (w *lateWorld) gradingReport(id ledger.ItemID, issuer, number string) *custodyv1.Attest {
	d := w.Declaration(id, 0)
	d.Kind, d.Issuer, d.Number, d.Own = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, issuer, number, false
	d.Claims[0].Claim = custodyv1.Claim_CLAIM_NATURE
	return d
}

// treatmentReport returns a copy of a report that finds filled fractures.
func (w *lateWorld) treatmentReport(id ledger.ItemID) *custodyv1.Attest {
	d := w.gradingReport(id, "Example Laboratory", fmt.Sprint(w.Now))
	d.Claims[0].Claim = custodyv1.Claim_CLAIM_TREATMENT
	d.Treatments = &custodyv1.Treatments{List: 2020, Codes: []string{"F"}}
	return d
}

// refile files the file of a copy on other goods, under another issuer's name, and sells those goods to the buyer.
func (w *lateWorld) refile(copied *custodyv1.Attest) ledger.ItemID {
	goods := w.lot("CA")
	d := w.gradingReport(goods, "Other Laboratory", "222")
	d.DocumentSha256 = copied.DocumentSha256
	w.Do(w.seller, d)
	w.Pass(goods, w.seller, w.buyer, sale)
	return goods
}

// deniableCopy has the rival file a copy in the laboratory's name, and returns it with the laboratory's review of it.
func (w *lateWorld) deniableCopy() (*custodyv1.Attest, func(custodyv1.ReviewOutcome) ledger.EventID) {
	w.Accredit(w.lab, "Example Laboratory", custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT)
	stone := w.stone(w.rival, "CA", "")
	copied := w.gradingReport(stone, "Example Laboratory", "111")
	filed := w.Do(w.rival, copied)
	return copied, func(outcome custodyv1.ReviewOutcome) ledger.EventID {
		return w.Do(w.lab, &custodyv1.AttestReview{Item: stone[:], Attestation: filed[:], Outcome: outcome})
	}
}

// wantAnnounced checks that one entry changes the summary of the buyer's goods, and announces the goods.
func (w *lateWorld) wantAnnounced(what string, goods ledger.ItemID, record func()) {
	w.Helper()
	before := w.summaryText(goods)
	record()
	if w.summaryText(goods) == before {
		w.Fatalf("%s did not change the summary", what)
	}
	if got := w.changedByLastEntry(w.buyer); !slices.Contains(got, goods) {
		w.Errorf("%s announces %v, want %v", what, got, goods)
	}
}

// A dismissal reaches the goods that its event counts for today, even if that event was no news to anybody at its time.
func TestChangedListsWhatADismissalChanges(t *testing.T) {
	t.Parallel()
	// Each case returns the event to dismiss, and goods of the buyer.
	for name, play := range map[string]func(w *lateWorld) (ledger.EventID, ledger.ItemID){
		"a timely answer that a later answer made late": func(w *lateWorld) (ledger.EventID, ledger.ItemID) {
			ring := w.Make(w.seller, pt.Piece(pt.DiamondLine(pt.Carat, natural), pt.GoldLine(4*pt.Gram)))[0]
			timely := w.Do(w.seller, w.Declaration(ring, 1, "CA"))
			stone := w.Make(w.seller, w.Removal(ring, 1, true))[0]
			w.Pass(stone, w.seller, w.buyer, sale)
			w.answer(w.seller, ring, "RU")
			return timely, stone
		},
		"a past that was declared before the sale": func(w *lateWorld) (ledger.EventID, ledger.ItemID) {
			lot := w.lot("")
			past := w.past(lot, stolenPast)
			_, part := w.sellPart(lot, w.buyer, 10*pt.Carat)
			return past, part
		},
		"a correction before the sale": func(w *lateWorld) (ledger.EventID, ledger.ItemID) {
			lot := w.lot("CA")
			correction := w.correctCountries(lot, "CA", "RU")
			_, part := w.sellPart(lot, w.buyer, 10*pt.Carat)
			return correction, part
		},
		"a downgrade before the sale": func(w *lateWorld) (ledger.EventID, ledger.ItemID) {
			stone := w.stone(w.seller, "CA", "")
			downgrade := w.Do(w.seller, &custodyv1.Downgrade{Item: w.Ref(stone), Nature: grown})
			w.Pass(stone, w.seller, w.buyer, sale)
			return downgrade, stone
		},
		"a registration that shares a recalled stone's number": func(w *lateWorld) (ledger.EventID, ledger.ItemID) {
			first := w.stone(w.rival, "CA", "5550001")
			w.Recall(&custodyv1.Recall{Item: first[:]})
			second := w.stone(w.seller, "CA", "5550001")
			registration := w.Applied[len(w.Applied)-1].Event.ID
			w.Pass(second, w.seller, w.buyer, sale)
			return registration, second
		},
		"an answer that silences the same workshop on another ring": func(w *lateWorld) (ledger.EventID, ledger.ItemID) {
			first, second := w.rings(pt.GoldLine(8 * pt.Gram))
			w.Pass(first, w.buyer, w.shop, sale)
			w.Pass(second, w.seller, w.shop, sale)
			for _, ring := range []ledger.ItemID{first, second} {
				rework := w.Change(custodyv1.Process_PROCESS_REWORK, []ledger.ItemID{ring})
				rework.Additions = []*custodyv1.BillLine{pt.DiamondLine(pt.Carat, natural)}
				w.Do(w.shop, rework)
			}
			w.Pass(second, w.shop, w.buyer, sale)
			dismissed := w.Do(w.shop, w.Declaration(first, 2, "CA"))
			w.Do(w.shop, w.Declaration(second, 2, "RU"))
			return dismissed, second
		},
		"a denial of a file that was filed again since": func(w *lateWorld) (ledger.EventID, ledger.ItemID) {
			copied, review := w.deniableCopy()
			return review(custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED), w.refile(copied)
		},
		"a treatment that was found on the rest of a parcel": func(w *lateWorld) (ledger.EventID, ledger.ItemID) {
			parcel, part := w.resold()
			return w.Do(w.shop, w.treatmentReport(parcel)), part
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newLateWorld(t)
			event, goods := play(w)
			w.wantAnnounced("the dismissal", goods, func() { w.dismissAlone(event) })
		})
	}
}

func TestChangedListsTheDenialOfARefiledCopy(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	copied, review := w.deniableCopy()
	goods := w.refile(copied)
	w.wantAnnounced("the denial", goods, func() { review(custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED) })
	w.wantAnnounced("the confirmation", goods, func() { review(custodyv1.ReviewOutcome_REVIEW_OUTCOME_CONFIRMED) })
	w.dismissAlone(w.Applied[len(w.Applied)-1].Event.ID)
	if got := w.changedByLastEntry(w.buyer); slices.Contains(got, goods) {
		t.Errorf("a dismissal that changes nothing announces %v", got)
	}
}

func TestChangedListsATreatmentFoundOnTheRestOfAParcel(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	parcel, part := w.resold()
	var report ledger.EventID
	w.wantAnnounced("the report", part, func() { report = w.Do(w.shop, w.treatmentReport(parcel)) })
	w.wantAnnounced("the withdrawal", part, func() {
		w.Do(w.shop, &custodyv1.AttestWithdraw{Item: parcel[:], Attestation: report[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_MISTAKE})
	})
}

func TestChangedTellsNothingOfOtherDismissals(t *testing.T) {
	t.Parallel()
	w := newLateWorld(t)
	lot := w.lot("")
	registration := w.Applied[len(w.Applied)-1].Event.ID
	strangers := w.answer(w.rival, lot, "RU")
	withoutFindings := w.Do(w.seller, w.gradingReport(lot, "Example Laboratory", "111"))
	w.sellPart(lot, w.buyer, 10*pt.Carat)
	_, sibling := w.sellPart(lot, w.shop, 10*pt.Carat)
	siblingsSale := w.Applied[len(w.Applied)-1].Event.ID
	for _, c := range []struct {
		name  string
		event ledger.EventID
	}{
		{"the lot's registration", registration},
		{"a stranger's answer", strangers},
		{"a report that raises nothing", withoutFindings},
		{"another part's sale", siblingsSale},
		{"another buyer's answer", w.answer(w.shop, sibling, "CA")},
		{"another buyer's downgrade", w.Do(w.shop, &custodyv1.Downgrade{Item: w.Ref(sibling), Nature: grown})},
	} {
		w.dismissAlone(c.event)
		if got := w.changedByLastEntry(w.buyer); len(got) > 0 {
			t.Errorf("the dismissal of %s announces %v", c.name, got)
		}
	}
}

// TestChangedListsEveryChange plays random trade, and then dismisses each of its events in random order.
// Each entry that changes a summary must name or announce the goods, unless their advisories change too.
func TestChangedListsEveryChange(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	accepted, changes := acceptedOffers{}, 0
	for seed := *searchSeed; seed < *searchSeed+suitetest.Size[uint64](3, 12); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			late := &lateHistory{lateWorld: newRevisionWorld(t), random: rand.New(rand.NewPCG(9, seed))}
			h := &restatementHistory{revisionHistory: &revisionHistory{lateHistory: late}}
			founded := len(h.Applied)
			for len(h.items) < 2 {
				h.registerGoods()
			}
			h.lastFixed = h.items[0]
			findTreatment := func() {
				if id, party := h.anyGoods(); party != nil {
					h.try(party, h.treatmentReport(id))
				}
			}
			for range 120 {
				pick(late, h.step, h.step, h.step, h.step, h.handle, h.handle, h.fix, h.correctOrDowngrade,
					h.divide, h.join, h.sell, h.serve, h.document, findTreatment)()
			}
			accepted.add(late)

			played := slices.Clone(h.Applied[founded:])
			h.random.Shuffle(len(played), func(i, j int) { played[i], played[j] = played[j], played[i] })
			for _, entry := range played {
				h.dismissAlone(entry.Event.ID)
			}
			changes += h.checkAnnouncements(t, h.Applied[founded:])
		})
	}
	accepted.wantSalesAndMemos(t)
	if t.Logf("%d changes of summaries needed an announcement", changes); changes == 0 {
		t.Error("no entry needed an announcement")
	}
}

// checkAnnouncements checks consecutive entries one by one, so that no announcement can stand in for another.
// It returns the number of changes that needed an announcement.
func (h *revisionHistory) checkAnnouncements(t *testing.T, entries []provenance.Applied) (changes int) {
	log := must(NewCopy(h.GenesisFile))
	must(0, log.Append(h.Entries()[1:]...))
	index := must(advisories.Open(advisories.Config{Genesis: h.Genesis, Ledger: h.ID}, log))
	defer index.Close()

	type known struct{ body, advisories string }
	before := map[ledger.ItemID]known{}
	for _, entry := range entries {
		must(0, index.Read(t.Context(), log, entry.Index+1, func(view *advisories.View) error {
			source := Source{h.Genesis, log, view, signed.Head{Ledger: h.ID, Size: entry.Index + 1, At: h.Now}}
			announced, snapshot := must(view.Announced(entry.Index)), h.snapshot(source)
			for id, body := range snapshot.summaries {
				was, now := before[id], known{text(body), text(source.advise(id, entry.Index))}
				before[id] = now
				isNew := was == known{}
				if isNew || was.body == now.body || was.advisories != now.advisories || isNamed(snapshot.graph.Item(id), entry.Index) {
					continue
				}
				changes++
				if _, ok := announced[id]; !ok {
					t.Errorf("entry %d (%T) changed %s unannounced:\nwas %s\nnow %s", entry.Index, entry.Event.Body, id, was.body, now.body)
				}
			}
			maps.DeleteFunc(before, func(id ledger.ItemID, _ known) bool { return snapshot.summaries[id] == nil })
			return nil
		}))
	}
	return changes
}
