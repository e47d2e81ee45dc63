package bench

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	"github.com/custodyledger/custodyledger/node/nodetest/localnet/trade"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// registrationsPercent of what happens is a new stone; the rest are sales, two
	// events each, of any stone that a trader remembers, long ago or just now.
	registrationsPercent = 30
	// traderStonesMax bounds the stones that a trader remembers. A stone that is
	// forgotten stays with whoever has it.
	traderStonesMax = 1 << 16
)

// trader signs the trade of one stream, just ahead of its sending. Its stones are
// its own, so that the order of one stream is all the order that they need. One
// goroutine uses it at a time.
type trader struct {
	random  *rand.Rand
	dealers []trade.Dealer
	stones  []owned
	queue   []ledger.SignedEvent // signed and not sent
	bytes   uint64               // of the events that next gave, signatures included
}

// owned is a stone and the dealer who has it.
type owned struct {
	ledger.ItemRef
	by int
}

func newTrader(seed uint64, dealers []trade.Dealer) *trader {
	return &trader{random: rand.New(rand.NewPCG(seed, 'l')), dealers: dealers}
}

// ahead signs until so many events wait to be sent.
func (l *trader) ahead(count int) error {
	for len(l.queue) < count {
		events, err := l.deal()
		if err != nil {
			return err
		}
		l.queue = append(l.queue, events...)
	}
	return nil
}

// next gives the next event to send. Whoever takes it must send it: later ones
// build on it.
func (l *trader) next() (ledger.SignedEvent, error) {
	if err := l.ahead(1); err != nil {
		return ledger.SignedEvent{}, err
	}
	event := l.queue[0]
	if l.queue = l.queue[1:]; len(l.queue) == 0 {
		l.queue = nil
	}
	l.bytes += uint64(bytesOf(event))
	return event, nil
}

// deal signs what happens next.
func (l *trader) deal() ([]ledger.SignedEvent, error) {
	if len(l.stones) == 0 || l.random.IntN(100) < registrationsPercent {
		return l.register()
	}
	return l.sell()
}

func (l *trader) register() ([]ledger.SignedEvent, error) {
	by := l.random.IntN(len(l.dealers))
	event, err := l.dealers[by].Register(stone(l.random))
	if err != nil {
		return nil, err
	}
	stone := owned{ItemRef: trade.Registered(event).ItemRef, by: by}
	if len(l.stones) < traderStonesMax {
		l.stones = append(l.stones, stone)
	} else {
		l.stones[l.random.IntN(len(l.stones))] = stone
	}
	return []ledger.SignedEvent{event}, nil
}

// sell is an offer and its acceptance, each with what the two keep to themselves of it:
// the ledger gets salted hashes, and an event has about 400 bytes, as in life.
func (l *trader) sell() ([]ledger.SignedEvent, error) {
	stone := &l.stones[l.random.IntN(len(l.stones))]
	to := (stone.by + 1 + l.random.IntN(len(l.dealers)-1)) % len(l.dealers)
	seller, buyer := l.dealers[stone.by], l.dealers[to]
	private, err := l.private(seller)
	if err != nil {
		return nil, err
	}
	terms := client.OfferTerms{To: buyer.Party(), Mode: custodyv1.Mode_MODE_SALE, ExpiresAt: time.Now().Add(trade.OfferTerm)}
	offer, err := seller.Offer(stone.ItemRef, terms, private...)
	if err != nil {
		return nil, err
	}
	stone.Prev = offer.ID()
	if private, err = l.private(buyer); err != nil {
		return nil, err
	}
	answer, err := buyer.Accept(stone.ItemRef, offer.ID(), seller.Party(), private...)
	if err != nil {
		return nil, err
	}
	stone.Prev, stone.by = answer.ID(), to
	return []ledger.SignedEvent{offer, answer}, nil
}

// private is what a dealer notes of a sale: what it is worth, and where it stands in
// the books. The openings stay with nobody.
func (l *trader) private(by trade.Dealer) ([]ledger.Opening, error) {
	var openings []ledger.Opening
	for _, note := range []struct {
		field custodyv1.PrivateField
		value string
	}{
		{custodyv1.PrivateField_PRIVATE_FIELD_PRICE, fmt.Sprintf("USD %d", 100+l.random.IntN(100_000))},
		{custodyv1.PrivateField_PRIVATE_FIELD_INVOICE, fmt.Sprint(l.random.Uint32())},
		{custodyv1.PrivateField_PRIVATE_FIELD_STOCK_NUMBER, fmt.Sprint(l.random.Uint32())},
	} {
		opening, err := by.Private(note.field, note.value)
		if err != nil {
			return nil, err
		}
		openings = append(openings, opening)
	}
	return openings, nil
}
