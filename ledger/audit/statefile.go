package audit

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"math"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The state file, integers big-endian, rows counted from 0:
//
//	"custody-audit-state/v4\n"
//	u32 length, genesis file
//	u64 size | leaf hash of the last entry [32] | its recorded time u64 | root [32]
//	tree: for level 0 to 7 the (size / 256^level) mod 256 hashes of the incomplete tile
//	size × event id [32], zero for entry 0 and handovers
//	u32 parties:       id [20] | association u8 | name | country | role u32 | admitted u64 | last entry u64
//	                   u16 memberships: association [20] | suspended u8
//	                   u16 keys: key id [20]
//	u32 keys:          wire form | party u32 row | scopes u32 | recovery u8 | added u64 | revoked u64
//	u32 items:         id [20] | status u8 | registrant u32 row | registered u64
//	                   last event u64 index | last entry u64 | born u64 | occurred u64 | custody | offered u8
//	                   u8 owners: holder | parts u32
//	                   u8 terms: mode u32 | from u32 row | until u64 | may memo on u8
//	                   u8 offers: index u64 | from u32 row | to u32 row | mode u32 | expires u64
//	                   | goods left u8 | declined u8 | may memo on u8 | until u64
//	                   | part: micrograms u64, count u32 | u8 agents, 0 or 1: u32 row
//	                   within [20], zero for none | lost u8 | stolen u8 | damaged u8
//	                   u8 disputes: index u64 | party u32 row | ground u32
//	                   u8 holds: index u64 | authority u32
//	                   u8 outside ids: kind u32 | issuer | number
//	                   u32 length, matter, see packed
//	  a holder is      0 u8 | party u32 row, or
//	                   1 u8 | reason u32 | country | since u64 | released by u32 row
//	u32 attestations:  index u64 | item u32 row | party u32 row | kind u32 | document [32]
//	                   | drawn: micrograms u64, count u32 | expires u64 | withdrawn u8
//	u32 documents:        id [32] | SHA-256 [32] | quantity | spent: micrograms u64, count u32 each
//	u32 registrations: party u32 row | reference [16] | item u32 row
//	policy in force | its handover u64, 0 for the first | policy before, where that is not 0
//	adopted at u64, 0 for none | u16 proposals: index u64 | quorum u32 | u8 nodes, 0 or 1: node u8 row | keys | u8 approvals: party u32 row
//	  a policy is      quorum u32 | for every node of the genesis: keys
//	  keys are         log, cosigner, statement, each a wire form
//	last final checkpoint: u32 length, signed note; length 0 for none, and then not
//	                   tree of its size, as above | u16 policies: its handover u64 | policy
//	u16 cosigners:     name of the key | wire form | u32 length, the newest head it signed, with its line
//	SHA-256 of everything above
//
// A text is a u16 length and bytes. A state has exactly one file. The checksum
// finds damage, not forgery: who can write the file decides what the next audit
// takes for verified.
const stateMagic = "custody-audit-state/v4\n"

// councilMagic begins the state of a ledger under rules version 2. Each party is followed by
// its standing; that, the policy's state and each policy are a u32 length and rules.Encode.
// The recoveries follow the policy's state.
const councilMagic = "custody-audit-state/v5\n"

// version3Magic begins the state of a ledger under rules version 3. The layout is that of
// councilMagic, with values that earlier programs cannot read.
const version3Magic = "custody-audit-state/v6\n"

// version4Magic begins the state of a ledger under rules version 4. Each item is followed by
// amendable u8 | amended u64 | released at u64.
const version4Magic = "custody-audit-state/v7\n"

// version5Magic begins the state of a ledger under rules version 5. Each item is as under version4Magic, and is
// followed by its revisions; see stateWriter.revisions.
const version5Magic = "custody-audit-state/v8\n"

// ErrStateFile is wrapped by every error about the bytes of a state file.
var ErrStateFile = errors.New("not a valid audit state file")

