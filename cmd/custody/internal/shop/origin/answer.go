package origin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/outbox"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/stock"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/finality"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/meter"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	"github.com/custodyledger/custodyledger/ledger/summary"
	"github.com/custodyledger/custodyledger/ledger/telling"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AnswerBatch keeps a group within the ledger's limit of bytes, with the longest names.
const AnswerBatch = 250

// Codes of what an answer says that is not recorded.
const (
	SaysGrown    fault.Code = "says-grown"    // of stones that are not recorded as laboratory-grown
	SaysContrary fault.Code = "says-contrary" // to the record
	SaysTooFew   fault.Code = "says-too-few"  // countries for a mixed lot
	NotCompared  fault.Code = "not-compared"  // the latest documents on the goods could not be read
	SaysOwnName  fault.Code = "says-own-name" // as producer or refiner, which are public
	NameUnfit    fault.Code = "name-unfit"    // for the ledger: too long, or in other letters
	SaysMore     fault.Code = "says-more"     // than the ledger can record
)

// CuttingCountry is the code of the warning that a mining country may be where the diamonds were cut.
const CuttingCountry fault.Code = "cutting-country"

const notComparedText = "the latest documents on these goods could not be read"

var errStockChanged = fault.New(business.StockChanged, "",
	"your stock has changed since this answer was compared with it, so nothing was signed")

// Answer is a supplier's answer, compared with the stock. Nothing is signed until CommitAnswer.
type Answer struct {
	Supplier string `json:"supplier"`
	// Changes are the origins to record.
	Changes []*Statement `json:"changes"`
	// Withheld are statements that need a decision by the business, and are not recorded.
	Withheld []Withheld `json:"withheld"`
	// Errors are rows that cannot be used. CommitAnswer refuses the answer, unless it is told to skip them.
	Errors   []RowError       `json:"errors"`
	Remarks  []string         `json:"remarks"`
	Standing []StandingAnswer `json:"standing_answers"`
	// Unread quotes or names the free text of a returned request, which a person must read before it is recorded.
	Unread []string `json:"unread,omitempty"`
	// Cutting has the countries that the changes give for the mining of diamonds, and where far more are cut than mined.
	Cutting []string `json:"cutting_countries,omitempty"`

	Unchanged int `json:"already_recorded"`
	Unknown   int `json:"supplier_does_not_know"`
	Gone      int `json:"no_longer_yours"`
	Open      int `json:"still_open"`         // the supplier's gaps after the changes
	Recorded  int `json:"recorded"`           // by CommitAnswer
	Sold      int `json:"reaches_sold_items"` // that others own, and that the changes count for
	// Contrary counts the withheld statements that the book keeps against the record. PlanFindings can file them.
	Contrary int `json:"kept_against_record,omitzero"`
	// KeptBadNews says that the answer was refused, and that the book keeps what it says against the goods.
	KeptBadNews bool `json:"kept_despite_refusal,omitzero"`
	// AsFindings marks the result of PlanFindings.
	AsFindings bool `json:"as_findings,omitzero"`
	// GoneItems has the stock numbers behind Gone, as they were in the request.
	GoneItems []string `json:"no_longer_yours_items"`

	statements []*Statement
	files      []book.File
	ownNames   *OwnNames
	decisions  []book.Note // that names are those of other firms
	screened   int         // further sold items, of the same lots, that get only the countries and names
	old        bool        // the book has it already, so it is no reply to the last request
	filed      map[filedFile]bool
	said       map[records.PartPlace]string
	kept       keptAnswers                    // the book's contrary answers
	keep       keptAnswers                    // the lists of those that this answer changes
	names      []book.SupplierStatement       // see keepNames and keepWithheld
	mentions   []book.SupplierStatement       // see keepMention
	contrary   []book.SupplierStatement       // what keep gains
	closed     map[records.PartPlace]bool     // the gaps that the changes close
	divided    map[records.PartPlace]bool     // see findDivided
	excepted   map[records.PartPlace]bool     // the divided lots of which this answer itself excepts a part
	toPassOn   map[records.PartPlace][]string // the messages of Withheld with the code Resold
}

