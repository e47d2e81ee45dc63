package advisories

import (
	"cmp"
	"context"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/node/store"
)

const (
	// detailMax is the length of the longest detail in a list. Only a long list of countries is cut.
	detailMax = 254
	// memoMax bounds each of a view's caches.
	memoMax = 1 << 16
	// strangersMax bounds the documents of strangers that are looked at for one item.
	strangersMax = 256
)

// View is the index at one size of the ledger. It is not safe for concurrent use.
type View struct {
	*tables
	ctx        context.Context
	traces     *traceCache
	isSelfKept bool

	edition provenance.Edition // zero for the view of signed lists
	newest  *View              // see For

	flags    memo[ledger.ItemID, bool]
	news     memo[goods, []news]
	inputs   memo[inputs, []news]
	local    memo[ledger.ItemID, []news]
	standing memo[uint64, standing]
	claims   memo[topic, []claim]
	statuses memo[ledger.ItemID, []statusChange]

	reviews        memo[uint64, reviewed]
	discredits     memo[topic, []discredit]
	proofs         memo[topic, []proof]
	revisions      memo[ledger.ItemID, []revision]
	everRevised    memo[ledger.ItemID, []revision] // with the undone ones
	siblingLines   memo[uint64, lineSet]
	revocationList memo[struct{}, []revocation]
	predecessors   memo[ledger.ItemID, []provenance.Predecessor]
	challenged     memo[claimID, bool]
	marked         memo[ledger.ItemID, bool]
	bornTraded     memo[ledger.ItemID, bool]
	hearsay        memo[uint64, bool]

	drops        memo[numberClaim, uint64]
	keptClaims   memo[topic, map[ledger.ItemID][]claim]
	numberLists  memo[ledger.ItemID, []numberList]
	weighings    memo[ledger.ItemID, []weighing]
	claimWeights memo[numberClaim, []uint64]
}

func newView(ctx context.Context, table store.Table, size uint64, traces *traceCache) *View {
	return &View{tables: &tables{table: table, size: size}, ctx: ctx, traces: traces}
}

// For returns the view whose lists feed the summaries of an edition. The view that [Index.Read] provides has the lists
// that nodes sign, which also feed editions 1 to 3. Call For on that view. Both views share their first error.
func (v *View) For(edition provenance.Edition) *View {
	if edition < provenance.Edition4 {
		return v
	}
	if v.newest == nil {
		v.newest = &View{tables: v.tables, ctx: v.ctx, traces: v.traces, isSelfKept: v.isSelfKept, edition: provenance.Edition4}
	}
	return v.newest
}

func (v *View) flagged(item ledger.ItemID) bool { return v.flags.get(item, v.tables.flagged) }

// memo caches the results of a function.
type memo[K comparable, V any] map[K]V

func (m *memo[K, V]) get(key K, compute func(K) V) V {
	value, ok := (*m)[key]
	if !ok {
		value = compute(key)
		if *m == nil || len(*m) >= memoMax {
			*m = memo[K, V]{}
		}
		(*m)[key] = value
	}
	return value
}

// news is an advisory on its way from its cause to an item.
type news struct {
	finding
	kind  advisory.Kind
	scope advisory.Scope
	cause cause

	filed    uint64         // the entry that tied it to the goods
	line     uint32         // of their bill; 0 for all of them
	always   bool           // it reaches goods that were parted off before that entry
	known    bool           // that entry is in the history of the item asked about
	document ledger.EventID // zero if it is about none
	recorded string         // the name, if it rests on a producer of the record
	unnamed  bool           // that name is from a later restatement, which the reader may not see

	isVouched bool // it is a finding whose document is issuer-confirmed; only edition 4 says so
}

// isConfirmedInParcel reports whether news is an issuer's finding on related goods. Such news has limits of its own, so
// that no unchecked copy can crowd it out.
func (n news) isConfirmedInParcel() bool { return n.isVouched && n.scope == advisory.Related }

// newsCounts counts news by all that has a limit of its own.
type newsCounts struct {
	byScopeAndKind [advisory.BehindMelt + 1][advisory.Reused + 1]int
	confirmed      int
}

func (c *newsCounts) of(n news) *int {
	if n.isConfirmedInParcel() {
		return &c.confirmed
	}
	return &c.byScopeAndKind[n.scope][n.kind]
}

// goods is an item as it was after an entry.
type goods struct {
	item ledger.ItemID
	at   uint64
	selection
	late bool // what was said of the item after that entry is about these goods too
}

// inputs are those of a change, or some bill lines of them.
type inputs struct {
	index uint64
	selection
}

