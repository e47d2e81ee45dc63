package provenance

import (
	"slices"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	unspecified = custodyv1.Evidence_EVIDENCE_UNSPECIFIED
	stated      = custodyv1.Evidence_EVIDENCE_STATED
	documented  = custodyv1.Evidence_EVIDENCE_DOCUMENTED
	unknown     = custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN
	mined       = custodyv1.OriginKind_ORIGIN_KIND_MINED
	labGrown    = custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
	grownIn     = custodyv1.OriginKind_ORIGIN_KIND_GROWN_IN
	farmedIn    = custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN

	claimsCount = custodyv1.Claim_CLAIM_CONFORMITY + 1
)

// support is a node of the tree that a level rests on: the documents about one version of an
// item, above the supports of what went into it.
//
// Melt two bars of gold from one source, one documented and one only stated. Their components
// form a mix, in which those of the same source form a blend with the lower level: stated. The
// new bar's support leads through that blend to both bars, so Papers still finds the document.
type support struct {
	at     *version // nil of a blend
	papers []*Attestation
	from   []*support

	// The history of a component: its recorded origin, all documents about it, and what else happened.
	source    *rules.Source
	filed     []filing
	warnings  []Warning
	revisions []Revision

	// superseded leads to what an amendment replaced, which counts only against the goods. That node has the amendment.
	superseded *support
	amendment  *Amendment
	replaced   []Part
	// originOnly means that a restatement changed the part here, but kept its origin. Of the earlier documents, only
	// those that outlastsRevision accepts still count.
	originOnly bool
	// own is the support of a set item's component without the replaced histories of its piece; see partsWithPasts.
	own *support

	// late is the late news that begins here, and sortedFrom leads to all of a mixed lot that this was sorted out of.
	late       *lateHistory
	sortedFrom *support
	hasLate    bool // here or below

	// same is the lowest support with the same history. next has all history below this one, unless that branches.
	same, next *support
	digested   atomic.Pointer[digest]
	outline    atomic.Pointer[[]*support] // of a past; see Graph.outline
}

// filing is a document about a component.
type filing struct {
	*Attestation
	main bool // the component is not a lesser metal of an alloy
}

// walk visits a support and all below it, each once.
func (g *support) walk(visit func(*support)) { g.traverse(followAmendments, visit) }

// walkCurrent is like walk, but stops at amendments.
func (g *support) walkCurrent(visit func(*support)) { g.traverse(followCurrent, visit) }

// reach says how far back a walk goes. Each includes those before it.
type reach uint8

const (
	followUnrevised reach = iota // it stops at supports that are originOnly
	followCurrent
	followAmendments
	followSortings
)

func (g *support) traverse(how reach, visit func(*support)) {
	if g == nil {
		return
	}
	seen := map[*support]bool{g: true}
	open := []*support{g}
	for len(open) > 0 {
		at := open[len(open)-1]
		open = open[:len(open)-1]
		visit(at)
		from := at.from
		if how == followUnrevised && at.originOnly {
			continue
		}
		if how >= followAmendments && at.superseded != nil {
			from = append(slices.Clip(from), at.superseded)
		}
		if how >= followSortings && at.sortedFrom != nil {
			from = append(slices.Clip(from), at.sortedFrom)
		}
		for _, below := range from {
			if !seen[below] {
				seen[below] = true
				open = append(open, below)
			}
		}
	}
}

func (g *support) collect() []*Attestation {
	var papers []*Attestation
	g.walkCurrent(func(at *support) { papers = append(papers, at.papers...) })
	return ordered(papers)
}

// ordered sorts attestations by index and leaves each in once.
func ordered(papers []*Attestation) []*Attestation {
	slices.SortFunc(papers, byEntry)
	return slices.Compact(papers)
}

// Papers lists the attestations that stand and that the component's level rests
// on, here and upstream, by index. Some may have expired. Where the level is
// stated although there are some, they bear out a part of what was joined.
func (c Component) Papers() []*Attestation {
	return slices.DeleteFunc(slices.Clone(c.digest().papers), c.isOfOtherShare)
}

// Path lists the items through which the component came, by their first entry:
// from where it begins to the one that it is a component of.
func (c Component) Path() []*Item {
	seen := map[*Item]bool{}
	var path []*Item
	c.support.walk(func(at *support) {
		if at.at != nil && !seen[at.at.item] {
			seen[at.at.item] = true
			path = append(path, at.at.item)
		}
	})
	slices.SortFunc(path, compareItems)
	return path
}

// Papers lists the attestations that the claim rests on, by index.
func (c Claim) Papers() []*Attestation { return c.support.collect() }

// weigh works out levels, version by version in the order of their making.
func (g *Graph) weigh() {
	var w inflowCache
	for _, v := range g.versions {
		v.carryAll(&w)
		if v.undoes != nil {
			v.noteUndone()
		}
		v.placePasts()
		v.stamp()
		v.hearLateNews()
		v.raise()
		v.claim()
		v.link()
	}
	for _, item := range g.Items {
		item.takeCurrent()
	}
}
