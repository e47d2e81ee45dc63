package trade

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

type shipmentSendFlags struct {
	cli.Action
	request              shipping.ShipmentRequest
	to                   receiverFlags
	kind, list, price    string
	parts, with, without []string
	split                splitFlag
	encoding             string
}

func shipmentSend(a *cli.App) *cobra.Command {
	var flags shipmentSendFlags
	cmd := &cobra.Command{
		Use:   "send [ITEM[=PRICE]...] --to PARTY",
		Short: "Send an invoice, memo, service order or return",
		Long: `Send goods to one business, all or none. Name them, or give a --list: a CSV file or workbook
with the columns Stock number and, if needed, Part or Quantity, and Price, Price per carat
or Price each, and Currency.

A price is for the line (4500EUR), per carat (900USD/ct) or for each piece ('120EUR each').
A line without one has --price, or else the asking price in your book. Each line's total
is rounded to the cent, half a cent up.

Photos and laboratory reports go with the goods. Other documents may name your suppliers,
and go only with --with. --dry-run shows what would go.

With --non-member the shipment is recorded at once, and you send its paper yourself. A return
then goes to the vendor for credit, and scrap to a refiner. 'custody undo NUMBER' reverses it.`,
		Example: `  custody shipment send AL-101=5252EUR AL-102 --to "North Gems"
  custody shipment send M-7=410USD/ct --part M-7=2.5ct/10 --to "North Gems" --kind memo --until 14d`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 && flags.list == "" {
				return cli.Usage(cmd, "name the goods, or give a --list")
			}
			// On a terminal every shipment is confirmed, and other sales must not wait for that answer.
			flags.TakesPart = (len(flags.parts) > 0 || flags.list != "") && (flags.Yes || !a.Interactive())
			read := func(s *shop.Service) (request.Request, error) { return flags.read(a, s, args) }
			if !a.DryRun {
				return flags.CommitShipment(a,
					func(p *shipping.ShipmentPlan) cli.Result { return shipmentView{Shipment: p.Shipment} }, read)
			}
			flags.Yes = true // a dry run asks nothing, not even who the receiver is
			done, err := flags.ExecuteShipment(a, read)
			preview := cli.NewPreview(done)
			if err != nil || preview.Duplicate {
				return a.Show(preview, err)
			}
			p := shipping.PlanOf(done.Planned)
			return a.Print(shipmentPreview{shipmentView{p.Shipment, cli.Advised(p.Warnings)}, preview})
		},
	}
	f := cmd.Flags()
	flags.to.add(cmd)
	f.StringVar(&flags.kind, "kind", "sale", "`word`: sale, memo, service, return or scrap")
	f.StringVar(&flags.request.Number, "number", "", "your `number` of the invoice or memo; default: the next one")
	cli.Parsed(cmd, &flags.request.Until, a.DueDate, "until", "last `day` of a memo or service, such as 2027-01-31, or 5d")
	f.StringVar(&flags.list, "list", "", "CSV `file` or workbook with a line in each row")
	cli.EncodingFlag(cmd, &flags.encoding)
	f.StringVar(&flags.price, "price", "", "`price` of each line that has none, such as 900USD/ct")
	f.StringArrayVar(&flags.parts, "part", nil, "`ITEM=PART`: only this much goes, such as 2.5ct/10, or 2 of equal pieces; may be repeated. Weigh the part: if it is split off, its weight is signed as weighed")
	flags.split.add(cmd, "unless the lot is named by its id")
	f.StringArrayVar(&flags.with, "with", nil, "a `document` that goes too, as 'custody files' names it; may be repeated")
	f.StringArrayVar(&flags.without, "without", nil, "a laboratory `report` that stays here; may be repeated")
	flags.AddStrict(cmd)
	return flags.AddFlags(a, cmd)
}

type shipmentPreview struct {
	shipmentView
	cli.Preview
}

func (r shipmentPreview) Text(w io.Writer) { r.shipmentView.Text(w) }

