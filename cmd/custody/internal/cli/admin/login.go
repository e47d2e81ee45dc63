package admin

import (
	"context"
	"encoding/pem"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

type loginResult struct {
	Party     string   `json:"party,omitempty"`
	Key       string   `json:"key"`
	Expires   string   `json:"expires"`
	ExpiresMs int64    `json:"expires_ms"`
	Files     []string `json:"files,omitempty"`
	Node      string   `json:"node,omitempty"` // whose certificate is among the files
}

func (r loginResult) Text(w io.Writer) {
	who := "as a reader"
	if r.Party != "" {
		who = "as party " + r.Party
	}
	fmt.Fprintf(w, "Logged in %s until %s. Reading asks for no passphrase until then.\n", who, r.Expires)
	if len(r.Files) == 0 {
		return
	}
	fmt.Fprintln(w, "For other programs:")
	for _, file := range r.Files {
		fmt.Fprintf(w, "  %s\n", file)
	}
	fmt.Fprintf(w, "The last one is the certificate of %s, which is the server name to expect.\nWhoever has the key among them can read as you until the login ends.\n", r.Node)
}

// Login is 'custody login'.
func Login(a *cli.App) *cobra.Command {
	var export string
	cmd := &cobra.Command{
		Use:   "login",
		Short: "Log in for a day, so that reading asks for no passphrase",
		Long: `Log in for a day, so that reading asks for no passphrase.

The key signs a login certificate, which stays in this program's settings folder. A node
checks it against the ledger at every question: it ends when the key is revoked. Commands
that open the key log in by themselves.

--export writes the certificate, its key and the certificate of a node as PEM files, for
grpcurl and other programs.`,
		RunE: cli.With(a.Client, func(cmd *cobra.Command, c *client.Client, _ []string) error {
			key, err := a.OpenKey()
			if err != nil {
				return err
			}
			certificate, end, err := a.Login(c.LedgerID(), key)
			if err != nil {
				return err
			}
			result := loginResult{Key: key.Private.Public().ID().String(), Expires: end.UTC().Format(time.RFC3339)}
			result.ExpiresMs = end.UnixMilli()
			if party, err := a.OwnParty(); err == nil {
				result.Party = party.String()
			}
			if export != "" {
				public, private, err := login.EncodePEM(*certificate)
				if err != nil {
					return err
				}
				if result.Files, result.Node, err = exportLogin(cmd.Context(), c, export, public, private); err != nil {
					return err
				}
			}
			return a.Print(result)
		}),
	}
	cmd.Flags().StringVar(&export, "export", "", "`folder` to write login.crt, login.key and node.crt to")
	return cmd
}

// exportLogin writes the files, in place of those of an earlier login.
func exportLogin(ctx context.Context, c *client.Client, dir string, certificate, key []byte) (files []string, node string, err error) {
	node, server, err := c.ServerCertificate(ctx)
	if err != nil {
		return nil, "", err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, "", err
	}
	for _, file := range []struct {
		name string
		data []byte
		mode os.FileMode
	}{
		{"login.crt", certificate, 0o644}, {"login.key", key, 0o600},
		{"node.crt", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server}), 0o644},
	} {
		path := filepath.Join(dir, file.name)
		if err := keyfile.Write(path, file.data, file.mode); err != nil {
			return nil, "", err
		}
		files = append(files, path)
	}
	return files, node, nil
}
