package stocklist

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
)

// concern is something that an unread cell may say against what is assumed of its row.
type concern struct {
	topics   parse.Topics
	text     string   // completes "Column X ..."
	meanings []string // under which the column would be read
}

var (
	concerns = []concern{
		{parse.Jewelry | parse.Metal | parse.Grams, "speaks of metal or finished jewelry", []string{"mounting"}},
		notNatural,
		{parse.Stage, "may say that stones are rough", []string{"stage"}},
		{parse.Treatment, "may say that stones are treated", []string{"treatment"}},
		notOwned,
	}
	notOwned      = concern{parse.Ownership, "may say that goods are not yours", []string{"owner"}}
	notNatural    = concern{parse.Growth, "may say that stones are not natural", []string{"is-lab-grown", "is-natural", "nature"}}
	namesStone    = concern{text: "may name the stone", meanings: []string{"species", "mounting"}}
	notUnderstood = concern{
		text:     "is not understood",
		meanings: []string{"species", "nature", "is-lab-grown", "stage", "treatment", "owner", "mounting"},
	}
)

// looseChecker holds assembled loose stones against the words of their row.
type looseChecker struct{ *reading }

// checkLoose raises the doubts about assembled loose stones. It asks the questions about growth that no question about
// a whole column covers.
func checkLoose(row *reading, growthQuestions []cellQuestion) {
	r := looseChecker{row}
	r.checkUnconfirmedColumns()
	for _, q := range growthQuestions { // the ledger has no loose stones of unknown nature
		if !r.asksAbout(q.column) {
			r.ask(q.column, "to be told whether these stones are natural", q.Question)
		}
	}
	r.checkLooseWords()
}

// checkUnconfirmedColumns asks about every cell of loose stones that the ledger does not get and that may change what
// they are, until somebody has confirmed the columns.
func (r looseChecker) checkUnconfirmedColumns() {
	if r.isConfirmed || r.isExported() {
		return
	}
	for _, check := range []func(){r.checkMentions, r.checkStoneNames, r.checkUnread} {
		if check(); len(r.problems) > 0 {
			return
		}
	}
}

// asksAbout reports whether the row has a question about what an unconfirmed column or its cell means.
func (r looseChecker) asksAbout(c *column) bool {
	isAsked := slices.ContainsFunc(r.problems, func(p *Problem) bool { return p.Column == c.index+1 })
	return !r.isConfirmed && isAsked || slices.ContainsFunc(r.blocking, func(q *Question) bool { return q.Header == c.name() })
}

// checkMentions holds names and unread cells against the kind of goods that was assumed.
func (r looseChecker) checkMentions() {
	isAssumed := r.said.Material == 0 && r.said.Species == "" && (r.material == 0 || r.material == gem)
	for _, c := range r.columns {
		text, _ := r.raw(c)
		isFreeText := c.field == nil && !c.ignored || c.means("name")
		if len(text) < 2 || !isFreeText || parse.Link(text) {
			continue
		}
		kind, _ := c.kinds.read(text, mentions)
		isLabel := (c.means("name") || !strings.Contains(text, " ")) && len(text) < nameBytesMax
		isOtherSpecies := kind.Species != "" && kind.Species != r.stone.Species && kind.Material != diamond
		switch {
		case c.field == nil && r.Register.Nature == natural && strings.Contains(text, "HPHT"):
			r.warn("HPHT means laboratory-grown or treated; say which in a column nature or treatment", quoted(text))
		case c.means("name") && kind.Nature == natural && r.Register.Nature == labGrown:
			r.warn("read as laboratory-grown, but its name says natural", quoted(text))
		case kind.Jewelry && isLabel && !strings.Contains(strings.ToLower(text), "loose"):
			r.jewelry = true
		case isAssumed && isOtherSpecies && !r.gradedAsDiamond():
			r.ask(c, "the kind of stone in a column species", c.question(namesStone, text))
		}
	}
}

