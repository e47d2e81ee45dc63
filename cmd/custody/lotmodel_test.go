//go:build unix

package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// This file has the naive model of a lot, and draws histories from it. The model knows only how many pieces are in
// stock under the number, and what each customer has bought and paid. It knows no items, ids or parts.

// piecePrice is in euros.
const piecePrice = 10

type lotModel struct {
	inStock    int
	deliveries int
	sales      []modelSale
	// The last sale to a customer can be voided while nothing has happened to its goods.
	mayVoid bool

	offers, memos []modelShipment // still open
	invoices      []modelShipment // accepted by the member, and not returned yet
	memberPieces  int             // that the member has bought and kept
	hasMemberSale bool
	serial        int
}

type modelSale struct {
	customer     string
	pieces, paid int
	isVoided     bool
}

func (s modelSale) open() int { return max(0, s.pieces*piecePrice-s.paid) }

type modelShipment struct {
	number string
	pieces int
}

// lotStep is one thing that the shop does.
type lotStep struct {
	kind string
	// lines are the commands. One with {item} runs for each item that the customer has, and one with {first} for one of them.
	lines    []string
	customer string
	after    lotModel
}

// lotHistory draws a history.
func lotHistory(seed uint64, length int) (steps []lotStep) {
	random := rand.New(rand.NewPCG(seed, 0))
	m := &lotModel{}
	moves := []func(*rand.Rand) *lotStep{
		m.sell, m.sell, m.sell, m.sellAll, m.pay, m.pay, m.void, m.void, m.takeBack, m.restock,
		m.offer, m.offer, m.answerOffer, m.answerOffer, m.credit, m.credit, m.lend, m.endMemo, m.endMemo, m.takeBackOne,
	}
	for step := m.deliver(20 + random.IntN(20)); len(steps) < length; step = moves[random.IntN(len(moves))](random) {
		if step == nil {
			continue
		}
		step.after = *m
		step.after.sales = slices.Clone(m.sales)
		steps = append(steps, *step)
	}
	return steps
}

func (m *lotModel) next(prefix string) string {
	m.serial++
	return fmt.Sprint(prefix, m.serial)
}

// someOf returns a quantity that is mostly small, so that a history does not sell out at once.
func someOf(random *rand.Rand, most int) int {
	if random.IntN(4) > 0 {
		most = min(most, 6)
	}
	return 1 + random.IntN(most)
}

// takeAny removes a random shipment from a list.
func takeAny(random *rand.Rand, shipments *[]modelShipment) modelShipment {
	at := random.IntN(len(*shipments))
	taken := (*shipments)[at]
	*shipments = slices.Delete(*shipments, at, at+1)
	return taken
}

func (m *lotModel) deliver(count int) *lotStep {
	m.inStock += count
	m.deliveries++
	line := deliveryOf(count, m.deliveries)
	if m.deliveries > 1 {
		line += " --delivery"
	}
	return &lotStep{kind: "deliver", lines: []string{line}}
}

// restock is rare while there is stock, because a shipment cannot name a number that has several deliveries.
func (m *lotModel) restock(random *rand.Rand) *lotStep {
	if m.inStock > 0 && random.IntN(3) > 0 {
		return nil
	}
	return m.deliver(2 + random.IntN(10))
}

func (m *lotModel) sell(random *rand.Rand) *lotStep {
	if m.inStock == 0 {
		return nil
	}
	count := someOf(random, m.inStock)
	return m.addSale("sell", count, fmt.Sprint(" --part ", count))
}

func (m *lotModel) sellAll(*rand.Rand) *lotStep {
	if m.inStock == 0 || m.deliveries > 1 {
		return nil
	}
	return m.addSale("sell all", m.inStock, "")
}

func (m *lotModel) addSale(kind string, count int, flags string) *lotStep {
	sale := modelSale{customer: m.next("Customer-"), pieces: count}
	m.inStock -= count
	m.sales = append(m.sales, sale)
	m.mayVoid = true
	line := fmt.Sprintf("sell L --to %s --price %dEUR --yes%s", sale.customer, count*piecePrice, flags)
	return &lotStep{kind: kind, lines: []string{line}}
}

// salesWhere returns the standing sales that fit.
func (m *lotModel) salesWhere(fits func(modelSale) bool) (found []*modelSale) {
	for i, sale := range m.sales {
		if !sale.isVoided && fits(sale) {
			found = append(found, &m.sales[i])
		}
	}
	return found
}

func (m *lotModel) pay(random *rand.Rand) *lotStep {
	open := m.salesWhere(func(sale modelSale) bool { return sale.open() > 0 })
	if len(open) == 0 {
		return nil
	}
	sale := open[random.IntN(len(open))]
	amount, terms := sale.open(), "card"
	if random.IntN(2) == 0 {
		amount = 1 + random.IntN(amount)
		terms = fmt.Sprintf("cash %dEUR", amount)
	}
	if len(open) > 1 || m.hasMemberSale {
		terms += " --sale " + sale.customer
	}
	sale.paid += amount
	return &lotStep{kind: "pay", customer: sale.customer, lines: []string{"pay L " + terms}}
}

