package config

import (
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"regexp"
	"strconv"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/office/email"
	"github.com/custodyledger/custodyledger/node/store"
)

// diskReserveBytesDefault has room for what a node still writes after it has stopped
// taking entries: a new write-ahead log file, the tables in memory and a compaction.
const diskReserveBytesDefault = 128 << 20

// Config is the configuration of one node. The keys of the YAML file are the
// yaml tags; deploy/ has commented examples. Relative paths count from the
// folder of the file.
type Config struct {
	// DataDir holds the node's ledger and raft log. `init found` or `rejoin`
	// makes it; `run` refuses to start without it.
	DataDir string `yaml:"data_dir"`
	// IdentityDir holds the node's private keys. A copy of it on another machine
	// is a second node under the same name: there must never be one.
	IdentityDir string `yaml:"identity_dir"`
	// Genesis is the genesis file, the same one on every node.
	Genesis string `yaml:"genesis"`
	// Members is a file from `custody gov export`, for a node that knows none of
	// today's addresses. Default: none.
	Members string `yaml:"members"`
	// Follow makes this a read-only follower: it is the client address of the node that it
	// copies from. `custodyd follower add` writes such a configuration.
	Follow string `yaml:"follow"`

	// PeerListen is the host:port where the other nodes reach this one.
	PeerListen string `yaml:"peer_listen"`
	// ClientListen is the host:port for clients' gRPC calls.
	ClientListen string `yaml:"client_listen"`
	// HTTPListen is the host:port of /metrics, /livez and /readyz. It has no
	// encryption and no login: keep it on loopback or inside your own network.
	HTTPListen string `yaml:"http_listen"`
	// MetricsListen is the host:port of /metrics alone, which then is not at HTTPListen:
	// for a node whose checkpoint and hashes are public, and whose figures are not.
	MetricsListen string `yaml:"metrics_listen"`
	// PprofListen is the loopback address and port of Go's profiles, which every user of
	// this machine can then read. Default: none.
	PprofListen string `yaml:"pprof_listen"`
	// ClientSocket is a Unix socket for gRPC calls of whoever owns it: the operator, who
	// sees everything. Default: client.sock in DataDir.
	ClientSocket string `yaml:"client_socket"`
	// PeerAddress and ClientAddress are the host:port where the others and clients reach
	// this node now, if not at the addresses in the genesis. The node tells them.
	PeerAddress   string `yaml:"peer_address"`
	ClientAddress string `yaml:"client_address"`
	// PeerAddresses replaces the addresses that the genesis gives for other
	// nodes, by node id.
	PeerAddresses map[string]string `yaml:"peer_addresses"`
	// WaitForAllPeers has no effect. A file that sets it to false still loads, and gets WaitSettingAdvice.
	WaitForAllPeers bool `yaml:"wait_for_all_peers"`

	// Witnesses are cosigners outside the ledger (C2SP tlog-witness) that this node
	// asks, when it leads, to sign every checkpoint before it becomes final. Their
	// signatures join the note if they come in time. They must know the log keys of
	// all nodes.
	Witnesses []Witness `yaml:"witnesses"`
	// WitnessWait is how long a checkpoint that has its quorum waits for the witnesses. One that
	// hangs delays every final write by this much.
	WitnessWait time.Duration `yaml:"witness_wait"`

	// Readers is the file that lists the association's own people, who see everything.
	// Default: readers.yaml beside the configuration.
	Readers string `yaml:"readers"`
	// LocalReads shows everything to every caller on this machine, whoever it is. An
	// address proves nothing: behind a proxy on this machine, everybody is local.
	// A follower ignores the setting.
	LocalReads bool `yaml:"local_reads"`
	// OpenReads shows everything, which is every member's trade, to everyone who reaches
	// ClientListen or HTTPListen.
	OpenReads bool `yaml:"open_reads"`
	// Reflection lets gRPC clients list the services without the .proto files.
	Reflection bool `yaml:"reflection"`

	// OldMetricNames has no effect. Stored configurations have the key, and unknown keys are refused.
	OldMetricNames bool `yaml:"old_metric_names"`

	Tracing Tracing `yaml:"tracing"`
	Log     Log     `yaml:"log"`
	Raft    Raft    `yaml:"raft"`
	Limits  Limits  `yaml:"limits"`
	Mailbox Mailbox `yaml:"mailbox"`
	Public  Public  `yaml:"public"`
	Backups Backups `yaml:"backups"`
	SMTP    SMTP    `yaml:"smtp"`
}

// Witness is one witness.
type Witness struct {
	Name string `yaml:"name"` // for the node's log and metrics
	VKey string `yaml:"vkey"` // its cosigner key (Ed25519 or ML-DSA-44), name+id+key
	URL  string `yaml:"url"`  // its submission prefix, http or https
}

