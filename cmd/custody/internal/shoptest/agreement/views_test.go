package agreement

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/internal/auditor/tables/tablestest"
	"github.com/custodyledger/custodyledger/ledger/merkle/tile"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/programtest"
)

// openViews writes the auditor's tables. It also holds all their views against the summaries of all goods of the ledger.
func openViews(t *testing.T, w *world) func(*history) saying {
	export, tables := w.auditor.path(""), w.auditor.path("")
	w.auditor.types("export", export)
	write := exec.CommandContext(t.Context(), programtest.Path(t, "custody-audit"), "tables", tables, "--genesis", filepath.Join(export, tile.GenesisPath), "--dir", export)
	if out, err := write.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	tablestest.SQLite(t, tables, ".read schema.sql")
	tablestest.Compare(t, tables, export)

	sayings := map[string]saying{}
	const sql = "SELECT item, replace(owner, 'outside', 'consumer') AS owner, " +
		"(SELECT group_concat(country, ' ') FROM goods_by_country c WHERE c.item = goods.item) AS countries FROM goods"
	rows := tablestest.Query[struct{ Item, Owner, Countries string }](t, tables, "CREATE TEMP TABLE goods_by_country AS SELECT * FROM main.goods_by_country", sql)
	for _, row := range rows {
		sayings[row.Item] = saying{owner: row.Owner, countries: countriesIn(row.Countries)}
	}
	return func(h *history) saying {
		a := sayings[h.id()]
		a.owner = h.roleOf(a.owner)
		return a
	}
}

func init() {
	answerers = append(answerers, answerer{name: "the auditor's views", gives: ofMoreCountries | ofOwner, open: openViews})
}
