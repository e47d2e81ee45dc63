// Package nodekey reads and writes the signing keys in a node's identity folder: log.key,
// cosigner.key and statement.key, then log-2.key and so on for each change of keys. They
// are not encrypted, because a node starts while nobody watches. Older keys stay.
package nodekey

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/ledger/strict"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// What a key is used for.
const (
	Log       = "log"
	Cosigner  = "cosigner"
	Statement = "statement"
)

// PartFile, in the same folder, has the node's id and its first public keys.
const PartFile = "part.json"

const (
	format       = "custody-node-key/v1"
	fileBytesMax = 1 << 20
)

type file struct {
	Format string `json:"format"`
	Use    string `json:"use"`
	Kind   string `json:"kind"`
	Seed   string `json:"seed"`
}

// Add makes the next set of keys and puts their public halves into node. They are on
// disk on return.
func Add(dir string, random io.Reader, node *ledger.Node) error {
	newest, err := newestSet(dir)
	if err != nil {
		return err
	}
	public := map[string]*string{Log: &node.LogKey, Cosigner: &node.CosignerKey, Statement: &node.StatementKey}
	for _, use := range []string{Statement, Cosigner, Log} { // the log key completes a set
		key, err := sign.GenerateKey(random)
		if err != nil {
			return err
		}
		if err := write(pathOf(dir, use, newest+1), use, key); err != nil {
			return err
		}
		*public[use] = ledger.KeyText(key.Public())
	}
	return nil
}

// Read gives the first key of a use, which must have that public half, and all later ones.
func Read(dir, use, public string) (first sign.PrivateKey, later []sign.PrivateKey, err error) {
	if first, err = read(pathOf(dir, use, 1), use); err != nil {
		return first, nil, err
	}
	if ledger.KeyText(first.Public()) != public {
		return first, nil, fmt.Errorf("%s: is another key than the one in %s", pathOf(dir, use, 1), PartFile)
	}
	paths, err := filepath.Glob(filepath.Join(dir, use+"-*.key"))
	for _, path := range paths {
		key, err := read(path, use)
		if err != nil {
			return first, nil, err
		}
		later = append(later, key)
	}
	return first, later, err
}

// Part is what PartFile says of a node and its association.
type Part struct {
	Association ledger.Association
	Node        ledger.Node
}

// ReadPart reads the PartFile of a folder.
func ReadPart(dir string) (part Part, _ error) {
	b, err := keyfile.ReadLimited(filepath.Join(dir, PartFile), fileBytesMax)
	if err == nil && json.Unmarshal(b, &part) != nil {
		err = fmt.Errorf("%s: not a public part", filepath.Join(dir, PartFile))
	}
	return part, err
}

// Latest gives the node's id and the keys that were made for its latest change of keys.
func Latest(dir string) (id string, log, cosigner, statement sign.PrivateKey, err error) {
	part, err := ReadPart(dir)
	newest, newestErr := newestSet(dir)
	if err = cmp.Or(err, newestErr); err == nil && newest < 2 {
		err = fmt.Errorf("%s holds no further keys; make them with `custodyd init keys --dir %s`", dir, dir)
	}
	key := func(use string) (key sign.PrivateKey) {
		if err == nil {
			key, err = read(pathOf(dir, use, newest), use)
		}
		return key
	}
	log, cosigner, statement = key(Log), key(Cosigner), key(Statement)
	return part.Node.ID, log, cosigner, statement, err
}

// newestSet gives the number of the last complete set of keys. A folder with a public
// part has had its first set, whatever is left of it; one without has none yet.
func newestSet(dir string) (int, error) {
	next := filepath.Join(dir, PartFile)
	for set := 0; ; set++ {
		if _, err := os.Stat(next); errors.Is(err, fs.ErrNotExist) {
			return set, nil
		} else if err != nil {
			return 0, err
		}
		next = pathOf(dir, Log, set+2)
	}
}

func pathOf(dir, use string, set int) string {
	if set == 1 {
		return filepath.Join(dir, use+".key")
	}
	return filepath.Join(dir, fmt.Sprintf("%s-%d.key", use, set))
}

// write replaces what an attempt that broke off has left.
func write(path, use string, key sign.PrivateKey) error {
	b, err := json.MarshalIndent(file{Format: format, Use: use, Kind: "ed25519", Seed: hex.EncodeToString(key.Seed())}, "", "  ")
	if err != nil {
		return err
	}
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return keyfile.WriteNew(path, append(b, '\n'), 0o600)
}

func read(path, use string) (sign.PrivateKey, error) {
	b, err := keyfile.ReadLimited(path, fileBytesMax)
	if err != nil {
		return sign.PrivateKey{}, err
	}
	var f file
	if err := strict.JSON(b, &f); err != nil || f.Format != format || f.Kind != "ed25519" || f.Use != use {
		return sign.PrivateKey{}, fmt.Errorf("%s: not a %s key of a node", path, use)
	}
	seed, err := hex.DecodeString(f.Seed)
	if err != nil {
		return sign.PrivateKey{}, fmt.Errorf("%s: the seed is not hexadecimal", path)
	}
	key, err := sign.NewPrivateKey(seed)
	if err != nil {
		return sign.PrivateKey{}, fmt.Errorf("%s: %w", path, err)
	}
	return key, nil
}
