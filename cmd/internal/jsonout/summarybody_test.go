package jsonout

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func TestSummaryBody(t *testing.T) {
	origin := func(country, earlier string) summary.Origin {
		return summary.Origin{
			Source:  rules.Source{Kind: custodyv1.OriginKind_ORIGIN_KIND_BY_PRODUCT, Countries: country},
			Earlier: provenance.Mentions{Countries: []string{earlier}},
		}
	}
	payload, err := signed.Encode(signed.Head{Version: 1, Size: 1}, &summary.Summary{
		Status: rules.Live,
		Matter: rules.Matter{Material: custodyv1.Material_MATERIAL_DIAMOND, Mass: 202_000, EqualPieces: true},
		Parts: []summary.Part{{
			Origins: []summary.Origin{origin("BW", "CA"), origin("CA", "BW")}, // the second is signed as same_countries
			Files:   []summary.File{{Kind: custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT, Hash: []byte{0xab, 1}}},
		}},
		Concerns: summary.Concerns{{Code: summary.CutLoss, Rank: summary.Note, Count: 880}},
	})
	if err != nil {
		t.Fatal(err)
	}
	s, err := signed.Parse(payload)
	if err != nil {
		t.Fatal(err)
	}
	const want = `{
		"status": "live",
		"matter": {"material": "diamond", "mass": 202000, "equal_pieces": true},
		"parts": [{
			"origins": [
				{"source": {"kind": "by-product", "countries": "BW"}, "earlier": {"countries": ["CA"]}},
				{"source": {"kind": "by-product", "countries": "CA"}, "earlier": {"countries": ["BW"]}}],
			"files": [{"kind": "grading-report", "hash": "ab01"}]}],
		"concerns": [{"code": "cut-loss", "rank": "note", "count": 880}]}`
	decode := func(text []byte) (value any) {
		if err := json.Unmarshal(text, &value); err != nil {
			t.Fatal(err)
		}
		return value
	}
	for _, s := range []*signed.Summary{s, s.WithoutBody()} {
		if got, err := json.Marshal(BodyOf(s)); err != nil || !reflect.DeepEqual(decode(got), decode([]byte(want))) {
			t.Errorf("got %s, %v", got, err)
		}
	}
}
