package trade

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Correct is 'custody correct'.
func Correct(a *cli.App) *cobra.Command {
	flags := correctFlags{reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA}
	cmd := &cobra.Command{
		Use:   "correct ITEM --is 'colour=F report=GIA:2141438167' --origin 1=BW/RU",
		Short: "Correct what you registered; the registration stays readable",
		Long: `Correct what you registered. What you give replaces what was there. An origin can
only be corrected to less certain: more possible countries, or unknown. Where
somebody else holds the item by now, that party countersigns (--draft).`,
		RunE: func(cmd *cobra.Command, args []string) error { return correct(cmd.Context(), a, args[0], flags) },
	}
	f := cmd.Flags()
	f.StringVar(&flags.line, "is", "", "a `line` of description and outside ids, as for 'custody transform --out'")
	f.StringVar(&flags.processedIn, "processed-in", "", "country where it was processed")
	f.StringVar(&flags.customsOrigin, "customs-origin", "", "country of origin in the eyes of customs")
	f.StringVar(&flags.exportedFrom, "exported-from", "", "country it was exported from")
	f.StringVar(&flags.hs, "hs", "", "customs code of six digits")
	f.StringArrayVar(&flags.origins, "origin", nil, "`N=COUNTRIES` or N=unknown of origin component N, from 1")
	cli.Choice(cmd, &flags.reason, "reason", "why")
	cli.DraftFlags(cmd, &flags.two.Draft, &flags.two.With)
	flags.on.Add(cmd)
	a.RecordsOne(cmd)
	return cmd
}

type correctFlags struct {
	line, processedIn, customsOrigin, exportedFrom, hs string
	origins                                            []string
	reason                                             custodyv1.CorrectReason
	two                                                cli.Countersigning
	on                                                 cli.BuildOn
}

func correct(ctx context.Context, a *cli.App, item string, flags correctFlags) error {
	body := &custodyv1.Correct{
		Reason: flags.reason, ProcessedIn: flags.processedIn, CustomsOrigin: flags.customsOrigin, ExportedFrom: flags.exportedFrom, HsCode: flags.hs,
	}
	if flags.line != "" {
		goods, err := stocklist.ParseGoods(flags.line)
		if err != nil {
			return fmt.Errorf("--is %w", err)
		}
		err = goods.Refuse("a correction changes descriptions and numbers; see the other flags, and 'custody reweigh' for a mass", "mass", "basis", "count", "equal",
			"material", "form", "nature", "stage", "alloy", "fineness", "treatments", "hs", "origin", "mine", "producer", "from", "line")
		if err != nil {
			return fmt.Errorf("--is: %w", err)
		}
		body.Description, body.OutsideIds = goods.Description, goods.OutsideIDs
	}
	for _, text := range flags.origins {
		number, originText, _ := strings.Cut(text, "=")
		n, err := strconv.ParseUint(number, 10, 32)
		if err != nil || n == 0 {
			return fmt.Errorf("--origin %q: expected N=COUNTRIES", text)
		}
		origin, err := stocklist.ParseOrigin(originText)
		if err != nil {
			return fmt.Errorf("--origin %q: expected %w", text, err)
		}
		body.Origin = append(body.Origin, &custodyv1.OriginCorrection{Component: uint32(n), Countries: origin.Countries})
	}
	if err := fitRules(a, body); err != nil {
		return err
	}
	if flags.two.Draft == "" {
		return cli.Say(ctx, a, item, flags.on, "What was registered of item %s is corrected.", func(ref *custodyv1.ItemRef) proto.Message {
			body.Item = ref
			return body
		})
	}
	return cli.Together(ctx, a, item, flags.two, ledger.ScopeReceive, func(ref *custodyv1.ItemRef, view *custodyv1.ItemView, _ ledger.PartyID) (proto.Message, []ledger.PartyID, error) {
		body.Item, body.Holder = ref, view.GetCustody().GetParty()
		if len(body.Holder) == 0 {
			return nil, nil, errors.New("the item is with somebody outside the ledger, who cannot countersign; leave out --draft")
		}
		return body, []ledger.PartyID{ledger.PartyID(body.Holder)}, nil
	})
}
