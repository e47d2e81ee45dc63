package account

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/checkpoint"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Codes about the witnesses that a dealer demands.
const (
	BadWitness   fault.Code = "bad-witness"
	NotWitnessed fault.Code = "not-witnessed"
	// ReceiptNotWitnessed warns of goods whose acceptance is not known to be witnessed.
	ReceiptNotWitnessed fault.Code = "receipt-not-witnessed"
)

const (
	// witnessesMax is as many as a node can ask.
	witnessesMax = 16
	// witnessesBytesMax has room for that many of the long ML-DSA keys.
	witnessesBytesMax = 64 << 10
)

// Witnesses are the outside witnesses whose signatures this computer demands of every receipt of one ledger.
type Witnesses []checkpoint.Key

// ParseWitnesses reads keys as their witnesses publish them, separated by spaces or line breaks.
func ParseWitnesses(text string) (Witnesses, error) {
	var all Witnesses
	for word := range strings.FieldsSeq(text) {
		key, err := checkpoint.ParseKey(word)
		if err != nil || !key.Type.Cosigns() {
			return nil, fault.New(BadWitness, "", "%.60q is not the key of a witness, or a part of it is missing; "+
				"copy the whole line that the auditor publishes, which begins with a name and a plus sign", word)
		}
		if all, err = all.With(key); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// With adds a key. It refuses a second key of one name, because no message should talk a dealer into replacing a key unawares.
func (w Witnesses) With(key checkpoint.Key) (Witnesses, error) {
	switch {
	case slices.Contains(w, key):
		return w, nil
	case slices.Contains(w.Names(), key.Name):
		return nil, fault.New(BadWitness, "", "you already demand a witness named %s, with another key; "+
			"if its auditor has published a new key, remove the old one first", key.Name)
	case len(w) == witnessesMax:
		return nil, fault.New(BadWitness, "", "a ledger has at most %d witnesses; remove one first", witnessesMax)
	}
	return append(slices.Clip(w), key), nil
}

// Names returns the name of each witness.
func (w Witnesses) Names() (names []string) {
	for _, key := range w {
		names = append(names, key.Name)
	}
	return names
}

// String has one key on each line.
func (w Witnesses) String() (text string) {
	for _, key := range w {
		text += key.String() + "\n"
	}
	return text
}

// Demand is the witnesses that this computer demands, and how many of them must have signed.
type Demand struct {
	Witnesses Witnesses
	Quorum    int // zero means all
}

func (d Demand) rule() contract.WitnessDemand {
	return contract.WitnessDemand{Keys: d.Witnesses, Quorum: d.Quorum}
}

// ParseQuorum reads how many witnesses must sign. An empty text and "all" give zero.
func ParseQuorum(text string) (int, error) {
	if text = strings.TrimSpace(text); text == "" || strings.EqualFold(text, "all") {
		return 0, nil
	}
	quorum, err := strconv.Atoi(text)
	if err != nil || quorum < 1 {
		return 0, fault.New(BadWitness, "quorum", `%.20q: expected a number of witnesses, or "all"`, text)
	}
	return quorum, nil
}

// Check asks a node for its newest final checkpoint. It returns the witnesses whose signatures that lacks, and whether
// the others meet the demand.
func (d Demand) Check(ctx context.Context, c *client.Client) (missing Witnesses, isMet bool, err error) {
	if len(d.Witnesses) == 0 {
		return nil, true, nil
	}
	_, signed, err := c.Final(ctx)
	if err != nil || signed == nil {
		return d.Witnesses, false, err
	}
	note, err := checkpoint.ParseNote(signed)
	if err != nil {
		return d.Witnesses, false, err
	}
	missing, isMet = d.rule().Judge(note)
	return missing, isMet, nil
}

// IsMetBy reports whether enough witnesses have signed the checkpoint of a verified proof. Without a proof, only an
// empty demand is met.
func (d Demand) IsMetBy(proof *client.Proof) bool {
	if len(d.Witnesses) == 0 || proof == nil {
		return len(d.Witnesses) == 0
	}
	parts, err := checkpoint.SplitProof(proof.Text)
	if err != nil {
		return false
	}
	note, err := checkpoint.ParseNote(parts.Note)
	if err != nil {
		return false
	}
	_, isMet := d.rule().Judge(note)
	return isMet
}

// ReceiptText words the warning ReceiptNotWitnessed. It names none of several witnesses, since some may have signed.
func (d Demand) ReceiptText(goods string) string {
	demanded := "the signature of " + telling.List(d.Witnesses.Names(), "and")
	if count := len(d.Witnesses); count > 1 {
		demanded = fmt.Sprintf("the signatures of %d of %d witnesses", cmp.Or(d.Quorum, count), count)
	}
	return fmt.Sprintf("Your receipt of %s is not known to be final: no node has shown that it meets your demand for %s. "+
		"The same goods may have gone to somebody else too. If this lasts, ask your association before you pay for them or pass them on.",
		goods, demanded)
}

// NotWitnessedText tells a dealer what it means that these witnesses are missing.
func (w Witnesses) NotWitnessedText() string {
	return fmt.Sprintf("The ledger's newest checkpoint lacks the signature of %s, which you demand. "+
		"Trade goes on, and what was final stays final, but no new entry becomes final for you. "+
		"If this lasts, ask your association before you pay or hand over goods.", telling.List(w.Names(), "and"))
}

func (a *Account) witnessesPath() (string, error) {
	genesis, _, err := a.Genesis()
	if err != nil {
		return "", err
	}
	folder, err := a.Home()
	return witnessesPath(folder, ledger.GenesisID(genesis)), err
}

func witnessesPath(folder string, id ledger.LedgerID) string {
	return filepath.Join(folder, "witnesses", hex.EncodeToString(id[:8])+".txt")
}

// Demand returns what this computer demands on the chosen ledger.
func (a *Account) Demand() (Demand, error) {
	genesis, _, err := a.Genesis()
	if err != nil {
		return Demand{}, err
	}
	return a.demandOf(ledger.GenesisID(genesis))
}

// The quorum is stored in a file of its own, beside the keys. That file repeats
// the keys, and counts only while they are the same. Whatever is wrong with it makes the demand stricter.
const quorumSuffix = ".quorum"

func (d Demand) quorumFile() string { return fmt.Sprintln(d.Quorum) + d.Witnesses.String() }

func (a *Account) demandOf(id ledger.LedgerID) (Demand, error) {
	all, err := a.witnessesOf(id)
	if err != nil || len(all) == 0 {
		return Demand{}, err
	}
	folder, _ := a.Home() // it has the keys
	text, _ := keyfile.ReadText(witnessesPath(folder, id)+quorumSuffix, witnessesBytesMax)
	number, _, _ := strings.Cut(string(text), "\n")
	quorum, _ := ParseQuorum(number)
	if d := (Demand{all, quorum}); d.quorumFile() == string(text) && d.rule().Validate() == nil {
		return d, nil
	}
	return Demand{Witnesses: all}, nil
}

// witnessesOf fails for a file that cannot be read, because only the dealer may end a demand.
func (a *Account) witnessesOf(id ledger.LedgerID) (Witnesses, error) {
	folder, err := a.Home()
	if err != nil {
		return nil, nil // there is no place for a demand
	}
	path := witnessesPath(folder, id)
	if !isDir(filepath.Dir(path)) { // also where the settings folder cannot be used at all
		return nil, nil
	}
	text, err := keyfile.ReadText(path, witnessesBytesMax)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var all Witnesses
	if err == nil {
		all, err = ParseWitnesses(string(text))
	}
	if err != nil || len(all) == 0 {
		return nil, fault.New(BadWitness, "", "the list of the witnesses that you demand is damaged or cannot be read; delete %s, and demand them again", path)
	}
	return all, nil
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// SetDemand replaces what this computer demands on the chosen ledger. Clients that exist keep theirs.
func (a *Account) SetDemand(d Demand) error {
	if err := d.rule().Validate(); err != nil {
		return fault.New(BadWitness, "quorum", "%v", err)
	}
	path, err := a.witnessesPath()
	if err != nil {
		return err
	}
	if err := saveOrRemove(path+quorumSuffix, d.quorumFile(), d.Quorum > 0); err != nil {
		return err
	}
	return saveOrRemove(path, d.Witnesses.String(), len(d.Witnesses) > 0)
}

func saveOrRemove(path, content string, isWanted bool) error {
	if isWanted {
		return SaveFile(path, []byte(content))
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
