package tradeform

import (
	"strings"
	"testing"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestPointsOfTheUSStatement(t *testing.T) {
	for _, c := range []struct {
		owner, mined, exported string
		stolen                 bool
		want                   summary.Code
		rank                   summary.Rank
	}{
		{owner: "TH", mined: "BW", want: OriginStated, rank: summary.Note},
		{owner: "TH", want: OriginUnknown, rank: summary.Note},
		{owner: "TH", mined: "RU", want: MinedInRussia, rank: summary.Warning},
		{owner: "TH", mined: "BW RU", want: MaybeRussian, rank: summary.Warning},
		{owner: "TH", mined: "BW", exported: "RU", want: ExportedFromRussia, rank: summary.Warning},
		{owner: "RU", mined: "BW", want: BusinessInRussia, rank: summary.Warning},
		{owner: "TH", mined: "RU", stolen: true, want: summary.Stolen, rank: summary.Stop},
	} {
		w := pt.NewVersion3(t)
		maker, shop := w.Admit(custodyv1.Role_ROLE_DEALER, c.owner), w.Admit(custodyv1.Role_ROLE_RETAILER, "US")
		origin := pt.Unknown(pt.Carat)
		if c.mined != "" {
			origin = pt.Mined(pt.Carat, strings.Fields(c.mined)...)
		}
		piece := pt.Piece(pt.GoldLine(0), pt.DiamondLine(pt.Carat, custodyv1.Nature_NATURE_NATURAL, origin))
		piece.ExportedFrom = c.exported
		ring := w.Make(maker, piece)[0]
		w.Pass(ring, maker, shop, custodyv1.Mode_MODE_SALE)
		if c.stolen {
			w.Do(shop, &custodyv1.Incident{Item: w.Ref(ring), Kind: custodyv1.IncidentKind_INCIDENT_KIND_STOLEN})
		}
		g := w.Graph(ring)
		s := summary.Of(g.Item(ring))
		s.Concerns = s.Concerns.With(summary.Concern{Code: summary.SupplierListed}) // private, so never a point
		for _, kind := range []Kind{USJewelry, EUOrigin} {
			d, err := Fill(kind, g, g.Subjects, Details{Summaries: summary.Known{ring: s}})
			if err != nil {
				t.Fatal(err)
			}
			if kind == USJewelry && c.rank == summary.Note {
				if len(d.Points) > 0 {
					t.Errorf("advice on mining: %v", d.Points)
				}
				continue
			}
			first := d.Points[0]
			if first.Code != c.want || first.Rank != c.rank || first.Item != ring.String() {
				t.Errorf("%s, %+v: the first point is %s, a %s", kind, c, first.Code, first.Rank)
			}
			var page, text strings.Builder
			if err := d.HTML(&page); err != nil {
				t.Fatal(err)
			}
			d.Text(&text)
			signed, _, _ := strings.Cut(text.String(), "Signature")
			filed := c.rank > summary.Note
			if strings.Contains(page.String(), "data-concern=") != filed || strings.Contains(signed, first.Text) != filed {
				t.Errorf("%s: %s should be filed: %t", kind, c.want, filed)
			}
		}
	}
}
