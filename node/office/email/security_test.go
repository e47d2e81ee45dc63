// The test server's certificate replaces the system's roots.
//go:debug x509usefallbackroots=1

package email

import (
	"crypto/tls"
	"crypto/x509"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/custodyledger/custodyledger/node/office/email/emailtest"
)

// trustedTLS returns a server's configuration with a certificate for 127.0.0.1 that the process trusts.
var trustedTLS = sync.OnceValue(func() *tls.Config {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	x509.SetFallbackRoots(roots)
	return &tls.Config{Certificates: server.TLS.Certificates}
})

func TestLoginOverTLS(t *testing.T) {
	const password = "a made-up pässword"
	for _, security := range []string{StartTLS, TLS} {
		server := emailtest.StartWith(t, emailtest.Security{TLS: trustedTLS(), Implicit: security == TLS, Username: "ledger", Password: password})
		s := newSender(server, security)
		s.config.Username, s.config.PasswordFile = "ledger", filepath.Join(t.TempDir(), "password")
		send := func(content string) error {
			if err := os.WriteFile(s.config.PasswordFile, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			return s.Send(t.Context(), shop, "Hello", "text")
		}

		if send("an old password") == nil || !strings.Contains(s.Problem(), "smtp.password_file") || strings.Contains(s.Problem(), "an old password") {
			t.Errorf("%s with a wrong password: %q", security, s.Problem())
		}
		if err := send("\ufeff" + password + "\r\n"); err != nil || s.Problem() != "" {
			t.Errorf("%s with the password as Notepad saves it: %v; problem %q", security, err, s.Problem())
		}
		s.config.Server = strings.Replace(server.Address, "127.0.0.1", "localhost", 1)
		if send(password) == nil || !strings.Contains(s.Problem(), "smtp.server") {
			t.Errorf("%s with a certificate for another name: %q", security, s.Problem())
		}
		if got := server.To(shop); len(got) != 1 {
			t.Errorf("%s: the server got %q, want one message", security, got)
		}
	}
}
