// Package bench measures a ledger of three nodes on this machine: how many
// signed events a second it records and how long each takes, how many items it
// reads, how fast an audit runs, how soon it goes on when its leader dies, and
// what it does under more load than it can take. Beside it runs etcd, in turn.
// Grow measures, with the same harness, what changes while a ledger fills.
//
// It founds a ledger of made-up associations for itself, with every check and
// every fsync on, and deletes it afterwards. It never writes to a ledger that
// was there before.
package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Config says what to measure.
type Config struct {
	// Program is the custodyd to run.
	Program string
	// Logins has the loads run in turn on a ledger whose callers show login certificates,
	// and on one whose nodes answer everybody on their machine.
	Logins bool
	// Etcd is the program of scripts/etcd, which runs etcd beside the ledger; ""
	// leaves that out, and so does a program that cannot be run, which Step is told.
	Etcd string
	// Commit is what the programs were built from, if they do not know it themselves.
	Commit string
	// Clients are the numbers of concurrent clients, ascending.
	Clients []int
	// Rounds is how often everything is measured, in turn.
	Rounds int
	// Round is how long one measurement lasts.
	Round time.Duration
	// Kills is how often the leader is killed.
	Kills int
	// Only is a part of the names of the loads to measure, or several parts with "|"
	// between them; "" measures all. With it, neither overload nor kills are measured.
	Only string
	// Profiles is a folder that gets a CPU profile of each node for each round; "" takes none.
	Profiles string
	// Step is told what begins; may be nil.
	Step func(string)
}