// Cause is the event behind an advisory.
type Cause struct {
	Handle advisory.Handle
	Index  uint64
	Event  ledger.EventID
	Item   ledger.ItemID // that the event is about; zero if none
}

// Advisories returns what speaks against an item as it was after an entry, in the order of a signed list.
func (v *View) Advisories(item ledger.ItemID, cutOff uint64) ([]advisory.Advisory, []Cause) {
	return present(item, v.newsOf(goods{item: item, at: cutOff, selection: everything, late: true}))
}

// Unconfirmed returns the findings and withdrawals of documents that strangers filed on an item or its present parts,
// and the denials of copies by parties that those do not name.
func (v *View) Unconfirmed(item ledger.ItemID) ([]advisory.Advisory, []Cause) {
	var found []news
	for open := []ledger.ItemID{item}; len(open) > 0; open = open[1:] {
		if !v.flagged(open[0]) {
			continue
		}
		for _, f := range all[fact](v.tables, key(keyStranger, open[0][:]), strangersMax) {
			found = append(found, v.unconfirmedNews(f.Index)...)
		}
		for part := range v.parts(open[0], v.size) {
			open = append(open, part)
		}
	}
	return present(item, merge(found))
}

// unconfirmedNews returns what does not count yet of the document at an entry.
func (v *View) unconfirmedNews(index uint64) []news {
	s := v.standingOf(index)
	found := slices.Clone(s.doubts)
	if !s.counts {
		found = append(found, v.dropLate(index, slices.Clone(s.news))...)
	}
	for i := range found {
		found[i].known = true
	}
	return found
}

// Flagged visits the items that may have advisories, until use returns false. They may be newer than the view.
func (v *View) Flagged(use func(ledger.ItemID) bool) {
	v.fail(v.table.Scan([]byte{keyFlag}, func(key, _ []byte) (bool, error) {
		if len(key) != 1+len(ledger.ItemID{}) {
			return false, errDamaged
		}
		return use(ledger.ItemID(key[1:])) && v.err == nil, v.ctx.Err()
	}))
}

func (v *View) newsOf(g goods) []news {
	if !v.flagged(g.item) {
		return nil
	}
	return v.news.get(g, func(g goods) []news {
		v.fail(v.ctx.Err())
		found, first := v.selectedNews(g)
		if b := v.birth(g.item); b.Index != 0 {
			from := selection{first, g.whole}
			if b.Line != 0 {
				from = selection{lines: oneLine(b.Line)}
			}
			for _, n := range v.inputs.get(inputs{b.Index, from}, v.newsOfInputs) {
				if !slices.Contains(b.Left, n.recorded) {
					found = append(found, n)
				}
			}
		}
		if g.whole {
			for part := range v.parts(g.item, g.at) {
				found = append(found, v.newsOf(goods{item: part, at: g.at, selection: everything, late: g.late})...)
			}
		}
		return merge(found)
	})
}

// selectedNews returns the local news that is about the goods, and their lines as the item first numbered them.
func (v *View) selectedNews(g goods) (found []news, first lineSet) {
	numbered := g.at
	if !g.whole { // that entry took the lines off
		numbered--
	}
	first = v.rewind(g.item, g.lines, numbered).to(0)
	lines := v.rewind(g.item, g.lines, numbered)
	for _, n := range slices.Backward(v.local.get(g.item, v.localNews)) {
		n.known = n.filed <= g.at
		switch {
		case !n.known && !g.late && !n.always:
			continue
		case n.line == 0:
		case n.scope == advisory.Related:
			if !g.whole && !first.overlaps(v.siblingLines.get(n.filed, v.parcelLines)) {
				continue
			}
		case lines.to(n.filed).has(n.line):
		case g.whole:
			n.scope = advisory.Related
		default:
			continue
		}
		if n.recorded != "" && !n.known && v.restatedBetween(g.item, g.at, n.filed) {
			n.unnamed = true
			n.Detail = "item"
		}
		found = append(found, n)
	}
	slices.Reverse(found)
	return found, first
}

// restatedBetween reports whether an item has a restatement, even an undone one, after one entry and up to another.
func (v *View) restatedBetween(item ledger.ItemID, after, upTo uint64) bool {
	revisions := v.everRevised.get(item, func(item ledger.ItemID) []revision {
		return all[revision](v.tables, key(keyRevision, item[:]), 0)
	})
	return slices.ContainsFunc(revisions, func(r revision) bool {
		return r.Kind != 0 && !r.isUndo() && after < r.Index && r.Index <= upTo
	})
}

