package trade

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Register is 'custody register' and 'custody item register'.
func Register(a *cli.App) *cobra.Command {
	flags := &registerFlags{}
	cmd := &cobra.Command{
		Use:   "register --carat 1.01 --nature natural --acquired produced | --is 'gold 18k 4.2g' --acquired produced",
		Short: "Register goods that you hold and own: a stone, a parcel, metal, a piece",
		Long: `Register one stone, or with --pieces a parcel of counted stones. You state that you
hold and own the goods and that they are new to the ledger. What you do not say is
not claimed: the origin is unknown unless you name it, the mass is stated unless
you say that it was weighed.

Goods of any kind are described with --is, in one line of key=value words; a mass in
it is weighed unless basis= says otherwise. A piece whose parts have no ids of their
own has a --bill line for each of them.

With --stock running the same command again registers nothing twice.

The words of --is and --bill:
` + stocklist.GoodsKeys(),
		RunE: func(cmd *cobra.Command, _ []string) error { return register(cmd.Context(), a, flags) },
	}
	addRegisterFlags(a, cmd, flags)
	cli.Choice(cmd, &flags.acquisition, "acquired", "how it came to you")
	cli.Require(cmd, "acquired")
	cmd.MarkFlagsOneRequired("is", "carat")
	return cmd
}

func addRegisterFlags(a *cli.App, cmd *cobra.Command, flags *registerFlags) {
	flags.material, flags.basis = custodyv1.Material_MATERIAL_DIAMOND, custodyv1.MassBasis_MASS_BASIS_STATED
	f := cmd.Flags()
	f.StringVar(&flags.is, "is", "", "a `line` that describes the goods, in place of the flags for stones")
	f.StringArrayVar(&flags.bill, "bill", nil, "with --is form=piece: a `line` that describes a part; may be repeated")
	f.StringVar(&flags.carat, "carat", "", "mass in carats, such as 1.01; of all pieces together for a parcel")
	f.Uint32Var(&flags.pieces, "pieces", 0, "number of pieces of a parcel, 2 or more")
	f.StringVar(&flags.origin, "origin", "unknown", "unknown, recycled, grandfathered, lab-grown, or every possible mining country: BW or BW/ZA")
	f.StringVar(&flags.mine, "mine", "", "mine, for mined goods")
	f.StringVar(&flags.producer, "producer", "", "producer, for mined goods")
	f.StringVar(&flags.description.Shape, "shape", "", "shape, such as round")
	f.StringVar(&flags.description.Species, "species", "", "species of a gem, such as corundum")
	f.StringVar(&flags.description.Colour, "colour", "", "colour grade or word")
	f.StringVar(&flags.description.Clarity, "clarity", "", "clarity grade")
	f.StringVar(&flags.description.Cut, "cut", "", "cut grade")
	cli.Parsed(cmd, &flags.description.LengthUm, parse.Millimetres, "length", "length in millimetres")
	cli.Parsed(cmd, &flags.description.WidthUm, parse.Millimetres, "width", "width in millimetres")
	cli.Parsed(cmd, &flags.description.HeightUm, parse.Millimetres, "height", "height in millimetres")
	cli.Parsed(cmd, &flags.description.DepthPermyriad, parse.PlainPercent, "depth", "total depth in percent")
	cli.Parsed(cmd, &flags.description.TablePermyriad, parse.PlainPercent, "table", "table in percent")
	f.StringVar(&flags.lab, "lab", "", "laboratory or other issuer of --report and --inscription")
	f.StringVar(&flags.report, "report", "", "number of its report")
	f.StringVar(&flags.inscription, "inscription", "", "inscription on the stone")
	f.StringVar(&flags.processedIn, "processed-in", "", "country where it was processed")
	f.StringVar(&flags.customsOrigin, "customs-origin", "", "country of origin in the eyes of customs")
	f.StringVar(&flags.exportedFrom, "exported-from", "", "country it was exported from")
	cli.OpeningsFlag(cmd, &flags.action.Openings)
	cli.Choice(cmd, &flags.material, "material", "what it is")
	cli.Choice(cmd, &flags.nature, "nature", "how it came into being")
	cli.Choice(cmd, &flags.description.Grade, "grade", "overall grade of a laboratory-grown diamond")
	cli.Choice(cmd, &flags.basis, "basis", "how the mass was found")
	cli.Choice(cmd, &flags.ownership, "state-ownership", "share of states in the producer")
	cli.Parsed(cmd, &flags.asOf, cli.Day, "ownership-as-of", "the `day` on which --state-ownership was so, such as 2027-01-31")
	cli.Choice(cmd, &flags.model, "model", "model of the chain of custody, ISO 22095")
	flags.label.Add(cmd)
	addPurchaseFlags(cmd, &flags.purchase.Cost, &flags.purchase.Invoice)
	cmd.Flags().StringVar(&flags.purchase.Supplier, "supplier", "", "`name` of the business or customer that you bought it from; stays in your book")
	cli.FlagAliases(cmd, "colour", "color")
	cmd.MarkFlagsRequiredTogether("carat", "nature")
	cmd.MarkFlagsRequiredTogether("state-ownership", "ownership-as-of")
	for _, ofStones := range []string{
		"carat", "pieces", "material", "nature", "basis", "origin", "mine", "producer", "shape", "species", "colour", "clarity", "cut", "grade",
		"length", "width", "height", "depth", "table", "lab", "report", "inscription",
	} {
		cmd.MarkFlagsMutuallyExclusive("is", ofStones)
	}
	flags.action.AddFlags(a, cmd)
}

