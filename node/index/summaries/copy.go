package summaries

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/index/advisories"
)

// Copy is an auditor's verified log, in memory. It implements Log and store.Log.
type Copy struct {
	genesis    *ledger.Genesis
	id         ledger.LedgerID
	entries    [][]byte
	items      map[ledger.ItemID][]uint64
	governance []uint64
}

// NewCopy returns the log that a genesis file founds.
func NewCopy(file []byte) (*Copy, error) {
	genesis, err := ledger.DecodeGenesis(file)
	if err != nil {
		return nil, err
	}
	first, err := genesis.Entry(file).Encode()
	return &Copy{genesis: genesis, id: ledger.GenesisID(file), entries: [][]byte{first}, items: map[ledger.ItemID][]uint64{}}, err
}

// Append adds the next entries.
func (c *Copy) Append(entries ...[]byte) error {
	for _, raw := range entries {
		entry, err := ledger.DecodeEntry(raw)
		switch {
		case err != nil:
			return err
		case entry.Index != c.Size():
			return fmt.Errorf("entry %d after %d entries", entry.Index, c.Size())
		case entry.Kind.Governs():
			c.governance = append(c.governance, entry.Index)
		default:
			applied, err := decode(raw)
			if err != nil {
				return err
			}
			for _, id := range applied.Event.Touches() {
				c.items[id] = append(c.items[id], entry.Index)
			}
		}
		c.entries = append(c.entries, raw)
	}
	return nil
}

// Size returns the number of entries.
func (c *Copy) Size() uint64 { return uint64(len(c.entries)) }

// Entry returns an entry below Size.
func (c *Copy) Entry(index uint64) ([]byte, error) { return c.entries[index], nil }

// Entries calls use with the entries in [from, to).
func (c *Copy) Entries(from, to uint64, use func(uint64, []byte) error) (err error) {
	for ; from < to && err == nil; from++ {
		err = use(from, c.entries[from])
	}
	return err
}

// ItemEntries calls use with the entries on an item from an index on, until it returns false.
func (c *Copy) ItemEntries(item ledger.ItemID, from uint64, use func(uint64, []byte) (bool, error)) error {
	first, _ := slices.BinarySearch(c.items[item], from)
	for _, index := range c.items[item][first:] {
		if more, err := use(index, c.entries[index]); !more || err != nil {
			return err
		}
	}
	return nil
}

// GovernanceEntries returns the entries below size whose kind governs.
func (c *Copy) GovernanceEntries(size uint64) ([]uint64, error) {
	n, _ := slices.BinarySearch(c.governance, size)
	return c.governance[:n:n], nil
}

// Recompute returns the summary for the version, subject and size of each head, with the log's own root and time.
func (c *Copy) Recompute(ctx context.Context, heads []signed.Head) ([]contract.Recomputed, error) {
	index, err := advisories.Open(advisories.Config{Genesis: c.genesis, Ledger: c.id}, c)
	if err != nil {
		return nil, err
	}
	defer index.Close()
	bySize := map[uint64][]int{}
	for i, head := range heads {
		if head.Size == 0 || head.Size > c.Size() {
			return nil, fmt.Errorf("a summary is of %d entries, and the log has %d", head.Size, c.Size())
		}
		bySize[head.Size] = append(bySize[head.Size], i)
	}
	results := make([]contract.Recomputed, len(heads))
	var tree merkle.Frontier
	for _, size := range slices.Sorted(maps.Keys(bySize)) {
		for _, entry := range c.entries[tree.Size():size] {
			tree.Append(merkle.LeafHash(entry), nil)
		}
		last, err := ledger.DecodeEntry(c.entries[size-1])
		for err == nil && index.Size() < size {
			err = index.Advance(ctx, c)
		}
		if err != nil {
			return nil, err
		}
		head := signed.Head{Ledger: c.id, Size: size, Root: tree.Root(), At: last.RecordedAt}
		err = index.Read(ctx, c, size, func(view *advisories.View) error {
			for head.Version = signed.Version; head.Version <= signed.VersionNewest; head.Version++ {
				positions := slices.DeleteFunc(slices.Clone(bySize[size]), func(i int) bool { return max(heads[i].Version, 1) != head.Version })
				source := Source{Genesis: c.genesis, Log: c, View: view, Head: head}
				if len(positions) == 0 {
					continue
				}
				if err := source.recompute(ctx, heads, positions, results); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return results, nil
}

// recompute fills in the results at some positions. It halves a batch that is too large or has made-up goods.
func (s Source) recompute(ctx context.Context, heads []signed.Head, positions []int, results []contract.Recomputed) error {
	var subjects []signed.Subject
	for _, i := range positions {
		subjects = append(subjects, heads[i].Subject)
	}
	payloads, err := s.Payloads(ctx, subjects)
	missing := errors.Is(err, provenance.ErrNoSubject)
	if half := len(positions) / 2; half > 0 && (missing || errors.Is(err, bundle.ErrTooLarge)) {
		return errors.Join(s.recompute(ctx, heads, positions[:half], results), s.recompute(ctx, heads, positions[half:], results))
	}
	if missing {
		return nil
	}
	for n, payload := range payloads {
		results[positions[n]].Payload = payload
	}
	return err
}
