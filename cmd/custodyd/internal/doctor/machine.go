package doctor

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/health"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/store"
)

const (
	// syncSlow is what a spinning disk takes. Every write waits for two syncs in a row.
	syncSlow   = 10 * time.Millisecond
	syncsCount = 21
	bulkBytes  = 8 << 20
	// renewAhead is how early the expiry of a follower's certificate is announced.
	renewAhead = 30 * 24 * time.Hour
)

func (e *examination) checkReads() {
	switch {
	case e.config.OpenReads:
		e.add("config", Warning, "everybody who reaches this node sees the trade of all members; set open_reads: false")
	case e.config.LocalReads:
		e.add("config", Warning, "every caller on this machine sees the trade of all members; set local_reads: false")
	default:
		e.add("config", OK, "members see only their own trade")
	}
}

func (e *examination) checkFolder(ctx context.Context) {
	if err := e.setup.CheckFolder(e.config); err != nil {
		stop, _ := datadir.ReadStop(e.config.DataDir) // CheckFolder reports a marker that cannot be read
		e.isStopped = stop.Code != ""
		e.cannotStart = true
		e.add("data", Problem, "%v", err)
	} else if err := backup.CheckMail(ctx, e.config.DataDir); err != nil {
		e.add("data", Problem, "%v", err)
	} else {
		e.add("data", OK, "no damage is known in %s", e.config.DataDir)
	}
}

// checkDisk gives the time of the slowest sync.
func (e *examination) checkDisk() time.Duration {
	dir := nearestFolder(e.config.DataDir)
	free, size, err := store.DiskSpace(dir)
	reserve := min(uint64(e.config.Limits.DiskReserveBytes), size/4)
	space := fmt.Sprintf("%d MiB of %d MiB are free under %s", free>>20, size>>20, dir)
	switch {
	case err != nil:
		e.add("disk space", Problem, "%v; check that the disk is mounted", err)
	case free < reserve+2*bulkBytes: // the test of speed would take what is left
		e.add("disk space", Problem, "%s, too little to take entries; free some space, but delete nothing in the data folder", space)
		return 0
	case free < size/10:
		e.add("disk space", Warning, "%s; free some space or enlarge the disk", space)
	case e.config.Mailbox.Enabled && e.config.Follow == "" && !e.config.HasRoomForMail(0, free, size):
		e.add("disk space", Warning, "%s, too little for your members' mail and backups; free some space or enlarge the disk", space)
	default:
		e.add("disk space", OK, "%s", space)
	}
	syncs, bulk, err := timeWrites(dir)
	if err != nil {
		e.add("disk speed", Problem, "%v; run this as the node's user, and check the disk", err)
		return 0
	}
	median, slowest := syncs[len(syncs)/2], syncs[len(syncs)-1]
	speed := fmt.Sprintf("a sync takes %v (at most %v), writing %.0f MB/s", rounded(median), rounded(slowest), bulkBytes/1e6/bulk.Seconds())
	if median > syncSlow {
		e.add("disk speed", Warning, "%s; every write waits for this, so move the data folder to a local SSD", speed)
	} else {
		e.add("disk speed", OK, "%s", speed)
	}
	return slowest
}

// nearestFolder gives a folder, or the nearest above it that exists.
func nearestFolder(dir string) string {
	for filepath.Dir(dir) != dir {
		if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		dir = filepath.Dir(dir)
	}
	return dir
}

// timeWrites gives the sorted times of small synced writes, and that of a large one.
func timeWrites(dir string) (syncs []time.Duration, bulk time.Duration, err error) {
	file, err := os.CreateTemp(dir, "doctor-*.tmp")
	if err != nil {
		return nil, 0, err
	}
	defer os.Remove(file.Name())
	defer file.Close()
	data := make([]byte, bulkBytes)
	rand.Read(data) // some file systems compress
	write := func(data []byte) (time.Duration, error) {
		began := time.Now()
		_, err := file.Write(data)
		if err == nil {
			err = file.Sync()
		}
		return time.Since(began), err
	}
	for range syncsCount {
		took, err := write(data[:4<<10])
		if err != nil {
			return nil, 0, err
		}
		syncs = append(syncs, took)
	}
	slices.Sort(syncs)
	bulk, err = write(data)
	return syncs, bulk, err
}

func (e *examination) checkCertificates() {
	e.checkKeyFiles()
	if e.config.Follow != "" {
		e.checkExpiry(e.setup.TLS.Leaf)
		return
	}
	e.add("certificate", OK, "the TLS key of %s is the one in the genesis", e.setup.Name)
	followers, err := identity.Followers(e.config)
	if err != nil {
		e.add("certificate", Problem, "%v", err)
	}
	for _, follower := range followers {
		e.checkExpiry(follower)
	}
}

