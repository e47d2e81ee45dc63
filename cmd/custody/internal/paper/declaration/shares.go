package declaration

import (
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Knowledge says how well an origin is known.
type Knowledge int

// The kinds of knowledge, best first.
const (
	Confirmed Knowledge = iota // by an accredited issuer
	Stated                     // a business's word, or a copy that was not checked with its issuer
	Disputed
	NotKnown
	KnowledgeCount
)

// Share is the weight of a material whose origin is known equally well.
type Share struct {
	Material   string // empty for what an incomplete bill leaves out
	Micrograms uint64 // 0 if not weighed
	Knowledge  Knowledge
}

// Shares divides the part at an index into one or more shares. An alloy counts by its main metal, as in Counts.
func Shares(s *summary.Summary, index int) (shares []Share) {
	part := s.Parts[index]
	name := materialName(part.Matter)
	switch main := provenance.MainMetal(part.Matter); {
	case part.Unlisted:
		name = ""
	case telling.MayBePlatingOf(s, part):
		name = telling.PossiblyPlating
	case main != 0:
		name = telling.Substance(part.Matter.Material, main)
	}
	for _, o := range part.Origins {
		share := Share{name, o.Micrograms, Stated}
		switch {
		case o.Alloying:
			continue
		case o.Unknown():
			share.Knowledge = NotKnown
		case o.Disputed || otherNature(s, index, o):
			share.Knowledge = Disputed
		case o.Word.Basis == provenance.BasisIssuer:
			share.Knowledge = Confirmed
		}
		shares = append(shares, share)
	}
	if len(shares) == 0 {
		return []Share{{name, part.Matter.Mass, NotKnown}}
	}
	return shares
}

// otherNature reports whether a finding of another nature, which no correction followed, puts an origin in dispute.
func otherNature(s *summary.Summary, index int, o summary.Origin) bool {
	return telling.IsStone(s.Parts[index].Matter.Material) && !o.Downgraded && s.Concerns.OfPart(index+1).Has(summary.NatureFound)
}
