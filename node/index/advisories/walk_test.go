package advisories

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/play"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/provenancetest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/node/store"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// entries is a log in memory.
type entries [][]byte

func (e entries) Size() uint64 { return uint64(len(e)) }

func (e entries) Entries(from, to uint64, use func(uint64, []byte) error) error {
	for index := from; index < to; index++ {
		if err := use(index, e[index]); err != nil {
			return err
		}
	}
	return nil
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// history is a ledger and its index.
type history struct {
	genesis *ledger.Genesis
	id      ledger.LedgerID
	log     entries
}

func (h history) open(tb testing.TB, dir string) *Index {
	x, err := Open(Config{Dir: dir, Genesis: h.genesis, Ledger: h.id}, h.log)
	must(tb, err)
	tb.Cleanup(func() { must(tb, x.Close()) })
	return x
}

func (h history) read(tb testing.TB, x *Index, size uint64, use func(*View)) {
	for x.Size() < size {
		must(tb, x.Advance(tb.Context(), h.log))
	}
	must(tb, x.Read(tb.Context(), h.log, size, func(v *View) error { use(v); return nil }))
}

// graph replays the log in memory. Every history here has its activations before its first item.
func (h history) graph(tb testing.TB) *provenance.Graph {
	state := rules.NewMemory()
	state.Write(rules.Genesis(h.genesis))
	b := provenance.NewBuilder(h.id, h.genesis)
	for _, raw := range h.log[1:] {
		entry, err := ledger.DecodeEntry(raw)
		must(tb, err)
		s := rules.NewSequencer(h.id, ledger.RulesVersion1, state, ledger.Head{Size: entry.Index, LastLeaf: entry.Prev, RecordedAt: entry.RecordedAt})
		if entry.Kind.HasEvent() {
			event, _ := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
			s.Append(ledger.Submission{{VerifiedEvent: ledger.VerifiedEvent{Event: event}}}, entry.RecordedAt)
			state.Record(event.ID, entry.Index)
			must(tb, b.Apply(provenance.Applied{Event: event, Index: entry.Index, RecordedAt: entry.RecordedAt, Changes: s.Changes()}))
		} else {
			s.Redo(h.genesis, entry, nil)
		}
		state.Write(s.Changes())
	}
	g, err := b.Graph(provenance.Reading{Size: h.log.Size(), Whole: true})
	must(tb, err)
	return g
}

// histories are random ones under rules versions 1 and 3.
func histories(t *testing.T, use func(*testing.T, history)) {
	eventful := play.Mix{
		Register: 6, Sales: 8, Lending: 2, Parts: 8, Outside: 1, Splits: 6, Merges: 4, Cuts: 4, Melts: 6, Pieces: 10, Scales: 2, Papers: 24, Incidents: 3,
	}
	for n := range suitetest.Size[uint64](2, 4) {
		seed := 12 + n
		t.Run(fmt.Sprint("disputed reports ", seed), func(t *testing.T) { use(t, disputedReports(t, seed)) })
	}
	// The seeds take turns among three kinds of history.
	for seed := range suitetest.Size[uint64](3, 12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if seed%3 == 0 {
				h := provenancetest.NewHistory(t, seed)
				h.Steps(100)
				h.Recall(&custodyv1.Recall{Producer: "NORTH mining"})
				h.Do(h.Associations[0], &custodyv1.AccreditRevoke{Party: h.Issuer.ID[:], ForCause: true})
				h.Steps(40)
				use(t, history{h.Genesis, h.ID, h.Entries()})
				return
			}
			l, mix := ledgertest.New(t, 2), eventful
			if seed%3 == 2 {
				l = ledgertest.New(t, 2, ledgertest.OnVersion3)
				mix.Jewelry, mix.Issuers = 10, 12
			}
			cast, _ := l.Cast(seed)
			w := play.New(cast, play.Options{Seed: seed, Mix: mix, StepMs: 1000})
			for range 700 {
				w.Next()
			}
			use(t, history{w.Ledger.Genesis, w.Ledger.ID, w.Ledger.Entries})
		})
	}
}

// walk finds the advisories that rest on documents and recalls by searching the whole log for each item. It takes
// the findings of documents from package provenance, and shares only the comparison of names with the index.
type walk struct {
	*provenance.Graph
	found map[raised]advisory.Scope
}

