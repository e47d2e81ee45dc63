package node

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/consensus"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/api/tracing"
	"github.com/custodyledger/custodyledger/node/cosign"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/version"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/office/email"
	"github.com/custodyledger/custodyledger/node/office/memberlog"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	"github.com/custodyledger/custodyledger/node/replica"
	"github.com/custodyledger/custodyledger/node/replica/follower"
	"github.com/custodyledger/custodyledger/node/replica/peer"
	"github.com/custodyledger/custodyledger/node/replica/roster"
	"github.com/custodyledger/custodyledger/node/store"
	"github.com/custodyledger/custodyledger/node/web"
	"github.com/custodyledger/custodyledger/node/web/public"
)

// Options are what a program gives a node beside its configuration.
type Options struct {
	Logger *slog.Logger     // default: none
	Clock  func() time.Time // default: time.Now
	// ProcessMetrics adds the figures of the process, and those of raft, which
	// are kept in one global place. For main to set: one node a process.
	ProcessMetrics bool
	// DroppedLogLines, if set, returns for the metrics how many of the Logger's lines were lost.
	DroppedLogLines func() uint64
	// ForkNotice is how long a node that has seen a fork still answers its peers; default ForkNoticeDefault.
	ForkNotice time.Duration
	// Private replaces all ports and sockets of a ledger's only node. Whoever it accepts is the operator.
	Private net.Listener
	// CheckWrite, if set, is called for each request to write. The node refuses the request with the error's text.
	CheckWrite func() error
	// LogFileBytes replaces the size of the write-ahead files of raft and the store, which take their disk space
	// in advance. Tests that start many nodes lower it.
	LogFileBytes int
}

// ErrFatal is wrapped by errors after which the process must end at once,
// because a write may hang, the disk may lie or the data folder is gone. What
// was being written has an unknown outcome.
var ErrFatal = errors.New("the node must stop")

// Run starts a node, runs it until ctx ends, and stops it. Only an error that
// wraps ErrFatal leaves goroutines and files behind: the process ends then.
func Run(ctx context.Context, config config.Config, options Options) error {
	n, err := StartUntil(ctx, config, options)
	if errors.Is(err, errStartEnded) {
		return nil
	}
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		if n.condition.failed.Load() {
			n.cancel() // a node that is telling its peers of a fork stops that, and still reports the fork
			return fmt.Errorf("%w: %w", ErrFatal, <-n.Fatal())
		}
	case err := <-n.Fatal():
		return fmt.Errorf("%w: %w", ErrFatal, err)
	}
	stopped := make(chan error, 1)
	go func() { stopped <- n.Close() }()
	select {
	case err := <-stopped:
		return datadir.WithNextStep(config, err)
	case err := <-n.Fatal():
		return fmt.Errorf("%w: %w", ErrFatal, err)
	}
}

// Node is a running node, or a read-only follower.
type Node struct {
	// What the node is. These are set before anything runs.
	config   config.Config
	options  Options
	name     string // the node's id, or the follower's name
	logger   *slog.Logger
	registry *prometheus.Registry
	id       ledger.LedgerID
	genesis  *ledger.Genesis
	server   consensus.ServerID
	identity atomic.Pointer[identity.Identity] // replaced when it gains a TLS key
	disk     *disk
	shares   *share.Shares

	// The services follow in the order of their start, and Close stops them. HTTP and the peers are answered while
	// later services are still starting, so a service that they ask is an atomic pointer, which is nil until then.

	// 1. What is on disk, and what records the node's work.
	store      *store.Store
	folder     datadir.Guard
	advisories *advisories.Index
	addresses  Addresses
	scrubbed   prometheus.Gauge
	tracer     *tracing.Tracer // nil: nothing is traced
	reads      *readlog.Log    // nil for a shop on its own
	memberLog  *memberlog.Log  // nil there too, at a follower, and if its file is damaged
	roster     *roster.Roster
	cluster    uint32        // the number of the raft cluster that this process runs in
	signed     *signedKeeper // nil on a follower

	// 2. The ports that can say why the node is not ready yet.
	http      httpServers
	entrances []*entrance    // the client port, the dealers of the public port, and the operator's socket
	public    *public.Server // nil: the node has no public port

	// 3. Agreement with the other nodes.
	peers    peerServices
	evidence *datadir.Evidence
	cosigner atomic.Pointer[cosign.Cosigner]
	replica  atomic.Pointer[replica.Replica]
	ledAt    atomic.Int64 // unix seconds at which a leader was last known
	// A read-only follower has these two instead, and sets them before HTTP starts.
	source   *grpc.ClientConn
	follower *follower.Follower

	// 4. Services for clients and the operator.
	email    *email.Sender    // nil: it has no mail server
	schedule *backup.Schedule // nil: it makes no backups by itself
	api      atomic.Pointer[api.Server]
	site     *siteWatch     // nil: it does not know its public address
	backups  *backup.Server // nil: none can be made while the node runs

	// How the node runs and ends.
	condition condition
	opened    chan struct{}  // closed when the start has ended, also with an error
	fatal     chan error     // capacity 1
	running   sync.WaitGroup // the goroutines of the node itself
	ctx       context.Context
	cancel    context.CancelFunc
	closed    sync.Once
	closeErr  error
}

