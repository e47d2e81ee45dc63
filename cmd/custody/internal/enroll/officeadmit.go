package enroll

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/account"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/ledger"
	"github.com/custodyledger/custodyledger/node/client"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// AdmissionOptions are what a clerk adds to a request.
type AdmissionOptions struct {
	Words     string         // as the dealer said them; if empty, the plan warns
	Role      custodyv1.Role // if set, any other role is an obstacle
	ShareName bool           // let every association's node keep the legal name
}

// AdmissionPlan is a verified request that lacks only the association's signature.
type AdmissionPlan struct {
	Request   *Request
	Words     string   // to compare: four for an invitation, eight for a file
	Number    uint64   // of the invitation, if any
	Namesakes []string // numbers of other requests with the same name
	Warnings  []business.Warning
	// Obstacle, if set, is why Commit will refuse.
	Obstacle error

	account   *account.Account
	client    *client.Client
	office    *Office // nil for a file
	shareName bool
}

// Admitted is a recorded admission.
type Admitted struct {
	Receipt ledger.Receipt
}

// PlanAdmission plans to admit a request, given by number or name. The office must stay open until Commit returns.
func (o *Office) PlanAdmission(ctx context.Context, which string, options AdmissionOptions) (*AdmissionPlan, error) {
	r, applications, err := o.admissible(ctx, which)
	if err != nil {
		return nil, err
	}
	p := &AdmissionPlan{
		Request: r.request, Words: r.words, Number: r.Number, Namesakes: namesakes(applications, r),
		account: o.account, client: o.client, office: o,
	}
	p.apply(options, fault.New(WordsDiffer, "", "the words differ: the request here has %q", r.words))
	return p, nil
}

// admissible returns a request, given by number or name, or the reason why it cannot be admitted. It also returns all
// invitations.
func (o *Office) admissible(ctx context.Context, which string) (r *application, all []*application, err error) {
	if all, err = o.applications(ctx); err != nil {
		return nil, nil, err
	}
	switch r, err = findApplication(all, which); {
	case err != nil:
		return nil, nil, err
	case r.State == custodyv1.InvitationState_INVITATION_STATE_REFUSED:
		return nil, nil, fault.New(RequestRefused, "", "request %d was refused, so it cannot be admitted; the business needs a new invitation", r.Number)
	case r.problem != nil:
		return nil, nil, r.problem
	case r.request == nil:
		return nil, nil, fault.New(InvitationUnused, "", "invitation %d has not been used yet: nobody asks to be admitted by it", r.Number)
	}
	return r, all, nil
}

// PlanFileAdmission plans to admit the request in a file's content. The name appears in errors.
func PlanFileAdmission(a *account.Account, name string, content []byte, options AdmissionOptions) (*AdmissionPlan, error) {
	if _, err := DecodeRequest(ledger.RulesVersionNewest, content); err != nil { // before the passphrase is needed
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	s, err := a.Session()
	if err != nil {
		return nil, err
	}
	r, err := checkRequest(signerOf(s), name, content)
	if err != nil {
		return nil, err
	}
	p := &AdmissionPlan{Request: r, Words: PartyWords(r.Party), account: a, client: s.Client}
	p.apply(options, fault.New(FileWordsDiffer, "", "the words differ from those of this request"))
	return p, nil
}

func (p *AdmissionPlan) apply(options AdmissionOptions, wordsDiffer error) {
	p.shareName = options.ShareName
	p.Obstacle = checkExpectedRole(options.Role, p.Request.Admit.Role)
	if options.Words == "" {
		p.Warnings = []business.Warning{{
			Code: WordsNotCompared, Field: "words", Message: "Admit the dealer only if it reads the same words to you by telephone.",
		}}
	} else if !SameWords(p.Words, options.Words) {
		p.Obstacle = wordsDiffer
	}
	p.Warnings = append(p.Warnings, RoleWarnings(p.Request.Admit.Role)...)
}

// Commit signs and records the admission, then notes it in the address book and at the association's node.
func (p *AdmissionPlan) Commit(ctx context.Context, approval Approval) (*Admitted, error) {
	if err := cmp.Or(p.Obstacle, approval.check(p.Warnings)); err != nil {
		return nil, err
	}
	session, err := p.account.SessionWith(p.client)
	if err != nil {
		return nil, err
	}
	if p.office != nil { // the request may have been refused while the clerk read the plan or typed the passphrase
		if _, _, err := p.office.admissible(ctx, strconv.FormatUint(p.Number, 10)); err != nil {
			return nil, err
		}
	}
	event, err := signLast(p.Request.Draft, session.Key.Private)
	if err != nil {
		return nil, err
	}
	var openings []ledger.Opening
	if p.shareName {
		openings = append(openings, p.Request.LegalName)
	}
	result := &Admitted{}
	if result.Receipt, err = session.Append(ctx, event, openings...); err != nil {
		return nil, err
	}
	p.account.Journal(p.client, event, result.Receipt)
	p.saveName()
	if p.office == nil {
		return result, nil
	}
	err = p.office.joinNode.Settle(ctx, p.Number, custodyv1.InvitationState_INVITATION_STATE_ADMITTED)
	if errors.Is(err, &client.Refused{Reason: client.ReasonInvitationEnded}) {
		p.account.Warn(errors.New("somebody refused this request while its admission was being recorded; suspend the member unless the refusal was a mistake"))
	} else if err != nil {
		p.account.Warn(fmt.Errorf("the node could not note it, so the request is still listed; admit it once more: %w", err))
	}
	return result, nil
}

// saveName adds the member to the address book, even if another has the same name.
func (p *AdmissionPlan) saveName() {
	b, err := p.account.Book()
	if err == nil {
		defer b.Close()
		err = book.PartyName.Set(b, p.Request.Party, p.Request.LegalName.Value)
	}
	if err != nil && p.account.BookPath() != "" {
		p.account.Warn(fmt.Errorf("the name is not in your address book: %w", err))
	}
}

// checkRequest decodes a request, and checks that the signer can admit it. If only the key is wrong, it returns
// the request with the error.
func checkRequest(s signer, name string, b []byte) (*Request, error) {
	r, err := DecodeRequest(ledger.RulesVersionNewest, b)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", name, err)
	case r.Ledger != s.ledger:
		return nil, fmt.Errorf("%s asks for admission to ledger %s, the genesis file is of ledger %s; ask the dealer to use the same genesis file",
			name, r.Ledger, s.ledger)
	case r.Association != s.party:
		return nil, fmt.Errorf("%s asks association %s, your key is of %s; use that association's governance key",
			name, r.Association, s.party)
	case r.Governance != s.key:
		return r, fault.New(WrongGovernanceKey, "", "%s is to be signed by key %s, yours is %s",
			name, ledger.KeyIDText(r.Governance.ID()), ledger.KeyIDText(s.key.ID()))
	}
	return r, nil
}
