package bench

import (
	"fmt"
)

// Cost is the rate of one load with a feature, beside its rate without.
type Cost struct {
	With    Row `json:"with"`
	Without Row `json:"without"`
	// Ratio is the median over the rounds of the two rates of a round.
	Ratio Spread `json:"ratio"`
}

// costRounds is how often the two are measured in turn: their difference is
// smaller than what a shared machine does to one round.
const costRounds = 15

// inPairs runs two loads in turn: A B, B A, A B, …
func inPairs(config Config, what, name string, clients int, with, without func() (round, error)) (Cost, error) {
	sides := []struct {
		run    func() (round, error)
		rounds []round
	}{{run: with}, {run: without}}
	for n := range costRounds {
		config.Step(fmt.Sprintf("%s, round %d of %d: %s, %d clients", what, n+1, costRounds, name, clients))
		for i := range sides {
			side := &sides[(i+n)%2]
			r, err := side.run()
			if err != nil {
				return Cost{}, fmt.Errorf("%s, %d clients: %w", name, clients, err)
			}
			side.rounds = append(side.rounds, r)
		}
	}
	return newCost(name, clients, sides[0].rounds, sides[1].rounds), nil
}

func newCost(name string, clients int, with, without []round) Cost {
	c := Cost{With: summarize(name, clients, with), Without: summarize(name, clients, without)}
	var ratios []float64
	for i := range with {
		ratios = append(ratios, with[i].rate()/without[i].rate())
	}
	c.Ratio = spread(ratios)
	return c
}
