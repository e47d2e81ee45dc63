package report

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// New makes the report of items of a graph, or of its subjects if none are given, followed by Options.Summarized.
// Time and memory are in proportion to the graph for each item.
func New(g *provenance.Graph, options Options, items ...*provenance.Item) *Report {
	if len(items) == 0 {
		items = g.Subjects
	}
	b := &builder{
		graph: g, names: telling.Names{Parties: options.Names, Graph: g, InWords: options.InWords}, pieces: options.Pieces,
		named: map[ledger.PartyID]bool{}, upstream: provenance.Upstream(items...), precision: precision{scale: options.InWords},
		holdings: options.Holdings, mayEndEarly: !g.Whole,
	}
	var all []goods
	for _, item := range items {
		all = append(all, goodsOfEntries(item, options.Summaries.Of(item)))
	}
	for _, seen := range options.Summarized {
		all = append(all, goodsOfSummary(seen))
	}
	r := &Report{
		Format: Format, Title: cmp.Or(options.Title, b.title(all)), Ledger: g.Ledger.String(), LedgerName: g.Name, Size: g.Size, Time: g.Time,
		Stated: len(all) > 0, Upstream: len(b.upstream) + len(options.Summarized), letterhead: options.Letterhead,
		itemNames: map[string]string{}, Concerns: telling.ItemConcerns{}, since: slices.Clone(options.Since),
	}
	for _, item := range b.upstream {
		r.itemNames[item.ID.String()] = b.ancestorName(item)
	}

	// Each item by itself.
	var parts []summary.Part
	lacksLateNews := false
	for _, item := range all {
		if item.isRestated {
			r.noteRestated(item.id)
		}
		parts = append(parts, item.facts.Parts...)
		lacksLateNews = lacksLateNews || item.facts.LacksLateNews()
		r.itemNames[item.id.String()] = b.what(item)
		r.Items = append(r.Items, b.item(item))
		r.Concerns.AddIn(item.id.String(), item.concerns, item.concerns.Concerns.Public())
		r.Flags = append(r.Flags, flagsOf(item.id, item.concerns)...)
		r.Stated = r.Stated && (item.entries != nil && item.entries.Stated || item.seen != nil && item.seen.IsCurrent)
	}
	r.Flags = slices.Concat(r.since, r.Flags)

	// All items together.
	r.Weakest, r.Coverage = weakest(parts), b.coverage(parts)
	r.Totals = b.totals(all, parts)
	r.Begins = b.begins()
	r.Changes = b.changes()
	r.pearls = slices.ContainsFunc(parts, func(p summary.Part) bool { return p.Matter.Material == custodyv1.Material_MATERIAL_PEARL })
	r.Unknown = b.unknown(parts, r.Begins)
	r.Parties = b.parties()

	// What the report rests on.
	r.Notice = selfkept.NoticeOf(g.Name)
	r.NotShown = notShown(r.Stated, options.Bundle != nil, unstated(items))
	if lacksLateNews {
		r.NotShown = append(r.NotShown, "What earlier owners learned after the goods had left them, such as an origin.")
	}
	if len(options.Summarized) > 0 {
		r.NotShown = append(r.NotShown, fmt.Sprintf(confidentialFormat, telling.Count(len(options.Summarized), "item")))
	}
	if options.Bundle != nil {
		sum := sha256.Sum256(options.Bundle)
		r.Bundle = &Bundle{SHA256: hex.EncodeToString(sum[:]), Bytes: len(options.Bundle)}
		if options.Attach {
			r.attached = options.Bundle
		}
	}
	return r
}

const confidentialFormat = "The earlier history of %s, because other businesses' trade is confidential. The facts on such goods are " +
	"from their signed summary, which 'custody bundle ITEM --summary' saves as proof. One node says who holds and owns them."

// unstated counts the items upstream of which more may have been said.
func unstated(items []*provenance.Item) int {
	unchecked := slices.DeleteFunc(slices.Clone(items), (*provenance.Item).UpstreamChecked)
	return len(slices.DeleteFunc(provenance.Upstream(unchecked...), func(i *provenance.Item) bool { return i.Stated }))
}

