package cli

import (
	"slices"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// audience is a set of the kinds of profile that help is written for.
type audience uint8

const (
	newcomer audience = 1 << iota // has no profile
	alone
	member
	clerk
	appointedAuditor

	shops     = alone | member
	everybody = newcomer | shops | clerk | appointedAuditor
)

// audience returns who asks for help. It asks no node, and creates nothing.
func (a *App) audience() audience {
	if a.running == nil { // --help comes before prepare
		_ = a.ChooseProfile() // help is then for a newcomer
	}
	party, err := a.OwnParty()
	switch {
	case !a.Joined():
		return newcomer
	case a.IsSelfKept():
		return alone
	case err == nil && a.IsAssociation(party):
		return clerk
	case a.ownRole() == custodyv1.Role_ROLE_AUDITOR:
		return appointedAuditor
	}
	return member
}

func (a *App) ownRole() custodyv1.Role {
	if a.BookPath() == "" {
		return 0
	}
	s, err := a.Shop()
	if err != nil {
		return 0
	}
	return s.OwnRole()
}

// idleAlone are the commands beside needOthers that a shop on its own has no use for.
var idleAlone = []string{"receive", "decline", "withdraw", "share", "share-link", "computer", "absence", "two-recoveries", "policy"}

// uses reports whether a topic's page lists a command.
func (who audience) uses(command string) bool {
	return who != alone || !slices.Contains(needOthers, command) && !slices.Contains(idleAlone, command)
}
