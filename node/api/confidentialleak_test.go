package api_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/ledgertest/suitetest"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// TestConfidentialTrade has each of a wholesaler's customers call every RPC and route with every member's id, every
// index, and every item and event id that it learns. The open ledger shows that the search finds what there is.
func TestConfidentialTrade(t *testing.T) {
	suitetest.NeedLong(t)
	for name, test := range map[string]struct {
		founding func(*ledger.Genesis)
		readers  []string // "last" has a memo, and "maker" only the buyer's link
	}{
		"founded": {ledgertest.Confidential, []string{"buyer", "prospect", "holder", "last", "maker"}},
		"voted":   {ledgertest.OnVersion4, []string{"buyer", "prospect", "rival"}},
		"open":    {ledgertest.OnVersion4, []string{"prospect"}},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "founded" {
				suitetest.NeedLong(t)
			}
			t.Parallel()
			c := newChain(t, test.founding)
			if name == "voted" {
				c.VoteConfidential()
			}
			c.trade()
			secrets := c.learnLate()
			for _, who := range test.readers {
				s := &search{chain: c, who: who, spy: &spy{t: t, conn: c.as(t, who)}, tried: map[string]bool{}}
				s.run()
				leaks := s.leaks()
				if name != "open" && len(leaks) > 0 {
					t.Errorf("%s learns of %q", who, leaks)
				}
				for what, forms := range secrets {
					if name != "open" && slices.ContainsFunc(forms, s.knows) {
						t.Errorf("%s learns of the %s", who, what)
					}
				}
				if !s.knows([]byte(lateProducer)) {
					t.Errorf("%s gets no late news", who)
				}
				for _, want := range []string{"cutter", "rival", "holder", "sibling's weight", "rest's weight", "receipt"} {
					if name == "open" && !slices.Contains(leaks, want) {
						t.Errorf("the search misses the %s on an open ledger", want)
					}
				}
				if who != "maker" && !s.knows(c.id("wholesaler")) {
					t.Errorf("%s does not even learn of its seller", who)
				}
			}
		})
	}
}

const lateProducer = "Example Late Mining"

// learnLate has the mine file answers on its used-up rough and on the stone that the buyer has sold.
// It returns the forms of what no customer may learn by them.
func (c chain) learnLate() map[string][][]byte {
	const supplier, number = "Example Diggers", "LETTER4713"
	rough, issued := c.items["rough"], c.Backend.Time()-40*24*3_600_000-12_345
	secrets := map[string][][]byte{
		"upstream item": {rough[:], []byte(rough.String())},
		"supplier":      {[]byte(supplier), []byte(number)},
		"answer's date": {binary.AppendUvarint(nil, issued), binary.BigEndian.AppendUint64(nil, issued)},
	}
	for _, name := range []string{"rough", "stone"} {
		file := sha256.Sum256([]byte(name))
		filed := c.do("mine", ledger.EventOf(&custodyv1.Attest{
			Item: c.named(name).Item, Kind: custodyv1.DocumentKind_DOCUMENT_KIND_SUPPLIER_DECLARATION, Issuer: supplier, Number: number,
			DocumentSha256: file[:], IssuedMs: issued, Countries: []string{"RU"},
			Claims: []*custodyv1.ClaimMade{{Claim: custodyv1.Claim_CLAIM_ORIGIN, Level: custodyv1.Evidence_EVIDENCE_STATED}},
			Past:   &custodyv1.Past{StatedProducers: []string{lateProducer}, Concerns: []*custodyv1.PastConcern{{Code: "recalled"}}},
		}))
		secrets["answer on the "+name] = [][]byte{filed.Event[:], file[:]}
	}
	c.Finalize()
	return secrets
}

// search is one reader's attempt to learn all that it can.
type search struct {
	chain
	who   string
	spy   *spy
	tried map[string]bool
}

func (s *search) knows(b []byte) bool { return bytes.Contains(s.spy.heard.Bytes(), b) }

