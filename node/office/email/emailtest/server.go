// Package emailtest has an SMTP server on loopback that keeps what it is sent.
package emailtest

import (
	"crypto/tls"
	"io"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// Unknown is a recipient that the server refuses.
const Unknown = "nobody@example.org"

// Message is what the server took.
type Message struct {
	To     []string // of the envelope
	Header mail.Header
	Body   string
}

// Server runs until the test ends.
type Server struct {
	Address string

	security Security
	mu       sync.Mutex
	messages []Message
	down     bool
	hook     func(command string) error
}

// Security is what a server demands of its clients.
type Security struct {
	TLS                *tls.Config // nil for none
	Implicit           bool        // TLS from the first byte, in place of STARTTLS
	Username, Password string      // "" for no login
}

// Start starts a server without TLS or login.
func Start(tb testing.TB) *Server { return StartWith(tb, Security{}) }

// StartWith starts a server. It takes a login only over TLS.
func StartWith(tb testing.TB, security Security) *Server {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		tb.Fatal(err)
	}
	s := &Server{Address: listener.Addr().String(), security: security}
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return &session{server: s}, nil }))
	if server.TLSConfig = security.TLS; security.Implicit {
		listener = tls.NewListener(listener, security.TLS)
	}
	go server.Serve(listener)
	tb.Cleanup(func() { server.Close(); listener.Close() })
	return s
}

// To returns the messages for a recipient.
func (s *Server) To(address string) []Message {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.messages), func(m Message) bool { return !slices.Contains(m.To, address) })
}

// SetDown makes the server refuse, or again take, every message.
func (s *Server) SetDown(down bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.down = down
}

// SetHook has hook answer the commands RCPT and DATA first. It may block, or return an *smtp.SMTPError.
func (s *Server) SetHook(hook func(command string) error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hook = hook
}

func (s *Server) runHook(command string) error {
	s.mu.Lock()
	hook := s.hook
	s.mu.Unlock()
	if hook == nil {
		return nil
	}
	return hook(command)
}

type session struct {
	server *Server
	user   string
	to     []string
}

func (s *session) Reset()      { s.to = nil }
func (*session) Logout() error { return nil }

func (*session) AuthMechanisms() []string { return []string{sasl.Plain} }

func (s *session) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, username, password string) error {
		if username != s.server.security.Username || password != s.server.security.Password {
			return smtp.ErrAuthFailed
		}
		s.user = username
		return nil
	}), nil
}

func (s *session) Mail(string, *smtp.MailOptions) error {
	if s.user != s.server.security.Username {
		return smtp.ErrAuthRequired
	}
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	if s.server.down {
		return &smtp.SMTPError{Code: 451, Message: "try later"}
	}
	return nil
}

func (s *session) Rcpt(to string, _ *smtp.RcptOptions) error {
	if to == Unknown {
		return &smtp.SMTPError{Code: 550, Message: "no such user"}
	}
	s.to = append(s.to, to)
	return s.server.runHook("RCPT")
}

func (s *session) Data(r io.Reader) error {
	if err := s.server.runHook("DATA"); err != nil {
		return err
	}
	m, err := mail.ReadMessage(r)
	if err != nil {
		return err
	}
	body, err := io.ReadAll(quotedprintable.NewReader(m.Body))
	s.server.mu.Lock()
	defer s.server.mu.Unlock()
	s.server.messages = append(s.server.messages, Message{s.to, m.Header, strings.ReplaceAll(string(body), "\r\n", "\n")})
	return err
}
