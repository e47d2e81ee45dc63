package audit

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
)

// Certificate is 'custody certificate'.
func Certificate(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "certificate",
		Short: "Print a node's TLS certificate, checked against the genesis",
		Long: `Print the TLS certificate of the node that answers, after checking its key against
the genesis. Other programs take it as their only certificate authority, and the
name in its first line as the server's name. --node chooses a node or a follower.`,
		Example: "  custody certificate --node 192.0.2.1:7402 --out node.crt",
		RunE: cli.With(a.Client, func(cmd *cobra.Command, c *client.Client, _ []string) error {
			_, der, err := c.ServerCertificate(cmd.Context())
			if err != nil {
				return err
			}
			parsed, err := x509.ParseCertificate(der)
			if err != nil {
				return err
			}
			return a.Print(certificate{
				ServerName: parsed.Subject.CommonName, Address: c.Answered(),
				KeySHA256: fmt.Sprintf("%x", sha256.Sum256(parsed.RawSubjectPublicKeyInfo)),
				PEM:       string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})),
			})
		}),
	}
}

type certificate struct {
	ServerName string `json:"server_name"`
	Address    string `json:"address"`
	KeySHA256  string `json:"tls_key_sha256"`
	PEM        string `json:"pem"`
}

func (c certificate) Text(w io.Writer) {
	fmt.Fprintf(w, "# server name %q at %s\n%s", c.ServerName, c.Address, c.PEM)
}

// ID is 'custody id'.
func ID(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "id ID",
		Short: "Convert an id between its usual form and the base64 of gRPC's JSON",
		Long: `Convert an id of an item, party, key or event between its usual form, base64 and
hexadecimal. Bytes do not say what they are the id of, so each possible kind is printed.`,
		Example: "  custody id QK71AASVY1P6XRCYAHTYA6RED972DBP74",
		RunE: func(cmd *cobra.Command, args []string) error {
			forms, ok := formsOf(args[0])
			if !ok {
				return cli.Usage(cmd, "%.80q: expected an id with its check character, or 20 or 32 bytes in base64 or hexadecimal", args[0])
			}
			return a.Print(forms)
		},
	}
}

// forms are the spellings of one id, by kind or encoding.
type forms map[string]string

func formsOf(text string) (forms, bool) {
	if id, err := ledger.ParseItemID(text); err == nil {
		return forms{"item": id.String()}.encoded(id[:]), true
	}
	if id, err := ledger.ParsePartyID(text); err == nil {
		return forms{"party": id.String()}.encoded(id[:]), true
	}
	if id, err := ledger.ParseKeyID(text); err == nil {
		return forms{"key": ledger.KeyIDText(id)}.encoded(id[:]), true
	}
	for _, decode := range []func(string) ([]byte, error){hex.DecodeString, base64.RawStdEncoding.DecodeString, base64.RawURLEncoding.DecodeString} {
		switch b, err := decode(strings.TrimRight(text, "=")); {
		case err != nil:
		case len(b) == len(ledger.ItemID{}):
			return forms{"item": ledger.ItemID(b).String(), "party": ledger.PartyID(b).String(), "key": ledger.KeyIDText(sign.KeyID(b))}.encoded(b), true
		case len(b) == len(ledger.EventID{}):
			return forms{"event": ledger.EventID(b).String()}.encoded(b), true
		}
	}
	return nil, false
}

func (f forms) encoded(id []byte) forms {
	f["base64"], f["hex"] = base64.StdEncoding.EncodeToString(id), hex.EncodeToString(id)
	return f
}

func (f forms) Text(w io.Writer) {
	for _, name := range []string{"item", "party", "key", "event", "base64", "hex"} {
		if form, ok := f[name]; ok {
			fmt.Fprintf(w, "%-6s  %s\n", name, form)
		}
	}
}
