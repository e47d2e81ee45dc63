package audit

import (
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/merkle"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
)

// State is what a verified ledger comes to, in memory: the view that its next
// entries are judged on. An item takes about 265 bytes with its matter, reference and
// first event, every further event about 40. Not safe for concurrent use while
// it changes.
//
//  1. It is the state after exactly Head().Size entries, all of them verified.
//  2. Parties, keys, items, attestations, documents and registrations stand in the order in which the
//     ledger first named them, so that a ledger has one state file.
type State struct {
	file    []byte
	genesis *ledger.Genesis
	id      ledger.LedgerID
	head    ledger.Head
	edge    edge
	memory  memory

	expected  expectation
	allMayLag bool // set by Recall, until a source has shown the recalled checkpoint; not part of the state file

	events        *table[ledger.EventID, ledger.EventID] // by entry index; zero for entries without one
	parties       *table[ledger.PartyID, rules.Party]
	keys          *table[sign.KeyID, keyRow]
	items         *table[ledger.ItemID, itemRow]
	attestations  *table[ledger.EventID, rules.Attestation]
	papers        *table[rules.PaperID, rules.Paper]
	registrations *table[registrationKey, registrationRow]

	// What few items have, by row of the item.
	offers map[uint32][]rules.Offer
	marks  map[uint32]marks
	claims map[uint32][]rules.OutsideID

	policy     rules.PolicyState
	recoveries []bundle.Recovery

	lacksLeeways bool // see needsLeeways
}

type keyRow struct {
	id  sign.KeyID
	key rules.Key
}

type itemRow struct {
	id         ledger.ItemID
	registrant uint32 // row of the party
	custody    holderRow
	owner      holderRow // the managing one; all owners stand in marks where there are several
	matter     packed
	status     rules.Status
	offered    bool
	amendable  bool
	releasedAt uint64
	registered uint64
	last       uint64 // index of the entry that holds the last event
	lastIndex  uint64
	born       uint64
	occurred   uint64
}

// marks are what few items have. The zero value is none.
type marks struct {
	title    []rules.Share // unless the managing owner owns all
	terms    []rules.Term
	within   ledger.ItemID
	lost     bool
	stolen   bool
	damaged  bool
	disputes []rules.Dispute
	holds    []rules.Hold
	amended  uint64

	revisions *rules.Revisions
}

func (m marks) none() bool {
	return len(m.title) == 0 && len(m.terms) == 0 && m.within == ledger.ItemID{} && !m.lost && !m.stolen && !m.damaged &&
		len(m.disputes) == 0 && len(m.holds) == 0 && m.amended == 0 && m.revisions == nil
}

// holderRow is a party, or somebody outside.
type holderRow struct {
	party   uint32 // row of the party, if outside is nil
	outside *rules.Outside
}

type registrationKey struct {
	party     uint32
	reference ledger.Reference
}

type registrationRow struct {
	registrationKey
	item uint32
}

// Start gives the state that a genesis file founds: a ledger of one entry. The
// error is DecodeGenesis' own.
func Start(genesisFile []byte) (*State, error) {
	genesis, err := ledger.DecodeGenesis(genesisFile)
	if err != nil {
		return nil, err
	}
	entry := genesis.Entry(genesisFile)
	b, err := entry.Encode()
	if err != nil {
		return nil, err
	}
	s := newState(genesisFile, genesis)
	s.addEvent(ledger.EventID{})
	s.put(rules.Genesis(genesis))
	s.advance(merkle.LeafHash(b), entry.RecordedAt)
	s.edge.append(s.head.LastLeaf)
	return s, nil
}

func newState(file []byte, genesis *ledger.Genesis) *State {
	s := &State{file: file, genesis: genesis, id: ledger.GenesisID(file), offers: map[uint32][]rules.Offer{}, marks: map[uint32]marks{}, claims: map[uint32][]rules.OutsideID{}}
	s.events = newTable(func(row *ledger.EventID) ledger.EventID { return *row })
	s.parties = newTable(func(row *rules.Party) ledger.PartyID { return row.ID })
	s.keys = newTable(func(row *keyRow) sign.KeyID { return row.id })
	s.items = newTable(func(row *itemRow) ledger.ItemID { return row.id })
	s.attestations = newTable(func(row *rules.Attestation) ledger.EventID { return row.Event })
	s.papers = newTable(func(row *rules.Paper) rules.PaperID { return row.ID })
	s.registrations = newTable(func(row *registrationRow) registrationKey { return row.registrationKey })
	return s
}

