package localnet_test

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestTypeScriptStopsWhatGoStops holds the package's twin of the import rules against screening, on made-up summaries.
func TestTypeScriptStopsWhatGoStops(t *testing.T) {
	needOperations(t)
	n := &network{t: t, ctx: t.Context()}
	n.buildAsTheGuideSays("TypeScript")
	w := pt.NewVersion5(t)
	plain := w.Make(w.Admit(custodyv1.Role_ROLE_DEALER, "CH"), pt.Rough(pt.Mined(pt.Carat, "BW")))[0]

	const count = 4000
	draw := drawing{rand.New(rand.NewPCG(1, 2))}
	var cases []map[string]any
	var bodies []*summary.Summary
	var want []string
	for range count {
		body := new(*summary.Disclose(w.Graph().Item(plain)))
		body.Parts = []summary.Part{draw.part(body.Parts[0])}
		if draw.IntN(10) == 0 {
			body.Concerns = summary.List(summary.Concern{Code: summary.DisputeOpen, Ground: "nature"})
		}
		payload, err := signed.Encode(signed.Head{Version: signed.VersionOf(body), Size: 1}, body)
		n.must(err)
		parsed, err := signed.Parse(payload)
		n.must(err)
		country, now := draw.of("US", "US", "BE", "GB", "CA", "CH"), time.Date(draw.of(2023, 2027, 2027), 6, 1, 0, 0, 0, 0, time.UTC)
		var codes []string
		for _, stop := range client.StopsOf(parsed.Body, country, now) {
			if !parsed.Body.Concerns.Has(stop.Code) {
				codes = append(codes, string(stop.Code))
			}
		}
		slices.Sort(codes)
		cases = append(cases, map[string]any{"payload": payload, "country": country, "nowMs": now.UnixMilli()})
		bodies, want = append(bodies, parsed.Body), append(want, strings.Join(slices.Compact(codes), " "))
	}

	input, err := json.Marshal(cases)
	n.must(err)
	program := exec.CommandContext(n.ctx, "node", filepath.Join(repository, packageFolder, "generated/js/test/stops.js"))
	program.Stdin, program.Stderr = bytes.NewReader(input), t.Output()
	output, err := program.Output()
	n.must(err)
	seen, wrong := map[string]bool{}, 0
	for i, got := range strings.Split(string(output), "\n")[:count] {
		for code := range strings.FieldsSeq(want[i]) {
			seen[code] = true
		}
		// Of the rules that flag a replaced record for the same reason, screening names only the first.
		hasFormer := slices.ContainsFunc(bodies[i].Parts[0].Origins, func(o summary.Origin) bool { return o.Former != nil })
		isMissing := func(code string) bool { return !slices.Contains(strings.Fields(got), code) }
		onlyNamesMore := hasFormer && want[i] != "" && !slices.ContainsFunc(strings.Fields(want[i]), isMissing)
		if got != want[i] && !onlyNamesMore {
			if wrong++; wrong <= 5 {
				body, _ := json.Marshal(bodies[i].Parts)
				t.Errorf("in %s, TypeScript has the stops %q and Go %q for %s", cases[i]["country"], got, want[i], body)
			}
		}
	}
	if t.Logf("%d of %d differ; %d codes occur", wrong, count, len(seen)); len(seen) < 50 {
		t.Error("too few rules flag anything, so the comparison is one-sided")
	}
}

type drawing struct{ *rand.Rand }

func (d drawing) of[T any](values ...T) T { return values[d.IntN(len(values))] }

// rarely returns one of the values, but mostly the zero value.
func (d drawing) rarely[T any](values ...T) (value T) {
	if d.IntN(10) == 0 {
		return d.of(values...)
	}
	return value
}

func (d drawing) countries() []string {
	return strings.Fields(d.rarely("RU", "RU", "BY", "IR", "KP", "IN"))
}

func (d drawing) name() string {
	return d.rarely("Alrosa", "PJSC ALROSA", "Alrossa", "Krastsvetmet", "NOVOSIBIRSKREFINERY", "Minerven", "Capital Mining", "Marange",
		"Myanma Gems Enterprise", "Xinjiang", "Example Mining", "unknown")
}

