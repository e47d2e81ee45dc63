package enroll

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/backup"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/keylog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract/login"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Recovered is the result of a recovery.
type Recovered struct {
	Party    string   `json:"party"`
	Key      string   `json:"key_id"`
	KeyFile  string   `json:"key_file"`
	Revoked  []string `json:"revoked"`
	BookKept bool     `json:"book_kept"`
	// Backup is what came back from the backup of the book. BackupProblem says why that may not be all.
	Backup        backup.Restored `json:"backup"`
	BackupProblem string          `json:"backup_problem,omitempty"`
	// NewNodes are the addresses of today's nodes that were not on the sheet.
	NewNodes []string `json:"new_nodes,omitempty"`

	SelfKept bool `json:"self_kept,omitzero"`
	// RestoredAsOf is the time of the backup file. EarlierProfile has the same shop as this computer knew it before.
	RestoredAsOf   time.Time `json:"restored_as_of,omitzero"`
	EarlierProfile string    `json:"earlier_profile,omitempty"`
	// RestoredFrom is that file. Generations are the shop's backups in its folder, if a folder was named.
	RestoredFrom string              `json:"restored_from,omitempty"`
	Generations  []backup.Generation `json:"generations,omitempty"`
	// OtherLines are the lines of descent in that file's folder that the restored book does not descend from.
	OtherLines []backup.Line `json:"other_lines,omitempty"`
	// The restored book lacks these sales. Its own ledger has the first, and EarlierProfile the second.
	MissingSales []string `json:"missing_sales,omitempty"`
	EarlierSales []string `json:"earlier_sales,omitempty"`
	// EarlierEnteredAgain are the sales that both have, as separate entries. See backup.SalesLack.
	EarlierEnteredAgain []string `json:"earlier_entered_again,omitempty"`
	// EarlierRecords is what else EarlierProfile has that the restored book lacks.
	EarlierRecords backup.Lack `json:"earlier_records,omitzero"`
	// EarlierUnread says that EarlierProfile could not be read in full, so that the three lists above may be incomplete.
	EarlierUnread bool `json:"earlier_unread,omitzero"`
	// Unread and Offloaded are backups that may have later records, but could not be compared. See backup.Choice.
	Unread    []backup.Generation `json:"unread,omitempty"`
	Offloaded []string            `json:"offloaded,omitempty"`
	// NeedOtherSheet are undamaged backups that may have later records, but were written for another sheet of the shop.
	NeedOtherSheet []backup.Generation `json:"need_other_sheet,omitempty"`
	// NewerSheetVoid says that the restore went back behind the sheet that was in force. That sheet opens no later backup.
	NewerSheetVoid bool `json:"newer_sheet_void,omitzero"`
}

