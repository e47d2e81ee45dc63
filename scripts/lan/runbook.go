package main

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// host is a machine for an association's node.
type host struct {
	*machine
	node, association string
}

// cast says who plays the roles that the runbook's comments name.
type cast map[string][]*host

// drill types a runbook. After the first error it does nothing more.
type drill struct {
	*day
	network *network
	runbook string
	values  map[string]string // of the runbook's variables
	err     error
}

func (d *drill) check(err error) { d.err = cmp.Or(d.err, err) }

// expect types a command, and demands an exit code and a pattern. It gives the last submatch.
func (d *drill) expect(m *machine, code int, line, pattern string) string {
	if d.err != nil {
		return ""
	}
	out, err := d.types(m, code, line)
	d.check(err)
	return d.find(out, pattern)
}

func (d *drill) do(m *machine, line string) string { return d.expect(m, 0, line, `(?s).*`) }

func (d *drill) find(text, pattern string) string {
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		d.check(fmt.Errorf("expected %q in the output", pattern))
		return ""
	}
	return found[len(found)-1]
}

// until repeats a command until it succeeds and its output is as wanted.
func (d *drill) until(m *machine, line string, wanted func(string) bool) (out string) {
	if d.err != nil {
		return ""
	}
	if err := d.await(line, func() bool {
		var err error
		out, err = d.quiet(m, line)
		return err == nil && wanted(out)
	}); err != nil {
		d.err = fmt.Errorf("%s: %w\n%s", m.name, err, out)
	}
	return out
}

func contains(text string) func(string) bool {
	return func(out string) bool { return strings.Contains(out, text) }
}

// follow types the commands under a heading, and gives all that they printed.
func (d *drill) follow(heading string, roles cast) (printed string) {
	block := d.find(d.runbook, "(?s)\n## "+heading+"\n.*?```sh\n(.*?)\n```")
	for line := range strings.SplitSeq(block, "\n") {
		command, role, _ := strings.Cut(line, " # ")
		if len(roles[role]) == 0 {
			d.check(fmt.Errorf("nobody types %q", line))
		}
		for _, h := range roles[role] {
			d.values["NODE"], d.values["NAME"], d.values["HOST"] = h.node, h.association, h.address
			d.values["PUBLIC_KEY"] = d.values[h.association]
			printed += d.operate(h, os.Expand(command, func(name string) string { return d.values[name] }))
		}
	}
	return printed
}

var (
	asks     = regexp.MustCompile(`^custody gov .*--(key|sheet) `)
	proposes = regexp.MustCompile(`^custody gov (add|leave|expel|propose) `)
)

// operate plays systemd, answers questions with yes, and keeps key files cheap to open, since
// all machines share one computer's processors.
func (d *drill) operate(h *host, line string) string {
	begins := func(prefix string) bool { return strings.HasPrefix(line, prefix) }
	if asks.MatchString(line) {
		line += " --yes"
	}
	switch {
	case begins("systemctl "):
		d.systemctl(h, strings.Fields(line)[1])
	case begins("custodyd init node") && !strings.Contains(line, "--governance-key"):
		key := d.newKey()
		d.values[h.association] = ledger.KeyText(key.Public())
		d.do(h.machine, line+" --governance-key "+d.values[h.association])
		d.writeKey(h.machine, "identity/governance.key", keyfile.Key{Private: key, Party: ledger.NewPartyID(key.Public().ID())})
	case begins("custody gov keys"):
		d.do(h.machine, line+" --work-factor 4")
	case begins("custodyd init tls"):
		d.values["TLS_KEY"] = d.expect(h.machine, 0, line, `--tls-key (\w+)`)
	case proposes.MatchString(line):
		d.values["EVENT"] = d.expect(h.machine, 0, line, `event +(\w{64})`)
	default:
		return d.do(h.machine, line)
	}
	return ""
}

func (d *drill) newKey() sign.PrivateKey {
	key, err := sign.GenerateKey(rand.Reader)
	d.check(err)
	return key
}

func (d *drill) writeKey(m *machine, name string, key keyfile.Key) {
	d.check(keyfile.Create(filepath.Join(m.dir, name), key, []byte(m.passphrase()), keyfile.Options{WorkFactor: 4}))
}

func (d *drill) systemctl(h *host, verb string) {
	if d.err != nil {
		return
	}
	fmt.Fprintf(d.out, "%s$ systemctl %s custodyd\n", h.name, verb)
	h.signal(os.Interrupt)
	h.wait()
	if verb != "stop" {
		d.check(h.start("custodyd run --config custodyd.yaml", "custodyd.log"))
	}
	if verb == "restart" {
		d.until(h.machine, "custodyd status --config custodyd.yaml -o json", contains(`"leader":`))
	}
}

// newMachine connects one, with the folders through which files travel.
func (d *drill) newMachine(name string) *machine {
	m, err := d.network.add(name)
	if d.check(err); err != nil {
		return d.network.machines[len(d.network.machines)-1]
	}
	for _, shared := range []string{"mail", "disk"} {
		d.check(os.MkdirAll(filepath.Join(d.network.dir, shared), 0o700))
		d.check(os.Symlink(filepath.Join("..", shared), filepath.Join(m.dir, shared)))
	}
	return m
}

// showLogs prints how the log of each node ends.
func (d *drill) showLogs() {
	for _, m := range d.network.machines {
		if log, err := os.ReadFile(filepath.Join(m.dir, "custodyd.log")); err == nil {
			fmt.Fprintf(d.out, "\n# The log of %s ends:\n%s", m.name, log[max(0, len(log)-2000):])
		}
	}
}
