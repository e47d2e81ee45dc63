package report_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/certificate"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/report"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestUpheldDisputeCountsUntilItIsSatisfied(t *testing.T) {
	w := provenancetest.New(t)
	w.Disputes(func(step string, id ledger.ItemID, want custodyv1.DisputeGround) {
		_, verified := w.Bundle(append([]ledger.ItemID{id}, w.Matter(id).Children...)...)
		proven, err := provenance.OfBundle(verified)
		if err != nil {
			t.Fatal(err)
		}
		tells := func(text string) bool {
			return strings.Contains(text, "upheld a dispute") && (want == 0 || strings.Contains(text, telling.Ground(want)))
		}
		for _, g := range []*provenance.Graph{w.Graph(id), proven} {
			item := g.Item(id)
			if warnings := certificate.New(item, certificate.Details{}).Warnings; slices.ContainsFunc(warnings, tells) != (want != 0) {
				t.Errorf("%s: the certificate has %q", step, warnings)
			}
			flags := report.New(g, report.Options{}, item).Flags
			if slices.ContainsFunc(flags, func(f report.Flag) bool { return f.Code == report.FlagUpheld && tells(f.Text) }) != (want != 0) {
				t.Errorf("%s: the report has %+v", step, flags)
			}
			if text := telling.OriginOf(summary.Of(item)); strings.Contains(text, "disputed") != (want == custodyv1.DisputeGround_DISPUTE_GROUND_ORIGIN) {
				t.Errorf("%s: the origin reads %q", step, text)
			}
		}
	})
}
