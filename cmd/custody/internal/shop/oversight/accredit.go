package oversight

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/dealer/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/ledger/telling"
	"github.com/custodyledger/custodyledger/ledger/vocabulary"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Accreditation gives a party a public name as the issuer of some kinds of documents.
type Accreditation struct {
	Party  ledger.PartyID // it countersigns
	Name   string
	Kinds  []custodyv1.DocumentKind
	Second ledger.PartyID // the association that countersigns; zero if the ledger has no other
}

// PlanAccreditation plans an accreditation, which replaces any earlier one. It always needs a draft.
func (s *Service) PlanAccreditation(ctx context.Context, a Accreditation) (*planning.Plan, error) {
	body := &custodyv1.Accredit{Party: a.Party[:], Name: words.OneLine(a.Name)}
	var kinds []string
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(a.Kinds))) {
		if document, _ := vocabulary.DocumentOf(kind); document.Issuer == vocabulary.Nobody {
			return nil, fault.New(fault.Invalid, "kinds", "no member issues %s; leave it out",
				vocabulary.WithArticle(vocabulary.Word(kind)))
		}
		body.Kinds = append(body.Kinds, &custodyv1.AccreditedKind{Kind: kind})
		kinds = append(kinds, vocabulary.Word(kind))
	}
	switch {
	case body.Name == "":
		return nil, fault.New(fault.Missing, "name", "say under which name the business issues documents")
	case len(kinds) == 0:
		return nil, fault.New(fault.Missing, "kinds", "say which kinds of documents it issues")
	}
	p, err := s.newJointPlan(ctx, "an accreditation", a.Second)
	if err != nil {
		return nil, err
	}
	body.Second = p.CosignWith(a.Second)
	p.Cosign(ledger.ScopeAdminister, a.Party)
	p.SetBody(body)
	p.SayOf("Accredit", "Accredited", fmt.Sprintf("%s as %q for: %s", s.core.PartyName(a.Party), body.Name, strings.Join(kinds, ", ")))
	p.Warn(business.Warning{Code: business.PublicWord, Routine: true, Message: fmt.Sprintf(
		"This publishes the name %q beside the party's id, for good. Every association can then tell its trade by name.", body.Name)})
	return p, nil
}

// AccreditationEnd ends an accreditation.
type AccreditationEnd struct {
	Party    ledger.PartyID
	ForCause bool // its earlier documents are in doubt too; only associations say so
}

// PlanAccreditationEnd plans a revocation, by the party itself or by an association that accredited it.
func (s *Service) PlanAccreditationEnd(ctx context.Context, e AccreditationEnd) (*planning.Plan, error) {
	if err := s.core.NeedRules(ctx, ledger.RulesVersion3, "an accreditation"); err != nil {
		return nil, err
	}
	p := planning.NewPlan(&custodyv1.AccreditRevoke{Party: e.Party[:], ForCause: e.ForCause})
	what := "the accreditation of " + s.core.PartyName(e.Party)
	if s.core.IsMe(e.Party[:]) {
		what = "your accreditation"
	}
	if e.ForCause {
		what += " for cause, which puts its earlier documents in doubt"
	}
	p.SayOf("Revoke", "Revoked", what)
	p.Warn(planning.ForGood)
	return p, nil
}

// newJointPlan starts a plan that two associations sign, or one if the ledger has no other.
func (s *Service) newJointPlan(ctx context.Context, what string, second ledger.PartyID) (*planning.Plan, error) {
	if err := s.core.NeedRules(ctx, ledger.RulesVersion3, what); err != nil {
		return nil, err
	}
	members, err := s.core.Client.RecentMembers(ctx)
	if err != nil {
		return nil, err
	}
	isOther := func(n ledger.PolicyNode) bool { return n.Association != members.InForce.Nodes[0].Association }
	switch _, isAssociation := members.Association(s.book.Party.String()); {
	case !isAssociation:
		what += " is for associations to sign. Call yours."
		return nil, business.NewRefusal(&client.Refused{Reason: ledger.NotAssociation, Message: what}, fault.Invalid, telling.Capital(what))
	case second == s.book.Party:
		return nil, fault.New(fault.Invalid, "second", "that is your own association; name another one")
	case second == ledger.PartyID{} && slices.ContainsFunc(members.InForce.Nodes, isOther):
		return nil, fault.New(fault.Missing, "second", "two associations decide this; name the one that countersigns")
	}
	return planning.NewPlan(nil), nil
}
