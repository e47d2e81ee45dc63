package trade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Attest is 'custody attest'.
func Attest(a *cli.App) *cobra.Command {
	body := &custodyv1.Attest{}
	var claims []string
	var yes bool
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
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, text := range claims {
				claim, err := readClaim(text, body)
				if err != nil {
					return err
				}
				body.Claims = append(body.Claims, claim)
			}
			slices.SortFunc(body.Claims, func(x, y *custodyv1.ClaimMade) int { return cmp.Compare(x.Claim, y.Claim) })
			if err := fitRules(a, body); err != nil {
				return err
			}
			item, err := a.Item(args[0])
			if err != nil {
				return err
			}
			body.Item = item[:]
			if err := confirmPublishing(a, body, yes); err != nil {
				return err
			}
			done := "The " + words.Of(body.Kind) + " about item %s is attested: " + format.ClaimsText(body.Claims) + "."
			if err := cli.About(a, item, done, body); err != nil {
				return err
			}
			warnIfStolen(a, item)
			return nil
		},
	}
	f := cmd.Flags()
	cli.Choice(cmd, &body.Kind, "kind", "the kind of document")
	cli.Parsed(cmd, &body.DocumentSha256, cli.HashFile, "file", "the document as a `file`; its SHA-256 is recorded")
	f.StringSliceVar(&claims, "claims", nil, "what it bears out: "+telling.List(words.All[custodyv1.Claim](), "and"))
	f.BoolVar(&body.Own, "own", false, "you issue it yourself")
	f.StringVar(&body.Issuer, "issuer", "", "`name` of whoever issued it")
	f.StringVar(&body.Country, "country", "", "country of the authority that issued it")
	f.StringVar(&body.Number, "number", "", "its number, capital letters and digits")
	cli.Parsed(cmd, &body.IssuedMs, cli.Day, "issued", "`day` of issue")
	cli.Parsed(cmd, &body.ExpiresMs, endOfDay, "expires", "last `day` on which it is valid")
	cli.Parsed(cmd, &body.Countries, countries, "countries", "claim origin: every mining country that it names, BW/ZA")
	f.StringVar(&body.Producer, "producer", "", "claim producer: whom it names")
	cli.Parsed(cmd, &body.Quantity, stocklist.Portion, "quantity", "all that it covers, such as 10ct or 10ct/300")
	cli.Parsed(cmd, &body.Drawn, stocklist.Portion, "drawn", "how much of that this item takes")
	f.Uint32Var(&body.FoundCount, "found", 0, "number of pieces found to be of another nature")
	cli.Choice(cmd, &body.FoundNature, "found-nature", "the nature of those pieces")
	cli.Parsed(cmd, &body.Treatments, stocklist.Treatments, "treatments", "claim treatment: AGTA `codes` found, H+O@2020")
	f.BoolVarP(&yes, "yes", "y", false, "do not ask before a supplier's name is recorded")
	cli.Require(cmd, "kind", "file", "claims")
	cmd.AddCommand(attestWithdrawCommand(a))
	a.RecordsOne(cmd)
	return cmd
}

// confirmPublishing warns that a commercial document names a supplier, and asks on a terminal.
func confirmPublishing(a *cli.App, body *custodyv1.Attest, yes bool) error {
	published := words.Join(", ", body.Issuer, body.Number)
	if !vocabulary.IsCommercial(body.Kind) || published == "" {
		return nil
	}
	a.Warn(fmt.Errorf("this publishes %q on the ledger, for good. Every association, every later owner and whoever "+
		"downloads the record behind a QR code can read it. To keep a supplier private, leave out this document", published))
	if yes || !a.Interactive() {
		return nil
	}
	return a.Confirm("File it all the same?")
}

// warnIfStolen warns if an item now has the number of stolen goods. Whoever may not see the item learns nothing.
func warnIfStolen(a *cli.App, item ledger.ItemID) {
	s, err := a.Session()
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(a.Context(), 5*time.Second)
	defer cancel()
	response, _ := s.Client.GetItem(ctx, item, client.Linearizable)
	if len(response.GetItem().GetStolenNumbers()) > 0 {
		a.Warn(errors.New("goods with the same number are reported stolen; call your association before you sell yours"))
	}
}

func endOfDay(text string) (uint64, error) {
	start, err := cli.Day(text)
	return start + uint64(24*time.Hour/time.Millisecond) - 1, err
}

func countries(text string) ([]string, error) { return slices.Sorted(strings.SplitSeq(text, "/")), nil }

// readClaim reads claim or claim:level.
func readClaim(text string, body *custodyv1.Attest) (*custodyv1.ClaimMade, error) {
	name, levelText, said := strings.Cut(text, ":")
	claim, err := words.Parse[custodyv1.Claim](name)
	if err != nil {
		return nil, fmt.Errorf("--claims: %w", err)
	}
	level := vocabulary.HighestOf(body.Kind, claim, body.Own)
	if said {
		if level, err = words.Parse[custodyv1.Evidence](levelText); err != nil {
			return nil, fmt.Errorf("--claims: %w", err)
		}
	}
	if level == 0 {
		return nil, fmt.Errorf("--claims %s: this %s cannot bear that out", text, words.Of(body.Kind))
	}
	return &custodyv1.ClaimMade{Claim: claim, Level: level}, nil
}
