package shoplives

import (
	"flag"
	"fmt"
	"os/exec"
	"regexp"
	"testing"

	"github.com/custodyledger/custodyledger/node/nodetest/mistaketest"
)

var withMistakes = flag.Bool("mistakes", false, "take out one fix after another, and expect the fixed seeds to fail")

var mistakes = []struct {
	name    string
	lives   string // the subtest
	finding string // a pattern, so that another failure does not count
	edits   []mistaketest.Edit
}{
	{"two sales of one memo piece share an id", "members", `has (the acknowledged sale|payment) .* times`, []mistaketest.Edit{
		{File: "cmd/custody/internal/shop/retail/waitingsale.go", Old: "rand.Read(waiting.id[:])", New: "waiting.id = offer; _ = rand.Read"},
	}},
	{"a book misses a loss without a record", "members", `reported as lost: false|differ:`, []mistaketest.Edit{{
		File: "cmd/custody/internal/core/syncing/lossfind.go",
		Old:  "changed := !intact || len(lost) > 0 || synced > next.Size", New: "changed := len(lost) < 0",
	}}},
	{"goods from a large lot have no proof", "members", `cannot declare|leaves out`, []mistaketest.Edit{
		{File: "node/api/sight.go", Old: "c.kind != access.Member || len(items) < 2", New: "true"},
		{
			File: "cmd/custody/internal/local/proof/bundle.go",
			Old:  "if refusesItem(err) { // The wider", New: "if errors.Is(err, &client.Refused{Reason: ledger.TooLarge}) { //",
		},
	}},
	{"a restore leaves the earlier records in use", "alone", `replaced records still`, []mistaketest.Edit{
		{File: "cmd/custody/internal/enroll/recoveryinstall.go", Old: "if r.backup != nil {", New: "if r.backup != nil && false {"},
	}},
	{"any book counts as descended from a backup", "alone", `was in a good backup, and cannot be restored`, []mistaketest.Edit{
		{File: "cmd/custody/internal/local/book/stamp.go", Old: "return position, err", New: "return max(1, position), err"},
		{File: "cmd/custody/internal/local/book/stamp.go", Old: "return b.isSet(stampName(at))", New: "return true, nil"},
		{File: "cmd/custody/internal/local/backup/descent.go", Old: "if !taken {", New: "if taken {"}, // or no time would be free
	}},
	{"dates decide which backup is the latest", "alone", `but the last backup is`, []mistaketest.Edit{
		{File: "cmd/custody/internal/local/backup/line.go", Old: "line.has(l.Made) && !s.isNamed(l)", New: "false"},
		{File: "cmd/custody/internal/local/backup/line.go", Old: "return latestFirst(lines), nil", New: "return lines, nil"},
	}},
	{"a full drive loses backups although that makes too little room", "alone", `a backup that failed has cost`, []mistaketest.Edit{
		{File: "cmd/custody/internal/local/backup/room.go", Old: "if room < needed {", New: "if false {"},
	}},
}

// TestMistakes tests the search. Without -mistakes it only checks that the edits fit the code.
func TestMistakes(t *testing.T) {
	for _, m := range mistakes {
		t.Run(m.name, func(t *testing.T) {
			overlay := mistaketest.Overlay(t, m.edits...)
			if !*withMistakes {
				t.Skip("the edits fit the code; -mistakes runs the search with them")
			}
			finding := regexp.MustCompile(`seed \d+: .*(` + m.finding + `).*`)
			for i := range fixedSeeds {
				run := exec.Command("go", "test", overlay, "-vet=off", "-run=^TestShopLives$/"+m.lives, ".", fmt.Sprint("-seed=", i+1))
				output, _ := run.CombinedOutput()
				if found := finding.Find(output); found != nil {
					t.Logf("%.200s", found)
					return
				}
				t.Logf("not found by seed %d: %s", i+1, output)
			}
			t.Error("the search did not find it")
		})
	}
}
