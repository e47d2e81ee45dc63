package planning

import (
	"crypto/rand"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file has plans of several events, in which later events use the outputs of earlier events.

// Output returns a placeholder for an item that the plan's event will make. Later steps of the same plan may name it.
func (p *Plan) Output(index int) *custodyv1.ItemRef {
	if p.placeholder == (ledger.EventID{}) {
		rand.Read(p.placeholder[:])
	}
	item := ledger.NewItemID(p.placeholder, uint32(index))
	return &custodyv1.ItemRef{Item: item[:]}
}

// SetSteps makes the plan record the events of steps, in order and with one result. The plan takes over the last
// step's body and change. Steps name items as they were read, or by Output. The caller checks records.Blocked itself.
func (p *Plan) SetSteps(steps ...*Plan) {
	seen := map[ledger.ItemID]bool{}
	for _, step := range steps {
		refs := refsOf(step.body)
		step.Item = wire.ItemID(refs[0].Item)
		for _, ref := range refs {
			if item := wire.ItemID(ref.Item); ref.Prev != nil && !seen[item] {
				seen[item] = true
				p.reads = append(p.reads, ref)
			}
		}
	}
	last := steps[len(steps)-1]
	p.before = steps[:len(steps)-1]
	p.body = last.body
	p.change = last.change
	p.placeholder = last.placeholder
}

// AllowGroups lets a plan that is too large for one group take several. All are signed and stored before the first is
// sent, so the outbox completes an interrupted plan. Only a refusal can leave it PartlyRecorded.
func (p *Plan) AllowGroups() { p.mayDivide = true }

// PartlyRecorded is the code of a request whose first groups are recorded, and whose next group the ledger refused.
const PartlyRecorded fault.Code = "partly-recorded"

const (
	groupBytesMax      = 400 << 10 // fits a request and a Raft entry
	eventOverheadBytes = 400       // header and signature
	refOverheadBytes   = 40        // the last event, which a placeholder lacks
)

// groupEnds returns the index after each group of events.
func groupEnds(events []*Plan) (ends []int) {
	if !events[len(events)-1].mayDivide {
		return []int{len(events)}
	}
	total := 0
	for i, p := range events {
		size := proto.Size(p.body) + eventOverheadBytes + refOverheadBytes*len(refsOf(p.body))
		total += size
		if total > groupBytesMax && i > 0 { // the overhead keeps a group below PlansMax events
			ends = append(ends, i)
			total = size
		}
	}
	return append(ends, len(events))
}

// formGroups assigns each event that the request will have to a group.
func (r *Request) formGroups(author *client.Author, events []*Plan) error {
	ends := groupEnds(events)
	r.Breaks = ends[:len(ends)-1]
	for _, end := range ends {
		member := author
		count := end - len(r.authors)
		if count > 1 {
			group, err := client.NewGroup(rand.Reader, count)
			if err != nil {
				return err
			}
			member = author.In(group)
		}
		r.authors = append(r.authors, slices.Repeat([]*client.Author{member}, count)...)
	}
	return nil
}

// signNext signs the request's next event, as a member of its group. The caller appends the event to the request.
func (r *Request) signNext(by business.Signer, p *Plan) (SignedPlan, error) {
	by.Author = r.authors[len(r.Events)]
	return signPlan(by, p)
}

// eventPlans returns one plan for each event that the plans record.
func eventPlans(plans []*Plan) (all []*Plan) {
	for _, p := range plans {
		all = append(all, slices.Concat(p.splits, p.before, []*Plan{p}, p.then)...)
	}
	return all
}
