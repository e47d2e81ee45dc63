package advisories

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	number      = "6200000001" // made up
	inscription = custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_INSCRIPTION
	sale        = custodyv1.Mode_MODE_SALE
)

// trade is a ledger with an honest dealer and another one.
type trade struct {
	*pt.World
	honest, other *pt.Party
}

// onEveryVersion runs a test under rules versions 1 and 3.
func onEveryVersion(t *testing.T, test func(*trade)) {
	for name, found := range map[string]func(testing.TB) *pt.World{"version 1": pt.New, "version 3": pt.NewVersion3} {
		t.Run(name, func(t *testing.T) { test(newTrade(found(t))) })
	}
}

func newTrade(w *pt.World) *trade {
	return &trade{w, w.Admit(custodyv1.Role_ROLE_DEALER, "BE"), w.Admit(custodyv1.Role_ROLE_LABORATORY, "IN")}
}

func (w *trade) view(use func(*View)) {
	h := history{w.Genesis, w.ID, w.Entries()}
	h.read(w.TB, h.open(w.TB, ""), h.log.Size(), use)
}

// expect compares an item's advisories, each as "scope kind finding".
func (w *trade) expect(item ledger.ItemID, want ...string) (causes []Cause) {
	w.Helper()
	var got []string
	w.view(func(v *View) {
		list, found := v.Advisories(item, w.Item(item).LastIndex)
		for _, a := range list {
			got = append(got, strings.TrimSpace(fmt.Sprint(a.Scope, " ", a.Kind, " ", a.Finding)))
		}
		causes = found
	})
	if !slices.Equal(got, want) {
		w.Errorf("got %q, expected %q", got, want)
	}
	return causes
}

func (w *trade) stone(owner *pt.Party, country string, kinds ...custodyv1.OutsideIdKind) ledger.ItemID {
	body := pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, country))
	for _, kind := range kinds {
		body.OutsideIds = append(body.OutsideIds, &custodyv1.OutsideId{Kind: kind, Issuer: "GIA", Number: number})
	}
	return w.Make(owner, body)[0]
}

func (w *trade) report(by *pt.Party, item ledger.ItemID, issuer, number string, file byte) ledger.EventID {
	return w.Do(by, &custodyv1.Attest{
		Item: item[:], Kind: custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, Issuer: issuer, Number: number,
		DocumentSha256: slices.Repeat([]byte{file}, 32),
		Claims:         []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_MASS, Level: custodyv1.Evidence_EVIDENCE_STATED}},
	})
}

func (w *trade) withdraw(by *pt.Party, item ledger.ItemID, document ledger.EventID) {
	w.Do(by, &custodyv1.AttestWithdraw{Item: item[:], Attestation: document[:], Reason: custodyv1.AttestWithdrawReason_ATTEST_WITHDRAW_REASON_FORGED})
}

func (w *trade) incident(by *pt.Party, item ledger.ItemID, kind custodyv1.IncidentKind) {
	w.Do(by, &custodyv1.Incident{Item: w.Ref(item), Kind: kind})
}

func (w *trade) void(by *pt.Party, item ledger.ItemID) {
	w.Do(by, &custodyv1.ItemVoid{Item: w.Ref(item), Reason: custodyv1.VoidReason_VOID_REASON_MISTAKE})
}

