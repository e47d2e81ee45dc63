package advisories

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/provenance"
	"github.com/custodyledger/custodyledger/ledger/rules"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// A key is a prefix, a subject and, for most, the index of an entry and a suffix that keeps keys apart.
const (
	keyFlag       = 'T' // item -> nothing: it may have advisories, and so may everything made of it
	keyBirth      = 'B' // item -> birth, unless it was registered
	keyChange     = 'C' // entry -> change
	keyUse        = 'O' // item, entry -> nothing: it is an input of that change
	keyPart       = 'M' // piece, entry, part -> setting: the part went in or out
	keyWithin     = 'W' // part, entry -> setting
	keyFact       = 'F' // item, entry, number -> fact
	keyStranger   = 'U' // item, entry -> fact: bad news in a stranger's document
	keyDocument   = 'D' // entry -> document
	keyFate       = 'E' // entry of a document, entry -> fate
	keyStatus     = 'S' // item, entry -> fate
	keyClaim      = 'N' // topic, entry, number -> claim, once the topic has several
	keyFirstClaim = 'K' // topic -> firstClaim
	keyMention    = 'L' // topic, entry, item -> nothing, or the earlier entry from which it is affected; no item: see mentions
	keyVerdict    = 'R' // topic, entry -> fact: a recall
	keyDismissal  = 'X' // event id, entry -> nothing

	keyDiscredit  = 'G' // topic, entry -> discredit
	keyRevocation = 'V' // entry -> revocation
	keyAccredited = 'A' // party, entry -> nothing
	keyCase       = 'Q' // kind, entry -> the item, if any
	keyDecision   = 'P' // entry -> nothing: it may affect any summary
	keyCorrection = 'Y' // registered item, entry -> nothing: some of the lot was corrected
	keySpelling   = 'I' // topic -> an issuer as some copy writes it
	keyRevision   = 'H' // item, entry -> revision
	keyStatement  = 'J' // item -> statement; it is overwritten, so no view reads it

	keyLate = 'Z' // the prefix of those below
)

func key(prefix byte, subject []byte, numbers ...uint64) []byte {
	b := append(append(make([]byte, 0, 56), prefix), subject...)
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return b
}

// topic names a file, a producer, a party or a number in keys.
type topic [20]byte

func topicOf(kind string, name []byte) topic {
	sum := sha256.Sum256(append(append(append(make([]byte, 0, 64), kind...), '\n'), name...))
	return topic(sum[:])
}

func fileTopic(hash []byte) topic           { return topicOf("file", hash) }
func partyTopic(party ledger.PartyID) topic { return topicOf("party", party[:]) }

// issuerTopic is about the documents that a party signed or confirmed while accredited.
func issuerTopic(party ledger.PartyID) topic { return topicOf("issuer", party[:]) }

// producerTopics has one topic for each normal form of a name.
func producerTopics(name string) []topic {
	keys := advisory.ProducerKeys(name)
	return []topic{topicOf("producer joined", []byte(keys[0])), topicOf("producer sorted", []byte(keys[1]))}
}

// cause is an event that can raise an advisory.
type cause struct {
	Index uint64
	Event ledger.EventID
	Item  ledger.ItemID // that it is about; zero if none
}

func (e *cause) fields(c *codec) {
	numbers(c, &e.Index)
	c.fixed(e.Event[:], e.Item[:])
}

func (c *codec) items(ids *[]ledger.ItemID) { list(c, ids, func(id *ledger.ItemID) { c.fixed(id[:]) }) }
func (c *codec) names(names *[]string)      { list(c, names, func(s *string) { texts(c, s) }) }

func (c *codec) weights(micrograms *[]uint64) { list(c, micrograms, func(n *uint64) { numbers(c, n) }) }

func (c *codec) number(id *rules.OutsideID) {
	numbers(c, &id.Kind)
	texts(c, &id.Issuer, &id.Number)
}

