package follower

import (
	"context"

	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Advisories has a follower's own node gather the signed lists that the follower has no keys for.
type Advisories struct {
	Follower *Follower
	Source   custodyv1.AdvisoryFollowerServiceClient
}

// Advisories returns one list for each subject, at one final size of at least size. Its readers verify them.
func (a Advisories) Advisories(ctx context.Context, size uint64, subjects []*custodyv1.AdvisorySubject) (*custodyv1.GetAdvisoriesResponse, error) {
	all := &custodyv1.GetAdvisoriesResponse{}
	add := func(response *custodyv1.GatherAdvisoriesResponse) int {
		all.Note = response.Note
		all.Lists = append(all.Lists, response.Lists...)
		return len(all.Lists)
	}
	request := &custodyv1.GatherAdvisoriesRequest{Subjects: subjects, AtLeastSize: size}
	if err := relay(ctx, a.Follower, a.Source.GatherAdvisories, request, len(subjects), add); err != nil {
		return nil, err
	}
	return all, nil
}