type raised struct {
	kind  advisory.Kind
	event ledger.EventID
}

func (w *walk) raise(kind advisory.Kind, e *provenance.Event, scope advisory.Scope) {
	if e == nil || slices.ContainsFunc(w.Events, func(d *provenance.Event) bool {
		body, ok := d.Body.(*custodyv1.Dismiss)
		return ok && ledger.EventID(body.Event) == e.ID
	}) {
		return
	}
	if before, ok := w.found[raised{kind, e.ID}]; !ok || scope < before {
		w.found[raised{kind, e.ID}] = scope
	}
}

// accreditation returns a party's last accreditation before an entry.
func (w *walk) accreditation(party ledger.PartyID, before uint64) (last *custodyv1.Accredit) {
	for _, e := range w.Events {
		if body, ok := e.Body.(*custodyv1.Accredit); ok && e.Index < before && ledger.PartyID(body.Party) == party {
			last = body
		}
	}
	return last
}

func (w *walk) names(a *provenance.Attestation, party ledger.PartyID, at uint64) bool {
	return !a.Attest.Own && namesIssuer(a.Attest.Issuer, w.accreditation(party, at).GetName())
}

// verdict returns the last review of a copy by the issuer that it names.
func (w *walk) verdict(a *provenance.Attestation) (denial, confirmation *provenance.Event) {
	for _, e := range w.Events {
		if body, ok := e.Body.(*custodyv1.AttestReview); ok && ledger.EventID(body.Attestation) == a.ID && w.names(a, e.Party, e.Index) {
			if denial, confirmation = nil, e; body.Outcome == deny {
				denial, confirmation = e, nil
			}
		}
	}
	return denial, confirmation
}

// raiseByIssuer raises what follows from a revocation of a document's issuer, and from the fate of other filings.
// In these histories no party that a copy names is accredited twice, and one party files all that is filed twice.
func (w *walk) raiseByIssuer(a *provenance.Attestation, scope advisory.Scope) {
	denial, confirmation := w.verdict(a)
	if a.Attest.Own {
		w.raise(advisory.IssuerRevoked, a.IssuerRevoked, scope)
	}
	for _, e := range w.Events {
		if body, ok := e.Body.(*custodyv1.AccreditRevoke); ok && body.ForCause && w.names(a, ledger.PartyID(body.Party), e.Index) {
			w.raise(advisory.IssuerRevoked, e, scope)
			confirmation = nil
		}
	}
	if a.Withdrawn != nil || denial != nil {
		return
	}
	denied := false
	for _, item := range w.Items {
		for _, other := range item.Attestations {
			sameFile := slices.Equal(other.Attest.DocumentSha256, a.Attest.DocumentSha256)
			if e := other.Withdrawn; sameFile && e != nil && w.Parties[e.Party].Association && withdrawals[other.Reason] == advisory.Forged {
				w.raise(advisory.Withdrawn, a.Event, scope)
				return
			}
			if other.Index < a.Index && confirmation == nil && (sameFile || other.Attest.Number == a.Attest.Number) {
				e, _ := w.verdict(other)
				denied = denied || e != nil && w.names(a, e.Party, e.Index)
			}
		}
	}
	if denied {
		w.raise(advisory.Denied, a.Event, scope)
	}
}

// around returns the piece that an item was set in after an entry, or the zero id.
func around(item *provenance.Item, at uint64) (piece ledger.ItemID) {
	for _, span := range item.Spans {
		if span.From.Index <= at {
			piece = span.Within
		}
	}
	return piece
}

func (w *walk) within(item *provenance.Item, piece ledger.ItemID, at uint64) bool {
	outer := around(item, at)
	return item.ID == piece || outer != (ledger.ItemID{}) && w.within(w.Item(outer), piece, at)
}

func parcelOf(item *provenance.Item) *provenance.Item {
	change, transformed := item.MadeBy.Body.(*custodyv1.Transform)
	if len(item.MadeBy.Named) == 0 || transformed && change.Process != custodyv1.Process_PROCESS_SPLIT {
		return item
	}
	return parcelOf(item.MadeBy.Named[0])
}

