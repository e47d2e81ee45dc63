package audit

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/export"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// world is a made-up ledger with its genesis file.
type world struct {
	auditortest.World
	genesis string
}

func newWorld(t *testing.T) world {
	w := world{World: auditortest.New(t)}
	w.genesis = w.file(w.File)
	return w
}

func (w world) fork() world { return world{w.Copy(), w.genesis} }

func (w world) grown(entries int, wait time.Duration) world {
	return world{w.Grown(entries, wait), w.genesis}
}

func (w world) file(content []byte) string { return write(w.T, w.T.TempDir(), "file", content) }

func (w world) run(code int, args ...string) string {
	w.T.Helper()
	return custody(w.T, code, append(args, "--genesis", w.genesis)...)
}

func (w world) bundle(items ...ledger.ItemID) string {
	return w.file(must(w.Bundle(w.Note(), items...).Encode()))
}

// verifyEntry gives the command line that verifies the proof of an entry.
func (w world) verifyEntry(index uint64, more ...string) []string {
	entry := w.Ledger.Entries[index]
	proof := checkpoint.Proof{Extra: must(ledger.ReceiptExtra(entry)), Index: index, Hashes: must(merkle.InclusionProof(w, index, w.Head.Size)), Note: w.Note().Encode()}
	return append([]string{"verify", w.file(proof.Encode()), "--event", w.file(fmt.Appendf(nil, "%x", entry))}, more...)
}

func TestEverybodySeesARecovery(t *testing.T) {
	w := newWorld(t)
	kept := w.Stone()
	lost := w.fork()
	lost.Stone()
	gone := lost.Stone()
	short, long := must(w.Export(t.TempDir())), must(lost.Export(t.TempDir()))
	early, late := filepath.Join(t.TempDir(), "state"), filepath.Join(t.TempDir(), "state")
	w.run(cli.ExitDone, "audit", "--dir", short, "--state", early)
	w.run(cli.ExitDone, "audit", "--dir", long, "--state", late)

	silent := w.fork()
	silent.Want("", silent.Resolve(w.Vote(w.Recovery(w.Note(), w.NewNode("new", w.Founders[0])), w.Founders...)))
	demands(t, w.run(cli.ExitTampered, "audit", "--dir", must(silent.Export(t.TempDir())), "--state", late), "began anew at entry 4")
	demands(t, w.run(cli.ExitTampered, "verify", lost.bundle(gone), "--bundle", silent.bundle()), "does not name this loss")
	demands(t, w.run(cli.ExitTampered, lost.verifyEntry(5, "--bundle", silent.bundle())...), "does not name this loss")

	w.RecoverWithout(lost.Ledger)
	must(w.Export(short))
	if _, err := w.Export(long); !errors.Is(err, export.ErrRecovered) {
		t.Errorf("an export over lost entries: %v", err)
	}
	const told = "entries 4 to 5 were final and are lost"
	demands(t, w.run(cli.ExitDone, "audit", "--dir", short, "--state", early), told)
	demands(t, w.run(cli.ExitDone, "audit", "--dir", short, "--state", late), told, "which an earlier audit verified")
	demands(t, w.run(cli.ExitDone, "audit", "--dir", short, "--state", late, "-o", "json"), `"lost_entries": 2`)
	must(os.Stat(late + ".cluster-1"))

	first, members := w.file([]byte(w.run(cli.ExitDone, "policy"))), w.bundle()
	demands(t, w.run(cli.ExitDone, "verify", w.bundle(kept), "--policy", first), told)
	demands(t, w.run(cli.ExitDone, "verify", w.bundle(kept), "--bundle", lost.bundle()), told)
	demands(t, w.run(cli.ExitDone, "verify", lost.bundle(kept), "--bundle", members), told)
	demands(t, w.run(cli.ExitTampered, "verify", lost.bundle(gone), "--bundle", members), "lost it in a recovery")
	demands(t, w.run(cli.ExitDone, lost.verifyEntry(3, "--policy", first, "--bundle", members)...), told)
	demands(t, w.run(cli.ExitTampered, lost.verifyEntry(4, "--bundle", members)...), "lost it in a recovery")
}

