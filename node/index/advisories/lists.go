package advisories

import (
	"context"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Payloads returns the lists of the subjects as nodes sign them. The head has the ledger, size, root and time. The
// caller has checked that each subject has an item id and a cut-off below the size.
func (x *Index) Payloads(ctx context.Context, log store.Log, head advisory.List, subjects []*custodyv1.AdvisorySubject) (payloads [][]byte, err error) {
	err = x.Read(ctx, log, head.Size, func(v *View) error {
		for _, subject := range subjects {
			list := head
			list.Version, list.Item, list.CutOff = advisory.Version, ledger.ItemID(subject.Item), subject.CutOff
			list.Advisories, _ = v.Advisories(list.Item, list.CutOff)
			payloads = append(payloads, list.Payload())
		}
		return nil
	})
	return payloads, err
}