// Statement is what an answer says of one material.
type Statement struct {
	*Material
	Origin string `json:"origin"`
	Event  string `json:"event,omitempty"` // once it is recorded
	// Raises has the warning that the goods get if an earlier document says otherwise.
	Raises []telling.Concern `json:"raises,omitempty"`

	id     records.PartPlace
	name   string // of the material, when it was asked about
	stock  string // the item's label then
	size   uint64 // of the ledger then
	origin inquiry.Origin
	file   [sha256.Size]byte
	plan   *planning.Plan

	// neverSigned says why the book can only keep the statement, if it is bad news. It is empty for most statements.
	neverSigned string
	mentions    []book.Mentioned // of a row with an error
}

// Withheld is a statement that is not recorded, or not all of it.
type Withheld struct {
	*Material
	Code    fault.Code `json:"code"`
	Message string     `json:"message"`
}

// RowError says why a row of a returned request cannot be used.
type RowError struct {
	Row     int    `json:"row"` // in the sheet; 0 for a text that is in no cell
	Message string `json:"message"`
}

func (e RowError) String() string {
	if e.Row == 0 {
		return "the file: " + e.Message
	}
	return fmt.Sprintf("row %d: %s", e.Row, e.Message)
}

func newAnswer(supplier string, files ...book.File) *Answer {
	return &Answer{Supplier: supplier, files: files, Errors: []RowError{}, Remarks: []string{}, Standing: []StandingAnswer{}}
}

// beginAnswer is like newAnswer for an answer that is to be compared with the stock.
func (s *Suppliers) beginAnswer(supplier string, files ...book.File) (a *Answer, err error) {
	a = newAnswer(supplier, files...)
	a.ownNames, err = NamesOf(s.core, supplier)
	return a, err
}

// compare sorts the statements by what the book now has of their materials.
func (a *Answer) compare(ctx context.Context, s *Suppliers, materials []*Material) error {
	a.Changes, a.Withheld = []*Statement{}, []Withheld{}
	a.Unchanged, a.Unknown, a.Gone, a.Open = 0, 0, 0, 0
	a.GoneItems = []string{}
	a.Contrary = 0
	a.keep = keptAnswers{}
	a.names, a.contrary = slices.Clone(a.mentions), nil
	a.toPassOn = map[records.PartPlace][]string{}
	var err error
	if a.kept, err = readKeptAnswers(s.book); err != nil {
		return err
	}
	if a.filed, err = filedFiles(s.book); err != nil {
		return err
	}
	gone := map[ledger.ItemID]bool{}
	a.said, a.closed = map[records.PartPlace]string{}, map[records.PartPlace]bool{}
	byID := make(map[records.PartPlace]*Material, len(materials))
	for _, m := range materials {
		byID[m.id()] = m
	}
	stated := map[records.PartPlace]bool{}
	for _, st := range a.statements {
		stated[st.id] = true
		if m := byID[st.id]; m != nil && m.resoldLot != nil {
			stated[m.resoldLot.id()] = true
		}
	}
	named := slices.DeleteFunc(slices.Clone(materials), func(m *Material) bool {
		inLot := func(split book.Split) bool { return stated[records.PartPlace{Item: split.From, Line: m.stableLine}] }
		isRestOfStatedLot := !m.Gone && slices.ContainsFunc(m.splits, inLot)
		return m.part != nil || !stated[m.id()] && !isRestOfStatedLot
	})
	if err := s.checkNotSuspended(ctx); err != nil {
		return err
	}
	if err := s.loadParts(ctx, named); err != nil {
		return err
	}
	if !a.AsFindings {
		a.findDivided(materials, byID)
	}
	for _, st := range a.statements {
		m := byID[st.id]
		isSameMaterial := m != nil && m.Name == st.name && equalNames(m.Supplier, a.Supplier)
		if isSameMaterial {
			a.keepWithheld(st, m)
		}
		if isSameMaterial && m.isResold() {
			a.weighResale(*st, m)
		}
		if !isSameMaterial || m.isResold() {
			a.Gone++
			if !gone[st.id.Item] {
				gone[st.id.Item] = true
				a.GoneItems = append(a.GoneItems, st.stock)
			}
			continue
		}
		switch {
		case a.AsFindings:
			a.weighFinding(*st, m)
		case st.neverSigned != "":
			a.weighUnsigned(*st, m)
		default:
			a.weigh(*st, m)
		}
		if m.resale != nil && !a.AsFindings {
			a.weighResale(*st, m)
		}
	}
	for _, m := range materials {
		inLot := func(split book.Split) bool { return a.closed[records.PartPlace{Item: split.From, Line: m.stableLine}] }
		isGapInStock := m.gap && !m.Gone && equalNames(m.Supplier, a.Supplier)
		isClosed := a.closed[m.id()] || slices.ContainsFunc(m.splits, inLot)
		if isGapInStock && !isClosed {
			a.Open++
		}
	}
	if !a.AsFindings { // the person has decided
		a.findCutting()
		a.remarkOnListedNames()
		if err := a.remarkOnLastingMentions(s.book); err != nil {
			return err
		}
	}
	err = s.findSilenced(ctx, a)
	a.countSold()
	return err
}

