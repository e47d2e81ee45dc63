package admin

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// merge adds the votes of copies that associations signed side by side, and writes the file.
func (b *ballot) merge(a *cli.App, paths []string) error {
	for _, path := range paths {
		other, err := readBallot(a, path)
		if err != nil {
			return err
		}
		if other.MotionID() != b.MotionID() {
			return fmt.Errorf("%s has votes for another motion than %s; nothing was merged", path, b.path)
		}
		for i, voter := range other.voters {
			at := slices.Index(b.voters, voter)
			if at < 0 {
				b.Votes, b.voters = append(b.Votes, other.Votes[i]), append(b.voters, voter)
			} else if b.motion.GetActivate() != nil && !bytes.Equal(b.Votes[at].Event, other.Votes[i].Event) {
				return fmt.Errorf("association %s signed twice, with two recovery sheets, once in %s; nothing was merged. "+
					"Leave out the file whose sheet it did not keep", voter, path)
			}
		}
	}
	if len(paths) == 0 {
		return nil
	}
	return keyfile.Write(b.path, b.File(), 0o644)
}
