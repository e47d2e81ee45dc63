package origin

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/records"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/screen/builtin"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Returned is the file of a request: one that a supplier sent back, or a customer's.
type Returned struct {
	inquiry.Table
	file book.File
	rows []inquiry.Answered // those that are filled in
}

// ReadReturned reads a workbook, a text table, or an e-mail with either attached. It needs neither book nor node.
// It returns nil and no error for a file that is no request, such as a stock list.
func ReadReturned(f book.File, encoding string) (*Returned, error) {
	if len(f.Data) > book.FileBytesMax {
		return nil, nil
	}
	table, err := inquiry.ReadTable(f.Data, encoding)
	name := book.BaseNamed(f).Name
	switch {
	case errors.Is(err, inquiry.ErrNotAnswer) && strings.HasSuffix(strings.ToLower(name), ".eml"):
		return nil, fault.New(EmptyAnswer, "", "%s has no filled-in request attached", name)
	case errors.Is(err, inquiry.ErrNotAnswer):
		return nil, nil
	case err != nil:
		return nil, fault.New(fault.Invalid, "", "%s: %w", name, err)
	}
	return NewReturned(table, f)
}

// NewReturned is like ReadReturned for a table that has been read already. The book keeps f as its evidence.
func NewReturned(table inquiry.Table, f book.File) (*Returned, error) {
	if err := book.CheckFile(f); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(table.Rows, func(a inquiry.Answered) bool { return a.State != "" }) {
		return nil, fault.New(LacksDeclaration, "", "%s is the workbook of a reply, and has no stops or warnings; "+
			"import the whole e-mail, or the .zip file that came with it", book.BaseNamed(f).Name)
	}
	if len(table.Rows) == 0 && len(table.Damaged) > 0 {
		return nil, fault.New(EmptyAnswer, "", `%s is a request for origins whose column "Request row" is empty or damaged, `+
			"so nothing was imported; ask the sender for the workbook as the program wrote it", book.BaseNamed(f).Name)
	}
	return &Returned{table, f, table.Filled()}, nil
}

// IsCustomers reports whether another business has made the request, and nobody has answered it.
func (s *Suppliers) IsCustomers(r *Returned) (bool, error) {
	if len(r.Rows) == 0 || slices.ContainsFunc(r.rows, inquiry.Answered.HasReply) {
		return false, nil
	}
	requests, err := requestNote.All(s.book)
	return !slices.ContainsFunc(r.Rows, func(a inquiry.Answered) bool {
		return a.Reference.Shop == requests[a.Reference.Request].shopCode(s.shopCode())
	}), err
}

