package offline

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// RecoveryRequest says what has survived the loss of most nodes, and who goes on.
type RecoveryRequest struct {
	Folders     []string        // copies of other survivors' data folders
	Copies      []string        // exports and backups
	Checkpoints []string        // receipts, bundles or checkpoints, which show how much was final
	Keep        []string        // other nodes that still have their data, and keep their keys
	New         []identity.Part // of nodes that lost their data
	Quorum      uint32          // 0 for a majority, or for the ledger's quorum if that was larger than a majority
	Now         time.Time
	// NoCheckpoint is the operator's word that no dealer, auditor or witness has a checkpoint.
	// A ledger's only node needs that word or Checkpoints.
	NoCheckpoint bool
	// Fork continues the final part of this node's history, which is one of two. It excludes Folders and Copies.
	Fork bool
}

// RecoveryPlan is a record that is ready for votes, and what the voters should know.
type RecoveryPlan struct {
	Resolution  ledger.Resolution
	Record      *custodyv1.RecoveryRecord
	From        Survivor
	Restored    bool   // the node's own ledger was gone, and came from its backup
	Forked      bool   // the record continues one of two histories
	Dropped     uint64 // after a fork: the node's entries that no final checkpoint covers
	TailDropped bool   // the end of its raft log was never committed, as a copy or checkpoint shows
	FromLog     uint64 // entries that its raft log added
	FromCopies  uint64
	Kept        uint64      // entries that survived
	KeyChanges  []KeyChange // recorded after them
	FinalSize   uint64
	Lost        uint64 // final entries that nothing has
	LastEntry   time.Time
	Without     []string // nodes in force that the record leaves out
	Votes       uint32   // needed
}

// PrepareRecovery builds the longest ledger that can be found inside the node's data folder,
// and the record that continues it. The survivors' ledgers stay as they are.
func PrepareRecovery(ctx context.Context, c config.Config, request RecoveryRequest) (*RecoveryPlan, error) {
	identity, _, file, err := identity.LoadWithGenesis(c)
	if err != nil {
		return nil, err
	}
	if request.Fork {
		if len(request.Folders)+len(request.Copies) > 0 {
			return nil, errors.New("--fork takes only this node's own ledger; leave out --data and --from, or prepare at another node")
		}
		survivor, err := openSurvivor(c.DataDir, ledger.GenesisID(file))
		if err != nil {
			return nil, err
		}
		defer survivor.Close()
		return prepareAfterFork(ctx, c, identity.Part.Node.ID, survivor, request)
	}
	own, err := findOwnLedger(c, identity.Part.Node.ID, request.Copies)
	if err != nil {
		return nil, err
	}
	if err := request.requireOutsideCheckpoint(own, ledger.GenesisID(file)); err != nil {
		return nil, err
	}
	wasLost := own != c.DataDir
	if wasLost {
		if _, _, err := Restore(ctx, c, RestoreRequest{From: own, Random: rand.Reader, forRecovery: true}); err != nil {
			return nil, err
		}
	}
	var survivors []Survivor
	for _, dir := range append([]string{c.DataDir}, request.Folders...) {
		survivor, err := InspectSurvivor(dir, ledger.GenesisID(file))
		if err != nil {
			return nil, err
		}
		if survivor.ForkSign != "" {
			return nil, refuseFork(survivor.ForkSign)
		}
		survivors = append(survivors, survivor)
	}
	plan := &RecoveryPlan{From: slices.MaxFunc(survivors, Survivor.compare), Restored: wasLost}
	err = plan.make(ctx, c, identity.Part.Node.ID, survivors, request)
	if errors.Is(err, errContradicted) && plan.From.usable {
		plan.From.usable, plan.TailDropped = false, true
		err = plan.make(ctx, c, identity.Part.Node.ID, survivors, request)
	} else if plan.From.excusesLog(err) {
		err = plan.make(ctx, c, identity.Part.Node.ID, survivors, request)
	}
	return plan, err
}

// findOwnLedger returns the node's data folder if that has a ledger, and otherwise the node's backup among the copies.
func findOwnLedger(c config.Config, own string, copies []string) (dir string, err error) {
	if err := datadir.FinishInstall(c.DataDir); err != nil {
		return "", err
	}
	if nodefile.Exists(filepath.Join(c.DataDir, datadir.LedgerFolder)) {
		return c.DataDir, nil
	}
	for _, dir := range copies {
		if m, err := backup.Read(dir); err == nil && m.Node == own {
			return dir, nil
		}
	}
	return "", fmt.Errorf("%s holds no ledger; name a backup of node %s with --from, or prepare at a node that has one", c.DataDir, own)
}

// ErrNeedsCheckpoint is wrapped by the refusal to recover a ledger's only node from its own files alone.
var ErrNeedsCheckpoint = errors.New("this is the ledger's only node, so only somebody else's checkpoint can show how many entries were final")