func (flags *shipmentSendFlags) read(a *cli.App, s *shop.Service, args []string) (_ request.Request, err error) {
	r := flags.request
	r.Kind = shipping.ShipmentKind(flags.kind)
	if r.To, r.NonMember, err = flags.to.resolve(a, !flags.Yes); err != nil {
		return request.Request{}, err
	}
	var typed []shipping.TypedLine
	for _, arg := range args {
		item, price, _ := strings.Cut(arg, "=")
		typed = append(typed, shipping.TypedLine{Item: item, Price: price})
	}
	if flags.list != "" {
		content, err := a.ReadTable(flags.list, flags.encoding, shipping.LineListBytesMax)
		if err != nil {
			return request.Request{}, err
		}
		listed, err := shipping.ReadLineList(content, flags.encoding)
		if err != nil {
			return request.Request{}, fmt.Errorf("%s: %w", flags.list, err)
		}
		typed = append(typed, listed...)
	}
	for i := range typed {
		typed[i].Price = cmp.Or(typed[i].Price, flags.price)
	}
	if r.Lines, err = s.Shipping.ResolveLines(a.Context(), typed); err != nil {
		return request.Request{}, err
	}
	if err := flags.addParts(a, s, r.Lines); err != nil {
		return request.Request{}, err
	}
	for i, line := range r.Lines {
		r.Lines[i].SplitOff = flags.split.or(line.SplitOff)
	}
	if r.Documents, err = flags.ticks(s, r.Lines); err != nil {
		return request.Request{}, err
	}
	return request.Of(r), nil
}

func (flags *shipmentSendFlags) addParts(a *cli.App, s *shop.Service, lines []shipping.LineRequest) error {
	for _, text := range flags.parts {
		name, part, _ := strings.Cut(text, "=")
		item, err := s.Holdings.ResolveItem(a.Context(), name, stock.InStock, stock.Borrowed)
		at := slices.IndexFunc(lines, func(l shipping.LineRequest) bool { return l.Item == item })
		if err != nil || at < 0 || part == "" {
			return fault.New(fault.Invalid, "part", "%.60q: expected one of the shipment's items and its part, such as M-7=2.5ct/10", text)
		}
		if lines[at].Part, err = typedgoods.PortionOrCount(part); err != nil {
			return fault.At("part", err)
		}
	}
	return nil
}

func (flags *shipmentSendFlags) ticks(s *shop.Service, lines []shipping.LineRequest) (map[string]bool, error) {
	ticks := map[string]bool{}
	for i, name := range slices.Concat(flags.with, flags.without) {
		files, err := s.Shipping.LineFiles(lines)
		if err != nil {
			return nil, err
		}
		file, err := s.Files.Among(files, name)
		if err != nil {
			return nil, err
		}
		ticks[file.SHA256()] = i < len(flags.with)
	}
	return ticks, nil
}

// linesNamed returns the goods of the lines that texts name: by own number, the sender's number, report or id,
// or as line:N. The word all stands for the lines in some states.
func linesNamed(sh *shipping.Shipment, texts []string, all ...shipping.LineState) (items []ledger.ItemID, err error) {
	for _, text := range texts {
		found := slices.DeleteFunc(slices.Clone(sh.Lines), func(l *shipping.ShipmentLine) bool {
			names := []string{l.Label, l.SenderStock, l.Report, l.Item.String(), l.Received.String()}
			return text == "" || !slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, text) })
		})
		isOther := func(l *shipping.ShipmentLine) bool { return !strings.EqualFold(l.Label, text) }
		if own := slices.DeleteFunc(slices.Clone(found), isOther); len(own) > 0 { // both businesses may use the same numbers
			found = own
		}
		digits, isLine := strings.CutPrefix(text, "line:")
		switch number, _ := strconv.Atoi(digits); {
		case isLine && number >= 1 && number <= len(sh.Lines):
			found = sh.Lines[number-1 : number]
		case len(found) == 0 && (text == "all" || text == "rest"):
			found = sh.In(all...)
		case len(found) != 1:
			return nil, fault.New(fault.Invalid, "", "%.60q fits %d lines of %s: expected the number of a line's goods, such as %s, "+
				"or line:N as 'custody shipment show' counts them", text, len(found), sh.Title(), someLabels(sh))
		}
		for _, l := range found {
			items = append(items, l.Item)
		}
	}
	return items, nil
}

