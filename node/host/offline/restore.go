package offline

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/store"
)

// Backup copies the node's ledger, whether the node runs or not, to a folder that must
// not exist or be empty. Keys are not in it. See backup.Make.
func Backup(ctx context.Context, c config.Config, to string, progress backup.Progress) (*backup.Manifest, error) {
	identity, _, _, err := identity.LoadWithGenesis(c)
	if err != nil {
		return nil, err
	}
	stop, err := datadir.ReadStop(c.DataDir)
	if err != nil {
		return nil, err
	}
	if stop.IsFork() { // a backup has no marker, so a recovery would take all of its entries for one history
		return nil, refuseFork(filepath.Join(c.DataDir, datadir.StopFile))
	}
	return backup.Make(ctx, c.DataDir, to, identity.Part.Node.ID, progress)
}

// RestoreRequest says which backup to put back.
type RestoreRequest struct {
	From       string
	ConfigPath string // for the commands that an error names
	// AcceptLoss lets a ledger's only node go on from a backup without a recovery. If the backup lacks entries,
	// the node then signs a second history, which the holder of a later checkpoint can prove.
	AcceptLoss bool
	// Replace makes the folder although the node's former server still answers.
	Replace           bool
	Random            io.Reader
	Checking, Copying backup.Progress // may be nil

	forRecovery bool // the node gets no vote, even if it is the only one
}

// Restore makes a data folder from a backup that this node has made, with a new
// incarnation as Rejoin does: raft's votes are not in a backup. The backup is verified
// before anything is written, as an auditor would. The cluster takes the new server in
// when it runs, and gives it what came after the backup.
//
// A ledger's only node has nobody who could show that its backup is complete. From rules version 2 on,
// Restore therefore refuses that node, which comes back through PrepareRecovery.
func Restore(ctx context.Context, c config.Config, request RestoreRequest) (Comeback, *backup.Manifest, error) {
	identity, genesis, file, err := identity.LoadWithGenesis(c)
	if err != nil {
		return Comeback{}, nil, err
	}
	if err := datadir.RequireEmpty(c.DataDir, "Move it away first"); err != nil {
		return Comeback{}, nil, err
	}
	m, err := backup.Read(request.From)
	if err != nil {
		return Comeback{}, nil, err
	}
	if own := identity.Part.Node.ID; m.Node != own {
		return Comeback{}, nil, fmt.Errorf("%s was made by node %s, this is node %s: a ledger remembers what its node signed, and what dealers showed to it alone. "+
			"A node without a backup of its own comes back with `custodyd rejoin`", request.From, m.Node, own)
	}
	if m, err = backup.Verify(ctx, request.From, file, request.Checking); err != nil {
		return Comeback{}, nil, err
	}
	members, alone, err := request.plan(ctx, c, identity)
	if err == nil {
		err = members.CheckMember(identity, genesis)
	}
	if err == nil && !request.Replace && !request.forRecovery {
		err = refuseWhileRunning(ctx, members, identity)
	}
	if err != nil {
		return Comeback{}, nil, err
	}
	folder, id, err := datadir.DrawIncarnation(c, identity, file, request.Random)
	if err != nil {
		return Comeback{}, nil, err
	}
	staging, err := request.copyTo(ctx, c.DataDir)
	if err != nil {
		return Comeback{}, nil, err
	}
	comeback := Comeback{Server: id, Advice: rejoinAdvice(members)}
	if alone {
		folder.Joined = true
		comeback.Advice = aloneAdvice
		err = resumeAlone(staging, id)
	} else {
		err = datadir.SaveMembers(members, staging)
	}
	if err == nil {
		err = folder.Complete(staging, keyfile.WriteNew)
	}
	if err != nil {
		return Comeback{}, nil, err
	}
	return comeback, m, datadir.Install(staging)
}

const aloneAdvice = "This is the only node that the backup knows, so whatever was recorded after the backup is lost. " +
	"If there was such trade, or other nodes have joined since, read Restore in docs/association/runbook.md before you start it. " +
	"Keys that were revoked after the backup work again."