func (r looseChecker) checkUnread() {
	for _, c := range r.columns {
		unread := c.field == nil || c.means("name")
		isReadInFull := c.ignored || !unread && !c.means("kind", "species", "material", "customer") && !slices.Contains(r.partly, c)
		if isReadInFull {
			continue
		}
		text, _ := r.raw(c)
		if text == "" || c.means("treatment") {
			continue
		}
		topics := r.cellTopics(c, text)
		if c.field == nil {
			topics |= r.headerTopics(c, text)
		}
		at := slices.IndexFunc(concerns, func(k concern) bool { return topics.Has(k.topics) })
		asideNamesOtherStone := func() bool {
			return unread && c.isAside() && !c.topics.Has(parse.Party) && r.contradictsDiamond(c, text) && namesOtherStone(text)
		}
		isForeignWord := func() bool {
			return c.field == nil && r.isForeign(c) && (c.hasUnknownWord(text) || isYes(text) && text != "1")
		}
		mayNameRealStone := func() bool {
			return r.guessedDiamond && (c.field == nil && !r.gradedInFull() || c.means("name", "kind")) && c.hasUnknownWord(text)
		}
		switch {
		case at >= 0 && unread:
			r.askColumn(c, concerns[at])
		case at >= 0:
			r.askCell(c, "words that are understood in full; this "+concerns[at].text)
		case asideNamesOtherStone():
			r.ask(c, "to be told what this column is: it "+namesStone.text, c.question(namesStone, text))
		case c.isAside() || c.isEmpty(text):
		case unread && r.contradictsDiamond(c, text):
			r.askColumn(c, namesStone)
		case isForeignWord():
			r.askColumn(c, notUnderstood)
		case mayNameRealStone():
			r.askColumn(c, namesStone)
		}
	}
}

// gradedInFull reports whether a row without a colour is otherwise graded as diamonds are.
func (r looseChecker) gradedInFull() bool {
	d := r.Register.Description
	graded := d.Cut != "" || hasDigit(d.Clarity) || d.Clarity == "IF" || len(r.Register.OutsideIds) > 0
	return d.Colour == "" && graded && (r.hasDiamonds || r.column("table") != nil)
}

// contradictsDiamond reports whether a cell names another stone in a row that is only assumed to be a diamond.
func (r looseChecker) contradictsDiamond(c *column, text string) bool {
	cannotContradict := r.Register.Material != diamond || r.said.Material != 0 || r.material != 0 || len(text) >= nameBytesMax || parse.Link(text)
	if cannotContradict {
		return false
	}
	kind, _ := c.kinds.read(text, mentions)
	return isOtherStone(kind) || kind.Material == gem && r.guessedDiamond ||
		kind.Material == 0 && c.topics.Has(parse.Stone) && c.hasUnknownWord(text)
}

// cellTopics returns what a cell speaks of, less what the row has settled.
func (r *reading) cellTopics(c *column, text string) parse.Topics {
	topics := c.cellTopics.of(text, func(text string) parse.Topics {
		topics := parse.TopicsOf(text)
		if c.field == nil && !c.isAside() && parse.GrownCode(text) {
			topics |= parse.Growth
		}
		namesUnreadTreatment := c.field == nil && (isEnhancedCode(text) || !c.isAside() && namesTreatment(text))
		if namesUnreadTreatment {
			topics |= parse.Treatment
		}
		namesOtherOwner := !c.isAside() && !c.means("customer") && c.key != "source" && otherParty.MatchString(text)
		if namesOtherOwner {
			topics |= parse.Ownership
		}
		if c.hasJewelry && parse.Mentions(text) == (parse.Kind{}) && c.hasUnknownWord(text) {
			topics |= parse.Jewelry
		}
		return topics
	})
	if topics == 0 || c.means("customer") {
		return topics & parse.Ownership
	}
	if c.topics.Has(parse.Party) {
		topics &= parse.Ownership | parse.Growth
	}
	g := r.Register
	prose := len(text) >= nameBytesMax
	if prose || strings.Contains(strings.ToLower(text), "loose") {
		topics &^= parse.Jewelry | parse.Metal | parse.Growth
	}
	metalIsOnlyColor := c.isAside() || c.means("color") || c.field != nil && g.Description.GetSpecies() != ""
	if metalIsOnlyColor { // "gold sheen sapphire"
		topics &^= parse.Metal
	}
	if g.Nature > natural || r.said.Nature != 0 && c.isAside() {
		topics &^= parse.Growth
	}
	isStageSettled := g.Stage == rough || !r.hasStage() || (prose || c.isAside()) && r.isCut() && c.key != "state"
	if isStageSettled {
		topics &^= parse.Stage
	}
	_, stated := r.cell("treatment")
	isTreatmentSettled := stated != "" || g.Nature == labGrown || c.statesStone() && r.treatmentsInAnswers() != nil ||
		r.isDescription(c) && r.isDescribedAsTreated()
	if isTreatmentSettled {
		topics &^= parse.Treatment
	}
	return topics
}