// someLabels names the goods of a shipment's first lines. A part of a lot may have another number there than was typed.
func someLabels(sh *shipping.Shipment) string {
	var labels []string
	for _, l := range sh.Lines[:min(len(sh.Lines), 3)] {
		labels = append(labels, l.Label)
	}
	return telling.List(labels, "or")
}

func without(items, others []ledger.ItemID) []ledger.ItemID {
	return slices.DeleteFunc(items, func(item ledger.ItemID) bool { return slices.Contains(others, item) })
}

func shipmentAccept(a *cli.App) *cobra.Command {
	var only, except []string
	var action cli.Action
	cmd, answer := answerShipmentCommand(a, &action, func(sh *shipping.Shipment) ([]ledger.ItemID, error) {
		if len(only) == 0 {
			only = []string{"all"}
			if a.Interactive() && !action.Yes {
				except = append(except, stoppedLines(sh)...)
			}
		}
		accepted, acceptedErr := linesNamed(sh, only, shipping.LineOpen)
		declined, err := linesNamed(sh, except, shipping.LineOpen)
		return without(accepted, declined), cmp.Or(acceptedErr, err)
	})
	action.AddStrict(cmd)
	cmd.Use = "accept SHIPMENT"
	cmd.Short = "Accept a shipment, or some of its lines and decline the rest"
	cmd.Long = `Accept a shipment. Descriptions, cost, invoice number, photos and documents go into your
book, under your next stock numbers. 'custody shipment show' shows it first.

Name a line by the sender's stock number, its report, or as line:N. On a terminal, a line
with a stop is left out unless --only names it.`
	cmd.Flags().StringSliceVar(&only, "only", nil, "accept these `lines`, and decline the rest")
	cmd.Flags().StringSliceVar(&except, "except", nil, "decline these `lines`")
	cli.Choice(cmd, &answer.Reason, "reason", "why lines are declined")
	return cmd
}

// stoppedLines names the open lines that have a stop, unless that would leave nothing to accept.
func stoppedLines(sh *shipping.Shipment) (names []string) {
	open := sh.In(shipping.LineOpen)
	for _, l := range open {
		if l.HasStop() {
			names = append(names, l.Item.String())
		}
	}
	if len(names) == len(open) {
		return nil
	}
	return names
}

func shipmentDecline(a *cli.App) *cobra.Command {
	cmd, answer := answerShipmentCommand(a, &cli.Action{}, func(*shipping.Shipment) ([]ledger.ItemID, error) { return nil, nil })
	cmd.Use = "decline SHIPMENT"
	cmd.Short = "Decline all lines of a shipment"
	cli.Choice(cmd, &answer.Reason, "reason", "why")
	return cmd
}

func answerShipmentCommand(
	a *cli.App, action *cli.Action, accepted func(*shipping.Shipment) ([]ledger.ItemID, error),
) (*cobra.Command, *shipping.ShipmentAnswer) {
	answer := &shipping.ShipmentAnswer{}
	cmd := &cobra.Command{RunE: func(cmd *cobra.Command, args []string) error {
		shown := func(p *shipping.ShipmentPlan) cli.Result { return shipmentView{Shipment: p.Shipment} }
		return action.CommitShipment(a, shown, func(s *shop.Service) (request.Request, error) {
			sh, err := s.Shipments.FindShipment(args[0], (*shipping.Shipment).AwaitsAnswer)
			if err != nil {
				return request.Request{}, err
			}
			answer.Shipment = sh.ID
			if answer.Accept, err = accepted(sh); err != nil {
				return request.Request{}, err
			}
			return request.Of(*answer), nil
		})
	}}
	return action.AddFlags(a, cmd), answer
}

