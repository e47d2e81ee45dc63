package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/tables/tablestest"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestViewsMissNoGoods(t *testing.T) {
	suitetest.NeedLong(t)
	mix := play.Version5
	mix.Papers, mix.Parts, mix.Merges, mix.Cuts, mix.Melts, mix.Issuers, mix.Revisions, mix.Mistakes = 20, 10, 5, 4, 4, 6, 8, 0
	demanded := map[string]int{}
	for seed := range uint64(suitetest.Size(2, 16)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			w := auditortest.World{Ledger: ledgertest.New(t, 3, ledgertest.OnVersion4), T: t}
			w.ActivateVersion5()
			cast, _ := w.Cast(1)
			trade := play.New(cast, play.Options{Seed: seed + 1, Mix: mix, StepMs: uint64(time.Hour.Milliseconds())})
			for trade.Ledger.Head.Size < 1500 {
				trade.Next()
			}
			w.Ledger.Ledger, w.Now = trade.Ledger, trade.Ledger.Head.RecordedAt
			d := writeTables(t, w)
			d.sqlite(".read schema.sql")
			for view, count := range tablestest.Compare(t, d.folder, d.export) {
				demanded[view] += count
			}
		})
	}
	if len(demanded) != 5 {
		t.Errorf("the histories demand nothing of some view: %v", demanded)
	}
}

// TestViewsAnswerExactly follows a made-up stone from its rough into a customer's ring.
func TestViewsAnswerExactly(t *testing.T) {
	w := auditortest.World{Ledger: ledgertest.New(t, 3, ledgertest.OnVersion4), T: t}
	w.ActivateVersion5()
	a, b := w.Founders[0], w.Founders[1]
	cutter, maker := w.Admit(a, custodyv1.Role_ROLE_DEALER), w.Admit(a, custodyv1.Role_ROLE_RETAILER)
	names := map[string]string{cutter.ID.String(): "cutter", maker.ID.String(): "maker"}
	name := func(name string, id ledger.ItemID) ledger.ItemID { names[id.String()] = name; return id }
	file := func(item ledger.ItemID, kind custodyv1.DocumentKind, country string) {
		w.Do(cutter, &custodyv1.Attest{
			Item: item[:], Kind: kind, Issuer: "Example Mining", Number: "D1", DocumentSha256: slices.Concat(item[:], item[:12]), IssuedMs: w.Now, Countries: []string{country},
			Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
		})
	}
	change := func(by *ledgertest.Actor, body *custodyv1.Transform) ledger.ItemID {
		return ledger.NewItemID(w.Do(by, body), 0)
	}
	sell := func(item ledger.ItemID) {
		offer := w.Do(cutter, &custodyv1.Offer{Item: w.Ref(item), To: maker.ID[:], Mode: custodyv1.Mode_MODE_SALE, ExpiresAtMs: w.Now + uint64(time.Hour.Milliseconds())})
		w.Do(maker, &custodyv1.Accept{Item: w.Ref(item), Offer: offer[:], From: cutter.ID[:]})
	}

	// The rough has a document. A second stone has an origin only by its supplier's late answer, and a third no document.
	origin := pt.Mined(pt.Carat, "BW")
	origin.Producer = "Example Mining Ltd."
	rough := w.Register(cutter, pt.Rough(origin))
	file(rough, custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "BW")
	sell(rough)
	stone := name("stone", change(maker, &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_CUT, Inputs: []*custodyv1.ItemRef{w.Ref(rough)}, Outputs: []*custodyv1.Output{pt.PolishedOutput(pt.Carat / 2)},
		Balances: []*custodyv1.Balance{pt.Lost(custodyv1.Material_MATERIAL_DIAMOND, pt.Carat/2)},
	}))
	answered := name("answered", w.Register(cutter, pt.Rough(pt.Unknown(pt.Carat))))
	sell(answered)
	file(answered, custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, "RU")
	name("bare", w.Register(cutter, pt.Rough(pt.Mined(pt.Carat, "CA"))))
	mount := name("mount", w.Register(maker, pt.Piece(pt.MinedLine(3_000_000, "PE"))))
	ring := name("ring", change(maker, &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Inputs: []*custodyv1.ItemRef{w.Ref(mount), w.Ref(stone)},
		Outputs: []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE, Mass: pt.Weighed(3_000_000 + pt.Carat/2)}},
	}))
	w.Do(maker, &custodyv1.Release{Item: w.Ref(ring), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "US"})
	recall := func(body *custodyv1.Recall) ledger.EventID {
		body.Ground, body.Second = custodyv1.RecallGround_RECALL_GROUND_SANCTIONS, b.ID[:]
		return w.Do(a, body, b.Key)
	}
	recall(&custodyv1.Recall{Producer: "MINING, EXAMPLE"})
	lifted := recall(&custodyv1.Recall{Item: answered[:]})
	w.Do(a, &custodyv1.Dismiss{Event: lifted[:], Item: answered[:], Second: b.ID[:]}, b.Key)

	d := writeTables(t, w)
	d.sqlite(".read schema.sql")
	tablestest.Compare(t, d.folder, d.export)
	for sql, want := range map[string][]string{
		"SELECT item, country AS value FROM goods_by_country":            {"answered RU", "bare CA", "mount PE", "ring BW", "ring PE", "stone BW"},
		"SELECT item, countries AS value FROM undocumented_origins":      {"bare CA", "mount PE"},
		"SELECT item, changes || '' AS value FROM owner_changes":         {"answered 1", "bare 0", "mount 1", "ring 1", "stone 2"},
		"SELECT item, recalled AS value FROM recalled_goods":             {"ring MINING, EXAMPLE", "stone MINING, EXAMPLE"},
		"SELECT last_member AS item, owner AS value FROM recalled_goods": {"maker outside", "maker outside"},
	} {
		var got []string
		for _, row := range query[struct{ Item, Value string }](d, sql) {
			got = append(got, names[row.Item]+" "+row.Value)
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%s gives %q, want %q", sql, got, want)
		}
	}
}

