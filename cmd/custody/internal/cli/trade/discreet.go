package trade

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/planning"
)

const lostByDiscretion = `What you lose: no alarm sounds if somebody registers the same report number, and the
report cannot be attested without making it readable. Only your private book has the
description, so keep a copy: 'custody book merge FILE'.
`

// Discretion is 'custody help discretion'.
func Discretion() *cobra.Command {
	return &cobra.Command{
		Use:   "discretion",
		Short: "What rival associations can read, and how to show them less",
		Long: `Every association's node holds what every dealer registers. For remarkable goods:

  custody join INVITATION --discreet     once, with a second invitation: a separate party id
  custody register --discreet ...        seals grades, measurements and report number
  custody send ITEM --discreet ...       any command acts under the separate id this way
  custody disclose ITEM FILE --field description --discreet
  custody receive 1 --disclosure FILE    your partner reads the description

Only a registration can seal. With --discreet, no command, app or web API signs other new
grades, measurements, report numbers or documents, unless you add --public or agree in the app.

Rivals' nodes still see material, species, weight, origin and treatments; the association,
role and country of the party id; and when the goods go to which party id. A rare weight
can give a stone away. Goods that pass between your two ids link them, and so can your
internet address. Your own association knows both ids.

` + lostByDiscretion,
	}
}

func explainDiscretion(a *cli.App, action *planning.Plan) {
	who := "your separate party id"
	if a.Profile == nil || a.Profile.DiscreetOf == "" {
		who = "your usual party id ('custody join INVITATION --discreet' gets you a separate one)"
	}
	fmt.Fprintf(a.Err, `Grades, measurements and report number are sealed. Rivals' nodes will still see:
  %s
  %s, with its association and country
  when the goods move, and to which party id
%s`, action.Exposed, who, lostByDiscretion)
}