// Commit saves the new key, adds it to the party, installs it, and revokes the others last, so it may stop anywhere.
// The next recovery revokes the key that this one added.
func (r *RecoveryPlan) Commit(ctx context.Context, approval Approval) (*Recovered, error) {
	if err := approval.check(r.Warnings); err != nil {
		return nil, err
	}
	if r.NewLedger {
		r.account.GenesisPath = ""
	}
	options := r.request.Key
	var err error
	if options.Passphrase, err = options.passphrase(r.account); err != nil { // before anything changes
		return nil, err
	}
	result := &Recovered{Party: r.Party.String()}
	secret := keyfile.ReferenceSecretOf(r.key)
	if account.HasOwnNode(r.genesis) {
		if err := r.useOwnRecords(ctx, result); err != nil {
			return nil, err
		}
		if secret, err = r.ownReferenceSecret(result); err != nil {
			return nil, err
		}
	}
	key, file, err := newKey(r.account, r.Party, secret, options)
	if err != nil {
		return nil, err
	}
	result.Key = ledger.KeyIDText(key.Private.Public().ID())
	if r.client, err = r.connect(ctx, key.Private); err != nil {
		return nil, err
	}
	defer r.client.Close()
	defer finality.Of(ctx).Await(ctx) // while the client is open
	if err := r.checkFirstSheet(ctx); err != nil {
		return nil, err
	}
	staged, err := r.stage(file)
	if err != nil {
		return nil, &fault.Error{Code: KeyNotSaved, Err: err}
	}
	if err := r.addKey(ctx, key.Private); err != nil {
		_ = os.Remove(staged) // the next run overwrites it otherwise
		return nil, err
	}
	r.keep = append(slices.Clip(r.request.Keep), result.Key)
	view, _, err := r.lostKeys(ctx)
	if err == nil {
		err = r.install(ctx, view, file, result)
	}
	if fault.CodeOf(err) == UnknownKeptKey {
		return nil, err
	}
	if err != nil {
		return nil, &fault.Error{Code: KeyNotInstalled, Err: err}
	}
	_ = os.Remove(staged) // only a copy by now
	r.account.KeepOpen(key)
	r.account.Journal(r.client, r.addition, r.added)
	if err := r.revokeOthers(ctx, approval.RevokeReason(custodyv1.RevokeReason_REVOKE_REASON_LOST), result); err != nil {
		return nil, &fault.Error{Code: KeysNotRevoked, Err: err}
	}
	r.forgetLostAdditions(ctx)
	if r.backup != nil {
		if err := r.compareCopies(ctx, result); err != nil {
			result.BackupProblem = err.Error()
		}
	}
	if result.SelfKept {
		return result, nil
	}
	if result.Backup, err = r.restoreBook(ctx); err != nil && fault.CodeOf(err) != mail.NoMailbox {
		result.BackupProblem = err.Error()
	}
	result.NewNodes = r.newNodes(ctx)
	return result, nil
}

// newNodes returns the addresses that the sheet lacks. It asks for the members again, because the first answer may
// have come from a node that has left and does not know it.
func (r *RecoveryPlan) newNodes(ctx context.Context) []string {
	onSheet := r.request.Sheet.Nodes
	if len(onSheet) == 0 {
		return nil
	}
	members, err := r.client.AskMembers(ctx)
	if err != nil {
		return nil
	}
	return withNodesOf(members, onSheet)[len(onSheet):]
}

// forgetLostAdditions keeps out the computers whose keys the ledger has lost, and so could not revoke.
func (r *RecoveryPlan) forgetLostAdditions(ctx context.Context) {
	keys := r.account.Mail(r.client).KeyLog()
	_, err := keys.Compare(ctx, keylog.Comparison{Client: r.client, Party: r.Party})
	for _, c := range keys.Lost() {
		if !c.Revoked {
			// A lost computer is kept out even if the comparison or another key failed.
			forgetErr := keys.ForgetAddition(c.Key)
			err = cmp.Or(err, forgetErr)
		}
	}
	if err != nil {
		r.account.Warn(fmt.Errorf("this computer could not update its list of your keys: %w", err))
	}
}

// restoreBook comes after the revocation, so that a thief can add nothing later.
func (r *RecoveryPlan) restoreBook(ctx context.Context) (backup.Restored, error) {
	b, err := r.account.Book()
	if err != nil {
		return backup.Restored{}, err
	}
	defer b.Close()
	withSheet, err := r.newClient(r.client.Members(), r.key)
	if err != nil {
		return backup.Restored{}, err
	}
	defer withSheet.Close()
	return backup.Restore(ctx, b, r.account.Mail(r.client).WithSheet(r.key, withSheet))
}

// connect logs in with the new key: today's nodes take no login of a recovery key.
func (r *RecoveryPlan) connect(ctx context.Context, key sign.PrivateKey) (*client.Client, error) {
	if account.HasOwnNode(r.genesis) {
		return r.account.Client()
	}
	members, err := r.findMembers(ctx)
	if err != nil {
		return nil, err
	}
	return r.newClient(members, key)
}

func (r *RecoveryPlan) findMembers(ctx context.Context) (client.Members, error) {
	return r.account.FindMembers(ctx, r.genesis, r.addresses(r.account.MembersOf(r.genesis)))
}

