package api

import (
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/matching"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/relay"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Match says which of another business's goods some of one's own are.
type Match struct {
	Theirs string `json:"theirs" minLength:"1" maxLength:"2000" doc:"The other business's number, perhaps after its invoice and a space."`
	Ours   string `json:"ours" minLength:"1" maxLength:"2000" doc:"The business's own number, perhaps after its invoice and a space."`
}

// MatchQuestion has goods as their buyer describes them, beside the seller's lines that they may be.
type MatchQuestion struct {
	Kind        string      `json:"kind" enum:"fits-no-line,may-have-come-back,fits-several-lines,matched-by-hand" doc:"Only the first two need an answer."`
	Key         string      `json:"key" doc:"Names the goods in a match."`
	Stock       string      `json:"stock" doc:"The buyer's number."`
	Description string      `json:"description"`
	Reason      string      `json:"reason,omitempty" example:"other-weight"`
	Lines       []MatchLine `json:"lines,omitempty" doc:"The likeliest."`
}

// MatchLine is a line of the seller's invoice.
type MatchLine struct {
	Key         string `json:"key" doc:"Names the line in a match."`
	Number      string `json:"number"`
	Description string `json:"description"`
}

func matchLines(lines []matching.Shown) []MatchLine {
	return mapped(lines, func(l matching.Shown) MatchLine { return MatchLine{l.Choice(), l.Number, l.Description} })
}

func questionsOfPurchase(p *transfer.Purchase) []MatchQuestion {
	return mapped(slices.Concat(p.Questions, p.Revisable), func(q transfer.Question) MatchQuestion {
		return MatchQuestion{string(q.Kind), q.Item.String(), q.Stock, q.Description, string(q.Reason), matchLines(q.Lines)}
	})
}

func questionsOfCustomer(c *relay.Customer) (all []MatchQuestion) {
	add := func(kind transfer.QuestionKind, list []relay.Unmatched) {
		for _, u := range list {
			all = append(all, MatchQuestion{string(kind), u.Key, u.Number, u.Description, string(u.Reason), matchLines(u.Sales)})
		}
	}
	add(transfer.FitsNone, c.Unmatched)
	add(transfer.MatchedByHand, c.Decided)
	return all
}

// SaleMatchRequest says which sales a customer's request means. It replaces earlier matches of the same goods.
type SaleMatchRequest struct {
	Envelope
	Customer string  `json:"customer" minLength:"1" maxLength:"200"`
	Matches  []Match `json:"matches" minItems:"1" maxItems:"1000" doc:"In ours, put commas between several numbers, or say none."`
}

func matchSales(c *call, in SaleMatchRequest) (Opened, error) {
	chosen := map[string]string{}
	for _, m := range in.Matches {
		chosen[m.Theirs] = words.Join(",", chosen[m.Theirs], m.Ours)
	}
	if err := c.shop.Relay.Match(in.Customer, chosen); err != nil {
		return Opened{}, err
	}
	customer, err := c.shop.Relay.Customer(c.ctx, in.Customer)
	if err != nil {
		return Opened{}, err
	}
	return newOpened(c, customer), nil
}
