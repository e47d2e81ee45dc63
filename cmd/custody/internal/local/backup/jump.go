package backup

import (
	"slices"
	"time"

	"github.com/custodyledger/custodyledger/cmd/internal/ownnode"
)

// jumpsMax is how many jumps in the dates keep their last backup. A long pause looks like a jump, so there is a limit.
const jumpsMax = 3

// markJumps returns a copy of a folder's generations in which precedesJump is set. next is the date of the backup that
// is about to be written.
//
// If the date after a jump was wrong, the ledger takes no more events once the clock is right. The last backup from
// before the jump is then the only cure.
func markJumps(all []Generation, next time.Time) []Generation {
	marked := slices.Clone(all)
	slices.SortStableFunc(marked, byDescent)
	jumps := 0
	for i, g := range marked {
		if !g.isAncestor() || jumps == jumpsMax {
			break
		}
		if next.Sub(g.Made) > ownnode.NotAfter {
			marked[i].precedesJump = true
			jumps++
		}
		next = g.Made
	}
	return marked
}
