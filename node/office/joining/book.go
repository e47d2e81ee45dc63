package joining

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/custodyledger/custodyledger/node/contract"
	"github.com/custodyledger/custodyledger/node/keyfile"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

const (
	// InvitationsMax is how many invitations a node keeps, admitted ones apart. With a request
	// each, they take 320 MiB.
	InvitationsMax = 5_000
	// keptUnused is for how long an invitation that nobody used is kept after its end, so
	// that who comes late is told so.
	keptUnused = 30 * 24 * time.Hour
	// keptRequest is for how long a request is kept that was not admitted: none can be later.
	// Admitted ones stay, because the ledger has the legal name as a hash only.
	keptRequest = 90 * 24 * time.Hour

	bookFile   = "invitations.json"
	bookFormat = "custody-invitations/v1"
)

// invitation is one of them, without its request. Times are unix milliseconds.
type invitation struct {
	Number   uint64 `json:"number"`
	CodeHash []byte `json:"code_hash"`
	Name     string `json:"name,omitempty"`
	Country  string `json:"country,omitempty"`
	Invited  uint64 `json:"invited_ms"`
	Expires  uint64 `json:"expires_ms"`

	Role custodyv1.Role `json:"role,omitempty"`
	// Key is the id of the governance key that is to sign the admission. Earlier releases kept none.
	Key []byte `json:"key,omitempty"`

	State        custodyv1.InvitationState `json:"state"`
	Commitment   []byte                    `json:"commitment,omitempty"`
	NodeRandom   []byte                    `json:"node_random,omitempty"`
	DealerRandom []byte                    `json:"dealer_random,omitempty"`
	Requested    uint64                    `json:"requested_ms,omitempty"` // 0: no request came
}

// forgotten tells whether there is no use for it any more.
func (i *invitation) forgotten(now uint64) bool {
	switch {
	case i.State == custodyv1.InvitationState_INVITATION_STATE_ADMITTED:
		return false
	case i.Requested > 0:
		return now > i.Requested+uint64(keptRequest.Milliseconds())
	}
	return now > i.Expires+uint64(keptUnused.Milliseconds())
}

// book is everything that is kept, in the order of the numbers.
type book struct {
	Format      string       `json:"format"`
	Next        uint64       `json:"next_number"`
	Invitations []invitation `json:"invitations"`

	dir string
}

func openBook(dir string) (*book, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	return readBook(dir)
}

func readBook(dir string) (*book, error) {
	b := &book{Format: bookFormat, Next: 1, dir: dir}
	path := filepath.Join(dir, bookFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return b, nil
	}
	if err == nil {
		err = json.Unmarshal(content, b)
	}
	if err == nil && b.Format != bookFormat {
		err = fmt.Errorf("format %.40q, expected %q", b.Format, bookFormat)
	}
	if err != nil {
		return nil, fmt.Errorf("invitations: %s: %w", path, err)
	}
	return b, nil
}

// change has a copy of the book changed, and the copy take its place once it is on disk.
func (b *book) change(edit func(*book)) error {
	next := *b
	next.Invitations = slices.Clone(b.Invitations)
	edit(&next)
	content, err := json.Marshal(next)
	if err != nil {
		return err
	}
	if err := keyfile.Write(filepath.Join(b.dir, bookFile), content, 0o600); err != nil {
		return err
	}
	*b = next
	return nil
}

// changeOne is change for one invitation.
func (b *book) changeOne(at int, edit func(*invitation)) error {
	return b.change(func(next *book) { edit(&next.Invitations[at]) })
}

// forget drops what is of no use any more, with the requests.
func (b *book) forget(now uint64) error {
	var requests []string
	gone := func(i invitation) bool { return i.forgotten(now) }
	for _, i := range b.Invitations {
		if gone(i) {
			requests = append(requests, b.requestPath(i.Number))
		}
	}
	if len(requests) == 0 {
		return nil
	}
	if err := b.change(func(next *book) { next.Invitations = slices.DeleteFunc(next.Invitations, gone) }); err != nil {
		return err
	}
	for _, path := range requests {
		if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// open counts the invitations that are under the limit.
func (b *book) open() (count int) {
	for _, i := range b.Invitations {
		if i.State != custodyv1.InvitationState_INVITATION_STATE_ADMITTED {
			count++
		}
	}
	return count
}

// byCode finds the invitation with a code's hash, or gives -1.
func (b *book) byCode(hash []byte) int {
	return slices.IndexFunc(b.Invitations, func(i invitation) bool { return string(i.CodeHash) == string(hash) })
}

// byNumber is where an invitation stands, or would.
func (b *book) byNumber(number uint64) (at int, found bool) {
	return slices.BinarySearchFunc(b.Invitations, number, func(i invitation, n uint64) int { return cmp.Compare(i.Number, n) })
}

func (b *book) requestPath(number uint64) string {
	return filepath.Join(b.dir, strconv.FormatUint(number, 10)+".request")
}

func (b *book) request(i invitation) ([]byte, error) {
	if i.Requested == 0 {
		return nil, nil
	}
	request, err := os.ReadFile(b.requestPath(i.Number))
	if err == nil && len(request) > contract.JoinRequestBytesMax {
		err = fmt.Errorf("%s has become longer", b.requestPath(i.Number))
	}
	return request, err
}