// httpServers are the node's HTTP ports, apart from the public one.
type httpServers struct {
	web      *web.Server
	metrics  *web.Server // nil: web serves them
	profiles *web.Server // nil: they are not served
}

// peerServices connect a member's node with the other nodes.
type peerServices struct {
	book   *datadir.AddressBook
	port   *consensus.Peers
	calls  *peer.Client
	server *peer.Server
}

// Addresses are where a node listens; they matter when its configuration asks
// for any free port.
// Metrics is empty where HTTP serves them too, and Public and Pprof where there is no such port.
type Addresses struct{ Peer, Client, HTTP, Metrics, Public, Pprof string }

// Start starts a node on its data folder. It returns when the node listens,
// before a leader is known, but only after the peers that it needs have answered. A program
// that runs several nodes of one ledger must therefore start them concurrently.
// The errors say what to do. After one that wraps
// ErrFatal the process must end: something may still hang in it.
//
// Order: what is on disk, then the ports (so that a port in use is found before
// anything is written), then what answers on them. HTTP comes first, and a notice to
// clients, so that a node that starts for a long time can be asked why; then the peer port, over
// which nodes tell each other what they have signed before any of them votes.
func Start(config config.Config, options Options) (*Node, error) {
	return StartUntil(context.Background(), config, options)
}

// errStartEnded is wrapped by the error of a start that was given up while it waited for peers.
var errStartEnded = errors.New("the node was stopped while it waited for its peers")

// StartUntil is Start that gives up waiting for peers when ctx ends. ctx has no effect on a node that has started.
func StartUntil(ctx context.Context, config config.Config, options Options) (*Node, error) {
	if err := config.Validate(); err != nil {
		return nil, err
	}
	if config.Follow != "" {
		n, err := startFollower(config, options.withDefaults())
		return n, datadir.WithNextStep(config, err)
	}
	n, err := startMember(ctx, config, options.withDefaults())
	return n, datadir.WithNextStep(config, err)
}

func (o Options) withDefaults() Options {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Clock == nil {
		o.Clock = time.Now
	}
	if o.ForkNotice == 0 {
		o.ForkNotice = ForkNoticeDefault
	}
	return o
}

// startMember is Start for a member's node.
func startMember(ctx context.Context, config config.Config, options Options) (*Node, error) {
	identity, genesis, file, err := identity.LoadWithGenesis(config)
	if err != nil {
		return nil, err
	}
	if err := datadir.FinishInstall(config.DataDir); err != nil {
		return nil, err
	}
	folder, server, err := datadir.Open(config.DataDir, identity.Part.Node.ID, ledger.GenesisID(file))
	if err != nil {
		return nil, err
	}
	n := newNode(config, options, server.Node, genesis, file)
	n.server = server
	n.condition.joining.Store(!folder.Joined)
	n.identity.Store(identity)
	return n.launch(func(listeners listeners) error { return n.start(ctx, identity, file, folder, listeners) })
}

func newNode(config config.Config, options Options, name string, genesis *ledger.Genesis, file []byte) *Node {
	n := &Node{
		config: config, name: name, logger: options.Logger.With("node", name), registry: prometheus.NewRegistry(),
		id: ledger.GenesisID(file), genesis: genesis, fatal: make(chan error, 1),
		disk:    &disk{dir: config.DataDir, reserveBytes: uint64(config.Limits.DiskReserveBytes)},
		options: options, opened: make(chan struct{}),
		shares: share.New(config.Limits.ShareEventsPerSecond, config.Limits.SubmissionsInFlight),
	}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	return n
}

