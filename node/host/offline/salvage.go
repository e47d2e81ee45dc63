package offline

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Survivor is the data folder of a stopped node, as a recovery weighs it.
type Survivor struct {
	Dir     string
	Cluster uint32
	Last    consensus.EntryID // of its raft log, or the last that its ledger has applied
	Size    uint64
	// ForkSign is the path of what shows a fork in the folder, or "". The raft log of such a folder does not count.
	ForkSign string
	// IsLogDamaged says that a ledger's only node has lost its raft log, so that only its ledger counts.
	IsLogDamaged bool

	isAlone bool        // its ledger has no other node
	usable  bool        // its raft log continues its ledger
	final   store.Final // its last final checkpoint
}

// openSurvivor opens the ledger of a stopped node for reading.
func openSurvivor(dir string, id ledger.LedgerID) (*store.Store, error) {
	s, err := datadir.OpenLedger(dir, store.Options{ReadOnly: true})
	if errors.Is(err, store.ErrLocked) {
		return nil, fmt.Errorf("%s: its node is running; stop it first", dir)
	}
	if err != nil {
		return nil, err
	}
	if s.LedgerID() != id {
		return nil, errors.Join(fmt.Errorf("%s holds another ledger than the genesis names; %s", dir, identity.CompareGenesis), s.Close())
	}
	return s, nil
}

// survivorOf describes a folder by its ledger alone.
func survivorOf(dir string, s *store.Store) Survivor {
	at := s.Position()
	survivor := Survivor{Dir: dir, Cluster: s.Governance().Revision().Cluster, Last: consensus.EntryID{Index: at.Index, Term: at.Term}}
	survivor.Size, _ = s.Head()
	survivor.final, _ = s.Final()
	genesis, _ := s.Genesis()
	survivor.isAlone = len(genesis.Members(s.Policy()).Nodes) == 1
	return survivor
}

// InspectSurvivor reads a data folder. The node must not run.
func InspectSurvivor(dir string, id ledger.LedgerID) (Survivor, error) {
	s, err := openSurvivor(dir, id)
	if err != nil {
		return Survivor{}, err
	}
	defer s.Close()
	survivor := survivorOf(dir, s)
	if survivor.ForkSign, err = findForkSign(dir, s); err != nil || survivor.ForkSign != "" {
		return survivor, err
	}
	if _, catchingUp := s.Target(); catchingUp {
		return survivor, nil
	}
	last, err := lastOfLog(dir)
	if survivor.excusesLog(err) {
		return survivor, nil
	}
	if err != nil {
		return survivor, fmt.Errorf("the raft log of %s: %w; to go on with its ledger alone, run `custodyd rejoin --keep-ledger` first", dir, err)
	}
	if survivor.usable = last.Index > survivor.Last.Index; survivor.usable {
		survivor.Last = last
	}
	return survivor, nil
}

func lastOfLog(dataDir string) (consensus.EntryID, error) {
	if err := datadir.CheckRaftFolder(dataDir); err != nil {
		return consensus.EntryID{}, err
	}
	log, err := consensus.OpenSalvage(filepath.Join(dataDir, datadir.RaftFolder))
	if err != nil {
		return consensus.EntryID{}, err
	}
	defer log.Close()
	return log.Last()
}

// excusesLog gives up the raft log of a ledger's only node if an error shows damage to it, and reports whether it has.
// Among several nodes the operators decide that, because another survivor's log may be whole.
func (s *Survivor) excusesLog(err error) bool {
	if !s.isAlone || !errors.Is(err, consensus.ErrStateLost) {
		return false
	}
	s.usable = false
	s.IsLogDamaged = true
	return true
}

// compare is raft's own order of logs, in which the later one holds all that the other has committed.
func (s Survivor) compare(other Survivor) int {
	return cmp.Or(cmp.Compare(s.Cluster, other.Cluster), cmp.Compare(s.Last.Term, other.Last.Term), cmp.Compare(s.Last.Index, other.Last.Index))
}

// errContradicted says that a copy or a final checkpoint is of another history than what was salvaged.
var errContradicted = errors.New("it contradicts the surviving ledger")

// salvaged is a copy of a survivor's ledger, to which all that can be found is added.
type salvaged struct{ *store.Store }

// salvage copies a survivor's ledger into a new folder and applies its raft log.
func salvage(ctx context.Context, from Survivor, to string) (salvaged, error) {
	if err := os.RemoveAll(to); err != nil {
		return salvaged{}, err
	}
	if _, err := backup.CopyFolder(ctx, filepath.Join(from.Dir, datadir.LedgerFolder), filepath.Join(to, datadir.LedgerFolder), nil); err != nil {
		return salvaged{}, err
	}
	s, err := store.Open(filepath.Join(to, datadir.LedgerFolder), store.Options{})
	if err != nil || !from.usable {
		return salvaged{s}, err
	}
	raftDir := filepath.Join(from.Dir, datadir.RaftFolder)
	log, err := consensus.OpenSalvage(raftDir)
	if err == nil {
		err = errors.Join(log.Apply(replica.NewMachine(s), s.Position()), log.Close())
	}
	if errors.Is(err, consensus.ErrDiverged) || err == nil && logContradicts(raftDir, s) {
		err = refuseFork(raftDir)
	}
	if err != nil {
		return salvaged{}, errors.Join(err, s.Close())
	}
	return salvaged{s}, nil
}

// agrees demands a root at a size, if the ledger is that long.
func (s salvaged) agrees(size uint64, root merkle.Hash) error {
	snapshot := s.Snapshot()
	defer snapshot.Close()
	if size > snapshot.Size() {
		return nil
	}
	own, err := merkle.RootAt(snapshot, size)
	if err == nil && own != root {
		return errContradicted
	}
	return err
}

