package features

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/papers"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	. "github.com/custodyledger/custodyledger/cmd/custody/internal/shoptest"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// wantOnPapers checks whether each paper of an item has a term.
func (s store) wantOnPapers(number, term string, want bool) {
	s.t.Helper()
	l := s.item(number)
	c := s.certificate(l.ID)
	product := Must(s.Papers.OriginList(s.t.Context(), papers.OriginListRequest{Search: number, NoLinks: true})).Products[0]
	texts := map[string]string{
		"tag":         Must(s.Papers.Tags(papers.TagsRequest{Items: []ledger.ItemID{l.ID}}))[0].Name,
		"certificate": c.Title + book.JSONText(c.Notes), "web shop": product.Name + product.Text,
		"invoice": Must(l.ForPaper()).InvoiceName(Must(l.ShopNotes())),
	}
	for paper, text := range texts {
		if strings.Contains(strings.ToLower(text), strings.ToLower(term)) != want {
			s.t.Errorf("%s: the %s has %q; want %q there: %t", number, paper, text, term, want)
		}
	}
}

func (s store) registersTyped(number string, fields typedgoods.Fields) {
	fields["acquired"], fields["nature"] = "stock-before-joining", "natural"
	typed := Must(registry.ParseRegistration(fields))
	typed.Stock = number
	s.Do(s.Registry.PlanRegistration(s.t.Context(), typed))
}

func TestPapersSayThatAWeightIsApproximate(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	s.imports("SKU,Name,Metal,Stones,Gross weight (g)\n" + // made up
		"A-1,Ring,14K,diamonds 1/2 ctw,4\nA-2,Band,14K,diamonds approx. 0.25 ctw,4\n" +
		"A-3,Ring size 6 1/2,14K,diamonds 0.50 ctw,4\nA-4,Chain,14K,,approx. 4.2\n")
	s.imports("SKU,Name,Metal,Dia Wt\nB-1,Pendant,14K,3/4\n")
	s.imports("SKU,Gem,Carat\nC-1,Ruby,1 1/2\nC-2,Ruby,~0.8\nC-3,Ruby,0.75\n")
	s.registersTyped("D-1", typedgoods.Fields{"carat": "3/4"})
	for _, number := range []string{"A-1", "A-2", "B-1", "C-1", "C-2", "D-1"} {
		s.wantOnPapers(number, "stone weight approximate", true)
	}
	s.wantOnPapers("A-4", "item weight approximate", true)
	s.wantOnPapers("A-3", "approximate", false)
	s.wantOnPapers("C-3", "approximate", false)
}

func TestPapersGiveTheKaratOfAPlating(t *testing.T) {
	s := newStore(t)
	s.imports("SKU,Name,Metal\nA-1,Chain,14K gold filled\nA-2,Ring,18K HGE\nA-3,Cuff,18K gold washed\n" + // made up
		"A-4,Gold filled chain,14/20 GF\nA-5,Bangle,gold plated\n")
	s.imports("SKU,Name,Metal,Karat\nB-1,Chain,gold filled,12K\n")
	for number, want := range map[string]string{
		"A-1": "14K gold filled", "A-2": "18K gold plated", "A-3": "18K gold plated", "A-4": "14K gold filled", "B-1": "12K gold filled",
	} {
		s.wantOnPapers(number, want, true)
	}
	s.wantOnPapers("A-5", "K gold", false)
}

func TestMisnomersAreNeitherRecordedNorPrinted(t *testing.T) {
	suitetest.NeedLong(t)
	s := newStore(t)
	s.imports("SKU,Name,Metal,Stones\nA-1,Green amethyst ring,14K,green amethyst 2 ct\n" + // made up
		"A-2,Yellow emerald ring,14K,yellow emerald 2 ct\nA-3,14K yellow emerald ring,14K,emerald 2 ct\n")
	s.imports("SKU,Gem,Color,Carat\nB-1,Green Amethyst,,2\nB-2,Amethyst,Green,3\nB-3,Yellow Emerald,,2\nB-4,Amethyst,Purple,3\n")
	s.registersTyped("C-1", typedgoods.Fields{"carat": "2", "material": "gem", "species": "green amethyst"})
	s.registersTyped("C-2", typedgoods.Fields{"carat": "2", "material": "gem", "species": "emerald", "colour": "yellow"})
	for number, want := range map[string]string{
		"A-1": "quartz", "A-2": "beryl", "A-3": "emerald", "B-1": "quartz", "B-2": "quartz", "B-3": "beryl", "B-4": "amethyst",
		"C-1": "quartz", "C-2": "beryl",
	} {
		if got := s.item(number).Description; !strings.Contains(got, want) {
			t.Errorf("%s is recorded as %s, want %s", number, got, want)
		}
		if want == "quartz" || want == "beryl" {
			s.wantOnPapers(number, "amethyst", false)
			s.wantOnPapers(number, "emerald", false)
		}
	}
}

// Release 0.7.0 recorded a misnomer as it was listed.
func TestMisnamedStoneOfAnEarlierReleaseIsFoundAgain(t *testing.T) {
	s := newStore(t)
	for _, number := range []string{"A-1", ""} {
		goods := Must(typedgoods.Fields{"carat": fmt.Sprint(2 + len(number)), "material": "gem", "species": "amethyst", "nature": "natural", "acquired": "stock-before-joining"}.Registration())
		goods.Description.Colour = "green"
		r := registry.Registration{Goods: goods}
		r.Stock = number
		s.Do(s.Registry.PlanRegistration(t.Context(), r))
	}
	i := s.plan("SKU,Gem,Carat\nA-1,Green Amethyst,5\n,Green Amethyst,2\n")
	WantEqual(t, "unchanged rows", i.Plan.Unchanged, 2)
	WantEqual(t, "warning", i.List.Preview.Warnings[0].Code, stockimport.RecordedUnderMisnomer)
}

func TestUnreadCountNeedsADecision(t *testing.T) {
	s := newStore(t)
	open := func(count string) *stockimport.Import {
		list := fmt.Sprintf("Lot,Stone,Shape,Left Pcs,Cts\nU-1,Garnet,Oval,%[1]s,9.60\nU-2,Topaz,Pear,%[1]s,4.10\n", count)
		file := Must(stocklist.Open("made-up.csv", []byte(list), nil))
		answers := dialog.Answers{dialog.KeyNature: "natural"}
		i := Must(stockimport.ReadImport(s.Book, stockimport.ImportRequest{File: file, Answers: answers, Attended: true, Recall: true}))
		Must(i.ProposeMapping())
		return i
	}
	isAsked := func(count string) bool {
		return slices.ContainsFunc(open(count).ListQuestions(), func(q stockimport.ListQuestion) bool { return q.Key == dialog.MeaningKey(4) && q.IsDue() })
	}
	WantEqual(t, "asked about counts of 30", isAsked("30"), true)
	WantEqual(t, "asked about counts of 1, since the mapping also holds for later lists", isAsked("1"), true)

	empty := open("")
	Must(0, s.Intake.PlanImport(t.Context(), empty, stockimport.ImportOptions{}))
	Must(s.Intake.CommitImport(t.Context(), empty, stockimport.ImportOptions{}))
	WantEqual(t, "asked once a later list fills the column", isAsked("30"), true)
}
