package audit

import (
	"bufio"
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// TestKilledWatchKeepsWhatItPrinted kills the real program at random moments while the ledger grows, and sometimes
// rolls the ledger back just before. Each checkpoint that the watch printed must then convict a ledger that lacks it.
func TestKilledWatchKeepsWhatItPrinted(t *testing.T) {
	suitetest.NeedLong(t)
	const lives = 16
	random := rand.New(rand.NewPCG(1, 2)) // the scheduling of the process varies the moments further
	w := newWorld(t)
	live, state := w.Exported(), filepath.Join(t.TempDir(), "verified.state")
	var served atomic.Pointer[string]
	server := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		http.FileServer(http.Dir(*served.Load())).ServeHTTP(rw, r)
	}))
	t.Cleanup(server.Close)
	without := map[uint64]world{} // by the size of a checkpoint: the ledger without that checkpoint's last entry
	grow := func() {
		without[w.Head.Size+1] = w.fork()
		w.Wait(time.Minute)
		w.Stone()
		must(w.Export(live))
	}
	grow() // the first watch may start after a rollback, and then prints the size from before its own life

	checked := 0
	for life := range lives {
		grow()
		served.Store(&live)
		watch := startWatchProcess(t, "--genesis", w.genesis, "--tiles", server.URL, "--state", state)

		// Let the watch print up to two checkpoints. That it prints them shows that no kill has damaged its files.
		var printed []uint64
		for range life % 3 {
			if len(printed) > 0 {
				grow()
			}
			size, ok := <-watch.sizes
			if !ok {
				t.Fatalf("life %d: the watch ended on the true ledger: %v\n%s", life, watch.Wait(), &watch.stderr)
			}
			printed = append(printed, size)
		}
		if random.IntN(2) == 0 {
			served.Store(new(without[w.Head.Size].Exported()))
		} else {
			grow()
		}
		// The kill comes at once, or during the start, or about the time of the next round.
		longest := []time.Duration{1, 100 * time.Millisecond, time.Second + 100*time.Millisecond}[random.IntN(3)]
		time.AfterFunc(time.Duration(random.Int64N(int64(longest))), func() { _ = watch.Process.Kill() })
		for size := range watch.sizes {
			printed = append(printed, size)
		}
		_ = watch.Wait() // it was killed, or has found the rollback

		// The saved checkpoint must convict without the watch's own finding, and sometimes without the state.
		must(0, os.RemoveAll(state+".finding"))
		if random.IntN(3) == 0 {
			must(0, os.RemoveAll(state))
		}
		for _, size := range printed {
			without[size].auditWith(state, cli.ExitTampered)
			without[size].grown(4, time.Hour).auditWith(state, cli.ExitTampered)
			checked++
		}
	}
	t.Logf("%d printed checkpoints convicted", checked)
	w.auditWith(state, cli.ExitDone)
}

// watchProcess is a running 'custody audit --watch'.
type watchProcess struct {
	*exec.Cmd
	sizes  chan uint64 // of the checkpoints that it prints; closed when it ends
	stderr bytes.Buffer
}

func startWatchProcess(t *testing.T, args ...string) *watchProcess {
	args = append([]string{"audit", "--watch", "-o", "json"}, args...)
	p := &watchProcess{Cmd: exec.CommandContext(t.Context(), programtest.Path(t, "custody"), args...), sizes: make(chan uint64, 16)}
	p.Env = append(os.Environ(), "CUSTODY_HOME="+t.TempDir(), "CUSTODY_AGENT=off")
	p.Stderr = &p.stderr
	lines := bufio.NewScanner(must(p.StdoutPipe()))
	must(0, p.Start())
	go func() {
		defer close(p.sizes)
		for lines.Scan() {
			var line auditor.WatchLine
			if json.Unmarshal(lines.Bytes(), &line) == nil && len(line.Cosigned) > 0 { // a finding takes many lines
				p.sizes <- line.Size
			}
		}
	}()
	return p
}
