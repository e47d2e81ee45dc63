package api

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/api/share"
	"github.com/custodyledger/custodyledger/node/api/tracing"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/index/advisories"
	"github.com/custodyledger/custodyledger/node/office/memberlog"
	"github.com/custodyledger/custodyledger/node/office/readlog"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Backend is the node behind the services; *replica.Replica is one. Its errors
// are those of package consensus, of package store, or of ctx.
type Backend interface {
	// Submit has a submission recorded or refused and returns when this node has
	// applied it.
	Submit(ctx context.Context, submission ledger.Submission, wait contract.Wait) (ledger.Outcome, error)
	// Read gives a snapshot that is as fresh as the consistency asks for,
	// linearizable if it is nil. The caller closes it.
	Read(ctx context.Context, consistency *custodyv1.Consistency) (*store.Snapshot, error)
	// WaitSize returns when the ledger has at least size entries.
	WaitSize(ctx context.Context, size uint64) error
	// LeaderElsewhere names the node that leads, where another one does and this one
	// knows; else "".
	LeaderElsewhere() string
	// Status describes the node.
	Status() *custodyv1.GetStatusResponse
}

// Defaults of Config.
const (
	CallTimeMaxDefault          = 30 * time.Second
	SendTimeMaxDefault          = 30 * time.Second
	IdleTimeMaxDefault          = 5 * time.Minute
	ConnectionsMaxDefault       = 1_024
	StreamsPerConnectionDefault = 1_024
	ConnectionAgeDefault        = 2 * time.Hour
	LongReadsMaxDefault         = 256

	headerBytesMax        = 16 << 10
	handshakeTimeMax      = 10 * time.Second
	connectionIdleMax     = 15 * time.Minute
	connectionAgeGrace    = time.Minute
	keepaliveTime         = time.Minute
	keepaliveTimeout      = 20 * time.Second
	keepaliveClientPeriod = 10 * time.Second
	// streamWindowBytes is what a stream that waits for its turn may leave in memory.
	streamWindowBytes     = 256 << 10
	connectionWindowBytes = 2 << 20
	// streamWorkers keep their stacks from call to call: a new goroutine grows its own
	// several times, a tenth of the cost of a read. Past them each call gets a new one.
	streamWorkers = 384
)

