package node

import (
	"context"
	"crypto/x509"
	"io"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/store"
	"github.com/custodyledger/custodyledger/node/backup"
	"github.com/custodyledger/custodyledger/node/config"
	"github.com/custodyledger/custodyledger/node/datadir"
	"github.com/custodyledger/custodyledger/node/identity"
	"github.com/custodyledger/custodyledger/node/offline"
)

// This file keeps the names that package node exported before config, identity, datadir and offline were packages.
// Code in this module imports those packages instead.

// Types that have moved.
type (
	ACMEConfig      = config.ACME
	BackupsConfig   = config.Backups
	Config          = config.Config
	LimitsConfig    = config.Limits
	LogConfig       = config.Log
	MailboxConfig   = config.Mailbox
	PublicConfig    = config.Public
	RaftConfig      = config.Raft
	SMTPConfig      = config.SMTP
	TracingConfig   = config.Tracing
	WitnessConfig   = config.Witness
	Founding        = identity.Founding
	Identity        = identity.Identity
	IdentityRequest = identity.Request
	Part            = identity.Part
	Comeback        = offline.Comeback
	EraseRequest    = offline.EraseRequest
	Erasure         = offline.Erasure
	FollowerRequest = offline.FollowerRequest
	KeyChange       = offline.KeyChange
	RecoveryPlan    = offline.RecoveryPlan
	RecoveryRequest = offline.RecoveryRequest
	Remainder       = offline.Remainder
	RestoreRequest  = offline.RestoreRequest
	Setup           = offline.Setup
	Survivor        = offline.Survivor
)

// ErrNoData is [datadir.ErrNoData].
var ErrNoData = datadir.ErrNoData

// DefaultConfig calls [config.Default].
func DefaultConfig() Config {
	return config.Default()
}

// LoadConfig calls [config.Load].
func LoadConfig(path string) (Config, error) {
	return config.Load(path)
}

// LocalAddress calls [config.LocalAddress].
func LocalAddress(listen string) string {
	return config.LocalAddress(listen)
}

// ParseConfig calls [config.Parse].
func ParseConfig(path string, b []byte) (Config, error) {
	return config.Parse(path, b)
}

// AddNodeKeys calls [identity.AddNodeKeys].
func AddNodeKeys(dir string, random io.Reader) (Part, error) {
	return identity.AddNodeKeys(dir, random)
}

// AddTLSKey calls [identity.AddTLSKey].
func AddTLSKey(dir string, random io.Reader) (consensus.KeyHash, error) {
	return identity.AddTLSKey(dir, random)
}

// CreateIdentity calls [identity.Create].
func CreateIdentity(dir string, request IdentityRequest) (Part, error) {
	return identity.Create(dir, request)
}

// Followers calls [identity.Followers].
func Followers(c Config) ([]*x509.Certificate, error) {
	return identity.Followers(c)
}

// LoadIdentity calls [identity.Load].
func LoadIdentity(dir string) (*Identity, error) {
	return identity.Load(dir)
}

// NewGenesis calls [identity.NewGenesis].
func NewGenesis(name string, created time.Time, quorum uint32, parts []Part) ([]byte, error) {
	return identity.NewGenesis(name, created, quorum, parts)
}

// ReadGenesis calls [identity.ReadGenesis].
func ReadGenesis(path string) (*ledger.Genesis, []byte, error) {
	return identity.ReadGenesis(path)
}

// ReadPart calls [identity.ReadPart].
func ReadPart(path string) (Part, error) {
	return identity.ReadPart(path)
}

// RemoveFollower calls [identity.RemoveFollower].
func RemoveFollower(c Config, name string) error {
	return identity.RemoveFollower(c, name)
}

// Found calls [datadir.Found].
func Found(c Config) error {
	return datadir.Found(c)
}

// AddFollower calls [offline.AddFollower].
func AddFollower(c Config, request FollowerRequest) (configPath string, err error) {
	return offline.AddFollower(c, request)
}

// Backup calls [offline.Backup].
func Backup(ctx context.Context, c Config, to string, progress backup.Progress) (*backup.Manifest, error) {
	return offline.Backup(ctx, c, to, progress)
}

// BackupToRestore calls [offline.BackupToRestore].
func BackupToRestore(c Config, dir string) (newest backup.Dated, found bool, err error) {
	return offline.BackupToRestore(c, dir)
}

// BeginRecovery calls [offline.BeginRecovery].
func BeginRecovery(c Config, recordPath string, random io.Reader) error {
	return offline.BeginRecovery(c, recordPath, random)
}

// Erase calls [offline.Erase].
func Erase(ctx context.Context, c Config, request EraseRequest) (*Erasure, error) {
	return offline.Erase(ctx, c, request)
}

// Inspect calls [offline.Inspect].
func Inspect(c Config) (Setup, error) {
	return offline.Inspect(c)
}

// InspectSurvivor calls [offline.InspectSurvivor].
func InspectSurvivor(dir string, id ledger.LedgerID) (Survivor, error) {
	return offline.InspectSurvivor(dir, id)
}

// NewestBackup calls [offline.NewestBackup].
func NewestBackup(c Config, dir string) (newest backup.Dated, found bool, err error) {
	return offline.NewestBackup(c, dir)
}

// OpenData calls [offline.OpenData].
func OpenData(ctx context.Context, dir string) (*store.Store, error) {
	return offline.OpenData(ctx, dir)
}

// PrepareRecovery calls [offline.PrepareRecovery].
func PrepareRecovery(ctx context.Context, c Config, request RecoveryRequest) (*RecoveryPlan, error) {
	return offline.PrepareRecovery(ctx, c, request)
}

// Rejoin calls [offline.Rejoin].
func Rejoin(c Config, keepLedger bool, random io.Reader) (consensus.ServerID, error) {
	return offline.Rejoin(c, keepLedger, random)
}

// RejoinContext calls [offline.RejoinContext].
func RejoinContext(ctx context.Context, c Config, keepLedger bool, random io.Reader, checking backup.Progress) (Comeback, error) {
	return offline.RejoinContext(ctx, c, offline.RejoinRequest{KeepLedger: keepLedger, Random: random, Checking: checking})
}

// Restore calls [offline.Restore].
func Restore(ctx context.Context, c Config, request RestoreRequest) (Comeback, *backup.Manifest, error) {
	return offline.Restore(ctx, c, request)
}
