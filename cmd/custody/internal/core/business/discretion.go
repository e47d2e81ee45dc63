package business

import (
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protopath"
	"google.golang.org/protobuf/reflect/protorange"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// NotDiscreet is the code of an event that would publish what a discreet business keeps off the ledger.
const NotDiscreet fault.Code = "not-discreet"

// IsDiscreet reports whether the business must tell no node the grades, measurements and numbers of its goods.
func (s *Business) IsDiscreet() bool { return s.discreet != nil && s.discreet() }

// Guard returns the check that each event of one request passes before the event is signed. For a discreet business,
// the check refuses documents, and every detail of goods that the ledger does not show yet. Signer.Author applies it.
func (s *Business) Guard() func(*custodyv1.Event) error {
	g := &discretionGuard{business: s, public: map[string]bool{}}
	return g.check
}

type discretionGuard struct {
	business *Business

	mu sync.Mutex
	// public has the details that the ledger shows of the items which the request has named so far. A later event of
	// the request may repeat them for a part of such an item, which is not in the book yet.
	public map[string]bool
}

func (g *discretionGuard) check(event *custodyv1.Event) error {
	if !g.business.IsDiscreet() {
		return nil
	}
	if event.GetAttest() != nil {
		return fault.New(NotDiscreet, "", "a document or a supplier's answer cannot be sealed, so every node could read what it says")
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.notePublic(event); err != nil {
		return err
	}
	isOfNewGoods := event.GetItemRegister() != nil
	for _, detail := range detailsIn(event) {
		if isOfNewGoods || !g.public[detail] {
			return fault.New(NotDiscreet, "", "this cannot seal descriptions or report numbers, so every node could read them")
		}
	}
	return nil
}

// notePublic notes what the ledger already shows of the items that an event names.
func (g *discretionGuard) notePublic(event *custodyv1.Event) error {
	var items []ledger.ItemID
	eachMessage(event, func(message proto.Message) {
		if ref, ok := message.(*custodyv1.ItemRef); ok {
			items = append(items, wire.ItemID(ref.Item))
		}
	})
	if len(items) == 0 {
		return nil
	}
	rows, err := g.business.Book.Rows(book.WithID(items...))
	if err != nil {
		return err
	}
	for _, row := range rows {
		for _, detail := range detailsIn(row.View) {
			g.public[detail] = true
		}
	}
	return nil
}

// detailsIn returns a key for each grade, measurement and outside number anywhere in a message. The species is no such
// detail, because the rules need it.
func detailsIn(root proto.Message) (details []string) {
	eachMessage(root, func(message proto.Message) {
		switch message := message.(type) {
		case *custodyv1.OutsideId:
			details = append(details, fmt.Sprintln(message.Kind, message.Issuer, message.Number))
		case *custodyv1.Description:
			for field, value := range message.ProtoReflect().Range {
				if field.Name() != "species" {
					details = append(details, fmt.Sprintln(field.Name(), value))
				}
			}
		}
	})
	return details
}

// eachMessage visits a message and all messages in it.
func eachMessage(root proto.Message, visit func(proto.Message)) {
	_ = protorange.Range(root.ProtoReflect(), func(path protopath.Values) error { // only this function could fail it
		if message, ok := path.Index(-1).Value.Interface().(protoreflect.Message); ok {
			visit(message.Interface())
		}
		return nil
	})
}
