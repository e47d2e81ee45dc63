package layout

const module = "github.com/custodyledger/custodyledger"

// folders are the only ones at the top, beside those that .gitignore names.
var folders = []string{".ci", ".git", ".github", "cmd", "consensus", "deploy", "docs", "ledger", "node", "proto", "scripts"}

// rows is the import order. A star stands for one path element; a package
// has the row that fits the most of its path, and a row that names it beats one with a star.
var rows = []string{
	"proto/custody/v1",
	"proto/custody/summary/v1",
	"ledger/strict",
	"ledger/durable",
	"ledger/sign",
	"ledger/merkle",
	"ledger/checkpoint",
	"ledger",
	"ledger/selfkept",
	"ledger/vocabulary",
	"ledger/rules",
	"ledger/ledgertest/play",
	"ledger/bundle",
	"ledger/advisory",
	"ledger/provenance",
	"ledger/summary",
	"ledger/telling",
	"cmd/custody/internal/paper/report",
	"ledger/screen",
	"ledger/screen/builtin",
	"node/web/check",
	"cmd/custody/internal/paper/epcis",
	"ledger/evidence",
	"node/store",
	"ledger/audit",
	"consensus",
	"node/contract/sigqueue",
	"node/contract",
	"node/contract/login",
	"node/contract/delegation",
	"node/keyfile",
	"node/internal",
	"node/office/joining",
	"node/office/mailbox",
	"node/client",
	"node/host/nodekey",
	"node/host/version",
	"node/api/tracing",
	"node/index/advisories",
	"node/index/summaries",
	"node/api/access",
	"node/replica/roster",
	"node/api/share",
	"node/*",
	"node/host/config",
	"node/host/identity",
	"node/host/datadir",
	"node/host/backup",
	"node/host/offline",
	"node/nodetest/localnet",
	"node",
	"cmd/internal",
	"cmd/*",
	"scripts/*",
}

// nodeFilesMax is the most files, without tests, that package node may have.
const nodeFilesMax = 30

// apart lists pairs that rows would allow but that are forbidden.
var apart = []struct{ importer, imported, why string }{
	{"ledger/audit", "node/store", "an audit must not lean on the store it judges"},
	{"ledger/vocabulary", "ledger/sign", "the words of the trade know no keys"},
	{"ledger/vocabulary", "ledger/merkle", "the words of the trade know no trees"},
	{"ledger/vocabulary", "ledger/checkpoint", "the words of the trade know no trees"},
}

// fence keeps a library, and every package below it, inside one package.
type fence struct {
	library   string
	within    string // a row, or "" for anywhere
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

// pure packages run alike on every node and with everybody who reads a bundle, so
// outside their tests they import none of impure, nor anything below it except harmless.
var pure = []string{
	"ledger", "ledger/vocabulary", "ledger/rules", "ledger/sign", "ledger/merkle", "ledger/checkpoint", "ledger/bundle",
	"ledger/advisory", "ledger/provenance", "ledger/summary", "ledger/telling", "cmd/custody/internal/paper/report", "ledger/screen", "cmd/custody/internal/paper/epcis", "ledger/evidence",
}

var impure = []string{"os", "net", "math/rand", "crypto/rand", "syscall", "log", "io/ioutil", "golang.org/x/sys"}

var harmless = []string{"net/netip"} // values only

// timeAllowed is what pure packages may take from package time: durations are
// constants of the rules and messages print a given time, the clock is not to be read.
var timeAllowed = []string{"Duration", "Nanosecond", "Microsecond", "Millisecond", "Second", "Minute", "Hour", "UnixMilli", "Parse", "ParseError", "RFC3339"}

var namesRefused = []string{"util", "utils", "common", "helper", "helpers"}
