package localnet_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var sizing = flag.Bool("sizing", false, "measure the resource use in docs/reference/performance.md")

// sizingPeriod is how long each rate of writes is held.
const sizingPeriod = 15 * time.Second

func startSizing(t *testing.T) *cluster {
	if !*sizing {
		t.Skip("make sizing runs this")
	}
	c := startLinked(t)
	fmt.Print("load before: ", c.shell("cut -d' ' -f1 /proc/loadavg"))
	return c
}

// processorTime is what a node's threads have used so far.
func (n *network) processorTime(node *localnet.Node) (total time.Duration) {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", node.PID()))
	for _, path := range threads {
		var used time.Duration
		b, _ := os.ReadFile(path) // the thread may have ended
		_, _ = fmt.Sscan(string(b), &used)
		total += used
	}
	if total == 0 {
		n.t.Skip("this kernel does not count processor time in schedstat")
	}
	return total
}

// cost gives how long some work takes, and what processor time each node uses meanwhile.
func (n *network) cost(work func(), nodes ...*localnet.Node) (took time.Duration, used []time.Duration) {
	for _, node := range nodes {
		used = append(used, -n.processorTime(node))
	}
	began := time.Now()
	work()
	for i, node := range nodes {
		used[i] += n.processorTime(node)
	}
	return time.Since(began), used
}

// addFollower gives a follower of a node, and the link over which it receives.
func (c *cluster) addFollower(source *localnet.Node) (*localnet.Node, *link) {
	down := &link{}
	address, err := proxy(c.ctx, source.ClientAddress, &link{}, down)
	c.must(err)
	follower, err := c.AddFollower(c.ctx, source.Member.Node+"-reads", source, address)
	c.must(err)
	return follower, down
}

// sales signs events in the order of sending: stones are registered, offered and accepted.
func (n *network) sales(count int) []ledger.SignedEvent {
	var rounds [3][]ledger.SignedEvent
	for range count / len(rounds) {
		registration, err := n.dealers[0].Register(trade.Polished(140_000, &custodyv1.Description{Colour: "G", Clarity: "VS2"}))
		n.must(err)
		stone := trade.Registered(registration)
		sale, err := stone.Travel(n.dealers, []trade.Leg{trade.Sale(0, 1)})
		n.must(err)
		for i, event := range append([]ledger.SignedEvent{registration}, sale...) {
			rounds[i] = append(rounds[i], event)
		}
	}
	return slices.Concat(rounds[:]...)
}

// pace sends events evenly over one stream.
func (n *network) pace(at *client.Client, events []ledger.SignedEvent, rate int) {
	stream := at.Stream(n.ctx, 0, func(result client.Result) {
		if result.Err != nil {
			n.t.Error(result.Err)
		}
	})
	began := time.Now()
	for i, event := range events {
		pass(n.ctx, time.Until(began.Add(time.Duration(i)*time.Second/time.Duration(rate))))
		_, err := stream.Send(client.Write{Event: event})
		n.must(err)
	}
	n.must(stream.Close())
}

func TestSizingWrites(t *testing.T) {
	c := startSizing(t)
	leader := c.leader()
	source, other := c.others(leader)[0], c.others(leader)[1]
	follower, down := c.addFollower(source)
	second, err := c.AddFollower(c.ctx, "second", source, source.ClientAddress)
	c.must(err)
	toNode, at := c.links[route{leader, other}], c.clientAt(leader, false)
	fmt.Println("| events/s | cores: leader | node | node with two followers | follower | kbit/s: to a node | to a follower | leader's memory |")
	for _, rate := range []int{10, 300, 3000} {
		events := c.sales(rate * int(sizingPeriod.Seconds()))
		toNode.bytes.Store(0)
		down.bytes.Store(0)
		took, used := c.cost(func() {
			c.pace(at, events, rate)
			size := c.status(leader).GetSize()
			for _, f := range []*localnet.Node{follower, second} {
				_, err := c.clientAt(f, true).TreeHead(c.ctx, size, client.Stale)
				c.must(err)
			}
		}, leader, other, source, follower)
		fmt.Printf("| %.0f ", float64(len(events))/took.Seconds())
		for _, one := range used {
			fmt.Printf("| %.3f ", one.Seconds()/took.Seconds())
		}
		fmt.Printf("| %.0f | %.0f | %s |\n", float64(toNode.bytes.Load())/125/took.Seconds(), float64(down.bytes.Load())/125/took.Seconds(),
			c.shell(fmt.Sprintf(`awk '/RssAnon/ { printf "%%d MiB", $2 / 1024 }' /proc/%d/status`, leader.PID())))
	}
}

