package stocklist

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// goodsOf writes the jewelry and metal that would be signed, with | between rows. Unknown origins are left out.
func goodsOf(l *List) string {
	var rows []string
	for row := range l.Rows() {
		g := row.Register
		count := ""
		if g.Count > 0 {
			count = fmt.Sprint(g.Count, "x")
		}
		head := words.Join(" ", row.Stock, count, words.Of(g.Form), vocabulary.Decimal(g.Mass.GetMicrograms(), custodyv1.Unit_UNIT_GRAM))
		if !format.IsJewelryOrMetal(g) {
			head += " " + words.Join(" ", words.Of(g.Nature), cmp.Or(g.Description.GetSpecies(), words.Of(g.Material)))
		}
		rows = append(rows, words.Join(": ", head, strings.NewReplacer(", origin unknown", "", ", weight unknown", " ?").Replace(format.Bill(g))))
	}
	return strings.Join(rows, " | ")
}

// All lists here are made up. Answers follow " @".
func TestJewelryAndMetal(t *testing.T) {
	const (
		shopify = "Handle,Title,Body (HTML),Type,Option1 Name,Option1 Value,Variant SKU,Variant Grams,Variant Inventory Qty,Variant Price,Image Src\n"
		woo     = "ID,Type,SKU,Name,In stock?,Stock,Weight (oz),Regular price,Parent,Attribute 1 name,Attribute 1 value(s)\n"
		lbma    = "Serial number,Brand code,Gross weight (troy ounces),Assay,Fine weight (troy ounces)\n"
	)
	for _, e := range []expectation{
		// A row for each piece.
		{"SKU,14KT Gold Wt (gms),Gross Wt,Dia Pcs,Dia Wt\nR-1,3.10,3.20,12,0.50", "R-1 piece 3.2: gold 585 3.1 g; 12 natural diamond 0.50 ct", ""},
		{"SKU,Metal,Gross (dwt),Dia Wt\nR-1,Pt950,2,1", "R-1 piece 3.110348: platinum 950 2.910348 g; natural diamond 1.00 ct", ""},
		{"SKU,Metal,Gross Wt,Dia Wt\nR-1,Pt950,2,1", "", "asks metal-unit"},
		{"SKU,Metal,Gross Wt (g),Dia Wt,Dia Pcs\nR-1,18K,0,0,9", "R-1 piece: gold 750 ?; 9 natural diamond ?", ""},
		{"SKU,Metal,Gross Wt (g),Dia Wt\nR-1,18K,1,9", "", "no more than the whole piece"},
		{"SKU,Metal,Net Wt (g),Gross Wt (g),Dia Wt\nR-1,18K,3,5,1", "R-1 piece 5: gold 750 3 g; natural diamond 1.00 ct; other parts unknown", "weigh less"},
		{"SKU,Metal,Purity,Stone 1,Stone 1 Ct,Stone 1 Origin,Stone 2,Stone 2 Ct,Gold Origin\nR-1,Gold,14,Ruby,1.5,Mozambique,Lab grown diamond,0.2,recycled",
			"R-1 piece: gold 585 ?, recycled; natural ruby 1.50 ct, mined in Mozambique; laboratory-grown diamond 0.20 ct", ""},
		{"SKU,Metal,Center Stone,Center Ct,Side Stones,Side Ct,Side Pcs\nR-1,K18WG,Sapphire,2,Diamond,0.3,10",
			"R-1 piece: gold 750 ?; natural sapphire 2.00 ct; 10 natural diamond 0.30 ct", ""},
		{"SKU,Metal,Stone,Stone Ct\nR-1,14K,Hauyne,1\nR-2,14K,LGD,1", "R-2 piece: gold 585 ?; laboratory-grown diamond 1.00 ct", "asks stones:Hauyne"},
		{"SKU,Metal,Stone\nR-1,14K,Hauyne @stones:Hauyne=other gem", "R-1 piece: gold 585 ?; other gem ?, nature unknown", ""},
		{"SKU,Metal,Stone\nR-1,14K,Diamond @nature=", "", "asks nature[natural laboratory-grown unknown]"},
		{"SKU,Metal,Stone\nR-1,14K,Diamond @nature=unknown", "R-1 piece: gold 585 ?; diamond ?, nature unknown", ""},

		// The answer "natural" is not applied where a word speaks against it.
		{"SKU,Metal,Stone,Remarks\nR-1,14K,Diamond,grown stones in box 2", "R-1 piece: gold 585 ?; diamond ?, nature unknown; other parts unknown", "not natural"},
		{"SKU,Metal,Stone,Lab Grown\nR-1,14K,Diamond,yes\nR-2,14K,Diamond,no", "R-1 piece: gold 585 ?; laboratory-grown diamond ? | R-2 piece: gold 585 ?; natural diamond ?", ""},
		{"SKU,Name,Metal,Dia Wt\nR-1,Lab grown diamond ring,14K,1", "R-1 piece: gold 585 ?; laboratory-grown diamond 1.00 ct", ""},
		{"SKU,Metal,Dia Wt,Cert No\nR-1,14K,1,IGI LG600000102", "R-1 piece: gold 585 ?; laboratory-grown diamond 1.00 ct", ""},
		{"SKU,Metal,Stone\nR-1,925,Zircon\nR-2,925,Akoya pearl\nR-3,925,CZ",
			"R-1 piece: silver 925 ?; zircon ?, nature unknown | R-2 piece: silver 925 ?; akoya pearl ?, nature unknown | R-3 piece: silver 925 ?; imitation other gem ?", ""},

		// Plated and filled are not solid.
		{"SKU,Metal,Gross Wt (g),Stone\nR-1,14K gold filled,4, @confirm=all", "R-1 piece 4: base metal ?; gold ?", "plated or filled"},
		{"SKU,Name,Metal,Gross Wt (g),Stone\nR-1,Vermeil ring,925,4, @confirm=all", "R-1 piece 4: silver 925 ?; gold ?", "plated or filled"},
		{"SKU,Metal,Gross Wt (g),Stone,Notes\nR-1,18K,4,,gold plated @confirm=all", "R-1 piece 4: base metal ?; gold ?; other parts unknown", "plated or filled"},
		{"SKU,Metal,Stone\nR-1,Rose gold,Ruby\nR-2,gold plated silver,Ruby @confirm=all",
			"R-1 piece: natural ruby ?; other parts unknown | R-2 piece: silver ?; gold ?; natural ruby ?", "plated or filled"},

		// The origin of a piece may be where it was made.
		{"SKU,Metal,Stone,Country of Origin\nR-1,14K,Ruby,Thailand", "R-1 piece: gold 585 ?; natural ruby ?", ""},
		{"SKU,Metal,Stone,Country of Origin\nR-1,14K,Ruby,Thailand @origin-is=mined", "R-1 piece: gold 585 ?; natural ruby ?, mined in Thailand", ""},
		{"SKU,Metal,Stone,Stone Origin\nR-1,14K,Ruby and diamond,Kenya", "R-1 piece: gold 585 ?; natural ruby ?; natural diamond ?", "several kinds"},

		// Materials in a description are proposals.
		{"Lot,Type,Detail,Particulars,Metal,Gross Wt (g)\n7,Ring,Ruby-2.00 Diamond - 1.00,Burma / H(b),PT900,7.5", "", "asks confirm:platinum 900, diamond, ruby"},
		{"Lot,Type,Detail,Particulars,Metal,Gross Wt (g)\n7,Ring,Ruby-2.00 Diamond - 1.00,Burma / H(b),PT900,7.5 @confirm=all",
			"7 piece 7.5: platinum 900 6.9 g; natural ruby 2.00 ct, heated, mined in Myanmar (Burma); natural diamond 1.00 ct", ""},
		{"SKU,Name,Gross Wt (g)\nR-1,9ct gold band,2 @confirm:gold 375=partly", "R-1 piece 2: gold 375 ?; other parts unknown", ""},
		{"SKU,Name,Gross Wt (g)\nR-1,9ct gold band,2 @confirm:gold 375=unknown", "R-1 piece 2: other parts unknown", ""},
		{"SKU,Name,Gross Wt (g)\nR-1,9ct gold band,2 @confirm:gold 375=skip", "", "left out"},
		{"SKU,Name,Gross Wt (g)\nR-1,9ct gold band,2 @confirm:gold 375=14K, garnet", "R-1 piece 2: gold 585 ?; natural garnet ?", ""},
		{"SKU,Name,Gross Wt (g)\nR-1,9ct gold band,2 @confirm:gold 375=perhaps", "", "asks confirm:gold 375"},
		{"SKU,Metal,Carat,Color\nR-1,14K,,\nS-2,,,G", "R-1 piece: gold 585 ?", "asks confirm:a setting of unknown metal"},

		// A maker's bill over several rows.
		{"Style No,Item,18kt Gold wt (g),Dia Wt,Size (mm),Count\nB-1,Ring,4.00,0.60,5.0,1\n,,,,1.3,12\nB-2,Band,3.50,0,,",
			"B-1 piece 4.12: gold 750 4 g; 13 natural diamond 0.60 ct | B-2 piece 3.5: gold 750 3.5 g", ""},
		{"Style No,Component,Qty,Weight,Unit,Origin\nB-1,Diamond,6,0.3,ct,Canada\nB-1,18K gold,1,4,g,Peru\nB-1,Emerald,1,1,ct,\nB-2,Sterling silver,1,9,g,",
			"B-1 piece 4.26: gold 750 4 g, mined in Peru; 6 natural diamond 0.30 ct, mined in Canada; 1 natural emerald 1.00 ct | B-2 piece 9: silver 925 9 g", ""},
		{"SKU,Metal,Dia Wt\nR-1,14K,1\nR-1,18K,1", "R-1 piece: gold 585 ?; natural diamond 1.00 ct", "line 2 has this one already"},

		// Equal pieces.
		{"SKU,Qty,Metal,Gross Wt (g),Dia Wt,Dia Pcs\nR-1,3,14K,2.2,1,1", "", "asks quantity"},
		{"SKU,Qty,Metal,Gross Wt (g),Dia Wt,Dia Pcs\nR-1,3,14K,2.2,1,1 @quantity=each", "R-1 3x piece 6.6: gold 585 6 g; 3 natural diamond 3.00 ct", ""},
		{"SKU,Qty,Metal,Gross Wt (g),Dia Wt,Dia Pcs\nR-1,3,14K,6.6,3,3 @quantity=all", "R-1 3x piece 6.6: gold 585 6 g; 3 natural diamond 3.00 ct", ""},
		{"SKU,Qty,Metal,Dia Wt\nR-1,0,14K,1\nTotal,,,1", "", "none in stock"},

		// Loose stones among jewelry are no pieces, and a parcel's weight is asked about by itself.
		{"SKU,Description,Metal,Total Weight (g),Diamond ctw,Qty\nR-1,Band,14K,3,,1\nC-1,Loose round diamond,,,1.00,1\nC-2,Loose lab grown diamond,,,2,1\n" +
			"C-3,Loose emerald 1.50 ct,,,,1 @weight-is=gross @confirm=all",
			"R-1 piece 3: gold 585 3 g | C-1 single 0.2 natural diamond | C-2 single 0.4 lab-grown diamond | C-3 single 0.3 natural emerald", ""},
		{"SKU,Description,Metal,Dia Wt,Qty\nR-1,Ring,14K,1,2\nC-1,Loose diamond melee,,3,60 @quantity=each", "R-1 2x piece: gold 585 ?; natural diamond 2.00 ct", "asks parcels"},
		{"SKU,Description,Metal,Dia Wt,Qty\nR-1,Ring,14K,1,2\nC-1,Loose diamond melee,,3,60 @quantity=each @parcels=all",
			"R-1 2x piece: gold 585 ?; natural diamond 2.00 ct | C-1 60x counted-parcel 0.6 natural diamond", ""},
		{"SKU,Type,Metal,Carat,Color,Qty\nR-1,Diamond ring,14K,1,,2\nC-1,Parcel,,3,G,60 @quantity=each @confirm=all", "R-1 2x piece: gold 585 ?; natural diamond 2.00 ct", "asks parcels"},
		{"SKU,Name,Metal,Dia Wt\nR-1,Ring,14K,1\nC-1,Ruby 2.00 ct,, @confirm:a setting of unknown metal, ruby=loose",
			"R-1 piece: gold 585 ?; natural diamond 1.00 ct | C-1 single 0.4 natural ruby", ""},
		{"SKU,Name,Metal,Dia Wt\nR-1,Ring,14K,1\nC-1,Loose ruby,,", "R-1 piece: gold 585 ?; natural diamond 1.00 ct", "since they are loose"},

		// Web shops.
		{shopify + "band,Gold band,,Rings,Metal,14K,,2.6,1,180,a.jpg\nband,,,,,18K,P-2,3,2,240,\nband,,,,,,,,,,b.jpg @weight-is=gross @confirm=all",
			"band / 14K piece 2.6: gold 585 2.6 g | P-2 2x piece 6: gold 750 6 g", ""},
		{shopify + "band,9ct gold band,,Rings,Title,Default Title,P-1,250,1,180, @weight-is=shipping @confirm=all", "P-1 piece: gold 375 ?", ""},
		{shopify + "band,Silver ring,\"<p>Made by hand in our own workshop, and set with a small <b>garnet</b>. It pairs well with our sapphire pendant.</p>\",Rings,,,P-1,0,1,80, @confirm=all",
			"P-1 piece: silver ?; natural garnet ?; other parts unknown", ""},
		{woo + "1,variable,W,Opal ring,1,,,,,Metal,\"14K, Sterling\"\n2,variation,,Opal ring,1,2,,90,W,Metal,Sterling\n3,variation,W-3,Opal ring,0,,,300,W,Metal,14K @confirm=all",
			"2 2x piece: silver 925 ?; natural opal ?", "none in stock"},
		{woo + "1,simple,W,14K gold ring,1,1,0.1,90,,, @weight-is=gross", "", "asks metal-unit[ozt avdp]"},

		// Metal and findings.
		{lbma + "K7001,ABC,400.000,999.0,399.600 @metal=gold", "ABC:K7001 single 12441.39072: gold 999 12441.39072 g", ""},
		{lbma + "K7001,ABC,400.000,995.3,398.120\nK7001,DEF,1,999.9,1 @metal=gold",
			"ABC:K7001 single 12441.39072: gold 995.3 12441.39072 g | DEF:K7001 single 31.103477: gold 999.9 31.103477 g", ""},
		{lbma + "K7001,ABC,400.000,999.0,300 @metal=gold", "", "a fine weight that is"},
		{"Name,Metal,Weight (g),Refiner\nCasting grain,14K,100,Example Refining", "bulk 100: gold 585 100 g, refiner Example Refining", ""},
		{"Name,Metal,Type,Weight(oz)\nEagle,Gold,Coin,1", "", "asks weight-is[gross fine]"},
		{"Name,Metal,Type,Weight(oz)\nEagle,Gold,Coin,1 @weight-is=gross", "piece 31.103477: gold 31.103477 g", ""},
		{"Name,Metal,Type,Weight(oz)\nEagle,Gold,Coin,1 @weight-is=gross @fineness:gold=22K", "single 31.103477: gold 916 31.103477 g", ""},
		{"SKU,Name,Metal,Gross Wt (g),On Hand\nF-1,Lobster clasp,14K,0.5,20 @confirm=all", "F-1 20x part 10: gold 585 10 g", ""},
		{"SKU,Name,Metal,Gross Wt (g)\nF-1,Bar necklace with clasp,14K,5 @confirm=all", "F-1 piece 5: gold 585 5 g", ""},

		// A column or word that may be a part is never passed over.
		{"SKU,Metal,Gross Wt (g),Side Dia TW\nR-1,18K,4,1", "R-1 piece 4: gold 750 3.8 g; natural diamond 1.00 ct", ""},
		{"SKU,Metal,Gross Wt (g),Pave Dia Wt\nR-1,18K,4,1", "", "asks column:pave dia wt"},
		{"SKU,Metal,Gross Wt (g),Pave Dia Wt\nR-1,18K,4,1 @column:pave dia wt=carat @material=diamond", "R-1 piece 4: gold 750 3.8 g; natural diamond 1.00 ct", ""},
		{"SKU,KT,Col Stone,CS Wt\nR-1,14,Synthetic Sapphire,1.5", "R-1 piece: gold 585 ?; laboratory-grown sapphire 1.50 ct", ""},
		{"SKU,Metal,Dia Wt\nR-1,14K/SS,1", "", "asks metal:14K/SS[14K/sterling 14K/steel]"},
		{"SKU,Metal,Dia Wt\nR-1,14K/SS,1 @metal:14K/SS=14K/sterling", "R-1 piece: gold 585 ?; silver 925 ?; natural diamond 1.00 ct", ""},
		{"SKU,Name,Metal,Gross Wt (g),Stone\nR-1,Platinum and gold band,18K,4, @confirm=all", "R-1 piece 4: gold 750 ?; other parts unknown", ""},
		{"SKU,Metal,Gross Wt (g),Stone,Remarks\nR-1,18K,4,,plated over silver @confirm=all", "R-1 piece 4: silver ?; gold ?; other parts unknown", "plated or filled"},
		{"SKU,Metal,Gross Wt (g),Dia Wt,Remarks\nR-1,18K,4,1,with two rubies", "R-1 piece 4: gold 750 ?; natural diamond 1.00 ct; other parts unknown", ""},
		{"SKU,Name,Metal,Stone\nR-1,Lab grown solitaire,14K,Diamond @confirm=all", "R-1 piece: gold 585 ?; laboratory-grown diamond ?", ""},
		{"SKU,Description,Metal,Gross Wt (g)\nB-1,1 oz gold bar,999.9,31.1 @confirm=all", "B-1 single 31.1: gold 999.9 31.1 g", ""},
		{"SKU,Name\nW-1,Silver Polishing Cloth\nW-2,Gift Card\nW-3,Silver ring @confirm=all", "W-3 piece: silver ?", "not jewelry"},
		{"SKU,Metal,Stone,Stone Origin\nR-1,14K,LGD,India", "R-1 piece: gold 585 ?; laboratory-grown diamond ?", "grown in"},
		{"SKU,Metal,Stone,Stone Origin\nR-1,14K,,India", "R-1 piece: gold 585 ?", "no stone"},
		{"SKU,Desc\nR-1,14KW LAB DIA 1.50CT W/ NAT DIA .20TW RING @confirm=all", "R-1 piece: gold 585 ?; laboratory-grown diamond 1.50 ct; natural diamond 0.20 ct", ""},

		// Treatments count wherever they are said.
		{"SKU,Metal,Stone,Dia Wt,Notes\nR-1,14K,Ruby,1,lead glass filled\nR-2,14K,Ruby,1,diamond laser drilled",
			"R-1 piece: gold 585 ?; composite ruby ?, filled; natural diamond 1.00 ct | R-2 piece: gold 585 ?; natural ruby ?; natural diamond 1.00 ct, laser drilled", ""},
		{"SKU,Metal,Stone\nR-1,14K,Black diamond (treated)", "", "asks treatment:treated diamond"},
		{"SKU,Metal,Stone,Notes\nR-1,14K,Diamond,clarity enhanced @treatment:treated diamond=filled", "R-1 piece: gold 585 ?; natural diamond ?, filled", ""},

		// Goods on consignment.
		{"SKU,Description,Metal,Dia Wt\nR-1,Band on consignment,14K,1", "", "asks owner:Band on consignment"},
		{"SKU,Name,Metal,Dia Wt\nR-1,Ring (customer repair),14K,1\nR-2,Studs sold as a pair,14K,1 @owner:Ring (customer repair)=not-own",
			"R-2 piece: gold 585 ?; natural diamond 1.00 ct", "not your own"},
		{"SKU,Metal,Dia Wt,Remarks\nR-1,14K,1,sold 12/3", "", "asks owner:sold 12/3"},
		{"SKU,Metal,Dia Wt,Status\nR-1,14K,1,Consignment\nR-2,14K,1,In stock", "R-2 piece: gold 585 ?; natural diamond 1.00 ct", "not your own"},
		{"SKU,Metal,Dia Wt,Terms\nR-1,14K,1,sale or return", "", "asks owner:sale or return"},
		{"SKU,Metal,Dia Wt,Consigned\nR-1,14K,1,Y", "", "asks column:consigned"},
	} {
		parts := strings.Split(e.list, " @")
		l, err := read(parts[0], parts[1:]...)
		if err != nil {
			t.Errorf("%q: %v", e.list, err)
			continue
		}
		says := fmt.Sprint(l.Preview.Bad)
		for _, w := range l.Preview.Warnings {
			says += w.Text
		}
		for _, q := range l.Preview.Questions {
			says += fmt.Sprint(" asks ", q.Key, q.Choices)
		}
		if got := goodsOf(l); got != e.rows || !strings.Contains(says, e.says) || e.says == "" && l.Preview.BadCount > 0 {
			t.Errorf("%q\n got  %s\n want %s\n said %s\n want %s", e.list, got, e.rows, says, e.says)
		}
	}
}

