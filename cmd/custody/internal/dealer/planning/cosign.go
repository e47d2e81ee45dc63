package planning

import (
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of errors about events that several parties sign.
const (
	OthersMustSign      fault.Code = "others-must-sign"
	NoCountersigner     fault.Code = "no-countersigner"
	DraftForOtherLedger fault.Code = "draft-for-other-ledger"
)

// ErrOthersMustSign is returned by Execute for a plan that needs a draft.
var ErrOthersMustSign error = fault.New(OthersMustSign, "", "others have to sign this event")

// cosigners are the other parties that sign a plan, and the scopes that their keys need.
type cosigners struct {
	Scopes  ledger.Scopes
	Parties []ledger.PartyID
}

// CosignWith has an association countersign the plan, unless it is zero, and returns its id for the event.
func (p *Plan) CosignWith(association ledger.PartyID) []byte {
	if association == (ledger.PartyID{}) {
		return nil
	}
	p.Cosign(ledger.ScopeAdminister, association)
	return association[:]
}

// NeedsDraft reports whether others sign the plan too.
func (p *Plan) NeedsDraft() bool { return p.cosigners != nil }

func (p *Plan) HasBody(body any) bool {
	message, ok := body.(proto.Message)
	return ok && proto.Equal(p.body, message)
}

// ReceivedDraft is another party's draft. Show all of Message before signing it.
type ReceivedDraft struct {
	Draft   *ledger.Draft
	Event   *ledger.Event
	Message *custodyv1.Event
}

func (d *ReceivedDraft) Plan() *Plan {
	p := &Plan{Goods: &stock.Item{}, received: d}
	p.Title = "Countersign: " + format.EventText(d.Event.Body)
	p.Question = p.Title + "?"
	p.Text = "All have signed; the event is recorded."
	if items := p.Items(); len(items) > 0 {
		p.Item = items[0]
	}
	return p
}
