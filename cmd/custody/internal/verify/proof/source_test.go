package proof

import (
	"errors"
	"testing"

	"github.com/custodyledger/custodyledger/node/api"
	"github.com/custodyledger/custodyledger/node/api/apitest"
	"github.com/custodyledger/custodyledger/node/client"
)

// TestClosedNodeIsUnread: a node that refuses its entries has no head for an audit until it
// gives them, though everybody may ask for that.
func TestClosedNodeIsUnread(t *testing.T) {
	w := apitest.New(t)
	w.Dealer()
	closed := w.Serve(0, w.Backend, func(c *api.Config) { c.LocalReads = false })
	s := &nodeSource{client: w.Client(nil, closed)}
	if _, err := s.Head(t.Context()); err != nil {
		t.Fatal(err)
	}
	use := func([]byte) error { return nil }
	if err := s.Entries(t.Context(), 1, 2, use); !errors.Is(err, client.ErrRefused) {
		t.Fatal(err)
	}
	for range 2 {
		if head, err := s.Head(t.Context()); !errors.Is(err, client.ErrRefused) {
			t.Fatalf("%v, %v", head, err)
		}
	}
	s.client = w.Client(nil, w.Serve(1, w.Backend, nil))
	if head, err := s.Head(t.Context()); err != nil || head.Size != 2 {
		t.Errorf("open again: %v, %v", head, err)
	}
	wrong := errors.New("an entry that does not hold")
	if err := s.Entries(t.Context(), 1, 2, func([]byte) error { return wrong }); err != wrong || s.unread != 0 {
		t.Errorf("%v, %d", err, s.unread)
	}
}