// Save writes the state. The error is the writer's.
func (s *State) Save(to io.Writer) error {
	sum := sha256.New()
	w := stateWriter{to: bufio.NewWriterSize(io.MultiWriter(to, sum), 1<<16)}
	w.council = s.policy.Council != nil
	w.version5 = s.magic() == version5Magic
	w.version4 = s.magic() == version4Magic || w.version5
	w.text(s.magic())
	w.blob(s.file)
	w.uint64(s.head.Size)
	w.bytes(s.head.LastLeaf[:])
	w.uint64(s.head.RecordedAt)
	root := s.edge.tree.Root()
	w.bytes(root[:])
	w.rows(&s.edge)
	for i := range s.events.rows {
		w.bytes(s.events.rows[i][:])
	}
	w.uint32(len(s.parties.rows))
	for i := range s.parties.rows {
		w.party(&s.parties.rows[i])
	}
	w.uint32(len(s.keys.rows))
	for i := range s.keys.rows {
		w.key(s, &s.keys.rows[i].key)
	}
	w.uint32(len(s.items.rows))
	for row := range s.items.rows {
		w.item(s, uint32(row))
	}
	w.uint32(len(s.attestations.rows))
	for i := range s.attestations.rows {
		w.attestation(s, &s.attestations.rows[i])
	}
	w.uint32(len(s.papers.rows))
	for i := range s.papers.rows {
		p := &s.papers.rows[i]
		w.bytes(p.ID[:])
		w.bytes(p.Document[:])
		w.portion(p.Quantity)
		w.portion(p.Spent)
	}
	w.uint32(len(s.registrations.rows))
	for i := range s.registrations.rows {
		r := &s.registrations.rows[i]
		w.uint32(int(r.party))
		w.bytes(r.reference[:])
		w.uint32(int(r.item))
	}
	w.policyState(s)
	w.memory(&s.memory)
	if err := w.to.Flush(); err != nil {
		return err
	}
	_, err := to.Write(sum.Sum(nil))
	return err
}

func (s *State) magic() string {
	switch s.policy.RulesVersion() {
	case ledger.RulesVersion1:
		return stateMagic
	case ledger.RulesVersion2:
		return councilMagic
	case ledger.RulesVersion3:
		return version3Magic
	case ledger.RulesVersion4:
		return version4Magic
	}
	return version5Magic
}

type stateWriter struct {
	to       *bufio.Writer // keeps the first error
	buf      [8]byte
	council  bool // the file begins with councilMagic or a later one
	version4 bool // or a later version
	version5 bool
}

func (w *stateWriter) bytes(b []byte) { w.to.Write(b) }

func (w *stateWriter) text(s string) { w.bytes([]byte(s)) }

func (w *stateWriter) short(s string) {
	w.uint16(len(s))
	w.text(s)
}

func (w *stateWriter) blob(b []byte) {
	w.uint32(len(b))
	w.bytes(b)
}

func (w *stateWriter) uint8(v uint8) { w.bytes(append(w.buf[:0], v)) }
func (w *stateWriter) uint16(v int) {
	w.bytes(binary.BigEndian.AppendUint16(w.buf[:0], uint16(v)))
}
func (w *stateWriter) uint32(v int) {
	w.bytes(binary.BigEndian.AppendUint32(w.buf[:0], uint32(v)))
}
func (w *stateWriter) uint64(v uint64) {
	w.bytes(binary.BigEndian.AppendUint64(w.buf[:0], v))
}

func (w *stateWriter) flag(v bool) {
	if v {
		w.uint8(1)
		return
	}
	w.uint8(0)
}

func (w *stateWriter) party(p *rules.Party) {
	w.bytes(p.ID[:])
	w.flag(p.Association)
	w.short(p.Name)
	w.short(p.Country)
	w.uint32(int(p.Role))
	w.uint64(p.Admitted)
	w.uint64(p.LastIndex)
	w.uint16(len(p.Memberships))
	for _, m := range p.Memberships {
		w.bytes(m.Association[:])
		w.flag(m.Suspended)
	}
	w.uint16(len(p.Keys))
	for _, id := range p.Keys {
		w.bytes(id[:])
	}
	if w.council {
		w.blob(rules.Encode(p.Standing))
	}
}

func (w *stateWriter) key(s *State, k *rules.Key) {
	w.short(string(k.Public.Bytes()))
	w.uint32(int(s.parties.row(k.Party)))
	w.uint32(int(k.Scopes))
	w.flag(k.Recovery)
	w.uint64(k.Added)
	w.uint64(k.Revoked)
}

