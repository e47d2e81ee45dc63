package shop

import (
	"cmp"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/web/site"
)

// surplusOriginField is the field in which the person states the origin of a surplus.
const surplusOriginField = "surplus-origin"

// fixQuestion is one of registry.Questions, as the page asks it.
type fixQuestion struct {
	Question string
	Choices  []registry.Choice
	// OriginFor is the Value of the choice that takes an origin, or "". Origin is what was typed for it so far.
	OriginFor, Origin string
}

// completeFix previews a fix, and asks the person each question that the plan leaves open. The answers stay in fix.
func (t *task) completeFix(fix *registry.Fix) (request.Request, error) {
	var surplus *registry.SurplusQuestion // the last one asked
	for {
		r, err := request.Of(*fix, t.target()).Preview(t.Ctx, t.Shop)
		switch open := registry.QuestionsOf(r.Batch); {
		case err != nil:
			problem := t.server.Explain(err)
			if surplus == nil || problem.Field != surplusOriginField {
				return r, err
			}
			err = t.askSurplus(surplus, fix, problem.String())
		case open.Melt != nil:
			fix.WrongInput, _, err = t.choose(fixQuestion{Question: open.Melt.Question, Choices: open.Melt.Inputs}, "")
		case open.Surplus != nil:
			surplus = open.Surplus
			err = t.askSurplus(surplus, fix, "")
		default:
			return r, nil
		}
		if err != nil {
			return r, err
		}
	}
}

func (t *task) askSurplus(q *registry.SurplusQuestion, fix *registry.Fix, problem string) error {
	asked := fixQuestion{Question: q.Question, Choices: q.Ways, Origin: fix.SurplusOrigin}
	if q.TakesOrigin {
		asked.OriginFor = string(registry.SurplusAsOwn)
	}
	way, origin, err := t.choose(asked, problem)
	fix.Surplus = registry.SurplusWay(way)
	fix.SurplusOrigin = origin
	return err
}

// choose asks a question, and returns the Value of the choice. Any other answer declines the fix.
func (t *task) choose(q fixQuestion, problem string) (value, origin string, err error) {
	answer, err := t.ask(t.Ctx, prompt{Fix: &q, Error: problem})
	value = answer.Get("answer")
	if !slices.ContainsFunc(q.Choices, func(c registry.Choice) bool { return c.Value == value }) {
		return "", "", cmp.Or(err, site.ErrDeclined)
	}
	if value == q.OriginFor {
		origin = words.OneLine(answer.Get(surplusOriginField))
	}
	return value, origin, nil
}
