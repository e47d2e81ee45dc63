package play_test

import (
	"cmp"
	"regexp"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// The naive model of the fields, documents, accreditations and recalls of rules version 3.

// lastOldField is the last field number that a message had before version 3.
var lastOldField = map[protoreflect.Name]protoreflect.FieldNumber{"ItemRegister": 22, "BillLine": 11, "OriginComponent": 9, "Attest": 17, "Transform": 9}

// onceRequired is the field of a message that version 3 makes optional.
var onceRequired = map[protoreflect.Name]protoreflect.FieldNumber{"ItemRegister": 4, "BillLine": 4, "Output": 4, "OriginComponent": 1, "Portion": 1}

// newFields returns the reason for which an earlier version's table refuses the event.
func (t *twin) newFields() ledger.Reason {
	if t.version >= 4 {
		amend, _ := t.e.Body.(*custodyv1.Amend)
		return when(t.version < 5 && amend.GetRevision() != nil, ledger.UnknownField)
	}
	if t.version < 3 && slices.ContainsFunc(t.e.Commitments, func(c ledger.Commitment) bool { return c.Field > 8 }) {
		return ledger.InvalidField
	}
	var reason ledger.Reason
	switch b := t.e.Body.(type) {
	case *custodyv1.Amend:
		reason = ledger.UnknownEventType
	case *custodyv1.Specify, *custodyv1.Downgrade, *custodyv1.Repair, *custodyv1.AttestReview, *custodyv1.Accredit,
		*custodyv1.AccreditRevoke, *custodyv1.Recall, *custodyv1.Dismiss:
		reason = when(t.version < 3, ledger.UnknownEventType)
	case *custodyv1.Attest:
		reason = cmp.Or(when(t.version < 3 && b.Kind > 16, ledger.InvalidField), when(len(b.Number) > 32, ledger.TooLarge))
	}
	return cmp.Or(reason, t.newFieldsOf(t.e.Body.(proto.Message).ProtoReflect()))
}

func (t *twin) newFieldsOf(m protoreflect.Message) (reason ledger.Reason) {
	name, fields := m.Descriptor().Name(), m.Descriptor().Fields()
	for n := range protoreflect.FieldNumber(32) {
		switch f := fields.ByNumber(n); {
		case f == nil || !m.Has(f):
		case t.version < 3 && n > cmp.Or(lastOldField[name], n), contains("line_removal never_left past", string(f.Name())):
			reason = cmp.Or(reason, ledger.UnknownField)
		case f.Enum() != nil && f.Enum().Name() == "OriginKind":
			reason = cmp.Or(reason, when(m.Get(f).Enum() > 6, ledger.InvalidField))
		case f.Message() != nil && f.IsList():
			for at := range m.Get(f).List().Len() {
				reason = cmp.Or(reason, t.newFieldsOf(m.Get(f).List().Get(at).Message()))
			}
		case f.Message() != nil:
			reason = cmp.Or(reason, t.newFieldsOf(m.Get(f).Message()))
		}
	}
	n, once := onceRequired[name]
	return cmp.Or(reason, when(t.version < 3 && once && !m.Has(fields.ByNumber(n)), ledger.MissingField))
}

var rmiID = regexp.MustCompile(`^(CID[0-9]{6})?$`)

func checkRefiner(name, id string, m *twinMatter) ledger.Reason {
	if name+id == "" {
		return ""
	}
	return cmp.Or(when(!m.metal(), ledger.MaterialMismatch), when(name == "", ledger.MissingField), when(!rmiID.MatchString(id), ledger.InvalidField))
}

func checkReported(b *custodyv1.Attest, aboutOrigin bool, m *twinMatter) ledger.Reason {
	kind, countries := b.OriginKind, len(b.Countries) > 0
	return cmp.Or(when(!aboutOrigin && (kind != 0 || b.Refiner+b.RefinerId != ""), ledger.PaperInvalid),
		when((kind == 1 || kind == 2 || kind >= 7) && !countries || (kind == 3 || kind == 4 || kind == 6) && countries, ledger.CountryInvalid),
		when((kind == 4 || kind == 8) && m.material != 1 && m.material != 2 || kind == 7 && m.material != 3, ledger.PaperMismatch),
		checkRefiner(b.Refiner, b.RefinerId, m))
}

type twinAccreditation struct {
	name           string
	kinds          []custodyv1.DocumentKind
	by             []ledger.PartyID
	revoked, cause bool
}

func (a twinAccreditation) covers(kind custodyv1.DocumentKind) bool {
	return !a.revoked && slices.Contains(a.kinds, kind)
}

func (t *twin) accredit(b *custodyv1.Accredit) ledger.Reason {
	p, a := t.parties[ledger.PartyID(b.Party)], twinAccreditation{name: b.Name, by: []ledger.PartyID{t.who.id}}
	reason := cmp.Or(when(t.lacksSecond(b.Second), ledger.TwoBodiesRequired), when(t.suspended(p), ledger.PartySuspended))
	for n, k := range b.Kinds {
		reason = cmp.Or(reason, when(n > 0 && k.Kind <= a.kinds[n-1], ledger.NonCanonical), when(k.Kind == 1 || k.Kind == 10 || k.Kind == 13, ledger.NotIssuer))
		a.kinds = append(a.kinds, k.Kind)
	}
	if len(b.Second) > 0 {
		a.by = append(a.by, ledger.PartyID(b.Second))
	}
	if reason == "" {
		p.accredited = a
	}
	return reason
}

func (t *twin) revokeAccreditation(b *custodyv1.AccreditRevoke) ledger.Reason {
	p, reason := t.dealer(b.Party)
	if reason != "" {
		return reason
	}
	a := &p.accredited
	stayed := without(a.by, func(id ledger.PartyID) bool { return t.parties[id].left != 0 })
	switch {
	case a.name == "", a.revoked && (a.cause || !b.ForCause):
		return ledger.NotAccredited
	case p == t.who && b.ForCause:
		return ledger.NotAssociation
	case p != t.who && !slices.Contains(a.by, t.who.id) && (len(stayed) > 0 || !t.votes(t.who.id)):
		return ledger.NotConcerned
	}
	a.revoked, a.cause = true, b.ForCause
	return ""
}

func (t *twin) review(b *custodyv1.AttestReview) ledger.Reason {
	i, reason := t.subject(b.Item)
	if reason != "" {
		return reason
	}
	a := t.attests[ledger.EventID(b.Attestation)]
	if a == nil || a.item != i.id {
		return ledger.UnknownAttestation
	}
	return cmp.Or(when(!t.who.accredited.covers(a.kind), ledger.NotAccredited), when(a.by == t.who.id, ledger.NotConcerned),
		when(a.withdrawn && b.Outcome == 1, ledger.AttestationWithdrawn))
}

// optionalSubject checks the item of an event that need not name one.
func (t *twin) optionalSubject(id []byte) (reason ledger.Reason) {
	if len(id) > 0 {
		_, reason = t.subject(id)
	}
	return reason
}

func (t *twin) recall(b *custodyv1.Recall) ledger.Reason {
	named := len(without([]string{string(b.Item), string(b.DocumentSha256), b.Producer}, func(s string) bool { return s == "" }))
	return cmp.Or(when(t.lacksSecond(b.Second), ledger.TwoBodiesRequired), when(named == 0, ledger.MissingField), when(named > 1, ledger.InvalidField), t.optionalSubject(b.Item))
}

func (t *twin) dismiss(b *custodyv1.Dismiss) ledger.Reason {
	return cmp.Or(when(t.lacksSecond(b.Second), ledger.TwoBodiesRequired), t.optionalSubject(b.Item),
		when(len(b.Item) == 0 && !slices.Contains(t.events, ledger.EventID(b.Event)), ledger.NotRecorded))
}
