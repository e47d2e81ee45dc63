package dealer

import (
	"cmp"
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Registration is goods that are new to the ledger.
type Registration struct {
	Goods *custodyv1.ItemRegister
	Label
	// Discreet puts description and numbers on the ledger as a salted hash only.
	Discreet bool
}

// Register prepares a registration.
func (s *Service) Register(ctx context.Context, r Registration) (a *Action, err error) {
	// The ledger itself refuses a stock number that was registered before.
	if err := s.CheckLabel(ledger.ItemID{}, Label{Picture: r.Picture}); err != nil {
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
	a = &Action{Line: &Line{Label: words.OneLine(r.Stock), Row: book.Row{Copy: f.Copy, Private: book.Private{Name: r.Name}}}}
	a.say("Register", "Registered")
	a.private = map[custodyv1.PrivateField]string{
		custodyv1.PrivateField_PRIVATE_FIELD_PRICE:        r.Price,
		custodyv1.PrivateField_PRIVATE_FIELD_STOCK_NUMBER: r.Stock,
		custodyv1.PrivateField_PRIVATE_FIELD_DESCRIPTION:  sealed,
	}
	a.sign = func(by Signer, private []ledger.Opening) (ledger.SignedEvent, error) {
		return by.register(public, r.Stock, private)
	}
	if !r.Empty() || sealed != "" {
		a.keep = func(t *book.Tx, event ledger.EventID) {
			item := ledger.NewItemID(event, 0)
			if r.write(t, item); sealed != "" {
				t.SetNote(book.Sealed, item.String(), sealed)
			}
		}
	}
	if r.Discreet {
		a.Exposed = exposed(public)
	}
	// Only public numbers are asked about: a question would tell the node a sealed one.
	if a.Duplicates, err = s.sealedDuplicates(ctx, r); err == nil && a.Duplicates == nil {
		a.Duplicates, err = s.duplicates(ctx, ledger.ItemID{}, public.OutsideIds)
	}
	return a, err
}

func (by Signer) register(goods *custodyv1.ItemRegister, number string, private []ledger.Opening) (ledger.SignedEvent, error) {
	if goods = proto.CloneOf(goods); number != "" {
		if by.Secret == nil {
			return ledger.SignedEvent{}, errors.New("your key has no secret to hide stock numbers with; use a key made by 'custody join' or 'custody recover'")
		}
		reference := client.StockReference(by.Secret, number)
		goods.Reference = reference[:]
	}
	return by.Author.Register(goods, private...)
}

// Void prepares taking a registration back; without a reason it was a mistake.
func (s *Service) Void(ctx context.Context, t Target, reason custodyv1.VoidReason) (*Action, error) {
	a, err := s.prepare(ctx, t)
	if err != nil {
		return nil, err
	}
	a.Irreversible = true
	a.say("Take back the registration of", "Took back the registration of")
	a.sign = func(by Signer, _ []ledger.Opening) (ledger.SignedEvent, error) {
		return by.Author.Void(a.ref, cmp.Or(reason, custodyv1.VoidReason_VOID_REASON_MISTAKE))
	}
	s.expect(ctx, a, ledger.AlreadyOffered, Gone, Waiting, Sent, Out, Borrowed)
	return a, nil
}
