package ledgertest_test

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/ledgertest"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/sign"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// script plays a file of testdata on a ledger of the associations a, b and c. Its lines are:
//
//	## HEADING
//	let NAME TEXT
//	wait TIME
//	[Nx ]SENTENCE | SIGNERS | [NAMES = ]EVENT[ | REASON]
//	SENTENCE | SIGNERS | group EVENT[; EVENT]...[ | REASON]
//	SENTENCE | VOTERS | motion MOTION[; FIELDS OF EACH VOTE][ | REASON]
//	SENTENCE | NODES | handover[ | REASON]
//
// Messages are in protobuf's text format, with the shorthands of expand. The first signer
// acts; PARTY/KEY acts with another key. A key exists once it is named. NAMES are given to
// the items that an event makes, or else to the event. Nx repeats a line, with # counting.
type script struct {
	*ledgertest.Ledger
	t       *testing.T
	macros  map[string]string
	keys    map[string]sign.PrivateKey
	ids     map[string][]byte
	names   map[[20]byte]string
	heading string
	vectors []vector
	page    strings.Builder
}

func runScript(t *testing.T, text string, l *ledgertest.Ledger) *script {
	s := &script{Ledger: l, t: t, macros: map[string]string{}, keys: map[string]sign.PrivateKey{}, ids: map[string][]byte{}, names: map[[20]byte]string{}}
	for _, a := range s.Founders {
		s.keys[a.Name[:1]] = a.Key
	}
	s.vectors = []vector{{Genesis: string(s.File)}}
	for _, line := range strings.Split(text, "\n") {
		word, rest, _ := strings.Cut(line, " ")
		times, _ := strconv.Atoi(strings.TrimSuffix(word, "x"))
		switch {
		case word == "" || word == "//":
		case word == "##":
			s.heading = rest
			fmt.Fprintf(&s.page, "\n%s\n\n| event | outcome |\n|---|---|\n", line)
		case word == "let":
			name, text, _ := strings.Cut(rest, " ")
			s.macros[name] = s.expandMacros(text)
		case word == "wait":
			s.Now = must(strconv.ParseUint(s.expand(rest), 10, 64))
		case times > 0 && strings.HasSuffix(word, "x"):
			for n := range times {
				s.step(strings.ReplaceAll(rest, "#", strconv.Itoa(n+1)))
			}
		default:
			s.step(line)
		}
	}
	return s
}

func (s *script) key(name string) sign.PrivateKey {
	if _, ok := s.keys[name]; !ok {
		s.keys[name] = s.NewKey()
	}
	return s.keys[name]
}

// value gives the bytes of $NAME: an item, an event or a party; or of NAME.key, NAME.id and NAME.hash.
func (s *script) value(text string) []byte {
	name, kind, _ := strings.Cut(text, ".")
	key := s.key(name).Public()
	id, party, hash, policy := key.ID(), ledger.NewPartyID(key.ID()), sha256.Sum256([]byte(name)), s.Policy().InForce.ID()
	switch {
	case kind != "":
		return map[string][]byte{"key": key.Bytes(), "id": id[:], "hash": hash[:]}[kind]
	case name == "policy":
		return policy[:]
	case name == "lost": // one node's note of an entry that this ledger lacks
		fork := s.Fork(s.t)
		fork.Admit(s.Founders[0], custodyv1.Role_ROLE_DEALER)
		return fork.Note(s.Policy().InForce.Nodes[0]).Encode()
	case s.ids[name] != nil:
		return s.ids[name]
	}
	s.names[party] = strings.ToUpper(name[:1]) + name[1:]
	return party[:]
}

func replace(text, pattern string, with func(match []string) string) string {
	r := regexp.MustCompile(pattern)
	return r.ReplaceAllStringFunc(text, func(match string) string { return with(r.FindStringSubmatch(match)) })
}

func (s *script) expandMacros(text string) string {
	return replace(text, `%(\w+)`, func(m []string) string { return s.macros[m[1]] })
}

