package mail

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Object is an object of the party's book, by the node's word.
type Object struct {
	Name   string
	Size   int64 // sealed
	Stored time.Time
	// Deleted is zero for a live object. A deleted one can be read, and counts against the quota, for some days.
	Deleted time.Time
	// Audience differs from Box.Audience if some computer of today may be unable to read the object.
	Audience Audience

	at     Place
	object *custodyv1.MailObject
}

// Listing is what the node keeps of a book.
type Listing struct {
	Objects     []Object // by name
	Deleted     []Object // by name; a name may repeat
	Damaged     []string // the contract.BookHandle of each object that the node has lost to damage
	Used, Quota int64
}

// Objects lists the book's store at the party's home.
func (b *Box) Objects(ctx context.Context) (Listing, error) {
	at, response, err := b.listHome(ctx, true)
	if err != nil {
		return Listing{}, err
	}
	return listingOf(at, response), nil
}

// ObjectsAt is Objects at any of the Places.
func (b *Box) ObjectsAt(ctx context.Context, at Place) (Listing, error) {
	response, err := b.list(ctx, at, true)
	if err != nil {
		return Listing{}, err
	}
	return listingOf(at, response), nil
}

func listingOf(at Place, response *custodyv1.ListMailResponse) Listing {
	l := Listing{Damaged: response.Damaged, Used: int64(response.UsedBytes), Quota: int64(response.QuotaBytes)}
	slices.SortStableFunc(response.Objects, func(a, b *custodyv1.MailObject) int { return strings.Compare(a.Name, b.Name) })
	for _, m := range response.Objects {
		o := Object{Name: m.Name, Size: int64(m.Size), Stored: time.UnixMilli(int64(m.StoredMs)), at: at, object: m}
		copy(o.Audience[:], m.Audience)
		if m.DeletedMs == 0 {
			l.Objects = append(l.Objects, o)
			continue
		}
		o.Deleted = time.UnixMilli(int64(m.DeletedMs))
		l.Deleted = append(l.Deleted, o)
	}
	return l
}

func (b *Box) ownRecipients(ctx context.Context) (recipients, error) {
	if err := b.Publish(ctx); err != nil {
		return nil, err
	}
	certificates, err := b.certificates(ctx, b.config.Party, nil)
	if err != nil {
		return nil, err
	}
	return b.recipients(ctx, b.config.Party, nil, certificates)
}

// Audience identifies the keys that Put would seal to now.
func (b *Box) Audience(ctx context.Context) (Audience, error) {
	to, err := b.ownRecipients(ctx)
	return to.audience(), err
}

// Put stores an object, sealed to the party's present computers and recovery keys. If the name is taken, the
// earlier object stays and Put returns nil. The node sees the name: 1 to 128 letters, digits and ._/-.
// Many small files are cheaper in one object than in one each.
func (b *Box) Put(ctx context.Context, name string, body []byte, files ...File) error {
	if !contract.IsBookObjectName(name) {
		return fmt.Errorf("mail: %.140q is not a valid object name", name)
	}
	to, err := b.ownRecipients(ctx)
	if err != nil {
		return err
	}
	id, me := b.config.Client.LedgerID(), b.config.Party
	return b.post(ctx, to, header{Ledger: id[:], From: me[:], To: me[:], Name: name}, body, files)
}

// Get opens an object that Objects listed. It verifies that one of the party's computers stored it under that name.
func (b *Box) Get(ctx context.Context, o Object) (*Message, error) {
	return b.openRemote(ctx, o.at, o.object, b.isObject(o.Name))
}

func (b *Box) isObject(name string) func(*header) bool {
	return func(h *header) bool { return h.Name != "" && h.Name == name && bytes.Equal(h.From, b.config.Party[:]) }
}

// Verify downloads an object, and returns Altered unless it has the digest that it was stored with. That tells
// damage from an object that is sealed to other keys.
func (b *Box) Verify(ctx context.Context, o Object) error {
	digest := sha256.New()
	sealed := &remote{ctx: ctx, box: b, at: o.at, object: o.object}
	_, err := io.Copy(digest, io.NewSectionReader(sealed, 0, min(o.Size, contract.MailObjectBytesMax)))
	if err == nil && !bytes.Equal(digest.Sum(nil), o.object.Digest) {
		return altered("it is not what the node was given")
	}
	return err
}

// Copy stores an object at another node, sealed as it is. It first checks that it opens, since the node that has it
// chooses the bytes.
func (b *Box) Copy(ctx context.Context, o Object, to Place) error {
	sealed := &remote{ctx: ctx, box: b, at: o.at, object: o.object}
	m, err := b.open(ctx, sealed, o.Size, b.isObject(o.Name))
	if err != nil {
		return err
	}
	if m.Revoked { // the copy would count as stored after the revocation
		return fault.New(Stranger, "", "it is signed by a computer that was removed")
	}
	request := &custodyv1.PutMailRequest{Name: o.Name, Size: o.object.Size, Digest: o.object.Digest, Audience: o.Audience[:]}
	return b.upload(ctx, to, request, sealed)
}

// Delete deletes objects at one node. It ignores names that do not exist.
func (b *Box) Delete(ctx context.Context, at Place, names ...string) error {
	for page := range slices.Chunk(names, contract.MailPageMax) {
		request := &custodyv1.DeleteBookObjectsRequest{Names: page}
		if _, err := callAt(ctx, b, at, custodyv1.MailServiceClient.DeleteBookObjects, request); err != nil {
			return err
		}
	}
	return nil
}