// PlanReturned compares a returned request with the stock. Call Sync first.
func (s *Suppliers) PlanReturned(ctx context.Context, r *Returned) (*Answer, error) {
	errEmpty := fault.New(EmptyAnswer, "", "%s is a request for origins in which nothing is filled in", book.BaseNamed(r.file).Name)
	requests, err := requestNote.All(s.book)
	if err != nil {
		return nil, err
	}
	supplier, err := s.answerer(r, requests)
	if err != nil && len(r.rows) == 0 {
		return nil, errEmpty
	} else if err != nil {
		return nil, err
	}
	materials, _, err := s.materialsToAnswer(supplier)
	if err != nil && fault.CodeOf(err) != UnknownSupplier { // its goods may have been given another one since
		return nil, err
	}
	a := newAnswer(supplier, r.file)
	if a.ownNames, err = NamesOf(s.core, supplier, r.Addressees...); err != nil {
		return nil, err
	}
	reader := &answerReader{
		Answer: a, shop: s.shopCode(), requests: requests,
		materials: map[records.PartPlace]*Material{}, replies: map[inquiry.Reference]*rowReply{},
		asked: map[records.PartPlace]bool{}, invoices: invoiceReplies{}, purchases: map[askedKey]*rowReply{},
		salvaged: map[inquiry.Reference]rowReply{},
	}
	for _, m := range materials {
		reader.materials[m.id()] = m
		for _, split := range m.splits { // a row about the whole is checked against a part
			whole := records.PartPlace{Item: split.From, Line: m.stableLine}
			reader.materials[whole] = cmp.Or(reader.materials[whole], m)
		}
	}
	if reader.registrations, err = s.registrationsOf(reader.materials); err != nil {
		return nil, err
	}
	former, err := s.book.FormerNames()
	if err != nil {
		return nil, err
	}
	rows, notes := a.readFreeText(r.Table, materials, former.With(supplier))
	if len(rows)+len(notes) == 0 {
		if len(a.Unread) > 0 {
			return nil, fault.New(EmptyAnswer, "", "%w. Read its free text yourself, and type in what that says about origins: %s",
				errEmpty, strings.Join(a.Unread, "; "))
		}
		return nil, errEmpty
	}
	var unfit []inquiry.Answered
	for _, row := range rows {
		asked, err := reader.askedIn(row)
		if err != nil {
			unfit = append(unfit, row)
		} else if err = reader.read(row, asked); err != nil {
			reader.salvage(row, asked.Material)
		}
		if err != nil {
			reader.Errors = append(reader.Errors, RowError{row.Line, err.Error()})
			reader.replies[row.Reference] = new(reader.salvaged[row.Reference])
			reader.replies[row.Reference].bad = true
			reader.spoiled = append(reader.spoiled, row.Row)
		}
	}
	standing := s.newStanding(supplier, r.file)
	standing.Addressees = slices.DeleteFunc(slices.Clone(r.Addressees), func(name string) bool { return equalNames(name, supplier) })
	reader.spread(standing, sha256.Sum256(r.file.Data))
	reader.followSplits(materials)
	reader.coverGone(materials, sha256.Sum256(r.file.Data))
	reader.coverUnlisted(materials, sha256.Sum256(r.file.Data))
	reader.placeMentions()
	for _, row := range unfit {
		reader.placeUnfitRow(row, materials)
	}
	reader.placeNotes(notes, r.Rows, materials)
	if err := reader.compare(ctx, s, materials); err != nil {
		return nil, err
	}
	kept, err := s.book.File(r.file.SHA256())
	reader.old = kept.Name != "" && len(reader.Changes) == 0
	if reader.old { // it must not renew a standing answer, or bring back one that was ended
		reader.Standing = []StandingAnswer{}
	}
	return reader.Answer, err
}

// answerer returns the one supplier whose requests the rows belong to.
func (s *Suppliers) answerer(r *Returned, requests map[string]storedRequest) (supplier string, err error) {
	name := book.BaseNamed(r.file).Name
	err = fault.New(fault.Invalid, "",
		"no row of %s has its reference any more; ask the supplier to fill in the workbook as it was sent", name)
	rows := r.rows
	if len(rows) == 0 { // the supplier may have written only outside the yellow cells
		rows = r.Rows
	}
	for _, row := range rows {
		request, known := requests[row.Reference.Request]
		switch {
		case row.Reference == inquiry.Reference{}:
		case row.Reference.Shop != request.shopCode(s.shopCode()):
			err = fault.New(ForeignAnswer, "", "%s answers the request of another business, so nothing was signed", name)
		case !known:
			err = fault.New(UnknownRequest, "", "%s answers a request that your private book does not have, so nothing was signed", name)
		case supplier != "" && !equalNames(supplier, request.Supplier):
			return "", fault.New(fault.Invalid, "", "%s has rows of both %s and %s; import each supplier's own file",
				name, supplier, request.Supplier)
		default:
			supplier = request.Supplier
		}
	}
	if supplier == "" {
		return "", err
	}
	return supplier, nil
}

// answerReader turns rows into statements.
type answerReader struct {
	*Answer
	shop      string
	requests  map[string]storedRequest
	materials map[records.PartPlace]*Material
	replies   map[inquiry.Reference]*rowReply
	order     []string                       // the ids of the requests that have replies
	spoiled   []inquiry.Row                  // with errors
	salvaged  map[inquiry.Reference]rowReply // see salvage
	asked     map[records.PartPlace]bool
	invoices  invoiceReplies
	purchases map[askedKey]*rowReply // of the rows that show a purchase; nil for a row that stays open

	registrations map[ledger.ItemID]*custodyv1.ItemRegister
}

type rowReply struct {
	origin   inquiry.Origin
	standing bool
	bad      bool // the row must not take its invoice's answer either, and origin has only what salvage has found
	adds     bool // it names only a producer, a refiner or earlier owners
	line     int
	mentions []book.Mentioned // of a bad row
}

// saysSomething reports whether a reply, which may be nil, gives its goods a statement.
func (r *rowReply) saysSomething() bool {
	return r != nil && (!r.bad || !r.origin.IsZero() || r.mentions != nil)
}

