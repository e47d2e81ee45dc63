package client

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	eventsExtension = ".event"
	proofsExtension = ".receipt"
	groupHeading    = "custody-group/v1\n"
	proofHeading    = "c2sp.org/tlog-proof@v1\n"
	stemBytesMax    = 255 - len(proofsExtension) // a file's name has at most 255 bytes
)

// stepFiles is the folder of an outbox, which has a file of events for each step, and a file of proofs for each finished
// one. The TypeScript package has the same format.
type stepFiles struct {
	folder string
	stems  map[string]string // the names of the files that were there at the start, without extension, by step
}

// openStepFiles also returns the names of the steps that have no proofs.
func openStepFiles(folder string) (_ *stepFiles, unfinished []string, err error) {
	if folder, err = filepath.Abs(folder); err != nil {
		return nil, nil, err
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return nil, nil, err
	}
	// An earlier run may have been killed before its last file's name was on disk.
	if err := errors.Join(keyfile.SyncDir(filepath.Dir(folder)), keyfile.SyncDir(folder)); err != nil {
		return nil, nil, err
	}
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, nil, err
	}
	f := &stepFiles{folder: folder, stems: map[string]string{}}
	for _, entry := range entries {
		stem, hasEvents := strings.CutSuffix(entry.Name(), eventsExtension)
		if !hasEvents {
			continue
		}
		escaped, _, _ := strings.Cut(stem, "@") // release 0.9.0 added no hash
		name, err := url.QueryUnescape(escaped)
		if err != nil {
			return nil, nil, fmt.Errorf("%s is not the file of a step: %w", filepath.Join(folder, entry.Name()), err)
		}
		f.stems[name] = stem
		if _, err := os.Stat(filepath.Join(folder, stem+proofsExtension)); err != nil {
			unfinished = append(unfinished, name)
		}
	}
	return f, unfinished, nil
}

// stem has a hash of the name, because some file systems ignore case.
func (f *stepFiles) stem(name string) string {
	if stem, ok := f.stems[name]; ok {
		return stem
	}
	hash := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%s@%x", strings.ReplaceAll(url.QueryEscape(name), "+", "%20"), hash[:6])
}

func (f *stepFiles) path(name, extension string) string {
	return filepath.Join(f.folder, f.stem(name)+extension)
}

// events returns at least one event. The error matches fs.ErrNotExist if there is no such step.
func (f *stepFiles) events(name string) (events []ledger.SignedEvent, err error) {
	if name == "" || len(f.stem(name)) > stemBytesMax {
		return nil, errors.New("a step's name must be a short text, such as the number of its invoice")
	}
	path := f.path(name, eventsExtension)
	file, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if events, err = decodeStep(file); err != nil {
		return nil, fmt.Errorf("%s is damaged: %w", path, err)
	}
	return events, nil
}

// decodeStep reads one SignedEvent, or a heading and a line in base64 for each event of a group.
func decodeStep(file []byte) (events []ledger.SignedEvent, err error) {
	messages := [][]byte{file}
	if lines, isGroup := bytes.CutPrefix(file, []byte(groupHeading)); isGroup {
		messages = bytes.Split(lines, []byte("\n"))
		for i, line := range messages {
			if messages[i], err = base64.StdEncoding.AppendDecode(nil, line); err != nil {
				return nil, err
			}
		}
	}
	for _, message := range messages {
		var saved custodyv1.SignedEvent
		if err := proto.Unmarshal(message, &saved); err != nil {
			return nil, err
		}
		if len(saved.Event) == 0 || len(saved.Signatures) == 0 {
			return nil, errors.New("an event or its signature is missing")
		}
		events = append(events, ledger.SignedEvent{Event: saved.Event, Signatures: saved.Signatures})
	}
	return events, nil
}

func (f *stepFiles) saveEvents(name string, events []ledger.SignedEvent) (err error) {
	var file []byte
	var lines []string
	for _, event := range events {
		if file, err = proto.Marshal(&custodyv1.SignedEvent{Event: event.Event, Signatures: event.Signatures}); err != nil {
			return err
		}
		lines = append(lines, base64.StdEncoding.EncodeToString(file))
	}
	if len(events) > 1 {
		file = []byte(groupHeading + strings.Join(lines, "\n"))
	}
	return f.writeOnce(f.path(name, eventsExtension), file)
}

// proofs returns an error that matches fs.ErrNotExist if the step is unfinished.
func (f *stepFiles) proofs(name string) (proofs [][]byte, err error) {
	file, err := os.ReadFile(f.path(name, proofsExtension))
	if err != nil {
		return nil, err
	}
	for _, rest := range strings.Split(string(file), proofHeading)[1:] {
		proofs = append(proofs, []byte(proofHeading+rest))
	}
	return proofs, nil
}

func (f *stepFiles) saveProofs(name string, proofs [][]byte) error {
	return f.writeOnce(f.path(name, proofsExtension), slices.Concat(proofs...))
}

// writeOnce leaves an existing file as it is. After a crash, the file is complete or absent.
func (f *stepFiles) writeOnce(path string, data []byte) error {
	err := keyfile.WriteNew(path, data, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return keyfile.SyncDir(f.folder) // the other writer may not have got that far
	}
	return err
}

func (f *stepFiles) remove(name string) error {
	if err := os.Remove(f.path(name, eventsExtension)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return keyfile.SyncDir(f.folder)
}
