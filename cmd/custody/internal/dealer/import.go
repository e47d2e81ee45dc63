package dealer

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/format"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/importer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Codes of the errors of an import.
const (
	ListOfJewelry fault.Code = "list-of-jewelry"
	ListHasErrors fault.Code = "list-has-errors"
	ListUnclear   fault.Code = "list-unclear"
	StockChanged  fault.Code = "stock-changed" // since the plan was shown
)

// ImportRequest is a stock list with what is known about it.
type ImportRequest struct {
	File         *stocklist.File
	Answers      stocklist.Answers
	SkipBadLines bool
	// Recall uses the answers for the last list with these headers. Set it only if somebody sees or has
	// approved them: natural and laboratory-grown stock often come with the same headers.
	Recall bool
	// Attended says that a person answers questions and reads the plan.
	Attended bool
}

// Import is a stock list on its way to the ledger. It is not safe for concurrent use.
//
//	ReadImport → Question, Answer → Refusal → PlanImport → CommitImport → Close
//
// It streams its rows and bypasses the outbox: importing the list again finishes an interrupted import.
type Import struct {
	ImportRequest
	List *stocklist.List
	// Plan is nil until the list is compared with the book. The caller records its decisions in it.
	Plan *importer.Plan

	Remembered []string // keys of the recalled answers
	Dropped    []string // recalled answers that do not cover this list, as "key = value"
	HasMemory  bool     // the book has answers that the request lacks
	BookOnly   bool     // the node does not show the stock

	book *book.Book // nil if there is none yet
	interview
	bookVersion string       // that Plan was made from
	unlock      func() error // nil unless the import lock is held
}

// ReadImport reads a list. It needs neither key nor node, and b may be nil.
func ReadImport(b *book.Book, r ImportRequest) (*Import, error) {
	i := &Import{ImportRequest: r, book: b}
	i.Answers = stocklist.Answers{}
	maps.Copy(i.Answers, r.Answers)
	i.asked = map[string]*stocklist.Question{}
	i.passed = map[string]bool{}
	if err := i.recall(); err != nil {
		return nil, err
	}
	return i, i.read()
}

func (i *Import) recall() error {
	if i.book == nil {
		return nil
	}
	last, err := i.book.Answers(i.File.Layout)
	if i.Attended {
		delete(last, stocklist.KeyAcquired) // it changes from list to list
	}
	if i.Answers[stocklist.KeyMaterial]+i.Answers[stocklist.KeySpecies] != "" {
		delete(last, stocklist.KeyMaterial)
		delete(last, stocklist.KeySpecies)
	}
	for _, key := range slices.Sorted(maps.Keys(last)) {
		if _, stated := i.Answers[key]; stated || key == stocklist.KeySeparator {
			continue
		}
		i.HasMemory = true
		if i.Recall {
			i.Answers[key] = last[key]
			i.Remembered = append(i.Remembered, key)
		}
	}
	return err
}

// overruledSuffix follows a layout to name the book's record of what its answers were given for.
const overruledSuffix = " overruled"

// remember keeps the answers for the next list, with the words that they cover.
func (i *Import) remember() error {
	l := i.List
	before, err := i.book.Answers(l.Layout + overruledSuffix)
	if err != nil {
		return err
	}
	covered := l.Overruled()
	maps.Copy(covered, before)
	if err := i.book.Remember(l.Layout+overruledSuffix, covered, l.Preview.Format); err != nil {
		return err
	}
	return i.book.Remember(l.Layout, i.Answers, l.Preview.Format)
}

// read reads the list without those recalled answers that would overrule words they were not given for.
func (i *Import) read() error {
	list, err := i.File.Read(i.Answers)
	if err != nil {
		return err
	}
	i.List = list
	i.Plan = nil
	i.queue = list.Preview.Questions
	i.stale = false
	if len(i.Remembered) == 0 {
		return nil
	}
	covered, err := i.book.Answers(i.File.Layout + overruledSuffix)
	if err != nil {
		return err
	}
	for hash, key := range list.Overruled() {
		if at := slices.Index(i.Remembered, key); at >= 0 && covered[hash] == "" {
			i.Dropped = append(i.Dropped, key+" = "+i.Answers[key])
			i.Remembered = slices.Delete(i.Remembered, at, at+1)
			delete(i.Answers, key)
			return i.read()
		}
	}
	return nil
}

// Refusal returns why nothing of the list may be signed, or nil.
func (i *Import) Refusal() error {
	switch p := i.List.Preview; {
	case p.Jewelry > 0 && p.BadCount == p.Lines:
		return fault.New(ListOfJewelry, "", "finished jewelry and metal cannot be imported yet; nothing was sent")
	case p.BadCount > 0 && !i.SkipBadLines:
		return fault.New(ListHasErrors, "", "%s; nothing was sent", telling.Count(p.BadCount, "bad line"))
	case p.Blocked:
		return fault.New(ListUnclear, "", "it cannot be read for certain; nothing was sent")
	}
	return nil
}

// Compare sets Plan from the book alone, if there is one. Such a plan cannot be committed.
func (i *Import) Compare() (err error) {
	if i.book != nil {
		i.Plan, err = importer.Compare(i.List, i.book, nil)
	}
	return err
}

// ImportRow is a row as it would be registered.
type ImportRow struct {
	stocklist.Place
	Stock string            `json:"stock,omitempty"`
	Price string            `json:"price,omitempty"`
	Goods map[string]string `json:"goods"`
}

// Rows returns the first good rows, up to limit.
func (i *Import) Rows(limit int) (rows []ImportRow) {
	for row := range i.List.Rows() {
		shown := ImportRow{row.Place, row.Stock, row.Price, map[string]string{}}
		for _, fact := range format.Facts {
			if value := fact.Of(row.Register); value != "" {
				shown.Goods[fact.Name] = value
			}
		}
		if stage := words.Of(row.Register.Stage); stage != "" {
			shown.Goods["stage"] = stage
		}
		shown.Goods["acquired"] = words.Of(row.Register.Acquisition)
		rows = append(rows, shown)
		if len(rows) == limit {
			break
		}
	}
	return rows
}

// Stone describes the goods briefly: "rough natural sapphire 2.50 ct".
func (r ImportRow) Stone() string {
	g := r.Goods
	return words.Join(" ", strings.TrimPrefix(g["stage"], "polished"), g["nature"], cmp.Or(g["species"], g["material"]), g["carat"], "ct")
}

// Details lists the facts that Stone leaves out.
func (r ImportRow) Details() string {
	var parts []string
	for _, fact := range format.Facts {
		inStone := slices.Contains([]string{"nature", "species", "material", "carat"}, fact.Name)
		if value := r.Goods[fact.Name]; value != "" && value != "1" && !inStone {
			parts = append(parts, fact.Name+" "+value)
		}
	}
	return strings.Join(parts, ", ")
}
