package enroll

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Fields of the errors of PlanRecovery. Each is a line of the sheet; the error's value "line" names it for people.
const (
	FieldRecoveryKey = "recovery-key"
	FieldParty       = "party"
	FieldFingerprint = "fingerprint"
	FieldNode        = "node"
)

var sheetLines = map[string]string{
	FieldRecoveryKey: "recovery key",
	FieldParty:       "party id",
	FieldFingerprint: "fingerprint",
	FieldNode:        "address of a node",
}

// RecoveryRequest asks to replace the keys of a business by means of its recovery sheet.
type RecoveryRequest struct {
	Sheet RecoverySheet // as typed; fingerprint and nodes are optional if this computer knows the ledger
	Nodes []string      // where to find the ledger, instead of the sheet's nodes
	Keep  []string      // ids of the keys that stay valid, at least KeyDigits long
	Key   KeyOptions
	// Backup is the path of a self-kept shop's backup file or folder. The sheet then needs only its key.
	Backup string
	Today  string // as typed; needed if the clock has jumped since a self-kept ledger was last used
}

// RecoveryPlan is a well-formed sheet whose ledger was found. Only Commit finds out whether its key is the party's.
type RecoveryPlan struct {
	Party     ledger.PartyID
	Business  string // names a new profile and book; the caller may set it
	NewLedger bool   // the ledger is not the account's, and came from a node
	Warnings  []business.Warning

	account *account.Account
	request RecoveryRequest
	key     sign.PrivateKey // from the sheet
	genesis []byte
	nodes   []string
	backup  *backup.Source   // of request.Backup
	own     *account.Profile // keeps the ledger, if there is no backup

	// Set by Commit.
	earlier     *account.Profile // had the shop before its backup was restored
	replacement *backup.Sheet    // of a shop on its own, unless the sheet is its first
	keep        []string         // with the new key
	client      *client.Client
	author      *client.Author     // with the recovery key
	addition    ledger.SignedEvent // of the new key
	added       ledger.Receipt
}

// PlanRecovery checks a sheet and finds its ledger. It changes nothing. If the party id is missing, the error's
// value "suggestion" is that of this computer's key, if any.
func PlanRecovery(ctx context.Context, a *account.Account, request RecoveryRequest) (_ *RecoveryPlan, err error) {
	sheet := request.Sheet
	r := &RecoveryPlan{Business: sheet.Business, account: a, request: request, nodes: sheet.Nodes}
	if r.key, err = DecodePaperKey(sheet.Key); err != nil {
		return nil, sheetError(FieldRecoveryKey, sheet.Key, err)
	}
	if request.Backup != "" {
		return r, r.checkBackup()
	}
	if r.Party, err = ledger.ParsePartyID(words.Unspaced(sheet.Party)); err != nil {
		problem := sheetError(FieldParty, sheet.Party, err)
		if old, err := keyfile.Read(a.KeyPath); err == nil && old.Party != (ledger.PartyID{}) {
			problem = problem.With("suggestion", old.Party.String())
		}
		return nil, problem
	}
	if err := r.findLedger(ctx); err != nil {
		return nil, err
	}
	if account.HasOwnNode(r.genesis) {
		if err := r.findOwnRecords(); err != nil {
			return nil, err
		}
	}
	r.Warnings = []business.Warning{
		{Code: RevokesKeys, Message: "This makes a new key here, and revokes those of all computers that you do not keep.", Routine: true},
	}
	return r, nil
}

// findLedger takes this computer's genesis if it is the sheet's, and otherwise a node's.
func (r *RecoveryPlan) findLedger(ctx context.Context) (err error) {
	fingerprint, parseErr := parseFingerprint(r.request.Sheet.Fingerprint)
	r.genesis, _, err = r.account.Genesis()
	if err == nil && (parseErr != nil || fingerprint == ledger.GenesisID(r.genesis).Fingerprint()) {
		return nil
	}
	if parseErr != nil {
		return sheetError(FieldFingerprint, r.request.Sheet.Fingerprint, parseErr)
	}
	typed := cmp.Or(strings.Join(r.request.Nodes, " "), strings.Join(r.nodes, " "))
	if r.genesis = r.genesisOfProfile(fingerprint); r.genesis == nil && typed == "" {
		if r.request.Sheet.SelfKept() {
			return errNoBackup
		}
		return sheetError(FieldNode, "", nil)
	}
	r.NewLedger = true
	r.nodes = nil
	for address := range strings.FieldsSeq(typed) {
		r.nodes = append(r.nodes, address[strings.Index(address, "=")+1:])
	}
	if r.genesis != nil {
		return nil
	}
	if r.genesis, err = client.FetchGenesis(ctx, fingerprint, r.nodes); err != nil {
		problem := sheetError(FieldNode, typed, err)
		problem.Code = LedgerNotFound
		problem.Err = fmt.Errorf("%w. If it is right, ask any association of the ledger for its node's address", problem.Err)
		return problem
	}
	return nil
}

// genesisOfProfile returns the genesis with a fingerprint if any business on this computer uses it, or else nil.
func (r *RecoveryPlan) genesisOfProfile(fingerprint string) []byte {
	p := r.profileOf(fingerprint)
	if p == nil {
		return nil
	}
	file, _ := os.ReadFile(p.GenesisPath())
	return file
}

// profileOf returns a profile on the ledger with a fingerprint, or else nil. It prefers the chosen profile,
// and takes replaced records only if the computer has no others.
func (r *RecoveryPlan) profileOf(fingerprint string) (replaced *account.Profile) {
	folder, err := r.account.Home()
	if err != nil {
		return nil
	}
	profiles, _ := account.ListProfiles(folder) // the sheet's nodes remain
	chosen, _ := account.ChooseProfile(folder, r.account.ProfileName)
	if chosen != nil {
		profiles = slices.Insert(profiles, 0, chosen)
	}
	for _, p := range profiles {
		if file, err := os.ReadFile(p.GenesisPath()); err != nil || ledger.GenesisID(file).Fingerprint() != fingerprint {
			continue
		}
		if r.account.NodeIn(p.Dir).CheckInUse() == nil {
			return p
		}
		replaced = cmp.Or(replaced, p)
	}
	return replaced
}

// sheetError does not wrap its cause: a typing mistake must not read as a failure of the nodes.
func sheetError(field, typed string, cause error) *fault.Error {
	line := sheetLines[field]
	if typed == "" {
		return fault.New(SheetIncomplete, field, "the sheet's %s is missing", line).With("line", line).With("variant", field)
	}
	return fault.New(SheetMistyped, field, "%s: %v; compare it with the sheet", line, cause).With("line", line)
}
