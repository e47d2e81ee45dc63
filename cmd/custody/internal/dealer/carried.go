package dealer

import (
	"maps"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has the core's part in carrying stock from a self-kept ledger to an association's.

// CarriedOver is the code of a request to a self-kept profile whose goods have moved, and of its standing warning.
const CarriedOver fault.Code = "carried-over"

// CheckNotCarried fails if one of the items was carried to another profile. The zero item stands for new goods.
func (s *Service) CheckNotCarried(items ...ledger.ItemID) error {
	if !s.IsSelfKept() {
		return nil
	}
	profile, err := s.Book.Note(book.CarriedTo, "")
	if profile == "" {
		return err
	}
	for _, item := range items {
		what := "Your stock"
		if item != (ledger.ItemID{}) {
			if to, err := s.Book.Note(book.CarriedTo, item.String()); err != nil {
				return err
			} else if to == "" {
				continue
			}
			what = s.ItemName(item)
		}
		return fault.New(CarriedOver, "", "%s has moved to the business %s on this computer. These records are its archive.",
			what, profile)
	}
	return nil
}

// CheckPlansNotCarried is CheckNotCarried for all goods that the plans register or change.
func (s *Service) CheckPlansNotCarried(plans []*Plan) error {
	var items []ledger.ItemID
	for _, p := range eventPlans(plans) {
		if _, isNew := p.body.(*custodyv1.ItemRegister); isNew {
			items = append(items, ledger.ItemID{})
		}
		items = append(items, p.items()...)
	}
	return s.CheckNotCarried(items...)
}

// NewReplay returns one plan for steps that repeat events of another ledger, each named by its Change.Repeats.
// Their bodies and items have that ledger's ids. Signing replaces those by the ids that earlier steps got, or else
// by those in ids. A replay is no action that can be undone.
func NewReplay(steps []*Plan, ids map[string][]byte) *Plan {
	p := *steps[len(steps)-1]
	p.before = steps[:len(steps)-1]
	p.newIDs = ids
	p.AllowGroups()
	return &p
}

func (r *request) signReplay(by Signer, p *Plan) error {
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
