package shop

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/transfer"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// takeDeclaration shows a declaration of another ledger or a reply, and records it once that is confirmed.
func (t *task) takeDeclaration(d *transfer.Declaration, field string) error {
	var bought origin.Bought
	if d.Declarant.Name == "" && !d.IsReply() {
		bought.Supplier = "Unnamed supplier"
	}
	review := &declarationReview{t: t}
	p, err := request.ImportDeclaration(t.Ctx, t.Shop, request.Declaration{File: d, Bought: bought}, review.ask)
	if p == nil {
		return fault.At(field, err)
	}
	if err != nil {
		if p.HasRecorded() {
			t.Notices = append(t.Notices, p.Summary()+" Import the same declaration again, and it goes on with the rest.")
		}
		return err
	}
	t.Text, t.ToSuppliers = p.Title()+": "+p.Summary(), p.IsReply
	t.offerReplies()
	return nil
}

// declarationReview is the preview of an import, with what was wrong about the person's last answer.
type declarationReview struct {
	*transfer.Purchase
	Mistake string

	t         *task
	isFurther bool // the person has said that the unmatched lines are further goods
}

// ask shows the lines. They are signed once the person confirms them as they are shown.
func (r *declarationReview) ask(p *transfer.Purchase) (request.Verdict, error) {
	t := r.t
	answer, err := t.ask(t.Ctx, prompt{Received: &declarationReview{Purchase: p, Mistake: r.Mistake}})
	choice := answer.Get("choice")
	if choice != "yes" && choice != "match" && choice != "further" {
		return 0, cmp.Or(err, site.ErrDeclined)
	}
	before, edited := p.Summary(), false
	if supplier := words.OneLine(answer.Get("supplier")); supplier != "" {
		bought := origin.Bought{Supplier: supplier, Invoice: words.OneLine(answer.Get("invoice"))}
		if err := t.Shop.Purchases.CheckBought(bought); err != nil {
			return 0, err
		}
		edited = bought.Supplier != p.Supplier || bought.Invoice != p.Invoice
		p.Supplier, p.Invoice = bought.Supplier, bought.Invoice
	}
	decision := transfer.Decision{Same: matchesIn(answer, p), Further: (r.isFurther || choice == "further") && !edited}
	if keep := answer.Has("keep-labels"); p.Count(transfer.ToRegister) > 0 && (keep != p.KeepsLabels || edited) {
		decision.KeepLabels = &keep
	}
	confirmed := choice == "yes" && decision.Same == nil
	if isAsShown := !edited && decision.KeepLabels == nil && r.Mistake == ""; confirmed && isAsShown {
		return request.SignTheRest, nil
	}
	err = t.Shop.Received.Decide(t.Ctx, p, decision)
	if fault.CodeOf(err) == fault.Invalid {
		r.Mistake = site.Sentence(err.Error())
		return request.ShowAgain, nil
	}
	if err != nil || confirmed && p.Summary() == before {
		return request.SignTheRest, err
	}
	r.Mistake, r.isFurther = "", decision.Further
	return request.ShowAgain, nil
}

// matchesIn returns the lines that the person has ticked or typed for each question.
func matchesIn(answer url.Values, p *transfer.Purchase) (all []transfer.Match) {
	for _, q := range slices.Concat(p.Questions, p.Revisable) {
		for _, theirs := range answer["lines-"+q.Item.String()] {
			if words.OneLine(theirs) != "" {
				all = append(all, transfer.Match{Theirs: theirs, Ours: q.Item.String()})
			}
		}
	}
	return all
}