// Tracing says where OpenTelemetry traces go.
type Tracing struct {
	// Endpoint is the OTLP/HTTP address of a collector. Without one nothing is traced.
	Endpoint string `yaml:"endpoint"`
	// SamplePercent is the share of calls that is traced.
	SamplePercent int `yaml:"sample_percent"`
}

// Log says what is logged, on standard error.
type Log struct {
	Level  string `yaml:"level"`  // debug, info, warn or error
	Format string `yaml:"format"` // text or json
}

// Raft are the times of the Raft cluster.
type Raft struct {
	// HeartbeatTimeout is how long a follower waits for a sign of its leader
	// before it stands for election. Shorter finds a dead leader faster; shorter
	// than a disk or network hiccup, it deposes live ones.
	HeartbeatTimeout time.Duration `yaml:"heartbeat_timeout"`
	// WriteTimeout is how long one write to the raft log may take before the
	// process ends and leaves the work to the other nodes.
	WriteTimeout time.Duration `yaml:"write_timeout"`
	// ApplyTimeout is the same for applying what is committed.
	ApplyTimeout time.Duration `yaml:"apply_timeout"`
}

// Limits bound what clients can make a node do.
type Limits struct {
	// StreamsPerConnection is how many calls one connection may have open.
	StreamsPerConnection uint32 `yaml:"streams_per_connection"`
	// ClientConnections is how many client connections are open at a time.
	ClientConnections int `yaml:"client_connections"`
	// SubmissionsInFlight is how many submissions of clients this node works on
	// at a time; beyond it they are refused as overloaded, outcome none.
	SubmissionsInFlight int `yaml:"submissions_in_flight"`
	// ShareEventsPerSecond is the rate that one client's bulk work is held to while others write.
	ShareEventsPerSecond int `yaml:"share_events_per_second"`
	// ConnectionAge is after how long a client connection is asked to come anew,
	// so that clients spread over the nodes again after one was down.
	ConnectionAge time.Duration `yaml:"connection_age"`
	// CacheBytes is how much memory the store keeps for reading.
	CacheBytes int64 `yaml:"cache_bytes"`
	// ItemCacheBytes is how much more it may keep of items.
	ItemCacheBytes int64 `yaml:"item_cache_bytes"`
	// DiskReserveBytes is the free space under DataDir below which the node takes no
	// entries, capped at a quarter of the disk. With 0 it writes until a write fails.
	DiskReserveBytes int64 `yaml:"disk_reserve_bytes"`
}

// WaitSettingAdvice is the warning about a file with "wait_for_all_peers: false".
const WaitSettingAdvice = "wait_for_all_peers: false has no effect any more; remove the line, " +
	"and read \"A node that waits for a peer\" in docs/association/runbook.md"

// Default gives a configuration with everything that has a default.
func Default() Config {
	return Config{
		WaitForAllPeers: true,

		HTTPListen:  "127.0.0.1:7403",
		WitnessWait: cosign.WitnessWaitDefault,
		Tracing:     Tracing{SamplePercent: 100},
		Log:         Log{Level: "info", Format: "text"},
		Mailbox:     defaultMailbox(),
		Public:      defaultPublic(),
		Backups:     defaultBackups(),
		SMTP:        SMTP{Security: email.StartTLS},
		Raft: Raft{
			HeartbeatTimeout: 500 * time.Millisecond,
			WriteTimeout:     5 * time.Second,
			ApplyTimeout:     20 * time.Second,
		},
		Limits: Limits{
			ShareEventsPerSecond: share.RateDefault,
			StreamsPerConnection: 1_024,
			ClientConnections:    1_024,
			SubmissionsInFlight:  8_192,
			ConnectionAge:        2 * time.Hour,
			CacheBytes:           store.CacheBytesDefault,
			ItemCacheBytes:       store.ItemCacheBytesDefault,
			DiskReserveBytes:     diskReserveBytesDefault,
		},
	}
}

// Load reads a configuration file. The error lists every problem with
// its line; unknown and repeated keys are problems.
func Load(path string) (Config, error) {
	b, err := keyfile.ReadText(path, nodefile.SmallBytesMax)
	if err != nil {
		return Config{}, fmt.Errorf("configuration: %w", err)
	}
	config, err := Parse(path, b)
	if err != nil {
		return Config{}, err
	}
	return config, nil
}