// requireOutsideCheckpoint refuses to let a ledger's only node measure its loss by itself. Its files may all be
// copies of the same night, and an auditor who has verified more than the record declares refuses the ledger for good.
func (r RecoveryRequest) requireOutsideCheckpoint(dir string, id ledger.LedgerID) error {
	if len(r.Checkpoints) > 0 || r.NoCheckpoint {
		return nil
	}
	s, err := openSurvivor(dir, id)
	if err != nil {
		return err
	}
	defer s.Close()
	state := s.Governance()
	if canRecover := state.Council != nil; !canRecover || len(state.InForce.Nodes) > 1 {
		return nil
	}
	return fmt.Errorf("%w; nothing was changed."+
		"\n  Ask every auditor and witness for its checkpoint file, and dealers for their newest receipt or bundle. Name each file with --checkpoint."+
		"\n  If nobody has such a file, add --no-checkpoint. An auditor who has verified more entries than the record declares "+
		"refuses the recovered ledger", ErrNeedsCheckpoint)
}

func (p *RecoveryPlan) make(ctx context.Context, c config.Config, own string, survivors []Survivor, request RecoveryRequest) (err error) {
	s, err := salvage(ctx, p.From, datadir.RecoveredDir(c))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	for _, other := range survivors { // two folders can hold a fork that no node has noticed yet
		isComparable := other.Cluster == p.From.Cluster && other.final.Size > 0
		if isComparable && errors.Is(s.agrees(other.final.Size, other.final.Root), errContradicted) {
			return refuseFork(fmt.Sprintf("comparing %s with %s", other.Dir, p.From.Dir))
		}
	}
	withLog, _ := s.Head()
	for _, dir := range append(request.Copies, p.From.Dir) { // its own ends a catch-up that was under way
		if err := s.extendFrom(ctx, dir); err != nil {
			return fmt.Errorf("%s: %w", dir, err)
		}
	}
	ownFiles := []string{filepath.Join(c.IdentityDir, identity.FinalFile), filepath.Join(c.IdentityDir, datadir.MembersFile), c.Members}
	latest, err := p.measureLoss(s, ownFiles, request.Checkpoints)
	if err != nil {
		return err
	}
	if p.KeyChanges, err = s.restoreKeys(nodefile.ReadProofs(slices.Concat(ownFiles, request.Checkpoints)...)); err != nil {
		return err
	}
	err = p.makeRecord(ctx, c, s, latest, own, request)
	p.FromLog, p.FromCopies = withLog-p.From.Size, p.Kept-withLog
	return err
}

// makeRecord makes the record that continues a ledger, and verifies both. latest is as measureLoss returns it.
func (p *RecoveryPlan) makeRecord(ctx context.Context, c config.Config, s salvaged, latest *checkpoint.Note, own string, request RecoveryRequest) (err error) {
	if err := p.describe(s, latest, request.Now); err != nil {
		return err
	}
	if err := p.chooseNodes(s.Policy(), own, request); err != nil {
		return err
	}
	if p.Resolution, err = ledger.NewResolution(&custodyv1.Motion{What: &custodyv1.Motion_Recover{Recover: p.Record}}); err != nil {
		return err
	}
	if rejection, err := s.TryResolution(p.Record.AtMs, p.Resolution.Encode()); err != nil || rejection.Reason != ledger.VotesMissing {
		return fmt.Errorf("the record would be refused: %w", cmp.Or(err, error(rejection)))
	}
	return backup.VerifyLedger(ctx, backup.Source{Label: datadir.RecoveredDir(c), Store: s.Store}, nil)
}

// measureLoss notes where the surviving ledger ends, and returns the latest final checkpoint of the files, or nil.
func (p *RecoveryPlan) measureLoss(s salvaged, own, named []string) (latest *checkpoint.Note, err error) {
	snapshot := s.Snapshot()
	defer snapshot.Close()
	p.Kept = snapshot.Size()
	p.LastEntry = time.UnixMilli(int64(snapshot.Head().RecordedAt))
	origin := s.Policy().Origin
	for i, path := range slices.Concat(own, named) {
		note, err := s.readFinal(path)
		// An older release kept none, and one from before an earlier recovery proves nothing.
		if i < len(own) && (err != nil || note.Origin != origin) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		if latest == nil || note.Size > latest.Size {
			latest = note
		}
	}
	return latest, nil
}