func (w *stateWriter) item(s *State, row uint32) {
	i := &s.items.rows[row]
	w.bytes(i.id[:])
	w.uint8(uint8(i.status))
	w.uint32(int(i.registrant))
	w.uint64(i.registered)
	w.uint64(i.last)
	w.uint64(i.lastIndex)
	w.uint64(i.born)
	w.uint64(i.occurred)
	w.holder(s, i.custody)
	w.flag(i.offered)
	title, m := s.title(row), s.marks[row]
	w.uint8(uint8(len(title)))
	for _, share := range title {
		w.holder(s, s.holderRow(share.Owner))
		w.uint32(int(share.Parts))
	}
	w.uint8(uint8(len(m.terms)))
	for _, t := range m.terms {
		w.uint32(int(t.Mode))
		w.uint32(int(s.parties.row(t.From)))
		w.uint64(t.Until)
		w.flag(t.MayMemoOn)
	}
	offers := s.offers[row]
	w.uint8(uint8(len(offers)))
	for _, o := range offers {
		w.offer(s, o)
	}
	w.bytes(m.within[:])
	w.flag(m.lost)
	w.flag(m.stolen)
	w.flag(m.damaged)
	w.uint8(uint8(len(m.disputes)))
	for _, d := range m.disputes {
		w.uint64(s.indexOf(d.Event))
		w.uint32(int(s.parties.row(d.Party)))
		w.uint32(int(d.Ground))
	}
	w.uint8(uint8(len(m.holds)))
	for _, h := range m.holds {
		w.uint64(s.indexOf(h.Event))
		w.uint32(int(h.Authority))
	}
	w.claims(s.claims[row])
	w.blob([]byte(i.matter))
	if w.version4 {
		w.flag(i.amendable)
		w.uint64(m.amended)
		w.uint64(i.releasedAt)
	}
	if w.version5 {
		w.revisions(s, m.revisions)
	}
}

func (w *stateWriter) claims(ids []rules.OutsideID) {
	w.uint8(uint8(len(ids)))
	for _, id := range ids {
		w.uint32(int(id.Kind))
		w.short(id.Issuer)
		w.short(id.Number)
	}
}

func (w *stateWriter) offer(s *State, o rules.Offer) {
	w.uint64(o.Index)
	w.uint32(int(s.parties.row(o.From)))
	w.uint32(int(s.parties.row(o.To)))
	w.uint32(int(o.Mode))
	w.uint64(o.ExpiresAt)
	w.flag(o.GoodsLeft)
	w.flag(o.Declined)
	w.flag(o.MayMemoOn)
	w.uint64(o.Until)
	w.portion(o.Part)
	agent := o.Agent != ledger.PartyID{}
	w.flag(agent)
	if agent {
		w.uint32(int(s.parties.row(o.Agent)))
	}
}

func (w *stateWriter) portion(p rules.Portion) {
	w.uint64(p.Micrograms)
	w.uint32(int(p.Count))
}

func (w *stateWriter) attestation(s *State, a *rules.Attestation) {
	w.uint64(s.indexOf(a.Event))
	w.uint32(int(s.items.row(a.Item)))
	w.uint32(int(s.parties.row(a.Party)))
	w.uint32(int(a.Kind))
	w.bytes(a.Paper[:])
	w.portion(a.Drawn)
	w.uint64(a.Expires)
	w.flag(a.Withdrawn)
}

// indexOf gives the index of an event that the ledger holds.
func (s *State) indexOf(id ledger.EventID) uint64 { return uint64(s.events.row(id)) }

func (w *stateWriter) holder(s *State, h holderRow) {
	w.flag(h.outside != nil)
	if h.outside == nil {
		w.uint32(int(h.party))
		return
	}
	w.uint32(int(h.outside.Reason))
	w.short(h.outside.Country)
	w.uint64(h.outside.Since)
	w.uint32(int(s.parties.row(h.outside.ReleasedBy)))
}

// Load reads what Save wrote, to the end of from, and nothing else. The error
// wraps ErrStateFile, or is the reader's.
func Load(from io.Reader) (*State, error) {
	r := stateReader{from: bufio.NewReaderSize(from, 1<<16), sum: sha256.New()}
	s := r.state()
	sum := r.sum.Sum(nil)
	if stored := r.take(sha256.Size); r.err == nil && string(stored) != string(sum) {
		r.fail("its checksum does not fit; it was damaged or written to")
	}
	if _, err := r.from.ReadByte(); r.err == nil && err != io.EOF {
		r.fail("bytes are left over")
	}
	if r.err != nil {
		return nil, r.err
	}
	return s, nil
}

