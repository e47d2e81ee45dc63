// Package pilot founds a ledger of one association on the newest rules, with all files of its node.
package pilot

import (
	"bytes"
	"crypto/rand"
	_ "embed"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"text/template"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

//go:embed custodyd.yaml
var configTemplate string

// Files and folders in a pilot's folder.
const (
	ConfigFile  = "custodyd.yaml"
	GenesisFile = "genesis.json"
	// OfficeFolder has what belongs on the clerk's computer, and not on the node.
	OfficeFolder = "office"
	KeyFile      = "governance.key"
)

var created = []string{ConfigFile, GenesisFile, OfficeFolder, "identity", "data"}

// Request describes a pilot. Its paths are absolute.
type Request struct {
	Confidential  bool
	Dir           string
	Host, Country string // the host is also the association's name, so that printed links lead there
	NodeID        string
	// FirstPort is for other nodes. The next two are for dealers and for metrics.
	FirstPort int
	Public    config.Public
	Backups   config.Backups
	SMTP      config.SMTP
}

// Plan is a checked Request.
type Plan struct {
	Request
	PeerListen, ClientListen, HTTPListen string
	// PeerAddress and ClientAddress are where other nodes and dealers connect.
	PeerAddress, ClientAddress string

	config config.Config
	file   []byte
}

// Check writes nothing.
func Check(r Request) (*Plan, error) {
	if !ledger.IsCountry(r.Country) {
		return nil, fmt.Errorf("--country %.20q: expected two capital letters, such as US", r.Country)
	}
	if r.FirstPort < 1 || r.FirstPort > 65533 {
		return nil, fmt.Errorf("--first-port %d: expected 1 to 65533", r.FirstPort)
	}
	for _, name := range created {
		if _, err := os.Lstat(filepath.Join(r.Dir, name)); err == nil {
			return nil, fmt.Errorf("%s exists already, and nothing was changed; start that pilot with `custodyd run --config %s`, or name another --dir",
				filepath.Join(r.Dir, name), filepath.Join(r.Dir, ConfigFile))
		}
	}
	at := func(host string, offset int) string { return net.JoinHostPort(host, strconv.Itoa(r.FirstPort+offset)) }
	p := &Plan{Request: r, PeerListen: at("", 0), PeerAddress: at(r.Host, 0), ClientListen: at("", 1), ClientAddress: at(r.Host, 1), HTTPListen: at("127.0.0.1", 2)}
	if r.Public.Listen != "" {
		host, _, _ := net.SplitHostPort(r.Public.Listen) // render refuses a bad one
		p.PeerListen = at(host, 0)
		p.ClientListen, p.ClientAddress = at("127.0.0.1", 1), net.JoinHostPort(r.Host, "443")
	}
	p.Public.URL = "https://" + r.Host
	return p, p.render()
}

func (p *Plan) render() error {
	var file bytes.Buffer
	err := template.Must(template.New("").Funcs(template.FuncMap{
		"quote": strconv.Quote,
		"path":  func(name string) string { return strconv.Quote(filepath.Join(p.Dir, name)) },
	}).Parse(configTemplate)).Execute(&file, p)
	if err != nil {
		return err
	}
	p.file = file.Bytes()
	p.config = config.Default()
	p.config.DataDir, p.config.IdentityDir, p.config.Genesis = p.path("data"), p.path("identity"), p.path(GenesisFile)
	p.config.PeerListen, p.config.ClientListen = p.PeerListen, p.ClientListen
	p.config.Public, p.config.Backups, p.config.SMTP = p.Public, p.Backups, p.SMTP
	if err := p.config.Validate(); err != nil { // also of flags that the file would leave out
		return err
	}
	if p.config, err = config.Parse(p.path(ConfigFile), p.file); err == nil && p.Public.Listen != "" {
		err = offline.CheckPublicCertificate(p.config)
	}
	return err
}

func (p *Plan) path(names ...string) string { return filepath.Join(p.Dir, filepath.Join(names...)) }

// Found writes the pilot and returns its genesis. After an error, nothing of it is left.
func (p *Plan) Found(passphrase []byte) (genesis []byte, err error) {
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return nil, err
	}
	if err := os.Mkdir(p.path(OfficeFolder), 0o700); err != nil { // of two commands at once, one ends here
		return nil, err
	}
	defer func() {
		for _, name := range created {
			if err != nil {
				err = errors.Join(err, os.RemoveAll(p.path(name)))
			}
		}
	}()
	part, err := identity.Create(p.config.IdentityDir, identity.Request{
		ID: p.NodeID, Association: p.Host, Country: p.Country, PeerAddress: p.PeerAddress, ClientAddress: p.ClientAddress,
		Passphrase: passphrase, RecoverySheet: p.path(OfficeFolder, paperkey.SheetFile), Random: rand.Reader, Now: time.Now(),
		RulesVersion: ledger.RulesVersionNewest,
	})
	if err != nil {
		return nil, err
	}
	founding := identity.Founding{Name: p.Host + "/ledger", Created: time.Now(), Quorum: 1, Confidential: p.Confidential}
	if genesis, err = founding.Genesis([]identity.Part{part}); err != nil {
		return nil, err
	}
	err = errors.Join(
		os.Rename(p.path("identity", KeyFile), p.path(OfficeFolder, KeyFile)),
		keyfile.WriteNew(p.path(OfficeFolder, GenesisFile), genesis, 0o644),
		keyfile.WriteNew(p.path(GenesisFile), genesis, 0o644),
		keyfile.WriteNew(p.path(ConfigFile), p.file, 0o644),
	)
	if err != nil {
		return nil, err
	}
	return genesis, datadir.Found(p.config)
}

// NodeID derives a node's id from its host: guild-a for guild-a.example.org.
func NodeID(host string) string {
	label, _, _ := strings.Cut(host, ".")
	return strings.TrimRight(label[:min(len(label), 32)], "-")
}