// LedgerID says which ledger this is.
func (s *State) LedgerID() ledger.LedgerID { return s.id }

// GenesisFile is the file that the state was started from.
func (s *State) GenesisFile() []byte { return s.file }

// Head is the end of the verified ledger.
func (s *State) Head() ledger.Head { return s.head }

// TreeHead is the size and root of the verified ledger.
func (s *State) TreeHead() TreeHead { return TreeHead{Size: s.head.Size, Root: s.edge.tree.Root()} }

// Items is the number of items, voided ones included.
func (s *State) Items() int { return len(s.items.rows) }

// Replayer continues the ledger behind this state.
func (s *State) Replayer() *Replayer {
	return NewReplayer(s.genesis, s.id, s.head, &s.edge.tree)
}

// Apply adds a block that a Replayer gave for this state. It panics if the
// block does not start at the state's size.
func (s *State) Apply(block rules.Block) {
	s.applyWithoutTree(block)
	for i := range block.Entries {
		s.edge.append(block.Entries[i].Leaf)
	}
}

// applyWithoutTree is Apply for a caller that has computed the tree, and sets it.
func (s *State) applyWithoutTree(block rules.Block) {
	for i := range block.Entries {
		e := &block.Entries[i]
		if e.Entry.Index != s.head.Size || e.Entry.Prev != s.head.LastLeaf {
			panic(fmt.Sprintf("audit: a block with entry %d was applied to a state of size %d", e.Entry.Index, s.head.Size))
		}
		if e.Candidate.Event == nil {
			s.addEvent(ledger.EventID{})
		} else {
			s.addEvent(e.Candidate.ID)
		}
		if e.Entry.Kind == ledger.KindRecovery {
			s.recoveries = append(s.recoveries, bundle.RecoveryOf(e.Entry))
		}
		s.advance(e.Leaf, e.Entry.RecordedAt)
	}
	s.put(block.Changes)
}

// addEvent notes the event of the next entry. Zero, for none, gets a row that no key finds.
func (s *State) addEvent(id ledger.EventID) {
	if id == (ledger.EventID{}) {
		s.events.rows = append(s.events.rows, id)
	} else {
		s.events.put(id, id)
	}
}

func (s *State) advance(leaf merkle.Hash, recordedAt uint64) {
	s.head = ledger.Head{Size: s.head.Size + 1, LastLeaf: leaf, RecordedAt: recordedAt}
}

func (s *State) put(changes rules.Changes) {
	for _, p := range changes.Parties {
		s.parties.put(p.ID, p)
	}
	for _, k := range changes.Keys {
		s.keys.put(k.Public.ID(), keyRow{k.Public.ID(), k})
	}
	for _, i := range changes.Items {
		s.putItem(i)
	}
	for _, m := range changes.Matters {
		s.items.rows[s.items.row(m.Item)].matter = pack(m)
	}
	for _, a := range changes.Attestations {
		s.attestations.put(a.Event, a)
	}
	for _, p := range changes.Papers {
		s.papers.put(p.ID, p)
	}
	for _, c := range changes.Claims {
		s.putClaim(c)
	}
	for _, r := range changes.Registrations {
		key := registrationKey{s.parties.row(r.Party), r.Reference}
		s.registrations.put(key, registrationRow{key, s.items.row(r.Item)})
	}
	if changes.Policy != nil {
		s.policy = *changes.Policy
	}
}

func (s *State) putItem(i rules.Item) {
	row, known := s.items.find(i.ID)
	if !known {
		row, _ = s.items.put(i.ID, itemRow{id: i.ID})
	}
	s.items.rows[row] = itemRow{
		id:         i.ID,
		registrant: s.parties.row(i.Registrant),
		custody:    s.holderRow(i.Custody),
		owner:      s.holderRow(i.Owner()),
		matter:     s.items.rows[row].matter,
		status:     i.Status,
		offered:    i.Offered,
		amendable:  i.Amendable,
		releasedAt: i.ReleasedAt,
		registered: i.Registered,
		last:       uint64(s.events.row(i.Last)),
		lastIndex:  i.LastIndex,
		born:       i.Born,
		occurred:   i.Occurred,
	}
	m := marks{
		terms: i.Terms, within: i.Within, lost: i.Lost, stolen: i.Stolen, damaged: i.Damaged,
		disputes: i.Disputes, holds: i.Holds, amended: i.Amended, revisions: i.Revisions,
	}
	if len(i.Title) > 1 || i.Title[0].Parts != 1 {
		m.title = i.Title
	}
	if m.none() {
		delete(s.marks, row)
	} else {
		s.marks[row] = m
	}
	if len(i.Offers) == 0 {
		delete(s.offers, row)
	} else {
		s.offers[row] = i.Offers
	}
}