// what names an item that was asked about.
func (b *builder) what(g goods) string {
	if b.names.InWords {
		return telling.NameOf(g.facts, b.pieces[g.id])
	}
	return telling.Goods(g.facts.Matter)
}

// ancestorName names an item that the goods were made of.
func (b *builder) ancestorName(i *provenance.Item) string {
	if b.names.InWords {
		return telling.Name(i, b.pieces[i.ID])
	}
	return telling.Goods(i.Matter)
}

func (b *builder) title(all []goods) string {
	if len(all) != 1 {
		return fmt.Sprintf("shipment of %d items", len(all))
	}
	if b.names.InWords {
		return b.what(all[0])
	}
	m := all[0].facts.Matter
	return fmt.Sprintf("%s, %s", telling.Goods(m), telling.GoodsWeight(m.Mass, m.Material))
}

// builder carries what the parts of a report share.
type builder struct {
	precision
	graph    *provenance.Graph
	names    telling.Names
	pieces   map[ledger.ItemID]string
	upstream []*provenance.Item
	named    map[ledger.PartyID]bool
	holdings map[ledger.ItemID]Holding

	mayEndEarly bool // an item without a statement may have later entries
}

// name writes who it is and lists it among the parties.
func (b *builder) name(id ledger.PartyID) string {
	b.named[id] = true
	return b.names.Party(id)
}

func (b *builder) who(h rules.Holder) string {
	if h.Is(ledger.PartyID{}) { // a node leaves out whom the reader may not learn of
		return "another business"
	}
	if h.Outside == nil {
		b.named[h.Party] = true
	} else {
		b.named[h.Outside.ReleasedBy] = true
	}
	return b.names.Holder(h)
}

// item describes goods by their summary, and adds what their entries say of parties and documents.
func (b *builder) item(g goods) Item {
	s, m := g.facts, g.facts.Matter
	r := Item{
		Item: g.id.String(), What: b.what(g) + telling.NatureMark(s.Parts...), Status: b.status(g), Form: vocabulary.Word(m.Form),
		Material: telling.Declared(m.Material), Stage: telling.Declared(m.Stage), Model: telling.Declared(m.Model),
		Mass: b.mass(m.Mass, m.Material), Count: m.Count, HSCode: s.HSCode, HSWords: vocabulary.HSWords(s.HSCode),
		Weakest: weakest(s.Parts), Coverage: b.coverage(s.Parts), Route: s.Route(), OriginNotes: telling.OriginNotesOf(s),
		Treatments: treatments(m.Treatments), Described: described(s.Description), treated: telling.Treatments(s),
		Notices: telling.Sentences(telling.ConcernsOf(s).Filter(func(c summary.Concern) bool { return c.Scope != "" })),
	}
	r.Mass.Basis = telling.Declared(m.Basis)
	if m.Form != custodyv1.Form_FORM_PIECE {
		r.Treatments, r.Described = treatments(s.Parts[0].Treatments()), described(s.Parts[0].Description)
	}
	if m.Nature != 0 {
		r.Nature = vocabulary.Value(m.Nature)
	}
	if m.Count > 0 {
		r.CountBasis = vocabulary.Word(m.CountBasis)
	}
	for _, id := range s.Numbers {
		r.OutsideIDs = append(r.OutsideIDs, Number{Kind: vocabulary.Word(id.Kind), Issuer: id.Issuer, Number: id.Number})
	}
	for index := range s.Parts {
		r.Parts = append(r.Parts, b.part(g, index))
	}
	b.addHolding(&r, g)
	if g.entries == nil {
		b.addSummarizedHistory(&r, g.seen)
		return r
	}
	if !g.isRestated {
		addParticulars(&r, g)
	}
	b.addHistory(&r, g)
	return r
}

