package orderfile

import (
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Evidence against a sale outside the status columns holds a row back. It never reverses a sale.

// Patterns of words, as parse.Key returns them.
const (
	voidWords    = `cancell?ed|cancell?ation|void|voided|cancelad[oa]|ann?ull?a[dt][oa]|annulee?|storniert|storno|geannuleerd`
	refundWords  = `refund|refunded|returned|chargeback|reembolsad[oa]|devuelt[oa]|remboursee?|rimborsat[oa]|erstattet|retoure|terugbetaald`
	unpaidWords  = `unpaid|impayee?|impagad[oa]|unbezahlt|onbetaald`
	depositWords = `deposit|downpayment|anzahlung|acompte|anticipo|acconto|aanbetaling`
	qualifiers   = `(is|was|has|date|time|of|at|on|order|item|items|line|sale|qty|quantity|amount|amt|total|reason|flag|id|yn)*`
)

func oneOf(patterns ...string) *lazyregexp.Regexp {
	return lazyregexp.New(`^(` + strings.Join(patterns, "|") + `)$`)
}

func flagHeader(patterns ...string) *lazyregexp.Regexp {
	return oneOf(qualifiers + `(` + strings.Join(patterns, "|") + `)` + qualifiers)
}

var (
	voidHeader   = flagHeader(voidWords, `cancel|(cancell?ed|voided)by|deleted|reversed|test|training`)
	refundHeader = flagHeader(refundWords, `refunds|returns?|(refunded|returned)by`)
	unpaidHeader = flagHeader(unpaidWords, depositWords, `failed|declined|layaway|layby|tradein|(is|on)(memo|hold|quote|draft)`,
		`balance|(balance|amount)(due|owed|owing)|outstanding(balance)?`)
	typeHeader = oneOf(`(order|sales?|transaction|trans|txn|doc|document|invoice|receipt|record|entry)?(type|kind|typ|tipo)`,
		`state|stage|estado|etat|stato|sts|result`)
	nameHeader = lazyregexp.New(`name|title|product|categor|brand|collection|style|variat|engrav|address|street|mail|policy|terms`)
	noteHeader = lazyregexp.New(`note|comment|remark`)

	voidWord     = oneOf(voidWords)
	refundWord   = oneOf(refundWords)
	unpaidWord   = oneOf(unpaidWords, depositWords)
	unpaidPhrase = lazyregexp.New(`\b((not|never) (yet )?(paid|completed|sold)|awaiting payment|(payment|card) (failed|declined|pending))\b`)
	negation     = oneOf(`no|not|non|never|if|unless|be|nicht`)
	otherType    = oneOf(`(on)?(memo|consignment|approval|appro|loan|hold)(out|in)?|estimate|quotation|proforma|reserved|reservation`,
		`repair|appraisal|transfer|rental|deposit|test|pendiente|pendente|enattente|offen`)
	creditType = oneOf(`credit(memo|note)`)
	saleEvent  = oneOf(`|sales?(line)?|payment|refund|return|exchange|(line)?item|product|order|purchase|invoice`)
)

// watch looks for a status in a column that has another meaning, or none.
type watch struct {
	at     int
	status func(text string) status // zero if the text allows a sale
	isFlag bool                     // its header names the status
}

func newWatch(at int, key string) watch {
	flag := func(s status) watch {
		return watch{at: at, isFlag: true, status: func(text string) status {
			if isNo(text) {
				return 0
			}
			return s
		}}
	}
	switch {
	case voidHeader.MatchString(key):
		return flag(statusVoid)
	case refundHeader.MatchString(key):
		return flag(statusRefund)
	case unpaidHeader.MatchString(key):
		return flag(statusUnpaid)
	case typeHeader.MatchString(key):
		return watch{at: at, status: statusInType}
	case nameHeader.MatchString(key) && !noteHeader.MatchString(key):
		return watch{at: at, status: statusInName}
	}
	return watch{at: at, status: statusInText}
}

func statusOfWord(word string) status {
	switch {
	case voidWord.MatchString(word):
		return statusVoid
	case refundWord.MatchString(word):
		return statusRefund
	case unpaidWord.MatchString(word):
		return statusUnpaid
	}
	return 0
}

// statusInText finds the status in "cancelled by customer", but none in "no refund".
func statusInText(text string) (s status) {
	if whole := knownStatus(text); whole >= statusUnpaid {
		return whole
	}
	all := parse.Words(text)
	if len(all) > 1 && unpaidPhrase.MatchString(strings.Join(all, " ")) {
		s = statusUnpaid
	}
	for i, word := range all {
		if isDenied := i > 0 && negation.MatchString(all[i-1]); !isDenied {
			s = max(s, statusOfWord(word))
		}
	}
	return s
}

// statusInName finds the status in "Ring (Voided)", but none in "Into the Void ring".
func statusInName(text string) (s status) {
	isBreak := func(r rune) bool { return strings.ContainsRune("()[]*:–—", r) }
	for part := range strings.FieldsFuncSeq(strings.ReplaceAll(text, " - ", ":"), isBreak) {
		s = max(s, statusOfWord(parse.Key(part)))
	}
	return s
}

func statusInType(text string) status {
	switch key := parse.Key(text); {
	case creditType.MatchString(key):
		return statusRefund
	case otherType.MatchString(key) || knownStatus(text) == statusOpen:
		return statusOpen
	}
	return statusInText(text)
}

// doubt is the strongest evidence against a row.
type doubt struct {
	status status
	reason string
	flag   string // see Line.Flag
}

func (t *table) newDoubt(s status, at int, text string) doubt {
	says := fmt.Sprintf("says %.40q", text)
	if text == "" {
		says = "is empty"
	}
	const byHand = "if the goods have left before they were paid in full, record the sale and its payments yourself"
	advice := fmt.Sprintf("if that does not matter, name the column as one to ignore, as in %q", "ignore="+t.headerAt(at))
	isOfPayment := func(c column) bool { return t.has(c) && t.columns[c] == at }
	switch {
	case s != statusUnpaid || text == "":
	case isOfPayment(colPaid) || isOfPayment(colMeans):
		advice = byHand
	default:
		advice = byHand + "; " + advice
	}
	return doubt{status: s, reason: fmt.Sprintf("its column %.40q %s; %s", t.header.Cells[at], says, advice)}
}

// applyDoubts holds back a line that its row or its receipt speaks against.
func (r *reader) applyDoubts(l *Line, row, head record) {
	doubts := []doubt{row.doubt, head.doubt}
	add := func(s status, c column) {
		if s != 0 {
			doubts = append(doubts, r.newDoubt(s, r.columns[c], r.cell(row, c)))
		}
	}
	add(statusInName(r.cell(row, colGoods)), colGoods)
	means, isKnownMeans := parse.Means(r.cell(row, colMeans))
	isBankDeposit := isKnownMeans && slices.Equal(means, []string{"transfer"})
	if !l.Completed && !isBankDeposit { // a closed layaway may have "Layaway" as its means
		add(statusInText(r.cell(row, colMeans)), colMeans)
	}
	add(statusInText(r.cell(row, colRowType)), colRowType)
	isKnownType := saleEvent.MatchString(r.word(row, colRowType)) || r.statusOf(r.cell(row, colRowType)) == statusCompleted
	if !isKnownType {
		add(statusUnknown, colRowType)
	}
	for _, d := range doubts {
		isDoubtfulSale := l.Kind == Sale && d.status != 0
		isVoidReturn := l.Kind == Return && d.status == statusVoid
		if isDoubtfulSale || isVoidReturn {
			l.unclear("%s", d.reason)
			l.Flag = d.flag
		}
	}
}

// holdUnpaid holds back the sales of a receipt without payment rows whose columns do not show it as paid in full.
func (r *reader) holdUnpaid(lines []Line, rows []record) {
	hasPaymentRows := r.headed("linetype")
	isFree := r.hasPrice() && sum(lines) == 0
	if hasPaymentRows || isFree {
		return
	}
	exchange := slices.ContainsFunc(lines, func(l Line) bool { return l.Kind == Return })
	for _, c := range []column{colPaid, colPaidOn} {
		if !r.has(c) {
			continue
		}
		var paid uint64
		for _, row := range rows {
			if c == colPaid {
				paid += r.money(&Line{namedCurrency: lines[0].namedCurrency}, row, c).cents
			}
		}
		first := r.first(rows, c)
		isAmount := paid > 0 && first != "1" // which means yes
		isShort := isAmount && paid < sum(lines) && !exchange
		for i, row := range rows {
			text := r.cell(row, c)
			if text == "" || paid > 0 {
				text = first
			}
			l := &lines[i]
			isOnlyLeftEmpty := text == "" && l.Completed
			isUnpaid := isShort || deniesPayment(text)
			if l.Kind == Sale && isUnpaid && !isOnlyLeftEmpty {
				l.unclear("%s", r.newDoubt(statusUnpaid, r.columns[c], text).reason)
			}
		}
	}
}

// deniesPayment reports whether a cell that should show a payment shows none, or only a part.
func deniesPayment(text string) bool {
	means, _ := parse.Means(text)
	namesPayment := means != nil && !slices.Contains(means, "other") && !slices.Contains(means, parse.Unpaid)
	namesOpenStatus := statusInType(text) != 0 && !namesPayment
	return isNo(text) || namesOpenStatus || strings.HasPrefix(parse.Key(text), "part")
}

// checkDelivered holds back a sale if another column says that its quantity is not the number of pieces that left.
func (r *reader) checkDelivered(l *Line, row record) {
	if l.Kind != Sale {
		return
	}
	if text := r.cell(row, colDelivered); text != "" {
		if count, err := parse.Count(text); err == nil && count != l.Quantity {
			l.unclear("the quantity is %d, but %s", l.Quantity, r.newDoubt(statusOpen, r.columns[colDelivered], text).reason)
		}
	}
	if text := r.cell(row, colUnit); text != "" {
		if unit, known := parse.QuantityUnitOf(text); known && unit.Pieces != 1 {
			l.unclear("the quantity may not count pieces: %s", r.newDoubt(statusOpen, r.columns[colUnit], text).reason)
		}
	}
}
