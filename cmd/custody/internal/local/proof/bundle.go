package proof

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
)

// proofItemsMax is the number of subjects of a bundle that nodes give.
const proofItemsMax = 100

// ItemBundle fetches a bundle of items. Whoever has one of them on memo, for service or on
// loan is told who can give the proof.
func ItemBundle(ctx context.Context, c *client.Client, ids ...ledger.ItemID) ([]byte, *bundle.Report, error) {
	file, proved, err := c.Bundle(ctx, ids...)
	return file, proved, nameOwners(ctx, c, ids, err)
}

// nameOwners adds to the refusal of a bundle who can give it instead. It returns any other error unchanged.
func nameOwners(ctx context.Context, c *client.Client, ids []ledger.ItemID, err error) error {
	if IsConfidential(err) {
		return fault.New(Confidential, "", "%w", err)
	}
	if !errors.Is(err, &client.Refused{Reason: client.ReasonNotPermitted}) {
		return err
	}
	var owners []string
	for _, id := range ids {
		if len(ids) > 1 { // which of them it is about, the refusal does not say
			if _, _, alone := c.Bundle(ctx, id); !errors.Is(alone, &client.Refused{Reason: client.ReasonNotPermitted}) {
				continue
			}
		}
		if item, seen := c.GetItem(ctx, id, client.Linearizable); seen == nil {
			owners = append(owners, fmt.Sprintf("%s (item %s)", format.Holder(item.Item.GetTitle().GetManagingOwner()), id))
		}
	}
	if len(owners) == 0 {
		return err
	}
	return fault.New(OwnersProve, "", "%w", err).With("owners", telling.List(owners, "and"))
}

// UpstreamGraph gives a bundle of items with what is upstream of them, and its graph.
func UpstreamGraph(ctx context.Context, c *client.Client, ids ...ledger.ItemID) ([]byte, *provenance.Graph, error) {
	r, err := FetchRecord(ctx, c, ids...)
	return r.File, r.Graph, err
}

// Record is a verified bundle, its advisory lists and the graph of both.
type Record struct {
	File   []byte
	Report *bundle.Report
	Lists  advisory.Lists // nil if no quorum signed them
	Graph  *provenance.Graph
	// Summaries has those from the file beside the bundle; see ReadSummaries.
	Summaries map[ledger.ItemID]*signed.Summary
}

// EmptyRecord returns a record of no goods, whose graph only names the client's ledger.
func EmptyRecord(c *client.Client) Record {
	return Record{Graph: &provenance.Graph{Ledger: c.LedgerID(), Name: c.Genesis().Name}}
}

// Summarized returns an item of the graph with its signed summary, or else with the summary of its entries.
func (r Record) Summarized(item *provenance.Item) *Summarized {
	if s := r.Summaries[item.ID]; s != nil {
		return &Summarized{Item: item.ID, Summary: s.Body, Signed: s, Entries: item}
	}
	return &Summarized{Item: item.ID, Summary: summary.Of(item), Entries: item}
}

// FetchRecord returns the record of items, with what is upstream of them.
func FetchRecord(ctx context.Context, c *client.Client, ids ...ledger.ItemID) (r Record, err error) {
	with, err := UpstreamBundle(ctx, c, ids)
	if err != nil {
		return r, err
	}
	if r.Lists, err = FetchAdvisories(ctx, c, with.Report); err != nil {
		return r, err
	}
	r.File, r.Report = with.File, with.Report
	r.Graph, err = provenance.OfBundleAdvised(with.Report, r.Lists, ids...)
	return r, err
}

// WithUpstream is a bundle and what it could not be about.
type WithUpstream struct {
	File   []byte
	Report *bundle.Report
	Beyond int // items upstream that are no subjects: it shows them until they were used up
}