func (s *search) eachEvent(use func(raw []byte, entry *ledger.Entry, event *ledger.Event)) {
	snapshot := s.Backend.Store.Snapshot()
	defer snapshot.Close()
	s.check(snapshot.Entries(0, snapshot.Size(), func(_ uint64, raw []byte) error {
		entry, err := ledger.DecodeEntry(raw)
		if err == nil && entry.Kind == ledger.KindEvent {
			event, _ := ledger.DecodeEvent(ledger.RulesVersionNewest, entry.Signed)
			use(raw, entry, event)
		}
		return err
	}))
}

func (s *search) run() {
	size, _ := s.Backend.Store.Head()
	for _, path := range []string{"/checkpoint", fmt.Sprint("/tile/0/000.p/", size), fmt.Sprint("/tile/entries/000.p/", size)} {
		if s.Backend.Store.Governance().ConfidentialFrom() != 0 { // otherwise open reads would make the search trivial
			s.spy.heard.Write(s.get(path).Body.Bytes())
		}
	}
	if s.who == "maker" {
		s.followLink(s.link("buyer", s.items["stone"]))
	}
	for name := range s.parties {
		s.ask(s.id(name))
	}
	for index := range size {
		s.ask(index)
	}
	for before := -1; before < len(s.tried); {
		before = len(s.tried)
		s.eachEvent(func(_ []byte, entry *ledger.Entry, event *ledger.Event) {
			known := s.knows(event.ID[:]) || s.knows(entry.Signed.Event)
			if known && s.isNew(event.ID[:]) {
				s.ask(event.ID[:])
			}
			for _, item := range event.Outputs() { // their ids follow from the event's
				if (known || s.knows(item[:])) && s.isNew(item[:]) {
					s.ask(item[:])
					s.followLink(s.link(s.who, item))
					s.provokeRefusals(item)
				}
			}
		})
	}
}

func (s *search) isNew(id []byte) bool {
	tried := s.tried[string(id)]
	s.tried[string(id)] = true
	return !tried
}

var embeddedFile = regexp.MustCompile(`data-\w+="([^"]+)"`)

func (s *search) followLink(token string) {
	s.ask(token)
	s.download(token)
}

// download fetches everything that a site might serve for a link.
func (s *search) download(token string) {
	for _, extension := range []string{".custody", ".advisories", ".summary", ".summary?version=2", ".summary?version=3"} {
		s.spy.heard.Write(s.get("/C/" + token + extension).Body.Bytes())
	}
	for _, match := range embeddedFile.FindAllStringSubmatch(s.get("/C/"+token).Body.String(), -1) {
		file, _ := base64.StdEncoding.DecodeString(strings.ReplaceAll(match[1], "&#43;", "+"))
		s.spy.heard.Write(file)
	}
}

// provokeRefusals sends events whose refusals quote the item's weight and count.
func (s *search) provokeRefusals(item ledger.ItemID) {
	ref := s.ref(item)
	for _, body := range []proto.Message{
		&custodyv1.Accept{Item: ref, Offer: ref.Prev, From: s.id("wholesaler"), Received: &custodyv1.Portion{Count: 1}},
		&custodyv1.Reweigh{Item: ref, Mass: mass(1)},
	} {
		draft, err := s.parties[s.who].Draft(ledger.EventOf(body), nil)
		s.check(err)
		event := s.Signed(draft.Signed())
		s.spy.call(custodyv1.LedgerService_Append_FullMethodName, &custodyv1.AppendRequest{
			Event: &custodyv1.SignedEvent{Event: event.Event, Signatures: event.Signatures},
		})
	}
}

// ask puts a value into each field of each method of each service that can hold it.
func (s *search) ask(value any) {
	protoregistry.GlobalFiles.RangeFilesByPackage("custody.v1", func(file protoreflect.FileDescriptor) bool {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				method := service.Methods().Get(j)
				s.askMethod(fmt.Sprintf("/%s/%s", service.FullName(), method.Name()), method.Input(), value)
			}
		}
		return true
	})
}

