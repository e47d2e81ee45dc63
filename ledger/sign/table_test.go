package sign

import (
	"testing"

	"pgregory.net/rapid"
)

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
