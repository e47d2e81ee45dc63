package witness

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/gofrs/flock"

	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/durable/filepin"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// PublicKeyFile is the file in a witness's folder that has the key to publish.
const PublicKeyFile = "public-key.txt"

// The other files of a witness. Each is replaced as a whole and synced.
const (
	keyFile      = "key.json"            // the name and the secret key
	cosignedFile = "cosigned.checkpoint" // the newest cosigned checkpoint, or nothingCosigned
	verifiedFile = "verified.json"       // a longer head that the audit found to continue that checkpoint
	lockFile     = "lock"

	// nothingCosigned is not empty, because a damaged file often is.
	nothingCosigned = "nothing is cosigned\n"

	fileMode = 0o600
	// refusedMax is how many refused checkpoints are kept, so that a dishonest node cannot fill the disk.
	refusedMax = 16
)

// folder is the disk of a witness. Key and memory share it, so that a witness that loses its memory also loses its key.
type folder struct {
	path    string
	lock    *flock.Flock
	files   filepin.Set     // show that the folder is still the one that was opened
	refused map[string]bool // the names of refused checkpoints
}

func openFolder(path, name string) (*folder, error) {
	path = filepath.Clean(path)
	if err := checkNeighbors(path, name); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, fmt.Errorf("the witness's folder: %w", err)
	}
	if err := keyfile.SyncDir(filepath.Dir(path)); err != nil {
		return nil, err
	}
	f := &folder{path: path, lock: flock.New(filepath.Join(path, lockFile)), refused: map[string]bool{}}
	if locked, err := f.lock.TryLock(); err != nil {
		return nil, fmt.Errorf("the witness's folder: %w", err)
	} else if !locked {
		return nil, fmt.Errorf("another witness runs on %s; stop it first, because two witnesses with one key could cosign two histories", path)
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return nil, errors.Join(err, f.close())
	}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), "refused-") {
			f.refused[entry.Name()] = true
		}
	}
	return f, nil
}

func (f *folder) close() error { return f.lock.Unlock() }

// guard makes check notice the loss of the folder, which must have its key.
func (f *folder) guard() error {
	f.files.Require(f.file(keyFile))
	return f.files.Pin(f.file(lockFile))
}

// check fails if the folder is gone or was replaced. A restart would then forget what the witness cosigns, and the
// lock would no longer keep a second witness from using the key.
func (f *folder) check() error {
	if err := f.files.Check(); err != nil {
		return fmt.Errorf("the witness cosigns nothing, because its folder was deleted, emptied or replaced (%w). If the folder was only "+
			"moved, put it back. With an older copy the witness could cosign a second history, so otherwise stop the watch, %s", err, f.newKeyAdvice())
	}
	return nil
}

// write replaces a file, but never one in a folder that has taken this folder's place.
func (f *folder) write(name string, content []byte) error {
	if err := f.check(); err != nil {
		return err
	}
	return keyfile.Write(f.file(name), content, fileMode)
}

func (f *folder) file(name string) string { return filepath.Join(f.path, name) }

// storedKey is the content of keyFile.
type storedKey struct {
	Name string `json:"name"`
	Seed []byte `json:"ed25519_seed"`
}

// loadKey reads the key, and creates it at the first start.
func (f *folder) loadKey(name string, random io.Reader) (key checkpoint.Key, private sign.PrivateKey, err error) {
	content, err := keyfile.ReadText(f.file(keyFile), keyfile.FileBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		content, err = f.createKey(name, random)
	}
	if err != nil {
		return key, private, err
	}
	var stored storedKey
	if err = json.Unmarshal(content, &stored); err == nil {
		private, err = sign.NewPrivateKey(stored.Seed)
	}
	if err != nil {
		return key, private, fmt.Errorf("the witness's key %s is damaged; %s", f.file(keyFile), f.newKeyAdvice())
	}
	if stored.Name != name {
		return key, private, fmt.Errorf("the witness in %s is named %q, not %q; use that name, because nodes and dealers know the key by it", f.path, stored.Name, name)
	}
	if key, err = checkpoint.NewKey(name, checkpoint.CosignerKey, private.Public()); err != nil {
		return key, private, err
	}
	if _, err := os.Stat(f.file(PublicKeyFile)); err == nil {
		return key, private, nil
	}
	return key, private, keyfile.Write(f.file(PublicKeyFile), []byte(key.String()+"\n"), 0o644)
}

// createKey writes the empty memory before the key, so that a key without memory is always a loss.
func (f *folder) createKey(name string, random io.Reader) ([]byte, error) {
	private, err := sign.GenerateKey(random)
	if err != nil {
		return nil, err
	}
	if _, err := checkpoint.NewKey(name, checkpoint.CosignerKey, private.Public()); err != nil {
		return nil, fmt.Errorf("%q cannot name a witness; use a domain of yours, such as audit.example.org: %w", name, err)
	}
	if memory, err := os.ReadFile(f.file(cosignedFile)); err == nil && string(memory) != nothingCosigned {
		return nil, fmt.Errorf("the witness's key %s is missing; restore only that file, or %s", f.file(keyFile), f.newKeyAdvice())
	}
	if err := keyfile.Write(f.file(cosignedFile), []byte(nothingCosigned), fileMode); err != nil {
		return nil, err
	}
	content, err := json.Marshal(storedKey{Name: name, Seed: private.Seed()})
	if err != nil {
		return nil, err
	}
	return content, keyfile.WriteNew(f.file(keyFile), content, fileMode)
}

