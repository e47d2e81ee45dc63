package layout

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// auditorPackages are all of our packages that custody-audit may link. An auditor has to trust each of them, so a new
// one needs a reason, and the architecture page gives their size.
var auditorPackages = []string{
	// What verifies a log.
	"proto/custody/v1", "ledger", "ledger/audit", "ledger/bundle", "ledger/checkpoint", "ledger/evidence", "ledger/merkle",
	"ledger/merkle/tile", "ledger/rules", "ledger/sign", "ledger/strict", "ledger/vocabulary",

	// The client of the nodes, with what it needs for summaries and advisories.
	"proto/custody/summary/v1", "ledger/advisory", "ledger/provenance", "ledger/summary", "ledger/summary/signed",
	"node/client", "node/contract", "node/contract/delegation", "node/contract/login", "node/contract/sigqueue",

	// What that client needs only for a dealer. The auditor calls none of it.
	"ledger/screen", "ledger/screen/builtin", "ledger/vocabulary/spelling",

	// Files and wording.
	"ledger/durable", "cmd/internal/auditor/volume", "ledger/selfkept", "ledger/telling", "ledger/durable/filepin", "node/keyfile", "node/host/version",

	// The program.
	"cmd/custody-audit", "cmd/internal/auditor", "cmd/internal/auditor/anchor", "cmd/internal/auditor/auditalarm",
	"cmd/internal/auditor/auditstore", "cmd/internal/auditor/export", "cmd/internal/auditor/journal",
	"cmd/internal/auditor/fork", "cmd/internal/auditor/report", "cmd/internal/auditor/tables", "cmd/internal/auditor/tally",
	"cmd/internal/auditor/witness", "cmd/internal/cellguard", "cmd/internal/collector", "cmd/internal/exit",
	"cmd/internal/jsonout", "cmd/internal/logqueue", "cmd/internal/nodeprogram", "cmd/internal/settings", "cmd/internal/signatures", "cmd/internal/usage",
}

// auditorLinesMax bounds the handwritten lines of those packages.
const auditorLinesMax = 79_500

// auditorModules are the outside modules that custody-audit may link on Linux.
var auditorModules = []string{
	// Cryptography.
	"filippo.io/age", "filippo.io/hpke", "github.com/oasisprotocol/curve25519-voi", "golang.org/x/crypto",

	// gRPC.
	"golang.org/x/net", "golang.org/x/text", "google.golang.org/genproto/googleapis/rpc", "google.golang.org/grpc", "google.golang.org/protobuf",

	// Screening.
	"github.com/agnivade/levenshtein",

	// Metrics.
	"github.com/beorn7/perks", "github.com/cespare/xxhash/v2", "github.com/munnerz/goautoneg", "github.com/prometheus/client_golang",
	"github.com/prometheus/client_model", "github.com/prometheus/common", "github.com/prometheus/procfs",

	// Files and the command line.
	"github.com/goccy/go-yaml", "github.com/gofrs/flock", "github.com/rogpeppe/go-internal", "github.com/spf13/cobra",
	"github.com/spf13/pflag", "golang.org/x/sys", "golang.org/x/term",
}

// linked is what a program is built from, apart from the standard library.
type linked struct {
	packages, modules      []string
	handwritten, generated int // lines of Go in our packages
}

func linkedBy(t *testing.T, program string) (l linked) {
	t.Helper()
	list := exec.Command("go", "list", "-deps", "-json=ImportPath,Dir,GoFiles,Module", program)
	list.Dir, list.Stderr, list.Env = moduleRoot(t), os.Stderr, append(os.Environ(), "GOOS=linux")
	out, err := list.Output()
	if err != nil {
		t.Fatal("go list: ", err)
	}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var pkg struct {
			ImportPath, Dir string
			GoFiles         []string
			Module          *struct{ Path string }
		}
		if err := decoder.Decode(&pkg); err != nil {
			t.Fatal("output of go list: ", err)
		}
		dir, ours := cutModule(pkg.ImportPath)
		if !ours {
			if pkg.Module != nil && !slices.Contains(l.modules, pkg.Module.Path) {
				l.modules = append(l.modules, pkg.Module.Path)
			}
			continue
		}
		l.packages = append(l.packages, dir)
		for _, name := range pkg.GoFiles {
			source, err := os.ReadFile(filepath.Join(pkg.Dir, name))
			if err != nil {
				t.Fatal(err)
			}
			if lines := bytes.Count(source, []byte("\n")); strings.HasSuffix(name, ".pb.go") {
				l.generated += lines
			} else {
				l.handwritten += lines
			}
		}
	}
	return l
}

func TestAuditorLinksLittle(t *testing.T) {
	suitetest.NeedLong(t)
	l := linkedBy(t, "./cmd/custody-audit")
	t.Logf("%d handwritten lines, %d generated lines, %d outside modules", l.handwritten, l.generated, len(l.modules))
	if l.handwritten > auditorLinesMax {
		t.Errorf("custody-audit may link at most %d handwritten lines", auditorLinesMax)
	}
	for _, lists := range [][2][]string{{l.packages, auditorPackages}, {l.modules, auditorModules}} {
		actual, allowed := lists[0], lists[1]
		for _, name := range slices.Concat(actual, allowed) {
			if isLinked := slices.Contains(actual, name); isLinked != slices.Contains(allowed, name) {
				t.Errorf("%s: linked by custody-audit is %t, but listed here is %t", name, isLinked, !isLinked)
			}
		}
	}

	// The page's figures are rounded, and may be off by a twentieth.
	page := texts(t)["docs/developer/architecture.md"]
	stated := regexp.MustCompile(`custody-audit. \| (\d+),000 \| (\d+),000 \| (\d+) \|`).FindStringSubmatch(page)
	if stated == nil {
		t.Fatal("the architecture page does not give the program's size")
	}
	for i, actual := range []int{l.handwritten / 1000, l.generated / 1000, len(l.modules)} {
		if figure, _ := strconv.Atoi(stated[i+1]); max(figure-actual, actual-figure) > actual/20 {
			t.Errorf("the architecture page says %q; run scripts/figures.sh readme, which corrects %d to %d", stated[0], figure, actual)
		}
	}
}
