package dealer

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// RulingsNotChecked says that an upheld dispute may count against goods whose record could not be read.
const RulingsNotChecked = "Rulings on disputes could not be checked; look at the goods again later."

// upheldTexts has a sentence for each upheld dispute that counts against an item.
type upheldTexts map[ledger.ItemID][]string

// upheldDisputes reads the verified records of items, which only an owner or a buyer gets. If it cannot, it returns
// a warning that says so.
func (s *Service) upheldDisputes(ctx context.Context, items ...ledger.ItemID) (upheldTexts, []Warning) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	// The timeout is for each bundle, so a long invoice waits no longer than one stone while nothing becomes final.
	idle := time.AfterFunc(doubtTimeout, cancel)
	defer idle.Stop()
	batches, omitted, err := proof.Batches(ctx, s.Client, items, func(_ []byte, proved *bundle.Report, ids []ledger.ItemID) (upheldTexts, error) {
		idle.Reset(doubtTimeout)
		g, err := provenance.OfBundle(proved, ids...)
		if err != nil {
			return nil, err
		}
		texts := upheldTexts{}
		for _, item := range g.Subjects {
			texts[item.ID] = telling.Names{InWords: true}.UpheldDisputes(item)
		}
		return texts, nil
	})
	all := upheldTexts{}
	for _, texts := range batches {
		maps.Copy(all, texts)
	}
	unexpected := func(o proof.Omission) bool { return fault.CodeOf(o.Err) != proof.OwnersProve }
	if err != nil || slices.ContainsFunc(omitted, unexpected) {
		return all, []Warning{{Code: GoodsInDoubt, Routine: true, Message: RulingsNotChecked}}
	}
	return all, nil
}

// upheldOnOwnGoods is upheldDisputes for a seller. It waits for records only if the book knows of an upheld dispute,
// since the business was warned of earlier rulings when it bought the goods.
func (s *Service) upheldOnOwnGoods(ctx context.Context, items ...ledger.ItemID) (upheldTexts, []Warning) {
	notes, _ := s.disputeNotes()
	for _, d := range notes {
		if d.Outcome == custodyv1.RulingOutcome_RULING_OUTCOME_UPHELD {
			return s.upheldDisputes(ctx, items...)
		}
	}
	return nil, nil
}