// checkNeighbors refuses to begin a new folder beside that of a witness of the same name, as a renamed state file would.
func checkNeighbors(path, name string) error {
	if _, err := os.Stat(filepath.Join(path, keyFile)); !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var found []string
	entries, _ := os.ReadDir(filepath.Dir(path)) // without them, there is nothing to warn of
	for _, entry := range entries {
		other := filepath.Join(filepath.Dir(path), entry.Name())
		published, err := keyfile.ReadText(filepath.Join(other, PublicKeyFile), keyfile.FileBytesMax)
		isWitnessFolder := err == nil && other != path && filepath.Ext(other) == filepath.Ext(path)
		if isWitnessFolder && strings.HasPrefix(string(published), name+"+") {
			found = append(found, fmt.Sprintf("\n  %s has the key %s", other, bytes.TrimSpace(published)))
		}
	}
	if found == nil {
		return nil
	}
	return fmt.Errorf("a witness named %q exists already. Rename the folder with the key that you have published to %s, "+
		"or move these folders elsewhere to get a new key:%s", name, path, strings.Join(found, ""))
}

func (f *folder) newKeyAdvice() string {
	return fmt.Sprintf("move the folder %s away, and give the new key that the next start makes to the associations and dealers", f.path)
}

// loadCosigned returns the newest cosigned checkpoint and the time of its cosignature, or nil before the first.
// The witness's own signature shows that the file is whole.
func (f *folder) loadCosigned(key checkpoint.Key) (note *checkpoint.Note, at uint64, err error) {
	content, err := keyfile.ReadText(f.file(cosignedFile), checkpoint.NoteBytesMax)
	if err == nil && string(content) == nothingCosigned {
		return nil, 0, nil
	}
	if err == nil {
		note, err = checkpoint.ParseNote(content)
	}
	if err == nil {
		at, err = key.Verify(note)
	}
	if err != nil {
		return nil, 0, fmt.Errorf("the witness cannot tell what it has cosigned, because %s is missing or damaged (%w). "+
			"With an older copy of that file it could cosign a second history, so %s", f.file(cosignedFile), err, f.newKeyAdvice())
	}
	return note, at, nil
}

func (f *folder) saveCosigned(note *checkpoint.Note) error {
	return f.write(cosignedFile, note.Encode())
}

// verifiedHead is the content of verifiedFile.
type verifiedHead struct {
	Cosigned audit.TreeHead `json:"continues"`
	Verified audit.TreeHead `json:"verified"`
}

// loadVerified returns the head that the audit found to continue a cosigned checkpoint. It returns zero if the file is
// about another checkpoint, or cannot be read: the file only saves a pass over the ledger.
func (f *folder) loadVerified(cosigned audit.TreeHead) audit.TreeHead {
	var stored verifiedHead
	content, err := keyfile.ReadText(f.file(verifiedFile), 1<<10)
	if err != nil || json.Unmarshal(content, &stored) != nil || stored.Cosigned != cosigned {
		return audit.TreeHead{}
	}
	return stored.Verified
}

func (f *folder) saveVerified(cosigned, verified audit.TreeHead) error {
	content, err := json.Marshal(verifiedHead{cosigned, verified})
	if err != nil {
		return err
	}
	return f.write(verifiedFile, content)
}

func checkpointName(prefix string, c checkpoint.Checkpoint) string {
	return fmt.Sprintf("%s-%d-%.8x.checkpoint", prefix, c.Size, c.Root[:])
}

// giveUp keeps the cosigned checkpoint under another name, and only then empties the memory.
func (f *folder) giveUp(note *checkpoint.Note) (file string, err error) {
	file = f.file(checkpointName("given-up", note.Checkpoint))
	if err := keyfile.Write(file, note.Encode(), fileMode); err != nil {
		return "", err
	}
	if err := os.Remove(f.file(verifiedFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	return file, keyfile.Write(f.file(cosignedFile), []byte(nothingCosigned), fileMode)
}

func (f *folder) hasRefused(note *checkpoint.Note) bool {
	return f.refused[checkpointName("refused", note.Checkpoint)]
}

// keepRefused saves a refused checkpoint, and returns its file. It returns "" if the folder has refusedMax such files,
// or cannot be written.
func (f *folder) keepRefused(note *checkpoint.Note) (file string) {
	name := checkpointName("refused", note.Checkpoint)
	if len(f.refused) >= refusedMax || f.write(name, note.Encode()) != nil {
		return ""
	}
	f.refused[name] = true
	return f.file(name)
}
