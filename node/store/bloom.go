package store

import (
	"encoding/binary"
	"iter"
)

const (
	filterBitsEach   = 16
	filterProbes     = 6
	filterBlockWords = 8 // of one cache line, in which all bits of a hash lie
)

// blockedBloom is a Bloom filter of hashes in blocks of a cache line (Putze, Sanders and
// Singler, "Cache-, Hash- and Space-Efficient Bloom Filters", 2007).
type blockedBloom []uint64

func newBlockedBloom(expected int) blockedBloom {
	return make(blockedBloom, max(1, expected*filterBitsEach/64/filterBlockWords)*filterBlockWords)
}

func (f blockedBloom) put(hash [32]byte) {
	for word, bit := range f.bits(hash) {
		f[word] |= bit
	}
}

func (f blockedBloom) may(hash [32]byte) bool {
	for word, bit := range f.bits(hash) {
		if f[word]&bit == 0 {
			return false
		}
	}
	return true
}

// bits gives the words and masks of a hash: 8 of its bytes choose the block, then 9 bits each place in it.
func (f blockedBloom) bits(hash [32]byte) iter.Seq2[uint64, uint64] {
	return func(yield func(word, bit uint64) bool) {
		block := binary.BigEndian.Uint64(hash[:]) % uint64(len(f)/filterBlockWords) * filterBlockWords
		h := binary.BigEndian.Uint64(hash[8:])
		for range filterProbes {
			if !yield(block+h/64%filterBlockWords, 1<<(h%64)) {
				return
			}
			h >>= 9
		}
	}
}
