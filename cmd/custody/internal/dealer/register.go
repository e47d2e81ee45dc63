package dealer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NoSecret is the code of a key that cannot hide stock numbers.
const NoSecret fault.Code = "no-secret"

// OwnEarlierItem is the code of the warning that a trade-in is an item that the business sold. It has the value "item".
const OwnEarlierItem fault.Code = "own-earlier-item"

// Registration is goods that are new to the ledger.
type Registration struct {
	Goods *custodyv1.ItemRegister
	Label
	Purchase Purchase
	// Discreet puts description and numbers on the ledger as a salted hash only.
	Discreet bool
	// PhotoSHA256 replaces the hash of Picture, for a photo that the book cannot keep.
	PhotoSHA256 []byte

	fields        stocklist.Fields // nil unless the goods were typed
	earlierReport string           // names the earlier record of a trade-in
}

// ParseRegistration parses goods as a person types them; an error names its field.
// The caller adds the Label and Purchase, and passes the result to PlanRegistration.
func ParseRegistration(fields stocklist.Fields, bill ...string) (Registration, error) {
	r := Registration{fields: maps.Clone(fields)}
	if text := fields["earlier"]; !strings.Contains(text, "/") && reportNumbers(text) != nil && len(text) < reportBytesMax {
		r.earlierReport = text
		delete(r.fields, "earlier")
	}
	var err error
	r.Goods, err = r.fields.Registration(bill...)
	return r, err
}

// goodsWithPhoto returns a copy of the goods, with the hash of a stone's photo.
func (r Registration) goodsWithPhoto() *custodyv1.ItemRegister {
	goods := proto.CloneOf(r.Goods)
	if r.PhotoSHA256 == nil && len(r.Picture) > 0 {
		sum := sha256.Sum256(r.Picture)
		r.PhotoSHA256 = sum[:]
	}
	if r.fields["carat"] != "" && r.PhotoSHA256 != nil {
		goods.Description = cmp.Or(goods.Description, &custodyv1.Description{})
		goods.Description.PhotoSha256 = r.PhotoSHA256
	}
	return goods
}

// obstacle returns the refusal to expect for the description itself, at the field where it was typed.
func (r Registration) obstacle(public *custodyv1.ItemRegister) error {
	field, rejection := stocklist.Rejection(public)
	switch {
	case rejection == nil:
		return nil
	case r.fields["is"] != "":
		field = "is"
	case !slices.Contains(stocklist.StoneFields, field):
		field = ""
	}
	refused := &client.Refused{Reason: rejection.Reason, Field: rejection.Field, Message: rejection.Message}
	return &Refusal{refused, fault.New(fault.Invalid, field, "The goods cannot be registered as described: %s.", rejection.Message)}
}

// PlanRegistration plans a registration.
func (s *Service) PlanRegistration(ctx context.Context, r Registration) (p *Plan, err error) {
	// The ledger itself refuses a stock number that was registered before.
	if err := s.CheckLabel(ledger.ItemID{}, Label{Picture: r.Picture}); err != nil {
		return nil, err
	}
	r.Goods = r.goodsWithPhoto()
	if r.earlierReport != "" {
		if r.Goods.EarlierItem, err = s.itemOfReport(ctx, r.earlierReport); err != nil {
			return nil, err
		}
	}
	if err := s.fitRules(ctx, r.Goods); err != nil {
		return nil, err
	}
	if err := s.needRulesOf(ctx, r.Goods, noveltyOf(r.Goods)); err != nil {
		return nil, err
	}
	public, sealed := r.Goods, ""
	if r.Discreet {
		if public, sealed, err = seal(r.Goods); err != nil {
			return nil, err
		}
	}
	f := &fetched{Copy: book.Copy{Goods: r.Goods}}
	f.describe()
	p = &Plan{Line: &Line{Label: words.OneLine(r.Stock), Row: book.Row{Copy: f.Copy, Private: book.Private{Name: r.Name}}}}
	p.say("Register", "Registered")
	p.private = map[custodyv1.PrivateField]string{
		custodyv1.PrivateField_PRIVATE_FIELD_PRICE:        r.Price.String(),
		custodyv1.PrivateField_PRIVATE_FIELD_STOCK_NUMBER: r.Stock,
		custodyv1.PrivateField_PRIVATE_FIELD_DESCRIPTION:  sealed,
	}
	p.body = public
	p.Obstacle = r.obstacle(public)
	for _, d := range stocklist.Doubts(r.Goods, r.Stock) {
		p.warn(Warning{
			Code: d.Code, Field: d.Field, Routine: d.Code != stocklist.GrownReport,
			Message: telling.Capital(d.Text) + ": " + words.OneLine(d.Value) + ". Check what you typed.",
		})
	}
	if err := s.checkEarlier(ctx, p, r); err != nil {
		return nil, err
	}
	p.change = change{Label: r.Label, Sealed: sealed, Trade: r.Purchase.trade(r.Goods)}
	if r.Discreet {
		p.Exposed = exposed(public)
		p.warn(Warning{Code: PartlyExposed, Message: "Every association still sees: " + p.Exposed + ".", Routine: true})
	}
	// Only public numbers are asked about: a question would tell the node a sealed one.
	if p.Duplicates, err = s.sealedDuplicates(ctx, r); err == nil && p.Duplicates == nil {
		p.Duplicates, err = s.duplicates(ctx, ledger.ItemID{}, public.OutsideIds)
	}
	p.warnOfDuplicates()
	return p, err
}

// noveltyOf names what may make a registration need rules version 3.
func noveltyOf(goods *custodyv1.ItemRegister) string {
	hasRefiner := func(origin []*custodyv1.OriginComponent) bool {
		return slices.ContainsFunc(origin, func(c *custodyv1.OriginComponent) bool { return c.Refiner+c.RefinerId != "" })
	}
	switch {
	case len(goods.EarlierItem) > 0:
		return "naming the earlier record of a trade-in"
	case goods.BillIncomplete:
		return "an incomplete list of parts"
	case hasRefiner(goods.Origin), slices.ContainsFunc(goods.Bill, func(l *custodyv1.BillLine) bool { return hasRefiner(l.Origin) }):
		return "naming a refiner"
	}
	return unknownValues
}

func (by Signer) register(goods *custodyv1.ItemRegister, number string, private []ledger.Opening) (ledger.SignedEvent, error) {
	if goods = proto.CloneOf(goods); number != "" {
		if by.Secret == nil {
			return ledger.SignedEvent{}, fault.New(NoSecret, "stock", "your key has no secret to hide stock numbers with")
		}
		reference := client.StockReference(by.Secret, number)
		goods.Reference = reference[:]
	}
	return by.Author.Register(goods, private...)
}

// PlanVoid plans taking a registration back; without a reason it was a mistake.
func (s *Service) PlanVoid(ctx context.Context, t Target, reason custodyv1.VoidReason) (*Plan, error) {
	p, err := s.newPlan(ctx, t)
	if err != nil {
		return nil, err
	}
	p.warn(irreversible)
	p.say("Take back the registration of", "Took back the registration of")
	p.body = &custodyv1.ItemVoid{Item: p.ref, Reason: cmp.Or(reason, custodyv1.VoidReason_VOID_REASON_MISTAKE)}
	s.expect(ctx, p, ledger.AlreadyOffered, Gone, Waiting, Sent, Out, Borrowed)
	return p, nil
}