// stateReader reads values; after the first error it gives zeros. What it
// allocates is bounded by what it has read.
type stateReader struct {
	from     *bufio.Reader
	sum      hash.Hash
	err      error
	buf      [128]byte
	council  bool // the file begins with councilMagic or a later one
	version4 bool // or a later version
	version5 bool
}

func (r *stateReader) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf("%w: %s", ErrStateFile, fmt.Sprintf(format, args...))
	}
}

// take gives the next n bytes, at most 128, valid until the next call.
func (r *stateReader) take(n int) []byte {
	b := r.buf[:n]
	if r.err == nil {
		_, r.err = io.ReadFull(r.from, b)
		if r.err == io.EOF || r.err == io.ErrUnexpectedEOF {
			r.err = nil
			r.fail("it is cut short")
		}
	}
	if r.err != nil {
		clear(b)
		return b
	}
	r.sum.Write(b)
	return b
}

func (r *stateReader) uint8() uint8   { return r.take(1)[0] }
func (r *stateReader) uint16() uint16 { return binary.BigEndian.Uint16(r.take(2)) }
func (r *stateReader) uint32() uint32 { return binary.BigEndian.Uint32(r.take(4)) }
func (r *stateReader) uint64() uint64 { return binary.BigEndian.Uint64(r.take(8)) }
func (r *stateReader) hash() [32]byte { return [32]byte(r.take(32)) }
func (r *stateReader) id() [20]byte   { return [20]byte(r.take(20)) }

func (r *stateReader) flag() bool {
	v := r.uint8()
	if v > 1 {
		r.fail("a flag is %d", v)
	}
	return v == 1
}

// enum reads a number that a signed 32-bit enumeration can hold.
func (r *stateReader) enum() int32 {
	v := r.uint32()
	if v > math.MaxInt32 {
		r.fail("a value of an enumeration is %d", v)
	}
	return int32(v)
}

// bytes reads a length that the file gave. It takes memory only as the bytes come.
func (r *stateReader) bytes(length, most uint32) (b []byte) {
	if length > most {
		r.fail("a field has %d bytes, at most %d", length, most)
	}
	for uint32(len(b)) < length && r.err == nil {
		b = append(b, r.take(int(min(uint32(len(r.buf)), length-uint32(len(b)))))...)
	}
	return b
}

func (r *stateReader) short() string           { return string(r.bytes(uint32(r.uint16()), 128)) }
func (r *stateReader) blob(most uint32) []byte { return r.bytes(r.uint32(), most) }

func (r *stateReader) publicKey() sign.PublicKey {
	key, err := sign.ParsePublicKey([]byte(r.short()))
	if err != nil {
		r.fail("key: %v", err)
	}
	return key
}

// insert adds a row that must be new, unless reading has failed.
func insert[K comparable, V any](r *stateReader, t *table[K, V], key K, value V) {
	if r.err != nil {
		return
	}
	if _, known := t.put(key, value); known {
		r.fail("%T %[1]v stands twice", key)
	}
}

// row reads a number that must be less than count.
func (r *stateReader) row(count int) uint32 {
	row := r.uint32()
	if r.err == nil && uint64(row) >= uint64(count) {
		r.fail("row %d of %d", row, count)
		return 0
	}
	return row
}

// each calls read count times, or until something fails.
func (r *stateReader) each(count uint64, read func()) {
	for i := uint64(0); i < count && r.err == nil; i++ {
		read()
	}
}

func (r *stateReader) state() *State {
	magic := string(r.take(len(stateMagic)))
	r.version5 = magic == version5Magic
	r.version4 = magic == version4Magic || r.version5
	if r.council = magic == councilMagic || magic == version3Magic || r.version4; magic != stateMagic && !r.council {
		r.fail("it does not begin with %q; another version of the program may have written it", stateMagic)
		return nil
	}
	s := r.genesis()
	if s == nil {
		return nil
	}
	r.tree(s)
	r.each(s.head.Size, func() { r.event(s) })
	r.each(uint64(r.uint32()), func() { r.party(s) })
	r.each(uint64(r.uint32()), func() { r.key(s) })
	r.each(uint64(r.uint32()), func() { r.item(s) })
	r.each(uint64(r.uint32()), func() { r.attestation(s) })
	r.each(uint64(r.uint32()), func() { r.paper(s) })
	r.each(uint64(r.uint32()), func() { r.registration(s) })
	r.policyState(s)
	r.memory(s)
	s.lacksLeeways = !r.version4 && len(s.items.rows) > 0
	if r.err == nil && magic != s.magic() {
		r.fail("it begins with %q, and is of rules version %d", magic, s.policy.RulesVersion())
	}
	return s
}

