package stocklist

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/terms"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// All lists in this file are made up.

const wordTables = "../../value/parse/tables"

func TestSurfacesAndLooksAreNotRecordedAsTheMaterial(t *testing.T) {
	t.Parallel()
	const (
		metal  = "Name,Metal,Stones\nRing,"
		stones = "Name,Metal,Stones\nPin,Sterling silver,"
		pieces = "rows=pieces"
	)
	checkOutcomes(t, [][3]string{
		{metal + "18K gold finish,None", pieces, "piece: base metal ?; gold ?"},
		{metal + "stainless steel with 18K gold finish,None", pieces, "piece: base metal ?; gold ?"},
		{metal + "14K gold on sterling silver,None", pieces, "piece: silver 925 ?; gold ?"},
		{metal + "18K gold tone,None", pieces, "piece: other parts unknown #may-be-color #no-metal #unused-cell"},
		{metal + "3 micron 18K gold,None", pieces, "piece: other parts unknown #no-metal #unused-cell"},
		{metal + "Oxidized sterling silver,None", pieces, "piece: silver 925 ?"},
		{metal + "14K gold polished finish,None", pieces, "piece: gold 585 ?"},
		{"Name,Metal,Stones\nGold Serene Ring,14K gold,None", pieces, "piece: gold 585 ?"},
		{"Name,Metal,Stones\nSilver Buffalo Pendant,Sterling silver,None", pieces, "piece: silver 925 ?"},
		{"Name,Metal,Stones\nBuffalo Silver Pendant,Sterling silver,None", pieces, "piece: silver 925 ? #unknown-words"},
		{"Name\nFaux 18K gold ring", pieces, "piece: other parts unknown #hedged #no-metal"},
		{"Name\nRuby pendant on 14K gold chain", pieces, "piece: gold 585 ?; natural ruby ?"},
		{stones + "Sapphire-colored stones", pieces, "piece: silver 925 ?; other gem ?, nature unknown; other parts unknown #hedged"},
		{stones + "Peach colored sapphire", pieces, "piece: silver 925 ?; natural sapphire ?"},
		{"Stone,Carat\nRuby-colored,1", "rows=stones", "bad:2:1"},
		{"Name,Carat\nDiamond look stone,1", "rows=stones", "bad:2:1"},
		{"Name,Carat\nDiamond color G,1", "rows=stones", "single 0.2 natural diamond"},
	})
}

func TestAnswersMayNotNameALook(t *testing.T) {
	t.Parallel()
	for _, answer := range []string{"metal=18K gold tone", "metal=silver effect", "unnamed-metal=18K gold look", "group-stone.side=ruby-colored stones", "species=ruby colored"} {
		if _, err := read("SKU,Name\nA,Ring", answer); err == nil {
			t.Errorf("%s is accepted", answer)
		}
	}
}

// spellingsOf returns the spellings of a table by their groups.
func spellingsOf(t *testing.T, name string) map[string][]string {
	groups := map[string][]string{}
	for group, spellings := range parse.Entries(readFile(t, filepath.Join(wordTables, name+".txt"))) {
		groups[group] = append(groups[group], spellings...)
	}
	return groups
}

// keysOf returns the keys of all meanings and spellings of some tables.
func keysOf(t *testing.T, names ...string) map[string]bool {
	keys := map[string]bool{}
	for _, name := range names {
		for meaning, spellings := range spellingsOf(t, name) {
			for _, spelling := range append(spellings, meaning) {
				keys[parse.Key(spelling)] = true
			}
		}
	}
	return keys
}

// harmlessWords returns a test of whether harmless.txt allows a word where the words of some of its groups are barred.
func harmlessWords(t *testing.T, endings []string, barredGroups ...string) func(word string) bool {
	groups := spellingsOf(t, "harmless")
	listed, barred := keysOf(t, append(groups["tables"], "harmless")...), map[string]bool{}
	for _, group := range append(barredGroups, "?") {
		for _, spelling := range groups[group] {
			barred[parse.Key(spelling)] = true
		}
	}
	return func(word string) bool {
		key := parse.Key(word)
		stems := []string{key}
		for _, ending := range endings {
			if stem, ok := strings.CutSuffix(key, ending); ok && len(stem) > 2 {
				stems = append(stems, stem, stem+"e", stem[:len(stem)-1])
			}
		}
		_, isCountry := parse.Country(word)
		isListed := slices.ContainsFunc(stems, func(stem string) bool { return listed[stem] && !barred[stem] })
		return len(key) == 1 || isCountry && len(key) > 2 || isListed && !barred[key]
	}
}