func (s *State) putClaim(c rules.Claim) {
	row := s.items.row(c.Item)
	ids := s.claims[row]
	switch at := slices.Index(ids, c.ID); {
	case c.Stands && at < 0:
		ids = append(ids, c.ID)
	case !c.Stands && at >= 0:
		ids = slices.Delete(slices.Clone(ids), at, at+1)
	}
	if len(ids) == 0 {
		delete(s.claims, row)
		return
	}
	s.claims[row] = ids
}

func (s *State) holderRow(h rules.Holder) holderRow {
	if h.Outside != nil {
		return holderRow{outside: h.Outside}
	}
	return holderRow{party: s.parties.row(h.Party)}
}

func (s *State) holder(h holderRow) rules.Holder {
	if h.outside != nil {
		return rules.Holder{Outside: h.outside}
	}
	return rules.Inside(s.parties.rows[h.party].ID)
}

// Party implements rules.View.
func (s *State) Party(id ledger.PartyID) (rules.Party, bool) { return s.parties.get(id) }

// Key implements rules.View.
func (s *State) Key(id sign.KeyID) (rules.Key, bool) {
	row, ok := s.keys.get(id)
	return row.key, ok
}

// Item implements rules.View. After Load, its Leeway is reliable only once rules version 4 is in force.
func (s *State) Item(id ledger.ItemID) (rules.Item, bool) {
	row, ok := s.items.find(id)
	if !ok {
		return rules.Item{}, false
	}
	i, m := &s.items.rows[row], s.marks[row]
	return rules.Item{
		ID:         i.id,
		Status:     i.status,
		Registrant: s.parties.rows[i.registrant].ID,
		Registered: i.registered,
		Last:       s.events.rows[i.last],
		LastIndex:  i.lastIndex,
		Born:       i.born,
		Occurred:   i.occurred,
		Custody:    s.holder(i.custody),
		Title:      s.title(row),
		Terms:      m.terms,
		Offers:     s.offers[row],
		Offered:    i.offered,
		Within:     m.within,
		Lost:       m.lost,
		Stolen:     m.stolen,
		Damaged:    m.damaged,
		Disputes:   m.disputes,
		Holds:      m.holds,
		Amendable:  i.amendable,
		Amended:    m.amended,
		ReleasedAt: i.releasedAt,
		Revisions:  m.revisions,
	}, true
}

func (s *State) title(row uint32) []rules.Share {
	if shares := s.marks[row].title; len(shares) > 0 {
		return shares
	}
	return rules.Sole(s.holder(s.items.rows[row].owner))
}

// Claims implements rules.View.
func (s *State) Claims(id ledger.ItemID) []rules.OutsideID {
	row, ok := s.items.find(id)
	if !ok {
		return nil
	}
	return s.claims[row]
}

// Matter implements rules.View.
func (s *State) Matter(id ledger.ItemID) (rules.Matter, bool) {
	row, ok := s.items.find(id)
	if !ok {
		return rules.Matter{}, false
	}
	m, err := s.items.rows[row].matter.unpack(id)
	if err != nil {
		panic(fmt.Sprintf("audit: item %s: %v", id, err)) // what pack gave, or Load has checked
	}
	return m, true
}

// Attestation implements rules.View.
func (s *State) Attestation(id ledger.EventID) (rules.Attestation, bool) {
	return s.attestations.get(id)
}

// Paper implements rules.View.
func (s *State) Paper(id rules.PaperID) (rules.Paper, bool) { return s.papers.get(id) }

// Registration implements rules.View.
func (s *State) Registration(party ledger.PartyID, reference ledger.Reference) (ledger.ItemID, bool) {
	partyRow, ok := s.parties.find(party)
	if !ok {
		return ledger.ItemID{}, false
	}
	row, ok := s.registrations.find(registrationKey{partyRow, reference})
	if !ok {
		return ledger.ItemID{}, false
	}
	return s.items.rows[s.registrations.rows[row].item].id, true
}

// EventIndex implements rules.View.
func (s *State) EventIndex(id ledger.EventID) (uint64, bool) {
	row, ok := s.events.find(id)
	return uint64(row), ok
}

// Policy implements rules.View.
func (s *State) Policy() rules.PolicyState { return s.policy }