// UpstreamBundle fetches a bundle of items together with what is upstream of them as
// subjects of their own. A bundle of the items alone ends, for what they were made
// of, where that was used up, and does not show what was taken back later. Where
// there is more than nodes give in one bundle, set parts and items with documents go first, and a
// report says of how many it knows no more.
func UpstreamBundle(ctx context.Context, c *client.Client, ids []ledger.ItemID) (WithUpstream, error) {
	file, proved, err := ItemBundle(ctx, c, ids...)
	if err != nil {
		return WithUpstream{}, err
	}
	g, err := provenance.OfBundle(proved, ids...)
	if err != nil {
		return WithUpstream{}, err
	}
	upstream := slices.DeleteFunc(provenance.Upstream(g.Subjects...), func(i *provenance.Item) bool { return i.Stated })
	slices.SortStableFunc(upstream, func(a, b *provenance.Item) int { return cmp.Compare(priority(b), priority(a)) })
	all := slices.Clone(ids)
	for _, i := range upstream {
		all = append(all, i.ID)
	}
	return WithUpstream{file, proved, len(upstream)}.widen(ctx, c, all)
}

// widen returns a bundle about as many of ids as fit, or w if nodes refuse that. The last w.Beyond of ids are new.
func (w WithUpstream) widen(ctx context.Context, c *client.Client, ids []ledger.ItemID) (WithUpstream, error) {
	fitting := min(len(ids), proofItemsMax)
	if fitting <= len(ids)-w.Beyond {
		return w, nil
	}
	file, proved, err := c.Bundle(ctx, ids[:fitting]...)
	if refusesItem(err) { // The wider bundle is too large.
		return w, nil
	}
	return WithUpstream{file, proved, len(ids) - fitting}, err
}

// WithSetParts returns a bundle that is also about the items set in the subjects of another, as far as they fit.
// A hold or dispute on a set stone is not in the bundle of its piece alone.
func WithSetParts(ctx context.Context, c *client.Client, file []byte, proved *bundle.Report) (WithUpstream, error) {
	g, err := provenance.OfBundle(proved)
	if err != nil {
		return WithUpstream{}, err
	}
	ids := Subjects(proved)
	for i := 0; i < len(ids); i++ {
		for _, child := range g.Item(ids[i]).Children {
			if child.Set() && !slices.Contains(ids, child.ID) {
				ids = append(ids, child.ID)
			}
		}
	}
	return WithUpstream{file, proved, len(ids) - len(proved.Items)}.widen(ctx, c, ids)
}

// priority ranks an upstream item by how likely later entries on it are. It is 0 for a mere step between
// others, such as the rest of a parcel.
func priority(item *provenance.Item) int {
	switch {
	case item.Piece != nil:
		return 3
	case len(item.Attestations) > 0:
		return 2
	case item.Begins():
		return 1
	}
	return 0
}

// OfferBundle fetches a bundle of the items of an offer, by its id as typed.
func OfferBundle(ctx context.Context, c *client.Client, offer string) ([]byte, *bundle.Report, error) {
	id, err := ledger.ParseEventID(offer)
	if err != nil {
		return nil, nil, err
	}
	file, proved, err := c.OfferBundle(ctx, id)
	return file, proved, nameOwners(ctx, c, nil, err)
}

// Subjects lists the items that a bundle is about.
func Subjects(proved *bundle.Report) (ids []ledger.ItemID) {
	for _, item := range proved.Items {
		ids = append(ids, item.ID)
	}
	return ids
}

// DropMaterials removes from a graph's subjects those that are set in another subject or were used
// up for one. A bundle from UpstreamBundle has both, and totals would count their matter twice.
func DropMaterials(g *provenance.Graph) {
	subjects := map[*provenance.Item]bool{}
	var inputs []*provenance.Item
	for _, item := range g.Subjects {
		subjects[item] = true
		for _, input := range item.Inputs {
			inputs = append(inputs, input.Item)
		}
	}
	upstream := provenance.Upstream(inputs...)
	g.Subjects = slices.DeleteFunc(g.Subjects, func(item *provenance.Item) bool {
		return subjects[item.Piece] || item.EndedBy != nil && slices.Contains(upstream, item)
	})
}

// PiecesFirst moves the set parts among a bundle's items to the end, so that the first is one that was asked for.
// A bundle that is also about used-up goods keeps its order, as released programs print it.
func PiecesFirst(proved *bundle.Report) {
	if slices.ContainsFunc(proved.Items, func(item bundle.Item) bool { return item.Status != rules.Live }) {
		return
	}
	var loose, set []bundle.Item
	for _, item := range proved.Items {
		if item.Set() {
			set = append(set, item)
		} else {
			loose = append(loose, item)
		}
	}
	proved.Items = append(loose, set...)
}
