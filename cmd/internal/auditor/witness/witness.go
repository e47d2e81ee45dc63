// Package witness cosigns the checkpoints of one ledger, as C2SP tlog-witness describes, and only one history of it.
//
// A witness knows one head, which includes everything that it has cosigned and everything that its audit has verified.
// It cosigns a checkpoint only if a proof shows that the checkpoint continues that head, and writes the checkpoint to
// the disk before it answers. The audit runs behind it. A cosignature therefore means "one history", and not "audited".
//
// The audit tells the witness what it verifies with Begin and Verified, and whose signatures count with Follow.
package witness

import (
	"cmp"
	"io"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// Config describes a witness.
type Config struct {
	// Folder has the witness's key and its memory. Open creates it.
	Folder string
	// Name is the name in the witness's key, such as audit.example.org.
	Name string

	Now    func() time.Time
	Random io.Reader
	// Refused is told of a second history that a node has signed. It may be called from any goroutine.
	Refused func(SecondHistory)
}

// SecondHistory is a checkpoint with a node's signature that contradicts the witness's head.
type SecondHistory struct {
	Offered *checkpoint.Note
	// Cosigned is the witness's own checkpoint of the same size. It is nil if only the audit knows that size.
	Cosigned *checkpoint.Note
	// File has the offered checkpoint. It is "" if the checkpoint could not be kept.
	File string
}

// Standing says whether a witness cosigns.
type Standing int

const (
	// Waiting means that the audit has not caught up, or is examining a finding.
	Waiting Standing = iota
	// Cosigning is the normal standing.
	Cosigning
	// Contradicted means that the verified ledger does not continue the witness's head. Only consent ends it.
	Contradicted
	// OtherOrigin means that a recovery has lost entries, and so has given the ledger a new origin. Only consent ends it.
	OtherOrigin
)

// NeedsConsent reports whether only the operator can make the witness cosign again.
func (s Standing) NeedsConsent() bool { return s == Contradicted || s == OtherOrigin }

// Witness is safe for concurrent use.
type Witness struct {
	config  Config
	folder  *folder
	key     checkpoint.Key
	private sign.PrivateKey
	metrics metrics

	mu sync.Mutex // guards what follows, and is held from the check of a request until its checkpoint is on the disk

	cosigned *checkpoint.Note // the newest, with its node's line and the witness's; nil before the first
	signedAt uint64           // unix seconds of the newest cosignature
	head     audit.TreeHead   // cosigned, or a longer head that the audit has verified
	saved    audit.TreeHead   // the longest head on the disk
	saveErr  error            // of the last write

	tree      *merkle.Frontier // of the verified ledger; nil before Begin
	unchecked audit.TreeHead   // an earlier head that the audit has yet to reach; zero if there is none
	passed    bool             // the audit began beyond head, and Compare has not been called
	differs   bool             // the verified ledger has another root at the size of head or unchecked

	origin  string           // of the ledger, according to the audit
	logKeys []checkpoint.Key // nil while the witness waits for the audit

	refusedAt time.Time // when a second history was last refused
}

// Open reads the witness's folder, or creates it with a new key. The witness cosigns nothing before Begin and Follow.
func Open(config Config) (_ *Witness, err error) {
	w := &Witness{config: config, metrics: newMetrics()}
	if w.folder, err = openFolder(config.Folder, config.Name); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			w.Close()
		}
	}()
	if w.key, w.private, err = w.folder.loadKey(config.Name, config.Random); err != nil {
		return nil, err
	}
	if err := w.folder.guard(); err != nil {
		return nil, err
	}
	if w.cosigned, w.signedAt, err = w.folder.loadCosigned(w.key); err != nil || w.cosigned == nil {
		return w, err
	}
	w.head = headOf(w.cosigned.Checkpoint)
	if verified := w.folder.loadVerified(w.head); verified.Size > w.head.Size {
		w.head = verified
	}
	w.saved = w.head
	return w, nil
}

func headOf(c checkpoint.Checkpoint) audit.TreeHead {
	return audit.TreeHead{Size: c.Size, Root: c.Root}
}

// Close releases the folder. No request may run any longer.
func (w *Witness) Close() error { return w.folder.close() }

// Key returns the public key that nodes and dealers need.
func (w *Witness) Key() checkpoint.Key { return w.key }

// GiveUp is the operator's consent. It forgets the cosigned checkpoint if it has that root, and keeps it in a file as evidence. It returns the
// checkpoint and the file, or nil if the witness has another checkpoint or none. It must be called before Begin.
func (w *Witness) GiveUp(root merkle.Hash) (given *checkpoint.Note, file string, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cosigned == nil || w.cosigned.Root != root {
		return nil, "", nil
	}
	if file, err = w.folder.giveUp(w.cosigned); err != nil {
		return nil, "", err
	}
	given, w.cosigned, w.head, w.saved = w.cosigned, nil, audit.TreeHead{}, audit.TreeHead{}
	return given, file, nil
}

// Status is what a witness knows at one moment.
type Status struct {
	Standing Standing
	// Cosigned is the newest checkpoint that the witness has cosigned. It is zero before the first.
	Cosigned checkpoint.Checkpoint
	// RefusedAt is when the witness last refused a second history, or zero.
	RefusedAt time.Time
	// SaveErr is the loss of the folder, the failure of the last write, or nil.
	SaveErr error
}

// Status returns what the witness knows now.
func (w *Witness) Status() Status {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := Status{Standing: w.standing(), RefusedAt: w.refusedAt, SaveErr: cmp.Or(w.folder.check(), w.saveErr)}
	if w.cosigned != nil {
		s.Cosigned = w.cosigned.Checkpoint
	}
	return s
}

// standing needs mu.
func (w *Witness) standing() Standing {
	switch {
	case w.cosigned != nil && w.origin != "" && w.origin != w.cosigned.Origin:
		return OtherOrigin
	case w.differs:
		return Contradicted
	case w.logKeys == nil || w.tree == nil || w.passed:
		return Waiting
	}
	return Cosigning
}
