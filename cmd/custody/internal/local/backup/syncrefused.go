package backup

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/node/contract"
)

// refusedObject notes have the handle of an object that was left out because of its signer. Nobody encrypts that object
// anew, so a later computer cannot open it to see the signer. The notes affect only Status, never a merge.
const refusedObject book.Kind = "refused object"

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
	noted, err := b.Notes(refusedObject)
	for _, handle := range handles {
		if err == nil && noted[handle] == "" {
			err = b.SetNote(refusedObject, handle, "yes")
		}
	}
	return err
}