// neverSigned returns the Statement.neverSigned of the reply.
func (r *rowReply) neverSigned() string {
	if r.bad {
		return isUnreadable
	}
	return ""
}

// salvage notes the listed countries and the names in a row, which count even if the row has an error.
func (r *answerReader) salvage(row inquiry.Answered, material string) {
	kept := r.salvaged[row.Reference]
	found := kept.origin
	kind, countries := custodyv1.OriginKind_ORIGIN_KIND_MINED, &found.Countries
	if source, _ := (inquiry.Reply{Source: row.Source}).Parse(material); source.Kind == custodyv1.OriginKind_ORIGIN_KIND_RECYCLED && found.Countries == nil {
		kind, countries = source.Kind, &found.Beside
	}
	for _, country := range row.CountriesNamed() {
		if builtin.Mentions([]string{country}, nil) {
			found.Kind = kind
			*countries = slices.Sorted(slices.Values(words.AppendOnce(*countries, country)))
		}
	}
	names := row.Names()
	if names.Refiner != "" && !matching.ParseRow(material, "").IsMetal { // only metals have one
		names.Producer, names.Refiner = cmp.Or(names.Producer, names.Refiner), ""
	}
	found.Producer, found.Refiner = cmp.Or(found.Producer, names.Producer), cmp.Or(found.Refiner, names.Refiner)
	isStanding, _ := parse.YesNo(row.Standing)
	r.salvaged[row.Reference] = rowReply{
		origin: found, standing: isStanding && r.ownNames.isListed(found),
		mentions: append(kept.mentions, r.ownNames.mentionsIn(row, found)...),
	}
}

// askedIn returns what a row was about when it was sent, or an error if the row no longer fits those goods.
func (r *answerReader) askedIn(row inquiry.Answered) (asked storedRow, _ error) {
	ref := row.Reference
	request := r.requests[ref.Request]
	if ref.Shop != request.shopCode(r.shop) || ref.Row > len(request.Rows) {
		return asked, fmt.Errorf("%s is not a row of your request", cmp.Or(words.Join(" ", row.Stock, row.Material), "it"))
	}
	r.order = words.AppendOnce(r.order, ref.Request)
	asked = request.Rows[ref.Row-1]
	if !asked.fits(row.Row) {
		return asked, fmt.Errorf("it was sent as %s, and now names other goods; some columns may have been sorted without the others", asked.what())
	}
	if err := r.checkDescribes(asked, row.Row); err != nil {
		return asked, fmt.Errorf("%s: %w", asked.what(), err)
	}
	return asked, nil
}

func (asked storedRow) what() string {
	return cmp.Or(asked.Stock, words.After("invoice ", asked.Invoice), "all") + ", " + asked.Material
}

func (r *answerReader) read(row inquiry.Answered, asked storedRow) error {
	ref, what := row.Reference, asked.what()
	origin, err := row.Reply.Parse(asked.Material)
	if err == nil {
		err = r.checkRow(origin, r.requests[ref.Request].Rows[ref.Row-1:])
	}
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	if mentions := r.ownNames.mentionsIn(inquiry.Answered{Remarks: row.Remarks}, origin); mentions != nil {
		return fmt.Errorf("%s: %s, %.300q. %s", what, mentions[0], row.Remarks, remarkAdvice)
	}
	if !row.HasReply() { // the remark may be an exception to the invoice's answer
		r.Remarks = append(r.Remarks, what+": it stays open, because its row has only a remark")
		r.replies[ref] = cmp.Or(r.replies[ref], &rowReply{bad: true})
		return nil
	}
	r.salvage(row, asked.Material) // a later row may contradict this one
	if before := r.replies[ref]; before != nil {
		if before.bad || before.origin.String() != origin.String() {
			return fmt.Errorf("%s is answered twice, in different ways", what)
		}
		return nil
	}
	standing, _ := parse.YesNo(row.Standing)
	r.replies[ref] = &rowReply{origin: origin, standing: standing, adds: row.Source+row.Countries+row.GrownIn == "", line: row.Line}
	return nil
}

// checkRow checks an origin against the first of rows, or against the first of that invoice's goods that is still there.
func (r *answerReader) checkRow(o inquiry.Origin, rows []storedRow) error {
	for _, row := range rows {
		for _, place := range row.places() {
			if m := r.materials[place]; m != nil && m.Name == rows[0].Material {
				return checkFits(o, m)
			}
		}
	}
	return nil
}