func namesOf(m rules.Matter) (names []string) {
	for _, c := range m.Origin {
		names = append(names, c.Producer, c.Refiner)
	}
	return names
}

func (w *walk) visit(item *provenance.Item, at uint64, line uint32, late bool, scope advisory.Scope, left []string) {
	var names []string
	var files [][]byte
	change, _ := item.MadeBy.Body.(*custodyv1.Transform)
	melted := change.GetProcess() == custodyv1.Process_PROCESS_MELT || change.GetProcess() == custodyv1.Process_PROCESS_REFINE
	if _, registered := item.MadeBy.Body.(*custodyv1.ItemRegister); registered || melted {
		names = namesOf(item.Created)
	}
	for i, l := range item.Matter.Bill {
		if _, parted := item.MadeBy.Body.(*custodyv1.Accept); (line == 0 || int(line) == i+1) && (!parted || i >= len(item.Created.Bill)) {
			names = append(names, namesOf(l)...)
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(left, name) })
	for _, other := range w.Items {
		for _, a := range other.Attestations {
			if a.Unconfirmed || a.Attest.BillLine != 0 && line != 0 && a.Attest.BillLine != line {
				continue
			}
			denial, _ := w.verdict(a)
			heard := *a
			heard.Denied = denial
			contrary := heard.FindsOtherNature() || a.Contradicts() && a.Withdrawn == nil && denial == nil
			if contrary && parcelOf(other) == item {
				w.raise(advisory.Contrary, a.Event, max(scope, advisory.Related))
			}
			if about := other == item || a.Attest.BillLine == 0 && w.within(item, other.ID, a.Index); !about || a.Index > at && !late {
				continue
			}
			if contrary {
				w.raise(advisory.Contrary, a.Event, scope)
			}
			w.raise(advisory.Withdrawn, a.Withdrawn, scope)
			w.raise(advisory.Denied, denial, scope)
			w.raiseByIssuer(a, scope)
			names, files = append(names, a.Attest.Producer, a.Attest.Refiner), append(files, a.Attest.DocumentSha256)
		}
		if line == 0 && around(other, at) == item.ID {
			w.visit(other, at, 0, late, scope, left)
		}
	}
	for _, e := range w.Events {
		r, ok := e.Body.(*custodyv1.Recall)
		if ok && (len(r.Item) > 0 && w.within(item, ledger.ItemID(r.Item), e.Index) ||
			slices.ContainsFunc(files, func(file []byte) bool { return slices.Equal(file, r.DocumentSha256) }) ||
			r.Producer != "" && slices.ContainsFunc(names, func(name string) bool { return advisory.SameProducer(name, r.Producer) })) {
			w.raise(advisory.Recalled, e, scope)
		}
	}
	switch change.GetProcess() {
	case custodyv1.Process_PROCESS_ASSEMBLE:
		return
	case custodyv1.Process_PROCESS_MELT, custodyv1.Process_PROCESS_REFINE:
		scope = advisory.BehindMelt
	case custodyv1.Process_PROCESS_DISASSEMBLE:
		line = change.Outputs[item.Position].BillLine
	}
	for _, in := range item.Inputs {
		if in.By != item.MadeBy {
			continue
		}
		if change != nil && len(change.Outputs[item.Position].Allocation) > 0 {
			left = slices.Concat(left, slices.DeleteFunc(namesOf(in.Item.Matter), func(name string) bool { return slices.Contains(namesOf(item.Created), name) }))
		}
		w.visit(in.Item, in.By.Index, line, in.Item.EndedBy == in.By, scope, left)
	}
}

// line is what the walk and the index are compared by.
type line struct {
	kind   advisory.Kind
	scope  advisory.Scope
	handle advisory.Handle // scope Own only
}

func naive(g *provenance.Graph, item *provenance.Item) map[line]bool {
	w := &walk{g, map[raised]advisory.Scope{}}
	w.visit(item, item.LastIndex, 0, true, advisory.Own, nil)
	lines := map[line]bool{}
	for r, scope := range w.found {
		l := line{kind: r.kind, scope: scope}
		if scope == advisory.Own {
			l.handle = advisory.HandleOf(item.ID, r.event)
		}
		lines[l] = true
	}
	for l := range lines {
		if l.scope == advisory.Own {
			delete(lines, line{kind: l.kind, scope: advisory.Related})
		}
	}
	return lines
}

