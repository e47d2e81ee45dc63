package identity

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/big"
	"path/filepath"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/strict"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/host/nodekey"
	"github.com/custodyledger/custodyledger/node/host/paperkey"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// The files of an identity folder. Private keys are readable by their owner
// only. The governance key is encrypted; the others must be usable by a
// program that nobody watches.
const (
	partFile          = nodekey.PartFile
	TLSKeyFile        = "tls.key"
	TLSCertFile       = "tls.crt"
	GovernanceKeyFile = "governance.key"
	// FoundedFile stands from the moment on when the identity's first
	// incarnation is used up: a second data folder needs a new one.
	FoundedFile = "founded"
)

const partFormat = "custody-part/v1"

// Part is the public part of a founding member: what it contributes to the
// genesis.
type Part struct {
	Format      string             `json:"format"`
	Association ledger.Association `json:"association"`
	Node        ledger.Node        `json:"node"`
	// RulesVersion is that of the ledger to found, from version 4 on.
	RulesVersion uint32 `json:"rules_version,omitempty"`
}

// FoundsOn returns the rules version that the part was made for.
func (p Part) FoundsOn() uint32 {
	if p.Association.RecoveryKey == "" {
		return ledger.RulesVersion1
	}
	return cmp.Or(p.RulesVersion, ledger.RulesVersion3)
}

// Identity are the keys by which a node is known.
type Identity struct {
	Part      Part
	TLS       tls.Certificate
	LaterTLS  []tls.Certificate // for changes of the TLS key, oldest first
	Log       sign.PrivateKey
	Cosigner  sign.PrivateKey
	Statement sign.PrivateKey
	// More are keys for a change of the node's keys: files log-2.key,
	// cosigner-2.key, statement-2.key and so on beside the first ones. A node signs
	// with those that the policy in force names for it.
	More cosign.Keys
}

// Keys are all keys that the node signs heads and statements with.
func (i *Identity) Keys() cosign.Keys {
	return cosign.Keys{
		Log:       append([]sign.PrivateKey{i.Log}, i.More.Log...),
		Cosigner:  append([]sign.PrivateKey{i.Cosigner}, i.More.Cosigner...),
		Statement: append([]sign.PrivateKey{i.Statement}, i.More.Statement...),
	}
}

// Request says what identity to make.
type Request struct {
	ID            string // of the node
	Association   string
	Country       string // of the association, ISO 3166-1 alpha-2
	PeerAddress   string // host:port where other nodes reach this one
	ClientAddress string // host:port where clients do
	// GovernanceKey is the association's public key in its wire form, if it is
	// kept elsewhere; nil makes a new one, encrypted with Passphrase.
	GovernanceKey *sign.PublicKey
	Passphrase    []byte
	KeyOptions    keyfile.Options
	// RecoverySheet is a new file for the association's recovery key, which a founder of a
	// ledger on rules version 3 or later needs. If it is empty, no such key is made.
	RecoverySheet string
	// RulesVersion is what a founder with a RecoverySheet founds the ledger on; 0 means 3.
	RulesVersion uint32

	Random io.Reader
	Now    time.Time
}

// Create makes a node's keys and its public part in a folder that does
// not exist yet or is empty. Everything is on disk on return. After a failure
// the folder holds nothing that is used by anything: remove it and try again.
func Create(dir string, request Request) (Part, error) {
	if err := nodefile.MakeEmptyFolder(dir, 0o700); err != nil {
		return Part{}, fmt.Errorf("identity folder: %w", err)
	}
	part, err := createKeys(dir, request)
	if err != nil {
		return Part{}, err
	}
	b, err := nodefile.EncodeJSON(part)
	if err != nil {
		return Part{}, err
	}
	return part, keyfile.WriteNew(filepath.Join(dir, partFile), b, 0o644)
}

func createKeys(dir string, request Request) (Part, error) {
	server, err := consensus.NewServerID(request.ID, request.Random)
	if err != nil {
		return Part{}, err
	}
	part := Part{
		Format:      partFormat,
		Association: ledger.Association{Name: request.Association, Country: request.Country},
		Node: ledger.Node{
			ID: request.ID, Association: request.Association,
			PeerAddress: request.PeerAddress, ClientAddress: request.ClientAddress,
			Incarnation: hex.EncodeToString(server.Incarnation[:]),
		},
	}
	hash, err := createTLSKey(dir, request)
	if err != nil {
		return Part{}, err
	}
	part.Node.TLSKeySHA256 = hex.EncodeToString(hash[:])
	if err := nodekey.Add(dir, request.Random, &part.Node); err != nil {
		return Part{}, err
	}
	governance, err := governanceKey(dir, request)
	if err != nil {
		return Part{}, err
	}
	part.Association.GovernanceKeys = []string{ledger.KeyText(governance)}
	// A genesis of this part alone shows whether it can stand in any.
	if _, err := NewGenesis("check", request.Now, 0, []Part{part}); err != nil || request.RecoverySheet == "" {
		return part, err
	}
	if request.RulesVersion > ledger.RulesVersion3 {
		part.RulesVersion = request.RulesVersion
	}
	part.Association.RecoveryKey, err = createRecoveryKey(request)
	return part, err
}

