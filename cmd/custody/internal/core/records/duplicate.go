package records

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Duplicate is a report number that another item on the ledger has too.
type Duplicate struct {
	Number string `json:"number"`
	Text   string `json:"text"` // GIA 2300000017 is on the ledger already: you sold it to North Gems today at 04:17.
	Stolen bool   `json:"stolen,omitempty"`
}

// IsContested reports whether a node knows of other goods, stolen or not, with a number of an item.
func IsContested(view *custodyv1.ItemView) bool { return view.Contested || len(view.StolenNumbers) > 0 }

// DuplicatesOf returns the duplicate numbers of an item and of the stones set in it. It looks up only the items whose
// view is marked as contested, so that ordinary trade does not use up the node's daily limit of lookups.
func (s *Reader) DuplicatesOf(ctx context.Context, f *Record) (found []Duplicate, err error) {
	for _, number := range f.View.StolenNumbers {
		found = append(found, *s.stolen(number, "your association"))
	}
	if found != nil {
		return found, nil
	}
	isOnlyOtherYear := false
	if f.View.Contested {
		if isOnlyOtherYear, err = s.sharesOnlyWithOtherYears(ctx, f); err != nil {
			return nil, err
		}
	}
	if f.View.Contested && !isOnlyOtherYear {
		if found, err = s.Duplicates(ctx, f.ID, f.Goods.OutsideIds); err != nil {
			return nil, err
		}
		if len(found) == 0 {
			step := s.Reader().Choose("Call your association about it.", "Check both records.")
			found = append(found, Duplicate{
				Number: f.Report, Text: "Another item on the ledger has the same report number. " + step,
			})
		}
	}
	for _, part := range f.Parts {
		more, err := s.DuplicatesOf(ctx, part)
		if err != nil {
			return nil, err
		}
		found = append(found, more...)
	}
	return found, nil
}

// Duplicates finds the items other than self that have one of the numbers. self is zero for new goods.
func (s *Reader) Duplicates(
	ctx context.Context, self ledger.ItemID, numbers []*custodyv1.OutsideId,
) (found []Duplicate, err error) {
	for _, number := range numbers {
		d, err := s.ownDuplicate(ctx, self, number)
		if d == nil && err == nil {
			d, err = s.othersDuplicate(ctx, self, number)
		} else if d != nil && self == (ledger.ItemID{}) { // the shop's earlier item may have been stolen since it left
			if other, _ := s.othersDuplicate(ctx, self, number); other != nil && other.Stolen {
				d.Stolen = true
				d.Text += " " + other.Text
			}
		}
		switch {
		case wire.RefusedFor(err, contract.ReasonTooManyQuestions) && self == ledger.ItemID{}:
			d = &Duplicate{
				Number: NumberText(number), Text: NumberText(number) +
					" could not be checked: you have asked about as many numbers as you may today.",
			}
		case errors.Is(err, client.ErrRefused): // a node may accept events and still refuse lookups
		case err != nil:
			return nil, err
		}
		if d != nil && !slices.Contains(found, *d) {
			found = append(found, *d)
		}
	}
	return found, nil
}

func duplicate(number *custodyv1.OutsideId, story string) *Duplicate {
	return &Duplicate{Number: NumberText(number), Text: NumberText(number) + " is on the ledger already: " + story + "."}
}

func (s *Reader) stolen(number *custodyv1.OutsideId, call string) *Duplicate {
	text := words.OneLine(NumberText(number))
	step := s.Reader().Choose("Call "+call, "Find out why")
	return &Duplicate{
		Number: text,
		Text:   "Goods with the number " + text + " are reported stolen. " + step + " before you buy or sell them.",
		Stolen: true,
	}
}

// ownDuplicate looks among the goods that the shop has, had or is offered.
func (s *Reader) ownDuplicate(ctx context.Context, self ledger.ItemID, number *custodyv1.OutsideId) (*Duplicate, error) {
	for _, kind := range vocabulary.EquivalentKinds(number.Kind) {
		query := client.ItemQuery{OutsideID: &custodyv1.OutsideId{Kind: kind, Issuer: number.Issuer, Number: number.Number}}
		for view, err := range s.Client.ListItems(ctx, query, client.Linearizable) {
			if err != nil {
				return nil, err
			}
			if id := wire.ItemID(view.Item); id != self {
				if d, err := s.DuplicateAt(ctx, id, number); d != nil || err != nil {
					return d, err
				}
			}
		}
	}
	return nil, nil
}

// DuplicateAt describes the item id as a duplicate of a number. It returns nil if the item is no longer live, or if
// the business took no part in its history.
func (s *Reader) DuplicateAt(ctx context.Context, id ledger.ItemID, number *custodyv1.OutsideId) (*Duplicate, error) {
	f, err := s.Fetch(ctx, id, nil, 0)
	if err != nil || f.View.Status != custodyv1.ItemStatus_ITEM_STATUS_LIVE {
		return nil, err
	}
	story := s.Story(f)
	if story == "" {
		return nil, nil
	}
	if f.Place != book.Gone {
		name := s.ItemName(id)
		if name == id.String() {
			name = s.ShortID(id)
		}
		story += ", and it is " + name + " in your list"
	}
	return duplicate(number, story), nil
}

// othersDuplicate asks whether other businesses have goods with a number. It counts toward the node's daily limit.
func (s *Reader) othersDuplicate(ctx context.Context, self ledger.ItemID, number *custodyv1.OutsideId) (*Duplicate, error) {
	claim, err := s.Client.FindClaim(ctx, number, client.Linearizable)
	if err != nil {
		return nil, err
	}
	isRecorded := self != ledger.ItemID{}
	isOnlyOwnClaim := isRecorded && claim.Claims == 1
	if claim.Claims == 0 || isOnlyOwnClaim {
		return nil, nil
	}
	if claim.Stolen && !isRecorded { // the view of a recorded item says whether a theft counts against it
		return s.stolen(number, s.AddressBook.WhomToCall(claim.Associations...)), nil
	}
	return duplicate(number,
		"somebody else has goods with this number. Call "+s.AddressBook.WhomToCall(claim.Associations...)+" about it"), nil
}

// Claims reports only whether anybody has goods with a report number, whether the goods are stolen, and whom to call.
// Text that is not a report number is not sent to a node.
func (s *Reader) Claims(ctx context.Context, text string) (found []Duplicate, err error) {
	for _, number := range ReportNumbers(text) {
		d, err := s.othersDuplicate(ctx, ledger.ItemID{}, number)
		if err != nil && found == nil {
			return nil, err
		}
		if d != nil {
			found = append(found, *d)
		}
	}
	return found, nil
}

var bareReport = lazyregexp.New(`^(?i:LG)?\d{7,14}$`)

// ReportNumbers reads "GIA 2141438171" or "AnyLab:123". A bare number may be of any large laboratory.
func ReportNumbers(text string) (numbers []*custodyv1.OutsideId) {
	lab, number, _ := parse.Report(text)
	if name, rest, named := strings.Cut(text, ":"); named && name != "stock" {
		lab = name
		number = rest
	}
	switch {
	case parse.Key(lab) != "" && parse.Key(number) != "" && len(text) <= ledger.StringBytesMax:
		numbers = typedgoods.OutsideIDs(lab, number, "")
	case bareReport.MatchString(text):
		for _, lab := range []string{"GIA", "IGI", "HRD"} {
			numbers = append(numbers, typedgoods.OutsideIDs(lab, text, "")...)
		}
	}
	for _, number := range numbers {
		typedgoods.Number(number)
	}
	return numbers
}