// launch opens what nodes and followers have alike, and has serve start the rest.
func (n *Node) launch(serve func(listeners) error) (*Node, error) {
	n.disk.measure()
	n.logger.Info("ledger", "name", n.genesis.Name, "fingerprint", n.id.Fingerprint())
	n.warnOfOpenReads()
	if !n.config.WaitForAllPeers {
		n.logger.Warn(config.WaitSettingAdvice)
	}
	started := make(chan error, 1)
	go func() {
		defer close(n.opened)
		started <- n.open(serve)
	}()
	select {
	case err := <-started:
		if err != nil && n.condition.failed.Load() {
			return nil, fmt.Errorf("%w: %w", ErrFatal, <-n.fatal)
		}
		if err != nil {
			n.logger.Debug("start failed, stopping", "error", err)
			return nil, errors.Join(err, n.Close())
		}
		return n, nil
	case err := <-n.fatal: // what was being started may hang
		return nil, fmt.Errorf("%w: %w", ErrFatal, err)
	}
}

func (n *Node) open(serve func(listeners) error) error {
	if err := n.openStore(); err != nil {
		return err
	}
	if err := n.folder.AddLedger(n.config.DataDir); err != nil {
		return err
	}
	n.every(healthPause, n.checkFolder)
	if n.store.LedgerID() != n.id {
		return fmt.Errorf("the store in %s holds another ledger than the genesis names; %s", n.config.DataDir, identity.CompareGenesis)
	}
	if err := n.openAdvisories(); err != nil {
		return err
	}
	listeners, err := n.listen()
	if err != nil {
		return err
	}
	defer listeners.close() // those that nobody took
	if err := n.registerMetrics(); err != nil {
		return err
	}
	if c := n.config.Tracing; c.Endpoint != "" {
		if n.tracer, err = tracing.New(c.Endpoint, float64(c.SamplePercent)/100, n.name, version.Release()); err != nil {
			return err
		}
	}
	n.openRecords(n.options.Clock)
	if err := serve(listeners); err != nil {
		return err
	}
	n.running.Go(n.followReadiness)
	n.every(restPause, n.store.FlushIdle)
	n.every(restPause, n.store.LearnClaims)
	n.every(restPause, n.store.IndexThefts)
	n.every(restPause, n.store.LearnItemKeys)
	n.every(restPause, n.store.LoadItems)
	n.every(scrubPause, n.scrub)
	n.running.Go(n.indexAdvisories)
	n.running.Go(n.fillRights)
	n.logger.Info("listening", "peers", n.addresses.Peer, "clients", n.addresses.Client, "http", n.addresses.HTTP)
	return nil
}

func (n *Node) start(ctx context.Context, identity *identity.Identity, file []byte, folder datadir.Server, listeners listeners) (err error) {
	n.logger.Info("raft", "server", n.server.String())
	if err := n.openRoster(folder, n.options.Clock()); err != nil {
		return err
	}
	_, err = identity.InGenesis(n.genesis)
	if err = errors.Join(err, n.config.CheckAgainst(n.genesis)); err != nil && folder.Joined && n.roster.State().Council == nil {
		return err
	}
	if err := n.refuseUnbegunRecovery(identity, folder); err != nil {
		return err
	}
	if err := n.refuseRollback(); err != nil {
		return err
	}
	n.ledAt.Store(time.Now().Unix())
	if n.options.Private == nil {
		n.serveHTTP(listeners)
	}
	if err := n.openEntrances(listeners); err != nil {
		return err
	}
	endNotice := func() {}
	if n.options.Private == nil {
		endNotice = n.serveNotice()
	}
	if err := n.startPeers(identity, file, folder, listeners.take("peer")); err != nil {
		return err
	}
	if err := n.recall(ctx); err != nil {
		return err
	}
	if err := n.startReplica(identity, folder); err != nil {
		return err
	}
	n.cosigner.Load().Run()
	n.followMembers(n.options.Clock)
	n.watchMembers(n.options.Clock)
	n.openEmail(identity.Part.Association.Name)
	n.scheduleBackups(n.options.Clock)
	endNotice()
	if err := n.startAPI(identity, file, folder, n.options.Clock); err != nil {
		return err
	}
	if n.options.Private == nil {
		if n.backups, err = backup.Serve(n.config.DataDir, recordedBackups{n}, n.logger); err != nil {
			n.logger.Warn("backup socket unavailable; stop the node to back it up", "error", err)
		}
	}
	if n.schedule != nil { // after Serve, which clears what an interrupted backup left
		n.keepBackedUp()
	}
	n.every(healthPause, n.checkHealth)
	n.every(reportsPause, n.checkReports)
	n.every(fetchPause, n.checkPlace)
	n.every(datadir.AddressesPeriod, n.announceAddresses)
	if !folder.Joined {
		n.running.Go(func() { n.join(folder) })
	}
	return nil
}

