package sign

import (
	"encoding/binary"
	"sync"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
)

const (
	digitBits = 7
	digitMax  = 1 << (digitBits - 1)
	// digits is the length of a reduced scalar, which has 253 bits, with room for the last carry.
	digits = 253/digitBits + 1
)

// table multiplies one point P without doubling: [i][j] is (j+1)·2^(i·digitBits)·P. It takes 370 KiB.
// Its time depends on the scalar, so it is for public values only.
type table [digits][digitMax]curve.EdwardsPoint

var baseTable = sync.OnceValue(func() *table { return newTable(curve.ED25519_BASEPOINT_POINT) })

func newTable(p *curve.EdwardsPoint) *table {
	t, unit := new(table), *p
	for i := range t {
		row := &t[i]
		row[0] = unit
		for j := 1; j < digitMax; j++ {
			row[j].Add(&row[j-1], &unit)
		}
		unit.Add(&row[digitMax-1], &row[digitMax-1])
	}
	return t
}

// addMultiple adds s·P to sum. The scalar must be reduced.
func (t *table) addMultiple(sum *curve.EdwardsPoint, s *scalar.Scalar) {
	var bytes [scalar.ScalarSize + 1]byte
	if err := s.ToBytes(bytes[:scalar.ScalarSize]); err != nil {
		panic("sign: scalar of a fixed length refused")
	}
	// Fetched first, so that their cache misses overlap.
	var terms [digits]curve.EdwardsPoint
	var signed [digits]int
	carry := 0
	for i := range t {
		bit := i * digitBits
		digit := int(binary.LittleEndian.Uint16(bytes[bit/8:])>>(bit%8))%(2*digitMax) + carry
		if carry = 0; digit > digitMax {
			digit, carry = digit-2*digitMax, 1
		}
		signed[i], terms[i] = digit, t[i][max(digit, -digit, 1)-1]
	}
	for i, digit := range signed {
		switch {
		case digit > 0:
			sum.Add(sum, &terms[i])
		case digit < 0:
			sum.Sub(sum, &terms[i])
		}
	}
}