// headerTopics returns what the header of an unread cell speaks of, unless the cell or the row settles it.
func (r *reading) headerTopics(c *column, text string) parse.Topics {
	topics := c.topics
	if topics&^(parse.Aside|parse.Party) == 0 || c.flagsUnavailable(text) {
		return 0
	}
	yes, isFlag := parse.YesNo(text)
	cellDeniesHeader := isFlag && yes == topics.Has(parse.Affirms) || !isFlag && c.isEmpty(text)
	if cellDeniesHeader {
		return 0
	}
	isNatureSettled := r.Register.Nature > natural || !isFlag && (r.said.Nature != 0 || parse.Mentions(text).Nature == natural)
	if isNatureSettled {
		topics &^= parse.Growth
	}
	if text == "100%" {
		topics &^= parse.Ownership
	}
	// A polished stone may list the weight or certificate of its rough.
	isStageSettled := r.Register.Stage == rough || !isFlag && (r.statedStage || r.stage != 0 || r.looksPolished() && hasDigit(text))
	if isStageSettled {
		topics &^= parse.Stage
	}
	if topics.Has(parse.Grams) {
		grams, err := parse.Weight(text, parse.Style{Decimal: anyStyle.Decimal, Unit: "g"})
		own := r.Register.Mass.GetMicrograms()
		if c.isAside() || err == nil && max(grams, own)-min(grams, own) <= roundingMicrograms {
			topics &^= parse.Grams
		}
	}
	return topics
}

// roundingMicrograms allows for a weight that is given again in grams, to two decimals.
const roundingMicrograms = 10_000

// askColumn blocks the list until the column has a meaning. A remark concerns its own row only.
func (r *reading) askColumn(c *column, k concern) {
	if r.isConfirmed {
		// Only checkOwnerHints gets here. The shop has decided a column that is usually filled, but may have missed an odd cell.
		if !r.isMany(c.filled) || isYes(r.text(c)) {
			r.captions = append(r.captions, caption{source: "the cell", text: c.name() + " " + words.OneLine(r.text(c)), topics: k.topics})
		}
		return
	}
	q := c.question(k, r.cells.Cell(c.index))
	if k.topics.Has(parse.Stage) && c.topics.Has(parse.Stage) && hasDigit(r.text(c)) {
		q = askStage.because(fmt.Sprintf("Column %q %s.", c.name(), k.text))
	}
	concernsOnlyItsRow := k.topics != 0 && (c.isAside() || c.field != nil) && !c.topics.Has(k.topics)
	if concernsOnlyItsRow {
		r.ask(c, "to be told what this column is: it "+k.text, q)
		return
	}
	r.blocking = append(r.blocking, q)
}

func (c *column) question(k concern, example string) *Question {
	q := &Question{Key: ColumnKey(c.name()), Header: c.name()}
	q.add(finding{k, example})
	topics := parse.TopicsOf(example)
	for _, other := range concerns {
		if topics.Has(other.topics) {
			q.add(finding{other, example})
		}
	}
	return q
}

