package login

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
)

// EncodePEM gives the certificate and its private key as PEM, one after the other, as
// other programs take them.
func EncodePEM(login tls.Certificate) (certificate, key []byte, err error) {
	private, err := x509.MarshalPKCS8PrivateKey(login.PrivateKey)
	if err != nil {
		return nil, nil, err
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: login.Certificate[0]}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), nil
}

// DecodePEM reads what EncodePEM wrote, both parts in one file or apart.
func DecodePEM(certificate, key []byte) (tls.Certificate, *Claim, error) {
	login, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return tls.Certificate{}, nil, fmt.Errorf("%w: %v", ErrNotLogin, err)
	}
	if login.Leaf, err = x509.ParseCertificate(login.Certificate[0]); err != nil {
		return tls.Certificate{}, nil, fmt.Errorf("%w: %v", ErrNotLogin, err)
	}
	claim, err := Read(login.Leaf)
	return login, claim, err
}
