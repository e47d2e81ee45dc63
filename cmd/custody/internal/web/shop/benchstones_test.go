package shop

import (
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
)

func TestCutStoneLines(t *testing.T) {
	if _, err := parseCutStone("4.10 oval, 2.35 cushion, 1.05 round"); err == nil || !strings.Contains(err.Error(), "on a line of its own") {
		t.Errorf("three stones on one line: %v", err)
	}
	for line, want := range map[string]string{
		"4.10":                                "mass=4.10ct",
		"4.10 ct oval":                        "mass=4.10ct shape=oval",
		"1.02ct, round, F, VS1":               "mass=1.02ct shape=round colour=F clarity=VS1",
		"2.5/20 round":                        "mass=2.5ct count=20 shape=round",
		"6 Rough":                             "mass=6ct stage=rough",
		"4,10 oval":                           "",
		"1.10 oval, royal blue":               "",
		"4.10 oval, 2.35 cushion, 1.05 round": "",
		"1.10 oval, Blue":                     "mass=1.10ct shape=oval colour=Blue",
		"oval 4.10":                           "",
		"2/ round":                            "",
		"1 oval, F, VS1, 2":                   "",
	} {
		got, err := parseCutStone(line)
		if isRefused := err != nil; isRefused != (want == "") || !isRefused && got != want {
			t.Errorf("%q: got %q, %v, want %q", line, got, err, want)
		}
	}
}

// FuzzCutStones checks that each stone has a weight, and that no text adds a key of its own.
func FuzzCutStones(f *testing.F) {
	f.Add("4.10 oval, blue\n2.5/20 round origin=BW")
	f.Fuzz(func(t *testing.T, text string) {
		outputs, _ := parseCutStones(text)
		for _, output := range outputs {
			goods, err := typedgoods.ParseGoods(output)
			if err != nil || goods.Mass == nil || strings.Contains(output, " origin=") {
				t.Errorf("%q gives %q: %v", text, output, err)
			}
		}
	})
}
