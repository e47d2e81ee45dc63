package declaration

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/browsertest"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/web/check"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The document tells its reader to compare its totals with the check page.
func TestCheckPageHasTheDocumentsTotals(t *testing.T) {
	b, w := browsertest.New(t), newIssuer(pt.NewVersion5(t))
	const gold, silver, other = custodyv1.Metal_METAL_GOLD, custodyv1.Metal_METAL_SILVER, custodyv1.Metal_METAL_OTHER
	recycled := func(metal custodyv1.Metal, grams uint64) *custodyv1.OriginComponent {
		return pt.Of(metal, pt.Recycled(grams*pt.Gram))
	}
	grown := pt.Diamond(custodyv1.Nature_NATURE_LAB_GROWN, pt.Mined(pt.Carat, "IN"))
	grown.Origin[0].Kind = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
	listed := pt.Metal(custodyv1.Form_FORM_SINGLE, recycled(gold, 100))
	listed.OutsideIds = []*custodyv1.OutsideId{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: "URALELECTROMED", Number: "A1"}}
	ids := []ledger.ItemID{w.ring("CA")}
	for _, goods := range []*custodyv1.ItemRegister{
		pt.Metal(custodyv1.Form_FORM_BULK, recycled(gold, 75), recycled(silver, 10), recycled(other, 15)),
		pt.Metal(custodyv1.Form_FORM_BULK, recycled(silver, 500)),
		pt.Gem("sapphire", "round", pt.Mined(pt.Carat, "LK", "MG")), pt.Gem("other", "round", pt.Mined(pt.Carat, "BR")),
		pt.Rough(pt.Mined(pt.Carat, "BW")), grown, listed,
	} {
		ids = append(ids, w.Make(w.shop, goods)...)
	}
	proof := w.signed(w.draft(ids...))
	var want []string
	for _, total := range proof.Totals {
		material := cmp.Or(total.plainName, total.Material)
		want = append(want, telling.Capital(material)+" | "+telling.Capital(total.OriginText())+" | "+total.Mass.String())
	}

	b.Show(check.Offline(w.ID))
	b.Choose("Proof file", ArchiveFile, fileOf(proof, ArchiveFile))
	b.Shows("Totals")
	got := browsertest.Eval[[]string](b, `() => {
		const card = [...document.querySelectorAll('section.card')].find(card => card.querySelector('h2').textContent === 'Totals');
		return [...card.querySelectorAll('li')].map(row => [...row.querySelectorAll('p:first-child, b, small')].map(cell => cell.textContent).join(' | ').replaceAll('\u00a0', ' '));
	}`)
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("the page has\n%s\nand the document\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	b.Shows("Warning: the record names URALELECTROMED as the maker of the gold")
	b.Hides("No theft")
	b.Inspect("check-declaration-totals")
}