// finding is a concern with a cell that raises it.
type finding struct {
	concern
	example string
}

// add makes a question about a column name one more concern, since the answer "note" dismisses them all.
func (q *Question) add(f finding) {
	if slices.ContainsFunc(q.findings, func(have finding) bool { return have.text == f.text }) {
		return
	}
	q.findings = append(q.findings, f)
	q.Choices = nil
	q.Labels = map[string]string{"note": fieldNamed("note").label}
	var parts []string
	for _, f := range q.findings {
		parts = append(parts, fmt.Sprintf("with %s, %s", quoted(f.example), f.text))
		for _, name := range f.meanings {
			if q.Labels[name] == "" {
				q.Choices = append(q.Choices, name)
				q.Labels[name] = fieldNamed(name).label
			}
		}
	}
	q.Choices = append(q.Choices, "note")
	q.Text = fmt.Sprintf("Column %q, %s. What does the column give?", q.Header, strings.Join(parts, "; "))
}

// askCell refuses a cell until the dealer says what to read in its place.
func (r *reading) askCell(c *column, expected string, choices ...string) {
	if choices == nil {
		choices = []string{"none"}
	}
	r.ask(c, expected, c.askMeaningOf(c.field.name, r.cells.Cell(c.index), choices...))
}

// askMeaningOf returns the question what to read in place of a text, in the columns with a meaning.
func (c *column) askMeaningOf(meaning, text string, choices ...string) *Question {
	return &Question{Key: meaning + ":" + text, Text: fmt.Sprintf("What does %s mean in %s?", quoted(text), c.name()), Choices: choices, Open: true}
}

// isAside reports whether the header is known to be about something other than the kind of goods.
func (c *column) isAside() bool { return c.topics.Has(parse.Aside | parse.Party) }

func (c *column) hasUnknownWord(text string) bool {
	if !strings.ContainsFunc(text, unicode.IsLetter) {
		return false
	}
	return c.unknown.of(text, func(text string) bool {
		return parse.HasUnknownWord(text) && !readBy(parse.Countries)(text)
	})
}

var englishWeight = lazyregexp.New(`ct|wt|wg|crt|size|sz|mass$|points|^.?$`)

// isForeign reports whether a header may be in another language than English. The tables of topics are
// thin there, so that finding none means little.
func (t *table) isForeign(c *column) bool {
	return t.foreign || strings.ContainsFunc(c.text, func(r rune) bool { return r > unicode.MaxASCII && unicode.IsLetter(r) })
}