func TestSizingDistance(t *testing.T) {
	c := startSizing(t)
	median := func(write func(ledger.SignedEvent) error) time.Duration {
		var times []time.Duration
		for range 15 {
			stone := c.stone()
			took, _ := c.cost(func() { c.must(write(stone)) })
			times = append(times, took)
		}
		slices.Sort(times)
		return times[len(times)/2].Round(time.Millisecond)
	}
	fmt.Println("| round trip | committed, at the leader | final | committed, at another node | final | events/s of one stream |")
	for _, roundTrip := range []time.Duration{0, 80 * time.Millisecond, 160 * time.Millisecond} {
		for _, link := range c.links {
			link.set(quality{delay: roundTrip / 2})
		}
		leader := c.leader()
		events := c.sales(18_000)
		pass(c.ctx, 3*time.Second) // until the stream no longer has to share with earlier writes
		took, _ := c.cost(func() { c.pace(c.clientAt(leader, false), events, 1e6) })
		fmt.Printf("| %v ", roundTrip)
		for _, node := range []*localnet.Node{leader, c.others(leader)[0]} {
			at := c.clientAt(node, false)
			fmt.Printf("| %v | %v ",
				median(func(e ledger.SignedEvent) error { _, err := at.Append(c.ctx, e); return err }),
				median(func(e ledger.SignedEvent) error { _, _, err := at.AppendFinal(c.ctx, e); return err }))
		}
		fmt.Printf("| %.0f |\n", float64(len(events))/took.Seconds())
	}
}

// readCosts gives the processor time of a read at each node, beyond what it uses while idle.
func (n *network) readCosts(count int, read func(int) error, nodes ...*localnet.Node) []time.Duration {
	rested, idle := n.cost(func() { pass(n.ctx, time.Second) }, nodes...)
	took, used := n.cost(func() {
		var readers errgroup.Group
		readers.SetLimit(8)
		for i := range count {
			readers.Go(func() error { return read(i) })
		}
		n.must(readers.Wait())
	}, nodes...)
	for i := range used {
		used[i] = max(0, used[i]-time.Duration(float64(idle[i])*took.Seconds()/rested.Seconds())) / time.Duration(count)
	}
	return used
}

func TestSizingReads(t *testing.T) {
	c := startSizing(t)
	leader := c.leader()
	near, _ := c.addFollower(leader)
	far, _ := c.addFollower(c.others(leader)[0])
	stones := c.sales(3000)[:1000]
	c.pace(c.client, stones, 1e6)
	item := func(i int) ledger.ItemID { return client.RegisteredItem(stones[i%len(stones)]) }
	fmt.Println("| read | at | µs: leader | the other nodes | follower |")
	login := strings.Join(c.auditorFlags(), " ")
	for _, kind := range []string{"item", "item, follower trusted", "bundle, each stone once", "custody show"} {
		var own time.Duration
		for _, at := range []*localnet.Node{leader, near, far} {
			c.finalStone() // statements are cached until the next final checkpoint
			pass(c.ctx, time.Second)
			reader := c.clientAt(at, strings.HasSuffix(kind, "trusted"))
			count, read := 10_000, func(i int) error { _, err := reader.GetItem(c.ctx, item(i), client.Linearizable); return err }
			switch kind {
			case "bundle, each stone once":
				count, read = len(stones), func(i int) error { _, _, err := reader.Bundle(c.ctx, item(i)); return err }
			case "custody show":
				count, read = 100, func(i int) error {
					_, err := shell(t, fmt.Sprintf("custody show %s --genesis %s --node %s %s", item(i), c.GenesisPath(), at.ClientAddress, login))
					return err
				}
			}
			used := c.readCosts(count, read, slices.Concat([]*localnet.Node{leader}, c.others(leader), []*localnet.Node{near, far})...)
			name := map[*localnet.Node]string{leader: "the leader", near: "its follower", far: "another node's follower"}[at]
			fmt.Printf("| %s | %s | %d | %d | %d |\n", kind, name, used[0].Microseconds(), (used[1] + used[2]).Microseconds(), (used[3] + used[4]).Microseconds())
			if at == leader {
				own = used[0]
			} else if used[0] > own/10 {
				t.Errorf("%s at %s costs the leader %v, more than a tenth of %v", kind, name, used[0], own)
			}
		}
	}
}
