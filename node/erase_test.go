package node

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/nodefile"
	"github.com/custodyledger/custodyledger/node/host/offline"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	"github.com/custodyledger/custodyledger/node/office/joining"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// applicant has a made-up name of random letters, which compression leaves as it is.
type applicant struct {
	name, address string
	party         ledger.PartyID
	admission     ledger.SignedEvent
	opening       ledger.Opening
	number, index uint64
}

func (c *cluster) applicant(m *member) *applicant {
	dealer, err := trade.NewDealer(c.id, rand.Text())
	must(c.tb, err)
	a := &applicant{name: dealer.Name, address: rand.Text() + "@example.org", party: ledger.NewPartyID(dealer.Key.Public().ID())}
	a.admission, a.opening, err = dealer.Admit(m.governance, "BE", custodyv1.Role_ROLE_DEALER)
	must(c.tb, err)
	return a
}

// apply leaves an invitation and its request in the folder of a stopped node.
func (a *applicant) apply(t *testing.T, c config.Config, state custodyv1.InvitationState) {
	s, err := joining.Open(joining.Config{Dir: filepath.Join(c.DataDir, datadir.RequestsFolder), Clock: time.Now, Random: rand.Reader})
	must(t, err)
	code := make([]byte, contract.InvitationCodeBytes)
	rand.Read(code)
	hash := contract.InvitationCodeHash(code)
	invited, err := s.Invite(t.Context(), &custodyv1.InviteRequest{
		ValidForMs: 3_600_000, Invitations: []*custodyv1.NewInvitation{{CodeHash: hash[:], Name: a.name}},
	})
	must(t, err)
	a.number = invited.Numbers[0]
	request, err := json.Marshal(map[string]any{"event": a.admission.Event, "legal_name": map[string]string{"value": a.name}})
	must(t, err)
	var random [contract.JoinRandomBytes]byte
	commitment := contract.JoinCommitment(request, random)
	_, err = s.BindInvitation(t.Context(), &custodyv1.BindInvitationRequest{Code: code, Commitment: commitment[:]})
	must(t, err)
	_, err = s.UseInvitation(t.Context(), &custodyv1.UseInvitationRequest{Code: code, Request: request, DealerRandom: random[:]})
	must(t, err)
	_, err = s.SettleInvitation(t.Context(), &custodyv1.SettleInvitationRequest{Number: a.number, State: state})
	must(t, err)
}

func filesWith(t *testing.T, dir, text string) (paths []string) {
	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, []byte(text)) {
			paths = append(paths, path)
		}
		return err
	}))
	return paths
}

func names(e *offline.Erasure, path string) bool {
	return slices.ContainsFunc(e.Remains, func(r offline.Remainder) bool {
		return slices.ContainsFunc(r.Paths, func(named string) bool { return strings.HasPrefix(path, named+string(filepath.Separator)) })
	})
}

