package office

import (
	"context"
	"encoding/hex"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
)

// Page selects a part of a list. The zero value is the first 100 rows.
type Page struct {
	Token string // Next of the page before
	Size  int    // at most 1,000
}

// List is one page of rows.
type List[T any] struct {
	Rows []T
	Next string // empty on the last page
}

// fill reads a node's pages, which may be short, until the page is full or the list ends.
func fill[T any](p Page, read func(token []byte, size uint32) (rows []T, next []byte, err error)) (List[T], error) {
	token, err := hex.DecodeString(p.Token)
	if err != nil {
		return List[T]{}, fault.New(fault.Invalid, "page", "this is no page of the list; begin at the first")
	}
	size := min(p.Size, 1000)
	if size <= 0 {
		size = 100
	}
	list := List[T]{Rows: []T{}}
	for {
		rows, next, err := read(token, uint32(size-len(list.Rows)))
		if err != nil {
			return List[T]{}, err
		}
		list.Rows, list.Next, token = append(list.Rows, rows...), hex.EncodeToString(next), next
		if len(next) == 0 || len(list.Rows) >= size {
			return list, nil
		}
	}
}

// All returns the rows of all pages of a list, such as Service.Members.
func All[Q, T any](ctx context.Context, list func(context.Context, Q, Page) (List[T], error), query Q) ([]T, error) {
	all := []T{}
	for page := (Page{Size: 1000}); ; {
		found, err := list(ctx, query, page)
		if all, page.Token = append(all, found.Rows...), found.Next; err != nil || page.Token == "" {
			return all, err
		}
	}
}
