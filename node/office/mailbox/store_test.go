package mailbox

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

var (
	ctx                  = context.Background()
	buyer, seller, other = ledger.PartyID{1}, ledger.PartyID{2}, ledger.PartyID{3}
)

type fixture struct {
	*Store
	t   *testing.T
	now time.Time
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{t: t, now: time.UnixMilli(1e12)}
	limits := DefaultLimits()
	limits.MailboxBytes, limits.SenderBytes, limits.BookBytes = 150, 100, 100
	f.Store = New(Config{Dir: filepath.Join(t.TempDir(), "mail"), Limits: limits, Clock: func() time.Time { return f.now }})
	return f
}

// restart drops all that is in memory, as a kill does.
func (f *fixture) restart() { f.Store = New(f.config) }

func idOf(n byte) []byte { return bytes.Repeat([]byte{n}, 16) }

func request(id byte, name string, size int) *custodyv1.PutMailRequest {
	data := bytes.Repeat([]byte{id}, size)
	digest := sha256.Sum256(data)
	return &custodyv1.PutMailRequest{Id: idOf(id), Name: name, Size: uint64(size), Digest: digest[:], Audience: idOf(9), Data: data}
}

func (f *fixture) put(from ledger.PartyID, r *custodyv1.PutMailRequest, want error) *custodyv1.PutMailResponse {
	f.t.Helper()
	response, err := f.Put(ctx, from, buyer, r)
	if !errors.Is(err, want) {
		f.t.Fatalf("put of %d bytes: %v, want %v", r.Size, err, want)
	}
	return response
}

func (f *fixture) list(book bool, want int) []*custodyv1.MailObject {
	f.t.Helper()
	response, err := f.List(ctx, buyer, &custodyv1.ListMailRequest{Book: book})
	if err != nil || len(response.Objects) != want {
		f.t.Fatalf("%d objects, want %d: %v", len(response.Objects), want, err)
	}
	return response.Objects
}

// checkBalance compares the node's total with the folder.
func (f *fixture) checkBalance() {
	f.t.Helper()
	entries, _ := os.ReadDir(f.config.Dir)
	entries = slices.DeleteFunc(entries, func(e os.DirEntry) bool { return strings.HasPrefix(e.Name(), scratchPrefix) })
	var size int64
	for _, entry := range entries {
		info, _ := entry.Info()
		size += info.Size()
	}
	if size != f.bytes || len(entries) != f.objects {
		f.t.Fatalf("the folder has %d bytes in %d files, the store counts %d in %d", size, len(entries), f.bytes, f.objects)
	}
}

func TestByteLimits(t *testing.T) {
	f := newFixture(t)
	f.put(seller, request(1, "", 101), ErrTooLarge)
	f.put(seller, request(1, "", 100), nil)
	f.put(seller, request(1, "", 100), nil)
	f.put(seller, request(2, "", 1), ErrFull)
	f.put(other, request(1, "", 51), ErrFull)
	f.put(other, request(1, "", 50), nil)
	f.put(seller, request(1, "", 99), nil) // replaces
	f.put(buyer, request(1, "a", 60), nil)
	f.put(buyer, request(1, "b", 41), ErrFull)
	f.put(buyer, request(1, "b", 40), nil)
	f.list(false, 2)
	f.checkBalance()

	f.config.Room = func(int64) bool { return false }
	f.put(seller, request(3, "", 1), errDisk)
	if err := f.Confirm(ctx, seller, buyer, idOf(1), []byte("receipt")); err != nil {
		t.Fatal("a full disk keeps the receiver from making room:", err)
	}
	f.config.Room = func(int64) bool { return true }
	f.config.Limits.TotalBytes = f.bytes + charge(10)
	f.put(seller, request(3, "", 11), errTotal)
	f.put(seller, request(3, "", 10), nil)
	f.checkBalance()
}

func TestCountLimits(t *testing.T) {
	f := newFixture(t)
	f.counts = counts{sender: 2, messages: 3, receipts: 2, book: 1, certificates: 2}
	for i, want := range []error{nil, nil, ErrFull} {
		f.put(seller, request(byte(i), "", 1), want)
	}
	f.put(other, request(1, "", 1), nil)
	f.put(other, request(2, "", 1), ErrFull)
	f.put(buyer, request(1, "a", 1), nil)
	f.put(buyer, request(1, "b", 1), ErrFull)
	for i := range byte(3) {
		f.now = f.now.Add(time.Second)
		if err := errors.Join(f.Publish(ctx, buyer, sign.KeyID{}, idOf(i), []byte{i}), f.Confirm(ctx, other, buyer, idOf(10+i), []byte{i})); err != nil {
			t.Fatal(err)
		}
	}
	all, _ := f.Certificates(ctx, buyer, []sign.KeyID{{}})
	if len(all) != 2 || all[0][0] == 0 || all[1][0] == 0 || f.objects != 8 {
		t.Errorf("certificates %v among %d objects", all, f.objects)
	}
	f.config.Limits.TotalObjects = f.objects
	if err := f.Publish(ctx, other, sign.KeyID{}, idOf(1), []byte{1}); !errors.Is(err, ErrFull) {
		t.Error(err)
	}
	f.checkBalance()
}

