package node

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/host/reach"
	"github.com/custodyledger/custodyledger/node/replica/follower"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// startFollower is Start for a read-only follower.
func startFollower(config config.Config, options Options) (*Node, error) {
	genesis, file, err := identity.ReadGenesis(config.Genesis)
	if err != nil {
		return nil, err
	}
	identity, err := identity.LoadFollower(config.IdentityDir, datadir.KnownMembers(config, file), options.Clock())
	if err != nil {
		return nil, err
	}
	if err := datadir.PrepareFollower(config.DataDir, file); err != nil {
		return nil, err
	}
	n := newNode(config, options, identity.Name, genesis, file)
	return n.launch(func(listeners listeners) error { return n.follow(identity, listeners) })
}

// followOthers keeps the follower connected to the other nodes that its copy names, until it stops.
func (n *Node) followOthers(identity identity.Follower) {
	members := func() []ledger.PolicyNode { return n.genesis.Members(n.store.Policy()).Nodes }
	for n.ctx.Err() == nil {
		nodes := members()
		var conns []*grpc.ClientConn
		for _, node := range nodes {
			if node.ID == identity.Node.ID {
				continue
			}
			if conn, err := reach.Dial(reach.Node(node), identity.TLS); err == nil { // else the source answers
				conns = append(conns, conn)
			}
		}
		n.follower.SetOthers(conns)
		for n.ctx.Err() == nil && slices.Equal(nodes, members()) {
			n.sleep(healthPause)
		}
		for _, conn := range conns {
			conn.Close()
		}
	}
}

func (n *Node) follow(identity identity.Follower, listeners listeners) (err error) {
	identity.Node.ClientAddress = n.config.Follow
	if n.source, err = reach.Dial(identity.Node, identity.TLS); err != nil {
		return err
	}
	n.follower = follower.New(follower.Config{
		Name: identity.Name, Store: n.store, Source: custodyv1.NewFollowerServiceClient(n.source), CheckSpace: n.disk.check, Logger: countRepeats(n.logger),
	})
	n.running.Go(func() { n.followOthers(identity) })
	n.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: "custody", Name: "follower_complete_timestamp_seconds",
		Help: "This read-only follower has every write that was acknowledged before this time.",
	}, func() float64 { return float64(max(n.follower.Complete().UnixMilli(), 0)) / 1e3 }))
	n.serveHTTP(listeners)
	config := n.apiConfig(identity.TLS)
	config.Finality, config.StatementSigner = n.follower, n.follower
	config.SummarySigner = follower.Summaries{Follower: n.follower, Source: custodyv1.NewSummaryFollowerServiceClient(n.source)}
	config.AdvisorySigner = follower.Advisories{Follower: n.follower, Source: custodyv1.NewAdvisoryFollowerServiceClient(n.source)}
	if err := n.openEntrances(listeners); err != nil {
		return err
	}
	if err := n.serveAPI(config, n.follower); err != nil {
		return err
	}
	n.running.Go(func() {
		if err := n.follower.Run(n.ctx); err != nil {
			n.stopProcess(err)
		}
	})
	n.every(healthPause, n.disk.measure)
	n.logger.Info("following", "source", identity.Node.ID, "address", n.config.Follow)
	return nil
}
