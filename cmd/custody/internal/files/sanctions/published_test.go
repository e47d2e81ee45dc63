package sanctions

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/screen"
)

// published reads a folder with OFAC's files of 2021, and aliases of 2022 or later.
func published(t *testing.T) *List {
	dir := cmp.Or(os.Getenv("CUSTODY_OFAC_DIR"), "../../../../../../shared/data/ofac-sdn")
	files, err := Open(dir)
	if err != nil {
		t.Skip("set CUSTODY_OFAC_DIR to a folder with OFAC's files:", err)
	}
	lists, _, err := Read(Source{Files: files}, today)
	return must(lists, err)[0]
}

func TestPublishedList(t *testing.T) {
	w := Watchlist(published(t))
	for name, entry := range map[string]string{
		"Minerven": "26523", "Myanmar Ruby Enterprise": "31135", "Myanma Gems Enterprise": "31651", "Myanmar Pearl Enterprise": "31692",
		"African Gold Refinery": "32791", "Alrosa": "34644", "Alrosa PJSC": "34644", "АК «АЛРОСА» (ПАО)": "34644", "Minervén, C.A.": "26523",
	} {
		if got := w.Check(name); len(got) == 0 || got[0].Entry != entry || !got[0].Exact {
			t.Errorf("%s: %+v", name, got)
		}
	}
	if got := w.Check("Myanma Gem Enterprises"); len(got) != 1 || got[0].Entry != "31651" {
		t.Errorf("one decision should do: %+v", got)
	}
	for want, names := range map[screen.Verdict][]string{
		screen.Undetermined: {
			"Myanma Gem Enterprises", "Alrossa", "Al Rosa", "Alrosa Diamonds", "Alrosa Belgium NV", "Alrosa-Nyurba", "Minervin",
			"Minerven Gold", "Myanmar Gems Trading", "Myanmar Rubies Enterprise", "Africa Gold Refinery", "African Gold Refiners", "Gertler Diamonds",
			"Mbada Gems", "Myanmar Pearls Enterprize", "African Gold Refinary",
		},
		screen.Clear: {
			"Ruby Enterprises", "Gold Refinery Ltd", "Pearl Enterprise", "Gems Enterprise", "Myanmar Teak House", "Debswana", "De Beers",
			"Rio Tinto", "Valcambi", "Rand Refinery", "Gemfields", "Asian Gold Refinery", "Rosa Mining",
		},
	} {
		for _, name := range names {
			if got := verdict(w, name); got != want {
				t.Errorf("%s: %s: %+v", name, got, w.Check(name))
			}
		}
	}
}

// ordinaryNames makes up names of jewelry businesses from common surnames, places and words.
func ordinaryNames(seed uint64, count int) (names []string) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(words string) string {
		all := strings.Split(words, ",")
		return all[random.IntN(len(all))]
	}
	const (
		surnames = "Smith,Miller,Brown,Wilson,Taylor,Cohen,Goldberg,Friedman,Rosenthal,Katz,Shah,Mehta,Patel,Jain,Kothari,Sharma,Chen,Wong," +
			"Chow,Kim,Tanaka,Nguyen,Müller,Schmidt,Weber,Dubois,Moreau,Rossi,Bianchi,García,Martínez,López,Silva,Peeters,Janssens,Haddad," +
			"Khan,Yilmaz,Petrosyan,Ivanov,Novak,Andersson,O'Brien,Murphy,Okafor,Perera"
		images = "Royal,Golden,Blue Sky,Aurora,Phoenix,Harbour,Sunrise,Crescent,Heritage,Eternal,Radiant,Evergreen,Meridian,Summit,Lotus," +
			"Orchid,Willow,Northern Star,Silver Moon,Venus,Apollo,Atlas,Liberty,Pioneer,Unique,Supreme,Bella,Stella,Elegant,Diamond,Pearl,Ruby"
		places = "Antwerp,Mumbai,Jaipur,Bangkok,Hong Kong,Dubai,London,Boston,Chicago,Denver,Toronto,Vicenza,Pforzheim,Ceylon,Swiss,African,Pacific,Texas"
		trades = "Jewelers,Jewellery,Fine Jewelry,Gems,Diamonds,Gold,Goldsmiths,Pearls,Gems & Jewellery,Diamond Trading,Precious Metals," +
			"Refining,Findings,Casting,Exports,Impex,Enterprises,Designs,Mining,Watches,& Sons,Brothers,Bullion,Stones"
		forms = ",,,Ltd,LLC,Inc.,GmbH,BV,Pvt. Ltd.,& Co.,S.p.A.,DMCC"
	)
	for range count {
		start := []string{pick(surnames), pick(surnames), pick(images), pick(images), pick(places),
			pick(surnames) + " & " + pick(surnames), pick(places) + " " + pick(images)}[random.IntN(7)]
		names = append(names, strings.TrimSpace(start+" "+pick(trades)+" "+pick(forms)))
	}
	return names
}

func TestFewFalseAlarmsOnThePublishedList(t *testing.T) {
	suitetest.NeedLong(t)
	w := Watchlist(published(t))
	for seed := range uint64(2) {
		names := ordinaryNames(seed, 500)
		var alarms []string
		flagged := 0
		for _, name := range names {
			if got := w.Check(name); len(got) > 0 {
				alarms = append(alarms, fmt.Sprintf("%s (%s)", name, got[0].Listed))
			}
			if verdict(w, name) == screen.Flagged {
				flagged++
			}
		}
		t.Logf("%d of %d names match, %d exactly: %s", len(alarms), len(names), flagged, strings.Join(alarms, "; "))
		if len(alarms) > len(names)*6/100 || flagged > 2 {
			t.Error("too many false alarms")
		}
	}
}

// Two letters in the longest word of each listed name are swapped.
func TestTypingErrorsOnThePublishedList(t *testing.T) {
	suitetest.NeedLong(t)
	l := published(t)
	w := Watchlist(l)
	tried, caught := 0, 0
	for i, entry := range l.entries() {
		longest := ""
		for word := range strings.FieldsSeq(entry.Names[0]) {
			if len(word) > len(longest) {
				longest = word
			}
		}
		if i%20 != 0 || len(longest) < 6 {
			continue
		}
		typed := strings.Replace(entry.Names[0], longest, longest[:2]+longest[3:4]+longest[2:3]+longest[4:], 1)
		if tried++; verdict(w, typed) != screen.Clear {
			caught++
		} else {
			t.Log("missed:", typed)
		}
	}
	if t.Logf("%d of %d caught", caught, tried); caught < tried*95/100 {
		t.Error("too many are missed")
	}
}
