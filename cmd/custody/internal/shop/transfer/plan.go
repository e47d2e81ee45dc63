package transfer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/verify/declaration"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Plan compares a declaration with the stock. It signs nothing. What bought leaves out is taken from the declaration.
func (s *Service) Plan(ctx context.Context, d *Declaration, bought origin.Bought) (*Purchase, error) {
	if d.Ledger == s.core.Client.LedgerID().String() || d.Declarant.Party == s.book.Party.String() {
		return nil, fault.New(SameLedger, "", "this declaration is of your own ledger, which has the goods already; "+
			"if you bought them, have the seller send them to you there")
	}
	if err := s.core.Sync(ctx); err != nil {
		return nil, err
	}
	if err := s.core.NeedRules(ctx, ledger.RulesVersion4, "importing goods with their earlier owners and warnings"); err != nil {
		return nil, err
	}
	if shipment := d.Declarant.Shipment; !shipment.Buyer.Declarant {
		bought.Invoice = cmp.Or(bought.Invoice, shipment.Invoice)
		if _, err := s.supplier.PastDay(shipment.Day); err == nil {
			bought.Day = cmp.Or(bought.Day, shipment.Day)
		}
	}
	p := &Purchase{
		Supplier: words.OneLine(cmp.Or(bought.Supplier, d.Declarant.Name)), Invoice: words.OneLine(bought.Invoice), Day: bought.Day,
		LedgerName: d.LedgerName, Fingerprint: d.Fingerprint, Signed: d.Signed, declaration: d, files: bought.Files,
	}
	if bought.Supplier = p.Supplier; p.Supplier == "" {
		return nil, fault.New(fault.Missing, "supplier", "the declaration names nobody: expected the supplier's name")
	}
	if err := s.supplier.CheckBought(bought); err != nil {
		return nil, err
	}
	var syncErr error
	if !s.core.DryRun { // it also uploads
		syncErr = s.core.SyncBook(ctx)
	}
	err := s.planLines(ctx, p, nil)
	if syncErr != nil {
		p.Notices = append(p.Notices, "Your book could not be compared with your other computers. Check that none has imported these goods.")
	}
	return p, err
}

// planner makes the lines of a purchase.
type planner struct {
	*Service
	*Purchase
	filer    Filer
	screener *screen.Screener
	isBuyer  bool   // the declaration names this business as the buyer
	secret   []byte // nil while the key is locked
	file     [sha256.Size]byte
	numbers  map[string]bool // the stock numbers that earlier lines got
}

func (s *Service) planLines(ctx context.Context, p *Purchase, secret []byte) error {
	if secret == nil && s.core.Secret != nil {
		secret = s.core.Secret()
	}
	own, ownErr := s.book.Business()
	chosen, chosenErr := s.core.Watchlists.Rules()
	policy, err := chosen.Parse()
	if err := cmp.Or(ownErr, chosenErr, err); err != nil {
		return err
	}
	d := p.declaration
	r := &planner{Service: s, Purchase: p, secret: secret, file: sha256.Sum256(d.archive), numbers: map[string]bool{}}
	r.screener = screen.NewScreener(policy)
	r.isBuyer = own.Name != "" && origin.Names(d.Declarant.Shipment.Buyer.Name, own.Name)
	r.filer = Filer{
		Acquisition: custodyv1.Acquisition_ACQUISITION_BOUGHT_FROM_NON_MEMBER,
		Country:     own.Country, Rules: policy, Now: uint64(s.core.Now().UnixMilli()),
		IsPrivate: func(name string) bool {
			return origin.Names(name, p.Supplier) || d.Declarant.Name != "" && origin.Names(name, d.Declarant.Name)
		},
	}
	p.Notices = d.notices(r.isBuyer)
	p.Lines = make([]*Line, len(d.Items))
	step := meter.Begin(ctx, "Comparing the declaration with your stock", len(d.Items))
	defer step.End()
	for i, item := range d.Items {
		if p.Lines[i], err = r.planLine(ctx, item); err != nil {
			return err
		}
		step.Add(1)
	}
	return nil
}

