package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custodyd/internal/pilot"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

type pilotFlags struct {
	pilot.Request
	passphraseFile, email string
	ownWebServer          bool
}

func initPilotCommand() *cobra.Command {
	defaults := config.Default()
	f := pilotFlags{Request: pilot.Request{Public: defaults.Public, SMTP: defaults.SMTP, Backups: defaults.Backups}}
	command := &cobra.Command{
		Use:   "pilot",
		Short: "Found a ledger of one association, with HTTPS and backups",
		Long: `Founds a ledger of one association on the newest rules, and writes its keys, genesis,
data folder and configuration. Other associations can join later by a vote.

Ledgers cannot merge, and goods cannot pass between them with their history. If your
members trade with those of an association that has a ledger, join that one instead
(docs/association/members.md, "Add").

The host is the association's name on the ledger for good, and printed QR codes lead
there. It must point to this machine, with port 443 open. Choose one way to serve it:

  --agree-to-acme-terms            the node gets its certificate from Let's Encrypt,
                                   whose terms are at https://letsencrypt.org/repository/
  --certificate FILE --key FILE    your own certificate chain and its key
  --own-web-server                 your web server passes /C/ on (deploy/check.nginx.conf)

` + confidentialHelp,
		Example: "  custodyd init pilot --host ledger.guild-a.example.org --country US --dir pilot --agree-to-acme-terms",
		Args:    cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if err := f.complete(command); err != nil {
				return err
			}
			plan, err := pilot.Check(f.Request)
			if err != nil {
				return err
			}
			passphrase, err := keyfile.NewPassphrase(f.passphraseFile, keyfile.TerminalPrompt)
			if err != nil {
				return err
			}
			genesis, err := plan.Found(passphrase)
			if err != nil {
				return err
			}
			return printPilot(command.OutOrStdout(), plan, genesis)
		},
	}
	flags := command.Flags()
	flags.StringVar(&f.Host, "host", "", "public `name` of this machine, such as ledger.guild-a.example.org")
	flags.StringVar(&f.Country, "country", "", "`country` of the association, such as US")
	flags.StringVar(&f.Dir, "dir", "pilot", "`folder` for all files")
	flags.StringVar(&f.NodeID, "id", "", "`id` of the node (default the first part of --host)")
	flags.StringVar(&f.passphraseFile, "passphrase-file", "", "`file` with the passphrase of the governance key (else $"+keyfile.PassphraseFileVariable+", else asked)")
	flags.StringVar(&f.email, "email", "", "the operator's `address`, for the certificate authority and for alerts")
	flags.BoolVar(&f.Public.ACME.AgreeToTerms, "agree-to-acme-terms", false, "accept the certificate authority's terms, and get certificates from it")
	flags.StringVar(&f.Public.ACME.Directory, "acme-directory", f.Public.ACME.Directory, "`URL` of the certificate authority")
	flags.StringVar(&f.Public.ACME.RootsFile, "acme-roots", "", "`file` of the authorities behind that URL, if they are private")
	flags.StringVar(&f.Public.CertificateFile, "certificate", "", "`file` with your own certificate chain, in PEM")
	flags.StringVar(&f.Public.KeyFile, "key", "", "`file` with that certificate's key")
	flags.BoolVar(&f.ownWebServer, "own-web-server", false, "leave port 443 to your web server; dealers then use the second port")
	flags.StringVar(&f.Public.Listen, "listen", ":443", "`address` to listen on, if port 443 is forwarded to another one")
	flags.IntVar(&f.FirstPort, "first-port", 7401, "`port` for other nodes; the next two are for dealers and for metrics")
	flags.StringVar(&f.Backups.Dir, "backups", "", "`folder` for backups, best on another disk (default backups in --dir)")
	flags.DurationVar(&f.Backups.Every, "backup-every", 15*time.Minute, "`time` between backups")
	flags.StringVar(&f.SMTP.Server, "smtp", "", "`host:port` of your mail server, for invitations and notices")
	flags.StringVar(&f.SMTP.From, "smtp-from", "", "the sender's `address` (default --email)")
	flags.StringVar(&f.SMTP.Security, "smtp-security", f.SMTP.Security, "starttls, tls, or none for a server on this machine")
	flags.StringVar(&f.SMTP.Username, "smtp-user", "", "`name` to log in with")
	flags.StringVar(&f.SMTP.PasswordFile, "smtp-password-file", "", "`file` with that user's password")
	flags.BoolVar(&f.Confidential, "confidential", true, confidentialUsage)
	command.MarkFlagRequired("host")
	command.MarkFlagRequired("country")
	return command
}

