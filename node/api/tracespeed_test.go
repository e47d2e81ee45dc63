package api_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestTraceSpeed is a benchmark. On a ledger of CUSTODY_TRACE_ENTRIES entries in memory, it traces the 10,100
// descendants of a parcel whose document was withdrawn, and fetches the signed lists of 20,000 items.
func TestTraceSpeed(t *testing.T) {
	entries, err := strconv.Atoi(os.Getenv("CUSTODY_TRACE_ENTRIES"))
	if err != nil {
		t.Skip("set CUSTODY_TRACE_ENTRIES to the size of the ledger, such as 1000000")
	}
	const ways, stock = 100, 20_000
	m := newMarket(t)
	var items []ledger.ItemID
	fill := func(count int) {
		for range count {
			signed := m.Register(m.parties["maker"])
			m.Record(signed)
			items = append(items, client.RegisteredItem(signed))
		}
	}
	split := func(ref *custodyv1.ItemRef, micrograms uint64) (parts []*custodyv1.ItemRef) {
		body := &custodyv1.Transform{Process: custodyv1.Process_PROCESS_SPLIT, Inputs: []*custodyv1.ItemRef{ref}}
		for range ways {
			body.Outputs = append(body.Outputs, provenancetest.RoughOutput(micrograms/ways))
		}
		event := m.do("maker", &custodyv1.Event{Body: &custodyv1.Event_Transform{Transform: body}}).Event
		for i := range uint32(ways) {
			id := ledger.NewItemID(event, i)
			parts, items = append(parts, &custodyv1.ItemRef{Item: id[:], Prev: event[:]}), append(items, id)
		}
		return parts
	}
	const mass = ways * ways * provenancetest.Carat
	m.create("parcel", "maker", &custodyv1.Event{Body: &custodyv1.Event_ItemRegister{ItemRegister: provenancetest.Rough(provenancetest.Mined(mass, "BW"))}})
	document := m.file("parcel", "maker", custodyv1.DocumentKind_DOCUMENT_KIND_INVOICE, "Example Supplies", "1")
	for _, part := range split(m.named("parcel"), mass) {
		fill(entries / ways)
		split(part, mass/ways)
	}
	m.withdraw("parcel", "maker", document)

	timed := func(what string, do func() (int, error)) {
		began := time.Now()
		count, err := do()
		if err != nil {
			t.Fatal(what, err)
		}
		t.Logf("%s: %d items in %v", what, count, time.Since(began).Round(time.Millisecond))
	}
	dealer := m.clientOf("maker")
	timed(fmt.Sprint("index ", entries, " entries"), func() (int, error) {
		for {
			if _, err := dealer.ItemNotice(t.Context(), items[0]); !errors.Is(err, client.ErrUnreachable) {
				return len(items), err
			}
		}
	})
	for _, who := range slices.Repeat([]string{"reader", "maker"}, 3) {
		timed("trace as "+who, func() (int, error) {
			traced, err := m.clientOf(who).Trace(t.Context(), client.TraceFrom{Item: m.items["parcel"]})
			if err == nil && len(traced) != 1+ways+ways*ways {
				err = fmt.Errorf("%d items", len(traced))
			}
			return len(traced), err
		})
	}
	timed("list a dealer's advisories", func() (int, error) {
		notices, err := dealer.ListAdvisories(t.Context(), m.parties["maker"].Party())
		return len(notices), err
	})
	timed("signed lists", func() (int, error) {
		lists, err := dealer.Advisories(t.Context(), items[:min(stock, len(items))]...)
		return len(lists), err
	})
}
