package declaration

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Extract returns the lines of some subjects of a bundle, as archives up to release 0.8.0 may have them.
func (s Source) Extract(ids []ledger.ItemID) (*Batch, error) {
	return s.extract(ids)
}

// declare gives each item a bundle of its own. All goods and names in these tests are made up.
func declare(w *pt.World, own Declarant, ids ...ledger.ItemID) *Proof {
	if own.Party == "" {
		own.Party = w.Item(ids[0]).Registrant.String()
	}
	var batches []*Batch
	for _, id := range ids {
		file, proved := w.Bundle(id)
		batches = append(batches, must((Source{File: file, Proved: proved}).Extract([]ledger.ItemID{id})))
	}
	return must(New(own, batches))
}

func fileOf(p *Proof, name string) []byte {
	var b bytes.Buffer
	must(0, p.Write(&b, name))
	return b.Bytes()
}

var (
	zeroMass = regexp.MustCompile(`(^|[^\d.,])0(\.0+)?\s(g|ct)\b.{0,40}`)
	approval = regexp.MustCompile(`(?i)approv|certified|cleared|complian|authori[sz]ed|endorse|guarantee|conflict.free|accepted by|admissible`)
)

func TestEveryMaterialCountsOnceAndHasOwners(t *testing.T) {
	suitetest.NeedLong(t)
	for seed := range uint64(3) {
		h := pt.NewHistory(t, seed+1)
		h.Steps(120)
		_, shop := h.EventfulRing()
		var ids []ledger.ItemID
		var parts []provenance.Part
		for _, item := range h.Graph().Items {
			if item.Status != rules.Live {
				file, proved := h.Bundle(item.ID)
				if _, err := (Source{File: file, Proved: proved}).Extract([]ledger.ItemID{item.ID}); fault.CodeOf(err) != Ended {
					t.Errorf("goods that have ended: %v", err)
				}
				continue
			}
			if ids = append(ids, item.ID); !item.Set() {
				parts = append(parts, item.Parts()...)
			}
		}
		p := declare(h.World, Declarant{Heading: Heading{Party: shop.ID.String()}}, ids...)
		var want, got Mass
		for _, c := range provenance.Cover(parts) {
			want.Micrograms += c.Micrograms
			for _, n := range c.Unweighed {
				want.Unweighed += n
			}
		}
		for _, total := range p.Totals {
			got.Micrograms += total.Mass.Micrograms
			got.Unweighed += total.Mass.Unweighed
		}
		if got != want {
			t.Errorf("the totals add up to %#v, the parts to %#v", got, want)
		}
		for _, item := range p.Items {
			checkOwners(t, item)
		}
		var text bytes.Buffer
		p.WriteTotals(&text)
		p.WriteRoutes(&text)
		all := slices.Concat(text.Bytes(), fileOf(p, DocumentFile), fileOf(p, JSONFile), []byte(strings.Join(cells(t, p), "\n")))
		if found := slices.Concat(zeroMass.Find(all), approval.Find(all)); len(found) > 0 {
			t.Errorf("the declaration says %q", found)
		}
		if !slices.ContainsFunc(p.Warnings, func(c *Cause) bool { return c.Code == "recalled" }) {
			t.Error("the recall is not among the warnings")
		}
	}
}

func checkOwners(t *testing.T, item *Item) {
	for _, m := range item.Materials {
		if len(m.Chains) == 0 || !m.Unknown() && m.WhoSays == "" {
			t.Errorf("%s of %s lacks its owners or who says so", m.Material, item.Label)
		}
		for _, chain := range m.Chains {
			if last := chain[len(chain)-1]; len(chain) < 2 || last.Party != "" && last.Party != item.owners[0] {
				t.Errorf("%s of %s: %v does not end with its owner %s", m.Material, item.Label, chain, item.owners[0])
			}
		}
	}
}

// cells returns all of the workbook's text, none of which may be a formula.
func cells(t *testing.T, p *Proof) (all []string) {
	book := must(excelize.OpenReader(bytes.NewReader(fileOf(p, WorkbookFile))))
	defer book.Close()
	for _, name := range book.GetSheetList() {
		for y, row := range must(book.GetRows(name)) {
			for x, cell := range row {
				if strings.HasPrefix(cell, "=") && must(book.GetCellFormula(name, must(excelize.CoordinatesToCellName(x+1, y+1)))) != "" {
					t.Errorf("%s is a formula", cell)
				}
			}
			all = append(all, row...)
		}
	}
	return all
}

func TestOwnWordStaysText(t *testing.T) {
	w := pt.NewVersion3(t)
	ring, _ := w.MixedRing()
	p := declare(w, Declarant{Items: map[string]OwnItem{ring.String(): {Stock: "=1+1", Name: "<script>\x1b[2J"}}}, ring)
	if !slices.Contains(cells(t, p), "=1+1") {
		t.Error("the workbook lacks the stock number")
	}
	if page := fileOf(p, DocumentFile); bytes.Contains(page, []byte("<script")) || bytes.Contains(page, []byte("\x1b")) {
		t.Error("the document has the name as markup")
	}
}

func TestChainLeavesOutHoldersAndLaterOwnersOfAParcel(t *testing.T) {
	w := pt.New(t)
	var parties []*pt.Party
	for range 4 {
		parties = append(parties, w.Admit(custodyv1.Role_ROLE_DEALER, "BE"))
	}
	first, borrower, buyer, later := parties[0], parties[1], parties[2], parties[3]
	lot := w.Make(first, pt.Rough(pt.Mined(10*pt.Carat, "BW")))[0]
	w.Pass(lot, first, buyer, custodyv1.Mode_MODE_SALE)
	halves := w.Make(buyer, w.Change(custodyv1.Process_PROCESS_SPLIT, []ledger.ItemID{lot}, pt.RoughOutput(5*pt.Carat), pt.RoughOutput(5*pt.Carat)))
	w.Pass(halves[1], buyer, later, custodyv1.Mode_MODE_SALE)
	w.Pass(halves[0], buyer, borrower, custodyv1.Mode_MODE_MEMO)
	var got []string
	for _, step := range declare(w, Declarant{Heading: Heading{Party: buyer.ID.String()}}, halves[0]).Items[0].Materials[0].Chains[0][1:] {
		got = append(got, step.Party)
	}
	if want := []string{first.ID.String(), buyer.ID.String()}; !slices.Equal(got, want) {
		t.Errorf("owners %v, want %v", got, want)
	}
}