// unflagged makes a view read the lineage of every item.
type unflagged struct{ store.Table }

func (u unflagged) Get(key []byte) ([]byte, error) {
	if key[0] == keyFlag {
		return []byte{}, nil
	}
	return u.Table.Get(key)
}

func TestTheIndexEqualsAWalkOfTheLog(t *testing.T) {
	suitetest.NeedLong(t)
	met := map[line]bool{}
	histories(t, func(t *testing.T, h history) {
		g := h.graph(t)
		h.read(t, h.open(t, ""), h.log.Size(), func(v *View) {
			thorough := newView(t.Context(), unflagged{v.table}, v.size, nil)
			for _, item := range g.Items {
				list, _ := v.Advisories(item.ID, item.LastIndex)
				if all, _ := thorough.Advisories(item.ID, item.LastIndex); !slices.Equal(list, all) {
					t.Fatalf("item %s: the flag hides some of %v", item.ID, all)
				}
				got := map[line]bool{}
				for _, a := range list {
					l := line{kind: a.Kind, scope: a.Scope}
					if met[l] = true; a.Red() {
						l.handle = a.Handle
					}
					if a.Kind != advisory.StolenNumber && a.Kind != advisory.Reused {
						got[l] = true
					}
				}
				if want := naive(g, item); !maps.Equal(got, want) {
					t.Fatalf("item %s of entry %d (%T):\nindex %v\nwalk  %v", item.ID, item.Registered, item.MadeBy.Body, got, want)
				}
				if _, err := advisory.ParseList(advisory.List{Version: advisory.Version, Size: 1, Advisories: list}.Payload()); err != nil {
					t.Fatal(err)
				}
			}
		})
	})
	for _, l := range []line{
		{kind: advisory.Withdrawn, scope: advisory.Own}, {kind: advisory.Denied, scope: advisory.Own}, {kind: advisory.Contrary, scope: advisory.Own},
		{kind: advisory.IssuerRevoked, scope: advisory.Own}, {kind: advisory.Recalled, scope: advisory.Own},
		{kind: advisory.Contrary, scope: advisory.Related}, {kind: advisory.Withdrawn, scope: advisory.BehindMelt},
	} {
		if !met[l] {
			t.Errorf("no history has %s with scope %s", l.kind, l.scope)
		}
	}
}

// Nodes index at their own pace, and must still sign the same bytes.
func TestAViewDoesNotDependOnLaterEntries(t *testing.T) {
	histories(t, func(t *testing.T, h history) {
		earlier := history{h.genesis, h.id, h.log[:len(h.log)*2/3]}
		ahead := h.open(t, "")
		h.read(t, ahead, h.log.Size(), func(*View) {})
		earlier.read(t, earlier.open(t, ""), earlier.log.Size(), func(exact *View) {
			h.read(t, ahead, exact.size, func(v *View) {
				for _, item := range earlier.graph(t).Items {
					want, _ := exact.Advisories(item.ID, item.LastIndex)
					if got, _ := v.Advisories(item.ID, item.LastIndex); !slices.Equal(got, want) {
						t.Fatalf("item %s: %v, expected %v", item.ID, got, want)
					}
				}
			})
		})
	})
}

func TestASaleRemovesNoAdvisory(t *testing.T) {
	checked := 0
	histories(t, func(t *testing.T, h history) {
		x := h.open(t, "")
		for _, e := range h.graph(t).Events {
			switch e.Body.(type) {
			case *custodyv1.Accept, *custodyv1.Release:
			default:
				continue
			}
			var before []Cause
			var list []advisory.Advisory
			h.read(t, x, e.Index, func(v *View) { list, before = v.Advisories(e.Named[0].ID, e.Index-1) })
			h.read(t, x, e.Index+1, func(v *View) {
				for _, item := range e.Touches() {
					now, after := v.Advisories(item, e.Index)
					for _, c := range before {
						if checked++; len(now) < len(list) || !slices.ContainsFunc(after, func(a Cause) bool { return a.Event == c.Event }) {
							t.Fatalf("entry %d: %v became %v", e.Index, list, now)
						}
					}
				}
			})
		}
	})
	if checked == 0 {
		t.Error("no goods with advisories were sold")
	}
}
