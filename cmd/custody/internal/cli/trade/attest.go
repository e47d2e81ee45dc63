package trade

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Attest is 'custody attest'.
func Attest(a *cli.App) *cobra.Command {
	var request dealer.Document
	action := cli.Action{Recorded: func(r *dealer.Result, _ *cli.Written) { warnIfStolen(a, r.Item) }}
	cmd := &cobra.Command{
		Use:   "attest ITEM --kind kimberley-certificate --file FILE --claims origin,mass",
		Short: "Record a document about an item, and the claims that it supports",
		Long: `Record that a document about an item exists. The ledger gets the file's SHA-256 and what
you say about it, never the file. Name its issuer with --issuer, or use --own if you
issued it. Each kind of document supports only certain claims: a grading report shows
identity, never origin.

Issuer and number are recorded in clear, for good. Those of an invoice, warranty or other
commercial document tell every association and later owner who supplied you.

A claim may name its level, as in origin:documented. The default is the highest level
that this kind of document allows.`,
		RunE: func(_ *cobra.Command, args []string) error {
			claims, err := request.ParseClaims()
			if err != nil {
				return err
			}
			return cli.Perform(a, &action, args[0], (*dealer.Service).PlanDocument, request,
				"The "+words.Of(request.Kind)+" about item %s is attested: "+format.ClaimsText(claims)+".")
		},
	}
	f := cmd.Flags()
	cli.Choice(cmd, &request.Kind, "kind", "the kind of document")
	cli.Parsed(cmd, &request.SHA256, cli.HashFile, "file", "the document as a `file`; its SHA-256 is recorded")
	f.StringSliceVar(&request.Claims, "claims", nil, "what it bears out: "+telling.List(words.All[custodyv1.Claim](), "and"))
	f.BoolVar(&request.Own, "own", false, "you issue it yourself")
	f.StringVar(&request.Issuer, "issuer", "", "`name` of whoever issued it")
	f.StringVar(&request.Country, "country", "", "country of the authority that issued it")
	f.StringVar(&request.Number, "number", "", "its number, capital letters and digits")
	cli.Parsed(cmd, &request.IssuedMs, parse.DayStart, "issued", "`day` of issue")
	cli.Parsed(cmd, &request.ExpiresMs, parse.DayEnd, "expires", "last `day` on which it is valid")
	f.StringVar(&request.Countries, "countries", "", "claim origin: every mining country that it names, BW/ZA")
	f.StringVar(&request.Producer, "producer", "", "claim producer: whom it names")
	cli.Parsed(cmd, &request.Quantity, stocklist.Portion, "quantity", "all that it covers, such as 10ct or 10ct/300")
	cli.Parsed(cmd, &request.Drawn, stocklist.Portion, "drawn", "how much of that this item takes")
	f.Uint32Var(&request.FoundCount, "found", 0, "number of pieces found to be of another nature")
	cli.Choice(cmd, &request.FoundNature, "found-nature", "the nature of those pieces")
	cli.Parsed(cmd, &request.Treatments, stocklist.Treatments, "treatments", "claim treatment: AGTA `codes` found, H+O@2020")
	f.BoolVarP(&action.Yes, "yes", "y", false, "do not ask before a supplier's name is recorded")
	cli.Require(cmd, "kind", "file", "claims")
	cmd.AddCommand(attestWithdrawCommand(a))
	return action.AddRequestFlags(a, cmd)
}

func warnIfStolen(a *cli.App, item ledger.ItemID) {
	if s, err := a.Shop(); err == nil {
		if warning := s.TheftWarning(a.Context(), item); warning != "" {
			a.Warn(errors.New(warning))
		}
	}
}