func (a *Answer) weigh(st Statement, m *Material) {
	withhold := func(code fault.Code, message string) { a.Withheld = append(a.Withheld, Withheld{m, code, message}) }
	if m.deniesGrowth(st.origin) {
		a.keepContrary(&st, m)
		withhold(SaysGrown, "the supplier says laboratory-grown, and your record says "+cmp.Or(words.InFull(m.nature), "nature unknown"))
		return
	}
	if obstacle := m.obstacleToOwners(st.origin); obstacle != "" {
		withhold(SaysMore, obstacle)
		if st.origin.Owners = nil; st.origin.IsZero() {
			return
		}
	}
	st.origin.Beside = unrecorded.ListedAmong(st.origin.Beside, *m.part)
	addsOwners := m.lacksOwners(st.origin) || slices.ContainsFunc(st.origin.Beside, func(country string) bool {
		return !slices.Contains(builtin.Listed(*m.part), country)
	})
	if st.origin.Kind == custodyv1.OriginKind_ORIGIN_KIND_LAB_GROWN && !addsOwners { // the question was where
		st.origin = inquiry.Origin{Producer: st.origin.Producer}
	}
	var names book.WithheldNames
	st.origin, names = a.ownNames.publicOf(st.origin)
	st.Material = m
	st.Origin = st.origin.Of(m.Name)
	effect := summary.Preview(st.body(), *m.part)
	differs := effect.Concerns.Has(summary.DocumentsDiffer)
	onlyWidens := len(effect.Widens) > 0 && !effect.Reports && !differs
	contrary := effect.Concerns.Has(summary.OriginFound) || onlyWidens
	obstacle, why := a.obstacleToGone(&st, m)
	coversAll := len(effect.Omits) == 0
	givesOrigin := st.origin.Kind != 0 && coversAll
	// A later owner's answer may cover only some of the goods, so such a gap stays open although the part has an origin.
	hasOthersOrigin := m.Gone || !LacksOrigin(*m.part) && hasReportedOrigin(*m.part)
	fills := effect.Reports || m.gap && hasOthersOrigin && givesOrigin && !differs
	// An answer that repeats another is filed too, so that the origin outlasts an undo of the other one.
	canBeFiled := obstacle == "" && m.current && !a.wasFiled(&st, m)
	confirms := givesOrigin && hasReportedOrigin(*m.part) && canBeFiled
	addsDetails := (addsOwners || m.lacksNames(st.origin)) && coversAll
	// What cannot be recorded must still reach the business's papers if it is bad news.
	keepBadNews := func() {
		isListed := !effect.Repeats && namesListedCountry(st.origin, *m.part)
		if differs || isListed {
			a.keepContrary(&st, m)
		} else {
			a.keepNames(&st, m)
		}
	}
	switch {
	case effect.Repeats && (contrary || differs):
		a.Unchanged++
	case contrary:
		a.keepContrary(&st, m)
		withhold(SaysContrary, DescribeEffect(effect))
		return
	case st.origin.IsZero() && m.gap && !addsOwners:
		a.Unknown++
	case !m.current:
		keepBadNews()
		withhold(NotCompared, notComparedText)
		return
	case differs || fills || confirms || addsDetails:
		if obstacle != "" {
			if a.excepted[st.id] && !namesListedCountry(st.origin, *m.part) {
				a.keepNames(&st, m)
			} else {
				keepBadNews()
			}
			withhold(obstacle, why)
			return
		}
		if m.hasOtherOwners(st.origin) {
			st.Origin += ", in place of those of an earlier answer"
		}
		st.Raises = telling.Concerns(effect.Concerns)
		a.Changes = append(a.Changes, &st)
		if listed := ListedText(st.origin.AllCountries(), *m.part); listed != "" {
			a.Remarks = words.AppendOnce(a.Remarks, listed)
		}
		a.closed[m.id()] = m.gap && st.origin.Kind != 0 && fills
	case !coversAll:
		keepBadNews()
		withhold(SaysTooFew, DescribeEffect(effect))
		return
	default:
		a.Unchanged++
	}
	if contrary || differs || st.origin.Beside != nil { // the ledger has the bad news
		a.dropContrary(&st, m)
	}
	if st.origin.Kind == 0 && m.gap && !book.IsObjection(m.Said) {
		a.said[st.id] = book.SaidUnknown
	}
	if name := cmp.Or(names.Producer, names.Refiner); name != "" {
		withhold(a.whyWithheld(name))
	}
}