func TestARivalCannotRaiseAnAdvisory(t *testing.T) {
	onEveryVersion(t, func(w *trade) {
		stone := w.stone(w.honest, "BW", reportNumber)
		w.Do(w.other, pt.Screening(stone, "1", 1))
		w.withdraw(w.other, stone, w.report(w.other, stone, "GIA", number, 1))

		// It copies the number and the public file before the owner files that, and reports its copies stolen.
		copied, filed := w.stone(w.other, "RU", inscription), w.stone(w.other, "RU")
		w.report(w.other, filed, "GIA", "7000000001", 1)
		w.report(w.other, stone, "GIA", "7000000001", 2)
		w.incident(w.other, copied, custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
		w.incident(w.other, filed, custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
		w.report(w.honest, stone, "GIA", number, 1)
		w.expect(stone)
		w.expect(copied, "own reused number")
		w.view(func(v *View) {
			if unconfirmed, _ := v.Unconfirmed(stone); len(unconfirmed) != 2 {
				w.Errorf("the owner is told %v", unconfirmed)
			}
		})

		recut := pt.PolishedOutput(pt.Carat - 1000)
		recut.OutsideIds = []*custodyv1.OutsideId{{Kind: inscription, Issuer: "GIA", Number: number}}
		cut := w.Change(custodyv1.Process_PROCESS_CUT, []ledger.ItemID{stone}, recut)
		cut.Balances = []*custodyv1.Balance{pt.Lost(custodyv1.Material_MATERIAL_DIAMOND, 1000)}
		w.expect(w.Make(w.honest, cut)[0])
	})
}

func TestAStolenNumberCountsAcrossKinds(t *testing.T) {
	onEveryVersion(t, func(w *trade) {
		stone := w.stone(w.honest, "BW", reportNumber)
		inscribed, filed := w.stone(w.other, "BW", inscription), w.stone(w.other, "BW")
		w.report(w.other, filed, "Gemological Institute of America", number, 1)
		w.incident(w.honest, stone, custodyv1.IncidentKind_INCIDENT_KIND_STOLEN)
		w.expect(inscribed, "own stolen_number", "own reused number")
		w.expect(filed, "own stolen_number", "own reused number")
		w.expect(stone)
		w.incident(w.honest, stone, custodyv1.IncidentKind_INCIDENT_KIND_RECOVERED)
		w.expect(inscribed, "own reused number")

		second := w.Associations[1]
		w.Do(w.Associations[0], &custodyv1.Ruling{
			Item: inscribed[:], OutsideId: &custodyv1.OutsideId{Kind: inscription, Issuer: "GIA", Number: number},
			Outcome: custodyv1.RulingOutcome_RULING_OUTCOME_DISMISSED, Second: second.ID[:],
		}, second.Key)
		w.expect(inscribed)
	})
}

func TestVoidingErasesNoNumber(t *testing.T) {
	onEveryVersion(t, func(w *trade) {
		w.void(w.honest, w.stone(w.honest, "RU", reportNumber))
		again := w.stone(w.honest, "RU", reportNumber)
		w.expect(again)
		w.void(w.honest, again)
		w.expect(w.stone(w.honest, "BW", reportNumber), "own reused number")
	})
}

func TestATradeInKeepsItsNumberButNotABetterOrigin(t *testing.T) {
	for country, want := range map[string][]string{"RU": nil, "BW": {"own reused number"}} {
		w := newTrade(pt.NewVersion3(t))
		sold := w.stone(w.honest, "RU", reportNumber)
		w.Do(w.honest, &custodyv1.Release{Item: w.Ref(sold), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "BE"})
		body := pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, country))
		body.Acquisition, body.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, sold[:]
		body.OutsideIds = []*custodyv1.OutsideId{{Kind: reportNumber, Issuer: "GIA", Number: number}}
		w.expect(w.Make(w.other, body)[0], want...)
	}
}

func TestNamingAStoneThatIsStillInTradeIsNoTradeIn(t *testing.T) {
	w := newTrade(pt.NewVersion3(t))
	stone := w.stone(w.honest, "BW", reportNumber)
	body := pt.Diamond(custodyv1.Nature_NATURE_NATURAL, pt.Mined(pt.Carat, "BW"))
	body.Acquisition, body.EarlierItem = custodyv1.Acquisition_ACQUISITION_TRADE_IN, stone[:]
	body.OutsideIds = []*custodyv1.OutsideId{{Kind: reportNumber, Issuer: "GIA", Number: number}}
	w.expect(w.Make(w.other, body)[0], "own reused number")
}

func TestOneFileOnTwoStones(t *testing.T) {
	w := newTrade(pt.NewVersion3(t))
	first, second := w.stone(w.honest, "BW"), w.stone(w.honest, "BW")
	w.report(w.honest, first, "GIA", "1", 1)
	w.report(w.honest, second, "GIA", "2", 1)
	w.expect(first)
	cause := w.expect(second, "own reused file")[0]
	w.Dismiss(cause.Item, cause.Event)
	w.expect(second)
}

func TestACertificateIsKnownByCountryAndNumber(t *testing.T) {
	onEveryVersion(t, func(w *trade) {
		draw := func(by *pt.Party, issuer string) ledger.ItemID {
			rough := w.Make(by, pt.Rough(pt.Mined(5*pt.Carat, "BW")))[0]
			body := w.Certificate(rough, "BW0001", 5*pt.Carat, "BW")
			body.Issuer, body.Quantity.Micrograms = issuer, 10*pt.Carat
			w.Do(by, body)
			return rough
		}
		first, within, honest, beyond := draw(w.honest, "Example Hub"), draw(w.other, "Example Hub."), draw(w.honest, "Example Hub"), draw(w.other, "Example Hub.")
		w.expect(first)
		w.expect(within)
		w.expect(honest)
		w.expect(beyond, "own reused quantity")
	})
}

