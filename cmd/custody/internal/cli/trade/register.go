package trade

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Register is 'custody register'.
func Register(a *cli.App) *cobra.Command {
	flags := &registerFlags{}
	cmd := &cobra.Command{
		Use:   `register --carat 1.01 --nature natural --acquired produced | --is "gold 18k 4.2g" --acquired produced`,
		Short: "Register goods that you hold and own: a stone, a parcel, metal, a piece",
		Long: `Register one stone, or with --pieces a parcel of counted stones. You state that you
hold and own the goods and that they are new to the ledger. What you do not say is
not claimed: the origin is unknown unless you name it, the mass is stated unless
you say that it was weighed.

Goods of any kind are described with --is, in one line of key=value words; a mass in
it is weighed unless basis= says otherwise. A piece whose parts have no ids of their
own has a --bill line for each of them.

Leave out what you do not know of a piece: --is form=piece
--bill "gold 18k" has no weights. 'custody fill-in' adds them later.

With --stock running the same command again registers nothing twice. To stock a
reordered product under its number, add --delivery.

The words of --is and --bill:
` + typedgoods.GoodsKeys(),
		RunE: func(cmd *cobra.Command, _ []string) error { return register(cmd.Context(), a, goodsFields(cmd), flags) },
	}
	addRegisterFlags(a, cmd, flags)
	cli.Choice(cmd, new(custodyv1.Acquisition), "acquired", "how it came to you")
	cmd.Flags().BoolVar(&flags.delivery, "delivery", false, "the goods are a further delivery of the jewelry or metal with this --stock")
	cli.Require(cmd, "acquired")
	cmd.MarkFlagsOneRequired("is", "carat")
	return cmd
}

func addRegisterFlags(a *cli.App, cmd *cobra.Command, flags *registerFlags) {
	f := cmd.Flags()
	f.String("is", "", "a `line` that describes the goods, in place of the flags for stones")
	f.StringArrayVar(&flags.bill, "bill", nil, "with --is form=piece: a `line` that describes a part; may be repeated")
	f.Bool("bill-incomplete", false, "the piece may have parts that --bill does not list")
	f.String("earlier", "", "of a trade-in: the `link` on its certificate, its earlier item id or its report number")
	// Scripts rely on the refusal of anything but a plain decimal here.
	cli.Parsed(cmd, new(uint64), parse.Carats, "carat", "mass in carats, such as 1.01; of all pieces together for a parcel")
	f.Uint32Var(&flags.pieces, "pieces", 0, "number of pieces of a parcel, 2 or more")
	f.String("origin", "unknown", "unknown, recycled, grandfathered, lab-grown, 'farmed in JP', 'grown in IN', or every possible mining country: BW or BW/ZA")
	f.String("mine", "", "mine, for mined goods")
	f.String("producer", "", "producer, for mined goods")
	f.String("shape", "", "shape, such as round")
	f.String("species", "", "species of a gem, such as corundum")
	f.String("treatments", "", "heated, oiled, untreated, a laboratory's grade such as H(b), or AGTA codes such as H+O@2020")
	cli.Choice(cmd, new(custodyv1.Stage), "stage", "polished unless you say otherwise")
	f.String("colour", "", "colour grade or word")
	f.String("clarity", "", "clarity grade")
	f.String("cut", "", "cut grade")
	f.String("length", "", "length in millimetres")
	f.String("width", "", "width in millimetres")
	f.String("height", "", "height in millimetres")
	f.String("depth", "", "total depth in percent")
	f.String("table", "", "table in percent")
	f.String("lab", "", "laboratory or other issuer of --report and --inscription")
	f.String("report", "", "number of its report")
	f.String("inscription", "", "inscription on the stone")
	f.String("processed-in", "", "country where it was processed")
	f.String("customs-origin", "", "country of origin in the eyes of customs")
	f.String("exported-from", "", "country it was exported from")
	cli.OpeningsFlag(cmd, &flags.action.Openings)
	cli.Choice(cmd, new(custodyv1.Material_MATERIAL_DIAMOND), "material", "what it is")
	cli.Choice(cmd, new(custodyv1.Nature), "nature", "how it came into being")
	cli.Choice(cmd, new(custodyv1.Grade), "grade", "overall grade of a laboratory-grown diamond")
	cli.Choice(cmd, new(custodyv1.MassBasis_MASS_BASIS_STATED), "basis", "how the mass was found")
	cli.Choice(cmd, new(custodyv1.StateOwnership), "state-ownership", "share of states in the producer")
	f.String("ownership-as-of", "", "the `day` on which --state-ownership was so, such as 2027-01-31")
	cli.Choice(cmd, new(custodyv1.Model), "model", "model of the chain of custody, ISO 22095")
	flags.label.Add(cmd)
	addPurchaseFlags(a, cmd, &flags.purchase.Cost, &flags.purchase.Invoice)
	cmd.Flags().StringVar(&flags.purchase.Supplier, "supplier", "", "`name` of the business or customer that you bought it from; stays in your book")
	cli.FlagAliases(cmd, "colour", "color")
	cmd.MarkFlagsRequiredTogether("carat", "nature")
	cmd.MarkFlagsRequiredTogether("state-ownership", "ownership-as-of")
	for _, ofStones := range typedgoods.StoneFields {
		cmd.MarkFlagsMutuallyExclusive("is", ofStones)
	}
	flags.action.AddFlags(a, cmd)
}