// expand writes out %MACRO, mass(N), keys(NODE), times from now such as +5d-1, choices
// without their prefix, $VALUE, and @ITEM for an item with its last event.
func (s *script) expand(text string) string {
	text = replace(s.expandMacros(text), `mass\((\d+)\)`, func(m []string) string { return "mass{basis:WEIGHED micrograms:" + m[1] + "}" })
	text = replace(text, `keys\((\w)\)`, func(m []string) string {
		return strings.ReplaceAll("log_key:$#1.key cosigner_key:$#2.key statement_key:$#3.key", "#", m[1])
	})
	text = replace(text, `\+(\d+)d([+-]\d+)?`, func(m []string) string {
		return fmt.Sprint(int64(s.Now) + must(strconv.ParseInt(m[1], 10, 64))*86_400_000 + must(strconv.ParseInt(cmp.Or(m[2], "0"), 10, 64)))
	})
	text = replace(text, `(\w+):[A-Z_]+`, func(m []string) string { return m[1] + ":" + choices()[m[0]] })
	return replace(text, `([$@])([\w.]+)`, func(m []string) string {
		if m[1] == "@" {
			return "{" + prototext.Format(s.Ref(ledger.ItemID(s.value(m[2])))) + "}"
		}
		return fmt.Sprintf("%+q", s.value(m[2]))
	})
}

// choices leads from "mode:SALE" to MODE_SALE. Of two fields with one name and value, the first counts.
var choices = sync.OnceValue(func() map[string]string {
	all := map[string]string{}
	var walk func(protoreflect.MessageDescriptor)
	walk = func(m protoreflect.MessageDescriptor) {
		for i := range m.Fields().Len() {
			if f := m.Fields().Get(i); f.Message() != nil {
				walk(f.Message())
			} else if f.Enum() != nil {
				values := f.Enum().Values()
				prefix := strings.TrimSuffix(string(values.Get(0).Name()), "UNSPECIFIED")
				for n := range values.Len() {
					name := string(values.Get(n).Name())
					short := f.TextName() + ":" + strings.TrimPrefix(name, prefix)
					all[short] = cmp.Or(all[short], name)
				}
			}
		}
	}
	walk(new(custodyv1.Event).ProtoReflect().Descriptor())
	return all
})

// merge sets the fields that a text gives.
func (s *script) merge(into proto.Message, text string) {
	given := into.ProtoReflect().New().Interface()
	if err := prototext.Unmarshal([]byte(s.expand(text)), given); err != nil {
		s.t.Fatalf("%s: %v", text, err)
	}
	proto.Merge(into, given)
}

func (s *script) signEvent(e *custodyv1.Event, text string, signers []string) ledger.SignedEvent {
	party, key, _ := strings.Cut(signers[0], "/")
	e.LedgerId, e.Party, e.Nonce, e.OccurredAtMs, e.NotAfterMs = s.ID[:], s.value(party), s.Unique(16), s.Now, s.Now
	s.merge(e, text)
	if e.GetPartyAdmit() != nil && e.Commitments == nil {
		s.merge(e, "commitments{field:LEGAL_NAME hash:$name.hash}")
	}
	keys := []sign.PrivateKey{s.key(cmp.Or(key, party))}
	for _, name := range signers[1:] {
		keys = append(keys, s.key(name))
	}
	return must(ledger.Sign(e, keys...))
}

func (s *script) step(line string) {
	cells := append(strings.Split(line, " | "), "")
	v := vector{Name: s.heading + ": " + cells[0], At: s.Now, Reason: ledger.Reason(cells[3])}
	signers, size, policy := strings.Fields(cells[1]), s.Head.Size, s.Policy().InForce.ID()
	var got *ledger.Rejection
	var changed []string
	switch word, rest, _ := strings.Cut(cells[2], " "); word {
	case "handover":
		got = s.handover(&v, signers)
	case "group":
		for text := range strings.SplitSeq(rest, ";") {
			signed := s.signEvent(&custodyv1.Event{}, text, signers)
			v.Group = append(v.Group, vector{Event: signed.Event, Signatures: signed.Signatures})
		}
		got = v.appendGroup(s.Ledger.Ledger)
	case "motion":
		got = s.motion(&v, rest, signers)
	default:
		changed, got = s.event(&v, cells[2], signers)
	}
	if reasonOf(got) != v.Reason {
		s.t.Errorf("%s: got %v, want %q", v.Name, got, v.Reason)
	}
	if s.Head.Size > size {
		v.Leaf = s.Head.LastLeaf.String()
	}
	if now := s.Policy().InForce.ID(); now != policy {
		v.Policy = now.String()
	}
	s.vectors = append(s.vectors, v)
	outcome := cmp.Or(strings.Join(changed, "<br>"), "recorded")
	if got != nil {
		outcome = "`" + string(got.Reason) + "`"
	}
	fmt.Fprintf(&s.page, "| %s | %s |\n", cells[0], outcome)
}

