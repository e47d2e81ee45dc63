package provenance

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/advisory"
	"github.com/custodyledger/custodyledger/ledger/rules"
	"github.com/custodyledger/custodyledger/ledger/selfkept"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Basis says whose word a claim rests on. A greater basis is stronger.
type Basis uint8

const (
	BasisNone   Basis = iota // nothing is claimed
	BasisSeller              // the word or own paper of a party in the chain
	BasisCopy                // somebody else's document, filed by a party and not checked with its issuer
	BasisIssuer              // signed or confirmed by a party that was accredited for the kind of document
)

// String returns "seller", "copy", "issuer", or "" for BasisNone.
func (b Basis) String() string { return [...]string{"", "seller", "copy", "issuer"}[b] }

// MarshalText implements encoding.TextMarshaler.
func (b Basis) MarshalText() ([]byte, error) { return []byte(b.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *Basis) UnmarshalText(text []byte) error {
	for basis := range BasisIssuer + 1 {
		if basis.String() == string(text) {
			*b = basis
			return nil
		}
	}
	return fmt.Errorf("provenance: %.40q is not a basis", text)
}

// Issuer is an accredited party, as it was at the entry that it signed.
type Issuer struct {
	Party        ledger.PartyID
	Name         string
	Associations []string // names of those that accredited it
}

func (i Issuer) equal(other Issuer) bool {
	return i.Party == other.Party && i.Name == other.Name && slices.Equal(i.Associations, other.Associations)
}

// joinIssuers returns the issuers of both lists, each once. It changes neither list.
func joinIssuers(a, b []Issuer) []Issuer {
	for _, issuer := range b {
		if !slices.ContainsFunc(a, issuer.equal) {
			a = append(slices.Clip(a), issuer)
		}
	}
	return a
}

// signature is an entry that an accredited party signed: its own document, or a review of a copy.
type signature struct {
	event         *Event
	accreditation *rules.Accreditation
	denies        bool
}

// file records a document with the standing that its party has at this entry.
func (b *Builder) file(event *Event, body *custodyv1.Attest) {
	a := &Attestation{Event: event, Attest: body, Item: event.Named[0], About: event.Named[0]}
	if len(body.Part) > 0 {
		a.About = cmp.Or(b.graph.items[ledger.ItemID(body.Part)], a.Item)
	}
	outer := a.Item.Outermost()
	a.onLiveGoods = outer.Status == rules.Live
	a.byOwner = slices.ContainsFunc(outer.Title, func(s rules.Share) bool { return s.Owner.Is(event.Party) })
	accreditation := b.graph.Parties[event.Party].Accreditation
	accredited := accreditation.Covers(body.Kind)
	a.Unconfirmed = !a.byOwner && !outer.Custody.Is(event.Party) && !accredited
	if accredited && body.Own {
		a.signatures = freeze([]signature{{event: event, accreditation: accreditation}})
	}
	b.graph.attestations[event.ID] = a
	a.About.Attestations = append(a.About.Attestations, a)
	a.attach()
}

// review records an issuer's verdict on a copy, in place of its earlier one. A party's own paper
// has no other issuer who could speak for it.
func (b *Builder) review(event *Event, body *custodyv1.AttestReview) {
	a := b.graph.attestations[ledger.EventID(body.Attestation)]
	if a == nil || a.Attest.Own {
		return
	}
	denies := body.Outcome == custodyv1.ReviewOutcome_REVIEW_OUTCOME_DENIED
	a.Unconfirmed = a.Unconfirmed && denies
	others := slices.DeleteFunc(slices.Clone(a.signatures.all()), func(s signature) bool { return s.event.Party == event.Party })
	a.signatures = freeze(append(others, signature{event, b.graph.Parties[event.Party].Accreditation, denies}))
}

// dismiss records a dismissal. A document that stays in force now is not removed by later bad news about it, because
// the associations have not seen that news.
func (b *Builder) dismiss(event *Event, dismissed ledger.EventID) {
	b.graph.dismissed[dismissed] = event
	if a := b.graph.attestations[dismissed]; a != nil {
		then := *a
		b.graph.settleBasis(&then)
		a.outlastedDismissal = !then.isHearsay()
	}
}

// settle derives the standing of a document once all entries are known.
func (g *Graph) settle(a *Attestation) {
	a.Expired = a.Attest.ExpiresMs != 0 && a.Attest.ExpiresMs < g.Time
	a.Dismissed = g.dismissed[a.ID]
	g.settleBasis(a)
	if g.Edition >= Edition4 && a.Dismissed != nil && !a.outlastedDismissal && a.isHearsay() {
		a.Unconfirmed = true
	}
}

// settleBasis derives the basis of a document from the entries so far.
func (g *Graph) settleBasis(a *Attestation) {
	a.Basis = BasisCopy
	if a.Attest.Own {
		a.Basis = BasisSeller
	}
	var issuers []Issuer
	for _, s := range a.signatures.all() {
		revocation := g.revoked[s.event.Party]
		switch {
		case s.denies:
			a.Denied = s.event
		case revocation != nil && revocation.Index > s.event.Index:
			a.IssuerRevoked = revocation
		case !selfkept.Is(g.Name): // whoever keeps a ledger alone can accredit anybody
			issuers = append(issuers, g.issuer(s))
		}
	}
	if a.Denied == nil && len(issuers) > 0 {
		a.Basis = BasisIssuer
		a.IssuerRevoked = nil
		a.issuers = freeze(issuers)
	}
}

// Issuers returns who signed or confirmed the document, if its basis is BasisIssuer.
func (a *Attestation) Issuers() []Issuer { return a.issuers.all() }

func (g *Graph) issuer(s signature) Issuer {
	issuer := Issuer{Party: s.event.Party, Name: s.accreditation.Name}
	for _, id := range s.accreditation.Associations {
		issuer.Associations = append(issuer.Associations, cmp.Or(g.Associations[id], id.String()))
	}
	return issuer
}

// Stands reports whether the document may speak for the goods: it is not unconfirmed, withdrawn or
// denied, and its issuer has not lost its accreditation for cause, nor does a list discredit it.
func (a *Attestation) Stands() bool {
	return !a.Unconfirmed && a.Withdrawn == nil && a.Denied == nil && a.IssuerRevoked == nil && a.Advised == nil
}

// Gives returns the most that the document can do for a claim. Unlike Level, which is what the
// filing party wrote, it takes into account who filed it, on what, and what became of it.
func (a *Attestation) Gives(claim custodyv1.Claim) custodyv1.Evidence {
	switch {
	case !a.Stands():
		return unspecified
	case a.Basis == BasisSeller || a.subject.unweighed:
		return min(a.Level(claim), stated)
	}
	return a.Level(claim)
}

// objects reports whether what the document finds counts against the goods.
func (a *Attestation) objects() bool {
	refuted := a.Advised != nil && (a.Advised.Kind == advisory.Withdrawn || a.Advised.Kind == advisory.Denied)
	return !a.Unconfirmed && a.Withdrawn == nil && a.Denied == nil && a.Dismissed == nil && !refuted
}

// FindsOtherNature reports whether the document counts against the goods for having found pieces
// of another nature. To find that stones of unknown nature are natural contradicts nothing.
func (a *Attestation) FindsOtherNature() bool {
	harmless := a.subject.natureUnknown && a.Attest.FoundNature == custodyv1.Nature_NATURE_NATURAL
	return a.Finding() && a.objects() && !harmless
}

// Contradicts reports whether the document names another origin, producer or refiner than the
// record had when it was filed.
func (a *Attestation) Contradicts() bool { return a.subject.contradicted }
