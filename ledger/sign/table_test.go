package sign

import (
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	"pgregory.net/rapid"
)

func TestTableMultipliesAsTheLibraryDoes(t *testing.T) {
	same := func(s *scalar.Scalar) bool {
		got := curve.NewEdwardsPoint()
		baseTable().addMultiple(got, s)
		return got.Equal(curve.NewEdwardsPoint().MulBasepoint(curve.ED25519_BASEPOINT_TABLE, s)) == 1
	}
	// Around a power of two, carries run through all digits.
	one := scalar.NewFromUint64(1)
	for bit, power := 0, scalar.NewFromUint64(1); bit <= 252; bit++ {
		if !same(power) || !same(scalar.New().Sub(power, one)) || !same(scalar.New().Add(power, one)) || !same(scalar.New().Neg(power)) {
			t.Errorf("wrong near 2^%d", bit)
		}
		power.Add(power, power)
	}
	rapid.Check(t, func(rt *rapid.T) {
		var s scalar.Scalar
		if setWords(&s, rapid.SliceOfN(rapid.Uint64(), 1, 8).Draw(rt, "words")); !same(&s) {
			rt.Fatal("another product")
		}
	})
}

func TestATableChangesNoVerdict(t *testing.T) {
	tabled := NewVerifier(PreparedKeysDefault)
	verify := func(key PublicKey, message []byte, sig Signature) error {
		if key.Kind() == Ed25519 {
			for prepared := tabled.prepare(&key); prepared != nil && prepared.table.Load() == nil; {
				tabled.count(prepared)
			}
		}
		return tabled.Verify(key, message, sig)
	}
	for _, v := range allVectors(t) {
		v.check(t, "with a table", verify(v.key, v.message, v.sig))
	}
	one := damaged([]PrivateKey{seeded(1), seeded(2)}, oddPoints(t))
	rapid.Check(t, func(rt *rapid.T) {
		s := one.Draw(rt, "signature")
		if got, want := verify(s.key, s.message, s.sig), Verify(s.key, s.message, s.sig); got != want {
			rt.Fatalf("with a table %v, without %v", got, want)
		}
	})
	tables := 0
	for _, key := range tabled.recent {
		if key.table.Load() != nil {
			tables++
		}
	}
	if tables != tablesMax {
		t.Errorf("%d tables for %d keys, expected %d", tables, len(tabled.recent), tablesMax)
	}
}
