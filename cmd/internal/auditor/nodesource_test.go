package auditor

import (
	"context"
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
)

// TestClosedNodeIsUnread: a node that refuses its entries fails the check of access until it gives them, though
// everybody may ask for its head. That holds even if the audit has never asked the node for an entry.
func TestClosedNodeIsUnread(t *testing.T) {
	w := apitest.New(t)
	w.Dealer()
	closed := w.Client(apitest.AsStranger, w.Serve(0, w.Backend, nil))
	open := w.Client(nil, w.Serve(1, w.Backend, nil))
	s := &nodeSource{}
	wantAccess := func(at *client.Client, want error) {
		t.Helper()
		s.client = at
		if head, err := s.Head(t.Context()); err != nil || head.Size != 2 {
			t.Fatalf("%v, %v", head, err)
		}
		if err := s.CheckAccess(t.Context()); !errors.Is(err, want) {
			t.Fatalf("%v, want %v", err, want)
		}
	}
	wantAccess(closed, client.ErrRefused)
	wantAccess(closed, client.ErrRefused)
	wantAccess(open, nil)

	// The node refuses new entries.
	s.client = closed
	if err := s.Entries(t.Context(), 1, 2, func([]byte) error { return nil }); !errors.Is(err, client.ErrRefused) {
		t.Fatal(err)
	}
	wantAccess(closed, client.ErrRefused)
	wantAccess(open, nil)

	// The node returns from an outage, and refuses.
	failing, fail := context.WithCancel(t.Context())
	fail()
	if _, _, err := s.Checkpoint(failing); err == nil {
		t.Fatal("a canceled call succeeded")
	}
	wantAccess(closed, client.ErrRefused)
	wantAccess(open, nil)

	// The node ends the access while nothing happens.
	s.admitted = s.admitted.Add(-accessCheckEvery)
	wantAccess(closed, client.ErrRefused)
	wantAccess(open, nil)

	wrong := errors.New("an entry that does not hold")
	if err := s.Entries(t.Context(), 1, 2, func([]byte) error { return wrong }); err != wrong || s.unread != 0 {
		t.Errorf("%v, %d", err, s.unread)
	}
}