// addresses returns every address that is known: the given ones, the sheet's, those that this computer has learned,
// and those on the ledger.
func (r *RecoveryPlan) addresses(members client.Members) (all []string) {
	var learned []string
	if folder, err := r.account.Home(); err == nil {
		learned = slices.Sorted(maps.Values(account.LoadNodes(folder, ledger.GenesisID(r.genesis)).Known))
	}
	for _, address := range slices.Concat(r.account.Nodes, r.nodes, learned) {
		if !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return withNodesOf(members, all)
}

func (r *RecoveryPlan) newClient(members client.Members, key sign.PrivateKey) (*client.Client, error) {
	certificate, err := login.New(ledger.GenesisID(r.genesis), r.Party, key, r.account.Now().Add(time.Hour), r.account.Random)
	if err != nil {
		return nil, err
	}
	var c *client.Client
	c, err = client.New(client.Config{
		Genesis: r.genesis, Members: members.Proof, Addresses: r.addresses(members), Patience: r.account.Timeout,
		Login: func(context.Context) (*tls.Certificate, error) { return &certificate, nil },
		OnRecorded: func(ctx context.Context, event ledger.SignedEvent, receipt ledger.Receipt) {
			r.account.NoteWrite(ctx, c, event, receipt)
		},
	})
	return c, err
}

func (r *RecoveryPlan) addKey(ctx context.Context, key sign.PrivateKey) (err error) {
	r.author, err = client.NewAuthor(client.AuthorConfig{
		Ledger: r.client.LedgerID(), Party: r.Party, Key: r.key, Now: r.account.Now, Random: r.account.Random,
		NotAfter: account.NotAfter(r.client),
	})
	if err != nil {
		return err
	}
	unsigned, err := r.author.KeyAdd(key.Public(), ledger.ScopesAll)
	if err != nil {
		return err
	}
	event, err := signLast(unsigned, key)
	if err != nil {
		return err
	}
	r.addition = event
	if r.added, err = r.client.Append(ctx, event); err == nil {
		_, _ = r.client.Status(ctx) // it tells where the nodes are now
	}
	if account.HasOwnNode(r.genesis) && errors.Is(err, &client.Refused{Reason: ledger.EventExpired}) {
		if status, statusErr := r.client.Status(ctx); statusErr == nil {
			if ahead := ownnode.CheckLedgerTime(status.LedgerTimeMs, r.account.Now()); ahead != nil {
				return (&fault.Error{Code: account.DatedAhead, Err: ahead}).With("variant", "none")
			}
		}
	}
	if errors.Is(err, client.ErrRefused) {
		return &fault.Error{Code: RecoveryRefused, Err: err}
	}
	return err
}

// lostKeys returns the keys to revoke.
func (r *RecoveryPlan) lostKeys(ctx context.Context) (view *custodyv1.PartyView, lost []sign.KeyID, err error) {
	response, err := r.client.GetParty(ctx, r.Party, client.Linearizable)
	if err != nil {
		return nil, nil, err
	}
	kept := 0
	for _, k := range response.Party.Keys {
		var id sign.KeyID
		copy(id[:], k.KeyId)
		if slices.ContainsFunc(r.keep, func(typed string) bool { return matchesKey(typed, id) }) {
			kept++
		} else if !k.Recovery && !r.replacement.Has(k.Key) {
			lost = append(lost, id)
		}
	}
	if kept != len(r.keep) {
		return nil, nil, fault.New(UnknownKeptKey, "", "a key that is to be kept is not one of your business")
	}
	return response.Party, lost, nil
}

// revokeRoundsMax ends a race with a thief who goes on adding keys.
const revokeRoundsMax = 10

func (r *RecoveryPlan) revokeOthers(ctx context.Context, reason custodyv1.RevokeReason, result *Recovered) error {
	for range revokeRoundsMax {
		_, lost, err := r.lostKeys(ctx)
		if len(lost) == 0 {
			return err
		}
		for _, id := range lost {
			event, err := r.author.KeyRevoke(id, reason)
			if err != nil {
				return err
			}
			receipt, err := r.client.Append(ctx, event)
			if err == nil {
				r.account.Journal(r.client, event, receipt)
			}
			if err != nil && !errors.Is(err, &client.Refused{Reason: ledger.KeyRevokedAlready}) {
				return err
			}
			result.Revoked = append(result.Revoked, ledger.KeyIDText(id))
		}
	}
	return errors.New("somebody keeps adding keys to your business; call your association at once")
}
