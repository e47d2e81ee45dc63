// Package sshagent signs with a key that lives in an agent which speaks the ssh-agent protocol.
//
// A sign.PrivateKey cannot return an error, so a Signer keeps it:
//
//	key, err := signer.Key(public)
//	if key.Sign(message) == nil {
//		return signer.Err()
//	}
package sshagent

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// SocketVariable is the environment variable that names the agent's socket.
const SocketVariable = "SSH_AUTH_SOCK"

// Codes of the errors of this package.
const (
	Absent       fault.Code = "ssh-agent-absent"
	Locked       fault.Code = "ssh-agent-locked"
	LacksKey     fault.Code = "ssh-agent-lacks-key"
	Silent       fault.Code = "ssh-agent-silent"
	Refused      fault.Code = "ssh-agent-refused"
	BadSignature fault.Code = "ssh-agent-bad-signature"
	Unusable     fault.Code = "ssh-key-unusable"
)

// IsAgentError reports whether err says that an agent gave no signature.
func IsAgentError(err error) bool {
	return slices.Contains([]fault.Code{Absent, Locked, LacksKey, Silent, Refused, BadSignature}, fault.CodeOf(err))
}

const (
	listPatience = 20 * time.Second // the agent may have to start, or to wake a card
	signPatience = 2 * time.Minute  // a person may have to confirm, or to type a PIN
)

// Signer asks one agent. It connects for each request, so the agent may restart. It is safe for concurrent use.
//
// After a failed signature or a request without an answer, a Signer asks nothing more. A person who has refused
// is therefore not asked again, and a command waits for a hanging agent only once.
type Signer struct {
	ctx      context.Context
	socket   string
	patience time.Duration // if not 0, it replaces listPatience and signPatience

	mu      sync.Mutex // held during a request
	failure error      // guarded by mu
}

// New returns a Signer for the agent at a socket, which may be "". The end of ctx ends every wait for the agent.
func New(ctx context.Context, socket string) *Signer { return &Signer{ctx: ctx, socket: socket} }

// Err returns the failure that has stopped the Signer, or nil.
func (s *Signer) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.failure
}

// Key checks that the agent holds a key, and returns that key. The key has no seed. Its Sign returns a verified
// signature, or else nil.
func (s *Signer) Key(public sign.PublicKey) (sign.PrivateKey, error) {
	sshKey, err := ssh.ParsePublicKey(ssh.Marshal(wireKey{ssh.KeyAlgoED25519, public.Bytes()[1:]}))
	if err != nil {
		return sign.PrivateKey{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failure != nil {
		return sign.PrivateKey{}, s.failure
	}
	if err := s.checkHolds(sshKey); err != nil {
		if fault.CodeOf(err) == Silent {
			s.failure = err
		}
		return sign.PrivateKey{}, err
	}
	return sign.Delegate(public, func(message []byte) (signature sign.Signature) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.failure == nil {
			signature, s.failure = s.sign(public, sshKey, message)
		}
		return signature
	}), nil
}

func (s *Signer) checkHolds(key ssh.PublicKey) error {
	var held []*agent.Key
	err := s.ask(listPatience, func(a agent.Agent) (err error) {
		if held, err = a.List(); err != nil {
			return fault.New(Absent, "", "what listens at %s does not answer as an SSH agent: %v", s.socket, err)
		}
		return nil
	})
	switch {
	case err != nil:
		return err
	case len(held) == 0: // The protocol has a locked agent answer as an empty agent does.
		return fault.New(Locked, "", "the SSH agent is locked, or has no keys")
	case !slices.ContainsFunc(held, func(k *agent.Key) bool { return bytes.Equal(k.Blob, key.Marshal()) }):
		return fault.New(LacksKey, "", "the SSH agent has other keys, but not the key %s", ssh.FingerprintSHA256(key))
	}
	return nil
}

func (s *Signer) sign(public sign.PublicKey, key ssh.PublicKey, message []byte) (sign.Signature, error) {
	var answer *ssh.Signature
	err := s.ask(signPatience, func(a agent.Agent) (err error) {
		if answer, err = a.Sign(key, message); err != nil {
			return fault.New(Refused, "", "the SSH agent refused to sign with the key %s", ssh.FingerprintSHA256(key))
		}
		return nil
	})
	if fault.CodeOf(err) == Refused {
		// A refusal names no cause. The list of keys shows whether the agent was locked or has ended meanwhile.
		return nil, cmp.Or(s.checkHolds(key), err)
	}
	if err != nil {
		return nil, err
	}
	if sign.Verify(public, message, answer.Blob) != nil {
		return nil, fault.New(BadSignature, "", "the SSH agent gave a wrong signature for the key %s", ssh.FingerprintSHA256(key))
	}
	return answer.Blob, nil
}

// ask makes one request on a new connection.
func (s *Signer) ask(patience time.Duration, request func(agent.Agent) error) (err error) {
	if s.socket == "" {
		return fault.New(Absent, "", "the key is in an SSH agent, but %s names no agent", SocketVariable)
	}
	patience = cmp.Or(s.patience, patience)
	ctx, cancel := context.WithTimeout(s.ctx, patience)
	defer cancel()
	defer func() {
		// A request that was cut off fails in many ways, so the context says why.
		switch {
		case err == nil:
		case s.ctx.Err() != nil:
			err = s.ctx.Err()
		case errors.Is(ctx.Err(), context.DeadlineExceeded):
			err = fault.New(Silent, "", "the SSH agent at %s did not answer within %.0f seconds", s.socket, patience.Seconds())
		}
	}()
	conn, err := net.DialTimeout("unix", s.socket, listPatience)
	if err != nil {
		return fault.New(Absent, "", "no SSH agent answers at %s: %v", s.socket, errors.Unwrap(err))
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	return request(agent.NewClient(conn))
}
