// Package readout has what was read of a stock list: its good Rows, and the Preview with all that is wrong, odd or assumed.
package readout

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/format"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Row is one item of a list.
type Row struct {
	Place
	// Register is the registration, without a reference. All below it is private.
	Register  *custodyv1.ItemRegister
	Stock     string // the dealer's own number, if the row has one
	Price     string // such as "326 USD" or "1400 USD/ct", if the row has one
	Name      string
	Customer  string
	Plating   string // the metals of the bill that are only its surface
	GemNames  format.GemNames
	Purchase  Purchase
	Materials Materials
	Item      ledger.ItemID // set in a list that 'custody list' wrote
	// Misnamed is Register with the misnomers of the row, such as green amethyst, as earlier releases read it. It is nil without any.
	Misnamed *custodyv1.ItemRegister
	// Category is the name of jewelry or metal if its description is ignored.
	Category string
	Wording  Wording
	// Speaks has the claims that the row's cells or the answers decide, also if they leave them unknown.
	Speaks []Claim
	// IsCounted is set if a cell gives the number of pieces.
	IsCounted bool
	// AcquisitionAssumed is set if neither the list nor an answer says how the goods came.
	AcquisitionAssumed bool
	// Details has the cells that the ledger does not get in full, by header.
	Details map[string]string
}

// Claim is a fact that the shop can state or take back by its answers, while the row's cells stay the same.
type Claim string

// The claims, by their names in typedgoods.Values.
const (
	Origin     Claim = "origin"
	Treatments Claim = "treatments"
	Nature     Claim = "nature"
	MadeIn     Claim = "customs-origin"
)

// Wording has hashes of a row's cells, which tell a changed row from a changed reading of it.
// They ignore the order and headers of columns, and are empty for loose stones.
type Wording struct {
	Materials string `json:"materials"`      // the cells that name the parts
	Goods     string `json:"goods"`          // all that describe the goods, and the answers that complete them
	Edit      string `json:"edit,omitzero"`  // the materials that the shop typed instead, if any
	Cells     string `json:"cells,omitzero"` // Goods without the answers; release 0.6.0 kept none
}

// SameMaterials reports whether a row names its parts as an earlier one did, and has no new edit.
func (w Wording) SameMaterials(earlier Wording) bool {
	return w.Materials == earlier.Materials && (w.Edit == "" || w.Edit == earlier.Edit)
}

// SameGoods is like SameMaterials for all that describes the goods.
func (w Wording) SameGoods(earlier Wording) bool {
	return w.Goods == earlier.Goods && w.SameMaterials(earlier)
}

// HashOfSet returns a hash for a Wording that does not depend on the order of the texts. It sorts them.
func HashOfSet(texts []string) string {
	slices.Sort(texts)
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(texts, "\n"))))
}

// IsOf reports whether the row was edited to the given materials.
func (w Wording) IsOf(edit string) bool { return w.Edit == HashOfSet([]string{edit}) }

// Purchase is what a row says of how its goods were bought. It stays in the private book.
type Purchase struct {
	Supplier, Invoice string
	SupplierStock     string    // the supplier's own number for the goods
	Cost              string    // of the whole row, such as "326 USD"
	CostColumn        string    // the key of its cell in Row.Details
	Day               time.Time // zero if the row has none
}
