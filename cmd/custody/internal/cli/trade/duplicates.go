package trade

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// When its work is done, a command looks for others' claims so long, and on so many new items.
const (
	claimsWithin   = 5 * time.Second
	claimsItemsMax = 20_000
)

const claimsLeftOpen = "Not all report numbers were compared with those of other goods; 'custody inbox' shows any that are contested."

// claimedElsewhere finds the numbers of new items that somebody else's item claims too.
// The goods are recorded already, so that nothing here is an error: what cannot be found
// out is left out. Nodes say of one's own items that they are contested, without counting
// it as a question; only of those is it asked who else claims them. lines has the new items
// with numbers, each with its line in a stock list or 0.
func claimedElsewhere(ctx context.Context, a *cli.App, c *client.Client, party ledger.PartyID, lines map[ledger.ItemID]int) []format.Claim {
	if len(lines) > claimsItemsMax {
		fmt.Fprintln(a.Err, claimsLeftOpen)
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, claimsWithin)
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
				fmt.Fprintln(a.Err, claimsLeftOpen)
				return claims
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
	if ctx.Err() != nil {
		fmt.Fprintln(a.Err, claimsLeftOpen)
	}
	return claims
}

func newClaim(id *custodyv1.OutsideId, line int) format.Claim {
	return format.Claim{Line: line, Kind: words.Of(id.Kind), Issuer: id.Issuer, Number: id.Number, Associations: []string{}}
}

// contested gives those of the items that share a number with another one.
func contested(ctx context.Context, c *client.Client, party ledger.PartyID, lines map[ledger.ItemID]int) (found []*custodyv1.ItemView) {
	if len(lines) <= 1 {
		for item := range lines {
			if response, err := c.GetItem(ctx, item, client.Linearizable); err == nil && dealer.IsContested(response.Item) {
				found = append(found, response.Item)
			}
		}
		return found
	}
	for view, err := range c.ListItems(ctx, client.ItemQuery{Holder: &party}, client.Linearizable) {
		if err != nil {
			break
		}
		if _, isNew := lines[ledger.ItemID(view.Item)]; isNew && dealer.IsContested(view) {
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

// warnOfClaims says on standard error what others claim too, a line each.
func warnOfClaims(a *cli.App, file string, claims []format.Claim) {
	for i, claim := range claims {
		if i >= linesShown && !claim.Stolen {
			fmt.Fprintf(a.Err, "... and %d more numbers that others claim\n", len(claims)-i)
			return
		}
		where := "Attention"
		if claim.Line > 0 {
			where = fmt.Sprintf("%s, line %d", file, claim.Line)
		}
		fmt.Fprintf(a.Err, "%s: %s\n", where, claim)
	}
}