// addParticulars adds the values of the record that a summary does not have.
func addParticulars(r *Item, g goods) {
	i := g.entries
	r.ProcessedIn, r.CustomsOrigin, r.ExportedFrom = i.ProcessedIn, i.CustomsOrigin, i.ExportedFrom
	r.Gradings = telling.Gradings(i)
	for _, id := range i.OutsideIDs {
		if id.Struck != nil {
			r.OutsideIDs = append(r.OutsideIDs, Number{Kind: vocabulary.Word(id.Kind), Issuer: id.Issuer, Number: id.Number, Struck: true})
		}
	}
	for _, c := range i.Claims {
		r.Claims = append(r.Claims, Claim{Claim: vocabulary.Word(c.Claim), Evidence: telling.Level(c.Level), Disputed: c.Disputed, Papers: indexes(c.Papers())})
	}
	if i.Declared.GetDeclared() != "" {
		r.Mass.Declared = i.Declared.Declared + " " + vocabulary.UnitWord(i.Declared.Unit)
	}
	if i.Fineness > 0 {
		r.Described = append(r.Described, Field{"fineness", fmt.Sprintf("%d.%d", i.Fineness/10, i.Fineness%10)})
	}
}

// addHistory adds who had the goods, and who filed or changed what.
func (b *builder) addHistory(r *Item, g goods) {
	i := g.entries
	r.Contested = i.Contested
	r.Papers = b.papers(i, i.Parts())
	r.Holders = b.holders(i)
	r.Gaps = b.gaps(i)
	r.Open = b.open(i)
	r.Corrections = b.names.Corrections(i)
	r.UpstreamChecked = i.UpstreamChecked() || g.facts.LateNews
	if last := len(r.Holders) - 1; last >= 0 && PieceIsUnknown(i) {
		isUnchanged := r.Holders[last].Holder == r.Held && r.Holders[last].Owner == r.Owned[0].Owner
		r.Holders[last].EndUnknown = !isUnchanged
	}
}

// addSummarizedHistory is addHistory without a graph. Earlier owners and documents have no names there.
func (b *builder) addSummarizedHistory(r *Item, seen *Summarized) {
	s := seen.Summary
	r.Summarized, r.UpstreamChecked = true, true
	r.Holders = []Holder{}
	r.Contested = s.Concerns.Has(summary.NumberContested)
	r.Gradings = slices.Concat(telling.GradingsOf(s), telling.Opinions(s))
	r.Corrections = b.names.CorrectionsOf(s)
	addOnce := func(list *[]string, text string) {
		if !slices.Contains(*list, text) {
			*list = append(*list, text)
		}
	}
	for _, part := range s.Parts {
		for _, chain := range part.Chains {
			addOnce(&r.Chains, telling.Chain(chain))
		}
		for _, d := range part.Documents {
			addOnce(&r.Documents, telling.DocumentNameOf(d))
		}
		for _, code := range part.Gaps {
			if gap := (Gap{Item: r.Item, Kind: code, Text: telling.Gap(code)}); !slices.Contains(r.Gaps, gap) {
				r.Gaps = append(r.Gaps, gap)
			}
		}
	}
	for _, entry := range seen.Entries {
		entry.Party = b.name(entry.By)
		r.Entries = append(r.Entries, entry)
	}
}

func (b *builder) status(g goods) string {
	var within ledger.ItemID
	if g.entries != nil {
		within = g.entries.Within
	} else {
		within = g.seen.Holding.Within
	}
	if b.names.InWords && within != (ledger.ItemID{}) {
		return "set in a piece"
	}
	return status(g.facts.Status, within)
}

func status(s rules.Status, within ledger.ItemID) string {
	switch {
	case s == rules.Voided:
		return "registration taken back"
	case s == rules.Consumed:
		return "used up by a change of matter"
	case s == rules.Destroyed:
		return "destroyed"
	case within != ledger.ItemID{}:
		return "set in " + within.String()
	}
	return "live"
}

func treatments(codes []string) []Field {
	var list []Field
	for _, code := range codes {
		text := code
		if t, ok := vocabulary.TreatmentOf(code); ok {
			text = t.Words
			if disclosure := t.Disclosure(); disclosure != "" {
				text += ": " + disclosure
			}
		}
		list = append(list, Field{Name: code, Value: text})
	}
	return list
}

