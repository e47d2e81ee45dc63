package config

import (
	"net/url"
	"regexp"

	"golang.org/x/crypto/acme"
)

// Public describes the site behind printed QR codes.
type Public struct {
	// URL is where customers reach the check page, such as https://guild-a.example.org. The node checks it
	// regularly. Without Listen, a web server of the operator's answers there.
	URL string `yaml:"url"`
	// Listen is the host:port where the node itself serves that page over HTTPS, and dealers' calls too.
	Listen string `yaml:"listen"`
	// CertificateFile and KeyFile are the operator's own certificate chain and key, in PEM.
	CertificateFile string `yaml:"certificate_file"`
	KeyFile         string `yaml:"key_file"`
	ACME            ACME   `yaml:"acme"`
}

// ACME has the node get its certificate by itself.
type ACME struct {
	// AgreeToTerms accepts the terms of service of the certificate authority, and turns ACME on.
	AgreeToTerms bool   `yaml:"agree_to_terms"`
	Email        string `yaml:"email"`      // optional; the authority may write there
	Directory    string `yaml:"directory"`  // default: Let's Encrypt
	RootsFile    string `yaml:"roots_file"` // the authorities of the directory's own certificate; default: the system's
}

func defaultPublic() Public {
	return Public{ACME: ACME{Directory: acme.LetsEncryptURL}}
}

var publicName = regexp.MustCompile(`^([a-z0-9]([a-z0-9-]*[a-z0-9])?\.)+[a-z]([a-z0-9-]*[a-z0-9])?$`)

// Host returns the host name of URL, or "" if URL is invalid.
func (c Public) Host() string {
	u, err := url.Parse(c.URL)
	if err != nil {
		return ""
	}
	return u.Hostname()
}

func (c Public) check(require func(bool, string, string, ...any)) {
	require(c.URL == "" && c.Listen == "" || isHTTPAddress(c.URL), "public.url", "%.80q is not an address such as https://guild-a.example.org", c.URL)
	hasFiles := c.CertificateFile != "" || c.KeyFile != ""
	if c.Listen == "" {
		require(!hasFiles && !c.ACME.AgreeToTerms, "public.listen", "is required with a certificate, such as :443")
		return
	}
	require(isListenAddress(c.Listen), "public.listen", "%.80q is not host:port, such as :443", c.Listen)
	require(hasFiles != c.ACME.AgreeToTerms, "public.listen", "needs either certificate_file and key_file, or acme.agree_to_terms: true")
	require((c.CertificateFile == "") == (c.KeyFile == ""), "public.certificate_file", "and key_file go together")
	if c.ACME.AgreeToTerms {
		require(publicName.MatchString(c.Host()), "public.url", "ACME needs a domain name in lower case, not %.80q", c.Host())
		require(isHTTPAddress(c.ACME.Directory), "public.acme.directory", "%.80q is not an address such as %s", c.ACME.Directory, acme.LetsEncryptURL)
	}
}
