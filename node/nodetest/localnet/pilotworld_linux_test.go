package localnet_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/office/email/emailtest"
	"github.com/custodyledger/custodyledger/node/store"
)

const pilotHost = "guild-a.example.org"

// pilotWorld is a pilot's surroundings on loopback: certificate authority, name server, mail server and proxy.
type pilotWorld struct {
	t        *testing.T
	dir      string
	commands int    // by the operator and the clerk
	timeout  string // what was awaited in vain
	output   string // of the last command

	publicAddress, firstPort string
	acme                     *process
	acmeDirectory, acmeRoots string
	roots                    *x509.CertPool // of the site's certificate
	mail                     *emailtest.Server
	proxy                    *url.URL
}

func newPilotWorld(t *testing.T) *pilotWorld {
	if _, err := exec.LookPath("pebble"); err != nil {
		suitetest.Missing(t, "this test needs pebble, the ACME test server of Let's Encrypt")
	}
	p := &pilotWorld{t: t, dir: t.TempDir(), mail: emailtest.Start(t)}
	if free, size, err := store.DiskSpace(p.dir); err == nil && free < min(size/10, 10<<30)+1<<30 {
		t.Fatalf("%s has %d MiB free, too little for the node to make backups; free some space, or set TMPDIR", p.dir, free>>20)
	}
	t.Cleanup(func() { // after the servers' logs, so that the end of the output has the reason
		if p.timeout != "" {
			t.Logf("%s; the last command printed:\n%s", p.timeout, p.output)
		}
	})
	first := freePorts(8)
	at := func(offset int) string { return "127.0.0.1:" + strconv.Itoa(first+offset) }
	p.firstPort, p.publicAddress = strconv.Itoa(first), at(3)
	p.write("passphrase", []byte("a made-up passphrase"))
	p.startProxy()

	// Package httptest has a certificate for 127.0.0.1.
	own := httptest.NewTLSServer(nil)
	defer own.Close()
	key, _ := x509.MarshalPKCS8PrivateKey(own.TLS.Certificates[0].PrivateKey)
	p.acmeRoots = p.write("acme.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: own.Certificate().Raw}))
	p.write("acme.key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	p.write("pebble.json", fmt.Appendf(nil, `{"pebble": {"listenAddress": %q, "managementListenAddress": %q,
		"certificate": "acme.pem", "privateKey": "acme.key", "tlsPort": %d, "httpPort": 1}}`, at(4), at(5), first+3))
	p.start("dns", "pebble-challtestsrv", "-dns01", at(6), "-management", at(7), "-defaultIPv6=", "-http01=", "-https01=", "-tlsalpn01=")
	p.acme, p.acmeDirectory = p.start("acme", "pebble", "-config", "pebble.json", "-dnsserver", at(6)), "https://"+at(4)+"/dir"
	p.await("pebble does not start", func() bool {
		response, err := own.Client().Get("https://" + at(5) + "/roots/0")
		if err != nil {
			return false
		}
		defer response.Body.Close()
		root, _ := io.ReadAll(response.Body)
		p.write("roots.pem", root)
		p.roots = x509.NewCertPool()
		return p.roots.AppendCertsFromPEM(root)
	})
	return p
}

// freePorts returns the first of some free ports in a row, below those that the system hands out.
func freePorts(count int) int {
	for {
		first, free := 20000+rand.IntN(10000), true
		for port := first; port < first+count && free; port++ {
			listener, err := net.Listen("tcp", "127.0.0.1:"+strconv.Itoa(port))
			free = err == nil && listener.Close() == nil
		}
		if free {
			return first
		}
	}
}

// startProxy allows nothing but the pilot's port 443.
func (p *pilotWorld) startProxy() {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect || r.Host != pilotHost+":443" {
			http.Error(w, "only port 443", http.StatusForbidden)
			return
		}
		node, err := net.Dial("tcp", p.publicAddress)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer node.Close()
		client, buffered, _ := http.NewResponseController(w).Hijack()
		defer client.Close()
		io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { io.Copy(node, buffered); node.Close() }()
		io.Copy(client, node)
	}))
	p.t.Cleanup(proxy.Close)
	p.proxy, _ = url.Parse(proxy.URL)
}

func (p *pilotWorld) write(name string, content []byte) string {
	path := filepath.Join(p.dir, name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		p.t.Fatal(err)
	}
	return path
}

func (p *pilotWorld) command(who, program string, arguments ...string) *exec.Cmd {
	if strings.HasPrefix(program, "custody") {
		program = programtest.Path(p.t, program)
	}
	cmd := exec.Command(program, arguments...)
	cmd.Dir = p.dir
	cmd.Env = []string{
		"HOME=" + p.dir, "CUSTODY_HOME=" + filepath.Join(p.dir, who+".home"), "CUSTODY_PASSPHRASE_FILE=" + filepath.Join(p.dir, "passphrase"),
		"HTTPS_PROXY=" + p.proxy.String(), "SSL_CERT_FILE=" + filepath.Join(p.dir, "roots.pem"), "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0",
	}
	return cmd
}

func (p *pilotWorld) try(who, program string, arguments ...string) (string, error) {
	output, err := p.command(who, program, arguments...).CombinedOutput()
	p.output = string(output)
	return p.output, err
}

func (p *pilotWorld) run(who, program string, arguments ...string) string {
	p.t.Helper()
	output, err := p.try(who, program, arguments...)
	if err != nil {
		p.t.Fatalf("%s> %s %s: %v\n%s", who, program, strings.Join(arguments, " "), err, output)
	}
	return output
}

func (p *pilotWorld) operator(program string, arguments ...string) string {
	p.t.Helper()
	p.commands++
	return p.run("clerk", program, arguments...)
}

func (p *pilotWorld) operatorStarts(program string, arguments ...string) *process {
	p.commands++
	return p.start("node", program, arguments...)
}

// process runs in the background until it is killed or the test ends.
type process struct {
	log  string
	kill func()
}

func (p *pilotWorld) start(who, program string, arguments ...string) *process {
	cmd := p.command(who, program, arguments...)
	log, err := os.CreateTemp(p.dir, who+"-*.log")
	cmd.Stdout, cmd.Stderr = log, log
	if err = errors.Join(err, cmd.Start(), log.Close()); err != nil {
		p.t.Fatal(err)
	}
	started := &process{log.Name(), sync.OnceFunc(func() { cmd.Process.Kill(); cmd.Wait() })}
	p.t.Cleanup(func() {
		if started.kill(); p.t.Failed() {
			lines := started.lines("")
			p.t.Logf("%s:\n%s", who, strings.Join(lines[max(0, len(lines)-25):], "\n"))
		}
	})
	return started
}

// lines returns the lines of the log that contain a text.
func (p *process) lines(text string) []string {
	content, _ := os.ReadFile(p.log)
	return slices.DeleteFunc(strings.Split(string(content), "\n"), func(line string) bool { return !strings.Contains(line, text) })
}

// get asks the public site as a customer's browser, which trusts only the test's certificate authority.
func (p *pilotWorld) get(path string) (status int, body string) {
	transport := &http.Transport{Proxy: http.ProxyURL(p.proxy), TLSClientConfig: &tls.Config{RootCAs: p.roots}, ForceAttemptHTTP2: true}
	defer transport.CloseIdleConnections()
	response, err := (&http.Client{Transport: transport}).Get("https://" + pilotHost + path)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	content, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(content)
}

func (p *pilotWorld) await(failure string, done func() bool) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), 2*time.Minute)
	defer cancel()
	for !done() {
		if !pass(ctx, 200*time.Millisecond) {
			p.timeout = failure
			p.t.Fatal(failure)
		}
	}
}

func (p *pilotWorld) has(text string, parts ...string) {
	p.t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			p.t.Errorf("no %q in\n%s", part, text)
		}
	}
}
