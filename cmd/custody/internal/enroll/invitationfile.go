package enroll

import (
	"errors"
	"fmt"
	"os"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// LoadInvitation reads the link in argument, or in the file that it names.
func LoadInvitation(argument string) (*Invitation, error) {
	i, err := ReadInvitation(argument)
	if !errors.Is(err, ErrNoInvitation) {
		return i, err
	}
	text, fileErr := keyfile.ReadLimited(argument, parse.EmailBytesMax)
	switch {
	case errors.Is(fileErr, os.ErrNotExist):
		return nil, fault.New(NotAnInvitation, "", "%.80q is neither an invitation, whose link begins with custody-join:, nor a file", argument)
	case fileErr != nil:
		return nil, fileErr
	}
	if i, err = ReadInvitation(string(text)); err != nil {
		return nil, fmt.Errorf("%s: %w", argument, err)
	}
	return i, nil
}
