package stockimport

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	claimsTimeout  = 5 * time.Second
	claimsItemsMax = 20_000
	// numbersAskedMax is how many of a day's questions one import spends before signing. Afterwards, thefts cost none.
	numbersAskedMax = 25
)

// NumberCheck lists the report numbers of new goods that other goods have too.
type NumberCheck struct {
	Claims     []format.Claim
	Incomplete bool // not all numbers were compared
}

// NumbersNotChecked is the code of the warning that a list would be signed before its report numbers are looked up.
const NumbersNotChecked fault.Code = "numbers-not-checked"

// Warnings returns what must be accepted before the numbers of CheckThefts are signed.
func (c NumberCheck) Warnings() (all []business.Warning) {
	for _, claim := range c.Claims {
		all = append(all, business.Warning{Code: planning.StolenNumber, Message: fmt.Sprintf("line %d: %s is reported stolen", claim.Line, claim.Number)})
	}
	if c.Incomplete {
		all = append(all, business.Warning{Code: NumbersNotChecked, Message: fmt.Sprintf(
			"the report numbers cannot be compared with stolen goods before signing, which takes a node's answer and at most %d numbers. "+
				"They are compared afterward, when a mistyped number can already have stopped your stone", numbersAskedMax)})
	}
	return all
}

// CheckThefts looks up the numbers of a plan's new rows, if they are few, while a person can still say no.
func (s *Service) CheckThefts(ctx context.Context, i *Import) (check NumberCheck) {
	if s.core.IsSelfKept() { // its ledger knows of nobody else's goods
		return check
	}
	var rows []*readout.Row
	count := 0
	for row := range i.Plan.NewRows {
		if count += len(row.Register.OutsideIds); count > numbersAskedMax {
			check.Incomplete = true
			return check
		}
		if len(row.Register.OutsideIds) > 0 {
			rows = append(rows, row)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, claimsTimeout)
	defer cancel()
	for _, row := range rows {
		for _, id := range row.Register.OutsideIds {
			found, err := s.core.Client.FindClaim(ctx, id, client.Linearizable)
			if err != nil {
				check.Incomplete = true
				return check
			}
			if found.Stolen {
				claim := newClaim(id, row.Line)
				claim.Stolen = true
				check.Claims = append(check.Claims, claim)
			}
		}
	}
	return check
}

// CheckNumbers finds others' claims to the numbers of items that were just recorded, each given with its
// line in a stock list or 0. Only contested items use up any of the day's questions.
func (s *Service) CheckNumbers(ctx context.Context, lines map[ledger.ItemID]int) NumberCheck {
	if len(lines) > claimsItemsMax {
		return NumberCheck{Incomplete: true}
	}
	c := s.core.Client
	party := s.book.Party
	ctx, cancel := context.WithTimeout(ctx, claimsTimeout)
	defer cancel()
	var claims []format.Claim
	views := contested(ctx, c, party, lines)
	for _, view := range views { // thefts come first, and take none of the day's questions
		for _, id := range view.StolenNumbers {
			claim := newClaim(id, lines[ledger.ItemID(view.Item)])
			claim.Stolen = true
			claims = append(claims, claim)
		}
	}
	for _, view := range views {
		if len(view.StolenNumbers) > 0 {
			continue
		}
		for _, id := range view.Registration.GetOutsideIds() {
			found, err := c.FindClaim(ctx, id, client.Linearizable)
			if err != nil { // a day's questions are used up, or the node does not answer any
				return NumberCheck{Claims: claims, Incomplete: true}
			}
			if int(found.Claims) <= ownClaims(ctx, c, party, id) {
				continue
			}
			claim := newClaim(id, lines[ledger.ItemID(view.Item)])
			for _, association := range found.Associations {
				claim.Associations = append(claim.Associations, associationName(c.Members(), association))
			}
			claims = append(claims, claim)
		}
	}
	return NumberCheck{Claims: claims, Incomplete: ctx.Err() != nil}
}

func newClaim(id *custodyv1.OutsideId, line int) format.Claim {
	return format.Claim{Line: line, Kind: words.Of(id.Kind), Issuer: id.Issuer, Number: id.Number, Associations: []string{}}
}

// contested returns those of the items that share a number with another one.
func contested(ctx context.Context, c *client.Client, party ledger.PartyID, lines map[ledger.ItemID]int) (found []*custodyv1.ItemView) {
	if len(lines) <= 1 {
		for item := range lines {
			if response, err := c.GetItem(ctx, item, client.Linearizable); err == nil && records.IsContested(response.Item) {
				found = append(found, response.Item)
			}
		}
		return found
	}
	for view, err := range c.ListItems(ctx, client.ItemQuery{Holder: &party}, client.Linearizable) {
		if err != nil {
			break
		}
		if _, isNew := lines[ledger.ItemID(view.Item)]; isNew && records.IsContested(view) {
			found = append(found, view)
		}
	}
	slices.SortFunc(found, func(a, b *custodyv1.ItemView) int { return lines[ledger.ItemID(a.Item)] - lines[ledger.ItemID(b.Item)] })
	return found
}

// ownClaims counts the party's own items that claim a number.
func ownClaims(ctx context.Context, c *client.Client, party ledger.PartyID, id *custodyv1.OutsideId) int {
	own := map[string]bool{}
	for _, kind := range vocabulary.EquivalentKinds(id.Kind) {
		query := client.ItemQuery{OutsideID: &custodyv1.OutsideId{Kind: kind, Issuer: id.Issuer, Number: id.Number}}
		for view, err := range c.ListItems(ctx, query, client.Linearizable) {
			if err != nil {
				break
			}
			if string(view.GetTitle().GetManagingOwner().GetParty()) == string(party[:]) {
				own[string(view.Item)] = true
			}
		}
	}
	return len(own)
}

func associationName(members client.Members, id []byte) string {
	known, _ := members.Association(format.Party(id))
	return cmp.Or(known.Name, format.Party(id))
}