func (v *View) newsOfInputs(in inputs) (found []news) {
	c := v.change(in.index)
	for _, item := range c.Inputs {
		for _, n := range v.newsOf(goods{item: item, at: in.index, selection: in.selection, late: c.Ends}) {
			if c.Melts {
				n.scope = advisory.BehindMelt
			}
			found = append(found, n)
		}
	}
	return merge(found)
}

// localNews returns what the facts of one item say against it, in the order of their entries.
func (v *View) localNews(item ledger.ItemID) (found []news) {
	var claims []fact
	for _, f := range all[fact](v.tables, key(keyFact, item[:]), 0) {
		v.fail(v.ctx.Err())
		from := len(found)
		switch f.Kind {
		case filed, sibling:
			found = append(found, v.documentNews(f)...)
		case sourced:
			for _, n := range v.recalls(producerTopics(f.Detail)...) {
				n.recorded = f.Detail
				found = append(found, n)
			}
		case recalled:
			if !v.dismissed(f.Cause.Event, 0) {
				found = append(found, news{finding: f.finding, kind: advisory.Recalled, scope: advisory.Own, cause: f.Cause, always: true})
			}
		case claimed:
			// Only the item's first claim that stands is judged, so that one ruling settles the matter.
			if v.stands(f.Claim) && !v.repeatsClaim(item, f, claims) {
				claims = append(claims, f)
				found = append(found, v.claimNews(f.Claim)...)
			}
		}
		for i := from; i < len(found); i++ {
			found[i].filed, found[i].line = f.Index, f.Line
		}
	}
	return found
}

// dismissed reports whether associations dismissed an event after an entry.
func (t *tables) dismissed(event ledger.EventID, after uint64) (found bool) {
	t.scan(key(keyDismissal, event[:]), func(index uint64, _, _ []byte) bool {
		found = index > after
		return !found
	})
	return found
}

// merge keeps each piece of news once, at its closest scope, and of each kind and scope no more than a list can
// need. The result is ordered by cause.
func merge(found []news) []news {
	identity := func(a, b news) int {
		return cmp.Or(cmp.Compare(a.cause.Index, b.cause.Index), cmp.Compare(a.kind, b.kind), cmp.Compare(a.Finding, b.Finding),
			cmp.Compare(a.Detail, b.Detail), slices.Compare(a.document[:], b.document[:]), cmp.Compare(a.recorded, b.recorded))
	}
	unknown := func(n news) int {
		if n.known {
			return 0
		}
		return 1
	}
	slices.SortFunc(found, func(a, b news) int {
		return cmp.Or(identity(a, b), cmp.Compare(a.scope, b.scope), cmp.Compare(unknown(a), unknown(b)))
	})
	found = slices.CompactFunc(found, func(a, b news) bool { return identity(a, b) == 0 })
	var counts newsCounts
	return slices.DeleteFunc(found, func(n news) bool {
		count := counts.of(n)
		*count++
		return *count > 2*advisory.PerKindMax
	})
}

// coveredBy reports whether closer news makes this one's line needless: the same event, or, for related goods, any
// of its kind against the goods themselves.
// A recall with its name also covers the same recall without.
func (n news) coveredBy(closer news) bool {
	if n.unnamed && !closer.unnamed && closer.cause == n.cause && closer.scope == n.scope {
		return true
	}
	return closer.scope < n.scope && closer.kind == n.kind && (closer.cause == n.cause || n.scope == advisory.Related)
}

// present turns merged news into the advisories of an item, without anything that tells of later trade.
func present(item ledger.ItemID, found []news) (list []advisory.Advisory, causes []Cause) {
	var counts newsCounts
	for _, n := range found {
		a := advisory.Advisory{
			Kind: n.kind, Scope: n.scope, Finding: n.Finding, Detail: n.Detail[:min(len(n.Detail), detailMax)],
			Handle: advisory.HandleOf(item, n.cause.Event), Confirmed: n.isConfirmedInParcel(),
		}
		if n.unnamed { // whoever knows the id of the recall could recognize its handle
			a.Handle = advisory.HandleOf(item, ledger.EventID{})
		}
		if n.known && a.Red() {
			a.Document = n.document
		} else if n.kind == advisory.StolenNumber || n.kind == advisory.Reused {
			a.Detail = ""
		}
		count := counts.of(n)
		switch {
		case a.Red() && (*count == advisory.PerKindMax || slices.Contains(list, a)), !a.Red() && *count == 1:
		case slices.ContainsFunc(found, n.coveredBy):
		default:
			*count++
			list = append(list, a)
			causes = append(causes, Cause{a.Handle, n.cause.Index, n.cause.Event, n.cause.Item})
		}
	}
	slices.SortFunc(list, advisory.Compare)
	return list, slices.Compact(causes)
}
