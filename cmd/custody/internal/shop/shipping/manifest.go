package shipping

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/unrecorded"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/retail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/lazyregexp"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Codes of a manifest that is refused.
const (
	ManifestAltered  fault.Code = "manifest-altered"
	ManifestReplayed fault.Code = "manifest-replayed"
	ManifestTooLarge fault.Code = "manifest-too-large"
	ManifestStranger fault.Code = "manifest-from-stranger"
)

const (
	fieldPrice       = custodyv1.PrivateField_PRIVATE_FIELD_PRICE
	fieldInvoice     = custodyv1.PrivateField_PRIVATE_FIELD_INVOICE
	fieldMemoNumber  = custodyv1.PrivateField_PRIVATE_FIELD_MEMO_NUMBER
	fieldDescription = custodyv1.PrivateField_PRIVATE_FIELD_DESCRIPTION

	textBytesMax        = 256 // of a name or number in a manifest
	numberBytesMax      = 64
	descriptionBytesMax = 4096
	lineFilesMax        = 20
	lineFiguresMax      = 100
)

// manifest is the private side of a shipment. Both books store it as JSON.
type manifest struct {
	Shipment string         `json:"shipment"`
	From     ledger.PartyID `json:"from"`
	To       ledger.PartyID `json:"to"`
	Number   string         `json:"number,omitzero"`
	Sender   book.Business  `json:"sender,omitzero"`
	Lines    []manifestLine `json:"lines"`
	// FootText is the sender's standing text for invoices and memos.
	FootText string `json:"foot_text,omitzero"`
	// ReadsRequests is set only in the stored manifests of releases up to 0.9.0. Such a manifest must keep its bytes
	// when it is posted again, or its receiver refuses it as ManifestReplayed.
	ReadsRequests bool `json:"reads_requests,omitzero"`
	// Digest, in the receiver's book, is the hash of the letter that it came in.
	Digest string `json:"digest,omitzero"`
}

type manifestLine struct {
	Offer    ledger.EventID    `json:"offer"`
	Item     ledger.ItemID     `json:"item"`
	Openings []manifestOpening `json:"openings,omitzero"` // of all commitments of the offer
	Stock    string            `json:"stock,omitzero"`
	lineGoods
	// Warnings are those of the sender's book.
	Warnings []unrecorded.OfferWarning `json:"warnings,omitempty"`
	// Rate is for the eye. The receiver computes Total from the opened price.
	Rate  money.Price `json:"rate,omitzero"`
	Total money.Price `json:"total,omitzero"`
	// Sealed opens the description of goods that were registered discreetly.
	Sealed *manifestOpening `json:"sealed,omitzero"`
	// Described takes its place under confidential trade, on the sender's word.
	Described string         `json:"described,omitzero"`
	Files     []manifestFile `json:"files,omitzero"`
	Photo     bool           `json:"photo,omitzero"`
	// Position, in the receiver's book, is the line's place in the sender's manifest, from 1.
	Position int `json:"position,omitzero"`
	// First is the line's first offer, if the ledger lost that and the line was recorded again.
	First ledger.EventID `json:"first,omitzero"`
	// Reverses is set in a return for credit.
	Reverses book.Reversal `json:"reverses,omitzero"`
}

func (l manifestLine) isCredit() bool { return l.Reverses != book.Reversal{} }

type manifestOpening struct {
	Field custodyv1.PrivateField `json:"field"`
	Salt  []byte                 `json:"salt"`
	Value string                 `json:"value"`
	// Event is the registration that a description belongs to. The item's id derives from it.
	Event *ledger.SignedEvent `json:"event,omitzero"`
}

func (o manifestOpening) opens(event *ledger.Event) bool {
	_, rejection := ledger.DecodeOpening(event, &custodyv1.Opening{Field: o.Field, Salt: o.Salt, Value: o.Value})
	return rejection == nil
}

type manifestFile struct {
	SHA256 string `json:"sha256"`
	Name   string `json:"name"`
}

// byOffer works on a nil manifest too.
func (m *manifest) byOffer() map[ledger.EventID]manifestLine {
	lines := map[ledger.EventID]manifestLine{}
	if m != nil {
		for i, l := range m.Lines {
			l.Position = cmp.Or(max(l.Position, 0), i+1)
			lines[l.Offer] = l
		}
	}
	return lines
}

