package public

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const host = "guild-a.example.org"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// writeCertificate writes a self-signed certificate and its key into one file.
func writeCertificate(path string, expires time.Time) {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{host}, NotAfter: expires}
	content := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))})
	content = append(content, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))})...)
	must(0, os.WriteFile(path, content, 0o600))
}

func TestCertificateFiles(t *testing.T) {
	path, first := filepath.Join(t.TempDir(), "site.pem"), time.Unix(2e9, 0)
	writeCertificate(path, first)
	if _, err := FromFiles("guild-b.example.org", path, path); err == nil {
		t.Error("a certificate for another name is accepted")
	}
	c := must(FromFiles(host, path, path))
	must(0, os.WriteFile(path, []byte("half written"), 0o600))
	if c.refresh() == nil || c.Problem() == nil || !c.Expires().Equal(first) {
		t.Errorf("after a damaged file: problem %v, expiry %v", c.Problem(), c.Expires())
	}
	writeCertificate(path, first.Add(time.Hour))
	if c.refresh() != nil || c.Problem() != nil || !c.Expires().After(first) {
		t.Errorf("after a renewal: problem %v, expiry %v", c.Problem(), c.Expires())
	}
}

func TestOnePortServesBothSides(t *testing.T) {
	path := filepath.Join(t.TempDir(), "site.pem")
	writeCertificate(path, time.Unix(2e9, 0))
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	address := listener.Addr().String()
	s := Serve(listener, must(FromFiles(host, path, path)), http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), slog.New(slog.DiscardHandler))
	defer s.Shutdown(context.Background())
	go func() {
		dealers := tls.NewListener(s.Dealers(), &tls.Config{Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(path, path))}})
		for conn, err := dealers.Accept(); err == nil; conn, err = dealers.Accept() {
			io.WriteString(conn, "dealer")
			conn.Close()
		}
	}()
	// Neither silence nor another protocol keeps anybody out.
	for _, text := range []string{"", "GET / HTTP/1.1\r\n\r\n", "\x16\x03\x01\xff"} {
		conn := must(net.Dial("tcp", address))
		defer conn.Close()
		io.WriteString(conn, text)
	}
	for _, name := range []string{"custody", host} {
		conn := must(tls.Dial("tcp", address, &tls.Config{ServerName: name, NextProtos: []string{"h2"}, InsecureSkipVerify: true}))
		if got, _ := io.ReadAll(conn); string(got) != "dealer" {
			t.Errorf("a gRPC client that names %s got %q", name, got)
		}
		conn.Close()
	}
	browser := &http.Transport{TLSClientConfig: &tls.Config{ServerName: host, InsecureSkipVerify: true}, ForceAttemptHTTP2: true}
	defer browser.CloseIdleConnections()
	for path, want := range map[string]int{"/C/x": 200, "/c/x": 200, "/": 302, "/metrics": 404, "/readyz": 404, "/tile/entries/000": 404} {
		response := must(browser.RoundTrip(must(http.NewRequest(http.MethodGet, "https://"+address+path, nil))))
		if response.Body.Close(); response.StatusCode != want {
			t.Errorf("%s: status %d, want %d", path, response.StatusCode, want)
		}
	}
}

func TestFullPoolClosesItsOldest(t *testing.T) {
	p := pool{limit: 2}
	var conns []net.Conn
	for i := range 4 {
		conn, _ := net.Pipe()
		conns = append(conns, conn)
		if leave := p.add(conn); i == 0 {
			leave()
			leave()
		}
	}
	for i, conn := range conns {
		if closed := errors.Is(conn.SetDeadline(time.Time{}), io.ErrClosedPipe); closed != (i == 1) {
			t.Errorf("connection %d: closed %v", i, closed)
		}
	}
}

func TestFloodUsesOnlyItsOwnShare(t *testing.T) {
	l, now := newLimiter(), time.Unix(1e9, 0)
	allowed := func(remote func(int) string) (count int) {
		for i := range 1000 {
			if l.allow(remote(i), now) {
				count++
			}
		}
		return count
	}
	if got := allowed(func(i int) string { return fmt.Sprintf("[2001:db8::%x]:1", i) }); got != callerBurst {
		t.Errorf("one subscriber got %d requests through", got)
	}
	if !l.allow("192.0.2.1:1", now) {
		t.Error("a customer is refused during another's flood")
	}
	now = now.Add(time.Minute)
	if got := allowed(func(i int) string { return fmt.Sprintf("[2001:db8:%x::]:1", i) }); got != totalBurst {
		t.Errorf("many callers got %d requests through", got)
	}
}

func FuzzReadHello(f *testing.F) {
	f.Add([]byte("\x16\x03\x01\x00\x05\x01\x00\x00\x01\x00"))
	f.Fuzz(func(t *testing.T, sent []byte) {
		client, server := net.Pipe()
		go func() { client.Write(sent); client.Close() }()
		_, read := readHello(server)
		if got, _ := io.ReadAll(&replayConn{Conn: server, first: read}); read != nil && string(got) != string(sent) {
			t.Errorf("sent %x, replayed %x", sent, got)
		}
	})
}

const failedAuthorization = `{"status":"invalid","challenges":[{"error":{"type":"urn:ietf:params:acme:error:dns","detail":"NXDOMAIN"}}]}`

func TestOverdueRenewalIsReportedWithItsCause(t *testing.T) {
	authority := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, failedAuthorization)
	}))
	defer authority.Close()
	path := filepath.Join(t.TempDir(), "site.pem")
	for days, overdue := range map[int]bool{-1: true, 20: true, 29: false, 60: false} {
		writeCertificate(path, time.Now().AddDate(0, 0, days))
		c := must(FromFiles(host, path, path))
		c.authority.next = authority.Client().Transport
		response := must((&http.Client{Transport: &c.authority}).Get(authority.URL))
		if body := must(io.ReadAll(response.Body)); string(body) != failedAuthorization {
			t.Errorf("the client reads %q", body)
		}
		var log, alerts strings.Builder
		ctx, cancel := context.WithCancel(t.Context())
		c.Keep(ctx, slog.New(slog.NewTextHandler(&log, nil)), cancel, func(err error) { alerts.WriteString(err.Error()) })
		if strings.Contains(log.String(), "NXDOMAIN") != overdue || strings.Contains(alerts.String(), "NXDOMAIN") != overdue {
			t.Errorf("%d days left: log %q, alerts %q", days, &log, &alerts)
		}
	}
}

func FuzzFailureIn(f *testing.F) {
	f.Add(200, []byte(failedAuthorization))
	f.Add(503, []byte("<html>"))
	f.Fuzz(func(t *testing.T, status int, body []byte) {
		if err := failureIn(status, body); err != nil && len(err.Error()) > 8<<10 {
			t.Errorf("an error of %d bytes", len(err.Error()))
		}
	})
}
