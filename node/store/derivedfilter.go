package store

import (
	"bytes"
	"crypto/sha256"

	"github.com/cockroachdb/pebble/v2"
)

const (
	// subjectBytes is the length of a key's prefix and id.
	subjectBytes = 1 + itemBytes
	// subjectsExpected take 4 MiB. With ten times as many the filter is of little use, and still never wrong.
	subjectsExpected = 2 << 20
	// subjectsStep is the number of stored keys that one Follow loads into the filter.
	subjectsStep = 8192
)

// subjectFilter spares a Derived's writer most lookups and scans that would find nothing. It loads the stored keys in
// steps, so that opening takes no longer as the ledger grows. Items are left out, since those asked for exist.
type subjectFilter struct {
	bloom blockedBloom
	next  []byte // every stored key below it is in the filter
}

func hasSubject(key []byte) bool { return len(key) >= subjectBytes && key[0] != prefixItem }

func (f *subjectFilter) put(key []byte) {
	if hasSubject(key) {
		f.bloom.put(sha256.Sum256(key[:subjectBytes]))
	}
}

// lacks reports whether it is certain that no key has a prefix.
func (f *subjectFilter) lacks(prefix []byte) bool {
	if !hasSubject(prefix) {
		return false
	}
	subject := prefix[:subjectBytes]
	loaded := bytes.Compare(subject, f.next[:min(len(f.next), subjectBytes)]) < 0
	return loaded && !f.bloom.may(sha256.Sum256(subject))
}

// load reads so many more of the stored keys. It must be called before the other methods.
func (f *subjectFilter) load(db pebble.Reader, count int) error {
	if f.bloom == nil {
		f.bloom = newBlockedBloom(subjectsExpected)
	}
	end := []byte{0xff}
	if bytes.Equal(f.next, end) {
		return nil
	}
	next, err := reading{from: db}.scanKeys(f.next, end, count, "the index", f.put)
	if err == nil {
		f.next = next
	}
	return err
}

// pending is a batch on top of a Derived. It implements Table.
type pending struct {
	batch  *pebble.Batch
	filter *subjectFilter
}

func (p *pending) set(key, value []byte) error {
	p.filter.put(key)
	return p.batch.Set(key, value, nil)
}

func (p *pending) Get(key []byte) ([]byte, error) {
	if p.filter.lacks(key) {
		return nil, nil
	}
	return table{p.batch}.Get(key)
}

func (p *pending) Scan(prefix []byte, use func(key, value []byte) (bool, error)) error {
	if p.filter.lacks(prefix) {
		return nil
	}
	return table{p.batch}.Scan(prefix, use)
}