func TestSecondHistoryOfFormerMembers(t *testing.T) {
	w := newWorld(t)
	witness, cosign := w.NewWitness()
	first, demanding := w.file([]byte(w.run(cli.ExitDone, "policy"))), w.file([]byte(w.run(cli.ExitDone, "policy", "--witness", witness.String())))
	old := w.bundle(w.Stone())
	second := w.fork()
	a, b, c := w.Founders[0], w.Founders[1], w.Founders[2]
	d, proposal := w.ProposeNewcomer(a, "d")
	w.Carry(proposal, b)
	w.Carry(w.Do(c, &custodyv1.MembersPropose{RemoveAssociation: a.Name}), b, d)
	w.Carry(w.Do(c, &custodyv1.MembersPropose{RemoveAssociation: b.Name}), d)
	members, witnessed := w.bundle(), w.file(must(w.Bundle(cosign(w.Note())).Encode()))

	w.run(cli.ExitDone, "verify", old, "--policy", first, "--bundle", members)
	w.run(cli.ExitDone, "verify", members, "--policy", first, "--bundle", old)
	w.run(cli.ExitDone, "verify", witnessed, "--policy", demanding)
	w.run(cli.ExitTampered, w.verifyEntry(3, "--policy", demanding, "--bundle", witnessed)...)
	// The members that a computer keeps count like --bundle.
	home := t.TempDir()
	app := &cli.App{Account: account.Account{Now: time.Now, Env: func(string) string { return home }}}
	must(0, app.KeepMembers(w.File, must(client.ReadMembers(w.File, must(os.ReadFile(members))))))
	trust := must(proof.NewTrust(&app.Account, first))
	if _, err := trust.Verify(must(os.ReadFile(second.bundle(second.Stone())))); !errors.Is(err, bundle.ErrOtherHistory) {
		t.Errorf("against the stored members: %v", err)
	}

	folder := must(w.Export(t.TempDir()))
	custody(t, cli.ExitDone, "audit", "--dir", folder, "--policy", first)
	custody(t, cli.ExitTampered, "audit", "--dir", folder, "--policy", demanding)
	custody(t, cli.ExitTampered, "audit", "--dir", must(second.Export(t.TempDir())), "--policy", w.file([]byte(w.run(cli.ExitDone, "policy", "--bundle", members))))
	w.Dealer = w.Admit(d, custodyv1.Role_ROLE_RETAILER)
	demands(t, w.run(cli.ExitDone, "verify", w.bundle(w.Stone()), "--policy", first), "member of d.example.org")
	for second.Head.Size <= w.Head.Size {
		stone := second.Stone()
		forged := w.file(must(second.Bundle(second.Note(second.Policy().InForce.Nodes[:2]...), stone).Encode()))
		demands(t, w.run(cli.ExitDone, "verify", forged, "--policy", first), "former members could have signed", "dates from "+telling.Day(ledgertest.Start))
		demands(t, w.run(cli.ExitTampered, "verify", forged, "--policy", first, "--bundle", members), "second history")
		demands(t, w.run(cli.ExitTampered, "verify", forged, "--policy", demanding), "outside witnesses")
	}
	demands(t, w.run(cli.ExitTampered, second.verifyEntry(5, "--bundle", members)...), "second history")
}

func TestNewerRulesAreNoForgery(t *testing.T) {
	w := newWorld(t)
	unvoted := w.fork()
	unvoted.Force(ledger.Entry{Kind: ledger.KindActivation, Resolution: w.Vote(ledgertest.Activation(3)).Encode()})
	w.run(cli.ExitTampered, "verify", unvoted.bundle())

	w.Outgrow()
	demands(t, w.run(cli.ExitRefused, "verify", w.bundle()), "install release v6.0.0")
	for _, kind := range []byte{3, 6} {
		w.Ledger.Entries[w.Head.Size-1][1] = kind
		rehashed := must(play.NewLedger(w.Genesis))
		for _, entry := range w.Ledger.Entries[1:] {
			rehashed.AddEntry(entry, w.Now)
		}
		rehashed.Memory = w.Memory
		w.Ledger.Ledger = rehashed
		demands(t, w.run(cli.ExitRefused, "audit", "--dir", must(w.Export(t.TempDir()))), "install release v6.0.0")
	}
}

func TestTwoRecoveriesConvict(t *testing.T) {
	w := newWorld(t)
	a, b, c, key := w.Founders[0], w.Founders[1], w.Founders[2], w.NewKey()
	w.Do(b.With(b.Recovery), &custodyv1.GovernanceKeys{Add: key.Public().Bytes(), Revoke: [][]byte{new(b.Key.Public().ID())[:]}}, key)
	nodes := w.Policy().InForce.Nodes
	one, other := w.Recovery(w.Note(), nodes[:2]...), w.Recovery(w.Note(), nodes[1:]...)
	w.Want("", w.Resolve(w.Vote(one, a, b.With(key))))
	members, folder := w.bundle(), t.TempDir()
	accuse := func(code int, r ledger.Resolution) {
		t.Helper()
		w.run(code, "two-recoveries", members, w.file(r.File()), "--bundle", members, "--evidence", folder)
	}
	accuse(cli.ExitLocal, w.Vote(one, a, c))
	accuse(cli.ExitLocal, w.Vote(w.Recovery(w.Note(), nodes...), a))
	accuse(cli.ExitLocal, w.Vote(other, b, a.With(c.Key))) // a revoked key, and another's
	accuse(cli.ExitDone, w.Vote(other, b.With(key), c))
	out := w.run(cli.ExitDone, "verify", must(filepath.Glob(filepath.Join(folder, "*")))[0], "--bundle", members)
	if !strings.Contains(out, "convicted      association "+b.Name) || strings.Count(out, "convicted") != 1 {
		t.Error(out)
	}
}