func TestViewsDescribeGoodsForAReport(t *testing.T) {
	w := auditortest.World{Ledger: ledgertest.New(t, 3, ledgertest.OnVersion4), T: t}
	w.ActivateVersion5()
	dealer := w.Admit(w.Founders[0], custodyv1.Role_ROLE_RETAILER)
	names := map[string]string{}
	register := func(name string, goods *custodyv1.ItemRegister) ledger.ItemID {
		id := w.Register(dealer, goods)
		names[id.String()] = name
		return id
	}
	file := func(item ledger.ItemID, kind custodyv1.DocumentKind, claim custodyv1.Claim, countries ...string) {
		w.Do(dealer, &custodyv1.Attest{
			Item: item[:], Kind: kind, Issuer: "EXAMPLELAB", Number: "222", DocumentSha256: slices.Concat(item[:], item[:12]), IssuedMs: w.Now,
			Countries: countries, Claims: []*custodyv1.ClaimMade{{Claim: claim, Level: custodyv1.Evidence_EVIDENCE_STATED}},
		})
	}
	const natural = custodyv1.Nature_NATURE_NATURAL
	numbered := pt.Diamond(natural, pt.Mined(pt.Carat, "RU"))
	numbered.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_LABORATORY_REPORT, Issuer: "EXAMPLELAB", Number: "111"}}
	stone := register("stone", numbered)
	either := register("either", pt.Diamond(natural, pt.Mined(2*pt.Carat, "BW", "RU")))
	file(either, custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, custodyv1.Claim_CLAIM_NATURE)
	answered := register("answered", pt.Rough(pt.Unknown(3*pt.Carat)))
	file(answered, custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, custodyv1.Claim_CLAIM_ORIGIN, "RU")
	register("parcel", pt.Rough(pt.Mined(4*pt.Carat, "RU"), pt.Unknown(5*pt.Carat)))
	register("elsewhere", pt.Rough(pt.Mined(pt.Carat, "CA")))
	incomplete := pt.Piece(pt.MinedLine(pt.Carat, "RU"))
	incomplete.BillIncomplete, incomplete.Mass = true, pt.Weighed(3*pt.Gram)
	register("brooch", incomplete)
	ring := ledger.NewItemID(w.Do(dealer, &custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_ASSEMBLE, Inputs: []*custodyv1.ItemRef{w.Ref(stone)},
		Outputs: []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE, Mass: pt.Weighed(pt.Carat)}},
	}), 0)
	names[ring.String()] = "ring"
	w.Do(dealer, &custodyv1.Release{Item: w.Ref(ring), Reason: custodyv1.OutsideReason_OUTSIDE_REASON_CONSUMER, Country: "JP"})

	d := writeTables(t, w)
	d.sqlite(".read schema.sql")
	const described = "SELECT item, printf('%s %s|%s|%s|%s|%s', weight, unit, report_numbers, holder_country, "
	for sql, want := range map[string][]string{
		described + "certainty, recorded_origin) AS value FROM goods_by_country WHERE country = 'RU' AND stated_as = 'origin'": {
			"answered 3.0 ct||BE|reported|diamond unknown 3.0 ct",
			"brooch 3.0 g||BE|in part|diamond RU 1.0 ct; unlisted parts unknown",
			"either 2.0 ct|EXAMPLELAB 222|BE|possible|diamond BW or RU 2.0 ct",
			"parcel 9.0 ct||BE|in part|diamond RU 4.0 ct; diamond unknown 5.0 ct",
			"ring 0.2 g||JP|certain|diamond RU 1.0 ct",
			"stone 1.0 ct|EXAMPLELAB 111|JP|certain|diamond RU 1.0 ct",
		},
		described + "material, kind || reported_countries) AS value FROM unknown_origins": {
			"answered 3.0 ct||BE|diamond|unknownRU", "brooch  ||BE||unknown", "parcel 5.0 ct||BE|diamond|unknown",
		},
	} {
		var got []string
		for _, row := range query[struct{ Item, Value string }](d, sql) {
			got = append(got, names[row.Item]+" "+row.Value)
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("%s\n got %q\nwant %q", sql, got, want)
		}
	}
}

func TestTablesEndAtTheLastFinalEntry(t *testing.T) {
	keys := apitest.New(t)
	founded := pastWorld(t, func(g *ledger.Genesis) { g.Nodes[0].TLSKeySHA256 = keys.Genesis.Nodes[0].TLSKeySHA256 })
	founded.Dealer = founded.Admit(founded.Founders[0], custodyv1.Role_ROLE_RETAILER)
	early := founded.Grown(2, time.Minute)
	late := early.Grown(2, time.Minute)
	late.Admit(late.Founders[0], custodyv1.Role_ROLE_DEALER)
	node := standIn{world: late, final: early.Note().Encode()}.start(t, keys.Certificate(0))
	d := writtenTables{t: t, folder: filepath.Join(t.TempDir(), "tables")}
	typed(t, exit.Done, append([]string{"tables", d.folder, "--genesis", filepath.Join(early.Exported(), tile.GenesisPath)}, node...)...)
	got, want := readTables(t, d.folder), readTables(t, writeTables(t, early).folder)
	for name := range want {
		if !slices.EqualFunc(got[name], want[name], slices.Equal) {
			t.Errorf("%s has %d rows, want the %d of the final entries", name, len(got[name]), len(want[name]))
		}
	}
}
