package store

import (
	"crypto/sha256"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/rules"
)

// reportsExpected sizes the filter of items with a filed report. More of them make it slower, never wrong.
const reportsExpected = 1 << 20

// theftIndex finds stolen goods by their numbers. It lives in memory, so the stored format stays the same.
// Writers only mark items; readers index them before a lookup. It is safe for concurrent use.
type theftIndex struct {
	updating  sync.Mutex  // serializes updates; no writer takes it
	scanned   atomic.Bool // what was stored before Open is marked
	histories sync.Map    // ledger.ItemID to *numberHistory, for long histories

	mu       sync.RWMutex                   // guards the rest; never held during a read from disk
	pending  map[ledger.ItemID]uint64       // items to index, each with its last entry
	numbers  map[ledger.ItemID][]itemNumber // of goods that are or were stolen
	items    map[numberKey][]ledger.ItemID  // the reverse, append-only
	reported blockedBloom                   // items with a filed report; nil before the first
}

// mark must be called before changes are committed.
func (t *theftIndex) mark(c rules.Changes) {
	for _, a := range c.Attestations {
		t.markReport(a)
	}
	for i := range c.Items {
		// The numbers of a stone can change while the piece around it is stolen.
		if item := &c.Items[i]; item.Stolen || len(c.Attestations)+len(c.Claims) > 0 && item.Set() {
			t.markItem(item)
		}
	}
}

func (t *theftIndex) markItem(item *rules.Item) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.pending == nil {
		t.pending = map[ledger.ItemID]uint64{}
		t.numbers = map[ledger.ItemID][]itemNumber{}
		t.items = map[numberKey][]ledger.ItemID{}
	}
	t.pending[item.ID] = max(t.pending[item.ID], item.LastIndex)
}

func (t *theftIndex) markReport(a rules.Attestation) {
	if !isReport(a.Kind) {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.reported == nil {
		t.reported = newBlockedBloom(reportsExpected)
	}
	t.reported.put(sha256.Sum256(a.Item[:]))
}

// IndexThefts does ahead of time what the next lookup of a stolen number would wait for. The first call reads
// every item. A failure is left for that lookup to report.
func (s *Store) IndexThefts() {
	if s.thefts.current() {
		return
	}
	snapshot := s.Snapshot()
	defer snapshot.Close()
	_ = s.thefts.update(snapshot)
}

func (t *theftIndex) current() bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.scanned.Load() && len(t.pending) == 0
}

// update makes the index complete for a snapshot.
func (t *theftIndex) update(s *Snapshot) error {
	if t.current() {
		return nil
	}
	t.updating.Lock()
	defer t.updating.Unlock()
	if !t.scanned.Load() {
		if err := t.scan(s); err != nil {
			return err
		}
		t.scanned.Store(true)
	}
	t.mu.RLock()
	pending := maps.Clone(t.pending)
	t.mu.RUnlock()
	for id, last := range pending {
		if err := t.index(s, id); err != nil {
			return err
		}
		t.mu.Lock()
		if last < s.Size() && t.pending[id] == last {
			delete(t.pending, id)
		}
		t.mu.Unlock()
	}
	return nil
}

func (t *theftIndex) scan(s *Snapshot) error {
	err := s.scan([]byte{prefixItem}, []byte{prefixItem + 1}, "items", func(key, value []byte) (bool, error) {
		if !hasMoreFlags(value) {
			return true, nil
		}
		item, err := decodeItem(ledger.ItemID(key[1:]), value)
		if err != nil {
			return false, corrupt(err, "item %s", item.ID)
		}
		if item.Stolen {
			t.markItem(&item)
		}
		return true, nil
	})
	if err != nil {
		return err
	}
	prefix := []byte{prefixAttestation}
	return s.scan(prefix, after(prefix), "attestations", func(key, value []byte) (bool, error) {
		a, err := decodeAttestation(ledger.EventID(key[1:]), value)
		if err != nil {
			return false, corrupt(err, "an attestation")
		}
		t.markReport(a)
		return true, nil
	})
}

// index records the numbers of an item and its parts, if it is stolen.
func (t *theftIndex) index(s *Snapshot, id ledger.ItemID) error {
	item, ok := s.Item(id)
	if !ok {
		return s.Err()
	}
	if piece, err := s.outermost(id); err != nil || !piece.Stolen {
		return err
	}
	for _, part := range s.withParts(item) {
		numbers, err := s.numbers(part)
		if err != nil {
			return err
		}
		t.mu.Lock()
		t.numbers[part.ID] = numbers
		for _, n := range numbers {
			if key := numberKeyOf(n.OutsideID); !slices.Contains(t.items[key], part.ID) {
				t.items[key] = append(t.items[key], part.ID)
			}
		}
		t.mu.Unlock()
	}
	return s.Err()
}

func (t *theftIndex) empty() bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return len(t.items) == 0
}

// mayMatch is false only if no number of an item with these outside ids is in the index.
func (t *theftIndex) mayMatch(item ledger.ItemID, ids []rules.OutsideID) bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.reported != nil && t.reported.may(sha256.Sum256(item[:])) ||
		slices.ContainsFunc(ids, func(id rules.OutsideID) bool { return t.items[numberKeyOf(id)] != nil })
}

// find returns a stolen item that had a number before an entry.
func (t *theftIndex) find(s *Snapshot, id rules.OutsideID, before uint64) (ledger.ItemID, bool, error) {
	t.mu.RLock()
	candidates := t.items[numberKeyOf(id)]
	t.mu.RUnlock()
	for _, item := range candidates {
		t.mu.RLock()
		numbers := t.numbers[item]
		t.mu.RUnlock()
		if firstUse(numbers, id) >= before {
			continue
		}
		if piece, err := s.outermost(item); err != nil || piece.Stolen {
			return item, err == nil, err
		}
	}
	return ledger.ItemID{}, false, nil
}

// StolenWith returns an item that has a number and is reported stolen, alone or in a piece. Reports,
// inscriptions and filed reports count alike.
func (s *Snapshot) StolenWith(id rules.OutsideID) (item ledger.ItemID, found bool, err error) {
	if err := s.store.thefts.update(s); err != nil {
		return item, false, err
	}
	return s.store.thefts.find(s, id, s.Size())
}

// StolenNumbers returns the numbers of an item and its parts that stolen goods had first. A later claim does not
// count, or a rival could copy a number and report the copy stolen.
func (s *Snapshot) StolenNumbers(item rules.Item) ([]rules.OutsideID, error) {
	t := &s.store.thefts
	if err := t.update(s); err != nil || t.empty() {
		return nil, err
	}
	var stolen []rules.OutsideID
	for _, part := range s.withParts(item) {
		if !t.mayMatch(part.ID, s.Claims(part.ID)) {
			continue
		}
		numbers, err := s.numbers(part)
		if err != nil {
			return nil, err
		}
		seen := map[numberKey][]itemNumber{}
		for _, n := range numbers {
			key := numberKeyOf(n.OutsideID)
			if firstUse(seen[key], n.OutsideID) != ledger.NoLink {
				continue
			}
			seen[key] = append(seen[key], n)
			_, found, err := t.find(s, n.OutsideID, n.since)
			if err != nil {
				return nil, err
			}
			if found {
				stolen = append(stolen, n.OutsideID)
			}
		}
	}
	return stolen, s.Err()
}