// What Bill writes of a row is read again as the same goods.
func TestBillIsReadAgain(t *testing.T) {
	l, err := read("SKU,Name,Metal,Gross Wt (g),Stone,Stone Ct,Stone Origin,Treatment,Gold Origin,On Hand\n"+
		"R-1,Ring,14K,3,CZ,2,,,recycled,1\nR-2,Ring,Pt900/K18,9,Ruby,1,Mozambique,heated,,2\nR-3,Ring,18K,,Moissanite and enamel,,,,Peru,1\n"+
		"R-4,Ring,gold filled,4,Akoya pearl,,,,,1\nR-5,Casting grain,999.9 gold,50,,,,,recycled,1\nR-6,Ring,,4,Diamond,1,,,,1", "confirm=all")
	if err != nil || l.Preview.BadCount > 0 || l.Preview.Lines != 6 || l.Preview.Blocked {
		t.Fatal(l.Preview.Bad, err)
	}
	export := "stock number,material,pieces,ledger item,form,gross weight (g),bill\n"
	for row := range l.Rows() {
		g := row.Register
		export += fmt.Sprintf("%s,jewelry,%d,x,%s,%s,%q\n", row.Stock, max(g.Count, 1), words.Of(g.Form),
			vocabulary.Decimal(g.Mass.GetMicrograms(), custodyv1.Unit_UNIT_GRAM), format.Bill(g))
	}
	again, err := read(export, "confirm=all")
	if err != nil || goodsOf(again) != goodsOf(l) {
		t.Errorf("got  %s\nwant %s\n%v %v", goodsOf(again), goodsOf(l), again.Preview.Bad, err)
	}
}