func shipmentSettle(a *cli.App) *cobra.Command {
	var action cli.Action
	var back, kept []string
	var number string
	cmd := &cobra.Command{
		Use:   "settle SHIPMENT",
		Short: "Settle a memo from either side: return these lines, keep those",
		Long: `Settle a memo. Its holder says which lines go back and which it keeps; 'rest' stands for
all others that it has. The owner then settles without naming lines: that accepts what
came back, and invoices what was kept at the memo's prices. The owner can also invoice
lines with --keep that the holder has not asked for.

The holder's computer accepts an invoice by itself if the prices are the memo's and the
key is unlocked. Otherwise the holder settles once more, without naming lines.

A memo to a non-member is settled by you alone, with --keep and --return.`,
		Example: `  custody shipment settle MEMO-0001 --keep AL-101,AL-107 --return rest
  custody shipment settle MEMO-0001`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return action.CommitShipment(a, nil, func(s *shop.Service) (request.Request, error) {
				sh, err := s.Shipments.FindShipment(args[0], func(sh *shipping.Shipment) bool { return !sh.Settled() })
				if err != nil {
					return request.Request{}, err
				}
				r, err := settlementOf(sh, back, kept)
				if err != nil {
					return request.Request{}, err
				}
				r.Number = number
				return request.Of(r), nil
			})
		},
	}
	cmd.Flags().StringSliceVar(&back, "return", nil, "the `lines` that go back, or rest")
	cmd.Flags().StringSliceVar(&kept, "keep", nil, "the `lines` that the holder buys, or rest")
	cmd.Flags().StringVar(&number, "number", "", "`number` of your return or invoice; default: the next one")
	action.AddStrict(cmd)
	return action.AddFlags(a, cmd)
}

func settlementOf(sh *shipping.Shipment, back, kept []string) (r shipping.Settlement, err error) {
	if r = sh.Proposed(); len(back)+len(kept) == 0 {
		return r, nil
	}
	returnable, keepable := shipping.LineHeld, []shipping.LineState{shipping.LineHeld, shipping.LineKept, shipping.LineInvoiced}
	if !sh.Incoming && sh.NonMember == nil {
		returnable, keepable = shipping.LineReturning, keepable[:2]
	}
	if r.Return, err = linesNamed(sh, back, returnable); err != nil {
		return r, err
	}
	if r.Keep, err = linesNamed(sh, kept, keepable...); err != nil {
		return r, err
	}
	switch restBack, restKept := slices.Contains(back, "rest"), slices.Contains(kept, "rest"); {
	case restBack && !restKept:
		r.Return = without(r.Return, r.Keep)
	case restKept && !restBack:
		r.Keep = without(r.Keep, r.Return)
	}
	return r, nil
}

func shipmentCancelSale(a *cli.App) *cobra.Command {
	var sale string
	cmd := &cobra.Command{
		Use:   "cancel-sale ITEM",
		Short: "Cancel a sale that still waits for the owner's invoice, or for a node",
		RunE: cli.With(a.OwnShop, func(cmd *cobra.Command, s *shop.Service, args []string) error {
			item, err := s.Retail.ResolveWaiting(cmd.Context(), args[0])
			if err != nil {
				return err
			}
			done, err := s.Memos.CancelMemoSale(cmd.Context(), item, sale)
			return a.Show(shipmentDone{Done: done}, err)
		}),
	}
	cmd.Flags().StringVar(&sale, "sale", "", "the `buyer` or invoice, if the piece was sold more than once")
	return cmd
}

type shipmentDone struct {
	Done string `json:"done"`
	File string `json:"file,omitempty"`
}

func (r shipmentDone) Text(w io.Writer) { fmt.Fprintln(w, r.Done) }
