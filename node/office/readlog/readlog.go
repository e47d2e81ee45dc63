// Package readlog keeps a node's record of who read beyond their own trade.
//
// The record has one file for each day, and in that file one row for each reader and kind of read. More reading makes
// a row cover more, and never pushes a row out. Only the passing of days removes anything.
package readlog

import (
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// FlushEvery is how often the owner of a Log calls Flush, and so how much detail a crash can lose.
const FlushEvery = 5 * time.Second

// The kinds of readers. No reader can give itself a second identity within its kind.
const (
	Auditor         = "auditor"          // identified by its party, whichever key it uses
	Association     = "association"      // likewise
	Listed          = "reader"           // by its key in the node's list of readers
	Follower        = "follower"         // by its name
	ForeignFollower = "foreign-follower" // by the node that vouches for it
	Node            = "node"             // by its id
	Operator        = "operator"         // whoever can open the node's sockets
	Local           = "local"            // anybody on the node's machine, under local_reads
	Public          = "public"           // anybody, under open_reads
	others          = "others"           // the readers after the first readersMax of a day
)

// Reader is who reads.
type Reader struct{ Kind, ID, Name string }

// Read is one answer to a reader.
type Read struct {
	Reader   Reader
	What     string // a constant of the program, never the reader's text
	From, To uint64 // the entries [From, To), if the answer is a part of the log
	Subjects []string
}

// Log is safe for concurrent use. Note and Flush do nothing on a nil Log.
type Log struct {
	dir    string
	clock  func() time.Time
	logger *slog.Logger

	files   sync.Mutex // held while files are read or written; taken before mu
	failing bool       // guarded by files: the last Flush failed

	mu      sync.Mutex
	pending map[string]*day   // guarded by mu: the reads that no file has yet, by date
	flushed map[rowKey]string // guarded by mu: the last date on which a row's first read was flushed
}

type rowKey struct{ kind, id, what string }

// New returns the record in a folder, which is created when it is needed.
func New(dir string, clock func() time.Time, logger *slog.Logger) *Log {
	return &Log{dir: dir, clock: clock, logger: logger, pending: map[string]*day{}, flushed: map[rowKey]string{}}
}

// Note records a read, and is called before the answer is sent. The first read of a row is on disk when Note returns.
// If the disk fails, the read stays in memory and is served anyway, because audits matter most when nodes fail.
func (l *Log) Note(read Read) {
	if l == nil {
		return
	}
	now := l.clock()
	date := now.UTC().Format(time.DateOnly)
	nowMs := uint64(now.UnixMilli())

	l.mu.Lock()
	if l.pending[date] == nil {
		l.pending[date] = &day{}
	}
	r := l.pending[date].rowFor(read.Reader, read.What)
	addAnswers(r, 1, nowMs, nowMs)
	addRange(r, read.From, read.To)
	addSubjects(r, read.Subjects)
	key := rowKey{r.ReaderKind, r.Reader, r.What}
	isFirst := l.flushed[key] != date
	l.mu.Unlock()

	if isFirst {
		l.Flush()
		l.mu.Lock()
		l.flushed[key] = date
		l.mu.Unlock()
	}
}

// Flush writes the pending reads. After a failure, which it logs, the next Flush tries again.
func (l *Log) Flush() {
	if l == nil {
		return
	}
	l.files.Lock()
	defer l.files.Unlock()
	l.mu.Lock()
	taken := l.pending
	l.pending = map[string]*day{}
	l.mu.Unlock()

	var failure error
	for date, reads := range taken {
		if err := l.save(date, reads); err != nil {
			failure = errors.Join(failure, err)
			l.putBack(date, reads)
		}
	}
	if failure != nil && !l.failing {
		l.logger.Error("failed to save the record of reads; a restart would lose the latest reads", "error", failure)
	}
	l.failing = failure != nil
}

func (l *Log) putBack(date string, reads *day) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if later := l.pending[date]; later != nil {
		reads.merge(later)
	}
	l.pending[date] = reads
}

// Day returns the latest recorded day up to a date such as 2027-01-31, or the latest of all for "".
func (l *Log) Day(upTo string) (*custodyv1.ListReadsResponse, error) {
	l.files.Lock()
	defer l.files.Unlock()
	dates, err := l.savedDates()
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	dates = slices.AppendSeq(dates, maps.Keys(l.pending))
	l.mu.Unlock()
	slices.Sort(dates)
	dates = slices.DeleteFunc(slices.Compact(dates), func(date string) bool { return upTo != "" && date > upTo })

	response := &custodyv1.ListReadsResponse{Unsaved: l.failing}
	if len(dates) == 0 {
		return response, nil
	}
	response.Day = dates[len(dates)-1]
	if len(dates) > 1 {
		response.PreviousDay = dates[len(dates)-2]
	}
	reads, damaged, err := l.load(response.Day)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if pending := l.pending[response.Day]; pending != nil {
		reads.merge(pending)
	}
	response.Reads = reads.rows
	response.Damaged = damaged
	return response, nil
}
