package summaries

import (
	"context"
	"reflect"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/node/index/advisories"
)

// questionBytes is about the memory of a question, or of an answer without its elements.
const questionBytes = 48

// inputs has all that a computation read and that a later entry can change.
type inputs struct {
	items      []ledger.ItemID // whose histories were read
	governance int             // the number of such entries
	until      uint64          // the time after which the next document has expired
	questions  []func(*advisories.View) any
	answers    map[int]any // by question; zero values are left out
	bytes      int         // of questions and answers, estimated
}

// unchanged reports whether the inputs, which were read at an earlier size, are also those of s.
func (in *inputs) unchanged(ctx context.Context, s Source, size uint64) (bool, error) {
	governance, err := s.Log.GovernanceEntries(s.Head.Size)
	if err != nil || len(governance) != in.governance || s.Head.At > in.until {
		return false, err
	}
	for _, item := range in.items {
		var named bool
		err := s.Log.ItemEntries(item, size, func(index uint64, _ []byte) (bool, error) {
			named = index < s.Head.Size
			return false, nil
		})
		if err != nil || named {
			return false, err
		}
	}
	for i, question := range in.questions {
		if err := ctx.Err(); err != nil || !reflect.DeepEqual(nonzero(question(s.view())), in.answers[i]) {
			return false, err
		}
	}
	return true, nil
}

func nonzero(answer any) any {
	if reflect.ValueOf(answer).IsZero() {
		return nil
	}
	return answer
}

// recorder is a computation's only way to the index. It implements provenance.LateNews.
type recorder struct {
	view *advisories.View
	*inputs
}

// ask records a question and its answer, which the caller must not modify.
func (r recorder) ask(question func(*advisories.View) any) any {
	answer := question(r.view)
	if nonzero(answer) != nil {
		r.answers[len(r.questions)] = answer
		r.bytes += questionBytes
		if list := reflect.ValueOf(answer); list.Kind() == reflect.Slice {
			r.bytes += 2 * list.Cap() * int(list.Type().Elem().Size()) // with their strings
		}
	}
	r.questions = append(r.questions, question)
	r.bytes += questionBytes
	return answer
}

func (r recorder) OfLot(head ledger.ItemID) []provenance.LotNews {
	return r.ask(func(v *advisories.View) any { return v.OfLot(head) }).([]provenance.LotNews)
}

func (r recorder) Silenced(item ledger.ItemID, party ledger.PartyID) uint64 {
	return r.ask(func(v *advisories.View) any { return v.Silenced(item, party) }).(uint64)
}

func (r recorder) Discredits(index uint64) []advisory.Advisory {
	return r.ask(func(v *advisories.View) any { return v.Discredits(index) }).([]advisory.Advisory)
}

func (r recorder) Predecessors(item ledger.ItemID) []provenance.Predecessor {
	return r.ask(func(v *advisories.View) any { return v.Predecessors(item) }).([]provenance.Predecessor)
}

func (r recorder) advise(item ledger.ItemID, cutOff uint64) []advisory.Advisory {
	return r.ask(func(v *advisories.View) any { return listOf(v, item, cutOff) }).([]advisory.Advisory)
}

func (r recorder) refiled(about ledger.ItemID, index uint64) bool {
	return r.ask(func(v *advisories.View) any { return v.Refiled(about, index) }).(bool)
}

func (r recorder) decisions() []uint64 {
	return r.ask(func(v *advisories.View) any { return v.Decisions() }).([]uint64)
}

func (r recorder) lotCorrections(registered ledger.ItemID) []uint64 {
	return r.ask(func(v *advisories.View) any { return v.LotCorrections(registered) }).([]uint64)
}

// rulingEntry returns 0 if the event has none.
func (r recorder) rulingEntry(event ledger.EventID) uint64 {
	return r.ask(func(v *advisories.View) any {
		if index, ok := v.RulingEntry(event); ok {
			return index
		}
		return uint64(0)
	}).(uint64)
}
