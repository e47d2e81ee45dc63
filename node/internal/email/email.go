// Package email sends plain text through an association's SMTP server: invitations, alerts for the
// operator, and notices to members that goods wait for them.
package email

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	netmail "net/mail"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/wneessen/go-mail"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

const (
	sendTimeout     = 8 * time.Second // below a client's patience
	addressBytesMax = 254
	sendersMax      = 4
)

// Errors that a caller can act on.
var (
	ErrOff      = errors.New("the association's node sends no e-mail; its operator can add smtp to the configuration")
	ErrAddress  = errors.New("expected one e-mail address, such as shop@example.org")
	ErrTooOften = errors.New("the address was changed too often; try again in an hour")
)

// The ways to protect the connection to the server.
const (
	StartTLS = "starttls"
	TLS      = "tls"
	None     = "none"
)

// Config names an SMTP server.
type Config struct {
	Server       string // host:port
	Security     string
	From         string
	Name         string // of the association, as the sender's name
	Username     string
	PasswordFile string // read for each message, so that it can change without a restart
}

// Sender sends messages. A nil Sender returns ErrOff.
type Sender struct {
	config  Config
	places  chan struct{}
	problem atomic.Pointer[string]
}

// New returns nil if the configuration names no server.
func New(c Config) *Sender {
	if c.Server == "" {
		return nil
	}
	return &Sender{config: c, places: make(chan struct{}, sendersMax)}
}

// CheckAddress accepts one bare ASCII address, which therefore cannot add a header or a recipient.
func CheckAddress(text string) error {
	special := func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"<>[]\,;%!`, r) }
	if len(text) <= addressBytesMax && !strings.ContainsFunc(text, special) {
		if parsed, err := netmail.ParseAddress(text); err == nil && parsed.Address == text {
			return nil
		}
	}
	return fmt.Errorf("%.60q: %w", text, ErrAddress)
}

// Send returns when the server has taken the message.
func (s *Sender) Send(ctx context.Context, to, subject, body string) error {
	if s == nil {
		return ErrOff
	}
	if err := CheckAddress(to); err != nil {
		return err
	}
	m := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := errors.Join(m.FromFormat(s.config.Name, s.config.From), m.To(to)); err != nil {
		return fmt.Errorf("%.60q: %w", to, ErrAddress)
	}
	m.Subject(subject)
	m.SetGenHeader("Auto-Submitted", "auto-generated")
	m.SetBodyString(mail.TypeTextPlain, body)
	err := s.connected(ctx, func(c *mail.Client) error { return c.Send(m) })
	if refusal, ok := errors.AsType[*mail.SendError](err); ok && refusal.Reason == mail.ErrSMTPRcptTo {
		return fmt.Errorf("the mail server %s refuses this recipient (code %d)", s.config.Server, refusal.ErrorCode())
	}
	s.note(err, to)
	return err
}

// Check connects and logs in, without sending anything. A failure is a Problem until the next success.
func (s *Sender) Check(ctx context.Context) error {
	err := s.connected(ctx, func(*mail.Client) error { return nil })
	s.note(err, "")
	return err
}

// Problem returns why the last message or check failed, or "". It names no recipient.
func (s *Sender) Problem() string {
	if text := s.problem.Load(); text != nil {
		return *text
	}
	return ""
}

func (s *Sender) note(err error, to string) {
	var text string
	if err != nil {
		text = err.Error()
	}
	if to != "" {
		text = strings.ReplaceAll(text, to, "the recipient")
	}
	s.problem.Store(&text)
}

func (s *Sender) connected(ctx context.Context, use func(*mail.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	select {
	case s.places <- struct{}{}:
		defer func() { <-s.places }()
	case <-ctx.Done():
		return fmt.Errorf("the mail server %s is busy with other messages", s.config.Server)
	}
	c, err := s.client()
	if err == nil {
		err = c.DialWithContext(ctx)
	}
	if err == nil {
		err = use(c)
		_ = c.Close() // the server has taken or refused the message by now
	}
	if err != nil {
		return fmt.Errorf("the mail server %s %w", s.config.Server, explain(err))
	}
	return nil
}

// explain words the common failures for a clerk.
func explain(err error) error {
	_, isNetwork := errors.AsType[*net.OpError](err)
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch text := err.Error(); {
	case isUntrusted:
		return fmt.Errorf("has no valid certificate for that name, so nothing was sent; the node's operator must check smtp.server: %w", err)
	case strings.Contains(text, "SMTP AUTH failed"):
		return fmt.Errorf("refuses the login; the node's operator must check smtp.username and smtp.password_file: %w", err)
	case strings.Contains(text, "does not support STARTTLS"):
		return errors.New("offers no encryption, so nothing was sent; the node's operator must check smtp.security")
	case isNetwork, errors.Is(err, io.EOF), errors.Is(err, context.DeadlineExceeded):
		return errors.New("does not answer")
	default:
		return fmt.Errorf("refuses: %w", err)
	}
}

func (s *Sender) client() (*mail.Client, error) {
	host, portText, err := net.SplitHostPort(s.config.Server)
	if err != nil {
		return nil, err
	}
	port, _ := strconv.Atoi(portText) // the configuration was validated
	options := []mail.Option{mail.WithPort(port), mail.WithTimeout(sendTimeout), mail.WithHELO(s.config.From[strings.LastIndexByte(s.config.From, '@')+1:])}
	auth := mail.SMTPAuthAutoDiscover
	switch s.config.Security {
	case TLS:
		options = append(options, mail.WithSSL())
	case None:
		options, auth = append(options, mail.WithTLSPolicy(mail.NoTLS)), mail.SMTPAuthPlain // which refuses all but loopback
	default:
		options = append(options, mail.WithTLSPolicy(mail.TLSMandatory))
	}
	if s.config.Username != "" {
		password, err := keyfile.ReadText(s.config.PasswordFile, 4<<10)
		if err != nil {
			return nil, fmt.Errorf("password_file: %w", err)
		}
		options = append(options, mail.WithSMTPAuth(auth), mail.WithUsername(s.config.Username),
			mail.WithPassword(strings.TrimRight(string(password), "\r\n")))
	}
	return mail.NewClient(host, options...)
}
