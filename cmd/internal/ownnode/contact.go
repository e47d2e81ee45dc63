package ownnode

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"github.com/custodyledger/custodyledger/node/keyfile"
)

const greetingTimeout = 3 * time.Second

// Purpose says what a connection is for.
type Purpose byte

// The purposes of connections.
const (
	Calls    Purpose = 'c' // gRPC over TLS follows
	Snapshot Purpose = 's' // the node fills SnapshotFolder, and writes an outcome
)

// Contact is the way to one run of a node. A caller sends Knock and a Purpose, and the node replies with Answer.
type Contact struct {
	Port   int    `json:"port"`
	Knock  string `json:"knock"`
	Answer string `json:"answer"`
}

var errStranger = errors.New("the other side does not know the secret")

// NewContact returns a contact with new secrets.
func NewContact(port int) Contact { return Contact{port, rand.Text(), rand.Text()} }

// Publish lets the folder's owner connect.
func (d Dir) Publish(c Contact) error {
	text, err := json.Marshal(c)
	if err != nil {
		return err
	}
	return keyfile.Write(d.Path(ContactFile), text, 0o600)
}

// Admit is the node's side of the greeting. It sends nothing to a stranger.
func (c Contact) Admit(conn net.Conn) (Purpose, error) {
	if err := expect(conn, c.Knock); err != nil {
		return 0, err
	}
	var purpose [1]byte
	if _, err := io.ReadFull(conn, purpose[:]); err != nil {
		return 0, err
	}
	_, err := io.WriteString(conn, c.Answer)
	if err != nil {
		return Purpose(purpose[0]), err
	}
	return Purpose(purpose[0]), conn.SetDeadline(time.Time{})
}

// Connect returns a connection to the running node. It does not start one.
func (d Dir) Connect(ctx context.Context, purpose Purpose) (net.Conn, error) {
	if !d.Running() { // after a crash, the port may be another program's
		return nil, errors.New("custodyd has stopped")
	}
	var c Contact
	text, err := os.ReadFile(d.Path(ContactFile))
	if err := cmp.Or(err, json.Unmarshal(text, &c)); err != nil {
		return nil, err
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", fmt.Sprint("127.0.0.1:", c.Port))
	if err != nil {
		return nil, err
	}
	_, err = conn.Write(append([]byte(c.Knock), byte(purpose)))
	if err == nil {
		err = expect(conn, c.Answer)
	}
	if err == nil {
		err = conn.SetDeadline(time.Time{})
	}
	if err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// expect reads a secret. It leaves a deadline set.
func expect(conn net.Conn, secret string) error {
	if err := conn.SetDeadline(time.Now().Add(greetingTimeout)); err != nil {
		return err
	}
	got := make([]byte, len(secret))
	if _, err := io.ReadFull(conn, got); err != nil {
		return err
	}
	if subtle.ConstantTimeCompare(got, []byte(secret)) != 1 {
		return errStranger
	}
	return nil
}
