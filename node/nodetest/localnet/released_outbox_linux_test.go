package localnet_test

import (
	"os"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/releasedtest"
)

// Today's TypeScript package continues the outbox that the package of release 0.9.0 wrote.
func TestReleasedTypeScriptOutbox(t *testing.T) {
	needOperations(t)
	r := unpack(t, "10cfb50d", releasedtest.Ledger)
	n := &network{t: t, ctx: t.Context()}
	n.buildAsTheGuideSays("TypeScript")
	printed := n.shell("node " + packageFolder + "/generated/js/test/released.js " + r.dir)

	const want = "sent again: unfinished at 22\nregister T/1 at 19\ninvoice-75 at 20,21\nunfinished at 22"
	if got := strings.TrimSpace(printed); got != want {
		t.Errorf("the outbox gives\n%s\nexpected\n%s", got, want)
	}
	if saved, err := os.ReadFile(r.path("outbox/unfinished.receipt")); err != nil || string(saved) != r.read("unfinished.receipt") {
		t.Errorf("the receipt of the unfinished step is %q, %v", saved, err)
	}
}
