package layout

import (
	"slices"
	"strings"
	"testing"
)

// ours prefixes paths of this module that begin with "./".
func ours(imports []string) []string {
	out := slices.Clone(imports)
	for i, imported := range out {
		if rest, ok := strings.CutPrefix(imported, "./"); ok {
			out[i] = module + "/" + rest
		}
	}
	return out
}

func TestChecker(t *testing.T) {
	for _, tt := range []struct {
		file    string
		imports string // separated by spaces, "./" is the module
		refused string // part of the sentence, or "" if the file is fine
	}{
		{"proto/custody/v1/event.pb.go", "google.golang.org/protobuf/proto sync", ""},
		{"ledger/entry.go", "./proto/custody/v1 ./ledger/sign ./ledger/merkle ./ledger/checkpoint", ""},
		{"ledger/rules/rules.go", "./ledger ./proto/custody/v1", ""},
		{"ledger/audit/audit.go", "./ledger/rules ./ledger", ""},
		{"consensus/raft.go", "./consensus/raftlog ./ledger/sign crypto/tls", ""},
		{"node/api/access/table.go", "./node/contract/login ./node/store ./consensus", ""},
		{"node/node.go", "./node/api ./node/host/config", ""},
		{"cmd/custodyd/main.go", "./node ./node/api ./ledger ./cmd/internal/usage", ""},

		{"ledger/audit/audit.go", "./node/store", "which ledger may not"},
		{"consensus/raftlog/disk.go", "./node/client", "which consensus may not"},
		{"node/node.go", "./cmd/custody", "which node may not"},
		{"cmd/custody/main.go", "./deploy/policies", "which cmd may not"},
		{"node/client/dial.go", "./node/api", "which node/client may not"},
		{"node/api/api.go", "./node/client", "which node/api may not"},
		{"node/index/summaries/a.go", "./node/host/config", "which node/index may not"},
		{"node/host/config/a.go", "./node", "which starts its parts"},
		{"node/client/dial.go", "./consensus", "knows Raft"},
		{"ledger/rules/rules.go", "./ledger/summary/signed", "what is concluded from it"},
		{clientRoot + "core/stock/a.go", "./" + clientRoot + "paper/certificate", "core may not"},
		{clientRoot + "value/parse/a.go", "./" + clientRoot + "files/sheet", "value may not"},
		{clientRoot + "shop/retail/a.go", "./" + clientRoot + "shop/workshop ./" + clientRoot + "core", ""},

		{"api/api.go", "", "api: is in no group"},
		{"deploy/policies/a.go", "", "deploy/policies: is in no group"},
		{"node/money/money.go", "", "node/money: is in no group"},
		{"node/api/util/x.go", "", "named after what it is for"},

		{"node/client/client_test.go", "./node", ""},
		{"ledger/rules/rules_test.go", "./node/store/storetest", ""},
		{"consensus/consensustest/cluster.go", "./consensus github.com/anishathalye/porcupine", ""},
		{"node/node.go", "./node/store/storetest", "is for tests"},

		{"node/store/store.go", "github.com/cockroachdb/pebble/v2 github.com/cockroachdb/pebble/v2/vfs", ""},
		{"node/store/storetest/fs.go", "github.com/cockroachdb/pebble/v2/vfs", ""},
		{"consensus/apply_test.go", "github.com/cockroachdb/pebble/v2/vfs", "only node/store may"},
		{"consensus/raft.go", "github.com/hashicorp/raft github.com/hashicorp/raft-boltdb/v2 go.etcd.io/bbolt", ""},
		{"consensus/metrics.go", "github.com/armon/go-metrics github.com/armon/go-metrics/prometheus", ""},
		{"node/node.go", "github.com/hashicorp/raft", "only consensus may"},
		{"node/node_test.go", "github.com/hashicorp/raft-boltdb/v2", "only consensus may"},
		{"node/web/metrics.go", "github.com/armon/go-metrics/prometheus", "only consensus may"},
		{"node/web/metrics.go", "github.com/prometheus/client_golang/prometheus", ""},
		{"ledger/sign/verify.go", "crypto/ed25519 github.com/oasisprotocol/curve25519-voi/primitives/ed25519 filippo.io/edwards25519", ""},
		{"ledger/sign/verify_test.go", "github.com/hdevalence/ed25519consensus", ""},
		{"ledger/sign/verify.go", "github.com/hdevalence/ed25519consensus", "only tests may"},
		{"ledger/event_test.go", "github.com/hdevalence/ed25519consensus", "only ledger/sign may"},
		{"ledger/event_test.go", "crypto/ed25519", "only ledger/sign may"},
		{"node/client/key.go", "crypto/ed25519", "only ledger/sign may"},
		{"ledger/checkpoint/note.go", "filippo.io/edwards25519", "only ledger/sign may"},
		{"node/tls.go", "crypto/ecdsa crypto/x509 crypto/tls", ""},
		{"ledger/merkle/tree.go", "github.com/transparency-dev/merkle/rfc6962", "only tests may"},
		{"node/node.go", "testing", "only tests may"},
		{"node/node.go", "C", "uses cgo"},

		{"ledger/entry.go", "log/slog", "ledger is pure"},
		{"ledger/genesis.go", "net/netip", ""},
		{"ledger/genesis.go", "net", "ledger is pure"},
		{"ledger/genesis.go", "net/url", "ledger is pure"},
		{"ledger/rules/rules.go", "math/rand/v2", "ledger/rules is pure"},
		{"ledger/sign/key.go", "crypto/rand", "ledger/sign is pure"},
		{"ledger/sign/key.go", "io crypto/sha256 math/bits", ""},
		{"ledger/merkle/tree.go", "os/exec", "ledger/merkle is pure"},
		{"ledger/rules/inner/x.go", "net/http", "ledger/rules is pure"},
		{"ledger/rules/rules_test.go", "time os math/rand", ""},
		{"node/store/store.go", "time os", ""},
	} {
		dir, name := tt.file[:strings.LastIndex(tt.file, "/")], tt.file[strings.LastIndex(tt.file, "/")+1:]
		bad := check([]file{{dir: dir, name: name, imports: ours(strings.Fields(tt.imports))}})
		switch {
		case tt.refused == "" && len(bad) > 0:
			t.Errorf("%s importing %s: %q, want no complaint", tt.file, tt.imports, bad)
		case tt.refused != "" && (len(bad) != 1 || !strings.Contains(bad[0], tt.refused)):
			t.Errorf("%s importing %s: %q, want one complaint that says %q", tt.file, tt.imports, bad, tt.refused)
		}
	}
}