// Config is what a Server is made of. Fields without a stated default are
// required.
type Config struct {
	Genesis *ledger.Genesis
	Ledger  ledger.LedgerID
	// Certificate is the node's TLS key, which clients know from the genesis.
	Certificate tls.Certificate
	// Choose gives the key to show at a handshake. Default: Certificate.
	Choose func() *tls.Certificate
	// Governance gives the ledger's own state of governance. Default: rules version 1.
	Governance func() rules.PolicyState
	// Governor takes resolutions. Default: GovernanceService is not offered.
	Governor Governor
	// OpenReads answers everybody with contents. It shows every member's trade
	// to whoever reaches the port.
	OpenReads bool
	// LocalReads answers everybody on the node's own machine with contents. Behind a proxy
	// there, that is everybody.
	LocalReads bool
	// Readers are the association's own people and its auditors, who see every entry. Default: none.
	Readers Readers
	// PartiesChangedAt gives a number that changes when a party or a key does. Default:
	// logins are looked up at every call.
	PartiesChangedAt func() uint64
	// Association runs the node. Whoever shows a login by one of its keys is its clerk.
	// Default: nobody is.
	Association func() ledger.PartyID
	// Clock is the time at which a refused write is judged again. Default: that of the last entry.
	Clock func() time.Time
	// Joining takes requests for admission. Default: it is not offered.
	Joining custodyv1.JoinServiceServer
	// Operations reports on backups, the public site and e-mail. Default: OperationsService is not offered.
	Operations Operations
	// StopWaiting serves the operator whose node cosigns nothing without a silent peer. Default: StartService is not offered.
	StopWaiting StopWaitingFunc
	// Reads is the record of reads beyond a caller's own trade. Default: none is kept.
	Reads *readlog.Log
	// Members notes the calls of the association's own members. Default: they are not noted.
	Members *memberlog.Log
	// Mail keeps the members' encrypted mail and books. Default: MailService is not offered.
	Mail *Mail
	// IsFollower tells whether a caller's certificate is that of one of the node's read-only
	// followers. It needs Finality and StatementSigner. Default: the node has none.
	IsFollower func(*x509.Certificate) bool
	// Reflection lets everybody list the services.
	Reflection bool
	// SoftwareVersion is told in GetStatus.
	SoftwareVersion string

	// CallTimeMax bounds a unary call, whatever its caller allows.
	CallTimeMax time.Duration
	// SendTimeMax is how long a caller may leave one answer of a stream untaken.
	SendTimeMax time.Duration
	// IdleTimeMax is how long a caller may leave AppendStream unused.
	IdleTimeMax time.Duration
	// ConnectionsMax bounds the connections, StreamsPerConnection the calls on
	// each, ConnectionAge the life of one.
	ConnectionsMax       int
	StreamsPerConnection uint32
	ConnectionAge        time.Duration
	// LongReadsMax bounds the calls of Watch and Entries together.
	LongReadsMax int
	// Shares keep bulk work from slowing other clients. Default: nobody waits for a turn.
	Shares *share.Shares

	Logger  *slog.Logger          // default: none
	Metrics prometheus.Registerer // default: figures that nobody sees
	Tracer  *tracing.Tracer       // default: no traces
	// OnFault is told about a mistake of this program that was caught: the node
	// should be taken out of use. Called from any goroutine. Default: nothing.
	OnFault func(error)

	// Finality is asked by writes that wait for final. Default: none ever is, and
	// they are answered when their time is up.
	Finality Finality
	// WantFinal is told that somebody waits for a size to be final. It must not block.
	// Default: nobody is told.
	WantFinal func(size uint64)
	// CheckWrite returns the reason why the node takes no writes just now, or nil. Default: it takes them.
	CheckWrite func() error
	// Signer signs for the node. Default: it signs nothing.
	Signer Signer
	// ReportLoss takes a signed note that is said to cover lost entries. Default: reports are ignored.
	ReportLoss func(note []byte) (alarmRaised bool, err error)
	// StatementSigner gathers statements of several nodes. Default: there are none, and no
	// bundles.
	StatementSigner StatementSigner
	// Advisories and AdvisorySigner are needed together. Default: AdvisoryService is not offered.
	Advisories     *advisories.Index
	AdvisorySigner AdvisorySigner
	// SummarySigner needs Advisories. Default: the node signs no summaries.
	SummarySigner SummarySigner
}

func (c Config) withDefaults() Config {
	set(&c.CallTimeMax, CallTimeMaxDefault)
	set(&c.SendTimeMax, SendTimeMaxDefault)
	set(&c.IdleTimeMax, IdleTimeMaxDefault)
	set(&c.ConnectionsMax, ConnectionsMaxDefault)
	set(&c.StreamsPerConnection, StreamsPerConnectionDefault)
	set(&c.ConnectionAge, ConnectionAgeDefault)
	set(&c.LongReadsMax, LongReadsMaxDefault)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Metrics == nil {
		c.Metrics = prometheus.NewRegistry()
	}
	if c.Readers == nil {
		c.Readers = nobody{}
	}
	if c.PartiesChangedAt == nil {
		var calls atomic.Uint64
		c.PartiesChangedAt = func() uint64 { return calls.Add(1) }
	}
	if c.Association == nil {
		c.Association = func() ledger.PartyID { return ledger.PartyID{} }
	}
	if c.Choose == nil {
		c.Choose = func() *tls.Certificate { return &c.Certificate }
	}
	if c.Governance == nil {
		c.Governance = func() rules.PolicyState { return rules.PolicyState{} }
	}
	if c.WantFinal == nil {
		c.WantFinal = func(uint64) {}
	}
	if c.OnFault == nil {
		c.OnFault = func(error) {}
	}
	return c
}