// describe fills in what the record says of the ledger.
func (p *RecoveryPlan) describe(s salvaged, latest *checkpoint.Note, now time.Time) error {
	snapshot := s.Snapshot()
	defer snapshot.Close()
	state, root := s.Governance(), snapshot.Root()
	final, ok := s.Final()
	if state.Council == nil || !ok {
		return errors.New("a recovery needs rules version 2, which this ledger had not activated; it can still be read with `custody export --data`")
	}
	p.FinalSize = final.Size
	p.Lost = 0
	p.Votes = state.InForce.Majority()
	kept, err := checkpoint.ParseNote(final.Note)
	if err != nil {
		return err
	}
	p.Record = &custodyv1.RecoveryRecord{
		Cluster: state.Council.Cluster + 1, Size: snapshot.Size(), Root: root[:], AtMs: uint64(now.UnixMilli()), KeptNote: withShortLines(kept),
	}
	if latest != nil && latest.Size > p.Record.Size {
		p.Record.LostNote = withShortLines(latest)
		p.Lost = latest.Size - p.Kept
	}
	proof, err := merkle.ConsistencyProof(snapshot, final.Size, p.Record.Size)
	for _, hash := range proof {
		p.Record.KeptProof = append(p.Record.KeptProof, hash[:])
	}
	return err
}

// chooseNodes puts this node first: the first node of a record, and no other, begins its cluster.
func (p *RecoveryPlan) chooseNodes(old ledger.Policy, own string, request RecoveryRequest) error {
	nodes := map[string]ledger.PolicyNode{}
	for _, id := range append([]string{own}, request.Keep...) {
		nodes[id], _ = old.Node(id)
	}
	for _, part := range request.New {
		node, err := part.Node.Member()
		if was, _ := old.Node(node.ID); err == nil && was.Cosigner == node.Cosigner {
			err = errors.New("these are its old keys; a node that lost its data makes new ones with `custodyd init node`")
		}
		if err != nil {
			return fmt.Errorf("node %s: %w", part.Node.ID, err)
		}
		nodes[node.ID] = node
	}
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(nodes)), func(id string) bool { return id == own })
	for _, id := range append([]string{own}, others...) {
		if nodes[id].ID == "" {
			return fmt.Errorf("the ledger has no node %s whose keys could be kept; name its part.json with --new", id)
		}
		p.Record.Nodes = append(p.Record.Nodes, nodes[id].Record())
	}
	for _, node := range old.Nodes {
		if _, ok := nodes[node.ID]; !ok {
			p.Without = append(p.Without, node.ID)
		}
	}
	p.Record.Quorum = cmp.Or(request.Quorum, keptQuorum(old, uint32(len(nodes))))
	return nil
}

// keptQuorum returns the quorum for a new number of nodes. As in a vote on members, a simple majority stays a simple
// majority, and a larger quorum is kept, up to the number of nodes.
func keptQuorum(old ledger.Policy, nodesCount uint32) uint32 {
	majority := nodesCount/2 + 1
	if old.Quorum <= old.Majority() {
		return majority
	}
	return max(majority, min(old.Quorum, nodesCount))
}

// BeginRecovery gives a node the data folder of the cluster that a signed record begins. The
// node that prepared the record has the ledger; the others fetch it when they run. A folder
// that is there is moved aside and kept. It is safe to repeat.
func BeginRecovery(c config.Config, recordPath string, random io.Reader) error {
	identity, _, file, err := identity.LoadWithGenesis(c)
	if err != nil {
		return err
	}
	resolution, err := nodefile.ReadResolution(recordPath)
	if err != nil {
		return err
	}
	if err := datadir.FinishInstall(c.DataDir); err != nil {
		return err
	}
	if begun, _ := nodefile.ReadResolution(filepath.Join(c.DataDir, datadir.RecoveryFile)); bytes.Equal(begun.Motion, resolution.Motion) {
		return nil
	}
	_, motion, _ := ledger.DecodeResolution(resolution.Encode()) // it was read
	record := motion.GetRecover()
	place := slices.IndexFunc(record.GetNodes(), func(r *custodyv1.NodeRecord) bool {
		node, err := ledger.ParseNodeRecord(r)
		return err == nil && identity.Holds(node)
	})
	if place < 0 {
		return fmt.Errorf("%s: expected a signed recovery record that names node %s with the keys in %s", recordPath, identity.Part.Node.ID, c.IdentityDir)
	}
	if len(resolution.Votes) == 0 {
		return fmt.Errorf("%s: the record is refused: %w; associations sign it with `custody gov sign`",
			recordPath, ledger.Reject(ledger.VotesMissing, "the signatures of the associations are missing"))
	}
	if err := checkRecord(c, file, resolution, record); err != nil {
		return err
	}
	s, server, err := datadir.DrawIncarnation(c, identity, file, random)
	if err != nil {
		return err
	}
	if s.Joined = place == 0; s.Joined {
		if err = adoptPrepared(c); err == nil {
			err = beginCluster(datadir.RecoveredDir(c), s, server, resolution, record)
		}
	} else {
		_, err = datadir.Build(c.DataDir, datadir.RecoveredFolder, file, s)
	}
	if err != nil {
		return err
	}
	return takeRecovered(c, resolution, record.Cluster)
}

