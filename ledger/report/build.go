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

// New makes the report of items of a graph: of its subjects, if none are given.
// Time and memory are in proportion to the graph for each item.
func New(g *provenance.Graph, options Options, items ...*provenance.Item) *Report {
	if len(items) == 0 {
		items = g.Subjects
	}
	b := &builder{
		graph: g, names: telling.Names{Parties: options.Names, Graph: g, InWords: options.InWords}, pieces: options.Pieces,
		named: map[ledger.PartyID]bool{}, upstream: provenance.Upstream(items...), late: lateOrigins{}, precision: precision{scale: options.InWords},
		restated: map[ledger.ItemID]bool{}, mayEndEarly: !g.Whole,
	}
	r := &Report{
		Format: Format, Title: options.Title, Ledger: g.Ledger.String(), LedgerName: g.Name, Size: g.Size, Time: g.Time,
		Stated: len(items) > 0, Upstream: len(b.upstream), letterhead: options.Letterhead, itemNames: map[string]string{},
		Concerns: telling.ItemConcerns{}, since: slices.Clone(options.Since),
	}
	for _, item := range b.upstream {
		r.itemNames[item.ID.String()] = b.what(item)
	}
	var parts []provenance.Part
	lacksLateNews := false
	shown := slices.Clone(items) // with their latest values
	for n, item := range items {
		s := options.Summaries.Of(item)
		own, values := withoutAdopted(item.Parts(), s), s
		if restated := s.RestatedSince(item); restated != nil {
			b.restated[item.ID] = true
			r.noteRestated(item)
			shown[n] = restatedItem(item, restated)
			own, values = restatedParts(item, restated), restated
			r.itemNames[item.ID.String()] = b.what(shown[n])
		} else {
			b.late.take(own, s)
		}
		parts = append(parts, b.late.apply(own)...)
		lacksLateNews = lacksLateNews || values.LacksLateNews()
		r.Items = append(r.Items, b.item(shown[n], own, values))
		r.Concerns.AddIn(item.ID.String(), s, s.Concerns.Public())
		r.Flags = append(r.Flags, flagsOf(item.ID, s)...)
		r.Stated = r.Stated && item.Stated
	}
	r.Flags = slices.Concat(r.since, r.Flags)
	r.Weakest, r.Coverage = telling.Level(provenance.Weakest(parts)), b.coverage(parts)
	r.Totals = b.totals(shown, parts, b.late)
	r.Begins = b.begins()
	r.Changes = b.changes()
	r.pearls = slices.ContainsFunc(parts, func(p provenance.Part) bool { return p.Matter.Material == custodyv1.Material_MATERIAL_PEARL })
	r.Unknown = b.unknown(items, parts, r.Begins)
	r.Notice = selfkept.NoticeOf(g.Name)
	r.NotShown = notShown(r.Stated, options.Bundle != nil, unstated(items))
	if lacksLateNews {
		r.NotShown = append(r.NotShown, "What earlier owners learned after the goods had left them, such as an origin.")
	}
	r.Parties = b.parties()
	if r.Title == "" {
		r.Title = b.title(shown)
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

// unstated counts the items upstream of which more may have been said.
func unstated(items []*provenance.Item) int {
	unchecked := slices.DeleteFunc(slices.Clone(items), (*provenance.Item).UpstreamChecked)
	return len(slices.DeleteFunc(provenance.Upstream(unchecked...), func(i *provenance.Item) bool { return i.Stated }))
}

func (b *builder) what(i *provenance.Item) string {
	if b.names.InWords && b.restated[i.ID] { // the full name would list the parts of the entries
		return cmp.Or(b.pieces[i.ID], telling.Goods(i.Matter))
	}
	if b.names.InWords {
		return telling.Name(i, b.pieces[i.ID])
	}
	return telling.Goods(i.Matter)
}

func (b *builder) title(items []*provenance.Item) string {
	if len(items) == 1 && b.names.InWords {
		return b.what(items[0])
	}
	if len(items) == 1 {
		return fmt.Sprintf("%s, %s", telling.Goods(items[0].Matter), telling.GoodsWeight(items[0].Matter.Mass, items[0].Matter.Material))
	}
	return fmt.Sprintf("shipment of %d items", len(items))
}

// builder carries what the parts of a report share.
type builder struct {
	precision
	graph    *provenance.Graph
	names    telling.Names
	pieces   map[ledger.ItemID]string
	upstream []*provenance.Item
	named    map[ledger.PartyID]bool
	late     lateOrigins
	restated map[ledger.ItemID]bool // the items whose values are those of a signed summary

	mayEndEarly bool // an item without a statement may have later entries
}

// name writes who it is and lists it among the parties.
func (b *builder) name(id ledger.PartyID) string {
	b.named[id] = true
	return b.names.Party(id)
}

func (b *builder) who(h rules.Holder) string {
	if h.Outside == nil {
		b.named[h.Party] = true
	} else {
		b.named[h.Outside.ReleasedBy] = true
	}
	return b.names.Holder(h)
}

func (b *builder) item(i *provenance.Item, parts []provenance.Part, s *summary.Summary) Item {
	m, known := i.Matter, b.late.apply(parts)
	r := Item{
		Item: i.ID.String(), What: b.what(i) + telling.NatureMark(s.Parts...), Status: status(i), Form: vocabulary.Word(m.Form),
		Mass: b.mass(m.Mass, m.Material), Count: m.Count,
		HSCode: i.HSCode, HSWords: vocabulary.HSWords(i.HSCode), ProcessedIn: i.ProcessedIn, CustomsOrigin: i.CustomsOrigin, ExportedFrom: i.ExportedFrom,
		Contested: i.Contested, Held: b.who(i.Custody),
		Weakest: telling.Level(provenance.Weakest(known)), Coverage: b.coverage(known),
		Treatments: treatments(m.Treatments), Described: described(i), Route: s.Route(), treated: telling.Treatments(s),
	}
	if m.Form != custodyv1.Form_FORM_PIECE {
		r.Treatments = treatments(s.Parts[0].Treatments())
	}
	if b.names.InWords && i.Set() {
		r.Status = "set in a piece"
	}
	r.Mass.Basis = telling.Declared(m.Basis)
	if i.Declared != nil && i.Declared.Declared != "" {
		r.Mass.Declared = i.Declared.Declared + " " + vocabulary.UnitWord(i.Declared.Unit)
	}
	r.Material = telling.Declared(m.Material)
	if m.Nature != 0 {
		r.Nature = vocabulary.Value(m.Nature)
	}
	r.Stage = telling.Declared(m.Stage)
	if m.Count > 0 {
		r.CountBasis = vocabulary.Word(m.CountBasis)
	}
	r.Model = telling.Declared(m.Model)
	for _, id := range i.OutsideIDs {
		r.OutsideIDs = append(r.OutsideIDs, Number{Kind: vocabulary.Word(id.Kind), Issuer: id.Issuer, Number: id.Number, Struck: id.Struck != nil})
	}
	of := uint64(0)
	for _, share := range i.Title {
		of += uint64(share.Parts)
	}
	for _, share := range i.Title {
		r.Owned = append(r.Owned, Owner{Owner: b.who(share.Owner), Parts: share.Parts, Of: of})
	}
	for n, part := range parts {
		r.Parts = append(r.Parts, b.part(part, s, n))
	}
	r.OriginNotes = telling.OriginNotesOf(s)
	for _, c := range i.Claims {
		r.Claims = append(r.Claims, Claim{Claim: vocabulary.Word(c.Claim), Evidence: telling.Level(c.Level), Disputed: c.Disputed, Papers: indexes(c.Papers())})
	}
	if b.restated[i.ID] { // the rest is history, which only the entries have
		i = b.graph.Item(i.ID)
		parts = i.Parts()
	} else {
		r.Gradings = telling.Gradings(i)
	}
	r.Papers = b.papers(i, parts)
	r.Holders = b.holders(i)
	r.Gaps = b.gaps(i)
	r.Open = b.open(i)
	r.Corrections = b.names.Corrections(i)
	r.Notices = telling.Sentences(telling.ConcernsOf(s).Filter(func(c summary.Concern) bool { return c.Scope != "" }))
	r.UpstreamChecked = i.UpstreamChecked()
	return r
}

func status(i *provenance.Item) string {
	switch {
	case i.Status == rules.Voided:
		return "registration taken back"
	case i.Status == rules.Consumed:
		return "used up by a change of matter"
	case i.Status == rules.Destroyed:
		return "destroyed"
	case i.Set():
		return "set in " + i.Within.String()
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

func described(i *provenance.Item) []Field {
	var list []Field
	add := func(name, value string) {
		if value != "" {
			list = append(list, Field{name, value})
		}
	}
	d := i.Description
	add("shape", d.GetShape())
	add("species", d.GetSpecies())
	add("colour", d.GetColour())
	add("clarity", d.GetClarity())
	add("grade", telling.Grade(d))
	add("cut", d.GetCut())
	add("size", telling.Size(d, " × ", func(um uint32) string { return fmt.Sprintf("%d.%03d", um/1000, um%1000) }))
	add("growth", telling.Declared(d.GetGrowth()))
	if i.Fineness > 0 {
		add("fineness", fmt.Sprintf("%d.%d", i.Fineness/10, i.Fineness%10))
	}
	return list
}

func (p precision) coverage(parts []provenance.Part) []Coverage {
	var list []Coverage
	for _, c := range provenance.Cover(parts) {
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

func (b *builder) part(p provenance.Part, item *summary.Summary, index int) Part {
	m, s, concerns := p.Matter, item.Parts[index], item.Concerns.OfPart(index+1)
	r := Part{Item: p.Item.ID.String(), Line: p.Line, What: telling.Goods(m), Mass: b.mass(m.Mass, m.Material), Count: m.Count, Treatments: treatments(s.Treatments())}
	if b.names.InWords && !b.restated[p.Item.ID] {
		r.What = strings.Join(append([]string{telling.PartName(p)}, telling.PartNumbers(p)...), ", ")
	}
	r.What += telling.NatureMark(s)
	r.Unlisted = p.Unlisted
	r.NatureUnknown = m.NatureUnknown()
	for k, c := range p.Components {
		var own summary.Origin
		var removed telling.RemovedStones
		if k < len(s.Origins) {
			own, removed = telling.SplitRemoved(item, index, s.Origins[k])
		}
		r.Components = append(r.Components, b.component(c, m.Material, concerns, removed))
		if b.restated[p.Item.ID] {
			r.Components[k].restate(b.names.For(m.Material), own)
		} else if o := b.late.of(p, k); o.HasLateNews() {
			o, _ = telling.SplitRemoved(item, index, o)
			r.Components[k].addLateNews(b.names.For(m.Material), c, o)
		}
		for _, clause := range removed.Clauses() {
			r.Components[k].Text += "; " + clause
		}
	}
	if len(p.Components) == 0 {
		r.Components = []Component{{Mass: r.Mass, Kind: "unknown", Evidence: "unknown", Unknown: true, Text: "unknown: nothing was declared"}}
	}
	return r
}

func (b *builder) component(c provenance.Component, material custodyv1.Material, concerns summary.Concerns, removed telling.RemovedStones) Component {
	r := Component{
		Mass: b.mass(c.Micrograms, material), Kind: vocabulary.Value(c.Kind), Countries: strings.Fields(c.Countries), Mine: c.Mine, Producer: c.Producer,
		OwnershipAsOf: c.OwnershipAsOf, Evidence: telling.Level(c.Level), Papers: indexes(c.Papers()),
		Disputed: c.Disputed, Sorted: c.Sorted, Corrected: c.Corrected, Text: b.names.For(material).Origin(c),
		Unknown: c.Said().Kind == custodyv1.OriginKind_ORIGIN_KIND_UNKNOWN,
	}
	o := c.Origin()
	o.Warnings = slices.DeleteFunc(o.Warnings, func(w provenance.Warning) bool { return concerns.HasAdopted(summary.OfWarning(w)) })
	b.addOrigin(&r, o, removed)
	if c.Opinion != c.Said().Countries {
		r.Opinion = strings.Fields(c.Opinion)
	}
	r.Metal = telling.Declared(c.Metal)
	if c.Producer != "" {
		r.ProducerEvidence = telling.Level(c.ProducerLevel)
	}
	r.Ownership = telling.Declared(c.StateOwnership)
	return r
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
