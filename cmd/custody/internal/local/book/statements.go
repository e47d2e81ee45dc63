package book

import (
	"context"
	"database/sql/driver"
	"errors"
	"io/fs"
	"os"
	"strings"

	"modernc.org/sqlite"

	"github.com/custodyledger/custodyledger/ledger/durable/filepin"
)

// statementsMax bounds the idle statements of a connection. The book has fewer distinct queries.
const statementsMax = 512

// cachingConnector opens connections that keep their prepared statements. Compiling a query, with the triggers that it
// fires, costs more than running it. Package sql cannot keep a statement that is first needed in a transaction.
type cachingConnector struct {
	driver.Connector
	path string
}

func (c cachingConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		if _, statErr := os.Stat(c.path); errors.Is(statErr, fs.ErrNotExist) {
			return nil, ErrMissing
		}
		return nil, err
	}
	cached := &cachingConn{sqliteConn: conn.(sqliteConn), idle: map[string]*cachedStmt{}}
	_ = cached.file.Pin(c.path) // a book in memory has no file
	return cached, nil
}

// sqliteConn leaves out the driver's Exec and Query, so that package sql prepares every statement.
type sqliteConn interface {
	driver.Conn
	driver.ConnBeginTx
	NewBackup(uri string) (*sqlite.Backup, error)
}

type sqliteStmt interface {
	driver.Stmt
	driver.StmtExecContext
	driver.StmtQueryContext
}

// cachingConn needs no lock: package sql uses a connection and its statements from one goroutine at a time.
type cachingConn struct {
	sqliteConn
	idle map[string]*cachedStmt // by query; a statement in use is not in it
	file filepin.Set
}

// ResetSession has package sql connect again if the book's file was moved, deleted or replaced, as its repair does. The
// old connection would read the old file, and would damage it by using the journal of the new one.
func (c *cachingConn) ResetSession(context.Context) error {
	if c.file.Check() != nil {
		return driver.ErrBadConn
	}
	return nil
}

func (c *cachingConn) Prepare(query string) (driver.Stmt, error) {
	if s := c.idle[query]; s != nil {
		delete(c.idle, query)
		return s, nil
	}
	s, err := c.sqliteConn.Prepare(query)
	if err != nil || strings.HasPrefix(query, "PRAGMA") { // some take effect when they are prepared
		return s, err
	}
	return &cachedStmt{s.(sqliteStmt), c, query}, nil
}

func (c *cachingConn) Close() error {
	for _, s := range c.idle {
		_ = s.sqliteStmt.Close() // it can only repeat the error of its last run
	}
	c.idle = nil
	return c.sqliteConn.Close()
}

// cachedStmt goes back to its connection when it is closed. SQLite compiles it again after a change of the schema.
type cachedStmt struct {
	sqliteStmt
	conn  *cachingConn
	query string
}

func (s *cachedStmt) Close() error {
	idle := s.conn.idle
	if idle == nil || idle[s.query] != nil || len(idle) == statementsMax {
		return s.sqliteStmt.Close()
	}
	idle[s.query] = s
	return nil
}
