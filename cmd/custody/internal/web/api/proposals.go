package api

import (
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/proposals"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
)

// ProposedCorrection is a correction between the business and one seller or buyer.
type ProposedCorrection struct {
	ID       string                    `json:"id" doc:"That of a received proposal changes when its seller changes it."`
	Incoming bool                      `json:"incoming"`
	State    string                    `json:"state" doc:"Open, declined or settled if it is incoming; otherwise sent, delivered or withdrawn."`
	Values   []proposals.ProposedValue `json:"values"`
	Partner  string                    `json:"partner,omitempty" doc:"Needs the scope prices."`
	Text     string                    `json:"text,omitempty" doc:"Needs the scope prices."`
}

// ProposalList has the received proposals, and then the sent ones.
type ProposalList struct {
	Proposals []ProposedCorrection `json:"proposals"`
}

func listProposals(c *call, _ *struct{}) (ProposalList, error) {
	all, err := c.shop.Proposals.List()
	list := ProposalList{Proposals: []ProposedCorrection{}}
	for _, p := range all {
		list.Proposals = append(list.Proposals, ProposedCorrection{
			ID: p.ID, Incoming: p.Incoming, State: string(p.State), Values: p.Values(),
			Partner: private(c, p.Partner), Text: private(c, p.Text()),
		})
	}
	return list, err
}

// ProposalDecision adopts or declines a seller's proposal, or withdraws the business's own.
type ProposalDecision struct {
	Envelope
	Proposal string `json:"proposal" maxLength:"200" doc:"Its id."`
	Decision string `json:"decision" enum:"adopt,decline,withdraw"`
}

func decideProposal(c *call, in ProposalDecision) (Result, error) {
	return c.perform(func() (request.Request, error) {
		switch in.Decision {
		case "adopt":
			return request.Of(request.AdoptProposal(in.Proposal)), nil
		case "decline":
			return request.Of(request.DeclineProposal(in.Proposal)), nil
		}
		return request.Of(request.WithdrawProposal(in.Proposal)), nil
	})
}

// AnswerAdoption amends the records that a supplier's withheld answers contradict, and then files those answers.
type AnswerAdoption struct {
	Envelope
	Supplier string   `json:"supplier" maxLength:"200"`
	Items    []string `json:"items,omitempty" maxItems:"1000" doc:"Default: all items whose record this supplier has contradicted."`
}

func adoptAnswers(c *call, in AnswerAdoption) (Result, error) {
	return c.perform(func() (request.Request, error) {
		items, err := c.items(in.Items)
		if err != nil {
			return request.Request{}, err
		}
		if err := c.shop.Sync(c.ctx); err != nil {
			return request.Request{}, err
		}
		// A person may type a part of a supplier's name, but a program must give the whole name.
		contrary, err := c.shop.Supplier.PlanFindings(c.ctx, in.Supplier, items...)
		if err != nil {
			return request.Request{}, err
		}
		if err := exactly(origin.UnknownSupplier, "supplier", in.Supplier, contrary.Supplier); err != nil {
			return request.Request{}, err
		}
		return request.Of(request.AdoptAnswers{Supplier: in.Supplier, Items: items}), nil
	})
}