// wasFiled reports whether a statement's file stands as an answer on the material, or on a lot that it was split off.
func (a *Answer) wasFiled(st *Statement, m *Material) bool {
	return slices.ContainsFunc(m.withLots(), func(item ledger.ItemID) bool { return a.filed[filedFile{item, st.file}] })
}

// filedFile is a file that is filed on an item.
type filedFile struct {
	item ledger.ItemID
	file [sha256.Size]byte
}

// filedFiles returns those of the answers that are not withdrawn.
func filedFiles(b *book.Book) (map[filedFile]bool, error) {
	filings, err := b.FiledAnswers()
	filed := map[filedFile]bool{}
	for _, f := range filings {
		if !f.Withdrawn {
			key := filedFile{item: f.Subject()}
			copy(key.file[:], f.Attest.DocumentSha256)
			filed[key] = true
		}
	}
	return filed, err
}

// deniesGrowth reports whether a supplier calls the material laboratory-grown, and the record does not.
func (m *Material) deniesGrowth(said inquiry.Origin) bool {
	return said.IsGrown() && m.nature != custodyv1.Nature_NATURE_LAB_GROWN
}

func (st *Statement) body() *custodyv1.Attest {
	o := st.origin
	body := &custodyv1.Attest{
		Item: st.Item[:], BillLine: st.Line, Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, DocumentSha256: st.file[:],
		OriginKind: o.Kind, Countries: o.Countries, Producer: o.Producer, Refiner: o.Refiner, RefinerId: o.RefinerID, Past: o.Past(),
	}
	if st.Part != (ledger.ItemID{}) {
		body.Part = st.Part[:]
	}
	const stated = custodyv1.Evidence_EVIDENCE_STATED
	if o.Kind != 0 || o.Refiner != "" || body.Past != nil && o.Producer == "" {
		body.Claims = append(body.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: stated})
	}
	if o.Producer != "" {
		body.Claims = append(body.Claims, &custodyv1.ClaimMade{Claim: custodyv1.Claim_CLAIM_PRODUCER, Level: stated})
	}
	return body
}

