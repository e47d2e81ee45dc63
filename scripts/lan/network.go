package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// network is a switch with machines, each a network namespace of its own. Nothing of it is
// connected to the machine that it runs on.
type network struct {
	prefix   string // of every namespace
	dir      string
	programs string // folder with custody and custodyd
	machines []*machine
}

// machine is one host: its address, its folder, and what runs on it.
type machine struct {
	name     string // as the transcript shows it
	port     string // of the switch
	address  string
	dir      string
	network  *network
	running  []*exec.Cmd
	programs string // if not the network's

	typed int // commands
	took  time.Duration
}

// errNoNamespaces: this user or machine has no network namespaces to give.
var errNoNamespaces = errors.New("network namespaces cannot be made here")

func newNetwork(programs string) (*network, error) {
	programs, err := filepath.Abs(programs)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "custody-lan-")
	if err != nil {
		return nil, err
	}
	n := &network{prefix: fmt.Sprintf("custody-%d-", os.Getpid()), dir: dir, programs: programs}
	if os.Geteuid() != 0 {
		return n, fmt.Errorf("%w: that takes root", errNoNamespaces)
	}
	if _, err := exec.LookPath("ip"); err != nil {
		return n, fmt.Errorf("%w: the program ip (package iproute2) is missing", errNoNamespaces)
	}
	if err := ip("netns", "add", n.prefix+"switch"); err != nil {
		return n, fmt.Errorf("%w: %v", errNoNamespaces, err)
	}
	return n, errors.Join(n.inSwitch("link", "add", "switch", "type", "bridge"), n.inSwitch("link", "set", "switch", "up"))
}

func ip(args ...string) error {
	if out, err := exec.Command("ip", args...).CombinedOutput(); err != nil {
		return fmt.Errorf("ip %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}

func (n *network) inSwitch(args ...string) error {
	return ip(append([]string{"-n", n.prefix + "switch"}, args...)...)
}

// add connects one more machine.
func (n *network) add(name string) (*machine, error) {
	number := len(n.machines) + 1
	m := &machine{name: name, port: fmt.Sprintf("port%d", number), address: fmt.Sprintf("192.0.2.%d", number), dir: filepath.Join(n.dir, name), network: n}
	n.machines = append(n.machines, m)
	namespace, port := n.prefix+name, m.port
	in := func(args ...string) error { return ip(append([]string{"-n", namespace}, args...)...) }
	for _, step := range []func() error{
		func() error { return os.MkdirAll(m.dir, 0o700) },
		func() error { return m.write("passphrase", m.passphrase()+"\n") },
		func() error { return ip("netns", "add", namespace) },
		func() error {
			return n.inSwitch("link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", namespace)
		},
		func() error { return n.inSwitch("link", "set", port, "master", "switch", "up") },
		func() error { return in("addr", "add", m.address+"/24", "dev", "eth0") },
		func() error { return in("link", "set", "eth0", "up") },
		func() error { return in("link", "set", "lo", "up") },
	} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// unplug takes the machine off the network: whatever is sent to it is lost.
func (m *machine) unplug() error { return m.network.inSwitch("link", "set", m.port, "down") }

// close ends everything that was started, and takes the machines away.
func (n *network) close() {
	for _, m := range n.machines {
		m.signal(os.Interrupt)
	}
	for _, m := range n.machines {
		m.wait()
		_ = ip("netns", "delete", n.prefix+m.name)
	}
	_ = ip("netns", "delete", n.prefix+"switch")
	_ = os.RemoveAll(n.dir)
}

func (m *machine) signal(s os.Signal) {
	for _, running := range m.running {
		_ = running.Process.Signal(s)
	}
}

// wait returns when all that was started has ended, by force if it takes long.
func (m *machine) wait() {
	for _, running := range m.running {
		ended := time.AfterFunc(15*time.Second, func() { _ = running.Process.Kill() })
		_ = running.Wait()
		ended.Stop()
	}
	m.running = nil
}

func (m *machine) passphrase() string { return "a passphrase for " + m.network.prefix }

// command prepares a program to run on the machine, in its folder.
func (m *machine) command(ctx context.Context, line string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "ip", "netns", "exec", m.network.prefix+m.name, "/bin/sh", "-c", "exec "+line)
	cmd.Dir = m.dir
	cmd.Env = []string{
		"PATH=" + cmp.Or(m.programs, m.network.programs) + ":" + os.Getenv("PATH"), "HOME=" + m.dir, "LANG=C.UTF-8",
		"CUSTODY_PASSPHRASE_FILE=" + filepath.Join(m.dir, "passphrase"),
	}
	return cmd
}

// start runs a program until the network is closed; its output goes to a file.
func (m *machine) start(line, log string) error {
	file, err := os.Create(filepath.Join(m.dir, log))
	if err != nil {
		return err
	}
	defer file.Close()
	cmd := m.command(context.Background(), line)
	cmd.Stdout, cmd.Stderr = file, file
	if err := cmd.Start(); err != nil {
		return err
	}
	m.running = append(m.running, cmd)
	return nil
}

// write puts a file into the machine's folder.
func (m *machine) write(name, text string) error {
	return os.WriteFile(filepath.Join(m.dir, name), []byte(text), 0o600)
}

// give copies a file to another machine, as an e-mail would.
func (m *machine) give(name string, to *machine, as string) error {
	b, err := os.ReadFile(filepath.Join(m.dir, name))
	if err != nil {
		return err
	}
	return to.write(as, string(b))
}
