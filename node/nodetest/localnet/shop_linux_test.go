package localnet_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
)

// shopComputer is a dealer's computer, with a key file and no private book.
type shopComputer struct {
	*network
	dir string
}

func (n *network) shopOf(dealer trade.Dealer) shopComputer {
	const passphrase = "made up for a test"
	dir := dataFolder(n.t)
	n.must(os.WriteFile(filepath.Join(dir, "passphrase"), []byte(passphrase), 0o600))
	n.must(keyfile.Create(filepath.Join(dir, "shop.key"), keyfile.Key{Private: dealer.Key, Party: dealer.Party()}, []byte(passphrase), keyfile.Options{WorkFactor: 4}))
	return shopComputer{n, dir}
}

func (s shopComputer) run(arguments ...string) (code int, output, said string) {
	var stdout, stderr strings.Builder
	command := exec.CommandContext(s.ctx, programtest.Path(s.t, "custody"), arguments...)
	command.Dir, command.Stdout, command.Stderr = s.dir, &stdout, &stderr
	command.Env = append(os.Environ(), "CUSTODY_HOME="+s.dir, "CUSTODY_GENESIS="+s.GenesisPath(), "CUSTODY_KEY=shop.key", "CUSTODY_PASSPHRASE_FILE=passphrase")
	if err := command.Run(); command.ProcessState == nil {
		s.t.Fatal(err)
	}
	return command.ProcessState.ExitCode(), stdout.String(), stderr.String()
}

func (s shopComputer) custody(arguments ...string) string {
	code, output, said := s.run(arguments...)
	if code != 0 {
		s.t.Fatalf("custody %s: exit code %d\n%s%s", strings.Join(arguments, " "), code, output, said)
	}
	return output
}

// A script that signs with a key file alone has no private book.
func TestReceiptWithoutABookNeedsTheWitness(t *testing.T) {
	n, w := witnessed(t)
	buyer := n.shopOf(n.dealers[1])
	buyer.custody("witness", "demand", w.key.String())
	receive := func() (code int, said string) {
		stone := n.stone()
		offer, err := n.dealers[0].Offer(client.RegisteredRef(stone), client.Sale(n.dealers[1].Party()))
		n.must(err)
		_, err = n.client.Append(n.ctx, stone)
		n.must(err)
		_, err = n.client.Append(n.ctx, offer)
		n.must(err)
		code, _, said = buyer.run("receive", client.RegisteredItem(stone).String(), "--yes", "-o", "json")
		return code, said
	}
	n.await("an acceptance that succeeds while the witness signs", func() bool {
		code, _ := receive()
		return code == 0
	})
	w.kill()
	if code, said := receive(); code != 4 || !strings.Contains(said, `"code": "not-final"`) {
		t.Errorf("exit code %d without the witness:\n%s", code, said)
	}
}