// plan returns today's members, and whether the node goes on alone from the backup.
func (r RestoreRequest) plan(ctx context.Context, c config.Config, self *identity.Identity) (members identity.ProvenMembers, alone bool, err error) {
	s, err := backup.Open(r.From)
	if err != nil {
		return members, false, err
	}
	defer s.Close()
	proof, err := identity.ProveMembers(s)
	if err != nil {
		return members, false, err
	}
	_, genesis := s.Genesis()
	members = findMembers(ctx, c, genesis, proof)
	backedUp := identity.ProvenMembers{PolicyState: s.Governance()} // with changes that were not final yet
	if r.forRecovery || !members.HasOnly(self) || !backedUp.HasOnly(self) {
		return members, false, nil
	}
	if members.Revision().Cluster > backedUp.Revision().Cluster {
		return members, false, fmt.Errorf("%s was made before the ledger's last recovery; name a later backup", r.From)
	}
	if r.AcceptLoss {
		return members, true, nil
	}
	if backedUp.Council != nil {
		return members, false, r.needsRecovery()
	}
	// Rules version 1 has no recovery, so the note in the identity folder is the only check.
	signed, err := identity.LoadSigned(c.IdentityDir)
	if err != nil {
		return members, false, err
	}
	if signed.Size == 0 || signed.IsIn(s) {
		return members, true, nil
	}
	size, _ := s.Head()
	return members, false, fmt.Errorf("the backup lacks entries that this node has signed (it has %d, the node signed %d), "+
		"and no other node is known to have them; nothing was changed. Name a later backup if there is one."+
		"\n  If other nodes have joined since, %s."+
		"\n  To go on without those entries, add --accept-loss. Whoever kept a later receipt can then prove "+
		"that this node signed two histories", size, signed.Size, identity.NameMembers)
}

// ErrNeedsRecovery is wrapped by the refusal to restore a ledger's only node.
var ErrNeedsRecovery = errors.New("this is the ledger's only node, so nothing here can show that the backup has all entries")

func (r RestoreRequest) needsRecovery() error {
	return fmt.Errorf("%w; nothing was changed. Bring the ledger back with a recovery, which tells dealers and auditors what was lost:"+
		"\n    custodyd recover prepare --from %s --config %s"+
		"\n  That command names the further steps; see \"If the data folder is lost\" in docs/association/pilot.md."+
		"\n  If other nodes have joined since the backup, %s", ErrNeedsRecovery, r.From, cmp.Or(r.ConfigPath, "FILE"), identity.NameMembers)
}

// copyTo returns a staging folder with the content of the backup.
func (r RestoreRequest) copyTo(ctx context.Context, dataDir string) (string, error) {
	staging, err := datadir.NewStaging(dataDir, datadir.BuildingFolder)
	if err != nil {
		return "", err
	}
	_, err = backup.CopyFolder(ctx, filepath.Join(r.From, datadir.LedgerFolder), filepath.Join(staging, datadir.LedgerFolder), r.Copying)
	if err == nil {
		err = backup.CopyRequests(r.From, staging)
	}
	if err == nil { // not staged, because mail that is still in the data folder is newer and stays
		err = backup.CopyMail(ctx, r.From, dataDir)
	}
	if err != nil {
		return "", errors.Join(err, os.RemoveAll(staging)) // it may have filled the disk
	}
	return staging, nil
}

// resumeAlone makes a server the only voter of the ledger in a folder, by a pointer after its position.
func resumeAlone(dir string, id consensus.ServerID) (err error) {
	s, err := store.Open(filepath.Join(dir, datadir.LedgerFolder), store.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	pointer, err := consensus.FirstPointer(replica.ClusterNumber(s.LedgerID(), s.Governance().Revision().Cluster), id)
	if err != nil {
		return err
	}
	final, _ := s.Final()
	pointer.Index = s.Position().Index + 1
	pointer.Term = s.Position().Term + 1
	pointer.ConfigurationIndex = pointer.Index
	pointer.Size, pointer.Root = s.Head()
	pointer.FinalNote = final.Note
	if _, err := s.Apply(pointer.Position(), nil); err != nil {
		return err
	}
	return s.SyncPointer(pointer)
}

// NewestBackup returns the newest of a node's scheduled backups in a folder.
func NewestBackup(c config.Config, dir string) (newest backup.Dated, found bool, err error) {
	return firstBackup(c, dir, backup.Series.List)
}

// BackupToRestore is NewestBackup, but also considers backups that were made by hand in that folder.
func BackupToRestore(c config.Config, dir string) (newest backup.Dated, found bool, err error) {
	return firstBackup(c, dir, backup.Series.ListWithManual)
}

func firstBackup(c config.Config, dir string, list func(backup.Series) ([]backup.Dated, error)) (newest backup.Dated, found bool, err error) {
	identity, _, genesis, err := identity.LoadWithGenesis(c)
	if err != nil {
		return newest, false, err
	}
	all, err := list(backup.Series{Dir: dir, Node: identity.Part.Node.ID, Ledger: ledger.GenesisID(genesis)})
	if len(all) == 0 {
		return newest, false, err
	}
	return all[0], true, err
}