func TestCheckerAllowsOneFileOnly(t *testing.T) {
	sink := []string{"github.com/armon/go-metrics/prometheus"}
	files := []file{
		{dir: "consensus", name: "metrics.go", imports: sink},
		{dir: "consensus", name: "metrics_test.go", imports: sink},
	}
	if bad := check(files); len(bad) > 0 {
		t.Errorf("one file and its test: %q", bad)
	}
	files = append(files, file{dir: "consensus", name: "apply.go", imports: sink})
	bad := check(files)
	want := "github.com/armon/go-metrics: imported by more than one file: consensus/apply.go, consensus/metrics.go"
	if len(bad) != 1 || bad[0] != want {
		t.Errorf("two files: %q, want %q", bad, want)
	}
}

func TestCheckerKeepsTheClockOut(t *testing.T) {
	limits := file{dir: "ledger", name: "limits.go", timeNames: []string{"Duration", "Hour"}}
	for _, f := range []file{
		limits,
		{dir: "ledger", name: "limits_test.go", timeNames: []string{"Now"}},
		{dir: "node/store", name: "store.go", timeNames: []string{"Now"}},
	} {
		if bad := check([]file{f}); len(bad) > 0 {
			t.Errorf("%s: %q, want no complaint", f, bad)
		}
	}
	for _, name := range []string{"Now", "Since", "Time", "*"} {
		limits.timeNames = []string{"Hour", name}
		bad := check([]file{limits})
		if len(bad) != 1 || bad[0] != "ledger/limits.go: uses time."+name+", but ledger is pure" {
			t.Errorf("time.%s: %q, want one complaint", name, bad)
		}
	}
}

func TestCheckerOfFolders(t *testing.T) {
	bad := checkFolders([]string{".ci", ".git", "bin", "cmd", "docs", "out-1", "pkg"}, "/bin/\n/out-*/\n*.prof\n")
	if len(bad) != 1 || !strings.HasPrefix(bad[0], "pkg:") {
		t.Errorf("complaints %q, want one, about pkg", bad)
	}
}

func TestCheckerFindsCirclesOfFolders(t *testing.T) {
	files := []file{
		{dir: "ledger/a/x", name: "a.go", imports: ours([]string{"./ledger/b", "./ledger/a"})},
		{dir: "ledger/b", name: "b.go", imports: ours([]string{"./ledger/c"})},
		{dir: "ledger/c", name: "c_test.go", imports: ours([]string{"./ledger/a"})},
	}
	if bad := check(files); len(bad) != 0 {
		t.Errorf("a circle through a test: %q", bad)
	}
	files[2].name = "c.go"
	if bad := check(files); len(bad) != 3 {
		t.Errorf("a circle of three folders: %q", bad)
	}
}

func TestNodeHasFewFiles(t *testing.T) {
	files := slices.Repeat([]file{{dir: "node", name: "a.go"}, {dir: "node", name: "a_test.go"}, {dir: "node/api", name: "a.go"}}, nodeFilesMax)
	if bad := check(files); len(bad) != 0 {
		t.Errorf("at the limit: %q", bad)
	}
	if bad := check(append(files, file{dir: "node", name: "b.go"})); len(bad) != 1 {
		t.Errorf("one file more: %q", bad)
	}
}
