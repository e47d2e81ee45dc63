package dealer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestTypedSlips(t *testing.T) {
	t.Parallel()
	m := newMarket(t)
	s := m.open(m.Dealer())
	plan := func(carat, report string) *Plan {
		fields := stocklist.Fields{"carat": carat, "lab": "IGI", "report": report, "nature": "natural", "acquired": "trade-in"}
		return must(s.PlanRegistration(t.Context(), must(ParseRegistration(fields))))
	}
	if w := plan("1.07", "lg 612345679").Warnings; len(w) != 1 || w[0].Code != stocklist.GrownReport || w[0].Routine {
		t.Errorf("natural with an LG report: %v", w)
	}
	if w := plan("107", "612345679").Warnings; len(w) != 1 || w[0].Field != "carat" || !w[0].Routine {
		t.Errorf("107 ct: %v", w)
	}

	item := s.do(plan("1.15", "612345679"), nil)
	s.do(s.PlanBorder(t.Context(), item, Crossing{From: "BE", To: "US", HSCode: "7102.39.0050"}))
	weight := must(stocklist.Portion("1.25ct"))
	p := must(s.PlanDocument(t.Context(), item, Document{
		Kind: custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE, SHA256: make([]byte, 32),
		Claims: []string{"origin:documented"}, Quantity: weight, Drawn: weight,
	}))
	if !strings.Contains(fmt.Sprint(p.Obstacle), "weigh 1.15 ct, not 1.25 ct") {
		t.Errorf("a document for more than the stone: %v", p.Obstacle)
	}
}
