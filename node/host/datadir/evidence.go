package datadir

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

// evidencePerKindMax bounds the files of one kind: a node that lies can lie
// often, and one file convicts it.
const evidencePerKindMax = 64

// ErrEvidenceFull says that a kind has its number of files.
var ErrEvidenceFull = fmt.Errorf("there are %d files of the kind already; move them away", evidencePerKindMax)

// Evidence is the folder of evidence files. Safe for concurrent use.
type Evidence struct {
	Dir string
	mu  sync.Mutex
}

// OpenEvidence makes the folder if it is missing.
func OpenEvidence(dir string) (*Evidence, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("evidence folder: %w", err)
	}
	return &Evidence{Dir: dir}, nil
}

// Metric counts the files. Unlike a counter, it shows what a node wrote just before it ended.
func (e *Evidence) Metric() prometheus.Collector {
	options := prometheus.GaugeOpts{Namespace: "custody", Name: "evidence_stored", Help: "Files in the evidence folder."}
	return prometheus.NewGaugeFunc(options, func() float64 {
		files, _ := os.ReadDir(e.Dir)
		return float64(len(files))
	})
}

// Keep writes a file that is not there yet; on disk on return.
func (e *Evidence) Keep(name string, b []byte) (fresh bool, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	path := filepath.Join(e.Dir, name)
	switch _, err := os.Stat(path); {
	case err == nil:
		return false, nil
	case !errors.Is(err, fs.ErrNotExist):
		return false, err
	}
	sameKind, err := e.OfKind(kindOf(name))
	if err != nil {
		return false, err
	}
	if len(sameKind) >= evidencePerKindMax {
		return false, ErrEvidenceFull
	}
	if err := keyfile.WriteNew(path, b, 0o600); err != nil {
		return false, err
	}
	return true, nil
}

// OfKind returns the names of the files of one kind, in order.
func (e *Evidence) OfKind(kind string) (names []string, err error) {
	files, err := os.ReadDir(e.Dir)
	for _, f := range files {
		if kindOf(f.Name()) == kind {
			names = append(names, f.Name())
		}
	}
	return names, err
}

// kindOf is what stands before the last hyphen of a name.
func kindOf(name string) string {
	if at := strings.LastIndexByte(name, '-'); at >= 0 {
		return name[:at]
	}
	return name
}

// KeepPair writes a head of this ledger and a note that contradicts it, as text.
func (e *Evidence) KeepPair(kind string, own, note []byte) error {
	text := append(append([]byte("this ledger, unsigned:\n\n"), own...), "\nthe note:\n\n"...)
	text = append(text, note...)
	sum := sha256.Sum256(text)
	_, err := e.Keep(fmt.Sprintf("%s-%x.txt", kind, sum[:8]), text)
	return err
}