func described(d *custodyv1.Description) []Field {
	var list []Field
	add := func(name, value string) {
		if value != "" {
			list = append(list, Field{name, value})
		}
	}
	add("shape", d.GetShape())
	add("species", d.GetSpecies())
	add("colour", d.GetColour())
	add("clarity", d.GetClarity())
	add("grade", telling.Grade(d))
	add("cut", d.GetCut())
	add("size", telling.Size(d, " × ", func(um uint32) string { return fmt.Sprintf("%d.%03d", um/1000, um%1000) }))
	add("growth", telling.Declared(d.GetGrowth()))
	return list
}

// weakest words the level of the weakest component.
func weakest(parts []summary.Part) string { return telling.Level(provenance.Weakest(forSums(parts))) }

func (p precision) coverage(parts []summary.Part) []Coverage {
	var list []Coverage
	for _, c := range provenance.Cover(forSums(parts)) {
		unweighed := 0
		for _, count := range c.Unweighed {
			unweighed += count
		}
		list = append(list, Coverage{
			Substance: telling.Substance(c.Material, c.Metal), Micrograms: c.Micrograms, Unweighed: unweighed,
			Text: p.sum(c.Micrograms, unweighed > 0, c.Material), Weakest: telling.Level(c.Weakest()),
			Unknown: c.ByLevel[0], Stated: c.ByLevel[1], Documented: c.ByLevel[2], Examined: c.ByLevel[3], SourceMatched: c.ByLevel[4],
			material: c.Material, precision: p,
		})
	}
	return list
}

func indexes(papers []*provenance.Attestation) []uint64 {
	var list []uint64
	for _, a := range papers {
		list = append(list, a.Index)
	}
	return list
}

// papers lists the documents of an item, each with the number that its line has today.
func (b *builder) papers(i *provenance.Item, parts []provenance.Part) (list []Paper) {
	lines := map[*provenance.Attestation]uint32{}
	for _, part := range parts {
		for _, a := range part.Filed() {
			if a.Attest.BillLine != 0 {
				lines[a] = uint32(part.Line)
			}
		}
	}
	for _, a := range i.Papers() {
		p := b.paper(a)
		p.Line = cmp.Or(lines[a], p.Line)
		list = append(list, p)
	}
	return list
}

func (b *builder) paper(a *provenance.Attestation) Paper {
	t := a.Attest
	p := Paper{
		Index: a.Index, Event: a.ID.String(), Time: a.RecordedAt, Item: a.Item.ID.String(), Kind: vocabulary.Word(t.Kind), Party: b.name(a.Party),
		Issuer: t.Issuer, Country: t.Country, Number: t.Number, Issued: t.IssuedMs, Expires: t.ExpiresMs, Expired: a.Expired,
		Countries: t.Countries, Document: hex.EncodeToString(t.DocumentSha256), FoundCount: t.FoundCount,
	}
	p.About = a.About.ID.String()
	p.Line = t.BillLine
	p.Basis = a.Basis.String()
	p.Issuers = issuers(a.Issuers())
	if a.Stands() {
		p.WhoSays = telling.WhoSays(a.Word())
	}
	p.Unconfirmed = a.Unconfirmed
	p.Late = mayBeLate(a)
	p.Denied = a.Denied != nil
	p.IssuerRevoked = a.IssuerRevoked != nil
	if a.Advised != nil && a.Withdrawn == nil && !p.Denied && !p.IssuerRevoked {
		p.Advisory = b.names.Advisory(*a.Advised, a)
	}
	p.Refiner = t.Refiner
	switch {
	case t.Own:
		p.Issuer = p.Party
	case t.Issuer == "":
		p.Issuer = unnamedIssuer
	}
	if a.Finding() {
		p.Found = vocabulary.Value(t.FoundNature)
	}
	for _, c := range t.Claims {
		level := cmp.Or(a.Gives(c.Claim), c.Level) // of a document that does not stand: what it claimed
		p.Claims = append(p.Claims, vocabulary.Word(c.Claim)+": "+telling.Level(level))
	}
	if a.Withdrawn != nil {
		p.Withdrawn = vocabulary.Word(a.Reason)
	}
	return p
}

