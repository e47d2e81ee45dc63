package offline

import (
	"context"
	"crypto/tls"
	"log/slog"
	"os"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/reach"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	"github.com/custodyledger/custodyledger/node/web/public"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Setup is what the files of a node or a read-only follower say.
type Setup struct {
	Name         string // the node's id, or the follower's name
	GenesisFile  []byte
	Members      []byte // their proof; nil while the genesis says all
	RulesVersion uint32 // the newest that genesis and proof show; 0 for a follower
	TLS          tls.Certificate
	Keys         cosign.Keys // a follower has none
	// Nodes have the addresses at which they are reached from here. A follower has its own
	// node alone.
	Nodes []ledger.Node
}

// Inspect reads genesis and identity as node.Start does. It changes nothing, and works while the
// node runs. The error says what to do. With identity.ErrNotMember, the Setup still has Name, GenesisFile and Members.
func Inspect(c config.Config) (Setup, error) {
	inspect := inspectMember
	if c.Follow != "" {
		inspect = inspectFollower
	}
	setup, err := inspect(c)
	return setup, datadir.WithNextStep(c, err)
}

func inspectFollower(c config.Config) (Setup, error) {
	_, file, err := identity.ReadGenesis(c.Genesis)
	if err != nil {
		return Setup{}, err
	}
	identity, err := identity.LoadFollower(c.IdentityDir, datadir.KnownMembers(c, file), time.Now())
	identity.Node.ClientAddress = c.Follow
	return Setup{Name: identity.Name, GenesisFile: file, Members: identity.Members.Proof, TLS: identity.TLS, Nodes: []ledger.Node{identity.Node}}, err
}

func inspectMember(c config.Config) (Setup, error) {
	identity, genesis, file, err := identity.LoadWithGenesis(c)
	if err != nil {
		return Setup{}, err
	}
	members := datadir.KnownMembers(c, file)
	own, err := identity.Among(members, genesis)
	if err != nil {
		return Setup{Name: identity.Part.Node.ID, GenesisFile: file, Members: members.Proof}, err
	}
	book := datadir.OpenAddressBook(c, own.ID, members.Nodes(), time.Now, slog.New(slog.DiscardHandler))
	setup := Setup{Name: own.ID, GenesisFile: file, Members: members.Proof, TLS: *identity.Certificate(own.TLSKey), Keys: identity.Keys()}
	setup.RulesVersion = members.RulesVersion()
	for _, row := range members.InForce.Nodes {
		n := reach.Node(row)
		if n.PeerAddress, err = book.Peer(n.ID); err != nil {
			return Setup{}, err
		}
		n.ClientAddress = book.Client(n.ID)
		setup.Nodes = append(setup.Nodes, n)
	}
	return setup, nil
}

// EmailFailure returns why the node's last message failed, or "".
func EmailFailure(c config.Config) string {
	if c.SMTP.Server == "" {
		return ""
	}
	return c.SMTP.Sender("", datadir.EmailFailurePath(c)).Problem()
}

// ProbeSite asks the public address for the ledger's check page, and returns when its certificate expires.
func ProbeSite(ctx context.Context, c config.Config, id ledger.LedgerID) (time.Time, error) {
	return public.Probe(ctx, c.Public.URL, id)
}

// CheckPublicCertificate returns why the node could not start with its certificate settings. It asks no authority.
func CheckPublicCertificate(c config.Config) error {
	_, err := identity.PublicCertificate(c)
	return err
}

// SavedReads is OperationsService.ListReads for the data folder of a node or a follower, which need not run.
func SavedReads(c config.Config, day string) (*custodyv1.ListReadsResponse, error) {
	if _, err := os.Stat(c.DataDir); err != nil {
		return nil, err
	}
	return readlog.New(datadir.RecordsDir(c), time.Now, slog.New(slog.DiscardHandler)).Day(day)
}
