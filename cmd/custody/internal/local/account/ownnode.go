package account

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/nodeprogram"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/node/client"
)

// Codes of the reasons why the node of a self-kept ledger does not run.
const (
	ClockJumped fault.Code = "clock-jumped"
	NoRoom      fault.Code = "no-room"
	// RecordsDamaged needs evidence of damage, since its cure replaces the records. Any other cause is RecordsClosed.
	RecordsDamaged fault.Code = "records-damaged"
	RecordsClosed  fault.Code = "records-closed"
)

// DatedAhead is the code of an *ownnode.DatedAhead. The value "backup" names the backup folder. Without a folder, the
// value "variant" is "none"; for a backup that cannot be restored, it is "restore".
const DatedAhead fault.Code = "dated-ahead"

// NodeFolder, beside a profile's genesis, has the node of a self-kept ledger.
const NodeFolder = "node"

// OwnNode is the node of a ledger that this computer keeps. It starts on demand, and stops by itself.
type OwnNode struct {
	ownnode.Dir
	now      func() time.Time
	starting sync.Mutex
}

// NodeIn returns the node of a profile's folder. It need not exist.
func (a *Account) NodeIn(profileDir string) *OwnNode {
	dir, _ := filepath.Abs(filepath.Join(profileDir, NodeFolder)) // without a current folder, starting it fails
	return &OwnNode{Dir: ownnode.Dir(dir), now: a.Now}
}

// OwnNode returns nil unless this computer keeps the account's ledger.
func (a *Account) OwnNode() *OwnNode {
	if file, _, err := a.Genesis(); err != nil || !HasOwnNode(file) {
		return nil
	}
	return a.NodeIn(filepath.Dir(a.GenesisPath))
}

// HasOwnNode reports whether a genesis file names a node that only its own computer can reach.
func HasOwnNode(file []byte) bool {
	genesis, err := ledger.DecodeGenesis(file)
	return err == nil && selfkept.Is(genesis.Name) && genesis.Nodes[0].ClientAddress == ownnode.Address
}

// Dial returns a connection to the node, and starts it if necessary.
func (n *OwnNode) Dial(ctx context.Context, purpose ownnode.Purpose) (net.Conn, error) {
	n.starting.Lock()
	defer n.starting.Unlock()
	conn, err := n.Connect(ctx, purpose)
	for tries := 0; err != nil && tries < 2 && ctx.Err() == nil; tries++ { // one that answered may be about to stop
		if err := n.CheckClock(n.now()); errors.Is(err, fs.ErrNotExist) {
			return nil, nodeFault(&ownnode.Damage{Problem: "files are missing in " + string(n.Dir)})
		} else if err != nil {
			return nil, nodeFault(err)
		}
		if err := n.Do(ctx, "run"); err != nil {
			return nil, err
		}
		conn, err = n.Connect(ctx, purpose)
	}
	return conn, nodeFault(err)
}

// Do starts a step of custodyd on the folder, and returns its outcome. The process may go on after that.
func (n *OwnNode) Do(ctx context.Context, step string, args ...string) error {
	program, err := nodeprogram.Path()
	if err != nil {
		return nodeFault(err)
	}
	process := exec.Command(program, append([]string{"self-kept", step, "--", string(n.Dir)}, args...)...)
	process.Dir = filepath.Dir(program) // Windows cannot rename or delete a process's current folder
	process.SysProcAttr = detached()
	output, err := process.StdoutPipe()
	if err == nil {
		err = process.Start()
	}
	if err != nil {
		return nodeFault(err)
	}
	outcome := make(chan error, 1)
	go func() {
		outcome <- ownnode.ReadOutcome(output)
		_ = process.Wait() // a caller that lives long leaves no zombie
	}()
	select {
	case err := <-outcome:
		return nodeFault(err)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// ReadNodeOutcome is ownnode.ReadOutcome with the code of the cause.
func ReadNodeOutcome(r io.Reader) error { return nodeFault(ownnode.ReadOutcome(r)) }

func nodeFault(err error) error {
	_, jumped := errors.AsType[*ownnode.ClockJump](err)
	_, isAhead := errors.AsType[*ownnode.DatedAhead](err)
	_, isDamage := errors.AsType[*ownnode.Damage](err)
	switch {
	case err == nil:
		return nil
	case isAhead: // only a restore reports it
		return (&fault.Error{Code: DatedAhead, Err: err}).With("variant", "restore")
	case jumped:
		return &fault.Error{Code: ClockJumped, Err: err}
	case errors.Is(err, ownnode.ErrDiskFull):
		return &fault.Error{Code: NoRoom, Err: err}
	case isDamage:
		return fault.New(RecordsDamaged, "", "your records on this computer cannot be opened: %v", err)
	}
	return fault.New(RecordsClosed, "", "your records on this computer cannot be opened: %v", err)
}

// NodeFault returns the reason why an OwnNode does not run, if err has one, or else nil.
func NodeFault(err error) *fault.Error {
	for {
		typed, ok := errors.AsType[*fault.Error](err)
		if !ok || slices.Contains([]fault.Code{ClockJumped, NoRoom, RecordsDamaged, RecordsClosed}, typed.Code) {
			return typed
		}
		err = typed.Err
	}
}

// CheckToday compares the date that a person has typed with the clock.
func (a *Account) CheckToday(typed string) error {
	if _, err := time.Parse(time.DateOnly, typed); err != nil {
		return fault.New(fault.Invalid, "today", "%.40q is not a date; write year, month and day, such as 2026-03-01", typed)
	}
	if clock := a.Now().Format(time.DateOnly); typed != clock {
		return fault.New(fault.Invalid, "today", "this computer's clock says %s, not %s; set its date, and try again", clock, typed)
	}
	return nil
}

// ConfirmToday lets the own node run after a ClockJumped, if the typed date is the clock's.
func (a *Account) ConfirmToday(typed string) error {
	n := a.OwnNode()
	if n == nil {
		return fault.New(fault.Invalid, "today", "only a shop that keeps its records alone confirms the date")
	}
	if err := a.CheckToday(typed); err != nil {
		return err
	}
	return n.NoteTime(a.Now())
}

// NotAfter returns client.AuthorConfig.NotAfter for a ledger.
func NotAfter(c *client.Client) time.Duration {
	if selfkept.Is(c.Genesis().Name) {
		return ownnode.NotAfter
	}
	return ledger.NotAfterDefault
}

// clientConfig has no login, since whoever can connect can read the node's files too. It remembers no final size,
// since a restored copy of the ledger may be on the same computer.
func (n *OwnNode) clientConfig(usual client.Config) client.Config {
	return client.Config{
		Genesis: usual.Genesis, Patience: usual.Patience, UserAgent: usual.UserAgent, Warn: usual.Warn,
		Dial: func(ctx context.Context) (net.Conn, error) { return n.Dial(ctx, ownnode.Calls) },
	}
}