// fits reports whether a row still has the cells that it was sent with.
func (asked storedRow) fits(row inquiry.Row) bool {
	return matching.SameCell(asked.Material, row.Material) && matching.SameCell(asked.Stock, row.Stock) &&
		(asked.Invoice == "" || matching.SameCell(asked.Invoice, row.Invoice))
}

// checkDescribes returns an error if the supplier has answered for other goods than those behind the row's reference.
// The supplier goes by its own number and by the quantity, so both must still be those of the goods.
func (r *answerReader) checkDescribes(asked storedRow, row inquiry.Row) error {
	const advice = "a column may have been sorted without the others, or your record was changed since; ask again"
	if p := asked.Purchase; p != nil && row.Quantity != "" && row.Quantity != p.Quantity {
		return fmt.Errorf("the row is about %.40q, and was sent with %q; %s", row.Quantity, p.Quantity, advice)
	}
	m := r.materials[asked.About]
	if m == nil || m.Name != asked.Material { // compare counts it as gone
		return nil
	}
	if m.SupplierStock != "" && !matching.SameCell(m.SupplierStock, row.SupplierStock) {
		return fmt.Errorf("the row has the supplier's number %.40q, and your book has %.40q; %s", row.SupplierStock, m.SupplierStock, advice)
	}
	registered := r.registrations[asked.About.Item]
	if asked.Purchase != nil || row.Quantity == m.Quantity || registered == nil {
		return nil
	}
	// The goods may have been sized or divided since the request, so the quantity as delivered counts too.
	described := matching.ParseRow(m.Name, row.Quantity)
	described.Nature = 0
	today := matching.Facts{Form: matching.Pieces, Pieces: 1, Parts: []matching.Part{matching.ParseRow(m.Name, m.Quantity)}}
	delivered := matching.Line{Facts: matching.OfRegistration(registered)}
	if delivered.Facts.Form == matching.Pieces {
		delivered.Earlier = []matching.Facts{today}
	}
	if !delivered.Covers(matching.OfRows(described)) {
		return fmt.Errorf("the row is about %.40q, and your goods have %s; %s", row.Quantity, m.Quantity, advice)
	}
	return nil
}

// registrationsOf returns how the items of some materials were registered. For a part of a lot, it has that part.
func (s *Suppliers) registrationsOf(materials map[records.PartPlace]*Material) (map[ledger.ItemID]*custodyv1.ItemRegister, error) {
	var items []ledger.ItemID
	for place := range materials {
		items = append(items, place.Item)
	}
	rows, err := s.book.RowsByID(items)
	all := make(map[ledger.ItemID]*custodyv1.ItemRegister, len(rows))
	for id, row := range rows {
		all[id] = cmp.Or(row.View.GetRegistration(), row.Goods)
	}
	return all, err
}

// spread gives each material its own reply or else that of its invoice, and collects the standing answers.
func (r *answerReader) spread(standing StandingAnswer, file [sha256.Size]byte) {
	stated := map[records.PartPlace]*Statement{}
	for _, id := range r.order {
		var invoice *rowReply
		for i, asked := range r.requests[id].Rows {
			reply := r.replies[inquiry.Reference{Shop: r.requests[id].shopCode(r.shop), Request: id, Row: i + 1}]
			if reply != nil && reply.standing {
				r.addStanding(standing, asked.Material, reply)
			}
			if asked.About == (records.PartPlace{}) {
				invoice = reply
				continue
			}
			r.invoices.add(asked, cmp.Or(r.materials[asked.About], &Material{}).invoiceDate(), invoice)
			reply = r.effective(asked, reply, invoice)
			if asked.Purchase != nil {
				r.purchases[askedKey{asked.Purchase.Item, asked.Material}] = reply
			}
			for _, place := range asked.places() {
				r.asked[place] = true
				switch before := stated[place]; {
				case reply == nil:
				case before == nil:
					stated[place] = &Statement{
						id: place, name: asked.Material, stock: asked.Stock, size: r.requests[id].Size, origin: reply.origin, file: file,
						neverSigned: reply.neverSigned(), mentions: reply.mentions,
					}
					r.statements = append(r.statements, stated[place])
				case before.origin.String() != reply.origin.String():
					r.Errors = append(r.Errors, RowError{
						reply.line, asked.Stock + ", " + asked.Material + " is answered twice, in different ways",
					})
					if r.ownNames.isListed(reply.origin) {
						before.origin = reply.origin
					}
					before.neverSigned, before.mentions = isUnreadable, slices.Concat(before.mentions, reply.mentions)
					if !r.ownNames.isListed(before.origin) && before.mentions == nil {
						r.statements = slices.DeleteFunc(r.statements, func(st *Statement) bool { return st == before })
					}
				}
			}
		}
	}
	r.Standing = slices.DeleteFunc(r.Standing, func(a StandingAnswer) bool { return !a.usable() && !r.ownNames.isListed(a.Origin) })
}