// Parse is Load on bytes; path is for messages and for relative
// paths.
func Parse(path string, b []byte) (Config, error) {
	config := Default()
	problems := decodeYAML(b, &config)
	if config.Follow != "" {
		// Followers' files up to release 0.8.0 have a "local_reads: true" that no operator chose.
		config.LocalReads = false
	}
	config.resolvePaths(filepath.Dir(path))
	if _, isChosen := problems.lines["backups.dir"]; !isChosen && config.Follow == "" && config.DataDir != "" {
		config.Backups.Dir = backupsBeside(config.DataDir)
	}
	problems.add(config.problems()...)
	return config, problems.err(path)
}

func (c *Config) resolvePaths(dir string) {
	if c.Readers == "" {
		c.Readers = readersFile
	}
	for _, p := range []*string{
		&c.DataDir, &c.IdentityDir, &c.Genesis, &c.Members, &c.Readers, &c.ClientSocket,
		&c.Public.CertificateFile, &c.Public.KeyFile, &c.Public.ACME.RootsFile, &c.Backups.Dir, &c.SMTP.PasswordFile,
	} {
		if *p != "" && !filepath.IsAbs(*p) {
			*p = filepath.Join(dir, *p)
		}
	}
}

// problem is one thing wrong with a configuration, at a key such as
// "raft.heartbeat_timeout".
type problem struct {
	key  string
	text string
}

// Validate reports every problem at once.
func (c Config) Validate() error {
	var list problemList
	list.add(c.problems()...)
	return list.err("configuration")
}

func (c Config) problems() []problem {
	var list []problem
	require := func(ok bool, key, format string, args ...any) {
		if !ok {
			list = append(list, problem{key, fmt.Sprintf(format, args...)})
		}
	}
	require(c.DataDir != "", "data_dir", "is required: the folder of the node's ledger and raft log")
	require(c.IdentityDir != "", "identity_dir", "is required: the folder that `custodyd init node` made")
	require(c.Genesis != "", "genesis", "is required: the genesis file of the ledger")
	require(c.DataDir == "" || c.DataDir != c.IdentityDir, "data_dir", "is the identity_dir; keys must outlive the data")
	for _, listen := range []struct{ key, address string }{
		{"peer_listen", c.PeerListen}, {"client_listen", c.ClientListen}, {"http_listen", c.HTTPListen},
	} {
		if c.Follow != "" && listen.key == "peer_listen" {
			require(listen.address == "", listen.key, "a read-only follower has no peers; remove this line or follow")
			continue
		}
		require(isListenAddress(listen.address), listen.key, "%.80q is not host:port, such as 0.0.0.0:7401", listen.address)
	}
	require(c.Follow == "" || IsDialAddress(c.Follow), "follow", "%.80q is not host:port, as clients reach the node", c.Follow)
	require(c.MetricsListen == "" || isListenAddress(c.MetricsListen), "metrics_listen", "%.80q is not host:port, such as 127.0.0.1:7404", c.MetricsListen)
	require(c.PprofListen == "" || isLoopbackAddress(c.PprofListen), "pprof_listen", "%.80q is not a loopback address and port, such as 127.0.0.1:6060; profiles have no login", c.PprofListen)
	require(c.PeerAddress == "" || IsDialAddress(c.PeerAddress), "peer_address", "%.80q is not host:port, as the other nodes reach this one", c.PeerAddress)
	require(c.ClientAddress == "" || IsDialAddress(c.ClientAddress), "client_address", "%.80q is not host:port, as clients reach this node", c.ClientAddress)
	for _, node := range sortedKeys(c.PeerAddresses) {
		address := c.PeerAddresses[node]
		require(IsDialAddress(address), "peer_addresses."+node, "%.80q is not host:port", address)
	}
	require(len(c.Witnesses) <= cosign.WitnessesMax, "witnesses", "%d, at most %d", len(c.Witnesses), cosign.WitnessesMax)
	between(require, "witness_wait", c.WitnessWait, time.Millisecond, cosign.WitnessWaitMax)
	list = append(list, witnessProblems(c.Witnesses)...)
	require(c.Tracing.Endpoint == "" || isHTTPAddress(c.Tracing.Endpoint), "tracing.endpoint", "%.80q is not an address such as http://127.0.0.1:4318", c.Tracing.Endpoint)
	if m := c.Mailbox; m.Enabled {
		between(require, "mailbox.mailbox_bytes", m.MailboxBytes, 1<<10, 1<<50)
		between(require, "mailbox.sender_bytes", m.SenderBytes, 1<<10, 1<<50)
		between(require, "mailbox.book_bytes", m.BookBytes, 1<<10, 1<<50)
		between(require, "mailbox.total_bytes", m.TotalBytes, 1<<10, 1<<50)
		between(require, "mailbox.total_objects", m.TotalObjects, 1, 100_000_000)
		between(require, "mailbox.keep_messages", m.KeepMessages, time.Hour, 87600*time.Hour)
		between(require, "mailbox.keep_deleted", m.KeepDeleted, 0, 87600*time.Hour)
	}
	c.Public.check(require)
	c.checkBackups(require)
	c.SMTP.check(require)
	between(require, "tracing.sample_percent", c.Tracing.SamplePercent, 1, 100)
	var level slog.Level
	require(level.UnmarshalText([]byte(c.Log.Level)) == nil, "log.level", "%.20q is not debug, info, warn or error", c.Log.Level)
	require(c.Log.Format == "text" || c.Log.Format == "json", "log.format", "%.20q is not text or json", c.Log.Format)
	between(require, "raft.heartbeat_timeout", c.Raft.HeartbeatTimeout, 50*time.Millisecond, time.Minute)
	between(require, "raft.write_timeout", c.Raft.WriteTimeout, time.Second, time.Hour)
	between(require, "raft.apply_timeout", c.Raft.ApplyTimeout, time.Second, time.Hour)
	between(require, "limits.streams_per_connection", c.Limits.StreamsPerConnection, 1, 1<<20)
	between(require, "limits.client_connections", c.Limits.ClientConnections, 1, 1<<20)
	between(require, "limits.submissions_in_flight", c.Limits.SubmissionsInFlight, 1, 1<<20)
	between(require, "limits.share_events_per_second", c.Limits.ShareEventsPerSecond, 250, 1<<20)
	between(require, "limits.connection_age", c.Limits.ConnectionAge, time.Minute, 30*24*time.Hour)
	between(require, "limits.cache_bytes", c.Limits.CacheBytes, 1<<20, 1<<40)
	between(require, "limits.item_cache_bytes", c.Limits.ItemCacheBytes, 1<<20, 1<<40)
	between(require, "limits.disk_reserve_bytes", c.Limits.DiskReserveBytes, 0, 1<<40)
	return list
}

