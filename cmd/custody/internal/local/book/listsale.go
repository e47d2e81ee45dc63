package book

import "time"

// ListSale is a sale that was recorded because a stock list lacked the goods.
type ListSale struct {
	Stock string    `json:"stock"`
	At    time.Time `json:"at"` // of the import
}
