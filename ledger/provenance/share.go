package provenance

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// share is the portion of a mixed component for which documents report one kind of origin (SPEC.md, section 26.10).
// The rules pool all goods of unknown origin into one component, and no single report is true of all of it.
type share struct {
	report     *Reported // nil for the portion without a reported kind
	micrograms uint64
}

// rank is equal for shares of one kind, and puts the share without a report last.
func (s share) rank() custodyv1.OriginKind {
	if s.report == nil {
		return math.MaxInt32
	}
	return family(s.report.Kind)
}

// pool adds up the shares of the components of a blend.
type pool struct {
	reported   []share // by rank
	unreported uint64
	unweighed  bool
}

func (p *pool) add(c Component) {
	if !Reportable(c.Kind, grownIn) {
		return
	}
	whole := share{micrograms: cmp.Or(c.Micrograms, c.added)}
	p.unweighed = p.unweighed || whole.micrograms == 0
	if r := c.lateReport(); r != nil && r.Kind != 0 {
		whole.report = r
	}
	if whole.report != nil || c.shares.all() == nil {
		p.addShare(whole)
		return
	}
	for _, s := range c.shares.all() {
		p.addShare(s)
	}
}

func (p *pool) addShare(s share) {
	if s.report == nil {
		p.unreported += s.micrograms
		return
	}
	at, found := slices.BinarySearchFunc(p.reported, s, func(a, b share) int { return cmp.Compare(a.rank(), b.rank()) })
	if !found {
		p.reported = slices.Insert(p.reported, at, s)
		return
	}
	p.reported[at] = share{mixReports(p.reported[at].report, s.report), p.reported[at].micrograms + s.micrograms}
}

// divide returns the shares of a component that is made of the pool. It returns nil if there would be only one, or if
// the weight of one is not known.
func (p *pool) divide(micrograms uint64) []share {
	if p.unweighed || len(p.reported) == 0 {
		return nil
	}
	shares := slices.Clone(p.reported)
	if p.unreported > 0 {
		shares = append(shares, share{micrograms: p.unreported})
	}
	if len(shares) == 1 {
		return nil
	}
	var total uint64
	for _, s := range shares {
		total += s.micrograms
	}
	rest := micrograms
	for n := range len(shares) - 1 {
		high, low := bits.Mul64(shares[n].micrograms, micrograms)
		if shares[n].micrograms, _ = bits.Div64(high, low, total); shares[n].micrograms == 0 {
			return nil
		}
		rest -= shares[n].micrograms
	}
	shares[len(shares)-1].micrograms = rest
	return shares
}

// takeShares gives a component the shares of what lies side by side in it. Stones that have lost weight keep them only
// if none can have left.
func (c *Component) takeShares(b *blend) {
	v := c.support.at
	if v.item.graph.Edition < Edition4 || !Reportable(c.Kind, grownIn) {
		return
	}
	work, _ := v.event.Body.(*custodyv1.Transform)
	keepsAllStones := work.GetProcess() == custodyv1.Process_PROCESS_MERGE || work.GetProcess() == custodyv1.Process_PROCESS_TREAT
	if c.Metal != 0 || keepsAllStones || c.Micrograms == b.micrograms {
		c.shares = freeze(b.pool.divide(c.Micrograms))
	}
}

// fitShares drops the shares if a nature that was filled in since contradicts one of them.
func (c *Component) fitShares(part rules.Matter) {
	if slices.ContainsFunc(c.shares.all(), func(s share) bool { return s.report != nil && !fits(s.report.Kind, part) }) {
		c.shares = frozen[share]{}
	}
}

// weakenShares puts each share on the seller's word.
func weakenShares(shares frozen[share]) frozen[share] {
	weakened := slices.Clone(shares.all())
	for n, s := range weakened {
		if s.report != nil {
			weakened[n].report = s.report.onSellersWord()
		}
	}
	return freeze(weakened)
}

// Shares divides a result of [LateOrigins] by the kinds of origin that documents report for what went into it. Each
// share has the history of the whole. Shares returns nil if the origin is not divided.
func (o Origin) Shares() (list []Origin) {
	whole := o.Reported
	if whole != nil && whole.Kind != 0 {
		return nil
	}
	for _, s := range o.shares.all() {
		portion := o
		portion.Micrograms, portion.isShare = s.micrograms, true
		if s.report != nil {
			joint := *cmp.Or(whole, s.report)
			joint.complete(s.report)
			joint.join(s.report)
			portion.setReported(&joint)
			portion.Issuers = portion.issuers.all()
		}
		list = append(list, portion)
	}
	return list
}

// isOfOtherShare reports whether a paper of the whole component states another kind of origin than this share has.
func (c Component) isOfOtherShare(paper *Attestation) bool {
	if !c.isShare {
		return false
	}
	kind := paper.source().Kind
	return kind != 0 && (c.Reported == nil || family(kind) != family(c.Reported.Kind))
}
