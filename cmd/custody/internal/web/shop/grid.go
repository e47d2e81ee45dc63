package shop

import (
	"cmp"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/stockimport"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// gridPrompt is an import that waits for the review of its materials. The review has a route of its own, so that an
// edit from an older tab is saved too.
type gridPrompt struct {
	*stockimport.Grid
	*readout.Preview
	File  string
	Error string

	Asked          []askedField // about the whole list
	Open, Answered []askedCause
	Remember       bool // the shop's words, for its next lists
}

// reviewRows shows the second screen of an import until the person goes on.
func (t *task) reviewRows(i *stockimport.Import) error {
	seen := keysOf(i.ListQuestions())
	g := &gridPrompt{Remember: i.KeepsWords() || len(i.NewWords()) == 0}
	g.addQuestions(i, nil, seen)
	for {
		form, err := t.askGrid(i, g)
		if err != nil {
			return err
		}

		// Take the answers, and read the list with them and with the edited rows.
		next := &gridPrompt{Remember: form.Has("remember") || g.Remember && g.Open == nil && g.Answered == nil}
		rejected := g.applyAnswers(i, form)
		changes, invalid := changedAnswers(form)
		if err := errors.Join(invalid, i.Change(changes)); err != nil {
			next.Error = site.Sentence(err.Error())
		}
		if err := i.Reread(); err != nil {
			return fault.At("list", err)
		}
		if err := i.KeepWords(next.Remember); err != nil {
			return err
		}

		if form.Has("back") {
			if err := t.confirmColumns(i); err != nil {
				return err
			}
			seen = keysOf(i.ListQuestions())
		}
		if next.addQuestions(i, rejected, seen); form.Has("continue") && !next.asksMoreThan(g) {
			// The person has seen the bad lines, and the summary lists them as left out.
			i.SkipBadLines = i.List.Preview.BadCount < i.List.Preview.Lines
			return nil
		}
		g = next
	}
}

func keysOf(questions []stockimport.ListQuestion) (keys []string) {
	for _, q := range questions {
		keys = append(keys, q.Key)
	}
	return keys
}

func (t *task) askGrid(i *stockimport.Import, g *gridPrompt) (url.Values, error) {
	g.Grid, g.Preview, g.File = stockimport.NewGrid(i.List, i.SaveEdits), i.List.Preview, i.File.Name
	defer g.Close()
	for {
		answer, err := t.ask(t.Ctx, prompt{Grid: g})
		if err == nil || t.Ctx.Err() != nil || !g.Used() { // only an idle review times out
			return answer, err
		}
	}
}

type gridPage struct {
	stockimport.GridPage
	List           *gridPrompt
	Job, Search    string
	Entries        []gridEntry
	Previous, Next int
	NoSelection    bool
}

type gridEntry struct {
	stockimport.GridRow
	Title, Recorded string
	Source          []markedCell
	Fields          stockimport.Edit // with an empty part at the end
	Count           int              // of its section, if it is the first of that on the page
	Focus           bool
}

// Kinds returns what the row can be made.
func (gridEntry) Kinds() []dialog.RowKind { return stockimport.EditKinds }

// markedCell is a source cell, split at its doubtful words.
type markedCell struct {
	Header string
	Spans  []markedSpan
	Long   bool
}

type markedSpan struct {
	Text     string
	Doubtful bool
}

// longCellBytes is the length from which a cell scrolls.
const longCellBytes = 400

var wordOrGap = lazyregexp.New(`[\pL\pN]+|[^\pL\pN]+`)

func markDoubts(m readout.Materials) (cells []markedCell) {
	var doubtful []string
	for _, d := range m.Doubts {
		doubtful = append(doubtful, parse.Words(strings.Join(d.Words, " "))...)
	}
	for _, source := range m.Source {
		c := markedCell{Header: source.Header, Long: len(source.Text) > longCellBytes}
		from := 0
		for _, at := range wordOrGap.FindAllStringIndex(source.Text, -1) {
			if word := source.Text[at[0]:at[1]]; slices.Contains(doubtful, parse.Key(word)) {
				c.Spans = append(c.Spans, markedSpan{source.Text[from:at[0]], false}, markedSpan{word, true})
				from = at[1]
			}
		}
		c.Spans = append(c.Spans, markedSpan{source.Text[from:], false})
		cells = append(cells, c)
	}
	return cells
}

func (v *visit) showGrid(job string, g *gridPrompt) error {
	number, _ := strconv.Atoi(v.R.FormValue("page"))
	p := gridPage{List: g, Job: job, Search: v.R.FormValue("find"), NoSelection: v.R.FormValue("unselected") != ""}
	p.GridPage = g.Page(p.Search, number)
	p.Previous = p.Number - 1
	p.Next = (p.Number + 1) % (p.Last + 1)
	focus := slices.IndexFunc(p.Rows, func(r stockimport.GridRow) bool { return r.Rejection != "" })
	for n, r := range p.Rows {
		e := gridEntry{GridRow: r, Title: cmp.Or(r.Stock, r.Place.String()), Source: markDoubts(r.Materials), Fields: r.Form(), Focus: n == focus}
		e.Recorded = r.ShortBill
		e.Fields.Parts = append(slices.Clip(e.Fields.Parts), stockimport.EditPart{})
		if n == 0 || r.Section != p.Rows[n-1].Section {
			e.Count = p.Counts[r.Section]
		}
		p.Entries = append(p.Entries, e)
	}
	return v.Render("grid", "Review your list", p)
}

// gridEdits returns the rows that differ from what the form showed, and the selected ones.
func gridEdits(form url.Values) map[string]stockimport.Edit {
	edits := map[string]stockimport.Edit{}
	for _, id := range form["row"][:min(len(form["row"]), stockimport.GridPageRows)] {
		e := stockimport.Edit{Open: form.Has("open-" + id), Skip: form.Has("skip-" + id), Kind: dialog.RowKind(form.Get("kind-" + id))}
		e.Amounts = dialog.Amounts{GrossWeight: words.OneLine(form.Get("gross-" + id)), Quantity: words.OneLine(form.Get("quantity-" + id))}
		for fields := range slices.Chunk(form["part-"+id], 3) {
			fields = append(fields, "", "")
			p := stockimport.EditPart{Material: words.OneLine(fields[0]), Weight: words.OneLine(fields[1]), Origin: words.OneLine(fields[2])}
			if p != (stockimport.EditPart{}) {
				e.Parts = append(e.Parts, p)
			}
		}
		action := ""
		if slices.Contains(form["selected"], id) {
			action = form.Get("selection")
		}
		switch action {
		case "replace":
			own := e.Amounts // new materials leave the row's gross weight and quantity as they are
			e = stockimport.EditOf(form.Get("materials"))
			e.GrossWeight, e.Quantity = cmp.Or(e.GrossWeight, own.GrossWeight), cmp.Or(e.Quantity, own.Quantity)
		case "add":
			added := stockimport.EditOf(form.Get("materials"))
			e.Parts = append(e.Parts, added.Parts...)
			e.GrossWeight, e.Quantity = cmp.Or(added.GrossWeight, e.GrossWeight), cmp.Or(added.Quantity, e.Quantity)
			e.Kind = "" // a metal makes a piece of a loose stone
		case "complete":
			e.Open = false
		case "skip":
			e.Skip = true
		case "reset":
			e.Reset = true
		}
		if e.Digest() != form.Get("shown-"+id) {
			edits[id] = e
		}
	}
	return edits
}

// editGrid saves the edits of a page, whichever button sent them.
func (v *visit) editGrid() error {
	j, err := v.Job()
	if err != nil {
		return stockimport.ErrClosed
	}
	progress, _ := j.Progress()
	g := promptOf(progress).Grid
	if v.Phone {
		return site.ErrNoPage
	} else if g == nil {
		return stockimport.ErrClosed
	}
	if err := v.ParseForm(); err != nil {
		return err
	}
	form := v.R.PostForm
	if err := g.Apply(gridEdits(form)); err != nil {
		return err
	}
	to := url.Values{"page": {cmp.Or(form.Get("to"), form.Get("page"))}, "find": {form.Get("found")}}
	switch rejectedOn := g.Page("", 1).RejectedOn; {
	case form.Has("cancel"), form.Has("back"), form.Has("continue") && rejectedOn == 0, g.hasAnswers(form):
		if rejectedOn > 0 {
			form.Del("continue")
		}
		form.Set("question", progress.Prompt.ID)
		return v.AnswerJob()
	case form.Has("continue"):
		to = url.Values{"page": {strconv.Itoa(rejectedOn)}}
	case form.Has("find") && form.Get("find") != form.Get("found"):
		to = url.Values{"find": {form.Get("find")}}
	case form.Has("selection") && !form.Has("selected"):
		to.Set("unselected", "yes")
	}
	return v.Redirect("job/" + j.ID + "?" + to.Encode())
}
