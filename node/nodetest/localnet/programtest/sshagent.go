package programtest

import (
	"crypto"
	"crypto/x509"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// SSHAgent is a process of OpenSSH's ssh-agent that belongs to one test.
type SSHAgent struct {
	agent.Agent
	Socket string
	tb     testing.TB
}

// StartSSHAgent starts an empty agent on a new socket. It refuses every confirmation, and ends with the test.
func StartSSHAgent(tb testing.TB) *SSHAgent {
	tb.Helper()
	program, err := exec.LookPath("ssh-agent")
	if err != nil {
		suitetest.Missing(tb, "ssh-agent is not installed")
	}
	dir, err := os.MkdirTemp("", "agent") // the name of a test's own folder can be too long for a socket
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { os.RemoveAll(dir) })
	socket := filepath.Join(dir, "socket")
	process := exec.Command(program, "-D", "-a", socket)
	process.Env = []string{"SSH_ASKPASS=/bin/false", "SSH_ASKPASS_REQUIRE=force"}
	if err := process.Start(); err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		_ = process.Process.Kill()
		_ = process.Wait() // it reports the kill
	})
	end := time.Now().Add(time.Minute)
	for tick := time.Tick(10 * time.Millisecond); ; <-tick {
		conn, err := net.Dial("unix", socket)
		if err == nil {
			tb.Cleanup(func() { conn.Close() })
			return &SSHAgent{Agent: agent.NewClient(conn), Socket: socket, tb: tb}
		}
		if time.Now().After(end) {
			tb.Fatalf("ssh-agent does not listen: %v", err)
		}
	}
}

// SSHPrivateKey returns the Ed25519 key of a seed in the form that the SSH library takes. It panics for a bad seed.
func SSHPrivateKey(seed []byte) crypto.Signer {
	const pkcs8Header = "\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20" // RFC 8410
	key, err := x509.ParsePKCS8PrivateKey(append([]byte(pkcs8Header), seed...))
	if err != nil {
		panic(err)
	}
	return key.(crypto.Signer)
}

// Hold gives the agent the Ed25519 key of a seed, and returns its public key. With confirm, the agent lists the
// key, but asks for a confirmation of each signature.
func (a *SSHAgent) Hold(seed []byte, confirm bool) ssh.PublicKey {
	a.tb.Helper()
	private := SSHPrivateKey(seed)
	if err := a.Add(agent.AddedKey{PrivateKey: private, ConfirmBeforeUse: confirm}); err != nil {
		a.tb.Fatal(err)
	}
	public, err := ssh.NewPublicKey(private.Public())
	if err != nil {
		a.tb.Fatal(err)
	}
	return public
}
