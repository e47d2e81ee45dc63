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
	signature, err := node.PrivateKey.(crypto.Signer).Sign(random, digest(public, expires, name), crypto.SHA256)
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
	name := certificate.Subject.CommonName
	first, second, _ := strings.Cut(certificate.URIs[0].Opaque, ".")
	public, publicErr := encoding.DecodeString(first)
	signature, signatureErr := encoding.DecodeString(second)
	parsed, parseErr := x509.ParsePKIXPublicKey(public)
	key, ok := parsed.(*ecdsa.PublicKey)
	if !ok || errors.Join(publicErr, signatureErr, parseErr) != nil ||
		!ecdsa.VerifyASN1(key, digest(certificate.RawSubjectPublicKeyInfo, certificate.NotAfter, name), signature) {
		return node, fmt.Errorf("the certificate of follower %.40q is not signed by a node", name)
	}
	if now.After(certificate.NotAfter) {
		return node, fmt.Errorf("the certificate of follower %.40q expired on %s", name, certificate.NotAfter.Format(time.DateOnly))
	}
	return sha256.Sum256(public), nil
}

func digest(public []byte, expires time.Time, name string) []byte {
	key := sha256.Sum256(public)
	payload := append(binary.BigEndian.AppendUint64(key[:], uint64(expires.Unix())), name...)
	sum := sha256.Sum256(sign.PAE(payloadType, payload))
	return sum[:]
}