// followSplits repeats each statement for what was split off its goods since the request, unless that has its own.
// A statement about goods that only live on in such parts is replaced.
func (r *answerReader) followSplits(materials []*Material) {
	stated := r.statementsByPlace()
	inStock, followed := map[records.PartPlace]bool{}, map[records.PartPlace]bool{}
	for _, m := range materials {
		inStock[m.id()] = true
		answered := stated[m.id()] != nil
		for _, split := range m.splits {
			whole := stated[records.PartPlace{Item: split.From, Line: m.stableLine}]
			if whole == nil || split.Entry < whole.size {
				continue
			}
			followed[whole.id] = true
			if !answered {
				part := *whole
				part.id, part.stock = m.id(), m.Stock
				r.statements = append(r.statements, &part)
				answered = true
			}
		}
	}
	r.statements = slices.DeleteFunc(r.statements, func(st *Statement) bool { return followed[st.id] && !inStock[st.id] })
}

// effective returns the reply that counts for a material, or nil. Either of own and invoice may be nil.
func (r *answerReader) effective(asked storedRow, own, invoice *rowReply) *rowReply {
	// A row that lost its reference may be an exception to the invoice's answer.
	mayMean := func(row inquiry.Row) bool {
		isNamed := equalNames(row.Stock, asked.Stock) || row.Stock == "" && row.Reference == inquiry.Reference{}
		return isNamed && (row.Material == "" || equalNames(row.Material, asked.Material))
	}
	mayBeExcepted := own != nil && own.bad || slices.ContainsFunc(r.spoiled, mayMean)
	switch {
	case !invoice.saysSomething():
		invoice = nil
	case mayBeExcepted && (invoice.bad || r.ownNames.isListed(invoice.origin)): // only a clear exception ends bad news
		invoice = &rowReply{origin: invoice.origin, bad: true, line: invoice.line, mentions: invoice.mentions}
	case mayBeExcepted:
		invoice = nil
	}
	switch {
	case !own.saysSomething():
		return invoice
	case own.bad && invoice != nil:
		return &rowReply{origin: completed(own.origin, invoice.origin), bad: true, line: own.line, mentions: slices.Concat(own.mentions, invoice.mentions)}
	case own.adds && invoice != nil:
		return &rowReply{origin: completed(own.origin, invoice.origin), bad: invoice.bad, line: own.line, mentions: invoice.mentions}
	}
	return own
}

// addStanding keeps a reply for later deliveries. Two different ones for a material cancel each other,
// unless one has a listed country or name.
func (r *answerReader) addStanding(standing StandingAnswer, material string, reply *rowReply) {
	at := slices.IndexFunc(r.Standing, func(a StandingAnswer) bool { return a.Material == material })
	switch {
	case at < 0:
		standing.Material = material
		standing.Origin = reply.origin
		r.Standing = append(r.Standing, standing)
	case r.ownNames.isListed(r.Standing[at].Origin):
	case r.ownNames.isListed(reply.origin):
		r.Standing[at].Origin = reply.origin
	case r.Standing[at].usable() && r.Standing[at].Origin.String() != reply.origin.String():
		r.Standing[at].Origin = inquiry.Origin{}
		r.Remarks = append(r.Remarks, material+": there are different answers for later deliveries, so none is kept")
	}
}

// completed returns a row's origin with what only the row of its invoice says.
func completed(own, invoice inquiry.Origin) inquiry.Origin {
	if own.Kind == 0 {
		own.Kind = invoice.Kind
		own.Countries = invoice.Countries
	}
	if own.Owners == nil {
		own.Owners = invoice.Owners
	}
	own.Producer = cmp.Or(own.Producer, invoice.Producer)
	if own.Refiner == "" {
		own.Refiner = invoice.Refiner
		own.RefinerID = invoice.RefinerID
	}
	return own
}
