package admin

import (
	"context"
	"errors"
	"fmt"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/enroll"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/words"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// checkRole refuses a request for a role that its invitation does not admit.
func (r *asked) checkRole() error {
	if role := r.request.Admit.Role; !enroll.Admits(r.Role, role) {
		return fmt.Errorf("request %d asks for the role %s, which its invitation was not for; refuse it, and invite again with --role if you agree",
			r.Number, words.Of(role))
	}
	return nil
}

// checkRoleStored detects a node of an earlier release, which drops the role of an invitation.
func (o *office) checkRoleStored(ctx context.Context, code []byte, role custodyv1.Role) error {
	if role == custodyv1.Role_ROLE_UNSPECIFIED {
		return nil
	}
	stored, err := o.kept.Invitation(ctx, code)
	if err == nil && stored.Role != role {
		return errors.New("your node is too old for invitations with a role; update custodyd, and invite again")
	}
	return err
}

// checkExpectedRole compares a request with the --role of 'party admit', if that was given.
func checkExpectedRole(expected, asked custodyv1.Role) error {
	if expected != custodyv1.Role_ROLE_UNSPECIFIED && expected != asked {
		return fmt.Errorf("this request is for the role %s, not %s; ask for a new request", words.Of(asked), words.Of(expected))
	}
	return nil
}
