package shop

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
	"github.com/custodyledger/custodyledger/ledger/telling"
)

// Limits of what a preview lists.
const (
	rowsUnfolded    = 3
	answersUnfolded = 5
	listedMax       = 200
	remediesMax     = 5
)

// importPreview is what a person reads before a list is signed. It does not change once it is shown.
type importPreview struct {
	*readout.Preview
	File                string
	Good                int
	Rows, MoreRows      []stockimport.ImportRow // the new ones or, without a plan, any
	AllRows             []stockimport.ImportRow // the first ones, unless all are new
	Private             []string                // headers of the columns that stay off the ledger
	Remembered, Dropped []string
	Problems            site.Excerpt[*readout.Problem]
	Remedies            []readout.Remedy

	Refusal     string // if set, there is no plan
	MaySkip     bool
	MayEdit     bool
	HasMapping  bool
	Kinds       string // such as "8 finished pieces, 6 single stones"
	Doubtful    int
	Acquisition *dialog.Question // is answered with the signature

	ToRegister int
	// New, Unchanged and ChangeCount add up to Good. A further delivery is a changed line.
	New, Unchanged    int
	Partial           bool
	GoneUnknown       bool
	LeftCount         int
	Sales, Missing    site.Excerpt[string] // what the list lacks, and is or is not to be recorded as sold
	Outdated          site.Excerpt[stockimport.Change]
	MayChooseOutdated bool
	Changes           []stockimport.Change
	MoreChanges       site.Excerpt[stockimport.Change]
	ChangeCount       int
	ChangedFields     string
	Corrections       *stockimport.Corrections
	OpenAssumptions   []readout.Assumption
	OtherAssumptions  string
	Left              site.Excerpt[stockimport.Entry]
	Updates           map[stockimport.Update]string // the question for each that is offered
	Thefts            stockimport.NumberCheck
}

func newImportPreview(i *stockimport.Import, corrections *stockimport.Corrections) *importPreview {
	p := &importPreview{Corrections: corrections, Preview: i.List.Preview, File: i.File.Name, Dropped: i.Dropped}
	p.MayEdit = !p.Blocked && len(i.List.Entries) > 0
	p.Good = p.Lines - p.BadCount
	p.Problems = site.FirstOf(p.Bad, listedMax)
	rows := i.Rows(listedMax)
	for _, c := range p.Columns {
		if c.Meaning == "" && c.Examples != nil {
			p.Private = append(p.Private, c.Header)
		}
	}
	p.Remembered = i.RememberedTexts()
	p.HasMapping, p.Kinds, p.Doubtful = i.List.Mapping != nil, stocklist.CountKinds(i.List.Tally.Kinds), i.List.Tally.Doubtful
	for _, problem := range p.Bad {
		p.offer(problem.Remedy)
	}
	for _, warning := range p.Warnings {
		p.offer(warning.Remedy)
	}
	if err := i.Refusal(); err != nil {
		p.Refusal = site.Advised(business.Warning{Code: fault.CodeOf(err), Message: err.Error()})
		p.MaySkip = !p.Blocked && p.Good > 0
	} else {
		p.addPlan(i)
		if i.Plan.New < p.Good {
			p.AllRows, rows = rows, i.NewRows(listedMax)
		}
	}
	p.Rows = site.FirstOf(rows, rowsUnfolded).Shown
	p.MoreRows = rows[len(p.Rows):]
	return p
}

// UnlistedRows counts the new rows that the preview has no room for.
func (p *importPreview) UnlistedRows() int { return max(p.ToRegister-listedMax, 0) }

// Actions words all that a signature does on the ledger, as in "register 2 new lines and record 1 sale".
func (p *importPreview) Actions() string {
	var actions []string
	add := func(verb string, count int, noun string) {
		if count > 0 {
			actions = append(actions, verb+" "+telling.Count(count, noun))
		}
	}
	add("register", p.ToRegister, "new line")
	if p.Corrections != nil {
		add("correct", len(p.Corrections.Questions), "record")
		add("record", len(p.Corrections.Sales), "sale")
	}
	return telling.List(actions, "and")
}

// FoldsAnswers reports whether the remembered answers are too many for a line.
func (p *importPreview) FoldsAnswers() bool { return len(p.Remembered) > answersUnfolded }

func (p *importPreview) offer(r *readout.Remedy) {
	if r != nil && len(p.Remedies) < remediesMax && !slices.Contains(p.Remedies, *r) {
		p.Remedies = append(p.Remedies, *r)
	}
}

func (p *importPreview) addPlan(i *stockimport.Import) {
	p.ToRegister = i.Plan.ToRegister()
	p.Sales = namesOfMissing(p.Corrections.Sales)
	p.Missing = namesOfMissing(slices.DeleteFunc(i.Plan.Missing(), func(m *stockimport.Missing) bool { return m.IsSale }))
	p.Left = site.FirstOf(i.Plan.Left, listedMax)
	p.LeftCount = len(i.Plan.Left)
	p.Partial, p.GoneUnknown = i.Plan.Partial, i.Plan.GoneUnknown
	p.OpenAssumptions, p.OtherAssumptions = stockimport.SplitAssumptions(p.Preview)
	if p.Acquisition = i.AcquisitionQuestion(); p.Acquisition != nil {
		p.Remedies = slices.DeleteFunc(p.Remedies, func(r readout.Remedy) bool { return r.Key == dialog.KeyAcquired })
	}
	p.OpenAssumptions = slices.DeleteFunc(p.OpenAssumptions, func(a readout.Assumption) bool { return a.Question == p.Acquisition })
	changed, outdated := i.Plan.ChangedAndOutdated()
	changes := copiesOf(changed)
	p.Outdated, p.MayChooseOutdated = site.FirstOf(copiesOf(outdated), listedMax), len(choosableOutdated(i.Plan)) > 0
	p.ChangeCount = len(changes)
	p.Unchanged = i.Plan.Unchanged - (len(i.Plan.Outdated) - len(outdated))
	p.New = p.Good - p.Unchanged - p.ChangeCount
	p.ChangedFields = stockimport.ChangedFields(changed)
	p.Changes = site.FirstOf(changes, rowsUnfolded).Shown
	p.MoreChanges = site.FirstOf(changes[len(p.Changes):], listedMax)
	p.Updates = map[stockimport.Update]string{}
	for _, update := range stockimport.Updates {
		if question := i.UpdateQuestion(update); question != "" {
			p.Updates[update] = question
		}
	}
}

// copiesOf keeps later choices from changing a page that was shown.
func copiesOf(changes []*stockimport.Change) []stockimport.Change {
	copies := make([]stockimport.Change, len(changes))
	for n, c := range changes {
		copies[n] = *c
	}
	return copies
}

// choosableOutdated returns the rows that are asked about only if the person wishes, such as to undo a fix.
func choosableOutdated(plan *stockimport.Plan) []*stockimport.Change {
	return slices.DeleteFunc(slices.Clone(plan.Outdated), func(c *stockimport.Change) bool { return len(c.Choices) == 0 })
}
