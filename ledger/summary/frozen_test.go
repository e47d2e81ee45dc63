package summary

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// These tests compare the tables behind version 1 with SPEC.md, section 22. The vectors use only some of their rows.

// row is the pattern of the second cell of a row in section 22.10.
func row(name string) string { return `### 22\.10 .*?\| ` + name + ` \| (.*?) \|` }

func specRow(t *testing.T, name string) []string {
	t.Helper()
	return strings.Split(suitetest.SpecText(t, row(name)), ", ")
}

func texts[T any](values ...T) (list []string) {
	for _, v := range values {
		list = append(list, fmt.Sprint(v))
	}
	return list
}

func TestFrozenTablesAreNotEdited(t *testing.T) {
	const want = "6b60a9d107e400c2570bf282cc6a1fdfc4a963d13e043854f5a11367f87df86e"
	table := suitetest.SpecText(t, `### 22\.10 .*?(\| stops \|.*?\|) An empty material word`)
	if got := fmt.Sprintf("%x", sha256.Sum256([]byte(table))); got != want {
		t.Errorf("the table of section 22.10 has the hash %s; a new version gets its own table", got)
	}
}

func TestFrozenCodes(t *testing.T) {
	var frozen []string
	for _, rank := range []Rank{Stop, Warning, Note} {
		for _, code := range specRow(t, rank.String()+"s") {
			if frozen = append(frozen, code); Code(code).Rank() != rank {
				t.Errorf("%s is a %s, want a %s", code, Code(code).Rank(), rank)
			}
		}
	}
	isOther := func(code string) bool { return !slices.Contains(frozen, code) }
	if got := slices.DeleteFunc(texts(Codes()...), isOther); !slices.Equal(got, frozen) {
		t.Errorf("the codes are in the order %q, want %q", got, frozen)
	}
}

func TestFrozenScales(t *testing.T) {
	for field, scale := range scales {
		suitetest.WantInSpec(t, row("scale of "+string(field)), scale...)
	}
	if want := strings.Count(suitetest.SpecText(t, `### 22\.10 (.*?) An empty material word`), "| scale of "); len(scales) != want {
		t.Errorf("there are %d scales, want %d", len(scales), want)
	}
}

func TestFrozenTiers(t *testing.T) {
	want := map[string]int{"": 0}
	species := strings.Fields(suitetest.SpecText(t, "Words of `species` from version 1: (.*?)\\."))
	for _, word := range slices.Concat(species, names[custodyv1.Material](), names[custodyv1.Metal]()) {
		want[word] = 2
	}
	for _, n := range []int{0, 1, 3, 4} {
		for _, word := range specRow(t, fmt.Sprint("tier ", n)) {
			want[word] = n
		}
	}
	for word, n := range want {
		if tier(word) != n {
			t.Errorf("%q has tier %d, want %d", word, tier(word), n)
		}
	}
}

func TestFrozenTreatments(t *testing.T) {
	suitetest.WantInSpec(t, row("usual treatments"), usualTreatments...)
	suitetest.WantInSpec(t, `If those or the part's include (\w+),`, usual)
	suitetest.WantInSpec(t, `are its codes without (\w+),`, untreated)
	var coded []string
	for _, nature := range vocabulary.Choices[custodyv1.Nature]() {
		if code, ok := natureCodes[nature]; ok {
			coded = append(coded, name(nature)+" "+code)
		}
	}
	suitetest.WantInSpec(t, row("codes of natures"), coded...)
}

func TestFrozenMiningCountries(t *testing.T) {
	for goods, mines := range map[string]func(string) bool{"diamonds": vocabulary.MinesDiamonds, "gold": vocabulary.MinesGold} {
		var countries []string
		for n := range 26 * 26 {
			if country := fmt.Sprintf("%c%c", 'A'+n/26, 'A'+n%26); mines(country) {
				countries = append(countries, country)
			}
		}
		suitetest.WantInSpec(t, row("countries that mine "+goods), countries...)
	}
}

func TestFrozenDocuments(t *testing.T) {
	var commercial []string
	for kind := range custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION + 1 {
		if kind != 0 && vocabulary.IsCommercial(kind) {
			commercial = append(commercial, name(kind))
		}
	}
	suitetest.WantInSpec(t, row("commercial documents"), commercial...)

	var certified []string
	for _, material := range append(vocabulary.Choices[custodyv1.Material](), 0) {
		for _, nature := range append(vocabulary.Choices[custodyv1.Nature](), 0) {
			for _, stage := range append(vocabulary.Choices[custodyv1.Stage](), 0) {
				if needsKimberley(rules.Matter{Material: material, Nature: nature, Stage: stage}) {
					certified = append(certified, fmt.Sprintf("%s %s %ss", name(stage), name(nature), name(material)))
				}
			}
		}
	}
	suitetest.WantInSpec(t, `after an amendment from (.*?) to anything else`, certified...)
}

