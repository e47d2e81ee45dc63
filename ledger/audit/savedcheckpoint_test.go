package audit

import (
	"bytes"
	"encoding/binary"
	"testing"

	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/merkle"
)

// savedAt returns the saved checkpoint of a tree. Its signature is made up.
func savedAt(tree *edge) *SavedCheckpoint {
	head := checkpoint.Checkpoint{Origin: "ledger.example.org/trade", Size: tree.tree.Size(), Root: tree.tree.Root()}
	key := checkpoint.Key{Name: head.Origin, Type: checkpoint.LogKey, Public: seeded("log").Public()}
	note := &checkpoint.Note{Checkpoint: head, Signatures: []checkpoint.Signature{key.Sign(seeded("log"), head, 0)}}
	return (&State{memory: memory{final: note, tree: tree}}).SavedCheckpoint()
}

func grow(tree *edge) merkle.Hash {
	leaf := merkle.LeafHash(binary.BigEndian.AppendUint64(nil, tree.tree.Size()))
	tree.append(leaf)
	return leaf
}

// Also where tiles of one or two levels end, a saved checkpoint proves its last leaf, and knows only true heads.
func TestSavedCheckpointProvesItsLastLeaf(t *testing.T) {
	tree := new(edge)
	roots := map[uint64]merkle.Hash{}
	for size := uint64(1); size <= edgeRow*edgeRow+1; size++ {
		leaf := grow(tree)
		roots[size] = tree.tree.Root()
		nearEndOfTile := (size+1)%edgeRow <= 2 && (size < 3*edgeRow || size >= edgeRow*edgeRow-1)
		if size > 40 && !nearEndOfTile {
			continue
		}
		saved, err := ParseSavedCheckpoint(savedAt(tree.clone()).Encode())
		if err != nil {
			t.Fatalf("size %d: %v", size, err)
		}
		if err := merkle.VerifyInclusion(size-1, size, leaf, saved.proof, roots[size]); err != nil || saved.lastLeaf != leaf {
			t.Fatalf("size %d: leaf %s, %v", size, saved.lastLeaf, err)
		}
		for _, head := range saved.knownHeads() {
			if roots[head.Size] != head.Root {
				t.Fatalf("size %d: the head of size %d is wrong", size, head.Size)
			}
		}
	}
}

// A state file has no leaf of a complete tile. Its checkpoint is saved all the same.
func TestSavedCheckpointWithoutProof(t *testing.T) {
	tree := new(edge)
	for range edgeRow {
		grow(tree)
	}
	loaded := &edge{tree: tree.tree, rows: tree.rows}
	saved, err := ParseSavedCheckpoint(savedAt(loaded).Encode())
	if err != nil || len(saved.knownHeads()) != 1 || saved.TreeHead().Root != tree.tree.Root() {
		t.Fatalf("%+v, %v", saved, err)
	}
}

func exampleSavedCheckpoint() []byte {
	tree := new(edge)
	for range 7 {
		grow(tree)
	}
	return savedAt(tree).Encode()
}

// Damage must be an error about the file, and never a finding against the ledger.
func TestDamagedSavedCheckpointIsRefused(t *testing.T) {
	file := exampleSavedCheckpoint()
	for at := range file {
		changed := bytes.Clone(file)
		changed[at] ^= 1
		for _, damaged := range [][]byte{changed, file[:at]} {
			if _, err := ParseSavedCheckpoint(damaged); err == nil {
				t.Fatalf("damage at byte %d was accepted", at)
			}
		}
	}
}

func FuzzParseSavedCheckpoint(f *testing.F) {
	f.Add(exampleSavedCheckpoint())
	f.Fuzz(func(t *testing.T, file []byte) {
		saved, err := ParseSavedCheckpoint(file)
		if err != nil {
			return
		}
		if heads := saved.knownHeads(); !bytes.Equal(saved.Encode(), file) || heads[0].Size == 0 {
			t.Fatalf("accepted with the heads %v", heads)
		}
	})
}