func TestErasedNameIsInNoFileButThoseNamed(t *testing.T) {
	suitetest.NeedLongOrRace(t)
	t.Parallel()
	const admitted, refused = custodyv1.InvitationState_INVITATION_STATE_ADMITTED, custodyv1.InvitationState_INVITATION_STATE_REFUSED
	c := serve(t)
	m := c.members[0]
	home, requests := filepath.Dir(m.config.DataDir), filepath.Join(m.config.DataDir, datadir.RequestsFolder)
	inTable, inLog, private, stays, never := c.applicant(m), c.applicant(m), c.applicant(m), c.applicant(m), c.applicant(m)
	admit := func(a *applicant, openings ...ledger.Opening) {
		a.index = c.record(m, c.submission(a.admission, openings...)).Index
	}
	admit(inTable, inTable.opening)
	admit(stays, stays.opening)
	admit(private)
	c.stop(m)
	c.start(m)
	c.awaitReady(m)
	admit(inLog, inLog.opening)
	if _, err := offline.Erase(t.Context(), m.config, offline.EraseRequest{Party: inLog.party}); err == nil || !strings.Contains(err.Error(), "is running") {
		t.Fatalf("on a running node: %v", err)
	}
	c.stop(m)
	for _, a := range []*applicant{inTable, inLog} {
		if len(filesWith(t, filepath.Join(m.config.DataDir, datadir.LedgerFolder), a.name)) == 0 {
			t.Fatal("the search does not see a name in the store")
		}
	}

	addresses, mail := map[string]any{}, filepath.Join(m.config.DataDir, datadir.MailFolder)
	for _, a := range []*applicant{inTable, inLog, private, stays} {
		a.apply(t, m.config, admitted)
		addresses[a.party.String()] = map[string]string{"address": a.address}
	}
	never.apply(t, m.config, refused)
	forged := &applicant{name: rand.Text(), address: rand.Text(), admission: stays.admission} // claims another member's key
	forged.apply(t, m.config, refused)
	notices, _ := json.Marshal(map[string]any{"format": "custody-notices/v1", "members": addresses})
	must(t, os.WriteFile(filepath.Join(requests, "notices.json"), notices, 0o600))
	m.config.Backups.Dir = filepath.Join(home, "backups")
	must(t, os.Mkdir(m.config.Backups.Dir, 0o700))
	_, err := offline.Backup(t.Context(), m.config, filepath.Join(m.config.Backups.Dir, "node-0-2020-01-01T000000Z"), nil)
	must(t, err)
	book := func(a *applicant) string { return filepath.Join(mail, fmt.Sprintf("%x.b-%032x", a.party[:], 1)) }
	for path, content := range map[string]string{
		book(inTable): "", book(inLog): "",
		filepath.Join(requests, ".invitations.json.tmp"):          private.name,
		filepath.Join(m.config.DataDir, "raft.old-1", "raft.db"):  inLog.name,
		filepath.Join(m.config.DataDir+".before-cluster-2", "db"): inLog.name,
	} {
		must(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)))
	}

	declined := errors.New("declined")
	for _, request := range []offline.EraseRequest{
		{Party: stays.party, Confirm: func(*offline.Erasure) error { return declined }}, {Party: ledger.PartyID{1}}, {Invitation: 99}, {},
	} {
		if _, err := offline.Erase(t.Context(), m.config, request); err == nil {
			t.Fatalf("%+v was not refused", request)
		}
	}
	erasures := map[*applicant]*offline.Erasure{}
	for a, request := range map[*applicant]offline.EraseRequest{
		inTable: {Party: inTable.party, Mail: true}, inLog: {Party: inLog.party}, private: {Invitation: private.number},
		never: {Invitation: never.number}, forged: {Invitation: forged.number},
	} {
		erasures[a], err = offline.Erase(t.Context(), m.config, request)
		must(t, err)
		again, err := offline.Erase(t.Context(), m.config, request)
		must(t, err)
		if !slices.Equal(erasures[a].Invitations, []uint64{a.number}) || len(again.Invitations)+len(again.Opened)+again.MailFiles > 0 {
			t.Errorf("%+v erased %+v, and then %+v", request, erasures[a], again)
		}
	}
	if nodefile.Exists(book(inTable)) || !nodefile.Exists(book(inLog)) || !names(erasures[inLog], book(inLog)) {
		t.Error("a book must go with Mail, and else stay and be named")
	}
	must(t, os.Remove(book(inLog)))

	search := func(when string) {
		for a, e := range erasures {
			for _, path := range append(filesWith(t, home, a.name), filesWith(t, home, a.address)...) {
				if !names(e, path) || strings.HasPrefix(path, requests) || strings.HasPrefix(path, filepath.Join(m.config.DataDir, datadir.LedgerFolder)) {
					t.Errorf("%s, %s has the data of invitation %d", when, path, a.number)
				}
			}
		}
		if len(filesWith(t, requests, stays.name)) != 2 || len(filesWith(t, requests, stays.address)) != 1 {
			t.Errorf("%s, another member's data is gone", when)
		}
		must(t, joining.Check(requests, time.Now()))
	}
	search("after erasing")
	if found := filesWith(t, m.config.DataDir, private.name); len(found) > 0 {
		t.Errorf("a name that was never shared is in %v", found)
	}

	m.config.Backups.Dir = ""
	c.start(m)
	c.awaitReady(m)
	c.stone(m, c.dealer(m, "later"))
	c.awaitEqual()
	c.stop(m)
	search("after a restart and further writes")

	// The leader sends its whole log again, with the names in it.
	_, err = offline.Rejoin(m.config, true, rand.Reader)
	must(t, err)
	c.start(m)
	c.awaitReady(m)
	c.dealer(m, "last")
	c.stop(m)

	fresh := filepath.Join(t.TempDir(), "backup")
	_, err = offline.Backup(t.Context(), m.config, fresh, nil)
	must(t, err)
	s, err := offline.OpenData(t.Context(), fresh)
	must(t, err)
	defer s.Close()
	must(t, backup.VerifyLedger(t.Context(), backup.Source{Label: fresh, Store: s}, nil))
	snapshot := s.Snapshot()
	defer snapshot.Close()
	for a, want := range map[*applicant]int{inTable: 0, inLog: 0, stays: 1} {
		if openings, err := snapshot.Openings(a.index); err != nil || len(openings) != want {
			t.Errorf("entry %d has the openings %v (%v), want %d", a.index, openings, err, want)
		}
	}
}
