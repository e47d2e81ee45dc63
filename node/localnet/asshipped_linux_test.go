package localnet_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/localnet"
	"github.com/custodyledger/custodyledger/node/localnet/programtest"
)

// The previous release takes no cut-offs from a client, but signs any cut-off for its peers.
func TestOneUpgradedNodeDeclaresGoodsAsShipped(t *testing.T) {
	t.Parallel()
	released := programOf(t, previousRelease)
	n := launch(t, func(ctx context.Context, _ string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: released, RulesVersion: ledger.RulesVersion5})
	}, nil)
	n.admit()
	shop := n.shopOf(n.dealers[0], programtest.Path(t, "custody"))
	registered := shop.custody("register", "--is", "material=diamond nature=natural stage=polished mass=0.69ct origin=BW",
		"--acquired", "bought-from-non-member", "--supplier", "Example Stones", "--invoice", "77", "--yes", "-o", "json")
	var stone struct{ Item string }
	n.must(json.Unmarshal([]byte(registered), &stone))
	declare := []string{"declare", "--invoice", "77", "--for", "US", "-o", "json"}
	shop.custody(declare...)

	shop.custody("transform", "assemble", stone.Item, "--add", "gold 18k 4g", "--yes")
	if code, output, said := shop.run(declare...); code == 0 || !strings.Contains(output+said, `"not-as-shipped"`) {
		t.Errorf("with released nodes alone: exit code %d\n%s%s", code, output, said)
	}

	upgraded := n.Nodes()[2]
	n.must(upgraded.Stop(n.ctx))
	upgraded.Program = programtest.Path(t, "custodyd")
	n.must(upgraded.Restart(n.ctx))
	if output := shop.custody(append(declare, "--out", "entry")...); !strings.Contains(output, `"kind": "us-loose"`) {
		t.Errorf("the stone is not declared as loose:\n%s", output)
	}
	shop.program = programtest.Released(t, previousRelease, "custody")
	shop.custody("verify", "entry")
}
