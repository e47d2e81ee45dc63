package records

import (
	"errors"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// Omitted is an item that a result leaves out, because nodes refuse its record or the item no longer exists.
type Omitted struct {
	Item   string        `json:"item"`
	Label  string        `json:"label"`
	Reason ledger.Reason `json:"reason,omitempty"` // of a refusal
	Code   fault.Code    `json:"code,omitempty"`
	err    error
}

// UnknownDelivery is the code for a piece that may be from several deliveries.
const UnknownDelivery fault.Code = "unknown-delivery"

// Omissions lists all that a result leaves out.
type Omissions []Omitted

// NameOmissions labels omitted items.
func NameOmissions(all []proof.Omission, label func(ledger.ItemID) string) (named Omissions) {
	for _, o := range all {
		omitted := Omitted{Item: o.Item.String(), Label: label(o.Item), Code: fault.CodeOf(o.Err), err: o.Err}
		if refused, ok := errors.AsType[*client.Refused](o.Err); ok {
			omitted.Reason = refused.Reason
		}
		named = append(named, omitted)
	}
	return named
}

// Err returns the refusal of the first item, or nil.
func (all Omissions) Err() error {
	if len(all) == 0 {
		return nil
	}
	return all[0].err
}

// Notes returns a sentence for each reason, with its items.
func (all Omissions) Notes() (notes []string) {
	labels := map[ledger.Reason][]string{}
	for _, o := range all {
		if o.Code == UnknownDelivery {
			o.Reason = ledger.Reason(o.Code)
		}
		labels[o.Reason] = append(labels[o.Reason], o.Label)
	}
	for _, reason := range slices.Sorted(maps.Keys(labels)) {
		notes = append(notes, "Left out, because "+omissionCauses[reason]+": "+telling.List(labels[reason], "and")+".")
	}
	return notes
}

var omissionCauses = map[ledger.Reason]string{
	"":                             "the goods were divided, used up or voided",
	ledger.Reason(UnknownDelivery): "the piece was sold without its tag, and its deliveries differ",
	ledger.TooLarge:                "the history is too long for one proof",
	client.ReasonNotFound:          "the ledger shows this business no such record",
	client.ReasonConfidential:      "trade is confidential, and only your association can get the history",
	client.ReasonNotPermitted:      "only the owner can get the record",
}