func witnessProblems(witnesses []Witness) (list []problem) {
	names, keys := map[string]bool{}, map[string]bool{}
	for i, w := range witnesses {
		at := fmt.Sprintf("witnesses.%d", i)
		if !witnessName.MatchString(w.Name) {
			list = append(list, problem{at + ".name", fmt.Sprintf("%.40q: expected 1 to 32 lower-case letters, digits, dots and hyphens", w.Name)})
		}
		if _, err := cosign.ParseWitness(w.Name, w.VKey, w.URL); err != nil {
			list = append(list, problem{at, err.Error()})
		}
		if names[w.Name] || keys[w.VKey] {
			list = append(list, problem{at, "stands twice, by its name or its key"})
		}
		names[w.Name], keys[w.VKey] = true, true
	}
	return list
}

var witnessName = regexp.MustCompile(`^[a-z0-9]([a-z0-9.-]{0,30}[a-z0-9])?$`)

func between[T time.Duration | uint32 | int | int64](require func(bool, string, string, ...any), key string, value, least, most T) {
	require(value >= least && value <= most, key, "%v, expected %v to %v", value, least, most)
}

// CheckAgainst finds what only shows beside the genesis.
func (c Config) CheckAgainst(genesis *ledger.Genesis) error {
	var list problemList
	for _, id := range sortedKeys(c.PeerAddresses) {
		known := false
		for _, n := range genesis.Nodes {
			known = known || n.ID == id
		}
		if !known {
			list.add(problem{"peer_addresses." + id, "the genesis has no such node"})
		}
	}
	return list.err("configuration")
}

// isListenAddress takes host:port, where an empty host is every interface and
// port 0 any free one.
func isListenAddress(s string) bool {
	_, port, err := net.SplitHostPort(s)
	return err == nil && isPort(port)
}

// isLoopbackAddress accepts no host name, which could resolve to any address.
func isLoopbackAddress(s string) bool {
	address, err := netip.ParseAddrPort(s)
	return err == nil && address.Addr().IsLoopback()
}

func IsDialAddress(s string) bool {
	host, port, err := net.SplitHostPort(s)
	return err == nil && host != "" && port != "0" && isPort(port)
}

func isHTTPAddress(s string) bool {
	address, err := url.Parse(s)
	return err == nil && address.Host != "" && (address.Scheme == "http" || address.Scheme == "https")
}

func isPort(s string) bool {
	_, err := strconv.ParseUint(s, 10, 16)
	return err == nil
}

// LocalAddress is where a listen address is reached from the same machine.
func LocalAddress(listen string) string {
	host, port, err := net.SplitHostPort(listen)
	if err != nil {
		return listen
	}
	if ip := net.ParseIP(host); host == "" || ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return net.JoinHostPort(host, port)
}
