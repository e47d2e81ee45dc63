package simulation

import (
	"math"
	"sync"
	"sync/atomic"

	"github.com/anishathalye/porcupine"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/audit"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/node/store"
)

// history is what clients were told and what nodes applied and signed. It is safe for
// concurrent use.
type history struct {
	violation func(format string, args ...any)
	clock     atomic.Int64 // orders what happens at one instant of virtual time

	mu      sync.Mutex
	writes  map[ledger.EventID]*write
	states  map[uint64]state          // by raft index
	entries [][]byte                  // the ledger as far as it was checked
	reads   []porcupine.Operation     // since the last check
	heads   map[audit.TreeHead]string // read or signed since the last check, and by whom
}

// write is all attempts to record one event.
type write struct {
	called, returned int64 // the first attempt and the first acknowledgement
	notRefused       int   // attempts that may have had an effect
	receipt          ledger.Receipt
	index            uint64 // where a check found it
}

// state is what every node has after a raft entry.
type state struct {
	term uint64
	head audit.TreeHead
}

func newHistory(violation func(string, ...any)) *history {
	return &history{violation: violation, writes: map[ledger.EventID]*write{}, states: map[uint64]state{}, heads: map[audit.TreeHead]string{}}
}

func (h *history) tick() int64 { return h.clock.Add(1) }

func (h *history) sent(id ledger.EventID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.writes[id] == nil {
		h.writes[id] = &write{called: h.tick(), returned: math.MaxInt64}
	}
	h.writes[id].notRefused++
}

func (h *history) refused(id ledger.EventID) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.writes[id].notRefused--
}

func (h *history) acknowledged(id ledger.EventID, receipt ledger.Receipt) {
	h.mu.Lock()
	defer h.mu.Unlock()
	w := h.writes[id]
	if receipt.Duplicate = false; w.receipt.Index > 0 && w.receipt != receipt {
		h.violation("exactly once: event %v has receipts for entries %d and %d", id, w.receipt.Index, receipt.Index)
	}
	w.receipt, w.returned = receipt, min(w.returned, h.tick())
}

func (h *history) read(called int64, size uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.reads = append(h.reads, porcupine.Operation{Call: called, Return: h.tick(), Input: uint64(0), Output: size})
}

func (h *history) sawHead(who string, size uint64, root merkle.Hash) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.heads[audit.TreeHead{Size: size, Root: root}] = who
}

func (h *history) applied(node string, at ledger.Position, head audit.TreeHead) {
	h.mu.Lock()
	defer h.mu.Unlock()
	now := state{at.Term, head}
	if before, ok := h.states[at.Index]; ok && before != now {
		h.violation("one order: after raft entry %d, %s has %+v, and there was %+v before", at.Index, node, now, before)
	}
	h.states[at.Index] = now
}

// check compares the history with a ledger that has everything acknowledged so far. No
// client may be running.
func (h *history) check(snapshot *store.Snapshot) {
	h.mu.Lock()
	defer h.mu.Unlock()
	entries, from := entriesOf(snapshot), max(1, len(h.entries))
	if len(entries) < from || !agree(entries, h.entries) {
		h.violation("one order: the first %d entries have changed", from)
		return
	}
	h.entries = entries
	operations := append(h.checkWrites(from), h.reads...)
	if h.reads = nil; !porcupine.CheckOperations(growingLog(uint64(from)), operations) {
		h.violation("linearizability: no order explains the reads and writes from entry %d on", from)
	}
	for head, who := range h.heads {
		if head.Size > snapshot.Size() {
			continue // signed after the snapshot; left for the next check
		}
		if root := must(merkle.RootAt(snapshot, head.Size)); root != head.Root {
			h.violation("%s had root %v at size %d, the ledger has %v", who, head.Root, head.Size, root)
		}
		delete(h.heads, head)
	}
}

// checkWrites returns the writes that took effect from an entry on. Those whose outcome
// stayed unknown never return.
func (h *history) checkWrites(from int) (operations []porcupine.Operation) {
	for index := uint64(from); index < uint64(len(h.entries)); index++ {
		entry := must(ledger.DecodeEntry(h.entries[index]))
		switch w := h.writes[entry.Signed.ID()]; {
		case !entry.Kind.HasEvent(): // the nodes add it, at any time
			operations = append(operations, porcupine.Operation{Return: math.MaxInt64, Input: uint64(1), Output: index})
		case w == nil || w.notRefused == 0:
			h.violation("refusals: entry %d is an event that was refused or never sent", index)
		case w.index > 0:
			h.violation("exactly once: entries %d and %d are the same event", w.index, index)
		default:
			w.index = index
			operations = append(operations, porcupine.Operation{Call: w.called, Return: w.returned, Input: uint64(1), Output: index})
		}
	}
	for id, w := range h.writes {
		if w.receipt.Index > 0 && w.receipt.Index != w.index {
			h.violation("exactly once: event %v was acknowledged as entry %d and is not there", id, w.receipt.Index)
		}
	}
	return operations
}

// growingLog models the ledger by its size. An operation's input is how many entries it
// appends, and its output the size that it found.
func growingLog(size uint64) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return size },
		Step: func(size, appended, found any) (bool, any) { return size == found, size.(uint64) + appended.(uint64) },
	}
}
