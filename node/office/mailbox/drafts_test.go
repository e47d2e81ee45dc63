package mailbox

import (
	"errors"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

func TestDraftsAreBoundedDurableAndExpire(t *testing.T) {
	now := time.Now()
	config := Config{Dir: t.TempDir(), Limits: DefaultLimits(), Clock: func() time.Time { return now }}
	s, to := New(config), ledger.PartyID{9}
	s.counts.sender = 2
	put := func(from, id byte) error {
		return s.PutDraft(t.Context(), ledger.PartyID{from}, to, ledger.EventID{id}, func(old []byte) []byte { return append(old, id) })
	}
	if err := errors.Join(put(1, 1), put(1, 2), put(1, 2), put(2, 3)); err != nil {
		t.Fatal(err)
	}
	if err := put(1, 4); !errors.Is(err, ErrFull) {
		t.Errorf("a third draft of one association: %v", err)
	}
	s = New(config)
	first, next, firstErr := s.Drafts(t.Context(), to, "", 2)
	rest, end, restErr := s.Drafts(t.Context(), to, next, 2)
	if firstErr != nil || restErr != nil || len(first) != 2 || string(first[1]) != "\x02\x02" || len(rest) != 1 || end != "" {
		t.Errorf("after a restart: %v, %v; %v, %v", first, firstErr, rest, restErr)
	}
	now = now.Add(keepDrafts + time.Hour)
	if left, _, err := s.Drafts(t.Context(), to, "", 2); len(left) > 0 || err != nil {
		t.Errorf("after their time: %v, %v", left, err)
	}
}
