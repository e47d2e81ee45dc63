package site

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// AnyLAN lets the page choose among the private addresses of this computer.
const AnyLAN = "auto"

// ListenForPhone adds an entrance with TLS at an IP address, or at AnyLAN.
func (g *Gate) ListenForPhone(settings *account.Account, chosen string, port uint16) error {
	address, err := lanAddress(chosen)
	if err != nil {
		return err
	}
	folder, err := settings.Home()
	if err != nil {
		return err
	}
	own, err := ownCertificate(filepath.Join(folder, "page.pem"), address, settings.Now())
	if err != nil {
		return fmt.Errorf("make this computer's certificate: %w", err)
	}
	g.fingerprint = fmt.Sprintf("% X", sha256.Sum256(own.Leaf.Raw))
	return g.Listen(netip.AddrPortFrom(address, port), &tls.Config{Certificates: []tls.Certificate{own}})
}

// lanAddress chooses a private address, never one that the internet can reach.
func lanAddress(chosen string) (netip.Addr, error) {
	if chosen != AnyLAN {
		address, err := netip.ParseAddr(chosen)
		if err != nil || address.IsUnspecified() {
			return address, fault.New(fault.Invalid, "lan", "%.40q: expected an address of this computer, such as 192.168.1.20", chosen)
		}
		return address, nil
	}
	interfaces, _ := net.Interfaces() // without them none is found
	for _, i := range interfaces {
		if i.Flags&net.FlagRunning == 0 || i.Flags&net.FlagPointToPoint != 0 { // unplugged, or a VPN
			continue
		}
		subnets, _ := i.Addrs()
		for _, subnet := range subnets {
			if prefix, _ := netip.ParsePrefix(subnet.String()); prefix.Addr().Is4() && prefix.Addr().IsPrivate() {
				return prefix.Addr(), nil
			}
		}
	}
	return netip.Addr{}, fault.New(fault.Missing, "lan", "this computer is in no local network; connect it to the shop's Wi-Fi, or give its address")
}

// ownCertificate keeps a certificate for as long as it fits, so that the phone need not ask each day.
func ownCertificate(path string, address netip.Addr, now time.Time) (tls.Certificate, error) {
	kept, err := tls.LoadX509KeyPair(path, path)
	if err == nil && kept.Leaf.VerifyHostname(address.String()) == nil && now.AddDate(0, 0, 7).Before(kept.Leaf.NotAfter) {
		return kept, nil
	}
	file, err := newCertificate(address, now)
	if err != nil {
		return kept, err
	}
	if err := account.SaveFile(path, file); err != nil {
		return kept, err
	}
	return tls.X509KeyPair(file, file)
}

func newCertificate(address netip.Addr, now time.Time) ([]byte, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader) // browsers take no Ed25519 certificates
	if err != nil {
		return nil, err
	}
	fields := &x509.Certificate{
		Subject: pkix.Name{CommonName: "custody open"}, IPAddresses: []net.IP{address.AsSlice()},
		NotBefore: now.AddDate(0, 0, -1), NotAfter: now.AddDate(1, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	public, err := x509.CreateCertificate(rand.Reader, fields, fields, key.Public(), key)
	if err != nil {
		return nil, err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	return slices.Concat(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: public}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})), err
}

// ShowPhoneCode shows the phone's address, on the computer only.
func (v *Visit) ShowPhoneCode() error {
	if v.Phone {
		return ErrNoPage
	}
	return v.Render("phone", "Your phone", v.server.gate.Addresses())
}
