package book

import (
	"context"
	"database/sql"
	"sync"
	"time"
)

// holdTime is how long reads share one lock. Another program's write waits that long at most.
const holdTime = 5 * time.Millisecond

// readHold keeps the file's shared lock from one query to the next. Taking that lock costs eight system calls, which is
// more than most queries do. Nobody can write under the lock, so each read still sees the latest commit.
type readHold struct {
	mu    sync.Mutex
	users int       // guarded by mu
	conn  *sql.Conn // guarded by mu; in a transaction that only reads, or nil
}

// HoldReads makes queries cheaper until release is called. It is for work that sends thousands of small ones.
func (b *Book) HoldReads() (release func()) {
	h := &b.hold
	h.mu.Lock()
	defer h.mu.Unlock()
	h.users++
	return func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.users--
		h.end()
	}
}

// query runs a query. The caller closes the rows, and then calls done, even after an error.
func (h *readHold) query(db *sql.DB, query string, args []any) (_ *sql.Rows, done func(), err error) {
	h.mu.Lock()
	if h.users == 0 {
		h.mu.Unlock()
		rows, err := db.Query(query, args...)
		return rows, func() {}, err
	}
	if err := h.begin(db); err != nil {
		return nil, h.mu.Unlock, err
	}
	rows, err := h.conn.QueryContext(context.Background(), query, args...)
	return rows, h.mu.Unlock, err
}

func (h *readHold) begin(db *sql.DB) (err error) {
	if h.conn != nil {
		return nil
	}
	if h.conn, err = db.Conn(context.Background()); err != nil {
		return err
	}
	time.AfterFunc(holdTime, h.interrupt)
	_, err = h.conn.ExecContext(context.Background(), `BEGIN DEFERRED`)
	return err
}

// interrupt gives up the lock and the connection. The next query takes them again.
func (h *readHold) interrupt() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.end()
}

func (h *readHold) end() {
	if h.conn != nil {
		_, _ = h.conn.ExecContext(context.Background(), `ROLLBACK`) // it fails only if an error has ended the transaction
		_ = h.conn.Close()
		h.conn = nil
	}
}