// manifestOf returns a manifest with its revision applied, or nil if the book has none.
func (s *Shipments) manifestOf(shipment string) (*manifest, error) {
	m, err := s.sentManifest(shipment)
	if m == nil {
		return nil, err
	}
	r, err := s.revisionOf(shipment)
	for i, l := range m.Lines {
		if goods, isRevised := r.Lines[l.Offer.String()]; isRevised {
			m.Lines[i].lineGoods = goods
		}
	}
	return m, err
}

// sentManifest is manifestOf without the revision.
func (s *Shipments) sentManifest(shipment string) (*manifest, error) {
	m := &manifest{}
	if found, err := manifestNote.Read(s.book, shipment, m); !found {
		return nil, err
	}
	return m, nil
}

// Enclose makes a manifest for each shipment among a request's offers.
func (l *listing) Enclose(signed []planning.Signed) (encoded []json.RawMessage, err error) {
	var all []*manifest
	byID := map[string]*manifest{}
	for _, e := range signed {
		p := e.Plan
		offer, ok := p.Body().(*custodyv1.Offer)
		if !ok || listingOf(p) == nil {
			continue
		}
		event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, e.Event)
		if rejection != nil { // the ledger refuses it with the same reason
			continue
		}
		id := book.ShipmentID(event, offer)
		if byID[id] == nil {
			sender, err := l.book.Business()
			if err != nil {
				return nil, err
			}
			byID[id] = &manifest{Shipment: id, From: event.Party, To: wire.PartyID(offer.To), Number: listingOf(p).number, Sender: sender}
			if byID[id].FootText, err = l.book.InvoiceTextOn(time.Time{}); err != nil {
				return nil, err
			}
			all = append(all, byID[id])
		}
		line := listingOf(p).manifestLine
		line.Offer, line.Item = event.ID, e.Summary.Item // a part that is split off gets its id at signing
		for _, o := range e.Change.Openings {
			line.Openings = append(line.Openings, manifestOpening{Field: o.Field, Salt: o.Salt[:], Value: o.Value})
		}
		byID[id].Lines = append(byID[id].Lines, line)
		e.Summary.Shipment = id
		if line.isCredit() {
			e.Change.Notes = append(slices.Clip(e.Change.Notes), line.Reverses.Note(event.ID))
		}
		if p.Record() != nil && e.Summary.Item == p.Item { // fixGoods describes a part that is split off from its own record
			sent := sentGoods{p.Goods.DescribePortion(offer.Part), p.Goods.Report, p.Goods.Treatments()}
			c := e.Change
			c.Notes = append(slices.Clip(c.Notes), sentGoodsNote.Note(event.ID, sent))
		}
	}
	for _, m := range all {
		encoded = append(encoded, json.RawMessage(book.JSONText(m)))
	}
	return encoded, nil
}

// StoreManifest moves a manifest from the outbox into the book, and queues it for its receiver.
func StoreManifest(tx *book.Tx, encoded json.RawMessage, signedAt time.Time) error {
	m, err := pendingManifest(encoded)
	if err == nil {
		manifestNote.Put(tx, m.Shipment, *m)
		book.QueueMessage(m.Shipment).Write(tx, signedAt)
		if m.hasFigures() || m.hasWarnings() {
			tx.SuggestNote(revision{Shipment: m.Shipment}.note())
		}
	}
	return err
}

func pendingManifest(encoded json.RawMessage) (*manifest, error) {
	m := &manifest{}
	if err := json.Unmarshal(encoded, m); err != nil {
		return nil, fault.New(book.BadBook, "", "the outbox of your private book is damaged: %w", err)
	}
	return m, nil
}

// listing is attached to the plan of an offer: its line of the manifest, and the shipment's number.
type listing struct {
	manifestLine
	number string
	book   *book.Book // of the sender

	endsLinks bool // the plan splits its lot, for the first time
}

// listingOf returns nil for a plan that is in no manifest.
func listingOf(p *planning.Plan) *listing {
	l, _ := p.Attachment().(*listing)
	return l
}