func (r *planner) planLine(ctx context.Context, item *declaration.Item) (*Line, error) {
	subject, _ := item.Goods()
	goods := declaredGoods(item)
	l := &Line{
		Stock: words.OneLine(item.Label), What: item.What, Origins: originsOf(item), Outcome: ToRegister,
		Concerns: telling.Concerns(goods.Concerns.Public().Adverse()), identity: r.declaration.Ledger + " " + item.ID,
	}
	for _, c := range item.Corrections() {
		l.Remarks = append(l.Remarks, declaration.CorrectionText("supplier", c))
	}
	if subject.Portion {
		l.identity += fmt.Sprint(" ", subject.CutOff)
	}
	shipment := r.declaration.Declarant.Shipment
	isOwnInvoice := r.isBuyer || shipment.Invoice != "" && shipment.Buyer.Name == "" // a customer is not named
	r.filer.IsLastOwner = goods.Owner.Role == summary.NonMember || goods.SoldOutside() && isOwnInvoice
	if archived, err := r.isArchived(l.identity); archived || err != nil {
		l.Outcome = Known
		l.Remarks = []string{"It is in your old records only. Import the declaration there to see any news."}
		return l, err
	}
	known, err := r.imported(ctx, l.identity)
	switch {
	case err != nil:
		return nil, err
	case known != ledger.ItemID{}:
		return l, r.planNews(ctx, l, known, goods)
	}
	err = cmp.Or(r.declaration.checkSold(item), r.checkRepeat(l.Stock), ctx.Err())
	if err == nil {
		err = r.planRegistration(ctx, l, item)
	}
	if code := fault.CodeOf(err); code == NotBought || code == InStock || code == CannotRestate {
		l.Outcome = Refused
		l.Code = code
		l.Remarks = []string{telling.Capital(err.Error()) + "."}
		return l, nil
	}
	return l, err
}

// declaredGoods returns an item's summary with the declarant's word. A disowned country becomes an earlier one, as
// after an amendment, so that a correction hides nothing from screening.
func declaredGoods(item *declaration.Item) *summary.Summary {
	_, recorded := item.Goods()
	goods := *item.WithPlaces(recorded)
	dealer.ApplyCorrections(&goods, item.Corrections())
	for i, p := range goods.Parts {
		for n, o := range p.Origins {
			if disowned := declaration.Disowned(recorded.Parts[i].Origins[n].Countries, o.Countries); len(disowned) > 0 {
				p.Origins[n].Earlier.Countries = slices.Compact(slices.Sorted(slices.Values(append(disowned, o.Earlier.Countries...))))
			}
		}
	}
	return &goods
}

func (r *planner) reference(identity string) []byte {
	reference := client.Reference(r.secret, "received\n"+identity)
	return reference[:]
}

// imported returns the item that an earlier import registered, or zero if there is none or that was undone.
func (r *planner) imported(ctx context.Context, identity string) (none ledger.ItemID, _ error) {
	rows, rowsErr := r.book.Rows(book.WithReference(ledger.Reference(r.reference(identity))))
	noted, err := r.book.Note(book.ReceivedItem, identity)
	if err := cmp.Or(rowsErr, err); err != nil {
		return none, err
	}
	if at := slices.IndexFunc(rows, stands); at >= 0 {
		return rows[at].ID, nil
	}
	item, err := ledger.ParseItemID(noted)
	if err != nil {
		return none, nil
	}
	found, err := r.core.Client.GetItem(ctx, item, client.Linearizable)
	if wire.RefusedFor(err, client.ReasonNotFound) || found.GetItem().GetStatus() == custodyv1.ItemStatus_ITEM_STATUS_VOID {
		return none, nil
	}
	return item, err
}

func stands(row *book.Row) bool { return row.View.GetStatus() != custodyv1.ItemStatus_ITEM_STATUS_VOID }

// checkSold returns an error if the declaration itself says that an item was not the declarant's sale.
func (d *Declaration) checkSold(item *declaration.Item) error {
	subject, _ := item.Goods()
	if d.Declarant.Shipment.Memo || d.lent[subject.Item] {
		return fault.New(NotBought, "", "it is on memo or otherwise lent; once you buy it, ask for a declaration of the invoice")
	}
	if d.Signature == nil {
		return nil
	}
	if relation := d.Signature.Relations[item.ID]; relation != signed.Owner.String() && relation != signed.Seller.String() {
		return fault.New(NotBought, "", "another business of that ledger owns it; ask that owner for a declaration")
	}
	return nil
}

