package stocklist

import (
	"maps"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func editedPiece(t testing.TB) *custodyv1.ItemRegister {
	g, err := typedgoods.Fields{"is": "form=piece", "acquired": "produced"}.Registration("gold 18k 4g origin=PE",
		"material=diamond nature=natural stage=polished mass=1ct origin=BW", "material=pearl nature=cultured mass=5ct origin=unknown")
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func TestEditKeepsLinesInPlace(t *testing.T) {
	before := editedPiece(t)
	g, err := typedgoods.Edit(before, typedgoods.Values{"1.material": "", "4.material": "steel", "4.weight": "2g"}, false)
	if v := typedgoods.ValuesOf(g); err != nil || v["1.material"] != "base metal" || v["weight"] != "3.2 g" ||
		!proto.Equal(g.Bill[1], before.Bill[1]) || !proto.Equal(g.Bill[2], before.Bill[2]) {
		t.Errorf("got %v, %v", g, err)
	}
	for _, bad := range []typedgoods.Values{{"metal": "gold"}, {"4.weight": "1g"}, {"1.material": "gold plated"}, {"2.weight": "1"}, {"weight": "1g"}} {
		if _, err := typedgoods.Edit(before, bad, false); err == nil {
			t.Errorf("accepted %v", bad)
		}
	}
}

func FuzzEdit(f *testing.F) {
	f.Add(uint8(3), "gold750/silver125", uint8(40), "BW: 0.5ct, CA: 0.5ct")
	f.Add(uint8(9), "", uint8(21), "9000000kg")
	g := editedPiece(f)
	names := slices.Sorted(maps.Keys(typedgoods.ValuesOf(g)))
	f.Fuzz(func(t *testing.T, a uint8, first string, b uint8, second string) {
		edited, err := typedgoods.Edit(g, typedgoods.Values{names[int(a)%len(names)]: first, names[int(b)%len(names)]: second}, false)
		if _, rejection := typedgoods.Rejection(edited); err != nil || rejection != nil {
			return
		}
		if again, err := typedgoods.Edit(edited, typedgoods.ValuesOf(edited), false); err != nil || !proto.Equal(again, edited) {
			t.Errorf("its own values change %v to %v: %v", edited, again, err)
		}
	})
}

func TestListsSayWhereGoodsWereCultivated(t *testing.T) {
	for content, want := range map[string]string{
		"Stock,Shape,Carat,Nature,Origin\nA,Round,1,lab grown,grown in India":                        "grown in India",
		"Stock,Shape,Carat,Nature,Origin,Grown in\nA,Round,1,lab grown,,India":                       "grown in India",
		"Stock,Shape,Carat,Nature,Origin\nA,Round,1,lab grown,India":                                 "",
		"SKU,Metal,Stone 1,Stone 1 Origin\nA,14K gold,cultured pearl,farmed in Japan":                "farmed in Japan",
		"SKU,Metal,Stone,Farmed in\nA,14K gold,cultured pearl,Japan":                                 "farmed in Japan",
		"Stock,form,bill\nA,piece,\"gold 585 3 g; 1 cultured pearl 2 ct, farmed in China or Japan\"": "farmed in China/Japan",
		"Stock,form,bill\nA,piece,\"gold 585 3 g; 2 laboratory-grown diamond 1 ct, grown in India\"": "grown in India",
	} {
		l, err := read(content, "acquired=produced")
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for row := range l.Rows() {
			v := typedgoods.ValuesOf(row.Register)
			got = append(got, v["origin"]+v["1.origin"]+v["2.origin"])
		}
		if !slices.Equal(got, []string{want}) {
			t.Errorf("%s: got %q, want %q\n%s", content, got, want, rowsOf(l))
		}
	}
}
