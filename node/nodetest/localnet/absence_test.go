package localnet_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// A promise becomes evidence once its deadline has passed, and only if it was not kept.
func TestAbsence(t *testing.T) {
	suitetest.NeedLong(t)
	n := start(t, nil)
	dealer := &released{t: t, dir: t.TempDir(), env: []string{"CUSTODY_KEY=dealer.key"}}
	n.must(os.WriteFile(dealer.path("passphrase"), []byte("made up"), 0o600))
	own := keyfile.Key{Private: n.dealers[0].Key, Party: n.dealers[0].Party()}
	n.must(keyfile.Create(dealer.path("dealer.key"), own, []byte("made up"), keyfile.Options{WorkFactor: 2}))
	n.must(os.WriteFile(dealer.path("genesis.json"), n.Genesis(), 0o600))
	identity, err := identity.Load(n.Nodes()[1].IdentityDir())
	n.must(err)
	node, key := n.Nodes()[1].Member.Node, identity.Statement
	promise := func(event ledger.EventID, deadline uint64) string {
		payload := ledger.Promise{Ledger: n.client.LedgerID(), Event: event, Node: node, ReceivedAt: deadline - 1, Deadline: deadline}.Payload()
		file, err := json.Marshal(map[string][]byte{"payload": payload, "signature": key.Sign(sign.PAE(sign.PromisePayloadType, payload))})
		dir := dealer.path("promises/" + event.String())
		n.must(errors.Join(err, os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, "one.json"), file, 0o600)))
		return event.String()
	}
	last, _, err := n.client.AppendFinal(n.ctx, n.newStone())
	n.must(err)
	for why, event := range map[string]string{
		"no promise": n.newStone().ID().String(),
		"was kept":   promise(last.Event, last.RecordedAt-1),
		"Try again":  promise(n.newStone().ID(), last.RecordedAt),
	} {
		if code, _, said := dealer.exits("", "absence", event); code == 0 || !strings.Contains(said, why) {
			t.Errorf("expected %q: exit code %d, %s", why, code, said)
		}
	}
	said := strings.Fields(dealer.custody("absence", promise(n.newStone().ID(), last.RecordedAt-1)))
	if _, verdict, _ := dealer.exits("", "verify", said[len(said)-1]); !strings.Contains(verdict, "broken-promise") || !strings.Contains(verdict, node) {
		t.Errorf("the verdict does not name %s:\n%s", node, verdict)
	}
}