// checkRecord refuses, before any data is moved, a record that is known to begin no next cluster. Only the node that
// prepared it can judge it in full: this one may have missed changes of members.
func checkRecord(c config.Config, genesis []byte, resolution ledger.Resolution, record *custodyv1.RecoveryRecord) error {
	needed := min(identity.NewestMembers(genesis, datadir.StoredProofs(c)).InForce.Majority(), uint32(len(record.Nodes)/2+1))
	var cluster uint32
	if own, err := store.Open(filepath.Join(c.DataDir, datadir.LedgerFolder), store.Options{ReadOnly: true}); errors.Is(err, store.ErrLocked) {
		return errors.New("the node is running; stop it first")
	} else if err == nil {
		defer own.Close()
		if state := own.Governance(); state.Council != nil {
			cluster = state.Council.Cluster
			if size, _ := own.Head(); size == record.Size {
				needed = state.InForce.Majority()
			}
		}
	}
	if record.Cluster <= cluster {
		return fmt.Errorf("the record begins cluster %d, and this node has reached cluster %d; nothing was changed. "+
			"Ask for the newest record, or just start the node", record.Cluster, cluster)
	}
	voters := map[ledger.PartyID]bool{}
	for i, vote := range resolution.Votes {
		event, rejection := rules.ReadVote(ledger.GenesisID(genesis), resolution, vote)
		if rejection != nil {
			return fmt.Errorf("the record is refused: vote %d: %w; ask for the file again", i+1, rejection)
		}
		voters[event.Party] = true
	}
	if uint32(len(voters)) < needed {
		return fmt.Errorf("the record is refused: %w; associations sign it with `custody gov sign`",
			ledger.Reject(ledger.VotesMissing, "it needs at least %d votes, and has %d", needed, len(voters)))
	}
	return nil
}

// adoptPrepared takes over a ledger that release 4e1d08d prepared beside the data folder.
func adoptPrepared(c config.Config) error {
	released := c.DataDir + datadir.RecoveredFolder
	if nodefile.Exists(datadir.RecoveredDir(c)) || !nodefile.Exists(released) {
		return nil
	}
	staging, err := RestoreRequest{From: released}.copyTo(context.Background(), c.DataDir)
	if err != nil {
		return err
	}
	if err := nodefile.RenameSynced(staging, datadir.RecoveredDir(c)); err != nil {
		return err
	}
	return os.RemoveAll(released)
}

// beginCluster appends the record to the prepared ledger, and makes this server the only voter.
func beginCluster(dir string, folder datadir.Server, founder consensus.ServerID, resolution ledger.Resolution, record *custodyv1.RecoveryRecord) (err error) {
	s, err := store.Open(filepath.Join(dir, datadir.LedgerFolder), store.Options{})
	if err != nil {
		return fmt.Errorf("%w; this node begins with the ledger that `custodyd recover prepare` built", err)
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	first, err := consensus.FirstPointer(replica.ClusterNumber(s.LedgerID(), record.Cluster), founder)
	if err != nil {
		return err
	}
	if s.Position() != first.Position() {
		if rejection, err := s.TryResolution(record.AtMs, resolution.Encode()); rejection != nil || err != nil {
			return fmt.Errorf("the record is refused: %w; associations sign it with `custody gov sign`. "+
				"If a governance key is newer than the backup, prepare anew with --checkpoint and a file from `custody gov export`",
				cmp.Or(err, error(rejection)))
		}
		if _, err := s.ApplyResolution(first.Position(), record.AtMs, resolution.Encode()); err != nil {
			return err
		}
	}
	first.Size, first.Root = s.Head()
	first.FinalNote = record.KeptNote
	if err := errors.Join(s.SyncPointer(first), os.RemoveAll(filepath.Join(dir, datadir.RaftFolder))); err != nil {
		return err
	}
	return folder.Complete(dir, keyfile.Write)
}

func takeRecovered(c config.Config, resolution ledger.Resolution, cluster uint32) error {
	if err := keyfile.Write(filepath.Join(datadir.RecoveredDir(c), datadir.RecoveryFile), resolution.File(), 0o644); err != nil {
		return err
	}
	if err := datadir.Retire(c.DataDir, fmt.Sprint("cluster-", cluster)); err != nil {
		return err
	}
	return datadir.Install(datadir.RecoveredDir(c))
}

// withShortLines encodes a note without ML-DSA cosignatures, of which ten would overfill a record.
func withShortLines(note *checkpoint.Note) []byte {
	isLong := func(s checkpoint.Signature) bool { return len(s.Bytes) > 2*sign.SignatureSize }
	return (&checkpoint.Note{Checkpoint: note.Checkpoint, Signatures: slices.DeleteFunc(slices.Clone(note.Signatures), isLong)}).Encode()
}