// nobody are the readers of an association that has none.
type nobody struct{}

func (nobody) Reader(sign.KeyID) (Reader, bool) { return Reader{}, false }
func (nobody) Version() uint64                  { return 0 }

func set[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// Server serves the client port of one node.
type Server struct {
	config    Config
	guard     *guard
	grpc      *grpc.Server
	health    *health.Server
	verifiers *verifiers
	service   *ledgerService
	stop      context.CancelFunc
	giveUp    context.CancelFunc // of promised events
	shutdown  sync.Once
}

// New makes a server. It serves nothing before Serve; health says NOT_SERVING
// before SetServing. Shutdown must be called also if Serve never is.
func New(config Config, backend Backend) (*Server, error) {
	if config.Genesis == nil || len(config.Certificate.Certificate) == 0 || backend == nil {
		return nil, errors.New("api: a server needs a genesis, a certificate and a backend")
	}
	config = config.withDefaults()
	file, err := config.Genesis.Encode()
	if err != nil {
		return nil, err
	}
	trust, err := bundle.TrustGenesis(file)
	if err != nil {
		return nil, err
	}
	calls, err := newMetrics(config.Metrics)
	if err != nil {
		return nil, err
	}
	s := &Server{config: config, health: health.NewServer()}
	s.grpc = grpc.NewServer(options(config)...)
	s.guard = &guard{server: s.grpc, config: config, reader: reader{backend}, calls: calls, long: longReads{free: config.LongReadsMax, held: map[share.Client]int{}}, backgroundWrites: make(chan struct{}, BackgroundWritesMax)}
	s.guard.stop, s.stop = context.WithCancel(context.Background())
	s.guard.background, s.giveUp = context.WithCancel(context.Background())
	s.guard.sessions = sessions{guard: s.guard, open: map[*session]struct{}{}}
	s.guard.handlers.Go(func() { s.guard.sessions.run(s.guard.stop) })
	s.verifiers = newVerifiers(s.guard, sign.NewVerifier(sign.PreparedKeysDefault))

	s.service = &ledgerService{config: config, backend: backend, guard: s.guard, verifiers: s.verifiers, workers: newWorkers(), trust: trust}
	custodyv1.RegisterLedgerServiceServer(s.guard, s.service)
	custodyv1.RegisterAuditServiceServer(s.guard, &auditService{
		reader: reader{backend}, shares: config.Shares, signer: config.Signer, trust: trust, reportLoss: config.ReportLoss,
	})
	if config.Governor != nil {
		custodyv1.RegisterGovernanceServiceServer(s.guard, &governanceService{governor: config.Governor, busy: make(chan struct{}, 1)})
	}
	if config.Advisories != nil {
		custodyv1.RegisterAdvisoryServiceServer(s.guard, advisoryService{node: s.service})
		custodyv1.RegisterSummaryServiceServer(s.guard, summaryService{node: s.service})
		custodyv1.RegisterOfficeServiceServer(s.guard, officeService{node: s.service})
	}
	if config.Advisories != nil && config.IsFollower != nil {
		custodyv1.RegisterAdvisoryFollowerServiceServer(s.guard, advisoryService{node: s.service})
		custodyv1.RegisterSummaryFollowerServiceServer(s.guard, summaryService{node: s.service})
	}
	if config.Joining != nil {
		custodyv1.RegisterJoinServiceServer(s.guard, config.Joining)
	}
	if config.Operations != nil {
		custodyv1.RegisterOperationsServiceServer(s.guard, operationsService{operations: config.Operations, node: s.service})
	}
	if config.StopWaiting != nil {
		custodyv1.RegisterStartServiceServer(s.guard, startService{stopWaiting: config.StopWaiting})
	}
	if config.Mail != nil {
		custodyv1.RegisterMailServiceServer(s.guard, mailService{Mail: *config.Mail, node: s.service})
	}
	if config.IsFollower != nil {
		custodyv1.RegisterFollowerServiceServer(s.guard, followerService{node: s.service})
	}
	custodyv1.RegisterIssuerServiceServer(s.guard, issuerService{node: s.service})
	healthv1.RegisterHealthServer(s.guard, s.health)
	if config.Reflection {
		reflection.Register(reflected{s.guard, s.grpc})
	}
	s.SetServing(false)
	return s, nil
}

// reflected lets reflection register behind the guard and list what is there.
type reflected struct {
	*guard
	server *grpc.Server
}

func (r reflected) GetServiceInfo() map[string]grpc.ServiceInfo { return r.server.GetServiceInfo() }

func options(config Config) []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.Creds(withLogins{credentials.NewTLS(&tls.Config{
			MinVersion:             tls.VersionTLS13,
			GetCertificate:         func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return config.Choose(), nil },
			ClientAuth:             tls.RequestClientCert, // whose it is, the ledger says
			SessionTicketsDisabled: true,
		})}),
		grpc.ForceServerCodecV2(newCodec()),
		grpc.NumStreamWorkers(streamWorkers),
		grpc.MaxRecvMsgSize(contract.RequestBytesMax),
		grpc.MaxSendMsgSize(contract.AnswerBytesMax),
		grpc.MaxConcurrentStreams(config.StreamsPerConnection),
		grpc.MaxHeaderListSize(headerBytesMax),
		grpc.ConnectionTimeout(handshakeTimeMax),
		grpc.InitialWindowSize(streamWindowBytes),
		grpc.InitialConnWindowSize(connectionWindowBytes),
		grpc.KeepaliveParams(keepalive.ServerParameters{
			MaxConnectionIdle:     connectionIdleMax,
			MaxConnectionAge:      config.ConnectionAge,
			MaxConnectionAgeGrace: connectionAgeGrace,
			Time:                  keepaliveTime,
			Timeout:               keepaliveTimeout,
		}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: keepaliveClientPeriod, PermitWithoutStream: false}),
	}
}