var hexHash = lazyregexp.New(`^[0-9a-f]{64}$`)

// shortText makes another's text one line of bounded length.
func shortText(text string, bytesMax int) string {
	text = words.OneLine(text)
	return strings.ToValidUTF8(text[:min(len(text), bytesMax)], "")
}

// verified returns the lines of a received manifest that fit the shipment's offers, with their text made safe.
// It leaves out lines whose offer the business has never seen, since they were withdrawn in the meantime.
func (m *manifest) verified(offers []*book.Offer, rows map[ledger.ItemID]*book.Row) (*manifest, error) {
	v := &manifest{Shipment: m.Shipment, From: m.From, To: m.To, Number: shortText(m.Number, numberBytesMax), Sender: book.Business{
		Name: shortText(m.Sender.Name, textBytesMax), Address: shortText(m.Sender.Address, textBytesMax),
		Telephone: shortText(m.Sender.Telephone, numberBytesMax),
	}}
	v.FootText = words.Paragraphs(words.CutText(m.FootText))
	listed := m.byOffer()
	for i, o := range offers {
		line, ok := listed[o.Event.ID]
		err := errors.New("it is missing")
		if ok {
			line, err = line.verified(o, m.Number, rows[line.Item])
		}
		if err != nil {
			return nil, fault.New(ManifestAltered, "", "line %d does not fit the offer on the ledger: %w", i+1, err)
		}
		v.Lines = append(v.Lines, line)
	}
	return v, nil
}

// verified checks a line against its offer. row may be nil.
func (l manifestLine) verified(o *book.Offer, number string, row *book.Row) (v manifestLine, err error) {
	if l.Item != wire.ItemID(o.Item.Item) {
		return v, errors.New("it names other goods")
	}
	opened := map[custodyv1.PrivateField]string{}
	for _, opening := range l.Openings {
		if !opening.opens(o.Event) || opened[opening.Field] != "" {
			return v, errors.New("its price or number is not the one that was signed")
		}
		opened[opening.Field] = opening.Value
	}
	if len(opened) != len(o.Event.Commitments) {
		return v, errors.New("it lacks the price or number that was signed")
	}
	if cmp.Or(opened[fieldInvoice], opened[fieldMemoNumber], number) != number {
		return v, errors.New("its number is not the one that was signed")
	}
	if l.Sealed != nil && !l.Sealed.describes(l.Item) {
		return v, errors.New("its description is not the one that was registered")
	}
	v = manifestLine{
		Offer: l.Offer, Item: l.Item, Openings: l.Openings, Sealed: l.Sealed, Photo: l.Photo, First: l.First, Reverses: l.Reverses,
		Stock: shortText(l.Stock, numberBytesMax), lineGoods: l.lineGoods.verified(), Position: l.Position,
		Warnings: verifiedWarnings(l.Warnings),
	}
	row = cmp.Or(row, &book.Row{})
	if takesDescription(row) && l.Sealed == nil && len(l.Described) <= descriptionBytesMax {
		v.Described = words.OneLine(l.Described)
	}
	v.Rate, v.Total = retail.LinePrice(money.Stored(opened[fieldPrice]), o.Part, row)
	if rate, total := retail.LinePrice(money.Stored(shortText(l.Rate.String(), numberBytesMax)), o.Part, row); !total.IsZero() &&
		total == v.Total {
		v.Rate = rate
	}
	if v.Total.IsZero() { // The price is free text.
		v.Total = money.Stored(shortText(opened[fieldPrice], numberBytesMax))
	}
	for _, f := range l.Files {
		if !hexHash.MatchString(f.SHA256) {
			return v, errors.New("a document has no hash")
		}
		v.Files = append(v.Files, manifestFile{f.SHA256, shortText(book.BaseNamed(book.File{Name: f.Name}).Name, textBytesMax)})
	}
	return v, nil
}

func (o *manifestOpening) describes(item ledger.ItemID) bool {
	if o.Event == nil || o.Field != fieldDescription {
		return false
	}
	event, rejection := ledger.DecodeEvent(ledger.RulesVersionNewest, *o.Event)
	return rejection == nil && ledger.NewItemID(event.ID, 0) == item && o.opens(event)
}