func (b *builder) holders(i *provenance.Item) []Holder {
	var list []Holder
	for _, span := range b.graph.Holders(i) {
		h := Holder{Holder: b.who(span.Custody), Owner: b.who(span.Title[0].Owner), From: span.From.RecordedAt, Index: span.From.Index, How: telling.Event(span.From)}
		if n := len(span.Title); n > 1 {
			h.Owner += fmt.Sprintf(" and %d more", n-1)
		}
		if n := len(span.Terms); n > 0 {
			h.Under = vocabulary.Word(span.Terms[n-1].Mode)
		}
		if span.To != nil {
			h.To = span.To.RecordedAt
		}
		list = append(list, h)
	}
	return list
}

// Gaps returns Item.Gaps as a report in words has them, at a fraction of the cost of New.
func Gaps(g *provenance.Graph, item *provenance.Item) []Gap {
	b := builder{graph: g, names: telling.Names{Graph: g, InWords: true}, named: map[ledger.PartyID]bool{}}
	return b.gaps(item)
}

func (b *builder) gaps(i *provenance.Item) (list []Gap) {
	for _, up := range provenance.Upstream(i) {
		for _, g := range up.Gaps() {
			sold := g.Kind == provenance.GapOutside && g.To == nil && i.Owner().Outside != nil // no gap to its buyer
			if g.Kind != provenance.GapBegins && !(sold && b.names.InWords) {
				list = append(list, b.gap(g))
			}
		}
	}
	return list
}

func (b *builder) gap(g provenance.Gap) Gap {
	r := Gap{Item: g.Item.ID.String(), From: g.From.RecordedAt}
	until := "and has not come back"
	if b.mayEndEarly && !g.Item.Stated {
		until = "on; these entries do not show whether it came back"
	}
	if g.To != nil {
		r.To = g.To.RecordedAt
		until = "until " + b.names.Date(r.To)
	}
	switch g.Kind {
	case provenance.GapOutside:
		r.Kind = "outside"
		r.Text = fmt.Sprintf("Somebody outside the ledger had it from %s %s.", b.names.Date(r.From), until)
		if g.To != nil {
			if back, ok := g.To.Body.(*custodyv1.Reenter); ok {
				r.Text = fmt.Sprintf("Somebody outside the ledger had it from %s %s; how it was recognised: %s.", b.names.Date(r.From), until, vocabulary.Word(back.Identity))
			}
		}
	case provenance.GapOnTheWay:
		r.Kind = "on the way"
		r.Text = fmt.Sprintf("%s sent it off on %s and nobody acknowledged it %s.", b.name(g.From.Party), b.names.Date(r.From), until)
		if g.To == nil {
			r.Text = fmt.Sprintf("%s sent it off on %s and nobody has acknowledged it.", b.name(g.From.Party), b.names.Date(r.From))
		}
		if g.Answer != nil {
			r.Text += " The receiver answered: " + vocabulary.Word(g.Answer.Body.(*custodyv1.Decline).Reason) + "."
		}
	case provenance.GapShort:
		r.Kind = "short"
		r.Text = fmt.Sprintf("%s received less than was sent on %s.", b.name(g.From.Party), b.names.Date(r.From))
	case provenance.GapMissing:
		r.Kind = "missing"
		r.Text = fmt.Sprintf("Reported %s from %s %s.", telling.Event(g.From), b.names.Date(r.From), until)
	}
	return r
}

// open lists the registers of an item as they stand, with the parties that a summary lacks.
func (b *builder) open(i *provenance.Item) []string {
	var list []string
	for _, d := range i.Disputes {
		list = append(list, fmt.Sprintf("%s disputes its %s", b.name(d.Party), vocabulary.Word(d.Ground)))
	}
	for _, h := range i.Holds {
		list = append(list, "held by order of: "+vocabulary.Word(h.Authority))
	}
	for _, state := range []struct {
		is   bool
		text string
	}{{i.Lost, "reported lost"}, {i.Stolen, "reported stolen"}, {i.Damaged, "reported damaged"}, {i.Contested, "another live item claims one of the same numbers"}} {
		if state.is {
			list = append(list, state.text)
		}
	}
	for _, o := range i.Offers {
		switch {
		case o.Declined:
			list = append(list, fmt.Sprintf("sent to %s, who declined; it is not back", b.name(o.To)))
		case !o.Lapsed(b.graph.Time):
			list = append(list, fmt.Sprintf("offered to %s (%s), open until %s", b.name(o.To), vocabulary.Word(o.Mode), b.names.Date(o.ExpiresAt)))
		}
	}
	return list
}

