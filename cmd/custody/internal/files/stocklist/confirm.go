package stocklist

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/sheet"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// RowPrefix precedes the id of a row in the key of its answer.
const RowPrefix = "row:"

// Saved has what the shop said of materials before.
type Saved struct {
	Rows map[string]string // by row id
	// Groups are answers to proposals that name no rows. They hold only for Imported, by stock number and name.
	Groups   Answers
	Imported map[[2]string]bool
	// Stated are the answers of the command line. Its corrections of groups outrank Rows.
	Stated Answers
	// Words are the shop's own. An answer outranks them.
	Words parse.Glossary
}

// IsRowKey reports whether an answer is about the materials of some rows.
func IsRowKey(key string) bool {
	return strings.HasPrefix(key, proposalPrefix) || strings.HasPrefix(key, RowPrefix)
}

// IsTyped reports whether an answer to a proposal names materials.
func IsTyped(answer string) bool {
	return !slices.Contains([]string{"", Confirmed, confirmPart, confirmNone, Skip, confirmLoose}, answer)
}

// describesGoods reports whether a change in the column may change what a piece is made of.
func (c *column) describesGoods() bool {
	return c.role.meaning != "" && !c.plays("quantity", "cost", "supplier", "supplier-stock", "invoice", "purchased", "stock")
}

// rowID returns a hash of the stock number and the cells that bear on materials. Without a stock number, every cell
// but the quantity counts, since only its price may tell one "Ring" from the next.
func (r *reading) rowID() string {
	var cells []string
	for _, c := range r.columns {
		isSource := slices.ContainsFunc(r.Materials.Source, func(s SourceCell) bool { return s.Header == c.name() })
		isIrrelevant := !isSource && !c.describesGoods() && (r.Stock != "" || c.plays("quantity") || c.preset == "note")
		if isIrrelevant {
			continue
		}
		for n, row := range append([]sheet.Row{r.cells}, r.more...) {
			text := words.OneLine(row.Cell(c.index))
			if strings.Contains(text, ".") && strings.Trim(text, "0123456789.") == "" { // a spreadsheet drops the zeros
				text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
			}
			if text != "" {
				cells = append(cells, strconv.Itoa(n)+"\t"+c.key+"\t"+text)
			}
		}
	}
	slices.Sort(cells)
	sum := sha256.Sum256([]byte(r.Stock + "\n" + strings.Join(cells, "\n")))
	return hex.EncodeToString(sum[:10])
}

// ownAnswer returns the answer that was given for this very row, or "".
func (r *reading) ownAnswer(group string) string {
	l := r.list
	if r.trial != nil {
		return *r.trial
	}
	if answer := l.use(proposalPrefix + r.Stock); answer != "" && r.Stock != "" {
		return answer
	}
	answer := l.use(RowPrefix + r.id)
	if answer != "" && answer != Confirmed { // an untouched row of a workbook undoes no edit
		return answer
	}
	if stated := l.Saved.Stated[group]; stated != "" && stated != Confirmed {
		return ""
	}
	return cmp.Or(l.Saved.Rows[r.id], answer)
}

// billEditor applies the shop's answer for a row or its group to a checked bill.
type billEditor struct{ *bill }

// confirm applies the shop's answer for the row, or else for its group.
func (b billEditor) confirm() {
	group := ""
	if b.isProposed() {
		group = b.groupKey()
	}
	needsID := group != "" || b.list.Reviewed || b.mayHaveAnswer()
	if needsID && b.id == "" { // edited loose stones have theirs already
		b.id = b.rowID()
	}
	if b.answer = b.ownAnswer(group); IsTyped(b.answer) {
		if err := b.edit(b.answer); err != nil {
			b.fail(nil, err.Error())
		} else {
			b.yieldToEdit()
		}
		b.warn("materials as you edited them", b.Stock)
	} else if b.answer != "" {
		b.choose(b.answer)
	} else if group != "" {
		b.confirmGroup(group)
	}
}

