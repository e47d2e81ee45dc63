package backup

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/node/contract"
)

// noteRefused notes the handles, and those of the objects that syncs have refused.
func noteRefused(b *book.Book, handles ...string) error {
	objects, err := b.Objects()
	for _, o := range objects {
		if o.State == book.Refused {
			handles = append(handles, contract.BookHandle(o.Name))
		}
	}
	if len(handles) == 0 || err != nil {
		return err
	}
	noted, err := book.RefusedObject.All(b)
	for _, handle := range handles {
		if err == nil && !noted[handle] {
			err = book.RefusedObject.Set(b, handle, true)
		}
	}
	return err
}
