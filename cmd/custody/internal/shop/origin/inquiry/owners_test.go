package inquiry

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
)

const refused = "refused"

var ownerCases = map[string]string{
	OwnersExample: "[{miner BW} {cutter IN}]",
	"A mine in Peru, then a refinery (Switzerland) -> Trader: Monaco.": "[{miner PE} {refiner CH} {dealer MC}]",
	"pearl farm in Japan, consumer in the United States":               "[{ JP} {consumer US}]",
	"unknown": "[]",
	"dealer in Hong Kong; dealer in UAE; maker in Turkey": "[{dealer HK} {dealer AE} {manufacturer TR}]",
	"various":                        refused,
	"cutter in":                      refused,
	"India":                          refused,
	"miner in Africa":                refused,
	"miner in Congo":                 refused,
	"miner in SA":                    refused,
	"miner in Botswana?":             refused,
	"miner in Botswana or Canada":    refused,
	"miner in Botswana, Canada":      refused,
	"probably a cutter in India":     refused,
	"Example in India":               refused,
	"cutter in India (Example Gems)": refused,
	strings.Repeat("dealer in India;", OwnersMax+1): refused,
}

func TestOwnersAreNeverGuessed(t *testing.T) {
	for text, want := range ownerCases {
		if got, err := parseOwners(text); (err != nil) != (want == refused) || err == nil && fmt.Sprint(got) != want {
			t.Errorf("%q: %v, %v; want %s", text, got, err, want)
		}
	}
}

func TestFarmedOrGrown(t *testing.T) {
	const pearl, stone = Cultured + "pearl", LabGrown + "ruby"
	for _, c := range []struct {
		material string
		reply    Reply
		want     string
	}{
		{pearl, Reply{GrownIn: "Japan"}, "farmed in Japan"},
		{pearl, Reply{Countries: "Japan"}, "farmed in Japan"},
		{pearl, Reply{Source: "farmed"}, "origin unknown"},
		{pearl, Reply{GrownIn: "Asia"}, refused},
		{pearl, Reply{GrownIn: "Japan", Countries: "China"}, refused},
		{pearl, Reply{Source: "unknown", GrownIn: "Japan"}, refused},
		{"pearl", Reply{Source: "farmed"}, refused},
		{"pearl", Reply{Countries: "Bahrain"}, "harvested in Bahrain"},
		{stone, Reply{Countries: "grown in India/China"}, "laboratory-grown in China or India"},
		{stone, Reply{Countries: "India"}, refused},
		{stone, Reply{Source: "mined", GrownIn: "India"}, refused},
		{"ruby", Reply{Source: "synthetic", GrownIn: "Asia", Owners: "various"}, "laboratory-grown"},
	} {
		if got, err := c.reply.Parse(c.material); (err != nil) != (c.want == refused) || err == nil && got.Of(c.material) != c.want {
			t.Errorf("%+v: %v, %v", c, got, err)
		}
	}
}

func FuzzOwners(f *testing.F) {
	for text := range ownerCases {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		owners, _ := parseOwners(text)
		for i, o := range (Origin{Owners: owners}).Past().GetOwners() {
			if !ledger.IsCountry(o.Country) || (o.Role != 0 || o.Consumer) != (owners[i].Role != "") {
				t.Errorf("%q gives %v", text, o)
			}
		}
	})
}
