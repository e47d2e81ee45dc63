package consensus

import "github.com/custodyledger/custodyledger/ledger"

// roundRobin is a queue in which owners take turns. The zero value is empty.
type roundRobin struct {
	count      int
	deferrable int              // of count
	owners     []ledger.PartyID // that have items, in the order of their turns
	items      map[ledger.PartyID][]Item
}

func (q *roundRobin) push(item Item) {
	owner := item.Owner
	if q.items == nil {
		q.items = map[ledger.PartyID][]Item{}
	}
	items := q.items[owner]
	if len(items) == 0 {
		q.owners = append(q.owners, owner)
	}
	q.items[owner] = append(items, item)
	q.count++
	if item.Deferrable {
		q.deferrable++
	}
}

// peek gives what pop would; the queue must not be empty.
func (q *roundRobin) peek() Item { return q.items[q.owners[0]][0] }

func (q *roundRobin) pop() Item {
	owner := q.owners[0]
	items := q.items[owner]
	q.owners = q.owners[1:]
	q.count--
	if items[0].Deferrable {
		q.deferrable--
	}
	if len(items) == 1 {
		delete(q.items, owner)
	} else {
		q.items[owner], q.owners = items[1:], append(q.owners, owner)
	}
	return items[0]
}
