package sshagent

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"encoding/pem"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

var (
	seed       = bytes.Repeat([]byte{7}, sign.SeedSize)
	ledgerKey  = must(sign.NewPrivateKey(seed))
	privateKey = programtest.SSHPrivateKey(seed)
	publicLine = ssh.MarshalAuthorizedKey(must(ssh.NewPublicKey(privateKey.Public())))
	message    = []byte("made up")
)

// listen serves each connection to a new socket, and returns its path.
func listen(t *testing.T, serve func(net.Conn)) string {
	dir := must(os.MkdirTemp("", "agent")) // the name of a test's own folder can be too long for a socket
	t.Cleanup(func() { os.RemoveAll(dir) })
	listener := must(net.Listen("unix", filepath.Join(dir, "socket")))
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				serve(conn)
			}()
		}
	}()
	return listener.Addr().String()
}

// mockAgent holds the key. Its function answer replaces the signature.
type mockAgent struct {
	agent.Agent
	answer func(*mockAgent, *ssh.Signature) (*ssh.Signature, error)
	asked  atomic.Int32
}

func (m *mockAgent) Sign(key ssh.PublicKey, data []byte) (*ssh.Signature, error) {
	m.asked.Add(1)
	return m.answer(m, must(m.Agent.Sign(key, data)))
}

func (m *mockAgent) start(t *testing.T) *Signer {
	m.Agent = agent.NewKeyring()
	must(0, m.Add(agent.AddedKey{PrivateKey: privateKey}))
	return New(t.Context(), listen(t, func(conn net.Conn) { _ = agent.ServeAgent(m, conn) }))
}

func TestSignsAsTheKeyItself(t *testing.T) {
	signer := (&mockAgent{answer: func(_ *mockAgent, s *ssh.Signature) (*ssh.Signature, error) { return s, nil }}).start(t)
	key := must(signer.Key(ledgerKey.Public()))
	if !bytes.Equal(key.Sign(message), ledgerKey.Sign(message)) || key.HasSeed() || signer.Err() != nil {
		t.Errorf("another signature, a seed, or the error %v", signer.Err())
	}
}

func TestFailedSignatureIsKeptAndNotRepeated(t *testing.T) {
	for want, answer := range map[fault.Code]func(*mockAgent, *ssh.Signature) (*ssh.Signature, error){
		Refused: func(*mockAgent, *ssh.Signature) (*ssh.Signature, error) { return nil, errors.New("declined") },
		Locked: func(m *mockAgent, _ *ssh.Signature) (*ssh.Signature, error) {
			return nil, errors.Join(errors.New("locked"), m.Lock(message))
		},
		BadSignature: func(_ *mockAgent, s *ssh.Signature) (*ssh.Signature, error) {
			s.Blob[0] ^= 1
			return s, nil
		},
	} {
		mock := &mockAgent{answer: answer}
		signer := mock.start(t)
		key := must(signer.Key(ledgerKey.Public()))
		first, second := key.Sign(message), key.Sign(message)
		if first != nil || second != nil || fault.CodeOf(signer.Err()) != want || mock.asked.Load() != 1 {
			t.Errorf("%s: signatures %x and %x after %d requests, error %v", want, first, second, mock.asked.Load(), signer.Err())
		}
	}
}

func TestHangingAgent(t *testing.T) {
	hang := func(*mockAgent, *ssh.Signature) (*ssh.Signature, error) {
		<-t.Context().Done()
		return nil, t.Context().Err()
	}
	signer := (&mockAgent{answer: hang}).start(t)
	key := must(signer.Key(ledgerKey.Public()))
	signer.patience = time.Millisecond
	if key.Sign(message) != nil || fault.CodeOf(signer.Err()) != Silent {
		t.Errorf("a signature that never comes: %v", signer.Err())
	}

	mute := listen(t, func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) })
	signer = &Signer{ctx: t.Context(), socket: mute, patience: time.Millisecond}
	if _, err := signer.Key(ledgerKey.Public()); fault.CodeOf(err) != Silent || signer.Err() == nil {
		t.Errorf("a list that never comes: %v", err)
	}

	ctx, interrupt := context.WithCancel(t.Context())
	interrupting := listen(t, func(conn net.Conn) {
		interrupt()
		_, _ = io.Copy(io.Discard, conn)
	})
	if _, err := New(ctx, interrupting).Key(ledgerKey.Public()); !errors.Is(err, context.Canceled) {
		t.Errorf("an interrupted wait: %v", err)
	}
}

func TestSocketOfAnotherProgram(t *testing.T) {
	for _, answer := range []string{"", "HTTP/1.1 400 Bad Request\r\n\r\n", "\x00\x00\x00\x01\x06"} {
		socket := listen(t, func(conn net.Conn) {
			_, _ = io.ReadFull(conn, make([]byte, 5))
			_, _ = io.WriteString(conn, answer)
		})
		if _, err := New(t.Context(), socket).Key(ledgerKey.Public()); fault.CodeOf(err) != Absent {
			t.Errorf("answer %q: %v", answer, err)
		}
	}
}

func unusableFiles() map[string][]byte {
	line := func(fields any) []byte {
		return ssh.MarshalAuthorizedKey(must(ssh.ParsePublicKey(ssh.Marshal(fields))))
	}
	return map[string][]byte{
		"RSA":         ssh.MarshalAuthorizedKey(must(ssh.NewPublicKey(&must(rsa.GenerateKey(rand.Reader, 1024)).PublicKey))),
		"FIDO":        line(struct{ Type, Key, Application string }{ssh.KeyAlgoSKED25519, string(ledgerKey.Public().Bytes()[1:]), "ssh:"}),
		"small order": line(struct{ Type, Key string }{ssh.KeyAlgoED25519, string(make([]byte, 32))}),
		"private":     pem.EncodeToMemory(must(ssh.MarshalPrivateKey(privateKey, ""))),
		"two keys":    slices.Concat(publicLine, publicLine),
	}
}

func TestParsePublicKey(t *testing.T) {
	commented := slices.Concat([]byte("# the card\n"), bytes.TrimSpace(publicLine), []byte(" clerk@example.org\r\n\r\n"))
	if public, err := ParsePublicKey(commented); err != nil || public != ledgerKey.Public() {
		t.Errorf("got %v, %v", public, err)
	}
	for name, content := range unusableFiles() {
		if _, err := ParsePublicKey(content); fault.CodeOf(err) != Unusable {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := ParsePublicKey(publicLine[:40]); !errors.Is(err, ErrNotOpenSSH) {
		t.Errorf("half a key: %v", err)
	}
}

func FuzzParsePublicKey(f *testing.F) {
	f.Add(publicLine)
	for _, content := range unusableFiles() {
		f.Add(content)
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		public, err := ParsePublicKey(content)
		if err == nil && public.CheckRegistrable() != nil {
			t.Errorf("accepted %v", public)
		}
		if err != nil && !errors.Is(err, ErrNotOpenSSH) && fault.CodeOf(err) != Unusable {
			t.Errorf("an error of no known kind: %v", err)
		}
	})
}
