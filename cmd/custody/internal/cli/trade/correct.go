package trade

import (
	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Correct is 'custody correct'.
func Correct(a *cli.App) *cobra.Command {
	var action cli.Action
	var fix fixFlags
	var misread misreadFlags
	var downgrade registry.Downgrade
	typed := registry.Correction{Reason: custodyv1.CorrectReason_CORRECT_REASON_INCORRECT_DATA}
	cmd := &cobra.Command{
		Use:   `correct ITEM --is "colour=F report=GIA:2141438167" --origin 1=BW/RU`,
		Short: "Correct what you registered; the registration stays readable",
		Long: `Fix a mistake: --values lists what is recorded, and --set gives the right values.
--dry-run shows what follows. This works after bench work, a memo or a sale too, and
'custody undo --fix ITEM' takes it back. --kept puts corrections that only your book has
on the record.

A terminal asks how to record more of bought goods, and which input gave a melt its wrong
karat. A script answers with --surplus and --wrong-input, or else gets a warning.

Loose goods and each part of a piece have material, weight, count, nature, stage, treatments,
origin, mine, producer, refiner, refiner-id, shape, colour, clarity, cut, length, width,
height, depth, table, growth and grade. A part has its number first, as in 2.nature, and the
weight and count in one piece. The next number adds a part; an empty material drops one.
An item also has report, inscription, serial, huid, sgtin, hs, processed-in, customs-origin
and exported-from, and a piece has count, weight and bill-incomplete.

The other flags sign one kind of entry. What you give replaces what was there. An origin can
only be corrected to less certain: more possible countries, or unknown. Where
somebody else holds the item by now, that party countersigns (--draft).

The owner can also correct stones and pearls towards the less
valuable, with --nature or --treatments. Every later owner sees that. Name a set stone by its
own number, and a part without one by its piece and --line.

An imported record may have a mining country that its list does not state. --misread, without an
item, lists such records and corrects them all. The buyers of sold goods get a proposal. Goods
on offer stay listed until you withdraw the offer, or it is accepted.`,
		Example: "  custody correct R-1 --set '1.material=gold 14k' --lot\n" +
			"  custody correct D-101 --nature laboratory-grown\n  custody correct R-1 --line 2 --treatments heated",
		RunE: func(cmd *cobra.Command, args []string) error {
			if misread.given || misread.kept {
				return misread.run(a, &action, args)
			}
			if fix.given() {
				return fix.run(a, cmd, &action, args[0])
			}
			if downgrade != (registry.Downgrade{}) {
				return correctDown(a, cmd, &action, args, downgrade)
			}
			typed.WithHolder = action.Draft != ""
			return action.Perform(a, request.Of(typed), args[0], "What was registered of item %s is corrected.")
		},
	}
	f := cmd.Flags()
	f.StringVar(&typed.Is, "is", "", "a `line` of description and outside ids, as for 'custody transform --out'")
	f.StringVar(&typed.ProcessedIn, "processed-in", "", "country where it was processed")
	f.StringVar(&typed.CustomsOrigin, "customs-origin", "", "country of origin in the eyes of customs")
	f.StringVar(&typed.ExportedFrom, "exported-from", "", "country it was exported from")
	f.StringVar(&typed.HSCode, "hs", "", "customs code of six digits")
	f.StringArrayVar(&typed.Origins, "origin", nil, "`N=COUNTRIES` or N=unknown of origin component N, from 1")
	cli.Choice(cmd, &typed.Reason, "reason", "why")
	cli.Choice(cmd, &downgrade.Nature, "nature", "what goods recorded as natural really are")
	cli.Parsed(cmd, &downgrade.Treatments, typedgoods.Treatments, "treatments", "`treatments` that were not disclosed: heated, or AGTA codes such as H+O@2020")
	f.Uint32Var(&downgrade.Line, "line", 0, "with --nature or --treatments: the `number` of a line, as 'custody show' prints it")
	fix.add(cmd)
	action.AddDraftFlags(cmd)
	misread.add(cmd) // it goes with none of the flags above
	f.BoolVarP(&action.Yes, "yes", "y", false, "do not ask before signing")
	action.Add(cmd)
	return action.AddRequestFlags(a, cmd)
}

var correctionFlags = []string{"is", "processed-in", "customs-origin", "exported-from", "hs", "origin", "reason", "draft", "with"}

func correctDown(a *cli.App, cmd *cobra.Command, action *cli.Action, items []string, typed registry.Downgrade) error {
	for _, name := range correctionFlags {
		if cmd.Flags().Changed(name) {
			return cli.Usage(cmd, "--%s does not go with --nature, --treatments or --line; make two corrections", name)
		}
	}
	return action.Run(a, request.Of(typed), items...)
}