// createRecoveryKey writes the recovery sheet and returns the public key as a part has it.
func createRecoveryKey(request Request) (string, error) {
	key, err := sign.GenerateKey(request.Random)
	if err != nil {
		return "", err
	}
	sheet := paperkey.AssociationSheet(request.Association, key, request.Now)
	if err := keyfile.WriteNew(request.RecoverySheet, sheet, 0o600); err != nil {
		return "", fmt.Errorf("recovery sheet: %w", err)
	}
	return ledger.KeyText(key.Public()), nil
}

func governanceKey(dir string, request Request) (sign.PublicKey, error) {
	if request.GovernanceKey != nil {
		return *request.GovernanceKey, nil
	}
	private, err := sign.GenerateKey(request.Random)
	if err != nil {
		return sign.PublicKey{}, err
	}
	key := keyfile.Key{Private: private, Party: ledger.NewPartyID(private.Public().ID())}
	return private.Public(), keyfile.Create(filepath.Join(dir, GovernanceKeyFile), key, request.Passphrase, request.KeyOptions)
}

// createTLSKey makes a P-256 key with a self-signed certificate. Nobody looks
// at the certificate's names and dates: the key is pinned.
func createTLSKey(dir string, request Request) (consensus.KeyHash, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), request.Random)
	if err != nil {
		return consensus.KeyHash{}, err
	}
	template := x509.Certificate{
		SerialNumber: big.NewInt(1),
		Subject:      pkix.Name{CommonName: request.ID},
		DNSNames:     []string{request.ID},
		NotBefore:    time.Unix(0, 0).UTC(),
		NotAfter:     time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC), // RFC 5280, 4.1.2.5: no end
		KeyUsage:     x509.KeyUsageDigitalSignature,
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	der, err := x509.CreateCertificate(request.Random, &template, &template, &key.PublicKey, key)
	if err != nil {
		return consensus.KeyHash{}, err
	}
	certificate, err := x509.ParseCertificate(der)
	if err != nil {
		return consensus.KeyHash{}, err
	}
	return consensus.HashKey(certificate), WriteTLS(dir, key, der)
}

// WriteTLS saves a TLS key and its DER certificate in a folder that has neither.
func WriteTLS(dir string, key crypto.PrivateKey, certificate []byte) error {
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	return errors.Join(
		keyfile.WriteNew(filepath.Join(dir, TLSKeyFile), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600),
		keyfile.WriteNew(filepath.Join(dir, TLSCertFile), CertificatePEM(certificate), 0o644),
	)
}

