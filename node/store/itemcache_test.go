package store

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"unsafe"

	"github.com/custodyledger/custodyledger/ledger"
)

// TestCachedItemsAreThoseOfTheReadersSize lets readers of old sizes ask and fill while items
// change, grow too large and are pushed out.
func TestCachedItemsAreThoseOfTheReadersSize(t *testing.T) {
	source := rand.NewChaCha8([32]byte{})
	random := rand.New(source)
	const sets = 2
	ids := make([]ledger.ItemID, 5*sets*itemWays) // more than the four shards that they fall into hold
	for i := range ids[1:] {                      // the last stays zero, as in a free slot
		source.Read(ids[i][:])
		ids[i][0], ids[i][1] = ids[i][0]%4, ids[i][1]%2
	}
	cache := newItemCache(int64(sets * 256 * itemSetBytes))
	ledgers := [][][]byte{make([][]byte, len(ids))} // by size, then by item
	hits := 0
	for range 3_000 {
		i, now := random.IntN(len(ids)), append([][]byte(nil), ledgers[len(ledgers)-1]...)
		now[i] = make([]byte, itemSlotBytes-8+random.IntN(10))
		source.Read(now[i])
		cache.change(ids[i], uint64(len(ledgers)), now[i])
		ledgers = append(ledgers, now)
		for range 20 {
			i, size := random.IntN(len(ids)), max(0, len(ledgers)-1-random.IntN(6))
			want := ledgers[size][i]
			switch got := cache.get(ids[i], uint64(size), new([itemSlotBytes]byte)); {
			case got == nil && want != nil:
				cache.keep(ids[i], uint64(size), want)
			case got != nil && (want == nil || !bytes.Equal(got, want)):
				t.Fatalf("item %d at size %d of %d is %x, expected %x", i, size, len(ledgers)-1, got, want)
			case got != nil:
				hits++
			}
		}
	}
	if hits < 10_000 {
		t.Errorf("only %d of 60,000 reads were answered", hits)
	}
}

func TestItemCacheGrowsToItsBoundAndKeepsWhatIsUsed(t *testing.T) {
	const bound = 8 << 20
	cache, source := newItemCache(bound), rand.NewChaCha8([32]byte{})
	taken := func() (n int) {
		for i := range cache.shards {
			n += len(cache.shards[i].sets) * int(unsafe.Sizeof(itemSet{}))
		}
		return n
	}
	used := ledger.ItemID{1}
	cache.keep(used, 1, []byte("used"))
	for n := range 200_000 {
		var id ledger.ItemID
		source.Read(id[:])
		cache.keep(id, 1, id[:])
		if cache.get(used, 1, new([itemSlotBytes]byte)) == nil {
			t.Fatalf("an item in use was forgotten after %d others", n)
		}
		if n == 1_000 && taken() > bound/8 {
			t.Errorf("%d items take %d bytes", n, taken())
		}
	}
	if taken() > bound || taken() < bound*9/10 {
		t.Errorf("a full cache takes %d bytes of %d", taken(), bound)
	}
}

// TestItemCacheKeepsWhatFitsIt: items that take nineteen twentieths of the cache hardly push each other out.
func TestItemCacheKeepsWhatFitsIt(t *testing.T) {
	const slots = 256 * 320
	cache, source := newItemCache(int64(slots*itemSetBytes/itemWays)), rand.NewChaCha8([32]byte{})
	ids := make([]ledger.ItemID, slots*19/20)
	for i := range ids {
		source.Read(ids[i][:])
		cache.keep(ids[i], 1, ids[i][:])
	}
	forgotten := 0
	for _, id := range ids {
		if cache.get(id, 1, new([itemSlotBytes]byte)) == nil {
			forgotten++
		}
	}
	if forgotten > len(ids)/100 {
		t.Errorf("%d of %d items were forgotten, expected one in a hundred at most", forgotten, len(ids))
	}
}

// TestLoadingBringsNoOldItemBack changes items after the snapshot of a load, so that the cache
// has them, has pushed them out, or cannot keep them.
func TestLoadingBringsNoOldItemBack(t *testing.T) {
	id, source := ledger.ItemID{0, 1}, rand.NewChaCha8([32]byte{})
	for name, c := range map[string]struct {
		now    []byte
		others int
	}{"kept": {[]byte("new"), 0}, "too large": {make([]byte, itemSlotBytes+1), 0}, "pushed out": {[]byte("new"), itemWays}} {
		cache := newItemCache(int64(4 * itemShards * itemSetBytes))
		load := cache.beginLoad(0)
		cache.change(id, 2, c.now)
		for range c.others { // of the same sets
			other := id
			source.Read(other[10:])
			cache.change(other, 2, []byte("other"))
		}
		if !load.put(id, []byte("old")) {
			t.Fatalf("%s: no room", name)
		}
		load.end()
		if got := cache.get(id, 2, new([itemSlotBytes]byte)); got != nil && !bytes.Equal(got, c.now) {
			t.Errorf("%s: the item is %q", name, got)
		}
	}
}

func TestLoadingLeavesWhatIsUsed(t *testing.T) {
	const sets = 64
	cache, source := newItemCache(int64(sets*itemShards*itemSetBytes)), rand.NewChaCha8([32]byte{})
	used := ledger.ItemID{0, 1}
	cache.keep(used, 1, []byte("used"))
	load := cache.beginLoad(0)
	defer load.end()
	for n, id := 0, (ledger.ItemID{}); load.put(id, id[:]); n++ {
		if source.Read(id[1:]); n > sets*itemWays {
			t.Fatalf("%d items were taken for %d slots", n, sets*itemWays)
		}
	}
	if cache.get(used, 1, new([itemSlotBytes]byte)) == nil {
		t.Error("the item that was in use was pushed out")
	}
}