func (r *stateReader) genesis() *State {
	file := r.blob(ledger.GenesisBytesMax)
	genesis, err := ledger.DecodeGenesis(file)
	if err != nil {
		r.fail("%v", err)
		return nil
	}
	return newState(file, genesis)
}

func (r *stateReader) tree(s *State) {
	s.head = ledger.Head{Size: r.uint64(), LastLeaf: r.hash(), RecordedAt: r.uint64()}
	root := merkle.Hash(r.hash())
	if r.err == nil && (s.head.Size == 0 || s.head.Size > math.MaxUint32) {
		r.fail("a ledger of %d entries", s.head.Size)
	}
	s.edge = *r.edge(s.head.Size)
	if s.edge.tree.Root() != root {
		r.fail("its tree does not have the root it says")
	}
	if row := s.edge.rows[0]; len(row) > 0 && row[len(row)-1] != s.head.LastLeaf {
		r.fail("its last leaf is not the last leaf of its tree")
	}
}

func (r *stateReader) event(s *State) {
	id := ledger.EventID(r.hash())
	if r.err != nil {
		return
	}
	none := id == ledger.EventID{}
	if _, known := s.events.find(id); known || len(s.events.rows) == 0 && !none {
		r.fail("event %s stands at entry %d", id, len(s.events.rows))
		return
	}
	s.addEvent(id)
}

func (r *stateReader) party(s *State) {
	p := rules.Party{ID: r.id(), Association: r.flag(), Name: r.short(), Country: r.short(), Role: custodyv1.Role(r.enum()), Admitted: r.index(s), LastIndex: r.index(s)}
	r.each(uint64(r.uint16()), func() {
		p.Memberships = append(p.Memberships, rules.Membership{Association: r.id(), Suspended: r.flag()})
	})
	r.each(uint64(r.uint16()), func() { p.Keys = append(p.Keys, sign.KeyID(r.id())) })
	if r.council {
		p.Standing = readStored[rules.Standing](r)
	}
	insert(r, s.parties, p.ID, p)
}

func (r *stateReader) key(s *State) {
	k := rules.Key{Public: r.publicKey(), Party: r.partyID(s), Scopes: ledger.Scopes(r.uint32()), Recovery: r.flag(), Added: r.uint64(), Revoked: r.uint64()}
	insert(r, s.keys, k.Public.ID(), keyRow{k.Public.ID(), k})
}

// index reads the index of an entry that the state covers.
func (r *stateReader) index(s *State) uint64 {
	index := r.uint64()
	if r.err == nil && index >= s.head.Size {
		r.fail("entry %d of %d", index, s.head.Size)
		return 0
	}
	return index
}

func (r *stateReader) item(s *State) {
	i := itemRow{id: r.id(), status: rules.Status(r.uint8()), registrant: r.row(len(s.parties.rows)), registered: r.index(s)}
	i.last, i.lastIndex = r.index(s), r.index(s)
	i.born, i.occurred = r.uint64(), r.uint64()
	i.custody, i.offered = r.holder(s), r.flag()
	var m marks
	r.each(uint64(r.uint8()), func() {
		owner := r.holder(s)
		if len(m.title) == 0 {
			i.owner = owner
		}
		m.title = append(m.title, rules.Share{Owner: r.held(s, owner), Parts: r.uint32()})
	})
	r.each(uint64(r.uint8()), func() {
		m.terms = append(m.terms, rules.Term{Mode: custodyv1.Mode(r.enum()), From: r.partyID(s), Until: r.uint64(), MayMemoOn: r.flag()})
	})
	var offers []rules.Offer
	r.each(uint64(r.uint8()), func() { offers = append(offers, r.offer(s)) })
	m.within, m.lost, m.stolen, m.damaged = r.id(), r.flag(), r.flag(), r.flag()
	r.each(uint64(r.uint8()), func() {
		m.disputes = append(m.disputes, rules.Dispute{Event: r.eventID(s), Party: r.partyID(s), Ground: custodyv1.DisputeGround(r.enum())})
	})
	r.each(uint64(r.uint8()), func() {
		m.holds = append(m.holds, rules.Hold{Event: r.eventID(s), Authority: custodyv1.HoldAuthority(r.enum())})
	})
	claims := r.claims()
	i.matter = packed(r.blob(math.MaxUint32))
	if r.version4 {
		i.amendable = r.flag()
		m.amended = r.index(s)
		i.releasedAt = r.uint64()
	}
	if r.version5 {
		m.revisions = r.revisions(s, i.id)
	}
	if i.status < rules.Live || i.status > rules.Destroyed {
		r.fail("an item has status %d", i.status)
	}
	if len(m.title) == 0 {
		r.fail("nobody owns item %s", i.id)
	}
	if _, err := i.matter.unpack(i.id); err != nil {
		r.fail("item %s: %v", i.id, err)
	}
	if r.err != nil {
		return
	}
	if len(m.title) == 1 && m.title[0].Parts == 1 {
		m.title = nil
	}
	row := uint32(len(s.items.rows))
	insert(r, s.items, i.id, i)
	if !m.none() {
		s.marks[row] = m
	}
	if len(offers) > 0 {
		s.offers[row] = offers
	}
	if len(claims) > 0 {
		s.claims[row] = claims
	}
}

