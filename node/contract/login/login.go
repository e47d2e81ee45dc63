// Package login makes and reads login certificates, by which a node knows who is
// calling.
//
// A login certificate is a self-signed TLS certificate for a fresh key. Its one
// subject alternative name says whose the key is:
//
//	custody-login:<payload>.<signature>
//
// both base64url without padding. The payload is that of [ledger.Login]; it is signed
// by a key that the ledger or a node's list of readers has. Names, dates and issuer of
// the certificate mean nothing: there is no certificate authority and no revocation
// list, because a node holds every login against its own state. ledger/SPEC.md has the
// bytes.
package login

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/url"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

const (
	// Lifetime is how long a login lasts, and the longest that nodes accept.
	Lifetime = 24 * time.Hour
	// Tolerance is how far the clocks of a caller and a node may be apart.
	Tolerance = time.Hour

	scheme = "custody-login"
)

// ErrNotLogin is wrapped by every error about the form of a login certificate.
var ErrNotLogin = errors.New("not a login certificate")

// Claim is what a login certificate says. Nothing of it is true before Verify.
type Claim struct {
	ledger.Login
	Signature sign.Signature
}

// New makes a login certificate with a fresh TLS key, which lasts until expires. party
// is zero for a reader.
func New(id ledger.LedgerID, party ledger.PartyID, key sign.PrivateKey, expires time.Time, random io.Reader) (tls.Certificate, error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), random)
	if err != nil {
		return tls.Certificate{}, err
	}
	public, err := x509.MarshalPKIXPublicKey(&private.PublicKey)
	if err != nil {
		return tls.Certificate{}, err
	}
	payload := ledger.Login{
		Ledger: id, Party: party, Key: key.Public().ID(), TLSKey: sha256.Sum256(public), Expires: uint64(expires.UnixMilli()),
	}.Payload()
	name := encode(payload) + "." + encode(key.Sign(sign.PAE(sign.LoginPayloadType, payload)))
	template := x509.Certificate{
		SerialNumber: big.NewInt(1),
		Subject:      pkix.Name{CommonName: "custody login"},
		NotBefore:    expires.Add(-Lifetime - Tolerance),
		NotAfter:     expires,
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		URIs:         []*url.URL{{Scheme: scheme, Opaque: name}},
	}
	der, err := x509.CreateCertificate(random, &template, &template, &private.PublicKey, private)
	if err != nil {
		return tls.Certificate{}, err
	}
	leaf, err := x509.ParseCertificate(der)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private, Leaf: leaf}, err
}

// Read gives what a certificate claims. It demands that the claim is about the
// certificate's own TLS key, whose possession TLS proves.
func Read(certificate *x509.Certificate) (*Claim, error) {
	if len(certificate.URIs) != 1 || certificate.URIs[0].Scheme != scheme {
		return nil, fmt.Errorf("%w: no name in it begins with %s", ErrNotLogin, scheme+":")
	}
	first, second, _ := strings.Cut(certificate.URIs[0].Opaque, ".")
	payload, err := decode(first)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrNotLogin, err)
	}
	signature, err := decode(second)
	if err != nil {
		return nil, fmt.Errorf("%w: %v", ErrNotLogin, err)
	}
	claim := &Claim{Signature: signature}
	if claim.Login, err = ledger.ParseLogin(payload); err != nil {
		return nil, fmt.Errorf("%w: %v", ErrNotLogin, err)
	}
	if claim.TLSKey != sha256.Sum256(certificate.RawSubjectPublicKeyInfo) {
		return nil, fmt.Errorf("%w: what its key signed is about another TLS key", ErrNotLogin)
	}
	return claim, nil
}

// Verify demands that the key that the claim names signed it.
func (c *Claim) Verify(key sign.PublicKey) error {
	if key.ID() != c.Key {
		return errors.New("the login is signed by another key")
	}
	return sign.Verify(key, sign.PAE(sign.LoginPayloadType, c.Payload()), c.Signature)
}

// End gives the time at which the login ends.
func (c *Claim) End() time.Time { return time.UnixMilli(int64(min(c.Expires, 1<<62))).UTC() }

// Check demands that the login has not ended and does not last longer than one may. The
// error gives both times: a clock may be wrong.
func (c *Claim) Check(now time.Time) error {
	end := c.End()
	switch {
	case now.After(end):
		return fmt.Errorf("the login ended at %s, and it is %s by this node's clock", text(end), text(now))
	case end.After(now.Add(Lifetime + Tolerance)):
		return fmt.Errorf("the login ends at %s, more than %v after %s, the time by this node's clock: the clock of the computer that made it is probably ahead",
			text(end), Lifetime, text(now))
	}
	return nil
}

func text(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func encode(b []byte) string          { return base64.RawURLEncoding.EncodeToString(b) }
func decode(s string) ([]byte, error) { return base64.RawURLEncoding.Strict().DecodeString(s) }
