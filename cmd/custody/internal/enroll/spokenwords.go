package enroll

import (
	"crypto/sha256"
	_ "embed"
	"encoding/binary"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/ledger"
)

// This file makes four words of a hash, for two people who compare it by telephone.
//
// Each word stands for 11 bits. The words are the English list of BIP-39 by Marek Palatinus,
// Pavol Rusnak, Aaron Voisine and Sean Bowe (MIT License): 2,048
// short words that already differ in their first four letters.
//
// Four words are 44 bits, which is enough only where nobody can try inputs until the words
// fit; package joining says how that is prevented.

const (
	spokenWordsCount = 4
	wordBits         = 11
	// distinct is how many letters tell every word from the others.
	distinct = 4
)

//go:embed english.txt
var english string

var wordList = strings.Fields(english)

// SpokenWords gives the words of a hash, with spaces between.
func SpokenWords(hash [sha256.Size]byte) string {
	bits := binary.BigEndian.Uint64(hash[:])
	said := make([]string, spokenWordsCount)
	for i := range said {
		said[i] = wordList[bits>>(64-wordBits)]
		bits <<= wordBits
	}
	return strings.Join(said, " ")
}

// SameWords tells whether somebody typed the words, in their order. Capitals and what stands
// between the words do not count, and the first four letters of a word are enough.
func SameWords(words, typed string) bool {
	want, got := strings.Fields(words), strings.FieldsFunc(strings.ToLower(typed), func(r rune) bool { return !unicode.IsLetter(r) })
	if len(want) != len(got) {
		return false
	}
	for i := range want {
		if got[i] != want[i] && (len(got[i]) < distinct || !strings.HasPrefix(want[i], got[i])) {
			return false
		}
	}
	return true
}

// PartyWords gives eight words for a party id. Anybody can try out ids, so four would be too few.
func PartyWords(id ledger.PartyID) string {
	var first, second [sha256.Size]byte
	copy(first[:], id[:])
	copy(second[:], id[len(id)/2:])
	return SpokenWords(first) + " " + SpokenWords(second)
}