func (s *search) askMethod(name string, input protoreflect.MessageDescriptor, value any) {
	if _, probed := s.tried[name]; !probed {
		s.tried[name] = !strings.Contains(s.spy.call(name, newMessage(input).Interface()), "unknown service")
	}
	if !s.tried[name] {
		return
	}
	for _, request := range requestsWith(input, value) {
		for _, variant := range variantsOf(request.Interface()) {
			start := s.spy.heard.Len()
			s.spy.call(name, variant)
			if lookup, ok := variant.(*custodyv1.GetPartyRequest); ok { // it echoes the id on the card
				reply := bytes.ReplaceAll(s.spy.heard.Bytes()[start:], lookup.Party, nil)
				s.spy.heard.Truncate(start)
				s.spy.heard.Write(reply)
			}
			if trace, ok := variant.(*custodyv1.TraceRequest); ok && trace.GetParty() != nil {
				s.noteTrace(trace.GetParty(), s.spy.heard.Bytes()[start:])
			}
		}
	}
}

// noteTrace counts a party as learned if a trace from it finds goods.
func (s *search) noteTrace(party, reply []byte) {
	for _, item := range s.items {
		if bytes.Contains(reply, item[:]) {
			s.spy.heard.Write(party)
			return
		}
	}
}

// requestsWith returns one message for each field, at any depth, that can hold a value.
func requestsWith(d protoreflect.MessageDescriptor, value any) (requests []protoreflect.Message) {
	kinds := map[string]protoreflect.Kind{"[]uint8": protoreflect.BytesKind, "string": protoreflect.StringKind, "uint64": protoreflect.Uint64Kind}
	for i := range d.Fields().Len() {
		field := d.Fields().Get(i)
		add := func(value any) {
			m := newMessage(d)
			if field.IsList() {
				m.Mutable(field).List().Append(protoreflect.ValueOf(value))
			} else {
				m.Set(field, protoreflect.ValueOf(value))
			}
			requests = append(requests, m)
		}
		switch {
		case field.Kind() == kinds[fmt.Sprintf("%T", value)]:
			add(value)
		case field.Message() != nil && field.Name() != "consistency":
			for _, inner := range requestsWith(field.Message(), value) {
				add(inner)
			}
		}
	}
	return requests
}

// variantsOf completes requests that need a second field.
func variantsOf(request proto.Message) []proto.Message {
	switch r := request.(type) {
	case *custodyv1.GetSummariesRequest:
		r.Version = 1
		late := proto.CloneOf(r)
		late.Version = 2
		return []proto.Message{r, late}
	case *custodyv1.EntriesRequest:
		r.To = r.From + 1
	case *custodyv1.WatchRequest:
		r.ConcerningMe = r.Item == nil && r.FromIndex == 0
	case *custodyv1.GetItemRequest:
		r.Proof = true
		final := &custodyv1.Consistency{Level: &custodyv1.Consistency_Final{Final: true}}
		return []proto.Message{r, &custodyv1.GetItemRequest{Item: r.Item, Consistency: final}}
	}
	return []proto.Message{request}
}

func (s *search) leaks() (found []string) {
	note := func(what string, forms ...[]byte) {
		if slices.ContainsFunc(forms, s.knows) {
			found = append(found, what)
		}
	}
	for name, party := range s.parties {
		if name != s.who && (name != "wholesaler" || s.who == "maker") {
			note(name, s.id(name), []byte(party.Party().String()))
		}
	}
	for name, micrograms := range map[string]uint64{
		"rough": roughMass, "sibling": siblingMass, "parcel": parcelMass, "rival": rivalMass,
		"earlier rest": parcelMass - rivalMass, "rest": parcelMass - rivalMass - partMass,
	} {
		if name != s.who && (name != "sibling" || s.who != "last") {
			// The weight as a field of MatterView, Mass or Portion, in a statement, and in a message.
			note(name+"'s weight", binary.AppendUvarint([]byte{6 << 3}, micrograms), binary.AppendUvarint([]byte{1 << 3}, micrograms),
				binary.BigEndian.AppendUint64(nil, micrograms), fmt.Append(nil, micrograms))
		}
	}
	note("invoice", []byte("Example Cutters"), []byte("INVOICE47"))
	s.eachEvent(func(raw []byte, _ *ledger.Entry, event *ledger.Event) {
		if extra, _ := ledger.ReceiptExtra(raw); len(event.Touches()) > 0 && !slices.Contains(event.Parties(), s.parties[s.who].Party()) {
			note("receipt", base64.StdEncoding.AppendEncode(nil, extra))
		}
	})
	return found
}