type registerFlags struct {
	material    custodyv1.Material
	nature      custodyv1.Nature
	acquisition custodyv1.Acquisition
	basis       custodyv1.MassBasis
	ownership   custodyv1.StateOwnership

	is                                       string
	bill                                     []string
	model                                    custodyv1.Model
	carat, origin, mine, producer            string
	asOf                                     uint64
	lab, report, inscription                 string
	processedIn, customsOrigin, exportedFrom string
	label                                    cli.LabelFlags
	purchase                                 dealer.Purchase
	action                                   cli.Action
	pieces                                   uint32
	description                              custodyv1.Description
}

func register(ctx context.Context, a *cli.App, flags *registerFlags) (err error) {
	r := dealer.Registration{Discreet: a.Discreet, Purchase: flags.purchase}
	if r.Goods, err = flags.registration(); err != nil {
		return err
	}
	if err := fitRules(a, r.Goods); err != nil {
		return err
	}
	if r.Label, err = flags.label.Read(a); err != nil {
		return err
	}
	s, err := a.OwnShop()
	if err != nil {
		return err
	}
	flags.action.Scripted = func(*dealer.Result) string { return "Item %s is registered: " + format.Goods(r.Goods) + "." }
	flags.action.Recorded = func(done *dealer.Result, w *cli.Written) {
		if len(r.Goods.OutsideIds) == 0 {
			return
		}
		w.ClaimedElsewhere = claimsOf(a, s.CheckNumbers(ctx, map[ledger.ItemID]int{done.Item: 0}))
		// The day's questions may have been used up before signing.
		untold := slices.ContainsFunc(w.ClaimedElsewhere, func(c format.Claim) bool { return c.Stolen }) &&
			!slices.ContainsFunc(done.Duplicates, func(d dealer.Duplicate) bool { return d.Stolen })
		if done.Duplicates == nil || untold || a.OldScript() {
			warnOfClaims(a, "", w.ClaimedElsewhere)
		}
	}
	return flags.action.Commit(ctx, a, func(s *dealer.Service) ([]*dealer.Plan, error) {
		plan, err := s.PlanRegistration(ctx, r)
		if err == nil && a.Discreet && a.Output != "json" {
			explainDiscretion(a, plan)
		}
		return []*dealer.Plan{plan}, err
	})
}

// errNoSecret says that a key cannot make references. Only a key made from
// a printed key has no secret.
func errNoSecret(path string) error {
	return fmt.Errorf("key %s has no secret to hide stock numbers with; use a key made by 'custody party request', or added by 'custody key add' with such a key", path)
}

