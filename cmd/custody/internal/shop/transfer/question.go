package transfer

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
)

// QuestionKind says why a person is shown goods beside declared lines.
type QuestionKind string

// The kinds.
const (
	FitsNone      QuestionKind = "fits-no-line"
	MayBeBack     QuestionKind = "may-have-come-back"
	FitsSeveral   QuestionKind = "fits-several-lines"
	MatchedByHand QuestionKind = "matched-by-hand"
)

// Question asks which declared lines some of the business's goods are. A Match answers it.
type Question struct {
	Kind          QuestionKind     `json:"kind"`
	Item          ledger.ItemID    `json:"item"`
	Stock         string           `json:"stock"`
	Invoice       string           `json:"invoice,omitzero"`
	SupplierStock string           `json:"supplier_stock,omitzero"`
	Description   string           `json:"description"`
	Reason        matching.Reason  `json:"reason,omitzero"`
	Lines         []matching.Shown `json:"lines,omitempty"` // the likeliest
}

// Title names the goods.
func (q Question) Title() string {
	return words.Join(", ", q.Stock, words.After("invoice ", q.Invoice), words.After("the supplier's number ", q.SupplierStock))
}

// Text says in a sentence or two why the goods are shown.
func (q Question) Text() string {
	switch {
	case q.Kind == MayBeBack:
		return "You sold or returned these goods to this supplier, who now declares goods like them. " +
			"If they are the same goods, the new record gets the stops, warnings and countries of the old record."
	case q.Kind == FitsSeveral:
		return "Several lines fit these goods. The goods get only an origin that is true of all those lines, and the warnings of each. " +
			"If you know which line they are, match them by hand."
	case q.Kind == MatchedByHand && q.Lines == nil:
		return "You have said that the supplier's file does not have these goods."
	case q.Kind == MatchedByHand:
		return "You have matched these by hand."
	}
	return "These goods get no origin from this file yet: " + q.Reason.Text() + "."
}

func (r *planner) question(kind QuestionKind, p origin.Purchased, v matching.Verdict, index *lineIndex, spare ...int) Question {
	facts := matching.OfRegistration(p.View.Registration)
	return Question{
		Kind: kind, Item: p.ID, Stock: r.core.RowLabel(p.Row), Invoice: p.Invoice, SupplierStock: p.SupplierStock,
		Description: facts.String(), Reason: v.Reason, Lines: index.Suggest(facts, v, spare),
	}
}

// openGoods is a purchase that is matched with no line.
type openGoods struct {
	origin.Purchased
	matching.Verdict
}

// askAbout asks about those of the open goods that the declaration may be about, and notes the lines that they may be.
// The forced goods are matched by hand against the facts, so they may still be a line that nothing else is matched with.
func (r *planner) askAbout(open, forced []openGoods, index *lineIndex) {
	claimed := map[*Line]bool{}
	for _, g := range index.groups {
		for _, l := range g.all {
			claimed[l] = true
		}
	}
	spare := map[string][]int{} // the positions of the other lines, by invoice
	for at, l := range index.lines {
		if key := matching.InvoiceKey(l.invoice); !claimed[l] {
			spare[key] = append(spare[key], at)
		}
	}
	noSale := map[string]bool{}
	for _, stock := range r.replied.NoSale {
		noSale[stock] = true
	}
	news := newOpenNews(index)
	for _, g := range forced {
		r.doubtMatch(g, news.concerning(g, spare[matching.InvoiceKey(g.Verdict.Place.Invoice)]))
	}
	for _, g := range open {
		label, invoice := r.core.RowLabel(g.Row), matching.InvoiceKey(g.Invoice)
		_, isTold := r.replied.Sold[g.ID]
		if noSale[label] {
			r.noSale = append(r.noSale, label)
		}
		switch {
		case g.Invoice != "" && index.Has(g.Invoice, matching.Any):
			if g.Named == nil && spare[invoice] == nil && (g.Fitting == nil || !r.IsReply) {
				continue // the declaration has only other goods of the invoice
			}
		case !r.IsReply:
			if r.Invoice == "" && index.Has(matching.Any, cmp.Or(g.SupplierStock, g.Stock)) {
				r.Notices = words.AppendOnce(r.Notices,
					"Your book already has goods from this supplier with the same stock numbers. If they are the declared goods, "+
						"import the file with their invoice number, so that they are not registered twice.")
			}
			continue
		case g.Named != nil:
		case g.Fitting == nil, !noSale[label] && !isTold && (g.Invoice != "" || news.amongFitting(g).Numbers == nil):
			continue // nothing suggests that the invoice in the book is wrong
		}
		r.Unmatched = append(r.Unmatched, label)
		r.Questions = append(r.Questions, r.question(FitsNone, g.Purchased, g.Verdict, index, spare[invoice]...))
		if lines := news.concerning(g, spare[invoice]); lines.Numbers != nil {
			r.unplaced[g.ID] = lines
		}
	}
}