// openingsOf returns the private values that are stored beside an entry.
type openingsOf func(index uint64) ([]ledger.Opening, error)

// attach returns an entry with its openings, as a replay takes it.
func (o openingsOf) attach(index uint64, entry []byte) (audit.Raw, error) {
	raw := audit.Raw{Entry: bytes.Clone(entry)}
	if o == nil {
		return raw, nil
	}
	openings, err := o(index)
	for _, opening := range openings {
		raw.Openings = append(raw.Openings, &custodyv1.Opening{Field: opening.Field, Salt: opening.Salt[:], Value: opening.Value})
	}
	return raw, err
}

// extend adds the entries that an export or a backup has beyond the ledger's end, verified as
// an audit would, and takes over its final checkpoint. openings may be nil.
func (s salvaged) extend(ctx context.Context, source audit.CheckpointSource, openings openingsOf) error {
	note, _, noteErr := source.Checkpoint(ctx)
	head, err := source.Head(ctx)
	if err = cmp.Or(noteErr, err, s.agrees(head.Size, head.Root)); err != nil {
		return err
	}
	if size, root := s.Head(); head.Size < size {
		head = audit.TreeHead{Size: size, Root: root}
	}
	// The store takes entries from outside raft as a catch-up, towards a position beyond its own.
	at := s.Position()
	if former, ok := s.Target(); ok {
		at = former.Position()
	}
	target, err := consensus.FirstPointer(at.Cluster, consensus.ServerID{Node: "salvage"})
	target.Index, target.Term, target.Size, target.Root, target.FinalNote = at.Index+1, max(at.Term, 1), head.Size, head.Root, note
	if err == nil {
		err = s.SetTarget(target)
	}
	if err == nil {
		err = s.replay(ctx, source, openings, head)
	}
	if _, wrong := errors.AsType[*audit.Finding](err); wrong {
		return fmt.Errorf("%w: %w", errContradicted, err)
	}
	if err != nil {
		return err
	}
	return s.AdoptTarget()
}

// replayEntries is how many entries are verified together.
const replayEntries = 1024

func (s salvaged) replay(ctx context.Context, source audit.Source, openings openingsOf, to audit.TreeHead) error {
	snapshot := s.Snapshot()
	head := snapshot.Head()
	frontier, err := merkle.LoadFrontier(head.Size, snapshot)
	if err = errors.Join(err, snapshot.Close()); err != nil || head.Size == to.Size {
		return err
	}
	genesis, _ := s.Genesis()
	replayer := audit.NewReplayer(genesis, s.LedgerID(), head, frontier)
	for from := head.Size; from < to.Size; from += replayEntries {
		var run []audit.Raw
		err := source.Entries(ctx, from, min(from+replayEntries, to.Size), func(entry []byte) error {
			raw, err := openings.attach(from+uint64(len(run)), entry)
			run = append(run, raw)
			return err
		})
		if err == nil {
			err = s.add(func(view rules.View) (rules.Block, error) { return replayer.Replay(view, replayer.Verify(run)) })
		}
		if err != nil {
			return err
		}
	}
	return s.add(func(view rules.View) (rules.Block, error) { return replayer.Finish(view, to) })
}

func (s salvaged) add(judge func(rules.View) (rules.Block, error)) (err error) {
	var block rules.Block
	if viewErr := s.View(func(view rules.View) { block, err = judge(view) }); viewErr != nil || err != nil {
		return cmp.Or(viewErr, err)
	}
	return s.Append(block)
}

// extendFrom opens the folder of a backup or an export.
func (s salvaged) extendFrom(ctx context.Context, dir string) error {
	if _, err := os.Stat(filepath.Join(dir, datadir.LedgerFolder)); err == nil {
		copied, err := store.Open(filepath.Join(dir, datadir.LedgerFolder), store.Options{ReadOnly: true})
		if err != nil {
			return err
		}
		defer copied.Close()
		if err := refuseForked(dir, copied); err != nil {
			return err
		}
		return s.extend(ctx, backup.Source{Label: dir, Store: copied}, nil)
	}
	tiles, err := audit.OpenTiles(dir)
	if err != nil {
		return err
	}
	defer tiles.Close()
	return s.extend(ctx, tiles, nil)
}

// readFinal reads the checkpoint of a receipt, a bundle or a file of its own. One beyond the
// ledger's last final checkpoint must be final itself.
func (s salvaged) readFinal(path string) (*checkpoint.Note, error) {
	b, err := keyfile.ReadLimited(path, bundle.BytesMax)
	if err != nil {
		return nil, err
	}
	_, genesisFile := s.Genesis()
	trust, _ := bundle.TrustGenesis(genesisFile) // the store has decoded it
	_, unproven := bundle.Verify(b, trust)
	if file, err := bundle.Parse(b); err == nil {
		b = file.Note
	} else if bytes.HasPrefix(b, []byte("c2sp.org/tlog-proof")) {
		_, b, _ = bytes.Cut(b, []byte("\n\n"))
	}
	note, err := checkpoint.ParseNote(b)
	if final, _ := s.Final(); err == nil && note.Size > final.Size && unproven != nil {
		_, err = s.Governance().For(note.Size).Checkpoint().Verify(note)
	}
	if err != nil {
		return nil, fmt.Errorf("%w; expected a receipt, a bundle or a final checkpoint of this ledger", err)
	}
	return note, s.agrees(note.Size, note.Root)
}
