package report

import (
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// What says what goods are.
//
// Deprecated: use [telling.Goods].
func What(m rules.Matter) string { return telling.Goods(m) }

// Date writes a day.
//
// Deprecated: use [telling.Date].
func Date(ms uint64) string { return telling.Date(ms) }

// Moment writes a time.
//
// Deprecated: use [telling.Moment].
func Moment(ms uint64) string { return telling.Moment(ms) }
