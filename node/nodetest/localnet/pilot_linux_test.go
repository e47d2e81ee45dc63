package localnet_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/node/office/email/emailtest"
)

var pilotFlag = flag.Bool("pilot", false, "test a pilot with a real ACME server, which needs pebble")

// TestPilot goes from the built programs to a customer's page, and back from a lost data folder. Everybody but the node
// reaches the outside only through a proxy that allows one port. All names are made up.
func TestPilot(t *testing.T) {
	if !*pilotFlag {
		t.Skip("make pilot-test runs this")
	}
	p := newPilotWorld(t)
	const config = "--config=pilot/custodyd.yaml"
	clerk := []string{"--key=pilot/office/governance.key", "--genesis=pilot/office/genesis.json"}

	founded := p.operator("custodyd", "init", "pilot", "--host", pilotHost, "--country", "US", "--email", "operator@example.org",
		"--agree-to-acme-terms", "--acme-directory", p.acmeDirectory, "--acme-roots", p.acmeRoots,
		"--smtp", p.mail.Address, "--smtp-security", "none", "--backup-every", "2s",
		"--listen", p.publicAddress, "--first-port", p.firstPort)
	p.has(founded, "rules version 5", "One association alone cannot prove", "custodyd run --config")
	node := p.operatorStarts("custodyd", "run", config)
	p.await("the node has no certificate", func() bool { status, _ := p.get("/C/check.html"); return status == http.StatusOK })
	p.operator("custody", append(clerk, "party", "invite", "--name", "Corner Shop", "--country", "US", "--email", "shop@example.org")...)
	shop := p.join("shop", p.mail.To("shop@example.org")[0].Body, clerk)
	shop("register", "--stock", "D-1", "--carat", "1.05", "--nature", "natural", "--acquired", "stock-before-joining")
	shop("sell", "D-1", "--price", "$5,000", "--yes", "--wait", "final")
	path := regexp.MustCompile(`https://` + pilotHost + `(/C/\S+)`).FindStringSubmatch(shop("share-link", "D-1"))[1]
	p.verifyLink(path)
	if t.Logf("from the built programs to a customer's page: %d commands by the operator", p.commands); p.commands > 5 {
		t.Error("that is more than 5")
	}
	for _, closed := range []string{"/metrics", "/readyz", "/checkpoint", "/tile/entries/000", "/C/../metrics"} {
		if status, body := p.get(closed); status != http.StatusNotFound || strings.Contains(body, "custody_") {
			t.Errorf("%s: status %d", closed, status)
		}
	}

	// Two dealers trade, and the buyer is told by e-mail.
	refused, err := p.try("clerk", "custody", append(clerk, "party", "invite", "--name", "North Gems", "--country", "US", "--email", emailtest.Unknown)...)
	if p.has(refused, "was not mailed", "custody join custody-join:"); err == nil {
		t.Error("an invitation that was not mailed is a success")
	}
	north := p.join("north", refused, clerk)
	shop("notices", "--address", "counter@example.org")
	north("register", "--stock", "N-7", "--carat", "0.7", "--nature", "natural", "--acquired", "stock-before-joining")
	north("send", "N-7", "--mode", "sale", "--to", p.field(shop("party", "show", "-o", "json"), "party"), "--price", "$2,100", "--yes")
	p.await("no notice arrives", func() bool { return len(p.mail.To("counter@example.org")) == 2 })
	if notice := fmt.Sprint(p.mail.To("counter@example.org")[1]); regexp.MustCompile(`North|N-7|diamond|2,?100 ?USD|Corner`).MatchString(notice) {
		t.Errorf("the notice names goods or a business: %s", notice)
	}
	shop("inbox")
	shop("receive", "1", "--stock", "D-2", "--yes", "--wait", "final")

	p.await("doctor finds a problem", func() bool {
		found, err := p.try("operator", "custodyd", "doctor", config)
		return err == nil && regexp.MustCompile(`(?s)ok +backups.*ok +e-mail.*ok +public`).MatchString(found)
	})
	p.has(p.run("clerk", "custody", append(clerk, "health")...), "Backups: needs attention", "another disk")
	p.flood(path, func() {
		for i := range 3 {
			north("register", "--stock", fmt.Sprint("F-", i), "--carat", "0.3", "--nature", "natural", "--acquired", "stock-before-joining", "--wait", "final")
		}
	})

	// The data folder is lost once a backup has everything. The node then needs no new certificate.
	newest := north("register", "--carat", "0.4", "--nature", "natural", "--acquired", "stock-before-joining", "--wait", "final", "-o", "json")
	north("receipt", p.field(newest, "event"), "--proof", "newest.tlog-proof")
	shop("book", "sync")
	since := len(node.lines("backup verified"))
	p.await("no backup follows", func() bool { return len(node.lines("backup verified")) >= since+2 })
	node.kill()
	p.acme.kill()
	if err := os.RemoveAll(filepath.Join(p.dir, "pilot", "data")); err != nil {
		t.Fatal(err)
	}
	refusal, err := p.try("operator", "custodyd", "restore", config)
	named := regexp.MustCompile(`custodyd (recover prepare .*)`).FindStringSubmatch(refusal)
	if err == nil || named == nil {
		t.Fatalf("restore names no recovery: %v\n%s", err, refusal)
	}
	p.operator("custodyd", append(strings.Fields(named[1]), "--checkpoint", "newest.tlog-proof")...)
	p.operator("custody", append(clerk, "gov", "sign", "recovery.txt", "--yes")...)
	p.operator("custodyd", "recover", "begin", "recovery.txt", config)
	node = p.operatorStarts("custodyd", "run", config)
	p.await("the restored node shows no page", func() bool { status, _ := p.get(path); return status == http.StatusOK })
	p.verifyLink(path)
	p.has(p.run("clerk", "custody", append(clerk, "party", "requests", "--all")...), "Corner Shop", "North Gems")
	p.has(shop("notices"), "counter@example.org")
	p.has(p.run("new-laptop", "custody", "recover", "recovery-corner-shop.txt", "--yes", "--work-factor", "4"), "back from its backup")
	p.has(p.run("new-laptop", "custody", "sales"), "5000 USD")
	p.run("new-laptop", "custody", "sell", "D-2", "--yes", "--wait", "final")

	// The operator hears of backups that fail.
	backups := filepath.Join(p.dir, "pilot", "backups")
	alerts := len(p.mail.To("operator@example.org"))
	p.await("the backups stay", func() bool { return os.RemoveAll(backups) == nil && os.WriteFile(backups, nil, 0o600) == nil })
	p.await("no alert arrives", func() bool { return len(p.mail.To("operator@example.org")) > alerts })
	if len(node.lines(path)) > 0 {
		t.Error("the node logs a share link")
	}
}

