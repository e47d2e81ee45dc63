package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/holding"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/screening"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
)

// Action is the command line's side of a dealer's plan: its flags, its question and its result.
type Action struct {
	BuildOn
	Yes      bool
	Openings string
	// Prefer decides between items that fit one name.
	Prefer []stock.State
	// InLot says that the plan finds the right part of a lot itself, so that Run does not warn of other pieces.
	InLot bool
	// Planned, if set, sees the plans before anybody is asked about them.
	Planned func([]*planning.Plan) error
	// Recorded, if set, may add to the result before it is printed.
	Recorded func(*outbox.Result, *Written)
	// Print, if set, prints a result instead.
	Print func(*outbox.Result) error
	// Draft is the file for a plan that others sign too.
	Draft string
	// TakesPart says that the plan splits a lot, whose rest gets a new id. Such commands take turns.
	TakesPart bool

	shown     func(*shipping.ShipmentPlan) Result // see CommitShipment
	strict    bool
	requestID string
	with      []string
}

// AddFlags is AddRequestFlags, and also adds --yes.
func (c *Action) AddFlags(a *App, cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVarP(&c.Yes, "yes", "y", false, "do not ask, and accept every warning, such as a recall or a stolen report number")
	return c.AddRequestFlags(a, cmd)
}

// AddStrict adds --strict.
func (c *Action) AddStrict(cmd *cobra.Command) { StrictFlag(cmd, &c.strict) }

// StrictFlag adds --strict.
func StrictFlag(cmd *cobra.Command, strict *bool) {
	cmd.Flags().BoolVar(strict, "strict", false, "sign nothing for goods that have a stop, such as a recall, or could not be checked")
}

// AddRequestFlags adds --request-id, --accept, --dry-run and --wait.
func (c *Action) AddRequestFlags(a *App, cmd *cobra.Command) *cobra.Command {
	RequestIDFlag(cmd, &c.requestID)
	a.AcceptFlag(cmd)
	a.DryRunFlag(cmd)
	a.RecordsOne(cmd)
	return cmd
}

// Reader completes a request with the goods and parties that the command line names; see request.Perform.
type Reader func(*shop.Service) (request.Request, error)

// Targets looks up the items that the command line names.
func (c *Action) Targets(a *App, items []string) (targets []stock.Target, _ error) {
	find := c.Target
	if c.InLot {
		find = c.TargetInLot
	}
	for _, item := range items {
		t, err := find(a, item, c.Prefer...)
		if err != nil {
			return nil, err
		}
		targets = append(targets, t)
	}
	return targets, nil
}

// Run is Commit for a request that lacks only its goods.
func (c *Action) Run(a *App, r request.Request, items ...string) error {
	return c.Commit(a, func(*shop.Service) (request.Request, error) {
		targets, err := c.Targets(a, items)
		return r.On(targets...), err
	})
}

// Perform is Run for one item. It prints done, with %s for the item, and the event's id, which later commands may need.
func (c *Action) Perform(a *App, r request.Request, item, done string) error {
	c.Print = func(r *outbox.Result) error {
		w := a.Executed(r, strings.Replace(done, "%s", r.Item.String(), 1))
		w.Item = r.Item.String()
		if c.Recorded != nil {
			c.Recorded(r, w)
		}
		return a.Print(w)
	}
	return c.Run(a, r, item)
}

// Record performs a request that is complete, and prints the result with the event's id.
func (c *Action) Record(a *App, r request.Request) error {
	c.Print = func(r *outbox.Result) error {
		w := a.Executed(r, r.Text)
		if r.Item != (ledger.ItemID{}) {
			w.Item = r.Item.String()
		}
		return a.Print(w)
	}
	return c.Commit(a, func(*shop.Service) (request.Request, error) { return r, nil })
}

// Commit performs a request and prints the outcome.
func (c *Action) Commit(a *App, read Reader) error {
	done, err := c.execute(a, read)
	return c.show(a, done, err)
}

func (c *Action) execute(a *App, read Reader) (outbox.Outcome, error) {
	s, terms, err := c.terms(a)
	if err != nil {
		return outbox.Outcome{}, err
	}
	return request.Perform(a.Context(), s, terms, func() (request.Request, error) {
		a.synced = a.synced && !c.TakesPart // the lot may have got a new id while this command waited
		return read(s)
	})
}

// Sell is Commit for a sale.
func (c *Action) Sell(a *App, sale request.Sale) error {
	s, terms, err := c.terms(a)
	if err != nil {
		return err
	}
	sold, err := request.Sell(a.Context(), s, terms, sale, func(name string, prefer ...stock.State) (stock.Target, error) {
		a.synced = a.synced && !c.TakesPart
		if sale.Memo != request.OwnGoods {
			if err := a.syncShipments(); err != nil {
				return stock.Target{}, err
			}
		}
		return c.TargetInLot(a, name, prefer...)
	})
	if sold.Outage != nil || err == nil && tookNoNode(sold.Outcome) {
		a.AfterOutput = nil
	}
	return c.show(a, sold.Outcome, err)
}

