package trade

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Share is 'custody share'.
func Share(a *cli.App) *cobra.Command {
	var two cli.Countersigning
	cmd := &cobra.Command{
		Use:   "share ITEM PARTY=PARTS... --draft FILE",
		Short: "Agree with partners who owns how much of an item",
		Long: `Agree with partners who owns how much of an item: all owners that there will be,
each with its parts of the sum, the managing owner, who signs sales, first. Everybody
who owns or will own signs: 'custody countersign' on the draft, one after the other.`,
		RunE: func(cmd *cobra.Command, args []string) error { return share(cmd.Context(), a, args[0], args[1:], two) },
	}
	cli.DraftFlags(cmd, &two.Draft, &two.With)
	a.RecordsOne(cmd)
	return cmd
}

func share(ctx context.Context, a *cli.App, item string, owners []string, two cli.Countersigning) error {
	body := &custodyv1.Share{}
	for _, text := range owners {
		partyText, partsText, _ := strings.Cut(text, "=")
		party, err := a.Party(partyText)
		if err != nil {
			return err
		}
		parts, err := strconv.ParseUint(partsText, 10, 32)
		if err != nil || parts == 0 {
			return fmt.Errorf("%s: expected PARTY=PARTS with a number of parts", text)
		}
		body.Owners = append(body.Owners, &custodyv1.TitlePart{Party: party[:], Parts: uint32(parts)})
	}
	return cli.Together(ctx, a, item, two, ledger.ScopeReceive|ledger.ScopePassTitle, func(ref *custodyv1.ItemRef, view *custodyv1.ItemView, me ledger.PartyID) (proto.Message, []ledger.PartyID, error) {
		body.Item = ref
		stays := func(party []byte) bool {
			return slices.ContainsFunc(body.Owners, func(o *custodyv1.TitlePart) bool { return bytes.Equal(o.Party, party) })
		}
		for _, share := range view.GetTitle().GetShares() {
			if party := share.GetOwner().GetParty(); len(party) > 0 && !stays(party) {
				body.Leaving = append(body.Leaving, party)
			}
		}
		slices.SortFunc(body.Leaving, bytes.Compare)
		var others []ledger.PartyID
		for _, o := range body.Owners {
			others = append(others, ledger.PartyID(o.Party))
		}
		for _, party := range body.Leaving {
			others = append(others, ledger.PartyID(party))
		}
		return body, slices.DeleteFunc(others, func(id ledger.PartyID) bool { return id == me }), nil
	})
}