// healthServices are the names that grpc.health.v1 knows.
var healthServices = []string{"", custodyv1.LedgerService_ServiceDesc.ServiceName, custodyv1.AuditService_ServiceDesc.ServiceName}

// SetServing says in grpc.health.v1 whether the node serves.
func (s *Server) SetServing(serving bool) {
	status := healthv1.HealthCheckResponse_NOT_SERVING
	if serving {
		status = healthv1.HealthCheckResponse_SERVING
	}
	for _, service := range healthServices {
		s.health.SetServingStatus(service, status)
	}
}

// Serve answers calls on a listener until Shutdown, which makes it return nil.
// It closes the listener.
func (s *Server) Serve(listener net.Listener) error {
	err := s.grpc.Serve(newLimited(listener, s.config.ConnectionsMax))
	if s.guard.stop.Err() != nil {
		return nil
	}
	return err
}

// Shutdown says NOT_SERVING, ends watches and streams with STOPPING, waits for
// calls that are being answered, and for events that were promised, until ctx
// ends, and then cuts them off. Nothing
// of the server runs after it returned. The backend must work until then. A
// second call waits for the first.
func (s *Server) Shutdown(ctx context.Context) {
	s.shutdown.Do(func() { s.end(ctx) })
}

func (s *Server) end(ctx context.Context) {
	s.health.Shutdown()
	s.stop()
	graceful := make(chan struct{})
	go func() {
		defer close(graceful)
		s.grpc.GracefulStop()
	}()
	select {
	case <-graceful:
	case <-ctx.Done():
		s.grpc.Stop()
		<-graceful
	}
	ended := context.AfterFunc(ctx, s.giveUp)
	s.guard.handlers.Wait()
	ended()
	s.giveUp()
	s.verifiers.close()
	s.service.workers.close()
}

// Calls returns the number of calls that have begun.
func (s *Server) Calls() uint64 { return s.guard.begun.Load() }