// yieldToEdit drops what was wrong with the cells that an edit has replaced.
func (b billEditor) yieldToEdit() {
	replaced := append(slices.Clip(partMeanings), "fineness")
	if b.typed.hasGross {
		replaced = append(replaced, "gross-weight", "weight")
	}
	var kept []*Problem
	for _, p := range b.problems {
		if p.Column > 0 && !b.columns[p.Column-1].plays(replaced...) {
			kept = append(kept, p)
		}
	}
	if b.problems = kept; kept == nil {
		b.questions = nil
	}
	if b.typed.hasGross || b.grossIsFromText && slices.ContainsFunc(b.metals, func(m *metalLine) bool { return m.Micrograms != 0 }) {
		b.gross = 0
	}
	b.assumptions = slices.DeleteFunc(b.assumptions, func(a Assumption) bool {
		return a.About == aboutWords || a.About == KeyMetal || a.Value == grossFromText && b.gross == 0
	})
}

// groupKey returns the key that the row's group is answered under. Earlier releases left origins out of it, and their
// answers still hold.
func (b billEditor) groupKey() string {
	l := b.list
	key, old := proposalPrefix+strings.ToLower(b.materials(true)), proposalPrefix+b.materials(false)
	hasOnlyOldAnswer := l.answers[key] == "" &&
		(l.Saved.Stated[old] != "" || l.Saved.Groups[old] != "" && l.Saved.Imported[[2]string{b.Stock, b.Name}])
	if hasOnlyOldAnswer {
		return old
	}
	if b.loose { // they took these stones for a piece
		if old = proposalPrefix + unknownSetting + ", " + partName(b.stones[0].Part); l.answers[key] == "" && l.answers[old] == confirmLoose {
			return old
		}
	}
	return key
}

func (b billEditor) confirmGroup(key string) {
	l := b.list
	materials, shown := b.materials(true), b.materialsIn(hallmark, true)
	answer := l.use(key)
	if l.Saved.Imported[[2]string{b.Stock, b.Name}] {
		if before := l.Saved.Groups[key]; before != "" && l.Saved.Stated[key] == "" {
			answer = before
		}
	}
	b.answer = answer
	switch {
	case answer == "" && l.answers[KeyConfirm] != "":
		answer = Confirmed
	case !IsTyped(answer):
		b.choose(answer)
	case b.replaceMaterials(answer, key != proposalPrefix+b.materials(false)):
		b.answer = b.materialsText()
	default:
		answer = ""
		b.answer = ""
	}
	b.proposal = &Proposal{Key: key, Materials: materials, Shown: shown, Answer: answer}
}

// choose applies an answer that names no materials.
func (b billEditor) choose(answer string) {
	switch answer {
	case confirmPart:
		b.incomplete = true
	case confirmLoose:
		if b.loose = b.mayBeLoose(); !b.loose {
			b.fail(nil, "one kind of stone and no metal, since you said that these are loose")
		}
	case Skip:
		b.skip = "left out, as you said"
	case confirmNone:
		isOnlyProposed := func(s *stoneLine) bool { return s.proposed && s.slot == "" && !s.byName }
		if b.loose && isOnlyProposed(b.stones[0]) {
			b.fail(nil, "the kind of stone, since these are loose: only a piece can be of unknown materials")
			return
		}
		b.incomplete = true
		b.metals = slices.DeleteFunc(b.metals, func(m *metalLine) bool { return m.proposed })
		b.stones = slices.DeleteFunc(b.stones, isOnlyProposed)
		for _, s := range b.stones {
			s.dropProposedOrigin()
		}
	}
}

// checkRowAnswers reports the corrections that found no row.
func (l *List) checkRowAnswers() error {
	for _, key := range slices.Sorted(maps.Keys(l.answers)) {
		subject, isProposal := strings.CutPrefix(key, proposalPrefix)
		answer := l.answers[key]
		needsNoReport := func() bool {
			return !IsRowKey(key) || l.common.used[key] || answer == Confirmed || answer == "" || l.Preview.Blocked
		}
		switch {
		case needsNoReport():
		case !isProposal:
			l.Preview.warn(Place{}, "the edit "+quoted(answer)+" is not used: its line has changed or is gone", "")
		case subject == strings.ToLower(subject) && !strings.ContainsAny(subject[:min(len(subject), 3)], "0123456789"):
			l.Preview.warn(Place{}, "the answer for "+quoted(subject)+" is not used: no line has these materials or this stock number", "")
		default:
			return fmt.Errorf("%s=%s: no line of jewelry or metal has the stock number %q; write it as the list does", key, answer, subject)
		}
	}
	return nil
}
