package localnet_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet"
)

func needsSmallDisks(c *cluster) string {
	if c.smallDisks {
		return ""
	}
	return "small disks, which only root can mount"
}

func needsStrace(c *cluster) string {
	detach, err := strace(c.Nodes()[0], "-etrace=none")
	if err != nil {
		return fmt.Sprintf("strace, and the right to attach it (%v)", err)
	}
	detach()
	return ""
}

// strace attaches strace to a node, and returns when it is in effect.
func strace(node *localnet.Node, options ...string) (detach func(), err error) {
	if !node.Running() {
		return nil, errors.New("the node has ended")
	}
	command := exec.Command("strace", "-f", "-o", os.DevNull, "-p", strconv.Itoa(node.PID()))
	command.Args = append(command.Args, options...)
	messages, err := command.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	detach = func() {
		_ = command.Process.Signal(syscall.SIGTERM) // it has ended already if the node has
		_, _ = io.Copy(io.Discard, messages)
		_ = command.Wait()
	}
	if first, _ := bufio.NewReader(messages).ReadString('\n'); !strings.Contains(first, "attached") {
		detach()
		return nil, errors.New(strings.TrimSpace(first))
	}
	return detach, nil
}

// tamperWithSyncs delays or fails a node's fsync calls; how is in the syntax of strace's inject.
func (c *cluster) tamperWithSyncs(node *localnet.Node, how string) (undo func()) {
	undo, err := strace(node, "-etrace=fsync,fdatasync", "-einject=fsync,fdatasync:"+how)
	c.must(err)
	return undo
}

// slowDisk ends with a kill, which most likely meets a write that has not returned.
func (c *cluster) slowDisk() {
	node := c.victim()
	defer c.tamperWithSyncs(node, fmt.Sprintf("delay_enter=%dms", 50+c.random.IntN(400)))()
	c.hold(3*time.Second, 8*time.Second)
	c.write()
	c.kill(node)
	c.start(node)
}

func (c *cluster) ioError() {
	node := c.victim()
	defer c.tamperWithSyncs(node, "error=EIO")()
	c.endedSaying(node, "Check the disk")
	c.write()
	c.start(node)
}

// lowDisk fills the leader's disk in two steps. It must warn, then refuse and leave the work to
// the others, and continue without a restart once there is space.
func (c *cluster) lowDisk() {
	node := c.leader()
	defer c.fill(node, 300<<20)()
	c.awaitPage(node, "/metrics", `custody_alarms{kind="disk_low"} 1`)
	c.must(c.record(c.clientOf(node), client.Write{Event: c.newStone()}))

	defer c.fill(node, 80<<20)()
	c.awaitPage(node, "/readyz", "free some space")
	event := c.newStone()
	c.awaitDiskFull(func(ctx context.Context) error { _, err := c.clientOf(node).Append(ctx, event); return err })
	c.awaitDiskFull(func(ctx context.Context) error {
		_, err := c.clientOf(node).TreeHead(ctx, 0, client.Linearizable)
		return err
	})
	c.noteRefused(event.ID())
	c.write()
	c.awaitPage(node, "/metrics", `custody_alarms{kind="stuck"} 1`)
	c.awaitPage(node, "/readyz", "falling behind")
	_, err := c.clientOf(node).TreeHead(c.ctx, 0, client.Stale)
	c.must(err)
}

func (c *cluster) awaitDiskFull(call func(context.Context) error) {
	c.await("the answer is not DISK_FULL", func() bool {
		ctx, cancel := context.WithTimeout(c.ctx, 500*time.Millisecond)
		defer cancel()
		err := call(ctx)
		return errors.Is(err, client.ErrUnreachable) && strings.Contains(err.Error(), string(client.ReasonDiskFull))
	})
}

// fullDisk takes the last byte of a disk before the node can notice. It may end then.
func (c *cluster) fullDisk() {
	node := c.victim()
	c.signal(syscall.SIGSTOP, node)
	free := c.fill(node, 0)
	c.signal(syscall.SIGCONT, node)
	c.write()
	c.hold(2*time.Second, 5*time.Second)
	if !node.Running() {
		c.endedSaying(node, "Free some space")
	}
	node.Kill()
	c.start(node) // as a supervisor would; a start on a full disk must do no harm
	c.hold(time.Second, 2*time.Second)
	node.Kill()
	free()
	c.start(node)
}

// flippedByte damages a stored ledger. The node must find that, whether a client reads there or
// not, and stay out until it has a new copy.
func (c *cluster) flippedByte() {
	node := c.victim()
	c.must(node.Stop(c.ctx))
	for _, table := range c.ledgerFiles(node, "*.sst") {
		c.flip(table, 0.5)
	}
	c.start(node)
	c.endedSaying(node, "custodyd rejoin")
	c.refused(node, "Move the data folder", "run", "--config", node.ConfigPath())
	c.refused(node, "cannot be kept", "rejoin", "--keep-ledger", "--config", node.ConfigPath())
	c.replaceDisk(node)
}

func (n *network) ledgerFiles(node *localnet.Node, pattern string) []string {
	paths, err := filepath.Glob(filepath.Join(node.LedgerDir(), pattern))
	if len(paths) == 0 {
		n.t.Fatalf("no %s in %s: %v", pattern, node.LedgerDir(), err)
	}
	return paths
}

// flip changes one bit, at a fraction of a file's length. A second flip undoes it.
func (n *network) flip(path string, fraction float64) {
	content, err := os.ReadFile(path)
	n.must(err)
	content[int(fraction*float64(len(content)))] ^= 0x10
	n.must(os.WriteFile(path, content, 0o600))
}

func (c *cluster) lostDisk() {
	node := c.victim()
	c.kill(node)
	c.replaceDisk(node)
}

func (c *cluster) replaceDisk(node *localnet.Node) {
	if err := node.Wipe(); !errors.Is(err, syscall.EBUSY) { // a mount point stays, empty
		c.must(err)
	}
	_, err := node.Custodyd(c.ctx, "rejoin", "--config", node.ConfigPath())
	c.must(err)
	c.start(node)
}