// change is an event that makes items of others.
type change struct {
	Inputs, Outputs []ledger.ItemID
	Ends            bool // the inputs ended, so what is said of them later is about the outputs
	Melts           bool
}

func (e *change) fields(c *codec) {
	c.items(&e.Inputs)
	c.items(&e.Outputs)
	c.flags(&e.Ends, &e.Melts)
}

// birth says how an item came out of a change.
type birth struct {
	Index   uint64
	Parcel  ledger.ItemID // the first of the chain of splits and part sales that led to it; itself if none did
	Line    uint32        // of the piece that it was taken from
	Lot     ledger.ItemID // the head of its lot (SPEC.md, section 24.1); itself if it is one
	LotLine uint32        // of the head's bill; 0 if it came from no line
	Left    []string      // names of producers that a sorted split gave to other outputs only
}

func (b *birth) fields(c *codec) {
	numbers(c, &b.Index)
	c.fixed(b.Parcel[:], b.Lot[:])
	numbers(c, &b.Line, &b.LotLine)
	c.names(&b.Left)
}

// setting says in which piece a part is from an entry on.
type setting struct {
	Part, Piece ledger.ItemID // Piece is zero for a part that was taken out
}

func (s *setting) fields(c *codec) { c.fixed(s.Part[:], s.Piece[:]) }

// document is a filed document.
type document struct {
	cause
	Party    ledger.PartyID
	Subjects []ledger.ItemID // its subject, then what was set in that
	Line     uint32
	Hash     [32]byte
	Names    []string // of its producer and refiner, and those of its past
	Counts   bool     // it did not come from a stranger
	Entitled bool     // it came from an owner, the holder or an accredited issuer
	Footing  provenance.Footing
	Own      bool
	Signed   bool // its party issued it while accredited
	Finds    bool // something against the record, a treatment included
	Findings []finding
	Kind     custodyv1.DocumentKind
	Issuer   string // as a copy writes it; if Signed, the party's accredited name
	Number   string
	Lot      ledger.ItemID // the head of the lot whose other goods it may be news to; zero if there is none
}

func (d document) number() rules.OutsideID {
	return rules.OutsideID{Kind: reportNumber, Issuer: d.Issuer, Number: d.Number}
}

// topics returns what other filings may share with the document: its file, then its number if it has one.
func (d document) topics() []topic {
	if d.Number == "" {
		return []topic{fileTopic(d.Hash[:])}
	}
	return []topic{fileTopic(d.Hash[:]), numberTopic(d.number())}
}

// finding is something that a document states against the record.
type finding struct {
	Finding advisory.Finding
	Detail  string
}

func (f *finding) fields(c *codec) {
	texts(c, &f.Finding)
	texts(c, &f.Detail)
}

func (d *document) fields(c *codec) {
	d.cause.fields(c)
	c.fixed(d.Party[:], d.Hash[:], d.Lot[:])
	c.items(&d.Subjects)
	numbers(c, &d.Line)
	c.names(&d.Names)
	numbers(c, &d.Kind)
	texts(c, &d.Issuer, &d.Number)
	numbers(c, &d.Footing)
	c.flags(&d.Counts, &d.Entitled, &d.Own, &d.Signed, &d.Finds)
	list(c, &d.Findings, func(f *finding) { f.fields(c) })
}

type statusChangeKind uint8

const (
	withdrawn statusChangeKind = iota + 1 // of documents
	confirmed
	denied
	stolen // of items
	recovered
	voided
	struck  // a ruling: the number is not the item's
	cleared // a ruling: it is
	undone  // its Index is that of the restatement
)

// statusChange is something that later befell a document or an item.
type statusChange struct {
	cause
	Kind    statusChangeKind
	Party   ledger.PartyID
	Finding advisory.Finding // withdrawn
	Number  rules.OutsideID  // struck and cleared
	Issuer  string           // confirmed and denied: the party's accredited name
}

