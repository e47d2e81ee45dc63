package agreement

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	sale          = custodyv1.Mode_MODE_SALE
	memo          = custodyv1.Mode_MODE_MEMO
	natural       = custodyv1.Nature_NATURE_NATURAL
	gradingReport = custodyv1.DocumentKind_DOCUMENT_KIND_GRADING_REPORT
)

// placement says where in the goods the news is.
type placement string

const (
	loose    placement = "loose stone"
	billLine placement = "bill line"
	setStone placement = "set stone"
	ancestor placement = "ancestor" // another business recut it, and sold the result
)

var placements = []placement{loose, billLine, setStone, ancestor}

// goods are one row in one placement.
type goods struct {
	*world
	*row
	placement          placement
	seller, registrant *company

	record   *custodyv1.ItemRegister
	subject  ledger.ItemID    // what the news is about
	line     uint32           // of the subject
	item     ledger.ItemID    // what the outputs are about
	rest     *custodyv1.Amend // restates the other half of the subject's lot
	label    string
	document []byte // the event that filed the last one
	supplier string
	buyer    *company // from the maker

	refused  bool              // the rules refuse a sale
	featured bool              // the slowest outputs see only this placement of the row
	told     []summary.Concern // by JSON outputs; they give the values for the clauses in texts
}

type step func(*goods)

func (g *goods) String() string { return fmt.Sprintf("%s (%s)", g.news, g.placement) }

// play makes the goods, and lets move hand them on before the late news.
func (g *goods) play(move step) {
	g.registrant = g.seller
	if g.placement == ancestor && !g.inBook {
		g.registrant = g.cutter
	}
	g.record = pt.Diamond(natural, pt.Mined(2*pt.Carat, "BW"))
	for _, s := range slices.Concat(g.is, steps{register}, g.early, steps{place, move}, g.late) {
		s(g)
	}
}

func register(g *goods) { g.subject = g.registrant.make(g.registration()) }

func (g *goods) registration() *custodyv1.ItemRegister {
	r := g.record
	if g.placement == billLine {
		g.line = 2
		r = pt.Piece(pt.GoldLine(4*pt.Gram), &custodyv1.BillLine{
			Material: r.Material, Form: r.Form, Nature: r.Nature, Stage: r.Stage, Mass: r.Mass,
			Description: r.Description, Treatments: r.Treatments, Origin: r.Origin,
		})
		r.ProcessedIn = g.record.ProcessedIn
		r.CustomsOrigin = g.record.CustomsOrigin
		r.ExportedFrom = g.record.ExportedFrom
	}
	return r
}

func place(g *goods) {
	g.item = g.subject
	switch g.placement {
	case setStone:
		g.item = g.registrant.make(&custodyv1.Transform{
			Process: custodyv1.Process_PROCESS_ASSEMBLE, Inputs: []*custodyv1.ItemRef{g.ref(g.subject)},
			Additions: []*custodyv1.BillLine{pt.GoldLine(0)}, Outputs: []*custodyv1.Output{{Form: custodyv1.Form_FORM_PIECE}},
		})
	case ancestor:
		g.item = g.cut(g.record.Mass.Micrograms / 2)
		if g.registrant != g.seller {
			g.registrant.pass(g.item, g.seller, sale)
		}
	}
}

// output describes something like the subject, of another mass.
func (g *goods) output(micrograms uint64) []*custodyv1.Output {
	r := g.record
	r.Mass = pt.Weighed(micrograms)
	return []*custodyv1.Output{{
		Material: r.Material, Form: r.Form, Nature: r.Nature, Stage: r.Stage, Mass: r.Mass,
		Description: r.Description, Composition: r.Composition,
	}}
}

func (g *goods) cut(micrograms uint64) ledger.ItemID {
	lost := pt.Lost(g.record.Material, g.record.Mass.Micrograms-micrograms)
	if g.record.Stage != 0 {
		g.record.Stage = custodyv1.Stage_STAGE_POLISHED
	}
	return g.registrant.make(&custodyv1.Transform{
		Process: custodyv1.Process_PROCESS_CUT, Inputs: []*custodyv1.ItemRef{g.ref(g.subject)},
		Outputs: g.output(micrograms), Balances: []*custodyv1.Balance{lost},
	})
}

func (g *goods) hash() []byte {
	sum := sha256.Sum256([]byte(g.unique()))
	return sum[:]
}

// file records a document about the subject, with one claim.
func (g *goods) file(by *company, claim custodyv1.Claim, a *custodyv1.Attest) {
	level := custodyv1.Evidence_EVIDENCE_STATED
	if a.Own = a.Issuer == ""; a.Own {
		level = custodyv1.Evidence_EVIDENCE_EXAMINED
	}
	a.Item = g.subject[:]
	a.BillLine = g.line
	a.Number = cmp.Or(a.Number, g.unique())
	a.DocumentSha256 = g.hash()
	a.Claims = []*custodyv1.ClaimMade{{Claim: claim, Level: level}}
	g.document = by.do(a)
}
