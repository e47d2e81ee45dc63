package storetest

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/play"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// handsItems is how many items Hand keeps going round.
const handsItems = 10

// Hand makes up a submission by which one of a few items changes hands, in any way that
// the rules know, or is about to. Hand it to Apply of the twin, as those of Next.
func (t *Trade) Hand() ledger.Submission {
	items := t.Twin.ItemsWhere(func(i rules.Item) bool {
		return i.Status == rules.Live && !i.Set()
	})
	mix := play.Mix{Register: 1, Sales: 20, Lending: 16, Parts: 3, Outside: 2, Splits: 1, Pieces: 18}
	return t.Play(play.Options{Mix: mix, StepMs: 1}, items[:min(len(items), handsItems)]...)
}

// Sale gives the offer and the acceptance by which a stone that was just registered is
// sold. It looks at no twin.
func (t *Trade) Sale(registered ledger.Submission, seller, buyer *Actor) []ledger.Submission {
	made := registered[0].ID
	item := ledger.NewItemID(made, 0)
	offer := t.Sign(seller, &custodyv1.Offer{
		Item: &custodyv1.ItemRef{Item: item[:], Prev: made[:]}, To: buyer.ID[:], Mode: custodyv1.Mode_MODE_SALE, ExpiresAtMs: t.Now + 10_000,
	})
	offered := offer[0].ID
	return []ledger.Submission{offer, t.Sign(buyer, &custodyv1.Accept{
		Item: &custodyv1.ItemRef{Item: item[:], Prev: offered[:]}, Offer: offered[:], From: seller.ID[:],
	})}
}
