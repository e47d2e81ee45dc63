package witness

import (
	"net/http"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// result is the outcome of a request, and a label of the metrics.
type result string

const (
	cosigned      result = "cosigned"
	malformed     result = "malformed"      // the request cannot be read, or its old size is larger than its checkpoint
	unknownOrigin result = "unknown-origin" // the checkpoint is of another log
	unsigned      result = "unsigned"       // no node in force has signed the checkpoint
	otherSize     result = "other-size"     // the old size is not that of the witness's head
	inconsistent  result = "inconsistent"   // the checkpoint is not shown to continue the witness's head
	notCosigning  result = "not-cosigning"  // the witness waits for its audit or its operator
	cannotSave    result = "cannot-save"
)

// statusOf has the HTTP status of each result. The last two are not in the protocol.
var statusOf = map[result]int{
	cosigned:      http.StatusOK,
	malformed:     http.StatusBadRequest,
	unknownOrigin: http.StatusNotFound,
	unsigned:      http.StatusForbidden,
	otherSize:     http.StatusConflict,
	inconsistent:  http.StatusUnprocessableEntity,
	notCosigning:  http.StatusServiceUnavailable,
	cannotSave:    http.StatusInternalServerError,
}

// answer is what a witness sends back.
type answer struct {
	result result
	body   []byte
}

func refuse(r result, why string) answer { return answer{r, []byte(why + "\n")} }

// refusals say why a witness does not cosign at all. The leader writes these words into its log.
var refusals = map[Standing]string{
	Waiting:      "the witness waits for its audit",
	Contradicted: "the witness has cosigned another history, and waits for its operator",
	OtherOrigin:  "the witness waits for its operator's consent to the recovery",
}

// addCheckpoint answers one request, which may come from anybody.
func (w *Witness) addCheckpoint(body []byte) answer {
	// 1. Read the request.
	request, err := checkpoint.ParseAddCheckpoint(body)
	if err != nil {
		return refuse(malformed, "not a request of C2SP tlog-witness")
	}
	note, err := checkpoint.ParseNote(request.Note)
	if err != nil {
		return refuse(malformed, "not a signed checkpoint")
	}

	// 2. Verify a node's signature, without holding up other requests.
	w.mu.Lock()
	standing, origin, keys := w.standing(), w.origin, w.logKeys
	w.mu.Unlock()
	switch {
	case origin != "" && note.Origin != origin:
		return refuse(unknownOrigin, "the witness does not know this log")
	case standing != Cosigning:
		return refuse(notCosigning, refusals[standing])
	}
	signed, ok := signedByNodes(note, keys)
	if !ok {
		return refuse(unsigned, "no node that the witness's audit knows has signed this checkpoint")
	}
	if request.Old > note.Size {
		return refuse(malformed, "the old size is larger than the checkpoint")
	}

	// 3. Compare the checkpoint with the witness's head, and cosign it.
	a, second := w.cosign(signed, request)
	if second != nil && w.config.Refused != nil {
		w.config.Refused(*second)
	}
	return a
}

// signedByNodes returns the checkpoint with only the nodes' lines. It verifies one line for each key at most, however
// many a stranger repeats. ok is false if there is no such line, or if one does not hold.
func signedByNodes(note *checkpoint.Note, keys []checkpoint.Key) (signed *checkpoint.Note, ok bool) {
	signed = &checkpoint.Note{Checkpoint: note.Checkpoint}
	for _, key := range keys {
		id := key.ID()
		at := slices.IndexFunc(note.Signatures, func(s checkpoint.Signature) bool { return s.KeyID == id && s.Name == key.Name })
		if at < 0 {
			continue
		}
		if _, err := key.Verify(&checkpoint.Note{Checkpoint: note.Checkpoint, Signatures: note.Signatures[at : at+1]}); err != nil {
			return nil, false
		}
		signed.Add(note.Signatures[at])
	}
	return signed, len(signed.Signatures) > 0
}

// cosign checks a checkpoint against the witness's head and saves it, in one step. It returns a second history the
// first time that it sees that checkpoint.
func (w *Witness) cosign(note *checkpoint.Note, request *checkpoint.AddCheckpoint) (answer, *SecondHistory) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.standing() != Cosigning || note.Origin != w.origin { // the audit has moved on since the signature was verified
		return refuse(notCosigning, refusals[Waiting]), nil
	}

	// Anybody can send a true checkpoint with a false proof, so only two roots for one size accuse a node.
	var second *SecondHistory
	if note.Size == w.head.Size && note.Root != w.head.Root {
		second = w.keepSecondHistory(note)
	}
	old := w.head
	if headOf(note.Checkpoint) == w.head && request.Old == w.cosignedHead().Size {
		old = w.cosignedHead() // the audit has verified this very checkpoint, so the node need not ask twice
	}
	if request.Old != old.Size {
		return answer{otherSize, checkpoint.AppendSize(nil, old.Size)}, second
	}
	if !continues(note.Checkpoint, old, request.Proof) {
		return refuse(inconsistent, "the proof does not show that this checkpoint continues the witness's history"), second
	}

	// A clock that was set back must not date a longer history before a shorter one.
	at := max(w.signedAt, uint64(max(1, w.config.Now().Unix())))
	line := w.key.Sign(w.private, note.Checkpoint, at)
	if w.cosigned == nil || w.cosigned.Checkpoint != note.Checkpoint {
		note.Add(line)
		if w.saveErr = w.folder.saveCosigned(note); w.saveErr != nil {
			return refuse(cannotSave, "the witness cannot write to its disk"), nil
		}
		w.cosigned, w.head, w.saved = note, headOf(note.Checkpoint), headOf(note.Checkpoint)
		if w.unchecked.Size <= w.tree.Size() {
			w.unchecked = w.head
		}
	}
	if w.folder.check() != nil {
		return refuse(cannotSave, "the witness has lost its folder"), nil
	}
	w.signedAt = at
	return answer{cosigned, line.AppendLine(nil)}, nil
}

// cosignedHead returns zero before the first cosignature. The caller holds mu.
func (w *Witness) cosignedHead() audit.TreeHead {
	if w.cosigned == nil {
		return audit.TreeHead{}
	}
	return headOf(w.cosigned.Checkpoint)
}

func continues(next checkpoint.Checkpoint, old audit.TreeHead, proof []merkle.Hash) bool {
	if old.Size == 0 {
		return len(proof) == 0
	}
	return merkle.VerifyConsistency(old.Size, next.Size, old.Root, next.Root, proof) == nil
}

// tellUnkeptEvery is how often second histories are reported once they can no longer be kept.
const tellUnkeptEvery = time.Hour

// keepSecondHistory saves a checkpoint that has the size of the witness's head, and another root. It returns nil if
// there is nothing new to tell. The caller holds mu.
func (w *Witness) keepSecondHistory(offered *checkpoint.Note) *SecondHistory {
	if w.folder.hasRefused(offered) {
		return nil
	}
	now, file := w.config.Now(), w.folder.keepRefused(offered)
	if file == "" && now.Sub(w.refusedAt) < tellUnkeptEvery {
		return nil
	}
	w.refusedAt = now
	second := &SecondHistory{Offered: offered, File: file}
	if w.cosignedHead().Size == offered.Size {
		second.Cosigned = w.cosigned
	}
	return second
}