// listeners are the node's ports until somebody serves them.
type listeners map[string]net.Listener

// take gives a listener away: who takes it closes it.
func (l listeners) take(name string) net.Listener {
	listener := l[name]
	delete(l, name)
	return listener
}

func (l listeners) close() {
	for _, listener := range l {
		listener.Close()
	}
}

func (n *Node) listen() (listeners, error) {
	if n.options.Private != nil {
		return listeners{"client": operatorListener{n.options.Private}, "peer": newDeafListener()}, nil
	}
	all := listeners{}
	ports := []struct {
		name, address string
		bound         *string
	}{
		{"peer", n.config.PeerListen, &n.addresses.Peer},
		{"client", n.config.ClientListen, &n.addresses.Client},
		{"http", n.config.HTTPListen, &n.addresses.HTTP},
		{"metrics", n.config.MetricsListen, &n.addresses.Metrics},
		{"pprof", n.config.PprofListen, &n.addresses.Pprof},
		{"public", n.config.Public.Listen, &n.addresses.Public},
	}
	for _, port := range ports {
		if port.address == "" {
			continue
		}
		listener, err := net.Listen("tcp", port.address)
		if err != nil {
			all.close()
			return nil, fmt.Errorf("%s: %w: %w", strings.Replace(port.name+"_listen", "public_", "public.", 1), datadir.ErrListen, err)
		}
		all[port.name], *port.bound = listener, listener.Addr().String()
	}
	return all, nil
}

func (n *Node) registerMetrics() error {
	size := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "custody", Name: "ledger_entries", Help: "Entries that this node has."},
		func() float64 { size, _ := n.store.Head(); return float64(size) })
	disk := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "custody", Name: "store_bytes", Help: "Disk space of the ledger, the raft log apart."},
		func() float64 { return float64(n.store.DiskBytes()) })
	ready := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "custody", Name: "ready", Help: "1 while the node can serve."},
		func() float64 {
			if len(n.NotReady()) == 0 {
				return 1
			}
			return 0
		})
	leader := gauge("leader", "1 while this node is the leader.", func() float64 {
		if r := n.Replica(); r != nil && r.Leader() == n.name {
			return 1
		}
		return 0
	})
	build := prometheus.NewGauge(prometheus.GaugeOpts{Namespace: "custody", Name: "build_info", Help: "1, with the version as a label.",
		ConstLabels: prometheus.Labels{"version": version.Release()}})
	build.Set(1)
	n.scrubbed = prometheus.NewGauge(prometheus.GaugeOpts{Namespace: "custody", Name: "store_scrubbed_timestamp_seconds",
		Help: "When the last check of the whole stored ledger ended without finding damage; 0 before the first."})
	all := append(n.disk.metrics(), n.scrubbed, size, disk, ready, leader, build)
	if dropped := n.options.DroppedLogLines; dropped != nil {
		all = append(all, prometheus.NewCounterFunc(prometheus.CounterOpts{Namespace: "custody", Name: "log_dropped_lines_total",
			Help: "Log lines that were dropped because standard error did not take them."}, func() float64 { return float64(dropped()) }))
	}
	if n.options.ProcessMetrics {
		all = append(all, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
		if err := consensus.InstallMetrics(n.registry); err != nil {
			return err
		}
	}
	for _, c := range all {
		if err := n.registry.Register(c); err != nil {
			return err
		}
	}
	return nil
}

