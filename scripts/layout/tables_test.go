package layout

const module = "github.com/custodyledger/custodyledger"

// folders are the only ones at the top, beside those that .gitignore names.
var folders = []string{".ci", ".git", ".github", "cmd", "consensus", "deploy", "docs", "ledger", "node", "proto", "scripts"}

const clientRoot = "cmd/custody/internal/"

// groups says, for each group of packages, which of its sibling folders it may import. The folders within a group may
// import each other in any way that makes no circle.
var groups = map[string]string{
	"proto":     "",
	"ledger":    "proto",
	"consensus": "proto ledger",
	"node":      "proto ledger consensus",
	"cmd":       "proto ledger consensus node",
	"scripts":   "proto ledger consensus node cmd",

	"node/contract": "",
	"node/keyfile":  "",
	"node/client":   "contract keyfile",
	"node/store":    "",
	"node/office":   "contract keyfile",
	"node/index":    "contract store",
	"node/cosign":   "contract store",
	"node/replica":  "contract store office",
	"node/api":      "contract store office index",
	"node/web":      "store office api",
	"node/host":     "contract keyfile store office cosign replica api web",
	"node/nodetest": "contract client host",

	clientRoot + "value":    "",
	clientRoot + "files":    "value",
	clientRoot + "local":    "value files",
	clientRoot + "paper":    "value files local",
	clientRoot + "core":     "value files local",
	clientRoot + "shop":     "value files local paper core",
	clientRoot + "enroll":   "value files local paper core shop",
	clientRoot + "office":   "value files local paper core shop enroll",
	clientRoot + "web":      "value files local paper core shop enroll office",
	clientRoot + "cli":      "value files local paper core shop enroll office web",
	clientRoot + "shoptest": "value files local paper core shop",
}

// foldersMax bounds the folders that a newcomer sees in a listing, apart from spec and testdata.
var foldersMax = map[string]int{"ledger": 17, "node": 13}

// nodeFilesMax is the most files, without tests, that package node may have.
const nodeFilesMax = 30

// apart lists further imports that are forbidden. Each name stands for a package and all that is below it.
var apart = []struct{ importers, imported, why string }{
	{
		"ledger/audit ledger/bundle ledger/evidence ledger/rules ledger/vocabulary",
		"ledger/advisory ledger/provenance ledger/summary ledger/telling ledger/screen",
		"what checks the log does not depend on what is concluded from it",
	},
	{"ledger/vocabulary", "ledger/sign ledger/merkle ledger/checkpoint", "the words of the trade know no keys or trees"},
	{"node/client node/contract node/keyfile node/store", "consensus", "neither a dealer's program nor the store knows Raft"},
}

// fence keeps a library, and every package below it, inside one package.
type fence struct {
	library   string
	within    string // a package, or "" for anywhere
	testsOnly bool
	oneFile   bool // at most one file outside tests
}

var fences = []fence{
	{library: "github.com/cockroachdb/pebble", within: "node/store"},

	{library: "github.com/hashicorp/raft", within: "consensus"},
	{library: "github.com/hashicorp/raft-boltdb", within: "consensus"},
	{library: "go.etcd.io/bbolt", within: "consensus"},
	{library: "github.com/armon/go-metrics", within: "consensus", oneFile: true},
	{library: "github.com/hashicorp/go-metrics", within: "consensus", oneFile: true},

	{library: "crypto/ed25519", within: "ledger/sign"},
	{library: "golang.org/x/crypto/ed25519", within: "ledger/sign"},
	{library: "github.com/oasisprotocol/curve25519-voi", within: "ledger/sign"},
	{library: "filippo.io/edwards25519", within: "ledger/sign"},
	{library: "github.com/hdevalence/ed25519consensus", within: "ledger/sign", testsOnly: true},

	{library: "github.com/transparency-dev/merkle", testsOnly: true},
	{library: "filippo.io/torchwood", testsOnly: true},
	{library: "github.com/anishathalye/porcupine", testsOnly: true},
	{library: "github.com/rogpeppe/go-internal/testscript", testsOnly: true},
	{library: "github.com/emersion/go-sasl", testsOnly: true},
	{library: "github.com/emersion/go-smtp", testsOnly: true},
	{library: "go.uber.org/goleak", testsOnly: true},
	{library: "github.com/santhosh-tekuri/jsonschema/v6", testsOnly: true},
	{library: "github.com/piprate/json-gold", testsOnly: true},
	{library: "pgregory.net/rapid", testsOnly: true},
	{library: "testing", testsOnly: true},
}

// pure packages, those below them and package ledger run alike on every node and with everybody who reads a bundle, so
// outside their tests they import none of impure, nor anything below it except harmless.
var pure = []string{
	"ledger/vocabulary", "ledger/rules", "ledger/sign", "ledger/merkle", "ledger/checkpoint", "ledger/bundle", "ledger/advisory",
	"ledger/provenance", "ledger/summary", "ledger/telling", "ledger/screen", "ledger/evidence",
	clientRoot + "paper/report", clientRoot + "paper/certificate", clientRoot + "paper/tradeform", clientRoot + "paper/epcis",
	"cmd/internal/auditor/reconcile", "cmd/internal/auditor/volume",
}

var impure = []string{"os", "net", "math/rand", "crypto/rand", "syscall", "log", "io/ioutil", "golang.org/x/sys"}

var harmless = []string{"net/netip"} // values only

// timeAllowed is what pure packages may take from package time: durations are
// constants of the rules and messages print a given time, the clock is not to be read.
var timeAllowed = []string{"Duration", "Nanosecond", "Microsecond", "Millisecond", "Second", "Minute", "Hour", "UnixMilli", "Parse", "ParseError", "RFC3339"}

var namesRefused = []string{"util", "utils", "common", "helper", "helpers"}
