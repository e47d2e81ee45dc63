package share

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
)

// All of these run in virtual time.

func streamOf(party byte) Client { return Client{Party: ledger.PartyID{party}, Stream: true} }

// together runs loads side by side for 20 seconds and gives the steps a second of each.
func together(loads ...load) []float64 {
	const length = 20 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), length)
	defer cancel()
	steps := make([]atomic.Int64, len(loads))
	var group sync.WaitGroup
	for i, l := range loads {
		for range l.workers {
			group.Go(func() {
				for ctx.Err() == nil && l.step(ctx) == nil {
					steps[i].Add(1)
				}
			})
		}
	}
	group.Wait()
	rates := make([]float64, len(loads))
	for i := range steps {
		rates[i] = float64(steps[i].Load()) / length.Seconds()
	}
	return rates
}

type load struct {
	workers int
	step    func(context.Context) error
}

// flood would write ten shares if nothing held it.
func flood(s *Shares, c Client) load {
	return load{RateDefault / 10, func(ctx context.Context) error {
		done, err := s.Write(ctx, c, 1)
		if err == nil {
			<-time.After(10 * time.Millisecond)
			s.Recorded(c.Party, ledger.EventID{}, 1)
			done()
		}
		return err
	}}
}

// elsewhere writes once a second through another node.
func elsewhere(s *Shares) load {
	return load{1, func(context.Context) error {
		s.Recorded(ledger.PartyID{99}, ledger.EventID{}, 1)
		<-time.After(time.Second)
		return nil
	}}
}

func near(t *testing.T, what string, got, want float64) {
	t.Helper()
	if got < 0.8*want || got > 1.2*want {
		t.Errorf("%s: %.0f a second, expected about %.0f", what, got, want)
	}
}

func TestAFloodIsHeldToItsShareOnlyWhileOthersWrite(t *testing.T) {
	suitetest.NeedLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := New(RateDefault, 8192)
		a, b := flood(s, streamOf(1)), flood(s, Client{Party: ledger.PartyID{2}})
		near(t, "alone", together(a)[0], 10*RateDefault)
		rates := together(a, b, elsewhere(s))
		near(t, "streams beside a quiet party", rates[0], RateDefault)
		near(t, "calls beside a quiet party", rates[1], RateDefault)
		rates = together(a, b)
		near(t, "two floods after it has left", rates[0]+rates[1], 20*RateDefault)
		<-time.After(time.Minute)
		if s.sweep(time.Now()); len(s.writers)+len(s.activity.due)+s.open+s.busy != 0 {
			t.Errorf("something is remembered of clients that have left: %+v", s)
		}
	})
}

func TestASaleIsNotHeldUpByTheShopsOwnImport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(RateDefault, 8192)
		counter := flood(s, Client{Party: ledger.PartyID{1}})
		counter.workers = 1
		rates := together(flood(s, streamOf(1)), counter)
		near(t, "the import", rates[0], RateDefault)
		near(t, "the counter", rates[1], 100)
	})
}

func TestPlacesAreLeftForANewcomer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const places = 8192
		s := New(RateDefault, places)
		var hoarders []load
		for party := range byte(12) {
			hoarders = append(hoarders, load{1, func(ctx context.Context) error {
				_, err := s.Write(ctx, streamOf(party), 1)
				return err
			}})
		}
		together(hoarders...)
		if _, err := s.Write(t.Context(), streamOf(50), 1); err != nil || s.open >= places {
			t.Errorf("%v with %d of %d places taken", err, s.open, places)
		}
	})
}

func TestTooManyWaitingCallsAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(RateDefault, 8192)
		var refused atomic.Int64
		for range openMax + WaitingMax + 1 {
			go func() {
				if _, err := s.Write(t.Context(), Client{}, 1); errors.Is(err, ErrExceeded) {
					refused.Add(1)
				}
			}()
		}
		if synctest.Wait(); refused.Load() != 1 {
			t.Errorf("%d calls were refused, expected the one past the limit", refused.Load())
		}
	})
}

func TestLongReadsDivideOneShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(RateDefault, 8192)
		reader := func(party byte, streams int) load {
			return load{streams, func(ctx context.Context) error {
				<-time.After(time.Millisecond)
				return s.Read(ctx, streamOf(party), 1)
			}}
		}
		near(t, "nobody writes", together(reader(1, 1))[0], 1000)
		rates := together(reader(1, 40), reader(2, 1), elsewhere(s))
		near(t, "forty streams", rates[0], RateDefault/2)
		near(t, "one stream", rates[1], RateDefault/2)
	})
}

// upload is a flood over one stream, in which every fiftieth event is by a second party.
func upload(s *Shares, party byte) load {
	var stream Stream
	var sent atomic.Uint64
	return load{RateDefault / 10, func(ctx context.Context) error {
		c, id, n := streamOf(party), ledger.EventID{party}, sent.Add(1)
		if binary.BigEndian.PutUint64(id[1:], n); n%50 == 0 {
			c = streamOf(party + 1)
		}
		done, err := s.WriteOn(ctx, &stream, c, id, 1)
		if err == nil {
			<-time.After(10 * time.Millisecond)
			s.Recorded(c.Party, id, 1)
			done()
		}
		return err
	}}
}

func TestAnUploadOfSeveralPartiesDoesNotHoldItselfBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(RateDefault, 8192)
		bulk, quiet := upload(s, 1), upload(s, 3)
		quiet.workers = 1
		near(t, "alone", together(bulk)[0], 10*RateDefault)
		near(t, "beside a quiet stream", together(bulk, quiet)[0], RateDefault+100)
		near(t, "after that has left", together(bulk)[0], 10*RateDefault)
		if len(s.streamed) != 0 {
			t.Errorf("%d writes are remembered after their end", len(s.streamed))
		}
	})
}

func TestHeldWritesLeaveRaftIdleMostOfTheTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := New(RateDefault, 8192), streamOf(1)
		var mu sync.Mutex
		begun := map[time.Time]bool{}
		const commit = 3 * time.Millisecond // longer than one event takes of a share
		bulk := load{100, func(ctx context.Context) error {
			done, err := s.Write(ctx, c, 1)
			if err == nil {
				mu.Lock()
				begun[time.Now()] = true
				mu.Unlock()
				<-time.After(commit)
				done()
			}
			return err
		}}
		start := time.Now()
		s.Recorded(ledger.PartyID{99}, ledger.EventID{}, 1)
		near(t, "the flood", together(bulk, elsewhere(s))[0], RateDefault)
		if busy := time.Duration(len(begun)) * commit; busy > time.Since(start)/4 {
			t.Errorf("its writes were on their way for %v of %v", busy, time.Since(start))
		}
	})
}

func TestAnUploadThatBeginsSlowlyIsNobodysReasonToWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, upload := New(RateDefault, 8192), new(Stream)
		send := func(party, event byte) {
			if _, err := s.WriteOn(t.Context(), upload, streamOf(party), ledger.EventID{event}, 1); err != nil {
				t.Fatal(err)
			}
		}
		held := func() bool { return s.activity.competes(streamOf(7), time.Now()) }
		for party := range byte(2) {
			send(1+party, party)
			s.Recorded(ledger.PartyID{1 + party}, ledger.EventID{party}, 1)
		}
		if !held() {
			t.Error("a stream of single writes does not count as present")
		}
		for event := range byte(backlog) {
			send(1, 10+event)
		}
		if held() {
			t.Error("the first writes of an upload count as present")
		}
		s.Recorded(ledger.PartyID{99}, ledger.EventID{99}, 1)
		if !held() {
			t.Error("a write at another node does not count beside an upload")
		}
	})
}

// A stream is bulk work from the moment it is held, not only when it may go on.
func TestAHeldUploadIsNobodysReasonToWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := New(RateDefault, 8192)
		send := func(stream *Stream, party byte, events int) {
			if _, err := s.WriteOn(t.Context(), stream, streamOf(party), ledger.EventID{party}, events); err != nil {
				t.Error(err)
			}
		}
		slow := new(Stream)
		send(slow, 1, 1)
		s.Recorded(ledger.PartyID{1}, ledger.EventID{1}, 1)
		send(new(Stream), 2, 10*RateDefault)
		begun := time.Now()
		send(slow, 2, 1)
		if held := time.Since(begun); held > burst {
			t.Errorf("an upload was held for %v, for the sake of its own first write", held)
		}
	})
}
