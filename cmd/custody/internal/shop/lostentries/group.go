package lostentries

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// lossGroup is the open losses that are one step for a person: the lines of a shipment or a list, or one other entry.
type lossGroup struct {
	id       ledger.EventID
	lines    []book.Loss
	shipment string               // the id of the lost one; may be empty
	number   string               // from its manifest
	answers  shipping.LostAnswers // of all groups

	doubleSales map[ledger.EventID]*doubleSale // of all groups, by the lost event
}

// lossGroups returns the groups in the order of their first entries.
func (s *Service) lossGroups() (groups []*lossGroup, err error) {
	all, allErr := s.book.Losses()
	answers, err := s.receiving.LostAnswers()
	if err := cmp.Or(allErr, err); err != nil {
		return nil, err
	}
	doubleSales, err := s.doubleSales(all)
	if err != nil {
		return nil, err
	}
	byKey := map[string]*lossGroup{}
	for _, l := range all {
		if l.Settled {
			continue
		}
		key, shipment := groupKey(l, answers[l.Event])
		if g := byKey[key]; g != nil {
			g.id = sha256.Sum256([]byte("group\n" + key))
			g.lines = append(g.lines, l)
			continue
		}
		g := &lossGroup{id: l.Event, lines: []book.Loss{l}, shipment: shipment, answers: answers, doubleSales: doubleSales}
		if shipment != "" {
			if g.number, err = s.shipments.NumberOf(shipment); err != nil {
				return nil, err
			}
		}
		byKey[key] = g
		groups = append(groups, g)
	}
	return groups, nil
}

// groupKey returns what the losses of a group share, and their shipment's id if that is known. answer may be nil.
func groupKey(l book.Loss, answer *shipping.LostAnswer) (key, shipment string) {
	switch event := book.LostEvent(l); {
	case l.Imported:
		return "list " + l.Source, ""
	case event.GetOffer() != nil:
		head := &ledger.Event{ID: l.Event, Party: wire.PartyID(event.Party)}
		if event.Group != nil {
			head.Group = &ledger.Group{}
			copy(head.Group.ID[:], event.Group.Id)
		}
		shipment = book.ShipmentID(head, event.GetOffer())
		return shipment, shipment
	case answer != nil && answer.Shipment != "":
		return answer.Shipment, answer.Shipment
	case event.Group != nil && (answer != nil || event.GetWithdraw() != nil):
		return fmt.Sprint(event.Group.Id, answer != nil), ""
	}
	return l.Event.String(), ""
}

// lossGroup returns the group of an id, or nil. The id of one line stands for that line alone.
func (s *Service) lossGroup(id ledger.EventID) (*lossGroup, error) {
	groups, err := s.lossGroups()
	for _, g := range groups {
		if at := slices.IndexFunc(g.lines, func(l book.Loss) bool { return l.Event == id }); at >= 0 {
			g.id = id
			g.lines = g.lines[at : at+1]
		}
		if g.id == id {
			return g, nil
		}
	}
	return nil, err
}

func (s *Service) describeGroup(g *lossGroup) Loss {
	whole := Loss{Event: g.id, Text: s.groupText(g, g.lines)}
	for i, l := range g.lines {
		line := s.describeLoss(l)
		line.Needs = cmp.Or(line.Needs, g.answers[l.Event].Needs())
		if double := g.doubleSales[l.Event]; double != nil {
			line.SoldTwice, line.Needs = true, s.doubleSaleText(double)
		}
		if len(g.lines) == 1 {
			line.Text = whole.Text
			return line
		}
		if i == 0 || line.Needs == "" {
			whole.Needs = line.Needs
		}
		line.Group = g.id.String()
		whole.Lines = append(whole.Lines, line)
	}
	return whole
}

// groupText names some lines of a group: "Send I-1 to North Gems, 150 lines (A-1, ...), of 2027-01-31".
func (s *Service) groupText(g *lossGroup, lines []book.Loss) string {
	const namedMax = 3
	first := lines[0]
	if len(lines) == 1 {
		first.Title += words.After(" on ", g.number)
		return s.describeLoss(first).Text
	}
	name := cmp.Or(g.number, "a shipment")
	var what string
	switch event := book.LostEvent(first); {
	case first.Imported:
		what = "Register an imported list"
	case event.GetOffer() != nil:
		what = "Send " + name + " to " + s.core.PartyName(wire.PartyID(event.GetOffer().To))
	case event.GetWithdraw() != nil:
		what = "Withdraw " + name
	case event.GetDecline() != nil:
		what = "Decline " + name
	default:
		what = "Receive " + name + " from " + s.core.PartyName(wire.PartyID(event.GetAccept().GetFrom()))
	}
	all, _ := s.book.Losses() // without them an id will do for a name
	newIDs, _ := s.book.ReplacedIDs(all)
	var names []string
	for _, l := range lines[:min(len(lines), namedMax)] {
		names = append(names, s.core.ItemName(book.CurrentID(l.Item, newIDs)))
	}
	if more := len(lines) - namedMax; more > 0 {
		names = append(names, fmt.Sprint(more, " more"))
	}
	return fmt.Sprintf("%s, %d lines (%s), of %s", what, len(lines), telling.List(names, "and"), format.ISODay(first.At))
}

// joinLines makes one plan of those of a group's lines. leftOut says, by lost event, why each other line cannot go.
func (s *Service) joinLines(g *lossGroup, plans []*planning.Plan, leftOut map[ledger.EventID]string) (*planning.Plan, error) {
	var going []book.Loss
	titles := map[string][]string{}
	for _, l := range g.lines {
		if why, out := leftOut[l.Event]; out {
			titles[why] = append(titles[why], l.Title)
		} else {
			going = append(going, l)
		}
	}
	var reasons []string
	for _, why := range slices.Sorted(maps.Keys(titles)) {
		reasons = append(reasons, words.Some(titles[why], 20, "and")+": "+why)
	}
	if len(plans) == 0 {
		return nil, fault.New(LossWaits, "", "%s", strings.Join(reasons, " "))
	}
	p := plans[0]
	p.Then(plans[1:]...)
	whole := newPlanAgain(p.Title, Loss{Text: s.groupText(g, going)})
	p.Question = whole.Question
	p.Text = whole.Text
	p.Adopt(whole)
	for _, line := range plans[1:] {
		p.Adopt(line)
	}
	if reasons != nil {
		p.Note("Left out, and still listed as lost: " + strings.Join(reasons, " "))
	}
	return p, nil
}
