package item

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/describe"
	"github.com/custodyledger/custodyledger/cmd/custody/readable"
	"github.com/custodyledger/custodyledger/cmd/custody/signing"
	"github.com/custodyledger/custodyledger/cmd/custody/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Attest is 'custody attest'.
func Attest(a *cli.App) *cobra.Command {
	body := &custodyv1.Attest{}
	var claims []string
	cmd := &cobra.Command{
		Use:   "attest ITEM --kind kimberley-certificate --file FILE --claims origin,mass",
		Short: "Record a document about an item, and the claims that it supports",
		Long: `Record that a document about an item exists. The ledger gets the file's SHA-256 and what
you say about it, never the file. Name its issuer with --issuer, or use --own if you
issued it. Each kind of document supports only certain claims: a grading report shows
identity, never origin.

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
			return signing.About(a, item, "A "+words.Of(body.Kind)+" about item %s is attested: "+readable.ClaimsText(body.Claims)+".", body)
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
	cli.Parsed(cmd, &body.Quantity, describe.Portion, "quantity", "all that it covers, such as 10ct or 10ct/300")
	cli.Parsed(cmd, &body.Drawn, describe.Portion, "drawn", "how much of that this item takes")
	f.Uint32Var(&body.FoundCount, "found", 0, "number of pieces found to be of another nature")
	cli.Choice(cmd, &body.FoundNature, "found-nature", "the nature of those pieces")
	cli.Parsed(cmd, &body.Treatments, describe.Treatments, "treatments", "claim treatment: AGTA `codes` found, H+O@2020")
	cli.Require(cmd, "kind", "file", "claims")
	cmd.AddCommand(attestWithdrawCommand(a))
	a.RecordsOne(cmd)
	return cmd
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
		return nil, fmt.Errorf("--claims %s: a %s cannot bear that out", text, words.Of(body.Kind))
	}
	return &custodyv1.ClaimMade{Claim: claim, Level: level}, nil
}
