package records

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Some refiners restart their serials each year. Only the private book has the year, so the ledger sees one number twice.

// YearOfBar returns the year in a bar's stock number, or else the one in the details that the book has kept of its row.
func YearOfBar(stock, details string) string {
	serial, year, _ := strings.Cut(stock, readout.YearMark)
	if year = readout.YearOfBar("year", year); year != "" && strings.Contains(serial, ":") {
		return year
	}
	var cells map[string]string
	_ = json.Unmarshal([]byte(details), &cells) // An item without details has no year.
	for header, text := range cells {
		if year := readout.YearOfBar(header, text); year != "" {
			return year
		}
	}
	return ""
}

// YearsDiffer reports whether two years are known and different. Either may lack its century.
func YearsDiffer(a, b string) bool { return !strings.HasSuffix(a, b) && !strings.HasSuffix(b, a) }

// HasOwnYear reports whether the book's years tell a bar from all other bars with its serial, and there are some.
func (s *Reader) HasOwnYear(bar ledger.ItemID, withSerial []ledger.ItemID) (bool, error) {
	own, err := s.Book.PrivateOf(bar)
	if err != nil {
		return false, err
	}
	for _, id := range withSerial {
		other, err := s.Book.PrivateOf(id)
		if err != nil || id != bar && !YearsDiffer(YearOfBar(own.Stock, own.Details), YearOfBar(other.Stock, other.Details)) {
			return false, err
		}
	}
	return len(withSerial) > 1, nil
}

// sharesOnlyWithOtherYears reports whether all other claims to a bar's serial are the business's own bars of other years.
func (s *Reader) sharesOnlyWithOtherYears(ctx context.Context, f *Record) (bool, error) {
	if len(f.Goods.GetOutsideIds()) != 1 || typedgoods.SerialOf(f.Goods) == "" {
		return false, nil
	}
	serial := f.Goods.OutsideIds[0]
	var own []ledger.ItemID
	for view, err := range s.Client.ListItems(ctx, client.ItemQuery{OutsideID: serial}, client.Linearizable) {
		if err != nil {
			return false, unlessRefused(err)
		}
		if s.IsMe(view.RegisteredBy) && view.Status == custodyv1.ItemStatus_ITEM_STATUS_LIVE {
			own = append(own, wire.ItemID(view.Item))
		}
	}
	if differs, err := s.HasOwnYear(f.ID, own); !differs {
		return false, err
	}
	claim, err := s.Client.FindClaim(ctx, serial, client.Linearizable)
	return err == nil && int(claim.Claims) == len(own), unlessRefused(err)
}

// unlessRefused drops a node's refusal, since a node may accept events and still refuse lookups.
func unlessRefused(err error) error {
	if errors.Is(err, client.ErrRefused) {
		return nil
	}
	return err
}