// The node starts with a self-signed certificate in its last day, so a customer who trusts only the authority gets
// a page only after a renewal.
func TestPilotRenewsItsCertificate(t *testing.T) {
	if !*pilotFlag {
		t.Skip("make pilot-test runs this")
	}
	p := newPilotWorld(t)
	p.operator("custodyd", "init", "pilot", "--host", pilotHost, "--country", "US", "--email", "operator@example.org",
		"--agree-to-acme-terms", "--acme-directory", p.acmeDirectory, "--acme-roots", p.acmeRoots,
		"--listen", p.publicAddress, "--first-port", p.firstPort)
	key, keyErr := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	old := &x509.Certificate{DNSNames: []string{pilotHost}, NotBefore: time.Now().AddDate(0, 0, -89), NotAfter: time.Now().AddDate(0, 0, 1)}
	certificate, certificateErr := x509.CreateCertificate(rand.Reader, old, old, key.Public(), key)
	secret, secretErr := x509.MarshalECPrivateKey(key)
	if err := errors.Join(keyErr, certificateErr, secretErr, os.MkdirAll(filepath.Join(p.dir, "pilot/identity/acme"), 0o700)); err != nil {
		t.Fatal(err)
	}
	p.write("pilot/identity/acme/"+pilotHost, append(
		pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: secret}), pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})...))

	node := p.operatorStarts("custodyd", "run", "--config=pilot/custodyd.yaml")
	p.await("the certificate is not renewed", func() bool { status, _ := p.get("/C/check.html"); return status == http.StatusOK })
	p.await("the log names no second certificate", func() bool { return len(node.lines("expires")) == 2 })
	p.has(fmt.Sprint(node.lines("expires")[0]), old.NotAfter.UTC().Format(time.DateOnly))
}

// join has a dealer join with a letter, and returns its program.
func (p *pilotWorld) join(who, letter string, clerk []string) func(...string) string {
	dealer := func(arguments ...string) string { p.t.Helper(); return p.run(who, "custody", arguments...) }
	asked := dealer("join", regexp.MustCompile(`custody-join:\S+`).FindString(letter), "--no-wait", "--work-factor", "4", "-o", "json")
	p.operator("custody", append(clerk, "party", "admit", who, "--words", p.field(asked, "words"))...)
	dealer("join")
	return dealer
}

func (p *pilotWorld) field(output, name string) string {
	var fields map[string]any
	if err := json.NewDecoder(strings.NewReader(output[strings.Index(output, "{"):])).Decode(&fields); err != nil {
		p.t.Fatal(err, output)
	}
	return fmt.Sprint(fields[name])
}

// verifyLink fetches a link's page as a customer, and verifies its proof.
func (p *pilotWorld) verifyLink(path string) {
	p.t.Helper()
	status, page := p.get(path)
	_, summary := p.get(path + ".summary?version=3")
	if err := os.WriteFile(filepath.Join(p.dir, "piece.summary"), []byte(summary), 0o600); err != nil || status != http.StatusOK || !strings.Contains(page, "<script") {
		p.t.Fatalf("status %d, %v: %.300s", status, err, page)
	}
	p.has(p.run("customer", "custody", "verify", "piece.summary", "--genesis=pilot/genesis.json"), "1.05")
}

// flood requests a page from many connections, and calls meanwhile once requests are refused.
func (p *pilotWorld) flood(path string, meanwhile func()) {
	var refused atomic.Int64
	var stop atomic.Bool
	var flooding sync.WaitGroup
	defer flooding.Wait()
	defer stop.Store(true)
	for range 16 {
		flooding.Go(func() {
			transport := &http.Transport{TLSClientConfig: &tls.Config{ServerName: pilotHost, RootCAs: p.roots}}
			defer transport.CloseIdleConnections()
			for !stop.Load() {
				if response, err := (&http.Client{Transport: transport}).Get("https://" + p.publicAddress + path); err == nil {
					io.Copy(io.Discard, response.Body)
					if response.Body.Close(); response.StatusCode == http.StatusTooManyRequests && response.Header.Get("Retry-After") != "" {
						refused.Add(1)
					}
				}
			}
		})
	}
	p.await("the flood gets no 429", func() bool { return refused.Load() > 0 })
	meanwhile()
	p.t.Logf("a flood got %d answers 429 while a dealer wrote", refused.Load())
}
