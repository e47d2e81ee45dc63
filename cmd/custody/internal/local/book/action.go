package book

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	"github.com/custodyledger/custodyledger/ledger"
)

// ActionKind says what an action was.
type ActionKind string

// The kinds of actions that can be undone.
const (
	ImportAction   ActionKind = "import"
	AnswerAction   ActionKind = "answer"
	SaleAction     ActionKind = "sale"
	ReleaseAction  ActionKind = "release"
	OrdersAction   ActionKind = "orders"
	EditAction     ActionKind = "edit"
	AssemblyAction ActionKind = "assembly"
	BenchAction    ActionKind = "bench"
	FixAction      ActionKind = "correction" // in the book
	RestateAction  ActionKind = "fix"        // on the ledger
)

// Action is one thing that a person did, however many requests it took. The book has it from its first step on.
type Action struct {
	ID    string     `json:"id"`
	Kind  ActionKind `json:"kind"`
	At    time.Time  `json:"at,omitzero"`
	Title string     `json:"title,omitzero"` // such as the name of a file
	// Incomplete says that the person's step did more than undoing the action reverses. It is not stored: a list
	// describes an action by what it has logged.
	Incomplete bool `json:"-"`
}

// Verb says what a step did.
type Verb string

// The verbs.
const (
	Registered Verb = "registered"
	Corrected  Verb = "corrected" // description or weight, on the ledger
	Restated   Verb = "restated"  // by a revision, which has an undo
	Filed      Verb = "filed"
	Sold       Verb = "sold"
	Released   Verb = "released" // to a non-member, without a sale
	TookBack   Verb = "took-back"
	Paid       Verb = "paid"
	Assembled  Verb = "assembled"
	Parted     Verb = "parted" // a lot, for an assembly
	Worked     Verb = "worked" // at the bench
	Edited     Verb = "edited"
)

// Step is what an action did to one item, or to the book as a whole.
type Step struct {
	Verb    Verb           `json:"verb"`
	Item    ledger.ItemID  `json:"item,omitzero"`
	Event   ledger.EventID `json:"event,omitzero"`
	Entry   uint64         `json:"entry,omitzero"`
	Outputs int            `json:"outputs,omitzero"` // of a split
	Payment string         `json:"payment,omitzero"` // its id
	Edits   []Edit         `json:"edits,omitzero"`
	Work    *Work          `json:"work,omitzero"`
	// Before has the values that reverse a correction.
	Before map[string]string `json:"before,omitzero"`
	// Recount says that a new count was recorded together with a restatement, which rules out its undo.
	Recount bool `json:"recount,omitzero"`
}

// Key identifies a step within its action.
func (s Step) Key() string { return shortHash(JSONText(s)) }

func shortHash(text string) string { return fmt.Sprintf("%.12x", sha256.Sum256([]byte(text))) }

// Log adds steps to an action, unless that is nil. Logging the same steps again changes nothing.
func (t *Tx) Log(a *Action, steps ...Step) {
	if a == nil || len(steps) == 0 {
		return
	}
	actionHead.Put(t, a.ID, *a)
	actionSteps.Put(t, a.ID+" "+shortHash(a.ID+JSONText(steps)), steps)
}

// Actions returns the latest actions of a kind, or of all kinds, the latest first. A negative limit is none.
func (b *Book) Actions(kind ActionKind, limit int) (all []Action, err error) {
	var text []byte
	err = b.each(`SELECT value FROM notes WHERE kind = ?1 AND iif(json_valid(value), ?2 IN ('', value ->> 'kind'), false)
		ORDER BY changed_at DESC, rowid DESC LIMIT ?3`, []any{&text}, func() error {
		all = append(all, Action{})
		return json.Unmarshal(text, &all[len(all)-1])
	}, string(actionHead), string(kind), limit)
	return all, err
}

// ActionsOn returns the actions of a kind whose steps name an item, the latest first.
func (b *Book) ActionsOn(kind ActionKind, item ledger.ItemID) (all []Action, err error) {
	var text []byte
	err = b.each(`SELECT value FROM notes WHERE kind = ?1 AND iif(json_valid(value), ?2 = value ->> 'kind', false)
		AND subject IN (SELECT substr(subject, 1, instr(subject, ' ') - 1) FROM notes WHERE kind = ?3 AND instr(value, ?4))
		ORDER BY changed_at DESC, rowid DESC`, []any{&text}, func() error {
		all = append(all, Action{})
		return json.Unmarshal(text, &all[len(all)-1])
	}, string(actionHead), string(kind), string(actionSteps), JSONText(item))
	return all, err
}

// Action returns the action with an id.
func (b *Book) Action(id string) (a Action, found bool, err error) {
	found, err = actionHead.Read(b, id, &a)
	return a, found, err
}

// Steps returns the steps of an action, oldest first.
func (b *Book) Steps(action string) (all []Step, err error) {
	var text []byte
	err = b.each(`SELECT value FROM notes WHERE kind = ?1 AND subject BETWEEN ?2 || ' ' AND ?2 || '!' AND value != ''
		ORDER BY changed_at, subject`, []any{&text}, func() error {
		var steps []Step
		err := json.Unmarshal(text, &steps)
		all = append(all, steps...)
		return err
	}, string(actionSteps), action)
	return all, err
}

// actionMentions finds a name in the titles of actions, and in the values that they replaced or wrote. An action loses
// its title, and a step all its values: the other cells of a customer's row may be an address.
func (b *Book) actionMentions(wanted []string) (found []Mention, err error) {
	var kind, subject string
	var text []byte
	err = b.each(`SELECT kind, subject, value FROM notes WHERE kind = ? OR kind = ? AND instr(value, '"edits"')`,
		[]any{&kind, &subject, &text}, func() error {
			var head Action
			var steps []Step
			var value, rest string
			if json.Unmarshal(text, &head) == nil && names(head.Title, wanted) {
				value = head.Title
				head.Title = ""
				rest = JSONText(head)
			} else if json.Unmarshal(text, &steps) == nil {
				value = eraseEdits(steps, wanted)
				rest = JSONText(steps)
			}
			if value != "" {
				found = append(found, Mention{
					Field: "list of actions", Value: value, args: []any{rest, kind, subject},
					query: `UPDATE notes SET value = ?, changed_at = changed_at + 1 WHERE kind = ? AND subject = ?`,
				})
			}
			return nil
		}, string(actionHead), string(actionSteps))
	return found, err
}

// eraseEdits removes the edits of each step that mentions a name, and returns one such value.
func eraseEdits(steps []Step, wanted []string) (found string) {
	for i, step := range steps {
		for _, e := range step.Edits {
			for _, value := range []string{e.Was, e.Now} {
				var note struct{ Supplier string }
				if json.Unmarshal([]byte(value), &note) == nil {
					value = note.Supplier
				}
				if names(value, wanted) {
					found = value
					steps[i].Edits = nil
				}
			}
		}
	}
	return found
}