func TestKillDuringUploadLeavesNoHalfMessage(t *testing.T) {
	f := newFixture(t)
	chunk := func(offset uint64) *custodyv1.PutMailRequest {
		r := request(1, "", 100)
		r.Offset, r.Data = offset, r.Data[:50]
		return r
	}
	f.put(seller, chunk(0), nil)
	if r := f.put(seller, chunk(0), nil); r.Offset != 50 || r.Complete {
		t.Fatalf("a repeated chunk: %v", r)
	}
	f.put(seller, request(2, "", 1), ErrFull) // the rest is reserved
	f.list(false, 0)
	f.restart()
	f.list(false, 0)
	f.checkBalance()
	if r := f.put(seller, chunk(50), nil); r.Offset != 0 || r.Complete {
		t.Fatalf("after the restart: %v", r)
	}
	f.put(seller, chunk(0), nil)
	f.put(seller, chunk(50), nil)
	f.restart()
	o := f.list(false, 1)[0]
	data, err := f.Read(ctx, buyer, &custodyv1.ReadMailRequest{Handle: o.Handle, Digest: o.Digest, Length: 100})
	if !bytes.Equal(data, request(1, "", 100).Data) || !bytes.Equal(o.From, seller[:]) {
		t.Fatal(o, err)
	}
	f.put(seller, request(2, "", 1), ErrFull)

	if err := f.Confirm(ctx, seller, buyer, idOf(1), []byte("receipt")); err != nil {
		t.Fatal(err)
	}
	f.restart()
	f.put(seller, request(1, "", 7), nil)
	f.list(false, 0)
	if status, _ := f.Status(ctx, seller, buyer, idOf(1)); string(status.Receipt) != "receipt" {
		t.Error(status)
	}
	path := f.path(f.box(buyer, false), messageHandle(seller, idOf(1)))
	if err := os.WriteFile(path, make([]byte, headBytes+len("receipt")), 0o600); err != nil {
		t.Fatal(err)
	}
	if status, err := f.Status(ctx, seller, buyer, idOf(1)); status.Receipt != nil || err != nil {
		t.Error("a damaged receipt:", status, err)
	}
}

func TestExpiry(t *testing.T) {
	f := newFixture(t)
	start, limits := f.now, f.config.Limits
	at := func(d time.Duration) {
		f.now = start.Add(d)
		f.Sweep(ctx)
		f.checkBalance()
	}
	f.put(seller, request(1, "", 1), nil)
	f.put(buyer, request(1, "kept", 1), nil)
	f.put(buyer, request(1, "deleted", 99), nil)
	abandoned := request(2, "", 50)
	abandoned.Data = abandoned.Data[:1]
	f.put(seller, abandoned, nil)
	if err := f.Delete(ctx, buyer, []string{"deleted", "deleted", "unknown"}); err != nil {
		t.Fatal(err)
	}
	at(limits.KeepDeleted)
	f.restart()
	f.put(buyer, request(1, "junk", 1), ErrFull) // which must not push the deleted object out
	f.list(true, 2)
	at(limits.KeepDeleted + time.Millisecond)
	f.list(true, 1)
	at(limits.KeepMessages)
	f.list(false, 1)
	at(limits.KeepMessages + time.Millisecond)
	f.list(false, 0)
	at(100 * limits.KeepMessages)
	f.list(true, 1)
}

func TestDamagedFileIsPostedAgain(t *testing.T) {
	for _, size := range []int64{0, 10, headBytes, headBytes + 11} {
		f := newFixture(t)
		f.put(seller, request(1, "", 10), nil)
		if err := os.Truncate(f.path(f.box(buyer, false), messageHandle(seller, idOf(1))), size); err != nil {
			t.Fatal(err)
		}
		f.restart()
		f.list(false, 0)
		f.put(seller, request(1, "", 10), nil)
		f.list(false, 1)
		f.checkBalance()
	}
}