func (d drawing) matter() rules.Matter {
	m := rules.Matter{Form: custodyv1.Form_FORM_SINGLE, Mass: d.of[uint64](60_000, 100_000, 199_999, 200_000, 900_000)}
	m.Material = d.of(custodyv1.Material_MATERIAL_DIAMOND, custodyv1.Material_MATERIAL_METAL, d.of(vocabulary.Choices[custodyv1.Material]()...))
	if m.Material == custodyv1.Material_MATERIAL_METAL {
		m.Metal = d.of(custodyv1.Metal_METAL_GOLD, d.of(vocabulary.Choices[custodyv1.Metal]()...))
		return m
	}
	m.Nature = d.of(custodyv1.Nature_NATURE_NATURAL, custodyv1.Nature(d.IntN(4)))
	m.Stage = d.of(vocabulary.Choices[custodyv1.Stage]()...)
	if d.IntN(3) == 0 {
		m.Form, m.Count, m.EqualPieces = custodyv1.Form_FORM_COUNTED_PARCEL, d.of[uint32](0, 2, 3, 9), d.rarely(true)
		m.CountBasis = d.rarely(custodyv1.CountBasis_COUNT_BASIS_ESTIMATED)
	}
	return m
}

func (d drawing) source(m rules.Matter) rules.Source {
	return rules.Source{
		Metal: m.Metal, Kind: d.of(custodyv1.OriginKind_ORIGIN_KIND_MINED, d.of(vocabulary.Choices[custodyv1.OriginKind]()...)),
		Countries: d.of("RU", "RU", "BW", "BW", "BW RU", "BY", "IR", "VE", "NI", "ZW", "MM", ""),
		Mine:      d.name(), Producer: d.name(), Refiner: d.name(), StateOwnership: custodyv1.StateOwnership(d.IntN(5)),
	}
}

func (d drawing) origin(m rules.Matter, micrograms uint64) summary.Origin {
	o := summary.Origin{Source: d.source(m), Micrograms: micrograms, Level: custodyv1.Evidence_EVIDENCE_STATED, Disputed: d.rarely(true)}
	o.Alloying, o.RefinedBy, o.LateCountries = d.rarely(true), strings.Fields(d.rarely("Krastsvetmet")), d.rarely(d.countries())
	o.Alternatives = d.rarely([]rules.Source{d.source(m)})
	o.Recorded = d.rarely(&rules.Source{Metal: m.Metal, Kind: custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN})
	o.Earlier.Countries = strings.Fields(d.rarely("SD", "KP"))
	return o
}

func (d drawing) dates() summary.Dates {
	month := uint64(time.Date(d.of(2021, 2024, 2026), 3, 1, 0, 0, 0, 0, time.UTC).UnixMilli())
	place := summary.Location{Country: d.of("BE", "RU"), Level: d.of(vocabulary.Choices[custodyv1.Evidence]()...), Issued: month, Recorded: month}
	return summary.Dates{Lots: d.rarely([]summary.Lot{{Locations: []summary.Location{place}}}), LotsOmitted: d.rarely(true)}
}

// part returns a part with the chains of another, and with any values that the import rules ask about.
func (d drawing) part(base summary.Part) summary.Part {
	p := summary.Part{Matter: d.matter(), Chains: base.Chains, Unlisted: d.rarely(d.rarely(true))}
	for _, micrograms := range d.of([]uint64{p.Matter.Mass}, []uint64{p.Matter.Mass}, []uint64{p.Matter.Mass - 9000, 9000}) {
		o := d.origin(p.Matter, micrograms)
		if d.IntN(6) == 0 {
			was := d.matter()
			o.Former = []summary.Former{{
				Matter: was, Origin: d.origin(was, 0), Stone: summary.LargestStone(was, was.Mass), OnBill: d.rarely(true), Partly: d.rarely(true), Dates: d.dates(),
			}}
		}
		p.Origins = append(p.Origins, o)
	}
	p.Numbers = d.rarely([]rules.OutsideID{{Kind: custodyv1.OutsideIdKind_OUTSIDE_ID_KIND_BAR_SERIAL, Issuer: d.of("PRIOKSKY", "JSCURALELECTROMED", "EXAMPLE"), Number: "1"}})
	p.Documents = d.rarely([]summary.Document{{Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, Count: 1}})
	p.Route.ImportedTo = d.countries()
	s := &p.Screening
	s.Set, s.Tariff.Code, s.Dates = d.of(false, false, true), d.rarely("710210", "710221", "711291", "711311"), d.dates()
	s.Hands, s.ExportedFrom.Countries, s.ProcessedIn.Countries, s.CustomsOrigin.Countries = d.countries(), d.countries(), d.countries(), d.countries()
	return p
}