// show prints an outcome, and returns the request's error.
func (c *Action) show(a *App, done outbox.Outcome, err error) error {
	isOneStep := len(done.Results) == 0 || done.Results[0].Whole != nil
	switch {
	case a.DryRun:
		return a.Show(NewPreview(done), err)
	case err == nil && done.Posted != nil:
		return a.PrintPosting(done.Posted)
	case err == nil && done.Draft != nil:
		return a.Show(NewDrafted(c.Draft, done.Draft), WriteDraft(c.Draft, done.Draft))
	case err == nil && isOneStep && c.Print == nil:
		return printShipped(a, done)
	}
	// What was recorded before a failure is printed too.
	printErr := c.print(a, done.Results)
	return cmp.Or(err, printErr)
}

// terms returns the shop, and the terms that the command line gives.
func (c *Action) terms(a *App) (*shop.Service, outbox.Terms, error) {
	if a.running.Flags().Lookup("dry-run") == nil {
		panic("cli: " + a.running.CommandPath() + " signs for goods, and lacks DryRunFlag")
	}
	s, err := a.OwnShop()
	if err != nil {
		return nil, outbox.Terms{}, err
	}
	key, err := a.RequestKey(c.requestID)
	return s, outbox.Terms{
		Decide:       func(b *planning.Batch) error { return c.confirm(a, b) },
		Key:          key,
		Strict:       c.strict,
		TakesPart:    c.TakesPart,
		Attended:     c.asks(a) || a.Interactive() && s.Secret() == nil,
		Cosign:       &outbox.Cosigning{ByFile: c.Draft != "", Keys: c.with},
		OpeningsFile: OpeningsFile(c.Openings),
	}, err
}

// asks reports whether a person decides on the warnings.
func (c *Action) asks(a *App) bool { return a.Interactive() && !c.Yes }

// confirm returns nil if all warnings are accepted: by a person, by a flag, or because they are routine.
func (c *Action) confirm(a *App, b *planning.Batch) error {
	if c.Planned != nil {
		if err := c.Planned(b.Plans); err != nil {
			return err
		}
	}
	if b.Action != nil {
		return c.confirmStep(a, b)
	}
	if b.NeedsDraft() && c.requestID != "" && (c.Draft != "" || a.shop.MayPost()) {
		return fault.New(fault.Invalid, "request-id", "a draft records nothing; give the id to 'custody countersign' instead")
	}
	for _, d := range planning.Decisions(b.Plans) {
		confirm := c.confirmUnasked
		if c.asks(a) {
			confirm = confirmByAsking
		}
		if err := confirm(a, d); err != nil {
			return err
		}
	}
	return nil
}

// warningText adds the next step to a routine warning. That of any other is for when it stops the command.
func warningText(w business.Warning) string {
	if w.Routine || slices.Contains([]fault.Code{workshop.LinesLost, screening.GoodsFlagged, stock.GoodsListed, retail.AllPiecesGo}, w.Code) {
		return Advised([]business.Warning{w})[0]
	}
	return w.Message
}

// warnOf prints a warning that does not stop the command. A dry run has it in its output instead.
func (a *App) warnOf(w business.Warning) {
	// These two are common, and a script may read its JSON together with standard error.
	inResult := (w.Code == shipping.OfferReveals || w.Code == holding.OtherPieces) && a.Output == "json"
	if !a.DryRun && !inResult {
		a.Warn(errors.New(warningText(w)))
	}
}

func confirmByAsking(a *App, d planning.Decision) error {
	if len(d.Warnings) == 0 || a.DryRun {
		return nil
	}
	var lines []string
	for _, w := range d.Warnings {
		if w.Code != planning.Irreversible {
			lines = append(lines, warningText(w))
		}
	}
	return a.Confirm(strings.Join(append(lines, d.Question), "\n"))
}

func (c *Action) confirmUnasked(a *App, d planning.Decision) error {
	if err := a.CheckUnasked(d.Warnings, c.Yes); err != nil {
		return err
	}
	for _, w := range d.Warnings {
		isToldElsewhere := w.Code == planning.Irreversible || w.Code == planning.PartlyExposed || w.Code == retail.SaleWaits
		if !isToldElsewhere {
			a.warnOf(w)
		}
	}
	return nil
}

func (c *Action) print(a *App, results []*outbox.Result) error {
	for _, result := range results {
		if err := c.printOne(a, result); err != nil {
			return err
		}
	}
	return nil
}

func (c *Action) printOne(a *App, result *outbox.Result) error {
	if c.Print != nil {
		return c.Print(result)
	}
	r := &performed{Duplicates: result.Duplicates, Exposed: result.Exposed, Screening: result.Screening, brief: !a.ShowsIDs()}
	r.Written = a.Executed(result, result.Text)
	r.Item = result.Item.String()
	if result.Separates != "" {
		r.NewItem = &Separated{Item: ledger.NewItemID(result.Receipt.Event, 0).String(), Is: result.Separates}
	}
	if c.Recorded != nil {
		c.Recorded(result, r.Written)
	}
	return a.Print(r)
}

type performed struct {
	*Written
	Duplicates []records.Duplicate `json:"duplicates,omitempty"`
	Exposed    string              `json:"nodes_see,omitempty"`
	Screening  string              `json:"screening,omitempty"`
	brief      bool
}

func (r *performed) Text(w io.Writer) {
	if r.brief && r.NewItem == nil && !r.ShowsProof() {
		fmt.Fprintln(w, r.Done)
		if r.Duplicate {
			fmt.Fprintln(w, "This was recorded before; nothing was added.")
		}
		return
	}
	r.Written.Text(w)
	if !r.brief && !strings.Contains(r.Done, r.Item) {
		fmt.Fprintf(w, "  item   %s\n", r.Item)
	}
}
