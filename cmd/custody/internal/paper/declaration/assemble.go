package declaration

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/rangetable"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/proof"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
)

var unicode15 = rangetable.Assigned("15.0.0")

// oneLine replaces each run of spaces and of characters that Unicode 15 cannot print by one space. It is frozen, since
// the declarant's words are facts and Go's Unicode tables grow.
func oneLine(text string) string {
	isBreak := func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsPrint(r) || !unicode.Is(unicode15, r) }
	return strings.Join(strings.FieldsFunc(text, isBreak), " ")
}

// assemble joins batches, which it takes over, with the declarant's word.
func assemble(own Declarant, names plainNames, batches []*Batch, fingerprint string) (*Declaration, error) {
	if _, err := ledger.ParsePartyID(own.Party); err != nil {
		return nil, fmt.Errorf("the declarant: %w", err)
	}
	items, err := distinctItems(batches)
	if err != nil {
		return nil, err
	}
	first := batches[0]
	d := &Declaration{Format: Format, Items: items, Limits: Limits}
	d.Overview = Overview{Fingerprint: fingerprint, Ledger: first.ledger.String(), LedgerName: first.ledgerName, Size: first.size, Declarant: own.Heading}
	if d.Notice = selfkept.NoticeOf(d.LedgerName); d.Notice != "" {
		d.Limits = selfKeptLimits
	}
	if d.Notice == "" || !slices.Contains(Roles, own.Role) {
		own.Role = ""
		d.Declarant.Role = ""
	}
	for _, text := range []*string{&d.Declarant.Name, &d.Declarant.Address, &d.Declarant.Day} {
		*text = oneLine(*text)
	}
	d.Basis = proof.ByEntries
	if first.file == nil {
		d.Basis = proof.BySignatures
	}
	oldest := first.time
	for _, b := range batches {
		d.Size = min(d.Size, b.size)
		oldest = min(oldest, b.time)
	}
	d.ProofDay = dayOf(oldest)
	d.SummaryVersion = signed.OldestVersion(signedSummaries(batches))
	forms, purchases := pool[[]itemStatement]{}, pool[map[int][]Purchase]{}
	for _, item := range items {
		if err := item.complete(own, names); err != nil {
			return nil, err
		}
		if len(item.statements) > 0 {
			item.statements = forms.share(item.statements[0].form.Mass.Text, item.statements)
		}
		if byPart := own.Bought[item.ID]; len(byPart[0]) > 0 {
			own.Bought[item.ID] = purchases.share(byPart[0][0].Supplier+byPart[0][0].Invoice, byPart)
		}
		if !item.summarized {
			d.Unsummarized++
		}
	}
	slices.SortFunc(items, byLabel)
	d.Gaps = group(items, func(item *Item) []Cause { return item.gaps })
	d.addConcerns()
	d.Counts, d.Totals, d.Refiners = count(items), totals(items), refiners(items)
	d.Suppliers = suppliers(items, own, first.rulesVersion)
	d.Statements = statements(items)
	d.reword(own.Wordings)
	if d.lines = groupLines(items, own.For); own.For != "" {
		d.Lines = d.lines
		d.fillStatements()
	}
	if own.For.IsCustoms() {
		d.addCustomsGaps()
	}
	return d, nil
}

// complete adds all that follows from both the item's summary and the declarant's word.
func (item *Item) complete(own Declarant, names plainNames) error {
	if item.signed != nil {
		item.goods = item.summary()
		defer func() { item.goods = nil }()
	}
	item.addOwnWord(own)
	item.plainName = item.Own.Name
	if name, ok := names[item.ID]; ok {
		item.plainName = oneLine(name)
	}
	item.addOwnWarnings(own.Corrections[item.ID], own.Figures[item.ID], own.Answers[item.ID])
	item.addLaterNews(own.LaterNews[item.ID])
	item.asLine = newLine(item)
	switch {
	case item.signed == nil && own.For != "":
		return errors.New("a declaration for a destination has no bundles")
	case item.signed == nil:
		return nil
	}
	return item.addStatements(item.WithPlaces(item.goods), own.For)
}

// byLabel puts A-9 before A-10.
func byLabel(a, b *Item) int {
	series := func(item *Item) string { return strings.TrimRight(item.Label, "0123456789") }
	return cmp.Or(strings.Compare(series(a), series(b)), len(a.Label)-len(b.Label), strings.Compare(a.Label, b.Label), strings.Compare(a.ID, b.ID))
}

