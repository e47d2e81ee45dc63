package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/localnet"
)

// TestLargeDeclaration measures; it asserts only that everything is declared and verifies.
func TestLargeDeclaration(t *testing.T) {
	if os.Getenv("CUSTODY_LARGE_STOCK") == "" {
		t.Skip("declares 10,000 pieces; run 'make bench-declare'")
	}
	open := localnet.Options{OpenTrade: true}
	confidential := localnet.Options{}
	for i, options := range []localnet.Options{open, open, confidential, confidential} {
		count := []int{1_000, 10_000}[i%2]
		t.Run(fmt.Sprintf("%d,confidential=%t", count, !options.OpenTrade), func(t *testing.T) {
			n := pageLedgerWith(t, 3, options)
			key := sure(sign.GenerateKey(rand.Reader))
			list := fmt.Sprintf("readers:\n  - name: Front desk\n    role: staff\n    key: %s\n    expires: 2099-12-31\n", ledger.KeyText(key.Public()))
			sure(0, os.WriteFile(filepath.Join(n.Nodes()[0].Dir(), "readers.yaml"), []byte(list), 0o600))
			d := newPageDealer(t, n, 0, "Corner Shop")
			d.importPieces(count)
			d.types("inbox") // the book catches up with the import
			const declare = "declare --all --passphrase-file passphrase "
			for _, line := range []string{declare + "--for US --out first", declare + "--for US --out again", declare + "--out out", "verify again"} {
				args := strings.Fields(line)
				var out strings.Builder
				cmd := d.command(args...).Cmd
				cmd.Stdout, cmd.Stderr = &out, &out
				started := time.Now()
				sure(0, cmd.Start())
				peak := peakMemory(cmd.Process.Pid)
				if err := cmd.Wait(); err != nil || !strings.Contains(out.String(), fmt.Sprintf("with %d materials", 5*count)) {
					t.Fatalf("%v: %v\n%s", args, err, &out)
				}
				busy := cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
				t.Logf("%s: %.1f s, %.1f s of processor time, %d MiB", line, time.Since(started).Seconds(), busy.Seconds(), peak>>10)
			}
			if !options.OpenTrade {
				staff, folder := computerWithKey(t, n, 0, keyfile.Key{Private: key}), filepath.Join(d.home, "out")
				started := time.Now()
				staff.types("bundle", "--declaration", folder, "-o", "history", "--node", n.Nodes()[0].ClientAddress)
				t.Logf("history: %.1f s", time.Since(started).Seconds())
				staff.types("verify", folder, "--history", "history")
			}
		})
	}
}