func (f *statusChange) fields(c *codec) {
	f.cause.fields(c)
	numbers(c, &f.Kind)
	c.fixed(f.Party[:])
	texts(c, &f.Finding)
	c.number(&f.Number)
	texts(c, &f.Issuer)
}

// discredit is an association's withdrawal of a filing as forged, or its denial by the issuer that it names.
type discredit struct {
	statusChange
	Filing uint64
}

func (e *discredit) fields(c *codec) {
	e.statusChange.fields(c)
	numbers(c, &e.Filing)
}

// revocation is the end of an accreditation for cause.
type revocation struct {
	cause
	Party ledger.PartyID
	Name  string
	Kinds []custodyv1.DocumentKind
}

func (e *revocation) fields(c *codec) {
	e.cause.fields(c)
	c.fixed(e.Party[:])
	texts(c, &e.Name)
	list(c, &e.Kinds, func(kind *custodyv1.DocumentKind) { numbers(c, kind) })
}

type factKind uint8

const (
	filed    factKind = iota + 1 // the document at Index is about the item
	sibling                      // it is about goods of the parcel that the item began
	sourced                      // the record names the producer or refiner in Detail
	recalled                     // the item or, under keyVerdict, the topic
	claimed                      // the item makes a claim on Topic
	names                        // the item's registration names Cause.Item as its earlier record
	named                        // the reverse
)

// fact is something about an item that is, or may become, bad news.
type fact struct {
	Kind  factKind
	Index uint64
	Line  uint32 // of the item's bill; 0 for all of it
	finding
	Cause cause // recalled, names and named
	Claim claim // claimed
}

func (f *fact) fields(c *codec) {
	numbers(c, &f.Kind)
	numbers(c, &f.Index)
	numbers(c, &f.Line)
	f.finding.fields(c)
	switch f.Kind {
	case recalled, names, named:
		f.Cause.fields(c)
	case claimed:
		f.Claim.fields(c)
	}
}

// claim is the use of a number, of a report's file, or of a part of a Kimberley certificate.
type claim struct {
	cause
	Of       advisory.Finding // Number, File or Quantity
	Topic    topic
	Goods    ledger.ItemID
	Party    ledger.PartyID
	Number   rules.OutsideID
	Filed    bool // the entry is a document
	Own      bool // that Party issued
	Single   bool // the goods are one stone or pearl
	Nature   custodyv1.Nature
	Origins  []string        // the countries recorded for the goods
	TradeIn  []ledger.ItemID // sold goods that the registration says these are, with their parts
	Weights  []uint64        // of the item, also for a claim on a line; see weightsIn
	Spelling rules.PaperID
	Covers   rules.Portion
	Drawn    rules.Portion
}

func (e *claim) fields(c *codec) {
	e.cause.fields(c)
	texts(c, &e.Of)
	c.fixed(e.Topic[:], e.Goods[:], e.Party[:])
	c.number(&e.Number)
	c.flags(&e.Filed, &e.Own, &e.Single)
	if e.Of == advisory.Quantity {
		c.fixed(e.Spelling[:])
		numbers(c, &e.Covers.Micrograms, &e.Drawn.Micrograms)
		numbers(c, &e.Covers.Count, &e.Drawn.Count)
		return
	}
	numbers(c, &e.Nature)
	c.names(&e.Origins)
	c.items(&e.TradeIn)
	c.weights(&e.Weights)
}

// firstClaim is the first claim on a topic. Most topics never get a second one, and a claim alone is no news, so this
// is its only record until then.
type firstClaim struct {
	claim
	Line      uint32
	Written   uint64 // its number within its entry
	Listed    bool   // the topic's claims are under keyClaim and keyFact
	Contested bool   // they are of different goods or spellings
}

func (e *firstClaim) fields(c *codec) {
	e.claim.fields(c)
	numbers(c, &e.Line)
	numbers(c, &e.Written)
	c.flags(&e.Listed, &e.Contested)
}
