package node

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/offline"
)

// stoppedBy returns the data folder of a node that was asked to end with these errors, in this order.
func stoppedBy(t *testing.T, reasons ...error) string {
	n := &Node{config: config.Config{DataDir: t.TempDir()}, logger: Options{}.withDefaults().Logger, fatal: make(chan error, 1)}
	for _, reason := range reasons {
		n.stopProcess(fmt.Errorf("%w: made-up details\ncode: other", reason))
	}
	return n.config.DataDir
}

func TestEveryForkLeavesItsMarker(t *testing.T) {
	for name, c := range map[string]struct {
		reasons []error
		want    error
	}{
		"fork":                     {[]error{cosign.ErrForked}, cosign.ErrForked},
		"divergence":               {[]error{consensus.ErrDiverged}, consensus.ErrDiverged},
		"old copy":                 {[]error{cosign.ErrRolledBack}, cosign.ErrRolledBack},
		"fork after another error": {[]error{consensus.ErrRestartNeeded, cosign.ErrForked}, cosign.ErrForked},
		"fork in an old copy":      {[]error{cosign.ErrRolledBack, cosign.ErrForked}, cosign.ErrForked},
		"old copy after a fork":    {[]error{cosign.ErrForked, cosign.ErrRolledBack}, cosign.ErrForked},
		"another error":            {[]error{consensus.ErrRestartNeeded}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			if err := datadir.KnownStop(stoppedBy(t, c.reasons...)); !errors.Is(err, c.want) {
				t.Errorf("the marker says: %v", err)
			}
		})
	}
}

func TestForkedFolderIsNotBackedUp(t *testing.T) {
	config := found(t).members[0].config
	must(t, datadir.Stop{Code: datadir.StopDiverged, Text: "made up"}.Write(config.DataDir))
	if _, err := offline.Backup(t.Context(), config, filepath.Join(t.TempDir(), "backup"), nil); !errors.Is(err, offline.ErrShowsFork) {
		t.Errorf("got %v", err)
	}
}

func TestUnreadableMarkerStopsTheStart(t *testing.T) {
	for _, name := range []string{datadir.StopFile, datadir.DamageFile, datadir.RecoveryFile, identity.SignedFile} {
		t.Run(name, func(t *testing.T) {
			config := found(t).members[0].config
			path := filepath.Join(config.DataDir, name)
			if name == identity.SignedFile {
				path = filepath.Join(config.IdentityDir, name)
			}
			must(t, os.Mkdir(path, 0o700)) // not even root can read a folder as a file
			n, err := Start(config, Options{})
			if err == nil {
				must(t, n.Close())
			}
			if err == nil || !strings.Contains(err.Error(), path) {
				t.Errorf("the start: %v", err)
			}
		})
	}
}

func TestDamagedSignedNoteIsRefused(t *testing.T) {
	config := found(t).members[0].config
	must(t, os.WriteFile(filepath.Join(config.IdentityDir, identity.SignedFile), []byte(`{"server_id": "no`), 0o600))
	_, startErr := Start(config, Options{})
	_, rejoinErr := offline.Rejoin(config, true, rand.Reader)
	if !errors.Is(startErr, identity.ErrSignedNote) || !errors.Is(rejoinErr, identity.ErrSignedNote) {
		t.Errorf("the start: %v; rejoin: %v", startErr, rejoinErr)
	}
}