// Run founds a ledger, measures it and deletes it.
func Run(ctx context.Context, config Config) (*Report, error) {
	if config.Step == nil {
		config.Step = func(string) {}
	}
	defer debug.SetGCPercent(debug.SetGCPercent(garbagePercent))
	dir, err := os.MkdirTemp("", "custody-bench-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	b, err := found(ctx, config, localnet.Options{Dir: filepath.Join(dir, "ledger"), Program: config.Program, LocalReads: true})
	if err != nil {
		return nil, err
	}
	defer b.net.Close()
	report := &Report{
		Versions: versions(config), Hardware: hardware(), CPUs: runtime.NumCPU(), Nodes: len(b.net.Nodes()),
		Fsync: true, TLS: true, RoundMs: config.Round.Milliseconds(),
	}
	etcd, err := startPeer(config.Etcd)
	switch {
	case err == nil:
		defer etcd.close()
		report.Etcd = &etcd.about
	case config.Etcd == "":
		report.EtcdLeftOut = "not asked for; --etcd names the program that runs it"
	default:
		report.EtcdLeftOut = err.Error() + "; make bench builds it from scripts/etcd"
	}
	if report.Etcd == nil {
		config.Step("etcd is left out: " + report.EtcdLeftOut)
	}
	if err := b.measure(ctx, etcd, report); err != nil {
		return nil, err
	}
	if config.Logins {
		b.net.Close()
		if report.Logins, err = logins(ctx, config, dir); err != nil {
			return nil, err
		}
	}
	report.Figures = figures(report)
	return report, nil
}

// garbagePercent is GOGC of the program that loads, here and in scripts/etcd: it has its
// part of the cores that are measured, and both sides' parts should be small.
const garbagePercent = 400

// bencher is one ledger that is measured.
type bencher struct {
	config  Config
	net     *localnet.Net
	dealers []trade.Dealer
	traders []*trader // of a ledger that grows
	cast    *play.Cast
	stories uint64 // signed so far; each has a seed of its own
	// eventBytes is the size of a signed registration, signatures included.
	eventBytes int
	recorded   sample  // registrations of stones that nothing has happened to since
	traded     sample  // registrations of goods that were sold, split or merged
	stocks     *stocks // nil where every client may read everything
	// fastest is the best rate of each load so far; it sizes what is signed.
	fastest map[string]float64
}

// found makes a ledger, starts its nodes and admits who signs. The caller closes its net.
func found(ctx context.Context, config Config, options localnet.Options) (*bencher, error) {
	options.RulesVersion = ledger.RulesVersionNewest
	options.Profiles = config.Profiles != ""
	net, err := localnet.Run(ctx, options)
	if err != nil {
		return nil, fmt.Errorf("start a ledger of %s to measure: %w", options.Program, err)
	}
	b := &bencher{config: config, net: net, fastest: map[string]float64{}}
	if err := b.admit(ctx); err != nil {
		net.Close()
		return nil, err
	}
	return b, nil
}

// dealersCount is how many parties sign: enough that their keys differ within a
// batch, few enough that every node has them prepared, as in a market day.
const dealersCount = 64

func (b *bencher) admit(ctx context.Context) error {
	c, err := b.net.NewClient(0)
	if err != nil {
		return err
	}
	defer c.Close()
	node := b.net.Nodes()[0]
	association, err := trade.DealerOf(b.net.LedgerID(), node.Association, node.Governance)
	if err != nil {
		return err
	}
	for i := range dealersCount {
		dealer, err := trade.NewDealer(b.net.LedgerID(), fmt.Sprintf("dealer-%d.example.org", i))
		if err != nil {
			return err
		}
		event, opening, err := dealer.Admit(association, "BE", custodyv1.Role_ROLE_DEALER)
		if err != nil {
			return err
		}
		if _, err := c.Append(ctx, event, opening); err != nil {
			return fmt.Errorf("admit a dealer: %w", err)
		}
		b.dealers = append(b.dealers, dealer)
	}
	return b.admitCast(ctx, c)
}

// load is one kind of load and its rounds so far.
type load struct {
	name    string
	clients int
	run     func(ctx context.Context, clients int) (round, error)
	// etcd is what is measured beside it; may be nil.
	etcd *load
	// base is the load of ours in whose turn it is measured, if that is measured too; may be nil.
	base   *load
	rounds []round
}

// pair gives the load and, if there is one, that of etcd.
func (l *load) pair() []*load {
	if l.etcd == nil {
		return []*load{l}
	}
	return []*load{l, l.etcd}
}

// The names of loads that the table of bars asks for.
const (
	nameUnary    = "append, one event a call"
	nameStreamed = "append, streamed"
	nameFinal    = "append, proven final"
	nameMix      = "append, the trade's mix, streamed"
	nameGroups   = "append, atomic groups of 128"
	nameRead     = "item read, linearizable"
	nameProven   = "item read with proof, linearizable"
	nameProof    = "receipt with proof, linearizable"
	nameStated   = "item read with proof, final"
	nameKept     = "item read again with proof, final"
	nameAudit    = "audit, entries"

	namePut         = "etcd: put"
	nameTransaction = "etcd: put, 128 a transaction"
	nameGet         = "etcd: get, linearizable"
)

// bulkClients is the number of streams at which each has 128 events in flight. That is as many as the puts
// in a transaction of etcd, so both systems then have the same number of clients and of unanswered writes.
const bulkClients = 16

func (b *bencher) loads(etcd *peer) (loads []*load) {
	add := func(name string, run func(context.Context, int) (round, error), clients ...int) {
		for _, n := range clients {
			loads = append(loads, &load{name: name, clients: n, run: run, etcd: etcd.beside(name, n, b)})
		}
	}
	all := b.config.Clients
	middle := all[len(all)/2]
	add(nameUnary, b.unary, all...)
	add(nameStreamed, b.streamed, slices.Compact(slices.Sorted(slices.Values(append([]int{bulkClients}, all...))))...)
	add(nameMix, b.mix, bulkClients)
	add(nameGroups, b.groups, bulkClients)
	add(nameFinal, b.final, all[:min(2, len(all))]...)
	add(nameRead, b.repeat(b.read), all...)
	add(nameProven, b.repeat(b.proven), middle)
	add(nameProof, b.repeat(b.proof), middle)
	add(nameStated, b.repeat(b.stated), middle)
	add(nameKept, b.repeat(b.statedAgain), middle)
	add(nameAudit, b.audit, 1)
	for _, l := range loads {
		l.base = named(loads, bases[l.name], l.clients)
	}
	return loads
}

// bases are the loads in whose turn final writes, final reads, groups and the trade's mix are measured. What the machine does
// to a round lasts for seconds, and so does what a store has put off: only neighbours compare.
var bases = map[string]string{nameFinal: nameUnary, nameStated: nameRead, nameMix: nameStreamed, nameGroups: nameStreamed}

// named gives nil if there is no such load.
func named(loads []*load, name string, clients int) *load {
	for _, l := range loads {
		if l.name == name && l.clients == clients {
			return l
		}
	}
	return nil
}

// turns groups the loads that run one right after the other, every other round backwards.
// Those that are compared are neighbours: final writes of committed ones, final reads and the trade's mix of etcd's.
func turns(loads []*load) (turns [][]*load) {
	for _, l := range loads {
		if slices.Contains(loads, l.base) {
			continue
		}
		turn := l.pair()
		for _, other := range loads {
			switch {
			case other.base != l:
			case other.name == nameFinal:
				turn = slices.Insert(turn, 0, other)
			default:
				turn = append(turn, other)
			}
		}
		turns = append(turns, turn)
	}
	return turns
}

// warmUpMost bounds how long a load is warmed up.
const warmUpMost = time.Second

// warmUp runs every load once and forgets what it did: connections, caches, files
// and heaps are then as they are later, and there are items to read.
func (b *bencher) warmUp(ctx context.Context, loads []*load) error {
	b.config.Step("warm-up")
	length := b.config.Round
	defer func() { b.config.Round = length }()
	b.config.Round = min(length, warmUpMost)
	for _, l := range loads {
		for _, one := range l.pair() {
			if one.name == nameAudit {
				continue
			}
			if _, err := b.run(ctx, one); err != nil {
				return err
			}
		}
	}
	return nil
}

func (b *bencher) run(ctx context.Context, l *load) (round, error) {
	r, err := l.run(ctx, l.clients)
	if err == nil && r.done == 0 {
		err = errors.New("nothing was done")
	}
	if err != nil {
		return round{}, fmt.Errorf("%s, %d clients: %w", l.name, l.clients, err)
	}
	b.fastest[l.name] = max(b.fastest[l.name], r.rate())
	return r, nil
}

// writeLoads are the loads whose rate counts the work of the nodes' indexes.
var writeLoads = []string{nameUnary, nameStreamed, nameMix, nameGroups, nameFinal}

// mixedLoads have no CPU time per operation: other work runs beside them, or the client does most of it.
var mixedLoads = []string{nameAudit, nameQuietWrites, nameQuietReads, nameRecall}

// runAlone measures a round that begins at rest. A round of writes lasts until every node has indexed its entries,
// and CPU time counts until the nodes rest again.
func (b *bencher) runAlone(ctx context.Context, l *load, etcd *peer) (round, error) {
	nodes := b.pids()
	if _, isEtcd := etcdOrders[l.name]; isEtcd {
		nodes = etcd.processes()
	}
	before := cpuTime(nodes)
	awaitProfiles := b.startProfiles(ctx, l)
	r, err := b.run(ctx, l)
	if err == nil && slices.Contains(writeLoads, l.name) {
		err = b.awaitIndexes(ctx)
		r.took = time.Since(r.began)
	}
	if err == nil {
		err = b.settle(ctx, etcd)
	}
	if !slices.Contains(mixedLoads, l.name) {
		r.cpu = cpuTime(nodes) - before
	}
	return r, errors.Join(err, awaitProfiles())
}

// settle waits until neither system has work left.
func (b *bencher) settle(ctx context.Context, etcd *peer) error {
	err := b.awaitIndexes(ctx)
	rest(ctx, append(b.pids(), etcd.processes()...))
	return err
}

func (b *bencher) measure(ctx context.Context, etcd *peer, report *Report) error {
	all := append(b.loads(etcd), b.quietLoads()...)
	all = append(all, &load{name: nameRecall, clients: 1, run: b.recalls})
	var loads, warm []*load
	var names []string
	for _, l := range all {
		chosen := slices.ContainsFunc(strings.Split(b.config.Only, "|"), func(part string) bool { return strings.Contains(l.name, part) })
		if chosen {
			loads = append(loads, l)
		}
		if chosen || l.name == nameUnary || l.name == nameMix { // these two make the items that are read
			warm = append(warm, l)
		}
		names = append(names, l.name)
	}
	if len(loads) == 0 {
		return fmt.Errorf("no load has %q in its name; there are: %s", b.config.Only, strings.Join(slices.Compact(names), "; "))
	}
	if err := b.warmUp(ctx, warm); err != nil {
		return err
	}
	if err := b.settle(ctx, etcd); err != nil {
		return err
	}
	for n := range b.config.Rounds {
		for _, turn := range turns(loads) {
			if n%2 == 1 {
				slices.Reverse(turn)
			}
			for _, one := range turn {
				b.config.Step(fmt.Sprintf("round %d of %d: %s, %d clients", n+1, b.config.Rounds, one.name, one.clients))
				r, err := b.runAlone(ctx, one, etcd)
				if err != nil {
					return err
				}
				one.rounds = append(one.rounds, r)
			}
		}
	}
	report.EventBytes = b.eventBytes
	for _, l := range loads {
		for _, one := range l.pair() {
			report.Rows = append(report.Rows, summarize(one.name, one.clients, one.rounds))
		}
	}
	report.FloorCPUMicroseconds = floorMicroseconds(named(loads, nameAudit, 1))
	report.Comparisons, report.Finals = compare(loads), finals(loads)
	if b.config.Only != "" {
		return nil
	}
	var err error
	if report.Overload, err = b.overload(ctx, report.Rows); err != nil {
		return err
	}
	report.Kills, err = b.kills(ctx)
	return err
}