func (r *stateReader) claims() (ids []rules.OutsideID) {
	r.each(uint64(r.uint8()), func() {
		ids = append(ids, rules.OutsideID{Kind: custodyv1.OutsideIdKind(r.enum()), Issuer: r.short(), Number: r.short()})
	})
	return ids
}

// partyID reads the row of a party.
func (r *stateReader) partyID(s *State) ledger.PartyID {
	row := r.row(len(s.parties.rows))
	if r.err != nil {
		return ledger.PartyID{}
	}
	return s.parties.rows[row].ID
}

// eventID reads the index of an event.
func (r *stateReader) eventID(s *State) ledger.EventID {
	index := r.index(s)
	if r.err != nil {
		return ledger.EventID{}
	}
	if s.events.rows[index] == (ledger.EventID{}) {
		r.fail("entry %d is named as an event", index)
	}
	return s.events.rows[index]
}

func (r *stateReader) held(s *State, h holderRow) rules.Holder {
	if r.err != nil {
		return rules.Holder{}
	}
	return s.holder(h)
}

func (r *stateReader) portion() rules.Portion {
	return rules.Portion{Micrograms: r.uint64(), Count: r.uint32()}
}

func (r *stateReader) attestation(s *State) {
	a := rules.Attestation{Event: r.eventID(s)}
	item := r.row(len(s.items.rows))
	a.Party, a.Kind = r.partyID(s), custodyv1.DocumentKind(r.enum())
	a.Paper, a.Drawn, a.Expires, a.Withdrawn = r.hash(), r.portion(), r.uint64(), r.flag()
	if r.err == nil {
		a.Index, a.Item = s.indexOf(a.Event), s.items.rows[item].id
		insert(r, s.attestations, a.Event, a)
	}
}

func (r *stateReader) paper(s *State) {
	p := rules.Paper{ID: r.hash(), Document: r.hash(), Quantity: r.portion(), Spent: r.portion()}
	insert(r, s.papers, p.ID, p)
}

func (r *stateReader) holder(s *State) holderRow {
	if !r.flag() {
		return holderRow{party: r.row(len(s.parties.rows))}
	}
	outside := &rules.Outside{Reason: custodyv1.OutsideReason(r.enum()), Country: r.short(), Since: r.index(s), ReleasedBy: r.partyID(s)}
	return holderRow{outside: outside}
}

func (r *stateReader) offer(s *State) rules.Offer {
	o := rules.Offer{Index: r.index(s), From: r.partyID(s), To: r.partyID(s), Mode: custodyv1.Mode(r.enum()), ExpiresAt: r.uint64()}
	o.GoodsLeft, o.Declined, o.MayMemoOn, o.Until, o.Part = r.flag(), r.flag(), r.flag(), r.uint64(), r.portion()
	if r.flag() {
		o.Agent = r.partyID(s)
	}
	if r.err == nil {
		o.Event = s.events.rows[o.Index]
	}
	return o
}

func (r *stateReader) registration(s *State) {
	var row registrationRow
	row.party = r.row(len(s.parties.rows))
	copy(row.reference[:], r.take(len(row.reference)))
	row.item = r.row(len(s.items.rows))
	insert(r, s.registrations, row.registrationKey, row)
}