// complete fills in the defaults that depend on other flags.
func (f *pilotFlags) complete(command *cobra.Command) (err error) {
	f.Host, f.Country = strings.ToLower(f.Host), strings.ToUpper(f.Country)
	if u, err := url.Parse("https://" + f.Host); err != nil || u.Hostname() != f.Host || !strings.Contains(f.Host, ".") {
		return fmt.Errorf("--host %.80q: expected a domain name alone, such as ledger.guild-a.example.org", f.Host)
	}
	ways := 0
	for _, chosen := range []bool{f.Public.ACME.AgreeToTerms, f.Public.CertificateFile+f.Public.KeyFile != "", f.ownWebServer} {
		if chosen {
			ways++
		}
	}
	if ways != 1 {
		return errors.New("say how the check page gets its certificate, with one of --agree-to-acme-terms (Let's Encrypt, " +
			"https://letsencrypt.org/repository/), --certificate FILE --key FILE, or --own-web-server")
	}
	if f.ownWebServer {
		f.Public.Listen = ""
	}
	f.NodeID = cmp.Or(f.NodeID, pilot.NodeID(f.Host))
	f.Public.ACME.Email = f.email
	if f.SMTP.Server != "" {
		f.SMTP.From, f.SMTP.AlertsTo = cmp.Or(f.SMTP.From, f.email), f.email
		if strings.HasSuffix(f.SMTP.Server, ":465") && !command.Flags().Changed("smtp-security") {
			f.SMTP.Security = "tls"
		}
	}
	f.Dir = cmp.Or(f.Dir, ".")
	f.Backups.Dir = cmp.Or(f.Backups.Dir, filepath.Join(f.Dir, "backups"))
	for _, path := range []*string{&f.Dir, &f.Backups.Dir, &f.Public.CertificateFile, &f.Public.KeyFile, &f.Public.ACME.RootsFile, &f.SMTP.PasswordFile} {
		if *path != "" && err == nil {
			*path, err = filepath.Abs(*path)
		}
	}
	return err
}

func printPilot(w io.Writer, p *pilot.Plan, genesis []byte) error {
	serving := "Point " + p.Host + " to this machine and open port 443. Customers and dealers both use it."
	if p.Public.Listen == "" {
		serving = fmt.Sprintf("Have your web server pass %s/C/ on to %s (deploy/check.nginx.conf), and open %s for dealers.",
			p.Public.URL, p.HTTPListen, p.ClientAddress)
	}
	config, office := filepath.Join(p.Dir, pilot.ConfigFile), filepath.Join(p.Dir, pilot.OfficeFolder)
	_, err := fmt.Fprintf(w, `Founded the ledger of %[1]s on rules version %[2]d.
Fingerprint: %[3]s
Trade is %[11]s.

One association alone cannot prove that it has not rewritten its history: it signs every checkpoint
itself. Dealers' signatures cannot be forged, but entries could be dropped or reordered, and only
somebody who kept an earlier receipt would notice. Add a witness or more associations to end that
(docs/association/pilot.md).

Ledgers cannot merge. A second association should join this one, not found its own. If your members'
partners have a ledger already, join that one before anybody records goods here
(docs/association/members.md, "Add").

Next:
1. %[4]s
2. Start the node:
     custodyd run --config %[5]s
3. Move the folder %[6]s to the clerk's computer.
   Print %[7]s, put the sheet in a safe, and delete the file. Then, in that folder:
     custody open --key %[8]s
4. Copy %[9]s, encrypted, to a safe place. A backup is useless without it.
   Backups go to %[10]s; keep a copy of that on another machine.
5. Check it all:
     custodyd doctor --config %[5]s
`, p.Host, ledger.RulesVersionNewest, ledger.GenesisID(genesis).Fingerprint(), serving, config, office,
		paperkey.SheetFile, pilot.KeyFile, filepath.Join(p.Dir, "identity"), p.Backups.Dir, tradeMeans(p.Confidential))
	return err
}
