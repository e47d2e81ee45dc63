package inquiry

import (
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
)

// looseMark ends the cell "Goods" of loose stones whose name does not show that they are loose.
const looseMark = " (loose)"

// looseName is the program's own name for the usual loose stones, such as "round diamond 1.03 ct G VS1".
// In the requests of earlier releases, it is the only sign of them.
var looseName = lazyregexp.New(`^([0-9,]+ )?((rough|round|oval|pear|cushion|princess|marquise|emerald-cut) )?` +
	`(diamonds?|ruby|rubies|sapphires?|emeralds?) [0-9.,]+ ct( total weight)?( [A-Z]{1,3}[1-3]?)*$`)

// SaysLoose reports whether the cell "Goods" describes loose stones.
func SaysLoose(goods string) bool {
	return strings.HasSuffix(goods, looseMark) || looseName.MatchString(goods)
}

// LooseGoods returns the cell "Goods" for loose stones with a name.
func LooseGoods(name string) string {
	if SaysLoose(name) {
		return name
	}
	return name + looseMark
}