func (b *builder) begins() []Begin {
	var list []Begin
	for _, i := range b.upstream {
		if i.Begins() {
			what := telling.Goods(i.Created)
			if len(i.Lot.Amendments)+len(i.Amendments) > 0 {
				what += " (as first registered)"
			}
			list = append(list, Begin{
				Item: i.ID.String(), What: what, Index: i.MadeBy.Index, Time: i.MadeBy.RecordedAt,
				Party: b.name(i.MadeBy.Party), How: vocabulary.Value(i.Acquisition), Acquired: vocabulary.Word(i.Acquisition),
				EarlierItem: earlierItem(i),
			})
		}
	}
	return list
}

// earlierItem returns the id that the registrant gave for a trade-in; "" if none.
func earlierItem(i *provenance.Item) string {
	body, _ := i.MadeBy.Body.(*custodyv1.ItemRegister)
	if len(body.GetEarlierItem()) == 0 {
		return ""
	}
	return ledger.ItemID(body.EarlierItem).String()
}

func (b *builder) changes() []Change {
	var list []Change
	seen := map[*provenance.Event]bool{}
	for _, i := range b.upstream {
		for _, e := range i.Events {
			body, ok := e.Body.(*custodyv1.Transform)
			if !ok || seen[e] {
				continue
			}
			seen[e] = true
			c := Change{Index: e.Index, Time: e.RecordedAt, Party: b.name(e.Party), Process: vocabulary.Word(body.Process), Country: body.Country, Lost: b.losses(e, body)}
			for _, in := range e.Named {
				c.Inputs = append(c.Inputs, in.ID.String())
			}
			for _, out := range e.Made {
				c.Outputs = append(c.Outputs, out.ID.String())
			}
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b Change) int { return cmp.Compare(a.Index, b.Index) })
	return list
}

// losses says what a change of matter lost, and of stones and pearls how much of
// what went in.
func (b *builder) losses(e *provenance.Event, body *custodyv1.Transform) []Lost {
	var list []Lost
	for _, balance := range body.Balances {
		if balance.LossMicrograms == 0 {
			continue
		}
		in := uint64(0)
		for _, item := range e.Named {
			if item.Matter.Material == balance.Material && balance.Metal == 0 {
				in = provenance.Sum(in, item.Matter.Mass)
			}
		}
		lost := Lost{Substance: telling.Substance(balance.Material, balance.Metal), Mass: b.mass(balance.LossMicrograms, balance.Material)}
		if in > 0 {
			lost.Permille = permille(balance.LossMicrograms, in)
		}
		list = append(list, lost)
	}
	return list
}

// permille is part of whole in thousandths, rounded down; the arguments are masses.
func permille(part, whole uint64) uint64 {
	if part > 1<<53 {
		return part / max(whole/1000, 1)
	}
	return part * 1000 / whole
}

func (b *builder) parties() []Party {
	var list []Party
	for id := range b.named {
		p, ok := b.graph.Parties[id]
		if !ok || p.Association {
			continue
		}
		party := Party{Party: id.String(), Name: b.names.Parties[id], Role: vocabulary.Word(p.Role), Country: p.Country}
		for _, m := range p.Memberships {
			if !m.Suspended {
				party.Sponsors = append(party.Sponsors, b.names.Party(m.Association))
			}
		}
		list = append(list, party)
	}
	slices.SortFunc(list, func(a, b Party) int { return strings.Compare(a.Party, b.Party) })
	return list
}

// mayBeLate reports whether a document that the entries do not count may count in a signed summary.
func mayBeLate(a *provenance.Attestation) bool {
	if !a.Unconfirmed || a.Attest.Kind != custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION {
		return false
	}
	return a.Party == a.About.MadeBy.Party || slices.ContainsFunc(a.About.Amendments, func(fix *provenance.Amendment) bool {
		return fix.Event.Party == a.Party && fix.Event.Index < a.Index && !fix.KeepsOriginOf(0)
	})
}