// CertificatePEM encodes a certificate as an identity folder keeps it.
func CertificatePEM(der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

// AddNodeKeys makes the next set of signing keys in an identity folder, and gives the
// public part with them. They are used once a policy that names them is in force.
func AddNodeKeys(dir string, random io.Reader) (Part, error) {
	part, err := ReadPart(filepath.Join(dir, partFile))
	if err != nil {
		return Part{}, err
	}
	err = nodekey.Add(dir, random, &part.Node)
	return part, err
}

// Load reads an identity folder and checks that its files belong
// together.
func Load(dir string) (*Identity, error) {
	identity, err := load(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("identity folder %s: %w; make it with `custodyd init node`, or restore your backup of it", dir, err)
	}
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("identity folder: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("identity folder: %w; restore your backup of %s, then check it with `custodyd doctor`", err, dir)
	}
	return identity, nil
}

func load(dir string) (*Identity, error) {
	part, err := ReadPart(filepath.Join(dir, partFile))
	if err != nil {
		return nil, err
	}
	identity := &Identity{Part: part}
	if identity.TLS, err = ReadTLS(dir); err != nil {
		return nil, err
	}
	if identity.LaterTLS, err = ReadLaterTLS(dir); err != nil {
		return nil, err
	}
	if identity.TLS.Leaf == nil {
		if identity.TLS.Leaf, err = x509.ParseCertificate(identity.TLS.Certificate[0]); err != nil {
			return nil, err
		}
	}
	if hash := consensus.HashKey(identity.TLS.Leaf); hex.EncodeToString(hash[:]) != part.Node.TLSKeySHA256 {
		return nil, fmt.Errorf("%s: is another key than the one in %s", filepath.Join(dir, TLSKeyFile), partFile)
	}
	for _, key := range []struct {
		use, public string
		into        *sign.PrivateKey
		more        *[]sign.PrivateKey
	}{
		{nodekey.Log, part.Node.LogKey, &identity.Log, &identity.More.Log},
		{nodekey.Cosigner, part.Node.CosignerKey, &identity.Cosigner, &identity.More.Cosigner},
		{nodekey.Statement, part.Node.StatementKey, &identity.Statement, &identity.More.Statement},
	} {
		if *key.into, *key.more, err = nodekey.Read(dir, key.use, key.public); err != nil {
			return nil, err
		}
	}
	return identity, nil
}

// ReadTLS reads what WriteTLS has saved.
func ReadTLS(dir string) (tls.Certificate, error) {
	certificate, certificateErr := keyfile.ReadLimited(filepath.Join(dir, TLSCertFile), nodefile.SmallBytesMax)
	key, keyErr := keyfile.ReadLimited(filepath.Join(dir, TLSKeyFile), nodefile.SmallBytesMax)
	if err := errors.Join(certificateErr, keyErr); err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(certificate, key)
}

// ReadPart reads a public part file.
func ReadPart(path string) (Part, error) {
	b, err := keyfile.ReadText(path, nodefile.SmallBytesMax)
	if err != nil {
		return Part{}, err
	}
	part, err := decodePart(b)
	if err != nil {
		return Part{}, fmt.Errorf("%s: %w", path, err)
	}
	return part, nil
}

func decodePart(b []byte) (Part, error) {
	var part Part
	if err := strict.JSON(b, &part); err != nil {
		return Part{}, fmt.Errorf("not a public part: %w", err)
	}
	if part.Format != partFormat {
		return Part{}, fmt.Errorf("not a public part: format is %.40q, expected %q", part.Format, partFormat)
	}
	if part.Node.Association != part.Association.Name {
		return Part{}, fmt.Errorf("not a public part: node %s is of association %s, the part of %s", part.Node.ID, part.Node.Association, part.Association.Name)
	}
	return part, nil
}

// InGenesis finds the identity's node in a genesis and demands that all its
// keys are the ones named there.
func (i *Identity) InGenesis(genesis *ledger.Genesis) (ledger.Node, error) {
	for _, n := range genesis.Nodes {
		if n.ID != i.Part.Node.ID {
			continue
		}
		own := i.Part.Node
		if n.TLSKeySHA256 != own.TLSKeySHA256 || n.LogKey != own.LogKey || n.CosignerKey != own.CosignerKey || n.StatementKey != own.StatementKey {
			return ledger.Node{}, fmt.Errorf("the genesis names other keys for node %s than the identity folder holds; %s", n.ID, CompareGenesis)
		}
		if !i.hasRecoveryKeyIn(genesis) {
			return ledger.Node{}, fmt.Errorf("the genesis names another recovery key for %s than %s does; %s", n.Association, partFile, CompareGenesis)
		}
		return n, nil
	}
	return ledger.Node{}, fmt.Errorf("the genesis has no node %s; %s", i.Part.Node.ID, CompareGenesis)
}

// hasRecoveryKeyIn reports whether a genesis gives the association the recovery key of its part,
// or none if the part has none. Whoever put another one there could take over the association.
func (i *Identity) hasRecoveryKeyIn(genesis *ledger.Genesis) bool {
	own := i.Part.Association
	return !slices.ContainsFunc(genesis.Associations, func(a ledger.Association) bool {
		return a.Name == own.Name && a.RecoveryKey != own.RecoveryKey
	})
}

// MarkFounded notes in the identity folder that the first incarnation must not be used again.
func MarkFounded(c config.Config, identity *Identity) error {
	err := keyfile.WriteNew(filepath.Join(c.IdentityDir, FoundedFile), []byte(identity.Part.Node.ServerID()+"\n"), 0o644)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}

// LoadWithGenesis reads a node's identity and the genesis, which it also returns as a file. It refuses a follower's configuration.
func LoadWithGenesis(c config.Config) (*Identity, *ledger.Genesis, []byte, error) {
	if c.Follow != "" {
		return nil, nil, nil, errors.New("this is the configuration of a read-only follower, which needs only `custodyd run`; name that of a node")
	}
	genesis, file, genesisErr := ReadGenesis(c.Genesis)
	identity, identityErr := Load(c.IdentityDir)
	if err := errors.Join(genesisErr, identityErr); err != nil {
		return nil, nil, nil, err
	}
	return identity, genesis, file, nil
}
