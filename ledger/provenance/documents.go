package provenance

import (
	"cmp"
	"slices"
	"strings"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func disputed(item *Item, support custodyv1.DisputeGround) bool {
	for _, u := range item.upheld {
		if u.Ground == support {
			return true
		}
	}
	for _, d := range item.Disputes {
		if d.Ground == support {
			return true
		}
	}
	return false
}

// claim carries claims other than of origin and producer, and raises them.
func (v *version) claim() {
	for n := range v.claims {
		c := &v.claims[n]
		c.Claim = custodyv1.Claim(n)
		if v.amendment != nil && !v.keepsClaim(c.Claim) { // only contradictions outlast it
			c.Disputed = v.from[0].claims[n].Disputed
			c.said = v.from[0].claims[n].said
		} else if v.carries(c.Claim) {
			for at, from := range v.from {
				in := from.claims[n]
				if at == 0 {
					c.Level, c.said = in.Level, in.said
				}
				c.Level = min(c.Level, in.Level)
				c.Disputed = c.Disputed || in.Disputed
				if c.said != in.said {
					c.said = ""
				}
				if in.support != nil {
					c.grounded(v).from = append(c.support.from, in.support)
				}
			}
		}
	}
	for _, a := range v.attestations {
		if !a.Stands() || a.Attest.BillLine != 0 {
			continue
		}
		for _, made := range a.Attest.Claims {
			if made.Claim == custodyv1.Claim_CLAIM_IDENTITY && v.item.regradedSince(a.Index) {
				continue // it identified a stone of other grades
			}
			if made.Claim != custodyv1.Claim_CLAIM_ORIGIN && made.Claim != custodyv1.Claim_CLAIM_PRODUCER {
				v.claims[made.Claim].raise(v, a, a.Gives(made.Claim))
			}
		}
	}
	v.contradict()
}

// keepsClaim reports whether a claim outlasts the amendment that made the version.
func (v *version) keepsClaim(claim custodyv1.Claim) bool {
	a := v.amendment
	return v.carries(claim) && (a.LeavesUnchanged(0) || a.KeepsOriginOf(0) && !isMeasurement(claim))
}

func (c *Claim) grounded(v *version) *support {
	if c.support == nil {
		c.support = &support{at: v}
	}
	return c.support
}

func (c *Claim) raise(v *version, a *Attestation, level custodyv1.Evidence) {
	finds := ""
	switch c.Claim {
	case custodyv1.Claim_CLAIM_NATURE:
		finds = "as stated"
		if a.Finding() {
			finds = a.Attest.FoundNature.String()
		}
	case custodyv1.Claim_CLAIM_TREATMENT:
		finds = strings.Join(a.Attest.Treatments.GetCodes(), " ")
	}
	if a.Level(c.Claim) > documented && finds != "" {
		if c.said != "" && c.said != finds {
			c.Disputed = true
		}
		c.said = finds
	}
	if !a.Finding() || c.Claim != custodyv1.Claim_CLAIM_NATURE {
		c.Level = max(c.Level, level)
	}
	c.grounded(v).papers = append(c.support.papers, a)
}

// contradict marks what open and upheld disputes are about.
func (v *version) contradict() {
	if v != v.item.current() {
		return
	}
	for support, claim := range map[custodyv1.DisputeGround]custodyv1.Claim{
		custodyv1.DisputeGround_DISPUTE_GROUND_IDENTITY: custodyv1.Claim_CLAIM_IDENTITY,
		custodyv1.DisputeGround_DISPUTE_GROUND_NATURE:   custodyv1.Claim_CLAIM_NATURE,
	} {
		if disputed(v.item, support) {
			v.claims[claim].Disputed = true
		}
	}
}

// carries tells whether a claim about what went into a version holds for it too.
func (v *version) carries(claim custodyv1.Claim) bool {
	switch claim {
	case custodyv1.Claim_CLAIM_NATURE:
		return v.flow != flowLine && !v.downgradesNature()
	case custodyv1.Claim_CLAIM_LOCATION:
		return v.flow != flowLine && v.flow != flowJoined
	case custodyv1.Claim_CLAIM_MASS, custodyv1.Claim_CLAIM_IDENTITY:
		return v.flow == flowCorrected || v.flow == flowSame && v.matter.Mass == v.from[0].matter.Mass && removalOf(v.event) == nil
	case custodyv1.Claim_CLAIM_TREATMENT:
		return v.flow == flowPart || v.flow == flowSorted || (v.flow == flowSame || v.flow == flowCorrected) && slices.Equal(v.matter.Treatments, v.from[0].matter.Treatments)
	case custodyv1.Claim_CLAIM_FINENESS, custodyv1.Claim_CLAIM_CONFORMITY:
		return v.flow == flowPart || v.flow == flowSorted || v.flow == flowSame || v.flow == flowCorrected
	}
	return false
}

func (v *version) downgradesNature() bool {
	body, _ := v.event.Body.(*custodyv1.Downgrade)
	return body.GetNature() != 0
}

// Withdrawn lists the attestations that were withdrawn about the item or what it
// was made of: it relied on them. By index.
func (i *Item) Withdrawn() []*Attestation {
	return i.papers(func(a *Attestation) bool { return a.Withdrawn != nil && !a.Unconfirmed })
}

// Findings lists the attestations that stand and that found, in the item or what it
// was made of, pieces of another nature. By index.
func (i *Item) Findings() []*Attestation {
	return i.papers((*Attestation).FindsOtherNature)
}

// Papers lists all attestations about the item, what is set in it and what these
// were made of, withdrawn ones too, except the superseded ones. By index.
func (i *Item) Papers() []*Attestation {
	old := i.Superseded()
	return i.papers(func(a *Attestation) bool { return !slices.Contains(old, a) })
}

// Superseded lists the attestations about matter that was since amended, or taken off the bill. By index.
func (i *Item) Superseded() []*Attestation {
	if i.graph == nil || i.graph.lastSuperseding == 0 {
		return nil
	}
	return superseded(i.papers(func(a *Attestation) bool { return a.Index < i.graph.lastSuperseding }), i.Parts()...)
}

// papers chooses among the attestations about every version that the item is of.
func (i *Item) papers(choose func(*Attestation) bool) []*Attestation {
	type goods struct {
		*version
		line int // the only line of its bill that the item is of; 0 for all
	}
	var papers []*Attestation
	seen, open := map[goods]bool{}, []goods{{version: i.current()}}
	for children := slices.Clone(i.Children); len(children) > 0; {
		child := children[len(children)-1]
		children = append(children[:len(children)-1], child.Children...)
		open = append(open, goods{version: child.current()})
	}
	for len(open) > 0 {
		at := open[len(open)-1]
		open = open[:len(open)-1]
		if seen[at] {
			continue
		}
		seen[at] = true
		for _, a := range at.attestations {
			if line := int(a.Attest.BillLine); (line == 0 || at.line == 0 || line == at.line) && choose(a) {
				papers = append(papers, a)
			}
		}
		for _, from := range at.from {
			open = append(open, goods{from, cmp.Or(at.version.line, at.lineBefore(at.line))})
		}
	}
	return ordered(papers)
}