func (r *planner) planRegistration(ctx context.Context, l *Line, item *declaration.Item) error {
	_, declared := item.Goods()
	goods, err := Restate(declaredGoods(item), r.filer)
	if err != nil {
		return err
	}
	body := goods.Registration
	if err := r.checkNumbers(ctx, l, body); err != nil {
		return err
	}
	if r.screener.Summary(ledger.ItemID{}, declared, r.filer.Now, 0).Verdict == screen.Flagged {
		l.Remarks = append(l.Remarks, "Your screening rules flag it.")
	}
	if len(goods.Omitted) > 0 {
		l.Remarks = append(l.Remarks, "Only the filed declaration keeps "+telling.List(goods.Omitted, "and")+".")
	}
	if slices.ContainsFunc(declared.Concerns.Public().Adverse(), func(c summary.Concern) bool { return len(c.Changes) > 0 }) {
		l.Remarks = append(l.Remarks, "Your record keeps the warning of an amendment. Only the filed declaration keeps the earlier values.")
	}
	slot := r.lineSlot(l.Stock)
	if err := r.chooseStock(l); err != nil {
		return err
	}
	body.Reference = r.reference(l.identity) // Commit plans again with the secret
	p := dealer.NewPlan(body)
	p.Line = &dealer.Line{Label: l.Stock, Row: book.Row{Copy: dealer.Unregistered(body)}}
	p.Say("Register", "Registered")
	at, _ := r.supplier.PastDay(r.Day) // Plan has checked it
	*p.Change() = dealer.Change{
		Trade:   &book.Trade{Purchase: true, Name: r.Supplier, Invoice: r.Invoice, At: at},
		NotedAt: book.Slot{Kind: book.ReceivedItem, Subject: l.identity},
	}
	steps, err := r.filings(p, ledger.ItemID{}, goods.Documents)
	if err != nil {
		return err
	}
	// On the registration itself, the stock number would become the reference.
	steps[0].Change().Label = dealer.Label{Stock: l.Stock, Name: words.OneLine(item.Own.Name)}
	steps[0].Change().NotedAt = slot
	p.Then(steps...)
	l.plans = []*dealer.Plan{p}
	l.bytes = sizeOf(append(steps, p))
	return nil
}

// checkNumbers refuses goods that were typed in before, and remarks on other businesses' claims to their numbers.
func (r *planner) checkNumbers(ctx context.Context, l *Line, goods *custodyv1.ItemRegister) error {
	if report := typedgoods.ReportOf(goods); report != "" {
		rows, err := r.book.Rows(book.WithReport(report))
		if err != nil {
			return err
		}
		for _, row := range rows {
			if row.Place != book.Gone {
				return fault.New(InStock, "", "your %s has the same report, %s; if these are the same goods, cancel that registration first",
					r.core.RowLabel(row), report)
			}
		}
	}
	if r.shown { // a node answers only so many look-ups a day
		return nil
	}
	duplicates, err := r.core.Duplicates(ctx, ledger.ItemID{}, goods.OutsideIds)
	for _, d := range duplicates {
		l.Remarks = append(l.Remarks, d.Text)
	}
	return err
}

// chooseStock keeps the supplier's stock number, with a suffix if the business has used it.
func (r *planner) chooseStock(l *Line) error {
	theirs := l.Stock
	for n := 2; ; n++ {
		if key := strings.ToLower(l.Stock); !r.numbers[key] {
			r.numbers[key] = true
			rows, err := r.book.Rows(book.WithStock(l.Stock))
			if err != nil || !slices.ContainsFunc(rows, stands) {
				return err
			}
		}
		l.Stock = fmt.Sprintf("%s-%d", theirs, n)
	}
}

// filings returns the steps that file documents on an item. The ledger gets the supplier only as a salted hash.
func (r *planner) filings(p *dealer.Plan, item ledger.ItemID, documents []*custodyv1.Attest) (steps []*dealer.Plan, _ error) {
	for _, d := range documents {
		d.Item = item[:]
		d.DocumentSha256 = r.file[:]
		step := p.Step(d, item)
		if err := step.Hide(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, "supplier", r.Supplier); err != nil {
			return nil, err
		}
		steps = append(steps, step)
	}
	return steps, nil
}