func (e *examination) checkKeyFiles() {
	paths, _ := filepath.Glob(filepath.Join(e.config.IdentityDir, "*.key"))
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil && info.Mode()&0o004 != 0 && runtime.GOOS != "windows" {
			e.add("certificate", Warning, "other users may read a private key; run `chmod 600 %s`", path)
		}
	}
}

func (e *examination) checkExpiry(follower *x509.Certificate) {
	valid := fmt.Sprintf("follower %s may copy until %s", follower.Subject.CommonName, follower.NotAfter.Format(time.DateOnly))
	if time.Until(follower.NotAfter) < renewAhead {
		e.add("certificate", Warning, "%s; give it a new identity with `custodyd follower add`", valid)
	} else {
		e.add("certificate", OK, "%s", valid)
	}
}

// answersPeers reports whether this node's own TLS key answers at peer_listen.
func (e *examination) answersPeers(ctx context.Context) bool {
	if e.config.Follow != "" {
		return false
	}
	certificate, err := x509.ParseCertificate(e.setup.TLS.Certificate[0])
	if err == nil {
		key := fmt.Sprintf("%x", sha256.Sum256(certificate.RawSubjectPublicKeyInfo))
		_, err = e.pingPeer(ctx, ledger.Node{PeerAddress: config.LocalAddress(e.config.PeerListen), TLSKeySHA256: key})
	}
	return err == nil
}

// checkPorts demands that the ports are open while the node runs, and free while it does not.
func (e *examination) checkPorts(ctx context.Context) {
	own, err := e.ask(ctx, config.LocalAddress(e.config.ClientListen))
	running := err == nil && own.NodeId == e.setup.Name
	state := assess(e.setup.Name, own, err)
	e.isHindered = isHindered(state)
	if !running && e.isStopped {
		return // the check of the data folder has said what to do, and that is not to start the node
	}
	if !running && e.answersPeers(ctx) {
		if state.State != health.Unreachable {
			e.add("node", Problem, "%s", state.Advice())
			return
		}
		e.add("node", Problem, "%s runs, but does not answer clients at %s. If it is new, the other nodes may not reach it: compare its "+
			"addresses in `custody gov` with this machine's, and check the firewall. Otherwise read its log", e.setup.Name, e.config.ClientListen)
		return
	}
	isPortTaken := false
	for _, port := range []struct{ key, address string }{
		{"peer_listen", e.config.PeerListen}, {"client_listen", e.config.ClientListen},
		{"http_listen", e.config.HTTPListen}, {"metrics_listen", e.config.MetricsListen}, {"public.listen", e.config.Public.Listen},
		{"pprof_listen", e.config.PprofListen},
	} {
		if port.address == "" || strings.HasSuffix(port.address, ":0") {
			continue
		}
		listener, err := net.Listen("tcp", port.address)
		if err == nil {
			defer listener.Close() // so that a port that is named twice is found
		}
		switch {
		case running && err == nil:
			e.add("ports", Warning, "the node does not listen on %s %s; restart it after a change of configuration", port.key, port.address)
		case running:
			e.add("ports", OK, "%s %s is open", port.key, port.address)
		case errors.Is(err, fs.ErrPermission):
			e.add("ports", Warning, "%s %s needs the capability CAP_NET_BIND_SERVICE, which the systemd unit grants and this command lacks", port.key, port.address)
		case err != nil:
			isPortTaken = true
			e.add("ports", Problem, "%s: %v; `ss -ltnp` names the program that has a port", port.key, err)
		default:
			e.add("ports", OK, "%s %s is free", port.key, port.address)
		}
	}
	if !running {
		if isPortTaken {
			e.add("node", Problem, "%s does not answer here, and cannot start while its ports are taken. If its own process has them, "+
				"that process hangs: end it, and start the node again", e.setup.Name)
		} else if !e.cannotStart {
			e.add("node", Warning, "%s does not answer here; start it with `custodyd run`", e.setup.Name)
		}
		return
	}
	e.running = true
	for _, alarm := range own.Alarms {
		e.add("node", Problem, "%s; see docs/association/runbook.md", alarm)
	}
	if state.State == health.NoLeader || state.State == health.Replaced {
		e.add("node", Problem, "%s", state.Advice())
	} else if state.State != health.Serving {
		e.add("node", Warning, "%s", state.Advice())
	} else if len(own.Alarms) == 0 {
		e.add("node", OK, "%s runs with %d entries, %d of them final", e.setup.Name, own.Size, own.FinalSize)
	}
}
