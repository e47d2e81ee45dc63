package association

import (
	"errors"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/office"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/node/client"
)

// clerkWords replace the advice that makes sense only in a shop.
var clerkWords = strings.NewReplacer(
	"Call your association", "Tell whoever runs your node", "call your association", "tell whoever runs your node",
	"ask your association for the new rules", "propose the next rules under Votes", "Unlock it under Today", "Unlock it in the inbox",
	" It is sent again by itself, and Today lists it until then.", " Look whether it is there before you go on.",
	"Look for it with Find.", "Check its id or report number.",
	"Ask them for the line under My card on their page, and paste it here.", "Members lists their names and ids.",
)

// ProblemOf words an error for an association's page.
func (*desk) ProblemOf(err error) site.Problem {
	p := site.ProblemOf(err)
	if errors.Is(err, client.ErrUnreachable) && p.Text == site.ProblemOf(client.ErrUnreachable).Text {
		return site.Problem{Text: office.NodeSilent, Next: office.TellOperator}
	}
	p.Text, p.Next = clerkWords.Replace(p.Text), clerkWords.Replace(p.Next)
	return p
}