// startPeers begins to answer the other nodes, what needs no raft at first.
func (n *Node) startPeers(identity *identity.Identity, file []byte, folder datadir.Server, listener net.Listener) error {
	nodes := n.roster.Nodes(n.options.Clock())
	n.peers.book = datadir.OpenAddressBook(n.config, n.server.Node, nodes, n.options.Clock, n.logger)
	var err error
	if n.peers.port, err = consensus.ListenPeers(consensus.PeersConfig{
		Node: n.server.Node, LedgerID: n.id, Certificate: identity.TLS, Keys: pinsOf(nodes),
		Choose:  n.peerCertificate,
		Address: n.peers.book.Peer, Fallbacks: n.peers.book.Fallbacks, Listener: listener, Logger: countRepeats(n.logger),
	}); err != nil {
		listener.Close()
		return err
	}
	n.peers.calls = peer.NewClient(n.peers.port)
	if err := n.startCosigner(identity, file, folder); err != nil {
		return err
	}
	cosigner := n.cosigner.Load()
	backend := forPeers{Cosigner: cosigner, ownLedger: ownLedger{n}, AddressBook: n.peers.book}
	n.peers.server = peer.Serve(n.peers.port.GRPC(), peer.ServerConfig{
		Backend: backend, Responder: backend, Governor: backend, Adviser: cosigner, Summarizer: cosigner, Logger: countRepeats(n.logger),
		Reads: n.reads,
	})
	return nil
}

func (n *Node) startReplica(identity *identity.Identity, folder datadir.Server) error {
	metrics, err := replica.NewMetrics(n.registry)
	if err != nil {
		return err
	}
	if err := datadir.CheckRaftFolder(n.config.DataDir); err != nil {
		return err
	}
	cosigner := n.cosigner.Load()
	r, err := replica.Start(replica.Config{
		Server: n.server, Mode: folder.Mode(), Store: n.store, RaftDir: filepath.Join(n.config.DataDir, datadir.RaftFolder),
		Port: n.peers.port, Peers: n.peers.calls, Governing: n.peers.calls, Roster: n.roster,
		Statement: identity.Keys().Statement, MayLead: cosigner.MayLead, SaveEvidence: n.saveEvidence,
		CheckSpace: n.disk.check, CheckFiles: n.folder.Check, Metrics: metrics, Logger: countRepeats(n.logger),
		Clock: n.options.Clock, ConfirmedTime: cosigner.ConfirmedTime,
		HeartbeatTimeout: n.config.Raft.HeartbeatTimeout, WriteTimeout: n.config.Raft.WriteTimeout, ApplyTimeout: n.config.Raft.ApplyTimeout,
		LogFileBytes:   n.options.logFileBytes(),
		SubmissionsMax: n.config.Limits.SubmissionsInFlight, Recorded: n.shares.Recorded,
		Fatal: n.stopProcess,
	})
	if err != nil {
		return err
	}
	n.replica.Store(r)
	return n.folder.AddRaft(n.config.DataDir)
}

func (n *Node) startAPI(identity *identity.Identity, genesis []byte, folder datadir.Server, clock func() time.Time) error {
	cosigner := n.cosigner.Load()
	config := n.apiConfig(identity.TLS)
	config.Clock = clock
	config.Association, config.Joining = n.association, n.openJoining(genesis, clock)
	config.Mail = n.openMail(clock)
	config.Operations, config.StopWaiting = operations{n, clock}, n.stopWaiting
	config.Finality, config.WantFinal = n.Replica(), cosigner.Want
	config.Signer, config.StatementSigner = cosigner, cosigner
	config.AdvisorySigner = cosigner
	config.SummarySigner = cosigner
	config.Governor, config.Choose = n.Replica(), n.certificate
	config.IsFollower = n.isFollower
	if n.options.Private == nil { // a shop on its own would report to itself
		config.ReportLoss = n.takeReport
	}
	backend := diskAware{described{n.Replica(), n}, n.disk}
	return n.serveAPI(config, upToDate{backend, n})
}

// isFollower reports whether a caller's certificate is that of a read-only follower of this node.
func (n *Node) isFollower(shown *x509.Certificate) bool { return identity.IsFollower(n.config, shown) }