func TestPurchases(t *testing.T) {
	l, err := read("SKU,Metal,Dia Wt,On Hand,Supplier,Vendor Style,Invoice No,Purchase Date,Cost\n" +
		"R-1,14K,1,2,Harbour Stones,H-7,4411,3/2/2026,100\nR-2,14K,1,1,,,,3/14/2026,")
	if err != nil {
		t.Fatal(err)
	}
	for row := range l.Rows() {
		p := row.Purchase
		if got := fmt.Sprint(p.Supplier, p.SupplierStock, p.Invoice, p.Day.Format(" 2006-01-02 "), p.Cost); got != "Harbour StonesH-74411 2026-03-02 200 USD" {
			t.Errorf("got %s", got)
		}
		return
	}
	t.Error("no row was read")
}

// FuzzGoods checks that every good row passes the ledger's rules, and is counted in the preview.
func FuzzGoods(f *testing.F) {
	f.Add("SKU,Name,Metal,Gross Wt (g),Dia Wt,Qty\nR-1,Ruby ring,14K,3,0.5,2\n,,,,0.1,")
	f.Add("Style No,Component,Qty,Weight,Unit\nB-1,Diamond,6,0.3,ct\nB-1,18K gold,1,4,g")
	f.Add("Handle,Title,Option1 Name,Option1 Value,Variant Grams\nband,Gold band,Metal,14K,2\nband,,,18K,3")
	f.Add("Type,SKU,Name,In stock?,Parent,Attribute 1 name,Attribute 1 value(s)\nvariable,W,Ring,1,,Metal,14K\nvariation,,Ring,1,W,Metal,")
	f.Add("Serial number,Brand code,Gross weight (troy ounces),Assay,Fine weight (troy ounces)\nK7001,ABC,400.000,999.0,399.600")
	f.Fuzz(func(t *testing.T, content string) {
		l, err := read(content, "weight-is=gross", "metal-unit=g", "quantity=each", "metal=gold", "confirm=all")
		if err != nil {
			return
		}
		count := 0
		for row := range l.Rows() {
			if _, rejection := typedgoods.Rejection(row.Register); rejection != nil {
				t.Fatalf("%s: %v", row.Place, rejection)
			}
			count++
		}
		if p := l.Preview; !p.Blocked && count != p.Lines-p.BadCount {
			t.Fatalf("%d rows, but the preview has %d good lines", count, p.Lines-p.BadCount)
		}
	})
}
