package registry

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// LinesLeftOut is the code of the warning that a crossing is not recorded for all lines of a shipment.
const LinesLeftOut fault.Code = "lines-left-out"

// Consignment is goods that cross a border together.
type Consignment struct {
	Items   []ledger.ItemID
	Title   string   // of their shipment; may be empty
	LeftOut []string // the shipment's other lines, each with the reason
	// Kimberley is the number of the certificate that is filed on the rough diamonds among them.
	Kimberley string
}

// PlanBorders plans one crossing for all the goods, or none. Open offers stay open. The caller syncs first.
func (s *Reports) PlanBorders(ctx context.Context, goods Consignment, c Crossing) (*planning.Plan, error) {
	leftOut := words.Some(goods.LeftOut, 5, "and")
	switch count := len(goods.Items); {
	case count == 0:
		return nil, fault.New(fault.Invalid, "", "only the holder of goods records a crossing, and you hold none of these%s",
			words.After(": ", leftOut))
	case count > planning.PlansMax:
		return nil, fault.New(fault.Invalid, "", "%d items at once: expected at most %d", count, planning.PlansMax)
	case count > 1 && c.Certificate != nil:
		return nil, fault.New(fault.Invalid, "certificate", "a filing is about one item; give the Kimberley certificate's number instead")
	}
	steps, err := s.core.Planner.PlansFromCopy(ctx, goods.Items)
	if err != nil {
		return nil, err
	}
	p, err := s.PlanBorder(ctx, stock.Target{Item: goods.Items[0]}, c)
	if err != nil {
		return nil, err
	}
	crossing := p.Body().(*custodyv1.BorderCross)
	for _, step := range steps {
		body := proto.CloneOf(crossing)
		body.Item = step.Ref()
		if err := s.completeCrossing(ctx, body, step.Goods, goods.Kimberley); err != nil {
			return nil, err
		}
		step.SetBody(body)
	}
	if len(steps) > 1 {
		p.SayOf("Record", "Recorded", fmt.Sprintf("the border crossing of %d items%s from %s to %s",
			len(steps), words.After(" of ", goods.Title), crossing.From, crossing.To))
	}
	if leftOut != "" {
		p.Warn(business.Warning{Code: LinesLeftOut, Message: "The crossing is not recorded for " + leftOut + "."})
		p.Text += " Left out: " + leftOut + "."
	}
	p.Products = goods.Items
	p.SetSteps(steps...)
	return p, nil
}

// completeCrossing checks that goods may cross, and adds the certificate of rough diamonds.
func (s *Reports) completeCrossing(ctx context.Context, body *custodyv1.BorderCross, l *stock.Item, number string) error {
	reason := records.Blocked(l.Raw().View, records.Moving)
	if !s.core.Holds(l.Raw().View) || l.State == stock.Gone {
		reason = cmp.Or(reason, ledger.NotHolder)
	}
	if reason != "" {
		return s.core.Stock.Explain(ctx, l.ID, &client.Refused{Reason: reason, Message: l.Status()})
	}
	const kimberley = custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE
	if m := l.Raw().View.Matter; body.Certificate != nil || vocabulary.CheckDocument(kimberley, m.Material, m.Nature, m.Stage) != nil {
		return nil
	}
	filed, err := s.documentsOn(ctx, l.ID)
	if err != nil {
		return err
	}
	for _, d := range slices.Backward(filed) {
		if d.Document.GetKind() == kimberley && d.Document.Number == number {
			body.Certificate = d.EventId
			return nil
		}
	}
	return fault.New(fault.Missing, "kimberley", "%s needs a Kimberley certificate; add it as a document first, and give its number", l.Title())
}

// documentsOn returns the documents of an item that are not withdrawn, as far as its holder sees them.
func (s *Reports) documentsOn(ctx context.Context, item ledger.ItemID) ([]*custodyv1.DocumentView, error) {
	f, err := s.core.Records.Fetch(ctx, item, nil, 0)
	if err != nil {
		return nil, err
	}
	filed := f.View.Documents
	if f.View.Confidential {
		return filed, nil
	}
	for _, entry := range book.StandingEntries(item, f.History) {
		switch body := entry.Event.Body.(type) {
		case *custodyv1.Attest:
			filed = append(filed, &custodyv1.DocumentView{EventId: entry.Event.ID[:], Document: body})
		case *custodyv1.AttestWithdraw:
			filed = slices.DeleteFunc(filed, func(d *custodyv1.DocumentView) bool { return bytes.Equal(d.EventId, body.Attestation) })
		case *custodyv1.Amend:
			filed = nil
		}
	}
	return filed, nil
}
