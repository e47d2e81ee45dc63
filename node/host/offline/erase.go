package offline

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/host/backup"
	"github.com/custodyledger/custodyledger/node/host/config"
	"github.com/custodyledger/custodyledger/node/host/datadir"
	"github.com/custodyledger/custodyledger/node/host/identity"
	"github.com/custodyledger/custodyledger/node/keyfile"
	"github.com/custodyledger/custodyledger/node/office/email"
	"github.com/custodyledger/custodyledger/node/office/joining"
	"github.com/custodyledger/custodyledger/node/office/mailbox"
	"github.com/custodyledger/custodyledger/node/office/memberlog"
	"github.com/custodyledger/custodyledger/node/store"
)

// EraseRequest names whose personal data goes: a party, or else an invitation.
type EraseRequest struct {
	Party      ledger.PartyID
	Invitation uint64
	// Mail also deletes the party's encrypted mail and the backup of its book.
	Mail bool
	// Confirm, if set, sees what would go before anything changes. Its error ends the call.
	Confirm func(*Erasure) error
	Now     time.Time
}

// Erasure is what Erase removes from a node, and what it leaves.
type Erasure struct {
	Party ledger.PartyID // zero for an invitation that admitted nobody
	// Member reports whether the node's ledger has the party.
	Member      bool
	Active      bool     // it is a member that is not suspended
	Names       []string // as invitations, requests and clerks gave them; unverified
	Invitations []uint64
	Opened      []uint64 // entries with openings about the party
	Address     bool     // for e-mail notices
	Activity    bool     // its last contact and programs, or a name that a clerk gave
	MailFiles   int      // that go
	Remains     []Remainder

	mail      []string
	namesakes []uint64
}

// Erase removes personal data from the data folder of a stopped node. It is safe to interrupt and to repeat.
func Erase(ctx context.Context, c config.Config, request EraseRequest) (_ *Erasure, err error) {
	if c.Follow != "" {
		return nil, errors.New("a read-only follower has no names to erase; name the configuration of a node")
	}
	identity, _, genesis, err := identity.LoadWithGenesis(c)
	if err != nil {
		return nil, err
	}
	series := backup.Series{Dir: c.Backups.Dir, Node: identity.Part.Node.ID, Ledger: ledger.GenesisID(genesis)}
	if _, _, err := datadir.Open(c.DataDir, series.Node, series.Ledger); err != nil {
		return nil, err
	}
	// The store's lock keeps the node from starting meanwhile.
	s, err := store.Open(filepath.Join(c.DataDir, datadir.LedgerFolder), store.Options{})
	if errors.Is(err, store.ErrLocked) {
		return nil, errors.New("the node is running, so nothing was erased; stop it, run this again, and start it. " +
			"Trade goes on meanwhile if a majority of the nodes runs")
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()

	requests := filepath.Join(c.DataDir, datadir.RequestsFolder)
	notices, err := email.OpenNotices(requests, nil, time.Now)
	if err != nil {
		return nil, err
	}
	e := &Erasure{Party: request.Party}
	if err := e.findInvitations(requests, request.Invitation); err != nil {
		return nil, err
	}
	if err := e.findParty(c, s, notices); err != nil {
		return nil, err
	}
	activity, err := memberlog.Open(requests)
	if err != nil {
		return nil, err
	}
	known := activity.Member(e.Party)
	e.Activity = known.ContactMs != 0 || known.Name != ""
	if name := known.Name; name != "" && !slices.Contains(e.Names, name) {
		e.Names = append(e.Names, name)
	}
	if request.Mail {
		e.MailFiles = len(e.mail)
	}
	if err := e.findRemains(c, series, request.Now); err != nil {
		return nil, err
	}
	if request.Confirm != nil {
		if err := request.Confirm(e); err != nil {
			return nil, err
		}
	}

	// The store syncs its raft position with this, so that no replay applies the admission again.
	if e.Member {
		if err := s.EraseOpenings(ctx, e.Opened); err != nil {
			return nil, err
		}
	}
	if err := errors.Join(notices.SetAddress(ctx, e.Party, ""), removeSynced(e.mail[:e.MailFiles])); err != nil {
		return nil, err
	}
	if err := activity.Erase(e.Party); err != nil {
		return nil, err
	}
	// Last, because a repeat finds the party of an invitation by its request.
	return e, joining.Erase(requests, e.Invitations)
}

// findInvitations believes the party that a request names only if the association admitted it.
func (e *Erasure) findInvitations(dir string, number uint64) error {
	all, issued, err := joining.Applicants(dir)
	if err != nil {
		return err
	}
	if e.Party == (ledger.PartyID{}) {
		if number == 0 || number > issued {
			return fmt.Errorf("this node never had an invitation number %d; `custody party requests --all` lists them", number)
		}
		if at := slices.IndexFunc(all, func(a joining.Applicant) bool { return a.Number == number }); at >= 0 && all[at].Admitted {
			e.Party = all[at].Party
		}
	}
	var others []joining.Applicant
	for _, a := range all {
		if a.Number == number || a.Party == e.Party && a.Party != (ledger.PartyID{}) {
			e.Invitations, e.Names = append(e.Invitations, a.Number), append(e.Names, a.Names...)
		} else {
			others = append(others, a)
		}
	}
	slices.Sort(e.Names)
	e.Names = slices.Compact(e.Names)
	for _, other := range others {
		if slices.ContainsFunc(other.Names, e.isWithin) {
			e.namesakes = append(e.namesakes, other.Number)
		}
	}
	return nil
}

// isWithin reports whether a text contains one of the names, whatever its case and spacing.
func (e *Erasure) isWithin(text string) bool {
	plain := func(s string) string { return " " + strings.ToLower(strings.Join(strings.Fields(s), " ")) + " " }
	return slices.ContainsFunc(e.Names, func(name string) bool { return strings.Contains(plain(text), plain(name)) })
}

func (e *Erasure) findParty(c config.Config, s *store.Store, notices *email.Notices) (err error) {
	if e.Party == (ledger.PartyID{}) {
		return nil
	}
	snapshot := s.Snapshot()
	defer snapshot.Close()
	party, known := snapshot.Party(e.Party)
	if e.Member, e.Active = known, known && !party.Suspended(); !e.Member && len(e.Invitations) == 0 {
		return errors.Join(snapshot.Err(), fmt.Errorf("this node knows no party %s, and no request of it. Check the id; "+
			"if the node is behind the others, let it catch up first. An applicant may be erased already", e.Party))
	}
	if e.Opened, err = snapshot.OpenedAbout(e.Party); err != nil {
		return err
	}
	address, _ := notices.Address(e.Party)
	e.Address = address != ""
	e.mail, err = mailbox.FilesOf(filepath.Join(c.DataDir, datadir.MailFolder), e.Party)
	return errors.Join(err, snapshot.Err())
}

// removeSynced removes files of one folder.
func removeSynced(paths []string) error {
	for _, path := range paths {
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	if len(paths) == 0 {
		return nil
	}
	return keyfile.SyncDir(filepath.Dir(paths[0]))
}