// namesTreatment leaves out codes, which look like grades: G-H.
func namesTreatment(text string) bool {
	codes, err := parse.Treatments(text)
	return err == nil && codes != "" && codes != "N" && slices.ContainsFunc(parse.Words(text), func(w string) bool { return len(w) > 2 })
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

func isYes(text string) bool {
	yes, _ := parse.YesNo(text)
	return yes
}

// checkLooseWords raises a doubt for each word that may change what the stones are, and that is not recorded.
func (r looseChecker) checkLooseWords() {
	if r.isExported() {
		return
	}
	g := r.Register
	for c, st := range r.stoneStatements {
		for _, word := range st.Unknown {
			mayBeShorthand := r.list.suggestions(word) != nil || r.said.Material == 0 && !r.gradedAsDiamond()
			mayBeBrand := slices.Contains(st.Brands, word) && g.Nature == natural && g.OutsideIds == nil
			isHarmless := g.Nature == labGrown && parse.GrownCode(word) || !slices.Contains(parse.Leftover(r.text(c)), word)
			mayChangeStones := !isHarmless && !slices.Contains(r.cited, c) &&
				(c.means("species", "material") || c.hasJewelry || mayBeShorthand || mayBeBrand)
			if mayChangeStones {
				r.mark(UnknownWords, word)
			}
		}
		if c.means("species") && st.Unknown == nil && namesTreatmentCode(r.unsignedWords(c, c.gloss(r.text(c)).text)) {
			r.doubtCell(UnclearTreatment, c)
		}
	}
	r.checkNamedAmounts()
	if c := r.treatedCellBeyond(g.Treatments.GetCodes()); c != nil && g.Nature != labGrown {
		r.doubtCell(UnclearTreatment, c)
		r.warn(unrecordedTreatment, r.cite(c))
		if slices.Contains(g.Treatments.GetCodes(), "N") {
			g.Treatments = nil
		}
	}
	for _, c := range r.columns {
		if c.use.Meaning != "note" || c.field != nil || r.text(c) == "" {
			continue
		}
		text := r.text(c)
		topics := r.cellTopics(c, text)
		speaksOfOtherGoods := topics.Has(parse.Stage) || topics.Has(parse.Jewelry) && r.mapping.Rows == Mixed ||
			r.contradictsDiamond(c, text) && namesOtherStone(text)
		if speaksOfOtherGoods {
			r.doubtCell(OtherKind, c)
		}
	}
	if g.Nature == natural {
		r.askAboutSilentTreatments()
	}
}

// checkNamedAmounts holds the kind, count and weight in the name against those of the columns.
func (r looseChecker) checkNamedAmounts() {
	g := r.Register
	stone, isSeveral := r.namedStone()
	r.settleRivalTraits(stone)
	weight := g.Mass.Micrograms
	const slack = parse.MicrogramsPerCarat / 10 // names round
	switch {
	case isSeveral:
		r.mark(Competing, "several kinds of stone")
		r.checkNamedKind()
	case stone.Count > 1 && g.Form == single:
		g.Form = bulk
		r.mark(UnclearAmount, telling.Count(int(stone.Count), "stone"))
	case stone.Micrograms != 0 && g.Form == single && max(weight, stone.Micrograms)-min(weight, stone.Micrograms) > slack:
		r.mark(Competing, typedgoods.ExactWeight(stone.Micrograms, gem), typedgoods.ExactWeight(weight, gem))
		r.fail(r.column("carat"), "the same weight as beside the name of the stone")
	}
}

// checkNamedKind refuses loose stones whose name has only other kinds than their columns, since they need a kind.
func (r looseChecker) checkNamedKind() {
	if d := r.Register.Description; len(parse.Stones(d.Species)) > 1 { // ruby and sapphire are both corundum
		d.Species = vocabulary.SpeciesGroup(d.Species)
		return
	}
	var named []parse.Part
	for c, st := range r.stoneStatements {
		if c.means("name") {
			named = append(named, st.Parts...)
		}
	}
	isRecorded := func(p parse.Part) bool {
		return p.SameKind(parse.Part{Material: r.Register.Material, Species: r.Register.Description.Species, Name: p.Name})
	}
	if named != nil && !slices.ContainsFunc(named, isRecorded) {
		r.fail(r.column("name"), "the same kind of stone as in the row's other cells")
	}
}

// settleRivalTraits takes from loose stones the count, origin and treatment that the words beside their name contradict.
func (r looseChecker) settleRivalTraits(named parse.Part) {
	g := r.Register
	countsDiffer := named.Count > 1 && g.Count > 1 && named.Count != g.Count && !r.each
	if countsDiffer {
		r.mark(Competing, "the number of stones")
		g.Form, g.Count = bulk, 0
	}
	if origin := g.Origin[0]; named.Countries != nil && !hasAll(named.Countries, origin.Countries) {
		r.mark(Competing, typedgoods.CountryNames(named.Countries), typedgoods.CountryNames(origin.Countries))
		r.partly = append(r.partly, r.byField["origin"]...)
		origin.Countries = eitherCountry(origin.Countries, named.Countries)
		origin.Mine, origin.Producer = "", ""
	}
	// A stated treatment stays on the record, since a buyer must be told of it.
	if codes := g.Treatments.GetCodes(); codes != nil && !slices.Contains(codes, "N") {
		if c, name := r.cell("name"); name != "" && deniesTreatment.MatchString(name) {
			r.doubtCell(Competing, c)
		}
	}
}
