package demo

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/demo/story"
)

// Files about the ring.
const (
	ringReport    = ringDir + "/report.html"
	ringLineage   = ringDir + "/lineage.svg"
	ringEPCIS     = ringDir + "/ring.jsonld"
	ringScreening = ringDir + "/country-list.yaml"
)

//go:embed countries.yaml
var countryList []byte

// answers asks the ledger what is in the ring, in the ways that people ask.
func (p *play) answers(ctx context.Context, act *story.Act) {
	p.write(ringScreening, countryList)
	lineage := p.asAuditor(ctx, "lineage", p.ring.piece, "--svg", ringLineage)
	screened := p.asAuditor(ctx, "screen", p.ring.piece, "--policy", ringScreening)
	mustSay(screened, ": UNDETERMINED", "may be mined in RU", "no ledger can see what was melted")
	reported := p.asAuditor(ctx, "report", p.ring.piece, "--html", ringReport, "--attach", "--title", "A ring of the demo; everything in it is made up")
	mustSay(reported, "where it came from is unknown", "no ledger can see")
	exported := p.asAuditor(ctx, "epcis", p.ring.piece, "--out", ringEPCIS)
	act.Sentence = "The auditor asks what is in the ring, and gets every part with its possible origins and how well each is borne out. The emerald's origin is unknown; " +
		"the melee may be from either country; the gold that is called recycled is undetermined, because no ledger can see what was melted."
	act.Details = []story.Detail{
		{Output: lineage},
		{Output: screened},
		{Output: exported},
		story.Text(fmt.Sprintf("The report, with the file that proves it inside, the drawing and the EPCIS file lie in the demo's folder: %s, %s, %s.", ringReport, ringLineage, ringEPCIS)),
	}
}