// wordsToTry returns every spelling of the reader's tables, and some words that no table has.
func wordsToTry(t *testing.T) []string {
	all := map[string]bool{"zorvik": true, "glimmerine": true, "foil": true, "esque": true, "lined": true, "cased": true, "topped": true}
	paths, err := filepath.Glob(filepath.Join(wordTables, "*.txt"))
	if err != nil || len(paths) == 0 {
		t.Fatal("no tables", err)
	}
	for _, path := range paths {
		for _, spellings := range spellingsOf(t, strings.TrimSuffix(filepath.Base(path), ".txt")) {
			for _, spelling := range spellings {
				isWord := len(parse.Key(spelling)) > 1 && !strings.ContainsAny(spelling, `0123456789"`)
				if isWord {
					all[strings.ToLower(strings.Trim(spelling, "*"))] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// TestNoWordBesideAPreciousMaterialIsSkipped puts each word before and after a material. A word is skipped if its row is
// sure, and records just what the row without the word does.
func TestNoWordBesideAPreciousMaterialIsSkipped(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	all := wordsToTry(t)
	for _, c := range []struct{ header, row, kind, material, barredAfter string }{
		{"Name,Metal,Stones", `Ring,"%s",None`, "pieces", "18K gold", "not-after-metal"},
		{"Name,Materials", `Ring,"%s"`, "pieces", "sterling silver", "not-after-metal"},
		{"Name", `"Ring, %s"`, "pieces", "platinum", "not-after-metal"},
		{"Name,Metal,Stones", `"Ring, %s",18K gold,None`, "pieces", "18K gold", "not-after-metal"},
		{"Name,Metal,Stones", `Ring,18K gold,"%s"`, "pieces", "ruby", "not-after-stone"},
		{"Name,Metal", `"Ring, %s",18K gold`, "pieces", "diamond", "not-after-stone"},
		{"Stone,Carat", `"%s",1`, "stones", "sapphire", "not-after-stone"},
		{"Name,Carat", `"%s",1`, "stones", "ruby", "not-after-stone"},
	} {
		t.Run(c.header+"/"+c.material, func(t *testing.T) {
			t.Parallel()
			endings := []string{"s", "es", "ing", "ly", "er", "ness"}
			isHarmlessAfter := harmlessWords(t, endings, "only-before", c.barredAfter)
			isHarmlessBefore := harmlessWords(t, append(endings, "ed", "d"))
			texts := []string{c.material}
			for _, word := range all {
				parts := parse.Words(word) // of a phrase, only one word stands beside the material
				isNothingNew := func(word string) bool { return saysOnlyTheSame(word, c.row+" "+c.material) }
				if first, last := parts[0], parts[len(parts)-1]; isNothingNew(word) || isNothingNew(first) || isNothingNew(last) {
					continue
				}
				if !isHarmlessBefore(word) && !isHarmlessBefore(parts[len(parts)-1]) {
					texts = append(texts, word+" "+c.material, word+"-"+c.material)
				}
				if !isHarmlessAfter(word) && !isHarmlessAfter(parts[0]) {
					texts = append(texts, c.material+" "+word, c.material+"-"+word)
				}
			}
			var skipped []string
			for chunk := range slices.Chunk(texts[1:], 2000) {
				// The rows without a word come first, so that the columns are proposed as in an ordinary list.
				const plainRows = 200
				chunk = append(slices.Repeat(texts[:1], plainRows), chunk...)
				list := []string{"SKU," + c.header}
				for i, text := range chunk {
					list = append(list, fmt.Sprintf("S-%d,"+c.row, i, text))
				}
				var plain *readout.Row
				for row := range mustReadMapped(t, strings.Join(list, "\n"), "rows="+c.kind).Rows() {
					if row.Line == 2 {
						plain = row
					}
					isAsWithout := plain != nil && row.Register.String() == plain.Register.String() && row.Plating == plain.Plating
					if row.Line > plainRows+1 && row.Materials.Sure() && isAsWithout {
						skipped = append(skipped, chunk[row.Line-2])
					}
				}
				if plain == nil || !plain.Materials.Sure() {
					t.Fatalf("the row without a word is not read, or not sure: %+v", plain)
				}
			}
			if skipped != nil {
				t.Errorf("%d of %d words are skipped: %q", len(skipped), len(texts), skipped)
			}
		})
	}
}

// saysOnlyTheSame reports whether a word is another name of a material that a row has, or says that it is natural.
func saysOnlyTheSame(word, row string) bool {
	if metals := parse.MergeMetals(parse.Metals(word)); len(metals) == 1 {
		own := parse.MergeMetals(parse.Metals(row))
		isColorOfStone := parse.Stones(row) != nil && metals[0] == parse.Alloy{Metal: terms.Silver}
		return isColorOfStone || own != nil && !metals[0].Plating && metals[0].Metal == own[0].Metal
	}
	stones, own := parse.Stones(word), parse.Stones(row)
	isSameStone := len(stones) == 1 && own != nil && stones[0].Nature == 0 &&
		(stones[0].SameKind(own[0]) || stones[0].Species == "" && stones[0].Material == terms.Gem) && !strings.HasPrefix(word, "colo")
	return isSameStone || parse.Mentions(word) == parse.Mentions("natural")
}