func (s *script) event(v *vector, text string, signers []string) (changed []string, _ *ledger.Rejection) {
	names, body, named := strings.Cut(text, " = ")
	if !named {
		names, body = "", text
	}
	signed, before := s.signEvent(&custodyv1.Event{}, body, signers), s.Clone()
	v.Event, v.Signatures = signed.Event, signed.Signatures
	if rejection := s.Append(signed); rejection != nil {
		return nil, rejection
	}
	e, _ := ledger.DecodeEvent(ledger.RulesVersionNewest, signed)
	s.ids[names] = e.ID[:]
	for i, id := range e.Outputs() {
		name := strings.Split(names, ",")[i]
		s.ids[name], s.names[id] = id[:], name
	}
	for _, id := range e.Touches() {
		if now := s.describe(s.Memory, id); now != s.describe(before, id) {
			changed = append(changed, "*"+s.names[id]+"*: "+now)
		}
	}
	return changed, nil
}

func (s *script) describe(state *rules.Memory, id ledger.ItemID) string {
	item, m := state.Items[id], state.Matters[id]
	if item.Status != rules.Live {
		return map[rules.Status]string{rules.Voided: "voided", rules.Consumed: "consumed", rules.Destroyed: "destroyed"}[item.Status]
	}
	text := fmt.Sprint(m.Mass)
	if m.Count > 0 {
		text += fmt.Sprintf(" in %d", m.Count)
	}
	for _, c := range m.Origin {
		source := strings.NewReplacer("METAL_UNSPECIFIED", "", "METAL_", "", "ORIGIN_KIND_", "").Replace(fmt.Sprint(c.Kind, c.Metal))
		text += " (" + strings.Join(strings.Fields(fmt.Sprintln(c.Micrograms, strings.ToLower(source), c.Countries)), " ") + ")"
	}
	if item.Set() {
		return text + ", set in *" + s.names[item.Within] + "*"
	}
	text += ", with " + cmp.Or(s.names[item.Custody.Party], "an outsider")
	for _, share := range item.Title {
		if len(item.Title) > 1 || !share.Owner.Equal(item.Custody) {
			text += fmt.Sprintf(", %s owns %d", s.names[share.Owner.Party], share.Parts)
		}
	}
	return text
}

func (s *script) handover(v *vector, ids []string) *ledger.Rejection {
	state := s.Policy()
	next, _ := state.Next()
	nodes := slices.DeleteFunc(slices.Concat(state.InForce.Nodes, next.Nodes), func(n ledger.PolicyNode) bool { return ids[0] != "all" && !slices.Contains(ids, n.ID) })
	note, _ := state.HandoverNote(s.Note(nodes...))
	if len(note) == 0 {
		note = rules.HandoverNote(state.InForce, s.Note(nodes...))
	}
	v.Handover = string(note)
	return s.HandOver(nodes...)
}

func (s *script) motion(v *vector, text string, voters []string) *ledger.Rejection {
	text, fields, _ := strings.Cut(text, ";")
	motion := &custodyv1.Motion{}
	if strings.HasPrefix(text, "recover") {
		motion = s.Recovery(s.Note())
	}
	s.merge(motion, text)
	r := must(ledger.NewResolution(motion))
	id := r.MotionID()
	for _, voter := range slices.DeleteFunc(voters, func(name string) bool { return name == "nobody" }) {
		vote, signers := &custodyv1.Vote{Motion: id[:]}, []string{voter}
		if motion.GetActivate() != nil {
			vote.RecoveryKey, signers = s.value(voter+"0.key"), append(signers, voter+"0")
		}
		r.Votes = append(r.Votes, s.signEvent(ledger.EventOf(vote), fields, signers))
	}
	if motion.GetSetAside() != nil {
		v.Order = r.Encode()
		_, rejection := rules.CheckSetAside(s, s.ID, v.Order, s.Now)
		return rejection
	}
	v.Resolution = r.Encode()
	return s.Resolve(r)
}
