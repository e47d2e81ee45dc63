package planning

import (
	"maps"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// CheckPlansNotCarried is CheckNotCarried for all goods that the plans register or change.
func (s *Planner) CheckPlansNotCarried(plans []*Plan) error {
	var items []ledger.ItemID
	for _, p := range eventPlans(plans) {
		if _, isNew := p.body.(*custodyv1.ItemRegister); isNew {
			items = append(items, ledger.ItemID{})
		}
		items = append(items, p.Items()...)
	}
	return s.CheckNotCarried(items...)
}

// NewReplay returns one plan for steps that repeat events of another ledger, each named by its Change.Repeats.
// The steps' bodies and items have the other ledger's ids. Signing replaces each id by the id that an earlier step got,
// or else by its value in ids. A replay cannot be undone.
func NewReplay(steps []*Plan, ids map[string][]byte) *Plan {
	p := *steps[len(steps)-1]
	p.before = steps[:len(steps)-1]
	p.newIDs = ids
	p.AllowGroups()
	return &p
}

// signReplay signs the steps of a plan from NewReplay.
func (r *Request) signReplay(by business.Signer, p *Plan) error {
	ids := maps.Clone(p.newIDs)
	for _, step := range eventPlans([]*Plan{p}) {
		next := *step
		next.body = proto.Clone(step.body)
		wire.ReplaceIDs(next.body.ProtoReflect(), ids, new([]*custodyv1.ItemRef))
		e, err := r.signNext(by, &next)
		if err != nil {
			return err
		}
		wire.MapIDs(ids, step.change.Repeats, e.Event.ID(), step.body)
		e.Item = wire.ItemID(ids[string(step.Item[:])])
		e.Auxiliary = step != p
		r.Events = append(r.Events, e)
		r.Locks = append(r.Locks, e.Item)
	}
	return nil
}
