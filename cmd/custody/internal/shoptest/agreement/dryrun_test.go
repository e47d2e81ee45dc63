package agreement

import (
	"cmp"
	"database/sql"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/client"
)

// state returns the size of the ledger, and the tables of the book that are not a copy of it.
func (b *company) state() string {
	var at struct{ Book string }
	must(0, json.Unmarshal([]byte(b.json("book", "path")), &at))
	db := must(sql.Open("sqlite", at.Book))
	defer db.Close()
	state := fmt.Sprintln(must(b.client.TreeHead(b.t.Context(), 0, client.Linearizable)).Size)
	for _, table := range []string{"items", "trades", "payments", "notes", "openings", "outbox", "requests"} {
		var columns, rows string
		must(0, db.QueryRow(`SELECT group_concat('quote("' || name || '")') FROM pragma_table_info(?)`, table).Scan(&columns))
		must(0, db.QueryRow(`SELECT json_group_array(json_array(`+columns+`)) FROM `+table).Scan(&rows))
		state += fmt.Sprintln(table, rows)
	}
	return state
}

// Each command runs twice: as a dry run without a passphrase, and then for real with the same request id.
func TestDryRunChangesNothingAndAgreesWithTheRealRun(t *testing.T) {
	suitetest.NeedLong(t)
	t.Parallel()
	w := newWorld(t)
	owner, holder := w.prospect, w.holder
	to := " --to " + holder.dealer.Party().String()
	const register = "register --carat 1 --nature natural --acquired produced --stock "
	type warnings []business.CodedWarning
	var done struct {
		Shipment string
		Warnings warnings
	}
	for i, c := range []struct {
		by      *company
		line    string
		exit    int
		warning fault.Code
	}{
		{owner, register + "A", 0, ""},
		{owner, register + "B --pieces 10", 0, ""},
		{owner, "transform split B --take 2", 0, ""},
		{owner, "sell A --price 9EUR --paid cash=10EUR --accept payment-mismatch", 0, planning.PaymentMismatch},
		{owner, "sell A", 2, ""},
		{owner, register + "C --origin BW --mine " + strings.Repeat("m", 65), 1, ""},
		{owner, "shipment send B --kind memo --until 5d" + to, 0, shipping.NoPrice},
		{holder, "shipment accept SHIPMENT --yes", 0, ""},
		{holder, "shipment settle SHIPMENT --keep rest", 0, ""},
	} {
		args := append(strings.Fields(strings.Replace(c.line, "SHIPMENT", done.Shipment, 1)), "-o", "json", "--request-id", fmt.Sprint(i))
		c.by.types("list")
		before := c.by.state()
		var out strings.Builder
		a := c.by.newApp(&out, &out)
		a.Prompt = account.NoPrompt
		exit := c.by.runIn(a, append(args, "--dry-run")...)
		if after := c.by.state(); after != before {
			t.Errorf("%s: before\n%safter\n%s", c.line, before, after)
		}
		signed := c.by.run(args...)
		if exit != c.exit || signed.code != c.exit {
			t.Fatalf("%s: want exit code %d\ndry run: %d %s\nreal run: %v", c.line, c.exit, exit, &out, signed)
		}
		if exit != 0 {
			continue
		}
		var dry struct{ Plan struct{ Warnings warnings } }
		done.Warnings = nil
		must(0, cmp.Or(json.Unmarshal([]byte(out.String()), &dry), json.Unmarshal([]byte(signed.stdout), &done)))
		for i := range dry.Plan.Warnings {
			dry.Plan.Warnings[i].Message = "" // a stored result has no sentences
		}
		found := slices.ContainsFunc(done.Warnings, func(w business.CodedWarning) bool { return w.Code == c.warning })
		if dry.Plan.Warnings == nil || !slices.Equal(dry.Plan.Warnings, done.Warnings) || c.warning != "" && !found {
			t.Errorf("%s: warnings %v, then %v; want %q", c.line, dry.Plan.Warnings, done.Warnings, c.warning)
		}
		if c.by.state() == before {
			t.Errorf("%s: the real run changed nothing", c.line)
		}
	}
}