// apiConfig is what the client ports of nodes and followers have alike.
func (n *Node) apiConfig(certificate tls.Certificate) api.Config {
	return api.Config{
		Genesis: n.genesis, Ledger: n.id, Certificate: certificate, Governance: n.store.Governance,
		OpenReads: n.config.OpenReads, LocalReads: n.config.LocalReads, Readers: newReaders(n.config.Readers, time.Now, n.logger),
		PartiesChangedAt: n.store.PartiesChangedAt, Reflection: n.config.Reflection, SoftwareVersion: version.Release(),
		ConnectionsMax: n.config.Limits.ClientConnections, StreamsPerConnection: n.config.Limits.StreamsPerConnection,
		ConnectionAge: n.config.Limits.ConnectionAge, Shares: n.shares, Advisories: n.advisories,
		Logger: countRepeats(n.logger), Metrics: n.registry, Tracer: n.tracer, OnFault: n.noteFault, CheckWrite: n.options.CheckWrite,
		Reads: n.reads, Members: n.memberLog,
	}
}

func (n *Node) serveAPI(config api.Config, backend api.Backend) error {
	if config.OpenReads && n.store.Governance().ConfidentialFrom() != 0 {
		return errors.New("open_reads: trade on this ledger is confidential, and this would show it to everybody; set open_reads: false")
	}
	server, err := api.New(config, backend)
	if err != nil {
		return err
	}
	n.api.Store(server)
	n.watchPublic()
	for _, entrance := range n.entrances {
		n.running.Go(func() {
			if err := server.Serve(entrance.turn()); err != nil {
				n.stopProcess(fmt.Errorf("client calls: %w", err))
			}
		})
	}
	return nil
}

// openEntrances opens every way by which clients come.
func (n *Node) openEntrances(listeners listeners) error {
	n.entrances = append(n.entrances, openEntrance(listeners.take("client")))
	dealers, err := n.servePublic(listeners.take("public"))
	if err != nil {
		return err
	}
	if dealers != nil {
		n.entrances = append(n.entrances, openEntrance(dealers))
	}
	if n.options.Private != nil {
		return nil
	}
	socket, err := listenSocket(datadir.ClientSocket(n.config))
	if err != nil {
		n.logger.Warn("operator socket unavailable; set client_socket to a shorter path", "error", err)
		return nil
	}
	n.entrances = append(n.entrances, openEntrance(socket))
	return nil
}

// noteFault takes a node out of use that has caught a mistake of this program:
// its answers go on, and whoever watches it is told.
func (n *Node) noteFault(err error) {
	n.logger.Error("internal error; restart the node", "error", err)
	n.condition.faulty.Store(true)
}

// stopProcess asks for the end of the process. The first error counts.
func (n *Node) stopProcess(err error) {
	// Without its folder, a node fails in many ways that look like damage. A marker would land in the replacement.
	if gone := n.lostFolder(err); gone != nil {
		err = gone
	}
	n.rememberStop(err) // also if another error came first
	if n.condition.failed.Swap(true) {
		return
	}
	n.rememberDamage(err)
	if datadir.IsFork(err) && n.hasPeers() {
		go n.endAfterFork(err)
		return
	}
	n.fatal <- datadir.WithNextStep(n.config, err)
}

// Fatal gives the error after which the process must end, if there is one.
func (n *Node) Fatal() <-chan error { return n.fatal }

// Addresses says where the node listens.
func (n *Node) Addresses() Addresses { return n.addresses }

// Replica is the node's copy of the ledger; nil at a read-only follower.
func (n *Node) Replica() *replica.Replica { return n.replica.Load() }

// Metrics gives the node's figures.
func (n *Node) Metrics() prometheus.Gatherer { return snakeCase(n.registry) }

// NotReady gives the reasons why the node cannot serve; none if it can.
func (n *Node) NotReady() []string {
	var reasons []string
	if n.condition.stopping.Load() || n.condition.failed.Load() {
		reasons = append(reasons, "stopping")
	}
	if n.condition.faulty.Load() {
		reasons = append(reasons, "a mistake of this program was caught; restart the node and report it")
	}
	if n.follower != nil {
		if err := n.follower.Behind(); err != nil {
			reasons = append(reasons, err.Error())
		}
		return reasons
	}
	if r := n.replica.Load(); r != nil && n.api.Load() != nil {
		if reason := n.notMember(); reason != "" {
			reasons = append(reasons, reason)
		}
		if n.condition.joining.Load() {
			reasons = append(reasons, "has not joined the cluster yet; the log says what it waits for")
		}
		return append(reasons, r.NotReady()...)
	}
	if missing := n.waitsFor(); len(missing) > 0 {
		return append(reasons, waitingReason(missing))
	}
	return append(reasons, "starting")
}
