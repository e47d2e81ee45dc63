package login

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

func newKey(t *testing.T) sign.PrivateKey {
	t.Helper()
	key, err := sign.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func newLogin(t *testing.T, key sign.PrivateKey, expires time.Time) tls.Certificate {
	t.Helper()
	login, err := New(ledger.LedgerID{1}, ledger.PartyID{2}, key, expires, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return login
}

func TestRoundTrip(t *testing.T) {
	key, expires := newKey(t), time.Now().Add(Lifetime).Truncate(time.Millisecond)
	login := newLogin(t, key, expires)
	certificate, private, err := EncodePEM(login)
	if err != nil {
		t.Fatal(err)
	}
	both := append(certificate, private...)
	read, claim, err := DecodePEM(both, both)
	if err != nil {
		t.Fatal(err)
	}
	want := ledger.Login{Ledger: ledger.LedgerID{1}, Party: ledger.PartyID{2}, Key: key.Public().ID(), TLSKey: claim.TLSKey, Expires: uint64(expires.UnixMilli())}
	if claim.Login != want || !claim.End().Equal(expires) || string(read.Certificate[0]) != string(login.Certificate[0]) {
		t.Errorf("read %+v, want %+v", claim.Login, want)
	}
	if err := claim.Verify(key.Public()); err != nil {
		t.Error(err)
	}
	if claim.Verify(newKey(t).Public()) == nil {
		t.Error("verifies with another key")
	}
	claim.Party[0]++
	if claim.Verify(key.Public()) == nil {
		t.Error("verifies for another party")
	}
}

// TestSwapped: the claim of one certificate in another one is refused, whose TLS key
// somebody else has.
func TestSwapped(t *testing.T) {
	key := newKey(t)
	mine, stolen := newLogin(t, key, time.Now()), newLogin(t, key, time.Now())
	template := *mine.Leaf
	template.URIs = stolen.Leaf.URIs
	der, err := x509.CreateCertificate(rand.Reader, &template, &template, mine.Leaf.PublicKey, mine.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	forged, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Read(forged); !errors.Is(err, ErrNotLogin) || !strings.Contains(err.Error(), "another TLS key") {
		t.Errorf("a swapped claim: %v", err)
	}
	template.URIs = nil
	if der, err = x509.CreateCertificate(rand.Reader, &template, &template, mine.Leaf.PublicKey, mine.PrivateKey); err != nil {
		t.Fatal(err)
	}
	if plain, err := x509.ParseCertificate(der); err != nil {
		t.Fatal(err)
	} else if _, err := Read(plain); !errors.Is(err, ErrNotLogin) {
		t.Errorf("a certificate that claims nothing: %v", err)
	}
}

func TestTimes(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for _, test := range []struct {
		ends    time.Duration
		refused string
	}{
		{-time.Millisecond, "ended at 2026-03-01T11:59:59Z, and it is 2026-03-01T12:00:00Z"},
		{0, ""},
		{Lifetime + Tolerance, ""},
		{Lifetime + Tolerance + time.Millisecond, "ends at 2026-03-02T13:00:00Z, more than 24h0m0s after 2026-03-01T12:00:00Z"},
		{1 << 62, "clock"},
	} {
		claim := Claim{Login: ledger.Login{Expires: uint64(now.Add(test.ends).UnixMilli())}}
		err := claim.Check(now)
		if test.refused == "" && err != nil || test.refused != "" && (err == nil || !strings.Contains(err.Error(), test.refused)) {
			t.Errorf("a login that ends after %v: %v, want %q", test.ends, err, test.refused)
		}
	}
}
