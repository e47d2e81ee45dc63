package oversight

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/wire"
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

// PlanAccreditation plans an accreditation, which adds to the kinds of the one that stands. It always needs a draft.
func (s *Service) PlanAccreditation(ctx context.Context, a Accreditation) (*planning.Plan, error) {
	body := &custodyv1.Accredit{Party: a.Party[:], Name: words.OneLine(a.Name)}
	for _, kind := range a.Kinds {
		if document, _ := vocabulary.DocumentOf(kind); document.Issuer == vocabulary.Nobody {
			return nil, fault.New(fault.Invalid, "kinds", "no member issues %s; leave it out",
				vocabulary.WithArticle(vocabulary.Word(kind)))
		}
	}
	switch {
	case body.Name == "":
		return nil, fault.New(fault.Missing, "name", "say under which name the business issues documents")
	case len(a.Kinds) == 0:
		return nil, fault.New(fault.Missing, "kinds", "say which kinds of documents it issues")
	}
	p, err := s.newJointPlan(ctx, "an accreditation", a.Second)
	if err != nil {
		return nil, err
	}
	// The ledger replaces the earlier accreditation, so the new one repeats its kinds.
	standing, err := s.standingAccreditation(ctx, a.Party)
	if err != nil {
		return nil, err
	}
	var kinds []string
	for _, kind := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(a.Kinds, standing.GetKinds())))) {
		body.Kinds = append(body.Kinds, &custodyv1.AccreditedKind{Kind: kind})
		kinds = append(kinds, vocabulary.Word(kind))
	}
	if standing != nil && standing.Name != body.Name {
		p.Warn(business.Warning{Code: business.PublicWord, Routine: true, Message: fmt.Sprintf(
			"This changes its public name, which is %q now.", words.OneLine(standing.Name))})
	}
	body.Second = p.CosignWith(a.Second)
	p.Cosign(ledger.ScopeAdminister, a.Party)
	p.SetBody(body)
	p.SayOf("Accredit", "Accredited", fmt.Sprintf("%s as %q for: %s", s.core.PartyName(a.Party), body.Name, strings.Join(kinds, ", ")))
	p.Warn(business.Warning{Code: business.PublicWord, Routine: true, Message: fmt.Sprintf(
		"This publishes the name %q beside the party's id, for good. Every association can then tell its trade by name.", body.Name)})
	return p, nil
}

// standingAccreditation returns a party's accreditation, or nil if it has none or that was revoked.
func (s *Service) standingAccreditation(ctx context.Context, party ledger.PartyID) (*custodyv1.AccreditationView, error) {
	found, err := s.core.Client.GetParty(ctx, party, client.Linearizable)
	if err != nil || found.Party.GetAccreditation().GetRevokedIndex() != 0 {
		return nil, err
	}
	return found.Party.GetAccreditation(), nil
}

// DraftOvertaken is the code of the error for the draft of an accreditation that would end a part of a later one.
const DraftOvertaken fault.Code = "draft-overtaken"

// CheckDraft returns an error if a decision that was recorded after a draft was made, or another draft, forbids signing that draft.
func (s *Service) CheckDraft(ctx context.Context, draft *ledger.Event) error {
	switch body := draft.Body.(type) {
	case *custodyv1.Recall:
		return s.checkNotRecalled(ctx, body, draft.ID)
	case *custodyv1.Dismiss:
		return s.checkNoDraftUndoes(ctx, ledger.EventID(body.Event))
	case *custodyv1.PartyRecover:
		return s.checkNotice(ctx, body, draft.ID)
	case *custodyv1.Accredit:
		standing, err := s.standingAccreditation(ctx, wire.PartyID(body.Party))
		if err != nil {
			return err
		}
		for _, kind := range standing.GetKinds() {
			if !slices.ContainsFunc(body.Kinds, func(k *custodyv1.AccreditedKind) bool { return k.Kind == kind }) {
				return fault.New(DraftOvertaken, "", "this draft would end the accreditation that stands for: %s; "+
					"decline it, and have the association make a new one", vocabulary.Word(kind))
			}
		}
	}
	return nil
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