func TestAFindingOnTheRestOfAParcel(t *testing.T) {
	onEveryVersion(t, func(w *trade) {
		parcel := w.Make(w.honest, pt.Rough(pt.Mined(30*pt.Carat, "BW")))[0]
		sell := func() ledger.ItemID {
			part := &custodyv1.Portion{Micrograms: 10 * pt.Carat}
			offer := w.Offer(parcel, w.honest, w.other, sale, part, false)
			return w.Make(w.other, &custodyv1.Accept{Item: w.Ref(parcel), Offer: offer[:], From: w.honest.ID[:], Received: part})[0]
		}
		before := sell()
		for _, n := range []string{"1", "2"} {
			finding := pt.Screening(parcel, n, 1)
			finding.Own, finding.Issuer, finding.Claims[0].Level = false, "Example Laboratory", custodyv1.Evidence_EVIDENCE_STATED
			w.Do(w.honest, finding)
		}
		w.expect(before, "related contrary_finding nature")
		w.expect(sell(), "own contrary_finding nature", "own contrary_finding nature")
	})
}

func TestARecallIsTracedAndLifted(t *testing.T) {
	w := newTrade(pt.NewVersion3(t))
	origin := pt.Of(custodyv1.Metal_METAL_GOLD, pt.Mined(10*pt.Gram, "PE"))
	origin.Producer = "North Mining"
	gold := pt.Metal(custodyv1.Form_FORM_BULK, origin)
	grain := w.Make(w.honest, gold)[0]
	melted := w.Make(w.honest, w.Change(custodyv1.Process_PROCESS_MELT, []ledger.ItemID{grain},
		&custodyv1.Output{Material: gold.Material, Form: gold.Form, Mass: gold.Mass, Composition: gold.Composition}))[0]
	recall := w.Recall(&custodyv1.Recall{Producer: "Mining, North Ltd."})
	later := w.Make(w.other, gold)[0]
	w.expect(later, "own recalled origin")
	w.expect(melted, "own recalled origin")
	w.view(func(v *View) {
		reached, err := v.Trace(FromProducer("NORTHMINING S.A."), func(ledger.ItemID) uint64 { return ledger.NoLink })
		if err != nil || len(reached) != 3 || reached[melted].BehindMelt || reached[grain].BehindMelt {
			t.Errorf("%v, %v", reached, err)
		}
	})
	w.Do(w.Associations[0], &custodyv1.Dismiss{Event: recall[:], Second: w.Associations[1].ID[:]}, w.Associations[1].Key)
	w.expect(later)
	w.expect(melted)
	w.Recall(&custodyv1.Recall{Item: grain[:]})
	w.expect(melted, "behind_melt recalled origin")
}

func TestAnIndexContinuesOnlyItsOwnLog(t *testing.T) {
	dir := t.TempDir()
	w := newTrade(pt.New(t))
	h := history{w.Genesis, w.ID, w.Entries()}
	x := h.open(t, dir)
	h.read(t, x, h.log.Size(), func(*View) {})
	must(t, x.Close())
	if x = h.open(t, dir); x.Size() != h.log.Size() {
		t.Errorf("it continues at entry %d of %d", x.Size(), h.log.Size())
	}
	must(t, x.Close())
	h.log = append(slices.Clone(h.log[:len(h.log)-1]), h.log[1])
	if x = h.open(t, dir); x.Size() != 0 {
		t.Errorf("it continues another log at entry %d", x.Size())
	}
}

func TestAnIndexThatLagsGivesNoList(t *testing.T) {
	w := newTrade(pt.New(t))
	h := history{w.Genesis, w.ID, w.Entries()}
	payloads, err := h.open(t, "").Payloads(t.Context(), h.log, advisory.List{Size: h.log.Size() + 1}, []*custodyv1.AdvisorySubject{{Item: make([]byte, 20)}})
	if !errors.Is(err, ErrBehind) || payloads != nil {
		t.Errorf("%x, %v", payloads, err)
	}
}
