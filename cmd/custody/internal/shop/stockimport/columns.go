package stockimport

import (
	"encoding/hex"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/dialog"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/stocklist/readout"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// ListQuestion is a question about the whole list or one of its columns. It stays listed once it is answered, so that
// the person can change the answer.
type ListQuestion struct {
	*dialog.Question
	Answer string // empty while it is open

	ofProposal bool // the list is read with a proposed answer meanwhile, and so does not raise the question again
}

// IsDue reports whether the import waits for the answer.
func (q ListQuestion) IsDue() bool { return q.Answer == "" && !q.Optional }

// ProposeMapping reads the list with a stocklist.Mapping from now on: the stated or remembered one, or else a proposal.
// It reports whether a person has to confirm the columns. Call it only if a person is there.
func (i *Import) ProposeMapping() (isNew bool, err error) {
	if m := i.List.Mapping; m != nil {
		m.AddTo(i.Answers)
		for _, q := range i.List.ProposalQuestions() { // a column may have been empty when the mapping was confirmed
			i.listQuestions = append(i.listQuestions, ListQuestion{Question: q, ofProposal: true})
		}
		if i.List.HasFollowed {
			added := i.List.AddedQuestions()
			for _, q := range added {
				i.listQuestions = append(i.listQuestions, ListQuestion{Question: q, ofProposal: true})
			}
			i.Remembered = slices.DeleteFunc(i.Remembered, dialog.IsColumnKey) // their positions have changed
			return i.WasUndone || added != nil, i.read()
		}
		return i.WasUndone || i.List.HasNewColumns && !i.List.IsKnownExport(), nil
	}
	m, questions, err := i.List.Propose()
	if m == nil {
		return false, err
	}
	for _, q := range questions {
		i.listQuestions = append(i.listQuestions, ListQuestion{Question: q, ofProposal: true})
	}
	m.AddTo(i.Answers)
	return !i.List.IsKnownExport(), i.read()
}

// ListQuestions returns the open questions about the list and its columns, and those that this import has answered.
func (i *Import) ListQuestions() []ListQuestion {
	raised := i.List.ListQuestions()
	var all []ListQuestion
	for _, q := range i.listQuestions {
		if at := slices.IndexFunc(raised, func(open *dialog.Question) bool { return open.Key == q.Key }); at >= 0 {
			if q.Question = raised[at]; !q.Optional {
				q.Answer = "" // it did not settle the question
			}
			raised = slices.Delete(raised, at, at+1)
		} else if q.Answer == "" && !q.ofProposal {
			continue // another answer has settled it
		}
		all = append(all, q)
	}
	for _, q := range raised {
		all = append(all, ListQuestion{Question: q})
	}
	i.listQuestions = all
	return slices.Clone(all)
}

// NeedsAnswers reports whether a question is due, or the last such list had a fact that holds for one list only.
func (i *Import) NeedsAnswers() bool {
	return slices.ContainsFunc(i.ListQuestions(), ListQuestion.IsDue) ||
		slices.ContainsFunc(i.List.FactsOfList(), func(q *dialog.Question) bool { return slices.Contains(i.expired, q.Key) })
}

// Change reads the list with other answers about itself and its columns. An empty value takes an answer back. After an
// error, nothing has changed.
func (i *Import) Change(changes dialog.Answers) error {
	if len(changes) == 0 {
		return nil
	}
	before, remembered := i.Answers, i.Remembered
	isChanged := func(key string) bool { _, ok := changes[key]; return ok }
	i.Answers = i.List.Change(before, changes)
	i.Remembered = slices.DeleteFunc(slices.Clone(remembered), func(key string) bool { return isChanged(key) || i.Answers[key] == "" })
	hasOtherHeaders := isChanged(dialog.KeySheet)
	if hasOtherHeaders {
		i.Answers = i.Answers.WithoutMapping()
	}
	reviewed := i.File.Saved.Rows
	if slices.ContainsFunc(slices.Collect(maps.Keys(changes)), dialog.IsMappingKey) {
		i.reopenRows()
	}
	if err := i.read(); err != nil {
		i.Answers, i.Remembered, i.File.Saved.Rows = before, remembered, reviewed
		return err
	}
	for n, q := range i.listQuestions {
		if isChanged(q.Key) || q.Answer != "" {
			i.listQuestions[n].Answer = i.Answers[q.Key]
		}
	}
	if !hasOtherHeaders {
		return nil
	}
	i.listQuestions = slices.DeleteFunc(i.listQuestions, func(q ListQuestion) bool { return q.Column != 0 })
	_, err := i.ProposeMapping()
	return err
}

// UndoneNotice tells a person why the columns are shown although they are remembered.
const UndoneNotice = "The last import with these columns was undone. Its answers are filled in, so check them for the mistake."

// reopenRows forgets, for this import, which rows were accepted as they were read then. Edits stay.
func (i *Import) reopenRows() {
	i.File.Saved.Rows = maps.Clone(i.File.Saved.Rows)
	maps.DeleteFunc(i.File.Saved.Rows, func(_, answer string) bool { return answer == dialog.Confirmed })
}

// RowQuestions returns the open questions that settle the doubts of some rows, and then those that were answered.
func (i *Import) RowQuestions() (all []AnsweredCause) {
	for _, c := range i.List.Preview.Causes {
		if !slices.ContainsFunc(i.answered, func(a AnsweredCause) bool { return a.Key == c.Key }) {
			all = append(all, AnsweredCause{Cause: c})
		}
	}
	return append(all, i.answered...)
}

// NeedsReview reports whether a row is bad, or is doubtful and has not been reviewed as it is now read.
func (i *Import) NeedsReview() bool {
	return slices.ContainsFunc(i.List.Entries, func(e stocklist.Entry) bool { return sectionOf(e) == NeedsLook }) ||
		slices.ContainsFunc(i.List.Preview.Causes, func(c *readout.Cause) bool { return slices.Contains(i.expired, c.Key) })
}

// Reread makes List reflect all answers and edits.
func (i *Import) Reread() error {
	if !i.stale {
		return nil
	}
	return i.read()
}

// AcquisitionQuestion returns the question how the new goods of a planned list came to the shop, or nil.
func (i *Import) AcquisitionQuestion() *dialog.Question {
	isOpeningStock := i.Plan.IsFirst() && !i.List.HasPurchases()
	for _, a := range i.List.Preview.Assumptions {
		if a.About == dialog.KeyAcquired && i.Plan.New > 0 && !isOpeningStock {
			return a.Question
		}
	}
	return nil
}

// Records of the book, each named by a layout and a suffix. The layout's own record has the other answers.
const (
	mappingSuffix = " mapping"  // the answers that need a mapping, or hold one
	oneListSuffix = " one list" // the answers that hold for one file, with its hash under fileKey
	fileKey       = "file"
	// mappedLayouts has the headers of each layout with a mapping, one in each line.
	mappedLayouts = "layouts with a mapping"
)

// nearestLayout returns the layout whose answers the list starts from. That is its own, unless a person imports a list
// with new headers, most of which an earlier list with a mapping had.
func (i *Import) nearestLayout() (string, error) {
	own, err := i.book.Answers(i.File.Layout + mappingSuffix)
	if err != nil || len(own) > 0 || !i.Attended || i.Answers[dialog.KeyHeaders] != "" {
		return i.File.Layout, err
	}
	layouts, err := i.book.Answers(mappedLayouts)
	headers := headerSet(i.File.Headers)
	nearest, fewest := i.File.Layout, math.MaxInt
	for _, layout := range slices.Sorted(maps.Keys(layouts)) {
		earlier := strings.Split(layouts[layout], "\n")
		shared := len(slices.DeleteFunc(slices.Clone(earlier), func(header string) bool { return !slices.Contains(headers, header) }))
		if changes := len(earlier) + len(headers) - 2*shared; changes < fewest && stocklist.AreMostlyShared(shared, len(earlier), len(headers)) {
			nearest, fewest = layout, changes
		}
	}
	return nearest, err
}

func headerSet(headers []string) (set []string) {
	for _, header := range headers {
		if header = strings.ToLower(words.OneLine(header)); header != "" {
			set = words.AppendOnce(set, header)
		}
	}
	return set
}

// rememberHeaders lets a later list with other columns find this list's mapping.
func (i *Import) rememberHeaders() error {
	before, err := i.book.Answers(mappedLayouts)
	if err != nil {
		return err
	}
	layouts := map[string]string{i.File.Layout: strings.Join(headerSet(i.File.Headers), "\n")}
	maps.Copy(layouts, before)
	return i.book.Remember(mappedLayouts, layouts, i.List.Preview.Format)
}

// recallMapping returns the remembered mapping and, if a person imports the very same file again, its other answers.
func (i *Import) recallMapping() (dialog.Answers, error) {
	mapping, err := i.book.Answers(i.recalled + mappingSuffix)
	if err != nil {
		return nil, err
	}
	ofOneList, err := i.book.Answers(i.recalled + oneListSuffix)
	if err != nil {
		return nil, err
	}
	recalled := dialog.Answers{}
	if i.Answers[dialog.KeyHeaders] == "" { // a saved mapping is whole
		maps.Copy(recalled, mapping)
	}
	maps.DeleteFunc(recalled, i.Answers.Outranks)
	isSameFile := ofOneList[fileKey] == hex.EncodeToString(i.File.SHA256[:])
	delete(ofOneList, fileKey)
	if isSameFile && i.Attended {
		maps.Copy(recalled, ofOneList)
	} else {
		i.expired = slices.Collect(maps.Keys(ofOneList))
	}
	maps.DeleteFunc(recalled, func(key, answer string) bool { return dialog.Answers{key: answer}.Validate() != nil }) // of a later release
	return recalled, nil
}

// rememberAnswers sorts the answers that are about no particular rows into the book's three records.
func (i *Import) rememberAnswers() error {
	general, mapping := dialog.Answers{}, dialog.Answers{}
	ofOneList := dialog.Answers{fileKey: hex.EncodeToString(i.File.SHA256[:])}
	for key, answer := range i.generalAnswers() {
		switch defined := dialog.WordsOf(key); {
		case key == dialog.KeyConfirm, defined != nil && i.kept[defined[0]] != "":
		case dialog.HoldsForOneList(key):
			ofOneList[key] = answer
		case key == dialog.KeyAcquired: // a person is asked for each new file, and a script is not
			general[key], ofOneList[key] = answer, answer
		case !dialog.IsMappingKey(key):
			general[key] = answer
		default:
			mapping[key] = answer
		}
	}
	layout, saved := i.List.Layout, i.List.Preview.Format
	if len(mapping) > 0 { // a script without a mapping does not make the shop confirm its columns again
		if err := i.book.Remember(layout+mappingSuffix, mapping, saved); err != nil {
			return err
		}
		if err := i.rememberHeaders(); err != nil {
			return err
		}
	}
	if i.Attended {
		if err := i.book.Remember(layout+oneListSuffix, ofOneList, saved); err != nil {
			return err
		}
	}
	return i.book.Remember(layout, general, saved)
}

// forgetMapping drops a remembered mapping, because the layout is the same and the columns are not.
func (i *Import) forgetMapping() {
	for _, key := range i.Remembered {
		if dialog.IsMappingKey(key) {
			delete(i.Answers, key)
		}
	}
	i.Remembered = slices.DeleteFunc(i.Remembered, dialog.IsMappingKey)
}

// RememberedTexts words the recalled answers. The columns of a mapping count as one answer.
func (i *Import) RememberedTexts() (texts []string) {
	for _, key := range i.Remembered {
		if key == dialog.KeyHeaders {
			texts = append(texts, "what the columns mean")
		} else if !dialog.IsColumnKey(key) {
			texts = append(texts, words.OneLine(key+" = "+i.Answers[key]))
		}
	}
	return texts
}

// TrialRow is a row as it would be registered, beside its cells.
type TrialRow struct {
	ImportRow
	Kind  dialog.RowKind
	Cells []readout.SourceCell
}

// Parts returns what would be signed, one material or group of facts at a time.
func (r TrialRow) Parts() []string {
	r.Supplier, r.Invoice = "", "" // they are private
	all := strings.Split(r.DetailsWithDay(""), "; ")
	if r.Goods["carat"] != "" {
		for _, code := range r.treatments {
			if code != "" {
				all = append(all, parse.TreatmentWords(code))
			}
		}
	}
	return slices.DeleteFunc(all, func(part string) bool { return part == "" })
}

// Trials returns the first row of each kind, and some more.
func (i *Import) Trials() (first, more []TrialRow) {
	for _, kind := range dialog.RowKinds {
		for n, trial := range i.List.Tally.Trials[kind] {
			shown := importRows(slices.Values([]*readout.Row{&trial.Row}), 1)[0]
			row := TrialRow{ImportRow: shown, Kind: kind, Cells: trial.Cells}
			if n == 0 {
				first = append(first, row)
			} else {
				more = append(more, row)
			}
		}
	}
	return first, more
}