// distinctItems leaves out what is set in another of the items, so that nothing counts twice.
func distinctItems(batches []*Batch) (items []*Item, err error) {
	declared := map[string]bool{}
	for _, b := range batches {
		if b.ledger != batches[0].ledger {
			return nil, fmt.Errorf("the proofs are of two ledgers, %s and %s", batches[0].ledger, b.ledger)
		}
		for _, item := range b.items {
			if declared[item.ID] {
				return nil, fmt.Errorf("item %s is declared twice", item.ID)
			}
			declared[item.ID] = true
			items = append(items, item)
		}
	}
	items = slices.DeleteFunc(items, func(item *Item) bool {
		return slices.ContainsFunc(item.within, func(piece string) bool { return declared[piece] })
	})
	if len(items) == 0 {
		return nil, errors.New("no item is declared")
	}
	return items, nil
}

func (item *Item) addOwnWord(own Declarant) {
	said := own.Items[item.ID]
	item.Own = OwnItem{Stock: oneLine(said.Stock), Name: oneLine(said.Name), Line: said.Line, HSCode: oneLine(said.HSCode), MadeIn: oneLine(said.MadeIn)}
	item.Label = cmp.Or(item.Own.Stock, item.ID[:8])
	item.statedRole = own.Role
	item.exportedFrom = oneLine(own.Shipment.ExportedFrom)
	owned := slices.Contains(item.owners, own.Party)
	if item.signed != nil {
		owned = !own.NotOwned[item.ID]
		item.addPurchases(own.Bought[item.ID])
	} else if p := own.Purchases[item.ID]; p.Member {
		for _, m := range item.Materials {
			m.Bought = []Purchase{p.inOneLine()}
		}
	}
	if !owned && own.Shipment.Seller == (Trader{}) { // else the heading names both ends
		item.addGap("other-owner", "The last recorded owner is not the declarant.")
	}
	var owners []string
	for n, m := range item.Materials {
		if m.Line > 0 && slices.Contains(own.Added[item.ID], m.part) {
			m.markAdded()
		}
		m.WhoSays = m.sayer(own.Party)
		if n > 0 && m.sharesOwnersWith(item.Materials[n-1]) {
			m.owners = owners
			continue
		}
		for _, chain := range m.Chains {
			for i := range chain {
				chain[i].Own = own.about(chain[i])
			}
		}
		if lines := m.ownerLines(); !slices.Equal(lines, owners) {
			owners = lines
		}
		m.owners = owners
	}
}

// markAdded takes the owners and the supplier of a piece off a material that they never had.
func (m *Material) markAdded() {
	first := Step{Who: "added in the declarant's workshop" + ownMark + "; " + unrecordedOwners, Gap: true}
	if len(m.Chains) == 1 && m.Chains[0][0].Earlier != nil { // a document names owners, and no word hides those
		return
	}
	m.Particulars = new(*m.Particulars) // other materials share them
	m.Chains = [][]Step{{first}}
	m.lots = []Step{first}
	m.Bought = nil
}

// sharesOwnersWith reports whether two materials have equal purchases, and the very same chains from a chainCache.
func (m *Material) sharesOwnersWith(other *Material) bool {
	sharesChains := len(m.Chains) > 0 && len(m.Chains) == len(other.Chains) && &m.Chains[0] == &other.Chains[0]
	return sharesChains && m.MoreLots == other.MoreLots && slices.Equal(m.Bought, other.Bought)
}

// about returns the declarant's word on a step. It knows the suppliers only of what it registered.
func (own Declarant) about(s Step) OwnStep {
	var said OwnStep
	switch {
	case s.registrant == own.Party:
		p := own.Purchases[s.lot]
		said = OwnStep{Name: p.Supplier, Invoice: p.Invoice, Day: p.Day}
	case s.Party == own.Party:
		said.Name = cmp.Or(own.Name, "the declarant")
	case s.Party != "":
		said.Name = own.Names[s.Party]
	}
	if s.Party == own.Party || isMemberRole(s.Role) || s.Pooled != nil {
		said.Role = own.Role
	}
	return OwnStep{Role: said.Role, Name: oneLine(said.Name), Invoice: oneLine(said.Invoice), Day: oneLine(said.Day)}
}

func (p Purchase) inOneLine() Purchase {
	p.Supplier, p.Invoice, p.Day = oneLine(p.Supplier), oneLine(p.Invoice), oneLine(p.Day)
	return p
}

func (item *Item) addPurchases(byPart map[int][]Purchase) {
	var said, bought []Purchase // of the previous material, which mostly was bought with this one
	for _, m := range item.Materials {
		if !slices.Equal(said, byPart[m.part]) {
			said, bought = byPart[m.part], nil
			for _, p := range said {
				bought = append(bought, p.inOneLine())
			}
		}
		m.Bought = bought
		part := item.goods.Parts[m.part]
		severalLots := len(m.Bought) > 1 || len(part.Chains) != 1 || len(part.Chains[0].Pooled) > 0
		m.mixed = severalLots && slices.ContainsFunc(item.Materials, func(other *Material) bool {
			return other != m && other.part == m.part && other.Code == m.Code
		})
	}
}
