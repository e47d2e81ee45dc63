// Package delegation makes and reads the TLS certificates of read-only followers.
//
// Such a certificate is self-signed, so that any TLS library can be told to trust it. Its
// common name is the follower's name, and its one URI says which node stands behind it:
//
//	custody-follower:<node key>.<signature>
//
// Both parts are base64url without padding. The first is the DER SubjectPublicKeyInfo of
// the node's TLS key, whose SHA-256 is in the genesis. The second is that key's ECDSA
// signature (ASN.1, SHA-256) over DSSE's pre-authentication encoding, with the payload type
// application/vnd.custody.follower.v1, of
//
//	SHA-256 of the follower's SubjectPublicKeyInfo   32 bytes
//	the certificate's notAfter, unix seconds         8 bytes, big-endian
//	the follower's name                              the rest
//
// A pass is the node's word that it has not removed the follower: a near expiry in 8 bytes,
// and the same signature with that expiry and the type application/vnd.custody.follower-pass.v1.
package delegation

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/url"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger/sign"
)

const (
	scheme = "custody-follower"
	// payloadType keeps these signatures apart from those of TLS 1.3 handshakes, whose
	// messages begin with spaces.
	payloadType = "application/vnd.custody.follower.v1"
	passType    = "application/vnd.custody.follower-pass.v1"
)

// ErrNone says that a certificate does not claim to be a follower's.
var ErrNone = errors.New("not the certificate of a follower")

var encoding = base64.RawURLEncoding.Strict()

// New makes a follower's TLS key and certificate, signed by the TLS key of its node.
func New(node tls.Certificate, name string, expires time.Time, random io.Reader) (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), random)
	if err != nil {
		return tls.Certificate{}, err
	}
	public, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
	if err != nil {
		return tls.Certificate{}, err
	}
	signature, err := node.PrivateKey.(crypto.Signer).Sign(random, digest(payloadType, public, expires, name), crypto.SHA256)
	if err != nil {
		return tls.Certificate{}, err
	}
	claim := encoding.EncodeToString(node.Leaf.RawSubjectPublicKeyInfo) + "." + encoding.EncodeToString(signature)
	template := x509.Certificate{
		SerialNumber: big.NewInt(1),
		Subject:      pkix.Name{CommonName: name},
		DNSNames:     []string{name},
		URIs:         []*url.URL{{Scheme: scheme, Opaque: claim}},
		NotBefore:    time.Unix(0, 0),
		NotAfter:     expires,
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(random, &template, &template, &key.PublicKey, key)
	if err != nil {
		return tls.Certificate{}, err
	}
	leaf, err := x509.ParseCertificate(der)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, err
}

// Verify gives the SHA-256 of the TLS key that signed a follower's certificate. The caller
// must find it in the genesis: anybody can sign with a key of their own.
func Verify(certificate *x509.Certificate, now time.Time) (node [sha256.Size]byte, err error) {
	if len(certificate.URIs) != 1 || certificate.URIs[0].Scheme != scheme {
		return node, ErrNone
	}
	_, encoded, _ := strings.Cut(certificate.URIs[0].Opaque, ".")
	signature, _ := encoding.DecodeString(encoded) // what does not decode does not verify
	return verify(payloadType, certificate, certificate.NotAfter, signature, now)
}

// NewPass signs a pass for a follower's certificate.
func NewPass(node tls.Certificate, follower *x509.Certificate, expires time.Time, random io.Reader) ([]byte, error) {
	signed := digest(passType, follower.RawSubjectPublicKeyInfo, expires, follower.Subject.CommonName)
	signature, err := node.PrivateKey.(crypto.Signer).Sign(random, signed, crypto.SHA256)
	return append(binary.BigEndian.AppendUint64(nil, uint64(expires.Unix())), signature...), err
}

// VerifyPass is Verify for a pass that was shown with a certificate.
func VerifyPass(certificate *x509.Certificate, pass []byte, now time.Time) (node [sha256.Size]byte, err error) {
	if len(certificate.URIs) != 1 || len(pass) < 8 {
		return node, ErrNone
	}
	return verify(passType, certificate, time.Unix(int64(binary.BigEndian.Uint64(pass)), 0), pass[8:], now)
}

func verify(payloadType string, certificate *x509.Certificate, expires time.Time, signature []byte, now time.Time) (node [sha256.Size]byte, err error) {
	name := certificate.Subject.CommonName
	encoded, _, _ := strings.Cut(certificate.URIs[0].Opaque, ".")
	public, _ := encoding.DecodeString(encoded)
	parsed, err := x509.ParsePKIXPublicKey(public)
	key, ok := parsed.(*ecdsa.PublicKey)
	if err != nil || !ok || !ecdsa.VerifyASN1(key, digest(payloadType, certificate.RawSubjectPublicKeyInfo, expires, name), signature) {
		return node, fmt.Errorf("the certificate of follower %.40q is not signed by a node", name)
	}
	if now.After(expires) {
		return node, fmt.Errorf("the certificate of follower %.40q expired on %s", name, expires.Format(time.DateOnly))
	}
	return sha256.Sum256(public), nil
}

func digest(payloadType string, public []byte, expires time.Time, name string) []byte {
	key := sha256.Sum256(public)
	payload := append(binary.BigEndian.AppendUint64(key[:], uint64(expires.Unix())), name...)
	sum := sha256.Sum256(sign.PAE(payloadType, payload))
	return sum[:]
}