// Decision is a person's answer to the questions of a Purchase.
type Decision struct {
	Same    []Match
	Further bool // the other lines are further goods, or of a reply, none of the business's
	// KeepLabels, if set, says whether new goods keep the supplier's stock numbers and names.
	KeepLabels *bool
}

// Match says which lines some goods are. Several matches in one Decision can name the same goods, or the same line.
type Match struct {
	// Theirs has the supplier's numbers with commas between, perhaps after their invoice, or is matching.None.
	Theirs string
	// Ours is a stock number, "INVOICE NUMBER" or an item's id.
	Ours string
}

// handMatch holds while the book has the same invoice and supplier's number for the goods.
type handMatch struct {
	Invoice       string         `json:"invoice"`
	SupplierStock string         `json:"supplier_stock"`
	Lines         matching.Place `json:"lines,omitzero"`
	None          bool           `json:"none,omitzero"`

	word  matching.Word
	isNew bool // it is not in the book yet
}

// handMatches returns the matches that the book has, and those of this import, which the book is to keep.
func (r *planner) handMatches(purchases []origin.Purchased, index *lineIndex) (map[ledger.ItemID]handMatch, error) {
	stored, err := handMatchNote.All(r.book)
	if err != nil {
		return nil, err
	}
	confirmed, err := book.NumberConfirmed.All(r.book)
	if err != nil {
		return nil, err
	}
	all, err := r.resolveAnswers(purchases, index)
	if err != nil {
		return nil, err
	}
	for _, p := range purchases {
		subject := p.ID.String()
		before, isStored := stored[subject]
		switch choice := all[p.ID]; {
		case choice.isNew:
			choice.Invoice, choice.SupplierStock = p.Invoice, strings.Join(choice.Lines.Numbers, ", ")
			if choice.None && (!isStored || before.None) { // the number did not come from the match that this one ends
				choice.SupplierStock = p.SupplierStock
			}
			r.notes = append(r.notes, handMatchNote.Note(p.ID, choice),
				book.SupplierStock.Note(p.ID, choice.SupplierStock))
		case isStored && before.Invoice == p.Invoice && before.SupplierStock == p.SupplierStock:
			before.word = matching.Chosen
			all[p.ID] = before
		case p.SupplierStock != "" && confirmed[subject] == p.SupplierStock:
			all[p.ID] = handMatch{Lines: matching.At(p.Invoice, p.SupplierStock), word: matching.ChosenEarlier}
		}
		choice := all[p.ID]
		if choice.Lines.Numbers == nil {
			continue
		}
		facts := matching.OfRegistration(p.View.Registration)
		if line, isImpossible := index.Impossible(facts, choice.Lines); isImpossible && choice.isNew {
			return nil, fault.New(fault.Invalid, "match", "nothing was matched, because your %s (%s) cannot be the supplier's %s (%s); "+
				"choose another line, or correct your record first", r.core.RowLabel(p.Row), facts, line.Title(), line.Description)
		} else if isImpossible { // an earlier release accepted it, so the person is asked again
			delete(all, p.ID)
		}
	}
	return all, nil
}

