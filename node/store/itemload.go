package store

import "github.com/custodyledger/custodyledger/ledger"

// loadStep is about how many stored items one call of LoadItems reads.
const loadStep = 1 << 13

// LoadItems reads some more of the items that were stored before Open into the cache, as far as
// it has room: a scan costs far less than a lookup for each. Writes go on meanwhile. Its
// owner calls it a few times a second, one call at a time. What cannot be read is left to lookups.
func (s *Store) LoadItems() {
	for read := 0; read < loadStep && s.loadedShards < itemShards; s.loadedShards++ {
		read += s.loadShard(byte(s.loadedShards))
	}
}

// loadShard reads the items whose ids begin with a byte, and says how many.
func (s *Store) loadShard(first byte) (read int) {
	// Between two batches, so that each is in the snapshot or noted as a change.
	s.writing.Lock()
	load := s.items.cache.beginLoad(first)
	snapshot := s.Snapshot()
	s.writing.Unlock()
	defer load.end()
	defer snapshot.Close()
	prefix := []byte{prefixItem, first}
	_ = snapshot.scan(prefix, after(prefix), "items", func(key, value []byte) (bool, error) {
		if len(key) != 1+itemBytes {
			return false, nil
		}
		read++
		id := ledger.ItemID(key[1:])
		if _, err := decodeItem(id, value); err != nil { // pack trusts the form
			return false, err
		}
		var buffer [unpackedBytesMax]byte
		return load.put(id, s.items.pack(buffer[:0], value)), nil
	})
	return read
}

// shardLoad fills the free room of a shard from a snapshot, while batches go on changing it.
type shardLoad struct {
	shard   *itemShard
	setsMax int
}

// beginLoad must be called between two batches, before the snapshot is taken.
func (c *itemCache) beginLoad(first byte) shardLoad {
	shard := &c.shards[first]
	shard.mu.Lock()
	defer shard.mu.Unlock()
	shard.newer = map[ledger.ItemID]bool{}
	return shardLoad{shard, c.setsMax}
}

// put takes an item of the snapshot unless it has changed since. It says whether there is room
// for more: the last eighth stays free, so that what is in use is hardly ever pushed out.
func (l shardLoad) put(id ledger.ItemID, value []byte) (more bool) {
	l.shard.mu.Lock()
	defer l.shard.mu.Unlock()
	if l.shard.count >= l.setsMax*itemWays*7/8 {
		return false
	}
	if !l.shard.newer[id] {
		l.shard.put(id, value, l.setsMax)
	}
	return true
}

func (l shardLoad) end() {
	l.shard.mu.Lock()
	defer l.shard.mu.Unlock()
	l.shard.newer = nil
}
