package config

import (
	"context"
	"net"
	"slices"

	"github.com/custodyledger/custodyledger/node/office/email"
)

// SMTP names the association's mail server. Without a server, the node sends no e-mail.
type SMTP struct {
	Server string `yaml:"server"` // host:port
	// Security is starttls, tls, or none for a server on this machine.
	Security     string `yaml:"security"`
	From         string `yaml:"from"`
	Username     string `yaml:"username"`
	PasswordFile string `yaml:"password_file"`
	// AlertsTo is the operator's address, which is told of failing backups and certificate renewals.
	AlertsTo string `yaml:"alerts_to"`
}

func (c SMTP) check(require func(bool, string, string, ...any)) {
	if c.Server == "" {
		require(c == SMTP{Security: c.Security}, "smtp.server", "is required to send e-mail, such as mail.example.org:587")
		return
	}
	host, _, _ := net.SplitHostPort(c.Server)
	require(IsDialAddress(c.Server), "smtp.server", "%.80q is not host:port, such as mail.example.org:587", c.Server)
	require(slices.Contains([]string{email.StartTLS, email.TLS, email.None}, c.Security), "smtp.security", "%.20q is not starttls, tls or none", c.Security)
	require(c.Security != email.None || host == "localhost" || net.ParseIP(host).IsLoopback(), "smtp.security",
		"none is only for a server on this machine, because an invitation admits whoever reads it")
	require(email.CheckAddress(c.From) == nil, "smtp.from", "%.80q is not an address such as ledger@guild-a.example.org", c.From)
	require(c.AlertsTo == "" || email.CheckAddress(c.AlertsTo) == nil, "smtp.alerts_to", "%.80q is not one e-mail address", c.AlertsTo)
	require((c.Username == "") == (c.PasswordFile == ""), "smtp.username", "and password_file go together")
}

// Sender returns nil without a server. failurePath may be empty.
func (c SMTP) Sender(association, failurePath string) *email.Sender {
	return email.New(email.Config{
		Server: c.Server, Security: c.Security, From: c.From, Name: association, Username: c.Username, PasswordFile: c.PasswordFile,
		FailurePath: failurePath,
	})
}

// CheckServer connects to the mail server and logs in. It sends nothing.
func (c SMTP) CheckServer(ctx context.Context) error { return c.Sender("", "").Check(ctx) }
