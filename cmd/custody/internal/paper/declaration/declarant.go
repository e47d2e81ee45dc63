package declaration

import (
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/ledger/summary"
)

// Declarant is all that a declaration takes from the private book. None of it is proven, and all
// of it goes into the archive.
type Declarant struct {
	Heading
	Items     map[string]OwnItem  `json:"items,omitempty"`     // by id
	Purchases map[string]Purchase `json:"purchases,omitempty"` // by registered item; from a member, by declared item
	Names     map[string]string   `json:"names,omitempty"`     // by party id
	// Bought takes the place of both where a summary names no lot or party. It is by item, then by index of the part.
	Bought map[string]map[int][]Purchase `json:"bought,omitempty"`
	// NotOwned marks the items of such summaries that the declarant has sold, holds or is offered.
	NotOwned map[string]bool `json:"not_owned,omitempty"`
	// Added has, by item, the indexes of the parts that the declarant added at its bench without a record of their own.
	Added map[string][]int `json:"added,omitempty"`
	// Wordings replace the texts of statements.
	Wordings []Wording `json:"wordings,omitempty"`
	// LaterNews is by item. The writer repeats it in the item's name.
	LaterNews map[string][]LaterNews `json:"later_news,omitempty"`

	// Reservations are an input of New, which fills in the three fields below from them.
	Reservations Reservations `json:"-"`
	// Corrections has, by item, what the declarant says against recorded origins.
	Corrections map[string][]Correction `json:"corrections,omitempty"`
	// Figures is the same for finenesses and weights.
	Figures map[string]summary.Changes `json:"figures,omitempty"`
	// Answers has, by item, what suppliers have said against the record.
	Answers map[string][]Answer `json:"answers,omitempty"`
}

// Wording is the declarant's own text for a statement, such as the one that its customs broker asks for.
type Wording struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
}

// Heading says who declares what, and when.
type Heading struct {
	Party      string `json:"party"`
	Name       string `json:"name,omitempty"`
	Address    string `json:"address,omitempty"`
	Day        string `json:"day"`
	WholeStock bool   `json:"whole_stock"`
	LeftOut    int    `json:"left_out,omitempty"` // items in stock that others own
	// Omitted names the chosen items whose records the declarant could not get. A name may add what became of the item.
	Omitted []string `json:"omitted,omitempty"`
	// Role is one of Roles. It counts only on a self-kept ledger.
	Role string `json:"role,omitempty"`
	// Moved means that the records of some goods continue on another ledger.
	Moved bool `json:"moved,omitempty"`
	// AsShipped means that some goods have changed since their shipment, and that their summaries are from before.
	AsShipped bool `json:"as_shipped,omitempty"`
	// Outdated means that the declarant still owns or holds such goods.
	Outdated bool `json:"outdated,omitempty"`

	For       Destination `json:"for,omitempty"`
	Shipment  Shipment    `json:"shipment,omitzero"`    // only with For, as is CheckPage
	CheckPage string      `json:"check_page,omitempty"` // the address of an association's
}

// Omit notes that a chosen item is not declared, so that the declaration is not of the whole stock.
func (h *Heading) Omit(label string) {
	h.Omitted = append(h.Omitted, label)
	h.WholeStock = false
	h.LeftOut = 0
}

// OwnItem is what the declarant calls an item.
type OwnItem struct {
	Stock string `json:"stock,omitempty"`
	Name  string `json:"name,omitempty"`

	// The rest comes only with a destination. Stock and Name are then the invoice's, if there is one.
	Line   int    `json:"line,omitempty"`    // of the invoice, from 1
	HSCode string `json:"hs_code,omitempty"` // beside or in place of the recorded one
	MadeIn string `json:"made_in,omitempty"` // the code of the country of manufacture
}

// Purchase is how the declarant got an item.
type Purchase struct {
	Supplier string `json:"supplier"` // a name, or a stand-in such as "Supplier 1"
	Invoice  string `json:"invoice,omitempty"`
	Day      string `json:"day,omitempty"`
	Member   bool   `json:"member,omitempty"` // the supplier is on the ledger
	// SaidUnknown says that the supplier replied that it does not know an origin. Such a reply is not on the ledger.
	SaidUnknown bool `json:"said_unknown,omitempty"`
	// AnsweredByOther says that the answer on record about the material is not this supplier's.
	AnsweredByOther bool `json:"answered_by_other,omitempty"`
	// AnsweredLater says that the supplier answered after the goods had changed, so that their summary lacks the answer.
	AnsweredLater bool `json:"answered_later,omitempty"`
}

const standInPrefix = "Supplier "

// StandIn returns what a declaration calls the nth supplier that it does not name.
func StandIn(n int) string { return standInPrefix + strconv.Itoa(n) }

func (p Purchase) hasStandIn() bool {
	n, err := strconv.Atoi(strings.TrimPrefix(p.Supplier, standInPrefix))
	return err == nil && p.Supplier == StandIn(n) && p.Invoice == ""
}
