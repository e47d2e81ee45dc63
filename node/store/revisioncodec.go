package store

import (
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	revisionUndoable = 1 << iota
	revisionHasClaims
	revisionHasPieces
	revisionFlags = 1<<iota - 1

	claimBytesMin = 3
	grossBytesMin = 2
)

// revisions writes
//
//	by 20 | count | flags u8
//	if it can be undone: matter | amended | claims: count, (kind u8, issuer, number)... | pieces: count, (mass, basis u8)...
func (e *encoder) revisions(r *rules.Revisions) {
	e.bytes(r.By[:])
	e.number(uint64(r.Count))
	before := r.Before
	if before == nil {
		e.uint8(0)
		return
	}
	e.uint8(revisionUndoable | bit(len(before.Claims) > 0, revisionHasClaims) | bit(len(before.Pieces) > 0, revisionHasPieces))
	e.matter(before.Matter)
	e.number(before.Amended)
	listed(e, before.Claims, (*encoder).outsideID)
	listed(e, before.Pieces, (*encoder).gross)
}

func (d *decoder) revisions(item ledger.ItemID) *rules.Revisions {
	r := &rules.Revisions{}
	d.fill(r.By[:])
	r.Count = d.uint32()
	flags := d.flags(revisionFlags)
	if flags == 0 {
		return r
	}
	if flags&revisionUndoable == 0 {
		d.fail("claims or pieces of a revision that cannot be undone")
	}
	r.Before = &rules.Replaced{Matter: d.matter(true)}
	r.Before.Matter.Item = item
	r.Before.Amended = d.number()
	r.Before.Claims = listOf(d, flags&revisionHasClaims != 0, claimBytesMin, (*decoder).outsideID)
	r.Before.Pieces = listOf(d, flags&revisionHasPieces != 0, grossBytesMin, (*decoder).gross)
	return r
}

func (e *encoder) gross(g rules.Gross) {
	e.number(g.Mass)
	e.enum(int32(g.Basis))
}

func (d *decoder) gross() rules.Gross {
	return rules.Gross{Mass: d.number(), Basis: custodyv1.MassBasis(d.enum())}
}
