// Package email sends plain text through an association's SMTP server: invitations, alerts for the
// operator, and notices to members that something waits for them.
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
	clientTimeout   = 8 * time.Second  // below a client's own
	serverTimeout   = 10 * time.Minute // RFC 5321, section 4.5.3.2.6
	addressBytesMax = 254
	sendersMax      = 4
)

// Errors that a caller can act on.
var (
	ErrOff      = errors.New("the association's node sends no e-mail; its operator can add smtp to the configuration")
	ErrAddress  = errors.New("expected one e-mail address, such as shop@example.org")
	ErrTooOften = errors.New("the address was changed too often; try again in an hour")
	// ErrUnconfirmed means that the caller stopped waiting. The sender goes on, and a failure becomes its Problem.
	ErrUnconfirmed = errors.New("is slow and has not confirmed the message yet; it may still arrive")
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
	FailurePath  string // the file that keeps the last failure to send; optional
}

// Sender sends messages. A nil Sender returns ErrOff.
type Sender struct {
	config   Config
	places   chan struct{}
	problems *problems
}

// New returns nil if the configuration names no server.
func New(c Config) *Sender {
	if c.Server == "" {
		return nil
	}
	return &Sender{config: c, places: make(chan struct{}, sendersMax), problems: loadProblems(c.FailurePath)}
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

// Send is SendWithin for a client that waits.
func (s *Sender) Send(ctx context.Context, to, subject, body string) error {
	return s.SendWithin(ctx, clientTimeout, to, subject, body)
}

// SendWithin returns when the server has taken or refused the message, or after the timeout.
func (s *Sender) SendWithin(ctx context.Context, timeout time.Duration, to, subject, body string) error {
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
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	select {
	case s.places <- struct{}{}:
	case <-ctx.Done():
		return s.serverError(errors.New("is busy with other messages"))
	}
	var connected atomic.Bool
	done := make(chan error, 1)
	go func() { // hanging up on a slow server would leave open whether it has the message
		defer func() { <-s.places }()
		err := s.connect(ctx, serverTimeout, func(c *mail.Client) error {
			connected.Store(true)
			if err := ctx.Err(); err != nil { // the caller was told that it failed
				return err
			}
			if err := c.Send(m); !m.IsDelivered() {
				return err
			}
			return nil
		})
		if connected.Load() || !errors.Is(ctx.Err(), context.Canceled) {
			s.problems.noteSend(err, s.config.From, to)
		}
		done <- err
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}
	if connected.Load() {
		return s.serverError(ErrUnconfirmed)
	}
	err := s.serverError(explain(ctx.Err()))
	s.problems.noteSend(err, s.config.From, to)
	return err
}

// Check connects and logs in, without sending anything. A failure is a Problem until the next success.
func (s *Sender) Check(ctx context.Context) error {
	err := s.connect(ctx, clientTimeout, func(*mail.Client) error { return nil })
	s.problems.noteCheck(err)
	return err
}

// Problem returns why the last check or message failed, or "". It names no recipient.
func (s *Sender) Problem() string { return s.problems.text() }

func (s *Sender) connect(ctx context.Context, timeout time.Duration, use func(*mail.Client) error) error {
	c, err := s.client(timeout)
	if err == nil {
		err = c.DialWithContext(ctx)
	}
	if err == nil {
		err = use(c)
		_ = c.Close() // the server has taken or refused the message by now
	}
	if err != nil {
		return s.serverError(explain(err))
	}
	return nil
}

func (s *Sender) serverError(err error) error {
	return fmt.Errorf("the mail server %s %w", s.config.Server, err)
}

func domain(address string) string {
	return strings.ToLower(address[strings.LastIndexByte(address, '@')+1:])
}

// explain words the common failures for a clerk.
func explain(err error) error {
	_, isNetwork := errors.AsType[*net.OpError](err)
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch text := strings.ReplaceAll(err.Error(), `"`, " "); { // the server's reply may be quoted
	case isUntrusted:
		return fmt.Errorf("has no valid certificate for that name, so nothing was sent; the node's operator must check smtp.server: %w", err)
	case strings.Contains(text, " 5.7.139 "), strings.Contains(text, " 5.7.30 "):
		return fmt.Errorf("refuses the login, as Microsoft 365 does even for a correct password where passwords are turned off; "+
			"the node's operator can use a relay (docs/association/services.md): %w", err)
	case strings.Contains(text, " 5.7.9 "):
		return fmt.Errorf("refuses an ordinary password; "+
			"the node's operator must use an app password or a relay (docs/association/services.md): %w", err)
	case strings.Contains(text, "SMTP AUTH failed"):
		return fmt.Errorf("refuses the login; the node's operator must check smtp.username and smtp.password_file: %w", err)
	case strings.Contains(text, "does not support STARTTLS"):
		return errors.New("offers no encryption, so nothing was sent; the node's operator must check smtp.security")
	case isNetwork, errors.Is(err, io.EOF), errors.Is(err, context.DeadlineExceeded), strings.Contains(text, "i/o timeout"):
		return errors.New("does not answer")
	case isBadRecipient(err):
		return fmt.Errorf("refuses this recipient: %w", err)
	default:
		return fmt.Errorf("refuses: %w", err)
	}
}

func (s *Sender) client(timeout time.Duration) (*mail.Client, error) {
	host, portText, err := net.SplitHostPort(s.config.Server)
	if err != nil {
		return nil, err
	}
	port, _ := strconv.Atoi(portText) // the configuration was validated
	options := []mail.Option{mail.WithPort(port), mail.WithTimeout(timeout), mail.WithHELO(domain(s.config.From))}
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
