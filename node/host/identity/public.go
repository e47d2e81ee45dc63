package identity

import (
	"fmt"
	"path/filepath"

	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/web/public"
)

// acmeFolder is in the identity folder, so that a restore needs no new certificate.
const acmeFolder = "acme"

// PublicCertificate prepares the certificate of the public site, from ACME or from the operator's files.
func PublicCertificate(c config.Config) (certificate *public.Certificate, err error) {
	if p := c.Public; p.ACME.AgreeToTerms {
		certificate, err = public.FromACME(public.ACME{
			Host: p.Host(), Directory: p.ACME.Directory, Email: p.ACME.Email, RootsFile: p.ACME.RootsFile,
			CacheDir: filepath.Join(c.IdentityDir, acmeFolder),
		})
	} else {
		certificate, err = public.FromFiles(p.Host(), p.CertificateFile, p.KeyFile)
	}
	if err != nil {
		return nil, fmt.Errorf("public certificate: %w", err)
	}
	return certificate, nil
}
