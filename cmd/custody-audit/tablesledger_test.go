package main

import (
	"io"
	"path/filepath"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/auditortest"
	"github.com/custodyledger/custodyledger/cmd/internal/auditor/tables/tablestest"
	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// formulas are names that a spreadsheet may run. The rules permit no name with an equals sign.
var formulas = []string{"+1+1", "-SUM(1,1)", "'-1"}

// ledgerOfEveryKind makes up a random trade, and then adds the kinds of entry that such a trade lacks.
func ledgerOfEveryKind(t *testing.T, mix play.Mix, entries uint64) auditortest.World {
	w := auditortest.World{Ledger: ledgertest.New(t, 3, ledgertest.OnVersion4), T: t}
	cast, _ := w.Cast(1)
	trade := play.New(cast, play.Options{Seed: 1, Mix: mix, StepMs: uint64(time.Hour.Milliseconds())})
	for trade.Ledger.Head.Size < entries/2 {
		trade.Next()
	}
	w.Ledger.Ledger, w.Now = trade.Ledger, trade.Ledger.Head.RecordedAt
	w.ActivateVersion5()
	for trade.Ledger.Head.Size < entries {
		trade.Next()
	}
	w.Now = trade.Ledger.Head.RecordedAt
	a, b, c := w.Founders[0], w.Founders[1], w.Founders[2]
	w.Dealer = w.Admit(a, custodyv1.Role_ROLE_DEALER)

	// Goods with formulas as names, which are amended, restated, and restored.
	for _, name := range formulas {
		stone := ledgertest.Stone()
		stone.Origin[0] = &custodyv1.OriginComponent{
			Micrograms: 200_000, Kind: custodyv1.OriginKind_ORIGIN_KIND_MINED, Countries: []string{"BW"}, Mine: name, Producer: name,
		}
		item := w.Register(w.Dealer, stone)
		stone.Mass.Micrograms, stone.Origin[0].Micrograms = 210_000, 210_000
		w.Do(w.Dealer, w.Amendment(item, stone))
		stone.Origin[0].Countries = []string{"CA"}
		restatement := w.Amendment(item, stone)
		restatement.Revision = &custodyv1.Revision{Kind: custodyv1.RevisionKind_REVISION_KIND_RESTATE}
		w.Do(w.Dealer, restatement)
		w.Do(w.Dealer, &custodyv1.Amend{Item: w.Ref(item), Revision: &custodyv1.Revision{Kind: custodyv1.RevisionKind_REVISION_KIND_UNDO}})
	}

	// Keys of parties.
	key, heir := w.NewKey(), w.NewActor("")
	keyID := key.Public().ID()
	w.Do(w.Dealer, &custodyv1.KeyAdd{Key: key.Public().Bytes(), Scopes: uint32(ledger.ScopeRead)}, key)
	w.Do(w.Dealer, &custodyv1.KeyRevoke{KeyId: keyID[:], Reason: custodyv1.RevokeReason_REVOKE_REASON_LOST})
	w.Do(a, &custodyv1.PartyRecover{Party: w.Dealer.ID[:], Key: heir.Key.Public().Bytes(), RecoveryKey: heir.Recovery.Public().Bytes()}, heir.Key, heir.Recovery)
	w.Do(w.Dealer, &custodyv1.PartyObject{Party: w.Dealer.ID[:]})

	// Governance. The last entry has no event.
	second := w.NewKey()
	w.Do(c.With(c.Recovery), &custodyv1.GovernanceKeys{Add: second.Public().Bytes()}, second)
	w.Do(c, w.NewNode("elsewhere", c).Record().Endpoint)
	_, proposal := w.ProposeNewcomer(a, "d")
	w.Do(a, &custodyv1.ProposalWithdraw{Proposal: proposal[:]})
	w.Carry(w.ProposeNodeKeys(c), b)
	w.RecoverWithout(w.Grown(1, time.Minute).Ledger)
	return w
}

// writtenTables is an export of a ledger, and the tables of that export.
type writtenTables struct {
	t              *testing.T
	export, folder string
}

func writeTables(t *testing.T, w auditortest.World) writtenTables {
	d := writtenTables{t: t, export: w.Exported(), folder: filepath.Join(t.TempDir(), "tables")}
	typed(t, exit.Done, "tables", d.folder, "--genesis", filepath.Join(d.export, tile.GenesisPath), "--dir", d.export)
	return d
}

// replay gives the events of the export to use, as 'custody stats' and 'custody reconcile' get them.
func (d writtenTables) replay(use func(provenance.Applied, rules.View)) *audit.State {
	reader := &app{out: io.Discard, err: io.Discard, access: access{genesisPath: filepath.Join(d.export, tile.GenesisPath)}}
	state, err := auditor.Replay(d.t.Context(), reader.program(), auditor.Where{Dirs: []string{d.export}}, func(applied provenance.Applied, state rules.View) error {
		if applied.Event != nil {
			use(applied, state)
		}
		return nil
	})
	if err != nil {
		d.t.Fatal(err)
	}
	return state
}

func (d writtenTables) sqlite(commands ...string) []byte {
	d.t.Helper()
	return tablestest.SQLite(d.t, d.folder, commands...)
}

func query[Row any](d writtenTables, commands ...string) []Row {
	d.t.Helper()
	return tablestest.Query[Row](d.t, d.folder, commands...)
}
