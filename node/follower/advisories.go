package follower

import (
	"context"
	"errors"
	"fmt"
	"io"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/custodyledger/custodyledger/node/contract"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Advisories has a follower's own node gather the signed lists that the follower has no keys for.
type Advisories struct {
	Follower *Follower
	Source   custodyv1.AdvisoryFollowerServiceClient
}

// Advisories returns one list for each subject, at one final size of at least size. Its readers verify them.
func (a Advisories) Advisories(ctx context.Context, size uint64, subjects []*custodyv1.AdvisorySubject) (*custodyv1.GetAdvisoriesResponse, error) {
	if err := a.Follower.Behind(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := a.Source.GatherAdvisories(ctx, &custodyv1.GatherAdvisoriesRequest{Subjects: subjects, AtLeastSize: size})
	all := &custodyv1.GetAdvisoriesResponse{}
	for err == nil && len(all.Lists) <= len(subjects) {
		var response *custodyv1.GatherAdvisoriesResponse
		if response, err = stream.Recv(); err == nil {
			all.Note, all.Lists = response.Note, append(all.Lists, response.Lists...)
		}
	}
	switch {
	case status.Code(err) == codes.Unimplemented:
		return nil, contract.ErrNoAdvisories
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	case len(all.Lists) != len(subjects):
		return nil, fmt.Errorf("follower: the node gave %d advisory lists, expected %d", len(all.Lists), len(subjects))
	}
	return all, nil
}
