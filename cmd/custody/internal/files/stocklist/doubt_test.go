package stocklist

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/internal/table"
)

func TestGuesses(t *testing.T) {
	checkFolder(t, "testdata/guesses", []expectation{
		{"bar-list", "", "asks metal"},
		{"bill-over-rows", "B-1 jewelry | B-2 jewelry", ""},
		{"gems-as-diamonds", "G-1 citrine 2.15", "asks quantity"},
		{"house-grade", "H-1 0.51 G Excellent | H-2 0.52 K Very Good | H-3 0.53 G", ""},
		{"lab-flag", "", "asks column:lab?"},
		{"made-in", "O-1 1.00 G India | O-2 1.10 G Canada", "few or no diamonds"},
		{"not-mine", "", "not your own stock 4"},
		{"parcel-april", "K-7 ruby 11.00 22", ""},
		{"parcel-may", "K-7 ruby 9.50 19", ""},
		{"pearls", "", "asks pearls"},
		{"ring-as-parcel", "R-1 jewelry | R-2 jewelry", ""},
		{"rough-column", "U-1 rough 12.40 Botswana | U-2 rough garnet 8.00 Kenya", ""},
		{"shop-pieces", "", "asks weight-is"},
		{"species-in-name", "S-1 sapphire 1.40 blue slightly included Madagascar H", ""},
		{"total-times-stock", "Q-2 ruby 6.00 12", ""},
		{"treatment-flags", "", "asks treatment:Clarity Enhanced"},
		{"unknown-stone", "", "asks species:Hauyne"},
		{"web-shop", "", "asks weight-is"},
	})
}

func TestGuessesAnswered(t *testing.T) {
	for _, e := range []expectation{
		{"bar-list @column:gross weight (troy ounces)=carat", "", "asks species"},
		{"bar-list @material=metal", "", "asks metal"},
		{"web-shop @weight-is=stones", "W-1 ruby 3.00 3 Mozambique", ""},
		{"web-shop @weight-is=shipping", "", "asks weight["},
		{"gems-as-diamonds @quantity=all", "G-1 citrine 2.15 | G-2 laboratory-grown topaz 3.40 4", ""},
		{"lab-flag @column:lab?=is-lab-grown", "L-1 1.10 F GIA 2300000101 | L-2 laboratory-grown 1.20 E IGI 600000102", ""},
		{"not-mine @status:On Memo=own", "C-3 0.70 F", ""},
		{"not-mine @status:On Memo=not-own", "", ""},
		{"pearls @nature=cultured", "P-1 pearl cultured akoya 150.00 50", ""},
		{"treatment-flags @treatment:Clarity Enhanced=filled", "T-1 1.05 G F and L | T-2 0.90 E HP", ""},
		{"unknown-stone @species:Hauyne=other gem @species:Jeremejevite=other", "E-1 other 0.45 | E-2 other 1.10", ""},
	} {
		parts := strings.Split(e.list, " @")
		e.check(t, readFile(t, "testdata/guesses/"+parts[0]+".csv"), parts[1:]...)
	}
}

// Even beside a diamond's grades, such a column keeps its row out until the dealer calls it a note.
func TestUnreadColumnsAreAskedAbout(t *testing.T) {
	for _, column := range []string{
		"IsLabDiamond=1", "Synth.=x", "Pochodzenie=laboratoryjny", "Genuine=No", "Src=Lab", "Stone=Strontium titanate",
		"Mineral=White Sapphire", "Item=Pearl", "KP No=BW0001", "Assortment=Sawable 2", "Polished?=no", "Zustand=roh, gesägt",
		"Process=laser", "Remarks=fracture filled", "Behandelt=ja", "Untreated=0", "Color Origin=Treated",
		"Consigned=Y", "Memo No=17", "Terms=sale or return", "Owner=North Gems", "Owned=No", "Status=lainassa", "Location=on consignment",
		"Gross Wt=3.2", "Mat=K18WG", "Purity=750", "Legierung=585", "Artikel=Anhänger", "Description=Diamond band",
		"Created=Yes", "Mined=No", "State=Rough", "Notes=rough crystal", "Whose=Supplier", "Au wt=3.1", "Weight (g)=3.1",
		"Karat=18", "Mineral=Phenakite", "Remarks=set in platinum", "Treatment=Clarity Enhanced", "Customer=for repair",
		"Κατάσταση=δανεικό", "类别=借货", "Tükör=igen",
		"Finger Size=6.5", "Date Sold=2026-11-02", "Sold To=Example Gems", "Sold=Y", "Category=Tennis", "N/L=L", "Brand=Lightbox",
		"Brand=Forever One", "Our Share=50%", "Title=Vendor", "Lab=IGI-LG", "Remarks=KM", "Description=Plat. halo",
	} {
		header, text, _ := strings.Cut(column, "=")
		list := fmt.Sprintf("sku,ct,color,%s\nA1,1,G,%q", header, text)
		if l, err := read(list); err != nil || rowsOf(l) != "" {
			t.Errorf("%s: read without a question (%v)", column, err)
		}
		expectation{column, "A1 1.00 G", ""}.check(t, list, dialog.ColumnKey(header)+"=note", "note:"+text+"=natural")
	}
}