// resolveAnswers returns the lines that a person has chosen for purchases. A later Decision replaces an earlier one on
// the same goods. Answers on goods that went to the supplier go to those goods instead.
func (r *planner) resolveAnswers(purchases []origin.Purchased, index *lineIndex) (map[ledger.ItemID]handMatch, error) {
	all := map[ledger.ItemID]handMatch{}
	if len(r.answers) == 0 {
		return all, nil
	}
	byName := map[string][]origin.Purchased{}
	for _, p := range purchases {
		label := r.core.RowLabel(p.Row)
		for _, name := range slices.Compact([]string{p.ID.String(), label, words.Join(" ", p.Invoice, label)}) {
			byName[words.Lower(name)] = append(byName[words.Lower(name)], p)
		}
	}
	for _, decision := range r.answers {
		chosen := map[ledger.ItemID]handMatch{}
		for _, answer := range decision {
			named := byName[words.Lower(answer.Ours)]
			isDeclared := slices.ContainsFunc(named, func(p origin.Purchased) bool { return index.Has(p.Invoice, matching.Any) })
			if !isDeclared && r.answerOnDeparted(answer) {
				continue
			}
			meant, choice, err := r.resolve(answer, named, index)
			if err != nil {
				return nil, err
			}
			for _, p := range meant {
				joined := choice
				if before, has := chosen[p.ID]; has {
					if before.None != choice.None || matching.InvoiceKey(before.Lines.Invoice) != matching.InvoiceKey(choice.Lines.Invoice) {
						return nil, fault.New(fault.Invalid, "match", "the matches for %.40q contradict each other; "+
							`give either stock numbers from one invoice of the supplier, or "none"`, r.core.RowLabel(p.Row))
					}
					joined.Lines.Numbers = set(before.Lines.Numbers, choice.Lines.Numbers)
				}
				chosen[p.ID] = joined
			}
		}
		maps.Copy(all, chosen)
	}
	return all, nil
}

// resolve returns the purchases and the lines that an answer means. A stock number may have several deliveries.
func (r *planner) resolve(answer Match, named []origin.Purchased, index *lineIndex) ([]origin.Purchased, handMatch, error) {
	choice := handMatch{None: words.Lower(answer.Theirs) == matching.None, word: matching.Chosen, isNew: true}
	if named == nil {
		return nil, choice, fault.New(fault.Invalid, "match", "%.40q is not among the goods that you typed in or listed as bought from %s; "+
			"check your stock number, or note that supplier for the goods first. Goods that came from a declaration need no match",
			answer.Ours, r.Supplier)
	}
	onOwnInvoice := slices.DeleteFunc(slices.Clone(named), func(p origin.Purchased) bool {
		if choice.None {
			return !index.Has(p.Invoice, matching.Any)
		}
		place, ok := index.Resolve(p.Invoice, answer.Theirs)
		return !ok || matching.InvoiceKey(place.Invoice) != matching.InvoiceKey(p.Invoice)
	})
	if len(onOwnInvoice) > 0 {
		named = onOwnInvoice
	}
	invoice := named[0].Invoice
	if slices.ContainsFunc(named, func(p origin.Purchased) bool { return matching.InvoiceKey(p.Invoice) != matching.InvoiceKey(invoice) }) {
		return nil, choice, fault.New(fault.Invalid, "match", "you have %.40q from several invoices; name one, as in %q", answer.Ours, invoice+" "+answer.Ours)
	}
	if choice.None {
		return named, choice, nil
	}
	var ok bool
	if choice.Lines, ok = index.Resolve(invoice, answer.Theirs); !ok || choice.Lines.Numbers == nil {
		return nil, choice, r.errNoSuchLine(answer.Theirs)
	}
	// A line of another invoice is too easily a slip, unless the person has named that invoice.
	if _, isBare := index.Locate(matching.Any, answer.Theirs); isBare && len(onOwnInvoice) == 0 && invoice != "" && choice.Lines.Invoice != "" {
		return nil, choice, fault.New(fault.Invalid, "match", "%.40q is not on invoice %s, which your book has for these goods; "+
			"if you mean it all the same, write %q", answer.Theirs, invoice, choice.Lines.Invoice+" "+answer.Theirs)
	}
	return named, choice, nil
}

// errNoSuchLine says why a supplier's number cannot be matched, and which numbers can.
func (r *planner) errNoSuchLine(theirs string) error {
	var numbers []string
	for _, l := range r.Lines {
		switch {
		case l.Outcome == ToRegister && l.ours == "", l.Code == MayHaveComeBack:
			numbers = append(numbers, l.SupplierStock)
		case l.ours != "" && words.Lower(l.SupplierStock) == words.Lower(theirs):
			return fault.New(fault.Invalid, "match", "the supplier's %s is already registered as your %s; "+
				"to match it with other goods, void %[2]s first and import the file again", l.SupplierStock, l.ours)
		}
	}
	return fault.New(fault.Invalid, "match", "nothing was matched, because the supplier's file has no stock number %.40q to match, "+
		`or has it on several invoices; give one of the file's numbers%s, with its invoice first if there are several, `+
		`or "none" if the file does not have your goods`, theirs, words.After(", such as ", words.Some(numbers, 3, "or")))
}
