package localnet_test

import (
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// Every configuration file of every release starts its node or its follower. Only the addresses are replaced.
func TestReleasedConfigurationsStart(t *testing.T) {
	suitetest.NeedLong(t)
	for _, commit := range releasedtest.Versions(t) {
		if commit == "c465554e" { // TestReleasedWitness starts its nodes, of which one must refuse to run
			continue
		}
		t.Run(commit, func(t *testing.T) {
			r := unpack(t, commit, releasedtest.Ledger)
			files, _ := fs.Glob(os.DirFS(r.dir), "*/*.yaml")
			r.keepWitnessesLocal(files)
			n := r.serve(func(*localnet.Net) {})
			first := n.Nodes()[0]
			started := map[string]bool{}
			for _, node := range n.Nodes() {
				started[node.Member.Node+"/custodyd.yaml"] = true
			}
			for _, file := range files {
				switch {
				case started[file], filepath.Base(file) == "readers.yaml":
				case filepath.Dir(file) == "follower":
					r.startFollower(n, file)
				default: // another file for the first node
					n.must(first.Stop(n.ctx))
					n.must(os.WriteFile(first.ConfigPath(), []byte(withAddressesOf(r.read(first.Member.Node+"/custodyd.yaml"), r.read(file))), 0o600))
					n.must(first.Restart(n.ctx))
				}
			}
			n.holds(r.Size, r.Root)
		})
	}
}

var (
	witnessURL   = regexp.MustCompile(`(?m)^(    url:) .*`)
	addressLines = regexp.MustCompile(`(?m)^((follow|(peer|client|http)_listen):.*|peer_addresses:.*(\n[ \t]+.*)*)\n`)
)

// withAddressesOf returns a configuration with the addresses of another one.
func withAddressesOf(other, configuration string) string {
	return addressLines.ReplaceAllString(configuration, "") + strings.Join(addressLines.FindAllString(other, -1), "")
}

// keepWitnessesLocal points the witnesses in some configuration files at a server that knows no log.
func (r *released) keepWitnessesLocal(files []string) {
	server := httptest.NewServer(http.NotFoundHandler())
	r.t.Cleanup(server.Close)
	for _, file := range files {
		if err := os.WriteFile(r.path(file), []byte(witnessURL.ReplaceAllString(r.read(file), "$1 "+server.URL)), 0o600); err != nil {
			r.t.Fatal(err)
		}
	}
}

// startFollower runs a follower of the first node until the test ends, and waits until the follower serves.
func (r *released) startFollower(n *network, file string) {
	r.t.Helper()
	clientAddress, err := localnet.FreeAddress()
	n.must(err)
	httpAddress, err := localnet.FreeAddress()
	n.must(err)
	addresses := "follow: " + n.Nodes()[0].ClientAddress + "\nclient_listen: " + clientAddress + "\nhttp_listen: " + httpAddress + "\n"
	n.must(os.WriteFile(r.path(file), []byte(withAddressesOf(addresses, r.read(file))), 0o600))

	var log strings.Builder
	follower := exec.CommandContext(n.ctx, programtest.Path(r.t, "custodyd"), "run", "--config", r.path(file))
	follower.Stderr = &log
	n.must(follower.Start())
	ended := make(chan struct{})
	go func() {
		follower.Wait()
		close(ended)
	}()
	r.t.Cleanup(func() {
		follower.Process.Kill()
		<-ended
	})
	for {
		if answer, err := http.Get("http://" + httpAddress + "/readyz"); err == nil {
			if answer.Body.Close(); answer.StatusCode == http.StatusOK {
				return
			}
		}
		select {
		case <-ended:
			r.t.Fatalf("the follower of %s has ended:\n%s", file, &log)
		case <-time.After(50 * time.Millisecond):
		}
	}
}
