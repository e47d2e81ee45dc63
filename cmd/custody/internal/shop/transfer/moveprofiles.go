package transfer

import (
	"cmp"
	"context"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Profiles returns the self-kept profiles of a computer, except replaced ones, and those of members.
func Profiles(a *account.Account) (alone, members []*account.Profile, err error) {
	home, err := a.Home()
	if err != nil {
		return nil, nil, err
	}
	all, err := account.ListProfiles(home)
	for _, p := range all {
		if genesis, _ := os.ReadFile(p.GenesisPath()); account.HasOwnNode(genesis) {
			if a.NodeIn(p.Dir).CheckInUse() == nil {
				alone = append(alone, p)
			}
		} else if p.DiscreetOf == "" {
			members = append(members, p)
		}
	}
	return alone, members, err
}

// Source returns the account of a self-kept profile, which the caller closes. An empty name stands for the only one.
func Source(a *account.Account, name string) (*account.Account, error) {
	alone, _, err := Profiles(a)
	if err != nil {
		return nil, err
	}
	var names []string
	for _, p := range alone {
		if p.Name == name || name == "" && len(alone) == 1 {
			return accountOf(a, p), nil
		}
		names = append(names, p.Name)
	}
	if names == nil {
		return nil, fault.New(CannotCarry, "", "this computer has no records that you kept alone; bring back their backup first")
	}
	return nil, fault.New(fault.Invalid, "from", "name the records to carry over: %s", telling.List(names, "or"))
}

func accountOf(a *account.Account, p *account.Profile) *account.Account {
	old := a.Fork(account.NoPrompt)
	old.Use(p)
	old.Nodes = nil
	old.PartyText = ""
	old.PassphrasePath = ""
	old.Discreet = false
	return old
}

// Waiting returns the names of the self-kept profiles whose stock a member has yet to carry over. It starts no node.
func Waiting(a *account.Account, to *core.Core) (names []string) {
	if a.Profile == nil || a.Discreet || to.IsSelfKept() {
		return nil
	}
	alone, _, _ := Profiles(a) // it is only an offer
	for _, p := range alone {
		genesis, _ := os.ReadFile(p.GenesisPath())
		if done, _ := book.CarriedFrom.Get(to.Book, ledger.GenesisID(genesis)); done == complete {
			continue
		}
		old, err := accountOf(a, p).Book()
		if err != nil {
			continue
		}
		if by, _ := book.CarriedBy.Get(old, book.NoKey{}); by == "" || by == to.Book.FileName() {
			names = append(names, p.Name)
		}
		old.Close()
	}
	return names
}

// Run plans the move from a source's service, has it approved, and commits it. Commands then act for the new profile.
// The report is valid if the error is nil or has the code Differs.
func Run(ctx context.Context, a *account.Account, from, to *core.Core, approve func(Report) error) (Report, error) {
	if a.Profile == nil {
		return Report{}, fault.New(CannotCarry, "", "stock moves only to a business that has joined on this computer")
	}
	from.DryRun = to.DryRun
	m, err := PlanMove(ctx, from, to, a.Profile.Name)
	if err != nil {
		return Report{}, err
	}
	if to.DryRun {
		return m.Report(), nil
	}
	if err := approve(m.Report()); err != nil {
		return Report{}, err
	}
	err = m.Commit(ctx)
	from.Syncer.BackUp(ctx) // a restored archive must know that its goods have moved
	if home, homeErr := a.Home(); m.done && homeErr == nil {
		// The goods have moved, even if the comparison afterward failed.
		useErr := account.UseProfile(home, a.Profile.Name)
		err = cmp.Or(err, useErr)
	}
	return m.Report(), err
}
