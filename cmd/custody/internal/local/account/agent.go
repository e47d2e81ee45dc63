package account

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/gob"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// This file keeps a key open for a working day, as ssh-agent does.
//
// Each key has a process of its own behind a socket that only its user can reach. It signs
// what it is sent and never gives the key out. It writes no file, so killing it loses nothing.
// It ends on Lock, when its time is over, when the terminal session that started it ends,
// after the computer has slept, and when its socket or the key file is removed.

// AgentLifetime is a working day.
const AgentLifetime = 10 * time.Hour

// agentTimeout bounds every exchange, so that a stopped agent stops no command.
const agentTimeout = 5 * time.Second

// bufferBytes holds the requests of one round trip.
const bufferBytes = 32 << 10

// handover is what a new agent reads from its standard input.
type handover struct {
	Seed            []byte
	Socket, KeyPath string
	Session         int // the process that it ends with
	Greeting        greeting
}

// greeting opens every connection. Requests follow, each answered with a signature.
type greeting struct {
	Party  ledger.PartyID
	Secret []byte
	Until  time.Time
}

type request struct {
	Message []byte
	Lock    bool
}

// Agents are those of one user and settings folder.
type Agents struct{ dir, prefix string }

// AgentsOf finds where they listen: in the session's folder if there is one, which logging out removes.
func AgentsOf(env func(string) string, settings string) Agents {
	base := cmp.Or(env("XDG_RUNTIME_DIR"), os.TempDir())
	if len(base) > 56 && runtime.GOOS != "windows" { // the path of a socket has about 100 bytes
		base = "/tmp"
	}
	settings, _ = filepath.Abs(settings)
	return Agents{filepath.Join(base, fmt.Sprintf("custody-%d", os.Getuid())), fmt.Sprintf("%.4x-", sha256.Sum256([]byte(settings)))}
}

func (as Agents) socket(key sign.PublicKey) string {
	id := key.ID()
	return filepath.Join(as.dir, as.prefix+hex.EncodeToString(id[:8]))
}

func (as Agents) checkDir() error {
	info, err := os.Lstat(as.dir)
	if err == nil && (!info.IsDir() || !OwnAlone(info)) {
		err = fmt.Errorf("other users can get into %s; delete it, or set XDG_RUNTIME_DIR to a folder of your own", as.dir)
	}
	return err
}

// Start runs a command that calls Serve, and hands it a key that was read from its file. It
// replaces the key's agent, if there is one.
func (as Agents) Start(command []string, key keyfile.Key, keyPath string, until time.Time) (err error) {
	if !key.Private.HasSeed() {
		return errNeedsKeyFile(keyPath)
	}
	if err := errors.Join(os.MkdirAll(as.dir, 0o700), as.checkDir()); err != nil {
		return err
	}
	h := handover{Seed: key.Private.Seed(), Socket: as.socket(key.Private.Public()), Session: SessionLeader()}
	h.Greeting = greeting{key.Party, key.ReferenceSecret, until}
	if h.KeyPath, err = filepath.Abs(keyPath); err != nil {
		return err
	}
	var input bytes.Buffer
	if err := gob.NewEncoder(&input).Encode(h); err != nil {
		return err
	}
	lock(h.Socket)
	process := exec.Command(command[0], command[1:]...)
	process.Stdin, process.Dir, process.SysProcAttr = &input, as.dir, detached()
	output, err := process.StdoutPipe()
	if err == nil {
		err = process.Start()
	}
	if err != nil {
		return err
	}
	said, _ := bufio.NewReader(output).ReadString('\n')
	go process.Wait() // a caller that lives long leaves no zombie
	if said != ready {
		return fmt.Errorf("the agent did not start (%s); try to unlock your key again", strings.TrimSpace(said))
	}
	return nil
}

// Lock ends all agents, and tells how many there were.
func (as Agents) Lock() (count int) {
	if as.checkDir() != nil {
		return 0
	}
	entries, _ := os.ReadDir(as.dir)
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), as.prefix) && lock(filepath.Join(as.dir, entry.Name())) {
			count++
		}
	}
	return count
}

// lockKey ends the agent of one key, if it has one.
func (as Agents) lockKey(key sign.PublicKey) {
	if as.checkDir() == nil {
		lock(as.socket(key))
	}
}

// lock also removes the socket, which ends an agent that does not answer now.
func lock(socket string) bool {
	if strings.HasSuffix(socket, heldSuffix) {
		return os.Remove(socket) == nil
	}
	defer os.Remove(socket)
	c, err := dial(socket)
	if err != nil {
		return false
	}
	defer c.Close()
	c.ask(request{Lock: true})
	return true
}
