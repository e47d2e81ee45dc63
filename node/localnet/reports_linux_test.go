package localnet_test

import (
	"context"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	pt "github.com/custodyledger/custodyledger/ledger/provenance/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/localnet"
	"github.com/custodyledger/custodyledger/node/localnet/programtest"
	"github.com/custodyledger/custodyledger/node/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// releaseOfSummaries2 is 0.7.0, the last release whose summaries lack laboratory reports.
const releaseOfSummaries2 = "c465554e"

// The nodes go to today's release and back, one at a time. Under confidential trade, nothing can stand in for a summary.
func TestUpgradeToReportsAndBack(t *testing.T) {
	t.Parallel()
	released := programOf(t, releaseOfSummaries2)
	n := launch(t, func(ctx context.Context, _ string) (*localnet.Net, error) {
		return localnet.Found(ctx, localnet.Options{Dir: dataFolder(t), Program: released, RulesVersion: ledger.RulesVersion4})
	}, nil)
	n.admit()
	shop := n.dealers[1]
	reported, plain := n.reportedSapphire(shop), n.sellAndAnswer(shop, "CA")
	oldShop, newShop := n.shopOf(shop, programtest.Released(t, releaseOfSummaries2, "custody")), n.shopOf(shop, programtest.Path(t, "custody"))
	c := n.clientAs(shop, 0) // it lasts, and so it has seen version 3 before the rollback

	ask := func(version uint8) {
		t.Helper()
		found, err := c.Summaries(n.ctx, reported)
		n.must(err)
		if s := found[reported]; s == nil || s.Version != version || s.Body.HasReports() != (version == signed.Version3) {
			t.Fatalf("got %+v, want version %d", s, version)
		}
		says := map[uint8]string{signed.Version2: "findings are not available", signed.Version3: "Opinion of Lab One"}[version]
		if shown := newShop.custody("show", reported.String()); !strings.Contains(shown, says) {
			t.Errorf("with version %d, today's program shows\n%s", version, shown)
		}
		oldShop.custody("bundle", reported.String(), "--summary", "-o", filepath.Join(t.TempDir(), "stone.summary"))
	}
	replace := func(program string, whileDown, afterward []uint8) {
		for i, node := range n.Nodes() {
			n.must(node.Stop(n.ctx))
			ask(whileDown[i])
			node.Program = program
			n.must(node.Restart(n.ctx))
			if afterward[i] != 0 { // otherwise it depends on the node that is asked
				ask(afterward[i])
			}
		}
	}
	replace(programtest.Path(t, "custodyd"), []uint8{2, 2, 3}, []uint8{2, 0, 3})

	// The released program verifies today's declarations and links, unless a declaration has reports.
	newShop.custody("business", "--name", "Example Shop", "--address", "1 Example Street")
	for item, verifies := range map[ledger.ItemID]bool{plain: true, reported: false} {
		folder := filepath.Join(t.TempDir(), "declaration")
		newShop.custody("declare", item.String(), "--out", folder)
		newShop.custody("verify", folder)
		if code, _, said := oldShop.run("verify", folder); (code == 0) != verifies {
			t.Errorf("the released program gives exit code %d, want success %t: %s", code, verifies, said)
		}
	}
	link := strings.TrimSpace(oldShop.custody("share-link", reported.String(), "--site", "http://"+n.Nodes()[0].HTTPAddress))
	response, err := http.Get(link + ".summary?version=2")
	n.must(err)
	defer response.Body.Close()
	file, err := io.ReadAll(response.Body)
	n.must(err)
	n.must(os.WriteFile(filepath.Join(oldShop.dir, "linked.summary"), file, 0o600))
	oldShop.custody("verify", "linked.summary")
	folder := filepath.Join(t.TempDir(), "declaration")
	oldShop.custody("business", "--name", "Example Shop", "--address", "1 Example Street")
	oldShop.custody("declare", reported.String(), "--out", folder)
	newShop.custody("verify", folder)

	replace(released, []uint8{3, 2, 2}, []uint8{0, 2, 2})
}

func (n *network) reportedSapphire(owner trade.Dealer) ledger.ItemID {
	registration, err := owner.Register(pt.Gem("sapphire", "oval", pt.Mined(pt.Carat, "LK", "MG")))
	n.must(err)
	stone := trade.Registered(registration).Item
	report := answerOf(stone, "MG")
	report.Kind, report.Issuer = custodyv1.DocumentKind_DOCUMENT_KIND_ORIGIN_REPORT, "Lab One"
	filing, err := owner.Attest(stone, report)
	n.must(err)
	for _, event := range []ledger.SignedEvent{registration, filing} {
		_, err = n.client.Append(n.ctx, event)
		n.must(err)
	}
	return stone
}