// registration reads the flags. An error names the flag.
func (f *registerFlags) registration() (*custodyv1.ItemRegister, error) {
	for name, code := range map[string]string{"--processed-in": f.processedIn, "--customs-origin": f.customsOrigin, "--exported-from": f.exportedFrom} {
		if code != "" && !ledger.IsCountry(code) {
			return nil, fmt.Errorf("%s %q: expected an ISO 3166-1 code of two letters such as BE", name, code)
		}
	}
	read := f.stone
	if f.is != "" {
		read = f.described
	}
	r, err := read()
	if err != nil {
		return nil, err
	}
	r.ProcessedIn, r.CustomsOrigin, r.ExportedFrom, r.Model = f.processedIn, f.customsOrigin, f.exportedFrom, f.model
	for _, component := range r.Origin {
		component.StateOwnership, component.OwnershipAsOfMs = f.ownership, f.asOf
	}
	return r, nil
}

// described reads goods of any kind.
func (f *registerFlags) described() (*custodyv1.ItemRegister, error) {
	goods, err := stocklist.ParseGoods(f.is)
	if err != nil {
		return nil, fmt.Errorf("--is: %w", err)
	}
	var bill []*custodyv1.BillLine
	for _, text := range f.bill {
		part, err := stocklist.ParseGoods(text)
		if err != nil {
			return nil, fmt.Errorf("--bill: %w", err)
		}
		line, err := part.Line()
		if err != nil {
			return nil, fmt.Errorf("--bill %q: %w", text, err)
		}
		bill = append(bill, line)
	}
	if goods.Mass == nil && len(bill) > 0 {
		goods.Mass = &custodyv1.Mass{Basis: custodyv1.MassBasis_MASS_BASIS_CALCULATED}
		for _, line := range bill {
			goods.Mass.Micrograms += line.Mass.Micrograms
		}
	}
	r, err := goods.Registration(f.acquisition)
	if err != nil {
		return nil, fmt.Errorf("--is %q: %w", f.is, err)
	}
	r.Bill = bill
	return r, nil
}

// stone reads one stone or a parcel of stones.
func (f *registerFlags) stone() (*custodyv1.ItemRegister, error) {
	r := &custodyv1.ItemRegister{
		Material: f.material, Form: custodyv1.Form_FORM_SINGLE, Nature: f.nature, Acquisition: f.acquisition,
		Mass: &custodyv1.Mass{Basis: f.basis},
	}
	if f.pieces > 0 {
		r.Form, r.Count = custodyv1.Form_FORM_COUNTED_PARCEL, f.pieces
	}
	if f.pieces == 1 {
		return nil, errors.New("--pieces 1: expected 2 or more; leave it out for a single stone")
	}
	var err error
	if r.Mass.Micrograms, err = parse.Carats(f.carat); err != nil {
		return nil, fmt.Errorf("--carat %q: %w", f.carat, err)
	}
	if r.Description, err = f.describe(); err != nil {
		return nil, err
	}
	origin, err := stocklist.ParseOrigin(f.origin)
	if err != nil {
		return nil, fmt.Errorf("--origin %q: expected %w", f.origin, err)
	}
	if f.nature == custodyv1.Nature_NATURE_LAB_GROWN && f.origin == "unknown" {
		origin.Kind = custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN
	}
	component := origin.Component(r.Mass.Micrograms)
	component.Mine, component.Producer = f.mine, f.producer
	r.Origin = []*custodyv1.OriginComponent{component}
	if r.OutsideIds, err = f.outsideIDs(); err != nil {
		return nil, err
	}
	if about, err := stocklist.Check(r); err != nil {
		if about == "" {
			return nil, err
		}
		return nil, fmt.Errorf("--%s: expected %w", about, err)
	}
	return r, nil
}

func (f *registerFlags) describe() (*custodyv1.Description, error) {
	d := &f.description
	if f.label.Photo != "" {
		sum, err := cli.HashFile(f.label.Photo)
		if err != nil {
			return nil, fmt.Errorf("--photo: %w", err)
		}
		d.PhotoSha256 = sum
	}
	if d.String() == "" {
		return nil, nil
	}
	return d, nil
}

func (f *registerFlags) outsideIDs() ([]*custodyv1.OutsideId, error) {
	switch numbers := f.report != "" || f.inscription != ""; {
	case numbers && f.lab == "":
		return nil, errors.New("--lab is missing: say who issued the report or inscription")
	case !numbers && f.lab != "":
		return nil, errors.New("--lab alone says nothing: add --report or --inscription")
	}
	return stocklist.OutsideIDs(f.lab, f.report, f.inscription), nil
}