func TestHarmlessColumnsAreNot(t *testing.T) {
	for _, column := range []string{
		"Lab?=No", "HPHT=FALSE", "Consignment=N", "Owned=Yes", "Memo Price=900", "Supplier=Rough & Gold Ltd", "Girdle=rough",
		"Comments=not treated", "Status=On Hold", "Availability=Guaranteed Available", "Shade=LG", "Grams=0.2", "Rough Wt=2.4",
		"Eye Clean=Yes", "Key to Symbols=Crystal, Natural", "Collection=Aurora", "荧光=微弱", "Lagerort=Tresor", "Range=G-H",
		"State=NY", "Created=2026-03-02", "Weight (g)=0.2", "Customer=Gold & Co", "Treatment=None",
		"Our Share=100%", "N/L=N", "Sold=No", "Date Sold=", "Luster=Excellent", "Brand=Example",
	} {
		header, text, _ := strings.Cut(column, "=")
		expectation{column, "A1 1.00 oval G", ""}.check(t, fmt.Sprintf("sku,ct,shape,color,%s\nA1,1,oval,G,%q", header, text))
	}
}

func TestDefaultsNeedSilence(t *testing.T) {
	checkAll(t, []expectation{
		{"stock,carat\nA1,1", "A1 1.00", ""},
		{"ct,color,clarity,Desk\n1,G,VS1,north\n2,,SI1,north", "1.00 G VS1 | 2.00 SI1", ""},
		{"ct,cut\n1,EX @stage=rough", "", "you said rough"},
		{"id,_id,ct\na1,b1,1", "a1 1.00", ""},
		{"ct,Kivi\n1,safiiri", "", "asks column:kivi[species"},
		{"ct,Kivi\n1,timantti @material=diamond", "1.00", ""},
		{"ct,Name\n1,Hauyne oval", "", "asks column:name"},
		{"ct,,sku\n1,safiiri,A1 @column:column 2=note", "A1 1.00", ""},
		{"Gewicht;Farbe;Art\n1;G;fremd", "", "asks column:art"},
		{"ct,color\n1,Blue", "", "asks species"},
		{"ct,color\n1,Blue @species=sapphire", "sapphire 1.00 blue", ""},
		{"ct,Name\n1,Ruby\n2, @species=sapphire", "ruby 1.00 | sapphire 2.00", ""},
		{"ct\n1 @species=ring", "", "one kind of stone"},
		{"ct,gem\n1,Rubin syntetyczny", "", "asks species:Rubin"},
		{"ct,gem,shape\n1,ruby,grezzo", "", "asks shape:grezzo"},
		{"ct,Rough\n1,yes\n2,no", "rough 1.00 | 2.00", ""},
		{"ct,KP No\n1,BW0001 @stage=rough", "rough 1.00", ""},
		{"Rough diamonds\nsku,ct\nA1,1", "", "asks stage"},
		{"sku,ct\nA1,1\nOn consignment:\nA2,2 @owner=not-own", "A1 1.00", "not your own"},
		{"Clarity enhanced\nsku,ct\nA1,1 @treatment=filled", "A1 1.00 F", ""},
		{"sku,Weight (g)\nA1,3.2", "", "asks species"},
		{"sku,Weight (chow)\nA1,3 @weight=Weight (chow)", "", "asks unit"},
		{"sku,Gold wt (g),Dia wt\nA1,4,0.5\n,,0.2\nA2,,1", "A1 jewelry | A2 1.00", "further parts"},
		{"ct,color,Xyz\n" + strings.Repeat("1,G,a\n", table.SamplesMax) + "1,G,consigned", "", "asks column:xyz"},
	})
}

func TestAssumptions(t *testing.T) {
	for list, want := range map[string]string{
		"sku,weight\nA1,1":                 "material? nature stage? treatment unit? pieces owner acquired?",
		"weight,color,pcs\n1,G,1":          "material nature stage treatment unit owner acquired?",
		"ct,gem,treatment\n1,rough ruby,H": "nature pieces owner acquired?",
	} {
		l, err := read(list)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, a := range l.Preview.Assumptions {
			if a.Question != nil {
				a.About += "?"
			}
			got = append(got, a.About)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q: %s, want %s", list, got, want)
		}
	}
}

// A column of natures does not outweigh a remark that says otherwise.
func TestARemarkAgainstTheNatureKeepsItsRowOut(t *testing.T) {
	for remark, want := range map[string]string{
		"man-made": "", "lab grown": "", "CVD": "", "simulant": "", "natural look, synthetic": "",
		"not synthetic": "A1 1.00 G", "eye clean": "A1 1.00 G",
	} {
		l, err := read(fmt.Sprintf("sku,ct,color,type,notes\nA1,1,G,Natural,%q", remark))
		if err != nil || rowsOf(l) != want {
			t.Errorf("%s: rows %q, want %q (%v)", remark, rowsOf(l), want, err)
		}
	}
}