// checkFits refuses an origin that a material cannot have.
func checkFits(o inquiry.Origin, m *Material) error {
	isMetal := m.kind == custodyv1.Material_MATERIAL_METAL
	switch {
	case !isMetal && o.Refiner != "":
		return fault.New(fault.Invalid, "refiner", "%s has no refiner: expected one only for metals", m.Name)
	case o.Kind == custodyv1.OriginKind_ORIGIN_KIND_FARMED_IN && m.kind != custodyv1.Material_MATERIAL_PEARL:
		return fault.New(fault.Invalid, "source", "%s is not farmed: expected that only for pearls", m.Name)
	case o.IsGrown() && m.nature == custodyv1.Nature_NATURE_CULTURED:
		return fault.New(fault.Invalid, "source", "%s is not laboratory-grown: expected farmed or unknown", m.Name)
	case isMetal && o.IsGrown():
		return fault.New(fault.Invalid, "source", "%s is not laboratory-grown: expected mined, recycled or unknown", m.Name)
	}
	return nil
}

// Refusal returns the error for an answer that has rows with errors, or nil.
func (a *Answer) Refusal() error {
	if len(a.Errors) == 0 {
		return nil
	}
	return fault.New(AnswerHasErrors, "", "%s of the answer cannot be used, so nothing was signed. First: %s",
		telling.Count(len(a.Errors), "row"), a.Errors[0])
}

// CommitAnswer keeps an answer's files and records its changes as supplier declarations, in groups. It compares
// the answer with the stock again and signs only what a.Changes had and is still new, so a repeat signs nothing.
// After an error, a.Recorded says how far it came, and the book keeps the rest as in KeepRefused. A dry run ends after
// the checks.
func (s *Suppliers) CommitAnswer(ctx context.Context, a *Answer, skipErrors bool) error {
	finality.Of(ctx).NoteResumable()
	planned := slices.Concat(a.names, a.contrary) // a failure may leave the answer half compared
	changes := a.Changes
	ctx, action := s.core.Planner.BeginAction(ctx, book.AnswerAction, a.title())
	if err := s.commit(ctx, action, a, skipErrors); err != nil {
		if a.Recorded > 0 {
			changes = a.Changes
		}
		if keepErr := s.purchases.keepRefused(ctx, a, append(planned, a.unfiled(changes)...)); keepErr != nil {
			return errors.Join(err, keepErr)
		}
		return err
	}
	if s.core.DryRun {
		return nil
	}
	return s.core.Sync(ctx)
}

func (s *Suppliers) commit(ctx context.Context, action *book.Action, a *Answer, skipErrors bool) error {
	if err := a.Refusal(); err != nil && !skipErrors {
		return err
	}
	if len(a.Changes) > 0 {
		if err := s.core.CheckTradeRules(ctx); err != nil {
			return err
		}
		if err := s.core.CheckKey(ledger.ScopeAttest); err != nil {
			return err
		}
	}
	if s.core.DryRun {
		return nil
	}
	if len(a.Changes) > 0 {
		if _, err := s.core.Signer(); err != nil { // before the lock: it may wait for a person
			return err
		}
	}
	unlock, err := s.book.LockImports(ctx, func() {})
	if err != nil {
		return err
	}
	defer unlock()
	if err := s.replanAnswer(ctx, a); err != nil {
		return err
	}
	if err := s.book.Update(a.keepFiles); err != nil { // first, so that no hash is on the ledger without its file
		return err
	}
	a.Recorded = 0
	step := meter.Begin(ctx, "Recording origins", len(a.Changes))
	defer step.End()
	for batch := range slices.Chunk(a.Changes, AnswerBatch) {
		record := s.record
		if slices.ContainsFunc(batch, func(st *Statement) bool { return st.Gone }) {
			record = s.recordGone
		}
		if err := record(ctx, a, batch); err != nil {
			return err
		}
		step.Add(len(batch))
	}
	statements, err := a.statementNotes(s.book)
	if err != nil {
		return err
	}
	a.Changes = slices.DeleteFunc(a.Changes, func(st *Statement) bool { return st.Event == "" })
	a.countSold()
	standing, err := s.purchases.standingNotes(a.Standing)
	if err != nil {
		return err
	}
	return s.book.Update(func(tx *book.Tx) error {
		tx.LogNotes(action, slices.Concat(s.replyNotes(a), statements, standing, a.decisions)...)
		return nil
	})
}

