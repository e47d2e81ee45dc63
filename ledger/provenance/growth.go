package provenance

import (
	"math/bits"

	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// This file ends the documents of an origin that has grown by restatements (SPEC.md, section 26.4).
//
// Goods may weigh a little more than their record, and a restatement may give that surplus to one origin. The gain of a
// component is the sum of such changes. Losses count against gains, so that the noise of honest scales cancels out.

// A gain is harmless unless it exceeds both limits.
const (
	gainPercentMax    = 2
	gainMicrogramsMax = 2000 // one point of a carat
)

// gainOf returns the share of a blend's gain that goes with some of its mass, rounded toward zero.
func (b *blend) gainOf(micrograms uint64) int64 {
	if b.gain == 0 || micrograms >= b.micrograms {
		return b.gain
	}
	high, low := bits.Mul64(uint64(max(b.gain, -b.gain)), micrograms)
	share, _ := bits.Div64(high, low, b.micrograms)
	if b.gain < 0 {
		return -int64(share)
	}
	return int64(share)
}

// countGain adds what a restatement changes to the gain of a component that keeps its origin. The blend is the
// component before the restatement.
func (v *version) countGain(c *Component, line int, before *blend) {
	if !v.amendment.IsRevision() || v.item.graph.Edition < Edition4 {
		return
	}
	if was := v.from[0].goods(v.amendment.lineBefore(line)); !was.Unweighed() {
		c.gain = before.gain + int64(c.Micrograms) - int64(before.micrograms)
	}
}

// checkGain lowers a component whose gain has passed both limits to the seller's word. A reported origin stays, because
// it may be bad news.
func (v *version) checkGain(c *Component) {
	withoutGain := int64(c.Micrograms) - c.gain
	if c.gain <= gainMicrogramsMax || c.gain <= withoutGain*gainPercentMax/100 {
		return
	}
	c.gain = 0
	if c.Metal == 0 {
		v.grownAt = v.event.Index
	}
	report, late, shares := c.Reported, c.lateReport(), c.shares
	c.restate()
	c.shares = weakenShares(shares)
	if report != nil {
		c.setReported(report.onSellersWord())
	}
	if late != nil {
		c.setLateReport(late.onSellersWord())
	}
}

func (r Reported) onSellersWord() *Reported {
	r.weaken(&Reported{Level: stated, Basis: BasisSeller})
	return &r
}

// forgetLoss ends a negative gain when a document on the origin is filed. That document is about the lighter goods, so
// the owner must not be able to grow them back under it.
func (c *Component) forgetLoss(a *Attestation) {
	if c.gain < 0 && a.Stands() && (a.source() != rules.Source{} || a.Attest.Kind == custodyv1.DocumentKind_DOCUMENT_KIND_KIMBERLEY_CERTIFICATE) {
		c.gain = 0
	}
}

// GrownAt returns the last entry at which the item's stones lost their documents by growing, or 0. It looks at the item
// as it was before an entry, or as it is if that entry is its End.
func (i *Item) GrownAt(before uint64) uint64 {
	if len(i.versions) == 0 {
		return 0
	}
	if before == i.End() {
		return i.current().grownAt
	}
	return i.versionAt(before - 1).grownAt
}