func (m *lotModel) void(*rand.Rand) *lotStep {
	if !m.mayVoid {
		return nil
	}
	sale := &m.sales[len(m.sales)-1]
	sale.isVoided = true
	m.inStock += sale.pieces
	m.mayVoid = false
	return &lotStep{kind: "void", customer: sale.customer, lines: []string{"undo --sale L --never-left --yes"}}
}

func (m *lotModel) takeBack(random *rand.Rand) *lotStep {
	standing := m.salesWhere(func(sale modelSale) bool { return sale.pieces > 0 })
	if len(standing) == 0 {
		return nil
	}
	sale := standing[random.IntN(len(standing))]
	m.inStock += sale.pieces
	sale.pieces = 0
	m.mayVoid = false
	return &lotStep{kind: "take back", customer: sale.customer, lines: []string{"take-in {item} --yes"}}
}

// takeBackOne returns one piece of a sale that is either unpaid or paid in full. With a deposit, the result would
// depend on which item the piece was in.
func (m *lotModel) takeBackOne(random *rand.Rand) *lotStep {
	standing := m.salesWhere(func(sale modelSale) bool { return sale.pieces > 1 && (sale.paid == 0 || sale.open() == 0) })
	if len(standing) == 0 {
		return nil
	}
	sale := standing[random.IntN(len(standing))]
	m.inStock++
	sale.pieces--
	m.mayVoid = false
	return &lotStep{kind: "take back one", customer: sale.customer, lines: []string{"take-in {first} --part 1 --yes"}}
}

// ship takes pieces out of stock for a shipment, or returns false.
func (m *lotModel) ship(random *rand.Rand, prefix string) (modelShipment, bool) {
	if m.inStock == 0 || m.deliveries > 1 {
		return modelShipment{}, false
	}
	sent := modelShipment{m.next(prefix), someOf(random, m.inStock)}
	m.inStock -= sent.pieces
	return sent, true
}

func (m *lotModel) offer(random *rand.Rand) *lotStep {
	sent, ok := m.ship(random, "I-")
	if !ok {
		return nil
	}
	m.offers = append(m.offers, sent)
	line := fmt.Sprintf("shipment send L=%dEUR --part L=%d --to Corner --number %s --yes", sent.pieces*piecePrice, sent.pieces, sent.number)
	return &lotStep{kind: "offer", lines: []string{line}}
}

func (m *lotModel) answerOffer(random *rand.Rand) *lotStep {
	if len(m.offers) == 0 {
		return nil
	}
	sent := takeAny(random, &m.offers)
	switch random.IntN(4) {
	case 0:
		m.inStock += sent.pieces
		return &lotStep{kind: "withdraw", lines: []string{"shipment withdraw " + sent.number + " --yes"}}
	case 1:
		m.inStock += sent.pieces
		return &lotStep{kind: "decline", lines: []string{"buyer: shipment decline " + sent.number + " --yes"}}
	}
	m.invoices = append(m.invoices, sent)
	m.memberPieces += sent.pieces
	m.hasMemberSale = true
	m.mayVoid = false
	return &lotStep{kind: "accept", lines: []string{"buyer: shipment accept " + sent.number + " --yes"}}
}

// credit has the member return one piece of an invoice, or all of them.
func (m *lotModel) credit(random *rand.Rand) *lotStep {
	if len(m.invoices) == 0 {
		return nil
	}
	bought := takeAny(random, &m.invoices)
	number, flags := m.next("R-"), ""
	if random.IntN(2) == 0 {
		bought.pieces = 1
		flags = " --part line:1=1"
	}
	m.inStock += bought.pieces
	m.memberPieces -= bought.pieces
	return &lotStep{kind: "credit", lines: []string{
		"buyer: shipment return " + bought.number + " --number " + number + " --yes" + flags,
		"shipment accept " + number + " --yes",
	}}
}

func (m *lotModel) lend(random *rand.Rand) *lotStep {
	sent, ok := m.ship(random, "M-")
	if !ok {
		return nil
	}
	m.memos = append(m.memos, sent)
	line := fmt.Sprintf("shipment send L --part L=%d --to Outsider --non-member --kind memo --until 30d --number %s --yes", sent.pieces, sent.number)
	return &lotStep{kind: "lend", lines: []string{line}}
}

func (m *lotModel) endMemo(random *rand.Rand) *lotStep {
	if len(m.memos) == 0 {
		return nil
	}
	sent := takeAny(random, &m.memos)
	m.inStock += sent.pieces
	return &lotStep{kind: "end memo", lines: []string{"shipment settle " + sent.number + " --return rest --yes"}}
}