// record files changes as one group.
func (s *Suppliers) record(ctx context.Context, a *Answer, changes []*Statement) error {
	plans := make([]*planning.Plan, len(changes))
	for i, st := range changes {
		plans[i] = st.plan
	}
	outcome, err := s.core.Outbox.Execute(ctx, outbox.Operation{Plan: planning.Planned(plans...)})
	for i, result := range outcome.Results {
		changes[i].Event = result.Receipt.Event.String()
		a.Recorded++
	}
	return err
}

func (s *Suppliers) replanAnswer(ctx context.Context, a *Answer) error {
	if err := s.core.Sync(ctx); err != nil {
		return err
	}
	materials, supplier, err := s.materialsToFile(a.Supplier)
	if fault.CodeOf(err) == UnknownSupplier || err == nil && !equalNames(supplier, a.Supplier) {
		return s.purchases.refuseStranded(a)
	}
	if err != nil {
		return err
	}
	shown := map[records.PartPlace]*Statement{}
	for _, st := range a.Changes {
		shown[st.id] = st
	}
	if err := a.compare(ctx, s, materials); err != nil {
		return err
	}
	for _, st := range a.Changes {
		if shown[st.id] == nil || len(st.Raises) > len(shown[st.id].Raises) {
			return errStockChanged
		}
		p := planning.NewPlan(st.body())
		p.Goods = stock.Sketch(st.Stock, &book.Row{Copy: book.Copy{ID: st.Item, Stone: st.Name}})
		p.Item = st.Item
		p.Say("File the supplier declaration about", "Filed the supplier declaration about")
		if err := p.Hide(custodyv1.PrivateField_PRIVATE_FIELD_DOCUMENT_ISSUER, "supplier", a.Supplier); err != nil {
			return err
		}
		st.plan = p
	}
	return nil
}

// refuseStranded returns the error for an answer whose supplier has no purchases any more.
func (s *Purchases) refuseStranded(a *Answer) error {
	var items []ledger.ItemID
	for _, st := range a.statements {
		items = append(items, st.id.Item)
	}
	purchases, err := s.supplierPurchases(items...)
	if err != nil {
		return err
	}
	now := "NAME"
	if at := slices.IndexFunc(items, func(item ledger.ItemID) bool { return purchases[item].Name != "" }); at >= 0 {
		now = purchases[items[at]].Name
	}
	return fault.New(UnknownSupplier, "", "your book no longer has a purchase from %.60q, so nothing was signed. "+
		"If only the name has changed, rename the supplier, and import the answer again", a.Supplier).
		With("variant", "stranded").With("former", a.Supplier).With("supplier", now)
}

func (a *Answer) keepFiles(tx *book.Tx) error {
	for _, f := range a.files {
		sum := sha256.Sum256(f.Data)
		var items []ledger.ItemID
		for _, st := range a.statements {
			if st.file == sum {
				items = append(items, st.id.Item)
			}
		}
		tx.AddFile(book.BaseNamed(f), a.Supplier, items...)
	}
	return nil
}

// title names the supplier and what it says.
func (a *Answer) title() string {
	var said []string
	for _, st := range a.statements {
		origin, _ := a.ownNames.publicOf(st.origin)
		said = words.AppendOnce(said, words.Join(" ", st.name, origin.Of(st.name)))
	}
	var mentioned []string
	for _, st := range a.mentions {
		mentioned = words.AppendOnce(mentioned, st.Mentioned.Name)
	}
	return words.Join(", ", a.Supplier, words.Some(said, 3, "and"), words.After("mentions ", words.Some(mentioned, 3, "and")))
}

// replyNotes say that the supplier has answered, and what it left open.
func (s *Suppliers) replyNotes(a *Answer) (notes []book.Note) {
	for id, said := range a.said {
		notes = append(notes, book.SupplierSaid.Note(id.String(), said))
	}
	notes = slices.Concat(notes, a.contraryNotes(), a.resaleNotes())
	if a.old {
		return notes
	}
	return append(notes, s.repliedNote(a.Supplier))
}

// contradicts reports whether an answer differs from the record or from an earlier answer.
func contradicts(effect summary.Effect) bool {
	return effect.Concerns.Has(summary.OriginFound) || effect.Concerns.Has(summary.DocumentsDiffer)
}