func TestFrozenFields(t *testing.T) {
	quoted := regexp.MustCompile("`([a-z-]+)`")
	fieldsIn := func(text string) (fields []string) {
		for _, match := range quoted.FindAllStringSubmatch(text, -1) {
			fields = append(fields, match[1])
		}
		return fields
	}
	var fieldsOf func(table string) []string
	fieldsOf = func(table string) (fields []string) {
		rows := suitetest.SpecText(t, `\| field of `+table+` \| value \| \|---\|---\| (.*?) (\| field of |The parts of an amendment)`)
		cells := strings.Split(rows, "|")
		for i := 1; i < len(cells); i += 3 {
			if fields = append(fields, fieldsIn(cells[i])...); cells[i] == " the description " {
				fields = append(fields, fieldsOf("the description")...)
			}
		}
		return fields
	}
	want := func(what string, got []Field, want []string) {
		if !slices.Equal(texts(got...), want) {
			t.Errorf("the fields %s are %q, want %q", what, got, want)
		}
	}
	for table, all := range map[string]traits{
		"a line or loose goods": traitsOf(rules.Matter{}, nil, 0),
		"an item":               itemTraits(provenance.Record{}),
	} {
		var got []Field
		for _, trait := range all {
			got = append(got, trait.field)
		}
		want("of "+table, got, fieldsOf(table))
	}
	want("that are concealed", ownFields, fieldsIn(suitetest.SpecText(t, `- changes of (.*?);`)))
	want("that keep a concern", keptFields, fieldsIn(suitetest.SpecText(t, `or a word in a change of (.*?) \|`)))
}

func TestFrozenLimits(t *testing.T) {
	for pattern, limit := range map[string]int{
		`\| earlier names of a part \| (\d+)`:                      namesMax,
		`\| former records of a part \| (\d+)`:                     formerMax,
		`\| locations of a part \| (\d+)`:                          locationsMax,
		`\| entries for one kind of document \| (\d+)`:             issuersMax,
		`\| files of a part \| the latest (\d+)`:                   new(Summary).FilesMax(),
		`\| corrections \| the latest (\d+)`:                       correctionsMax,
		`\| warnings or notes of one code, rank and part \| (\d+)`: repeatsMax,
		`there are more than (\d+), \*pool\*`:                      chainsMax,
		"`count` exceeds (\\d+)":                                   cutLossMax,
		`the first (\d+) late alternatives`:                        provenance.LateAlternativesMax,
	} {
		suitetest.WantInSpec(t, pattern, fmt.Sprint(limit))
	}
	first := Size{1, 2}.coarse().High
	second := Size{1, first + 1}.coarse().High
	suitetest.WantInSpec(t, `raised to the first of (.*?) and 9 × 10\^15`, texts(first, second)...)
	if third := (Size{1, second + 1}).coarse().High; third != 9e15 {
		t.Errorf("the last bound of a stone is %d", third)
	}
}

func names[E vocabulary.Enum]() (list []string) {
	for _, value := range vocabulary.Choices[E]() {
		list = append(list, name(value))
	}
	return list
}

// Renaming a value changes no event, but it changes the texts of summaries. Further values may follow these.
func TestFrozenNamesOfValues(t *testing.T) {
	for _, c := range []struct {
		got  []string
		want string
	}{
		{names[custodyv1.Role](), "miner cutter dealer refiner manufacturer retailer laboratory carrier auditor"},
		{names[custodyv1.Material](), "diamond gem pearl metal other"},
		{names[custodyv1.Form](), "single counted-parcel bulk part piece"},
		{names[custodyv1.Nature](), "natural lab-grown cultured imitation composite"},
		{names[custodyv1.Stage](), "rough polished"},
		{names[custodyv1.Metal](), "gold silver platinum palladium rhodium iridium ruthenium copper zinc nickel other"},
		{names[custodyv1.Growth](), "cvd hpht flux hydrothermal flame-fusion pulled"},
		{names[custodyv1.Grade](), "premium standard"},
		{names[custodyv1.Model](), "book-and-claim mass-balance controlled-blending segregated identity-preserved"},
		{names[custodyv1.Acquisition](), "produced bought-from-non-member stock-before-joining trade-in"},
		{names[custodyv1.OriginKind](), "mined by-product recycled lab-grown grandfathered unknown farmed-in grown-in"},
		{names[custodyv1.StateOwnership](), "none minority majority unknown"},
		{names[custodyv1.DocumentKind](), "kimberley-certificate warranty grading-report origin-report assay hallmark transfer-document " +
			"due-diligence-statement self-certification g7-certificate location-at-date screening audit " +
			"source-match producer-record invoice supplier-declaration"},
		{names[custodyv1.AttestWithdrawReason](), "retracted mistake forged"},
		{names[custodyv1.DisputeGround](), "title custody identity origin nature"},
		{names[custodyv1.HoldAuthority](), "court police customs sanctions association"},
		{names[custodyv1.RecallGround](), "origin nature treatment forgery sanctions theft"},
	} {
		if !strings.HasPrefix(strings.Join(c.got, " ")+" ", c.want+" ") {
			t.Errorf("got %q, want %s", c.got, c.want)
		}
	}
}