// registerFlags are the flags that goodsFields does not cover.
type registerFlags struct {
	delivery bool
	bill     []string
	pieces   uint32 // also counts what is taken back
	label    cli.LabelFlags
	purchase registry.Purchase
	action   cli.Action
}

// goodsFields returns the text of the flags that describe goods.
func goodsFields(cmd *cobra.Command) typedgoods.Fields {
	fields := typedgoods.Fields{}
	for _, name := range slices.Concat([]string{"is"}, typedgoods.StoneFields, typedgoods.CommonFields) {
		if cmd.Flags().Changed(name) {
			fields[name] = cmd.Flag(name).Value.String()
		}
	}
	return fields
}

func register(ctx context.Context, a *cli.App, fields typedgoods.Fields, flags *registerFlags) error {
	r, err := registry.ParseRegistration(fields, flags.bill...)
	if err != nil {
		return err
	}
	r.Discreet = a.Discreet
	r.Purchase = flags.purchase
	r.Delivery = flags.delivery
	if flags.label.Photo != "" {
		// A picture that Read will refuse for its size is not hashed first.
		if cli.IsLargerThan(flags.label.Photo, book.PictureBytesMax) {
			return fault.New(fault.Invalid, "photo", "%s has more than %d MB; choose a smaller picture", flags.label.Photo, book.PictureBytesMax>>20)
		}
		if r.PhotoSHA256, err = a.HashFile(flags.label.Photo); err != nil {
			return fault.At("photo", err)
		}
	}
	if r.Label, err = flags.label.Read(a); err != nil {
		return err
	}
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	flags.action.Recorded = func(done *outbox.Result, w *cli.Written) {
		if len(r.Goods.OutsideIds) == 0 {
			return
		}
		w.ClaimedElsewhere = claimsOf(a, s.Intake.CheckNumbers(ctx, map[ledger.ItemID]int{done.Item: 0}))
		// The day's questions may have been used up before signing.
		untold := slices.ContainsFunc(w.ClaimedElsewhere, func(c format.Claim) bool { return c.Stolen }) &&
			!slices.ContainsFunc(done.Duplicates, func(d records.Duplicate) bool { return d.Stolen })
		if done.Duplicates == nil || untold {
			warnOfClaims(a, "", w.ClaimedElsewhere)
		}
	}
	flags.action.Planned = func(plans []*planning.Plan) error {
		if a.Discreet && a.Output != "json" {
			explainDiscretion(a, plans[0])
		}
		return nil
	}
	return flags.action.Run(a, request.Of(r))
}
